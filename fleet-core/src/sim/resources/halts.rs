//! People halt robots in a storm with resources, wherever these are, and let them go on before the calm.

use std::time::Duration;

use crate::ids::RobotId;
use crate::membership::HaltState;
use crate::sim::Storm;
use crate::sim::draw::Random;
use crate::sim::happening::Observer;
use crate::sim::storm::LAST;
use crate::sim::world::{Sim, SimEvent};

/// Keeps these draws apart from those of the storm itself.
const STREAM: u64 = 0x6861_6c74_6564_2121;
/// After this time people look whether a robot has gone on.
const PATIENCE: Duration = Duration::from_secs(2);

impl Sim {
    pub(in crate::sim) fn plan_halts(&mut self, storm: &Storm) {
        let mut random = Random::new(storm.seed ^ STREAM);
        for robot in storm.robots.iter().filter(|_| !storm.config.resources.is_empty()) {
            if random.chance(0.15) {
                let at = random.moment(2.0, LAST);
                self.agenda.enter(at, SimEvent::Halt(robot.id(), true));
                self.agenda
                    .enter(at + random.span(1.0, 25.0), SimEvent::Halt(robot.id(), false));
            }
        }
    }

    pub(in crate::sim) fn halt(&mut self, robot: RobotId, halt: bool, observer: &mut dyn Observer) {
        let is_halted = self.nodes().any(|node| {
            (node.id() == robot.node() && node.is_halted()) || node.halt_of(robot) != HaltState::Free
        });
        if halt || is_halted {
            self.at_leaders(observer, |turn| turn.halt(robot, halt));
        }
        // A witness that is down may bring the halt back.
        if !halt {
            self.agenda
                .enter(self.now + PATIENCE, SimEvent::Halt(robot, false));
        }
    }
}
