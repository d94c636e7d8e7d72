//! The slots that the leader can offer in one pass through the queue.

use alloc::vec::Vec;

use super::{Kind, Need, Occupant, Resource, Slot, Stamp};
use crate::ids::NodeId;
use crate::sorted::SortedMap;

pub(super) struct Vacancies<'a>(SortedMap<&'a str, Row<'a>>);

struct Row<'a> {
    resource: &'a Resource,
    /// One bit for each slot that is not leased, offered or reserved.
    open: u64,
    occupants: Vec<Occupant<'a>>,
    /// Whether an earlier request of this pass has found no slot.
    is_awaited: bool,
}

impl<'a> Vacancies<'a> {
    pub(super) fn new(resources: &'a [Resource], occupants: &[Occupant<'a>]) -> Self {
        let row = |resource: &'a Resource| Row {
            resource,
            open: all_slots(resource),
            occupants: Vec::new(),
            is_awaited: false,
        };
        let mut rows: SortedMap<_, _> = resources.iter().map(|it| (it.name.as_str(), row(it))).collect();
        for occupant in occupants {
            if let Some(row) = rows.get_mut(occupant.resource) {
                row.occupants.push(*occupant);
            }
        }
        Vacancies(rows)
    }

    /// Whether `robot` could get a slot. A watched robot is `None`: no body is known to be its own.
    pub(super) fn has(&self, name: &str, robot: Option<NodeId>) -> bool {
        self.0.get(name).is_some_and(|row| row.slot_for(robot).is_some())
    }

    /// Whether `robot`, which asks `since` then, may have left a resource of `need` that an earlier request waits for.
    ///
    /// A robot gets the place that it stands in before all others. So a report that is as new as its request must have it
    /// inside. The record alone does not say that: it outlasts a report with the same stamp as the last grant or report.
    pub(super) fn may_have_left(&self, need: &Need, robot: NodeId, since: Stamp) -> bool {
        let rows = need.names().iter().filter_map(|name| self.0.get(name.as_str()));
        let mut occupants = rows.filter(|row| row.is_awaited).flat_map(|row| &row.occupants);
        occupants.any(|it| it.robot == robot && !it.is_stuck && (it.reported < since || !it.stands))
    }

    pub(super) fn remove(&mut self, slot: &Slot) {
        if let Some(row) = self.0.get_mut(slot.resource.as_str()) {
            row.open &= !slot.bit();
        }
    }

    /// If only a part of `need` is free, that part is taken too. Otherwise small requests could starve a large one.
    ///
    /// But a request that is [blocked](Row::blocks) takes nothing.
    pub(super) fn take(&mut self, need: &Need, robot: Option<NodeId>) -> Option<Vec<Slot>> {
        let mut rows = need.names().iter().filter_map(|name| self.0.get(name.as_str()));
        if matches!(need, Need::All(_)) && rows.any(|row| row.blocks(robot)) {
            return None;
        }
        let mut slots = need.names().iter().filter_map(|name| self.take_one(name, robot));
        match need {
            Need::Any(names) => {
                let slot = slots.next();
                for name in names.iter().filter(|_| slot.is_none()) {
                    self.reserve_left(name, robot);
                }
                slot.map(|slot| alloc::vec![slot])
            }
            Need::All(names) => Some(slots.collect::<Vec<_>>()).filter(|slots| slots.len() == names.len()),
        }
    }

    /// Keeps the slots whose robots have not reported yet that they have left. They would get them back out of turn.
    fn reserve_left(&mut self, name: &str, robot: Option<NodeId>) {
        if let Some(row) = self.0.get_mut(name) {
            let leaving = row.others(robot).filter(|it| !it.is_stuck);
            row.open = leaving.fold(row.open, |open, it| open & !it.slots);
        }
    }

    fn take_one(&mut self, name: &str, robot: Option<NodeId>) -> Option<Slot> {
        let row = self.0.get_mut(name)?;
        let number = row.slot_for(robot);
        row.is_awaited |= number.is_none();
        let slot = Slot {
            number: number?,
            resource: name.into(),
        };
        self.remove(&slot);
        Some(slot)
    }

    /// The slots that stuck bodies keep. One that came without a grant keeps the highest that is left.
    pub(super) fn stuck(&self) -> impl Iterator<Item = Slot> + '_ {
        self.0.values().flat_map(|row| {
            let left = without(row.open, row.occupants.iter().filter(|it| it.is_stuck));
            let numbers = (0..row.resource.capacity).filter(move |number| (left >> number) & 1 == 0);
            numbers.map(|number| Slot {
                resource: row.resource.name.clone(),
                number,
            })
        })
    }
}

