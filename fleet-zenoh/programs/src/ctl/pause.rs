//! `pause`, `resume` and `halt`, and `reopen`.

use std::collections::{BTreeMap, BTreeSet};
use std::thread;
use std::time::Duration;

use fleet_site::protocol::{self, Paused, Question, Received, Reopen, Verb};
use serde::{Deserialize, Serialize};

use super::args::{Group, HaltArgs, Pause, ResumeArgs};
use super::asker::Asker;
use super::{Failure, show};
use crate::out::{self, outln};

/// Time between two looks at whether robots have confirmed.
const LOOK: Duration = Duration::from_millis(50);
/// A robot that was silent for this many seconds is not waited for.
const SILENT: f64 = 2.0;

/// Asks for the status, and reads only what confirms a halt. So a value of a later build elsewhere in it does no harm.
#[derive(Serialize)]
struct GetHalts {}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Halts {
    leads: bool,
    robots: Vec<RobotHalt>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct RobotHalt {
    robot: String,
    halt: Option<String>,
    heard: Option<f64>,
}

impl Question for GetHalts {
    type Answer = Halts;

    fn verb(&self) -> Verb {
        Verb::Status
    }

    fn is_best(answer: &Halts) -> bool {
        answer.leads
    }
}

/// Lets others have tasks that wait for their lost robot.
pub(super) fn reopen(asker: &Asker, tasks: &[String], json: bool) -> Result<(), Failure> {
    let answer = asker.ask(&Reopen::new(tasks.to_vec()))?;
    show::answer(&answer, json, |answer| {
        for task in &answer.reopened {
            outln!("{task} goes to another robot, when the lease of its robot is over");
        }
    });
    for load in &answer.stranded {
        let (robot, task) = (&load.robot, load.task.as_deref().unwrap_or_default());
        out::remark(format_args!(
            "warning: {load}. The next robot starts at the first stop. Take the load back there, \
             and run `fleetctl clear {robot} {task}`. Until then, `fleetctl pause {task}` lets the task wait"
        ));
    }
    show::refusals(&answer.refused)
}

/// Lets tasks and robots rest.
pub(super) fn pause(asker: &Asker, pause: &Pause, json: bool) -> Result<(), Failure> {
    order(asker, &tasks_and_robots(pause), json)
}

/// Lets tasks and robots go on, and ends halts.
pub(super) fn resume(asker: &Asker, resume: &ResumeArgs, json: bool) -> Result<(), Failure> {
    let mut question = tasks_and_robots(&resume.whom);
    (question.halts, question.resumes) = (resume.halts.clone(), true);
    order(asker, &question, json)
}

/// Lets robots stand still.
pub(super) fn halt(asker: &Asker, halt: &HaltArgs, json: bool) -> Result<(), Failure> {
    let mut question = robots(&halt.whom.robots, &halt.whom.group);
    (question.why, question.locked) = (halt.why.clone(), halt.lock);
    order(asker, &question, json)
}

fn tasks_and_robots(whom: &Pause) -> protocol::Pause {
    let mut question = protocol::Pause::from(robots(&whom.robots, &whom.group));
    question.tasks = listed(&whom.tasks);
    question
}

fn robots(names: &[String], group: &Group) -> protocol::Halt {
    let mut order = protocol::Halt::default();
    (order.robots, order.abilities) = (listed(names), group.abilities.clone());
    (order.region, order.all) = (group.region.map(|region| region.0), group.all);
    order
}

/// A list, or nothing if it is empty.
fn listed(names: &[String]) -> Option<Vec<String>> {
    (!names.is_empty()).then(|| names.to_vec())
}

fn order(asker: &Asker, question: &impl Question<Answer = Paused>, json: bool) -> Result<(), Failure> {
    let answers = asker.all(question)?;
    let (verb, mut answer) = (question.verb(), merged(&answers));
    let robots = answer.robots.clone();
    let wanted = if verb == Verb::Resume { "free" } else { "halted" };
    if asker.is_repeated(&answers) {
        check_not_replaced(asker, &robots, verb)?;
    }
    let unsure = confirmed(asker, &robots, wanted);
    answer.unconfirmed = Some(unsure.iter().map(|(robot, _)| robot.clone()).collect());
    show::answer(&answer, json, |answer| {
        let what = match verb {
            Verb::Resume => ("goes on", "may move again"),
            _ => ("is paused", "stands still"),
        };
        for task in &answer.tasks {
            outln!("{task} {}", what.0);
        }
        let sure = |robot: &&String| unsure.iter().all(|(other, _)| other != *robot);
        for robot in robots.iter().filter(sure) {
            outln!("{robot} {}", what.1);
        }
    });
    show::lack_of_majority(answer.lacks_majority);
    show::refusals(&answer.refused)?;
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

/// Fails if a later order has replaced the repeated one for one of the `robots`. To wait for that robot would be in vain.
fn check_not_replaced(asker: &Asker, robots: &[String], verb: Verb) -> Result<(), Failure> {
    let status = asker.ask(&GetHalts {})?;
    let is_replaced = |robot: &&RobotHalt| {
        let is_halted = matches!(robot.halt.as_deref(), Some("halting" | "halted"));
        robots.contains(&robot.robot) && is_halted == (verb == Verb::Resume)
    };
    let replaced = status.robots.iter().filter(is_replaced);
    let names = Vec::from_iter(replaced.map(|robot| robot.robot.as_str()));
    match names.is_empty() {
        true => Ok(()),
        false => Err(Failure::Refused(format!(
            "a later order has replaced this one for {}. To give it anew, take another id",
            names.join(", ")
        ))),
    }
}

/// What the orchestrators did together. Each knows the tasks and robots that it has heard of, which may not be all.
fn merged(answers: &[Received<Paused>]) -> Paused {
    let tasks: BTreeSet<_> = answers.iter().flat_map(|answer| &answer.tasks).collect();
    let robots: BTreeSet<_> = answers.iter().flat_map(|answer| &answer.robots).collect();
    let refused = answers
        .iter()
        .flat_map(|answer| &answer.refused)
        .filter(|task| !tasks.contains(&task.id));
    let refused: BTreeMap<_, _> = refused.map(|task| (&task.id, task)).collect();
    let mut merged = Paused::default();
    merged.how = answers
        .first()
        .map(|answer| answer.how.clone())
        .unwrap_or_default();
    merged.lacks_majority = answers.iter().all(|answer| answer.lacks_majority);
    merged.tasks = tasks.into_iter().cloned().collect();
    merged.robots = robots.into_iter().cloned().collect();
    merged.refused = refused.into_values().cloned().collect();
    merged
}

/// Waits until robots have confirmed an order; those that have not, and why that may be.
fn confirmed(asker: &Asker, robots: &[String], wanted: &str) -> Vec<(String, String)> {
    let begun = std::time::Instant::now();
    loop {
        if robots.is_empty() {
            return Vec::new();
        }
        let Ok(status) = asker.ask(&GetHalts {}) else {
            let unsure = |robot: &String| {
                let why = "the orchestrators took the order, and do not answer any more".to_owned();
                (robot.clone(), why)
            };
            return robots.iter().map(unsure).collect();
        };
        let state = |name: &String| status.robots.iter().find(|robot| robot.robot == *name);
        let mut unsure = Vec::new();
        let mut awaited = false;
        for name in robots {
            let robot = state(name);
            if robot.is_some_and(|robot| robot.halt.as_deref() == Some(wanted)) {
                continue;
            }
            let silence = robot.and_then(|robot| robot.heard);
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
