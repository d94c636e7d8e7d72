//! Asking robots what tasks would cost them: announcing, waiting for answers, closing.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::fleet::Fleet;
use super::lots::{Lots, Sale};
use super::tasks::Stage;
use super::timers::Timer;
use crate::bid::Decline;
use crate::config::Limits;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::membership::Member;
use crate::message::{Answer, Lot, Message};
use crate::task::Task;
use crate::time::Time;
use crate::transport::Class;

/// So many robots are asked for a task that goes to another robot by plan: the one it is planned for, and those that could
/// be there first.
const RIVALS: usize = 4;

/// `lots` in messages that keep to the limits of their length.
fn batches(lots: Vec<Lot>, limits: &Limits) -> Vec<Vec<Lot>> {
    limits.batches(lots, |lot| lot.task.size_bound())
}

fn announce_to(lots: BTreeMap<RobotId, Vec<Lot>>, cx: &mut Context<'_>) {
    for (robot, lots) in lots {
        for batch in batches(lots, &cx.config.limits) {
            cx.out
                .send(robot.node(), Class::Control, Message::Announce(batch));
        }
    }
}

impl Lots {
    /// Announces the `chosen` tasks. What is still queued gets its turn soon.
    pub(super) fn announce(&mut self, chosen: BTreeSet<TaskId>, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let responsive = fleet.members.responsive(cx.now.time, cx.config);
        let (mut to_all, mut to_some) = (Vec::new(), BTreeMap::<RobotId, Vec<Lot>>::new());
        let from = self.next();
        if fleet
            .tasks
            .queue()
            .keys()
            .any(|task| !fleet.is_planned(*task, cx.config))
        {
            fleet.timers.repeat(cx.now.time + cx.config.retry, Timer::Gather);
        }
        for task in chosen {
            let Some((lot, invited)) = self.open_for(task, fleet, cx) else {
                continue;
            };
            if invited.len() * 2 > responsive {
                to_all.push(lot);
            } else {
                invited
                    .into_iter()
                    .for_each(|robot| to_some.entry(robot).or_default().push(lot.clone()));
            }
        }
        for batch in batches(to_all, &cx.config.limits) {
            cx.out.broadcast(Class::Control, Message::Announce(batch));
        }
        announce_to(to_some, cx);
        let until = self.next();
        if from < until {
            fleet
                .timers
                .set(cx.now.time + cx.config.retry, Timer::Repeat { from, until });
        }
    }

    /// A lot for `task`, and who is asked to bid for it; without anybody to ask, it waits.
    fn open_for(
        &mut self,
        task: TaskId,
        fleet: &mut Fleet,
        cx: &mut Context<'_>,
    ) -> Option<(Lot, Vec<RobotId>)> {
        if !fleet.is_for_sale(task) {
            return None;
        }
        let row = fleet.tasks.get_mut(task)?;
        let reach = match core::mem::take(&mut row.replanned) {
            true => RIVALS.min(cx.config.limits.invited),
            false => row.reach.max(cx.config.limits.invited),
        };
        let record = fleet.record(task)?;
        let (item, submitted) = (record.task.clone(), record.submitted);
        let standing = cx.scheme.standing(&item, submitted, cx.now.utc);
        let invited = fleet.candidates(&item, reach, cx);
        if invited.is_empty() {
            let unable = fleet.unable(task, cx.now.time).collect();
            fleet.unsold(task, unable, cx);
            return None;
        }
        let number = self.open(task, standing, cx.now.utc, invited.clone());
        fleet
            .timers
            .set(cx.now.time + cx.config.auction, Timer::Close(number));
        if let Some(row) = fleet.tasks.get_mut(task) {
            row.set_stage(Stage::Bidding(number));
        }
        let lot = Lot {
            number,
            task: (*item).clone(),
            standing,
        };
        Some((lot, invited))
    }

    /// Asks those again who have not answered.
    pub(super) fn repeat(&mut self, (from, until): (u32, u32), fleet: &mut Fleet, cx: &mut Context<'_>) {
        let mut again = BTreeMap::<RobotId, Vec<Lot>>::new();
        for (number, sale) in self.waiting(from, until) {
            let Some(record) = fleet.record(sale.task) else {
                continue;
            };
            for robot in &sale.waiting {
                again.entry(*robot).or_default().push(Lot {
                    number,
                    task: (*record.task).clone(),
                    standing: sale.standing,
                });
            }
        }
        if !again.is_empty() {
            fleet
                .timers
                .set(cx.now.time + cx.config.retry, Timer::Repeat { from, until });
        }
        announce_to(again, cx);
    }

