//! The promise B2: never more bodies in a resource than its capacity. This reads the bodies, and no lease or record.

use std::time::Duration;

use crate::ids::NodeId;
use crate::place::Place;
use crate::resource::{Kind, Resource};
use crate::sim::{Doing, Sim};
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

/// No robot of a storm gets through a resource between two looks, except by a corner.
const LOOK: Duration = Duration::from_millis(100);

#[derive(Default)]
pub(super) struct Bodies {
    /// Each resource and body that is in it, and whether the fleet can know of that body.
    inside: SortedMap<(usize, usize), bool>,
    /// Each robot that stands on a charger, and the name of that charger.
    docked: SortedSet<(NodeId, String)>,
    /// `None` before the first look.
    next_look: Option<Time>,
}

impl Bodies {
    /// The only witness has lost its memory, which breaks A5.
    pub(super) fn forget(&mut self) {
        self.next_look = None;
        self.inside.clear();
    }

    /// Robots are switched on anywhere, and may not be heard. Such a robot counts when the faults have `settled`.
    pub(super) fn look(&mut self, sim: &Sim, settled: Time) -> Result<(), String> {
        let (now, is_first) = (sim.now(), self.next_look.is_none());
        // Two bodies of one name report against each other.
        if self.next_look.is_some_and(|next| now < next) || sim.slots.iter().any(|place| place.number > 0) {
            return Ok(());
        }
        self.next_look = Some(now + LOOK);
        let mut entered = Vec::new();
        self.docked.clear();
        for (slot, place) in sim.slots.iter().enumerate() {
            let Some(body) = &place.body else { continue };
            let (at, doing) = (body.place_at(now), body.doing());
            for (k, resource) in sim.config.resources.iter().enumerate() {
                if resource.kind == Kind::Charger && !body.is_driving() && resource.covers(at) {
                    self.docked.insert((place.node.id(), resource.name.clone()));
                }
                let known = self.inside.remove(&(k, slot));
                let uses_stop = known.is_some() || matches!(doing, Doing::Working(_) | Doing::Charging);
                if is_in(resource, at, uses_stop) {
                    entered.extend((known.is_none() && !is_first).then_some((k, place.node.id())));
                    let is_known = known.unwrap_or(!is_first) || (now >= settled && place.up);
                    self.inside.insert((k, slot), is_known);
                }
            }
        }
        for (k, robot) in entered {
            let there = self
                .inside
                .range((k, 0)..(k + 1, 0))
                .filter(|(_, is_known)| **is_known);
            let there: Vec<_> = there.map(|((_, slot), _)| sim.slots[*slot].node.id()).collect();
            let Resource { name, capacity, .. } = &sim.config.resources[k];
            if there.len() > *capacity as usize {
                return Err(format!(
                    "{robot:?} enters {name}, which has room for {capacity}: {there:?} are in it"
                ));
            }
        }
        Ok(())
    }

    pub(super) fn stands_on(&self, robot: NodeId, charger: &str) -> bool {
        self.docked.contains(&(robot, charger.to_owned()))
    }

    /// Whether a robot that is down is in a resource.
    pub(super) fn has_wreck(&self, sim: &Sim) -> bool {
        self.inside.keys().any(|(_, slot)| !sim.slots[*slot].up)
    }
}

/// Robots may drive over the stop of a bay, dock or charger. Only one that `uses_stop` is in the resource there.
fn is_in(resource: &Resource, at: Place, uses_stop: bool) -> bool {
    let is_in_region = |point| resource.regions.iter().any(|region| region.contains(point));
    match uses_stop || matches!(resource.kind, Kind::Door | Kind::Lift | Kind::Zone) {
        true => resource.covers(at),
        false => at.point().is_some_and(is_in_region),
    }
}
