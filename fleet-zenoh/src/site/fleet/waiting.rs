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

    pub(super) fn step(&mut self, turn: &mut Turn<'_>) {
        if turn.now < *self.next.get_or_insert(turn.now + PAUSE) || !self.board.has_readers() {
            return;
        }
        let Some(answer) = turn.node.ask_status(turn.now, self.task, turn.travel).transpose() else {
            return;
        };
        self.next = None;
        // The request for the end gets the same refusal, and reports it.
        let why = answer.ok().and_then(|status| status.waiting);
        if why != self.told {
            if let Some(why) = &why {
                let (task, why) = (self.task, names::readable(why));
                self.board.publish(&News::Waits { task, why });
            }
            self.told = why;
        }
    }
}
