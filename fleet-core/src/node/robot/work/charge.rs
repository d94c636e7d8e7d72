//! What people, the leader and the resources tell the robot about its charging.

use alloc::string::String;
use alloc::vec::Vec;

use super::super::service::Service;
use super::Work;
use crate::context::Context;
use crate::message::{Activity, Forfeit};
use crate::orders::ChargeError;
use crate::output::Event;
use crate::time::Time;

impl Work {
    /// People send the robot to charge. It gives back the tasks that it has not begun.
    pub(in super::super) fn order_charge(&mut self, cx: &mut Context<'_>) -> Result<(), ChargeError> {
        self.charging.order(&self.robot, cx)?;
        self.forfeit_all(self.tasks.select(|held| !held.has_begun()), &Forfeit::Battery, cx);
        Ok(())
    }

    /// The leader has a free charger for the robot. It goes there if it has nothing to do.
    pub(in super::super) fn top_up(&mut self, service: &Service, cx: &mut Context<'_>) {
        let is_idle = self.is_settled() && self.commitments.iter().next().is_none();
        if is_idle
            && service.takes_tasks()
            && service.may_set_out()
            && self.charging.begin_top_up(&self.robot, cx)
        {
            self.motion.forget_refuge();
        }
    }

    /// Returns whether the robot has moved since the last look. `None` if no look is due.
    pub(in super::super) fn look_at_battery(&mut self, cx: &Context<'_>) -> Option<bool> {
        self.charging.look(self.robot.pose().place, cx.now.time)
    }

    /// The body has stopped charging, or cannot get to its charger.
    pub(in super::super) fn leave_charger(&mut self, cx: &mut Context<'_>) {
        self.charging.end_if_full(self.charge(), cx.config);
        self.charging.fail(cx.now.time);
        self.go_on_if_charged(cx);
    }

    pub(in super::super) fn begin_charge(&mut self, now: Time) {
        self.charging.dock(self.charge(), now);
    }

    /// The body has ended its charge by itself, perhaps below the level that it was asked for.
    pub(in super::super) fn finish_charge(&mut self, cx: &mut Context<'_>) {
        self.charging.end_if_full(self.charge(), cx.config);
        self.charging.end_short(&self.robot, cx);
        self.leave_charger(cx);
    }

    pub(super) fn end_stalled_charge(&mut self, cx: &mut Context<'_>) {
        if self.charging.has_stalled(self.charge(), cx.now.time) {
            self.charging.end_short(&self.robot, cx);
            cx.out.event(Event::LeaveCharger);
            self.go_on_if_charged(cx);
        }
    }

    /// The leader asks the robot to let another charge first.
    pub(in super::super) fn share_charger(&mut self, cx: &mut Context<'_>) {
        if self.activity() == Activity::Idle {
            self.give_way(cx);
        } else if self.charging.share(self.charge(), cx.now.time) {
            cx.out.event(Event::LeaveCharger);
            self.go_on_if_charged(cx);
        }
    }

    /// The robot leaves its charger to others, unless it needs the charge.
    pub(super) fn give_way(&mut self, cx: &mut Context<'_>) {
        if self.activity() == Activity::Idle {
            self.charging.call_off();
            cx.out.event(Event::LeaveCharger);
        }
    }

    /// A charge has ended early. If it came before the robot's tasks, it may be enough for them.
    fn go_on_if_charged(&mut self, cx: &mut Context<'_>) {
        if self.charging.comes_first() {
            self.replan(cx);
            if !self.plan.schedule().strands(0.0, &mut cx.travel) {
                self.charging.put_tasks_first();
            }
        }
    }

    pub(in super::super) fn limit_wait_for_charger(&mut self, lacks_floor: bool, cx: &mut Context<'_>) {
        self.charging.limit_wait(lacks_floor, &self.robot, cx);
    }

    pub(in super::super) fn choose_chargers(&mut self, cx: &mut Context<'_>) -> Option<Vec<String>> {
        self.charging.choose_shared(&self.robot, cx)
    }
}
