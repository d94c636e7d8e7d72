//! A simulated body under the robot loop that real robots run.

use std::ops::{Deref, DerefMut};
use std::time::Duration;

use super::body::Body;
use super::happening::Doing;
use super::hardware::{Aim, External};
use crate::config::Config;
use crate::drive::{Executor, Standstill};
use crate::ids::TaskId;
use crate::node::Node;
use crate::node::turn::Turn;
use crate::output::Event;
use crate::place::Place;
use crate::robot::Robot;
use crate::time::Time;

/// The executor gets the simulated time, and its node has a clock of its own. Unlike a real program, the simulator makes
/// a step only when one is due.
#[derive(Debug)]
pub(super) struct Piloted {
    executor: Executor<Body>,
    /// Hardware has a robot loop of its own. `executor` then rests, and its body only mirrors the machine.
    pub(super) external: Option<Box<dyn External>>,
    /// Whether the robot must ask for resources or for floor before it drives.
    asks_for_way: bool,
    pub(super) is_under_control: bool,
    /// Whether the body has left its room, and how often it has.
    is_off_way: bool,
    /// Whether a halt has ever asked the body to report that it stands.
    was_halted: bool,
    pub(super) strays: u64,
    /// The task for which hardware has begun the work that it still does.
    worked_for: Option<TaskId>,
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
            external: None,
            asks_for_way: !config.resources.is_empty(),
            is_under_control: false,
            is_off_way: false,
            was_halted: false,
            strays: 0,
            worked_for: None,
            turn: 0,
        }
    }

    pub(super) const fn put_under_control(&mut self) {
        (self.asks_for_way, self.is_under_control) = (true, true);
        self.executor.body_mut().drives_are_rides = true;
    }

    /// A new process takes over the body, which is in order again.
    pub(super) fn restart(&mut self, now: Time) {
        self.settle(now);
        self.executor = Executor::new(self.executor.body().clone());
        self.set_doing(Doing::Idle);
        self.set_up(true);
    }

    pub(super) fn set_up(&mut self, is_up: bool) {
        self.external
            .iter_mut()
            .for_each(|external| external.set_up(is_up));
    }

    /// Returns whether the hardware moves in another way than observers were told.
    pub(super) fn advance_hardware(&mut self, now: Time, node: Option<&Node>) -> bool {
        self.settle(now);
        let level = self.level();
        let seen = self.external.as_mut().map(|it| it.advance(now, node, level));
        seen.is_some_and(|(pose, route)| self.mirror(pose, route))
    }

    /// Returns whether the event has stopped the body, or given it a new goal.
    pub(super) fn obey(&mut self, now: Time, event: &Event) -> bool {
        let orders = |it: &Self| (it.halts(), it.executor.task(), it.executor.goal());
        let (before, doing) = (orders(self), self.doing());
        self.settle(now);
        if let Some(external) = &mut self.external {
            external.handle_event(now, event);
            self.describe();
            return self.doing() != doing;
        }
        self.was_halted |= *event == Event::Halted;
        self.executor.handle_event(now, event);
        let is_order = orders(self) != before;
        if is_order {
            self.describe();
        }
        is_order
    }

    pub(super) fn step(&mut self, now: Time, turn: &mut Turn<'_>) {
        self.settle(now);
        match &mut self.external {
            Some(external) => external.step(now, turn),
            None => self.executor.step(now, turn),
        }
        self.set_out(turn.travel);
        self.describe();
    }

    /// Whether the body has a new goal, and needs nothing of other nodes to drive there.
    pub(super) fn can_set_out(&self, now: Time) -> bool {
        !self.asks_for_way && self.due() <= now
    }

    fn aim(&self) -> Aim {
        match &self.external {
            Some(external) => external.aim(),
            None => Aim::of(&self.executor),
        }
    }

    pub(super) fn task(&self) -> Option<TaskId> {
        self.aim().task
    }

    pub(super) fn goal(&self) -> Option<Place> {
        self.aim().goal
    }

    pub(super) fn standstill(&self) -> Option<Standstill> {
        self.aim().standstill
    }

    pub(super) fn is_blocked(&self) -> bool {
        self.is_running() && self.standstill() == Some(Standstill::Resource)
    }

    /// When the body comes to the end of what it does, or the executor wants a step.
    pub(super) fn next(&self) -> Time {
        self.end().min(self.due())
    }

    fn due(&self) -> Time {
        // Without resources and traffic control an idle robot is in nobody's way.
        let has_business = self.asks_for_way
            || self.was_halted
            || self.executor.goal().is_some()
            || self.executor.has_load_to_report();
        match self.is_running() && has_business && self.external.is_none() {
            true => self.executor.due(),
            false => Time::NEVER,
        }
    }

    /// What the body really does comes first, so that the checks would see a body that the executor forgot to halt.
    fn describe(&mut self) {
        let aim = self.aim();
        let (task, standstill) = (aim.task, aim.standstill);
        let (has_goal, is_off_way) = (aim.goal.is_some(), standstill == Some(Standstill::OffWay));
        self.strays += u64::from(!std::mem::replace(&mut self.is_off_way, is_off_way) && is_off_way);
        let goes = match self.is_under_control {
            // A robot that only makes way is still idle, and one that waits for floor is still on its way.
            true => {
                has_goal
                    && matches!(
                        standstill,
                        None | Some(Standstill::Traffic | Standstill::OffWay | Standstill::Blocked)
                    )
            }
            false => self.is_driving() || (standstill.is_none() && has_goal),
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
        let works = self.external.as_ref().is_some_and(|it| it.is_working());
        // Hardware that ignores a halt works on without a task in hand.
        self.worked_for = self.worked_for.or(task).filter(|_| works);
        let doing = self
            .occupation()
            .or(self.worked_for.map(Doing::Working))
            .unwrap_or(match task {
                None if works && aim.needs_charger => Doing::Charging,
                Some(task) if goes => Doing::Travelling(task),
                Some(task) if waits => Doing::Waiting(task),
                None if (goes || waits) && aim.needs_charger => Doing::ToCharger,
                None if goes => Doing::Retreating,
                _ => Doing::Idle,
            });
        self.set_doing(doing);
    }
}
