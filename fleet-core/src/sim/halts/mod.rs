//! People give and end halts during a [`Storm`]. Their orders are repeated, delayed and reordered, while robots join and
//! nodes restart. If the fleet replaces its witnesses, some orders go through a laptop that is cut off. This checks the promises
//! H1 to H3.

mod checks;
mod corner;
mod people;

use std::time::Duration;

use self::checks::Checks;
use self::corner::Corner;
use self::people::{People, Plan};
use super::case::{Case, Parts};
use super::draw::{Random, time};
use super::happening::Observer;
use super::human_error::Astray;
use super::mishap::Trouble;
use super::network::{Faults, Topology};
use super::setup::Breakdown;
use super::storm::{LAST, Scale, Storm};
use super::trial::{Coverage, Verdict};
use super::world::Sim;
use crate::node::Node;

/// Keeps these draws apart from those of the storm itself.
const STREAM: u64 = 0x6f72_6465_7273_2121;
/// How often people's programs ask again.
const TICK: Duration = Duration::from_millis(100);
/// This long after the calm has begun, each robot has its halts. Then people end all, which may take as long again.
const SETTLE: Duration = Duration::from_secs(20);

/// All names that the coverage of a [`HaltStorm`] can have.
pub const COVERED: &[&str] = &[
    "halt: stored by a majority",
    "halt: in force in a minority",
    "resume: answered",
    "resume: given again",
    "robot: joined under a halt",
    "robot: restarted under a halt",
];

/// A storm in which people give and end [halts](crate::halt). [`Case::run`] runs it.
#[derive(Clone, Debug)]
pub struct HaltStorm {
    fleet: Astray,
    plans: Vec<Plan>,
    corner: Option<Corner>,
}

impl HaltStorm {
    /// Draws the storm of `seed`.
    pub fn draw(seed: u64, scale: Scale) -> Self {
        let (mut storm, mut random) = (Storm::draw(seed, scale), Random::new(seed ^ STREAM));
        // Storms draw a short memory, and no order may be repeated after it (A7).
        storm.config.remember = storm.config.remember.max(storm.calm().since(time(0.0)) + SETTLE);
        for node in storm.nodes() {
            if !storm.config.is_witness(node) && random.chance(0.3) {
                let repair = Some(random.span(5.0, LAST));
                storm.breakdowns.push(Breakdown {
                    robot: node.robot(),
                    at: time(0.0),
                    repair,
                });
            }
            if random.chance(0.5) {
                let what = Trouble::crash(Some(random.span(0.1, 8.0)));
                storm.add_mishap(node, random.moment(5.0, LAST), what);
            }
        }
        let plans = (0..4 + random.below(12))
            .map(|_| Plan::draw(&storm, &mut random))
            .collect();
        let mut fleet = Astray::from(storm);
        // Nodes that do not ask state no features, so the witnesses also set their flags.
        fleet.asks = random.chance(0.8);
        HaltStorm {
            fleet,
            plans,
            corner: None,
        }
    }

    /// Lets the fleet [replace its witnesses](Astray::replaces_witnesses).
    #[must_use]
    pub const fn replacing_witnesses(mut self) -> Self {
        self.fleet.replaces_witnesses = true;
        self.corner = Some(Corner(self.fleet.storm.seed));
        self
    }

    fn play(&self, sim: &mut Sim, checks: &mut Checks<'_>) -> Result<(), (&'static str, String)> {
        let (calm, mut plans) = (self.fleet.storm.calm(), self.plans.clone());
        if let Some(corner) = self.corner {
            let laptop = corner
                .put_into(sim)
                .map_err(|error| ("setup", error.to_string()))?;
            plans.push(Plan::at_laptop(&self.fleet.storm, laptop));
        }
        let mut people = People::new(&plans, self.fleet.storm.seed);
        sim.slots.iter_mut().for_each(|slot| slot.keep_journal());
        loop {
            let now = sim.now() + TICK;
            while sim.step(now, checks) {
                checks.look(sim)?;
            }
            if now == calm {
                let _ = sim.set_faults(Faults::default());
                let _ = sim.set_topology(Topology::Full);
            }
            sim.succession.broken.take().map_or(Ok(()), Err)?;
            people.act(sim, checks);
            checks.note_holders(sim);
            if now == calm + SETTLE {
                checks.all_are_halted(sim)?;
            } else if now > calm + SETTLE && people.end_all(sim, checks) {
                return Ok(());
            } else if now > calm + SETTLE * 2 {
                let halted = sim
                    .nodes()
                    .filter(|node| node.is_halted() || !node.halts().is_empty());
                let nodes = Vec::from_iter(halted.map(Node::id));
                return Err((
                    "H2",
                    format!("{nodes:?} still have a halt, although people have ended each one by its name"),
                ));
            }
        }
    }
}

impl Case for HaltStorm {
    fn sift(&mut self, parts: &mut Parts<'_>) {
        self.fleet.sift(parts);
        parts.list("order", &mut self.plans);
        parts.option("laptop", &mut self.corner);
    }

    fn run(&self, observer: &mut dyn Observer) -> Verdict {
        let mut sim = match Sim::with_human_errors(&self.fleet) {
            Ok(sim) => sim,
            Err(error) => {
                return Verdict::new(Some(("setup", error.to_string())), Coverage::default(), time(0.0));
            }
        };
        let mut checks = Checks::new(&self.fleet.storm, observer);
        let broken = self.play(&mut sim, &mut checks).err();
        checks.coverage.count_each(sim.succession.covered.iter().copied());
        Verdict::new(broken, checks.coverage, sim.now())
    }
}
