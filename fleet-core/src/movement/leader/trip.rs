//! The one state that each robot has in the planner, and the aim that follows from it.

use alloc::vec::Vec;

use super::layout::Bottleneck;
use crate::ids::RobotId;
use crate::movement::table::Position;
use crate::place::Point;
use crate::task::Priority;
use crate::time::Time;

/// A robot that loses its way more often than this, and comes no nearer, only drives to and fro.
const SETBACKS: u32 = 4;
/// So does one that comes back to the same point more often than this.
const RETURNS: u32 = 2;
/// The points that a trip remembers for that.
const REMEMBERED: usize = 128;

/// Where a robot wants to be.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Errand {
    pub(super) stop: Position,
    /// `None` for a place to park.
    pub(super) work: Option<Work>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Work {
    /// `None` if it takes too long to plan beyond it.
    pub(super) seconds: Option<f64>,
    /// The metres by which the robot's room must be wider.
    pub(super) dock: f64,
    /// The stop after it, if that is known.
    pub(super) then: Option<Position>,
}

/// One robot's way through a bottleneck.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Visit {
    pub(super) bottleneck: Bottleneck,
    /// The vertex before the bottleneck.
    pub(super) entrance: u32,
    /// If other robots can follow it closely: the vertex by which they must leave too, and the seconds between two.
    pub(super) convoy: Option<(u32, f64)>,
    /// When the robot enters and has left, how long it has waited before, and the seconds that it needs without a wait.
    pub(super) span: [f64; 2],
    pub(super) waited: f64,
    pub(super) needs: f64,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum State {
    /// It has nowhere to go, and makes way.
    Idle,
    /// It needs a way, and the planner has failed this often to find one.
    Unrouted(u32),
    /// It waits for its turn at a bottleneck, at which it could have been at this time.
    Queued(Visit, f64),
    /// The timetable has its way, by which it was to arrive at this time.
    Travelling(f64),
    /// It has begun to work at its stop, for about these seconds.
    Working(Time, Option<f64>),
}

/// What a way is searched for.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Aim {
    Errand(Errand),
    /// A place near this vertex where the robot blocks nobody.
    Wait(u32),
    /// The nearest place that nobody needs.
    Aside,
}

#[derive(Clone, Debug)]
pub(super) struct Trip {
    pub(super) robot: RobotId,
    pub(super) state: State,
    pub(super) errand: Option<Errand>,
    pub(super) priority: Priority,
    /// The end of its granted way.
    pub(super) tip: Position,
    /// Whether it would drive what it is granted now.
    pub(super) can_drive: bool,
    /// The bottlenecks that have admitted it on this errand, and how often it has lost its way to another robot.
    pub(super) admitted: Vec<Bottleneck>,
    pub(super) displaced: u32,
    /// Since when it has queued without getting its way. A new errand does not cost it that age.
    pub(super) queued_since: Option<f64>,
    /// Its least distance from its stop, and how often it has lost its way since then.
    nearest: f64,
    setbacks: u32,
    /// The ends of its steps since then, and how often it has come back to each. The latest is the last.
    passed: Vec<(Point, u32)>,
    /// When a way was last searched.
    pub(super) searched: f64,
}

impl Trip {
    pub(super) fn new(robot: RobotId) -> Self {
        Trip {
            robot,
            state: State::Idle,
            errand: None,
            priority: Priority::Low,
            tip: Position::beside(Default::default()),
            can_drive: false,
            admitted: Vec::new(),
            displaced: 0,
            queued_since: None,
            nearest: f64::INFINITY,
            setbacks: 0,
            passed: Vec::new(),
            searched: f64::NEG_INFINITY,
        }
    }

    pub(super) fn begin(&mut self, errand: Option<Errand>) {
        (self.state, self.errand, self.displaced) = (State::Unrouted(0), errand, 0);
        (self.nearest, self.setbacks) = (f64::INFINITY, 0);
        self.passed.clear();
        self.admitted.clear();
    }

    /// It joins the queue for `visit`. Returns its state before.
    pub(super) fn queue(&mut self, visit: Visit) -> State {
        let since = *self.queued_since.get_or_insert(visit.span[0] - visit.waited);
        self.admitted.retain(|bottleneck| *bottleneck != visit.bottleneck);
        core::mem::replace(&mut self.state, State::Queued(visit, since))
    }

    /// Whether its steps count as progress. They do while it has a way, unless it keeps losing that without coming nearer.
    pub(super) fn makes_headway(&mut self) -> bool {
        let metres = self.to_go();
        let is_record = metres < self.nearest;
        if is_record {
            (self.nearest, self.setbacks) = (metres, 0);
            self.passed.clear();
        }
        is_record || (self.setbacks <= SETBACKS && !matches!(self.state, State::Unrouted(_)))
    }

    /// It has driven a step to `point`. Returns whether that is progress, for it and for robots that wait behind it.
    pub(super) fn note_step(&mut self, point: Point) -> bool {
        if self.stop().is_none() {
            return true;
        }
        let known = self.passed.iter().position(|(passed, _)| *passed == point);
        let returns = known.map_or(0, |at| self.passed.remove(at).1.saturating_add(1));
        if self.passed.len() == REMEMBERED {
            self.passed.remove(0);
        }
        self.passed.push((point, returns));
        returns <= RETURNS
    }

    pub(super) const fn aim(&self) -> Aim {
        match (self.state, self.errand) {
            (State::Queued(visit, _), _) => Aim::Wait(visit.entrance),
            (State::Unrouted(_) | State::Travelling(_), Some(errand)) => Aim::Errand(errand),
            _ => Aim::Aside,
        }
    }

    pub(super) const fn awaited_bottleneck(&self) -> Option<Bottleneck> {
        match self.state {
            State::Queued(visit, _) => Some(visit.bottleneck),
            _ => None,
        }
    }

    pub(super) fn is_urgent(&self) -> bool {
        self.priority > Priority::Normal
    }

    /// Whether it may take the way of the `other` robot.
    pub(super) fn outranks(&self, other: &Trip) -> bool {
        self.is_urgent() && self.priority > other.priority
    }

    /// The metres to its stop, in a straight line. Infinite if it has none.
    pub(super) fn to_go(&self) -> f64 {
        self.stop()
            .map_or(f64::INFINITY, |stop| stop.point.distance(self.tip.point))
    }

    /// The stop at which it works or will work.
    pub(super) fn stop(&self) -> Option<Position> {
        self.errand
            .filter(|errand| errand.work.is_some())
            .map(|errand| errand.stop)
    }

    /// The timetable no longer has its way.
    pub(super) const fn lose_way(&mut self) {
        self.searched = f64::NEG_INFINITY;
        if matches!(self.state, State::Travelling(_) | State::Idle) {
            (self.state, self.setbacks) = (State::Unrouted(0), self.setbacks.saturating_add(1));
        }
    }
}
