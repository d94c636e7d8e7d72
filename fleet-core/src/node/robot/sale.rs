//! Pricing what is for sale, and taking what was won.

use alloc::borrow::Cow;
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::team::Team;
use super::{Final, Held, RobotRole};
use crate::bid::{Bid, Decline};
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::ledger::Lease;
use crate::message::{Answer, Award, Forfeit, Lot, Message, News};
use crate::objective::Cost;
use crate::output::StopReason;
use crate::record::Order;
use crate::schedule::{Job, Quote, Schedule};
use crate::standing::Standing;
use crate::task::Task;
use crate::time::Time;
use crate::transport::Class;

/// A task for sale.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Offered {
    pub(super) task: Arc<Task>,
    pub(super) job: Option<Job>,
    heard: Time,
    /// What it cost beside what this robot had when the robot bid for it last.
    cost: OrderedFloat<f64>,
    /// What the robot asked then: less, if by the coordinator's plan it will have more to do on the way.
    asked: OrderedFloat<f64>,
}

impl RobotRole {
    /// Answers to all lots that it has the abilities for. On the others the coordinator needs no answer: it
    /// knows what its robots can do.
    pub(super) fn announced(&mut self, from: NodeId, lots: Vec<Lot>, cx: &mut Context<'_>) {
        let mut numbers = Vec::with_capacity(lots.len());
        for lot in lots {
            if self.robot.lacks(lot.task.needs()).is_none() {
                numbers.push(lot.number);
                self.learn(from, lot, cx);
            }
        }
        let bids = self.answers(from, &numbers, cx);
        self.send_bids(from, bids, cx);
    }

    fn learn(&mut self, from: NodeId, lot: Lot, cx: &mut Context<'_>) {
        // A coordinator that restarted may give an old number to another task.
        if self
            .lots
            .get(&(from, lot.number))
            .is_some_and(|known| *known.task == lot.task)
        {
            return;
        }
        while self.lots.len() >= cx.config.limits.lots {
            self.lots.pop_first();
        }
        let job = Job::new(self.new_key(), &lot.task, &lot.standing, cx.travel);
        self.lots.insert(
            (from, lot.number),
            Offered {
                task: Arc::new(lot.task),
                job,
                heard: cx.now.time,
                cost: OrderedFloat(0.0),
                asked: OrderedFloat(0.0),
            },
        );
    }

    fn answers(&mut self, to: NodeId, numbers: &[u32], cx: &mut Context<'_>) -> Vec<(u32, Answer)> {
        self.replan(cx);
        self.prepare(numbers.len(), cx);
        let outlook = self.outlook(to, cx);
        let mut answers = Vec::with_capacity(numbers.len());
        for number in numbers {
            let Some(price) = self.price((to, *number), cx) else {
                continue;
            };
            let answer = match price {
                Ok(own) => Answer::Bid(self.ask((to, *number), own, outlook.as_ref(), cx)),
                Err(reason) => Answer::Decline(reason),
            };
            answers.push((*number, answer));
        }
        let starved = |answer: &(u32, Answer)| matches!(answer.1, Answer::Decline(Decline::Battery));
        self.hungry |= self.held.is_empty() && answers.iter().any(starved);
        answers
    }

    /// What this robot asks for a lot that costs `own` beside what it has: what the lot costs beside all that this
    /// robot is to have by this `outlook`.
    fn ask(
        &mut self,
        lot: (NodeId, u32),
        own: Quote,
        outlook: Option<&Schedule>,
        cx: &mut Context<'_>,
    ) -> Bid {
        let job = self.lots.get(&lot).and_then(|offered| offered.job.as_ref());
        let planned = outlook
            .zip(job)
            .and_then(|(outlook, job)| self.quote_in(&without(outlook, job, cx), job, cx).ok());
        let asked = planned.as_ref().unwrap_or(&own).terms.total();
        if let Some(offered) = self.lots.get_mut(&lot) {
            (offered.cost, offered.asked) = (OrderedFloat(own.terms.total()), OrderedFloat(asked));
        }
        planned.unwrap_or(own).bid()
    }

