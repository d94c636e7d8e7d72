//! The robots that must stop on their granted floor: for a body that is where it was not granted to be, or for a closure.
//!
//! Such a robot gets an answer without steps. It halts its body, and keeps its floor until it claims its place anew.

use core::time::Duration;

use super::robots::Robots;
use super::squares::{Capsule, Squares, Use};
use super::term::Term;
use crate::context::Context;
use crate::ids::RobotId;
use crate::movement::footprint::Size;
use crate::movement::message::Report;
use crate::movement::roadmap::{Line, is_on, rest_of, share_of};
use crate::movement::rules::Rules;
use crate::movement::table::{Base, Table};
use crate::place::Point;
use crate::planted::{self, Bug};
use crate::time::Time;

/// How often the leader repeats an order to stop.
const REPEAT: Duration = Duration::from_millis(100);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Intruders {
    /// Whether a body or a closure has turned up somewhere since the last step.
    has_news: bool,
    next: Option<Time>,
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
        let bodies = Bodies::of(&term.draft, rules);
        for (robot, tracked) in &mut *robots {
            let claim = tracked.report.and_then(|report| report.claim);
            let claim = claim.filter(|claim| claim.id == term.draft.claim_of(*robot));
            tracked.must_stop = term.draft.bases.get(robot).is_some_and(|base| {
                bodies.touch(*robot, base)
                    || enters_a_closure(
                        base,
                        claim.map(|claim| (claim.at, tracked.size())),
                        &term.draft,
                        rules,
                    )
            });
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
}

/// Whether the steps of `base` lead into a closure. If the first one is the rest of a lane, it begins where the robot has
/// `claimed` to stand.
pub(super) fn enters_a_closure(
    base: &Base,
    claimed: Option<(Point, Size)>,
    table: &Table,
    rules: &Rules,
) -> bool {
    let starts = base
        .start
        .into_iter()
        .chain(base.steps.iter().map(|step| step.end));
    let mut claimed = claimed.filter(|_| base.first == 0);
    !table.head.closures.is_empty()
        && starts.zip(&base.steps).any(|(from, step)| {
            let lines = match claimed.take() {
                Some((here, size)) => rest_of(step.lines(from.point), here, rules.tolerance_for(size)),
                None => step.lines(from.point).collect(),
            };
            let mut closures = table.head.closures.iter();
            closures.any(|closure| closure.bars_way(lines.iter().copied(), base.radius()))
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
