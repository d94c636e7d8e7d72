use std::sync::atomic::Ordering;
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};

use super::args::Drain;
use super::asker::Asker;
use super::{Failure, show};
use crate::ask::Verb;
use crate::out::outln;
use crate::{answers, stop};

/// Time between two looks at what robots still have.
const LOOK: Duration = Duration::from_millis(250);

/// Takes robots out of service, or back into it.
pub(super) fn drain(asker: &Asker, drain: &Drain, json: bool) -> Result<(), Failure> {
    let question =
        json!({ "robots": drain.robots, "all": drain.all, "undo": drain.undo, "how": drain.how.name() });
    let answer = asker.ask(Verb::Drain, &question)?;
    if drain.wait && !drain.undo {
        return wait(asker, &answer, json);
    }
    show::answer(&answer, json, |answer| {
        let what = if drain.undo {
            "is back in service"
        } else {
            "goes out of service"
        };
        for robot in answers::texts(&answer["robots"]) {
            outln!("{robot} {what}");
        }
    });
    Ok(())
}

/// Waits until the robots of `answer` have nothing left. What a robot has that is gone may stay its own for ever: nobody waits
/// for that.
fn wait(asker: &Asker, answer: &Value, json: bool) -> Result<(), Failure> {
    let drained: Vec<&str> = answers::texts(&answer["robots"]).collect();
    let stop = stop::when_told(false).map_err(Failure::Input)?;
    loop {
        let status = asker.status()?;
        let left = |robot: &&Value| {
            drained.iter().any(|name| robot["robot"] == *name) && robot["tasks"].as_u64() != Some(0)
        };
        let (there, gone): (Vec<&Value>, Vec<&Value>) = answers::items(&status["robots"])
            .filter(left)
            .partition(|robot| robot["alive"] == true);
        let is_known = answers::is_ready(&status);
        if is_known && there.is_empty() && gone.is_empty() {
            show::answer(answer, json, |_| {
                outln!("{} robots have nothing left", drained.len())
            });
            return Ok(());
        }
        let why = if stop.load(Ordering::Relaxed) {
            Some("interrupted")
        } else if is_known && there.is_empty() {
            Some("the others have nothing left")
        } else if asker.is_late() {
            Some("the time is over")
        } else {
            None
        };
        if let Some(why) = why {
            return Err(Failure::NotYet(unfinished(asker, why, &there, &gone)));
        }
        thread::sleep(LOOK);
    }
}

/// What drained robots still have.
fn unfinished(asker: &Asker, why: &str, there: &[&Value], gone: &[&Value]) -> String {
    let mut text = format!("{why}; not all robots are drained:");
    for robot in there {
        text += &format!(
            "\n{} still has {} tasks, and goes on",
            show::plain(&robot["robot"]),
            robot["tasks"]
        );
    }
    if gone.is_empty() {
        return text;
    }
    // Without this list the names of the robots are still worth telling.
    let tasks = asker
        .tasks(&["held".to_owned(), "running".to_owned()])
        .unwrap_or_default();
    for robot in gone {
        let of_robot = tasks.iter().filter(|task| task["robot"] == robot["robot"]);
        let names: Vec<String> = of_robot.map(|task| show::plain(&task["id"])).collect();
        text += &format!(
            "\n{} is gone, and still has {}",
            show::plain(&robot["robot"]),
            match names.is_empty() {
                true => format!("{} tasks", robot["tasks"]),
                false => names.join(", "),
            }
        );
    }
    text + "\nstart the robots that are gone, or give what they have to others: fleetctl reopen TASK"
}
