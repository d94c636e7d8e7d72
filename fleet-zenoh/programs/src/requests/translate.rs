//! From the JSON of an order to the node's commands.

use fleet_core::NodeId;
use fleet_core::orders::{self, Command, Order, Progress, Stage};
use fleet_site::protocol::{
    Cancel, ChangeTask, Charge, Clear, ConfirmPose, Drain, Found, Pause, Question, Recover, RefusedTask,
    Reopen, Submit, Verb, from_json,
};
use fleet_site::retirement::Roster;
use fleet_zenoh::Turn;
use serde_json::Value;
use zenoh::query::Query;

use super::context::{Context, PART, read, robot_ids, task_ids};
use super::ids::{self, FormerId};
use super::{application, change, loads, pause, resources, retire, submit, traffic};
use crate::ask::{self, Refusal};
use crate::feed::{Clearing, Feed};
use crate::{Wrong, names};

/// An order, as its caller has sent it and as the node takes it.
pub(super) struct Given {
    pub(super) verb: Verb,
    pub(super) caller: String,
    pub(super) json: Value,
    /// At least one. Only a submission or a cancellation has more, so that a halt can pass between them.
    pub(super) parts: Vec<Order>,
    /// The tasks that do not fit the site.
    pub(super) refused: Vec<RefusedTask>,
    /// Why the order does not fit the site now. It may have before, so the node looks for its receipt first.
    pub(super) mistake: Option<Refusal>,
    former: Option<FormerId>,
    /// Where to note who has cleared a load.
    history: Option<Feed>,
}

impl Given {
    pub(super) fn read(context: &Context, query: &Query, verb: Verb, caller: &str) -> Result<Self, Refusal> {
        let (json, mut refused, mut former, mut mistake) = (read(query)?, Vec::new(), None, None);
        let parts = match verb {
            Verb::Submit => {
                let tasks;
                (tasks, refused) = submit::tasks(context, Submit::read(&json)?)?;
                in_parts(&tasks, Command::Submit)
            }
            Verb::Cancel => in_parts(&task_ids(&Cancel::read(&json)?.tasks), Command::Cancel),
            _ => {
                let mut order = ids::order(query, verb, caller, &json);
                order.commands = match commands(context, verb, caller, &json, order.id.is_some()) {
                    Err(refusal) if !refusal.again && matches!(verb, Verb::Change | Verb::Unload) => {
                        if context.is_observer()? {
                            return Err(refusal);
                        }
                        mistake = Some(refusal);
                        vec![application::command(verb, &json)]
                    }
                    other => other?,
                };
                former = FormerId::of(query, verb, caller, &json);
                vec![order]
            }
        };
        let (caller, history) = (
            caller.to_owned(),
            context.history.clone().filter(|_| verb == Verb::Clear),
        );
        Ok(Given {
            verb,
            caller,
            json,
            parts,
            refused,
            mistake,
            former,
            history,
        })
    }

    /// Runs on the node's thread. Only the `first` call reads the former receipts, so that an earlier build beside this one
    /// cannot end an order that this one has yet to carry out.
    pub(super) fn give(&self, part: usize, first: bool, turn: &mut Turn<'_>) -> Progress {
        let order = &self.parts[part];
        if let Some(former) = self
            .former
            .filter(|_| first)
            .and_then(|id| id.outcome(order, turn))
        {
            let mut progress = Progress::from(Stage::Done);
            progress.is_repeated = true;
            match former {
                Ok(answer) => progress.outcome.answer = answer.to_string().into(),
                Err(orders::Refusal::Forgotten) if self.verb == Verb::Floor => {}
                Err(refusal) => progress.outcome.refusal = Some(refusal),
            }
            return progress;
        }
        // The node knows nothing of a robot that was retired under release 0.1.
        if let [Command::Retire(robot)] = order.commands[..]
            && turn.node.retired_robots().all(|(other, _)| other != robot)
            && Roster::of(turn.node, turn.now).is_retired(robot)
        {
            return Stage::Done.into();
        }
        let Some(history) = &self.history else {
            return turn.give_order(order);
        };
        // The history must know the person before it gets the node's events of this turn.
        let (before, progress) = (turn.node.commitments(), turn.give_order(order));
        let is_delivered = matches!(order.commands[..], [Command::Deliver(..)]);
        for load in progress.outcome.loads.iter().filter(|load| before.contains(load)) {
            history.note_clearing(
                load,
                turn.node,
                Clearing {
                    by: self.caller.clone(),
                    is_delivered,
                },
            );
        }
        progress
    }
}

fn in_parts<T: Clone>(all: &[T], command: fn(Vec<T>) -> Command) -> Vec<Order> {
    let id = ids::hash(&[&ask::new_token()]);
    let parts = all.chunks(PART).chain(all.is_empty().then_some(all)).zip(0..);
    let order = |(part, number): (&[T], u32)| {
        let mut order = Order::new(id, command(part.to_vec()));
        order.digest = Some(number);
        order
    };
    parts.map(order).collect()
}

fn commands(
    context: &Context,
    verb: Verb,
    caller: &str,
    json: &Value,
    has_id: bool,
) -> Result<Vec<Command>, Refusal> {
    Ok(vec![match verb {
        Verb::Halt | Verb::Pause | Verb::Resume => {
            return pause::commands(context, verb, caller, Pause::read(json)?, has_id);
        }
        Verb::Drain => drain(context, &Drain::read(json)?)?,
        Verb::Floor => traffic::command(context, caller, &from_json(json)?)?,
        Verb::Change => change::command(context, &ChangeTask::read(json)?)?,
        Verb::Reopen => Command::Reopen(task_ids(&Reopen::read(json)?.tasks)),
        Verb::Clear => loads::clear(&Clear::read(json)?)?,
        Verb::Unload => loads::unload(context, &from_json(json)?)?,
        Verb::Charge => Command::Charge(robot_ids(&Charge::read(json)?.robots)),
        Verb::ConfirmPose => {
            let order = ConfirmPose::read(json)?;
            Command::ConfirmPoses((!order.all).then(|| robot_ids(&order.robots)))
        }
        Verb::Found => from_json(json).map(|Found { .. }| Command::Found)?,
        Verb::Recover => {
            let Recover { from, .. } = from_json(json)?;
            let id = names::id(&from).map_err(|error| Wrong::new("from", error))?;
            Command::Recover(NodeId::from_u128(id))
        }
        Verb::Retire => retire::command(&from_json(json)?)?,
        Verb::Free => resources::free(from_json(json)?)?,
        _ => application::command(verb, json),
    }])
}

fn drain(context: &Context, order: &Drain) -> Result<Command, Refusal> {
    let all = |turn: &mut Turn<'_>| {
        Roster::of(turn.node, turn.now)
            .members()
            .map(|member| member.robot().id())
            .collect()
    };
    let robots = if order.all {
        context.ask(all)?
    } else {
        robot_ids(&order.robots)
    };
    Ok(Command::Drain(robots, order.wanted()))
}
