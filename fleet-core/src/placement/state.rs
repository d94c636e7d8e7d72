//! A partial placement that always keeps all constraints, and the cost of each choice.

use alloc::vec;
use alloc::vec::Vec;
use core::iter::Sum;
use core::ops::Add;

use super::answer::Obstacle;
use super::model::{Amounts, Model, amounts, micros, thousandths};
use super::network::{Fault, Network};
use super::site::{Resources, Tier};
use crate::sorted::Sort;

/// Where an instance runs, and in which version.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Host {
    pub machine: usize,
    pub reduced: bool,
}

impl Host {
    pub(super) const fn full(machine: usize) -> Self {
        Host {
            machine,
            reduced: false,
        }
    }
}

/// The goals, most important first: stopped instances of each safety level, reduced ones, moves, tiers, round trips.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Cost([u64; 8]);

impl Add for Cost {
    type Output = Cost;

    fn add(self, other: Cost) -> Cost {
        Cost(core::array::from_fn(|k| self.0[k] + other.0[k]))
    }
}

impl Sum for Cost {
    fn sum<I: Iterator<Item = Cost>>(costs: I) -> Cost {
        costs.fold(Cost::default(), Add::add)
    }
}

/// A host for an instance. `None` stops the instance.
pub(super) type Choice = (Cost, Option<Host>);

#[derive(Clone)]
pub(super) struct State<'a> {
    pub model: &'a Model<'a>,
    pub network: Network,
    pub hosts: Vec<Option<Host>>,
    /// In a fallback: the hosts before the fault.
    planned: Option<&'a [Option<Host>]>,
    /// What is left on each machine.
    room: Vec<Amounts>,
    /// The kbit/s that are left on each link.
    bandwidth: Vec<i64>,
}

impl<'a> State<'a> {
    pub(super) fn new(model: &'a Model<'a>) -> Self {
        State {
            model,
            network: Network::new(model, Fault::None),
            hosts: vec![None; model.instances.len()],
            planned: None,
            room: model
                .site
                .machines
                .iter()
                .map(|machine| amounts(&machine.capacity))
                .collect(),
            bandwidth: model
                .site
                .links
                .iter()
                .map(|link| thousandths(link.bandwidth))
                .collect(),
        }
    }

    /// The same placement as the start of fallbacks. Servers keep the room of the planned instances, because each robot
    /// takes and leaves a fallback by itself.
    pub(super) fn for_fallbacks(&'a self) -> Self {
        let mut state = State::new(self.model);
        state.planned = Some(&self.hosts);
        for server in &self.model.servers {
            state.room[*server] = self.room[*server];
        }
        for (index, host) in self.hosts.iter().enumerate() {
            state.set(index, *host);
        }
        state
    }

    /// The host of an instance before the fault.
    pub(super) fn planned(&self, index: usize) -> Option<Host> {
        self.planned?[index]
    }

    /// The hosts that the component's settings allow.
    pub(super) fn candidates(&self, index: usize) -> Vec<Host> {
        let (model, instance) = (self.model, &self.model.instances[index]);
        let robot = instance
            .robot
            .or((model.robots.len() == 1).then(|| model.robots[0]));
        if instance.is_critical() {
            return robot.map(Host::full).into_iter().collect();
        }
        let component = instance.component;
        let machines = robot.into_iter().chain(model.servers.iter().copied());
        let full = machines
            .filter(|machine| component.tiers.contains(&model.tier(*machine)))
            .map(Host::full);
        let reduced = component.reduced.and(robot).map(|machine| Host {
            machine,
            reduced: true,
        });
        let pin = self.planned(index).filter(|_| component.pinned);
        full.chain(reduced)
            .filter(|host| pin.is_none_or(|pin| pin.machine == host.machine))
            .collect()
    }

    /// The candidates with a good enough route, cheapest first. The last choice stops the instance.
    pub(super) fn choices(&self, index: usize) -> Vec<Choice> {
        let priced = |host: Host| {
            Some((
                self.cost(index, host, self.round_trip(index, host.machine).ok()?),
                Some(host),
            ))
        };
        let mut choices: Vec<Choice> = self.candidates(index).into_iter().filter_map(priced).collect();
        choices.order_by_key(|(cost, _)| *cost);
        let mut stopped = Cost::default();
        stopped.0[self.model.instances[index].component.safety as usize] = 1;
        choices.push((stopped, None));
        choices
    }

