//! Which tasks lie behind a resource that a robot may not use.

use crate::ids::RobotId;
use crate::node::Node;
use crate::resource;
use crate::sim::Sim;
use crate::task::Task;
use crate::travel::Euclidean;

impl Sim {
    /// Whether the straight ways from `robot` through the stops of `task` cross a resource that does not admit it.
    pub(in crate::sim) fn is_way_closed(&self, robot: RobotId, task: &Task) -> bool {
        let mut bodies = self.nodes().filter_map(Node::body);
        bodies.find(|body| body.id() == robot).is_some_and(|body| {
            let stops = task.stops().iter().map(|stop| stop.place);
            resource::is_barred(&self.config.resources, body, stops, &mut Euclidean)
        })
    }
}
