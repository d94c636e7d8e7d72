//! The tables and lines in which `fleetctl` shows answers to people.

use comfy_table::{Table, TableStyle};
use fleet_site::protocol::{
    Bid, BidPart, Declined, Explanation, Label, Link, OwnTerm, Question, Received, RefusedTask, RobotState,
    RobotStatus, Status, Stop, StrandedLoad, Task, TaskState, to_json,
};
use serde::Serialize;
use serde_json::Value;

use super::asker::Asker;
use super::{Failure, halts};
use crate::names;
use crate::out::{self, outln};

/// JSON, or what `table` prints.
pub(super) fn answer<T: Serialize + ?Sized>(answer: &T, json: bool, table: impl FnOnce(&T)) {
    match json {
        true => as_json(&answer),
        false => table(answer),
    }
}

/// Asks the fleet, and prints its answer: as JSON, or by `table`.
pub(super) fn ask<Q: Question>(
    asker: &Asker,
    question: &Q,
    json: bool,
    table: impl FnOnce(&Q::Answer),
) -> Result<(), Failure> {
    answer(&asker.ask(question)?, json, |answer| table(answer));
    Ok(())
}

pub(super) fn as_json(answer: &impl Serialize) {
    let mut json = to_json(answer);
    names::json::add_long(&mut json);
    out::data(&json);
}

/// Warns if an order has acted at once, and only a minority has stored it.
pub(super) fn lack_of_majority(lacks_majority: bool) {
    if lacks_majority {
        out::remark(format_args!(
            "warning: no majority of the orchestrators has stored it yet, so the order is in force only for the robots in reach. It is passed on when the others are back: start those that are down"
        ));
    }
}

/// Fails with the tasks that were refused, if there are any.
pub(super) fn refusals(refused: &[RefusedTask]) -> Result<(), Failure> {
    let line =
        |task: &RefusedTask| format!("\n{}: {}", task.id, crate::Wrong::new(&task.field, &task.message));
    let lines: String = refused.iter().map(line).collect();
    match refused.len() {
        0 => Ok(()),
        count => Err(Failure::Refused(format!("{count} refused{lines}"))),
    }
}

/// A value as people write it.
pub(super) fn plain(value: &impl Serialize) -> String {
    match to_json(value) {
        Value::Null => "-".into(),
        Value::String(text) => text,
        Value::Number(number) if number.is_f64() => format!("{:.2}", number.as_f64().unwrap_or_default()),
        other => other.to_string(),
    }
}

pub(super) fn table(head: &[&str], rows: impl Iterator<Item = Vec<String>>) {
    let mut table = Table::new();
    table
        .load_style(TableStyle::new())
        .set_header(head.iter().map(|head| head.to_uppercase()));
    for row in rows {
        table.add_row(row.iter().map(|cell| printable(&names::readable(cell))));
    }
    outln!("{}", table.trim_fmt());
}

pub(super) fn tasks(tasks: &[Received<TaskState>], json: bool) -> Result<(), Failure> {
    let row = |state: &Received<TaskState>| {
        vec![
            state.task.id.clone(),
            state.phase.clone(),
            plain(&state.robot),
            plain(&state.task.priority),
            stops(&state.task),
            why(state).unwrap_or_default().to_owned(),
        ]
    };
    let head = ["task", "phase", "robot", "priority", "stops", "reason"];
    answer(tasks, json, |tasks| table(&head, tasks.iter().map(row)));
    Ok(())
}

/// Names each stranded load, and says how to clear it.
pub(super) fn stranded(loads: &[StrandedLoad]) {
    for load in loads {
        let words = ["fleetctl clear", &load.robot]
            .into_iter()
            .chain(load.task.as_deref());
        outln!(
            "stranded: {load}. If you take it off, run `{}`",
            words.collect::<Vec<_>>().join(" ")
        );
    }
}

/// The places of a task.
pub(super) fn stops(task: &Task) -> String {
    let place = |Stop { location, .. }: &Stop| {
        let (x, y) = (to_json(&location.x), to_json(&location.y));
        match (&location.site, &location.level) {
            (Some(Label::Name(name)), _) => name.clone(),
            (Some(number), _) => format!("#{number}"),
            (None, Some(level)) => format!("({x}, {y}, {})", plain(level)),
            (None, None) => format!("({x}, {y})"),
        }
    };
    let stop = |one: &Stop| match one.heading {
        Some(radians) => format!("{}@{radians:.2}", place(one)),
        None => place(one),
    };
    let with_action = |one: &Stop| match &one.action {
        Some(action) => format!("{}:{}", stop(one), plain(action)),
        None => stop(one),
    };
    task.stops.iter().map(with_action).collect::<Vec<_>>().join(" ")
}

/// The parameters of a stop's action, as a cell of a table has them.
pub(super) fn parameters(stop: &Stop) -> String {
    let pairs = stop
        .parameters
        .iter()
        .map(|(key, value)| format!("{key}={value}"));
    pairs.collect::<Vec<_>>().join("; ")
}

