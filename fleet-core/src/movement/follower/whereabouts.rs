//! Where the body was before this process, and where it is while no claim covers it.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use crate::movement::footprint::{Footprint, metres};
use crate::movement::message::{Sightings, Steps};
use crate::movement::roadmap::is_on;
use crate::place::Point;
use crate::planted::{self, Bug};

/// A body can be this many metres outside its room when a process starts: it may have slumped, or braked off its line.
const SLIP: f64 = 0.5;
/// The first claim that the table takes is one of this many latest.
const LATE_CLAIMS: usize = 16;
/// A sighting follows its body in steps of this many metres.
const STEP: f64 = 0.05;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Whereabouts {
    /// The floor that the table has of an earlier process.
    former: Option<Steps>,
    /// Whether the table has had a claim of this one. Until then: the tickets of its claims, the latest first.
    has_held: bool,
    tickets: Vec<u32>,
    latest: Sightings,
    tolerance: OrderedFloat<f64>,
}

impl Whereabouts {
    pub(super) fn note_claim(&mut self, ticket: u32) {
        if !self.has_held {
            self.tickets.truncate(LATE_CLAIMS - 1);
            self.tickets.insert(0, ticket);
        }
    }

    /// The table has these `steps` for the robot, under the claim with this `ticket`.
    pub(super) fn note_table(&mut self, ticket: u32, steps: Option<&Steps>) {
        if self.tickets.contains(&ticket) {
            (self.has_held, self.tickets) = (true, Vec::new());
        }
        self.tolerance = steps.map_or(self.tolerance, |steps| steps.tolerance);
        self.former = steps
            .filter(|_| !self.has_held && !planted::is(Bug::BelieveRestart))
            .cloned();
    }

    /// The fleet's tolerance, as the table last had it.
    pub(super) const fn tolerance(&self) -> f64 {
        self.tolerance.0
    }

    pub(super) const fn has_former_floor(&self) -> bool {
        self.former.is_some()
    }

    pub(super) const fn has_held(&self) -> bool {
        self.has_held
    }

    /// Where the earlier process has left the body, if that cannot be `here`.
    pub(super) fn contradiction(&self, here: Point, footprint: Footprint) -> Option<Point> {
        let former = self.former.as_ref()?;
        let (mut from, width) = (
            former.start,
            former.tolerance.0 + 3.0 * footprint.pose_error() + SLIP,
        );
        let mut is_near = here.distance(from) <= width;
        for step in &former.further {
            for to in &step.points {
                let line = [if step.by_lift { *to } else { from }, *to];
                is_near |= is_on(here, line, width + metres(step.leeway));
                from = *to;
            }
        }
        (!is_near).then_some(former.start)
    }

    /// The robot believes that its body is `here`, or has a `doubted` pose, or has none.
    pub(super) fn note_pose(&mut self, here: Option<Point>, doubted: Option<Point>, footprint: Footprint) {
        let follow = |known: Option<Point>, new: Option<Point>, step: f64| {
            known
                .filter(|known| new.is_none_or(|new| new.distance(*known) <= step))
                .or(new)
        };
        self.latest = [
            follow(self.latest[0], here.filter(|_| self.has_held), STEP),
            // This one may last for hours, and noise must not make the leader plan anew.
            follow(self.latest[1], doubted, 2.0 * (STEP + footprint.pose_error())).filter(|_| here.is_none()),
        ];
    }

    /// What the leader must know beside the claim, which `covers` the believed place or does not.
    pub(super) fn sightings(&self, covers: impl Fn(Point) -> bool) -> Sightings {
        [self.latest[0].filter(|here| !covers(*here)), self.latest[1]]
    }
}