    /// With many lots it is cheaper to measure all ways from the few places of the plan than from every lot.
    fn prepare(&self, lots: usize, cx: &mut Context<'_>) {
        if lots > 2 * (self.schedule.len() + 1) {
            cx.travel.prepare(self.schedule.start().place);
            self.schedule
                .visits()
                .for_each(|visit| cx.travel.prepare(visit.place));
        }
    }

    /// What a lot would cost beside what this robot has; `None` if there is no such lot.
    fn price(&self, lot: (NodeId, u32), cx: &mut Context<'_>) -> Option<Result<Quote, Decline>> {
        let Offered { task, job, .. } = self.lots.get(&lot)?;
        Some(self.price_of(task, job.as_ref(), cx))
    }

    fn price_of(&self, task: &Task, job: Option<&Job>, cx: &mut Context<'_>) -> Result<Quote, Decline> {
        if let Some(lost) = self.restriction.lost.intersection(task.needs()).next() {
            return Err(Decline::Needs(lost.clone()));
        }
        if let Some(reason) = self.closed() {
            return Err(reason);
        }
        if self.held.len() >= cx.config.limits.plan && self.gives_way_to(task, cx.now.utc).is_none() {
            return Err(Decline::Full);
        }
        if self.is_bound(task) {
            return Err(Decline::Team);
        }
        if self.is_barred_from(task, cx) {
            return Err(Decline::Unreachable);
        }
        self.quote_in(&self.schedule, job.ok_or(Decline::Unreachable)?, cx)
    }

    /// What a job would cost more in this plan.
    fn quote_in(&self, schedule: &Schedule, job: &Job, cx: &mut Context<'_>) -> Result<Quote, Decline> {
        let usual = schedule.quote(job, cx.travel);
        let working = self.current.as_ref().is_some_and(|current| current.working);
        let interrupting = working
            .then(|| schedule.quote_interrupting(job, cx.now.utc, cx.travel))
            .flatten();
        match (usual, interrupting) {
            (Ok(usual), Some(other)) if other.terms.total() >= usual.terms.total() => Ok(usual),
            (_, Some(interrupting)) => Ok(interrupting),
            (usual, None) => usual,
        }
    }

