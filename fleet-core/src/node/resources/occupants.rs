//! A witness keeps track of the bodies in the resources: it hears reports, asks for them, and shares what it knows.

use alloc::string::String;
use alloc::vec::Vec;

use super::send::send_presence;
use crate::config::Config;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::membership::{HaltState, Member};
use crate::node::admission::register::Register;
use crate::planted::{self, Bug};
use crate::resource::{
    self, Bounds, Grant, Occupancy, Occupant, Position, Presence, PresenceMessage, PresenceRecord, Request,
    Stage, Stall, Stamp, Table,
};
use crate::sorted::{SortedMap, SortedSet};
use crate::time::{Repeat, Time};

/// A body counts as stuck after this many heartbeats without a lease. Until then its report may be on the way.
const PATIENCE: u32 = 2;
/// A reported stall counts for this many heartbeats.
const LAPSE: u32 = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Occupants {
    occupancy: Occupancy,
    contacts: SortedMap<NodeId, Contact>,
    learners: SortedMap<NodeId, Learner>,
    next_question: Repeat,
    next_slot_question: Repeat,
}

/// How a robot answers.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Contact {
    /// The latest report, and until when its stall counts.
    report: Option<(Stamp, Option<Stall>, Time)>,
    /// Whether its latest ticket has shown that it is of an earlier build, or has never been told its pose.
    has_plain_ticket: bool,
    /// Since when the robot has occupied a resource without a lease.
    lapsed: Option<Time>,
}

/// A witness that asks for the epoch bound, and must learn of the bodies first.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Learner {
    /// Its restart count, and the edition of the witnesses.
    start: (u32, u32),
    /// The robots that were inside at its first request, and whose record it has not confirmed.
    lacks: SortedSet<NodeId>,
}

impl Contact {
    /// Whether the robot has shown that it sends no reports. `features` are those of its introduction.
    fn never_reports(&self, features: Option<Features>) -> bool {
        let lacks = |features: Features| !features.has(Features::PRESENCE);
        self.report.is_none() && features.map_or(self.has_plain_ticket, lacks)
    }
}

impl Occupants {
    pub(super) fn recover(&mut self, record: PresenceRecord) {
        if !planted::is(Bug::ForgetSlots) {
            self.occupancy.recover(record);
        }
    }

