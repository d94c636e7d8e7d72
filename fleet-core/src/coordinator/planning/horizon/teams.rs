//! What the [sequence of teams](Sequence) begins with in a revision, and what is kept of it for the next one.

use alloc::vec::Vec;

use super::Facts;
use super::peers::Peers;
use super::start::when_free;
use super::work::{LOOK, Work};
use crate::allocate::{Backlog, Earlier, RobotInPlan, Routes, Sequence, Sequencing};
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::membership::Member;
use crate::sorted::SortedMap;
use crate::time::UtcTime;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Teams {
    sequence: Vec<TaskId>,
    /// The tasks that the sequence has committed, each with its robot, and until when no plan gives it to another one.
    promised: SortedMap<TaskId, (RobotId, UtcTime)>,
}

impl Teams {
    /// Whether the sequence counts on this robot to do this task next.
    pub(super) fn is_promised(&self, task: TaskId, robot: RobotId, now: UtcTime) -> bool {
        self.promised
            .get(&task)
            .is_some_and(|(to, until)| *to == robot && now < *until)
    }

    /// Returns the planning of the next sequence, unless there is no team. `robots` are those of `work`.
    pub(super) fn resume(
        &self,
        (robots, backlog): (&[RobotInPlan], &Backlog),
        is_paused: impl Fn(RobotId) -> bool,
        peers: &Peers,
        work: &Work<'_>,
        cx: &mut Context<'_>,
    ) -> Option<Sequencing> {
        let facts = work.facts;
        let waiting = backlog.urgency_of_teams();
        if waiting.is_none() && work.in_teams.is_empty() && self.sequence.is_empty() {
            return None;
        }
        cx.travel
            .charge(LOOK * (4 * work.len() + 10 * robots.len()) as u32);
        let now = cx.now.utc;
        let (mut earlier, mut singles, mut holds) = (Earlier::default(), SortedMap::new(), SortedMap::new());
        for (task, robot) in work.in_teams.iter().chain(&work.held) {
            let Some(record) = facts.record(*task) else {
                continue;
            };
            let urgency = peers.standing(record, facts, cx).urgency;
            let is_single = work.held.contains_key(task);
            if facts.is_bound(*task) || (is_single && self.is_promised(*task, *robot, now)) {
                earlier.held.push((record.task.clone(), *robot, urgency));
                singles.insert(*task, false);
            } else if is_single {
                let can_begin = !record.task.is_for_later(now);
                singles.insert(*task, can_begin && Some(urgency) >= waiting);
                let most = holds.entry(*robot).or_insert(None);
                *most = (*most).max(can_begin.then_some(urgency));
            }
        }
        let promised = self.promised.iter().filter(|(_, (_, until))| now < *until);
        earlier.promised = promised.map(|(task, (robot, _))| (*task, *robot)).collect();
        earlier.order.clone_from(&self.sequence);
        let mut before_teams = |(one, member): (&RobotInPlan, &&Member)| {
            let id = one.robot.id();
            let free = facts.start_of(member, |task| singles.get(task) == Some(&false), cx);
            let one = RobotInPlan {
                robot: when_free(member.robot(), free, &one.docks, cx),
                free,
                room: usize::from(!is_paused(id)),
                ..one.clone()
            };
            (one, holds.get(&id).copied().flatten())
        };
        let robots = robots.iter().zip(&work.robots).map(&mut before_teams).collect();
        Some(Sequencing::new(robots, backlog, earlier, cx.config.limits.search))
    }

    /// Puts the tasks that are due at the front of their `routes`. Returns whether any of them is new.
    pub(super) fn take(
        &mut self,
        sequence: &Sequence,
        routes: &mut Routes,
        facts: &Facts,
        cx: &Context<'_>,
    ) -> bool {
        let (now, mut has_news) = (cx.now.utc, false);
        self.sequence.clone_from(&sequence.order);
        self.promised
            .retain(|task, (_, until)| now < *until && facts.tasks.get(*task).is_some());
        for (task, robot, begin) in &sequence.due {
            if let Some((_, route)) = routes.iter_mut().find(|(own, _)| own == robot) {
                route.insert(0, *task);
            }
            if !self.is_promised(*task, *robot, now) {
                // The routes could move a single task that a robot holds. They may, once it is late.
                let from = if facts.is_bound(*task) { now } else { *begin };
                self.promised.insert(*task, (*robot, from + cx.config.commit));
                has_news = true;
            }
        }
        has_news
    }
}
