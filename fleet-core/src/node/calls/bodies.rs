//! The calls by which a fleet knows what its robots move.

use crate::ids::RobotId;
use crate::node::Node;
use crate::node::admission::bodies::StatedBody;
use crate::node::replay::recording::Input;
use crate::output::Outside;
use crate::time::Time;

/// # Real and simulated bodies
impl Node {
    /// Tells a robot's node what it moves. Call this after [`joining`](Self::joining) or [`newcomer`](Self::newcomer), and
    /// before the node meets another one.
    ///
    /// A simulated body reports work that never happened. So a robot with an [unnamed](StatedBody::Unnamed) body is
    /// [kept out](Outside::UnnamedBody) of a fleet that has a real one. A robot that states nothing fits every fleet.
    pub fn state_body(&mut self, body: StatedBody) {
        self.me.gate.bodies.state(self.me.id, body);
    }

    /// Returns what `robot` has [stated](Self::state_body) about its body. Only witnesses hear that from all robots.
    pub fn stated_body(&self, robot: RobotId) -> Option<StatedBody> {
        match robot.node() == self.me.id {
            true => self.me.gate.bodies.own().cloned(),
            false => StatedBody::among(self.me.gate.settings_of(robot.node())),
        }
    }

    /// Returns whether this witness knows that its fleet has a real body. The journal does not keep this: call
    /// [`expect_real_bodies`](Self::expect_real_bodies) at the next start.
    pub const fn has_real_bodies(&self) -> bool {
        self.me.gate.bodies.has_real()
    }

    /// Tells a witness that its fleet has real bodies, before it has heard one. Call this after [`joining`](Self::joining).
    pub fn expect_real_bodies(&mut self) {
        self.note(|| Input::ExpectRealBodies);
        self.me.gate.bodies.expect_real();
    }

    /// Tells a witness that its site has a map, and that nobody has said whether to
    /// [control the traffic](Self::control_movement) on it. Call this after [`joining`](Self::joining).
    ///
    /// Once the witness has heard two robots with real bodies, it [keeps out](Outside::TrafficUndecided) all such robots.
    pub fn require_traffic_choice(&mut self) {
        self.note(|| Input::RequireTrafficChoice);
        self.me.gate.bodies.require_traffic_choice();
    }

    /// Returns the robots that are asking to join, and that this witness keeps out because of their bodies.
    pub fn bodies_kept_out(&self, now: Time) -> impl Iterator<Item = (RobotId, Outside)> + '_ {
        let refused = self.me.gate.bodies.refused(now);
        refused.map(|(node, why)| (node.robot(), why.clone()))
    }
}
