//! What the simulator's checkers ask of a node, beyond the public calls.

use crate::edition::Edition;
use crate::identity::Tag;
use crate::ids::TaskId;
use crate::node::Node;
use crate::standing::Urgency;

impl Node {
    /// Whether this process takes part as a witness that knows all of that. The journal of a [copy](Self::copied)
    /// does not count.
    pub(crate) fn has_memory(&self) -> bool {
        self.takes_part() && self.coordinator.is_some() && !self.is_copy() && !self.lacks_memory()
    }

    /// Lets a witness store the robots although it does not ask to join.
    pub(crate) const fn keep_roster(&mut self) {
        self.parts.roster.is_wanted = true;
    }

    /// The tag of the fleet that this node belongs to.
    pub(crate) fn fleet_tag(&self) -> Option<Tag> {
        self.parts.lineage.tag()
    }

    /// Whether this witness works although no node has said that its name is free.
    pub(crate) fn works_unanswered(&self) -> bool {
        self.takes_part() && !self.me.gate.is_unsure() && !self.me.gate.is_answered()
    }

    /// Whether this node would tell the process of `other` that another one has worked under its name since: it knows
    /// that one, or a later restart count.
    pub(crate) fn knows_another(&self, other: &Node) -> bool {
        let known = self.me.register().process_of(other.me.id);
        known.is_some_and(|(process, boot)| Some(process) != other.me.gate.process() || boot > other.me.boot)
    }

    /// The urgency that `task` has in the plan of the robot.
    pub(crate) fn planned_urgency(&self, task: TaskId) -> Option<Urgency> {
        self.robot.as_ref()?.urgency_of(task)
    }

    /// Whether the robot waits for a charger, drives to one, or charges.
    pub(crate) fn is_charging(&self) -> bool {
        self.robot.as_ref().is_some_and(|robot| robot.is_charging())
    }

    /// The same, or it pauses before its next try.
    pub(crate) fn seeks_charge(&self) -> bool {
        self.is_charging()
            || self
                .robot
                .as_ref()
                .is_some_and(|robot| robot.will_retry_charging())
    }

    /// How often the moves that this witness planned have waited for each other in a circle.
    pub(crate) fn circles(&self) -> u64 {
        self.parts.movement.leader().map_or(0, |leader| leader.circles())
    }

    /// Whether `edition` gives this node a seat in which it cannot have voted.
    pub(crate) fn is_new_successor(&self, edition: &Edition) -> bool {
        self.parts.rotation.is_new_successor(edition, &self.me)
    }
}
