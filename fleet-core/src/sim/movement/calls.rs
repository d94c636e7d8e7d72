//! Sets up traffic control in a simulation, and plays the person who looks after the floor.

use std::time::Duration;

use super::overlaps::{Counter, Overlaps};
use crate::ids::RobotId;
use crate::movement::{FloorOrder, FloorView, Rules};
use crate::node::Node;
use crate::random::Random;
use crate::sim::happening::Observer;
use crate::sim::setup::SetupError;
use crate::sim::stalls::Stalls;
use crate::sim::world::{Sim, SimEvent};
use crate::time::Time;

/// How often the person looks at the floor.
const LOOK: Duration = Duration::from_secs(1);

impl Sim {
    /// Gives the fleet [traffic control](crate::movement), for the number of its robots, and
    /// [counts overlaps](Self::overlaps). Call this before the first step.
    ///
    /// # Errors
    /// As [`Node::control_movement`].
    pub fn with_movement(mut self, rules: Rules) -> Result<Self, SetupError> {
        let rules = rules.with_robots(self.robots.len());
        for slot in &mut self.slots {
            slot.program.rules = Some(rules.clone());
            slot.program.set_up(&mut slot.node)?;
            slot.body.iter_mut().for_each(|body| body.put_under_control());
        }
        self.count_overlaps(rules.body_radius());
        for slot in self.robots.clone() {
            self.plan_milestone(slot);
        }
        Ok(self)
    }

    /// Takes all bodies for discs of `radius` metres, and counts their [overlaps](Self::overlaps) from now on.
    pub fn count_overlaps(&mut self, radius: f64) {
        let robots = self
            .robots
            .iter()
            .map(|slot| (*slot, self.slots[*slot].node.id().robot()));
        self.floor.counter = Some(Counter::new(radius, robots.collect()));
        for (slot, place) in self.slots.iter().enumerate() {
            place
                .body
                .iter()
                .for_each(|body| self.floor.see(slot, self.now, body));
        }
    }

    /// Returns how often two bodies have overlapped until now. `None` if the simulation does not
    /// [count](Self::count_overlaps) that.
    pub fn overlaps(&self) -> Option<Overlaps> {
        Some(self.floor.counter.as_ref()?.until(self.now))
    }

    /// Lets a person take each robot off the floor that is down for good, `after` it went down, and
    /// [tell the fleet](FloorOrder::Remove). The person also [starts](FloorOrder::Start) a table that waits for such a
    /// robot, or follows a lost one.
    pub fn remove_broken_after(&mut self, after: Duration) {
        self.agenda.enter(self.now, SimEvent::ClearFloor(after));
    }

    /// Under traffic control, lets each body stand for a time from `least` to `most` before this `share` of the lines
    /// that it follows. Bodies with a [model](Self::set_bodies) do not: let [people](Self::add_blocker) delay them.
    pub fn delay_steps(&mut self, share: f64, least: Duration, most: Duration) {
        for slot in &mut self.slots {
            let random = Random::new(self.floor.seed ^ slot.node.id().scrambled());
            if let Some(body) = &mut slot.body {
                body.stalls = Some(Stalls {
                    share,
                    least,
                    most,
                    random,
                });
            }
        }
    }

    /// Returns the floor as the leader sees it. `None` without traffic control, and while no witness leads.
    pub fn floor(&self) -> Option<FloorView> {
        let (node, now) = self.leader()?;
        node.floor(now)
    }

    /// The first witness that leads, and the time of its clock.
    pub(super) fn leader(&self) -> Option<(&Node, Time)> {
        let mut slots = self.witnesses.iter().map(|slot| &self.slots[*slot]);
        let leader = slots.find(|slot| slot.up && slot.leads(self.now))?;
        Some((&leader.node, leader.clock.show(self.now)))
    }

    pub(in crate::sim) fn clear_floor(&mut self, after: Duration, observer: &mut dyn Observer) {
        self.agenda.enter(self.now + LOOK, SimEvent::ClearFloor(after));
        let floor = &mut self.floor;
        for (slot, since) in &floor.lost {
            if self.slots[*slot].body.is_some() && *since + after <= self.now && floor.removed.insert(*slot) {
                floor
                    .counter
                    .iter_mut()
                    .for_each(|counter| counter.end(*slot, self.now));
            }
        }
        let Some(view) = self.floor() else {
            return;
        };
        let holds = |robot: RobotId| view.holders.iter().any(|holder| holder.robot == robot);
        let (mut orders, mut have_all_reported) = (Vec::new(), true);
        for slot in &self.robots {
            let robot = self.slots[*slot].node.id().robot();
            match (self.floor.removed.contains(slot), holds(robot)) {
                (true, true) => orders.push(FloorOrder::Remove(robot)),
                (false, false) => have_all_reported = false,
                _ => {}
            }
        }
        orders.extend((have_all_reported && !view.is_started).then_some(FloorOrder::Start));
        for order in &orders {
            self.order_floor(order, observer);
        }
    }

    /// A person gives each witness that has run flat a full battery, and starts it. The floor needs a majority.
    pub(super) fn revive_witnesses(&mut self, observer: &mut dyn Observer) {
        for k in 0..self.witnesses.len() {
            let slot = self.witnesses[k];
            if let Some(body) = self.slots[slot].body.as_mut().filter(|body| body.is_empty()) {
                body.swap_battery();
                self.floor.lost.remove(&slot);
                self.restart(slot, true, observer);
            }
        }
    }

    /// Gives an order about the floor to all witnesses, once. Returns whether one has taken it.
    pub fn order_floor(&mut self, order: &FloorOrder, observer: &mut dyn Observer) -> bool {
        let mut is_taken = false;
        for witness in self.witnesses.clone() {
            let taken = self.turn(witness, observer, |turn| turn.order_floor(order.clone()).is_ok());
            is_taken |= taken == Some(true);
        }
        is_taken
    }
}
