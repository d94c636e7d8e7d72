//! The tasks that coordinators offer to the robot, and what it asks for each.
//!
//! Bids that look at one task alone lead to long ways: the first robot near a place takes one task there, and the next
//! task there goes to another robot. So the coordinator advises each robot of its part in a plan for the whole fleet.
//! The robot then asks for each task what the task costs beside the rest of that part.

use alloc::borrow::Cow;
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::price::{self, Situation};
use super::work::Work;
use crate::bid::{Bid, Decline};
use crate::context::Context;
use crate::holdup::Holdups;
use crate::ids::{NodeId, TaskId};
use crate::message::{Answer, Lot};
use crate::objective::Cost;
use crate::schedule::{Job, Quote, Schedule};
use crate::sorted::SortedMap;
use crate::standing::Standing;
use crate::task::Task;
use crate::time::Time;
use crate::travel::{HeldUp, Travel};

/// The work of one bid, beside its questions to the map.
const BID: Duration = Duration::from_micros(2);

/// A coordinator, and its number for a lot.
type Number = (NodeId, u32);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Offers {
    lots: SortedMap<Number, Offered>,
    /// What the coordinator's plan gives to this robot, in order.
    advised: Vec<TaskId>,
}

/// A task for sale.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Offered {
    task: Arc<Task>,
    first_stop: u32,
    /// The number that the robot's schedule will know the task by.
    key: u32,
    /// The standing of the task, until its ways are measured.
    unmeasured: Option<Standing>,
    job: Option<Job>,
    /// What the ways of the job were measured with.
    holdups: Option<Arc<Holdups>>,
    heard: Time,
    /// What it cost beside what this robot had when the robot bid for it last.
    cost: OrderedFloat<f64>,
    /// What the robot asked then: less, if by the coordinator's plan it will have more to do on the way.
    asked: OrderedFloat<f64>,
}

/// The answers to some lots of one coordinator, as they are being worked out.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Round {
    to: NodeId,
    rest: VecDeque<u32>,
    answers: Vec<(u32, Answer)>,
}

impl Round {
    pub(super) fn new(to: NodeId, numbers: impl IntoIterator<Item = u32>) -> Self {
        Round {
            to,
            rest: numbers.into_iter().collect(),
            answers: Vec::new(),
        }
    }

    pub(super) const fn coordinator(&self) -> NodeId {
        self.to
    }

    pub(super) fn last(&self) -> Option<Number> {
        Some((self.to, *self.rest.back()?))
    }

    pub(super) fn take_answers(&mut self) -> Vec<(u32, Answer)> {
        core::mem::take(&mut self.answers)
    }

    /// Goes on until the slice of `travel` is spent. Returns whether all lots are answered.
    pub(super) fn advance(
        &mut self,
        offers: &mut Offers,
        situation: Situation<'_>,
        travel: &mut HeldUp<'_>,
    ) -> bool {
        // Each bid depends on the other lots that the robot is advised to take, so all are measured first.
        for number in &self.rest {
            let offered = offers.lots.get_mut(&(self.to, *number));
            if offered.is_some_and(|offered| offered.measure(travel)) && travel.is_spent() {
                return false;
            }
        }
        prepare_ways(situation.work.plan().schedule(), self.rest.len(), travel);
        let outlook = offers.outlook(self.to, situation.work, travel);
        while let Some(number) = self.rest.pop_front() {
            let Some(offered) = offers.lots.get_mut(&(self.to, number)) else {
                continue;
            };
            let answer = match offered.quote(situation, travel) {
                Ok(own) => Answer::Bid(offered.bid(own, outlook.as_ref(), situation, travel)),
                Err(reason) => Answer::Decline(reason),
            };
            self.answers.push((number, answer));
            if travel.is_spent() {
                break;
            }
        }
        self.rest.is_empty()
    }
}

impl Offers {
    pub(super) fn tasks(&self) -> impl Iterator<Item = &Arc<Task>> + Clone {
        self.lots.values().map(|offered| &offered.task)
    }

    pub(super) fn has(&self, number: Number) -> bool {
        self.lots.contains_key(&number)
    }

    pub(super) fn job(&self, number: Number) -> Option<&Job> {
        self.lots.get(&number)?.job.as_ref()
    }

    pub(super) fn advise(&mut self, tasks: Vec<TaskId>) {
        self.advised = tasks;
    }

    /// Forgets the lots of `from` that are not open any more.
    pub(super) fn retain(&mut self, from: NodeId, is_open: impl Fn(u32) -> bool) {
        self.lots
            .retain(|(node, number), _| *node != from || is_open(*number));
    }

