//! The fleet of a scenario file with another number of robots. Those that stay keep their names, places and speeds.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};

use fleet_core::{Ability, Point, RobotId};
use rand::rngs::Xoshiro256PlusPlus;

use super::floor::Zones;
use super::keys::{File, RobotsKeys};
use super::robots;
use super::values::At;
use crate::scenario::{Area, NamedRobot, Scenario, TimedTask, Wrong, check_tasks, generator};

/// The first stream for added robots: above those of the written robots and of the tasks.
const STREAM: u64 = 2 << 32;

/// How many of `total` robots each group has. Each gets one before any gets two. Then Sainte-Laguë's method keeps the
/// proportions, and no group shrinks when the total grows.
pub(super) fn shares(groups: &[RobotsKeys], total: usize) -> Result<Vec<usize>, Wrong> {
    let written: Vec<usize> = groups.iter().map(robots::size).collect::<Result<_, _>>()?;
    let claim = |k: usize, has: usize| {
        (
            has == 0,
            ((written[k] as u64) << 40) / (2 * has as u64 + 1),
            Reverse(k),
        )
    };
    let filled = (0..groups.len()).filter(|k| written[*k] > 0);
    let mut claims: BinaryHeap<_> = filled.map(|k| claim(k, 0)).collect();
    let mut shares = vec![0; groups.len()];
    for _ in 0..total {
        if let Some((.., Reverse(k))) = claims.pop() {
            shares[k] += 1;
            claims.push(claim(k, shares[k]));
        }
    }
    Ok(shares)
}

/// Returns `total` robots in place of the `written` ones, group after group.
pub(super) fn fleet(
    file: &File,
    zones: &Zones<'_>,
    (written, tasks): (&[NamedRobot], &[TimedTask]),
    total: usize,
    seed: u64,
) -> Result<Vec<NamedRobot>, Wrong> {
    let pinned: BTreeSet<RobotId> = tasks.iter().filter_map(pin).collect();
    let breaks = |named: &NamedRobot| file.breakdown.iter().any(|keys| keys.robot == named.name);
    let (mut fleet, mut rest, mut taken) = (Vec::new(), written, Taken::by(written));
    for (k, (keys, share)) in file.robots.iter().zip(shares(&file.robots, total)?).enumerate() {
        let (own, later) = rest.split_at(robots::size(keys)?);
        rest = later;
        // Fleets of all sizes should have the same work and the same bad luck.
        let mut kept = own.to_vec();
        kept.sort_by_cached_key(|named| (!pinned.contains(&named.robot.id()), !breaks(named)));
        kept.truncate(share);
        kept.sort_by_key(|named| named.robot.id());
        fleet.extend(kept);
        if share > own.len() {
            let added = taken.add(keys, zones, own, share, &mut generator(seed, STREAM + k as u64));
            fleet.extend(added.map_err(|wrong| wrong.within(format_args!("robots[{k}]")))?);
        }
    }
    check(zones, &fleet, tasks).map_err(|(k, why)| {
        let name = &tasks[k].name;
        Wrong::new(
            "robots",
            format_args!("a fleet of {total} is too small for task {name:?}: {why}"),
        )
    })?;
    Ok(fleet)
}

/// Takes the robots that the fleet no longer has out of the faults.
pub(super) fn trim_faults(scenario: &mut Scenario) {
    let present: BTreeSet<RobotId> = scenario.robots.iter().map(|named| named.robot.id()).collect();
    let count = |scenario: &Scenario| scenario.breakdowns.len() + scenario.partitions.len();
    let before = count(scenario);
    scenario.breakdowns.retain(|event| present.contains(&event.robot));
    scenario.partitions.retain_mut(|cut| {
        cut.robots.retain(|robot| present.contains(robot));
        !cut.robots.is_empty()
    });
    let (lost, size) = (before - count(scenario), present.len());
    if lost > 0 {
        scenario.notes.push(format!(
            "a fleet of {size} is spared {lost} of the {before} breakdowns and partitions: it lacks their robots"
        ));
    }
}

fn pin(timed: &TimedTask) -> Option<RobotId> {
    timed.task.needs().iter().find_map(Ability::robot)
}

/// Finds the first task that `fleet` cannot do, and says why.
fn check(zones: &Zones<'_>, fleet: &[NamedRobot], tasks: &[TimedTask]) -> Result<(), (usize, String)> {
    for (k, timed) in tasks.iter().enumerate() {
        if pin(timed).is_some_and(|id| fleet.iter().all(|named| named.robot.id() != id)) {
            return Err((k, "its `robot` is left out".into()));
        }
        if timed.task.team().len() >= fleet.len() {
            return Err((k, "its `team` is larger".into()));
        }
    }
    let tasks = tasks.iter().map(|timed| &timed.task);
    check_tasks(zones.regions, fleet, tasks).map_err(|(k, wrong)| (k, wrong.to_string()))
}

/// The names and places of all robots so far.
struct Taken {
    names: BTreeSet<String>,
    places: BTreeSet<Point>,
}

impl Taken {
    fn by(robots: &[NamedRobot]) -> Self {
        Taken {
            names: robots.iter().map(|named| named.name.clone()).collect(),
            places: robots
                .iter()
                .filter_map(|named| named.robot.pose().place.point())
                .collect(),
        }
    }

    /// The robots that fill the group `own` up to `share`. They start in its zone while that has room, else anywhere in its
    /// part of the map.
    fn add(
        &mut self,
        keys: &RobotsKeys,
        zones: &Zones<'_>,
        own: &[NamedRobot],
        share: usize,
        rng: &mut Xoshiro256PlusPlus,
    ) -> Result<Vec<NamedRobot>, Wrong> {
        let region = zones.regions.at(own[0].robot.pose().place);
        let region = region.map_err(|problem| Wrong::new("at", problem))?;
        let mut areas = vec![zones.area("at", None, region)?];
        if let At::Zone(zone) = &keys.at {
            areas.insert(0, zones.area("at", Some(zone), region)?);
        }
        let (stem, mut number, mut added) = (keys.name.as_deref().unwrap_or("robot"), own.len(), Vec::new());
        while own.len() + added.len() < share {
            number += 1;
            let name = format!("{stem}-{number}");
            if self.names.insert(name.clone()) {
                let place = areas.iter_mut().find_map(|area| self.place(area, rng));
                let full = || {
                    Wrong::new(
                        "at",
                        format_args!("the map has no room for {share} of these robots: take fewer"),
                    )
                };
                let id = RobotId::from_u128(self.names.len() as u128);
                let robot = robots::robot(keys, rng, id, place.ok_or_else(full)?)?;
                added.push(NamedRobot { name, robot });
            }
        }
        Ok(added)
    }

    fn place(&mut self, area: &mut Area, rng: &mut Xoshiro256PlusPlus) -> Option<Point> {
        let has_cells = matches!(area, Area::Cells(_));
        std::iter::from_fn(|| area.take(rng)).find(|place| !has_cells || self.places.insert(*place))
    }
}
