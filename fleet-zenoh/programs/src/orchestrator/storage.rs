//! What an orchestrator writes down: the journal of its node, and records for people.

use std::time::Duration;

use fleet_core::journal::Journal;
use fleet_core::{Node, NodeId, Time};
use fleet_zenoh::Tls;
use fleet_zenoh::audit::{Audit, Keep, Watch};
use fleet_zenoh::site::shared::session;
use tracing::warn;

use super::name_file::NameFile;
use super::{backup, body_gate};
use crate::access::AccessList;
use crate::events::Events;
use crate::folder::Folder;
use crate::map::{self, SiteMap};
use crate::node::Disk;
use crate::page::Figures;
use crate::reports::Reports;
use crate::requests::Scribe;
use crate::setup::Settings;
use crate::traces::Tracer;
use crate::{names, node, say};

/// How long the last lines of the audit may take to be written.
const WRITTEN: Duration = Duration::from_secs(2);

/// A node with what its journal remembers.
pub(super) struct Restored {
    pub(super) node: Node,
    pub(super) journal: Journal<Disk>,
    pub(super) folder: Folder,
    pub(super) boot: u32,
    /// The number of entries that the journal had.
    pub(super) entries: usize,
}

/// Event log, traces, audit, and the reports that send the audit elsewhere.
pub(super) struct Records {
    pub(super) events: Events,
    pub(super) figures: Figures,
    pub(super) tracer: Option<Tracer>,
    pub(super) audit: Audit,
    pub(super) audit_writer: Scribe,
    pub(super) names: NameFile,
    reports: Option<Reports>,
}

/// Opens the data folder of the orchestrator `id`, and starts the program's log.
pub(super) fn open(
    settings: &Settings,
    id: NodeId,
    map: Option<&SiteMap>,
    tls: Option<&Tls>,
    clock: impl Fn() -> Time,
) -> Result<(Restored, Records), String> {
    let name = names::node(id);
    let tracer = Tracer::start(settings, "orchestrator", &name)?;
    // The journal comes first: its lock keeps a second process away from the other files.
    let (mut journal, mut kept) = node::journal_with_keys(&settings.data, &name, settings.keys()?)?;
    settings.note_data(&format!("{name}.journal"));
    let folder = Folder::of(&settings.data, &name);
    // An observer has promised nothing, so a copy of its folder is as good as the original.
    let is_copy = folder.is_copy() && !settings.is_observer;
    // The only orchestrator has nobody to learn from, so to start from a copy is to restore it.
    if is_copy && settings.config.witnesses.len() == 1 && !folder.has_had_halt() {
        backup::mark_as_restored(settings, id, &mut journal, &mut kept)?;
        folder
            .note_halt()
            .map_err(|error| format!("data: {}: {error}", settings.data.display()))?;
    }
    let (boot, entries) = (kept.boot, kept.entries.len());
    let events = Events::start(settings, &name, map)?;
    let figures = Figures::open(
        settings
            .event_log(&name)?
            .as_ref()
            .map(|log| log.folder.as_path()),
    );
    let node = match settings.is_observer {
        true => Node::observer(settings.config.clone(), id, boot),
        false => events.coordinator(settings.config.clone(), id, boot),
    };
    let mut node = node::restored(node, kept.entries, clock())?;
    events.watch(&mut node);
    node.set_rights(session::rights(settings, tls));
    if let Some(succession) = settings.succession_rules()?.filter(|_| settings.is_observer) {
        node.manage_witnesses(succession.never_this_robot());
    }
    if settings.succession.require_founding {
        node.require_founding();
    }
    node.set_map(map::hash(map));
    if settings.lacks_traffic_choice() {
        node.require_traffic_choice();
    }
    if body_gate::note(settings, id).exists() {
        node.expect_real_bodies();
    }
    let kept_names = NameFile::open(&settings.data, &name, &node);

    let path = settings.data.join(format!("{name}.audit.jsonl"));
    let audit = Audit::open(&path, Keep::default()).map_err(|error| format!("data: {error}"))?;
    let audit_writer = audit_writer(audit.clone(), tls, settings)?;
    settings.data_warning().inspect(|warning| warn!("{warning}"));
    if is_copy {
        node = node.copied();
        let data = settings.data.display();
        if settings.config.witnesses.len() > 1 {
            warn!(
                "data: {data} is a copy: {name} learns from the others what it may have missed, and drops what they do not know. \
                 It changes nothing until it hears one that has its own folder"
            );
        } else {
            warn!(
                "data: {data} is a copy: {name} goes on from it. A new copy starts halted: see `fleetctl status`. \
                 --trust-copy makes the folder its own"
            );
        }
    }
    let reports = Reports::open(settings, &name, "audit", &path, || true)?;
    let restored = Restored {
        node,
        journal,
        folder,
        boot,
        entries,
    };
    Ok((
        restored,
        Records {
            events,
            figures,
            tracer,
            audit,
            audit_writer,
            names: kept_names,
            reports,
        },
    ))
}

impl Records {
    /// Writes and sends what still waits.
    pub(super) fn close(mut self) {
        self.names.save();
        self.figures.save();
        self.events.close();
        self.tracer.iter().for_each(Tracer::close);
        if let Some(reports) = self.reports {
            // What is not written by then is in the reports of the next start.
            let _ = self.audit.flush(WRITTEN);
            reports.end();
        }
    }
}

/// What writes the audit; with certificates it also has what Zenoh refuses.
fn audit_writer(audit: Audit, tls: Option<&Tls>, settings: &Settings) -> Result<Scribe, String> {
    let access = tls.map(|tls| tls.access.clone());
    match access.clone() {
        Some(access) => say::begin_with(Watch::new(audit.clone(), access, node::utc))?,
        None => say::begin(),
    }
    let mut audit_writer = Scribe::new(audit, access);
    audit_writer.list = AccessList::new(tls.cloned()).with_data(&settings.data);
    Ok(audit_writer)
}
