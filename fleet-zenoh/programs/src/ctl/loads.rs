//! `list` with the loads that are stranded, `clear` and `unload`.

use std::cell::{Cell, RefCell};

use fleet_site::protocol::{Clear, Label, Unload};

use super::asker::{self, Asker};
use super::{Failure, show};
use crate::out::{outln, remark};

pub(super) fn list(asker: &Asker, phases: &[String], json: bool) -> Result<(), Failure> {
    let (stranded, is_of_leader) = (RefCell::default(), Cell::new(false));
    let tasks = asker::pages(phases, |question| {
        let page = asker.ask(question)?;
        stranded.replace(page.stranded.clone());
        is_of_leader.set(page.leads);
        Ok(page)
    })?;
    show::tasks(&tasks, json)?;
    if json {
        return Ok(());
    }
    show::stranded(&stranded.take());
    // An orchestrator that is kept out lists what it has, and blames the others for the missing majority.
    if !is_of_leader.get()
        && let Some(why) = asker.status().ok().and_then(|status| status.kept_out)
    {
        remark(format_args!("warning: this list may be out of date: {why}"));
    }
    Ok(())
}

pub(super) fn clear(
    asker: &Asker,
    robot: &str,
    task: Option<&str>,
    delivered: bool,
    json: bool,
) -> Result<(), Failure> {
    let mut order = Clear::new(robot.to_owned(), task.map(str::to_owned));
    order.delivered = delivered;
    let answer = asker.ask(&order)?;
    show::answer(&answer, json, |answer| {
        for load in &answer.cleared {
            let task = load.task.as_deref().unwrap_or("finished tasks");
            outln!("the load of {task} is off {}", load.robot);
        }
        if let Some(task) = task.filter(|_| delivered) {
            outln!("the load of {task} is delivered");
        }
    });
    if answer.cleared.is_empty() && !delivered {
        let of_task = task.map_or_else(String::new, |task| format!(" of {task}"));
        let message =
            format!("{robot} has no stranded load{of_task}: `fleetctl list` names those that there are");
        return Err(Failure::Refused(message));
    }
    Ok(())
}

/// Which load, and where to.
#[derive(clap::Args, Clone)]
pub(crate) struct UnloadArgs {
    /// The robot
    robot: String,
    /// The task of the load; needed only if the robot has several
    task: Option<String>,
    /// The name of a place, or a point in metres
    #[arg(long, value_name = "PLACE|X,Y", allow_hyphen_values = true)]
    to: String,
    /// The level of that point, if the map has levels
    #[arg(long, value_name = "NAME")]
    level: Option<String>,
    /// What the robot does there; by default what its task would have done to put the load down
    #[arg(long, value_name = "NAME")]
    action: Option<String>,
}

pub(super) fn unload(asker: &Asker, args: &UnloadArgs, json: bool) -> Result<(), Failure> {
    let mut order = Unload::new(args.robot.clone(), args.task.clone());
    let point = args.to.split_once(',');
    match point.and_then(|(x, y)| x.trim().parse().ok().zip(y.trim().parse().ok())) {
        Some((x, y)) => (order.x, order.y) = (Some(x), Some(y)),
        None => order.site = Some(Label::Name(args.to.clone())),
    }
    (order.level, order.action) = (args.level.clone().map(Label::Name), args.action.clone());
    show::ask(asker, &order, json, |answer| {
        let of = answer.load.task.as_deref().unwrap_or("finished tasks");
        outln!("the task {} takes the load of {of} to {}", answer.task, args.to);
    })
}
