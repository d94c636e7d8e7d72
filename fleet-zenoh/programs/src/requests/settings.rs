//! Questions and orders about the settings of the fleet and its access list.

use fleet_core::settings::{Change, FleetSettings, Key, Section, SettingsError};
use fleet_core::store::{Document, MAX_VALUE};
use fleet_site::parts;
use fleet_site::protocol::{AddPlace, Configure, SettingsState, Stored, Verb};
use fleet_site::retirement::Roster;
use fleet_zenoh::Turn;

use super::context::{Context, Edit, leads};
use super::site;
use crate::ask::Refusal;
use crate::{Wrong, access, names};

/// How far a change has come, or why it is refused. When it is done, this has its version.
type Progress = Result<Edit<u64>, String>;

pub(super) fn state(context: &Context) -> Result<SettingsState, Refusal> {
    context.ask(|turn| {
        let mut state = SettingsState::of(turn.node, leads(turn));
        for (robot, _) in Roster::of(turn.node, turn.now).retired() {
            state.robots.remove(&names::robot(robot));
        }
        state
    })
}

pub(super) fn configure(context: &Context, caller: &str, order: Configure) -> Result<Stored, Refusal> {
    let (what, progress) = match order {
        Configure::Change(mut change) => {
            caller.clone_into(&mut change.who);
            let what = format!("settings after version {}: {}", change.expected, change.why);
            (what, store(context, &present(context)?, change)?)
        }
        Configure::Access(signed) => {
            let list = context.audit_writer.list.clone();
            (
                "access list".into(),
                context.ask(move |turn| publish(turn, &list, signed))?,
            )
        }
        _ => return Err(Wrong::new("", "this orchestrator does not know the order: upgrade it").into()),
    };
    let edit = progress.map_err(|why| Wrong::new("", why));
    let version = context.conclude(caller, Verb::Configure, &what, edit)?;
    Ok(Stored::new(version))
}

pub(super) fn add_place(context: &Context, caller: &str, order: &AddPlace) -> Result<Stored, Refusal> {
    let (settings, name) = (present(context)?, &order.name);
    let mut table = toml::Table::from_iter([("x".into(), order.x.into()), ("y".into(), order.y.into())]);
    table.extend(order.level.clone().map(|level| ("level".into(), level.into())));
    let item = parts::item(Section::Place, name, table.into()).map_err(|error| Wrong::new("", error))?;
    let key = Key::Site(Section::Place, name.clone());
    let progress = match (settings.values().get(&key), settings.stage()) {
        (Some(there), _) if *there == item => {
            let revision = settings.last_change(&key);
            Ok(Edit::Done(revision.map_or(settings.version(), |it| it.version)))
        }
        // Another orchestrator may lack the latest version.
        _ if !context.ask(|turn| leads(turn))? => Ok(Edit::Storing),
        (Some(_), _) => Err(format!(
            "{key}: is somewhere else already: choose another name, or move it with fleetctl settings set"
        )),
        (None, Some(group)) => Err(format!(
            "a change of the settings is staged to {group}: promote it or roll it back first"
        )),
        (None, None) => {
            let mut change = Change::new(&settings, caller, order.why.as_deref().unwrap_or("a new place"));
            change.set(key, item);
            store(context, &settings, change)?
        }
    };
    let what = format!("{name} at ({}, {})", order.x, order.y);
    let edit = progress.map_err(|why| Wrong::new("", why));
    Ok(Stored::new(context.conclude(caller, Verb::Place, &what, edit)?))
}

fn present(context: &Context) -> Result<FleetSettings, Refusal> {
    context.ask(|turn| turn.node.fleet_settings().clone())
}

/// The site is checked on this thread, so that the node need not wait for it.
fn store(context: &Context, settings: &FleetSettings, mut change: Change) -> Result<Progress, Refusal> {
    if settings.version() < change.expected {
        return Ok(Ok(Edit::Storing));
    }
    if let Some(before) = settings.values_at(change.expected) {
        let remember = context.ask(|turn| turn.node.config().remember)?;
        match site::check(context, &before, &change.applied_to(&before), remember) {
            Ok(Some(resources)) => change.set_resources(resources),
            Ok(None) => {}
            Err(wrong) => return Ok(Err(wrong.to_string())),
        }
    }
    context.ask(move |turn| change_settings(turn, &change))
}

fn change_settings(turn: &mut Turn<'_>, change: &Change) -> Progress {
    let settings = turn.node.fleet_settings();
    if let Some(version) = settings.version_made_by(change) {
        return Ok(Edit::Done(version));
    }
    // All orchestrators get the order, and would outbid each other.
    if !turn.leads() {
        return Ok(Edit::Storing);
    }
    match turn.change_settings(change) {
        Ok(_) => Ok(Edit::Begun),
        Err(SettingsError::Store(error)) => Edit::after::<()>(Err(error)).map_err(|error| error.to_string()),
        Err(error) => Err(names::readable(&error.to_string())),
    }
}

fn publish(turn: &mut Turn<'_>, list: &access::AccessList, signed: String) -> Progress {
    let (new, present) = (
        list.verify(signed.as_bytes())?,
        turn.node.document(access::DOCUMENT),
    );
    let version = present.map_or(0, Document::version);
    if signed.len() > MAX_VALUE {
        return Err(format!(
            "the list has {} bytes, and the fleet carries {MAX_VALUE}, enough for about 1,200 certificates. \
             Nothing is revoked yet: copy access.json to each program, and restart it",
            signed.len()
        ));
    }
    match present.and_then(|document| list.verify(document.value()).ok()) {
        Some(old) if old == new => Ok(Edit::Done(version)),
        Some(old) if old.signed >= new.signed => {
            Err(format!("the fleet has a newer list, of {}", old.signed))
        }
        _ if !turn.leads() => Ok(Edit::Storing),
        _ => Edit::after(turn.write_document(access::DOCUMENT, version, signed.into_bytes()))
            .map_err(|error| error.to_string()),
    }
}
