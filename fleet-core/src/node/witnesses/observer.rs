//! A node without a vote that follows the fleet, and what the witnesses do for it.
//!
//! An observer has a coordinator like a witness. It compares its records and documents with those of the witnesses, which
//! answer and take nothing over. The leader also passes on what robots tell it. Whatever else the observer's coordinator
//! would send or store is dropped.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::{identity, succession};
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ids::{NodeId, RobotId};
use crate::ledger::{Entry, commitment};
use crate::message::{KINDS, Message, prices, progress};
use crate::node::admission::process::Process;
use crate::node::admission::short_introduction;
use crate::node::halts::{self, Halts};
use crate::node::orders::requests;
use crate::node::part::Part;
use crate::orders::Rights;
use crate::output::{Event, Output, Outside};
use crate::sorted::{SortedMap, SortedSet};
use crate::store::{HALTS, Store, Summary};
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};
use crate::{movement, resource, wire};

/// The kind of the frames.
pub(crate) const KIND: u8 = 85;
/// The most observers that a witness serves.
const OBSERVERS: usize = 8;
/// The frames of robots that an observer needs, beside their introductions, heartbeats and flags.
const PASSED_ON: [u8; 7] = [
    halts::KIND,
    prices::KIND,
    progress::KIND,
    movement::KIND,
    resource::KIND,
    resource::PRESENCE_KIND,
    commitment::KIND,
];
/// The frames that an observer sends, beside its introductions and what it asks of the records.
const SENT: [u8; 5] = [
    KIND,
    identity::KIND,
    requests::KIND,
    succession::KIND,
    short_introduction::KIND,
];

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum ObserverMessage {
    /// To each witness, once a heartbeat. Only the one that is to pass on gets the details.
    Follow(Option<Details>),
    /// A frame of this node.
    PassedOn(NodeId, Vec<u8>),
    NotAllowed,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Details {
    documents: Summary,
    /// The robots whose introductions the observer lacks.
    strangers: Vec<RobotId>,
}

/// At an observer.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Observer {
    repeat: Repeat,
    strangers: SortedSet<RobotId>,
    /// When it last had a leader.
    led: Option<Time>,
    /// The leader from which it has its halts, and under which edition.
    source: Option<(NodeId, u32)>,
    is_refused: bool,
}

/// Whether an observer lets this output out.
pub(crate) fn may_leave(output: &Output) -> bool {
    match output {
        Output::Store(entry) => matches!(
            entry,
            Entry::Started(_) | Entry::Witnesses(_) | Entry::Fleet(_) | Entry::Unseated
        ),
        Output::Send(outgoing) => match wire::extension(&outgoing.frame) {
            Some(kind) => SENT.contains(&kind),
            None => {
                wire::kind(&outgoing.frame).is_some_and(|it| ["introduction", "witness"].contains(&KINDS[it]))
            }
        },
        Output::Event(_) => true,
    }
}

fn send(to: NodeId, message: &ObserverMessage, cx: &mut Context<'_>) {
    cx.out
        .send_extension(Destination::Node(to), Class::State, KIND, message);
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Observing {
    /// `None` unless this node is an observer.
    own: Option<Observer>,
    /// At a witness: until when it serves each observer, and whether it passes on frames to it.
    served: SortedMap<NodeId, (Time, bool)>,
}

impl Observing {
    pub(crate) fn begin(&mut self) {
        self.own = Some(Observer::default());
    }

    /// Whether this witness serves `node` as an observer.
    pub(crate) fn serves(&self, node: NodeId) -> bool {
        self.served.contains_key(&node)
    }
}

impl Part for Observing {
    fn next_timeout(&self) -> Option<Time> {
        self.own.as_ref().map(|observer| observer.repeat.next())
    }

    fn give_up_seat(&mut self, _: RobotId, _: &Store) {
        self.served.clear();
    }
}

/// An observer follows its fleet, and a witness serves the observers.
pub(crate) struct ObserverHandler<'a> {
    pub(crate) observing: &'a mut Observing,
    pub(crate) coordinator: &'a mut Option<Coordinator>,
    pub(crate) store: &'a mut Store,
    pub(crate) halts: &'a mut Halts,
    pub(crate) me: &'a Process,
    pub(crate) rights: &'a Rights,
}

