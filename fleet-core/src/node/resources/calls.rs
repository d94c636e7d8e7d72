//! The calls by which an application asks for [resources](crate::resource).

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use crate::ids::{RobotId, TaskId};
use crate::invalid::{Invalid, Problem, at_most};
use crate::node::Node;
use crate::node::recording::Input;
use crate::node::turn::Turn;
use crate::place::Place;
use crate::resource::{self, FreeError, Grant, Move, Purpose, Usage};
use crate::time::Time;
use crate::travel::Travel;

/// The most resources that one node holds for watched robots.
const MAX_WATCHED: usize = 256;

impl Node {
    /// Returns how the robot gets to `goal` with the [resources](crate::resource) that the way needs, and asks for them.
    ///
    /// Call this while the robot stands, after [`moved`](Self::moved): before each drive to a stop, charger or refuge,
    /// and with `None` when the robot becomes idle, so that it makes room. Repeat it until the answer is
    /// [`Move::Direct`]. That is the only answer at a site without resources.
    ///
    /// [`Event::Parameters`](crate::Event::Parameters) may bring other resources. If it does, stop the robot and ask again.
    pub fn next_move(&mut self, now: Time, goal: Option<Place>, travel: &mut dyn Travel) -> Move {
        if self.config().resources.is_empty() {
            return Move::Direct;
        }
        if !self.takes_part() {
            return Move::Wait;
        }
        self.with(now, travel, |parts, cx| parts.next_move(goal, cx))
    }

    /// Returns whether the last [`next_move`](Self::next_move) was [`Move::Wait`] because the map has no path from the
    /// robot's pose to its goal. Without a path the node cannot tell which resources the robot would cross.
    pub const fn lacks_path(&self) -> bool {
        self.extensions.resources.reporter.lacks_path
    }

    /// The drive out of a resource has failed. The robot lets go of what it does not stand in.
    pub(crate) fn cannot_leave(&mut self, now: Time, travel: &mut dyn Travel) {
        self.with(now, travel, |parts, cx| parts.cannot_leave(cx));
    }

    /// Tells whether the body may be driving on by itself.
    pub(crate) const fn set_drives_on(&mut self, drives_on: bool) {
        self.extensions.resources.reporter.drives_on = drives_on;
    }

    /// Returns the slots that this node holds for `purpose` at `now`, with the epoch to show to doors and lifts. The
    /// answer is also right after the process was asleep.
    pub fn resource_permit(&self, purpose: &Purpose, now: Time) -> Option<&Grant> {
        self.extensions.resources.requests.get(purpose)?.permit(now)
    }

    /// When the leases for the robot's way and for its charger end.
    pub(in crate::node) fn resource_lease_ends(&self) -> impl Iterator<Item = Time> {
        let end = |purpose| self.extensions.resources.requests.get(&purpose)?.lease_end();
        [Purpose::Way, Purpose::Charging].map(end).into_iter().flatten()
    }

    /// Returns whether [`permit`](Self::permit) refuses `task` only for lack of a resource. Either the lease for the robot's
    /// way has ended, or the robot is in a resource of its next stop without holding it.
    pub fn lacks_resource(&self, task: TaskId, now: Time) -> bool {
        let Some(robot) = self
            .robot
            .as_ref()
            .filter(|_| !self.config().resources.is_empty())
        else {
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
    pub(in crate::node) fn missing_at_stop(
        &self,
        task: TaskId,
        now: Time,
    ) -> impl Iterator<Item = &resource::Resource> {
        let stop = self.robot.as_ref().and_then(|robot| robot.next_stop(task));
        let held = [Purpose::Way, Purpose::Charging].map(|purpose| self.resource_permit(&purpose, now));
        self.config().resources.iter().filter(move |resource| {
            let is_held = held
                .iter()
                .flatten()
                .any(|grant| grant.slot(&resource.name).is_some());
            stop.is_some_and(|at| resource.covers(at)) && !is_held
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
        if resource::find(&self.config().resources, resource).is_none() {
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

    /// Frees the resources that a lost `robot` stands in or may stand in, or only `resource`. Returns their names.
    ///
    /// **Call this only when a person has seen that the robot is not there.** The next robot drives in as soon as the
    /// lease has ended. Any witness takes this command, and tells the others. If the robot later reports that it is
    /// inside, it holds the resource again.
    ///
    /// # Errors
    /// If this node is no witness, the site has no such resource, or the robot is heard.
    pub fn free_resources(
        &mut self,
        now: Time,
        robot: RobotId,
        resource: Option<&str>,
        travel: &mut dyn Travel,
    ) -> Result<Vec<String>, FreeError> {
        self.note(|| Input::Free(now, robot, resource));
        let coordinator = self.coordinator.as_ref().filter(|_| self.is_admitted());
        let member = coordinator.ok_or(FreeError::NotAWitness)?.member(robot);
        if let Some(name) = resource.filter(|name| resource::find(&self.config().resources, name).is_none()) {
            return Err(FreeError::Unknown(name.to_string()));
        }
        if member.is_some_and(|member| member.is_responsive(now, &self.config))
            || self.is_heard_elsewhere(robot)
        {
            return Err(FreeError::Heard);
        }
        Ok(self.with(now, travel, |parts, cx| {
            let is_meant = |name: &str| resource.is_none_or(|meant| meant == name);
            let occupants = &mut parts.extensions.resources.witness.occupants;
            occupants.free(robot.node(), is_meant, parts.id, cx)
        }))
    }

    /// Returns who holds each resource and who waits for it. Only a witness knows of any.
    pub fn resource_usage(&self, now: Time) -> impl Iterator<Item = Usage<'_>> {
        self.config()
            .resources
            .iter()
            .map(move |resource| self.usage_of(resource, now))
    }

    pub(in crate::node) fn usage_of<'a>(&self, resource: &'a resource::Resource, now: Time) -> Usage<'a> {
        self.extensions
            .resources
            .witness
            .usage(resource, now, self.config())
    }
}

/// Resources.
impl Turn<'_> {
    /// Returns how the robot gets to `goal`: see [`Node::next_move`].
    pub fn next_move(&mut self, goal: Option<Place>) -> Move {
        self.node.next_move(self.now, goal, self.travel)
    }

    /// Frees resources of a lost robot.
    ///
    /// # Errors
    /// As [`Node::free_resources`].
    pub fn free_resources(
        &mut self,
        robot: RobotId,
        resource: Option<&str>,
    ) -> Result<Vec<String>, FreeError> {
        self.node.free_resources(self.now, robot, resource, self.travel)
    }

    /// Holds a resource for a robot that the fleet can only watch.
    ///
    /// # Errors
    /// As [`Node::hold_for`].
    pub fn hold_for(&mut self, robot: &str, resource: &str, span: Duration) -> Result<(), Invalid> {
        self.node.hold_for(self.now, robot, resource, span, self.travel)
    }
}