/// Prints what is to be done at each stop, and what has come of it.
fn actions(state: &TaskState) {
    for (k, stop) in state.task.stops.iter().enumerate() {
        if let Some(action) = &stop.action {
            let text = format!("{action} {}", parameters(stop));
            outln!("stop {}: {}", k + 1, printable(text.trim_end()));
        }
        for result in state.results.iter().filter(|result| result.stop == k) {
            outln!("result of stop {}: {}", k + 1, printable(&result.text));
        }
    }
}

/// `text` in one line, and without characters that a terminal would obey.
pub(super) fn printable(text: &str) -> String {
    fleet_files::text::printable(&text.replace(char::is_control, " "))
}

/// Why a task has failed, or nobody works at it.
fn why(state: &TaskState) -> Option<&str> {
    state.reason.as_deref().or(state.waits.as_deref())
}

pub(super) fn status(statuses: &[Received<Status>], json: bool) -> Result<(), Failure> {
    if json {
        as_json(&statuses);
        return Ok(());
    }
    let Some(best) = Status::best(statuses.iter().map(|status| &**status)) else {
        return Ok(());
    };
    let alive = best.alive();
    let size = best.size.map_or_else(String::new, |size| format!(" of {size}"));
    let robots = if alive == 1 && size.is_empty() {
        "robot"
    } else {
        "robots"
    };
    outln!(
        "fleet {}: {alive}{size} {robots}, strategy {}",
        best.fleet,
        plain(&best.strategy)
    );
    let mut counts: Vec<_> = best.tasks.named().filter(|(_, count)| *count != 0).collect();
    counts.sort_unstable();
    let counts: Vec<String> = counts
        .iter()
        .map(|(phase, count)| format!("{count} {phase}"))
        .collect();
    if best.kept_out.is_some() {
        outln!("tasks: unknown, because no orchestrator that takes part has answered\n");
    } else if counts.is_empty() {
        outln!("tasks: none\n");
    } else {
        outln!("tasks: {}\n", counts.join(", "));
    }
    let row = |status: &Received<Status>| {
        let state = match status {
            _ if status.journal_fails => "disk fails",
            _ if status.leads => "leads",
            _ if status.kept_out.is_some() => "kept out",
            _ if !status.is_ready() => "not ready",
            _ if !status.observes.is_empty() => "observes",
            _ => "ready",
        };
        vec![
            status.orchestrator.clone(),
            state.to_owned(),
            status.boot.to_string(),
        ]
    };
    let mut rows: Vec<_> = statuses.iter().map(row).collect();
    for name in &best.silent_orchestrators {
        if statuses.iter().all(|status| status.orchestrator != *name) {
            rows.push(vec![name.clone(), "silent".to_owned(), none()]);
        }
    }
    // Answers arrive in any order.
    rows.sort();
    table(&["orchestrator", "is", "start"], rows.into_iter());
    for why in statuses.iter().filter_map(|status| status.kept_out.as_ref()) {
        outln!("{why}");
    }
    // Each orchestrator knows best of its own disk.
    let mut disks = best.disks.clone();
    for status in statuses {
        disks.extend(
            status
                .disks
                .get_key_value(&status.orchestrator)
                .map(|(name, why)| (name.clone(), why.clone())),
        );
    }
    for (program, why) in disks {
        outln!("{program}: {why}");
    }
    for name in &best.left_behind {
        outln!(
            "{name} was away for too long, and is left behind. It gets its tasks anew when it runs and hears a majority of the others"
        );
    }
    best.foreign_folders.iter().for_each(|folder| outln!("{folder}"));
    if !best.observes.is_empty() {
        outln!("witnesses: {}", best.observes.join(", "));
    }
    if !best.misses.is_empty() {
        let is_stale = best.misses.len() * 2 >= best.observes.len();
        let so = if is_stale {
            ". Without a majority, this status may be out of date. If these witnesses or their data folders are lost, see `fleetctl recover`"
        } else {
            ". If that lasts, start it again, or a robot that may take its place: see succession.among"
        };
        outln!("not heard: {}{so}", best.misses.join(", "));
    }
    outln!();
    table(
        &[
            "robot", "does", "x", "y", "battery", "tasks", "drain", "body", "link", "reason",
        ],
        best.robots.iter().map(robot),
    );
    best.robots_kept_out.values().for_each(|why| outln!("{why}"));
    stranded(&best.stranded);
    halts::list(best);
    best.restore.iter().for_each(crate::restore::print);
    Ok(())
}

fn robot(robot: &RobotStatus) -> Vec<String> {
    let (state, location) = (&robot.state, &robot.state.location);
    let mut does = does(state);
    does.extend(location.level.iter().map(|level| format!(", on {level}")));
    vec![
        robot.robot.clone(),
        does,
        location.x.map_or_else(none, metres),
        location.y.map_or_else(none, metres),
        state
            .battery
            .map_or_else(none, |level| format!("{:.0} %", level * 100.0)),
        robot.tasks.to_string(),
        plain(&state.drain),
        plain(&state.body_kind),
        robot.link.as_ref().map_or_else(none, link),
        state.waits.clone().unwrap_or_default(),
    ]
}

