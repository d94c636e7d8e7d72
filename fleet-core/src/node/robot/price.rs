//! What one more task costs the robot, or why the robot declines it.

use alloc::sync::Arc;

use super::charging::Takes;
use super::service::Service;
use super::work::Work;
use crate::bid::Decline;
use crate::context::Context;
use crate::message::Activity;
use crate::planted::{self, Bug};
use crate::resource;
use crate::schedule::{Job, Quote, Schedule};
use crate::standing::Standing;
use crate::task::{Priority, Task};
use crate::travel::way;

/// Gives the `job` of `task` what the robot adds to it at present.
///
/// A robot that would leave its charger adds the way back, as if the task ended only there. So it gets the task only if it is
/// much nearer than the robots that work.
pub(super) fn add_own(job: &mut Job, task: &Task, work: &Work, cx: &mut Context<'_>) {
    let (mut price, schedule) = (work.pricer().price(task), work.plan().schedule());
    if let Some(charger) = work.charging().may_leave(work.robot()) {
        let metre = schedule.objective().travel + job.price_of_delay(schedule.objective()) / schedule.speed();
        let cost = price.cost() + metre * way(&mut cx.travel, job.last(), charger).unwrap_or(0.0);
        price = price.with_cost(cost);
    }
    let own = (!price.is_nothing()).then(|| [(work.robot().id(), price)]);
    job.prices = own.map(|own| Arc::new(own.into_iter().collect()));
}

/// Prepares `task` for the robot's schedule, which will know it by `key`. `None` if there is no way between its stops.
pub(super) fn job_of(
    key: u32,
    task: &Task,
    standing: &Standing,
    work: &Work,
    cx: &mut Context<'_>,
) -> Option<Job> {
    let mut job = Job::new(key, task, standing, &mut cx.travel)?;
    add_own(&mut job, task, work, cx);
    Some(job)
}

/// What `task` costs beside the tasks that the robot has. `job` is `None` if there is no way between its stops.
pub(super) fn of_task(
    task: &Task,
    job: Option<&Job>,
    work: &Work,
    service: &Service,
    cx: &mut Context<'_>,
) -> Result<Quote, Decline> {
    if let Some(lost) = service.restriction().lost.intersection(task.needs()).next() {
        return Err(Decline::Needs(lost.clone()));
    }
    if let Some(need) = task
        .lost_action()
        .filter(|_| !planted::is(Bug::TaskWithoutActions))
    {
        return Err(Decline::Needs(need.clone()));
    }
    if let Some(reason) = why_closed(work, service) {
        return Err(reason);
    }
    if !may_break_off_for(task, work) {
        return Err(Decline::Charging);
    }
    if let Some(reason) = work.pricer().price(task).refusal() {
        return Err(Decline::Own(reason.into()));
    }
    let tasks = work.tasks();
    if tasks.len() >= cx.config.limits.plan && tasks.gives_way_to(task, cx.now.utc).is_none() {
        return Err(Decline::Full);
    }
    if tasks.is_one_team_too_many(task) {
        return Err(Decline::Team);
    }
    if work.commitments().forbid(task) {
        return Err(Decline::Load);
    }
    if is_barred(task, work, cx) {
        return Err(Decline::Unreachable);
    }
    in_schedule(work.plan().schedule(), job.ok_or(Decline::Unreachable)?, work, cx)
}

/// What a job adds to this schedule. A robot at work also prices an interruption of that work.
pub(super) fn in_schedule(
    schedule: &Schedule,
    job: &Job,
    work: &Work,
    cx: &mut Context<'_>,
) -> Result<Quote, Decline> {
    let usual = schedule.quote(job, &mut cx.travel);
    let interrupting = (work.activity() == Activity::Working)
        .then(|| schedule.quote_interrupting(job, cx.now.utc, &mut cx.travel))
        .flatten();
    match (usual, interrupting) {
        (Ok(usual), Some(other)) if other.terms.total() >= usual.terms.total() => Ok(usual),
        (_, Some(interrupting)) => Ok(interrupting),
        (usual, None) => usual,
    }
}

/// Why the robot takes no task at all, if so.
pub(super) fn why_closed(work: &Work, service: &Service) -> Option<Decline> {
    if service.takes_tasks() && !work.briefing().is_stuck {
        (work.charging().takes(work.robot()) == Takes::Nothing).then_some(Decline::Charging)
    } else {
        Some(Decline::NotTaking)
    }
}

/// Whether `task` is urgent enough for a robot that has not finished a charge which it needs.
pub(super) fn may_break_off_for(task: &Task, work: &Work) -> bool {
    work.charging().takes(work.robot()) != Takes::Critical || work.priority_of(task) == Priority::Critical
}

/// Whether the ways of `task` lead through a resource that the robot may not use, over floor that it will not get, or out of
/// the reach of its radio.
pub(super) fn is_barred(task: &Task, work: &Work, cx: &mut Context<'_>) -> bool {
    let stops = task.stops().iter().map(|stop| stop.place);
    work.briefing().bars(task)
        || work.is_out_of_reach(task.id(), cx.now.time)
        || resource::is_barred(&cx.config.resources, work.robot(), stops, cx.travel.map())
}
