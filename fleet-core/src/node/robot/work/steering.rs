//! What the body is told: to begin the next task, to turn away from one, to stand or to charge.

use super::super::charging::Want;
use super::super::service::Service;
use super::super::tasks::Held;
use super::Work;
use crate::context::Context;
use crate::ids::TaskId;
use crate::message::Forfeit;
use crate::output::StopReason;
use crate::task::{Alone, Priority};
use crate::time::UtcTime;

impl Work {
    /// Makes the body do what the plan says is next.
    pub(in super::super) fn steer(&mut self, service: &Service, cx: &mut Context<'_>) {
        // However late the call is: what this robot may not do any longer, its body must not begin.
        for task in self.tasks.expiring(cx.now.time, cx.config) {
            self.lose_lease(task, service, cx);
        }
        self.charging
            .see_cut_off(&self.briefed.get().chargers, &self.robot, cx);
        if !service.may_set_out() || self.goes_on_charging(service, cx) {
            return;
        }
        if self.plan.take_growth() {
            self.replan(cx);
            self.plan.improve(cx);
        }
        if self.plan.take_loss() {
            self.let_urgent_tasks_pass(cx);
        }
        self.call_off_late_interruption(cx);
        let (next, now) = (self.plan.next_task(), cx.now.time);
        if self.motion.task() == next {
            if next.is_none() {
                self.charge_if_low(service, cx);
            } else if self.should_wait_aside(cx) {
                self.turn_away(StopReason::Later, cx);
            }
            return;
        }
        // A task that may not begin yet, or is paused, keeps nothing else from going on.
        if next.is_some_and(|task| !self.tasks.may_begin(task, now)) {
            return;
        }
        if self.interruptible_work().is_some() {
            // The work goes on until the robot has to set out for the more urgent task.
            self.replan(cx);
            if self.is_early(cx) {
                return;
            }
        }
        self.turn_away(StopReason::Later, cx);
        self.let_urgent_tasks_pass(cx);
        self.shed(0.0, cx);
        let task = match self.plan.next_task() {
            Some(task) if !self.is_early(cx) => task,
            _ => return self.charge_if_low(service, cx),
        };
        if let Some(held) = self.tasks.get(task)
            && self.tasks.may_begin(task, now)
        {
            self.charging.set_wanted(None);
            self.motion.start(held, cx);
        }
    }

    /// The robot may have passed its last interruptible stop while the more urgent task waited for its grant or its release.
    fn call_off_late_interruption(&mut self, cx: &mut Context<'_>) {
        let is_passed = |held: &&Held| {
            held.has_begun()
                && held.task().interruptible_stops() > 0
                && self.plan.next_task() != Some(held.id())
        };
        if let Some(task) = self.in_hand().filter(is_passed).map(Held::id)
            && self.interruptible_work().is_none()
        {
            self.replan(cx);
            self.put_first(task, cx);
        }
    }

    /// The robot charges before it does anything else. It keeps its tasks.
    pub(in super::super) fn leave_to_charge(&mut self, want: Want, cx: &mut Context<'_>) {
        self.turn_away(StopReason::Later, cx);
        self.want_charge(want.first());
    }

    /// When the other robots of the team of the next task will be there at the earliest, if the leader has said so lately.
    fn team_due(&self, cx: &Context<'_>) -> Option<UtcTime> {
        let due = self
            .tasks
            .team_due(self.plan.next_task()?, cx.now.time, cx.config)?;
        Some(cx.now.utc + due.since(cx.now.time))
    }

    fn is_early(&self, cx: &Context<'_>) -> bool {
        self.plan.is_early(self.team_due(cx))
    }

    /// Whether the robot comes near a first stop at which it could not begin for a while.
    fn should_wait_aside(&mut self, cx: &mut Context<'_>) -> bool {
        let team = self.team_due(cx);
        let may_wait = |held: &Held| team.is_some() || held.is_for_later(cx.now.utc);
        if !(self.motion.is_on_the_way() && self.in_hand().is_some_and(may_wait)) {
            return false;
        }
        self.replan(cx);
        self.plan.should_wait_aside(team)
    }

