//! What an executor's body is after, and how far it has come.

use alloc::sync::Arc;
use core::time::Duration;

use super::command::Target;
use super::query::Standstill;
use crate::epoch::Epoch;
use crate::movement::Intent;
use crate::output::Event;
use crate::place::Place;
use crate::resource::{Change, Purpose};
use crate::task::Task;
use crate::time::Time;

/// The longest time between two steps.
pub(super) const LOOK: Duration = Duration::from_millis(50);
/// How often a waiting robot asks for its way again, if no grant wakes it. Each question searches the map.
pub(super) const ASK_AGAIN: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(super) enum Goal {
    /// The robot only leaves the resource that it is in.
    Idle,
    Task(Job),
    Charger(Place),
    Refuge(Place),
}

impl Goal {
    pub(super) const fn job(&self) -> Option<&Job> {
        match self {
            Goal::Task(job) => Some(job),
            _ => None,
        }
    }

    pub(super) fn place(&self) -> Option<Place> {
        match self {
            Goal::Idle => None,
            Goal::Task(job) => Some(job.task.stops()[job.stop].place),
            Goal::Charger(at) | Goal::Refuge(at) => Some(*at),
        }
    }

    pub(super) fn heading(&self) -> Option<f64> {
        self.job().and_then(|job| job.task.heading(job.stop))
    }

    /// The target of a drive to a `place` on the way, or to the goal itself.
    pub(super) fn target(&self, place: Place) -> Target {
        Target {
            heading: self.heading().filter(|_| self.place() == Some(place)),
            ..Target::new(place)
        }
    }

    /// What the robot wants of the floor in this `stage`.
    pub(super) fn intent(&self, stage: Stage) -> Intent {
        match stage {
            Stage::Turn | Stage::AtStop(..) | Stage::Work | Stage::Blocked(_) => Intent::Stand,
            _ => self
                .place()
                .and_then(Place::point)
                .map_or(Intent::Idle, Intent::Goal),
        }
    }

    /// An idle robot may ask whether it is in the way also while it may not move. Otherwise it would never be at rest.
    pub(super) const fn is_held_back_by(&self, doubt: Option<Standstill>) -> bool {
        match doubt {
            None => false,
            Some(
                Standstill::Halted
                | Standstill::Outside
                | Standstill::Safety
                | Standstill::Unavailable
                | Standstill::Manual,
            ) => !matches!(self, Goal::Idle),
            Some(_) => true,
        }
    }

    /// Whether the robot repeats a drive that was blocked, or has failed.
    pub(super) fn is_tried_again(&self, is_blocked: bool, is_patient: bool, has_traffic: bool) -> bool {
        match self {
            Goal::Task(job) => is_blocked || is_patient || job.has_load(),
            // The node may know another charger or way out.
            Goal::Charger(_) | Goal::Refuge(_) => is_blocked && is_patient,
            Goal::Idle => has_traffic,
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
    /// Whether the work at its stop picks up or puts down.
    pub(super) fn has_effect(&self) -> bool {
        self.task.has_effect_at(self.stop)
    }

    /// Whether work that ends in doubt is more than a failed attempt.
    pub(super) fn waits_in_doubt(&self) -> bool {
        self.has_effect() || self.task.is_done_once()
    }

    /// Whether the body has picked up more for the task than it has put down.
    pub(super) fn has_load(&self) -> bool {
        !self.task.is_empty_before(self.stop)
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
    /// The body turns to the heading of its stop.
    Turn,
    /// The body is at its stop and may not begin, for this reason, until about this time.
    AtStop(Standstill, Time),
    /// The body works or charges.
    Work,
    /// The body is idle and in nobody's way.
    Rest,
}

impl Stage {
    /// The stage after an `event` that may end a wait.
    pub(super) const fn after(self, event: &Event, now: Time) -> Stage {
        match (self, event) {
            (
                Stage::Wait(_),
                Event::Way
                | Event::Resource {
                    purpose: Purpose::Way,
                    change: Change::Granted(_),
                },
            ) => Stage::Ask,
            // The settings of the fleet may have resources that the node did not know before.
            (Stage::Rest, Event::Joined { .. }) => Stage::Ask,
            (Stage::AtStop(why @ Standstill::Team, _), Event::Together(_))
            | (Stage::AtStop(why @ Standstill::Commitment, _), Event::Committed(_)) => {
                Stage::AtStop(why, now)
            }
            _ => self,
        }
    }

    /// Whether the body has a command, or is about to begin its work.
    pub(super) const fn is_active(self) -> bool {
        matches!(
            self,
            Stage::Drive { .. } | Stage::Follow { .. } | Stage::Turn | Stage::AtStop(..) | Stage::Work
        )
    }

    /// The end of the present drive, without traffic control.
    pub(super) const fn drives_to(self) -> Option<Place> {
        match self {
            Stage::Drive { to, .. } => Some(to),
            _ => None,
        }
    }
}
