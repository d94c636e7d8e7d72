//! A round of grants: turns the planned moves whose turn has come into steps.

use alloc::vec::Vec;

use super::booking::{Action, Booking, Move};
use super::dispatcher::Dispatcher;
use super::grants::{Applicant, Grants, Reason};
use super::robots::Robots;
use super::router::Router;
use super::squares::Capsule;
use crate::context::Context;
use crate::movement::roadmap::distance;
use crate::movement::table::Table;

/// A body that stops at the end of each drive gets a straight one of up to this many steps at once.
const LONGEST: usize = 64;
/// None gets such a drive while all robots together have this many steps. The table must stay small.
const IN_ALL: usize = 4096;

/// Returns whether any robot got a step.
pub(super) fn grant_moves(
    table: &mut Table,
    robots: &mut Robots,
    dispatcher: &mut Dispatcher,
    cx: &Context<'_>,
) -> bool {
    let (
        Dispatcher {
            router,
            slots,
            watches,
            ..
        },
        now,
    ) = (dispatcher, cx.now.time);
    let (kinds, mut steps, mut able) = (router.kinds.clone(), 0, Vec::new());
    router.now = now.as_secs_f64();
    for (robot, &slot) in &*slots {
        if let Some((base, tracked)) = table
            .bases
            .get(robot)
            .filter(|base| base.holds_floor())
            .zip(robots.get(robot))
        {
            watches[slot].follow(slot, (base, tracked), router);
            steps += base.steps.len();
            let is_for_its_goal = tracked.stop == router.trips[slot].stop();
            let can_drive = tracked.wants_to_drive(base, now, cx.config) && !base.is_docked();
            able.extend((is_for_its_goal && can_drive).then_some((robot, slot)));
        }
    }
    let is_due = |slot: usize, router: &Router| {
        needs_next(&router.timetable[slot], kinds.rules.ahead, steps < IN_ALL)
            && router.timetable.ahead_of(slot).is_none()
    };
    able.retain(|(_, slot)| is_due(*slot, router));
    if able.is_empty() {
        return false;
    }
    let (mut grants, mut has_granted) = (Grants::new(table, robots, &kinds), false);
    for (robot, slot) in able {
        let Some((base, tracked)) = table.bases.get_mut(robot).zip(robots.get_mut(robot)) else {
            continue;
        };
        let Some(who) = Applicant::new(*robot, tracked) else {
            continue;
        };
        while let Some(next) = router.timetable[slot].next().filter(|_| is_due(slot, router)) {
            // A robot that has missed a report may be dead, and would keep all that it is granted.
            if !base.steps.is_empty() && now.since(tracked.heard) > cx.config.heartbeat + cx.config.retry {
                break;
            }
            if next.from != router.trips[slot].tip.point || router.obstacles.bar(next, who.kind, &kinds) {
                router.cancel(slot);
                break;
            }
            let is_granted = match next.action {
                Action::Drive => {
                    let who = Applicant {
                        leeway: leeway(slot, next, who.leeway, router),
                        ..who
                    };
                    grants.grant(who, base, next.step.clone(), Reason::Free)
                }
                _ => tracked
                    .dock(&kinds.rules)
                    .is_some_and(|dock| grants.dock(*robot, base, dock)),
            };
            watches[slot].refused_since =
                (!is_granted).then(|| watches[slot].refused_since.unwrap_or(router.now));
            has_granted |= is_granted;
            if !is_granted || next.action != Action::Drive {
                break;
            }
            if base.steps.len() == 1 {
                tracked.set_out = now;
                watches[slot].set_out(next, router.now);
            }
            router.trips[slot].tip = next.step.end;
            router.timetable.grant(slot, router.now);
        }
    }
    has_granted
}

/// Whether the robot needs its next move now, to have these metres `ahead` when it ends its present step.
fn needs_next(booking: &Booking, ahead: f64, has_spare_steps: bool) -> bool {
    booking.next().is_some_and(|next| match next.action {
        Action::Drive => {
            let further = booking.moves.range(..booking.granted).skip(1);
            let goes_straight_on = booking.body.gait.stops_at_ends && next.timing.angle == 0.0;
            booking.granted < 2
                || further.map(Move::metres).sum::<f64>() < ahead - 1e-6
                || (goes_straight_on && has_spare_steps && booking.granted < LONGEST)
        }
        Action::Work => booking.granted == 0 && next.radius > booking.body.radius,
        Action::Rest => false,
    })
}

/// As much of the `wanted` leeway for the `next` move as leaves half of the gap to the robots that will pass meanwhile.
fn leeway(slot: usize, next: &Move, wanted: f64, router: &Router) -> f64 {
    let gaps = next.capsules().filter(|_| wanted > 0.0).flat_map(|own| {
        let reach = Capsule {
            radius: own.radius + 2.0 * wanted,
            ..own
        };
        let near = router
            .timetable
            .planned_near(slot, reach, next.end() + router.timetable[slot].body.gait.tail())
            .into_iter();
        near.map(move |other| (distance(own.line, other.line) - own.radius - other.radius) / 2.0)
    });
    gaps.fold(wanted, f64::min).max(0.0)
}
