//! A robot in bad health hands over tasks.

use alloc::vec::Vec;

use super::{Forfeit, Held, RobotRole};
use crate::context::Context;
use crate::health::Restriction;
use crate::ids::TaskId;

impl RobotRole {
    pub(crate) const fn restriction(&self) -> &Restriction {
        &self.restriction
    }

    pub(crate) fn restrict(&mut self, mut restriction: Restriction, takes_part: bool, cx: &mut Context<'_>) {
        restriction
            .lost
            .retain(|ability| self.robot.abilities().contains(ability));
        if restriction == self.restriction {
            return;
        }
        (self.restriction, self.next_hello) = (restriction, cx.now.time);
        if !takes_part {
            return;
        }
        // The coordinator should know before it offers the tasks again.
        self.introduce(cx);
        let is_forbidden = |held: &&Held| {
            self.restriction
                .forbids(held.task.needs(), held.stops_done.is_some())
        };
        let tasks: Vec<TaskId> = self
            .held
            .values()
            .filter(is_forbidden)
            .map(|held| held.task.id())
            .collect();
        for task in tasks {
            self.forfeit(task, Forfeit::Application, cx);
        }
        self.steer(cx);
    }
}
