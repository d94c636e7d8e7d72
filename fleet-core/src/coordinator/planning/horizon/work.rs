//! What there is to plan: the robots that take part, the tasks that they hold, and the open tasks.

use alloc::vec::Vec;
use core::time::Duration;

use super::{Facts, Market};
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Phase, TaskRecord};
use crate::membership::Member;
use crate::regime::Strategy;
use crate::sorted::{Sort, SortedMap};
use crate::task::Priority;
use crate::time::{Time, UtcTime};

/// The work of looking one task up in the facts.
pub(super) const LOOK: Duration = Duration::from_nanos(300);

pub(super) struct Work<'a> {
    /// What it was drawn from.
    pub(super) facts: &'a Facts,
    pub(super) market: &'a Market,
    /// In the order of their ids.
    pub(super) robots: Vec<&'a Member>,
    /// Tasks that robots have or are about to have, and that others may get instead.
    pub(super) held: SortedMap<TaskId, RobotId>,
    /// Tasks that nobody has, those first that were submitted first.
    pub(super) open: Vec<&'a TaskRecord>,
    /// Tasks of teams that robots have or are about to have, and have not begun.
    pub(super) in_teams: SortedMap<TaskId, RobotId>,
    /// The robots that may interrupt their work while a more urgent task waits, each with the priority of that work. The
    /// plan has them free, but gives them only tasks of a higher priority.
    pub(super) interruptible: SortedMap<RobotId, Priority>,
}

impl<'a> Work<'a> {
    /// O(tasks log tasks).
    pub(super) fn of(facts: &'a Facts, market: &'a Market, cx: &mut Context<'_>) -> Self {
        let now = cx.now.time;
        cx.travel.charge(LOOK * facts.tasks.len() as u32);
        let (claimed, for_all) = (facts.claimed(), facts.plans_for_all(now));
        let robots = facts
            .working()
            .filter(|member| facts.plans_for(member.robot().id(), now));
        let mut work = Work {
            facts,
            market,
            robots: robots.collect(),
            held: SortedMap::new(),
            open: Vec::new(),
            in_teams: SortedMap::new(),
            interruptible: SortedMap::new(),
        };
        for (task, row) in facts.tasks.iter() {
            let Some(record) = facts.record(task) else {
                continue;
            };
            let named = row.owner().map(|(robot, _)| robot);
            // A lapsed task is for sale, also if its former owner is back and the ledger still names it.
            let owner = if row.is_lapsed() { None } else { named };
            let claimant = claimed.get(&task).copied().filter(|robot| Some(*robot) != named);
            let Some(robot) = owner.or(market.winner(task)).or(claimant) else {
                let is_open = (!facts.sells() || market.is_open(task)) && facts.is_free(task);
                work.open.extend(is_open.then_some(record));
                continue;
            };
            let has_begun =
                matches!(record.state.phase, Phase::Running(_)) || record.state.phase.is_terminal();
            let is_there =
                facts.members.get(robot).is_some_and(Member::is_alive) && facts.services.serves(robot);
            // Others wait for the robots of a team.
            if !has_begun && !record.task.team().is_empty() {
                work.in_teams.insert(task, robot);
            } else if for_all && is_there && !has_begun {
                work.held.insert(task, robot);
            }
        }
        work.open.order_by_key(|record| record.submitted);
        work.interruptible = work.find_interruptible(cx.now.utc);
        work
    }

    fn find_interruptible(&self, now: UtcTime) -> SortedMap<RobotId, Priority> {
        let facts = self.facts;
        let begun = |member: &&Member| Some((member.robot().id(), facts.interruptible_work(member)?));
        let mut robots: SortedMap<RobotId, Priority> = self.robots.iter().filter_map(begun).collect();
        if !robots.is_empty() {
            let waiting = self.records().filter(|it| !it.task.is_for_later(now));
            let highest = waiting.map(|record| facts.priority_of(&record.task)).max();
            robots.retain(|_, begun| Some(*begun) < highest);
        }
        robots
    }

    /// The records of the held tasks, and then of the open ones.
    pub(super) fn records(&self) -> impl Iterator<Item = &'a TaskRecord> {
        let held = self.held.keys().filter_map(|task| self.facts.record(*task));
        held.chain(self.open.iter().copied())
    }

    pub(super) fn len(&self) -> usize {
        self.held.len() + self.open.len()
    }

    pub(super) fn robot_ids(&self) -> impl Iterator<Item = RobotId> + '_ {
        self.robots.iter().map(|member| member.robot().id())
    }

    pub(super) fn has_robot(&self, robot: RobotId) -> bool {
        self.robots
            .binary_search_by_key(&robot, |member| member.robot().id())
            .is_ok()
    }
}

impl Facts {
    /// Whether this coordinator plans for all robots. Otherwise it plans for those that hear no leader.
    pub(super) fn plans_for_all(&self, now: Time) -> bool {
        self.strategy != Strategy::Distributed && self.may_award(now)
    }

    pub(in crate::coordinator) fn plans_for_any(&self, now: Time) -> bool {
        self.plans_for_all(now) || (self.strategy != Strategy::Distributed && !self.adrift.is_empty())
    }

    pub(super) fn plans_for(&self, robot: RobotId, now: Time) -> bool {
        self.plans_for_all(now) || (self.plans_for_any(now) && self.adrift.contains(&robot))
    }
}
