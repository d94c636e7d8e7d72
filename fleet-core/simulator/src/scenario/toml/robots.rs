use std::collections::BTreeSet;

use fleet_core::movement::Footprint;
use fleet_core::{Ability, BatterySpec, Place, Point, Robot, RobotId, RobotSpec, limits};
use fleet_site::settings::RobotTable;
use rand::rngs::Xoshiro256PlusPlus;

use super::floor::{self, Zones};
use super::keys::{BatteryKeys, RobotsKeys};
use super::values::{self, At};
use crate::readers::MOST_ROBOTS;
use crate::scenario::random::between;
use crate::scenario::{NamedRobot, OwnBody, Wrong, generator};

pub(super) fn read(groups: &[RobotsKeys], zones: &Zones<'_>, seed: u64) -> Result<Vec<NamedRobot>, Wrong> {
    let (mut robots, mut names) = (Vec::new(), BTreeSet::new());
    for (k, group) in groups.iter().enumerate() {
        let mut rng = generator(seed, 1 + k as u64);
        let key = format!("robots[{k}]");
        let group = read_group(group, zones, &mut rng, robots.len()).map_err(|wrong| wrong.within(&key))?;
        for named in group {
            if !names.insert(named.name.clone()) {
                let message = format!("there is another robot {:?}", named.name);
                return Err(Wrong::new(format!("{key}.name"), message));
            }
            robots.push(named);
        }
    }
    if robots.is_empty() {
        return Err(Wrong::new(
            "robots",
            "the fleet is empty: give at least one [[robots]]",
        ));
    }
    Ok(robots)
}

/// The names and ids of the robots of groups that were [read].
pub(super) fn names(groups: &[RobotsKeys]) -> Result<Vec<(String, RobotId)>, Wrong> {
    let mut all = Vec::new();
    for group in groups {
        let (count, before) = (size(group)?, all.len());
        for k in 0..count {
            all.push((name(group, count, k, before)?, id(before + k)));
        }
    }
    Ok(all)
}

const fn id(index: usize) -> RobotId {
    RobotId::from_u128(1 + index as u128)
}

/// The body of each robot, if the groups have these `sizes`.
pub(super) fn bodies(groups: &[RobotsKeys], sizes: &[usize]) -> Result<Vec<OwnBody>, Wrong> {
    let mut all = Vec::new();
    for (k, group) in groups.iter().enumerate() {
        let key = format!("robots[{k}].charging_time");
        let charging_time = match group.charging_time {
            Some(_) if group.battery.is_none() => return Err(Wrong::new(key, "needs a `battery`: give one")),
            Some(0.0) => return Err(Wrong::new(key, "must be greater than zero")),
            time => values::seconds_if_given(&key, time)?,
        };
        let key = format!("robots[{k}].battery.stops_at");
        let stops_at = group.battery.as_ref().and_then(|battery| battery.stops_at);
        let stops_at = stops_at.map(|level| values::number(&key, level, 0.0, 1.0));
        let prices = group
            .prices
            .as_ref()
            .map(|prices| prices.list(&group.actions))
            .transpose();
        let prices = prices.map_err(|wrong| wrong.within(format_args!("robots[{k}].prices")))?;
        let body = OwnBody {
            charging_time,
            stops_at: stops_at.transpose()?,
            prices: prices.map(std::sync::Arc::new),
            model: None,
        };
        all.extend(std::iter::repeat_n(body, sizes[k]));
    }
    Ok(all)
}

