//! The robot in a coordinator's auction: it prices lots, and takes those that it wins.
//!
//! Bids that look at one task alone lead to long ways: the first robot near a place takes one task there, and the next
//! task there goes to another robot. So the coordinator advises each robot of its part in a plan for the whole fleet.
//! The robot then asks for each task what the task costs beside the rest of that part.

use alloc::borrow::Cow;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::service::Service;
use super::tasks::Held;
use super::work::Work;
use super::{energy, price};
use crate::bid::{Bid, Decline};
use crate::config::Config;
use crate::context::Context;
use crate::holdup::Holdups;
use crate::ids::{NodeId, TaskId};
use crate::ledger::Lease;
use crate::message::{Answer, Award, Lot, Message, News};
use crate::objective::Cost;
use crate::output::StopReason;
use crate::schedule::{Job, Quote, Schedule};
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Task;
use crate::time::Time;
use crate::transport::Class;
use crate::travel::{AT_ONCE, Travel};

/// The work of one bid, beside its questions to the map.
const BID: Duration = Duration::from_micros(2);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Bidder {
    /// Tasks for sale, by coordinator and lot.
    lots: SortedMap<(NodeId, u32), Offered>,
    /// Announced lots that did not fit into the call that brought them, and when the robot goes on with them.
    unpriced: SortedMap<(NodeId, u32), Lot>,
    due: Time,
    /// What the coordinator's plan gives to this robot, in order.
    advised: Vec<TaskId>,
}

/// A task for sale.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Offered {
    task: Arc<Task>,
    job: Option<Job>,
    /// What the ways of the job were measured with.
    holdups: Option<Arc<Holdups>>,
    heard: Time,
    /// What it cost beside what this robot had when the robot bid for it last.
    cost: OrderedFloat<f64>,
    /// What the robot asked then: less, if by the coordinator's plan it will have more to do on the way.
    asked: OrderedFloat<f64>,
}

impl Bidder {
    pub(super) fn for_sale(&self) -> impl Iterator<Item = &Arc<Task>> + Clone {
        self.lots.values().map(|offered| &offered.task)
    }

    pub(super) fn keep_advice(&mut self, tasks: &[TaskId], config: &Config) {
        self.advised = tasks.iter().copied().take(config.limits.plan).collect();
    }

    /// The coordinator `from` has closed its lots before this one.
    pub(super) fn forget_before(&mut self, from: NodeId, first_open: u32) {
        self.lots
            .retain(|(node, lot), _| *node != from || *lot >= first_open);
        self.unpriced
            .retain(|(node, lot), _| *node != from || *lot >= first_open);
    }

    /// Answers to all lots that the robot has the abilities for. On the others the coordinator needs no answer: it
    /// knows what its robots can do.
    pub(super) fn answer_lots(
        &mut self,
        from: NodeId,
        lots: Vec<Lot>,
        work: &mut Work,
        service: &Service,
        cx: &mut Context<'_>,
    ) {
        for lot in lots {
            if work.robot().lacks(lot.task.needs()).is_none() && self.unpriced.len() < cx.config.limits.lots {
                self.unpriced.insert((from, lot.number), lot);
            }
        }
        self.price_lots(from, work, service, cx);
    }

    /// Goes on with the lots that are left, if that is due.
    pub(super) fn handle_timeout(&mut self, work: &mut Work, service: &Service, cx: &mut Context<'_>) {
        if let Some((from, _)) = self.unpriced.keys().next().copied()
            && self.due <= cx.now.time
        {
            self.price_lots(from, work, service, cx);
        }
    }

    pub(super) fn next_timeout(&self) -> Time {
        if self.unpriced.is_empty() {
            Time::NEVER
        } else {
            self.due
        }
    }

    /// Answers as many lots of `from` as fit into this call.
    fn price_lots(&mut self, from: NodeId, work: &mut Work, service: &Service, cx: &mut Context<'_>) {
        let mut numbers = Vec::new();
        while numbers.is_empty() || (numbers.len() < cx.config.limits.batch && !cx.travel.is_spent()) {
            let next = self
                .unpriced
                .range((from, 0)..=(from, u32::MAX))
                .next()
                .map(|(key, _)| *key);
            let Some(lot) = next.and_then(|key| self.unpriced.remove(&key)) else {
                break;
            };
            numbers.push(lot.number);
            // A task with one stop has no way of its own, but its bid will ask for the way there.
            cx.travel.expect(lot.task.stops()[0].place);
            cx.travel.charge(BID);
            self.learn(from, lot, work, cx);
        }
        self.due = if self.unpriced.is_empty() {
            Time::ZERO
        } else {
            cx.now.time + AT_ONCE
        };
        let bids = self.answers(from, &numbers, work, service, cx);
        send_bids(from, bids, cx);
    }