    pub(super) fn awarded(&mut self, from: NodeId, award: Award, cx: &mut Context<'_>) {
        let (number, task, epoch) = (award.lot.number, award.lot.task.id(), award.epoch);
        if award.boot != self.boot {
            return;
        }
        // What this robot has said stands: under this epoch or a later one, and done is done under any.
        let stands = |told: &&Final| told.epoch >= epoch || told.news == News::Done;
        if let Some(told) = self.news.get(&task).filter(stands).cloned() {
            let Final { epoch, news, .. } = told;
            let report = Message::Report { task, epoch, news };
            return cx.out.send(from, Class::Control, report);
        }
        let mut wanted: BTreeSet<u32> = award.rebid.into_iter().collect();
        let refusal = match self.held.get(&task).map(|held| held.epoch) {
            Some(held) if held > epoch => return,
            Some(held) if held == epoch => None,
            _ if self.is_fenced(task, epoch) => Some(Decline::Dearer),
            _ => self.take(from, award.lot, epoch, award.limit, cx).err(),
        };
        if refusal.is_some() {
            wanted.insert(number);
        }
        // The list is complete: what it does not name is sold, or more than this robot keeps in mind.
        self.lots
            .retain(|(node, known), _| *node != from || *known > number || wanted.contains(known));
        let wanted: Vec<u32> = wanted.into_iter().collect();
        let mut bids = self.answers(from, &wanted, cx);
        let more = bids.split_off(bids.len().min(cx.config.limits.batch));
        let message = match refusal {
            None => Message::Accept {
                task,
                epoch,
                since: self.claimant.get(task).map_or(0, Lease::since),
                bids,
            },
            Some(reason) => {
                self.fence(task, epoch, cx);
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
        self.send_bids(from, more, cx);
    }

    fn send_bids(&self, to: NodeId, mut bids: Vec<(u32, Answer)>, cx: &mut Context<'_>) {
        while !bids.is_empty() {
            let more = bids.split_off(bids.len().min(cx.config.limits.batch));
            cx.out.send(to, Class::Control, Message::Bids(bids));
            bids = more;
        }
    }

    /// Takes the lot, unless it costs more than `limit` by now.
    fn take(
        &mut self,
        from: NodeId,
        lot: Lot,
        epoch: Epoch,
        limit: Option<Cost>,
        cx: &mut Context<'_>,
    ) -> Result<(), Decline> {
        let number = (from, lot.number);
        // An earlier ownership of the same task ends where a new one is offered.
        self.drop_task(lot.task.id(), StopReason::Revoked, cx);
        self.learn(from, lot, cx);
        self.replan(cx);
        let quote = self.price(number, cx).unwrap_or(Err(Decline::Unreachable))?;
        let most = limit.map(|limit| self.cost_for(number, limit) + self.ageing(number, cx));
        if most.is_some_and(|most| quote.terms.total() > most) {
            return Err(Decline::Dearer);
        }
        let Some(Offered {
            task, job: Some(job), ..
        }) = self.lots.remove(&number)
        else {
            return Err(Decline::Unreachable);
        };
        self.hold(from, task, &job, quote, epoch, cx);
        Ok(())
    }

    /// Takes a task that this robot chose itself; `false` if it does not fit.
    pub(super) fn take_chosen(
        &mut self,
        task: Arc<Task>,
        standing: &Standing,
        epoch: Epoch,
        cx: &mut Context<'_>,
    ) -> bool {
        self.drop_task(task.id(), StopReason::Revoked, cx);
        let job = Job::new(self.new_key(), &task, standing, cx.travel);
        self.replan(cx);
        let quote = self.price_of(&task, job.as_ref(), cx).ok();
        let fits = quote.zip(job);
        if let Some((quote, job)) = &fits {
            let me = self.robot.id().node();
            self.hold(me, task, job, quote.clone(), epoch, cx);
        }
        fits.is_some()
    }

    /// Puts a task into the plan, and claims it.
    fn hold(
        &mut self,
        from: NodeId,
        task: Arc<Task>,
        job: &Job,
        quote: Quote,
        epoch: Epoch,
        cx: &mut Context<'_>,
    ) {
        let displaced = quote
            .displaced
            .iter()
            .filter_map(|key| self.keys.get(key).copied());
        let mut displaced: Vec<TaskId> = displaced.collect();
        if displaced.is_empty() && self.held.len() >= cx.config.limits.plan {
            displaced.extend(self.gives_way_to(&task, cx.now.utc));
        }
        self.keys.insert(job.key(), task.id());
        self.schedule.accept(job, quote);
        let held = Held {
            epoch,
            key: job.key(),
            from,
            taken: cx.now.time,
            stops_done: None,
            order: Order::default(),
            team: Team::of(&task, cx.now.time),
            task,
        };
        self.news.remove(&held.task.id());
        self.claimant.claim(held.task.id(), epoch);
        (self.claim_now, self.unordered) = (true, true);
        self.held.insert(held.task.id(), held);
        displaced
            .into_iter()
            .for_each(|task| self.forfeit(task, Forfeit::Displaced, cx));
    }

    /// What a lot may cost now, if this robot is to have it for `limit`: as much as when it asked that.
    fn cost_for(&self, lot: (NodeId, u32), limit: Cost) -> f64 {
        let offered = self.lots.get(&lot);
        offered.map_or(limit.value(), |offered| {
            offered.cost.0 + (limit.value() - offered.asked.0)
        })
    }

    /// By how much the price of a lot may have risen for every bidder alike, merely because time has passed since
    /// it was announced. Without it two idle robots with equal prices would refuse in turn for ever, each dearer
    /// by now than the other was a moment ago.
    fn ageing(&self, lot: (NodeId, u32), cx: &Context<'_>) -> f64 {
        let ageing = |offered: &Offered| {
            let waited = cx.now.time.since(offered.heard) + cx.config.retry;
            let haste = offered.job.as_ref()?.price_of_delay(self.schedule.objective());
            Some(haste * waited.as_secs_f64())
        };
        self.lots.get(&lot).and_then(ageing).unwrap_or(0.0)
    }
}

/// A plan without this job, to see what the job costs there.
fn without<'a>(outlook: &'a Schedule, job: &Job, cx: &mut Context<'_>) -> Cow<'a, Schedule> {
    let mut other = Cow::Borrowed(outlook);
    if outlook.keys().any(|key| key == job.key()) {
        other.to_mut().remove(job.key(), cx.travel);
    }
    other
}
