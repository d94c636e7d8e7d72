//! When each waiting request will have its turn, and at which charger.
//!
//! This is list scheduling: in the order of the queue, each request books the slots that are free first. A forecast
//! promises nothing. If it is wrong, robots lose time and the leases still hold.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::{Kind, Resource, Slot};
use crate::sorted::SortedMap;
use crate::time::Time;

/// The assumed length of a hold, until one was measured.
const FIRST_HOLD: Duration = Duration::from_secs(10);
pub(crate) const FIRST_CHARGE: Duration = Duration::from_secs(1_200);
/// What plans assume for a hold that only a person can end. People are never shown a turn that follows from it.
pub(crate) const BLOCKED: Duration = Duration::from_secs(600);
/// The rise of a battery, in millionths, from which on its pace counts.
const LEAST_RISE: u32 = 50_000;
/// A new measurement is this part of the mean.
const SMOOTHING: u32 = 4;

/// How long each resource is usually held.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Holds(SortedMap<String, Duration>);

impl Holds {
    pub(super) fn measure(&mut self, resource: &str, held: Duration) {
        let mean = self.0.entry(resource.into()).or_insert(held);
        *mean = (*mean - *mean / SMOOTHING).saturating_add(held / SMOOTHING);
    }

    fn usual(&self, resource: &Resource) -> Duration {
        self.0
            .get(&resource.name)
            .copied()
            .unwrap_or(match resource.kind {
                Kind::Charger => FIRST_CHARGE,
                _ => FIRST_HOLD,
            })
    }
}

/// The battery of a robot that holds a charger. Levels are in millionths.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Charge {
    /// The level falls on the way to the charger, so charging began at the lowest one.
    lowest: (Time, u32),
    /// When the battery will be charged. `None` until it has risen.
    pub(super) ends: Option<Time>,
    /// How long an empty battery takes to fill at this pace.
    pub(super) filling: Option<Duration>,
}

impl Charge {
    /// Follows a new `level` of the battery, on its way to `full`.
    pub(super) fn after(before: Option<Charge>, level: f64, full: f64, now: Time) -> Self {
        let [level, full] = [level, full].map(|share| (share * 1e6) as u32);
        let lowest = before
            .map(|charge| charge.lowest)
            .filter(|(_, lowest)| *lowest < level);
        let ends = lowest.and_then(|(since, lowest)| {
            let rest = now.since(since).checked_mul(full.saturating_sub(level))? / (level - lowest);
            Some(now + rest)
        });
        // A short rise says little about the pace, and a battery that is full already nothing.
        let filling = lowest
            .filter(|(_, lowest)| level - lowest >= LEAST_RISE && level < full)
            .and_then(|(since, lowest)| Some(now.since(since).checked_mul(1_000_000)? / (level - lowest)));
        Charge {
            filling,
            lowest: lowest.unwrap_or((now, level)),
            ends,
        }
    }
}

/// When a request will let go of its slots.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum End {
    /// After as long as earlier ones did.
    Usual,
    At(Time),
    /// As usual, but not before this time.
    After(Time),
    /// When a person acts.
    Open,
}

/// When a slot will be free, or a request will have its slots.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct Turn {
    pub(super) at: Time,
    /// Whether it comes after an [open](End::Open) end.
    pub(super) is_blocked: bool,
}

impl Turn {
    const fn at(at: Time) -> Self {
        Turn {
            at,
            is_blocked: false,
        }
    }
}

/// When the slots of all resources will be free.
pub(super) struct Forecast<'a> {
    rows: SortedMap<&'a str, Row>,
    now: Time,
}

struct Row {
    hold: Duration,
    free: Vec<Turn>,
}

impl<'a> Forecast<'a> {
    pub(super) fn new(resources: &'a [Resource], holds: &Holds, now: Time) -> Self {
        let row = |resource: &'a Resource| {
            let (hold, free) = (
                holds.usual(resource),
                alloc::vec![Turn::at(now); resource.capacity as usize],
            );
            (resource.name.as_str(), Row { hold, free })
        };
        Forecast {
            rows: resources.iter().map(row).collect(),
            now,
        }
    }

    /// Notes that `slot` has been `held` for this long, and when that will `end`.
    pub(super) fn occupy(&mut self, slot: &Slot, held: Duration, end: End) {
        if let Some(row) = self.rows.get_mut(slot.resource.as_str())
            && let Some(free) = row.free.get_mut(slot.number as usize)
        {
            // The longer a holder has overstayed, the longer it is likely to stay.
            let usual = row.hold.abs_diff(held);
            *free = match end {
                End::Usual => Turn::at(self.now + usual),
                End::At(end) => Turn::at(end.max(self.now)),
                End::After(end) => Turn::at(end.max(self.now + row.hold.saturating_sub(held))),
                End::Open => Turn {
                    at: self.now + usual.max(BLOCKED),
                    is_blocked: true,
                },
            };
        }
    }

    pub(super) fn first_free(&self, name: &str) -> Time {
        self.first_turn(name).at
    }

    fn first_turn(&self, name: &str) -> Turn {
        let free = self.rows.get(name).and_then(|row| row.free.iter().min());
        free.copied().unwrap_or(Turn::at(Time::NEVER))
    }

    /// Books one slot of each resource until `end`, and returns when all are free.
    pub(super) fn book(&mut self, names: &[String], end: End) -> Turn {
        let later = |a: Turn, b: Turn| Turn {
            at: a.at.max(b.at),
            is_blocked: a.is_blocked || b.is_blocked,
        };
        let turns = names.iter().map(|name| self.first_turn(name));
        let turn = turns.fold(Turn::at(self.now), later);
        for name in names {
            if let Some(row) = self.rows.get_mut(name.as_str())
                && let Some(free) = row.free.iter_mut().min()
            {
                let at = match end {
                    End::At(end) => end.max(turn.at),
                    End::Usual | End::After(_) | End::Open => turn.at + row.hold,
                };
                *free = Turn { at, ..turn };
            }
        }
        turn
    }

    /// Returns the index of the charger with the lowest cost: the wait for it, plus the drive there.
    pub(super) fn cheapest(&self, chargers: &[String], drives: &[Duration]) -> Option<usize> {
        (0..chargers.len())
            .min_by_key(|k| self.first_free(&chargers[*k]) + drives.get(*k).copied().unwrap_or_default())
    }
}