impl ObserverHandler<'_> {
    /// Returns a frame that a witness has passed on, and its sender.
    pub(crate) fn receive(
        &mut self,
        from: NodeId,
        message: ObserverMessage,
        cx: &mut Context<'_>,
    ) -> Option<(NodeId, Vec<u8>)> {
        let is_from_witness = cx.config.is_witness(from);
        match (message, self.observing.own.as_mut()) {
            (ObserverMessage::Follow(details), _) if cx.config.is_witness(self.me.id) => {
                self.serve(from, details, cx)
            }
            (ObserverMessage::PassedOn(sender, frame), Some(_)) if is_from_witness => {
                return Some((sender, frame));
            }
            (ObserverMessage::NotAllowed, Some(observer)) if is_from_witness && !observer.is_refused => {
                observer.is_refused = true;
                let why = "it does not trust this observer".into();
                cx.out.event(Event::KeptOut(Outside::Unfit { with: from, why }));
            }
            _ => {}
        }
        None
    }

    /// A witness passes on a robot's message. An observer notes whether it knows the robot.
    pub(crate) fn pass_on_message(&mut self, from: NodeId, message: &Message, cx: &mut Context<'_>) {
        if let (Some(observer), Message::Heartbeat(beat)) = (&mut self.observing.own, message) {
            if let Some(own) = self.coordinator.as_mut() {
                own.members_mut().forget_start(from.robot(), beat);
            }
            let member = self.coordinator.as_ref().and_then(|own| own.member(from.robot()));
            let has_room = observer.strangers.len() < cx.config.limits.batch;
            if has_room && member.is_none_or(|member| member.boot() < beat.boot) {
                observer.strangers.insert(from.robot());
            }
        }
        let is_needed = matches!(
            message,
            Message::Hello { .. } | Message::Heartbeat(_) | Message::Halts(_)
        );
        if is_needed && !self.observing.served.is_empty() {
            self.pass_on(from, &wire::encode(message), cx);
        }
    }

    pub(crate) fn pass_on_extension(&self, from: NodeId, frame: &[u8], cx: &mut Context<'_>) {
        if wire::extension(frame).is_some_and(|kind| PASSED_ON.contains(&kind)) {
            self.pass_on(from, frame, cx);
        }
    }

    pub(crate) fn step(&mut self, leader: Option<NodeId>, cx: &mut Context<'_>) {
        let now = cx.now.time;
        self.observing.served.retain(|_, (until, _)| now < *until);
        let Some(observer) = self.observing.own.as_mut() else {
            return;
        };
        if !observer.repeat.is_due(now, cx.config.heartbeat) {
            return;
        }
        // The witnesses may have forgotten tasks that are still open here.
        if observer
            .led
            .take_if(|led| now.since(*led) > cx.config.keep.max(cx.config.suspicion))
            .is_some()
        {
            *self.coordinator = Some(Coordinator::new(self.me.id, self.me.boot, cx.config));
        }
        observer.led = leader.map(|_| now).or(observer.led);
        // The former leader may have led a minority, and have had halts that the fleet lacks.
        if let Some(source) = leader.zip(Some(cx.config.edition))
            && observer
                .source
                .replace(source)
                .is_some_and(|former| former != source)
        {
            self.store.forget(HALTS);
            *self.halts = Default::default();
        }
        for witness in cx.config.quorum().all() {
            let details = (Some(*witness) == leader).then(|| Details {
                documents: self.store.summary(),
                strangers: core::mem::take(&mut observer.strangers).into_iter().collect(),
            });
            send(*witness, &ObserverMessage::Follow(details), cx);
        }
    }

    fn serve(&mut self, observer: NodeId, details: Option<Details>, cx: &mut Context<'_>) {
        if !self.rights.trusts(observer) {
            return send(observer, &ObserverMessage::NotAllowed, cx);
        }
        let observers = &mut self.observing.served;
        if observers.len() >= OBSERVERS && !observers.contains_key(&observer) {
            return;
        }
        observers.insert(
            observer,
            (cx.now.time + cx.config.suspicion * 2, details.is_some()),
        );
        let Some((details, coordinator)) = details.zip(self.coordinator.as_ref()) else {
            return;
        };
        self.store.send_beyond(observer, &details.documents, cx);
        let strangers = details.strangers.into_iter().take(cx.config.limits.batch);
        for member in strangers.filter_map(|robot| coordinator.member(robot)) {
            let (boot, robot) = (member.boot(), member.as_introduced());
            let (id, hello) = (robot.id().node(), wire::encode(&Message::Hello { boot, robot }));
            send(observer, &ObserverMessage::PassedOn(id, hello), cx);
        }
    }

    fn pass_on(&self, from: NodeId, frame: &[u8], cx: &mut Context<'_>) {
        for (observer, _) in self.observing.served.iter().filter(|(_, (_, wants))| *wants) {
            send(*observer, &ObserverMessage::PassedOn(from, frame.into()), cx);
        }
    }
}
