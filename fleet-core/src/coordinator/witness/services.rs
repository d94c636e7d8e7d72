//! What people ordered of robots: to leave service, to stand still, and to come back from it.

use crate::ids::RobotId;
use crate::ledger::Entry;
use crate::membership::HaltState;
use crate::message::{Drain, Halt};
use crate::record::{Latest, Order};
use crate::sorted::SortedMap;
use crate::time::UtcTime;

/// One order to a robot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ServiceOrder {
    /// To leave service, or to come back into it.
    Drain(Option<Drain>),
    /// To stand still, or to go on.
    Halt(bool),
}

/// How a robot stands to the [halts](crate::halt) that a witness knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) enum Coverage {
    #[default]
    None,
    /// A halt covers the robot, which has not reported any.
    Unconfirmed,
    /// The robot obeys, but its body has not stopped yet, or it lacks one of its halts.
    Stopping,
    Obeyed,
    /// No halt covers the robot, which still reports one.
    Ending,
}

impl Coverage {
    pub(crate) const fn with_flag(self, flag: HaltState) -> HaltState {
        match (self, flag) {
            (Coverage::Obeyed, _) | (Coverage::Unconfirmed, HaltState::Halted) => HaltState::Halted,
            (Coverage::Unconfirmed | Coverage::Stopping, _) => HaltState::Halting,
            (Coverage::Ending, HaltState::Free) => HaltState::Resuming,
            (Coverage::None | Coverage::Ending, flag) => flag,
        }
    }
}

/// The latest orders to one robot, with their numbers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Service {
    drain: Latest<Option<Drain>>,
    /// Whether the application was told that it has nothing left.
    told: bool,
    halt: Latest<bool>,
    /// The number of the order to stand still, or to go on, that the robot has confirmed.
    confirmed: u64,
    coverage: Coverage,
}

/// What people ordered of robots.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Services(SortedMap<RobotId, Service>);

impl Services {
    pub(crate) fn replay(entries: &[Entry]) -> Self {
        let mut services = Services::default();
        for entry in entries {
            match entry {
                Entry::Drain { robot, drain, number } => {
                    services.set(*robot, *number, ServiceOrder::Drain(*drain))
                }
                Entry::Halt(halt) => services.set(halt.robot, halt.number, ServiceOrder::Halt(halt.halted)),
                _ => false,
            };
        }
        services
    }