    /// Accepts or refuses an award, and bids again for the lots that it names.
    pub(super) fn answer_award(
        &mut self,
        from: NodeId,
        mut award: Award,
        work: &mut Work,
        service: &Service,
        cx: &mut Context<'_>,
    ) {
        let (number, task, epoch) = (award.lot.number, award.lot.task.id(), award.epoch);
        // What this robot has said stands: under this epoch or a later one, and done is done under any.
        if let Some((told, news)) = work.news().pending_of(task)
            && (told >= epoch || *news == News::Done)
        {
            let (epoch, news) = (told, news.clone());
            let (report, results) = (
                Message::Report { task, epoch, news },
                work.news().results_of(task),
            );
            return cx.out.send_with_results(
                &[from],
                Class::Control,
                report,
                results,
                cx.config.limits.frame,
            );
        }
        let mut wanted: SortedSet<u32> = core::mem::take(&mut award.rebid).into_iter().collect();
        let refusal = match work.tasks().get(task).map(Held::epoch) {
            Some(held) if held > epoch => return,
            Some(held) if held == epoch => None,
            _ if work.fences().bars(task, epoch) => Some(Decline::Dearer),
            _ => self.take(from, award, work, service, cx).err(),
        };
        if refusal.is_some() {
            wanted.insert(number);
        }
        // The list is complete: what it does not name is sold, or more than this robot keeps in mind.
        self.lots
            .retain(|(node, known), _| *node != from || *known > number || wanted.contains(known));
        let wanted: Vec<u32> = wanted.into_iter().collect();
        let mut bids = self.answers(from, &wanted, work, service, cx);
        let more = bids.split_off(bids.len().min(cx.config.limits.batch));
        let message = match refusal {
            None => Message::Accept {
                task,
                epoch,
                since: work.tasks().claimant().get(task).map_or(0, Lease::since),
                bids,
            },
            Some(reason) => {
                work.fence(task, epoch, cx);
                Message::Refuse {
                    task,
                    epoch,
                    reason,
                    known: None,
                    bids,
                }
            }
        };
        cx.out.send(from, Class::Control, message);
        send_bids(from, more, cx);
    }

    /// Takes the lot, unless it costs more than the award's limit by now.
    fn take(
        &mut self,
        from: NodeId,
        award: Award,
        work: &mut Work,
        service: &Service,
        cx: &mut Context<'_>,
    ) -> Result<(), Decline> {
        let number = (from, award.lot.number);
        // An earlier ownership of the same task ends where a new one is offered.
        work.drop_task(award.lot.task.id(), StopReason::Revoked, cx);
        self.learn(from, award.lot, work, cx);
        work.replan(cx);
        let offered = self.lots.get_mut(&number).ok_or(Decline::Unreachable)?;
        let quote = offered.quote(work, service, cx)?;
        let most = award
            .limit
            .map(|limit| offered.most(limit, work.plan().schedule(), cx));
        if most.is_some_and(|most| quote.terms.total() > most) {
            return Err(Decline::Dearer);
        }
        let Some(Offered {
            task, job: Some(job), ..
        }) = self.lots.remove(&number)
        else {
            return Err(Decline::Unreachable);
        };
        work.hold(Held::new(task, award.epoch, from, cx.now.time), &job, quote, cx);
        Ok(())
    }

    fn learn(&mut self, from: NodeId, lot: Lot, work: &mut Work, cx: &mut Context<'_>) {
        // A coordinator that restarted may give an old number to another task.
        let number = (from, lot.number);
        if self
            .lots
            .get(&number)
            .is_some_and(|known| *known.task == lot.task)
        {
            return;
        }
        while self.lots.len() >= cx.config.limits.lots {
            self.lots.pop_first();
        }
        let offered = Offered {
            job: Job::new(work.new_key(), &lot.task, &lot.standing, &mut cx.travel),
            holdups: cx.travel.holdups().cloned(),
            task: Arc::new(lot.task),
            heard: cx.now.time,
            cost: OrderedFloat(0.0),
            asked: OrderedFloat(0.0),
        };
        self.lots.insert(number, offered);
    }

    fn answers(
        &mut self,
        to: NodeId,
        numbers: &[u32],
        work: &mut Work,
        service: &Service,
        cx: &mut Context<'_>,
    ) -> Vec<(u32, Answer)> {
        work.replan(cx);
        prepare_ways(work.plan().schedule(), numbers.len(), cx);
        let outlook = self.outlook(to, work, cx);
        let mut answers = Vec::with_capacity(numbers.len());
        for number in numbers {
            let Some(offered) = self.lots.get_mut(&(to, *number)) else {
                continue;
            };
            let answer = match offered.quote(work, service, cx) {
                Ok(own) => Answer::Bid(offered.bid(own, outlook.as_ref(), work, cx)),
                Err(reason) => Answer::Decline(reason),
            };
            answers.push((*number, answer));
        }
        if energy::has_time_to_charge(work, cx.now.utc) {
            let declined = answers
                .iter()
                .filter(|(_, answer)| matches!(answer, Answer::Decline(Decline::Battery)));
            for job in declined.filter_map(|(number, _)| self.lots.get(&(to, *number))?.job.as_ref()) {
                if energy::charge_for(job, work, cx) {
                    break;
                }
            }
        }
        answers
    }

