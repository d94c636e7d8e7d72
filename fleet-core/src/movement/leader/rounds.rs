//! A round of grants: turns the planned moves whose turn has come into steps.

use super::grants::{Applicant, Grants, Reason};
use super::robots::Robots;
use super::sight::Sight;
use super::spots::Spots;
use crate::movement::kinds::Kinds;
use crate::movement::roadmap::Floor;
use crate::movement::table::{Base, Position, Step, Table};

/// Grants each robot the next lane of its horizon, if that is free. Returns whether any robot got a step.
///
/// A body that stops at the end of each drive gets all free lanes at once, or it would set out with the first.
pub(super) fn grant_moves(table: &mut Table, robots: &mut Robots, kinds: &Kinds, spots: &Spots) -> bool {
    if robots.values().all(|robot| robot.horizon.is_empty()) {
        return false;
    }
    let (mut grants, mut has_granted) = (Grants::new(table, robots, kinds), false);
    for (robot, tracked) in robots
        .iter_mut()
        .filter(|(_, tracked)| !tracked.horizon.is_empty())
    {
        let Some((base, who)) = table.bases.get_mut(robot).zip(Applicant::new(*robot, tracked)) else {
            continue;
        };
        let before = base.last();
        while let Some(&planned) = tracked.horizon.front()
            && grant_move(who, base, planned, &mut grants, spots)
        {
            tracked.horizon.pop_front();
            if !tracked.stops_at_ends {
                break;
            }
        }
        has_granted |= base.last() != before;
    }
    has_granted
}

/// Returns whether the base now ends where `lane` does, which the planner has in its step `number`.
fn grant_move(
    who: Applicant,
    base: &mut Base,
    (number, lane): (u64, u32),
    grants: &mut Grants<'_>,
    spots: &Spots,
) -> bool {
    let (roadmap, reason) = (&grants.kinds.rules.roadmap, Reason::Planned(number));
    let (from, step) = (roadmap.lane(lane).from, Step::along(lane, roadmap));
    let Some(tip) = base.tip().filter(|tip| tip.vertex == Some(from)) else {
        return false;
    };
    if tip.to_anchor(roadmap).is_some() {
        // The way over the anchor has a corner more, and often leads back.
        let (direct, sight) = ([tip.point, step.end.point], Sight { grants, spots });
        let is_due = roadmap
            .lines(Floor::Lane(lane))
            .all(|line| grants.is_in_turn(line, who.kind, reason));
        if !step.by_lift
            && sight.is_clear(who, direct)
            && (!is_due || grants.grant(who, base, Step::straight_to(step.end), reason))
        {
            return is_due;
        }
        if !grants.grant(
            who,
            base,
            Step::straight_to(Position::of(from, roadmap)),
            Reason::Leaving,
        ) {
            return false;
        }
    }
    grants.grant(who, base, step, reason)
}
