//! The body as the executor has it. All commands and readings pass here, so each pose is judged by what the body was told.

use core::time::Duration;

use super::body::{Body, Progress};
use super::command::{BodyCommand, Target};
use super::guarded::Guarded;
use super::motion::{Motion, QUIET};
use super::poses::{Bearings, Poses};
use super::reach::Passage;
use super::speed;
use super::state::{BodyState, Mode};
use crate::movement::{Posture, Trouble, Way};
use crate::place::{Place, Point, Pose};
use crate::settings::Parameters;
use crate::time::Time;

/// What a node takes for no pose.
pub(super) const NOWHERE: Place = Place::at(f64::NAN, f64::NAN);

#[derive(Debug)]
pub(super) struct Machine<B> {
    body: Guarded<B>,
    state: BodyState,
    motion: Motion,
    poses: Poses,
    /// The end of its last line, unless it was halted since.
    sent_to: Option<Place>,
    /// What the node was last told of the body's mode.
    told: (Option<Trouble>, Mode),
    /// What the body was last configured with.
    parameters: Parameters,
}

impl<B: Body> Machine<B> {
    /// Halts `body`: it may still follow a command of an earlier process.
    pub(super) fn new(body: B) -> Self {
        let mut body = Guarded::new(body);
        body.obey(BodyCommand::Halt);
        Machine {
            body,
            state: BodyState::default(),
            motion: Motion::default(),
            poses: Poses::default(),
            sent_to: None,
            told: Default::default(),
            parameters: Parameters::default(),
        }
    }

    pub(super) const fn body(&self) -> &Guarded<B> {
        &self.body
    }

    /// For all but commands that move it.
    pub(super) const fn body_mut(&mut self) -> &mut Guarded<B> {
        &mut self.body
    }

    pub(super) const fn state(&self) -> &BodyState {
        &self.state
    }

    pub(super) const fn motion(&self) -> &Motion {
        &self.motion
    }

    /// Reads the state, and judges its pose.
    pub(super) fn read(&mut self, now: Time) {
        self.state = self.body.read_state();
        self.state.pose.take_if(|pose| pose.check().is_err());
        if !self.motion.is_taken_over() {
            self.poses.forget();
        }
        self.poses.read(now, &self.state, self.motion.moves());
    }

    pub(super) fn look(&mut self, now: Time) -> Progress {
        let progress = self.body.look(now);
        self.read(now);
        self.motion.note_look(now, &progress);
        progress
    }

    /// The command may have ended since the last look. A body that acts while it is looked at gets no more time.
    pub(super) fn look_again(&mut self) -> Progress {
        self.body.look(self.motion.looked())
    }

    /// The pose, unless it is doubted.
    pub(super) fn pose(&self) -> Option<Pose> {
        self.state.pose.filter(|_| self.poses.doubt().is_none())
    }

    pub(super) fn here(&self) -> Option<Point> {
        self.pose()?.place.point()
    }

    /// Whether the node must learn of the body at once.
    pub(super) fn has_news(&self) -> bool {
        self.told != (self.poses.trouble(self.state.mode), self.state.mode)
    }

    /// Returns the trouble for the node.
    pub(super) fn take_trouble(&mut self) -> Option<Trouble> {
        self.told = (self.poses.trouble(self.state.mode), self.state.mode);
        self.told.0
    }

    /// What traffic control needs to know, but for the robot's intent.
    pub(super) fn posture(&self, now: Time) -> Posture {
        let (point, has_jumped) = (
            self.state.pose.and_then(|pose| pose.place.point()),
            self.poses.has_jumped(),
        );
        let period = self
            .state
            .pose_age
            .is_none()
            .then(|| self.poses.readings().period());
        Posture {
            here: point.filter(|_| !has_jumped),
            doubted: point.filter(|_| has_jumped),
            is_pose_late: self.motion.is_pose_late(now, self.poses.measured(), period),
            is_vouched_for: self.poses.is_vouched_for(),
            origin: self.poses.readings().origin(),
            is_still: self.motion.is_still(),
            footprint: self.state.footprint,
            ..Posture::default()
        }
    }