    pub(super) fn cost(&self, index: usize, host: Host, round_trip: u64) -> Cost {
        let tiers = &self.model.instances[index].component.tiers;
        let rank = tiers
            .iter()
            .position(|tier| *tier == self.model.tier(host.machine));
        let rank = rank.filter(|_| !host.reduced).unwrap_or(0) as u64;
        let moved = self.planned(index).is_some_and(|planned| planned != host);
        Cost([0, 0, 0, 0, host.reduced.into(), moved.into(), rank, round_trip])
    }

    /// The longest round trip from the robots of an instance to `machine`, in microseconds.
    pub(super) fn round_trip(&self, index: usize, machine: usize) -> Result<u64, Obstacle> {
        let instance = &self.model.instances[index];
        let robots = instance
            .robot
            .as_ref()
            .map_or(&self.model.robots[..], core::slice::from_ref);
        let mut longest = None;
        for robot in robots {
            match self.network.route(*robot, machine) {
                // After a fault, a shared instance goes on for the robots that still reach it.
                None if self.planned.is_some() => {}
                None => return Err(Obstacle::NoRoute),
                Some(route) if route.round_trip > micros(instance.component.bound()) => {
                    return Err(Obstacle::Latency);
                }
                Some(route) if route.availability < instance.component.availability => {
                    return Err(Obstacle::Availability);
                }
                Some(route) => longest = longest.max(Some(route.round_trip)),
            }
        }
        longest.ok_or(Obstacle::NoRoute)
    }

    /// Starts a stopped instance on `host`, if the machine and the links have room.
    pub(super) fn put(&mut self, index: usize, host: Host) -> Result<(), Obstacle> {
        let (instance, needs) = (&self.model.instances[index], self.needs(index, host));
        if let Some(short) = (0..needs.len()).find(|k| needs[*k] > self.room[host.machine][*k]) {
            return Err(Obstacle::Resource(Resources::NAMES[short]));
        }
        let must_spread = instance.robot.is_none() && self.model.tier(host.machine) != Tier::Cloud;
        let mut siblings = self.hosts[instance.siblings.clone()].iter().flatten();
        if must_spread && siblings.any(|other| other.machine == host.machine) {
            return Err(Obstacle::Replica);
        }
        self.hosts[index] = Some(host);
        let obstacle = self.book(index, host, 1);
        obstacle
            .map_or(Ok(()), Err)
            .inspect_err(|_| self.set(index, None))
    }

    /// Whether a stopped instance could start on `host`.
    pub(super) fn fits(&mut self, index: usize, host: Host) -> Result<(), Obstacle> {
        self.put(index, host).map(|()| self.set(index, None))
    }

    /// Stops an instance, or gives it a host that is known to fit.
    pub(super) fn set(&mut self, index: usize, host: Option<Host>) {
        if let Some(old) = core::mem::replace(&mut self.hosts[index], host) {
            self.book(index, old, -1);
        }
        if let Some(host) = host {
            self.book(index, host, 1);
        }
    }

    /// How many more such instances `host` has room for.
    pub(super) fn headroom(&self, index: usize, host: Host) -> i64 {
        let pairs = self.room[host.machine].into_iter().zip(self.needs(index, host));
        pairs
            .filter_map(|(room, need)| room.checked_div(need))
            .min()
            .unwrap_or(i64::MAX)
    }

    fn needs(&self, index: usize, host: Host) -> Amounts {
        let is_reserved = self.planned(index) == Some(host) && !self.model.is_robot(host.machine);
        match (is_reserved, host.reduced) {
            (true, _) => Amounts::default(),
            (false, true) => self.model.instances[index].reduced,
            (false, false) => self.model.instances[index].needs,
        }
    }

    /// Takes (`sign` 1) or returns (-1) resources and bandwidth. The result says why a flow does not fit.
    fn book(&mut self, index: usize, host: Host, sign: i64) -> Option<Obstacle> {
        let needs = self.needs(index, host);
        for (room, need) in self.room[host.machine].iter_mut().zip(needs) {
            *room -= sign * need;
        }
        let (instances, mut obstacle) = (&self.model.instances, None);
        for (other, bandwidth) in &instances[index].flows {
            let is_shared = instances[index].robot.and(instances[*other].robot).is_none();
            let Some(there) = self.hosts[*other].filter(|_| !(is_shared && self.planned.is_some())) else {
                continue;
            };
            let Some(route) = self.network.route(host.machine, there.machine) else {
                obstacle = Some(Obstacle::NoRoute);
                continue;
            };
            for link in &route.links {
                self.bandwidth[*link] -= sign * bandwidth;
                if self.bandwidth[*link] < 0 {
                    obstacle = Some(Obstacle::Bandwidth);
                }
            }
        }
        obstacle
    }
}
