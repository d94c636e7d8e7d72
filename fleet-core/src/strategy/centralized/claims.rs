//! What robots say: that they are there, what they claim, and what became of it.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::Coordinator;
use super::fleet::{Fleet, ROLL_CALL};
use super::tasks::Since;
use super::timers::Timer;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Commitment, Phase, Said};
use crate::membership::Arrival;
use crate::message::{Claim, Forfeit, Heard, Heartbeat, Message, News, Refusal};
use crate::output::{Event, Reopened};
use crate::task::Assurance;
use crate::transport::Class;

/// Doubles that are remembered, so that each is told once.
const DUPLICATES: usize = 4_096;

impl Coordinator {
    pub(super) fn arrived(&mut self, robot: RobotId, arrival: Arrival, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        match arrival {
            Arrival::Same => return,
            Arrival::Restarted => {
                fleet.witness.restarted(robot.node());
                fleet.services.forget_confirmation(robot);
                let why = Reopened::Forfeited(Forfeit::Forgotten);
                return self.awards.release(robot, &why, fleet, cx);
            }
            Arrival::Changed => return self.reconsider(robot, cx),
            Arrival::Joined => self.ask_again(robot),
        }
        let fleet = &mut self.fleet;
        cx.out.event(Event::RobotJoined(robot));
        if fleet.members.is_alone(robot) {
            fleet.complete_from = cx.now.time + cx.config.heartbeat * ROLL_CALL;
            // Waiting for all robots saves metres and costs time. A plan is revised when more robots join.
            fleet.gives_from = match cx.config.objective.travel == 0.0 {
                true => cx.now.time + cx.config.retry * ROLL_CALL,
                false => fleet.complete_from,
            };
        }
        fleet
            .timers
            .set(cx.now.time + cx.config.lease.guard(), Timer::Silent(robot));
        self.reconsider(robot, cx);
    }

    /// A robot can do other tasks than before.
    fn reconsider(&mut self, robot: RobotId, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        fleet.offer_unsold(cx);
        fleet.plan_soon(robot, cx);
        fleet.relists = true;
        self.shortlists.start(fleet, cx);
    }

    pub(super) fn heartbeat(&mut self, from: RobotId, beat: &Heartbeat, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        let Some(arrival) = fleet.members.heartbeat(from, beat, cx.now.time) else {
            let member = fleet.members.get(from);
            if member.is_none_or(|member| member.boot() < beat.boot) {
                let unknown = Heard {
                    boot: beat.boot,
                    ask: 0,
                    refused: Vec::new(),
                    noted: Vec::new(),
                    orders: Vec::new(),
                    drain: (0, None),
                    open_from: 0,
                    known: false,
                    leads: fleet.leading,
                    fellows: Vec::new(),
                };
                cx.out.send(from.node(), Class::State, Message::Heard(unknown));
            }
            return;
        };
        fleet.may_award(cx.now.time);
        fleet.see_adrift(from, beat.adrift, cx);
        self.arrived(from, arrival, cx);
        self.fleet.learn_orders(from, beat, cx);
        self.fleet.tell_halt(from, cx);
        let mut refused = Vec::new();
        let mut noted = Vec::new();
        for (task, epoch, news) in &beat.news {
            match self.news(from, *task, *epoch, news, cx) {
                Said::Kept => noted.push((*task, *epoch)),
                Said::Unknown => refused.push((*task, *epoch, Refusal::Unknown)),
                Said::Late | Said::Unheard => {}
            }
        }
        for claim in &beat.claims {
            if let Err(refusal) = self.claimed(from, claim, (beat.ask, beat.edition), cx) {
                refused.push((claim.task, claim.epoch, refusal));
            }
        }
        self.catch_up(cx);
        self.miss_unnamed(from, beat, cx);
        self.fleet.call_off_drained(from);
        self.catch_up(cx);
        let fleet = &mut self.fleet;
        let order = |claim: &Claim| {
            let order = fleet.record(claim.task)?.order;
            (order.number > 0).then_some((claim.task, order))
        };
        // This tells the robot that the witness keeps commitments. Earlier builds ignore it.
        let needs_commitment = |claim: &&Claim| {
            let record = fleet.record(claim.task);
            record.is_some_and(|record| Commitment::is_needed_for(&record.task))
        };
        noted.extend(
            beat.claims
                .iter()
                .find(needs_commitment)
                .map(|claim| (claim.task, Epoch::ZERO)),
        );
        let heard = Heard {
            boot: beat.boot,
            ask: beat.ask,
            refused,
            noted,
            orders: beat.claims.iter().filter_map(order).collect(),
            drain: fleet.services.drain_of(from).into(),
            open_from: self.awards.lots.open_from(),
            known: true,
            leads: fleet.leading,
            fellows: fleet.fellows(from, &beat.claims, cx.now.time),
        };
        fleet.see_drained(from, beat, cx);
        cx.out.send(from.node(), Class::State, Message::Heard(heard));
    }