    pub(super) fn memory(&self) -> impl Iterator<Item = PresenceRecord> + '_ {
        self.occupancy.memory()
    }

    pub(super) fn presence(&self, robot: NodeId) -> Option<&Presence> {
        self.occupancy.get(robot)
    }

    pub(super) fn is_empty(&self, now: Time) -> bool {
        self.occupancy.occupants().next().is_none() && self.pathless(now).next().is_none()
    }

    /// The robots that report that the map has no path for them.
    pub(super) fn pathless(&self, now: Time) -> impl Iterator<Item = NodeId> + '_ {
        let robots = self.contacts.keys().copied();
        robots.filter(move |robot| self.stall(*robot, now) == Some(Stall::NoPath))
    }

    pub(super) fn list(&self, table: &Table, now: Time, config: &Config) -> Vec<Occupant<'_>> {
        let mut occupants: Vec<_> = self.occupancy.occupants().collect();
        for it in &mut occupants {
            let since = self.contacts.get(&it.robot).and_then(|contact| contact.lapsed);
            it.lapsed = (!table.has_leased(it.robot, it.resource, now)).then(|| since.unwrap_or(now));
            let is_left = |since: Time| now >= since + config.heartbeat * PATIENCE;
            it.is_stuck = it.lapsed.is_some_and(is_left) || self.stall(it.robot, now).is_some();
        }
        occupants
    }

    fn stall(&self, robot: NodeId, now: Time) -> Option<Stall> {
        let (_, stall, until) = self.contacts.get(&robot)?.report?;
        if now < until { stall } else { None }
    }

    /// Whether the bodies leave room for the `grant` that `request` claims or renews.
    pub(super) fn admits(&mut self, from: NodeId, request: &Request, grant: &Grant, config: &Config) -> bool {
        let asker = request.watched.is_none().then_some((from, request.began()));
        // A majority has made room for a holder already.
        let is_holder = matches!(request.stage, Stage::Holding(_));
        let is_holder = is_holder || planted::is(Bug::TrustOffers);
        (asker.is_none() || self.occupancy.make_room(from, config.limits.robots))
            && (is_holder || self.occupancy.admits(asker, grant, &config.resources))
    }

    /// From its grant on, a robot may be inside.
    pub(super) fn grant(
        &mut self,
        from: NodeId,
        request: &Request,
        grant: &Grant,
        is_new: bool,
        cx: &mut Context<'_>,
    ) {
        if request.watched.is_none() {
            let (boot, at) = (request.ticket.boot, request.sent);
            store(self.occupancy.grant(from, Stamp { boot, at }, grant, is_new), cx);
            self.note_ticket(from, request.ticket.process, cx.config);
        }
    }

    /// Notes the `process` in a ticket of `robot`, if that may be inside a resource.
    pub(super) fn note_ticket(&mut self, robot: NodeId, process: u64, config: &Config) {
        if self.occupancy.get(robot).is_some() {
            self.contact(robot, config).has_plain_ticket = process == 0;
        }
    }

    pub(super) fn handle(&mut self, from: NodeId, message: PresenceMessage, boot: u32, cx: &mut Context<'_>) {
        match message {
            PresenceMessage::Report(stamp, position) => self.receive(from, stamp, &position, cx),
            PresenceMessage::Slots(stamp, claimed) => {
                store(
                    self.occupancy.narrow(from, stamp, &claimed, bounds(cx.config)),
                    cx,
                );
            }
            _ if !cx.config.is_witness(from) => {}
            PresenceMessage::Copy(robot, copy) => {
                store(self.occupancy.join(robot, &copy, bounds(cx.config)), cx);
                if let Some(joined) = self.occupancy.get(robot) {
                    send_presence(from, &PresenceMessage::Copied(boot, robot, joined.clone()), cx);
                }
            }
            PresenceMessage::Copied(boot, robot, theirs) => {
                store(self.occupancy.join(robot, &theirs, bounds(cx.config)), cx);
                if let Some(learner) = self.learners.get_mut(&from).filter(|it| it.start.0 == boot)
                    && self.occupancy.get(robot).is_none_or(|mine| theirs.covers(mine))
                {
                    learner.lacks.remove(&robot);
                }
            }
            PresenceMessage::Ask(_)
            | PresenceMessage::AskSlots
            | PresenceMessage::AskVersion
            | PresenceMessage::Version(..) => {}
        }
    }

    fn receive(&mut self, robot: NodeId, stamp: Stamp, position: &Position, cx: &mut Context<'_>) {
        if let Some(resources) = &position.resources {
            store(
                self.occupancy.report(robot, stamp, resources, bounds(cx.config)),
                cx,
            );
        }
        let contact = self.contact(robot, cx.config);
        if contact.report.is_none_or(|(latest, ..)| stamp >= latest) {
            let until = cx.now.time + cx.config.heartbeat * LAPSE;
            contact.report = Some((stamp, position.stall, until));
        }
        // A robot that has lost its restart count learns it from the question.
        let latest = self.occupancy.get(robot).map(|presence| presence.latest());
        let at = stamp.at + cx.config.lease.guard();
        if let Some(latest) = latest.filter(|latest| *latest > Stamp { at, ..stamp }) {
            send_presence(robot, &PresenceMessage::Ask(latest), cx);
        }
    }

    /// Returns whether `witness` may be told the epoch bound, with which it begins to grant. It must know the bodies
    /// first.
    pub(super) fn lets_learn(&mut self, witness: NodeId, boot: u32, cx: &mut Context<'_>) -> bool {
        let inside: SortedSet<NodeId> = self.occupancy.occupants().map(|it| it.robot).collect();
        if inside.is_empty() {
            return true;
        }
        self.learners.retain(|witness, _| cx.config.is_witness(*witness));
        let (learner, start) = (
            self.learners.entry(witness).or_default(),
            (boot, cx.config.edition),
        );
        if learner.start != start {
            learner.start = start;
            learner.lacks.clone_from(&inside);
        }
        learner.lacks.retain(|robot| inside.contains(robot));
        let lacks = learner.lacks.clone();
        let may_learn = lacks.is_empty();
        lacks
            .into_iter()
            .for_each(|robot| self.copy(robot, &[witness], cx));
        may_learn
    }

    /// Ends what `robot` occupies of the resources that `is_meant`, and returns their names.
    pub(super) fn free(
        &mut self,
        robot: NodeId,
        is_meant: impl Fn(&str) -> bool,
        me: NodeId,
        cx: &mut Context<'_>,
    ) -> Vec<String> {
        let own = self.occupancy.occupants().filter(|it| it.robot == robot);
        let names: Vec<String> = own
            .filter(|it| is_meant(it.resource))
            .map(|it| it.resource.into())
            .collect();
        if !names.is_empty() {
            store(self.occupancy.free(robot, &names, bounds(cx.config)), cx);
            self.share(robot, me, cx);
        }
        names
    }

    /// Asks these `robots` which slots they have claimed.
    fn ask_for_slots(
        &mut self,
        robots: &[NodeId],
        coordinator: &Coordinator,
        register: &Register,
        cx: &mut Context<'_>,
    ) {
        for robot in robots.iter().copied() {
            let member = coordinator.member(robot.robot());
            let features = member.and_then(|member| register.features(robot, member.boot()));
            if features.is_none_or(|features| features.has(Features::SLOTS)) {
                send_presence(robot, &PresenceMessage::AskSlots, cx);
                self.next_slot_question = Repeat::at(cx.now.time + cx.config.heartbeat);
            }
        }
    }

    /// Looks after the bodies that have no lease, or too many slots.
    pub(super) fn step(
        &mut self,
        table: &Table,
        coordinator: &Coordinator,
        register: &Register,
        cx: &mut Context<'_>,
    ) {
        let (now, config, me) = (cx.now.time, cx.config, coordinator.witness().id());
        let (mut lapsed, mut crowding) = (SortedSet::new(), Vec::new());
        for it in self.occupancy.occupants() {
            lapsed.extend((!table.has_leased(it.robot, it.resource, now)).then_some(it.robot));
            crowding.extend(it.keeps_several_slots().then_some(it.robot));
        }
        if self.next_slot_question.has_come(now) {
            self.ask_for_slots(&crowding, coordinator, register, cx);
        }
        for (robot, contact) in &mut self.contacts {
            if !lapsed.contains(robot) {
                contact.lapsed = None;
            }
        }
        let asks = !lapsed.is_empty() && self.next_question.is_due(now, config.heartbeat);
        for robot in lapsed {
            let member = coordinator.member(robot.robot());
            let heard = member.filter(|member| member.is_responsive(now, config));
            let contact = self.contact(robot, config);
            let since = *contact.lapsed.get_or_insert(now);
            let never_reports =
                |member: &&Member| contact.never_reports(register.features(robot, member.boot()));
            // Its heartbeats tell whether such a robot has left.
            if let Some(member) = heard.filter(never_reports) {
                let here = member.robot().pose().place;
                // A numbered site has no floor beside it to step to, so a robot that can move is in nobody's way there.
                let is_in_way =
                    here.point().is_some() || coordinator.halt_of(robot.robot()) != HaltState::Free;
                let has_left = |name: &str| {
                    !table.has_leased(robot, name, now)
                        && resource::find(&config.resources, name)
                            .is_none_or(|it| !(is_in_way && it.covers(here)))
                };
                self.free(robot, has_left, me, cx);
            }
            if let Some(presence) = self.occupancy.get(robot).filter(|it| asks && !it.is_outside()) {
                send_presence(robot, &PresenceMessage::Ask(presence.latest()), cx);
                // The answers bring a report or a person's order that this witness has missed.
                if now >= since + config.heartbeat {
                    self.share(robot, me, cx);
                }
            }
        }
    }

    fn contact(&mut self, robot: NodeId, config: &Config) -> &mut Contact {
        if self.contacts.len() > config.limits.robots {
            self.contacts
                .retain(|robot, _| self.occupancy.get(*robot).is_some());
        }
        self.contacts.entry(robot).or_default()
    }

    fn share(&self, robot: NodeId, me: NodeId, cx: &mut Context<'_>) {
        let mut others = cx.config.quorum().all().to_vec();
        others.retain(|witness| *witness != me);
        self.copy(robot, &others, cx);
    }

    fn copy(&self, robot: NodeId, witnesses: &[NodeId], cx: &mut Context<'_>) {
        if let Some(presence) = self.occupancy.get(robot) {
            let copy = PresenceMessage::Copy(robot, presence.clone());
            witnesses.iter().for_each(|to| send_presence(*to, &copy, cx));
        }
    }
}

fn store(record: Option<PresenceRecord>, cx: &mut Context<'_>) {
    if let Some(record) = record {
        cx.out.store(Entry::Presence(record));
    }
}

fn bounds(config: &Config) -> Bounds<'_> {
    Bounds {
        robots: config.limits.robots,
        resources: &config.resources,
    }
}