    /// Whether a pose is due that shows where the body has come to stand. An older one would send it back.
    pub(super) fn awaits_pose(&self, now: Time) -> bool {
        self.posture(now).is_pose_late && self.motion.stood_for(now) < QUIET
    }

    /// Whether the pose moves although the last drive has long ended.
    pub(super) fn is_pushed(&self, now: Time) -> bool {
        let shifted = self
            .poses
            .readings()
            .rest()
            .map_or(Time::ZERO, |(_, since)| since);
        now < shifted + QUIET && self.motion.stood_for(shifted) > QUIET && self.motion.is_still()
    }

    pub(super) fn note_pick(&mut self, now: Time) {
        self.poses.note_pick(now);
    }

    pub(super) fn note_bearings(&mut self, bearings: Bearings) {
        self.poses.note_bearings(bearings);
    }

    /// The levels of a new map may lie elsewhere in the fleet's plane.
    pub(super) fn note_new_map(&mut self) {
        // A body that has no pose now may come back with any, so its last one stays the measure.
        if self.state.pose.is_some() {
            self.poses.forget();
        }
    }

    pub(super) fn configure(&mut self, parameters: &Parameters) {
        // The speed limit may change.
        self.motion.stop_timing();
        let lane_limit = self.parameters.lane_limit;
        self.parameters.clone_from(parameters);
        self.parameters.lane_limit = lane_limit;
        self.body.configure(&self.parameters);
    }

    /// Gives the body the speed limit for its place on `way`, if that has changed.
    pub(super) fn limit_speed(&mut self, way: Option<&Way>, top_speed: f64) {
        let limit = match way.zip(self.here()) {
            Some((Way::Drive(path), here)) => {
                speed::allowed(path, here, top_speed, self.state.footprint.braking()).map(Into::into)
            }
            _ if self.motion.is_still() => None,
            // It brakes, or drives the last bit of its line.
            _ => return,
        };
        if core::mem::replace(&mut self.parameters.lane_limit, limit) != limit {
            self.body.configure(&self.parameters);
        }
    }

    pub(super) fn halt(&mut self) {
        self.body.obey(BodyCommand::Halt);
        self.motion.note_halt();
        self.sent_to = None;
    }

    /// Without traffic control.
    pub(super) fn drive(&mut self, now: Time, to: Target) {
        let passage = if self.state.rides_lifts {
            Passage::Levels
        } else {
            Passage::Free
        };
        self.poses.set_out(now, to.place, passage);
        self.motion.set_out(now, self.pose().map(|pose| pose.place));
        self.body.obey(BodyCommand::Drive(to));
    }

    /// Starts the first line of a granted way, or a ride.
    pub(super) fn follow(&mut self, now: Time, to: Target, by_lift: bool) {
        let (passage, command) = match by_lift {
            true => (Passage::Ride, BodyCommand::Drive(to)),
            false => (Passage::Line(to.leeway.unwrap_or(0.0)), BodyCommand::Follow(to)),
        };
        self.poses.set_out(now, to.place, passage);
        self.motion.set_out(now, None);
        self.sent_to = Some(to.place);
        self.body.obey(command);
    }

    /// Returns whether the body has taken the line.
    pub(super) fn extend(&mut self, to: Target) -> bool {
        let is_taken = self.body.obey(BodyCommand::Extend(to));
        if is_taken {
            self.sent_to = Some(to.place);
            self.poses.extend(to.place, to.leeway.unwrap_or(0.0));
        }
        is_taken
    }

    pub(super) const fn sent_to(&self) -> Option<Place> {
        self.sent_to
    }

    /// Returns whether the body turns.
    pub(super) fn turn(&mut self, now: Time, to: Target) -> bool {
        let is_taken = self.body.obey(BodyCommand::Turn(to));
        if is_taken {
            self.motion.set_out(now, None);
        }
        is_taken
    }

    pub(super) fn arrive(&mut self, now: Time, to: Place) {
        self.motion.arrive(now, to);
        self.poses.arrive();
    }

    /// The ends of a drive that has just arrived, and how long it has taken.
    pub(super) const fn take_driven(&mut self) -> Option<([Place; 2], Duration)> {
        self.motion.take_driven()
    }
}
