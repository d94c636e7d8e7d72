//! Gives the robots of a storm in a hall [`Walker`]s, and leads them through their accidents.

use std::time::Duration;

use super::accidents::{Accident, Kind, walker};
use super::contacts::{Broken, Contacts};
use super::walker::{Sensor, Walker};
use crate::drive::Standstill;
use crate::ids::{RobotId, TaskId, scramble};
use crate::load::Load;
use crate::orders::{Command, Order};
use crate::robot::{Robot, RobotSpec};
use crate::sim::draw::{Random, time};
use crate::sim::happening::Observer;
use crate::sim::storm::{CALM, LAST, Storm};
use crate::sim::trial::Parts;
use crate::sim::world::Sim;
use crate::sorted::{Sort, SortedMap};
use crate::task::{Stop, Task, TaskSpec};
use crate::time::{Repeat, Time};

/// From this second on, the fleet has recovered from the storm's faults, and has new work and new accidents.
const SETTLED: f64 = CALM + 15.0;
pub(super) const END: Time = Time::from_secs(SETTLED as u64 + 75);
/// The least time between two accidents of one body.
const REST: Duration = Duration::from_secs(4);

/// All names that the coverage of a storm [with walkers](super::FloorStorm::draw_with_walkers) can have.
pub const COVERED_WITH_WALKERS: &[&str] = &[
    "body: drifts",
    "body: falls",
    "body: walks on after a fall",
    "body: walks on after a wrong pose",
    "order: close",
    "order: confirm a pose",
    "pose: jumps",
    "pose: late",
    "pose: wrong after a restart",
    "robot: removed",
];

#[derive(Clone, Debug)]
pub(super) struct Walkers {
    sensors: Vec<(RobotId, Sensor)>,
    accidents: Vec<Accident>,
}

/// The same while the storm runs.
#[derive(Default)]
pub(super) struct Walk {
    due: Vec<Accident>,
    /// The latest of each robot with the time of its beginning, and after its end the lines that the body had got by then.
    latest: SortedMap<RobotId, (Accident, Option<u32>)>,
    contacts: Contacts,
    /// Whether the table has had all robots. Nobody could doubt the very first pose of one.
    has_started: bool,
    next_visit: Repeat,
    /// What has happened since the storm last counted it.
    pub(super) covered: Vec<&'static str>,
}

impl Walkers {
    /// Makes the robots of `storm` as slow as humanoids, and gives them work for the calm too. Hardware has no cargo that the
    /// checks could see, so the tasks lose their loads.
    pub(super) fn draw(storm: &mut Storm, random: &mut Random) -> Self {
        for robot in &mut storm.robots {
            let spec = RobotSpec {
                speed: random.corner(0.6, 1.2),
                battery: None,
                ..robot.clone().into()
            };
            *robot = Robot::new(spec).expect("valid");
        }
        let unloaded = |stop: &Stop| {
            stop.loading(Load::ZERO)
                .lasting(stop.service.min(Duration::from_secs(8)))
        };
        for (_, task) in &mut storm.tasks {
            let spec = TaskSpec {
                stops: task.stops().iter().map(unloaded).collect(),
                ..task.clone().into()
            };
            *task = task.with_spec(spec).expect("valid");
        }
        let stops = Vec::from_iter(storm.tasks.iter().flat_map(|(_, task)| task.stops()).copied());
        let robots = Vec::from_iter(storm.robots.iter().map(Robot::id));
        for (robot, k) in robots.iter().zip(1 << 64..).filter(|_| !stops.is_empty()) {
            let round = (0..6).map(|_| random.pick(&stops).lasting(Duration::from_secs(1)));
            let spec = TaskSpec::new(TaskId::from_u128(k), round.collect()).only_for(*robot);
            storm
                .tasks
                .push((time(SETTLED).since(Time::ZERO), Task::new(spec).expect("valid")));
        }
        storm.tasks.order_by_key(|(at, _)| *at);
        let spans = [[0.0, LAST], [SETTLED, SETTLED + 30.0]].into_iter().cycle();
        let accidents = spans
            .take(3 * robots.len())
            .map(|seconds| Accident::draw(&robots, seconds, random))
            .collect();
        let mut sensor = || Sensor {
            period: random.span(0.1, 0.5),
            delay: random.span(0.1, 0.6) * u32::from(random.chance(0.5)),
        };
        Walkers {
            sensors: robots.iter().map(|robot| (*robot, sensor())).collect(),
            accidents,
        }
    }

