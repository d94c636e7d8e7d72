//! Carries out the drives of a body that only takes velocities, with the library's follower. No I/O.
//!
//! This sits in the connection. So the robot's loop and `check-body` both see a body that drives by itself.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use fleet_core::drive::velocity::{Follower, Limits};
use fleet_core::drive::{BodyCommand, BodyState, Target};
use fleet_core::{Place, Pose, Progress, Time};
use serde::Deserialize;
use serde_json::Value;

use super::protocol::{Answer, Control, End, Goal, Level, State, Term};

/// For how many state lines the time is known.
const REMEMBERED: usize = 1024;

#[derive(Debug)]
pub(super) struct Steering {
    follower: Follower,
    began: Instant,
    /// The numbers of the recent state lines, and when they came.
    states: VecDeque<(u64, Instant)>,
    /// The drive that has no answer yet, and how it was cut short.
    drive: Option<(Term, Option<End>)>,
    /// `robot.speed`. The fleet doubts the poses of a body that is much faster.
    speed: Option<f64>,
    holds: bool,
    /// Whether the body's own code moves it at a charger.
    is_at_charger: bool,
    /// By the body's own reading, and by all checks of the robot.
    is_unsafe: bool,
    pub(super) is_forbidden: bool,
    localisations: u64,
}

impl Steering {
    pub(super) fn new(limits: Limits, holds: bool, now: Instant) -> Self {
        Steering {
            follower: Follower::new(limits),
            began: now,
            states: VecDeque::new(),
            drive: None,
            speed: None,
            holds,
            is_at_charger: false,
            is_unsafe: false,
            is_forbidden: false,
            localisations: 0,
        }
    }

    /// Reads a `line` that is meant for the body. Returns whether it is about a drive, so that the body must not get it.
    pub(super) fn take(&mut self, line: &Value, now: Instant) -> bool {
        self.expire(now);
        let drive = self.drive.filter(|(term, _)| line["id"] == term.id);
        let (term, goal) = (Term::deserialize(line), Goal::deserialize(line).map(target));
        match (line["do"].as_str(), drive, term, goal) {
            (Some("drive"), _, Ok(term), Ok(to)) => {
                (self.drive, self.is_at_charger) = (Some((term, None)), false);
                self.follower.obey(BodyCommand::Follow(to));
            }
            (Some("continue"), Some((_, None)), Ok(term), _) => self.drive = Some((term, None)),
            (Some("extend"), Some((_, None)), _, Ok(to)) => _ = self.follower.obey(BodyCommand::Extend(to)),
            (Some("halt"), Some(_), ..) => self.cut_short(End::Stopped),
            (Some("extend"), ..) | (_, Some(_), ..) => {}
            _ => {
                self.note(line);
                return false;
            }
        }
        true
    }

    fn note(&mut self, line: &Value) {
        match line["do"].as_str() {
            Some("dock" | "charge" | "undock") => self.is_at_charger = true,
            Some("work" | "enter") => self.is_at_charger = false,
            Some("configure") => {
                let limits = line["speed_limit"].as_f64().into_iter().chain(self.speed);
                self.follower.set_speed_limit(limits.reduce(f64::min));
            }
            None if line["welcome"].is_u64() => {
                self.speed = line["speed"].as_f64();
                self.follower.set_speed_limit(self.speed);
            }
            _ => {}
        }
    }

    /// Returns the velocity that answers a state line.
    pub(super) fn step(&mut self, state: &State, now: Instant) -> Option<Control> {
        self.expire(now);
        let term = self.drive.filter(|(_, end)| end.is_none()).map(|(term, _)| term);
        if let Some((end, (_, stepped))) = term.and_then(|term| self.end_of(term)).zip(self.states.front()) {
            self.follower.renew(end.duration_since(*stepped));
        }
        // The line has come later than it was sent. Only a count from the drive's own line surely ends within the lease.
        let counted = term.and_then(|term| Some((term.seq, self.arrival(term.seq)?)));
        let (seq, from) = counted.unwrap_or((state.seq, now));
        self.states.push_front((state.seq, now));
        self.states.truncate(REMEMBERED);
        if let Some(safety) = state
            .health
            .iter()
            .flatten()
            .rfind(|reading| reading.name == "safety")
        {
            self.is_unsafe = matches!(safety.level, Level::Error);
        }
        self.follower
            .set_holding(self.holds && !self.is_at_charger && !self.is_unsafe && !self.is_forbidden);
        let mut body = BodyState::default();
        self.localisations += u64::from(state.localised == Some(true));
        body.localisations = self.localisations;
        body.pose = state
            .pose
            .map(|[x, y, heading]| Pose::new(Place::at(x, y), heading));
        (body.pose_age, body.mode) = (state.pose_age(), state.mode());
        let go = self
            .follower
            .step(Time::ZERO + now.duration_since(self.began), &body)?;
        Some(Control::Velocity {
            ahead: go.ahead,
            left: go.left,
            turn: go.turn,
            seq,
            seconds: (now.duration_since(from) + go.duration).as_millis() as f64 / 1000.0,
        })
    }

    /// Returns the answer to the drive, once the body stands.
    pub(super) fn answer(&mut self) -> Option<Answer> {
        let progress = self.follower.progress();
        let (term, end) = self.drive.take_if(|_| progress != Progress::Busy)?;
        let blocked = Some(matches!(progress, Progress::Blocked(_)));
        let (is, why) = match progress {
            Progress::Blocked(why) | Progress::Failed(why) | Progress::Impossible(why) => {
                (End::Failed, Some(why))
            }
            _ => (end.unwrap_or(End::Done), None),
        };
        Some(Answer {
            id: term.id,
            is,
            why,
            blocked,
            not_done: None,
            result: None,
            load: None,
        })
    }

    fn arrival(&self, seq: u64) -> Option<Instant> {
        self.states
            .iter()
            .find(|(other, _)| *other == seq)
            .map(|(_, at)| *at)
    }

    fn end_of(&self, term: Term) -> Option<Instant> {
        self.arrival(term.seq)?
            .checked_add(Duration::try_from_secs_f64(term.seconds).ok()?)
    }

    fn expire(&mut self, now: Instant) {
        if self
            .drive
            .is_some_and(|(term, _)| self.end_of(term).is_none_or(|end| end <= now))
        {
            self.cut_short(End::Expired);
        }
    }

    fn cut_short(&mut self, why: End) {
        if let Some((_, end)) = &mut self.drive {
            end.get_or_insert(why);
            self.follower.obey(BodyCommand::Halt);
        }
    }
}

fn target(goal: Goal) -> Target {
    let mut target = Target::new(Place::at(goal.x, goal.y));
    (target.heading, target.leeway) = (goal.heading, goal.leeway);
    target
}
