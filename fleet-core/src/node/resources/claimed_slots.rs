//! The slots that a robot has claimed since it was last outside of each resource.
//!
//! A witness that has missed the report from outside keeps the slot of an earlier visit beside the new one. One robot
//! would then take the room of two. So that witness asks, and the answer tells it what the lost report would have told.

use alloc::string::String;

use crate::resource::{Resource, Slot};
use crate::sorted::SortedMap;

/// One bit for each slot. A resource is missing until the robot has been outside: it may have restarted in there.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct ClaimedSlots(SortedMap<String, u64>);

impl ClaimedSlots {
    pub(super) fn add(&mut self, slot: &Slot) {
        if let Some(bits) = self.0.get_mut(&slot.resource) {
            *bits |= slot.bit();
        }
    }

    /// Forgets the slots of all `resources` but those that the body stands in or may enter, which `near` names.
    pub(super) fn keep_only(&mut self, near: &SortedMap<String, bool>, resources: &[Resource]) {
        let is_left = |it: &&Resource| it.capacity > 1 && !near.contains_key(&it.name);
        for resource in resources.iter().filter(is_left) {
            if self.0.get(&resource.name) != Some(&0) {
                self.0.insert(resource.name.clone(), 0);
            }
        }
    }

    pub(super) fn by_resource(&self) -> SortedMap<String, u64> {
        let claimed = self.0.iter().filter(|(_, bits)| **bits != 0);
        claimed.map(|(name, bits)| (name.clone(), *bits)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resource::Kind;

    #[test]
    fn a_robot_knows_its_slots_only_from_the_time_that_it_was_outside() {
        let mut zone = Resource::new("zone", Kind::Zone);
        zone.capacity = 3;
        let (resources, outside) = ([zone], SortedMap::new());
        let inside = [("zone".into(), true)].into_iter().collect();
        let slot = |number| Slot {
            resource: "zone".into(),
            number,
        };
        let mut claimed = ClaimedSlots::default();
        let mut after = |near, number| {
            claimed.keep_only(near, &resources);
            claimed.add(&slot(number));
            claimed.by_resource().get("zone").copied()
        };
        assert_eq!(after(&inside, 0), None, "it has started inside");
        assert_eq!(after(&outside, 1), Some(0b010));
        assert_eq!(after(&inside, 2), Some(0b110));
        assert_eq!(after(&outside, 0), Some(0b001));
    }
}