    pub(super) fn sift(&mut self, parts: &mut Parts<'_>) {
        parts.list("accident", &mut self.accidents);
        parts.list("sensor", &mut self.sensors);
    }

    pub(super) fn put_into(&self, storm: &Storm, sim: &mut Sim) -> Result<Walk, Broken> {
        let mut walk = Walk {
            due: self.accidents.clone(),
            ..Walk::default()
        };
        for robot in &storm.robots {
            let sensor = self
                .sensors
                .iter()
                .find(|(id, _)| *id == robot.id())
                .map(|(_, sensor)| *sensor)
                .unwrap_or_default();
            let at = robot.pose().place.point().unwrap_or_default();
            let body = Walker::new(at, robot.speed(), sensor, storm.seed ^ robot.id().scrambled());
            sim.set_hardware(robot.id(), body)
                .map_err(|error| ("setup", error.to_string()))?;
            walk.covered
                .extend((!sensor.delay.is_zero()).then_some("pose: late"));
        }
        Ok(walk)
    }
}

impl Walk {
    /// Call this after each step of the hardware.
    pub(super) fn step(&mut self, sim: &mut Sim, observer: &mut dyn Observer) -> Result<(), Broken> {
        let (now, on_floor) = (
            sim.now(),
            sim.robots.iter().filter(|slot| !sim.floor.is_removed(**slot)),
        );
        let robots = Vec::from_iter(on_floor.map(|slot| sim.slots[*slot].node.id().robot()));
        self.contacts.look(&robots, now >= time(SETTLED), sim)?;
        if self.next_visit.is_due(now, Duration::from_secs(1)) {
            self.visit(&robots, sim, observer);
        }
        self.end_accidents(sim);
        for accident in std::mem::take(&mut self.due) {
            let is_rested = self
                .latest
                .get(&accident.robot)
                .is_none_or(|(last, _)| now >= last.at + last.span + REST);
            // A restart would bring back a robot that is down for good, and that of a witness would end the calm.
            let node = accident.robot.node();
            let may_restart =
                sim.slots[sim.index[&node]].up && (now < time(LAST) || !sim.config.is_witness(node));
            let is_due =
                self.has_started && now >= accident.at && is_rested && robots.contains(&accident.robot);
            if is_due
                && (may_restart || accident.kind != Kind::WrongRestart)
                && accident.begin(&robots, sim, observer)
            {
                self.covered.push(accident.name());
                self.latest
                    .insert(accident.robot, (Accident { at: now, ..accident }, None));
            } else {
                self.due.push(accident);
            }
        }
        Ok(())
    }

    fn end_accidents(&mut self, sim: &mut Sim) {
        for (robot, (accident, lines)) in &mut self.latest {
            match *lines {
                None if sim.now() < accident.at + accident.span => accident.go_on(sim),
                None => {
                    accident.end(sim);
                    *lines = Some(walker(sim, *robot).lines);
                }
                Some(then) if walker(sim, *robot).lines > then && accident.kind != Kind::Drift => {
                    let has_fallen = accident.kind == Kind::Fall;
                    self.covered.push(if has_fallen {
                        "body: walks on after a fall"
                    } else {
                        "body: walks on after a wrong pose"
                    });
                    *lines = Some(u32::MAX);
                }
                Some(_) => {}
            }
        }
    }

    /// A person looks at the floor, and confirms the poses that are right.
    fn visit(&mut self, robots: &[RobotId], sim: &mut Sim, observer: &mut dyn Observer) {
        let (Some(floor), Some(leader)) = (sim.floor(), sim.leader().map(|(node, _)| node.id())) else {
            return;
        };
        self.has_started |= floor.is_started;
        self.contacts.see_floor(&floor, sim);
        for robot in robots
            .iter()
            .filter(|robot| self.contacts.was_moved_unseen(**robot))
        {
            if walker(sim, *robot).bias == [0.0; 2] && sim.standstill(*robot) == Some(Standstill::DoubtedPose)
            {
                let commands = vec![Command::ConfirmPoses(Some(vec![*robot]))];
                let order = Order {
                    commands,
                    attempt: scramble(sim.now().as_micros()) as u32,
                    ..Order::default()
                };
                sim.at_witness(leader, observer, |turn| turn.give_order(&order));
                self.covered.push("order: confirm a pose");
            }
        }
    }
}