    pub(super) fn learn(&mut self, from: NodeId, lot: Lot, work: &mut Work, cx: &Context<'_>) {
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
            task: Arc::new(lot.task),
            first_stop: lot.first_stop,
            key: work.new_key(),
            unmeasured: Some(lot.standing),
            job: None,
            holdups: None,
            heard: cx.now.time,
            cost: OrderedFloat(0.0),
            asked: OrderedFloat(0.0),
        };
        self.lots.insert(number, offered);
    }

    /// A copy of the lots that `round` reads.
    pub(super) fn needed_for(&self, round: &Round) -> Offers {
        let of_coordinator = self.lots.range((round.to, 0)..=(round.to, u32::MAX));
        let needed = of_coordinator.filter(|((_, number), offered)| {
            round.rest.contains(number) || self.advised.contains(&offered.task.id())
        });
        Offers {
            lots: needed
                .map(|(number, offered)| (*number, offered.clone()))
                .collect(),
            advised: self.advised.clone(),
        }
    }

    /// Takes over what was worked out for a lot in a `copy`. Returns `false` if that lot is not for sale any more.
    pub(super) fn take_over(&mut self, number: Number, copy: &mut Offers) -> bool {
        match (self.lots.get_mut(&number), copy.lots.remove(&number)) {
            (Some(own), Some(priced)) if own.key == priced.key => {
                *own = priced;
                true
            }
            _ => false,
        }
    }

    /// Takes a lot out for the robot, unless it costs more than `limit` by now.
    pub(super) fn buy(
        &mut self,
        number: Number,
        limit: Option<Cost>,
        situation: Situation<'_>,
        travel: &mut HeldUp<'_>,
    ) -> Result<(Arc<Task>, u32, Job, Quote), Decline> {
        let offered = self.lots.get_mut(&number).ok_or(Decline::Unreachable)?;
        offered.measure(travel);
        let quote = offered.quote(situation, travel)?;
        if limit.is_some_and(|limit| quote.terms.total() > offered.most(limit, situation)) {
            return Err(Decline::Dearer);
        }
        match self.lots.remove(&number) {
            Some(Offered {
                task,
                first_stop,
                job: Some(job),
                ..
            }) => Ok((task, first_stop, job, quote)),
            _ => Err(Decline::Unreachable),
        }
    }

    /// The robot's schedule with all that it is advised to do and that `from` sells; `None` if there is nothing of that
    /// kind, or no way.
    fn outlook(&self, from: NodeId, work: &Work, travel: &mut HeldUp<'_>) -> Option<Schedule> {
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
        let mut outlook = plan.schedule().rebuilt(&advised, travel)?;
        for job in own.into_values() {
            if let Ok(place) = outlook.best_insertion(job, travel) {
                outlook.insert(job, &place);
            }
        }
        Some(outlook)
    }
}

impl Offered {
    /// Measures the ways between the stops. Returns `false` if that was done before.
    fn measure(&mut self, travel: &mut HeldUp<'_>) -> bool {
        let Some(standing) = self.unmeasured.take() else {
            return false;
        };
        // A task with one stop has no way of its own, but its bid will ask for the way there.
        travel.expect(self.task.stops()[0].place);
        travel.charge(BID);
        self.job = Job::of_rest(self.key, &self.task, self.first_stop as usize, &standing, travel);
        self.holdups = travel.holdups().cloned();
        true
    }

    /// What the lot costs beside the tasks that the robot has, with its ways and its own price as of now.
    fn quote(&mut self, situation: Situation<'_>, travel: &mut HeldUp<'_>) -> Result<Quote, Decline> {
        if let Some(job) = &mut self.job {
            if travel.copy_holdups_into(&mut self.holdups) {
                job.remeasure(travel);
            }
            price::surcharge(&self.task, situation.work).add_to(job, travel);
        }
        match price::of_task(&self.task, self.job.as_ref(), situation, travel) {
            // A coordinator of an earlier build would drop the frame.
            Err(Decline::Own(_)) => Err(Decline::TooCostly),
            quote => quote,
        }
    }

    /// The bid for a lot that costs `own` beside what the robot has: what the lot costs beside all that the robot is to
    /// have by this `outlook`.
    fn bid(
        &mut self,
        own: Quote,
        outlook: Option<&Schedule>,
        situation: Situation<'_>,
        travel: &mut HeldUp<'_>,
    ) -> Bid {
        let planned = outlook.zip(self.job.as_ref()).and_then(|(outlook, job)| {
            price::in_schedule(
                &without(outlook, job, travel),
                (&self.task, job),
                situation,
                travel,
            )
            .ok()
        });
        self.cost = OrderedFloat(own.terms.total());
        let asked = planned.unwrap_or(own);
        self.asked = OrderedFloat(asked.terms.total());
        asked.bid()
    }

    /// What the lot may cost now, if the robot is to have it for `limit`: as much as when the robot asked that, and what
    /// the time since the announcement has added for every bidder alike. Without that, two idle robots with equal prices
    /// would refuse in turn for ever, each dearer by now than the other was a moment ago.
    fn most(&self, limit: Cost, situation: Situation<'_>) -> f64 {
        let waited = situation.now.time.since(self.heard) + situation.config.retry;
        let objective = situation.work.plan().schedule().objective();
        let ageing = |job: &Job| job.price_of_delay(objective) * waited.as_secs_f64();
        self.cost.0 + (limit.value() - self.asked.0) + self.job.as_ref().map_or(0.0, ageing)
    }
}

/// With many lots it is cheaper to measure all ways from the few places of the plan than from every lot.
fn prepare_ways(schedule: &Schedule, lots: usize, travel: &mut HeldUp<'_>) {
    if lots > 2 * (schedule.len() + 1) {
        travel.prepare(schedule.start().place);
        schedule.visits().for_each(|visit| travel.prepare(visit.place));
    }
}

/// A plan without this job, to see what the job costs there.
fn without<'a>(outlook: &'a Schedule, job: &Job, travel: &mut HeldUp<'_>) -> Cow<'a, Schedule> {
    let mut other = Cow::Borrowed(outlook);
    if outlook.keys().any(|key| key == job.key()) {
        other.to_mut().remove(job.key(), travel);
    }
    other
}
