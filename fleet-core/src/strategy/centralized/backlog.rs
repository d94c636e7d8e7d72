//! How many tasks of a backlog are offered, and which. Robots cannot pick near tasks out of a backlog that they do not
//! see, so the coordinator picks those that continue their routes.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::fleet::Fleet;
use crate::allocate::Routes;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::membership::Member;
use crate::place::{Place, Point};
use crate::travel::{Travel, way};

/// After each award the winner prices all its other lots again. More lots than this for one robot are a backlog: offering
/// them all would keep robots and coordinator too busy to renew leases. Fewer can have a plan: 12 for each of 64 bidders.
const BACKLOG: usize = 768;
/// The most lots for one robot while there is a backlog.
const WINDOW: usize = 128;
/// Tasks are picked for so many robots at a time.
const NEEDY: usize = 64;
/// A route is continued among so many near tasks for each task that it gets.
const CHOICE: usize = 8;

/// A task counts as nearer by this share of its distance from the middle of the backlog. So robots clear the edges first,
/// and the last tasks lie close together. Otherwise a few robots would drive far for what all others have passed by.
const OUTWARD: f64 = 0.35;

/// A task of the backlog.
struct Candidate {
    task: TaskId,
    first: Place,
    last: Place,
    /// Metres that the task counts as nearer than it is.
    bonus: f64,
    /// Metres from the end of the route in question, less the bonus.
    metres: OrderedFloat<f64>,
}

impl Fleet {
    /// Returns how many of the `waiting` tasks the robots can price and take now, beside so many `lots`. `None` without
    /// a backlog.
    pub(super) fn window(&self, waiting: usize, lots: usize, cx: &Context<'_>) -> Option<usize> {
        let limits = &cx.config.limits;
        // In a large fleet, a robot is asked only for a part of the lots.
        let parts = self.members.len().div_ceil(limits.invited).max(1);
        // A backlog is worked off to its end. To offer the rest at once would leave a few robots with long routes.
        let most = if self.has_backlog { WINDOW } else { BACKLOG };
        if waiting + lots <= most * parts {
            return None;
        }
        let loads: Vec<usize> = self.working().map(|member| self.load(member, cx)).collect();
        // Plans stay short, so that several robots can bid for each lot. An idle robot may be able to do only few of
        // the tasks, so then all are offered in turn.
        let free = |length: usize| {
            loads
                .len()
                .saturating_mul(length)
                .saturating_sub(loads.iter().sum())
        };
        let wanted = match loads.contains(&0) {
            true => usize::MAX,
            false => free(limits.plan.div_ceil(2)).max(free(limits.plan).min(lots + self.overtaking(cx))),
        };
        Some(wanted.min(WINDOW * parts).saturating_sub(lots))
    }

    /// The number of queued tasks that would pass a task in some robot's plan.
    fn overtaking(&self, cx: &Context<'_>) -> usize {
        let urgency = |task: &TaskId| {
            self.urgency(*task, cx)
                .filter(|_| !self.is_for_later(*task, cx.now.utc))
        };
        let least = self
            .working()
            .flat_map(|member| &member.holds)
            .filter_map(urgency)
            .min();
        self.tasks
            .queue()
            .keys()
            .filter(|task| urgency(task) > least)
            .count()
    }

    /// The number of a robot's tasks that can begin now.
    fn load(&self, member: &Member, cx: &Context<'_>) -> usize {
        member
            .holds
            .iter()
            .filter(|task| !self.is_for_later(**task, cx.now.utc))
            .count()
    }

