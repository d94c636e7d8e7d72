//! A simulated body under the robot loop that real robots run.

use std::ops::{Deref, DerefMut};
use std::time::Duration;

use super::body::Body;
use super::happening::Doing;
use crate::config::Config;
use crate::drive::{Executor, Standstill};
use crate::node::turn::Turn;
use crate::output::Event;
use crate::robot::Robot;
use crate::time::Time;

/// The executor gets the simulated time, and its node has a clock of its own. Unlike a real program, the simulator makes
/// a step only when one is due.
#[derive(Debug)]
pub(super) struct Piloted {
    executor: Executor<Body>,
    /// Whether the robot must ask for resources or for floor before it drives.
    asks_for_way: bool,
    pub(super) is_under_control: bool,
    /// Counts its entries on the agenda. Only the last one holds.
    pub(super) turn: u64,
}

impl Deref for Piloted {
    type Target = Body;

    fn deref(&self) -> &Body {
        self.executor.body()
    }
}

impl DerefMut for Piloted {
    fn deref_mut(&mut self) -> &mut Body {
        self.executor.body_mut()
    }
}

impl Piloted {
    pub(super) fn new(robot: &Robot, charging_time: Duration, config: &Config) -> Self {
        Piloted {
            executor: Executor::new(Body::new(robot, charging_time)),
            asks_for_way: !config.resources.is_empty(),
            is_under_control: false,
            turn: 0,
        }
    }

    pub(super) const fn put_under_control(&mut self) {
        (self.asks_for_way, self.is_under_control) = (true, true);
    }

    /// A new process takes over the body, which is in order again.
    pub(super) fn restart(&mut self, now: Time) {
        self.settle(now);
        self.executor = Executor::new(self.executor.body().clone());
        self.set_doing(Doing::Idle);
    }

    /// Returns whether the event has stopped the body, or given it a new goal.
    pub(super) fn obey(&mut self, now: Time, event: &Event) -> bool {
        let halts = self.halts();
        self.settle(now);
        self.executor.handle_event(now, event);
        let is_order = self.halts() != halts;
        if is_order {
            self.describe();
        }
        is_order
    }

    pub(super) fn step(&mut self, now: Time, turn: &mut Turn<'_>) {
        self.settle(now);
        self.executor.step(now, turn);
        self.set_out(turn.travel);
        self.describe();
    }

    /// Whether the body has a new goal, and needs nothing of other nodes to drive there.
    pub(super) fn can_set_out(&self, now: Time) -> bool {
        !self.asks_for_way && self.due() <= now
    }

    pub(super) fn task(&self) -> Option<crate::ids::TaskId> {
        self.executor.task()
    }

    pub(super) fn standstill(&self) -> Option<Standstill> {
        self.executor.standstill()
    }

    pub(super) fn is_blocked(&self) -> bool {
        self.is_running() && self.executor.standstill() == Some(Standstill::Resource)
    }

    /// When the body comes to the end of what it does, or the executor wants a step.
    pub(super) fn next(&self) -> Time {
        self.end().min(self.due())
    }

    fn due(&self) -> Time {
        // Without resources and traffic control an idle robot is in nobody's way.
        let has_business =
            self.asks_for_way || self.executor.has_goal() || self.executor.has_load_to_report();
        match self.is_running() && has_business {
            true => self.executor.due(),
            false => Time::NEVER,
        }
    }

    /// What the body really does comes first, so that the checks would see a body that the executor forgot to halt.
    fn describe(&mut self) {
        let (task, standstill) = (self.executor.task(), self.executor.standstill());
        let goes = match self.is_under_control {
            // A robot that only makes way is still idle, and one that waits for floor is still on its way.
            true => {
                self.executor.has_goal()
                    && matches!(
                        standstill,
                        None | Some(Standstill::Traffic | Standstill::OffWay | Standstill::Blocked)
                    )
            }
            false => self.is_driving() || (standstill.is_none() && self.executor.has_goal()),
        };
        let waits = matches!(
            standstill,
            Some(
                Standstill::Resource
                    | Standstill::Path
                    | Standstill::Blocked
                    | Standstill::Release
                    | Standstill::Team
                    | Standstill::Commitment
            )
        );
        let doing = self.occupation().unwrap_or(match task {
            Some(task) if goes => Doing::Travelling(task),
            Some(task) if waits => Doing::Waiting(task),
            None if (goes || waits) && self.executor.needs_charger() => Doing::ToCharger,
            None if goes => Doing::Retreating,
            _ => Doing::Idle,
        });
        self.set_doing(doing);
    }
}
