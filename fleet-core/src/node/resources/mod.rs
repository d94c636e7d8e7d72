//! A node's part in sharing [resources](crate::resource): its frames and journal entries.

mod changes;
mod claim;
mod claimed_slots;
mod occupants;
mod passage;
mod permits;
mod reporter;
mod requests;
mod robot;
mod send;
mod versions;
mod witness;

use alloc::string::String;
use alloc::vec::Vec;

use self::reporter::Reporter;
use self::requests::Requests;
use self::versions::Versions;
use self::witness::Witness;
use super::admission::process::Process;
use super::part::Part;
use super::robot::RobotRole;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ids::{NodeId, RobotId};
use crate::ledger::Entry;
use crate::movement::Follower;
use crate::resource::{
    Guide, Kind, Message, Presence, PresenceMessage, Purpose, Queue, Record, Resource, Usage, find,
};
use crate::settings::FleetSettings;
use crate::sorted::SortedSet;
use crate::store::Store;
use crate::time::{Repeat, Time};

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Resources {
    requests: Requests,
    witness: Witness,
    guide: Guide,
    reporter: Reporter,
    /// Whether the robot was sent to the charger that it holds.
    sent_to_charger: bool,
    /// Before this time the robot asks for no charger, because it had no way to the last one, or to any.
    next_charger: Time,
    /// How often the resources have changed, and those whose requests the robot has yet to end.
    changes: u64,
    outdated: SortedSet<String>,
    versions: Versions,
}

impl Resources {
    /// Whether this robot holds a lift on its way.
    pub(super) fn holds_lift(&self, cx: &Context<'_>) -> bool {
        let grant = self
            .requests
            .get(&Purpose::Way)
            .and_then(|it| it.permit(cx.now.time));
        let is_lift = |name: &str| find(&cx.config.resources, name).is_some_and(|it| it.kind == Kind::Lift);
        grant.is_some_and(|grant| grant.slots.iter().any(|slot| is_lift(&slot.resource)))
    }

    /// After the last resource is gone, releases and reports must still end what was granted.
    const fn is_unused(&self, config: &crate::config::Config) -> bool {
        config.resources.is_empty() && self.changes == 0
    }

    /// The application has told a pose, which `is_valid` or not.
    pub(super) const fn note_pose(&mut self, is_valid: bool) {
        self.reporter.has_pose = Some(is_valid);
        // A robot that does not introduce itself states by its tickets that it reports where it stands.
        if self.requests.process == 0 {
            self.requests.process = 1;
        }
    }

    /// What this witness knows of the resources that `robot` stands in.
    pub(super) fn presence(&self, robot: RobotId) -> Option<&Presence> {
        self.witness.occupants.presence(robot.node())
    }

    pub(super) fn usage<'a>(
        &self,
        resource: &'a Resource,
        now: Time,
        config: &crate::config::Config,
    ) -> Usage<'a> {
        self.witness.usage(resource, now, config)
    }

    pub(super) const fn queue(&self) -> &Queue {
        self.witness.queue()
    }

    /// Leases end on time even while the node may not talk to the others.
    pub(super) const fn next_of_requests(&self) -> Option<Time> {
        self.requests.next
    }

    /// The node stops taking part in its fleet.
    pub(super) fn leave(
        &mut self,
        now: Time,
        config: &crate::config::Config,
        out: &mut crate::output::Outbox,
    ) {
        self.requests.abandon(now, config, out);
        self.witness.next = None;
    }

    pub(super) fn can_complete_change(&self, config: &crate::config::Config) -> bool {
        config.resources.is_empty() || self.witness.knows_epoch_bound(config)
    }

    /// How often the resources have changed.
    pub(super) const fn changes(&self) -> u64 {
        self.changes
    }

    /// A witness takes news of the bodies in the resources.
    pub(super) fn receive_bodies(
        &mut self,
        from: NodeId,
        message: PresenceMessage,
        coordinator: &Coordinator,
        cx: &mut Context<'_>,
    ) {
        if !self.is_unused(cx.config) {
            self.witness
                .receive_bodies(from, message, coordinator.witness().boot(), cx);
        }
    }
}

/// Asks for resources at a robot, and grants them at a witness.
pub(crate) struct ResourceHandler<'a> {
    pub(crate) resources: &'a mut Resources,
    pub(crate) robot: &'a mut Option<RobotRole>,
    pub(crate) coordinator: &'a mut Option<Coordinator>,
    pub(crate) me: &'a Process,
    pub(crate) settings: &'a FleetSettings,
    pub(crate) follower: &'a Follower,
}

