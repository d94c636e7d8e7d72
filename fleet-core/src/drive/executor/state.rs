//! What can be read off an [`Executor`] without changing it.

use super::{ASK_AGAIN, Executor, LOOK, SHORTEST_LOOK};
use crate::drive::body::Body;
use crate::drive::query::{Reply, Standstill};
use crate::drive::stage::{Goal, Job, Stage};
use crate::ids::TaskId;
use crate::time::Time;

impl<B: Body> Executor<B> {
    /// Returns the latest time for the next [`step`](Self::step): at most 50 ms after the last one.
    pub fn wake(&self) -> Time {
        let left = self.body.time_left().unwrap_or(LOOK);
        self.due().min(self.stepped + left.clamp(SHORTEST_LOOK, LOOK))
    }

    /// Returns the task in hand.
    pub fn task(&self) -> Option<TaskId> {
        self.job().map(|job| job.task.id())
    }

    /// Returns whether the body has nothing to do, stands still, and is in no resource.
    pub fn is_at_rest(&self) -> bool {
        self.stage == Stage::Rest && !self.is_busy
    }

    /// Returns why the body must stand still. `None` if nothing keeps it.
    pub fn standstill(&self) -> Option<Standstill> {
        let has_wrong_load = !self.is_unsafe && self.load.mismatch(self.stepped).is_some();
        let cause = |doubt| match doubt {
            Standstill::Safety if has_wrong_load => Standstill::Load,
            doubt => doubt,
        };
        self.doubt
            .map(cause)
            .or(self.stage.standstill(self.way.as_ref(), self.lacks_path))
    }

    /// Returns the body.
    pub const fn body(&self) -> &B {
        &self.body
    }

    /// Returns the body, to feed it with readings. Leave its commands to the executor.
    pub const fn body_mut(&mut self) -> &mut B {
        &mut self.body
    }

    #[cfg(feature = "sim")]
    pub(crate) const fn has_goal(&self) -> bool {
        !matches!(self.goal, Goal::Idle)
    }

    #[cfg(feature = "sim")]
    pub(crate) const fn needs_charger(&self) -> bool {
        matches!(self.goal, Goal::Charger(_))
    }

    #[cfg(feature = "sim")]
    pub(crate) const fn has_load_to_report(&self) -> bool {
        self.loaded.is_some()
    }

    /// When a step is due although the body has not finished and no event has come.
    pub(crate) fn due(&self) -> Time {
        match self.stage {
            _ if self.is_way_stale => self.stepped,
            // A robot that may move again must say that it can make way.
            Stage::Rest if self.way.is_some() => self.stepped + ASK_AGAIN,
            Stage::Drive { .. } | Stage::Follow { .. } | Stage::Work | Stage::Rest => Time::NEVER,
            _ if self.is_held_back() || (self.is_busy && self.grant.is_some()) => self.stepped + ASK_AGAIN,
            Stage::Ask => self.stepped,
            Stage::AtStop(..) if self.is_busy => self.stepped + ASK_AGAIN,
            Stage::Wait(until) | Stage::Blocked(until) | Stage::AtStop(_, until) => until,
        }
    }

    pub(super) const fn job(&self) -> Option<&Job> {
        match &self.goal {
            Goal::Task(job) => Some(job),
            _ => None,
        }
    }

    /// Whether the robot may hold far more floor than the rules want it to have ahead.
    pub(super) const fn follows_a_stretch(&self) -> bool {
        self.lines.stops_at_corners() && matches!(self.stage, Stage::Follow { .. })
    }

    pub(super) const fn is_charging(&self) -> bool {
        matches!((&self.goal, self.stage), (Goal::Charger(_), Stage::Work))
    }

    /// An idle robot may ask whether it is in the way also while it may not move. Otherwise it would never be at rest.
    pub(super) const fn is_held_back(&self) -> bool {
        match self.doubt {
            None => false,
            Some(Standstill::Halted | Standstill::Outside | Standstill::Safety) => {
                !matches!(self.goal, Goal::Idle)
            }
            Some(_) => true,
        }
    }

    pub(super) fn has_lost_resource(&self, reply: &Reply) -> bool {
        match self.stage {
            Stage::Drive { grant, .. } => reply.lacks_resource || (grant.is_some() && grant != self.grant),
            Stage::Work => reply.lacks_resource,
            _ => false,
        }
    }

    /// Whether the node has given up the charger, so that another robot may get it.
    pub(super) const fn has_lost_charger(&self, reply: &Reply) -> bool {
        matches!(self.goal, Goal::Charger(_)) && !reply.may_charge && !self.is_charging()
    }
}
