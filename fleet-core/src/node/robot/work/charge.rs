//! When the robot goes to a charger, and when it leaves one.

use super::Work;
use crate::context::Context;
use crate::message::{Activity, Forfeit};
use crate::node::robot::charging::Want;
use crate::node::robot::service::Service;
use crate::node::robot::tasks::Held;
use crate::orders::ChargeError;
use crate::output::{Event, StopReason};
use crate::task::Priority;

impl Work {
    pub(super) fn charge_if_low(&mut self, service: &Service, cx: &mut Context<'_>) {
        let for_update = service.is_too_low_for_update(self.charge());
        if self.charging.begin_if_low(&self.robot, for_update, cx) {
            self.motion.forget_refuge();
        }
    }

    /// The robot lacks the charge for a task. It charges as soon as it is idle.
    pub(in crate::node::robot) fn want_charge(&mut self, want: Want) {
        self.charging.set_wanted(Some(want));
    }

    /// People send the robot to charge. It gives back the tasks that it has not begun.
    pub(in crate::node::robot) fn order_charge(&mut self, cx: &mut Context<'_>) -> Result<(), ChargeError> {
        self.charging.order(&self.robot, cx)?;
        self.forfeit_all(self.tasks.select(|held| !held.has_begun()), &Forfeit::Battery, cx);
        Ok(())
    }

    /// The robot charges before it does anything else. It keeps its tasks.
    pub(in crate::node::robot) fn leave_to_charge(&mut self, want: Want, cx: &mut Context<'_>) {
        self.turn_away(StopReason::Later, cx);
        self.want_charge(want.first());
    }

    /// The leader has a free charger for the robot. It goes there if it has nothing to do.
    pub(in crate::node::robot) fn top_up(&mut self, service: &Service, cx: &mut Context<'_>) {
        let is_idle = self.is_settled() && self.commitments.iter().next().is_none();
        if is_idle
            && service.takes_tasks()
            && service.may_set_out()
            && self.charging.begin_top_up(&self.robot, cx)
        {
            self.motion.forget_refuge();
        }
    }

    /// The robot leaves its charger to others, unless it needs the charge.
    pub(in crate::node::robot) fn give_way(&mut self, cx: &mut Context<'_>) {
        if self.activity() == Activity::Idle {
            self.charging.call_off();
            cx.out.event(Event::LeaveCharger);
        }
    }

    pub(in crate::node::robot) const fn take_call_off(&mut self) -> bool {
        self.charging.take_call_off()
    }

    /// Whether charging keeps the robot from its tasks. A robot that charges until a release stops in time.
    pub(super) fn goes_on_charging(&mut self, service: &Service, cx: &mut Context<'_>) -> bool {
        let for_update = service.is_too_low_for_update(self.charge());
        self.charging.review_optional(self.charge(), for_update, cx);
        if self.charging.is_top_up() && (!service.takes_tasks() || self.tasks.iter().any(Held::has_begun)) {
            self.give_way(cx);
        }
        if self.charging.comes_first() && !self.charging.is_on() {
            self.charge_if_low(service, cx);
        } else if self.charging.is_on() && self.tasks.iter().any(|held| !held.has_begun()) {
            self.replan(cx);
            let next = self.plan.next_task().and_then(|task| self.tasks.get(task));
            let may_go =
                next.is_some_and(|held| !held.has_begun() && self.tasks.may_begin(held.id(), cx.now.time));
            let is_critical = next.is_some_and(|held| self.priority_of(held.task()) == Priority::Critical);
            if may_go && !self.plan.is_early() && !self.plan.schedule().strands(0.0, cx.travel) {
                match is_critical && self.charging.may_leave(&self.robot).is_some() {
                    true => self.charging.break_off(),
                    false => self.charging.end(),
                }
            }
        }
        self.charging.is_on() || self.charging.comes_first()
    }

    /// Returns whether the robot has moved since the last look. `None` if no look is due.
    pub(in crate::node::robot) fn look_at_battery(&mut self, cx: &Context<'_>) -> Option<bool> {
        self.charging.look(self.robot.pose().place, cx.now.time)
    }

    /// The body has stopped charging, or cannot get to its charger.
    pub(in crate::node::robot) fn leave_charger(&mut self, cx: &mut Context<'_>) {
        self.charging.end_if_full(self.charge(), cx.config);
        self.charging.fail(cx.now.time);
        if self.charging.comes_first() {
            // Many chargers stop just short of a full battery.
            self.replan(cx);
            if !self.plan.schedule().strands(0.0, cx.travel) {
                self.charging.put_tasks_first();
            }
        }
    }
}
