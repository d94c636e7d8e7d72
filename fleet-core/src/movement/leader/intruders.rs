//! The robots that must stop on their granted floor: for a body that is where it was not granted to be, or for a closure.
//!
//! Such a robot gets an answer without steps. It halts its body, and keeps its floor until it claims its place anew.

use alloc::vec::Vec;
use core::time::Duration;

use super::robots::{Robots, Tracked};
use super::squares::{Capsule, Squares, Use};
use super::term::Term;
use crate::context::Context;
use crate::ids::RobotId;
use crate::movement::footprint::{Size, metres};
use crate::movement::message::{ClaimId, Report};
use crate::movement::order::Closure;
use crate::movement::roadmap::{Line, is_on, rest_of, share_of};
use crate::movement::rules::Rules;
use crate::movement::table::{Base, Step, Table};
use crate::place::Point;
use crate::planted::{self, Bug};
use crate::sorted::SortedMap;
use crate::time::Time;

/// How often the leader repeats an order to stop.
const REPEAT: Duration = Duration::from_millis(100);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Intruders {
    /// Whether a body or a closure has turned up somewhere since the last step.
    has_news: bool,
    next: Option<Time>,
    /// The closures of the last step.
    closures: Vec<Closure>,
    /// The claims under which robots had a way through a new closure. They stop, so that they can take the shortest way out.
    caught: SortedMap<RobotId, ClaimId>,
}

impl Intruders {
    pub(super) const fn next_timeout(&self) -> Option<Time> {
        self.next
    }

    pub(super) const fn note_news(&mut self) {
        self.has_news = true;
    }

    /// Tells each robot to stop whose way a body touches or leads into a closure, until it has given that way up.
    pub(super) fn step(&mut self, term: &Term, robots: &mut Robots, rules: &Rules, cx: &mut Context<'_>) {
        let now = cx.now.time;
        // A body that drives off again is no news.
        let is_due = self.next.is_some_and(|next| now >= next);
        if !(core::mem::take(&mut self.has_news) || is_due) {
            return;
        }
        self.catch_robots(&term.draft);
        let bodies = Bodies::of(&term.draft, rules);
        for (robot, tracked) in &mut *robots {
            let is_caught = self
                .caught
                .get(robot)
                .is_some_and(|claim| tracked.may_use(*claim));
            let is_barred = |base| {
                is_caught
                    || bodies.touch(*robot, base)
                    || must_avoid_closure(*robot, tracked, &term.draft, rules)
            };
            tracked.must_stop = term.draft.bases.get(robot).is_some_and(is_barred);
        }
        self.next = None;
        for (robot, tracked) in robots.iter().filter(|(_, tracked)| tracked.must_stop) {
            self.next.get_or_insert(now + cx.config.heartbeat);
            if tracked.may_use(term.draft.claim_of(*robot))
                && now.since(tracked.heard) < cx.config.lease.guard()
            {
                term.answer(*robot, tracked, None, rules, cx);
                self.next = Some(now + REPEAT);
            }
        }
    }

    fn catch_robots(&mut self, table: &Table) {
        let closures = table.head.closures.iter();
        let new = Vec::from_iter(closures.filter(|it| !self.closures.contains(it)).cloned());
        self.closures.clone_from(&table.head.closures);
        for (robot, base) in table.holders() {
            let touches = |line| new.iter().any(|closure| closure.is_nearer(line, base.radius()));
            if !is_bound(base) && base.drives().any(|(from, step)| step.lines(from).any(touches)) {
                self.caught.insert(robot, table.claim_of(robot));
            }
        }
        self.caught
            .retain(|robot, claim| *claim == table.claim_of(*robot) && !self.closures.is_empty());
    }
}

/// Whether a robot with this `base` is inside one of the `closures` at `point`, and can be stopped there.
pub(super) fn is_inside(base: &Base, point: Point, closures: &[Closure]) -> bool {
    !is_bound(base) && closures.iter().any(|closure| closure.depth(point).is_some())
}

/// Whether the robot must keep to its way, because that leads through a dock or a lift.
fn is_bound(base: &Base) -> bool {
    base.is_docked() || base.steps.iter().any(|step| step.by_lift)
}

