//! A backup of an orchestrator's data, and how an orchestrator goes on from a copy.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use fleet_core::journal::{Journal, Recovered};
use fleet_core::{Node, NodeId, Time};
use fleet_files::durable;

use super::reading::Reading;
use crate::folder::Folder;
use crate::node::Disk;
use crate::out::outln;
use crate::setup::Settings;
use crate::{feed, names, node, restore};

/// The ends of the files that an orchestrator goes on from, beside its journal. Its archive is copied too.
const FILES: [&str; 5] = ["reading", "real-bodies", "names", "feed", "history"];
/// The end of the file with the published access list. It is named after the certificate.
const ACCESS: &str = ".access.json";
/// The start of 2025, in seconds since 1970.
const EPOCH: i64 = 1_735_689_600;
/// No orchestrator is started this many times between a backup and its use.
const LATER_STARTS: u32 = 100_000;

/// Copies what the orchestrator must remember into the folder `to`, which is made if it is not there. The orchestrator may
/// run meanwhile. The backup is a data folder, on which no orchestrator starts before [`trust_copy`].
///
/// # Errors
/// If the orchestrator has no memory, `to` is not empty, or a file cannot be copied.
pub fn back_up(settings: &Settings, to: &Path) -> Result<(), String> {
    let (id, name) = orchestrator(settings)?;
    let files = || fs::read_dir(to).into_iter().flatten().flatten();
    if to.is_file() || files().next().is_some() {
        return Err(format!(
            "--backup: {} exists already: name a new or empty folder",
            to.display()
        ));
    }
    let copied = copy_files(settings, id, to).map_err(|error| format!("--backup {}: {error}", to.display()));
    // Half a backup must not pass for a whole one.
    let tasks = copied
        .and_then(|()| open_tasks(settings, id, to))
        .inspect_err(|_| {
            let _ = fs::remove_dir_all(feed::archive_folder(to, &name));
            files().for_each(|file| drop(fs::remove_file(file.path())));
        })?;
    outln!("{name}: the backup in {} has {tasks} open tasks", to.display());
    Ok(())
}

/// Lets the orchestrator go on from its data folder although that is a copy. This is safe only if no orchestrator of the
/// site has a memory of its own any more. The site starts with a locked halt, and this prints what people must check.
///
/// # Errors
/// If the orchestrator runs, or its folder has no memory or cannot be written.
pub fn trust_copy(settings: &Settings) -> Result<(), String> {
    let (id, name) = orchestrator(settings)?;
    let tasks = open_tasks(settings, id, &settings.data)?;
    let (mut journal, mut kept) = node::journal_with_keys(&settings.data, &name, settings.keys()?)?;
    journal.count_from(later_restart_count(kept.boot));
    mark_as_restored(settings, id, &mut journal, &mut kept)?;
    let folder = Folder::of(&settings.data, &name);
    folder
        .settle()
        .map_err(|error| format!("data: {}: {error}", settings.data.display()))?;
    outln!(
        "{name} goes on from this copy, with {tasks} open tasks. Start it first, and any other orchestrators with empty \
         data folders. `fleetctl status` then keeps this list up to date"
    );
    print_checks(settings, id, kept)
}

/// Stores the halt of a restore in the `journal` that has `kept` these entries, and notes in the feeds where they end.
pub(super) fn mark_as_restored(
    settings: &Settings,
    id: NodeId,
    journal: &mut Journal<Disk>,
    kept: &mut Recovered,
) -> Result<(), String> {
    feed::mark_as_restored(settings, &names::node(id))?;
    restore::add_halt(&settings.config, id, kept.boot, &mut kept.entries)?;
    journal
        .compact(kept.entries.iter().cloned())
        .map_err(|error| format!("data: {error}"))
}

fn print_checks(settings: &Settings, id: NodeId, kept: Recovered) -> Result<(), String> {
    let name = names::node(id);
    // Without its map the list is only shorter. The orchestrator says what is wrong with that when it starts.
    let map = Reading::open(settings, &name).ok().and_then(|(_, map)| map);
    let whole = settings.with_resources(map.as_ref());
    let config = whole.as_ref().map_or(&settings.config, |whole| &whole.config);
    let node = Node::coordinator(config.clone(), id, kept.boot);
    let mut node = node::restored(node, kept.entries, Time::ZERO)?;
    if let Ok(Some(rules)) = settings.traffic_rules(map.as_ref()) {
        let _ = node.control_movement(rules.rules().clone());
    }
    names::load(&settings.data.join(format!("{name}.names")));
    names::note_node(&node);
    restore::checks(&node, Time::ZERO, map.as_ref())
        .iter()
        .for_each(restore::print);
    Ok(())
}

