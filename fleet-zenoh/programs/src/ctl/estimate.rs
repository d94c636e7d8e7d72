//! `fleetctl estimate`: which robot would do a task, and when it would end.

use std::path::Path;

use fleet_core::TaskId;
use fleet_files::moment::Calendar;
use fleet_site::protocol::{Estimate, EstimatedBid, GetEstimate, to_json};
use serde_json::Value;

use super::args::{CommandLine, Submit};
use super::asker::Asker;
use super::{Failure, show, submit};
use crate::names;
use crate::out::outln;
use crate::tasks::Format;

/// The most tasks of one file. All able robots are asked about each, one task after the other.
const MOST: usize = 100;

pub(super) fn run(file: &Path, format: Option<Format>, args: &CommandLine) -> Result<(), Failure> {
    let reading = Submit {
        file: file.into(),
        format,
        dry_run: false,
        keep_going: false,
        // Tasks without an id get small numbers, which no name has, and no advice on how to submit them again.
        retry: Some(TaskId::from_u128(1)),
    };
    let (tasks, places, calendar) = submit::read_on_site(&reading, args)?;
    if tasks.len() > MOST {
        let (name, count) = (file.display(), tasks.len());
        return Err(Failure::Input(format!(
            "{name}: has {count} tasks, and an estimate takes up to {MOST}: split it"
        )));
    }
    let (asker, mut answers) = (Asker::open(args)?, Vec::new());
    for (k, task) in tasks.iter().enumerate() {
        let mut written = places.json(task);
        written
            .as_object_mut()
            .into_iter()
            .for_each(names::json::spell_out);
        let name = match task.id().uuid().as_u128() <= u128::from(u32::MAX) {
            true => format!("task {}", k + 1),
            false => names::task(task.id()),
        };
        let answer = match asker.ask(&GetEstimate::new(written)) {
            Err(Failure::Refused(why)) => return Err(Failure::Refused(format!("{name}: {why}"))),
            answer => answer?.into_inner(),
        };
        if args.json {
            let mut json = to_json(&answer);
            json["task"] = name.into();
            answers.push(json);
        } else {
            outln!(
                "{}{name}: {}",
                if k > 0 { "\n" } else { "" },
                verdict(&answer, &calendar)
            );
            details(&answer);
        }
    }
    if args.json {
        show::as_json(&Value::from(answers));
    }
    Ok(())
}

fn verdict(answer: &Estimate, calendar: &Calendar) -> String {
    let Some((robot, end)) = answer.robot.as_ref().zip(answer.end) else {
        return "no robot can take it now".to_owned();
    };
    let when = calendar.show(end.round() as i64 * 1_000_000);
    let later = match answer.waiting {
        0 => String::new(),
        1 => ", or later: 1 task that is as urgent has no robot yet".to_owned(),
        tasks => format!(", or later: {tasks} tasks that are as urgent have no robot yet"),
    };
    format!(
        "{robot} would finish it in {}, at {when}{later}",
        span(end - answer.at)
    )
}

fn details(answer: &Estimate) {
    let row = |one: &EstimatedBid| {
        let [begin, end] = [one.begin, one.end].map(|time| span(time - answer.at));
        vec![
            one.bid.robot.clone(),
            begin,
            end,
            show::points(one.bid.cost),
            show::terms(&one.bid),
        ]
    };
    if !answer.bids.is_empty() {
        show::table(
            &["robot", "begins in", "ends in", "price", "made of"],
            answer.bids.iter().map(row),
        );
    }
    for decline in &answer.declined {
        outln!("{} {}", decline.robot, show::printable(&decline.reason));
    }
    answer
        .silent
        .iter()
        .for_each(|robot| outln!("{robot} did not answer"));
}

fn span(seconds: f64) -> String {
    format!("{:.0} s", seconds.max(0.0))
}
