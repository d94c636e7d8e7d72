//! The robot in a coordinator's auction: it prices lots, and takes those that it wins.
//!
//! The robot answers at once as many lots as fit into the call that brings them. A computation prices the others, a batch
//! at a time, on a copy of what the robot knows.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::energy;
use super::offers::{Offers, Round};
use super::price::Situation;
use super::service::Service;
use super::tasks::Held;
use super::work::Work;
use crate::bid::Decline;
use crate::computation::{Computation, Lendable, Running};
use crate::config::Config;
use crate::context::{Context, Moment};
use crate::ids::{NodeId, TaskId};
use crate::ledger::Lease;
use crate::message::{Answer, Award, Lot, Message, News};
use crate::output::StopReason;
use crate::sorted::SortedSet;
use crate::task::Task;
use crate::time::Time;
use crate::transport::Class;
use crate::travel::{HeldUp, StandIns};

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Bidder {
    offers: Offers,
    /// The coordinators and the numbers of the lots that the robot has yet to answer.
    unanswered: SortedSet<(NodeId, u32)>,
    pricing: Running<Batch>,
    /// Whether the robot has answered an award since that batch began.
    is_outdated: bool,
    /// The last lot of that batch. The next one goes on behind it, so that lots which are priced again keep no others waiting.
    last: Option<(NodeId, u32)>,
}

/// Lots that are priced away from the robot, with a copy of its [`Situation`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Batch {
    round: Round,
    offers: Offers,
    work: Work,
    service: Service,
    config: Config,
    now: Moment,
    stand_ins: StandIns,
}

impl Computation for Batch {
    fn advance(&mut self, travel: &mut HeldUp<'_>) -> bool {
        let situation = Situation {
            work: &self.work,
            service: &self.service,
            config: &self.config,
            now: self.now,
        };
        travel.swap(&mut self.stand_ins);
        let is_done = self.round.advance(&mut self.offers, situation, travel);
        travel.swap(&mut self.stand_ins);
        is_done
    }
}

impl Bidder {
    pub(super) fn for_sale(&self) -> impl Iterator<Item = &Arc<Task>> + Clone {
        self.offers.tasks()
    }

    pub(super) fn keep_advice(&mut self, tasks: &[TaskId], config: &Config) {
        self.offers
            .advise(tasks.iter().copied().take(config.limits.plan).collect());
    }

    /// The coordinator `from` has closed its lots before this one.
    pub(super) fn forget_before(&mut self, from: NodeId, first_open: u32) {
        self.offers.retain(from, |number| number >= first_open);
    }

    pub(super) fn computation(&mut self) -> &mut dyn Lendable {
        &mut self.pricing
    }

    pub(super) fn next_timeout(&self) -> Time {
        self.pricing.due().unwrap_or(Time::NEVER)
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
            if work.robot().lacks(lot.task.needs()).is_none() && self.unanswered.len() < cx.config.limits.lots
            {
                self.unanswered.insert((from, lot.number));
                self.offers.learn(from, lot, work, cx);
            }
        }
        if self.pricing.is_idle() {
            let bids = self.answer_now(self.round_from((from, 0), cx.config), work, service, cx);
            send_bids(from, bids, cx);
            self.price_the_rest(work, service, cx);
        }
    }

    /// Goes on with the lots that are left, if that is due.
    pub(super) fn handle_timeout(&mut self, work: &mut Work, service: &Service, cx: &mut Context<'_>) {
        if let Some(mut batch) = self.pricing.poll(cx.now.time, &mut cx.travel) {
            let to = batch.round.coordinator();
            let mut bids = batch.round.take_answers();
            // A lot may have been closed meanwhile, or its number given to another task.
            bids.retain(|(number, _)| self.offers.take_over((to, *number), &mut batch.offers));
            self.note_answers(to, &bids, work, cx);
            if self.is_outdated {
                // Late bids are better than none, because the robot refuses an award that has become too dear.
                self.unanswered
                    .extend(bids.iter().map(|(number, _)| (to, *number)));
            }
            send_bids(to, bids, cx);
        }
        self.price_the_rest(work, service, cx);
    }

    fn round_from(&self, (to, first): (NodeId, u32), config: &Config) -> Round {
        let lots = self.unanswered.range((to, first)..=(to, u32::MAX));
        Round::new(to, lots.map(|(_, number)| *number).take(config.limits.batch))
    }

    /// Begins a computation for the next batch of lots, if any are left and none is being priced.
    fn price_the_rest(&mut self, work: &mut Work, service: &Service, cx: &mut Context<'_>) {
        if !self.pricing.is_idle() {
            return;
        }
        self.unanswered.retain(|lot| self.offers.has(*lot));
        let last = self.last.take();
        let behind = self.unanswered.iter().find(|lot| Some(**lot) > last);
        let Some(&first) = behind.or(self.unanswered.first()) else {
            return;
        };
        work.replan(cx);
        let round = self.round_from(first, cx.config);
        self.last = round.last();
        let batch = Batch {
            offers: self.offers.needed_for(&round),
            round,
            work: work.clone(),
            service: service.clone(),
            config: cx.config.clone(),
            now: cx.now,
            stand_ins: StandIns::of(cx.travel.holdups().cloned()),
        };
        (self.pricing, self.is_outdated) = (Running::next(batch, cx.now.time), false);
    }

    /// Returns the answers that fit into this call.
    fn answer_now(
        &mut self,
        mut round: Round,
        work: &mut Work,
        service: &Service,
        cx: &mut Context<'_>,
    ) -> Vec<(u32, Answer)> {
        work.replan(cx);
        round.advance(
            &mut self.offers,
            Situation::new(work, service, cx),
            &mut cx.travel,
        );
        let answers = round.take_answers();
        self.note_answers(round.coordinator(), &answers, work, cx);
        answers
    }

    /// The robot is about to send these `answers`. If it declines a lot for want of charge, it may go and charge.
    fn note_answers(&mut self, to: NodeId, answers: &[(u32, Answer)], work: &mut Work, cx: &mut Context<'_>) {
        for (number, _) in answers {
            self.unanswered.remove(&(to, *number));
        }
        if energy::has_time_to_charge(work, cx.now.utc) {
            let declined = answers
                .iter()
                .filter(|(_, answer)| matches!(answer, Answer::Decline(Decline::Battery)));
            for job in declined.filter_map(|(number, _)| self.offers.job((to, *number))) {
                if energy::charge_for(job, work, cx) {
                    break;
                }
            }
        }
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
        self.offers
            .retain(from, |known| known > number || wanted.contains(&known));
        // Lots that wait for a batch keep their turn. Those that do not fit into this call join them.
        wanted.retain(|number| self.unanswered.insert((from, *number)));
        let mut bids = self.answer_now(Round::new(from, wanted), work, service, cx);
        self.is_outdated = true;
        self.price_the_rest(work, service, cx);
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
        self.offers.learn(from, award.lot, work, cx);
        work.replan(cx);
        let situation = Situation::new(work, service, cx);
        let (task, first_stop, job, quote) =
            self.offers.buy(number, award.limit, situation, &mut cx.travel)?;
        let held = Held::new(task, award.epoch, from, cx.now.time);
        work.hold(held.beginning_at(first_stop), &job, quote, cx);
        Ok(())
    }
}

fn send_bids(to: NodeId, mut bids: Vec<(u32, Answer)>, cx: &mut Context<'_>) {
    while !bids.is_empty() {
        let more = bids.split_off(bids.len().min(cx.config.limits.batch));
        cx.out.send(to, Class::Control, Message::Bids(bids));
        bids = more;
    }
}