/// Refuses a data folder that is a backup. An orchestrator would drop its tasks as soon as it heard others, also if
/// those had begun an empty fleet.
pub(super) fn refuse_untrusted(data: &Path) -> Result<(), String> {
    Folder::backup_of(data).map_or(Ok(()), |name| {
        Err(format!(
            "data: {} is a backup of {name}. If another orchestrator still has its own folder, start with an empty one. If \
             none has, stop all, and run the orchestrator once with --id {name} --trust-copy",
            data.display()
        ))
    })
}

/// A robot that still runs may know of starts after the copy was made, and would make the orchestrator drop the copy as
/// outdated. The calendar gives a count above those, also above that of an earlier use of the same copy.
fn later_restart_count(boot: u32) -> u32 {
    let seconds = (node::utc().as_micros() / 1_000_000 - EPOCH).clamp(0, i32::MAX.into());
    boot.saturating_add(LATER_STARTS).max(seconds as u32)
}

/// The id and the name of an orchestrator that has a journal.
fn orchestrator(settings: &Settings) -> Result<(NodeId, String), String> {
    let (_, id) = settings.as_orchestrator()?;
    let name = names::node(id);
    match settings.data.join(format!("{name}.journal")).is_file() {
        true => Ok((id, name)),
        false => Err(format!(
            "data: {} has no journal of {name}: give the same settings, --id and --data as to the orchestrator",
            settings.data.display()
        )),
    }
}

/// A journal only grows, or is replaced as a whole. So a copy of it is a journal too, at worst with a torn last frame.
fn copy_files(settings: &Settings, id: NodeId, to: &Path) -> io::Result<()> {
    let name = names::node(id);
    durable::create_private_folder(to)?;
    // The folder may have been there, empty. That fails on a mount point of another user, or a disk without permissions.
    let _ = File::open(to).and_then(|folder| durable::make_private(&folder));
    Folder::mark_as_backup(to, &name)?;
    let copy = |file: &str| copy_file(&settings.data.join(file), &to.join(file));
    let own = FILES.map(|end| format!("{name}.{end}"));
    for entry in fs::read_dir(&settings.data)? {
        let file = entry?.file_name().to_string_lossy().into_owned();
        if own.contains(&file) || file.ends_with(ACCESS) {
            copy(&file)?;
        }
    }
    // After the feeds, so that it has all that has left them.
    copy_archive(
        &feed::archive_folder(&settings.data, &name),
        &feed::archive_folder(to, &name),
    )?;
    copy(&format!("{name}.journal"))?;
    File::open(to)?.sync_all()
}

/// The copy is private even if an earlier release has left the file readable.
fn copy_file(from: &Path, to: &Path) -> io::Result<()> {
    let mut source = File::open(from)?;
    let mut copy = durable::owner_only().write(true).create_new(true).open(to)?;
    io::copy(&mut source, &mut copy)?;
    copy.sync_all()
}

fn copy_archive(from: &Path, to: &Path) -> io::Result<()> {
    if !from.is_dir() {
        return Ok(());
    }
    durable::create_private_folder(to)?;
    for entry in fs::read_dir(from)? {
        let file = entry?.file_name();
        match copy_file(&from.join(&file), &to.join(&file)) {
            // The orchestrator has deleted or renamed it meanwhile.
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            copied => copied?,
        }
    }
    File::open(to)?.sync_all()
}

/// Reads the journal in `folder` as the orchestrator would, and counts the tasks that have not ended.
fn open_tasks(settings: &Settings, id: NodeId, folder: &Path) -> Result<usize, String> {
    let name = names::node(id);
    let (_, kept) = node::journal_with_keys(folder, &name, settings.keys()?)?;
    let node =
        Node::coordinator(settings.config.clone(), id, kept.boot).map_err(|wrong| wrong.to_string())?;
    let node = node
        .with_memory(kept.entries)
        .map_err(|error| format!("data: {error}"))?;
    if !node.is_ready() {
        return Err(format!(
            "data: the journal of {name} may still lack tasks, because {name} began with an empty data folder a short while ago, or \
             waits for the other orchestrators. Take a new backup in a few seconds, or from another orchestrator"
        ));
    }
    Ok(node
        .records()
        .filter(|record| !record.state.phase.is_terminal())
        .count())
}
