//! Robots of other fleets in a storm: the leading witness holds resources for them.

use std::time::Duration;

use super::draw::is_crowded;
use crate::sim::Storm;
use crate::sim::draw::Random;
use crate::sim::happening::Observer;
use crate::sim::world::{Sim, SimEvent};

/// Keeps these draws apart from those of the storm itself.
const STREAM: u64 = 0x7761_7463_6865_6421;
/// No watched robot waits and holds for longer without a break.
pub(super) const LONGEST_VISIT: Duration = Duration::from_secs(120);

/// One call of [`hold_for`](crate::Node::hold_for).
#[derive(Debug)]
pub(in crate::sim) struct Sighting {
    robot: String,
    resource: String,
    span: Duration,
}

impl Sim {
    /// Plans the visits of watched robots, if `storm` is crowded.
    pub(in crate::sim) fn plan_watched(&mut self, storm: &Storm) {
        let resources = &storm.config.resources;
        if resources.is_empty() || !is_crowded(storm.seed) {
            return;
        }
        let mut random = Random::new(storm.seed ^ STREAM);
        for visit in 0..1 + random.below(6) {
            let resource = &resources[random.below(resources.len() as u32) as usize].name;
            let mut at = random.moment(0.0, 250.0);
            // A later call extends the hold, shortens it or releases it, perhaps at another leader.
            for _ in 0..1 + random.below(3) {
                let sighting = Sighting {
                    robot: format!("visitor-{visit}"),
                    resource: resource.clone(),
                    span: random.span(0.0, LONGEST_VISIT.as_secs_f64() / 2.0),
                };
                self.agenda.enter(at, SimEvent::Watched(sighting));
                at = at + random.span(1.0, LONGEST_VISIT.as_secs_f64() / 5.0);
            }
        }
    }

    pub(in crate::sim) fn hold_for(&mut self, sighting: &Sighting, observer: &mut dyn Observer) {
        let (robot, resource) = (&sighting.robot, &sighting.resource);
        self.at_leaders(observer, |turn| {
            turn.node
                .hold_for(turn.now, robot, resource, sighting.span, turn.travel)
        });
    }
}
