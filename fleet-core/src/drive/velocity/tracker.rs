//! Where the body is now, from poses that are rare and late, and from the velocities that it has got since.

use alloc::collections::VecDeque;
use core::time::Duration;

use super::frame::Frame;
use super::limits::{Limits, STAND, Velocity};
use crate::drive::state::BodyState;
use crate::movement::nearest_on;
use crate::time::Time;

/// A body moves for at most this long without a new pose.
const BLIND: Duration = Duration::from_millis(1300);
/// A pose has jumped if it is this many metres or radians from all that the velocities explain.
const JUMP: [f64; 2] = [0.35, 0.8];
/// Poses are averaged over about this many seconds, against sway.
const SMOOTHING: f64 = 0.15;
/// A body stands if its poses stay within its sway, and within [`SWING`] radians, for this long.
const WATCHED: Duration = Duration::from_millis(400);
const SWING: f64 = 0.1;
/// Slower than this many metres and radians a second, a body only holds its place.
const CALM: [f64; 2] = [0.12, 0.2];
/// The least time between two records, and how many are kept.
const GRAIN: Duration = Duration::from_millis(20);
const RECORDS: usize = 128;

#[derive(Debug)]
pub(super) struct Tracker {
    limits: Limits,
    now: Time,
    /// The seconds since the step before.
    seconds: f64,
    command: Velocity,
    /// The velocity and the pose of a body that does just what it is told, with its lag.
    velocity: Frame,
    reckoned: Frame,
    trail: VecDeque<(Time, Frame)>,
    /// When that body was last not calm.
    moved: Time,
    /// The recent poses, with the times of their measurement.
    fixes: VecDeque<(Time, Frame)>,
    /// The smoothed pose at the last of those times, and the reckoned one. `None` without a recent pose.
    anchor: Option<[Frame; 2]>,
    /// When the pose last changed, how long that took, and for how long the body has had velocities since.
    changed: Time,
    period: Duration,
    blind: Duration,
}

impl Tracker {
    pub(super) fn new(limits: Limits) -> Self {
        Tracker {
            limits,
            now: Time::ZERO,
            seconds: 0.0,
            command: STAND,
            velocity: Frame::default(),
            reckoned: Frame::default(),
            trail: VecDeque::new(),
            moved: Time::ZERO,
            fixes: VecDeque::new(),
            anchor: None,
            changed: Time::ZERO,
            period: Duration::ZERO,
            blind: Duration::ZERO,
        }
    }

    /// Returns whether the pose has jumped.
    pub(super) fn read(&mut self, now: Time, state: &BodyState) -> bool {
        self.reckon(now);
        let (age, last) = (state.pose_age.unwrap_or_default(), self.fixes.back().copied());
        let Some(pose) = state.pose.and_then(Frame::of).filter(|_| age <= BLIND) else {
            self.forget();
            return false;
        };
        let ago = |span| Time::ZERO + now.since(Time::ZERO).saturating_sub(span);
        let Some((at, before)) = last else {
            self.changed = now;
            return self.note_fix(ago(age), pose);
        };
        if pose != before {
            (self.period, self.changed) = (now.since(self.changed).min(BLIND), now);
            self.blind = Duration::ZERO;
            return self.note_fix(ago(age).max(at), pose);
        }
        // The same pose was measured again if its age says so, or if another one is overdue and the body should stand.
        let measured = ago(state.pose_age.unwrap_or(self.period));
        let is_new = measured >= at + WATCHED / 2 && (state.pose_age.is_some() || measured > self.moved);
        is_new && self.note_fix(measured, pose)
    }

    pub(super) fn forget(&mut self) {
        self.anchor = None;
        self.fixes.clear();
    }

    /// Whether the pose has stayed the very same for long. Either the body stands without help, or its localisation hangs.
    pub(super) fn is_stale(&self) -> bool {
        self.now.since(self.changed) > BLIND
    }

