//! Runs storms, checks the promises of the library, and shrinks storms that break one.

use std::sync::Arc;

use super::happening::{Happening, Observer};
use super::human_error::Astray;
use super::invariants::{Invariants, Violation};
use super::mishap::{DiskFault, Trouble, Wish};
use super::network::Direction;
use super::setup::SetupError;
use super::storm::Storm;
use super::world::Sim;
use crate::allocate::custom::CustomAllocator;
use crate::ledger::Phase;
use crate::message::Forfeit;
use crate::output::{Event, Outside, Reopened, StopReason};
use crate::regime::Mode;
use crate::sorted::SortedMap;
use crate::time::Time;

pub use super::case::{Case, Parts, shrink_parts};
pub use super::energy::COVERED_ENERGY;
pub use super::parts::{parts, shrink, shrink_where, without};
pub use super::resources::COVERED_RESOURCES;
pub use super::succession::COVERED_SUCCESSION;

/// Counts how often each fault and event happened, in one or many runs. So you can see which faults never occurred.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Coverage(SortedMap<&'static str, u64>);

impl Coverage {
    /// Returns the names of the faults and events, each with its count.
    pub fn counts(&self) -> impl Iterator<Item = (&'static str, u64)> + '_ {
        self.0.iter().map(|(name, count)| (*name, *count))
    }

    /// Returns how often the fault or event `name` happened.
    pub fn of(&self, name: &str) -> u64 {
        self.0.get(name).copied().unwrap_or(0)
    }

    /// Adds the counts of `other` to these.
    pub fn add(&mut self, other: &Coverage) {
        other.counts().for_each(|(name, count)| self.count(name, count));
    }

    /// Counts that the fault or event `name` has happened this many more `times`.
    pub fn count(&mut self, name: &'static str, times: u64) {
        *self.0.entry(name).or_default() += times;
    }

    pub(super) fn count_each(&mut self, names: impl IntoIterator<Item = &'static str>) {
        names.into_iter().for_each(|name| self.count(name, 1));
    }
}

/// All names that the [`Coverage`] of a [`Storm`] can have. Use them to list what never happened.
pub const COVERED: [&str; 41] = [
    "clock: fast or slow",
    "disk: full",
    "disk: not synced",
    "disk: torn write",
    "frame: lost",
    "frame: sent",
    "link: delay spike",
    "link: partition",
    "link: partition, deaf",
    "link: partition, mute",
    "node: paused",
    "node: paused longer than a lease",
    "robot: crash",
    "witness: crash, for good",
    "witness: crash, with journal",
    "witness: crash, without memory",
    "order: cancel",
    "order: drain",
    "order: pause",
    "order: reopen",
    "order: strategy",
    "task: accepted",
    "task: cancelled",
    "task: done",
    "task: done twice, best effort",
    "task: failed",
    "task: given back",
    "task: lease lost",
    "task: not granted",
    "task: opened again, robot lost",
    "task: retreat",
    "task: team did not come together",
    "task: team is there",
    "task: waits for a person",
    "mode: alone",
    "mode: better",
    "mode: worse",
    "robot: drained",
    "robot: joined",
    "robot: lost",
    "task: revoked",
];

/// Names that the [`Coverage`] of an [`Astray`] storm can have in addition.
pub const COVERED_ASTRAY: &[&str] = &[
    "all folders copied",
    "leader that only witnesses reach",
    "folder of a robot lost",
    "folder of a witness lost",
    "folder of a witness swapped",
    "memory got back from others",
    "robot started twice",
    "witness started twice",
    "settings of a robot changed",
    "settings of a witness changed",
    "settings taken over",
    "kept out: copy",
    "kept out: name in use",
    "kept out: settings",
    "two processes of one name told of",
];

/// The result of running one storm.
#[derive(Clone, Debug)]
pub struct Verdict {
    /// The first promise that was broken, or `None`.
    pub violation: Option<Violation>,
    /// How often each fault and event happened.
    pub coverage: Coverage,
    /// Simulated time at which the run ended.
    pub over: Time,
}

impl Verdict {
    /// Creates the verdict of a run that has ended at `over`, perhaps because a promise was `broken` in some way.
    pub fn new(broken: Option<(&'static str, String)>, coverage: Coverage, over: Time) -> Self {
        let at = over;
        Verdict {
            violation: broken.map(|(promise, what)| Violation { promise, at, what }),
            coverage,
            over,
        }
    }
}

/// Runs a storm and the calm after it. Checks the promises after every step, and stops when one is broken.
pub fn run_storm(storm: &Storm) -> Verdict {
    run_storm_with(storm, &mut ())
}

/// Runs a storm as [`run_storm`] does, and tells `observer` everything that happens.
pub fn run_storm_with(storm: &Storm, observer: &mut dyn Observer) -> Verdict {
    run(
        storm,
        Invariants::new(storm),
        &|| Sim::new(storm.setup()),
        observer,
    )
}

/// Runs a storm as [`run_storm_with`] does, with a [custom allocator](Sim::with_allocator) on its witnesses. The promises
/// L3, L5 and L7 then depend on what that proposes. The others do not.
pub fn run_storm_with_allocator(
    storm: &Storm,
    allocator: Arc<dyn CustomAllocator>,
    observer: &mut dyn Observer,
) -> Verdict {
    let sim = || Sim::new(storm.setup())?.with_allocator(Arc::clone(&allocator));
    run(storm, Invariants::new(storm), &sim, observer)
}

/// The same for a storm with human errors.
pub(super) fn run_with_human_errors(case: &Astray, observer: &mut dyn Observer) -> Verdict {
    let storm = &case.storm;
    let invariants = match case.asks {
        true => Invariants::new(storm).with_gate(&storm.config),
        false => Invariants::new(storm),
    };
    run(storm, invariants, &|| Sim::with_human_errors(case), observer)
}

fn run(
    storm: &Storm,
    invariants: Invariants,
    sim: &dyn Fn() -> Result<Sim, SetupError>,
    observer: &mut dyn Observer,
) -> Verdict {
    let mut watch = Watch {
        resources: super::resources::Checks::new(storm),
        energy: super::energy::Checks::default(),
        invariants,
        coverage: Coverage::default(),
        frames_sent: 0,
        frames_lost: 0,
        storm,
        observer,
    };
    watch.count_links();
    let mut sim = match sim() {
        Ok(sim) => sim.with_drawn_cores(storm.seed),
        Err(error) => {
            let violation = Violation {
                promise: "setup",
                at: Time::ZERO,
                what: error.to_string(),
            };
            return watch.verdict(Some(violation), Time::ZERO);
        }
    };
    sim.plan_watched(storm);
    sim.plan_halts(storm);
    // A person who unloads a robot while the network is split could not tell the robot in time.
    sim.tending.from = storm.calm();
    sim.attend(Time::ZERO, std::time::Duration::from_secs(15));
    sim.plan_safety_faults(storm);
    for (until, calm) in [(storm.calm(), false), (storm.end(), true)] {
        if calm {
            sim.begin_calm(&mut watch);
        }
        while !sim.is_over() && sim.step(until, &mut watch) {
            if let Some(violation) = watch.look(&sim) {
                watch.count_slips(&sim);
                return watch.verdict(Some(violation), sim.now());
            }
        }
    }
    watch.invariants.finish(&sim);
    watch.count_slips(&sim);
    let violation = watch.invariants.violation().cloned();
    watch.verdict(violation, sim.now())
}

struct Watch<'a> {
    resources: Option<super::resources::Checks>,
    energy: super::energy::Checks,
    invariants: Invariants,
    coverage: Coverage,
    /// Frames are too many to look their names up in the coverage each time.
    frames_sent: u64,
    frames_lost: u64,
    storm: &'a Storm,
    observer: &'a mut dyn Observer,
}

impl Watch<'_> {
    fn look(&mut self, sim: &Sim) -> Option<Violation> {
        self.invariants.look(sim);
        let of_resources = self.resources.as_mut().and_then(|checks| {
            checks.look(sim);
            checks.violation.as_ref()
        });
        self.energy.look(sim);
        let of_resources = of_resources.or(self.energy.violation.as_ref());
        self.invariants.violation().or(of_resources).cloned()
    }

