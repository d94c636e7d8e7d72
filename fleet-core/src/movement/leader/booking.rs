//! One robot's part of the timetable: the moves that it was granted, those that are planned, and the place where it rests.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::gait::{Direction, Gait, Timing};
use super::squares::Capsule;
use crate::movement::table::{Position, Step};
use crate::movement::zones::Zones;
use crate::place::Point;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Action {
    Drive,
    Work,
    /// The last of each booking. The robot stays, until it has a new one.
    Rest,
}

/// Names a move. It names none once that is driven, or its robot has a new booking.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct MoveId {
    pub(super) slot: u32,
    pub(super) edition: u32,
    pub(super) number: u32,
}

#[derive(Clone, Debug)]
pub(super) struct Move {
    pub(super) action: Action,
    pub(super) from: Point,
    pub(super) step: Step,
    pub(super) radius: f64,
    /// The zones that it touches, each with whether it begins in that.
    pub(super) zones: Vec<(u32, bool)>,
    pub(super) timing: Timing,
    /// When the robot is expected to need it, in seconds of the leader's clock.
    pub(super) start: f64,
    /// Of each other robot, the last move that must be driven before.
    pub(super) after: Vec<MoveId>,
}

impl Move {
    pub(super) fn drive(from: Point, step: Step, radius: f64, zones: &Zones) -> Self {
        Move {
            action: Action::Drive,
            zones: zones.on(step.lines(from)),
            from,
            step,
            radius,
            timing: Timing::default(),
            start: 0.0,
            after: Vec::new(),
        }
    }

    pub(super) fn stand(action: Action, at: Position, radius: f64, zones: &Zones) -> Self {
        Move {
            action,
            ..Move::drive(at.point, Step::straight_to(at), radius, zones)
        }
    }

    pub(super) fn timed(self, start: f64, timing: Timing) -> Self {
        Move {
            start,
            timing,
            ..self
        }
    }

    pub(super) fn capsules(&self) -> impl Iterator<Item = Capsule> {
        self.step.lines(self.from).map(|line| Capsule {
            line,
            radius: self.radius,
        })
    }

    /// When the next move can start, but for its pause.
    pub(super) fn end(&self) -> f64 {
        self.start + self.timing.takes()
    }

    pub(super) fn metres(&self) -> f64 {
        self.step
            .lines(self.from)
            .map(|[from, to]| from.distance(to))
            .sum()
    }

    pub(super) fn last_direction(&self) -> Direction {
        self.step
            .lines(self.from)
            .last()
            .map(Direction::of)
            .unwrap_or_default()
    }
}

#[derive(Clone, Default, Debug)]
pub(super) struct Booking {
    /// Empty for a robot without floor.
    pub(super) moves: VecDeque<Move>,
    /// How many of them are granted, and how many of this edition were driven before them.
    pub(super) granted: usize,
    pub(super) driven: u32,
    pub(super) edition: u32,
    /// Whether the robot will have worked, and then gets off its last place without another one's making way.
    pub(super) moves_on: bool,
    pub(super) body: Body,
}

/// What the times of a booking depend on.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Body {
    pub(super) kind: u8,
    pub(super) radius: f64,
    pub(super) gait: Gait,
    /// At the end of what is granted.
    pub(super) direction: Direction,
    /// When the first granted move began, and the earliest start of the first planned one.
    pub(super) set_out: f64,
    pub(super) not_before: f64,
    /// The seconds for which it is taken to stay after its work.
    pub(super) lingers: f64,
    /// Whether nobody should wait for it.
    pub(super) is_fixed: bool,
}

impl Booking {
    pub(super) fn planned(&self) -> impl Iterator<Item = &Move> + Clone {
        self.moves.range(self.granted..)
    }

    pub(super) fn next(&self) -> Option<&Move> {
        self.moves.get(self.granted)
    }

    pub(super) fn plans(&self, action: Action) -> bool {
        self.planned().any(|planned| planned.action == action)
    }

    /// Whether move `k` is the rest at the end.
    pub(super) fn is_last(&self, k: usize) -> bool {
        k + 1 == self.moves.len()
    }

    /// Where the robot will rest.
    pub(super) fn end(&self) -> Option<Position> {
        Some(self.moves.back()?.step.end)
    }

    /// When the robot begins to work or to rest.
    pub(super) fn arrival(&self) -> f64 {
        self.planned()
            .find(|planned| planned.action != Action::Drive)
            .map_or(0.0, |stand| stand.start)
    }

    /// When the robot has used up its grants. One that stands has done so long ago.
    pub(super) fn ready(&self) -> f64 {
        self.granted
            .checked_sub(1)
            .map_or(f64::NEG_INFINITY, |last| self.moves[last].end())
    }

    /// Whether move `k` needs no floor beyond what is granted. No other robot can come before it.
    pub(super) fn is_firm(&self, k: usize) -> bool {
        let stays = |it: &Move| it.action != Action::Drive && it.radius <= self.body.radius;
        k < self.granted || self.moves.range(self.granted..=k).all(stays)
    }

    /// When another robot can have the floor of move `k`.
    pub(super) fn release(&self, k: usize) -> f64 {
        self.moves[k].end() + self.body.gait.tail()
    }

    /// The robot rests `at` a place, at which it is from this time `on`.
    pub(super) fn rest(&self, at: Position, on: f64, zones: &Zones) -> Move {
        let Body { gait, radius, .. } = self.body;
        let timing = Timing {
            driving: gait.leaving(radius),
            ..Timing::default()
        };
        Move::stand(Action::Rest, at, radius, zones).timed(on, timing)
    }
}
