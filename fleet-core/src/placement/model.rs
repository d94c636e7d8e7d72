//! A checked site, with indices for names and whole numbers for amounts.

use alloc::vec::Vec;
use alloc::{format, vec};
use core::ops::Range;

use super::site::{Component, Resources, Safety, Site, Tier};
use crate::invalid::{Invalid, Problem};
use crate::sorted::{SortedMap, SortedSet};

/// [`Resources`] in thousandths.
pub(super) type Amounts = [i64; 4];

pub(super) struct Model<'a> {
    pub site: &'a Site,
    pub robots: Vec<usize>,
    pub servers: Vec<usize>,
    /// For each machine: its links, each with the machine at the other end.
    pub neighbours: Vec<Vec<(usize, usize)>>,
    /// For each link: its two machines.
    pub ends: Vec<[usize; 2]>,
    pub instances: Vec<Instance<'a>>,
    /// For each machine: the instances that work for it alone.
    pub owned: Vec<Vec<usize>>,
}

/// One running copy of a component.
pub(super) struct Instance<'a> {
    pub name: &'a str,
    pub component: &'a Component,
    /// `None` for a replica of a shared component.
    pub robot: Option<usize>,
    /// All instances of the component.
    pub siblings: Range<usize>,
    pub needs: Amounts,
    pub reduced: Amounts,
    /// The instance at the other end of each flow, and the kbit/s.
    pub flows: Vec<(usize, i64)>,
}

impl Instance<'_> {
    pub(super) fn is_critical(&self) -> bool {
        self.component.safety == Safety::Critical
    }
}

impl<'a> Model<'a> {
    pub(super) fn new(site: &'a Site) -> Result<Self, Invalid> {
        site.check()?;
        let machines = site.machines.len();
        let (robots, servers) = (0..machines).partition(|k| site.machines[*k].tier == Tier::Robot);
        let mut model = Model {
            site,
            robots,
            servers,
            neighbours: vec![Vec::new(); machines],
            ends: Vec::new(),
            instances: Vec::new(),
            owned: vec![Vec::new(); machines],
        };
        model.add_links()?;
        let components = site.components.iter();
        let ranges = components
            .map(|(name, component)| (name.as_str(), model.add_instances(name, component)))
            .collect();
        model.add_flows(&ranges)?;
        Ok(model)
    }

    pub(super) fn tier(&self, machine: usize) -> Tier {
        self.site.machines[machine].tier
    }

    pub(super) fn is_robot(&self, machine: usize) -> bool {
        self.tier(machine) == Tier::Robot
    }

    pub(super) fn name(&self, machine: usize) -> &'a str {
        &self.site.machines[machine].name
    }

    fn add_links(&mut self) -> Result<(), Invalid> {
        let (mut machines, mut pairs) = (SortedMap::new(), SortedSet::new());
        for (index, machine) in self.site.machines.iter().enumerate() {
            if machines.insert(machine.name.as_str(), index).is_some() {
                return Err(Invalid::new("machines", Problem::Duplicate(machine.name.clone())));
            }
        }
        for (index, link) in self.site.links.iter().enumerate() {
            let invalid = |problem| Invalid::new(link.field(), problem);
            let end = |k: usize| find(&machines, &link.between[k]).map_err(invalid);
            let (a, b) = (end(0)?, end(1)?);
            if a == b || (self.is_robot(a) && self.is_robot(b)) {
                return Err(invalid(Problem::Other("must join a server and another machine")));
            }
            if !pairs.insert((a.min(b), a.max(b))) {
                return Err(invalid(Problem::Other("is given twice")));
            }
            self.ends.push([a, b]);
            self.neighbours[a].push((index, b));
            self.neighbours[b].push((index, a));
        }
        Ok(())
    }

    fn add_instances(&mut self, name: &'a str, component: &'a Component) -> Range<usize> {
        let first = self.instances.len();
        let siblings = first..first + component.replicas.unwrap_or(self.robots.len());
        for index in siblings.clone() {
            let robot = component.replicas.is_none().then(|| self.robots[index - first]);
            if let Some(robot) = robot {
                self.owned[robot].push(index);
            }
            self.instances.push(Instance {
                name,
                component,
                robot,
                siblings: siblings.clone(),
                needs: amounts(&component.needs),
                reduced: amounts(&component.reduced.unwrap_or_default()),
                flows: Vec::new(),
            });
        }
        siblings
    }

    fn add_flows(&mut self, ranges: &SortedMap<&str, Range<usize>>) -> Result<(), Invalid> {
        for (k, flow) in self.site.flows.iter().enumerate() {
            let end =
                |name| find(ranges, name).map_err(|problem| Invalid::new(format!("flows[{k}]"), problem));
            let pairs = end(&flow.from)?.cycle().zip(end(&flow.to)?.cycle());
            for (from, to) in pairs.take(self.robots.len()) {
                self.instances[from].flows.push((to, thousandths(flow.bandwidth)));
                self.instances[to].flows.push((from, thousandths(flow.bandwidth)));
            }
        }
        Ok(())
    }
}

fn find<T: Clone>(known: &SortedMap<&str, T>, name: &str) -> Result<T, Problem> {
    known
        .get(name)
        .cloned()
        .ok_or_else(|| Problem::Unknown(name.into()))
}

pub(super) fn amounts(resources: &Resources) -> Amounts {
    resources.amounts().map(thousandths)
}

pub(super) fn thousandths(amount: f64) -> i64 {
    (amount * 1e3 + 0.5) as i64
}

pub(super) fn micros(seconds: f64) -> u64 {
    (seconds * 1e6 + 0.5) as u64
}
