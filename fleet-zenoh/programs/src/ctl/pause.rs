//! `pause`, `resume` and `halt`, and `reopen`.

use std::collections::{BTreeMap, BTreeSet};
use std::thread;
use std::time::{Duration, Instant};

use fleet_site::protocol::{self, Explain, HaltRecord, Paused, Question, Received, Reopen};

use super::args::{Group, HaltArgs, Pause, ResumeArgs};
use super::asker::Asker;
use super::halts::{self, GET_HALTS, Halts};
use super::{Failure, show};
use crate::names;
use crate::out::{self, outln};

/// Time between two looks at whether robots have confirmed.
const LOOK: Duration = Duration::from_millis(50);
/// How long the reports of bodies are waited for once all robots have confirmed. They can come in a later frame.
const REPORT: Duration = Duration::from_millis(500);

/// Lets others have tasks that wait for their lost robot.
pub(super) fn reopen(asker: &Asker, tasks: &[String], json: bool) -> Result<(), Failure> {
    let answer = asker.ask(&Reopen::new(tasks.to_vec()))?;
    show::answer(&answer, json, |answer| {
        for task in &answer.reopened {
            outln!("{task} is open to all robots again, when the lease of its robot is over");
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
    stop(asker, &tasks_and_robots(pause), json)
}

/// Lets tasks and robots go on, and ends halts.
pub(super) fn resume(asker: &Asker, resume: &ResumeArgs, json: bool) -> Result<(), Failure> {
    let whom = with_robots_among_tasks(asker, &resume.whom)?;
    let mut question = tasks_and_robots(&whom);
    (question.halts, question.resumes) = (resume.halts.clone(), true);
    let answers = asker.all(&question).map_err(|failure| match failure {
        // Without robots the order is refused, and that does not tell of a lock.
        Failure::Refused(why) if question.all => {
            let mut locks = asker
                .ask(&GET_HALTS)
                .map(Received::into_inner)
                .unwrap_or_default()
                .halts;
            locks.retain(|halt| halt.locked);
            Failure::Refused(match check_not_held(&locks, &[], true) {
                Ok(()) => why,
                Err(held) => format!("{why}\n{held}"),
            })
        }
        failure => failure,
    })?;
    let mut answer = merged(&answers);
    // The other robots are only those of a named halt. Nobody has asked that they move.
    let named = Vec::from_iter(
        whom.robots
            .iter()
            .filter_map(|name| names::id(name).ok())
            .map(names::name),
    );
    let mut wanted = answer.robots.clone();
    wanted.retain(|robot| question.has_group() || named.contains(robot));
    if asker.is_repeated(&answers) {
        check_not_halted_again(asker, &wanted)?;
    }
    let status = until_resumed(asker, &mut answer);
    let is_held = |robot: &String| answer.remaining.iter().any(|halt| halt.covers(robot));
    let free = Vec::from_iter(answer.robots.iter().filter(|robot| !is_held(robot)).cloned());
    let unsure = unconfirmed(status.as_ref(), &free, true);
    answer.unconfirmed = Some(unsure.keys().cloned().collect());
    show::answer(&answer, json, |answer| {
        answer.tasks.iter().for_each(|task| outln!("{task} goes on"));
        show_ends(answer, status.as_ref(), !resume.halts.is_empty());
        for robot in free.iter().filter(|robot| !unsure.contains_key(*robot)) {
            outln!("{robot} may move again");
        }
    });
    match (
        check_not_held(&answer.remaining, &wanted, question.all),
        verdict(&answer, &unsure),
    ) {
        (Err(held), Err(other)) => Err(Failure::Refused(format!("{held}\n{other}"))),
        (held, other) => held.and(other),
    }
}

/// Takes a name for a robot's if no task has it, so that `resume amr-1` undoes `halt amr-1`.
fn with_robots_among_tasks(asker: &Asker, whom: &Pause) -> Result<Pause, Failure> {
    let mut whom = whom.clone();
    if whom.tasks.is_empty() {
        return Ok(whom);
    }
    let status = asker.ask(&GET_HALTS)?;
    let is_robot = |name: &String| {
        let name = names::id(name).map(names::name);
        name.is_ok_and(|name| status.robot(&name).is_some())
    };
    // A resumed robot may move, so any other failure leaves the name with the tasks.
    let is_no_task = |name: &String| matches!(asker.ask(&Explain::new(name)), Err(Failure::Refused(why)) if why.contains("there is no task"));
    let robots = whom
        .tasks
        .extract_if(.., |name| is_robot(name) && is_no_task(name));
    whom.robots.extend(robots);
    Ok(whom)
}

/// Lets robots stand still.
pub(super) fn halt(asker: &Asker, halt: &HaltArgs, json: bool) -> Result<(), Failure> {
    let mut question = robots(&halt.whom.robots, &halt.whom.group);
    (question.why, question.locked) = (halt.why.clone(), halt.lock);
    if halt
        .whom
        .robots
        .iter()
        .any(|name| name.eq_ignore_ascii_case("all"))
    {
        out::remark(format_args!(
            "warning: this halts only a robot that is called all. To halt the site, run fleetctl halt --all"
        ));
    }
    stop(asker, &question, json)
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

/// Gives an order that pauses or halts.
fn stop(asker: &Asker, question: &impl Question<Answer = Paused>, json: bool) -> Result<(), Failure> {
    let answers = asker.all(question)?;
    let mut answer = merged(&answers);
    if let Some(halt) = answer.halt.as_ref().filter(|_| asker.has_order_id()) {
        check_in_force(asker, halt, &answer.robots)?;
    }
    if asker.is_repeated(&answers) {
        check_not_resumed(asker, &answer)?;
    }
    let plain = answer
        .halt
        .take_if(|halt| halts::is_plain(halt) && !asker.has_order_id());
    let text = |halt: &HaltRecord| format!("{}\n{}", halts::describe(halt), halts::how_to_end(&halt.name));
    if let Some(halt) = answer.halt.as_ref().filter(|_| !json) {
        outln!("{}", text(halt));
    }
    let status = until_halted(asker, &mut answer);
    let state = |name: &String| status.as_ref()?.robot(name);
    // If no robot is known, the error says all: most likely a name is misspelt.
    if let Some(halt) = plain.filter(|halt| halt.robots.iter().any(|robot| state(robot).is_some())) {
        out::remark(text(&halt));
    }
    let unsure = unconfirmed(status.as_ref(), &answer.robots, false);
    let sure = Vec::from_iter(
        answer
            .robots
            .iter()
            .filter_map(state)
            .filter(|robot| robot.is("halted")),
    );
    let unreported = sure.iter().filter(|robot| !robot.stands_still);
    answer.unreported = unreported.map(|robot| robot.robot.clone()).collect();
    answer.unconfirmed = Some(unsure.keys().cloned().collect());
    show::answer(&answer, json, |answer| {
        answer.tasks.iter().for_each(|task| outln!("{task} is paused"));
        for robot in sure {
            match robot.stands_still {
                true => outln!("{} stands still", robot.robot),
                false => outln!("{} {}", robot.robot, halts::UNREPORTED),
            }
        }
    });
    verdict(&answer, &unsure)
}

/// Says whose halts a resume has ended, and which remain.
fn show_ends(answer: &Paused, status: Option<&Halts>, is_by_name: bool) {
    let for_robots = |fits: &dyn Fn(&String) -> bool| {
        let robots = Vec::from_iter(answer.robots.iter().filter(|robot| fits(robot)).cloned());
        listed(&robots).map_or_else(String::new, |robots| format!(" for {}", robots.join(", ")))
    };
    let are_plain = !is_by_name && answer.ended.iter().all(halts::is_plain);
    for halt in &answer.ended {
        let rest = status.and_then(|status| status.halt(&halt.name));
        let whom = for_robots(&|robot| rest.is_some_and(|rest| rest.resumed.contains(robot)));
        halts::say(&format!("ended{whom}: {}", halts::describe(halt)), are_plain);
    }
    for halt in &answer.remaining {
        let whom = for_robots(&|robot| halt.covers(robot));
        outln!("remains{whom}: {}", halts::describe(halt));
    }
}

/// Fails if tasks were refused, or robots have not confirmed.
fn verdict(answer: &Paused, unsure: &BTreeMap<String, String>) -> Result<(), Failure> {
    show::lack_of_majority(answer.lacks_majority);
    show::refusals(&answer.refused)?;
    if unsure.is_empty() {
        return Ok(());
    }
    let lines = Vec::from_iter(unsure.iter().map(|(robot, why)| format!("{robot}: {why}")));
    Err(Failure::NotYet(format!(
        "{} of {} robots have not confirmed. They are told again until they do\n{}",
        unsure.len(),
        answer.robots.len(),
        lines.join("\n")
    )))
}

/// Fails if a halt remains for one of the `robots`, or for the site although `all` should go on.
fn check_not_held(remaining: &[HaltRecord], robots: &[String], all: bool) -> Result<(), Failure> {
    let line = |halt: &HaltRecord| {
        let held = Vec::from_iter(robots.iter().filter(|robot| halt.covers(robot)).cloned());
        let who = match &held[..] {
            [] => (all && halt.all).then(|| "the site stays".to_owned())?,
            [robot] => format!("{robot} stays"),
            _ => format!("{} stay", held.join(", ")),
        };
        let why = if halt.locked {
            "is locked"
        } else {
            "came after this order"
        };
        Some(format!(
            "{who} halted, because {} {why}; {}",
            halt.name,
            halts::how_to_end(&halt.name)
        ))
    };
    let lines = Vec::from_iter(remaining.iter().filter_map(line));
    match lines.is_empty() {
        true => Ok(()),
        false => Err(Failure::Refused(lines.join("\n"))),
    }
}

/// Fails if people have ended the halt that an id stands for. All are asked, because the leader may not have it yet.
fn check_in_force(asker: &Asker, halt: &HaltRecord, robots: &[String]) -> Result<(), Failure> {
    let statuses = asker.all(&GET_HALTS)?;
    let known = Vec::from_iter(statuses.iter().filter_map(|status| status.halt(&halt.name)));
    match (known.is_empty(), robots.is_empty()) {
        (true, true) => replaced(["the site"]),
        (true, false) => replaced(robots.iter().map(String::as_str)),
        (false, _) => replaced(known.iter().flat_map(|halt| &halt.resumed).map(String::as_str)),
    }
}

/// Fails if a robot of a repeated halt is not halted. To wait for it would be in vain.
fn check_not_resumed(asker: &Asker, answer: &Paused) -> Result<(), Failure> {
    // The orchestrators forget a halt some time after its end.
    if answer.how == "halt" && answer.halt.is_none() && answer.robots.is_empty() {
        return replaced(["the site"]);
    }
    let status = asker.ask(&GET_HALTS)?;
    let robots = answer.robots.iter().map(String::as_str);
    replaced(robots.filter(|name| status.robot(name).is_some_and(|robot| !robot.is_covered())))
}

/// Fails if one of the `robots` of a repeated resume has a later halt. A locked one may be older, and is named elsewhere.
fn check_not_halted_again(asker: &Asker, robots: &[String]) -> Result<(), Failure> {
    let status = asker.ask(&GET_HALTS)?;
    let is_halted = |name: &&str| status.halts.iter().any(|halt| !halt.locked && halt.covers(name));
    replaced(robots.iter().map(String::as_str).filter(is_halted))
}

/// Fails unless `names` is empty.
fn replaced<'a>(names: impl IntoIterator<Item = &'a str>) -> Result<(), Failure> {
    let names = Vec::from_iter(BTreeSet::from_iter(names));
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
    merged.halt = answers.iter().find_map(|answer| answer.halt.clone());
    for answer in answers {
        add_new(&mut merged.ended, &answer.ended);
        add_new(&mut merged.remaining, &answer.remaining);
    }
    merged
}

fn add_new(known: &mut Vec<HaltRecord>, halts: &[HaltRecord]) {
    for halt in halts {
        if known.iter().all(|other| other.name != halt.name) {
            known.push(halt.clone());
        }
    }
}

/// Waits until the robots in reach have confirmed a halt. Adds the further robots that a halt of the site covers.
fn until_halted(asker: &Asker, answer: &mut Paused) -> Option<Halts> {
    let is_of_site = answer.halt.as_ref().is_some_and(|halt| halt.all);
    if answer.robots.is_empty() && !is_of_site {
        return None;
    }
    let mut confirmed = None;
    look_until(asker, |status| {
        if is_of_site {
            answer
                .robots
                .extend(status.robots.iter().map(|robot| robot.robot.clone()));
            answer.robots.sort();
            answer.robots.dedup();
        }
        let robots = answer.robots.iter().filter_map(|name| status.robot(name));
        let mut awaited = robots.filter(|robot| robot.is_in_reach());
        awaited.clone().all(|robot| robot.is("halted"))
            && (awaited.all(|robot| robot.stands_still)
                || confirmed.get_or_insert_with(Instant::now).elapsed() >= REPORT)
    })
}

/// Waits until each robot in reach is free, or has another halt. Brings the remaining halts up to date.
fn until_resumed(asker: &Asker, answer: &mut Paused) -> Option<Halts> {
    if answer.robots.is_empty() && answer.ended.is_empty() {
        return None;
    }
    look_until(asker, |status| {
        let remains = |halt: &&HaltRecord| {
            let covers = answer.robots.iter().any(|robot| halt.covers(robot));
            (covers || (halt.all && answer.robots.is_empty()))
                && answer.ended.iter().all(|ended| ended.name != halt.name)
        };
        // An orchestrator that has missed the end of a halt still lists it in its answer.
        answer.remaining = status.halts.iter().filter(remains).cloned().collect();
        let mut robots = answer.robots.iter().filter_map(|name| status.robot(name));
        robots.all(|robot| {
            robot.is("free")
                || !robot.is_in_reach()
                || answer.remaining.iter().any(|halt| halt.covers(&robot.robot))
        })
    })
}

/// Reads the status until it `is_final` or the time is over. `None` if nobody has answered.
fn look_until(asker: &Asker, mut is_final: impl FnMut(&Halts) -> bool) -> Option<Halts> {
    let begun = Instant::now();
    loop {
        let status = asker.ask(&GET_HALTS).ok()?.into_inner();
        if is_final(&status) || asker.is_late() || begun.elapsed() >= asker.client().within {
            return Some(status);
        }
        thread::sleep(LOOK);
    }
}

/// The `robots` that have not confirmed an order, and why.
fn unconfirmed(status: Option<&Halts>, robots: &[String], resumes: bool) -> BTreeMap<String, String> {
    let why = |name: &String| match status.map(|status| status.robot(name)) {
        None => Some("the orchestrators took the order, and do not answer any more".to_owned()),
        Some(None) => Some(status?.why_unknown(name)),
        Some(Some(robot)) if robot.is(if resumes { "free" } else { "halted" }) => None,
        Some(Some(robot)) => status?
            .disk_failure()
            .or_else(|| Some(robot.why_unconfirmed(resumes))),
    };
    robots
        .iter()
        .filter_map(|name| Some((name.clone(), why(name)?)))
        .collect()
}
