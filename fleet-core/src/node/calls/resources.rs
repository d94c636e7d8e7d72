//! The calls by which an application asks for [resources](crate::resource).

use alloc::string::ToString;
use core::time::Duration;

use crate::ids::TaskId;
use crate::invalid::{Invalid, Problem};
use crate::node::Node;
use crate::node::replay::recording::Input;
use crate::node::turn::Turn;
use crate::place::Place;
use crate::resource::{self, Grant, Move, Purpose, Usage};
use crate::time::Time;
use crate::travel::Travel;

/// # Doors, lifts and chargers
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
        self.with(now, travel, |node, cx| node.resources().next_move(goal, cx))
    }

    /// Returns whether the last [`next_move`](Self::next_move) was [`Move::Wait`] because the map has no path from the
    /// robot's pose to its goal. Without a path the node cannot tell which resources the robot would cross.
    pub const fn lacks_path(&self) -> bool {
        self.parts.resources.lacks_path()
    }

    /// Returns the slots that this node holds for `purpose` at `now`, with the epoch to show to doors and lifts. The
    /// answer is also right after the process was asleep.
    pub fn resource_permit(&self, purpose: &Purpose, now: Time) -> Option<&Grant> {
        self.parts.resources.permit(purpose, now)
    }

    /// Returns whether [`permit`](Self::permit) refuses `task` only for lack of a resource. Either the lease for the robot's
    /// way has ended, or the robot is in a resource of its next stop without holding it.
    pub fn lacks_resource(&self, task: TaskId, now: Time) -> bool {
        let Some(robot) = &self.robot else { return false };
        let is_around = |resource: &resource::Resource| resource.covers(robot.state().pose().place);
        !self.config().resources.is_empty()
            && robot.permit(task, now).is_some()
            && (self.parts.resources.has_lost_way(now) || self.missing_at_stop(task, now).any(is_around))
    }

    /// The resources of the next stop of `task` that the robot does not hold.
    pub(crate) fn missing_at_stop(
        &self,
        task: TaskId,
        now: Time,
    ) -> impl Iterator<Item = &resource::Resource> {
        let stop = self.next_stop(task);
        self.config().resources.iter().filter(move |resource| {
            stop.is_some_and(|at| resource.covers(at)) && !self.parts.resources.holds(&resource.name, now)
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
        self.parts.resources.hold_for(robot, resource, span, now)?;
        if self.takes_part() {
            self.step(now, travel);
        }
        Ok(())
    }

    /// Returns who holds each resource and who waits for it. Only a witness knows of any.
    pub fn resource_usage(&self, now: Time) -> impl Iterator<Item = Usage<'_>> {
        let (config, resources) = (self.config(), &self.parts.resources);
        config
            .resources
            .iter()
            .map(move |it| resources.usage(it, now, config))
    }
}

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
