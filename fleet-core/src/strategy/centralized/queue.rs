//! Which tasks are to be announced next, and which rest before they are.

use alloc::vec::Vec;

use super::fleet::Fleet;
use super::tasks::{Rest, Row, Stage};
use super::timers::Timer;
use crate::bid::Decline;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::output::Event;
use crate::time::{Time, pause};
use crate::waiting::Obstacle;

impl Fleet {
    /// Puts an open task on the list of the next announcement, together with its team.
    pub(super) fn offer(&mut self, task: TaskId, cx: &Context<'_>) {
        self.relists = true;
        self.advise_soon(cx);
        for task in self.team_of(task).into_iter().chain([task]) {
            if !self.is_for_sale(task) || self.tasks.queue().contains_key(&task) {
                continue;
            }
            if self.tasks.queue().is_empty() {
                self.timers.set(cx.now.time + cx.config.gather, Timer::Gather);
            }
            self.tasks.enqueue(task, cx.now.time);
        }
    }

    /// There is a new robot: what nobody wanted is offered again.
    pub(super) fn offer_unsold(&mut self, cx: &Context<'_>) {
        let unsold = self.tasks.iter().filter(|(_, row)| row.rest().is_some());
        let unsold: Vec<TaskId> = unsold.map(|(task, _)| task).collect();
        unsold.into_iter().for_each(|task| self.wake(task, cx));
    }

    /// Nobody wanted it a while ago: it is offered again, unless that has happened since.
    pub(super) fn offer_again(&mut self, task: TaskId, cx: &Context<'_>) {
        let due = |row: &Row| row.rest().is_some_and(|rest| rest.until <= cx.now.time);
        if self.tasks.get(task).is_some_and(due) {
            self.wake(task, cx);
        }
    }

    fn wake(&mut self, task: TaskId, cx: &Context<'_>) {
        if let Some(row) = self.tasks.get_mut(task) {
            row.wake();
        }
        self.offer(task, cx);
    }

    fn rest(&mut self, task: TaskId, until: Time, apart: bool) {
        if let Some(row) = self.tasks.get_mut(task) {
            row.set_stage(Stage::Resting(Rest { until, apart }));
            self.timers.set(until, Timer::Reoffer(task));
        }
    }

    /// Nobody took it: it is offered again later, to twice as many robots.
    pub(super) fn unsold(
        &mut self,
        task: TaskId,
        mut declined: Vec<(RobotId, Decline)>,
        cx: &mut Context<'_>,
    ) {
        self.explain_lack_of_charge(task, &mut declined, cx);
        self.explain_closed_ways(task, &mut declined, cx.now.time);
        let Some(row) = self.tasks.get_mut(task) else {
            return;
        };
        row.reach = row.reach.max(cx.config.limits.invited).saturating_mul(2);
        row.obstacles = Some(Obstacle::of(&declined));
        self.rest(task, cx.now.time + cx.config.reoffer, false);
        cx.out.event(Event::Unsold { task, declined });
    }

    /// A robot that had accepted it was not granted it: others are there, or this node is behind. It is offered
    /// again a little later, and not when a rival offers it.
    pub(super) fn contended(&mut self, task: TaskId, cx: &Context<'_>) {
        let Some(row) = self.tasks.get_mut(task) else {
            return;
        };
        row.obstacles = None;
        row.contended = row.contended.saturating_add(1);
        let seed = task.uuid().as_u128() as u64 ^ self.witness.id().uuid().as_u128() as u64;
        let span = pause(cx.config.retry, row.contended, seed);
        self.rest(task, cx.now.time + span, false);
    }

    /// Its robot gave it back because the team did not come together: it rests, longer each time.
    pub(super) fn part(&mut self, task: TaskId, cx: &Context<'_>) {
        let Some(row) = self.tasks.get_mut(task) else {
            return;
        };
        let span = pause(cx.config.reoffer, row.parted, task.uuid().as_u128() as u64);
        row.parted = row.parted.saturating_add(1);
        self.rest(task, cx.now.time + span, true);
    }

    /// Something about a task has changed that matters to the others of its team.
    pub(super) fn rally(&mut self, task: TaskId, cx: &Context<'_>) {
        let team = self.team_of(task);
        if team.is_empty() {
            return;
        }
        for fellow in team {
            self.posts.note(fellow);
            self.see_team(fellow, cx);
        }
        self.offer(task, cx);
    }

    /// A robot claims a task no more. If it waited for that lease alone, it need not any longer.
    pub(super) fn released(&mut self, task: TaskId, cx: &Context<'_>) {
        let waits = |row: &Row| row.owner().is_none() && row.rest().is_none();
        if self.tasks.get(task).is_some_and(waits) {
            self.offer(task, cx);
        }
    }
}
