//! A person takes broken robots out of the resources, and frees these.

use crate::resource::Ways;
use crate::sim::happening::Observer;
use crate::sim::world::Sim;

impl Sim {
    /// Looks after the robots that are down, and were so at the last visit too.
    pub(in crate::sim) fn rescue_robots(&mut self, observer: &mut dyn Observer) {
        if self.config.resources.is_empty() {
            return;
        }
        for slot in self.robots.clone() {
            let place = &mut self.slots[slot];
            let was_down = std::mem::replace(&mut place.seen_down, !place.up);
            // Under traffic control the floor beside a resource may be another robot's, so the body goes off the floor.
            let is_controlled = place.program.rules.is_some();
            let is_out = |sim: &mut Sim, observer: &mut dyn Observer| match is_controlled {
                true => sim.floor.is_removed(slot),
                false => sim.carry_out(slot, observer),
            };
            if was_down && !place.up && is_out(self, observer) {
                // A witness that refuses is asked again at the next visit.
                let robot = self.slots[slot].node.id().robot();
                self.at_leaders(observer, |turn| turn.free_resources(robot, None));
            }
        }
    }

    /// Returns whether the body is outside now.
    fn carry_out(&mut self, slot: usize, observer: &mut dyn Observer) -> bool {
        let (resources, Some(body)) = (&self.config.resources, &mut self.slots[slot].body) else {
            return false;
        };
        let here = body.pose().place;
        if here.point().is_none() || !resources.iter().any(|resource| resource.covers(here)) {
            return true;
        }
        let Some(outside) = Ways::new(resources, &[], None, &mut *self.travel).way_out(here, None) else {
            return false;
        };
        body.carry_to(outside);
        self.show(slot, observer);
        true
    }
}
