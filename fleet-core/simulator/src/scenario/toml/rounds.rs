//! The `[[round]]`s of a scenario file: tasks that recur by a calendar.

use fleet_core::UtcTime;
use fleet_files::moment::{self, Calendar};
use fleet_files::recurrence::Timestamp;
use fleet_site::fleet_settings::date_text;
use fleet_site::rounds::Moments;
use serde::Deserialize;

use super::keys::{File, TaskKeys};
use super::values;
use crate::scenario::Wrong;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RoundKeys {
    name: String,
    when: String,
    #[serde(default)]
    except: Vec<toml::Value>,
    task: Vec<TaskKeys>,
}

/// Returns the tasks of all rounds that come due within the duration, if these are no more than `most`. Each has the
/// indices of its `[[round]]` and `[[round.task]]`.
pub(super) fn expand(file: &File, most: usize) -> Result<Vec<([usize; 2], TaskKeys)>, Wrong> {
    let mut all = Vec::new();
    if file.round.is_empty() {
        return Ok(all);
    }
    let (Some(start), Some(duration), None) = (&file.start, file.duration, file.pool) else {
        return Err(Wrong::new(
            "round",
            "rounds need a `start` and a `duration`, and no `pool`",
        ));
    };
    values::seconds("duration", duration)?;
    // Neither this machine's zone nor today's date may change a run.
    let zone =
        moment::zone(file.zone.as_deref().or(Some("UTC"))).map_err(|error| Wrong::new("zone", error))?;
    let start = Calendar::at(zone.clone(), Timestamp::UNIX_EPOCH).read(&date_text(start));
    let start = start.map_err(|error| Wrong::new("start", error))?;
    for (round, keys) in file.round.iter().enumerate() {
        let wrong = |key: &str, message: String| Wrong::new(format!("round[{round}].{key}"), message);
        values::name(&format!("round[{round}].name"), &keys.name)?;
        if keys.task.is_empty() {
            return Err(wrong("task", "must not be empty".into()));
        }
        let moments = Moments::new(&keys.when, &keys.except, zone.clone())
            .map_err(|error| wrong(&error.field, error.message))?;
        let seconds = moments
            .since(UtcTime::from_micros(start))
            .map(|at| (at.as_micros() - start) as f64 / 1e6);
        for (number, at) in (1..).zip(seconds.take_while(|at| *at < duration)) {
            if all.len() + keys.task.len() > most {
                return Err(wrong(
                    "when",
                    format!("gives more than {most} tasks within the duration"),
                ));
            }
            all.extend((0..keys.task.len()).map(|task| ([round, task], keys.occurrence(task, number, at))));
        }
    }
    Ok(all)
}

impl RoundKeys {
    /// Returns a task of the round with this `number`, which is due this many `seconds` after the start.
    fn occurrence(&self, task: usize, number: usize, seconds: f64) -> TaskKeys {
        let mut keys = self.task[task].clone();
        let own = keys.name.get_or_insert_with(|| format!("task-{}", task + 1));
        for name in [own].into_iter().chain(&mut keys.after).chain(&mut keys.team) {
            *name = format!("{}.{number}.{name}", self.name);
        }
        keys.at.get_or_insert(0.0);
        for time in [&mut keys.at, &mut keys.release, &mut keys.due, &mut keys.deadline]
            .into_iter()
            .flatten()
        {
            *time += seconds;
        }
        keys
    }
}