    /// `from` claims a task, or goes on claiming it.
    fn claimed(
        &mut self,
        from: RobotId,
        claim: &Claim,
        (ask, edition): (u32, u32),
        cx: &mut Context<'_>,
    ) -> Result<(), Refusal> {
        let Claim {
            task,
            epoch,
            leased,
            stops_done,
            there,
        } = *claim;
        // Its acceptance was lost, or is still on its way.
        if self.fleet.is_offered(from, task, epoch) {
            let fleet = &mut self.fleet;
            self.awards
                .accepted(from, (task, epoch), (ask, Vec::new()), fleet, cx);
        }
        let may_be_told = self.may_be_told_by(from);
        let (fleet, now) = (&mut self.fleet, cx.now.time);
        let same_edition = edition == cx.config.edition;
        let barring = fleet
            .commitments
            .barring(task)
            .filter(|barring| barring.robot() != from);
        let barring = barring.filter(|_| fleet.tasks.get(task).is_some());
        let granted = match (same_edition, barring) {
            (true, Some(barring)) => Err(Refusal::Taken(barring.report.epoch)),
            (true, None) => match fleet.witness.claim(from.node(), task, epoch, now) {
                Err(Refusal::Later)
                    if leased
                        && cx.config.has_one_witness()
                        && fleet.witness.renew(from.node(), task, epoch, now) =>
                {
                    Ok(())
                }
                Err(Refusal::Unknown) if may_be_told => Err(Refusal::Later),
                granted => granted,
            },
            // The set of witnesses is being changed, and one of the two has not heard.
            (false, _) => Err(Refusal::Later),
        };
        // The one witness of a fleet is a majority.
        if leased || (granted.is_ok() && cx.config.has_one_witness()) {
            fleet.witness.holds(from, task, epoch, stops_done, now);
        }
        self.see_duplicate(from, task, stops_done.is_some(), cx);
        let fleet = &mut self.fleet;
        fleet.note_place(from, task, epoch, there && leased && granted.is_ok());
        if granted.is_ok() {
            fleet.note_claim(from, task, epoch, ask);
        }
        granted
    }

    /// What `from` should have named in this heartbeat and did not, it has lost without a word.
    fn miss_unnamed(&mut self, from: RobotId, beat: &Heartbeat, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        let Some(member) = fleet.members.get(from) else {
            return;
        };
        let named: BTreeSet<TaskId> = beat.claims.iter().map(|claim| claim.task).collect();
        let unnamed: Vec<TaskId> = member.holds.difference(&named).copied().collect();
        for task in unnamed {
            match fleet.tasks.get(task) {
                Some(row) if row.is_due((from, beat.boot), beat.ask) => {
                    fleet.witness.abandon(from.node(), task);
                    let why = Reopened::Forfeited(Forfeit::Forgotten);
                    self.awards.lose(task, from, why, fleet, cx);
                }
                Some(row) if row.robot() == Some(from) => {}
                // The task has ended, or its row counts the heartbeats of another robot. No plan may wait for this claim.
                _ => fleet.members.lost(from, task),
            }
        }
    }

