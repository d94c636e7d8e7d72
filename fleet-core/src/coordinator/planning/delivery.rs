//! Brings what the [horizon](super::horizon) has committed to the robots. This is all that a strategy decides.
//!
//! | strategy | a committed task becomes | what the robot does |
//! |---|---|---|
//! | `plan-based` | an award | it accepts, or refuses: then the task is auctioned |
//! | `auction-based` | advice, and then a lot | it bids as if it had the rest of its advice; the lowest bid wins |
//! | `hybrid`, and robots that hear no leader | advice with each heartbeat | it claims the task |
//!
//! The witnesses still grant each task, and a robot that hears no advice goes by what it knows itself.

use alloc::vec::Vec;
use core::time::Duration;

use super::horizon::{Horizon, Plan};
use crate::config::{Config, Scheduling};
use crate::context::Context;
use crate::coordinator::facts::Facts;
use crate::coordinator::market::{Bidders, Listing, Market};
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Phase, TaskRecord};
use crate::message::Message;
use crate::sorted::{Sort, SortedMap};
use crate::time::{Repeat, Time};
use crate::transport::Class;

/// What is to be done so that robots have what is committed to them.
#[derive(Default)]
pub(crate) struct Dispatch {
    /// To be awarded without bids, and to be auctioned.
    pub(crate) awards: Vec<Listing>,
    pub(crate) lots: Vec<Listing>,
    pub(crate) bidders: Bidders,
    /// These robots are to give back a task that they own under this epoch.
    pub(crate) returns: Vec<(TaskId, RobotId, Epoch)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Delivery {
    /// The advice that each robot was sent last.
    told: SortedMap<RobotId, Vec<TaskId>>,
    /// When advice is repeated, and when tasks are sold or called back.
    repeats: Option<Repeat>,
    dispatches: Option<Time>,
}

impl Delivery {
    /// There is a new plan.
    pub(crate) fn begin(&mut self, plan: &Plan, facts: &Facts, market: &Market, cx: &mut Context<'_>) {
        self.advise(plan, false, facts, market, cx);
        // Bids fit the plan only if robots know their advice first.
        let wait = if has_bidders(facts, cx.config) {
            cx.config.gather - cx.config.gather / 2
        } else {
            Duration::ZERO
        };
        self.dispatch_by(cx.now.time + wait);
    }

    pub(crate) fn dispatch_by(&mut self, time: Time) {
        self.dispatches = Some(self.dispatches.map_or(time, |due| due.min(time)));
    }

    /// The robots that were advised, and the tasks of each.
    pub(crate) fn advice(&self) -> impl Iterator<Item = (RobotId, &[TaskId])> {
        self.told.iter().map(|(robot, tasks)| (*robot, &tasks[..]))
    }

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        let repeats = self.repeats.map(Repeat::next);
        repeats.into_iter().chain(self.dispatches).min()
    }

    /// Repeats advice, and returns what is to be sold and called back, as far as that is due.
    pub(crate) fn step(
        &mut self,
        horizon: &Horizon,
        facts: &Facts,
        market: &Market,
        cx: &mut Context<'_>,
    ) -> Dispatch {
        let now = cx.now.time;
        let dispatches = self.dispatches.take_if(|due| *due <= now);
        if self.repeats.take_if(|repeat| repeat.has_come(now)).is_some() {
            self.advise(horizon.plan(), true, facts, market, cx);
        }
        match dispatches.is_some() && facts.may_award(now) {
            true => self.dispatch(horizon, facts, market, cx),
            false => Dispatch::default(),
        }
    }