impl ResourceHandler<'_> {
    pub(super) fn receive(&mut self, from: NodeId, (edition, message): (u32, Message), cx: &mut Context<'_>) {
        // Only the majorities of one edition and the next are sure to meet.
        if edition != cx.config.edition || self.resources.is_unused(cx.config) {
            return;
        }
        let Resources {
            requests, witness, ..
        } = &mut *self.resources;
        match (message, &mut *self.coordinator) {
            (Message::Answer(ticket, answer), _) if cx.config.is_witness(from) => {
                requests.receive(from, ticket, answer, cx)
            }
            (Message::Chargers(bookings), _) => {
                if let Some(robot) = self.robot.as_mut()
                    && cx.config.is_witness(from)
                {
                    robot.receive_bookings(&bookings, cx);
                }
            }
            (message, Some(coordinator)) => {
                witness.handle(from, message, coordinator, self.me.register(), cx)
            }
            _ => {}
        }
    }

    pub(super) fn receive_presence(&mut self, from: NodeId, message: PresenceMessage, cx: &mut Context<'_>) {
        let resources = &mut *self.resources;
        if resources.is_unused(cx.config) {
            return;
        }
        match (message, self.robot.as_ref(), self.coordinator.as_ref()) {
            (PresenceMessage::AskVersion, Some(robot), _) if cx.config.is_witness(from) => {
                let version = self.settings.placed().version;
                send::send_presence(from, &PresenceMessage::Version(robot.boot(), version), cx);
            }
            (PresenceMessage::Version(boot, version), ..) => {
                resources.versions.receive(from.robot(), (boot, version));
            }
            (PresenceMessage::Ask(stamp), Some(robot), _) if cx.config.is_witness(from) => {
                let requests = &mut resources.requests;
                resources
                    .reporter
                    .receive_question(stamp, robot.boot(), requests, cx.now.time);
            }
            (PresenceMessage::AskSlots, Some(_), _) if cx.config.is_witness(from) => {
                resources.reporter.slot_askers.insert(from);
            }
            (message, _, Some(coordinator)) => resources.receive_bodies(from, message, coordinator, cx),
            _ => {}
        }
    }

    /// Whether this start of a robot knows the resources of the fleet's settings, or may still take its time.
    pub(super) fn knows_resources(&mut self, robot: RobotId, boot: u32, cx: &mut Context<'_>) -> bool {
        let placed = self.settings.placed();
        let member = match self.coordinator.as_ref() {
            Some(coordinator) if !placed.resources.is_empty() => coordinator.member(robot),
            _ => return true,
        };
        let is_at_work = member.is_some_and(|member| member.is_alive() && member.boot() == boot);
        let versions = &mut self.resources.versions;
        versions.admits((robot, boot), placed.version, is_at_work, cx)
    }

    #[inline]
    pub(super) fn step(&mut self, cx: &mut Context<'_>) {
        if self.resources.is_unused(cx.config) {
            return;
        }
        self.resources.drop_outdated(cx);
        self.resources.reporter.is_unplaced = self.follower.may_be_elsewhere();
        let is_admitted = self.me.is_admitted();
        self.step_requests(is_admitted, cx);
        if is_admitted && let Some(coordinator) = self.coordinator.as_ref() {
            let Resources {
                requests, witness, ..
            } = &mut *self.resources;
            witness.step(coordinator, self.me.register(), &requests.watched, cx);
        }
    }
}

impl Part for Resources {
    fn next_timeout(&self) -> Option<Time> {
        let repeats = self.reporter.next.into_iter().chain(self.witness.next);
        repeats.map(Repeat::next).chain(self.requests.next).min()
    }

    fn recover(&mut self, entries: &mut Vec<Entry>) {
        for entry in entries.extract_if(.., |entry| {
            matches!(entry, Entry::Resource(_) | Entry::Presence(_))
        }) {
            match entry {
                Entry::Resource(Record(stored)) => self.witness.recover(stored),
                Entry::Presence(record) => self.witness.occupants.recover(record),
                _ => {}
            }
        }
    }

    fn memory(&self, entries: &mut Vec<Entry>) {
        entries.extend(
            self.witness
                .memory()
                .map(|stored| Entry::Resource(Record(stored))),
        );
        entries.extend(self.witness.occupants.memory().map(Entry::Presence));
    }

    fn set_process(&mut self, process: u64) {
        self.requests.process = process;
    }

    fn take_seat(&mut self) {
        (self.witness, self.versions) = Default::default();
    }

    fn give_up_seat(&mut self, _: RobotId, _: &Store) {
        (self.witness, self.versions) = Default::default();
    }
}