    /// People have halted the robot. It keeps its tasks.
    pub(in super::super) fn stand_still(&mut self, cx: &mut Context<'_>) {
        self.turn_away(StopReason::Paused, cx);
        self.charging.interrupt();
    }

    /// The robot may not drive, so it must not keep a charger from others. If it is at its charger, it charges on.
    pub(in super::super) fn give_up_way_to_charger(&mut self, cx: &mut Context<'_>) {
        if !self.charging.has_arrived(&self.robot, cx) {
            self.charging.interrupt();
        }
    }

    /// Sends the body to its refuge, if it has one. A robot that must stand goes there when it may move again.
    pub(in super::super) fn go_to_refuge(&self, service: &Service, cx: &mut Context<'_>) {
        if !service.must_stand() {
            self.motion.retreat(cx);
        }
    }

    /// The body has stopped and forgotten its goal, because a lease on a resource is ending.
    pub(in super::super) fn lose_way(&mut self, service: &Service, cx: &mut Context<'_>) {
        match self.motion.task() {
            Some(task) => self.lose_lease(task, service, cx),
            None => self.go_to_refuge(service, cx),
        }
        if !self.charging.needs_resource() {
            self.charging.interrupt();
        }
    }

    /// Gives a task back because a lease ends. If the body was at it, the task says whether the body retreats.
    fn lose_lease(&mut self, task: TaskId, service: &Service, cx: &mut Context<'_>) {
        let in_hand = self.in_hand().filter(|held| held.id() == task);
        let retreats = in_hand.is_some_and(|held| held.task().alone() == Alone::Retreat);
        if in_hand.is_some() {
            self.trail.note_loss(task, cx);
        }
        self.forfeit(task, Forfeit::LeaseLost, cx);
        if retreats && self.motion.find_refuge(self.robot.pose().place, cx) {
            self.go_to_refuge(service, cx);
        }
    }

    /// Stops the task in hand, which stays in the plan.
    pub(super) fn turn_away(&mut self, why: StopReason, cx: &mut Context<'_>) {
        if let Some(task) = self.motion.task() {
            self.tasks.leave_team(task);
            self.motion.stop(task, why, cx);
        }
    }

    /// What comes first in the plan and has not begun goes behind the more urgent tasks that it would make wait.
    fn let_urgent_tasks_pass(&mut self, cx: &mut Context<'_>) {
        self.replan(cx);
        for _ in 0..self.tasks.len() {
            let Some(job) = self.plan.take_out_blocker(cx) else {
                return;
            };
            self.put_back_or_forfeit(&job, cx);
        }
    }

    /// Gives back the first tasks while there is no room for them, and
    /// the last ones until the battery and `allowance` joules last for the rest.
    pub(in super::super) fn shed(&mut self, allowance: f64, cx: &mut Context<'_>) {
        while let Some(held) = self.plan.next_task().and_then(|task| self.tasks.get(task))
            && self.is_too_loaded_for(held)
        {
            self.give_up(held.id(), Forfeit::Displaced, cx);
        }
        while let Some(task) = self.plan.beyond_battery(allowance, cx)
            && !self.tasks.get(task).is_some_and(Held::has_begun)
        {
            self.want_charge(Want::default());
            self.forfeit(task, Forfeit::Battery, cx);
        }
    }

    fn charge_if_low(&mut self, service: &Service, cx: &mut Context<'_>) {
        let for_update = service.is_too_low_for_update(self.charge());
        if self.charging.begin_if_low(&self.robot, for_update, cx) {
            self.motion.forget_refuge();
        }
    }

    /// The robot lacks the charge for a task. It charges as soon as it is idle.
    pub(in super::super) fn want_charge(&mut self, want: Want) {
        self.charging.set_wanted(Some(want));
    }

    /// Whether charging keeps the robot from its tasks. A robot that charges until a release stops in time.
    fn goes_on_charging(&mut self, service: &Service, cx: &mut Context<'_>) -> bool {
        self.end_stalled_charge(cx);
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
            if may_go && !self.is_early(cx) && !self.plan.schedule().strands(0.0, &mut cx.travel) {
                match is_critical && self.charging.may_leave(&self.robot).is_some() {
                    true => self.charging.break_off(),
                    false => self.charging.end(),
                }
            }
        }
        self.charging.is_on() || self.charging.comes_first()
    }
}
