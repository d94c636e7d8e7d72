//! The bodies of a simulation, as an onlooker sees them.

use super::happening::Doing;
use super::time_split::TimeSplit;
use super::world::Sim;
use crate::drive::Standstill;
use crate::ids::RobotId;
use crate::place::Place;

/// The body of a robot at one moment. [`Sim::bodies`] returns it.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct BodyView {
    /// The robot.
    pub robot: RobotId,
    /// Where the body truly is. `None` once a person has [taken it off the floor](Sim::remove_broken_after).
    pub place: Option<Place>,
    /// What the body does.
    pub doing: Doing,
    /// The stop, charger or refuge that it is bound for, or at.
    pub goal: Option<Place>,
    /// Whether the robot waits for a charger, drives to one, or charges. The pause after a try at a taken charger is such a wait.
    pub needs_charge: bool,
    /// Why it must stand, if it must.
    pub standstill: Option<Standstill>,
    /// What it has spent its time on so far.
    pub time: TimeSplit,
}

impl Sim {
    /// Returns the body of each robot as it is now, in the order of the setup.
    pub fn bodies(&self) -> impl Iterator<Item = BodyView> + '_ {
        (0..self.slots.len()).filter_map(|slot| self.view(slot))
    }

    fn view(&self, slot: usize) -> Option<BodyView> {
        let body = self.slots[slot].body.as_ref()?;
        let is_blocked = body.physics.as_ref().is_some_and(|it| it.is_blocked(self.now));
        Some(BodyView {
            robot: self.slots[slot].node.id().robot(),
            place: (!self.floor.is_removed(slot)).then(|| body.place_at(self.now)),
            doing: body.doing(),
            goal: body.goal(),
            needs_charge: self.slots[slot].node.seeks_charge(),
            standstill: body.standstill().or(is_blocked.then_some(Standstill::Blocked)),
            time: body.time_at(self.now),
        })
    }
}
