//! What the parts of a node are lent for one call: the moment, the settings, the ways, and where to put what they
//! want done.

use crate::allocate::custom::CustomAllocator;
use crate::config::Config;
use crate::output::Outbox;
use crate::standing::Standing;
use crate::task::Task;
use crate::time::{Time, UtcTime};
use crate::travel::HeldUp;
use crate::urgency::PriorityScheme;

/// One moment, on this node's clock and on the calendar.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Moment {
    pub(crate) time: Time,
    pub(crate) utc: UtcTime,
    /// Whether another node contradicts the calendar, and none confirms it.
    pub(crate) is_disputed: bool,
}

/// Calendars agree if they differ by at most this many microseconds.
pub(crate) const CALENDARS_AGREE: u64 = 2_000_000;

/// The calendar, as this node's clock leads to it.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Calendar {
    /// What to add to this node's clock to get the calendar of its machine.
    pub(crate) own: i64,
    /// The same for the calendar of the fleet, if that is another one.
    pub(crate) fleet: Option<i64>,
    pub(crate) is_disputed: bool,
    is_set: bool,
    /// Whether it was needed before it was set.
    is_missed: bool,
}

impl Calendar {
    pub(crate) fn set(&mut self, now: Time, utc: UtcTime) {
        self.own = ahead_of(now, utc);
        self.is_set = true;
    }

    pub(crate) const fn is_set(self) -> bool {
        self.is_set
    }

    /// It is needed now; whether it is not set, for the first time.
    pub(crate) fn begin_to_miss(&mut self) -> bool {
        !self.is_set && !core::mem::replace(&mut self.is_missed, true)
    }

    /// How far the calendar that this node goes by is ahead of its clock.
    pub(crate) fn ahead(self) -> i64 {
        self.fleet.unwrap_or(self.own)
    }

    pub(crate) fn at(self, time: Time) -> Moment {
        Moment {
            time,
            utc: UtcTime::from_micros(clamp(time).saturating_add(self.ahead())),
            is_disputed: self.is_disputed,
        }
    }

    /// The time by the calendar of this node's machine.
    pub(crate) fn own_at(self, time: Time) -> UtcTime {
        UtcTime::from_micros(clamp(time).saturating_add(self.own))
    }
}

/// The microseconds by which a calendar that shows `utc` at `time` is ahead of this node's clock.
pub(crate) fn ahead_of(time: Time, utc: UtcTime) -> i64 {
    utc.as_micros().saturating_sub(clamp(time))
}

fn clamp(time: Time) -> i64 {
    i64::try_from(time.as_micros()).unwrap_or(i64::MAX)
}

/// All of it.
pub(crate) struct Context<'a> {
    pub(crate) now: Moment,
    pub(crate) config: &'a Config,
    pub(crate) scheme: &'a dyn PriorityScheme,
    pub(crate) allocator: Option<&'a dyn CustomAllocator>,
    pub(crate) travel: HeldUp<'a>,
    pub(crate) out: &'a mut Outbox,
}

impl Context<'_> {
    /// How a task stands for all who choose for themselves: as when it was submitted, so that all come to the same.
    pub(crate) fn standing(&self, task: &Task, submitted: UtcTime) -> Standing {
        self.scheme.standing(task, submitted, submitted)
    }
}
