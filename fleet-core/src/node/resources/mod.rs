//! A node's part in sharing [resources](crate::resource): its calls, frames and journal entries.

mod claim;
mod requests;
mod robot;
mod witness;

use alloc::string::ToString;
use alloc::vec::Vec;
use core::time::Duration;

use super::recording::Input;
use super::turn::Turn;
use super::{Node, Parts};
use crate::context::Context;
use crate::ids::{NodeId, TaskId};
use crate::invalid::{Invalid, Problem, at_most};
use crate::ledger::Entry;
use crate::place::Place;
use crate::resource::{self, Grant, Guide, Message, Move, Purpose, Record, Usage};
use crate::time::Time;
use crate::transport::{Class, Destination};
use crate::travel::Travel;
use requests::Requests;
use witness::Witness;

/// The most resources that one node holds for watched robots.
const MAX_WATCHED: usize = 256;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Resources {
    requests: Requests,
    witness: Witness,
    guide: Guide,
    /// Whether the robot was sent to the charger that it holds.
    sent_to_charger: bool,
}

impl Resources {
    pub(super) fn recover(&mut self, entries: &mut Vec<Entry>) {
        for entry in entries.extract_if(.., |entry| matches!(entry, Entry::Resource(_))) {
            if let Entry::Resource(Record(stored)) = entry {
                self.witness.recover(stored);
            }
        }
    }

    pub(super) fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        self.witness
            .memory()
            .map(|stored| Entry::Resource(Record(stored)))
    }

    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.next_of_requests().into_iter().chain(self.witness.next).min()
    }

    /// Leases end on time even while the node may not talk to the others.
    pub(super) const fn next_of_requests(&self) -> Option<Time> {
        self.requests.next
    }

    pub(super) const fn set_process(&mut self, process: u64) {
        self.requests.process = process;
    }

    /// The node stops taking part in its fleet.
    pub(super) fn leave(&mut self, out: &mut crate::output::Outbox) {
        self.requests.abandon(out);
        self.witness.next = None;
    }

    pub(super) fn can_complete_change(&self, config: &crate::config::Config) -> bool {
        config.resources.is_empty() || self.witness.knows_floor(config)
    }
}

impl Node {
    /// Returns how the robot gets to `goal` with the [resources](crate::resource) that the way needs, and asks for them.
    ///
    /// Call this while the robot stands, after [`moved`](Self::moved): before each drive to a stop, charger or refuge,
    /// and with `None` when the robot becomes idle, so that it makes room. Repeat it until the answer is
    /// [`Move::Direct`]. That is the only answer at a site without resources.
    pub fn next_move(&mut self, now: Time, goal: Option<Place>, travel: &mut dyn Travel) -> Move {
        if self.config.resources.is_empty() {
            return Move::Direct;
        }
        if !self.takes_part() {
            return Move::Wait;
        }
        self.with(now, travel, |parts, cx| parts.next_move(goal, cx))
    }

    /// Returns the slots that this node holds for `purpose` at `now`, with the epoch to show to doors and lifts. The
    /// answer is also right after the process was asleep.
    pub fn resource_permit(&self, purpose: &Purpose, now: Time) -> Option<&Grant> {
        self.extensions.resources.requests.get(purpose)?.permit(now)
    }

    /// Returns whether [`permit`](Self::permit) refuses `task` only for lack of a resource. Either the lease for the robot's
    /// way has ended, or the robot is in a resource of its next stop without holding it.
    pub fn lacks_resource(&self, task: TaskId, now: Time) -> bool {
        let Some(robot) = self.robot.as_ref().filter(|_| !self.config.resources.is_empty()) else {
            return false;
        };
        if robot.permit(task, now).is_none() {
            return false;
        }
        let way = self.extensions.resources.requests.get(&Purpose::Way);
        let has_ended = way.is_some_and(|claim| claim.grant().is_some() && claim.permit(now).is_none());
        has_ended
            || self
                .missing_at_stop(task, now)
                .any(|resource| resource.covers(robot.state().pose().place))
    }