/// The footprint of each robot, if the groups have these `sizes`.
pub(super) fn footprints(groups: &[RobotsKeys], sizes: &[usize]) -> Result<Vec<Footprint>, Wrong> {
    let mut all = Vec::new();
    for (k, group) in groups.iter().enumerate() {
        let mut keys = RobotTable::default();
        (keys.radius, keys.loaded_radius, keys.dock) = (group.radius, group.loaded_radius, group.dock);
        (keys.pose_error, keys.leeway, keys.braking) = (group.pose_error, group.leeway, group.braking);
        let own = |field: &str| field.replacen("robot", &format!("robots[{k}]"), 1);
        let footprint = keys.footprint(Footprint::new());
        let footprint = footprint.map_err(|wrong| Wrong::new(own(&wrong.field), wrong.message))?;
        all.extend(std::iter::repeat_n(footprint, sizes[k]));
    }
    Ok(all)
}

fn read_group(
    group: &RobotsKeys,
    zones: &Zones<'_>,
    rng: &mut Xoshiro256PlusPlus,
    before: usize,
) -> Result<Vec<NamedRobot>, Wrong> {
    let count = size(group)?;
    values::count("count", before + count, MOST_ROBOTS)?;
    let places = places(group, zones, rng, count)?;
    let one = |(k, point)| {
        Ok(NamedRobot {
            name: name(group, count, k, before)?,
            robot: robot(group, rng, id(before + k), point)?,
        })
    };
    places.into_iter().enumerate().map(one).collect()
}

/// How many robots the group has: as many as places are listed, unless it says so.
pub(super) fn size(group: &RobotsKeys) -> Result<usize, Wrong> {
    match (&group.at, group.count) {
        (At::Spots(spots), Some(count)) if spots.len() != count => Err(Wrong::new(
            "at",
            format_args!("lists {} places for {count} robots", spots.len()),
        )),
        (At::Spots(spots), _) => Ok(spots.len()),
        (_, count) => Ok(count.unwrap_or(1)),
    }
}

fn places(
    group: &RobotsKeys,
    zones: &Zones<'_>,
    rng: &mut Xoshiro256PlusPlus,
    count: usize,
) -> Result<Vec<Point>, Wrong> {
    let zone = match &group.at {
        At::Spots(spots) => return floor::places(zones.regions, "at", spots),
        At::Zone(zone) => Some(zone.as_str()),
        At::RandomFree => None,
    };
    let area = zones.area("at", zone, zones.regions.largest())?;
    let places = area.draw_apart(rng, count);
    places.ok_or_else(|| Wrong::new("at", format_args!("has fewer than {count} free cells")))
}

fn name(group: &RobotsKeys, count: usize, k: usize, before: usize) -> Result<String, Wrong> {
    let full = match &group.name {
        None => format!("robot-{}", before + k + 1),
        Some(name) if count == 1 => name.clone(),
        Some(name) => format!("{name}-{}", k + 1),
    };
    values::name("name", &full)
}

pub(super) fn robot(
    group: &RobotsKeys,
    rng: &mut Xoshiro256PlusPlus,
    id: RobotId,
    at: Point,
) -> Result<Robot, Wrong> {
    let speed = values::span("speed", group.speed, f64::MIN, limits::SPEED)?;
    let battery = group
        .battery
        .as_ref()
        .map(|keys| battery(keys, rng))
        .transpose()?;
    let mut abilities = values::abilities("abilities", &group.abilities)?;
    for action in &group.actions {
        abilities
            .insert(Ability::of_action(action).map_err(|invalid| Wrong::new("actions", invalid.problem))?);
    }
    let robot = Robot::new(RobotSpec {
        speed: between(rng, speed),
        abilities,
        capacity: group.capacity.clone(),
        battery,
        ..RobotSpec::new(id, Place::Point(at))
    });
    robot.map_err(|invalid| Wrong::new(invalid.field.replace("load", "capacity"), invalid.problem))
}

fn battery(keys: &BatteryKeys, rng: &mut Xoshiro256PlusPlus) -> Result<BatterySpec, Wrong> {
    let level = values::span("battery.level", keys.level, 0.0, 1.0)?;
    Ok(BatterySpec {
        capacity: keys.capacity,
        level: between(rng, level),
        reserve: keys.reserve,
        per_metre: keys.per_metre,
        per_second: keys.per_second,
    })
}
