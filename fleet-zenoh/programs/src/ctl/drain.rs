use std::sync::atomic::Ordering;
use std::thread;
use std::time::Duration;

use fleet_site::protocol::{self, Drained, Received, RobotStatus};

use super::args::{Drain, How};
use super::asker::Asker;
use super::{Failure, show};
use crate::out::outln;
use crate::stop;

/// Time between two looks at what robots still have.
const LOOK: Duration = Duration::from_millis(250);

/// Takes robots out of service, or back into it.
pub(super) fn drain(asker: &Asker, drain: &Drain, json: bool) -> Result<(), Failure> {
    let mut order = protocol::Drain::default();
    (order.robots, order.all, order.undo) = (drain.robots.clone(), drain.all, drain.undo);
    order.how = Some(match drain.how {
        How::Finish => fleet_core::Drain::Finish,
        How::Reassign => fleet_core::Drain::Reassign,
        How::Cancel => fleet_core::Drain::Cancel,
    });
    let answer = asker.ask(&order)?;
    show::lack_of_majority(answer.lacks_majority);
    if drain.wait && !drain.undo {
        return wait(asker, &answer, json);
    }
    show::answer(&answer, json, |answer| {
        let what = if drain.undo {
            "is back in service"
        } else {
            "goes out of service"
        };
        for robot in &answer.robots {
            outln!("{robot} {what}");
        }
    });
    Ok(())
}

/// Waits until the robots of `answer` have nothing left. What a robot has that is gone may stay its own for ever: nobody waits
/// for that.
fn wait(asker: &Asker, answer: &Received<Drained>, json: bool) -> Result<(), Failure> {
    let drained = &answer.robots;
    let stop = stop::when_told(false).map_err(Failure::Input)?;
    loop {
        let status = asker.status()?;
        let has_tasks = |robot: &&RobotStatus| drained.contains(&robot.robot) && robot.tasks != 0;
        let (there, gone): (Vec<_>, Vec<_>) = status
            .robots
            .iter()
            .filter(has_tasks)
            .partition(|robot| robot.state.alive);
        let is_known = status.is_ready();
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
fn unfinished(asker: &Asker, why: &str, there: &[&RobotStatus], gone: &[&RobotStatus]) -> String {
    let mut text = format!("{why}; not all robots are drained:");
    for robot in there {
        text += &format!("\n{} still has {} tasks, and goes on", robot.robot, robot.tasks);
    }
    if gone.is_empty() {
        return text;
    }
    // Without this list the names of the robots are still worth telling.
    let tasks = asker
        .tasks(&["held".to_owned(), "running".to_owned()])
        .unwrap_or_default();
    for robot in gone {
        let of_robot = tasks
            .iter()
            .filter(|task| task.robot.as_ref() == Some(&robot.robot));
        let names: Vec<&str> = of_robot.map(|state| state.task.id.as_str()).collect();
        text += &format!(
            "\n{} is silent, and still has {}",
            robot.robot,
            match names.is_empty() {
                true => format!("{} tasks", robot.tasks),
                false => names.join(", "),
            }
        );
    }
    text + "\nstart the robots that are silent, or give what they have to others: fleetctl reopen TASK"
}
