//! The promises R1 to R4 of [`crate::resource`], checked after each step of a storm.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::config::Config;
use crate::ids::NodeId;
use crate::output::Event;
use crate::place::Point;
use crate::resource::{self, Change, Grant, HEAD_START, Kind, Purpose, Resource, Slot};
use crate::sim::body::Body;
use crate::sim::{Doing, Happening, Sim, Storm, Trouble, Violation};
use crate::time::Time;

/// The names in the coverage of storms [with resources](Storm::with_resources).
pub const COVERED_RESOURCES: [&str; 5] = [
    "resource: granted",
    "resource: several at once",
    "resource: second slot",
    "resource: charger",
    "resource: lease lost",
];

/// A node, the number of its process, and what it asks for.
type Asker = (NodeId, u32, Purpose);

pub(in crate::sim) struct Checks {
    config: Config,
    robots: u32,
    /// From when the faults delay no request any more.
    settled: Time,
    waiting: BTreeMap<Asker, (Time, Vec<String>)>,
    holding: BTreeMap<Asker, Time>,
    /// The longest time that a way, or a charger, was held.
    longest: BTreeMap<Purpose, Duration>,
    epochs: BTreeMap<Slot, u64>,
    pub(in crate::sim) process: u32,
    /// Whether a lease or a body has changed in this step.
    changed: bool,
    next_look: Time,
    pub(in crate::sim) violation: Option<Violation>,
}

impl Checks {
    pub(in crate::sim) fn new(storm: &Storm) -> Option<Self> {
        let config = &storm.config;
        (!config.resources.is_empty()).then(|| Checks {
            config: config.clone(),
            robots: storm.scale.robots,
            settled: storm.calm() + (config.lease.guard() + config.suspicion) * 2,
            waiting: BTreeMap::new(),
            holding: BTreeMap::new(),
            longest: BTreeMap::new(),
            epochs: BTreeMap::new(),
            process: 0,
            changed: false,
            next_look: Time::ZERO,
            violation: None,
        })
    }

    fn fail(&mut self, at: Time, promise: &'static str, what: String) {
        self.violation.get_or_insert(Violation { promise, at, what });
    }

    /// Returns the name of the happening in the coverage, if it has one.
    pub(in crate::sim) fn observe(&mut self, now: Time, happening: &Happening<'_>) -> Option<&'static str> {
        let process = std::mem::take(&mut self.process);
        match happening {
            Happening::Event {
                node,
                event: Event::Resource { purpose, change },
            } => {
                return self.change(now, (*node, process, purpose.clone()), change);
            }
            Happening::Body {
                robot,
                doing: Doing::Broken,
                ..
            } => {
                for purpose in [Purpose::Way, Purpose::Charging] {
                    self.change(now, (robot.node(), process, purpose), &Change::Released);
                }
            }
            Happening::Body { .. } => self.changed = true,
            // Epochs begin anew when the only witness has lost its journal, or a copy takes its place.
            Happening::Event {
                event: Event::Recalled { .. },
                ..
            } if self.config.has_one_witness() => self.epochs.clear(),
            Happening::Event {
                node,
                event: Event::Joined { .. },
            } if process > 0 && self.config.witnesses == [*node] => self.epochs.clear(),
            Happening::Trouble {
                node,
                what: Trouble::Crash { memory: false, .. },
                begins: false,
            } if self.config.witnesses == [*node] => self.epochs.clear(),
            _ => {}
        }
        None
    }

    fn change(&mut self, now: Time, asker: Asker, change: &Change) -> Option<&'static str> {
        self.changed = true;
        self.measure_holds(now);
        self.holding.remove(&asker);
        let waited = self.waiting.remove(&asker);
        let [granted, several, second, charger, lost] = COVERED_RESOURCES;
        match change {
            Change::Waiting(names) => drop(self.waiting.insert(asker, (now, names.clone()))),
            Change::Granted(grant) => {
                self.epochs_rise(now, grant);
                self.holding.insert(asker.clone(), now);
                if asker.2 == Purpose::Charging {
                    return Some(charger);
                }
                self.nobody_is_overtaken(now, waited?.0, grant);
                return Some(match &grant.slots[..] {
                    [Slot { number: 0, .. }] => granted,
                    [_] => second,
                    _ => several,
                });
            }
            Change::Lost => return Some(lost),
            Change::Released => {}
        }
        None
    }

    fn measure_holds(&mut self, now: Time) {
        for ((_, _, purpose), since) in &self.holding {
            let longest = self.longest.entry(purpose.clone()).or_default();
            *longest = now.since(*since).max(*longest);
        }
    }

