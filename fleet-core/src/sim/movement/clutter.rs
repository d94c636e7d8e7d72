//! Draws what is not ideal about the bodies and the floor of a storm.

use super::maps::TOLERANCE;
use crate::place::Point;
use crate::sim::draw::{Random, time};
use crate::sim::obstacles::Blocker;
use crate::sim::physics::{BodyModel, between};
use crate::sim::storm::LAST;
use crate::sim::trial::Parts;
use crate::sim::world::Sim;
use crate::travel::Dynamics;

/// Sets apart what this is drawn from.
const CLUTTER: u64 = 0x636c_7574_7465_7221;

#[derive(Clone, Default, Debug)]
pub(super) struct Clutter {
    model: Option<BodyModel>,
    /// The names of the model in the coverage.
    traits: Vec<&'static str>,
    /// Each with its name in the coverage.
    blockers: Vec<(&'static str, Blocker)>,
}

impl Clutter {
    /// Pallets and people are at and between these `places`, and have gone by the calm. A fifth of the storms has none of
    /// this: ideal bodies meet in other ways, since they move in step.
    pub(super) fn draw(seed: u64, places: &[Point]) -> Self {
        let (mut random, mut clutter) = (Random::new(seed ^ CLUTTER), Clutter::default());
        if random.chance(0.2) {
            return clutter;
        }
        let dynamics = Dynamics::new(random.corner(0.3, 2.0), random.corner(0.8, 3.0)).expect("in range");
        let (noise, extends) = (random.corner(0.0, TOLERANCE), random.chance(0.5));
        let model = BodyModel::new(dynamics).with_pose_noise(noise).expect("in range");
        clutter.model = Some(model.with_growing_drives(extends));
        clutter.traits.push("body: brakes and turns");
        clutter.traits.extend((noise > 0.0).then_some("body: noisy pose"));
        clutter
            .traits
            .extend((!extends).then_some("body: stops after each drive"));
        for _ in 0..random.below(5) {
            let ends = [(); 2].map(|()| random.pick(places));
            let (blocker, name) = match random.chance(0.5) {
                true => (Blocker::person(ends, random.corner(0.0, 1.5)), "floor: person"),
                false => {
                    let at = between(ends[0], ends[1], random.corner(0.0, 1.0));
                    (Blocker::pallet(at, random.corner(0.1, 0.6)), "floor: pallet")
                }
            };
            let from = random.between(0.0, LAST);
            let until = random.corner(from, LAST);
            let blocker = blocker.expect("in range").during(time(from), time(until));
            clutter.blockers.push((name, blocker));
        }
        clutter
    }

    pub(super) fn traits(&self) -> impl Iterator<Item = &'static str> {
        let of_model = self.traits.iter().filter(|_| self.model.is_some());
        of_model
            .chain(self.blockers.iter().map(|(name, _)| name))
            .copied()
    }

    /// Only these stall. People delay the others.
    pub(super) const fn has_ideal_bodies(&self) -> bool {
        self.model.is_none()
    }

    pub(super) fn pose_error(&self) -> f64 {
        self.model.map_or(0.0, |model| model.pose_error())
    }

    pub(super) fn sift(&mut self, parts: &mut Parts<'_>) {
        parts.option("bodies", &mut self.model);
        parts.list("blocker", &mut self.blockers);
    }

    pub(super) fn put_into(&self, sim: &mut Sim) {
        self.model.into_iter().for_each(|model| sim.set_bodies(model));
        self.blockers
            .iter()
            .for_each(|(_, blocker)| sim.add_blocker(*blocker));
    }
}
