//! When a robot must charge although its battery is not low: for a task, or because waiting has used up what it planned with.

use super::charging::{Want, is_worthwhile};
use super::service::Service;
use super::tasks::Held;
use super::work::Work;
use crate::context::Context;
use crate::message::{Activity, Forfeit};
use crate::place::Place;
use crate::schedule::{Job, Reach, Trip};
use crate::time::UtcTime;

/// The share of its reserve that a robot may plan to use once it drives. Readings and ways are never exact, and a robot
/// must not turn back for that.
const TOLERATED: f64 = 0.25;

/// Whether the robot has a battery that it does not charge, and no task that may begin now.
pub(super) fn has_time_to_charge(work: &Work, now: UtcTime) -> bool {
    work.robot().battery().is_some()
        && !work.charging().is_on()
        && work.tasks().iter().all(|held| held.is_for_later(now))
}

/// The robot has declined `job` for lack of charge. Returns whether a charge helps: then the robot goes to charge.
pub(super) fn charge_for(job: &Job, work: &mut Work, cx: &mut Context<'_>) -> bool {
    let Some(reach) = work.plan().schedule().reach() else {
        return false;
    };
    let (here, mut trip) = (work.robot().pose().place, work.plan().schedule().trip_for(job));
    trip.wait = UtcTime::from_micros(job.release).since(cx.now.utc).as_secs_f64();
    let want = match reach.lasts(here, &trip, &mut cx.travel) {
        // Its tasks for later have the charge.
        true => is_worthwhile(work.charge(), cx.config).then(Want::default),
        false => refill(&reach, here, &trip, work.charging().watch().limit(), cx),
    };
    want.map(|want| work.want_charge(want)).is_some()
}

/// Sees that the battery still lasts for the plan and the way to a charger, whatever the robot has waited for. If not, the
/// robot gives back tasks that it has not begun. With a begun task, or with none, it charges at once.
pub(super) fn watch(work: &mut Work, service: &Service, cx: &mut Context<'_>) {
    let may_leave = work.activity() != Activity::Working && !work.charging().is_on();
    if work.robot().battery().is_none() || !may_leave || !service.may_set_out() {
        return;
    }
    let Some(has_moved) = work.look_at_battery(cx) else {
        return;
    };
    let drives = has_moved && work.in_hand().is_some();
    // No charge may last for the holdups, and yet the queue may move up. Until then the robot goes by the map.
    let lasts = make_do(work, drives, cx)
        || cx.travel.holdups().is_some() && work.without_holdups(cx, |work, cx| make_do(work, drives, cx));
    if !lasts {
        if let Some(task) = work.plan().next_task() {
            work.forfeit(task, Forfeit::Battery, cx);
        }
        work.leave_to_charge(Want::default(), cx);
    }
}

/// Gives back tasks, and goes to charge, as far as the plan needs that. Returns `false` if no charge would last for the rest.
fn make_do(work: &mut Work, drives: bool, cx: &mut Context<'_>) -> bool {
    work.replan(cx);
    let Some(reserve) = work.plan().schedule().reach().as_ref().map(Reach::reserve) else {
        return true;
    };
    let allowance = if drives { reserve * TOLERATED } else { 0.0 };
    work.shed(allowance, cx);
    if !work.plan().strands(allowance, cx) || !work.charging().has_charger(work.robot(), cx) {
        return true;
    }
    let (schedule, here) = (work.plan().schedule(), work.robot().pose().place);
    // The limit may have been a charger's fault, so it is no reason to give up a task that the robot has begun.
    let limit = match work.tasks().iter().any(Held::has_begun) {
        true => f64::INFINITY,
        false => work.charging().watch().limit(),
    };
    let want = match schedule.reach().zip(schedule.trip()) {
        Some((reach, trip)) => refill(&reach, here, &trip, limit, cx),
        None => Some(Want::default()),
    };
    want.map(|want| work.leave_to_charge(want, cx)).is_some()
}

/// The next charge on the way to `trip`. Holdups can make a charger seem the nearest that the battery does not last to.
fn refill(reach: &Reach<'_>, here: Place, trip: &Trip, limit: f64, cx: &mut Context<'_>) -> Option<Want> {
    let mut refill = reach
        .refill(here, trip, &mut cx.travel)
        .filter(|refill| refill.level <= limit)?;
    let (map, docks) = (cx.travel.map(), &mut refill.docks);
    let nearest = reach.way_back(here, map)?;
    docks.retain(|dock| reach.gets_to((here, *dock), nearest, map));
    (!docks.is_empty()).then(|| Want::of(refill))
}
