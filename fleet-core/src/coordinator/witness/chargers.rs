//! Which chargers each robot cannot get to now, by the latest survey of traffic control.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::config::Config;
use crate::ids::RobotId;
use crate::message::briefing::{Access, CutOffChargers};
use crate::movement::{Division, Survey};
use crate::place::Place;
use crate::robot::Robot;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Stop;

/// Empty without traffic control, and at a witness that does not lead.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct ChargerAccess {
    basis: Option<Basis>,
    /// Only the robots that lack a way to some charger.
    cut_off: SortedMap<RobotId, CutOffChargers>,
}

/// All that the findings depend on. Most surveys change none of it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Basis {
    division: Arc<Division>,
    parts: SortedMap<RobotId, Option<u32>>,
    chargers: Vec<Place>,
}

impl ChargerAccess {
    /// Returns whether the survey has news for a robot.
    pub(super) fn take_survey(&mut self, survey: Option<&Survey>, config: &Config) -> bool {
        let basis = survey.map(|survey| Basis {
            division: survey.division.clone(),
            parts: survey.robots.clone(),
            chargers: config.docks().collect(),
        });
        if basis == self.basis {
            return false;
        }
        let found = basis.as_ref().map(|basis| basis.find_cut_off(&self.cut_off));
        self.basis = basis;
        core::mem::replace(&mut self.cut_off, found.unwrap_or_default()) != self.cut_off
    }

    pub(super) fn is_open_to_all(&self) -> bool {
        self.cut_off.is_empty()
    }

    /// At `most` this many of the chargers that `robot` cannot get to.
    pub(super) fn cut_off_from(&self, robot: &Robot, most: usize) -> CutOffChargers {
        let own = robot.battery().and(self.cut_off.get(&robot.id()));
        CutOffChargers(own.iter().flat_map(|own| &own.0).copied().take(most).collect())
    }

    /// The chargers that a plan for `robot` counts on.
    pub(crate) fn docks_for(&self, robot: &Robot, config: &Config) -> Vec<Place> {
        self.cut_off_from(robot, usize::MAX)
            .usable(config.docks_of(robot))
    }
}

impl Basis {
    fn find_cut_off(
        &self,
        before: &SortedMap<RobotId, CutOffChargers>,
    ) -> SortedMap<RobotId, CutOffChargers> {
        let (access, mut found) = (self.charger_parts(), SortedMap::<RobotId, CutOffChargers>::new());
        for &charger in &self.chargers {
            let stop = [Stop::at(charger)];
            let misfits = self.division.misfits(&stop);
            for (robot, part) in &self.parts {
                let lacks_way = match part {
                    Some(part) => access.first_gap(*part, &stop).is_some(),
                    // A robot that will not move bars its own lanes, so the survey shows nothing of its ways.
                    None => before.get(robot).is_some_and(|known| known.contains(charger)),
                };
                if lacks_way || misfits.contains_key(robot) {
                    found.entry(*robot).or_default().0.insert(charger);
                }
            }
        }
        found
    }

    fn charger_parts(&self) -> Access {
        let side_part = |place: &Place| Some((*place, self.division.side_part(*place, false)?));
        let places: SortedMap<Place, u32> = self.chargers.iter().filter_map(side_part).collect();
        let main = self.division.main();
        let mut parts = SortedSet::from([main]);
        for part in self.parts.values().flatten().chain(places.values()) {
            if parts.len() < Access::PARTS {
                parts.insert(*part);
            }
        }
        let ways = self.division.ways(&Vec::from_iter(parts));
        Access { main, places, ways }
    }
}
