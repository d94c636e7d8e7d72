//! The [own prices](crate::Pricing) of robots, as the leader knows them.
//!
//! The leader asks before it revises its plan. It checks a few of the oldest prices from time to time, and goes on with the
//! others for as long as it finds changes. A fleet without own prices sends none of these messages.

use alloc::sync::Arc;
use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use crate::bid::Decline;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::message::prices::{KIND, PriceMessage};
use crate::pricing::{OwnPrice, OwnPrices, valid_slowness};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::task::Task;
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};

/// The leader keeps about this many prices. A task that a robot was not asked for counts as adding nothing.
const MOST: usize = 1 << 16;
/// One check asks a robot for this many prices again.
const SAMPLE: usize = 8;
/// A robot has no own prices any more if it has not said so for this many leases.
const LEASES: u32 = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Prices {
    sheets: SortedMap<RobotId, Sheet>,
    /// Since when the plan waits for answers.
    waits_since: Option<Time>,
}

/// What is known of one robot.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Sheet {
    boot: u32,
    heard: Time,
    slowness: OrderedFloat<f64>,
    /// Each with the time of its answer.
    prices: SortedMap<TaskId, (OwnPrice, Time)>,
    /// When the robot was asked for missing prices, until it answers.
    asked: Option<Time>,
    next_check: Repeat,
    /// Whether the latest answer has changed a price, so that others may be out of date too.
    is_suspect: bool,
}

impl Prices {
    pub(crate) fn is_empty(&self) -> bool {
        self.sheets.is_empty()
    }

    pub(crate) fn of(&self, robot: RobotId, task: TaskId) -> Option<&OwnPrice> {
        let (price, _) = self.sheets.get(&robot)?.prices.get(&task)?;
        Some(price)
    }

    pub(crate) fn objection(&self, robot: RobotId, task: TaskId) -> Option<Decline> {
        Some(Decline::Own(self.of(robot, task)?.refusal()?.into()))
    }

    /// The robots that decline `task`, each with its reason.
    pub(crate) fn objections(&self, task: TaskId) -> impl Iterator<Item = (RobotId, Decline)> {
        let robots = self.sheets.keys();
        robots.filter_map(move |robot| Some((*robot, self.objection(*robot, task)?)))
    }

    /// `None` for a robot that states none.
    pub(crate) fn slowness(&self, robot: RobotId) -> Option<OrderedFloat<f64>> {
        Some(self.sheets.get(&robot)?.slowness).filter(|factor| factor.0 > 1.0)
    }

    /// The prices of the tasks for which any robot adds something, or declines.
    pub(crate) fn by_task(&self) -> SortedMap<TaskId, OwnPrices> {
        let mut all = SortedMap::<TaskId, OwnPrices>::new();
        for (robot, sheet) in &self.sheets {
            for (task, (price, _)) in sheet.prices.iter().filter(|(_, (price, _))| !price.is_nothing()) {
                Arc::make_mut(all.entry(*task).or_default()).insert(*robot, price.clone());
            }
        }
        all
    }

    /// A robot says that it has own prices. Returns whether the plan does not know that, or its slowness.
    pub(crate) fn take_notice(&mut self, robot: RobotId, (boot, slowness): (u32, f64), now: Time) -> bool {
        let sheet = self.sheets.entry(robot).or_default();
        if sheet.boot != boot {
            *sheet = Sheet::default();
        }
        let slowness = valid_slowness(slowness).into();
        (sheet.boot, sheet.heard) = (boot, now);
        core::mem::replace(&mut sheet.slowness, slowness) != slowness
    }

    /// Returns whether a price has changed that the plan may have used.
    pub(crate) fn take_answer(
        &mut self,
        robot: RobotId,
        prices: Vec<(TaskId, OwnPrice)>,
        cx: &Context<'_>,
    ) -> bool {
        let capacity = self.capacity(cx) + cx.config.limits.batch;
        let Some(sheet) = self.sheets.get_mut(&robot) else {
            return false;
        };
        (sheet.asked, sheet.is_suspect) = (None, false);
        let mut is_news = false;
        for (task, price) in prices {
            let known = sheet.prices.get(&task).map(|(known, _)| known);
            sheet.is_suspect |= known.is_some_and(|known| *known != price);
            is_news |= known.map_or(!price.is_nothing(), |known| *known != price);
            if known.is_some() || sheet.prices.len() < capacity {
                sheet.prices.insert(task, (price, cx.now.time));
            }
        }
        is_news
    }

