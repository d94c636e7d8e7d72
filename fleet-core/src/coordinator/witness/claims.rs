//! What robots say: that they are there, what they claim, and what became of it.

use alloc::vec::Vec;

use super::reach::{self, ReachMessage};
use super::tasks::Since;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::timers::Timer;
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::{Commitment, Phase, Said};
use crate::membership::{Arrival, Member};
use crate::message::{Claim, Forfeit, Heard, Heartbeat, Message, News, Refusal};
use crate::output::{Event, Reopened};
use crate::sorted::SortedSet;
use crate::task::Assurance;
use crate::time::Time;
use crate::transport::Class;

/// Doubles that are remembered, so that each is told once. This only bounds the memory, and decides no award.
const DUPLICATES: usize = 4_096;

impl Coordinator {
    pub(in crate::coordinator) fn arrived(&mut self, robot: RobotId, arrival: Arrival, cx: &mut Context<'_>) {
        let facts = &mut self.facts;
        match arrival {
            Arrival::Same => return,
            Arrival::Restarted => {
                facts.witness.restarted(robot.node());
                facts.services.forget_confirmation(robot);
                let why = Reopened::Forfeited(Forfeit::Forgotten);
                return self.release(robot, &why, cx);
            }
            Arrival::Changed => return self.reconsider(robot, cx),
            Arrival::Joined => self.ask_again(robot),
        }
        let facts = &mut self.facts;
        cx.out.event(Event::RobotJoined(robot));
        facts.note_join(robot, cx.now.time, cx.config);
        self.timers
            .set(cx.now.time + cx.config.lease.guard(), Timer::Silent(robot));
        self.reconsider(robot, cx);
    }

