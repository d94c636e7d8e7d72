//! The tasks within a message, and the same message for builds that know no names and actions.

use alloc::sync::Arc;

use super::{Between, Message};
use crate::record::TaskRecord;
use crate::task::Task;

impl Message {
    /// Whether a task in the message has a name or actions.
    pub(crate) fn has_details(&self) -> bool {
        let of_record = |record: &TaskRecord| record.task.has_details();
        match self {
            Message::Announce(lots) => lots.iter().any(|lot| lot.task.has_details()),
            Message::Award(award) => award.lot.task.has_details(),
            Message::Tasks { tasks, .. } => {
                let mut contents = tasks.iter().flat_map(|posting| &posting.content);
                contents.any(|(task, _)| task.has_details())
            }
            Message::Recall { records, .. } | Message::Witness(_, Between::Records { records, .. }) => {
                records.iter().any(of_record)
            }
            Message::Witness(_, Between::Memory { records, .. }) => {
                records.iter().any(|(record, _)| of_record(record))
            }
            _ => false,
        }
    }

    /// The same message with tasks that have no name and no actions. They still need the abilities of their actions.
    pub(crate) fn without_details(&self) -> Message {
        let strip = |task: &mut Arc<Task>| *task = Task::without_details(task);
        let mut plain = self.clone();
        match &mut plain {
            Message::Announce(lots) => lots.iter_mut().for_each(|lot| lot.task.drop_details()),
            Message::Award(award) => award.lot.task.drop_details(),
            Message::Tasks { tasks, .. } => {
                let contents = tasks.iter_mut().flat_map(|posting| &mut posting.content);
                contents.for_each(|(task, _)| strip(task));
            }
            Message::Recall { records, .. } | Message::Witness(_, Between::Records { records, .. }) => {
                records.iter_mut().for_each(|record| strip(&mut record.task));
            }
            Message::Witness(_, Between::Memory { records, .. }) => {
                records.iter_mut().for_each(|(record, _)| strip(&mut record.task));
            }
            _ => {}
        }
        plain
    }
}
