//! A spatial hash of the floor that robots hold, or will stand on.

use alloc::vec;
use alloc::vec::Vec;

use crate::ids::RobotId;
use crate::movement::roadmap::{Line, discs_overlap};

const NONE: u32 = u32::MAX;
/// A capsule that covers more squares is in none, and is near to all others.
const WIDEST: i64 = 256;

/// All that a disc covers along a line.
#[derive(Clone, Copy, Debug)]
pub(super) struct Capsule {
    pub(super) line: Line,
    pub(super) radius: f64,
}

/// What a robot has to do with a capsule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Use {
    /// The table has it for a robot without a step.
    Stands,
    /// The table has it for a step.
    Drives,
    /// The planner counts on the robot's being here when it has driven its base.
    Rests,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Mark {
    pub(super) robot: RobotId,
    pub(super) capsule: Capsule,
    pub(super) what: Use,
}

#[derive(Debug)]
pub(super) struct Squares {
    side: f64,
    marks: Vec<Mark>,
    /// By hash of a square: the first of its links. A link has a mark, and the next link.
    heads: Vec<u32>,
    links: Vec<(u32, u32)>,
    wide: Vec<u32>,
}

impl Capsule {
    pub(super) fn overlaps(&self, other: &Capsule) -> bool {
        discs_overlap(self.line, other.line, (self.radius + other.radius) / 2.0)
    }
}

impl Use {
    pub(super) const fn is_granted(self) -> bool {
        matches!(self, Use::Stands | Use::Drives)
    }
}

impl Squares {
    /// Squares of `side` metres, for the marks of about this many `robots`.
    pub(super) fn new(side: f64, robots: usize) -> Self {
        Squares {
            side,
            marks: Vec::with_capacity(8 * robots),
            heads: vec![NONE; (16 * robots).next_power_of_two()],
            links: Vec::with_capacity(24 * robots),
            wide: Vec::new(),
        }
    }

    /// The hashes of the squares around `capsule`. `None` if they are too many.
    fn hashes(
        &self,
        Capsule { line: [a, b], radius }: Capsule,
    ) -> Option<impl Iterator<Item = usize> + use<>> {
        let span = |a: f64, b: f64| {
            [a.min(b) - radius, a.max(b) + radius].map(|it| libm::floor(it / self.side) as i64)
        };
        let ([left, right], [bottom, top], mask) =
            (span(a.x(), b.x()), span(a.y(), b.y()), self.heads.len() - 1);
        let hash = move |x: i64, y: i64| (x.wrapping_mul(0x9E37_79B1).wrapping_add(y)) as usize & mask;
        ((right - left + 1).saturating_mul(top - bottom + 1) <= WIDEST)
            .then(|| (left..=right).flat_map(move |x| (bottom..=top).map(move |y| hash(x, y))))
    }

    pub(super) fn add(&mut self, robot: RobotId, capsule: Capsule, what: Use) {
        let mark = self.marks.len() as u32;
        self.marks.push(Mark { robot, capsule, what });
        let Some(hashes) = self.hashes(capsule) else {
            return self.wide.push(mark);
        };
        for hash in hashes {
            let next = core::mem::replace(&mut self.heads[hash], self.links.len() as u32);
            self.links.push((mark, next));
        }
    }

    /// All marks that overlap `capsule` and some more, perhaps repeatedly.
    pub(super) fn near(&self, capsule: Capsule) -> impl Iterator<Item = &Mark> {
        let hashes = self.hashes(capsule);
        let all = if hashes.is_none() { &self.marks[..] } else { &[] };
        let link = |number: u32| self.links.get(number as usize);
        let chain =
            move |hash: usize| core::iter::successors(link(self.heads[hash]), move |(_, next)| link(*next));
        let near = hashes.into_iter().flatten().flat_map(chain).map(|(mark, _)| mark);
        near.chain(&self.wide)
            .map(|mark| &self.marks[*mark as usize])
            .chain(all)
    }
}
