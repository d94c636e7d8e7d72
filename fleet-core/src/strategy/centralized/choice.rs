//! Which tasks are announced next, where more are for sale than robots keep in mind.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::time::Duration;

use super::fleet::Fleet;
use crate::allocate::Routes;
use crate::context::Context;
use crate::ids::TaskId;
use crate::standing::Urgency;
use crate::time::Time;

/// One of so many is the one that has waited longest, however urgent others are.
const WAITED: usize = 4;
/// In a backlog that holds only after this wait, or while tasks go unsold. Such tasks lie far from the routes.
const OVERDUE: Duration = Duration::from_secs(60);

impl Fleet {
    /// Takes those that are to be announced now out of the queue, with so many lots for sale already: all, if there is room;
    /// if not, the most urgent, what is for later last, and for every three of them the one that has waited longest. Teams come
    /// as a whole. Also returns the routes for which tasks of a backlog were picked.
    pub(super) fn choose_lots(
        &mut self,
        lots: usize,
        postponed: &BTreeSet<TaskId>,
        cx: &mut Context<'_>,
    ) -> (BTreeSet<TaskId>, Routes) {
        let queue = self.tasks.queue().iter().map(|(task, since)| (*since, *task));
        let waited =
            queue.filter(|(_, task)| !self.is_planned(*task, cx.config) && !postponed.contains(task));
        let mut waited: Vec<(Time, TaskId)> = waited.collect();
        // Unsold tasks come back soon, so they are a part of the backlog.
        let unsold = self.tasks.iter().filter(|(_, row)| row.rest().is_some()).count();
        let window = self
            .window(waited.len() + unsold, lots, cx)
            .map(|window| window.next_multiple_of(WAITED));
        let had_backlog = core::mem::replace(&mut self.has_backlog, window.is_some());
        let room = self.room(lots, cx).min(window.unwrap_or(usize::MAX));
        if waited.len() <= room {
            let all = waited.into_iter().map(|(_, task)| task);
            let all: BTreeSet<TaskId> = all.filter(|task| self.tasks.dequeue(*task)).collect();
            // The last tasks of a backlog decide whether all robots finish together.
            let routes = match had_backlog {
                true => self.pick_near(all.iter().copied(), all.len(), cx),
                false => Routes::new(),
            };
            return (all, routes);
        }
        if room == 0 {
            return Default::default();
        }
        let urgent = waited.iter().filter_map(|(_, task)| {
            Some((
                self.is_for_later(*task, cx.now.utc),
                Reverse(self.urgency(*task, cx)?),
                *task,
            ))
        });
        let mut urgent: Vec<(bool, Reverse<Urgency>, TaskId)> = urgent.collect();
        urgent.sort_by_key(|(later, urgency, _)| (*later, *urgency));
        waited.sort_by_key(|(since, _)| *since);
        let is_fair = !self.has_backlog || unsold > 0 || cx.now.time.since(waited[0].0) >= OVERDUE;
        let most = room - if is_fair { room.div_ceil(WAITED) } else { 0 };
        let (mut chosen, mut routes) = (BTreeSet::new(), Routes::new());
        for class in urgent.chunk_by(|a, b| (a.0, a.1) == (b.0, b.1)) {
            let (tasks, left) = (class.iter().map(|(_, _, task)| *task), most - chosen.len());
            match self.has_backlog && (1..class.len()).contains(&left) {
                true => {
                    routes = self.pick_near(tasks, left, cx);
                    chosen.extend(routes.iter().flat_map(|(_, tasks)| tasks));
                }
                false => chosen.extend(tasks.take(left)),
            }
        }
        for (_, task) in &waited {
            if chosen.len() >= room {
                break;
            }
            chosen.insert(*task);
        }
        let fellows: Vec<TaskId> = chosen.iter().flat_map(|task| self.team_of(*task)).collect();
        chosen.extend(fellows);
        chosen.retain(|task| self.tasks.dequeue(*task));
        (chosen, routes)
    }

    /// How many more lots there is room for: as many as robots keep in mind. While a fleet gathers, no more than one task
    /// for each robot that is there is sold, or all would be those of the few that came first.
    fn room(&self, lots: usize, cx: &Context<'_>) -> usize {
        let room = cx.config.limits.lots.saturating_sub(lots);
        if cx.now.time >= self.complete_from {
            return room;
        }
        let rows = self.tasks.iter().map(|(_, row)| row);
        let sold = rows.filter(|row| row.is_being_sold() || row.owner().is_some());
        let there = self.members.responsive(cx.now.time, cx.config);
        room.min(there.saturating_sub(sold.count()))
    }
}
