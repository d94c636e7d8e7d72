//! The open tasks that no charge allows any robot to do.

use alloc::vec::Vec;

use crate::bid::Decline;
use crate::context::Context;
use crate::coordinator::facts::Facts;
use crate::ids::{RobotId, TaskId};
use crate::output::Event;
use crate::schedule::{Job, Reach, Trip};
use crate::sorted::SortedSet;
use crate::time::Repeat;
use crate::travel::way;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Ranges {
    out_of_range: SortedSet<TaskId>,
    /// When open tasks are next compared with the batteries, and behind which task that goes on.
    next: Repeat,
    after: Option<TaskId>,
}

impl Ranges {
    /// A robot with a battery was heard. Looks at one batch of open tasks, if that is due. Where robots choose for
    /// themselves, no auction shows what no charge allows.
    pub(crate) fn look(&mut self, facts: &Facts, cx: &mut Context<'_>) {
        let (after, most) = (self.after, cx.config.limits.batch);
        if !self.next.is_due(cx.now.time, cx.config.reoffer) {
            return;
        }
        let open = facts
            .tasks
            .ids()
            .filter(|task| Some(*task) > after && facts.is_free_alone(*task));
        let open: Vec<TaskId> = open.take(most).collect();
        let is_full = open.len() == most;
        self.after = if is_full { open.last().copied() } else { None };
        for task in open {
            let was_known = self.is_out_of_range(task);
            let robots = self.note(task, facts, cx);
            if !robots.is_empty() && !was_known && facts.leading && facts.strategy.robots_choose() {
                let declined = robots.into_iter().map(|robot| (robot, Decline::OutOfRange));
                let declined = declined.chain(facts.unable(task, cx.now.time)).collect();
                cx.out.event(Event::Unsold { task, declined });
            }
        }
    }

    /// Whether no charge allowed any robot to do `task`, when it was looked at last.
    pub(super) fn is_out_of_range(&self, task: TaskId) -> bool {
        self.out_of_range.contains(&task)
    }

    pub(super) fn forget(&mut self, task: TaskId) {
        self.out_of_range.remove(&task);
    }

    /// Nobody took `task`. If no charge allows it, the reasons say so.
    pub(super) fn explain(
        &mut self,
        task: TaskId,
        declined: &mut [(RobotId, Decline)],
        facts: &Facts,
        cx: &mut Context<'_>,
    ) {
        let mut lacking = declined
            .iter_mut()
            .filter(|(_, why)| *why == Decline::Battery)
            .peekable();
        if lacking.peek().is_some() && !self.note(task, facts, cx).is_empty() {
            lacking.for_each(|(_, why)| *why = Decline::OutOfRange);
        }
    }

    /// Returns the robots that are able to do `task`, if no charge allows any of them to. Otherwise returns none.
    fn note(&mut self, task: TaskId, facts: &Facts, cx: &mut Context<'_>) -> Vec<RobotId> {
        let robots = facts.all_out_of_range(task, cx).unwrap_or_default();
        match robots.is_empty() || facts.tasks.get(task).is_none() {
            true => self.out_of_range.remove(&task),
            false => self.out_of_range.insert(task),
        };
        robots
    }
}

impl Facts {
    fn all_out_of_range(&self, task: TaskId, cx: &mut Context<'_>) -> Option<Vec<RobotId>> {
        let record = self.record(task)?;
        let job = Job::new(
            0,
            &self.rest_of(record),
            &cx.standing(&record.task, record.submitted),
            cx.travel.map(),
        )?;
        let alive = self.members.alive();
        let able = alive.filter(|(_, member)| member.robot().lacks(record.task.needs()).is_none());
        let mut found = Vec::new();
        for (id, member) in able {
            let (robot, here) = (member.robot(), member.robot().pose().place);
            if way(cx.travel.map(), here, job.first()).is_none() {
                continue;
            }
            let docks = self.chargers.docks_for(robot, cx.config);
            let mut trip = Trip::of(&job, robot.speed());
            trip.seconds += self
                .prices
                .of(id, task)
                .map_or(0.0, |price| price.time().as_secs_f64());
            let reach = Reach::of(robot, &docks)?;
            if reach.lasts(here, &trip, cx.travel.map())
                || reach.refill(here, &trip, cx.travel.map()).is_some()
            {
                return None;
            }
            found.push(id);
        }
        Some(found)
    }
}
