//! When a robot must charge although its battery is not low: for a task, or because waiting has used up what it planned with.

use super::charging::{Want, is_worthwhile};
use super::service::Service;
use super::work::Work;
use crate::context::Context;
use crate::message::{Activity, Forfeit};
use crate::schedule::{Job, Reach};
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
    let want = match reach.lasts(here, &trip, cx.travel) {
        // Its tasks for later have the charge.
        true => is_worthwhile(work.charge(), cx.config).then(Want::default),
        false => reach.refill(here, &trip, cx.travel).map(Want::of),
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
    work.replan(cx);
    let Some(reserve) = work.plan().schedule().reach().as_ref().map(Reach::reserve) else {
        return;
    };
    let drives = has_moved && work.in_hand().is_some();
    let allowance = if drives { reserve * TOLERATED } else { 0.0 };
    work.shed(allowance, cx);
    if !work.plan().strands(allowance, cx) || !work.charging().has_charger(work.robot(), cx) {
        return;
    }
    let (schedule, here) = (work.plan().schedule(), work.robot().pose().place);
    let refill = schedule.reach().zip(schedule.trip());
    let refill = refill.and_then(|(reach, trip)| reach.refill(here, &trip, cx.travel));
    if let (None, Some(task)) = (&refill, work.plan().next_task()) {
        work.forfeit(task, Forfeit::Battery, cx);
    }
    work.leave_to_charge(refill.map(Want::of).unwrap_or_default(), cx);
}