    pub(crate) fn retain(&mut self, robot: RobotId, is_known: impl Fn(TaskId) -> bool) {
        if let Some(sheet) = self.sheets.get_mut(&robot) {
            sheet.prices.retain(|task, _| is_known(*task));
        }
    }

    /// People have changed the task, so the next revision asks again.
    pub(super) fn forget(&mut self, task: TaskId) {
        for sheet in self.sheets.values_mut() {
            sheet.prices.remove(&task);
        }
    }

    /// Whether the plan waits, and all robots have answered.
    pub(crate) fn ends_wait(&self) -> bool {
        self.waits_since.is_some() && self.sheets.values().all(|sheet| sheet.asked.is_none())
    }

    /// How many prices of one robot are kept. They always cover its own route.
    pub(crate) fn capacity(&self, cx: &Context<'_>) -> usize {
        (MOST / self.sheets.len().max(1)).max(cx.config.limits.plan)
    }

    /// Asks each robot for the prices that are missing of those that are `wanted` of it, and forgets its others. `None`
    /// is wanted of a silent robot, whose prices stay. Returns until when the plan is to wait for the answers.
    pub(crate) fn ask<'a>(
        &mut self,
        wanted: impl Fn(RobotId) -> Option<Vec<&'a Task>>,
        cx: &mut Context<'_>,
    ) -> Option<Time> {
        let (now, lapse) = (cx.now.time, cx.config.lease.length() * LEASES);
        self.sheets.retain(|_, sheet| now.since(sheet.heard) <= lapse);
        for (robot, sheet) in self.sheets.iter_mut() {
            if sheet.asked.is_some_and(|asked| now < asked + cx.config.retry) {
                continue;
            }
            let Some(mut wanted) = wanted(*robot) else {
                sheet.asked = None;
                continue;
            };
            let ids: SortedSet<TaskId> = wanted.iter().map(|task| task.id()).collect();
            sheet.prices.retain(|task, _| ids.contains(task));
            wanted.retain(|task| !sheet.prices.contains_key(&task.id()));
            sheet.asked = send_question(*robot, wanted, cx).then_some(now);
        }
        let since = self.waits_since.take().unwrap_or(now);
        let repeat = self.sheets.values().filter_map(|sheet| sheet.asked).min()? + cx.config.retry;
        let end = Some(since + cx.config.auction).filter(|end| now < *end)?;
        self.waits_since = Some(since);
        Some(repeat.min(end))
    }

    /// Asks `robot` again for its oldest prices, if that is due. `task` looks up a task that has not begun.
    pub(crate) fn check<'a>(
        &mut self,
        robot: RobotId,
        task: impl Fn(TaskId) -> Option<&'a Task>,
        cx: &mut Context<'_>,
    ) {
        let (now, sheet) = (cx.now.time, self.sheets.get_mut(&robot));
        let Some(sheet) = sheet.filter(|sheet| sheet.is_suspect || sheet.next_check.has_come(now)) else {
            return;
        };
        sheet.next_check = Repeat::at(now + cx.config.reoffer);
        let mut oldest = Vec::from_iter(sheet.prices.iter().map(|(task, (_, at))| (*at, *task)));
        oldest.order();
        let most = if sheet.is_suspect {
            cx.config.limits.batch
        } else {
            SAMPLE
        };
        let tasks = oldest.into_iter().filter_map(|(_, id)| task(id)).take(most);
        send_question(robot, tasks.collect(), cx);
    }
}

/// Asks for as many of the first `tasks` as fit into one message. Returns whether there are any.
fn send_question(robot: RobotId, tasks: Vec<&Task>, cx: &mut Context<'_>) -> bool {
    let limits = &cx.config.limits;
    let batches = limits.batches(tasks.into_iter().take(limits.batch), |task| {
        task.size_bound().max(OwnPrice::BYTES)
    });
    let Some(first) = batches.into_iter().next() else {
        return false;
    };
    let question = PriceMessage::Ask(first.into_iter().cloned().collect());
    cx.out
        .send_extension(Destination::Node(robot.node()), Class::Control, KIND, &question);
    true
}
