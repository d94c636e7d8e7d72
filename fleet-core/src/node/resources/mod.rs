//! A node's part in sharing [resources](crate::resource): its frames and journal entries.

mod calls;
mod changes;
mod claim;
mod claimed_slots;
mod occupants;
mod passage;
mod reporter;
mod requests;
mod robot;
mod send;
mod versions;
mod witness;

use alloc::string::String;
use alloc::vec::Vec;

use super::Parts;
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::ledger::Entry;
use crate::resource::{
    Guide, Kind, Message, Presence, PresenceMessage, Purpose, Queue, Record, Resource, Usage, find,
};
use crate::sorted::SortedSet;
use crate::time::Time;
use reporter::Reporter;
use requests::Requests;
use versions::Versions;
use witness::Witness;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Resources {
    requests: Requests,
    witness: Witness,
    guide: Guide,
    reporter: Reporter,
    /// Whether the robot was sent to the charger that it holds.
    sent_to_charger: bool,
    /// Before this time the robot asks for no charger, because it had no way to the last one, or to any.
    next_charger: Time,
    /// How often the resources have changed, and those whose requests the robot has yet to end.
    pub(super) changes: u64,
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

    pub(super) fn recover(&mut self, entries: &mut Vec<Entry>) {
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

    pub(super) fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        self.witness
            .memory()
            .map(|stored| Entry::Resource(Record(stored)))
            .chain(self.witness.occupants.memory().map(Entry::Presence))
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

    pub(super) fn next_timeout(&self) -> Option<Time> {
        [self.requests.next, self.reporter.next, self.witness.next]
            .into_iter()
            .flatten()
            .min()
    }

    /// Leases end on time even while the node may not talk to the others.
    pub(super) const fn next_of_requests(&self) -> Option<Time> {
        self.requests.next
    }

    pub(super) const fn set_process(&mut self, process: u64) {
        self.requests.process = process;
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

    /// The node has become a witness, or is none any more.
    pub(super) fn forget_as_witness(&mut self) {
        (self.witness, self.versions) = Default::default();
    }

    pub(super) fn can_complete_change(&self, config: &crate::config::Config) -> bool {
        config.resources.is_empty() || self.witness.knows_epoch_bound(config)
    }
}

impl Parts<'_> {
    pub(super) fn handle_resources(
        &mut self,
        from: NodeId,
        (edition, message): (u32, Message),
        cx: &mut Context<'_>,
    ) {
        // Only the majorities of one edition and the next are sure to meet.
        if edition != cx.config.edition || self.extensions.resources.is_unused(cx.config) {
            return;
        }
        let Resources {
            requests, witness, ..
        } = &mut self.extensions.resources;
        match (message, &mut *self.coordinator) {
            (Message::Answer(ticket, answer), _) if cx.config.is_witness(from) => {
                requests.receive(from, ticket, answer, cx)
            }
            (Message::Chargers(bookings), _) => {
                if let Some(robot) = self.robot.as_mut().filter(|_| cx.config.is_witness(from)) {
                    robot.receive_bookings(&bookings, cx);
                }
            }
            (message, Some(coordinator)) => witness.handle(from, message, coordinator, self.register, cx),
            _ => {}
        }
    }

    pub(super) fn handle_presence(&mut self, from: NodeId, message: PresenceMessage, cx: &mut Context<'_>) {
        let resources = &mut self.extensions.resources;
        if resources.is_unused(cx.config) {
            return;
        }
        match (message, self.robot.as_ref(), self.coordinator.as_ref()) {
            (PresenceMessage::AskVersion, Some(robot), _) if cx.config.is_witness(from) => {
                let version = self.extensions.settings.settings.placed().version;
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
            (message, _, Some(coordinator)) => {
                let boot = coordinator.witness().boot();
                resources.witness.receive_bodies(from, message, boot, cx);
            }
            _ => {}
        }
    }

    /// Whether this start of a robot knows the resources of the fleet's settings, or may still take its time.
    pub(super) fn knows_resources(&mut self, robot: RobotId, boot: u32, cx: &mut Context<'_>) -> bool {
        let placed = self.extensions.settings.settings.placed();
        let Some(coordinator) = self.coordinator.as_ref().filter(|_| !placed.resources.is_empty()) else {
            return true;
        };
        let member = coordinator.member(robot);
        let is_at_work = member.is_some_and(|member| member.is_alive() && member.boot() == boot);
        let versions = &mut self.extensions.resources.versions;
        versions.admits((robot, boot), placed.version, is_at_work, cx)
    }

    #[inline]
    pub(super) fn step_resources(&mut self, is_admitted: bool, cx: &mut Context<'_>) {
        if self.extensions.resources.is_unused(cx.config) {
            return;
        }
        self.extensions.resources.drop_outdated(cx);
        self.extensions.resources.reporter.is_unplaced = self.extensions.movement.follower.may_be_elsewhere();
        self.step_requests(is_admitted, cx);
        if let Some(coordinator) = self.coordinator.as_ref().filter(|_| is_admitted) {
            let Resources {
                requests, witness, ..
            } = &mut self.extensions.resources;
            witness.step(coordinator, self.register, &requests.watched, cx);
        }
    }
}