    /// The robot has given no sign of life for a while.
    pub(super) fn silent(&mut self, robot: RobotId, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        let Some(member) = fleet.members.get(robot).filter(|member| member.is_alive()) else {
            return;
        };
        // Every lease of it counts from a heartbeat that was heard by then.
        let free = member.heard() + cx.config.lease.guard();
        if cx.now.time < free {
            fleet.timers.set(free, Timer::Silent(robot));
            return;
        }
        fleet.members.lose(robot);
        fleet.adrift.remove(&robot);
        cx.out.event(Event::RobotLost(robot));
        self.awards.release(robot, &Reopened::RobotLost, fleet, cx);
    }

    /// `from` reports how far it has come with a task, or how that ended.
    pub(super) fn news(
        &mut self,
        from: RobotId,
        task: TaskId,
        epoch: Epoch,
        news: &News,
        cx: &mut Context<'_>,
    ) -> Said {
        let now = cx.now.time;
        let stops = match news {
            News::Started => Some(0),
            News::Progress(stops) => Some(*stops),
            _ => None,
        };
        if let Some(stops) = stops {
            self.fleet.witness.holds(from, task, epoch, Some(stops), now);
            return Said::Kept;
        }
        if *news == News::Done {
            self.see_duplicate(from, task, true, cx);
        }
        let may_be_told = self.may_be_told_by(from);
        let fleet = &mut self.fleet;
        if let Some(row) = fleet.tasks.get_mut(task).filter(|row| row.is_with(from, epoch)) {
            row.why = match news {
                News::Forfeited(Forfeit::Displaced) if row.why == Some(Reopened::Replanned) => row.why.take(),
                News::Forfeited(why) => Some(Reopened::Forfeited(why.clone())),
                News::Failed(reason) => Some(Reopened::Failed(reason.clone())),
                _ => None,
            };
        }
        let said = match fleet.witness.report(from, task, epoch, news, now) {
            Said::Unknown if may_be_told => Said::Unheard,
            said => said,
        };
        // Done is done, even by an earlier owner.
        if said == Said::Late && fleet.leading {
            fleet.decisions.push_back((task, Phase::Done, Some(from)));
        }
        said
    }

    /// Two robots worked at one task that allows it: that is worth telling, once for each.
    fn see_duplicate(&mut self, robot: RobotId, task: TaskId, begun: bool, cx: &mut Context<'_>) {
        let Some(record) = self.fleet.record(task).filter(|_| begun) else {
            return;
        };
        let other = record.state.robot;
        let best_effort = record.task.assurance() == Assurance::BestEffort;
        let worked = matches!(record.state.phase, Phase::Running(_) | Phase::Done);
        if best_effort && worked && other.is_some_and(|other| other != robot) {
            // Those of tasks that are forgotten are of no use any more.
            if self.duplicates.len() >= DUPLICATES {
                let ledger = self.fleet.witness.ledger();
                self.duplicates.retain(|(task, _)| ledger.state(*task).is_some());
            }
            let new = self.duplicates.len() < DUPLICATES && self.duplicates.insert((task, robot));
            if new {
                cx.out.event(Event::Duplicated { task, robot, other });
            }
        }
    }
}

impl Fleet {
    /// Whether `robot` hears who leads, as it says.
    fn see_adrift(&mut self, robot: RobotId, adrift: bool, cx: &Context<'_>) {
        if !adrift {
            self.adrift.remove(&robot);
        } else if self.adrift.insert(robot) {
            self.advise_soon(cx);
        }
    }

    /// `robot` has claimed it, and was granted it.
    fn note_claim(&mut self, robot: RobotId, task: TaskId, epoch: Epoch, ask: u32) {
        let start = (robot, self.boot_of(robot));
        let Some(row) = self.tasks.get_mut(task) else {
            return;
        };
        if !row.is_with(robot, epoch)
            && row.owner().is_none_or(|(_, owned)| owned < epoch)
            && row.since.ask != ask
            && row.is_due(start, ask)
        {
            let start = Some(start);
            row.since = Since { start, ask };
        }
        self.members.has(robot, task);
    }
}
