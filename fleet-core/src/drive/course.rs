//! The floor and the resources that the node has last allowed on the robot's way.

use core::time::Duration;

use super::body::Progress;
use super::query::{Reply, Standstill};
use super::stage::{Goal, Stage};
use crate::movement::Way;
use crate::place::{Place, Point};
use crate::task::Priority;
use crate::time::Time;

/// A new plan reaches a robot task by task. A goal that has lasted this long is taken for its last one.
const SETTLING: Duration = Duration::from_millis(500);

#[derive(Debug, Default)]
pub(super) struct Course {
    /// `None` in a fleet without traffic control.
    way: Option<Way>,
    /// Whether that may have changed since.
    is_stale: bool,
    /// The epoch of the resources that the robot holds for its way.
    grant: Option<u64>,
    lacks_path: bool,
    /// Whether the robot has no goal, and the node has said that it may stay where it is.
    may_stay: bool,
    /// How far the pose may be from the robot's lines, while it has a room.
    tolerance: Option<f64>,
    /// Where it is to stand for its goal.
    stop: Option<Point>,
    /// How often the resources of the node had changed.
    resource_changes: u64,
    /// Whether the robot has yet to give back a stretch of floor that was for its former goal.
    has_spare_floor: bool,
    /// If the goal has changed during such a stretch: the place that it was for, and when the robot decides about it.
    questioned: Option<(Option<Place>, Time)>,
}

impl Course {
    pub(super) const fn way(&self) -> Option<&Way> {
        self.way.as_ref()
    }

    pub(super) const fn grant(&self) -> Option<u64> {
        self.grant
    }

    pub(super) const fn stop(&self) -> Option<Point> {
        self.stop
    }

    pub(super) const fn tolerance(&self) -> Option<f64> {
        self.tolerance
    }

    /// Whether the robot is under traffic control, and must claim its place anew.
    pub(super) const fn lacks_room(&self) -> bool {
        self.way.is_some() && self.tolerance.is_none()
    }

    pub(super) const fn resource_changes(&self) -> u64 {
        self.resource_changes
    }

    pub(super) const fn is_stale(&self) -> bool {
        self.is_stale
    }

    pub(super) const fn set_stale(&mut self, is_stale: bool) {
        self.is_stale = is_stale;
    }

    pub(super) const fn set_may_stay(&mut self, may_stay: bool) {
        self.may_stay = may_stay;
    }

    pub(super) const fn has_spare_floor(&self) -> bool {
        self.has_spare_floor
    }

    pub(super) const fn leave_stretch(&mut self) {
        self.has_spare_floor = true;
    }

    /// The goal changes while the body drives a stretch, which may lead far in the wrong direction.
    pub(super) fn question_stretch(&mut self, now: Time, [old, new]: [&Goal; 2]) {
        let is_critical = new
            .job()
            .is_some_and(|job| job.task.priority() == Priority::Critical);
        let place = self.questioned.map_or(old.place(), |(place, _)| place);
        self.questioned = Some((place, if is_critical { now } else { now + SETTLING }));
    }

    pub(super) fn stretch_deadline(&self) -> Time {
        self.questioned.map_or(Time::NEVER, |(_, due)| due)
    }

    /// Returns whether the body must be halted now, because its stretch was for another place than `goal`.
    pub(super) fn gives_up_stretch(&mut self, now: Time, goal: &Goal, progress: &Progress) -> bool {
        let decided = self
            .questioned
            .take_if(|(_, due)| now >= *due || *progress != Progress::Busy);
        let gives_up = decided.is_some_and(|(place, _)| place != goal.place());
        self.has_spare_floor |= gives_up;
        gives_up
    }

    /// A body that is halted anyway has no reason to keep a stretch that is in question.
    pub(super) const fn note_stop(&mut self) {
        self.has_spare_floor |= self.questioned.take().is_some();
    }

    /// Takes the reply to a query that told whether the body `is_still`. Returns whether the resources have changed.
    pub(super) fn note_reply(&mut self, reply: &mut Reply, is_still: bool) -> bool {
        self.grant = reply.grant.as_ref().map(|grant| grant.epoch);
        (self.way, self.lacks_path, self.tolerance) = (reply.way.take(), reply.lacks_path, reply.tolerance);
        self.stop = reply.stop;
        self.has_spare_floor &= !is_still;
        core::mem::replace(&mut self.resource_changes, reply.resource_changes) != reply.resource_changes
    }

    /// Whether the body needs a resource in this `stage` that the robot does not hold any more.
    pub(super) fn has_lost_resource(&self, stage: Stage, reply: &Reply) -> bool {
        match stage {
            Stage::Drive { grant, .. } => reply.lacks_resource || (grant.is_some() && grant != self.grant),
            Stage::Work => reply.lacks_resource,
            _ => false,
        }
    }

    /// What the body waits for in this `stage`.
    pub(super) const fn standstill(&self, stage: Stage) -> Option<Standstill> {
        match (stage, &self.way) {
            (Stage::Wait(_), Some(Way::Strayed)) => Some(Standstill::OffWay),
            (Stage::Wait(_), Some(Way::Resource(_))) => Some(Standstill::Resource),
            (Stage::Wait(_), Some(_)) => Some(Standstill::Traffic),
            (Stage::Wait(_), None) if self.lacks_path => Some(Standstill::Path),
            // The executor only waits until the body has finished braking.
            (Stage::Wait(_), None) if self.may_stay => None,
            (Stage::Wait(_), None) => Some(Standstill::Resource),
            (Stage::Blocked(_), _) => Some(Standstill::Blocked),
            (Stage::AtStop(why, _), _) => Some(why),
            _ => None,
        }
    }
}
