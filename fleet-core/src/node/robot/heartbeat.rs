//! The robot's heartbeats, which renew its leases, and its introduction to witnesses that do not know it.

use alloc::vec::Vec;
use core::time::Duration;

use super::service::Service;
use super::tasks::Tasks;
use super::work::Work;
use crate::config::Config;
use crate::context::Context;
use crate::ids::NodeId;
use crate::ledger::change::ChangeMessage;
use crate::message::{Heard, Heartbeat, Message};
use crate::sorted::SortedSet;
use crate::time::{Repeat, Time};
use crate::transport::Class;

/// Whether a robot hears a witness that leads.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Leader {
    /// The robot hears the leader, or needs none.
    Heard,
    /// The leader is silent, or has not answered yet, and the robot has not fallen back. The robot sends heartbeats more
    /// often, so that a few lost frames neither delay its joining nor make it fall back.
    Missed,
    /// The robot has fallen back.
    Lost,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Heartbeats {
    boot: u32,
    next: Time,
    /// Witnesses that know this robot.
    known: SortedSet<NodeId>,
    /// Whether a witness has said since the last heartbeat that it does not know this robot.
    is_stranger: bool,
    /// When all witnesses are told of the restriction again. Never, if the robot has always been healthy.
    next_hello: Repeat,
    leader: Leader,
}

impl Heartbeats {
    pub(super) const fn new(boot: u32) -> Self {
        Heartbeats {
            boot,
            next: Time::ZERO,
            known: SortedSet::new(),
            is_stranger: false,
            next_hello: Repeat::at(Time::NEVER),
            leader: Leader::Missed,
        }
    }

    /// For a robot that begins anew. It keeps its restriction, so it goes on repeating that.
    pub(super) fn anew(&self, boot: u32) -> Self {
        Heartbeats {
            next_hello: self.next_hello,
            ..Heartbeats::new(boot)
        }
    }

    pub(super) const fn restart_count(&self) -> u32 {
        self.boot
    }

    pub(super) const fn due(&self) -> Time {
        self.next
    }

    pub(super) const fn make_due(&mut self) {
        self.next = Time::ZERO;
    }

    pub(super) const fn keep_leader(&mut self, leader: Leader) {
        self.leader = leader;
    }

    /// The witness has lost its memory, so the robot introduces itself again.
    pub(super) fn forgotten_by(&mut self, witness: NodeId) {
        self.known.remove(&witness);
    }

    /// From now on the robot introduces itself to all witnesses, again and again. No answer confirms a restriction or
    /// its end, and an old introduction may arrive late.
    pub(super) const fn repeat_introduction(&mut self, now: Time) {
        self.next_hello = Repeat::at(now);
    }

    /// Tells all witnesses that the robot is there, and what it claims.
    pub(super) fn beat(&mut self, work: &mut Work, service: &Service, cx: &mut Context<'_>) {
        self.introduce(work, service, cx);
        self.is_stranger = false;
        let (ask, free) = (work.begin_heartbeat(cx), work.free(cx));
        let (robot, tasks) = (work.robot(), work.tasks());
        show_revisions(tasks, cx);
        let news = work.news().pending();
        let news = news.map(|(task, epoch, news)| (task.id(), epoch, news.clone()));
        let ordered = tasks.iter().filter(|held| held.order().number > 0);
        let heartbeat = Message::Heartbeat(Heartbeat {
            ask,
            boot: self.boot,
            edition: tasks.quorum().edition(),
            pose: robot.pose(),
            charge: robot
                .battery()
                .map(|battery| (battery.level() * f64::from(u16::MAX)) as u16),
            activity: work.activity(),
            free,
            claims: tasks.claims().collect(),
            news: work.news().progress().chain(news).collect(),
            orders: ordered.map(|held| (held.id(), held.order())).collect(),
            drain: service.drain().into(),
            adrift: self.leader == Leader::Lost,
        });
        let (results, limit) = (work.news().pending_results(), cx.config.limits.message());
        cx.out
            .send_with_results(tasks.quorum().all(), Class::State, heartbeat, results, limit);
        self.next = cx.now.time + self.pace(work, cx.config);
    }

    /// Time to the next heartbeat if this one is not answered: little if something hangs on the answer.
    fn pace(&self, work: &Work, config: &Config) -> Duration {
        if !work.is_settled() || self.leader == Leader::Missed {
            config.retry.min(config.heartbeat)
        } else {
            config.heartbeat
        }
    }

    /// Describes the robot, and its last order to halt, to the witnesses that may not know them.
    pub(super) fn introduce(&mut self, work: &Work, service: &Service, cx: &mut Context<'_>) {
        let all = work.tasks().quorum().all();
        let strangers = all.iter().filter(|witness| !self.known.contains(witness));
        let strangers: Vec<NodeId> = strangers.copied().collect();
        let mut receivers = &strangers[..];
        if self.next_hello.is_due(cx.now.time, cx.config.heartbeat * 2) {
            receivers = all;
        }
        if !receivers.is_empty() {
            let hello = Message::Hello {
                boot: self.boot,
                robot: service.restriction().encode(work.robot()),
            };
            cx.out.send_each(receivers, Class::State, hello);
        }
        // All must hear of a halt that lasts, for a witness may have lost its memory.
        if service.is_halted() {
            service.send_halt(all, cx);
        } else if service.halt_order().is_some() {
            service.send_halt(&strangers, cx);
        }
    }

    /// Moves the next heartbeat after a witness's answer, which `tasks` has counted: later if nothing more is awaited.
    pub(super) fn pace_by(&mut self, from: NodeId, heard: &Heard, tasks: &Tasks, cx: &Context<'_>) {
        if heard.known {
            self.known.insert(from);
        } else {
            // The introduction was lost, or overtaken by the first heartbeat.
            self.known.remove(&from);
            self.is_stranger = true;
            self.next = self.next.min(cx.now.time + cx.config.retry);
        }
        let awaits_leader = self.leader == Leader::Missed && !heard.leads;
        let awaits_more = awaits_leader || tasks.waits_at_first_stop() || self.is_stranger;
        if let Some(asked) = tasks.claimant().asked_at(heard.ask)
            && tasks.claimant().is_answered(heard.ask)
            && !awaits_more
        {
            self.next = self.next.max(asked + cx.config.heartbeat);
        }
    }
}

/// Witnesses grant a changed task only to a robot that shows that it has the new values.
fn show_revisions(tasks: &Tasks, cx: &mut Context<'_>) {
    let claimed = tasks.iter().filter(|held| !tasks.was_granted(held.id()));
    let changed = claimed.filter_map(|held| Some((held.id(), held.epoch(), held.task().revision()?)));
    let changed: Vec<_> = changed.collect();
    if !changed.is_empty() {
        let message = ChangeMessage::Holds(changed);
        for witness in tasks.quorum().all() {
            cx.out.send_change(*witness, &message);
        }
    }
}