    /// The resources of the next stop of `task` that the robot does not hold.
    pub(super) fn missing_at_stop(
        &self,
        task: TaskId,
        now: Time,
    ) -> impl Iterator<Item = &resource::Resource> {
        let stop = self.robot.as_ref().and_then(|robot| robot.next_stop(task));
        let held = self.resource_permit(&Purpose::Way, now);
        self.config.resources.iter().filter(move |resource| {
            let is_needed =
                resource.kind != resource::Kind::Charger && stop.is_some_and(|at| resource.covers(at));
            is_needed && held.is_none_or(|grant| grant.slot(&resource.name).is_none())
        })
    }

    /// Holds a slot of `resource` for a `robot` that the fleet can only watch, until `span` from now.
    ///
    /// The request queues as a critical one. Call this again to extend it, or with a `span` of zero to release it. It
    /// ends with this node's process.
    ///
    /// # Errors
    /// If the site has no such resource, the name of the robot is not valid, or this node has 256 such requests.
    pub fn hold_for(
        &mut self,
        now: Time,
        robot: &str,
        resource: &str,
        span: Duration,
        travel: &mut dyn Travel,
    ) -> Result<(), Invalid> {
        self.note(|| Input::Hold(now, robot, resource, span));
        resource::check_name("robot", robot)?;
        if resource::find(&self.config.resources, resource).is_none() {
            return Err(Invalid::new("resource", Problem::Unknown(resource.to_string())));
        }
        let key = (robot.to_string(), resource.to_string());
        let watched = &mut self.extensions.resources.requests.watched;
        at_most(
            "watched robots",
            watched.len() + usize::from(!watched.contains_key(&key)),
            MAX_WATCHED,
        )?;
        watched.insert(key, now + span);
        self.extensions.resources.requests.next = Some(now);
        if self.takes_part() {
            self.with(now, travel, |_, _| ());
        }
        Ok(())
    }

    /// Returns who holds each resource and who waits for it. Only a witness knows of any.
    pub fn resource_usage(&self, now: Time) -> impl Iterator<Item = Usage<'_>> {
        let witness = &self.extensions.resources.witness;
        self.config
            .resources
            .iter()
            .map(move |resource| witness.usage(resource, now))
    }
}

/// Resources.
impl Turn<'_> {
    /// Returns how the robot gets to `goal`: see [`Node::next_move`].
    pub fn next_move(&mut self, goal: Option<Place>) -> Move {
        self.node.next_move(self.now, goal, self.travel)
    }

    /// Holds a resource for a robot that the fleet can only watch.
    ///
    /// # Errors
    /// As [`Node::hold_for`].
    pub fn hold_for(&mut self, robot: &str, resource: &str, span: Duration) -> Result<(), Invalid> {
        self.node.hold_for(self.now, robot, resource, span, self.travel)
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
        if edition != cx.config.edition || cx.config.resources.is_empty() {
            return;
        }
        let Resources {
            requests, witness, ..
        } = &mut self.extensions.resources;
        match (message, &mut *self.coordinator) {
            (Message::Answer(ticket, answer), _) if cx.config.is_witness(from) => {
                requests.hear(from, ticket, answer, cx)
            }
            (Message::Chargers(bookings), _) => {
                if let Some(robot) = self.robot.as_mut().filter(|_| cx.config.is_witness(from)) {
                    robot.hear_bookings(&bookings, cx);
                }
            }
            (message, Some(coordinator)) => witness.handle(from, message, coordinator, cx),
            _ => {}
        }
    }

    #[inline]
    pub(super) fn step_resources(&mut self, is_admitted: bool, cx: &mut Context<'_>) {
        if cx.config.resources.is_empty() {
            return;
        }
        self.step_requests(is_admitted, cx);
        if let Some(coordinator) = self.coordinator.as_ref().filter(|_| is_admitted) {
            self.extensions.resources.witness.step(coordinator, cx);
        }
    }
}

fn send(to: NodeId, message: &Message, cx: &mut Context<'_>) {
    let content = (cx.config.edition, message);
    cx.out
        .send_extension(Destination::Node(to), Class::Control, resource::KIND, &content);
}
