//! `fleetctl rounds`: checks the rounds of a settings file, and shows when they are due.

use fleet_core::UtcTime;
use fleet_core::recurring::Timetable;
use fleet_files::moment::Calendar;
use serde::Serialize;

use super::{Failure, show};
use crate::node;
use crate::rounds::Round;
use crate::setup::{Common, Settings};

/// One time at which a round is due.
#[derive(Serialize)]
struct Due<'a> {
    round: &'a str,
    at: f64,
    tasks: Vec<String>,
}

/// Shows the `next` times of each round.
pub(super) fn run(next: u16, common: &Common, json: bool) -> Result<(), Failure> {
    let settings = Settings::read(common)?;
    let rounds = Round::all(&settings, settings.open_map()?.as_ref())?;
    if rounds.is_empty() {
        return Err(Failure::Input(
            "no [[round]] is set: give --config with the file of an orchestrator".into(),
        ));
    }
    rounds
        .iter()
        .flat_map(Round::remarks)
        .for_each(crate::out::remark);
    let mut due: Vec<(UtcTime, &Round)> = Vec::new();
    for round in &rounds {
        let moments = std::iter::successors(round.next(node::utc()), |at| round.next(*at));
        due.extend(moments.take(next.into()).map(|at| (at, round)));
    }
    due.sort_by_key(|(at, _)| *at);
    if json {
        let due = due.iter().map(|(at, round)| Due {
            round: round.name(),
            at: at.as_secs_f64(),
            tasks: round.names(*at),
        });
        show::as_json(&due.collect::<Vec<_>>());
        return Ok(());
    }
    let calendar = Calendar::today(settings.zone.clone());
    let row = |(at, round): &(UtcTime, &Round)| {
        let tasks = round.tasks(*at);
        let first = tasks.first().and_then(|task| task.name()).map(str::to_owned);
        vec![
            calendar.show(at.as_micros()),
            round.name().to_owned(),
            tasks.len().to_string(),
            first.unwrap_or_default(),
        ]
    };
    show::table(
        &[calendar.zone(), "round", "tasks", "first task"],
        due.iter().map(row),
    );
    Ok(())
}