    /// Waits once more for answers to a lot, if the robot that it is planned for has not answered. That robot is likely
    /// to be the cheapest. Returns whether the lot stays open.
    pub(super) fn extend(&mut self, lot: u32, fleet: &mut Fleet, cx: &Context<'_>) -> bool {
        let is_awaited = self.get(lot).is_some_and(|sale| {
            let planned = fleet.tasks.get(sale.task).and_then(|row| row.planned);
            let planned = planned
                .filter(|robot| sale.waiting.contains(robot))
                .and_then(|robot| fleet.members.get(robot));
            // A robot that has been silent all along may be gone.
            planned.is_some_and(|member| cx.now.time.since(member.heard()) < cx.config.auction)
        });
        let extends = is_awaited && self.note_extension(lot);
        if extends {
            fleet
                .timers
                .set(cx.now.time + cx.config.auction, Timer::Close(lot));
        }
        extends
    }

    /// Stops waiting for answers to a lot.
    pub(super) fn close(&mut self, lot: u32, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let Some(sale) = self.get(lot) else {
            return;
        };
        if !sale.is_closed() {
            self.put_up(lot, fleet);
        }
        self.drop_unwanted(lot, fleet, cx);
    }

    /// The waiting for answers to a lot is over: it can be awarded, alone or with its team.
    pub(super) fn put_up(&mut self, lot: u32, fleet: &Fleet) {
        let task = self.get(lot).map(|sale| sale.task);
        match task.is_some_and(|task| fleet.is_bound(task)) {
            true => self.bind(lot),
            false => self.enter(lot),
        }
    }

    /// A lot that has been closed without a bid is taken off the market, to be offered again.
    pub(super) fn drop_unwanted(&mut self, lot: u32, fleet: &mut Fleet, cx: &mut Context<'_>) {
        if self.get(lot).is_some_and(Sale::is_unwanted) {
            self.give_up(lot, fleet, cx);
        }
    }

    /// Nobody is to be had for it: it is offered again later.
    pub(super) fn give_up(&mut self, lot: u32, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let Some(sale) = self.get(lot) else { return };
        let (task, declined) = (sale.task, declined(sale, fleet, cx.now.time));
        self.withdraw(lot, fleet);
        fleet.unsold(task, declined, cx);
    }

    /// Takes a lot off the market.
    pub(super) fn withdraw(&mut self, lot: u32, fleet: &mut Fleet) {
        let Some(sale) = self.remove(lot) else {
            return;
        };
        if let Some(row) = fleet.tasks.get_mut(sale.task).filter(|row| row.lot().is_some()) {
            row.set_stage(Stage::Idle);
        }
    }
}

/// Who did not bid for a lot, and why.
pub(super) fn declined(sale: &Sale, fleet: &Fleet, now: Time) -> Vec<(RobotId, Decline)> {
    let answers = sale
        .answers
        .iter()
        .filter_map(|(robot, (_, answer))| match answer {
            Answer::Decline(reason) => Some((*robot, reason.clone())),
            Answer::Bid(_) => None,
        });
    answers.chain(fleet.unable(sale.task, now)).collect()
}

impl Fleet {
    /// The responsive robots that are able to do the task, and did not fail at it a while ago; if there are more than `reach`,
    /// those that could be at its first stop first.
    fn candidates(&self, task: &Task, reach: usize, cx: &mut Context<'_>) -> Vec<RobotId> {
        let able = |(robot, member): &(RobotId, &Member)| {
            member.is_responsive(cx.now.time, cx.config)
                && member.is_fit()
                && member.robot().lacks(task.needs()).is_none()
                && !self.is_barred(task.id(), *robot, cx.now.time)
        };
        let able: Vec<(RobotId, &Member)> = self.members.iter().filter(able).collect();
        if able.len() <= reach {
            return able.into_iter().map(|(robot, _)| robot).collect();
        }
        let first = task.stops()[0].place;
        cx.travel.prepare(first);
        let mut arrival = |member: &Member| {
            let (place, wait) = member.free(cx.now.time);
            let metres = cx.travel.distance(place, first)?;
            Some(OrderedFloat(wait.as_secs_f64() + metres / member.robot().speed()))
        };
        let planned = self.tasks.get(task.id()).and_then(|row| row.planned);
        // The robot that it is planned for is always asked.
        let times = able
            .into_iter()
            .filter_map(|(robot, member)| Some((planned != Some(robot), arrival(member)?, robot)));
        let mut times: Vec<_> = times.collect();
        if times.len() > reach {
            times.select_nth_unstable(reach);
            times.truncate(reach);
        }
        let mut nearest: Vec<RobotId> = times.into_iter().map(|(_, _, robot)| robot).collect();
        nearest.sort_unstable();
        nearest
    }
}
