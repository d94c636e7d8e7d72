//! What a robot knows of tasks, for a witness that has lost its memory.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::tasks::Held;
use super::work::Work;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::message::{Message, News};
use crate::record::{Phase, TaskRecord, TaskState};
use crate::sorted::SortedSet;
use crate::task::Task;
use crate::transport::Class;

/// Bytes of how a task stands, at most.
const STATE: usize = 256;

/// Tells `witness` of the tasks that the robot owns or has ended, of those `for_sale`, and of `others` that it knows,
/// each with whether all that comes before that task is done.
pub(super) fn send_records<'a>(
    witness: NodeId,
    work: &'a Work,
    for_sale: impl Iterator<Item = &'a Arc<Task>> + Clone,
    others: &'a [(TaskRecord, bool)],
    cx: &mut Context<'_>,
) {
    let (tasks, news, now) = (work.tasks(), work.news(), cx.now.utc);
    let owned = tasks.iter().filter(|held| tasks.was_granted(held.id()));
    let owned = owned.map(|held| TaskRecord {
        task: held.task().clone(),
        submitted: now,
        state: TaskState {
            epoch: held.epoch(),
            phase: held.stops_done().map_or(Phase::Held, Phase::Running),
            robot: Some(work.robot().id()),
            ..TaskState::open()
        },
        order: held.order(),
    });
    let offered = for_sale.clone().map(|task| TaskRecord {
        state: TaskState::open(),
        ..TaskRecord::new(task.clone(), now)
    });
    let given_back = news.pending().filter(|(.., news)| **news != News::Done);
    let given_back = given_back.map(|(task, epoch, _)| (task, epoch));
    // The robot claims these again. Until then, their commitments keep others from them.
    let given_back = given_back.chain(work.commitments().waiting());
    let given_back = given_back.map(|(task, epoch)| TaskRecord {
        state: TaskState {
            epoch,
            ..TaskState::open()
        },
        ..TaskRecord::new(task.clone(), now)
    });
    let records = owned.chain(offered).chain(given_back);
    let records = records.chain(others.iter().map(|(record, _)| record.clone()));
    // What a task comes after was done before any robot was offered that task, and perhaps nobody else knows.
    let ready = tasks.iter().map(Held::task).chain(for_sale);
    let ready = ready.chain(news.pending().map(|(task, ..)| task));
    let ready = ready.chain(
        others
            .iter()
            .filter(|(_, ready)| *ready)
            .map(|(record, _)| &record.task),
    );
    let before: SortedSet<TaskId> = ready.flat_map(|task| task.after()).copied().collect();
    let before = before.into_iter().map(|task| (task, Epoch::ZERO));
    // First of all what is done: a task that others know as open must not be done again.
    let done: Vec<_> = news.done().chain(before).take(cx.config.limits.batch).collect();
    let bytes = |record: &TaskRecord| record.task.size_bound() + STATE;
    let batches = cx.config.limits.batches(records, bytes);
    let parts =
        core::iter::once((Vec::new(), done)).chain(batches.into_iter().map(|batch| (batch, Vec::new())));
    let mut parts = (0..).zip(parts).peekable();
    while let Some((part, (records, done))) = parts.next() {
        let more = parts.peek().is_some();
        let message = Message::Recall {
            records,
            done,
            part,
            more,
        };
        cx.out.send(witness, Class::Control, message);
    }
}
