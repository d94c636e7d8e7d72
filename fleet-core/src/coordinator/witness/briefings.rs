//! Draws up each robot's [`Briefing`], while the floor holds robots up or keeps them from tasks, or tasks are more urgent than
//! robots would work out: because others wait for them, because they have been passed over, or because the plan counts them as peers of older ones.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::trouble::Trouble;
use crate::context::Context;
use crate::coordinator::facts::Facts;
use crate::coordinator::planning::horizon::Horizon;
use crate::holdup::WayTable;
use crate::ids::{RobotId, TaskId};
use crate::message::briefing::{Briefing, HoldupNews, Inherited, WAYS_PERIOD};
use crate::place::Place;
use crate::sorted::SortedMap;
use crate::time::Time;

/// The leader sends this many empty briefings after the last full one. If all are lost, that one expires.
const REPEATS: u8 = 3;
/// Robots that choose for themselves hear of this many open tasks that have inherited urgency.
const OPEN_TASKS: usize = 32;
/// The places of a briefing, and its tasks, take at most half of a frame if each has this many bytes of it.
const BYTES: usize = 128;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Briefings {
    due: Option<Time>,
    backoff_until: Time,
    /// When robots are told before that, if there are new holdups.
    early: Option<Time>,
    /// The queues that were sent last.
    queues: SortedMap<Place, u16>,
    ways: SentWays,
    /// The robots that may know of something, and how often each is still to be told if that is over.
    told: SortedMap<RobotId, u8>,
    /// What the node has yet to send.
    unsent: Vec<(RobotId, Briefing)>,
}

/// The table of ways that was sent last.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct SentWays {
    edition: u64,
    stops: Vec<Place>,
    at: Time,
    /// How often it is still to be repeated.
    repeats: u8,
}

impl SentWays {
    /// Whether all robots get this `table` now. If so, it counts as sent.
    fn is_due(&mut self, table: &WayTable, trouble: &Trouble, is_early: bool, now: Time) -> bool {
        let has_table = !table.stops.is_empty();
        // Robots that have no table need not hear that there is none.
        let is_new = self.edition != trouble.edition() && (has_table || !self.stops.is_empty());
        // Near a closure, much depends on the very stop, and on where a robot stands when it bids.
        let has_moved = trouble.has_bars() && (is_early || self.stops != table.stops);
        let is_due =
            is_new || self.repeats > 0 || (has_table && (has_moved || now.since(self.at) >= WAYS_PERIOD));
        self.repeats = match is_new && (trouble.has_bars() || !has_table) {
            true => REPEATS,
            false => self.repeats.saturating_sub(1),
        };
        if is_due {
            (self.edition, self.stops, self.at) = (trouble.edition(), table.stops.clone(), now);
        }
        is_due
    }
}

impl Briefings {
    /// Robots will be asked about a task, and must first hear what holds them up on its way. Returns whether the floor
    /// has any holdup, so that a briefing follows.
    pub(crate) fn send_before_bids(&mut self, facts: &Facts, cx: &Context<'_>) -> bool {
        let has_trouble = !facts.trouble.is_none();
        if has_trouble {
            self.early.get_or_insert(cx.now.time + cx.config.gather / 2);
        }
        has_trouble
    }

    /// There is news. Robots hear it before they claim a task that has come with it.
    pub(crate) fn send_soon(&mut self, cx: &Context<'_>) {
        let soon = self.backoff_until.max(cx.now.time + cx.config.gather / 2);
        self.due = Some(self.due.map_or(soon, |due| due.min(soon)));
    }

    /// There is a new plan. Briefings go to all robots, and plans are too many to hurry them for each one.
    pub(crate) fn see_plan(&mut self, horizon: &Horizon, facts: &Facts, cx: &Context<'_>) {
        let mut advised = horizon.plan().commitments().flat_map(|(_, tasks)| tasks);
        if self.due.is_none() && advised.any(|task| horizon.raised(*task, facts, cx).is_some()) {
            self.send_soon(cx);
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        self.due.into_iter().chain(self.early).min()
    }

    pub(crate) fn take(&mut self) -> Vec<(RobotId, Briefing)> {
        core::mem::take(&mut self.unsent)
    }

    pub(crate) fn draw_up(&mut self, horizon: &Horizon, facts: &Facts, cx: &Context<'_>) {
        let now = cx.now.time;
        let is_early = self.early.take().is_some() && self.due.is_some_and(|due| now < due);
        let holdups = facts.trouble.holdups().cloned().unwrap_or_default();
        let sends_ways = self.ways.is_due(&holdups.ways, &facts.trouble, is_early, now);
        if is_early && !sends_ways && self.queues == holdups.queues {
            return;
        }
        self.queues.clone_from(&holdups.queues);
        let before = core::mem::take(&mut self.told);
        let most = Briefing::MOST.min(cx.config.limits.frame / BYTES);
        let inherited = |task: &TaskId| {
            let is_raised =
                facts.inheritance.source_of(*task).is_some() || facts.shares.ahead_of(*task).is_some();
            let record = facts.record(*task).filter(|_| is_raised)?;
            let inherited = Inherited {
                standing: horizon.standing(record, facts, cx),
                priority: facts.counted_as(record).task.priority(),
            };
            Some((*task, inherited))
        };
        let raised = |task: &TaskId| {
            let standing = horizon.raised(*task, facts, cx)?;
            let priority = facts.counted_as(facts.record(*task)?).task.priority();
            Some((*task, Inherited { standing, priority }))
        };
        // A coordinator that sells a task sends the standing with it.
        let ready = facts.inheritance.ready().iter().chain(facts.shares.tasks());
        let ready: Vec<TaskId> = ready.copied().collect();
        let open = ready
            .iter()
            .filter(|task| !facts.sells() && facts.is_free(**task));
        let open: Vec<_> = open.take(OPEN_TASKS).filter_map(inherited).collect();
        self.unsent.clear();
        for (robot, member) in facts.members.alive() {
            if !facts.leading {
                break;
            }
            let holds = facts.held_by(member).map(|record| &*record.task);
            let mut briefing = facts.floor.briefing(robot, holds, most);
            let own = member.holds.iter().filter_map(inherited);
            let advised = horizon.plan().committed(robot).iter().filter_map(raised);
            briefing.inherited = own
                .chain(advised)
                .chain(open.iter().copied())
                .take(most)
                .collect();
            let lacks_ways = !holdups.ways.stops.is_empty() && !before.contains_key(&robot);
            briefing.holdups = HoldupNews {
                queues: holdups.queues.clone(),
                ways: (sends_ways || lacks_ways)
                    .then(|| Arc::new(holdups.ways.seen_from(facts.sets_out_from(member)))),
            };
            briefing.chargers = facts.chargers.cut_off_from(member.robot(), most);
            let left = match briefing == Briefing::default() && holdups.ways.stops.is_empty() {
                true => before.get(&robot).map(|left| left - 1),
                false => Some(REPEATS),
            };
            self.told
                .extend(left.filter(|left| *left > 0).map(|left| (robot, left)));
            self.unsent.extend(left.map(|_| (robot, briefing)));
        }
        if is_early {
            return;
        }
        let is_open = facts.floor.is_plain() && facts.chargers.is_open_to_all();
        let goes_on = !(self.told.is_empty() && is_open && facts.trouble.is_none() && ready.is_empty());
        self.due = goes_on.then(|| now + cx.config.heartbeat);
        self.backoff_until = now + cx.config.retry / 2;
    }
}
