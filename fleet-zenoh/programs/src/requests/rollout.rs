//! Questions and commands about the rollout.

use fleet_core::rollout::{Command, CommandError, Outcome, Progress, Step};
use fleet_zenoh::Turn;
use serde::Deserialize;
use serde_json::{Value, json};
use zenoh::query::Query;

use super::{Worker, read};
use crate::ask::Refusal;
use crate::update::{READ, WRITE};
use crate::{Wrong, names};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Request {
    id: u64,
    command: Command,
}

impl Worker {
    /// `None` if the question is about something else.
    pub(super) fn rollout(&mut self, query: &Query) -> Option<Result<Value, Refusal>> {
        let mut parts = query.key_expr().as_str().rsplit('/');
        let caller = parts.next().filter(|caller| names::id(caller).is_ok())?;
        match parts.next()? {
            READ => Some(self.ask(|turn| status(turn))),
            WRITE => Some(self.command_rollout(query, caller)),
            _ => None,
        }
    }

    /// The caller repeats its request until a majority has stored the command.
    fn command_rollout(&mut self, query: &Query, caller: &str) -> Result<Value, Refusal> {
        let Request { id, command } =
            Request::deserialize(read(query)?).map_err(|error| Wrong::new("", error))?;
        let what = match &command {
            Command::Start(artefact, _) => format!(
                "start {:.40}, sha256 {}",
                artefact.version,
                hex::encode(artefact.sha256)
            ),
            other => format!("{other:?}").to_lowercase(),
        };
        let result = self.ask(move |turn| turn.leads().then(|| turn.command_rollout(id, command)))?;
        let not_yet = || {
            Refusal::for_now(
                "no majority of the orchestrators has stored the command yet: see `fleetctl rollout status`",
            )
        };
        match result.ok_or_else(not_yet)? {
            Ok(is_stored) => {
                if self.last_rollout_command.replace(id) != Some(id) {
                    self.scribe.changed(caller, WRITE, Ok(&what));
                }
                is_stored
                    .then(|| self.ask(|turn| status(turn)))
                    .ok_or_else(not_yet)?
            }
            // An orchestrator that has just started hears the robots within a heartbeat.
            Err(error @ CommandError::NoRobots) => Err(Refusal::for_now(error)),
            Err(error) => {
                self.scribe
                    .changed(caller, WRITE, Err(&format!("{what}: {error}")));
                Err(Wrong::new("", error).into())
            }
        }
    }
}

fn status(turn: &Turn<'_>) -> Value {
    let (node, rollout, waits) = (
        &*turn.node,
        turn.node.rollout(),
        turn.node.rollout_waits(turn.now),
    );
    let enrolled = rollout.iter().flat_map(|rollout| rollout.robots.keys().copied());
    let robots: std::collections::BTreeSet<_> = node
        .members()
        .map(|member| member.robot().id())
        .chain(enrolled)
        .collect();
    let row = |robot| {
        let (progress, software) = (
            rollout.and_then(|rollout| rollout.robots.get(&robot)),
            node.software_of(robot),
        );
        json!({
            "robot": names::robot(robot),
            "version": software.map(|(version, _)| version),
            "group": progress.and_then(|progress| Some(progress.group? + 1)),
            "step": progress.map_or(software.is_none().then_some("no installer"), step),
            "outcome": progress.and_then(|progress| progress.outcome).map(Outcome::name),
            "waits": waits.get(&robot).map(ToString::to_string),
            "error": software.and_then(|(_, error)| error),
        })
    };
    json!({
        "leads": super::views::leads(turn),
        "version": rollout.map(|rollout| &rollout.artefact.version),
        "stage": rollout.map(|rollout| rollout.stage.to_string()),
        "group": rollout.map(|rollout| rollout.group + 1),
        "groups": rollout.map(|rollout| rollout.plan.groups.len()),
        "reason": rollout.map(|rollout| &rollout.reason).filter(|reason| !reason.is_empty()),
        "robots": robots.into_iter().map(row).collect::<Value>(),
    })
}

fn step(progress: &Progress) -> Option<&'static str> {
    match progress.step {
        Step::Idle => progress.is_stuck().then_some("stuck"),
        _ if progress.reverts => Some("going back"),
        Step::Preparing => Some("preparing"),
        Step::Installing => Some("installing"),
        _ => Some("proving"),
    }
}