    /// The robot's schedule with all that it is advised to do and that `from` sells; `None` if there is nothing of that
    /// kind, or no way.
    fn outlook(&self, from: NodeId, work: &Work, cx: &mut Context<'_>) -> Option<Schedule> {
        if self.advised.iter().all(|task| work.tasks().get(*task).is_some()) {
            return None;
        }
        let lots = self.lots.range((from, 0)..=(from, u32::MAX));
        let for_sale = lots.filter_map(|(_, offered)| Some((offered.task.id(), offered.job.as_ref()?)));
        let for_sale: SortedMap<TaskId, &Job> =
            for_sale.filter(|(task, _)| self.advised.contains(task)).collect();
        if for_sale.is_empty() {
            return None;
        }
        let plan = work.plan();
        let jobs = plan.schedule().jobs();
        let own = jobs
            .iter()
            .filter_map(|job| Some((plan.task_of(job.key())?, job)));
        let mut own: SortedMap<TaskId, &Job> = own.collect();
        let advised = self.advised.iter();
        let advised = advised.filter_map(|task| own.remove(task).or_else(|| for_sale.get(task).copied()));
        let advised: Vec<&Job> = advised.collect();
        let mut outlook = plan.schedule().rebuilt(&advised, &mut cx.travel)?;
        for job in own.into_values() {
            if let Ok(place) = outlook.best_insertion(job, &mut cx.travel) {
                outlook.insert(job, &place);
            }
        }
        Some(outlook)
    }
}

impl Offered {
    /// What the lot costs beside the tasks that the robot has, with its ways and its own price as of now.
    fn quote(&mut self, work: &Work, service: &Service, cx: &mut Context<'_>) -> Result<Quote, Decline> {
        if let Some(job) = &mut self.job {
            if cx.travel.copy_holdups_into(&mut self.holdups) {
                job.remeasure(&mut cx.travel);
            }
            price::add_own(job, &self.task, work, cx);
        }
        match price::of_task(&self.task, self.job.as_ref(), work, service, cx) {
            // A coordinator of an earlier build would drop the frame.
            Err(Decline::Own(_)) => Err(Decline::TooCostly),
            quote => quote,
        }
    }

    /// The bid for a lot that costs `own` beside what the robot has: what the lot costs beside all that the robot is to
    /// have by this `outlook`.
    fn bid(&mut self, own: Quote, outlook: Option<&Schedule>, work: &Work, cx: &mut Context<'_>) -> Bid {
        let planned = outlook
            .zip(self.job.as_ref())
            .and_then(|(outlook, job)| price::in_schedule(&without(outlook, job, cx), job, work, cx).ok());
        self.cost = OrderedFloat(own.terms.total());
        let asked = planned.unwrap_or(own);
        self.asked = OrderedFloat(asked.terms.total());
        asked.bid()
    }

    /// What the lot may cost now, if the robot is to have it for `limit`: as much as when the robot asked that, and what
    /// the time since the announcement has added for every bidder alike. Without that, two idle robots with equal prices
    /// would refuse in turn for ever, each dearer by now than the other was a moment ago.
    fn most(&self, limit: Cost, schedule: &Schedule, cx: &Context<'_>) -> f64 {
        let waited = cx.now.time.since(self.heard) + cx.config.retry;
        let ageing = |job: &Job| job.price_of_delay(schedule.objective()) * waited.as_secs_f64();
        self.cost.0 + (limit.value() - self.asked.0) + self.job.as_ref().map_or(0.0, ageing)
    }
}

/// With many lots it is cheaper to measure all ways from the few places of the plan than from every lot.
fn prepare_ways(schedule: &Schedule, lots: usize, cx: &mut Context<'_>) {
    if lots > 2 * (schedule.len() + 1) {
        cx.travel.prepare(schedule.start().place);
        schedule.visits().for_each(|visit| cx.travel.prepare(visit.place));
    }
}

/// A plan without this job, to see what the job costs there.
fn without<'a>(outlook: &'a Schedule, job: &Job, cx: &mut Context<'_>) -> Cow<'a, Schedule> {
    let mut other = Cow::Borrowed(outlook);
    if outlook.keys().any(|key| key == job.key()) {
        other.to_mut().remove(job.key(), &mut cx.travel);
    }
    other
}

fn send_bids(to: NodeId, mut bids: Vec<(u32, Answer)>, cx: &mut Context<'_>) {
    while !bids.is_empty() {
        let more = bids.split_off(bids.len().min(cx.config.limits.batch));
        cx.out.send(to, Class::Control, Message::Bids(bids));
        bids = more;
    }
}
