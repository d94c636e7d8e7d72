//! Which robots of a large fleet are told of an open task: its audience.
//!
//! An audience begins with a few robots near the task. While the task stays open, idle robots are added, twice as many
//! each time. So a task that only a distant robot can do reaches that robot in O(log robots) steps.

use alloc::vec::Vec;
use core::cmp::Reverse;

use ordered_float::OrderedFloat;

use crate::config::Config;
use crate::context::Context;
use crate::coordinator::facts::Facts;
use crate::ids::{RobotId, TaskId};
use crate::membership::Member;
use crate::regime::Strategy;
use crate::sorted::SortedMap;
use crate::task::Task;
use crate::time::Time;
use crate::travel::{SLICE, Travel, way};

/// The first size of an audience where bids decide. From 6 to 16, routes differ by 5 %, and the bytes double.
const BIDDERS: usize = 10;
/// The first size of an audience where a plan decides. These robots stand in for the planned one. From 1 to 4, routes
/// hardly differ.
const SUBSTITUTES: usize = 2;
/// Tasks that have an audience at a time, for each robot of the fleet. Further tasks wait, so that shortlists stay short.
/// From 8 to 18, routes differ by 4 %.
const TASKS_PER_ROBOT: usize = 12;
/// One in this many of these tasks is chosen because it has waited, so that none starves. From 2 to 8, routes hardly
/// differ.
const WAITED: usize = 4;
/// An audience grows after this many times [`Config::commit`]: by then one of it would have claimed the task. From 1 to
/// 4, routes hardly differ.
const GROWTH: u32 = 2;
/// After this many steps of growth, a task that no robot takes makes room for one that has waited. From 2 to 8, routes
/// hardly differ.
const STEPS_PER_TURN: u32 = 4;
/// The most audiences that one robot is in, which bounds its work. It must be well above the average, or near robots are
/// full: just above it, routes are a quarter longer. From 1.6 to 3.2 times the average, they differ by 3 %.
const MOST_PER_ROBOT: usize = BIDDERS * TASKS_PER_ROBOT * 8 / 5;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Audience {
    robots: Vec<RobotId>,
    /// How often robots were added.
    steps: u32,
    /// When robots are added next.
    grows: Time,
}

/// The audiences of all open tasks.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Audiences(SortedMap<TaskId, Audience>);

/// A robot that takes work, and the number of audiences that it is in.
struct Listener<'a> {
    member: &'a Member,
    audiences: usize,
}

type Listeners<'a> = SortedMap<RobotId, Listener<'a>>;

impl Audiences {
    /// Brings all audiences up to date and returns them, those of the most urgent tasks first. O(robots) for each
    /// audience that is new or grows. It also returns whether some audiences must wait for the next call to grow.
    pub(crate) fn update(
        &mut self,
        facts: &Facts,
        cx: &mut Context<'_>,
    ) -> (Vec<(TaskId, &[RobotId])>, bool) {
        // Each call draws up all lists anew, so it gets more than one slice.
        let (now, enough, mut has_more) = (cx.now.time, cx.travel.work() + SLICE * 2, false);
        let mut listeners: Listeners<'_> = facts
            .working()
            .map(|member| (member.robot().id(), Listener { member, audiences: 0 }))
            .collect();
        let shown = self.select(listeners.len() * TASKS_PER_ROBOT, facts, cx);
        // Substitutes take a task that they have known for long. So the planned robot has to know it first.
        let grows = match facts.strategy {
            Strategy::Hybrid => now + cx.config.commit,
            _ => now,
        };
        for task in &shown {
            let audience = self.0.entry(*task).or_insert(Audience {
                grows,
                ..Audience::default()
            });
            let before = audience.robots.len();
            audience.robots.retain(|robot| {
                let listener = listeners.get_mut(robot);
                let listener = listener.filter(|listener| listener.audiences < MOST_PER_ROBOT);
                listener.map(|listener| listener.audiences += 1).is_some()
            });
            let is_deserted = before > 0 && audience.robots.is_empty();
            if (is_deserted || now >= audience.grows)
                && let Some(record) = facts.record(*task)
            {
                if cx.travel.work() < enough {
                    audience.grow(&record.task, &mut listeners, facts, cx);
                } else {
                    (audience.grows, has_more) = (now, true);
                }
            }
        }
        let audience = |task| (task, &self.0[&task].robots[..]);
        (shown.into_iter().map(audience).collect(), has_more)
    }