impl Row<'_> {
    fn others(&self, robot: Option<NodeId>) -> impl Iterator<Item = &Occupant<'_>> + Clone {
        self.occupants.iter().filter(move |it| Some(it.robot) != robot)
    }

    fn slot_for(&self, robot: Option<NodeId>) -> Option<u32> {
        let own = self.occupants.iter().find(|it| Some(it.robot) == robot);
        let has_room = self.others(robot).count() < self.resource.capacity as usize;
        let kept = without(
            own.map_or(0, |own| own.slots) & all_slots(self.resource),
            self.others(robot).filter(|it| it.slots != 0),
        );
        // A body keeps each slot that it was granted until it is outside. So it waits for its own, whose last lease may
        // still run, and takes no further one.
        if has_room && kept != 0 {
            return Some(kept & self.open)
                .filter(|bits| *bits != 0)
                .map(u64::trailing_zeros);
        }
        let choices = [
            (has_room, without(self.open, self.others(robot))),
            (own.is_some_and(|own| own.may_leave(self.resource)), self.open),
        ];
        let (_, bits) = choices.into_iter().find(|(may, bits)| *may && *bits != 0)?;
        Some(bits.trailing_zeros())
    }

    /// Whether the wait may have no end while the request reserves other resources: stuck bodies fill this one, or it is
    /// a charger, whose holder may need those others on its way.
    fn blocks(&self, robot: Option<NodeId>) -> bool {
        let all = all_slots(self.resource);
        let is_full = || without(all, self.others(robot).filter(|it| it.is_stuck)) == 0;
        (self.resource.kind == Kind::Charger || is_full()) && self.slot_for(robot).is_none()
    }
}

/// One bit for each slot. A body may keep others, from a time when the capacity was higher.
const fn all_slots(resource: &Resource) -> u64 {
    u64::MAX >> (u64::BITS - resource.capacity)
}

/// What is left of `slots` beside these bodies.
fn without<'a, 'b: 'a>(slots: u64, occupants: impl Iterator<Item = &'a Occupant<'b>> + Clone) -> u64 {
    let unmarked = occupants.clone().fold(slots, |left, it| left & !it.slots);
    let without_grant = occupants.filter(|it| it.slots == 0);
    without_grant.fold(unmarked, |left, _| {
        left.checked_ilog2().map_or(0, |top| left ^ (1 << top))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_robot_that_has_just_left_a_charger_does_not_get_it_back_out_of_turn() {
        let (first, leaving) = (NodeId::from_u128(1), NodeId::from_u128(2));
        let resources = [Resource::new("charger", Kind::Charger)];
        let occupant = Occupant {
            robot: leaving,
            resource: "charger",
            slots: 1,
            stands: false,
            reported: Stamp::default(),
            lapsed: None,
            is_stuck: false,
        };
        let need = Need::Any(alloc::vec!["charger".into()]);
        let vacancies = || Vacancies::new(&resources, &[occupant]);
        assert!(vacancies().take(&need, Some(leaving)).is_some(), "nobody waits");
        let mut vacancies = vacancies();
        assert_eq!(vacancies.take(&need, Some(first)), None);
        assert_eq!(vacancies.take(&need, Some(leaving)), None);
    }

    #[test]
    fn a_robot_that_leaves_a_zone_and_asks_in_one_instant_waits_for_its_turn() {
        let (first, leaving) = (NodeId::from_u128(1), NodeId::from_u128(2));
        let resources = [Resource::new("zone", Kind::Zone)];
        let (need, now) = (Need::All(alloc::vec!["zone".into()]), Stamp::default());
        for stands in [false, true] {
            let occupant = Occupant {
                robot: leaving,
                resource: "zone",
                slots: 1,
                stands,
                reported: now,
                lapsed: None,
                is_stuck: false,
            };
            let mut vacancies = Vacancies::new(&resources, &[occupant]);
            assert!(!vacancies.may_have_left(&need, leaving, now), "nobody waits");
            assert_eq!(vacancies.take(&need, Some(first)), None);
            assert_eq!(vacancies.may_have_left(&need, leaving, now), !stands);
        }
    }

    #[test]
    fn a_body_whose_last_lease_still_runs_takes_no_second_slot() {
        let robot = NodeId::from_u128(1);
        let mut zone = Resource::new("zone", Kind::Zone);
        zone.capacity = 2;
        let (resources, need) = ([zone], Need::All(alloc::vec!["zone".into()]));
        let occupant = Occupant {
            robot,
            resource: "zone",
            slots: 0b10,
            stands: true,
            reported: Stamp::default(),
            lapsed: None,
            is_stuck: false,
        };
        let own = Slot {
            resource: "zone".into(),
            number: 1,
        };
        let mut vacancies = Vacancies::new(&resources, &[occupant]);
        assert_eq!(vacancies.take(&need, Some(robot)), Some(alloc::vec![own]));
        assert_eq!(vacancies.take(&need, Some(robot)), None);
        assert!(vacancies.has("zone", Some(NodeId::from_u128(2))));
        let smaller = [Resource::new("zone", Kind::Zone)];
        assert!(Vacancies::new(&smaller, &[occupant]).has("zone", Some(robot)));
    }
}
