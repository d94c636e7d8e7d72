//! The input and the output of a step: robots with their aims, and their moves.

/// The most steps of a window.
pub(super) const LONGEST: usize = 5;

/// A robot's vertex now, and after each step of its window. The last vertex of a shorter window is repeated.
pub(super) type Path = [u32; LONGEST + 1];

/// Where a robot faces. A lane counts to the heading that is nearest to its direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Heading {
    /// Towards greater x.
    East,
    /// Towards greater y.
    North,
    /// Towards smaller x.
    West,
    /// Towards smaller y.
    South,
}

impl Heading {
    /// Returns the heading after a quarter turn counter-clockwise.
    #[must_use]
    pub fn left(self) -> Self {
        Self::of(self as u8 + 1)
    }

    /// Returns the heading after a quarter turn clockwise.
    #[must_use]
    pub fn right(self) -> Self {
        Self::of(self as u8 + 3)
    }

    pub(super) fn of(quarters: u8) -> Self {
        [Self::East, Self::North, Self::West, Self::South][usize::from(quarters % 4)]
    }
}

/// What a robot wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Aim {
    /// It wants to reach this vertex. Once there, it makes way for others and comes back.
    Goal(u32),
    /// Nothing: it stays, unless others push it.
    Idle,
    /// It stands and cannot be pushed, as when it works or is broken.
    Stand,
}

/// A robot before a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Mover {
    /// The vertex on which it stands.
    pub vertex: u32,
    /// Where it faces.
    pub heading: Heading,
    /// What it wants.
    pub aim: Aim,
    /// Its number among the kinds of the planner's [`Mix`](super::Mix).
    pub(in crate::movement) kind: u8,
}

impl Mover {
    /// Creates a robot that stands on `vertex`.
    pub const fn new(vertex: u32, heading: Heading, aim: Aim) -> Self {
        Mover {
            vertex,
            heading,
            aim,
            kind: 0,
        }
    }

    /// Puts the robot where `step` ends.
    pub fn advance(&mut self, step: &Move) {
        (self.vertex, self.heading) = (step.vertex(), step.heading());
    }
}

/// What one robot does in the next step: it drives along a lane, turns, or waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Move {
    pub(super) path: Path,
    pub(super) steps: usize,
    pub(super) lane: Option<u32>,
    pub(super) heading: Heading,
    pub(super) cut_off: bool,
    pub(super) lacks_room: bool,
    /// The price of the way to the goal before the step, if one is known.
    pub(in crate::movement) to_go: Option<u32>,
}

impl Move {
    /// Returns the robot's vertex after the step.
    pub fn vertex(&self) -> u32 {
        self.path[1]
    }

    /// Returns the robot's heading after the step.
    pub fn heading(&self) -> Heading {
        self.heading
    }

    /// Returns the lane along which the robot drives, or `None` if it turns or waits.
    pub fn lane(&self) -> Option<u32> {
        self.lane
    }

    /// Returns the robot's vertex after each step that is planned, beginning with this one. The windows of all robots
    /// keep the rules together, but the next call may change them.
    pub fn window(&self) -> &[u32] {
        &self.path[1..=self.steps]
    }

    /// Returns whether no way leads to the robot's goal, by the map or because of robots that have stood for long.
    /// Such a robot makes way as an idle one does.
    pub fn is_cut_off(&self) -> bool {
        self.cut_off
    }

    /// Returns whether the robot cannot get past the others, however they move. Such a robot makes way as an idle one
    /// does, until robots come, go or stand elsewhere.
    pub fn lacks_room(&self) -> bool {
        self.lacks_room
    }
}
