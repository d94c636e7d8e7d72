//! Asks the leader why a task waits, for as long as the robot's application awaits the end of the task.

use std::time::Duration;

use fleet_core::{TaskId, Time, Turn};
use fleet_site::names;

use super::board::Board;
use super::news::News;

/// The time before each question. A task that a robot takes at once makes no news.
const PAUSE: Duration = Duration::from_secs(2);

pub(super) struct Inquiry {
    task: TaskId,
    board: Board,
    next: Option<Time>,
    told: Option<String>,
}

impl Inquiry {
    pub(super) const fn new(task: TaskId, board: Board) -> Self {
        Inquiry {
            task,
            board,
            next: None,
            told: None,
        }
    }

    /// Returns why the task waits, if the leader has just said that it needs a person.
    pub(super) fn step(&mut self, turn: &mut Turn<'_>) -> Option<String> {
        if turn.now < *self.next.get_or_insert(turn.now + PAUSE) {
            return None;
        }
        let answer = turn
            .node
            .ask_status(turn.now, self.task, turn.travel)
            .transpose()?;
        self.next = None;
        // The request for the end gets the same refusal, and reports it.
        let status = answer.ok()?;
        if status.waiting != self.told && self.board.has_readers() {
            if let Some(why) = &status.waiting {
                let (task, why) = (self.task, names::readable(why));
                self.board.publish(&News::Waits { task, why });
            }
            self.told.clone_from(&status.waiting);
        }
        status.waiting.filter(|_| status.needs_person)
    }
}
