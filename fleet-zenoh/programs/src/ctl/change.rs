//! `fleetctl change`: new values for a task that has not begun.

use fleet_site::protocol::{ChangeTask, Question};
use serde_json::{Map, Value};

use super::asker::Asker;
use super::{Failure, show};
use crate::names;
use crate::out::outln;

/// The arguments of `fleetctl change`. The values are no flags, because all commands have a flag `--priority`.
#[derive(clap::Args)]
pub(crate) struct Change {
    /// The task to change
    #[arg(value_name = "TASK")]
    task: String,
    /// New values of priority, release, due, deadline or robot, such as priority=high due=14:00. KEY= removes a value
    #[arg(required = true, value_name = "KEY=VALUE")]
    values: Vec<String>,
}

impl Change {
    pub(super) fn order(&self) -> Result<ChangeTask, Failure> {
        let mut order = Map::from_iter([("id".to_owned(), Value::from(self.task.as_str()))]);
        for pair in &self.values {
            let wrong = |why| Failure::Input(format!("{}: {why}", names::readable(pair)));
            let (key, value) = pair
                .split_once('=')
                .ok_or_else(|| wrong("write KEY=VALUE, such as priority=high"))?;
            let value = Some(value).filter(|value| !value.is_empty());
            if order.insert(key.to_owned(), value.into()).is_some() {
                return Err(wrong("this key has a value already"));
            }
        }
        ChangeTask::read(&order.into()).map_err(|wrong| Failure::Input(wrong.to_string()))
    }
}

pub(super) fn run(order: &ChangeTask, asker: &Asker, json: bool) -> Result<(), Failure> {
    show::answer(&asker.ask(order)?, json, |answer| {
        outln!("{} is changed", names::readable(&answer.changed.id));
    });
    Ok(())
}
