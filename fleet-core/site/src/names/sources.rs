//! Fills the table of long names from a node and from a file.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use fleet_core::{Event, Node, Task};

use super::table::{KEPT, NOTED, table};
use super::{LONGEST, id, is_long, note};

/// Notes the name of `task`, and keeps that of the robot which it is for.
pub fn note_task(task: &Task) {
    if let Some(name) = task.name() {
        note(task.id().uuid().as_u128(), name);
    }
    if let Some(robot) = task.robot() {
        keep_id(robot.uuid().as_u128());
    }
}

/// Notes the name of the task that an `event` of `node` is about.
pub fn note_event(event: &Event, node: &Node) {
    let task = match event {
        Event::Start { task, .. } => return note_task(task),
        Event::Awarded(award) => award.task,
        Event::Accepted(task)
        | Event::Conflict(task)
        | Event::Lost { task, .. }
        | Event::Duplicated { task, .. }
        | Event::Unsold { task, .. }
        | Event::Task { task, .. } => *task,
        _ => return,
    };
    if let Some(record) = node.record(task) {
        note_task(&record.task);
    }
}

/// Notes the names that `node` still needs, so that newer ones do not push them out. Call this about once a minute.
pub fn note_node(node: &Node) {
    let ended = node.records().filter(|record| record.state.phase.is_terminal());
    ended.take(NOTED / 2).for_each(|record| note_task(&record.task));
    note_present(node);
}

/// Like [`note_node`], but without the tasks that have ended, which are most. Call this every few seconds.
pub fn note_present(node: &Node) {
    let open = node.records().filter(|record| !record.state.phase.is_terminal());
    open.take(NOTED / 2).for_each(|record| note_task(&record.task));
    let members = node.known_members();
    let robots = members.map(|member| member.robot().id().node());
    for node in robots.chain(node.config().witnesses.iter().copied()) {
        keep_id(node.uuid().as_u128());
    }
}

/// Notes the name of a robot or an orchestrator. No number of tasks pushes it out, and [`save`] writes it.
pub fn keep(name: &str) {
    if let Ok(id) = id(name) {
        keep_id(id);
    }
}

fn keep_id(id: u128) {
    if !is_long(id) {
        return;
    }
    let mut table = table();
    if let Some(name) = table.get(id).map(str::to_owned) {
        table.kept.insert(id, &name);
    }
}

/// [Keeps](keep) the names of a file that has one in each line. A missing file has none, and a damaged line is skipped.
pub fn load(path: &Path) {
    let (mut bytes, most) = (Vec::new(), 2 * KEPT * (LONGEST + 1));
    // Without the file, programs only show ids until they hear the names again.
    let _ = File::open(path).and_then(|file| file.take(most as u64).read_to_end(&mut bytes));
    String::from_utf8_lossy(&bytes).lines().for_each(keep);
}

/// Writes the [kept](keep) names for [`load`], if there are new ones. `saved` is 0, or what the last call has returned.
///
/// # Errors
/// If the file cannot be written.
pub fn save(path: &Path, saved: u64) -> io::Result<u64> {
    let table = table();
    let added = table.kept.added;
    if added != saved {
        let text: String = table.kept.names().flat_map(|name| [name, "\n"]).collect();
        drop(table);
        fleet_files::durable::replace_private(path, text.as_bytes())?;
    }
    Ok(added)
}