    fn verdict(mut self, violation: Option<Violation>, over: Time) -> Verdict {
        self.coverage.count("frame: sent", self.frames_sent);
        self.coverage.count("frame: lost", self.frames_lost);
        if self.invariants.stops.excused > 0 {
            self.coverage.count(
                "task: stop repeated after a reopening",
                self.invariants.stops.excused,
            );
        }
        Verdict {
            violation,
            coverage: self.coverage,
            over,
        }
    }

    fn count_links(&mut self) {
        for cut in &self.storm.partitions {
            let name = match cut.direction {
                Direction::Both => "link: partition",
                Direction::In => "link: partition, deaf",
                Direction::Out => "link: partition, mute",
            };
            self.coverage.count(name, 1);
        }
        self.coverage
            .count("link: delay spike", self.storm.spikes.len() as u64);
        let wrong = self.storm.clocks.values().filter(|clock| clock.ppm != 0);
        self.coverage.count("clock: fast or slow", wrong.count() as u64);
    }

    fn count_slips(&mut self, sim: &Sim) {
        for (name, count) in &sim.human_errors.counts {
            self.coverage.count(name, *count);
        }
        self.coverage.count_each(self.energy.coverage(sim));
        self.coverage.count_each(sim.succession.covered.iter().copied());
    }

