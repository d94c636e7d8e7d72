//! The promises B3 and B4, about safety checks and batteries, and the faults that put them to the test.
//!
//! Only a body can break them: it moves while its check fails, or its battery is empty.

use std::time::Duration;

use super::draw::Random;
use super::happening::{Doing, Observer};
use super::invariants::Violation;
use super::slot::Slot;
use super::storm::{LAST, MENDED, Storm};
use super::world::{Sim, SimEvent};
use crate::config::Config;
use crate::schedule::Reach;
use crate::time::{Repeat, Time};
use crate::travel::Euclidean;

/// Keeps these draws apart from those of the storm itself.
const STREAM: u64 = 0x7361_6665_7479_2121;
/// How often the batteries are looked at.
const LOOK: Duration = Duration::from_millis(500);
/// B4 holds for a robot until it has lost this share of its reserve through no fault of its own.
const EXCUSED: f64 = 0.5;

/// The names in the coverage that show that B3 and B4 were put to the test. A storm counts once at most. Storms also count
/// robots that ran empty while the conditions of B4 did not hold.
pub const COVERED_ENERGY: [&str; 2] = [
    "safety: check failed in a drive",
    "battery: had to charge under B4",
];

impl Sim {
    /// Plans when safety checks fail, if `storm` has resources. All pass again before the calm.
    pub(super) fn plan_safety_faults(&mut self, storm: &Storm) {
        if storm.config.resources.is_empty() {
            return;
        }
        let mut random = Random::new(storm.seed ^ STREAM);
        for _ in 0..random.below(4) {
            let robot = random.pick(&self.robots);
            let from = random.moment(0.0, LAST);
            for (at, fails) in [(from, true), (from + random.span(0.05, MENDED - LAST), false)] {
                self.agenda.enter(at, SimEvent::Safety { robot, fails });
            }
        }
    }

    /// The safety check of a body begins to fail, or passes again. Its robot loop sees that in its next step.
    pub(super) fn set_safety(&mut self, robot: usize, fails: bool, observer: &mut dyn Observer) {
        if let Some(body) = &mut self.slots[robot].body {
            body.set_unsafe(self.now, fails);
        }
        if self.slots[robot].runs() {
            self.step_body(robot, observer);
            self.show(robot, observer);
            self.with(robot, observer, |_, _, _| ());
        }
    }
}

#[derive(Default)]
pub(super) struct Checks {
    /// By the places of the simulation.
    accounts: Vec<Option<Account>>,
    next_look: Repeat,
    has_charged: bool,
    has_excused: bool,
    pub(super) violation: Option<Violation>,
}

/// What has become of one battery since it was last charged, in joules.
#[derive(Clone, Copy)]
struct Account {
    /// What would be left on arrival at the nearest charger.
    margin: f64,
    /// How much of the reserve was missing at the start, or was used while the robot was kept from charging.
    lost: f64,
    was_kept: bool,
}

impl Checks {
    pub(super) fn look(&mut self, sim: &Sim) {
        let now = sim.now();
        let is_due = self.next_look.is_due(now, LOOK);
        self.accounts.resize(sim.slots.len(), None);
        for (k, place) in sim.slots.iter().enumerate() {
            let Some(body) = &place.body else { continue };
            let id = place.node.id();
            if body.has_driven_unsafely() {
                self.fail(now, "B3", format!("{id:?} drives while its safety check fails"));
            }
            if (is_due || body.is_empty()) && self.is_covered(k, place, &sim.config) && body.is_empty() {
                let at = body.pose().place;
                self.fail(now, "B4", format!("{id:?} has run empty at {at:?}"));
            }
        }
    }

    /// What the storm has put to the test, by name.
    pub(super) fn coverage(&self, sim: &Sim) -> impl Iterator<Item = &'static str> {
        let mut bodies = sim.slots.iter().filter_map(|place| place.body.as_ref());
        let was_stopped = bodies.any(|body| body.was_stopped_for_safety());
        let counts = [
            (was_stopped, COVERED_ENERGY[0]),
            (self.has_charged, COVERED_ENERGY[1]),
            (self.has_excused, "battery: ran empty outside B4"),
        ];
        counts
            .into_iter()
            .filter_map(|(holds, name)| holds.then_some(name))
    }

    fn fail(&mut self, at: Time, promise: &'static str, what: String) {
        self.violation.get_or_insert(Violation { promise, at, what });
    }

    /// Brings the account of the robot in `place` up to date. Returns whether the conditions of B4 hold for it.
    fn is_covered(&mut self, k: usize, place: &Slot, config: &Config) -> bool {
        let Some((body, robot)) = place.body.as_ref().zip(place.node.body()) else {
            return false;
        };
        let Some(battery) = body.battery_now() else {
            return false;
        };
        let docks: Vec<_> = config.docks().collect();
        let reach = Reach {
            battery,
            speed: robot.speed(),
            docks: &docks,
        };
        let is_admitted = config.resources.iter().all(|resource| resource.admits(robot));
        let metres = reach.way_back(body.pose().place, &mut Euclidean);
        let Some(metres) = metres.filter(|_| is_admitted) else {
            return false;
        };
        let margin = battery.joules() - reach.drive(metres);
        let is_charging = body.doing() == Doing::Charging;
        // Only resources and traffic make a robot wait for a charger, or take a longer way there.
        let queues = match place.node.keeps_to_grants() {
            true => place.node.seeks_charge(),
            false => !config.resources.is_empty() && place.node.is_charging(),
        };
        let stands = body.is_unsafe() || place.asleep.is_some() || place.node.is_halted();
        let is_kept = queues || stands || !place.node.takes_part();
        let before = self.accounts[k];
        let allowed = reach.reserve() * EXCUSED;
        self.has_charged |= is_charging && before.is_some_and(|before| before.lost < allowed);
        let lost = match before.filter(|_| !is_charging) {
            None => (reach.reserve() - margin).max(0.0),
            Some(before) if is_kept || before.was_kept => before.lost + (before.margin - margin).max(0.0),
            Some(before) => before.lost,
        };
        self.accounts[k] = Some(Account {
            margin,
            lost,
            was_kept: is_kept,
        });
        self.has_excused |= lost >= allowed && body.is_empty();
        lost < allowed
    }
}
