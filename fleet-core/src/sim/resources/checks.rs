//! The promises R1 to R4 and B2 of [`crate::resource`], checked after each step of a storm.

use std::time::Duration;

use super::bodies::Bodies;
use super::waits::{Asker, Waits};
use crate::config::Config;
use crate::output::Event;
use crate::place::Point;
use crate::resource::{self, Change, Grant, Purpose, Resource, Slot, User};
use crate::sim::body::Body;
use crate::sim::{Doing, Happening, Sim, Storm, Trouble, Violation};
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

/// The names in the coverage of storms [with resources](Storm::with_resources). Crowded ones also count watched robots.
pub const COVERED_RESOURCES: [&str; 5] = [
    "resource: granted",
    "resource: several at once",
    "resource: second slot",
    "resource: charger",
    "resource: lease lost",
];

pub(in crate::sim) struct Checks {
    config: Config,
    waits: Waits,
    bodies: Bodies,
    epochs: SortedMap<Slot, u64>,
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
            waits: Waits::new(storm),
            bodies: Bodies::default(),
            epochs: SortedMap::new(),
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
            } if self.config.has_one_witness() => self.forget(),
            Happening::Event {
                node,
                event: Event::Joined { .. },
            } if process > 0 && self.config.witnesses == [*node] => self.forget(),
            Happening::Trouble {
                node,
                what: Trouble::Crash { memory: false, .. },
                begins: false,
            } if self.config.witnesses == [*node] => self.forget(),
            _ => {}
        }
        None
    }

    fn forget(&mut self) {
        self.epochs.clear();
        self.bodies.forget();
    }

    fn change(&mut self, now: Time, asker: Asker, change: &Change) -> Option<&'static str> {
        self.changed = true;
        let [granted, several, second, charger, lost] = COVERED_RESOURCES;
        match change {
            Change::Waiting(names) => self.waits.ask(now, asker, names.clone()),
            Change::Granted(grant) => {
                let name = match (&asker.2, &grant.slots[..]) {
                    (Purpose::Charging, _) => charger,
                    (Purpose::Watched { .. }, _) => "resource: held for a watched robot",
                    (_, [Slot { number: 0, .. }]) => granted,
                    (_, [_]) => second,
                    _ => several,
                };
                self.epochs_rise(now, grant);
                let stands_on = |slot: &Slot| self.bodies.stands_on(asker.0, &slot.resource);
                let is_there = asker.2 == Purpose::Charging && grant.slots.iter().all(stands_on);
                if let Err(what) = self.waits.grant(now, asker, grant, is_there) {
                    self.fail(now, "R4", what);
                }
                return Some(name);
            }
            Change::Lost | Change::Released => _ = self.waits.end(now, &asker),
        }
        (*change == Change::Lost).then_some(lost)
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

    pub(in crate::sim) fn look(&mut self, sim: &Sim) {
        let now = sim.now();
        self.forget_ended_processes(sim);
        if let Err(what) = self.bodies.look(sim, self.waits.settled()) {
            self.fail(now, "B2", what);
        }
        if now >= self.next_look {
            self.next_look = now + Duration::from_secs(1);
            if self.bodies.has_wreck(sim) || names_a_wreck(sim) {
                self.waits.excuse(now);
            }
            if let Err(what) = self.waits.look(now) {
                self.fail(now, "R4", what);
            }
        }
        if std::mem::take(&mut self.changed)
            && let Err((promise, what)) = self.look_at_robots(sim)
        {
            self.fail(now, promise, what);
        }
    }

    /// A request for a watched robot ends with its process, and no event tells of that.
    fn forget_ended_processes(&mut self, sim: &Sim) {
        let has_ended = |(node, process, _): &&Asker| {
            let mut up = sim.slots.iter().filter(|place| place.up);
            !up.any(|place| (place.node.id(), place.number) == (*node, *process))
        };
        let ended: Vec<Asker> = self.waits.watched().filter(has_ended).cloned().collect();
        for asker in ended {
            self.waits.end(sim.now(), &asker);
        }
    }

    fn look_at_robots(&self, sim: &Sim) -> Result<(), (&'static str, String)> {
        let (now, mut taken) = (sim.now(), SortedSet::new());
        for place in sim.slots.iter().filter(|place| place.up) {
            let (id, clock) = (place.node.id(), place.clock.show(now));
            let grants =
                [Purpose::Way, Purpose::Charging].map(|purpose| place.node.resource_permit(&purpose, clock));
            let slots = || grants.iter().flatten().flat_map(|grant| &grant.slots);
            let watched = self
                .waits
                .watched()
                .filter(|asker| (asker.0, asker.1) == (id, place.number));
            let for_watched =
                watched.filter_map(|(_, _, purpose)| place.node.resource_permit(purpose, clock));
            for slot in slots().chain(for_watched.flat_map(|grant| &grant.slots)) {
                let capacity =
                    resource::find(&self.config.resources, &slot.resource).map_or(0, |it| it.capacity);
                if slot.number >= capacity || !taken.insert(slot) {
                    return Err(("R1", format!("{id:?} is one holder too many of {slot:?}")));
                }
            }
            let Some(body) = &place.body else { continue };
            for resource in &self.config.resources {
                let name = &resource.name;
                let holds = slots().any(|slot| slot.resource == *name);
                // A node that is due in this very microsecond has yet to stop its body.
                if !holds && place.asleep.is_none() && place.wake > now && uses(body, resource) {
                    return Err(("R1", format!("{id:?} uses {name} without a lease")));
                }
            }
            if grants[0].is_some() && body.is_blocked() && body.next() > now && place.asleep.is_none() {
                return Err(("R3", format!("{id:?} waits while it holds {:?}", grants[0])));
            }
        }
        Ok(())
    }
}

/// Whether a witness names a robot that is down as a holder. It holds the resource until the person comes.
fn names_a_wreck(sim: &Sim) -> bool {
    let is_down = |user: &User| user.watched.is_none() && sim.nodes().all(|node| node.id() != user.node);
    let mut witnesses = sim.nodes().filter(|node| sim.config.is_witness(node.id()));
    sim.robots.iter().any(|slot| !sim.slots[*slot].up)
        && witnesses.any(|node| {
            let mut usages = node.resource_usage(sim.clock_of(node.id()));
            usages.any(|usage| usage.holders.iter().any(is_down))
        })
}

/// Whether `body` works in `resource`, or drives through one of its regions. This samples the route, so that it shares
/// no geometry with the code under test.
fn uses(body: &Body, resource: &Resource) -> bool {
    const SAMPLES: u32 = 16;
    match body.doing() {
        Doing::Working(_) | Doing::Charging => resource.covers(body.pose().place),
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