    fn trouble(&self, node: crate::NodeId, what: Trouble) -> &'static str {
        let witness = self.storm.config.witnesses.contains(&node);
        match what {
            Trouble::Crash { .. } if !witness => "robot: crash",
            Trouble::Crash { restart: None, .. } => "witness: crash, for good",
            Trouble::Crash { memory: true, .. } => "witness: crash, with journal",
            Trouble::Crash { memory: false, .. } => "witness: crash, without memory",
            Trouble::Pause(span) if span > self.storm.config.lease.guard() => {
                "node: paused longer than a lease"
            }
            Trouble::Pause(_) => "node: paused",
            Trouble::Disk { fault, .. } => match fault {
                DiskFault::Torn(_) => "disk: torn write",
                DiskFault::Full => "disk: full",
                DiskFault::Sync => "disk: not synced",
            },
        }
    }

    fn event(event: &Event) -> Option<&'static str> {
        Some(match event {
            Event::Task { phase, reopened, .. } => match (phase, reopened) {
                (Phase::Done, _) => "task: done",
                (Phase::Cancelled, _) => "task: cancelled",
                (Phase::Failed(_), _) => "task: failed",
                (_, Some(Reopened::RobotLost)) => "task: opened again, robot lost",
                (_, Some(Reopened::Forfeited(_))) => "task: given back",
                _ => return None,
            },
            Event::Accepted(_) => "task: accepted",
            Event::Duplicated { .. } => "task: done twice, best effort",
            Event::Lost { .. } => "task: waits for a person",
            Event::Stop { why, .. } => match why {
                StopReason::Lost(Forfeit::LeaseLost) => "task: lease lost",
                StopReason::Revoked => "task: revoked",
                StopReason::Lost(Forfeit::Team) => "task: team did not come together",
                _ => return None,
            },
            Event::Together(_) => "task: team is there",
            Event::Retreat { .. } => "task: retreat",
            Event::Mode { before, now } if before > now => "mode: better",
            Event::Mode { now: Mode::Alone, .. } => "mode: alone",
            Event::Mode { .. } => "mode: worse",
            Event::RobotJoined(_) => "robot: joined",
            Event::RobotLost(_) => "robot: lost",
            Event::Drained(_) => "robot: drained",
            Event::Recalled { .. } => "memory got back from others",
            Event::Adopted { .. } => "settings taken over",
            Event::KeptOut(Outside::Copy) => "kept out: copy",
            Event::KeptOut(Outside::NameInUse { .. }) => "kept out: name in use",
            Event::KeptOut(Outside::Settings { .. }) => "kept out: settings",
            Event::Namesake { .. } => "two processes of one name told of",
            _ => return None,
        })
    }
}

impl Observer for Watch<'_> {
    fn process(&mut self, number: u32) {
        self.invariants.process(number);
        self.resources
            .iter_mut()
            .for_each(|checks| checks.process = number);
        self.observer.process(number);
    }

    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        match happening {
            Happening::Sent {
                recipients,
                lost,
                frame,
                ..
            } => {
                self.frames_sent += u64::from(*recipients);
                self.frames_lost += u64::from(*lost);
                if crate::wire::kind(frame) == Some(11) {
                    self.coverage.count("task: not granted", 1);
                }
            }
            Happening::Trouble {
                node,
                what,
                begins: true,
            } => {
                let name = self.trouble(*node, *what);
                self.coverage.count(name, 1);
            }
            Happening::Ordered(order) => {
                let name = match order {
                    Wish::Cancel(_) => "order: cancel",
                    Wish::Pause(..) => "order: pause",
                    Wish::Reopen(_) => "order: reopen",
                    Wish::Drain(..) => "order: drain",
                    Wish::Strategy(_) => "order: strategy",
                };
                self.coverage.count(name, 1);
            }
            Happening::Event { event, .. } => self.coverage.count_each(Self::event(event)),
            _ => {}
        }
        if let Some(checks) = &mut self.resources {
            self.coverage.count_each(checks.observe(now, happening));
        }
        self.invariants.observe(now, happening);
        self.observer.observe(now, happening);
    }
}
