//! One simulated burst of orders, and what it costs the leader.

use std::collections::BTreeSet;
use std::time::Duration;

use fleet_core::message::KINDS;
use fleet_core::sim::{Arrivals, Happening, Observer, Setup, Sim};
use fleet_core::{
    Config, Event, Load, NodeId, Phase, Place, Point, Robot, RobotId, RobotSpec, Stop, Task, TaskId,
    TaskSpec, Time, Travel, wire,
};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

const LEADER: NodeId = NodeId::from_u128(1 << 64);
/// The orders come when all robots have joined.
pub(crate) const ORDERS_AT: Duration = Duration::from_secs(5);
/// A robot can get its first task before the search has ended. With this many for each robot, the plan has gone out.
const HELD: usize = 3;

/// Creates a fleet that gets all its deliveries at once. Robots and stops are drawn from `places`.
pub(crate) fn fleet(travel: Box<dyn Travel>, places: &[Point], robots: usize, orders: usize) -> Sim {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(1);
    let mut place = || Place::Point(places[rng.random_range(0..places.len())]);
    let robot = |id| {
        let mut spec = RobotSpec::new(RobotId::from_u128(id), place());
        spec.capacity = vec![1.0];
        Robot::new(spec).expect("the fields are valid")
    };
    let robots = (1..=robots as u128).map(robot).collect();
    let loads = [1.0, -1.0].map(|amount| Load::new(&[amount]).expect("it is in range"));
    let order = |id| {
        let stops = loads.map(|load| Stop::at(place()).loading(load));
        let task = Task::new(TaskSpec::new(TaskId::from_u128(id), stops.into()));
        (ORDERS_AT, task.expect("the fields are valid"))
    };
    let orders = Arrivals::Timed((1..=orders as u128).map(order).collect());
    let mut sim =
        Sim::new(Setup::new(Config::new(LEADER), travel, robots, orders)).expect("the settings are valid");
    // With free computing, the whole search would end before the first award has gone out.
    sim.set_slowness(1.0).expect("it is in range");
    sim
}

/// The time that the leader has spent in its calls since the orders came. Waiting for the network does not count.
#[derive(Clone, Copy, Default)]
pub(crate) struct Times {
    pub(crate) first_award: Option<Duration>,
    pub(crate) full_plan: Option<Duration>,
    pub(crate) longest_call: Duration,
    pub(crate) total: Duration,
}

/// Takes the [`Times`] by the clock `C`.
pub(crate) struct Stopwatch<C> {
    pub(crate) times: Times,
    clock: C,
    entered: Option<Duration>,
    held: BTreeSet<TaskId>,
    full: usize,
}

impl<C: Fn() -> Duration> Stopwatch<C> {
    /// Runs a [`fleet`] until its full plan is out, and returns the stopwatch that has watched it.
    pub(crate) fn until_full_plan(sim: &mut Sim, clock: C) -> Self {
        let mut watch = Stopwatch {
            times: Times::default(),
            clock,
            entered: None,
            held: BTreeSet::new(),
            full: sim.coming().min(HELD * sim.robots().count()),
        };
        sim.run(Time::ZERO + (ORDERS_AT - Duration::from_micros(1)), &mut ());
        while watch.times.full_plan.is_none() {
            let goes_on = sim.step(Time::from_secs(600), &mut watch);
            assert!(goes_on, "the robots hold only {} tasks", watch.held.len());
        }
        watch
    }
}

impl<C: Fn() -> Duration> Observer for Stopwatch<C> {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        match happening {
            // An award counts when it is sent, because the leader goes on searching until the robot's answer arrives.
            Happening::Sent { frame, .. } if wire::kind(frame).is_some_and(|kind| KINDS[kind] == "award") => {
                self.times.first_award.get_or_insert(self.times.total);
            }
            Happening::Event {
                node: LEADER,
                event: Event::Task { task, phase, .. },
            } => {
                match phase {
                    Phase::Held | Phase::Running(_) | Phase::Done => self.held.insert(*task),
                    _ => self.held.remove(task),
                };
                if self.held.len() >= self.full {
                    self.times.full_plan.get_or_insert(self.times.total);
                }
            }
            _ => {}
        }
    }

    fn enter(&mut self, node: NodeId) {
        self.entered = (node == LEADER).then(&self.clock);
    }

    fn leave(&mut self, _: NodeId) {
        if let Some(entered) = self.entered.take() {
            let call = (self.clock)() - entered;
            self.times.total += call;
            self.times.longest_call = self.times.longest_call.max(call);
        }
    }
}
