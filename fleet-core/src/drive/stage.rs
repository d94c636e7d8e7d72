//! What an executor's body is after, and how far it has come.

use alloc::sync::Arc;

use super::query::Standstill;
use crate::epoch::Epoch;
use crate::load::Load;
use crate::movement::Way;
use crate::place::Place;
use crate::task::Task;
use crate::time::Time;

#[derive(Debug)]
pub(super) enum Goal {
    /// The robot only leaves the resource that it is in.
    Idle,
    Task(Job),
    Charger(Place),
    Refuge(Place),
}

impl Goal {
    pub(super) fn place(&self) -> Option<Place> {
        match self {
            Goal::Idle => None,
            Goal::Task(job) => Some(job.task.stops()[job.stop].place),
            Goal::Charger(at) | Goal::Refuge(at) => Some(*at),
        }
    }
}

#[derive(Debug)]
pub(super) struct Job {
    pub(super) task: Arc<Task>,
    pub(super) epoch: Epoch,
    pub(super) stop: usize,
    pub(super) permitted: Time,
}

impl Job {
    /// Whether the body has picked up more for the task than it has put down.
    pub(super) fn has_load(&self) -> bool {
        let done = self.task.stops()[..self.stop].iter();
        !done
            .fold(Load::ZERO, |sum, stop| sum + stop.load)
            .fits(&Load::ZERO)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Stage {
    /// The body stands, and the executor asks for the way in its next step.
    Ask,
    /// The node has told the body to wait, and is asked again at this time.
    Wait(Time),
    /// The last drive could not go on, and the executor asks for the way again at this time.
    Blocked(Time),
    /// The body drives `to` a place, under this epoch of resources. Unless the drive is the last, it must ask again at its end.
    Drive {
        to: Place,
        is_last: bool,
        grant: Option<u64>,
    },
    /// The body follows the lines of its granted way. It was told of this epoch of resources.
    Follow { grant: Option<u64> },
    /// The body is at its stop and may not begin, for this reason, until about this time.
    AtStop(Standstill, Time),
    /// The body works or charges.
    Work,
    /// The body is idle and in nobody's way.
    Rest,
}

impl Stage {
    /// What the body waits for, given what traffic control has allowed last.
    pub(super) const fn standstill(self, way: Option<&Way>, lacks_path: bool) -> Option<Standstill> {
        match (self, way) {
            (Stage::Wait(_), Some(Way::Strayed)) => Some(Standstill::OffWay),
            (Stage::Wait(_), Some(Way::Resource(_))) => Some(Standstill::Resource),
            (Stage::Wait(_), Some(_)) => Some(Standstill::Traffic),
            (Stage::Wait(_), None) if lacks_path => Some(Standstill::Path),
            (Stage::Wait(_), None) => Some(Standstill::Resource),
            (Stage::Blocked(_), _) => Some(Standstill::Blocked),
            (Stage::AtStop(why, _), _) => Some(why),
            _ => None,
        }
    }
}
