//! The work of a robot that hears no majority of the witnesses.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::super::service::Service;
use super::Work;
use crate::context::Context;
use crate::ids::TaskId;
use crate::message::Activity;
use crate::task::Task;
use crate::time::Time;

impl Work {
    /// Begins the best-effort tasks that the robot has chosen, and returns them.
    pub(in super::super) fn begin_without_grant(
        &mut self,
        service: &Service,
        cx: &mut Context<'_>,
    ) -> Vec<Arc<Task>> {
        let tasks = self.tasks.take_without_grant(cx.now.time);
        if !tasks.is_empty() {
            self.steer(service, cx);
        }
        tasks
    }

    /// Notes where the robot has a link, and sends it back there when it is idle without one.
    pub(in super::super) fn follow_link(&mut self, has_link: bool, service: &Service, cx: &mut Context<'_>) {
        let here = self.robot.pose().place;
        if has_link {
            return self.trail.note_link(here, cx);
        }
        if self.activity() == Activity::Idle
            && let Some(goal) = self.trail.goal(here, cx)
            && self.motion.set_way_back(goal, cx.config)
        {
            self.go_to_refuge(service, cx);
        }
    }

    pub(in super::super) fn is_out_of_reach(&self, task: TaskId, now: Time) -> bool {
        self.trail.bars(task, now)
    }
}
