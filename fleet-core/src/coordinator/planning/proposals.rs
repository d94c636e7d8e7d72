//! Asks a [custom allocator](crate::allocate::custom) in place of the horizon, and checks what it proposes.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::delivery::Dispatch;
use crate::allocate::custom::{Candidate, OpenTask, Rejection, View};
use crate::bid::Decline;
use crate::context::Context;
use crate::coordinator::facts::Facts;
use crate::coordinator::market::{Listing, Market};
use crate::ids::{RobotId, TaskId};
use crate::ledger::TaskRecord;
use crate::panics::catch;
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::time::Time;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Proposals {
    due: Option<Time>,
    /// Why a robot has refused a task, and until when it is not awarded that task again. Without this pause, an
    /// allocator that insists would fill the network.
    refused: SortedMap<TaskId, SortedMap<RobotId, (Decline, Time)>>,
}

impl Proposals {
    /// A task has become open, or a robot free.
    pub(crate) fn ask_soon(&mut self, cx: &Context<'_>) {
        if cx.allocator.is_some() {
            let soon = cx.now.time + cx.config.gather;
            self.due = Some(self.due.map_or(soon, |due| due.min(soon)));
        }
    }

    /// A robot has refused an award.
    pub(crate) fn see_decline(&mut self, task: TaskId, robot: RobotId, why: Decline, cx: &Context<'_>) {
        if let Some(allocator) = cx.allocator {
            let _ = catch(|| allocator.rejected(cx.now.utc, task, robot, Rejection::Declined(why.clone())));
            let until = cx.now.time + cx.config.reoffer;
            self.refused.entry(task).or_default().insert(robot, (why, until));
        }
    }

    pub(crate) const fn next_timeout(&self) -> Option<Time> {
        self.due
    }

    /// Asks the allocator, and returns what is to be sold.
    pub(crate) fn step(&mut self, facts: &Facts, market: &Market, cx: &mut Context<'_>) -> Dispatch {
        let (now, mut dispatch) = (cx.now.time, Dispatch::default());
        self.due = None;
        self.refused.retain(|_, robots| {
            robots.retain(|_, (_, until)| now < *until);
            !robots.is_empty()
        });
        let allocator = match cx.allocator {
            Some(allocator) if facts.sells() => allocator,
            _ => return dispatch,
        };
        let queued: Vec<TaskId> = facts.tasks.ids().filter(|task| market.is_queued(*task)).collect();
        if queued.is_empty() {
            return dispatch;
        }
        let complete = facts.complete_from(cx.config);
        if now < complete || !facts.may_award(now) {
            self.due = Some(now + cx.config.retry);
            return dispatch;
        }
        self.due = Some(now + cx.config.heartbeat);
        let claimed = facts.claimed();
        // A lapsed task is for sale, also if its former owner is back and the ledger still names it.
        let is_lapsed = |task| facts.tasks.get(task).is_some_and(|row| row.is_lapsed());
        let is_open =
            |task: &TaskId| facts.is_free(*task) && (!claimed.contains_key(task) || is_lapsed(*task));
        let records = queued
            .into_iter()
            .filter(is_open)
            .filter_map(|task| facts.record(task));
        let (of_teams, mut open): (Vec<_>, Vec<_>) = records
            .map(|record| self.open_task(record, facts, cx))
            .partition(|open| facts.is_bound(open.task.id()));
        dispatch.lots = of_teams.iter().map(|open| listing(open, None)).collect();
        open.order_by_key(|open| (Reverse(open.standing.urgency), open.standing.since));
        open.truncate(cx.config.limits.lots);
        let mut view = View {
            now: cx.now.utc,
            open,
            robots: candidates(facts, market, cx),
        };
        if view.open.is_empty() || view.robots.is_empty() {
            return dispatch;
        }
        let open = view.open.iter().map(|open| (open.task.id(), open));
        let (open, mut given): (SortedMap<_, _>, _) = (open.collect(), SortedSet::new());
        let Ok(proposals) = catch(|| allocator.propose(&view, cx.travel.map())) else {
            // Nobody knows which task the allocator has panicked at, so the robots bid for all of them.
            dispatch
                .lots
                .extend(view.open.iter().map(|open| listing(open, None)));
            return dispatch;
        };
        for (task, robot) in proposals {
            let awarded = match open.get(&task) {
                None => Err(Rejection::NotOpen),
                Some(_) if given.contains(&task) => Err(Rejection::Twice),
                Some(open) => award(open, robot, &mut view.robots),
            };
            match awarded {
                Ok(listing) => {
                    given.insert(task);
                    dispatch.awards.push(listing);
                }
                Err(why) => drop(catch(|| allocator.rejected(view.now, task, robot, why))),
            }
        }
        dispatch
    }

    fn open_task<'a>(&self, record: &'a TaskRecord, facts: &Facts, cx: &Context<'_>) -> OpenTask<'a> {
        let id = record.task.id();
        let refused = self.refused.get(&id).into_iter().flatten();
        let refused = refused.map(|(robot, (why, _))| (*robot, why.clone()));
        let why = |robot| {
            facts
                .floor
                .objection(robot, &record.task)
                .unwrap_or(Decline::Failed)
        };
        let barred = facts.barred(id, cx.now.time).into_iter();
        OpenTask {
            task: &record.task,
            standing: facts.standing(record, cx),
            barred: refused
                .chain(barred.map(|robot| (robot, why(robot))))
                .chain(facts.prices.objections(id))
                .collect(),
        }
    }
}

fn candidates<'a>(facts: &'a Facts, market: &Market, cx: &Context<'_>) -> Vec<Candidate<'a>> {
    let mut awarded = SortedMap::<RobotId, BTreeSet<TaskId>>::new();
    for task in facts.tasks.ids() {
        if let Some(robot) = market.winner(task) {
            awarded.entry(robot).or_default().insert(task);
        }
    }
    let members = facts.working();
    members
        .filter(|member| member.is_responsive(cx.now.time, cx.config))
        .map(|member| {
            let mut tasks = awarded.remove(&member.robot().id()).unwrap_or_default();
            tasks.extend(&member.holds);
            let (free_at, free_in) = member.free(cx.now.time);
            Candidate {
                robot: member.robot(),
                room: cx.config.limits.plan.saturating_sub(tasks.len()),
                tasks,
                free_at,
                free_in,
            }
        })
        .collect()
}

/// Takes a place in the plan of `robot` for a task, if that suits it.
fn award(open: &OpenTask<'_>, robot: RobotId, robots: &mut [Candidate<'_>]) -> Result<Listing, Rejection> {
    let place = robots.binary_search_by_key(&robot, |candidate| candidate.robot.id());
    let candidate = &mut robots[place.map_err(|_| Rejection::NoCandidate)?];
    open.suits(candidate).map_err(Rejection::Declined)?;
    candidate.room -= 1;
    Ok(listing(open, Some(robot)))
}

fn listing(open: &OpenTask<'_>, planned: Option<RobotId>) -> Listing {
    Listing {
        task: open.task.id(),
        standing: open.standing,
        planned,
    }
}
