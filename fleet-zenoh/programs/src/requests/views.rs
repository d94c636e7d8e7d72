//! The answers to `list`, `status` and `explain`.

use fleet_core::ledger::TaskRecord;
use fleet_core::{Condition, TaskId, UtcTime, Waiting};
use fleet_site::protocol::{
    Award, BidRates, Declined, Explain, Explanation, GetStatus, List, Moment, Status, StopResult,
    StrandedLoad, TASKS, TaskPage, TaskState, to_json,
};
use fleet_site::retirement::Roster;
use fleet_site::tasks::Context as _;
use fleet_zenoh::Turn;
use fleet_zenoh::site::shared::disk::DiskTrouble;

use super::auctions::{Auction, Auctions};
use super::checks;
use super::context::{Context, leads, robot_ids, today};
use crate::ask::Refusal;
use crate::{Wrong, links, names, restore, say};

/// Tasks by id, a page at a time.
pub(super) fn list(context: &Context, question: List) -> Result<TaskPage, Refusal> {
    let List {
        phases,
        after,
        limit,
        robot,
        since,
        until,
        ..
    } = question;
    let robot = robot_ids(robot.as_slice()).pop();
    let (since, until) = (moment(context, "since", since)?, moment(context, "until", until)?);
    let (after, limit) = (after.as_deref().and_then(task_id), limit.unwrap_or(TASKS));
    let (found, leads) = context.ask(move |turn| {
        let fits = |record: &&TaskRecord| {
            after.is_none_or(|after| record.task.id() > after)
                && robot.is_none_or(|robot| record.state.robot == Some(robot))
                && since.is_none_or(|since| record.submitted >= since)
                && until.is_none_or(|until| record.submitted < until)
                && (phases.is_empty() || phases.iter().any(|phase| phase == record.state.phase.name()))
        };
        let records = turn.node.records().filter(fits).take(limit + 1);
        (
            records.map(|record| seen(turn, record)).collect::<Vec<_>>(),
            leads(turn),
        )
    })?;
    let mut page = TaskPage::default();
    page.stranded = stranded(context)?;
    page.tasks = found
        .iter()
        .take(limit)
        .map(|seen| described(context, seen, &page.stranded))
        .collect();
    (page.more, page.leads) = (found.len() > limit, leads);
    Ok(page)
}

/// Reads a moment as those of tasks are read.
fn moment(context: &Context, key: &str, moment: Option<Moment>) -> Result<Option<UtcTime>, Refusal> {
    let Some(moment) = moment else {
        return Ok(None);
    };
    let read = today(context)?.moment(key, &to_json(&moment));
    Ok(Some(read.map_err(|error| Wrong::new(key, error))?))
}

/// The fleet in one answer.
pub(super) fn status(context: &Context, question: &GetStatus) -> Result<Status, Refusal> {
    let (map, size, lists_halts) = (context.site.map(), context.me.size, question.halts);
    let mut reports = context.me.neighbours.reports();
    let mut status = context.ask(move |turn| {
        let mut status = Status::of(turn.node, turn.now, map.as_ref());
        if lists_halts {
            status.add_halts(turn.node);
        }
        status.leads = leads(turn);
        status.restore = restore::checks(turn.node, turn.now, map.as_ref());
        status.kept_out = turn
            .node
            .kept_out()
            .map(|outside| say::kept_out(&status.orchestrator, outside));
        for (robot, outside) in turn.node.bodies_kept_out(turn.now) {
            let name = names::robot(robot);
            let why = say::kept_out(&name, &outside);
            status.robots_kept_out.insert(name, why);
        }
        let roster = Roster::of(turn.node, turn.now);
        status.size = size.map(|size| roster.expected(size));
        reports.retain(|report| !roster.is_retired(report.node.robot()));
        status.links = reports
            .iter()
            .map(|report| (names::node(report.node), links::quality(report)))
            .collect();
        status
    })?;
    for robot in &mut status.robots {
        robot.link = status.links.remove(&robot.robot);
        if robot.state.word() == Condition::Unhealthy.name() {
            checks::add_to_robot(&mut robot.state.waits, &robot.robot, &context.health);
        }
        checks::add_words(&mut robot.state.waits, &robot.robot, &context.health);
    }
    status.disks = context.health.sick_disks();
    // Its own report can be a second old.
    if let Some(why) = context.disk_trouble().map(DiskTrouble::into_text) {
        status.disks.insert(status.orchestrator.clone(), why);
    }
    status.zone = context.me.zone.iana_name().map(str::to_owned);
    status.fleet = context.me.fleet.to_string();
    status.health = question.health.then(|| context.health.answer(|_, _| true));
    Ok(status)
}

