//! `list` with the loads that are stranded, and `clear`.

use std::cell::{Cell, RefCell};

use fleet_site::protocol::Clear;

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

pub(super) fn clear(asker: &Asker, robot: &str, task: Option<&str>, json: bool) -> Result<(), Failure> {
    let answer = asker.ask(&Clear::new(robot.to_owned(), task.map(str::to_owned)))?;
    show::answer(&answer, json, |answer| {
        for load in &answer.cleared {
            let task = load.task.as_deref().unwrap_or("finished tasks");
            outln!("the load of {task} is off {}", load.robot);
        }
    });
    if answer.cleared.is_empty() {
        let of_task = task.map_or_else(String::new, |task| format!(" of {task}"));
        let message =
            format!("{robot} has no stranded load{of_task}: `fleetctl list` names those that there are");
        return Err(Failure::Refused(message));
    }
    Ok(())
}