/// Whether `robot` would drive into a closure, by what it has last reported.
fn must_avoid_closure(robot: RobotId, tracked: &Tracked, table: &Table, rules: &Rules) -> bool {
    let (Some(base), false) = (table.bases.get(&robot), table.head.closures.is_empty()) else {
        return false;
    };
    let (size, report) = (tracked.size(), tracked.report);
    if let Some(claim) = report.and_then(|report| report.claim) {
        let claimed = (claim.id == table.claim_of(robot)).then_some((claim.at, size));
        return enters_a_closure(base, claimed, table, rules);
    }
    // It has given its way up. A vehicle that cannot stop between two nodes must still be let through to the next one.
    let rest_of_step = report.and_then(|report| report.sightings[0]).and_then(|here| {
        let tolerance = rules.tolerance_for(size);
        let is_under =
            |(from, step): &(Point, &Step)| step.lines(*from).any(|line| is_on(here, line, tolerance));
        let (from, step) = base.drives().filter(is_under).last()?;
        Some((rest_of(step.lines(from), here, tolerance), step))
    });
    match rest_of_step {
        Some((lines, step)) => !step.by_lift && is_closed(&lines, step, base, table),
        None => enters_a_closure(base, None, table, rules),
    }
}

/// Whether the steps of `base` lead into a closure. If the first one is the rest of a lane, it begins where the robot has
/// `claimed` to stand.
///
/// A robot must not be stopped in a lift, so a ride and all that follows count only when the ride is over.
pub(super) fn enters_a_closure(
    base: &Base,
    claimed: Option<(Point, Size)>,
    table: &Table,
    rules: &Rules,
) -> bool {
    let mut claimed = if base.first == 0 { claimed } else { None };
    let mut driven = base.drives().take_while(|(_, step)| !step.by_lift);
    driven.any(|(from, step)| {
        let lines = match claimed.take() {
            Some((here, size)) => rest_of(step.lines(from), here, rules.tolerance_for(size)),
            None => step.lines(from).collect(),
        };
        is_closed(&lines, step, base, table)
    })
}

/// Whether these `lines` of a `step` lead into a closure, or its leeway would let the robot steer into one.
fn is_closed(lines: &[Line], step: &Step, base: &Base, table: &Table) -> bool {
    let steers = step.leeway > 0 && !base.is_docked();
    !planted::is(Bug::DriveIntoClosure)
        && table.head.closures.iter().any(|closure| {
            let is_within_leeway =
                |line: &Line| closure.is_nearer(*line, base.radius() + metres(step.leeway));
            closure.bars_way(lines.iter().copied(), base.radius())
                || (steers && lines.iter().any(is_within_leeway))
        })
}

/// Where the bodies have claimed to stand, and where they were sighted.
pub(super) struct Bodies(Squares);

impl Bodies {
    pub(super) fn of(table: &Table, rules: &Rules) -> Self {
        let mut squares = Squares::new(2.0 * rules.usual_lane, table.bases.len());
        for (robot, base) in table.holders().filter(|_| !planted::is(Bug::IgnoreIntruder)) {
            let start = base.start.map(|start| ([start.point; 2], base.radius()));
            for (line, radius) in base.sighted().chain(start) {
                squares.add(robot, Capsule { line, radius }, Use::Stands);
            }
        }
        Bodies(squares)
    }

    /// Whether the steps of `base` can bring `robot` nearer to another body that its room overlaps.
    pub(super) fn touch(&self, robot: RobotId, base: &Base) -> bool {
        let is_touched = |(line, radius): (Line, f64)| {
            let (own, is_narrow) = (
                Capsule { line, radius },
                radius <= base.radius() && line[0] != line[1],
            );
            let mut met = self
                .0
                .near(own)
                .filter(|mark| mark.robot != robot && mark.capsule.overlaps(&own));
            met.any(|mark| !(is_narrow && share_of(line, mark.capsule.line[0]) <= 0.0))
        };
        !base.steps.is_empty() && base.capsules().any(is_touched)
    }
}

/// Puts the sightings of the latest `report` into the table. Returns whether that has changed it.
pub(super) fn take_sightings(robot: RobotId, report: &Report, table: &mut Table, rules: &Rules) -> bool {
    // A robot without a claim, as after a restart, does not know that its body has left those places.
    let has_claim = report
        .claim
        .is_some_and(|claim| claim.id == table.claim_of(robot));
    let Some(base) = table.bases.get_mut(&robot).filter(|base| base.holds_floor()) else {
        return false;
    };
    // A believed body gets its tolerance with its next claim. Until then, that margin would stop neighbours for nothing.
    let whole = rules.radius_for(report.size);
    let radii = [
        whole.saturating_sub((rules.tolerance_for(report.size) * 1e6) as u32),
        whole,
    ];
    let new = [0, 1].map(|k| match report.sightings[k] {
        Some(point) => {
            let radius = f64::from(radii[k]) / 1e6;
            let is_inside = base
                .capsules()
                .any(|(line, room)| room >= radius && is_on(point, line, room - radius));
            (!is_inside).then_some((point, radii[k]))
        }
        None => base.sightings[k].filter(|_| !has_claim),
    });
    core::mem::replace(&mut base.sightings, new) != new
}
