//! What time it is for people, which a node must be told.

use super::recording::Input;
use super::{Node, Parts};
use crate::context::Context;
use crate::ids::TaskId;
use crate::message::{Between, Message};
use crate::output::Event;
use crate::task::Task;
use crate::time::{Time, UtcTime};

impl Node {
    /// Tells the node what time it is on the calendar. Call this at the start of the node, and after each correction of
    /// the system's calendar.
    ///
    /// Without this call the node's calendar begins in 1970, and a task that is released today waits for decades.
    /// [`Event::CalendarUnset`] tells when that matters.
    pub fn set_utc(&mut self, now: Time, utc: UtcTime) {
        self.note(|| Input::Utc(now, utc));
        self.calendar.set(now, utc);
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.handle_calendar(self.calendar.at(now));
        }
    }

    /// Returns the calendar time of this node at `now`. `None` if [`set_utc`](Self::set_utc) was never called.
    pub fn utc(&self, now: Time) -> Option<UtcTime> {
        self.calendar.is_set().then(|| self.calendar.at(now).utc)
    }
}

/// The task, if the calendar decides when it is done.
pub(super) fn timed(task: &Task) -> Option<TaskId> {
    let times = [task.release(), task.due(), task.deadline()];
    times.iter().any(Option::is_some).then(|| task.id())
}

impl Parts<'_> {
    /// Looks for tasks with times, as long as this node does not know what time it is.
    pub(super) fn see_times(&mut self, message: &Message, cx: &mut Context<'_>) {
        if self.calendar.is_set() {
            return;
        }
        let found = match message {
            Message::Announce(lots) => lots.iter().find_map(|lot| timed(&lot.task)),
            Message::Award(award) => timed(&award.lot.task),
            Message::Tasks { tasks, .. } => {
                let mut content = tasks.iter().filter_map(|posting| posting.content.as_ref());
                content.find_map(|(task, _)| timed(task))
            }
            Message::Witness(_, Between::Records { records, .. }) => {
                records.iter().find_map(|record| timed(&record.task))
            }
            _ => None,
        };
        self.miss_calendar(found, cx);
    }

    /// Tells the application, once, that this node needs the calendar for a task.
    pub(super) fn miss_calendar(&mut self, task: Option<TaskId>, cx: &mut Context<'_>) {
        if let Some(task) = task
            && self.calendar.begin_to_miss()
        {
            cx.out.event(Event::CalendarUnset(task));
        }
    }
}
