//! The orders that need the site's names, files or checks. The node says when the server is to carry one out.

use fleet_core::Subject;
use fleet_core::orders::Command;
use fleet_site::protocol::{ChangeTask, Charge, Clear, Reopen, Verb, to_json};
use serde_json::Value;
use zenoh::query::Query;

use super::audit::Outcome;
use super::context::{Context, parse, robot_ids, task_ids};
use super::ids::hash;
use super::taken::Taken;
use super::{alerts, change, charge, loads, pause, resources, retire, settings, unload};
use crate::Wrong;
use crate::ask::Refusal;

pub(super) enum Acted {
    /// The audit has the order.
    Answered(Value),
    Taken(Taken),
}

pub(super) fn command(verb: Verb, json: &Value) -> Command {
    let about =
        |keys: [&str; 2]| hash(&[verb.name(), &keys.map(|key| json[key].to_string()).concat()]) as u32;
    Command::Application {
        kind: verb as u8,
        about: match verb {
            Verb::Hold => Some(about(["resource", "robot"])),
            Verb::Change => Some(about(["id"; 2])),
            _ => None,
        },
        releases: match verb {
            Verb::Hold => json["seconds"] == 0,
            _ => matches!(
                verb,
                Verb::Clear | Verb::Free | Verb::Reopen | Verb::Retire | Verb::Unload
            ),
        },
    }
}

pub(super) fn act(
    context: &Context,
    query: &Query,
    verb: Verb,
    caller: &str,
    json: &Value,
) -> Result<Acted, Refusal> {
    Ok(match verb {
        Verb::Change => {
            let (task, begun) = change::change(context, &ChangeTask::read(json)?)?;
            Acted::Taken(Taken::of_change(task, begun))
        }
        Verb::Unload => Acted::Taken(unload::unload(context, &parse(json)?)?),
        Verb::Clear => {
            let order = Clear::read(json)?;
            let cleared = Outcome::Cleared(loads::clear(context, caller, &order)?);
            // The answer must not say that a task is done before a majority has decided that.
            Acted::Taken(Taken::ending(order.task.filter(|_| order.delivered), cleared))
        }
        Verb::Reopen => Acted::Taken(Taken::ending(
            None,
            Outcome::Reopened(pause::reopen(context, &Reopen::read(json)?)?),
        )),
        Verb::Charge => {
            let (going, wrong) = charge::charge(context, &Charge::read(json)?)?;
            let going = Outcome::Charging(going);
            context.audit_writer.answered(query, &going);
            Acted::Answered(wrong.map_or_else(|| Ok(to_json(&going)), Err)?)
        }
        Verb::Hold => Acted::Answered(to_json(&resources::hold(context, caller, parse(json)?)?)),
        Verb::Free => Acted::Answered(to_json(&resources::free(context, caller, parse(json)?)?)),
        Verb::Retire => Acted::Answered(to_json(&retire::retire(
            context,
            caller,
            &parse(json)?,
            &context.health,
        )?)),
        Verb::Acknowledge => Acted::Answered(to_json(&alerts::acknowledge(
            context,
            caller,
            parse(json)?,
            &context.health,
        )?)),
        Verb::Place => Acted::Answered(to_json(&settings::add_place(context, caller, &parse(json)?)?)),
        _ => return Err(Wrong::new("", "this orchestrator does not know the verb: upgrade it").into()),
    })
}

/// What a majority has to store before the order is confirmed. The other orders have waited for that by themselves.
pub(super) fn subjects(verb: Verb, json: &Value, answer: &Value) -> Vec<Subject> {
    let robot = |name: Option<String>| robot_ids(name.as_slice()).into_iter();
    match verb {
        Verb::Clear => robot(Clear::read(json).ok().map(|order| order.robot))
            .map(Subject::Loads)
            .collect(),
        Verb::Free | Verb::Retire => robot(parse(&answer["robot"]).ok())
            .map(Subject::Resources)
            .collect(),
        Verb::Reopen => {
            let tasks: Vec<String> = parse(&answer["reopened"]).unwrap_or_default();
            task_ids(&tasks).into_iter().map(Subject::Task).collect()
        }
        _ => Vec::new(),
    }
}
