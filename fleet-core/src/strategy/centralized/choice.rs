//! Which tasks are announced next, where more are for sale than robots keep in mind.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::cmp::Reverse;

use ordered_float::OrderedFloat;

use super::fleet::Fleet;
use crate::context::Context;
use crate::ids::TaskId;
use crate::membership::Member;
use crate::place::Place;
use crate::standing::Urgency;
use crate::time::Time;
use crate::travel::way;

/// One of so many is the one that has waited longest, however urgent others are.
const WAITED: usize = 4;
/// After each award the winner prices all its other lots again. More lots than this for one robot are a backlog: offering
/// them all would keep robots and coordinator too busy to renew leases.
const BACKLOG: usize = 1_024;
/// The most lots for one robot while there is a backlog.
const WINDOW: usize = 128;
/// Tasks of a backlog are chosen near so many robots at a time.
const NEEDY: usize = 32;

impl Fleet {
    /// Takes those that are to be announced now out of the queue, with so many lots for sale already: all, if there is room;
    /// if not, the most urgent, what is for later last, and for every three of them the one that has waited longest. Teams come
    /// as a whole.
    pub(super) fn choose_lots(&mut self, lots: usize, cx: &mut Context<'_>) -> BTreeSet<TaskId> {
        let queue = self.tasks.queue().iter().map(|(task, since)| (*since, *task));
        let waited = queue.filter(|(_, task)| !self.is_planned(*task, cx.config));
        let mut waited: Vec<(Time, TaskId)> = waited.collect();
        let window = self.window(waited.len(), lots, cx);
        let room = self.room(lots, cx).min(window.unwrap_or(usize::MAX));
        if waited.len() <= room {
            let all = waited.into_iter().map(|(_, task)| task);
            return all.filter(|task| self.tasks.dequeue(*task)).collect();
        }
        if room == 0 {
            return BTreeSet::new();
        }
        if window.is_some() {
            self.put_near_first(&mut waited, room, cx);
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
        let longest = room.div_ceil(WAITED);
        let most_urgent = urgent.iter().map(|(_, _, task)| *task).take(room - longest);
        let mut chosen: BTreeSet<TaskId> = most_urgent.collect();
        for (_, task) in &waited {
            if chosen.len() >= room {
                break;
            }
            chosen.insert(*task);
        }
        let fellows: Vec<TaskId> = chosen.iter().flat_map(|task| self.team_of(*task)).collect();
        chosen.extend(fellows);
        chosen.retain(|task| self.tasks.dequeue(*task));
        chosen
    }

    /// Orders tasks by their distance from the robots that need work most. Robots cannot pick near tasks out of a
    /// backlog that they do not see. O(tasks x [`NEEDY`]).
    fn put_near_first(&self, tasks: &mut [(Time, TaskId)], lots: usize, cx: &mut Context<'_>) {
        let mut needy: Vec<&Member> = self.working().collect();
        needy.sort_by_key(|member| member.holds.len());
        let ends = needy
            .iter()
            .take(lots.min(NEEDY))
            .map(|member| member.free(cx.now.time).0);
        let ends: Vec<Place> = ends.collect();
        ends.iter().for_each(|end| cx.travel.prepare(*end));
        tasks.sort_by_cached_key(|(_, task)| {
            let first = self.record(*task).map(|record| record.task.stops()[0].place);
            let ways = ends.iter().filter_map(|end| way(cx.travel, *end, first?));
            OrderedFloat(ways.fold(f64::INFINITY, f64::min))
        });
    }

    /// How many of the `queued` tasks the robots can price and take now, beside so many `lots`. `None` without a
    /// backlog.
    fn window(&self, queued: usize, lots: usize, cx: &Context<'_>) -> Option<usize> {
        let limits = &cx.config.limits;
        // In a large fleet, a robot is asked only for a part of the lots.
        let parts = self.members.len().div_ceil(limits.invited).max(1);
        if queued + lots <= BACKLOG * parts {
            return None;
        }
        let for_now = |task: &&TaskId| !self.is_for_later(**task, cx.now.utc);
        let loads: Vec<usize> = self
            .working()
            .map(|member| member.holds.iter().filter(for_now).count())
            .collect();
        // A quarter of all plans stays free, so that several robots can bid for each lot. An idle robot may be able to
        // do only few of the tasks, so then all are offered in turn.
        let wanted = match loads.contains(&0) {
            true => usize::MAX,
            false => loads
                .len()
                .saturating_mul(limits.plan - limits.plan / 4)
                .saturating_sub(loads.iter().sum()),
        };
        Some(
            wanted
                .min(WINDOW * parts)
                .saturating_sub(lots)
                .next_multiple_of(WAITED),
        )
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
