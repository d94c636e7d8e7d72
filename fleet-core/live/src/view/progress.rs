//! How far a task has come.

use fleet_core::ledger::TaskRecord;
use fleet_core::{Load, Phase, Task};

pub(super) fn stops_done(record: &TaskRecord) -> usize {
    match record.state.phase {
        Phase::Running(stops) => stops as usize,
        Phase::Done => record.task.stops().len(),
        _ => 0,
    }
}

/// What a robot carries for `task` when it has done this many `stops`.
pub(super) fn load_after(task: &Task, stops: usize) -> Load {
    let done = task.stops().iter().take(stops);
    done.fold(Load::default(), |load, stop| load + stop.load)
}