/// The state of a robot. A silent one may also have an order to halt.
pub(super) fn does(state: &RobotState) -> String {
    match state
        .halt
        .as_deref()
        .filter(|halt| !["free", state.word()].contains(halt))
    {
        Some(halt) => format!("{}, {halt}", state.word()),
        None => state.word().to_owned(),
    }
}

fn none() -> String {
    "-".to_owned()
}

pub(super) fn metres(metres: f64) -> String {
    format!("{metres:.2} m")
}

/// A cost, in the unit of the fleet's objective.
pub(super) fn points(cost: f64) -> String {
    format!("{cost:.2} points")
}

/// Seconds without an answer that are worth a word: probes go once a second.
const SILENCE: f64 = 3.0;

/// Round trip and loss of a link, or how long it has been silent.
fn link(link: &Link) -> String {
    match link.round_trip {
        _ if link.silence >= SILENCE => format!("silent for {:.0} s", link.silence),
        None => "-".to_owned(),
        Some(round_trip) if link.loss > 0.0 => {
            format!("{:.1} ms, {:.0} % lost", round_trip * 1e3, link.loss * 100.0)
        }
        Some(round_trip) => format!("{:.1} ms", round_trip * 1e3),
    }
}

/// What a bid is made of.
pub(super) fn terms(bid: &Bid) -> String {
    let part = |part: &BidPart| format!("{} ({})", part.words, plain(&part.points));
    let mut terms = Vec::from_iter(bid.parts.iter().map(part));
    // An estimate has no parts, and neither has the answer of an earlier build.
    if terms.is_empty() {
        terms.extend(
            bid.terms
                .iter()
                .map(|(name, value)| format!("{name} {}", plain(value))),
        );
    }
    terms.extend(bid.detour.map(|metres| format!("with a detour of {metres} m")));
    terms.extend(bid.queue.map(|seconds| format!("with a queue of {seconds} s")));
    terms.extend(bid.own.as_ref().map(own_term));
    terms.join(", ")
}

fn own_term(own: &OwnTerm) -> String {
    let short = |value: f64| (value * 100.0).round() / 100.0;
    let parts = [
        (own.cost > 0.0).then(|| format!("cost {}", short(own.cost))),
        (own.time > 0.0).then(|| format!("{} s more", short(own.time))),
        (own.slowness > 1.0).then(|| format!("drives {} times as long", short(own.slowness))),
    ];
    format!(
        "with its own price ({})",
        Vec::from_iter(parts.into_iter().flatten()).join("; ")
    )
}

/// Why a robot has a task, or nobody.
pub(super) fn explain(answer: &Explanation) {
    let state = &answer.state;
    outln!(
        "{} is {}, robot {}",
        state.task.id,
        state.phase,
        plain(&state.robot)
    );
    if let Some(why) = why(state) {
        outln!("because {why}");
    }
    stranded(&state.stranded);
    // All other robots decline in these words.
    let only = state
        .only_for
        .as_ref()
        .map(|robot| format!("the task is only for {robot}"));
    if let Some(only) = only.filter(|only| why(state).is_none_or(|why| !why.starts_with(only))) {
        outln!("{only}");
    }
    let declined = |list: &[Declined]| {
        let is_asked = |one: &&Declined| state.only_for.as_ref().is_none_or(|only| *only == one.robot);
        for decline in list.iter().filter(is_asked) {
            outln!("{} {}", decline.robot, decline.reason);
        }
    };
    actions(state);
    if let Some(award) = &answer.award {
        let rival = match award.second {
            Some(second) => format!("the next best price was {}", points(second)),
            None => "there was no other price".to_owned(),
        };
        outln!("{} got it for {}; {rival}\n", award.robot, points(award.cost));
        if let Some(own) = award.own.as_ref().filter(|_| award.bids.is_empty()) {
            outln!("it was planned {}", own_term(own));
        }
        let row = |bid: &Bid| vec![bid.robot.clone(), points(bid.cost), terms(bid)];
        let mut bids: Vec<&Bid> = award.bids.iter().collect();
        bids.sort_by(|a, b| a.cost.total_cmp(&b.cost));
        table(&["robot", "price", "made of"], bids.into_iter().map(row));
        declined(&award.declined);
        award
            .silent
            .iter()
            .for_each(|robot| outln!("{robot} did not answer"));
    } else if state.waits.is_none() {
        // Of a task that nobody has, the reason says enough.
        outln!(
            "no auction of it is known: it was not awarded yet, its robot chose it, or the orchestrator that led has restarted"
        );
    }
    declined(answer.unsold.as_deref().unwrap_or_default());
}
