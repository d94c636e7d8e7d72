//! A witness answers requests for resources, and serves the queue while it leads.

use alloc::string::String;
use core::time::Duration;

use super::occupants::Occupants;
use super::send::send;
use crate::config::Config;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::node::admission::register::Register;
use crate::resource::{
    self, Answer, End, EpochBound, Kind, Message, Need, PresenceMessage, Queue, Record, Request, Resource,
    Stage, Stored, Table, Usage, User,
};
use crate::robot::Robot;
use crate::sorted::SortedMap;
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};
use crate::travel::way;

type Holds = SortedMap<(String, String), Time>;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Witness {
    table: Table,
    queue: Queue,
    epoch_bound: EpochBound,
    pub(super) occupants: Occupants,
    has_started: bool,
    /// Whether the witness has worked without resources, so that it may have missed grants of the others.
    pub(super) is_late: bool,
    bookings: Repeat,
    pub(super) next: Option<Repeat>,
}

impl Witness {
    pub(super) fn recover(&mut self, stored: Stored) {
        match stored {
            Stored::Granted(slot, holder, epoch) => self.table.recover(slot, holder, epoch),
            Stored::EpochBound { edition, epoch } => self.epoch_bound = EpochBound::new(edition, epoch),
        }
    }

    pub(super) fn memory(&self) -> impl Iterator<Item = Stored> + '_ {
        self.table
            .memory()
            .chain(self.epoch_bound.remembers().then(|| self.epoch_bound.stored()))
    }

    pub(super) fn usage<'a>(&self, resource: &'a Resource, now: Time, config: &Config) -> Usage<'a> {
        let mut usage = self.queue.usage(resource, &self.table, now);
        for occupant in self.occupants.list(&self.table, now, config) {
            let is_it = |user: &User| user.node == occupant.robot && user.watched.is_none();
            // A robot that is granted its claim is listed when it knows of its lease.
            let is_listed = usage.holders.iter().any(is_it)
                || (occupant.lapsed.is_none() && usage.waiting.iter().any(is_it));
            if occupant.resource == resource.name && !is_listed {
                usage.holders.push(User {
                    node: occupant.robot,
                    watched: None,
                    time: occupant.lapsed.map_or(Duration::ZERO, |since| now.since(since)),
                    slot: None,
                    turn: None,
                    blocked: false,
                });
            }
        }
        usage
    }

    pub(super) fn receive_bodies(
        &mut self,
        from: NodeId,
        message: PresenceMessage,
        boot: u32,
        cx: &mut Context<'_>,
    ) {
        self.occupants.handle(from, message, boot, cx);
        self.queue.set_changed();
    }

    pub(super) const fn queue(&self) -> &Queue {
        &self.queue
    }

    pub(super) fn knows_epoch_bound(&self, config: &Config) -> bool {
        self.epoch_bound
            .is_known(config.edition, !config.successors.is_empty())
    }

    fn highest(&self) -> u64 {
        self.table.highest().max(self.epoch_bound.epoch())
    }

    pub(super) fn handle(
        &mut self,
        from: NodeId,
        message: Message,
        coordinator: &mut Coordinator,
        register: &Register,
        cx: &mut Context<'_>,
    ) {
        self.follow(coordinator, cx);
        let until = cx.now.time + cx.config.lease.guard();
        // A way and a charger for each robot.
        let limit = cx.config.limits.robots.saturating_mul(2);
        let (from_witness, is_asking) = (cx.config.is_witness(from), !self.knows_epoch_bound(cx.config));
        match message {
            Message::Request(request) if request.fits(&cx.config.resources) => {
                let key = (from, request.ticket);
                if !self.queue.note(key, &request, cx.now.time, until, limit) {
                    return;
                }
                let answer = match coordinator.is_blank() {
                    true => Answer::Heard,
                    false => self.answer(from, &request, until, cx),
                };
                send(from, &Message::Answer(request.ticket, answer), cx);
                if request.watched.is_none() {
                    self.send_forecast(from, &request, coordinator, cx);
                    if let Some(member) = coordinator.member(from.robot()) {
                        self.note_charging(member.robot(), &request, cx);
                    }
                }
            }
            Message::Release(ticket) => {
                self.table.release((from, ticket));
                self.occupants.note_ticket(from, ticket.process, cx.config);
                self.queue.release((from, ticket), cx.now.time, until, limit);
                send(from, &Message::Answer(ticket, Answer::Released), cx);
            }
            Message::AskEpochBound { boot, remembers } if from_witness => {
                if is_asking && !remembers {
                    self.epoch_bound.receive_question(from);
                }
                if !register.lacks(from, boot, Features::PRESENCE)
                    && !self.occupants.lets_learn(from, boot, cx)
                {
                    return;
                }
                let (remembers, highest) = (self.epoch_bound.remembers(), self.highest());
                send(
                    from,
                    &Message::EpochBound {
                        boot,
                        remembers,
                        highest,
                    },
                    cx,
                );
            }
            Message::EpochBound {
                boot,
                remembers,
                highest,
            } if from_witness && is_asking && boot == coordinator.witness().boot() => {
                self.epoch_bound.receive(from, remembers, highest);
            }
            _ => {}
        }
    }

    /// Tells a robot that waits when it will have its turn. The heartbeats of the robot tell the coordinator of a wait
    /// for a charger, and this tells it of a wait for the way.
    fn send_forecast(
        &self,
        from: NodeId,
        request: &Request,
        coordinator: &mut Coordinator,
        cx: &mut Context<'_>,
    ) {
        let now = cx.now.time;
        if let Stage::Waiting(need) = &request.stage
            && coordinator.leads(now)
            && let Some(turn) = self.queue.turn((from, request.ticket))
        {
            if matches!(need, Need::All(_)) {
                coordinator.expect_delay(from.robot(), turn, cx);
            }
            send(
                from,
                &Message::Answer(request.ticket, Answer::Forecast(turn.since(now))),
                cx,
            );
        }
    }

    /// Notes what the robot's heartbeats say about its way to the chargers, and about its battery at one.
    fn note_charging(&mut self, robot: &Robot, request: &Request, cx: &mut Context<'_>) {
        let key = (robot.id().node(), request.ticket);
        let charger =
            |name: &str| resource::find(&cx.config.resources, name).filter(|it| it.kind == Kind::Charger);
        self.queue.note_drives(key, |name| {
            let metres =
                charger(name).and_then(|charger| way(&mut cx.travel, robot.pose().place, charger.stops[0]));
            metres
                .and_then(|metres| Duration::try_from_secs_f64(metres / robot.speed()).ok())
                .unwrap_or_default()
        });
        if let (Stage::Holding(grant), Some(battery)) = (&request.stage, robot.battery())
            && grant.slots.iter().any(|slot| charger(&slot.resource).is_some())
        {
            self.queue
                .note_level(key, battery.level(), cx.config.charge_to.0, cx.now.time);
        }
    }

    fn answer(&mut self, from: NodeId, request: &Request, until: Time, cx: &mut Context<'_>) -> Answer {
        let key = (from, request.ticket);
        match &request.stage {
            Stage::Waiting(_) => self
                .queue
                .offer(key)
                .cloned()
                .map_or(Answer::Heard, Answer::Offer),
            Stage::Claiming(_) if !self.knows_epoch_bound(cx.config) => Answer::Heard,
            // A majority has checked the epoch of a holder already.
            Stage::Claiming(grant) if self.table.is_stale(key, grant, self.epoch_bound.epoch()) => {
                Answer::Stale(self.highest())
            }
            Stage::Claiming(grant) | Stage::Holding(grant) => {
                if !self.occupants.admits(from, request, grant, cx.config) {
                    return Answer::Heard;
                }
                let Some(stored) = self.table.grant(key, grant, cx.now.time, until) else {
                    return Answer::Heard;
                };
                self.occupants.grant(from, request, grant, !stored.is_empty(), cx);
                stored.into_iter().for_each(|stored| store(stored, cx));
                Answer::Granted(request.sent)
            }
        }
    }

    /// The ledger of tasks knows whether the journal is whole, and waits until forgotten leases have ended.
    fn follow(&mut self, coordinator: &Coordinator, cx: &mut Context<'_>) {
        if !core::mem::replace(&mut self.has_started, true) {
            self.table.start(cx.now.time + cx.config.lease.guard());
            let is_first = coordinator.witness().boot() == 1 && !self.is_late;
            if is_first && !coordinator.is_blank() && !self.epoch_bound.remembers() {
                self.epoch_bound = EpochBound::new(Some(cx.config.edition), 0);
                store(self.epoch_bound.stored(), cx);
            }
        }
        if coordinator.is_blank() && self.epoch_bound.remembers() {
            self.epoch_bound = EpochBound::new(None, self.epoch_bound.epoch());
            store(self.epoch_bound.stored(), cx);
        }
    }

    /// `holds` says until when this node needs each resource for each watched robot.
    pub(super) fn step(
        &mut self,
        coordinator: &Coordinator,
        register: &Register,
        holds: &Holds,
        cx: &mut Context<'_>,
    ) {
        self.follow(coordinator, cx);
        let now = cx.now.time;
        let must_ask = !self.knows_epoch_bound(cx.config) && !coordinator.is_blank();
        if self.queue.is_empty() && self.occupants.is_empty(now) && !must_ask {
            self.next = None;
            return;
        }
        let is_due = self.next.get_or_insert_default().is_due(now, cx.config.retry);
        if is_due {
            self.queue.expire(now);
            self.occupants.step(&self.table, coordinator, register, cx);
            if must_ask {
                self.ask_epoch_bound(coordinator, cx);
            }
        }
        if !self.queue.take_changed() && !is_due {
            return;
        }
        self.note_ends(coordinator, holds, cx);
        self.queue.note_pathless(self.occupants.pathless(now).collect());
        let occupants = self.occupants.list(&self.table, now, cx.config);
        self.queue.plan(&cx.config.resources, &occupants, now);
        if coordinator.leads(now) {
            let highest = self.highest();
            for ((node, ticket), grant) in
                self.queue
                    .serve(&cx.config.resources, &self.table, &occupants, highest, now)
            {
                send(node, &Message::Answer(ticket, Answer::Offer(grant)), cx);
            }
            self.send_bookings(coordinator.witness().id(), cx);
        }
    }

    /// Tells the forecast which holds end at a known time, and which only when a person acts.
    fn note_ends(&mut self, coordinator: &Coordinator, holds: &Holds, cx: &Context<'_>) {
        // A robot that is stuck is so whatever it waits for.
        let no_queue = Queue::default();
        self.queue
            .note_ends(|node, request| match (&request.watched, &request.stage) {
                (Some(robot), stage) => {
                    let until = stage
                        .first_name()
                        .and_then(|name| holds.get(&(robot.clone(), name.clone())));
                    until.map_or(End::Usual, |until| End::At(*until))
                }
                (None, Stage::Holding(_)) => {
                    match coordinator.condition(node.robot(), &no_queue, cx.now, cx.config) {
                        Some(condition) if condition.is_stuck() => End::Open,
                        _ => coordinator
                            .end_of_work(node.robot(), cx.now.time)
                            .map_or(End::Usual, End::After),
                    }
                }
                (None, _) => End::Usual,
            });
    }

    fn send_bookings(&mut self, me: NodeId, cx: &mut Context<'_>) {
        if !self.bookings.is_due(cx.now.time, cx.config.heartbeat) {
            return;
        }
        let occupants = self.occupants.list(&self.table, cx.now.time, cx.config);
        let Some(bookings) = self.queue.bookings(&cx.config.resources, &occupants, cx.now.time) else {
            return;
        };
        let content = (cx.config.edition, Message::Chargers(bookings));
        // This witness may be a robot too, and no node hears its own broadcast.
        for to in [Destination::Robots, Destination::Node(me)] {
            cx.out.send_extension(to, Class::State, resource::KIND, &content);
        }
    }

    fn ask_epoch_bound(&mut self, coordinator: &Coordinator, cx: &mut Context<'_>) {
        let (me, boot) = (coordinator.witness().id(), coordinator.witness().boot());
        let quorum = cx.config.quorum();
        if coordinator.witness().found_fleet_new() {
            self.epoch_bound.count_questions();
        }
        if self
            .epoch_bound
            .finish(me, &quorum, cx.config.suspicion, cx.now.time)
        {
            return store(self.epoch_bound.stored(), cx);
        }
        let question = Message::AskEpochBound {
            boot,
            remembers: self.epoch_bound.remembers(),
        };
        for other in quorum.all().iter().filter(|node| **node != me) {
            send(*other, &question, cx);
        }
    }
}

fn store(stored: Stored, cx: &mut Context<'_>) {
    cx.out.store(Entry::Resource(Record(stored)));
}
