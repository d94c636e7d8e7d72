//! Questions and orders about the settings of the fleet and its access list.

use std::collections::BTreeMap;

use fleet_core::settings::{Change, SettingsError};
use fleet_core::store::{Document, WriteError};
use fleet_zenoh::Turn;
use serde_json::{Value, json};
use zenoh::query::Query;

use super::{Worker, read};
use crate::ask::Refusal;
use crate::fleet_settings::{Order, READ, State, WRITE};
use crate::{Wrong, access, names};

/// How far an order has come. The caller asks again until it is stored, so the server keeps no state.
enum Progress {
    Begun,
    Waiting,
    Stored(u64),
}

impl Worker {
    /// `None` if `query` is about something else.
    pub(super) fn settings(&self, query: &Query) -> Option<Result<Value, Refusal>> {
        let mut parts = query.key_expr().as_str().rsplit('/');
        let caller = parts.next().filter(|caller| names::id(caller).is_ok())?;
        match parts.next()? {
            READ => Some(self.ask(|turn| json!(state(turn)))),
            WRITE => Some(self.configure(caller, query)),
            _ => None,
        }
    }

    fn configure(&self, caller: &str, query: &Query) -> Result<Value, Refusal> {
        let order = serde_json::from_value(read(query)?).map_err(|error| Wrong::new("", error))?;
        let (what, progress) = match order {
            Order::Change(mut change) => {
                caller.clone_into(&mut change.who);
                let what = format!("settings after version {}: {}", change.expected, change.why);
                (what, self.ask(move |turn| change_settings(turn, &change))?)
            }
            Order::Access(signed) => {
                let list = self.scribe.list.clone();
                (
                    "access list".into(),
                    self.ask(move |turn| publish(turn, &list, signed))?,
                )
            }
        };
        match progress {
            Ok(Progress::Stored(version)) => return Ok(json!({ "version": version })),
            Ok(Progress::Waiting) => {}
            Ok(Progress::Begun) => self.scribe.configured(caller, Ok(&what)),
            Err(why) => {
                self.scribe.configured(caller, Err(&why));
                return Err(Wrong::new("", why).into());
            }
        }
        Err(Refusal::for_now(
            "no majority of the orchestrators has stored the change yet, and it may still take effect",
        ))
    }
}

fn state(turn: &Turn<'_>) -> State {
    let members = turn.node.members().map(|member| (member.robot().id(), None));
    let reports = turn
        .node
        .settings_versions()
        .map(|(robot, version)| (robot, Some(version)));
    let mut robots = BTreeMap::new();
    robots.extend(
        members
            .chain(reports)
            .map(|(robot, version)| (names::robot(robot), version)),
    );
    State {
        leads: super::views::leads(turn),
        settings: turn.node.fleet_settings().encode(),
        robots,
    }
}

fn change_settings(turn: &mut Turn<'_>, change: &Change) -> Result<Progress, String> {
    let settings = turn.node.fleet_settings();
    let next = settings.revision(change.expected.saturating_add(1));
    if let Some(revision) = next.filter(|revision| revision.request == change.request) {
        return Ok(Progress::Stored(revision.version));
    }
    // All orchestrators get the order, and would outbid each other.
    if !turn.leads() || settings.version() < change.expected {
        return Ok(Progress::Waiting);
    }
    match turn.change_settings(change) {
        Ok(_) => Ok(Progress::Begun),
        Err(SettingsError::Store(error)) => not_begun(error),
        Err(error) => Err(names::readable(&error.to_string())),
    }
}

fn publish(turn: &mut Turn<'_>, list: &access::AccessList, signed: String) -> Result<Progress, String> {
    let (new, present) = (
        list.verify(signed.as_bytes())?,
        turn.node.document(access::DOCUMENT),
    );
    let version = present.map_or(0, Document::version);
    match present.and_then(|document| list.verify(document.value()).ok()) {
        Some(old) if old == new => Ok(Progress::Stored(version)),
        Some(old) if old.signed >= new.signed => {
            Err(format!("the fleet has a newer list, of {}", old.signed))
        }
        _ if !turn.leads() => Ok(Progress::Waiting),
        _ => turn
            .write_document(access::DOCUMENT, version, signed.into_bytes())
            .map_or_else(not_begun, |_| Ok(Progress::Begun)),
    }
}

fn not_begun(error: WriteError) -> Result<Progress, String> {
    match error {
        WriteError::Busy | WriteError::NotAWitness => Ok(Progress::Waiting),
        error => Err(error.to_string()),
    }
}