    pub(crate) fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        let drains = self
            .drains()
            .map(|(robot, number, drain)| Entry::Drain { robot, drain, number });
        drains.chain(self.halts().map(Entry::Halt))
    }

    fn of(&self, robot: RobotId) -> Service {
        self.0.get(&robot).copied().unwrap_or_default()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn drains(&self) -> impl Iterator<Item = (RobotId, u64, Option<Drain>)> + '_ {
        let drains = self
            .0
            .iter()
            .map(|(robot, service)| (*robot, service.drain.number, service.drain.value));
        drains.filter(|(_, number, _)| *number > 0)
    }

    pub(super) fn halts(&self) -> impl Iterator<Item = Halt> + '_ {
        let halts = self.0.iter().map(|(robot, service)| service.halt(*robot));
        halts.filter(|halt| halt.number > 0)
    }

    /// The last order on `robot` to leave service or to come back.
    pub(crate) fn drain_of(&self, robot: RobotId) -> Latest<Option<Drain>> {
        self.of(robot).drain
    }

    /// The last order on `robot` to stand still or to go on. Its number is 0 if there was none.
    pub(super) fn latest_halt(&self, robot: RobotId) -> Halt {
        self.of(robot).halt(robot)
    }

    /// Whether `robot` is to stand still.
    pub(crate) fn halt_of(&self, robot: RobotId) -> HaltState {
        self.of(robot).coverage.with_flag(self.flag_of(robot))
    }

    /// Whether a halt covers `robot`, which may not know of it.
    pub(super) fn ignores_halt(&self, robot: RobotId) -> bool {
        self.of(robot).coverage == Coverage::Unconfirmed && self.flag_of(robot) != HaltState::Halted
    }

    pub(super) fn keep_coverage(&mut self, robot: RobotId, coverage: Coverage) {
        if self.of(robot).coverage != coverage {
            self.0.entry(robot).or_default().coverage = coverage;
        }
    }

    /// The same as [`halt_of`](Self::halt_of), by the robot's flag alone.
    pub(super) fn flag_of(&self, robot: RobotId) -> HaltState {
        let service = self.of(robot);
        match (service.halt.value, service.is_confirmed()) {
            (false, true) => HaltState::Free,
            (false, false) => HaltState::Resuming,
            (true, false) => HaltState::Halting,
            (true, true) => HaltState::Halted,
        }
    }

    /// Whether it may take tasks.
    pub(crate) fn serves(&self, robot: RobotId) -> bool {
        let service = self.of(robot);
        let is_free = matches!(service.coverage, Coverage::None | Coverage::Ending);
        service.drain.value.is_none() && !service.halt.value && is_free
    }

    /// The number of a new order.
    pub(super) fn number_after(&self, robot: RobotId, order: ServiceOrder, now: UtcTime) -> u64 {
        let service = self.of(robot);
        let last = match order {
            ServiceOrder::Drain(_) => service.drain.number,
            ServiceOrder::Halt(_) => service.halt.number,
        };
        Order::number_after(last, now)
    }

    /// The later of two orders holds; of two with one number the stricter. Whether this one does.
    pub(super) fn set(&mut self, robot: RobotId, number: u64, order: ServiceOrder) -> bool {
        let mut service = self.of(robot);
        let holds = match order {
            ServiceOrder::Drain(drain) => replace_if_later(&mut service.drain, (number, drain).into()),
            ServiceOrder::Halt(halted) => replace_if_later(&mut service.halt, (number, halted).into()),
        };
        if holds {
            service.told &= !matches!(order, ServiceOrder::Drain(_));
            self.0.insert(robot, service);
        }
        holds
    }

    /// Whether orders to one more robot are within the `limit`, or this one has some.
    pub(super) fn can_keep(&self, robot: RobotId, limit: usize) -> bool {
        self.0.len() < limit || self.0.contains_key(&robot)
    }

    /// The order to stand still, or to go on, that `robot` has not confirmed.
    pub(super) fn unconfirmed(&self, robot: RobotId) -> Option<Halt> {
        let service = self.0.get(&robot).filter(|service| !service.is_confirmed());
        service.map(|service| service.halt(robot))
    }

    /// The robots that have such an order.
    pub(super) fn unsure(&self) -> impl Iterator<Item = RobotId> + '_ {
        let unsure = self.0.iter().filter(|(_, service)| !service.is_confirmed());
        unsure.map(|(robot, _)| *robot)
    }

    /// `robot` obeys this order.
    pub(super) fn confirm(&mut self, robot: RobotId, number: u64) {
        if let Some(service) = self.0.get_mut(&robot) {
            service.confirmed = service.confirmed.max(number);
        }
    }

    /// A robot that was restarted has heard of no order.
    pub(super) fn forget_confirmation(&mut self, robot: RobotId) {
        if let Some(service) = self.0.get_mut(&robot) {
            service.confirmed = 0;
        }
    }

    /// Whether a robot that is out of service has nothing left, and the application was not told so.
    pub(super) fn is_drained_now(&mut self, robot: RobotId) -> bool {
        let service = self.0.get_mut(&robot);
        service.is_some_and(|service| {
            service.drain.value.is_some() && !core::mem::replace(&mut service.told, true)
        })
    }
}

impl Service {
    const fn halt(&self, robot: RobotId) -> Halt {
        Halt {
            robot,
            number: self.halt.number,
            halted: self.halt.value,
        }
    }

    const fn is_confirmed(&self) -> bool {
        self.confirmed >= self.halt.number
    }
}

fn replace_if_later<T: Ord>(known: &mut T, new: T) -> bool {
    let is_later = new > *known;
    if is_later {
        *known = new;
    }
    is_later
}
