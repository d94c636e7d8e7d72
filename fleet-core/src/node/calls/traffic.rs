//! The calls by which an application sets up [traffic control](crate::movement), and looks at the floor.

use alloc::boxed::Box;

use crate::invalid::{Invalid, Problem};
use crate::movement::{FloorView, Leader, Rules};
use crate::node::Node;
use crate::node::replay::recording::Input;
use crate::place::Point;
use crate::time::Time;

/// # Traffic control
impl Node {
    /// Makes this witness control the [traffic](crate::movement) of its fleet. Call this on each witness, after
    /// [`joining`](Self::joining) and before its first step. It takes as long as up to 1,000 searches of the roadmap.
    /// After [`manage_witnesses`](Self::manage_witnesses), call it on each robot that may become a witness too.
    ///
    /// Robots learn of traffic control from the witnesses. A witness whose roadmap or tolerance differs from most others, or
    /// that has none, is [kept out](Self::kept_out). After a change of those, robots keep what they were granted.
    ///
    /// `SiteMap::roadmap` of the crate `fleet-maps` derives a roadmap from a map. Pass `SiteMap::walls` to
    /// `Rules::with_walls`, so that robots can leave the lanes and have different sizes. `Settings::traffic_rules` of
    /// the crate `fleet-site` makes the rules from a settings file. `Node::floor` shows the grants, and
    /// `Turn::order_floor` takes the commands of people.
    ///
    /// # Example
    /// ```no_run
    /// use fleet_core::movement::{Roadmap, Rules};
    /// use fleet_core::{Invalid, Node};
    ///
    /// fn control(witness: &mut Node, roadmap: Roadmap) -> Result<(), Invalid> {
    ///     // The radius of the roadmap includes the tolerance of 0.1 m.
    ///     witness.control_movement(Rules::new(roadmap, 0.1)?.with_robots(20))
    /// }
    /// ```
    ///
    /// # Errors
    /// If this node is no witness, or the [resources](crate::resource) cover too many lanes.
    pub fn control_movement(&mut self, rules: Rules) -> Result<(), Invalid> {
        let may_change = self.parts.rotation.rules().is_some();
        if self.coordinator.is_none() && !may_change {
            return Err(Invalid::new("witnesses", Problem::Other("must name this node")));
        }
        let leader = Box::new(Leader::new(rules.clone(), &self.config().resources)?);
        self.me.gate.agreed_mut().set_traffic(&rules.summary());
        self.note(|| Input::Movement);
        let (is_witness, changes) = (self.coordinator.is_some(), self.resource_changes());
        self.parts
            .movement
            .control(leader, is_witness, may_change, changes);
        self.expect_movement_control();
        Ok(())
    }

    /// Gives traffic control `stations` and `parking` places beside those of its rules, in place of those of the last call.
    /// Call this on each witness, at any time. A place without a [vertex](Rules::vertex_for) has no effect.
    pub fn set_floor_places(&mut self, stations: &[Point], parking: &[Point]) {
        let places = [stations.to_vec(), parking.to_vec()];
        if self.parts.movement.leader().is_some() {
            self.note(|| Input::Places(places.clone()));
        }
        self.parts.movement.set_places(&places);
    }

    /// Tells a robot that its fleet has [traffic control](crate::movement), so that it drives only on granted floor.
    ///
    /// Without this call, the robot learns that from the first witness that it hears. If it starts while it hears none,
    /// it could drive to a charger before.
    pub const fn expect_movement_control(&mut self) {
        self.parts.movement.expect_control(self.robot.is_some());
    }

    /// Returns who holds which floor, and who waits. `None` if this node does not
    /// [control the traffic](Self::control_movement). Ask the witness that leads, which knows most.
    pub fn floor(&self, now: Time) -> Option<FloorView> {
        self.parts.movement.view(&self.store, now, self.config())
    }
}