    /// Returns the open tasks that get an audience, `most` at most. The others lose theirs.
    fn select(&mut self, most: usize, facts: &Facts, cx: &Context<'_>) -> Vec<TaskId> {
        self.0.retain(|task, _| facts.is_free(*task));
        let turns = |task: &TaskId| self.0.get(task).map_or(0, |known| known.steps / STEPS_PER_TURN);
        let mut open: Vec<TaskId> = facts.tasks.ids().filter(|task| facts.is_free(*task)).collect();
        open.sort_by_cached_key(|task| {
            let later = facts.is_for_later(*task, cx.now.utc);
            (later, Reverse(facts.urgency(*task, cx)), turns(task))
        });
        if open.len() > most {
            open[most - most / WAITED..].sort_by_cached_key(turns);
            for task in open.split_off(most) {
                if let Some(audience) = self.0.get_mut(&task) {
                    (audience.robots, audience.grows) = (Vec::new(), Time::ZERO);
                }
            }
        }
        open
    }
}

impl Audience {
    /// Adds robots until enough of them have room in their plans. From the second step on, adds idle robots too.
    fn grow(&mut self, task: &Task, listeners: &mut Listeners<'_>, facts: &Facts, cx: &mut Context<'_>) {
        let (now, config) = (cx.now.time, cx.config);
        let size = first_size(facts.strategy, config) + task.team().len();
        let takes_more = |member: &Member| {
            let mut holds = member.holds.iter();
            member.holds.len() < config.limits.plan || holds.any(|held| facts.is_for_later(*held, cx.now.utc))
        };
        let members = self.robots.iter().map(|robot| listeners[robot].member);
        let missing = size.saturating_sub(members.filter(|member| takes_more(member)).count());
        let candidates: Vec<&Member> = listeners
            .values()
            .filter(|listener| listener.audiences < MOST_PER_ROBOT)
            .map(|listener| listener.member)
            .filter(|member| member.holds.is_empty() || (missing > 0 && takes_more(member)))
            .filter(|member| member.robot().lacks(task.needs()).is_none())
            .filter(|member| !self.robots.contains(&member.robot().id()))
            .collect();
        let mut candidates = measure(&candidates, task, cx);
        let barred = facts.barred(task.id(), now);
        candidates.retain(|candidate| !barred.contains(&candidate.robot));
        // Near robots make short routes, and robots that are free soon make short waits.
        let mut new = take_best(&mut candidates, missing / 2, |candidate| candidate.metres);
        new.extend(take_best(&mut candidates, missing.div_ceil(2), |candidate| {
            candidate.seconds
        }));
        if let Some(doublings) = self.steps.checked_sub(1) {
            candidates.retain(|candidate| candidate.is_idle);
            let more = size.saturating_mul(2_usize.saturating_pow(doublings));
            new.extend(take_best(&mut candidates, more, |candidate| candidate.seconds));
        }
        for robot in &new {
            listeners
                .entry(*robot)
                .and_modify(|listener| listener.audiences += 1);
        }
        self.robots.extend(new);
        self.steps = self.steps.saturating_add(1);
        self.grows = match self.robots.is_empty() {
            true => now + config.heartbeat,
            false => now + (config.commit * GROWTH).max(config.heartbeat),
        };
    }
}

fn first_size(strategy: Strategy, config: &Config) -> usize {
    let size = match strategy {
        Strategy::Hybrid => SUBSTITUTES,
        _ => BIDDERS,
    };
    size.min(config.limits.invited)
}

/// A robot that could join an audience.
struct Candidate {
    robot: RobotId,
    /// The way to the task from where the robot is, or from where its plan ends if that is shorter.
    metres: f64,
    /// The time until the robot could be at the task, after its plan.
    seconds: f64,
    is_idle: bool,
}

/// Returns those of `members` that have a way to `task`.
fn measure(members: &[&Member], task: &Task, cx: &mut Context<'_>) -> Vec<Candidate> {
    let first = task.stops()[0].place;
    cx.travel.prepare(first);
    let candidate = |member: &&Member| {
        let (robot, (end, busy)) = (member.robot(), member.free(cx.now.time));
        let from_end = way(&mut cx.travel, end, first)?;
        let from_here = way(&mut cx.travel, robot.pose().place, first).unwrap_or(from_end);
        Some(Candidate {
            robot: robot.id(),
            metres: from_here.min(from_end),
            seconds: busy.as_secs_f64() + from_end / robot.speed(),
            is_idle: member.holds.is_empty(),
        })
    };
    members.iter().filter_map(candidate).collect()
}

/// Removes and returns the `count` candidates of the lowest `cost`.
fn take_best(candidates: &mut Vec<Candidate>, count: usize, cost: fn(&Candidate) -> f64) -> Vec<RobotId> {
    if count < candidates.len() {
        candidates.select_nth_unstable_by_key(count, |one| (OrderedFloat(cost(one)), one.robot));
    }
    let best = candidates.drain(..count.min(candidates.len()));
    best.map(|candidate| candidate.robot).collect()
}