    /// Returns the work of each robot, counted in tasks of the usual length.
    fn weighted_loads(&self, cx: &Context<'_>) -> Vec<(usize, &Member)> {
        let seconds = |member: &Member| member.free(cx.now.time).1.as_secs_f64();
        let mut loads: Vec<_> = self
            .working()
            .map(|member| (self.load(member, cx), member))
            .collect();
        let busy = loads
            .iter()
            .filter(|(load, member)| *load > 0 && seconds(member) > 0.0);
        let mut lengths: Vec<f64> = busy
            .map(|(load, member)| seconds(member) / *load as f64)
            .collect();
        lengths.sort_by(f64::total_cmp);
        if let Some(usual) = lengths.get(lengths.len() / 2) {
            for (load, member) in &mut loads {
                // A robot's seconds may be old, or include the wait for a task that is released tomorrow.
                *load = (libm::round(seconds(member) / usual) as usize).clamp(*load / 2, *load * 2);
            }
        }
        loads
    }

    /// Picks `count` of the `tasks`, and returns how they continue the routes of the robots with the least work.
    /// O(tasks x [`NEEDY`]).
    pub(super) fn pick_near(
        &self,
        tasks: impl Iterator<Item = TaskId>,
        count: usize,
        cx: &mut Context<'_>,
    ) -> Routes {
        let candidate = |task| {
            let stops = self.record(task)?.task.stops();
            Some(Candidate {
                task,
                first: stops[0].place,
                last: stops.last()?.place,
                bonus: 0.0,
                metres: OrderedFloat(0.0),
            })
        };
        let mut all: Vec<Candidate> = tasks.filter_map(candidate).collect();
        // In a short backlog the way out and back costs more than it saves.
        if all.len() > self.members.len().saturating_mul(cx.config.limits.plan) {
            favour_the_edges(&mut all);
        }
        let (mut routes, mut picked) = (Routes::new(), 0);
        for (robot, mut end, share) in self.shares(count.min(all.len()), cx) {
            let near = put_nearest_first(&mut all[picked..], share * CHOICE, end, cx.travel);
            for k in 0..share {
                end = put_nearest_first(&mut near[k..], 1, end, cx.travel)[0].last;
            }
            routes.push((
                robot,
                near[..share].iter().map(|candidate| candidate.task).collect(),
            ));
            picked += share;
        }
        routes
    }

    /// Shares `count` tasks so that the robots' loads become even. Returns each robot, where its route ends, and its
    /// share.
    fn shares(&self, count: usize, cx: &Context<'_>) -> Vec<(RobotId, Place, usize)> {
        let mut needy = self.weighted_loads(cx);
        needy.sort_by_key(|(load, _)| *load);
        let mut shares: Vec<_> = needy
            .iter()
            .take(NEEDY)
            .map(|(_, member)| (member.robot().id(), member.free(cx.now.time).0, 0))
            .collect();
        for _ in 0..count {
            if let Some(k) = (0..shares.len()).min_by_key(|k| needy[*k].0 + shares[*k].2) {
                shares[k].2 += 1;
            }
        }
        shares.retain(|(_, _, share)| *share > 0);
        shares
    }
}

/// Gives each task its bonus. Places without coordinates get none.
fn favour_the_edges(tasks: &mut [Candidate]) {
    let points = tasks.iter().filter_map(|task| task.first.point());
    let (x, y, count) = points.fold((0.0, 0.0, 0.0), |(x, y, count), point| {
        (x + point.x(), y + point.y(), count + 1.0)
    });
    let middle = Point::new(x / count, y / count);
    for task in tasks {
        task.bonus = task
            .first
            .point()
            .map_or(0.0, |point| OUTWARD * point.distance(middle));
    }
}

/// Moves the `count` tasks that begin nearest to `from` to the front, and returns them.
fn put_nearest_first<'a>(
    tasks: &'a mut [Candidate],
    count: usize,
    from: Place,
    travel: &mut dyn Travel,
) -> &'a mut [Candidate] {
    if tasks.len() <= count {
        return tasks;
    }
    travel.prepare(from);
    for task in tasks.iter_mut() {
        task.metres = (way(travel, from, task.first).unwrap_or(f64::INFINITY) - task.bonus).into();
    }
    tasks
        .select_nth_unstable_by_key(count, |task| (task.metres, task.task))
        .0
}
