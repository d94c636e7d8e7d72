//! Judges each pose of a body: whether the body can have got there from the last one that was believed.

use core::time::Duration;

use super::falls::{Falls, LAG};
use super::reach::{Passage, Reach};
use super::readings::{BY_HAND, LONGEST_PERIOD, Readings, USUAL_PERIOD, USUAL_STEP};
use super::state::{BodyState, Mode};
use crate::condition::PoseDoubt;
use crate::movement::Trouble;
use crate::place::{Place, Point};
use crate::planted::{self, Bug};
use crate::time::Time;

/// The metres that two poses of a standing body may differ beyond their stated error.
const SWAY: f64 = 0.15;
/// How far a stated age can be off.
pub(super) const JITTER: Duration = Duration::from_millis(100);

/// What the node knows of the robot's place.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Bearings {
    pub(super) top_speed: f64,
    pub(super) has_traffic: bool,
    /// Whether this process has yet to claim its place.
    pub(super) is_unplaced: bool,
    /// Where an earlier process has left the body, if the pose cannot be right for that.
    pub(super) left_at: Option<Point>,
    /// The number of the latest doubt that a person has ended.
    pub(super) confirmed: Option<u32>,
}

#[derive(Debug, Default)]
pub(super) struct Poses {
    /// The latest believed point, and when it was measured.
    believed: Option<(Point, Time)>,
    readings: Readings,
    /// Of a jump in this process, and of one across its start.
    jump: Option<PoseDoubt>,
    restart: Option<PoseDoubt>,
    doubts: u32,
    jumped_at: Time,
    localisations: Option<u64>,
    is_vouched_for: bool,
    bearings: Bearings,
    reach: Reach,
    falls: Falls,
}

impl Poses {
    /// Takes a `state` of the body, which `moves` by a command or has just stopped.
    pub(super) fn read(&mut self, now: Time, state: &BodyState, moves: bool) {
        if moves {
            self.reach.note_moving(now);
        }
        let before = self.localisations.replace(state.localisations);
        if before
            .or(state.counts_from_zero.then_some(0))
            .is_some_and(|before| before < state.localisations)
        {
            self.believe_next();
        }
        let Some(here) = state.pose.and_then(|pose| pose.place.point()) else {
            // Only traffic control depends on where a body was before it started anew.
            self.believed
                .take_if(|_| self.jump.is_none() && (!self.bearings.has_traffic || state.pose.is_some()));
            return;
        };
        self.falls.read(now, state);
        let (step, first_read) = self
            .readings
            .add(now, here, SWAY + state.footprint.pose_error(), moves);
        // A process that has hung may read its last pose once more, with the age that it had then.
        if step == 0.0
            && now <= self.readings.resumed() + JITTER
            && self.jump.is_none()
            && self.believed.is_some()
        {
            return;
        }
        let measured = state.pose_age.map_or(first_read, |age| {
            Time::ZERO + now.since(Time::ZERO).saturating_sub(age)
        });
        // Until the robot has its place, the floor of its earlier process is the measure.
        let is_judged = self.is_vouched_for || !(self.bearings.is_unplaced || self.restart.is_some());
        match self
            .believed
            .filter(|_| is_judged && !planted::is(Bug::BelieveJump))
        {
            Some(believed) => self.judge(now, [believed, (here, measured)], step, state, moves),
            None => (self.believed, self.jump) = (Some((here, measured)), None),
        }
    }

