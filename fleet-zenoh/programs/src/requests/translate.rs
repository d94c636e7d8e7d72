//! From the JSON of an order to the node's commands, and from the node's outcome to the answer.

use fleet_core::UtcTime;
use fleet_core::orders::{self, Command, Order, Outcome as NodeOutcome, Progress, Stage};
use fleet_site::protocol::{Drain, Drained, Pause, Verb, to_json};
use fleet_site::retirement::Roster;
use fleet_zenoh::Turn;
use serde_json::Value;
use zenoh::query::Query;

use super::audit::Outcome;
use super::context::{Context, parse, read, robot_ids};
use super::ids::{self, FormerId};
use super::{application, history, pause, traffic};
use crate::ask::{REPEATED, Refusal};
use crate::{Wrong, names};

/// An order, as its caller has sent it and as the node takes it.
pub(super) struct Given {
    pub(super) verb: Verb,
    pub(super) caller: String,
    pub(super) json: Value,
    pub(super) order: Order,
    former: Option<FormerId>,
}

/// What the node says of an order.
pub(super) struct Said {
    pub(super) progress: Progress,
    /// The answer to an order that halts, pauses, resumes or drains.
    answer: Option<Outcome>,
}

impl From<Progress> for Said {
    fn from(progress: Progress) -> Self {
        Said {
            progress,
            answer: None,
        }
    }
}

impl Given {
    pub(super) fn read(context: &Context, query: &Query, verb: Verb, caller: &str) -> Result<Self, Refusal> {
        let json = read(query)?;
        let mut order = ids::order(query, verb, caller, &json);
        order.commands = match verb {
            Verb::Halt | Verb::Pause | Verb::Resume => {
                pause::commands(context, verb, caller, Pause::read(&json)?, order.id.is_some())?
            }
            Verb::Drain => vec![drain(context, &Drain::read(&json)?)?],
            Verb::Floor => vec![traffic::command(context, caller, &parse(&json)?)?],
            _ => vec![application::command(verb, &json)],
        };
        Ok(Given {
            verb,
            former: FormerId::of(query, verb, caller, &json),
            caller: caller.to_owned(),
            json,
            order,
        })
    }

    /// Runs on the node's thread. Only the `first` call reads the former receipts, so that an earlier build beside this one
    /// cannot end an order that this one has yet to carry out.
    pub(super) fn give(&self, first: bool, turn: &mut Turn<'_>) -> Said {
        if let Some(former) = self
            .former
            .filter(|_| first)
            .and_then(|id| id.outcome(&self.order, turn))
        {
            let mut progress = Progress::from(Stage::Done);
            progress.is_repeated = true;
            match former {
                Ok(answer) => progress.outcome.answer = answer.to_string().into(),
                Err(orders::Refusal::Forgotten) if self.verb == Verb::Floor => {}
                Err(refusal) => progress.outcome.refusal = Some(refusal),
            }
            return progress.into();
        }
        let progress = turn.give_order(&self.order);
        let answer = match self.order.commands[..] {
            [Command::Floor(_) | Command::Application { .. }] => None,
            [Command::Drain(_, how)] => {
                let mut answer = Drained::default();
                (answer.robots, answer.how) = (
                    progress
                        .outcome
                        .robots
                        .iter()
                        .copied()
                        .map(names::robot)
                        .collect(),
                    how,
                );
                Some(Outcome::Drained(answer))
            }
            _ => Some(Outcome::Paused(
                pause::answer(self.verb, &self.order, &progress.outcome, turn).into(),
            )),
        };
        Said { progress, answer }
    }

    /// Writes the audit and the history of an order that the node has just carried out or refused.
    pub(super) fn note(&self, context: &Context, query: &Query, came: UtcTime, said: &Said) {
        match (self.refusal(&said.progress.outcome), &said.answer) {
            (refusal, _) if self.verb == Verb::Floor => {
                traffic::note(context, &self.caller, &self.json, refusal)
            }
            (Some(wrong), _) => context.audit_writer.note_refusal(query, &wrong.into()),
            (None, Some(answer)) => {
                context.audit_writer.answered(query, answer);
                history::note(context, query, came, answer);
            }
            (None, None) => {}
        }
    }

    /// The answer to an order that is done, or at least in force.
    pub(super) fn answer(
        &self,
        context: &Context,
        Said { progress, answer }: &Said,
    ) -> Result<Value, Refusal> {
        let mut json = match (self.refusal(&progress.outcome), answer) {
            (Some(wrong), _) => return Ok(Refusal::from(wrong).json()),
            (None, Some(answer)) => to_json(answer),
            // The floor is long and soon out of date, so a repetition gets the present one.
            (None, None) if self.verb == Verb::Floor => to_json(&traffic::show(context)?),
            (None, None) => {
                Value::Object(serde_json::from_slice(&progress.outcome.answer).unwrap_or_default())
            }
        };
        for (key, is_set) in [
            (REPEATED, progress.is_repeated),
            ("lacks_majority", progress.stage != Stage::Done),
        ] {
            if is_set {
                json[key] = true.into();
            }
        }
        Ok(json)
    }

    fn refusal(&self, outcome: &NodeOutcome) -> Option<Wrong> {
        Some(match outcome.refusal.as_ref()? {
            orders::Refusal::Floor(error) => traffic::explain(error, &self.json),
            orders::Refusal::UnknownRobot(robot) => Wrong::new(
                "robots",
                format_args!("names {}, which has not reported here", names::robot(*robot)),
            ),
            why @ orders::Refusal::UnknownHalt(_) => {
                Wrong::new("halts", format_args!("{why}: `fleetctl status` lists the halts"))
            }
            why @ orders::Refusal::Overtaken(robots) => {
                let first = robots
                    .first()
                    .copied()
                    .map_or_else(|| "the site".into(), names::robot);
                Wrong::new("", format_args!("{first} stays halted, because {why}"))
            }
            why => Wrong::new("", why),
        })
    }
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
