//! A simulated site on a line, which records when each robot begins its work.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::sim::{
    Arrivals, Direction, Doing, Happening, Observer, Partition, Setup, Sim, Trouble, Wish,
};
use fleet_core::{
    Ability, Action, Config, Euclidean, Event, Load, Node, NodeId, Phase, Place, Priority, Robot, RobotId,
    RobotSpec, Stop, Task, TaskId, TaskSpec, Time,
};

pub(crate) const CHIEF: NodeId = NodeId::from_u128(100);
pub(crate) const A: RobotId = RobotId::from_u128(1);
pub(crate) const B: RobotId = RobotId::from_u128(2);

pub(crate) const fn id(k: u128) -> TaskId {
    TaskId::from_u128(k)
}

pub(crate) const fn stop(x: f64, seconds: u64) -> Stop {
    Stop::at(Place::at(x, 0.0)).lasting(Duration::from_secs(seconds))
}

pub(crate) fn spec(k: u128, priority: Priority, stops: &[Stop]) -> TaskSpec {
    TaskSpec {
        priority,
        ..TaskSpec::new(id(k), stops.into())
    }
}

pub(crate) fn task(k: u128, priority: Priority, stops: &[Stop]) -> Task {
    Task::new(spec(k, priority, stops)).unwrap()
}

pub(crate) fn load(amount: f64) -> Load {
    Load::new(&[amount]).unwrap()
}

/// The same task, with an action at each stop.
pub(crate) fn with_actions(task: Task) -> Task {
    let inspect = |task: Task, stop| task.with_action(stop, Action::new("inspect").unwrap()).unwrap();
    (0..task.stops().len()).fold(task, inspect)
}

/// A robot has begun its work at a stop.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Work {
    pub(crate) second: f64,
    pub(crate) robot: RobotId,
    pub(crate) task: TaskId,
    pub(crate) x: f64,
}

#[derive(Default, Debug)]
pub(crate) struct Begun {
    pub(crate) work: Vec<Work>,
    pub(crate) overloads: usize,
    doing: BTreeMap<RobotId, Doing>,
}

impl Observer for Begun {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        if let Happening::Body {
            robot, doing, pose, ..
        } = *happening
            && self.doing.insert(robot, doing) != Some(doing)
            && let Doing::Working(task) = doing
        {
            let (second, x) = (now.as_secs_f64(), pose.place.point().unwrap().x());
            self.work.push(Work {
                second,
                robot,
                task,
                x,
            });
        }
        self.overloads += usize::from(matches!(
            happening,
            Happening::Event {
                event: Event::Overloaded(_),
                ..
            }
        ));
    }
}

/// Robots on a line that drive 1 m/s, and tasks that come at these seconds.
pub(crate) struct Site {
    pub(crate) sim: Sim,
    pub(crate) begun: Begun,
    pub(crate) way: String,
}

impl Site {
    pub(crate) fn new(config: Config, places: &[f64], tasks: Vec<(u64, Task)>) -> Self {
        let robot = |(k, x): (u128, &f64)| {
            let mut spec = RobotSpec::new(RobotId::from_u128(k), Place::at(*x, 0.0));
            spec.capacity = vec![1.0];
            spec.abilities.insert(Ability::of_action("inspect").unwrap());
            Robot::new(spec).unwrap()
        };
        let timed = tasks
            .into_iter()
            .map(|(at, task)| (Duration::from_secs(at), task));
        let way = format!("{:?}, {:?}", config.strategy, config.scheduling);
        let robots = (1..).zip(places).map(robot).collect();
        let setup = Setup::new(
            config,
            Box::new(Euclidean),
            robots,
            Arrivals::Timed(timed.collect()),
        );
        Site {
            sim: Sim::new(setup).unwrap(),
            begun: Begun::default(),
            way,
        }
    }

    pub(crate) fn run_to(&mut self, second: u64) {
        while self.sim.step(Time::from_secs(second), &mut self.begun) {}
    }

    pub(crate) fn chief(&self) -> (&Node, Time) {
        let chief = self.sim.nodes().find(|node| node.id() == CHIEF);
        (chief.unwrap(), self.sim.clock_of(CHIEF))
    }

    pub(crate) fn phase(&self, k: u128) -> Phase {
        self.chief().0.state(id(k)).unwrap().phase.clone()
    }

    pub(crate) fn x_of(&self, robot: RobotId) -> f64 {
        let node = self.sim.nodes().find(|node| node.id() == robot.node()).unwrap();
        node.body().unwrap().pose().place.point().unwrap().x()
    }

    /// Asserts that this robot was the first to begin task `k`, within these seconds.
    #[track_caller]
    pub(crate) fn assert_begun(&self, k: u128, robot: RobotId, seconds: std::ops::Range<f64>) {
        let first = self.begun.work.iter().find(|work| work.task == id(k));
        assert!(
            first.is_some_and(|work| work.robot == robot && seconds.contains(&work.second)),
            "{}: task {k}: {first:?}",
            self.way
        );
    }

    pub(crate) fn order_of_work(&self) -> Vec<u128> {
        self.begun
            .work
            .iter()
            .map(|work| work.task.uuid().as_u128())
            .collect()
    }

    /// The second at which a robot first began task `k`.
    #[track_caller]
    pub(crate) fn begin_of(&self, k: u128) -> f64 {
        let first = self.begun.work.iter().find(|work| work.task == id(k));
        first
            .unwrap_or_else(|| panic!("{}: task {k} was not begun", self.way))
            .second
    }

    /// Who has worked on task `k`, and where.
    pub(crate) fn stops_of(&self, k: u128) -> Vec<(RobotId, f64)> {
        let all = self.begun.work.iter().filter(|work| work.task == id(k));
        all.map(|work| (work.robot, work.x.round())).collect()
    }

    pub(crate) fn order(&mut self, wish: Wish) {
        self.sim.command(wish, &mut self.begun);
    }

    /// Kills a robot's program, which starts again after this many seconds, if at all.
    pub(crate) fn kill(&mut self, robot: RobotId, restart: Option<u64>) {
        let crash = Trouble::Crash {
            restart: restart.map(Duration::from_secs),
            memory: true,
        };
        self.sim.cause(robot.node(), crash, &mut self.begun);
    }

    pub(crate) fn cut_off(&mut self, robot: RobotId, seconds: std::ops::Range<u64>) {
        self.sim.add_partition(Partition {
            from: Time::from_secs(seconds.start),
            until: Time::from_secs(seconds.end),
            nodes: [robot.node()].into(),
            direction: Direction::Both,
        });
    }
}
