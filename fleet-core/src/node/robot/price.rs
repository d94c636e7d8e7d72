//! What one more task costs the robot, or why the robot declines it.

use super::service::Service;
use super::work::Work;
use crate::bid::Decline;
use crate::context::Context;
use crate::message::Activity;
use crate::planted::{self, Bug};
use crate::resource;
use crate::schedule::{Job, Quote, Schedule};
use crate::task::Task;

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
    let usual = schedule.quote(job, cx.travel);
    let interrupting = (work.activity() == Activity::Working)
        .then(|| schedule.quote_interrupting(job, cx.now.utc, cx.travel))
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
        (work.charging().is_on() || work.charging().is_ordered()).then_some(Decline::Charging)
    } else {
        Some(Decline::NotTaking)
    }
}

/// Whether the ways of `task` lead through a resource that the robot may not use, or over floor that it will not get.
pub(super) fn is_barred(task: &Task, work: &Work, cx: &mut Context<'_>) -> bool {
    let stops = task.stops().iter().map(|stop| stop.place);
    work.briefing().bars(task) || resource::is_barred(&cx.config.resources, work.robot(), stops, cx.travel)
}