/// What is known of how a task came to its robot.
pub(super) fn explain(
    context: &Context,
    question: &Explain,
    auctions: &Auctions,
) -> Result<Explanation, Refusal> {
    let task = names::task_id(&question.id).map_err(|error| Wrong::new("id", error))?;
    let (found, leads) = context.ask(move |turn| {
        let found = turn.node.record(task).map(|record| seen(turn, record));
        (found, leads(turn))
    })?;
    let Some(found) = found else {
        let message = context.ask(move |turn| match turn.node.state(task) {
            Some(state) => format!(
                "{} is {}, and too old for its details to be kept",
                names::task(task),
                state.phase.name()
            ),
            None => super::mistakes::no_task(turn.node, task, "explain"),
        })?;
        return Err(Wrong::new("id", message).into());
    };
    let mut answer = Explanation::default();
    (answer.state, answer.leads) = (described(context, &found, &stranded(context)?), leads);
    if let Some(Auction {
        award,
        holdups,
        prices,
        declined,
    }) = auctions.get(task)
    {
        if let Some(award) = award {
            let opened = award.opened;
            let described = match context.ask(move |turn| BidRates::of(turn.node, task, opened))? {
                Some(rates) => Award::with_parts(award, &rates),
                None => Award::of(award),
            };
            answer.award = Some(described.with_holdups(holdups).with_own_prices(prices));
        }
        answer.unsold = (!declined.is_empty()).then(|| declined.iter().map(Declined::of).collect());
    }
    Ok(answer)
}

fn task_id(name: &str) -> Option<TaskId> {
    names::task_id(name).ok()
}

/// A task, why nobody works at it, and its results. The node's thread only copies them.
type Seen = (TaskRecord, Option<Waiting>, checks::Suspects, Vec<StopResult>);

fn seen(turn: &Turn<'_>, record: &TaskRecord) -> Seen {
    let task = record.task.id();
    let waits = turn.why_waiting(task);
    let suspects = waits.as_ref().map(|waits| checks::suspects(waits, turn));
    (
        record.clone(),
        waits,
        suspects.unwrap_or_default(),
        StopResult::all(turn.node, task),
    )
}

fn stranded(context: &Context) -> Result<Vec<StrandedLoad>, Refusal> {
    let map = context.site.map();
    context.ask(move |turn| StrandedLoad::all(turn.node, map.as_ref()))
}

fn described(
    context: &Context,
    (record, waits, suspects, results): &Seen,
    loads: &[StrandedLoad],
) -> TaskState {
    let mut state = TaskState::of(record, waits.as_ref(), context.site.map().as_ref());
    let task = Some(names::task(record.task.id()));
    state.stranded = loads.iter().filter(|load| load.task == task).cloned().collect();
    checks::add_to_task(&mut state.waits, suspects, &context.health);
    if let Some(robot) = state
        .robot
        .as_ref()
        .filter(|_| ["held", "running"].contains(&record.state.phase.name()))
    {
        checks::add_words(&mut state.waits, robot, &context.health);
    }
    state.results.clone_from(results);
    state
}
