//! Which [own prices](crate::coordinator::witness::prices) the plan needs, and what follows from the answers of the robots.

use alloc::vec::Vec;

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::facts::Facts;
use crate::ids::{RobotId, TaskId};
use crate::ledger::Phase;
use crate::message::prices::PriceMessage;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Task;
use crate::time::Time;

impl Coordinator {
    pub(crate) fn handle_prices(&mut self, from: RobotId, message: PriceMessage, cx: &mut Context<'_>) {
        let facts = &mut self.facts;
        let is_news = match message {
            PriceMessage::Notice { boot, slowness }
                if facts.members.get(from).is_some_and(|it| it.boot() == boot) =>
            {
                let is_news = facts.prices.take_notice(from, (boot, slowness), cx.now.time);
                if facts.plans_for_any(cx.now.time) {
                    let mut prices = core::mem::take(&mut facts.prices);
                    prices.check(from, |task| facts.to_plan(task), cx);
                    facts.prices = prices;
                }
                is_news
            }
            PriceMessage::Answer(prices) => {
                // An observer overhears the answers, and has no revision that would drop the prices of ended tasks.
                facts.prices.retain(from, |task| facts.tasks.get(task).is_some());
                facts.prices.take_answer(from, prices, cx)
            }
            _ => return,
        };
        if is_news {
            self.horizon.stir(from, facts, cx);
        } else if facts.prices.ends_wait() {
            self.horizon.revise_soon(facts, cx);
        }
    }

    /// Asks for the prices that the next revision lacks. Returns until when that is to wait.
    pub(in crate::coordinator) fn ask_for_prices(&mut self, cx: &mut Context<'_>) -> Option<Time> {
        let now = cx.now.time;
        if self.facts.prices.is_empty() || !self.facts.plans_for_any(now) {
            return None;
        }
        let mut prices = core::mem::take(&mut self.facts.prices);
        let (facts, capacity) = (&self.facts, prices.capacity(cx));
        let mut routes = SortedMap::<RobotId, Vec<TaskId>>::new();
        for (task, robot) in self.horizon.plan().tasks() {
            routes.entry(robot).or_default().push(task);
        }
        let planned = routes.values().flatten().copied();
        let common = first_of(planned.chain(facts.tasks.ids()), capacity, facts);
        let config = cx.config;
        let wanted = |robot: RobotId| {
            let answers = facts.members.is_responsive(robot, now, config);
            let own = routes.get(&robot).into_iter().flatten().copied();
            let all = own.chain(common.iter().map(|task| task.id()));
            answers.then(|| first_of(all, capacity, facts))
        };
        let until = prices.ask(wanted, cx);
        self.facts.prices = prices;
        until
    }
}

/// This many different ones of the first `tasks` that a plan may give to a robot.
fn first_of(tasks: impl Iterator<Item = TaskId>, most: usize, facts: &Facts) -> Vec<&Task> {
    let (tasks, mut seen) = (tasks.filter_map(|task| facts.to_plan(task)), SortedSet::new());
    tasks.filter(|task| seen.insert(task.id())).take(most).collect()
}

impl Facts {
    /// A task that is free, or that its robot has not begun.
    fn to_plan(&self, task: TaskId) -> Option<&Task> {
        let record = self.record(task)?;
        (record.state.phase == Phase::Held || self.is_free_alone(task)).then_some(&record.task)
    }
}
