//! What the queues know of one robot.

use crate::ids::RobotId;
use crate::movement::planner::{Aim, Mover};

/// A robot's way to one goal.
#[derive(Clone, Default, Debug)]
pub(super) struct Trip {
    pub(super) goal: Option<u32>,
    /// The next lift on the way, and whether the robot goes there although the planner would take another.
    pub(super) lift: Option<u32>,
    pub(super) is_sent_to_lift: bool,
    /// Its place in the queue: the lower, the sooner.
    pub(super) ticket: Option<i128>,
    pub(super) is_admitted: bool,
    /// How often it was too far away when its turn came.
    pub(super) overtaken: u32,
    /// The steps for which it has been admitted, or has been the next and has waited for robots that move.
    pub(super) held: u32,
    /// The vertex before the gate that it drives towards while it waits, and whether it is near enough.
    pub(super) front: Option<u32>,
    pub(super) has_stopped: bool,
    /// The vertex at which it gets out of the way.
    pub(super) siding: Option<u32>,
    /// That vertex, if it is on open floor, and the robot has kept out of the way since it was there.
    pub(super) reached: Option<u32>,
    /// The steps for which it has been on its way there, if it waits for nothing.
    pub(super) leaving: u32,
    /// The gate, and the lanes that it keeps from its entrance until it is admitted.
    pub(super) gap: Option<(u32, u32)>,
    /// The fewest robots that it has had before it, and its least distance from the gate.
    pub(super) best: Option<(u32, u32)>,
    /// Its least distance from the gate while it was admitted.
    nearest: Option<u32>,
    /// The last robot that it has seen work in the gate.
    pub(super) behind: Option<RobotId>,
    /// Whether the planner has got another aim than the robot's own.
    pub(super) is_diverted: bool,
    /// Whether the planner has found that it cannot get there now. It then keeps nobody waiting.
    pub(super) is_hindered: bool,
}

impl Trip {
    /// The next trip. A robot that is on its way out of a gate still leaves that first.
    pub(super) fn with_goal(&self, goal: Option<u32>) -> Self {
        Trip {
            goal,
            siding: self.siding,
            leaving: self.leaving,
            ..Trip::default()
        }
    }

    /// Notes that the robot is admitted, and this many lanes `away` from the gate. Returns whether that is nearer than ever.
    pub(super) fn comes_nearer(&mut self, away: u32) -> bool {
        let before = self.nearest.unwrap_or(away);
        self.nearest = Some(before.min(away));
        away < before
    }

    /// The same trip before a new gate.
    pub(super) fn with_lift(&self, lift: Option<u32>) -> Self {
        Trip {
            goal: self.goal,
            lift,
            ..Trip::default()
        }
    }
}

/// A robot in one step.
pub(in crate::movement::leader) struct Visitor {
    pub(in crate::movement::leader) robot: RobotId,
    /// Whether its goal is its own, and no parking place.
    pub(in crate::movement::leader) has_goal: bool,
    /// The lift of a ride that it has yet to make, although the planner sees it further on.
    pub(in crate::movement::leader) rides: Option<u32>,
}

/// Whether the robot is on its way to a goal.
pub(super) fn travels(mover: &Mover) -> bool {
    matches!(mover.aim, Aim::Goal(goal) if goal != mover.vertex)
}
