//! `pause`, `resume` and `halt`, and `reopen`.

use std::collections::{BTreeMap, BTreeSet};
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};

use super::args::{Group, Halt, Pause};
use super::asker::Asker;
use super::{Failure, nothing_refused, refusals, show};
use crate::answers;
use crate::ask::Verb;
use crate::out::outln;

/// Time between two looks at whether robots have confirmed.
const LOOK: Duration = Duration::from_millis(50);
/// A robot that was silent for so many seconds is not waited for.
const SILENT: f64 = 2.0;

/// Lets others have tasks that wait for their lost robot.
pub(super) fn reopen(asker: &Asker, tasks: &[String], json: bool) -> Result<(), Failure> {
    let answer = asker.seek(Verb::Reopen, &json!({ "tasks": tasks }), nothing_refused)?;
    show::answer(&answer, json, |answer| {
        for task in answers::texts(&answer["reopened"]) {
            outln!("{task} goes to another robot, when the lease of its robot is over");
        }
    });
    refusals(&answer)
}

/// Lets tasks and robots rest, or go on.
pub(super) fn pause(asker: &Asker, verb: Verb, pause: &Pause, json: bool) -> Result<(), Failure> {
    let mut question = group(&pause.group);
    question["robots"] = listed(&pause.robots);
    question["tasks"] = listed(&pause.tasks);
    order(asker, verb, &question, json)
}

/// Lets robots stand still.
pub(super) fn halt(asker: &Asker, halt: &Halt, json: bool) -> Result<(), Failure> {
    let mut question = group(&halt.group);
    question["robots"] = listed(&halt.robots);
    order(asker, Verb::Halt, &question, json)
}

fn group(group: &Group) -> Value {
    let region = group.region.map(|region| json!(region.0));
    json!({ "abilities": group.abilities, "region": region, "all": group.all })
}

/// A list, or nothing if it is empty.
fn listed(names: &[String]) -> Value {
    match names.is_empty() {
        true => Value::Null,
        false => json!(names),
    }
}

fn order(asker: &Asker, verb: Verb, question: &Value, json: bool) -> Result<(), Failure> {
    let mut answer = merged(&asker.all(verb, question)?);
    let robots: Vec<String> = answers::texts(&answer["robots"]).map(str::to_owned).collect();
    let wanted = if verb == Verb::Resume { "free" } else { "halted" };
    let unsure = confirmed(asker, &robots, wanted);
    answer["unconfirmed"] = unsure.iter().map(|(robot, _)| robot.as_str()).collect();
    show::answer(&answer, json, |answer| {
        let what = match verb {
            Verb::Resume => ("goes on", "may move again"),
            _ => ("is paused", "stands still"),
        };
        for task in answers::texts(&answer["tasks"]) {
            outln!("{task} {}", what.0);
        }
        let sure = |robot: &&String| unsure.iter().all(|(other, _)| other != *robot);
        for robot in robots.iter().filter(sure) {
            outln!("{robot} {}", what.1);
        }
    });
    refusals(&answer)?;
    if unsure.is_empty() {
        return Ok(());
    }
    let lines: Vec<String> = unsure
        .iter()
        .map(|(robot, why)| format!("{robot}: {why}"))
        .collect();
    Err(Failure::NotYet(format!(
        "{} of {} robots have not confirmed. They are told again until they do\n{}",
        unsure.len(),
        robots.len(),
        lines.join("\n")
    )))
}

/// What the orchestrators did together. Each knows the tasks and robots that it has heard of, which may not be all.
fn merged(answers: &[Value]) -> Value {
    let all = |field: &str| -> BTreeSet<&str> {
        let lists = answers.iter().map(|answer| &answer[field]);
        lists.flat_map(answers::texts).collect()
    };
    let (tasks, robots) = (all("tasks"), all("robots"));
    let refused = answers
        .iter()
        .flat_map(|answer| answers::items(&answer["refused"]));
    let refused = refused.filter_map(|refusal| Some((refusal["id"].as_str()?, refusal)));
    let refused: BTreeMap<&str, &Value> = refused.filter(|(id, _)| !tasks.contains(id)).collect();
    let how = answers.first().map(|answer| &answer["how"]);
    json!({ "tasks": tasks, "robots": robots, "refused": refused.values().collect::<Vec<_>>(), "how": how })
}

/// Waits until robots have confirmed an order; those that have not, and why that may be.
fn confirmed(asker: &Asker, robots: &[String], wanted: &str) -> Vec<(String, String)> {
    let begun = std::time::Instant::now();
    loop {
        if robots.is_empty() {
            return Vec::new();
        }
        let Ok(status) = asker.status() else {
            let unsure = |robot: &String| {
                let why = "the orchestrators took the order, and do not answer any more".to_owned();
                (robot.clone(), why)
            };
            return robots.iter().map(unsure).collect();
        };
        let state = |name: &String| answers::items(&status["robots"]).find(|robot| robot["robot"] == *name);
        let mut unsure = Vec::new();
        let mut awaited = false;
        for name in robots {
            let robot = state(name);
            if robot.is_some_and(|robot| robot["halt"] == *wanted) {
                continue;
            }
            let silence = robot.and_then(|robot| robot["heard"].as_f64());
            let why = match silence {
                None => "has never reported".to_owned(),
                Some(silence) if silence >= SILENT => {
                    format!("out of reach, last heard {silence:.0} s ago")
                }
                Some(_) => {
                    awaited = true;
                    "is there, and has not confirmed: an older program does not know this order".to_owned()
                }
            };
            unsure.push((name.clone(), why));
        }
        if !awaited || asker.is_late() || begun.elapsed() >= asker.client().within {
            return unsure;
        }
        thread::sleep(LOOK);
    }
}
