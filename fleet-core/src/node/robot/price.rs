//! What one more task costs the robot, or why the robot declines it.

use super::charging::Takes;
use super::service::Service;
use super::work::Work;
use crate::bid::Decline;
use crate::config::Config;
use crate::context::{Context, Moment};
use crate::message::Activity;
use crate::planted::{self, Bug};
use crate::resource;
use crate::schedule::{Job, Quote, Schedule, Surcharge, WORTH_INTERRUPTING};
use crate::standing::Standing;
use crate::task::{Priority, Task};
use crate::travel::HeldUp;

/// All that a price depends on, beside the task and the map.
#[derive(Clone, Copy)]
pub(super) struct Situation<'a> {
    pub(super) work: &'a Work,
    pub(super) service: &'a Service,
    pub(super) config: &'a Config,
    pub(super) now: Moment,
}

impl<'a> Situation<'a> {
    pub(super) const fn new<'b: 'a>(work: &'a Work, service: &'a Service, cx: &Context<'b>) -> Self {
        Situation {
            work,
            service,
            config: cx.config,
            now: cx.now,
        }
    }
}

/// What the robot adds to `task` at present.
pub(super) fn surcharge(task: &Task, work: &Work) -> Surcharge {
    let (robot, price) = (work.robot(), work.pricer().price(task));
    Surcharge::new(
        robot.id(),
        price,
        work.charging().may_leave(robot),
        work.plan().schedule(),
    )
}

/// Prepares `task` from this stop on for the robot's schedule, which will know it by `key`. `None` if there is no way between its stops.
pub(super) fn job_of(
    key: u32,
    (task, first_stop): (&Task, u32),
    standing: &Standing,
    work: &Work,
    cx: &mut Context<'_>,
) -> Option<Job> {
    let mut job = Job::of_rest(key, task, first_stop as usize, standing, &mut cx.travel)?;
    surcharge(task, work).add_to(&mut job, &mut cx.travel);
    Some(job)
}

/// What `task` costs beside the tasks that the robot has. `job` is `None` if there is no way between its stops.
pub(super) fn of_task(
    task: &Task,
    job: Option<&Job>,
    situation: Situation<'_>,
    travel: &mut HeldUp<'_>,
) -> Result<Quote, Decline> {
    let Situation {
        work,
        service,
        config,
        now,
    } = situation;
    if let Some(lost) = service.restriction().lost.intersection(task.needs()).next() {
        return Err(Decline::Needs(lost.clone()));
    }
    if let Some(need) = task.lost_action()
        && !planted::is(Bug::TaskWithoutActions)
    {
        return Err(Decline::Needs(need.clone()));
    }
    if let Some(reason) = why_closed(work, service) {
        return Err(reason);
    }
    if work.is_overdue_for(task, now.time) {
        return Err(Decline::NotTaking);
    }
    if !may_break_off_for(task, work) {
        return Err(Decline::Charging);
    }
    if let Some(reason) = work.pricer().price(task).refusal() {
        return Err(Decline::Own(reason.into()));
    }
    let tasks = work.tasks();
    if tasks.len() >= config.limits.plan && tasks.gives_way_to(task, now.utc).is_none() {
        return Err(Decline::Full);
    }
    if tasks.is_one_team_too_many(task) {
        return Err(Decline::Team);
    }
    if work.commitments().forbid(task) {
        return Err(Decline::Load);
    }
    if is_barred(task, situation, travel) {
        return Err(Decline::Unreachable);
    }
    let job = job.ok_or(Decline::Unreachable)?;
    in_schedule(work.plan().schedule(), (task, job), situation, travel)
}

/// What a job adds to this schedule. A robot at work also prices an interruption of that work.
pub(super) fn in_schedule(
    schedule: &Schedule,
    (task, job): (&Task, &Job),
    situation: Situation<'_>,
    travel: &mut HeldUp<'_>,
) -> Result<Quote, Decline> {
    let (usual, work) = (schedule.quote(job, travel), situation.work);
    if work
        .interruptible_work()
        .is_some_and(|begun| begun < work.priority_of(task))
    {
        let (_, from) = work.motion().departure(work.robot(), situation.now);
        let can_wait = |sooner: &Quote| {
            let is_in_time = |usual: &Quote| task.due().is_some_and(|due| usual.end <= due);
            let is_soon = |usual: &Quote| usual.begin.since(sooner.begin) < WORTH_INTERRUPTING;
            // Overdue work and a pause may go on for any time, whatever the schedule says.
            !work.is_paused()
                && !work
                    .overrun(situation.now.time)
                    .is_some_and(|it| it.exceeds_patience_of(work.priority_of(task)))
                && usual
                    .as_ref()
                    .is_ok_and(|usual| is_in_time(usual) || is_soon(usual))
        };
        let sooner = schedule.quote_breaking_off(job, from, travel);
        return sooner.filter(|sooner| !can_wait(sooner)).map_or(usual, Ok);
    }
    let interrupting = (work.activity() == Activity::Working)
        .then(|| schedule.quote_interrupting(job, situation.now.utc, travel))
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
pub(super) fn is_barred(task: &Task, situation: Situation<'_>, travel: &mut HeldUp<'_>) -> bool {
    let (work, stops) = (situation.work, task.stops().iter().map(|stop| stop.place));
    work.briefing().bars(task)
        || work.is_out_of_reach(task.id(), situation.now.time)
        || resource::is_barred(&situation.config.resources, work.robot(), stops, travel.map())
}