    fn judge(&mut self, now: Time, readings: [(Point, Time); 2], step: f64, state: &BodyState, moves: bool) {
        let ([(from, since), (here, measured)], speed) = (readings, self.bearings.top_speed);
        // Time without a new pose does not count: a body that is moved without reporting can be anywhere.
        let period = match (state.mode, state.pose_age) {
            (Mode::Manual, _) => measured.since(since).clamp(USUAL_PERIOD, LONGEST_PERIOD),
            (_, Some(_)) => self
                .readings
                .period()
                .max(USUAL_PERIOD)
                .min(measured.since(since) + JITTER),
            (_, None) => self.readings.period().max(USUAL_PERIOD),
        };
        let error = SWAY + 2.0 * state.footprint.pose_error();
        let unbidden = (speed.max(BY_HAND) * period.as_secs_f64()).max(state.footprint.dock());
        let (slack, metres) = (error + unbidden, from.distance(here));
        if moves && self.jump.is_none() && self.reach.is_between_levels(here, error) {
            return;
        }
        // A wrong pose must not become right because time passes. It has to jump back.
        let has_jumped = self
            .jump
            .is_none_or(|jump| step > jump.believed.distance(jump.reported).min(2.0 * slack) / 2.0);
        let is_reachable = has_jumped && (metres <= slack || self.reach.allows(readings, speed, slack));
        let has_crept_back = metres <= error && !self.reach.has_moved_since(since);
        let is_recent = has_jumped || now < self.jumped_at + LAG;
        if is_reachable || has_crept_back || (is_recent && self.falls.explain(now, metres - error)) {
            (self.believed, self.jump) = (Some((here, measured)), None);
            self.reach.advance(readings, speed, slack);
        } else if has_jumped {
            (self.jump, self.jumped_at) = (Some(self.new_doubt(from, here)), now);
        }
    }

    const fn new_doubt(&mut self, believed: Point, reported: Point) -> PoseDoubt {
        self.doubts = self.doubts.wrapping_add(1);
        PoseDoubt {
            believed,
            reported,
            number: self.doubts,
        }
    }

    pub(super) fn note_bearings(&mut self, bearings: Bearings) {
        self.bearings = bearings;
        let is_same = |doubt: &PoseDoubt, here: Point| doubt.reported.distance(here) <= USUAL_STEP;
        self.restart = bearings
            .left_at
            .zip(self.readings.latest())
            .map(|(left_at, (here, _))| {
                self.restart
                    .filter(|doubt| is_same(doubt, here))
                    .unwrap_or_else(|| self.new_doubt(left_at, here))
            });
        if self
            .doubt()
            .is_some_and(|doubt| Some(doubt.number) == bearings.confirmed)
        {
            self.believe_next();
            self.believed = self.readings.latest();
        }
    }

    fn believe_next(&mut self) {
        (self.believed, self.jump, self.restart, self.is_vouched_for) = (None, None, None, true);
    }

    /// The last pose is no measure for the next. A doubt stays.
    pub(super) fn forget(&mut self) {
        self.believed.take_if(|_| self.jump.is_none());
    }

    /// The body works at a stop at which it picks a load up.
    pub(super) fn note_pick(&mut self, now: Time) {
        self.falls.note_pick(now);
    }

    /// The body has got a drive.
    pub(super) fn set_out(&mut self, now: Time, to: Place, passage: Passage) {
        self.reach.set_out(now, self.measured());
        self.reach.add(self.believed.map(|(here, _)| here), to, passage);
        self.readings.set_out();
    }

    pub(super) fn extend(&mut self, to: Place, leeway: f64) {
        self.reach.add(None, to, Passage::Line(leeway));
    }

    pub(super) const fn readings(&self) -> &Readings {
        &self.readings
    }

    /// When the latest believed pose was measured. Without a stated age, that is when it was first read.
    pub(super) fn measured(&self) -> Time {
        self.believed.map_or(Time::ZERO, |(_, measured)| measured)
    }

    pub(super) const fn arrive(&mut self) {
        self.reach.arrive();
    }

    pub(super) const fn has_jumped(&self) -> bool {
        self.jump.is_some()
    }

    pub(super) fn doubt(&self) -> Option<PoseDoubt> {
        // A person may move the body meanwhile.
        let (doubt, (reported, _)) = self.jump.or(self.restart).zip(self.readings.rest())?;
        Some(PoseDoubt { reported, ..doubt })
    }

    pub(super) const fn is_vouched_for(&self) -> bool {
        self.is_vouched_for
    }

    /// What keeps a body in this `mode` from all commands.
    pub(super) fn trouble(&self, mode: Mode) -> Option<Trouble> {
        let fallen = (mode == Mode::Fallen || self.falls.is_fallen()).then_some(Trouble::Fallen);
        fallen
            .or(self.doubt().map(Trouble::Doubted))
            .or((mode == Mode::Manual).then_some(Trouble::Manual))
    }
}
