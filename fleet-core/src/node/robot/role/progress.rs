//! What the robot tells the witnesses of its progress, and what it hears of the progress of its team.

use core::time::Duration;

use super::RobotRole;
use crate::context::Context;
use crate::ids::TaskId;
use crate::message::progress::ProgressMessage;

impl RobotRole {
    /// Runs after each input, and learns whether the body `tries` to move, and whether it `needs_person`, as after a fall.
    /// Returns what the witnesses should hear now.
    pub(crate) fn watch_progress(
        &mut self,
        tries: bool,
        needs_person: bool,
        cx: &Context<'_>,
    ) -> Option<ProgressMessage> {
        if needs_person || self.must_stand() {
            self.work.excuse_work(cx.now);
        }
        self.work
            .watch_drive(tries && !self.must_stand(), self.speed(), cx.now.time);
        let (beat, overrun) = ((self.boot(), self.last_ask()), self.work.overrun(cx.now.time));
        let before = core::mem::replace(&mut self.reported_overdue, overrun.map(|_| beat.1));
        (before != self.reported_overdue).then_some(ProgressMessage::Overdue { beat, overrun })
    }

    pub(crate) fn has_open_effect(&self, task: TaskId) -> bool {
        self.work.commitments().has_open_effect(task)
    }

    pub(crate) fn is_repeated(&self, task: TaskId) -> bool {
        self.work.tasks().get(task).is_some_and(|held| held.is_repeated())
    }

    #[cfg(feature = "sim")]
    pub(crate) fn urgency_of(&self, task: TaskId) -> Option<crate::standing::Urgency> {
        self.work.plan().urgency_of(task)
    }

    pub(crate) const fn note_unseen_motion(&mut self) {
        self.work.note_unseen_motion();
    }

    /// The leader expects the last of the other robots of the team of `task` in this time, at the earliest.
    pub(crate) fn expect_team(&mut self, task: TaskId, wait: Duration, cx: &mut Context<'_>) {
        self.work.expect_team(task, wait, cx.now.time);
        self.steer_and_claim(cx);
    }
}