    pub(in crate::coordinator) fn heartbeat(
        &mut self,
        from: RobotId,
        beat: &Heartbeat,
        cx: &mut Context<'_>,
    ) {
        let facts = &mut self.facts;
        let Some(arrival) = facts.members.heartbeat(from, beat, cx.now.time) else {
            let member = facts.members.get(from);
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
                    leads: facts.leading,
                    fellows: Vec::new(),
                    progress: Vec::new(),
                };
                cx.out.send(from.node(), Class::State, Message::Heard(unknown));
            }
            return;
        };
        if let Some(from) = facts.witness.grants_from().filter(|from| cx.now.time < *from) {
            self.timers.set(from, Timer::Begin);
        }
        facts.reach.forget(from);
        self.see_adrift(from, beat.adrift, cx);
        self.arrived(from, arrival, cx);
        self.learn_orders(from, beat, cx);
        self.see_pause(from, beat, cx);
        self.horizon.see_robot(from, &self.facts, cx);
        self.facts.send_halt(from, cx);
        let mut refused = Vec::new();
        let mut noted = Vec::new();
        for (task, epoch, news) in &beat.news {
            if let News::Progress(stops) = news {
                self.facts.witness.note_progress(*task, *stops);
                continue;
            }
            match self.news(from, *task, *epoch, news, cx) {
                // The robot would count this witness towards a majority of another set.
                _ if beat.edition != cx.config.edition => {}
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
        self.call_off_drained(from);
        self.see_progress(from, &beat.claims, cx);
        self.catch_up(cx);
        let facts = &mut self.facts;
        let order = |claim: &Claim| {
            let order = facts.record(claim.task)?.order;
            (order.number > 0).then_some((claim.task, order))
        };
        // This tells the robot that the witness keeps commitments. Earlier builds ignore it.
        let needs_commitment = |claim: &&Claim| {
            let record = facts.record(claim.task);
            record.is_some_and(|record| Commitment::is_needed_for(&record.task))
        };
        noted.extend(
            beat.claims
                .iter()
                .find(needs_commitment)
                .map(|claim| (claim.task, Epoch::ZERO)),
        );
        let progress = |claim: &Claim| {
            let is_new = !claim.leased || claim.stops_done.is_none();
            let known = facts.witness.ledger().get(claim.task).filter(|_| is_new)?;
            Some((claim.task, known.progress?))
        };
        let heard = Heard {
            boot: beat.boot,
            ask: beat.ask,
            refused,
            noted,
            orders: beat.claims.iter().filter_map(order).collect(),
            drain: facts.services.drain_of(from).into(),
            open_from: self.market.open_from(),
            known: true,
            leads: facts.leading,
            fellows: facts.fellows(from, &beat.claims, cx.now.time),
            progress: beat.claims.iter().filter_map(progress).collect(),
        };
        facts.see_drained(from, beat, cx);
        // The answer renews leases. Without it, a robot that does not obey its halt stops all the same.
        if !facts.services.ignores_halt(from) {
            cx.out.send(from.node(), Class::State, Message::Heard(heard));
        }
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
        if self.market.offered(task) == Some((from, epoch)) {
            self.market
                .accepted(from, (task, epoch), (ask, Vec::new()), &self.facts, cx);
        }
        let may_be_told = self.may_be_told_by(from);
        let (facts, now) = (&mut self.facts, cx.now.time);
        let same_edition = edition == cx.config.edition;
        let bars = |barring: &&Commitment| barring.robot() != from && facts.tasks.get(task).is_some();
        let barring = facts.commitments.barring(task).filter(bars);
        let granted = match (same_edition, barring) {
            (true, Some(barring)) => Err(Refusal::Taken(barring.report.epoch)),
            (true, None) if facts.waits_for_change(claim) => Err(Refusal::Later),
            (true, None) => match facts.witness.claim(from.node(), task, epoch, now) {
                Err(Refusal::Later)
                    if leased
                        && cx.config.has_one_witness()
                        && facts.witness.renew(from.node(), task, epoch, now) =>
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
            facts.witness.holds(from, task, epoch, stops_done, now);
        }
        self.see_duplicate(from, task, stops_done.is_some(), cx);
        let facts = &mut self.facts;
        facts.note_place(from, task, epoch, there && leased && granted.is_ok());
        if granted.is_ok() {
            self.note_claim(from, task, epoch, ask);
        }
        granted
    }

    /// What `from` should have named in this heartbeat and did not, it has lost without a word.
    fn miss_unnamed(&mut self, from: RobotId, beat: &Heartbeat, cx: &mut Context<'_>) {
        let Some(member) = self.facts.members.get(from) else {
            return;
        };
        let named: SortedSet<TaskId> = beat.claims.iter().map(|claim| claim.task).collect();
        let unnamed: Vec<TaskId> = member.holds.difference(&named).copied().collect();
        for task in unnamed {
            let facts = &mut self.facts;
            match facts.tasks.get(task) {
                Some(row) if row.is_due((from, beat.boot), beat.ask) => {
                    facts.witness.abandon(from.node(), task);
                    let why = Reopened::Forfeited(Forfeit::Forgotten);
                    self.lose(task, from, why, cx);
                }
                Some(_) if self.market.holder(task, facts) == Some(from) => {}
                // The task has ended, or its row counts the heartbeats of another robot. No plan may wait for this claim.
                _ => facts.members.lost(from, task),
            }
        }
    }

    /// Another witness tells which robots it hears.
    pub(crate) fn handle_reach(&mut self, from: NodeId, message: ReachMessage, cx: &mut Context<'_>) {
        let (ReachMessage::Hears(robots), now, config) = (message, cx.now.time, cx.config);
        for (robot, millis) in robots.into_iter().take(config.limits.batch) {
            let facts = &mut self.facts;
            let member = facts.members.get(robot);
            if member.is_some_and(|member| reach::hears(member, now, config)) {
                continue;
            }
            let at = Time::from_micros(now.as_micros().saturating_sub(u64::from(millis) * 1_000));
            facts.reach.note(robot, from, at, cx);
            // A robot that has just introduced itself is not alive yet either, and joins with its heartbeat.
            let is_lost =
                |member: &Member| !member.is_alive() && member.heard() + config.lease.guard() <= now;
            if member.is_some_and(is_lost) && facts.reach.is_heard_by_majority(robot) {
                facts.members.keep_out_of_reach(robot);
                self.timers.set(now, Timer::Silent(robot));
                cx.out.event(Event::RobotJoined(robot));
            }
        }
    }

    /// The robot has given no sign of life for a while.
    pub(in crate::coordinator) fn silent(&mut self, robot: RobotId, cx: &mut Context<'_>) {
        let facts = &mut self.facts;
        let Some(member) = facts.members.get(robot).filter(|member| member.is_alive()) else {
            return;
        };
        // Every lease of it counts from a heartbeat that was heard by then.
        let free = (member.heard() + cx.config.lease.guard()).max(self.grace);
        if cx.now.time < free {
            self.timers.set(free, Timer::Silent(robot));
            return;
        }
        if let Some(heard) = facts.reach.heard_by_majority(robot, cx.now.time, cx.config) {
            facts.members.keep_out_of_reach(robot);
            self.timers
                .set(heard + cx.config.lease.guard(), Timer::Silent(robot));
            return self.horizon.see_robot(robot, &self.facts, cx);
        }
        facts.members.lose(robot);
        facts.adrift.remove(&robot);
        cx.out.event(Event::RobotLost(robot));
        self.release(robot, &Reopened::RobotLost, cx);
        self.horizon.see_robot(robot, &self.facts, cx);
    }

    /// `from` reports how far it has come with a task, or how that ended.
    pub(in crate::coordinator) fn news(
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
            self.facts.witness.holds(from, task, epoch, Some(stops), now);
            return Said::Kept;
        }
        if *news == News::Done {
            self.see_duplicate(from, task, true, cx);
        }
        let may_be_told = self.may_be_told_by(from);
        let facts = &mut self.facts;
        let is_with = self.market.is_with(task, (from, epoch), facts);
        if is_with && let Some(row) = facts.tasks.get_mut(task) {
            row.why = match news {
                News::Forfeited(Forfeit::Displaced) if row.why == Some(Reopened::Replanned) => row.why.take(),
                News::Forfeited(why) => Some(Reopened::Forfeited(why.clone())),
                News::Failed(reason) => Some(Reopened::Failed(reason.clone())),
                _ => None,
            };
        }
        let said = match facts.witness.report(from, task, epoch, news, now) {
            Said::Unknown if may_be_told => Said::Unheard,
            said => said,
        };
        // Done is done, even by an earlier owner.
        if said == Said::Late && facts.leading {
            self.decisions.push_back((task, Phase::Done, Some(from)));
        }
        said
    }

    /// Two robots worked at one task that allows it: that is worth telling, once for each.
    fn see_duplicate(&mut self, robot: RobotId, task: TaskId, begun: bool, cx: &mut Context<'_>) {
        let Some(record) = self.facts.record(task) else {
            return;
        };
        let other = record.state.robot;
        let best_effort = record.task.assurance() == Assurance::BestEffort;
        let worked = matches!(record.state.phase, Phase::Running(_) | Phase::Done);
        if begun && best_effort && worked && other.is_some_and(|other| other != robot) {
            // Those of tasks that are forgotten are of no use any more.
            if self.duplicates.len() >= DUPLICATES {
                let ledger = self.facts.witness.ledger();
                self.duplicates.retain(|(task, _)| ledger.state(*task).is_some());
            }
            if self.duplicates.len() < DUPLICATES && self.duplicates.insert((task, robot)) {
                cx.out.event(Event::Duplicated { task, robot, other });
            }
        }
    }

    /// Whether `robot` hears who leads, as it says.
    fn see_adrift(&mut self, robot: RobotId, adrift: bool, cx: &Context<'_>) {
        if !adrift {
            self.facts.adrift.remove(&robot);
        } else if self.facts.adrift.insert(robot) {
            self.horizon.revise_soon(&self.facts, cx);
        }
    }

    /// `robot` has claimed it, and was granted it.
    fn note_claim(&mut self, robot: RobotId, task: TaskId, epoch: Epoch, ask: u32) {
        let start = (robot, self.facts.boot_of(robot));
        let is_with = self.market.is_with(task, (robot, epoch), &self.facts);
        let Some(row) = self.facts.tasks.get_mut(task) else {
            return;
        };
        if !is_with
            && row.owner().is_none_or(|(_, owned)| owned < epoch)
            && row.since.ask != ask
            && row.is_due(start, ask)
        {
            let start = Some(start);
            row.since = Since { start, ask };
        }
        self.facts.members.has(robot, task);
    }
}
