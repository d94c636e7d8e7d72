//! Passes on what one stage returns to the next: open tasks to the horizon, its plan to delivery, and listings to the market.

use super::Coordinator;
use super::planning::delivery::Dispatch;
use super::timers::Timer;
use super::witness::tasks::Row;
use crate::context::Context;
use crate::ids::TaskId;
use crate::message::Message;
use crate::output::Reopened;
use crate::time::pause;
use crate::transport::Class;

impl Coordinator {
    /// A task may have become open.
    pub(super) fn offer(&mut self, task: TaskId, cx: &Context<'_>) {
        self.shortlists.note_change();
        self.briefings.send_before_bids(&self.facts, cx);
        if self.facts.sells() {
            self.market.offer(task, &self.facts);
        } else if self.facts.tasks.get(task).is_some_and(|row| !row.is_owned()) {
            self.plan_for(task, cx);
        }
    }

    pub(super) fn plan_for(&mut self, task: TaskId, cx: &Context<'_>) {
        self.proposals.ask_soon(cx);
        if self.horizon.see_open(task, &self.facts, cx) {
            self.delivery.dispatch_by(cx.now.time + cx.config.gather);
        }
    }

    /// A robot claims a task no more. If it waited for that lease alone, it need not any longer.
    pub(super) fn released(&mut self, task: TaskId, cx: &Context<'_>) {
        let waits = |row: &Row| row.owner().is_none() && self.market.backoff_until(task).is_none();
        if self.facts.tasks.get(task).is_some_and(waits) {
            self.offer(task, cx);
        }
    }

    /// Something about a task has changed that matters to the others of its team.
    pub(super) fn rally(&mut self, task: TaskId, cx: &Context<'_>) {
        let team = self.facts.team_of(task);
        if team.is_empty() {
            return;
        }
        for fellow in team {
            self.posts.note(fellow);
            self.see_team(fellow, cx);
        }
        self.offer(task, cx);
    }

    /// Its robot gave it back because the team did not come together: it rests, longer each time.
    pub(super) fn part(&mut self, task: TaskId, cx: &Context<'_>) {
        if let Some(row) = self.facts.tasks.get_mut(task) {
            let until = cx.now.time + pause(cx.config.reoffer, row.parted, task.uuid().as_u128() as u64);
            (row.parted, row.apart) = (row.parted.saturating_add(1), Some(until));
            self.timers.set(until, Timer::Regroup(task));
        }
    }

    /// Ends the rest of a task whose team did not come together.
    pub(super) fn regroup(&mut self, task: TaskId, cx: &Context<'_>) {
        if let Some(row) = self.facts.tasks.get_mut(task)
            && row.apart.take().is_some()
        {
            self.offer(task, cx);
        }
    }

    /// Works out which tasks inherit urgency, for the plan and for the robots.
    pub(super) fn pass_on_urgency(&mut self, cx: &Context<'_>) {
        let facts = &mut self.facts;
        if facts.inheritance.update(&facts.tasks, &facts.witness, cx) {
            self.shortlists.note_change();
            self.proposals.ask_soon(cx);
            self.horizon.revise_soon(facts, cx);
        }
        // A new leader has known all this before, and has told nobody.
        if !facts.inheritance.ready().is_empty() {
            self.briefings.send_soon(cx);
        }
    }

    /// Revises and delivers the plan, as far as that is due.
    pub(super) fn plan_and_deliver(&mut self, cx: &mut Context<'_>) {
        let is_revised = self.revise_plan(cx);
        let facts = &self.facts;
        if is_revised {
            self.delivery.begin(self.horizon.plan(), facts, &self.market, cx);
            self.briefings.see_plan(&self.horizon, facts, cx);
            self.shortlists.note_change();
        }
        let dispatch = self.delivery.step(&self.horizon, facts, &self.market, cx);
        self.sell(dispatch, cx);
    }

    /// Revises the plan, as far as that is due and fits into this call. Returns whether there is a new one.
    fn revise_plan(&mut self, cx: &mut Context<'_>) -> bool {
        let is_due = self.horizon.is_revision_due(cx.now.time);
        if is_due && let Some(until) = self.ask_for_prices(cx) {
            self.horizon.put_off(until);
            return false;
        }
        // Without a closure, the last briefing has measured lately enough.
        if is_due && self.facts.trouble.has_bars() {
            self.facts.measure_trouble(cx);
        }
        self.horizon.step(&self.facts, &self.market, cx)
    }

    pub(super) fn ask_allocator(&mut self, cx: &mut Context<'_>) {
        let dispatch = self.proposals.step(&self.facts, &self.market, cx);
        self.sell(dispatch, cx);
    }

    fn sell(&mut self, dispatch: Dispatch, cx: &mut Context<'_>) {
        let facts = &self.facts;
        for listing in &dispatch.awards {
            self.market.give(listing, facts, cx);
        }
        if !dispatch.lots.is_empty()
            && let Some(again) = self.market.announce(&dispatch.lots, &dispatch.bidders, facts, cx)
        {
            self.delivery.dispatch_by(again);
        }
        for (task, robot, epoch) in dispatch.returns {
            if let Some(row) = self.facts.tasks.get_mut(task) {
                row.why = Some(Reopened::Replanned);
            }
            cx.out
                .send(robot.node(), Class::Control, Message::Return { task, epoch });
        }
    }
}