    fn epochs_rise(&mut self, now: Time, grant: &Grant) {
        for slot in &grant.slots {
            if let Some(before) = self
                .epochs
                .insert(slot.clone(), grant.epoch)
                .filter(|before| *before >= grant.epoch)
            {
                self.fail(
                    now,
                    "R2",
                    format!("{slot:?} has the epoch {} after {before}", grant.epoch),
                );
            }
        }
    }

    /// How much later than another a request can be made and still pass it, by the slowest clock.
    fn window(&self) -> Duration {
        (HEAD_START * 3 + self.config.heartbeat).div_f64(1.0 - 2.0 * self.config.lease.drift())
    }

    fn nobody_is_overtaken(&mut self, now: Time, asked: Time, grant: &Grant) {
        let is_single =
            |name: &str| resource::find(&self.config.resources, name).is_some_and(|it| it.capacity == 1);
        let passed = self.waiting.iter().find(|(_, (since, names))| {
            let is_rival = names
                .iter()
                .any(|name| is_single(name) && grant.slot(name).is_some());
            is_rival && asked > self.settled.max(*since + self.window())
        });
        if let Some((asker, (since, _))) = passed {
            self.fail(
                now,
                "R4",
                format!("{asker:?} waits since {since:?}, and a request of {asked:?} passes it"),
            );
        }
    }

    pub(in crate::sim) fn look(&mut self, sim: &Sim) {
        let now = sim.now();
        let is_due = now >= self.next_look;
        if is_due {
            self.next_look = now + Duration::from_secs(1);
            self.waits_are_bounded(now);
        }
        if std::mem::take(&mut self.changed)
            && let Err((promise, what)) = self.look_at_robots(sim)
        {
            self.fail(now, promise, what);
        }
    }

    fn waits_are_bounded(&mut self, now: Time) {
        self.measure_holds(now);
        let handover = self.config.lease.guard() + self.config.heartbeat;
        let late = self.waiting.iter().find(|((_, _, purpose), (since, _))| {
            let hold = self.longest.get(purpose).copied().unwrap_or_default();
            now > self.settled.max(*since) + self.window() + (hold + handover) * self.robots
        });
        if let Some((asker, (since, names))) = late {
            self.fail(
                now,
                "R4",
                format!("{asker:?} waits for {names:?} since {since:?}"),
            );
        }
    }

    fn look_at_robots(&self, sim: &Sim) -> Result<(), (&'static str, String)> {
        let (now, mut taken) = (sim.now(), BTreeSet::new());
        for place in sim.slots.iter().filter(|place| place.up) {
            let Some(body) = &place.body else { continue };
            let (id, clock) = (place.node.id(), place.clock.show(now));
            let grants =
                [Purpose::Way, Purpose::Charging].map(|purpose| place.node.resource_permit(&purpose, clock));
            let slots = || grants.iter().flatten().flat_map(|grant| &grant.slots);
            for resource in &self.config.resources {
                let name = &resource.name;
                match slots().find(|slot| slot.resource == *name) {
                    Some(slot) if slot.number >= resource.capacity || !taken.insert(slot) => {
                        return Err(("R1", format!("{id:?} is one holder too many of {slot:?}")));
                    }
                    // A node that is due in this very microsecond has yet to stop its body.
                    None if place.asleep.is_none() && place.wake > now && uses(body, resource) => {
                        return Err(("R1", format!("{id:?} uses {name} without a lease")));
                    }
                    _ => {}
                }
            }
            if grants[0].is_some() && body.is_blocked() && body.next() > now && place.asleep.is_none() {
                return Err(("R3", format!("{id:?} waits while it holds {:?}", grants[0])));
            }
        }
        Ok(())
    }
}

/// Whether `body` works in `resource`, or drives through one of its regions. This samples the route, so that it shares
/// no geometry with the code under test.
fn uses(body: &Body, resource: &Resource) -> bool {
    const SAMPLES: u32 = 16;
    let is_charger = resource.kind == Kind::Charger;
    match body.doing() {
        Doing::Working(_) => !is_charger && resource.covers(body.pose().place),
        Doing::Charging => resource.covers(body.pose().place),
        _ => resource.regions.iter().any(|region| {
            body.route().windows(2).any(|leg| {
                let mix = |axis: fn(Point) -> f64, k: u32| {
                    axis(leg[0].1) + (axis(leg[1].1) - axis(leg[0].1)) * f64::from(k) / f64::from(SAMPLES)
                };
                (0..=SAMPLES).any(|k| region.contains(Point::new(mix(Point::x, k), mix(Point::y, k))))
            })
        }),
    }
}