    /// Tells robots their next tasks if these are news. A `repeat` also tells those that still need them.
    fn advise(&mut self, plan: &Plan, repeat: bool, facts: &Facts, market: &Market, cx: &mut Context<'_>) {
        let (mut before, mut goes_on) = (core::mem::take(&mut self.told), false);
        let bidders = has_bidders(facts, cx.config);
        for (robot, tasks) in plan.commitments() {
            let chooses = facts.strategy.robots_choose() || facts.adrift.contains(&robot);
            if !(bidders || chooses) {
                continue;
            }
            let is_needed = chooses || tasks.iter().any(|task| market.is_open(*task));
            // A bidder need not hear that it has done a task, or that it gets none.
            let is_known = |told: Vec<TaskId>| told == tasks || (!is_needed && told.ends_with(tasks));
            let told = before.remove(&robot).or_else(|| (!is_needed).then(Vec::new));
            if !told.is_some_and(is_known) || (repeat && is_needed) {
                send_next_tasks(robot, tasks, plan.has_idle_robot(), cx);
            }
            goes_on |= is_needed;
            self.told.insert(robot, tasks.to_vec());
        }
        // A robot that has left the plan must not bid as if it had its old route.
        for (robot, _) in before
            .into_iter()
            .filter(|(_, tasks)| bidders && !tasks.is_empty())
        {
            send_next_tasks(robot, &[], false, cx);
        }
        if goes_on && self.repeats.is_none() {
            self.repeats = Some(Repeat::at(cx.now.time + cx.config.heartbeat));
        }
    }

    fn dispatch(&mut self, horizon: &Horizon, facts: &Facts, market: &Market, cx: &Context<'_>) -> Dispatch {
        let plan = horizon.plan();
        let mut dispatch = Dispatch {
            // With a price on the makespan a robot bids when it will be done, which the backlog decides too.
            bidders: Bidders {
                booked: plan.booked(cx.config.objective.makespan > 0.0),
                kept: plan.kept().clone(),
                is_more_to_come: plan.is_more_to_come(),
            },
            ..Dispatch::default()
        };
        // If there is no room for all lots, the first task of each robot comes before the second of any.
        let next = plan.commitments().flat_map(|(_, tasks)| tasks.iter().enumerate());
        let mut next: Vec<(usize, TaskId)> = next.map(|(place, task)| (place, *task)).collect();
        next.order_by_key(|(place, _)| *place);
        let next = next
            .into_iter()
            .map(|(_, task)| task)
            .chain(plan.auctioned().iter().copied());
        for task in next.filter(|task| market.is_queued(*task) && facts.is_free(*task)) {
            let Some(record) = facts.record(task) else {
                continue;
            };
            let (standing, planned) = (horizon.standing(record, facts, cx), plan.robot_of(task));
            let needs_bids = planned.is_none() || market.needs_bids(task) || facts.is_bound(task);
            // Bids know nothing of the teams that the task was fitted between.
            let is_fitted = planned.is_some_and(|robot| horizon.is_promised(task, robot, cx));
            let listings = match needs_bids || (has_bidders(facts, cx.config) && !is_fitted) {
                true => &mut dispatch.lots,
                false => &mut dispatch.awards,
            };
            listings.push(Listing {
                task,
                standing,
                planned,
            });
        }
        for (task, planned) in plan.tasks() {
            let owner = facts.tasks.owner(task);
            let holder = market.holder(task, facts);
            let has_begun = |record: &TaskRecord| matches!(record.state.phase, Phase::Running(_));
            // If the plan does not know the holder, it is about to be revised.
            if holder.is_some_and(|robot| robot != planned && horizon.knows_holder(task, robot))
                && !facts.record(task).is_none_or(has_begun)
            {
                // The request may be lost, and cannot be made before the robot owns the task.
                self.dispatch_by(cx.now.time + cx.config.retry);
                dispatch
                    .returns
                    .extend(owner.map(|(robot, epoch)| (task, robot, epoch)));
            }
        }
        dispatch
    }
}

fn has_bidders(facts: &Facts, config: &Config) -> bool {
    config.scheduling == Scheduling::AuctionBased && facts.sells()
}

/// Tells a robot its next tasks, and whether some robot has nothing to do.
fn send_next_tasks(robot: RobotId, tasks: &[TaskId], idle: bool, cx: &mut Context<'_>) {
    let tasks = tasks.to_vec();
    cx.out
        .send(robot.node(), Class::Control, Message::Advice { tasks, idle });
}