    fn reckon(&mut self, now: Time) {
        let (passed, ends) = (now.since(self.now), self.now + self.command.duration);
        self.seconds = passed.min(STAND.duration).as_secs_f64();
        if self.command.speed() > CALM[0] / 2.0 {
            self.blind += passed.min(self.command.duration);
        }
        for _ in 0..RECORDS {
            let span = now.since(self.now).min(GRAIN);
            if span.is_zero() {
                break;
            }
            let (told, seconds) = (
                if self.now < ends { self.command } else { STAND },
                span.as_secs_f64(),
            );
            let share = seconds / (seconds + self.limits.lag);
            self.velocity.x += (told.ahead - self.velocity.x) * share;
            self.velocity.y += (told.left - self.velocity.y) * share;
            self.velocity.turn += (told.turn - self.velocity.turn) * share;
            (self.reckoned, self.now) = (self.reckoned.then(self.velocity.times(seconds)), self.now + span);
            if self.velocity.length() > CALM[0] || self.velocity.turn.abs() > CALM[1] {
                self.moved = self.now;
            }
            record(&mut self.trail, self.now, self.reckoned);
        }
        self.now = self.now.max(now);
    }

    fn note_fix(&mut self, measured: Time, pose: Frame) -> bool {
        let then = self.trail.iter().find(|(at, _)| *at >= measured);
        let (reckoned, mut smoothed) = (then.map_or(self.reckoned, |(_, pose)| *pose), pose);
        let mut has_jumped = false;
        if let Some(([from, reckoned_from], &(at, before))) = self.anchor.zip(self.fixes.back()) {
            let (step, seconds) = (reckoned_from.to(reckoned), measured.since(at).as_secs_f64());
            // A body that is held back makes only a part of its step.
            let explained = nearest_on([before.point(), before.then(step).point()], pose.point());
            has_jumped = explained.distance(pose.point()) > JUMP[0] + self.limits.sway
                || before.to(pose).turn.abs() > JUMP[1] + step.turn.abs();
            let (expected, share) = (from.then(step), seconds / (seconds + SMOOTHING));
            match has_jumped {
                true => self.fixes.clear(),
                false => smoothed = expected.then(expected.to(pose).times(share)),
            }
        }
        self.anchor = Some([smoothed, reckoned]);
        record(&mut self.fixes, measured, pose);
        has_jumped
    }

    pub(super) const fn note_command(&mut self, command: Velocity) {
        self.command = command;
    }

    pub(super) fn is_commanded(&self) -> bool {
        self.command.speed() + self.command.turn.abs() > 0.0
    }

    /// How fast the next velocity may be, so that the body can follow.
    pub(super) fn next_top_speed(&self) -> f64 {
        self.velocity.length() + self.limits.braking * (self.limits.lag + self.seconds)
    }

    pub(super) fn here(&self) -> Option<Frame> {
        self.anchor
            .map(|[pose, reckoned]| pose.then(reckoned.to(self.reckoned)))
    }

    /// Where a body that is `here` would come to rest. That pose follows each velocity without lag, so it is the one to steer.
    pub(super) fn rest(&self, here: Frame) -> Frame {
        here.then(self.velocity.times(self.limits.lag))
    }

    /// Whether the pose stays the same although the body should move. Either the body is stuck, or its localisation.
    pub(super) fn is_frozen(&self) -> bool {
        self.blind > BLIND
    }

    pub(super) fn stands(&self) -> bool {
        let Some(&(latest, pose)) = self.fixes.back().filter(|(at, _)| *at > self.moved) else {
            return false;
        };
        let is_near = |step: Frame| step.length() <= self.limits.sway && step.turn.abs() <= SWING;
        let mut same = self
            .fixes
            .iter()
            .rev()
            .take_while(|(_, other)| is_near(pose.to(*other)));
        same.any(|(at, _)| latest.since(*at) >= WATCHED)
    }

    pub(super) fn has_had_time_to_stop(&self) -> bool {
        self.now.since(self.moved).as_secs_f64() >= self.limits.ahead / self.limits.braking
    }
}

/// Adds a record. It replaces a last one that is close to the one before, so that a fast loop keeps as long a past.
fn record(records: &mut VecDeque<(Time, Frame)>, at: Time, pose: Frame) {
    let mut times = records.iter().rev().map(|(at, _)| *at);
    if times
        .next()
        .zip(times.next())
        .is_some_and(|(last, before)| last.since(before) < GRAIN)
    {
        records.pop_back();
    } else if records.len() == RECORDS {
        records.pop_front();
    }
    records.push_back((at, pose));
}
