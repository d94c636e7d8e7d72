//! Placements against brute force and an independent checker, and a robot that follows its links.

use std::collections::BTreeSet;
use std::time::Duration;

use fleet_core::Time;
use fleet_core::placement::*;
use rand::rngs::Xoshiro256PlusPlus;
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};

use crate::effort::{is_left_to_long_run, pick};

/// The machine of each instance, and whether the instance is reduced.
type Hosts = Vec<Option<(usize, bool)>>;
/// Microseconds and links between two machines.
type Route = (u64, Vec<usize>);

fn resources(random: &mut Xoshiro256PlusPlus, least: u32, most: u32) -> Resources {
    let [cpu, memory, gpu, tops] = [(); 4].map(|()| f64::from(random.random_range(least..=most)));
    let mut resources = Resources::new(cpu, memory);
    (resources.gpu, resources.tops) = (gpu, tops);
    resources
}

fn random_site(seed: u64, robots: usize, components: usize) -> Site {
    let random = &mut Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut site = Site::default();
    let tiers = [
        vec![Tier::Robot; robots],
        vec![Tier::Edge, Tier::Edge, Tier::Cloud],
    ]
    .concat();
    for (k, tier) in tiers.into_iter().enumerate() {
        let scale = if tier == Tier::Robot {
            1
        } else {
            robots.div_ceil(2) as u32
        };
        site.machines.push(Machine::new(
            &format!("m{k}"),
            tier,
            resources(random, 4 * scale, 7 * scale),
        ));
        for other in (0..k).filter(|_| tier != Tier::Robot) {
            let latency = f64::from(random.random_range(1_000..60_000)) / 1e6;
            let mut link = Link::new(
                &format!("m{other}"),
                &format!("m{k}"),
                latency,
                random.random_range(2..12).into(),
            );
            link.availability = if random.random_bool(0.2) { 0.5 } else { 1.0 };
            site.links.extend(random.random_bool(0.75).then_some(link));
        }
    }
    site.components.insert(
        "c0".into(),
        Component::new(Layer::Control, Safety::Critical, resources(random, 0, 2)),
    );
    for k in 1..=components {
        let safety = [Safety::High, Safety::Medium, Safety::Low][random.random_range(0..3)];
        let mut component = Component::new(Layer::Planning, safety, resources(random, 0, 4));
        component.rate = Some([10.0, 20.0, 40.0][random.random_range(0..3)]);
        component.availability = if random.random_bool(0.3) { 0.9 } else { 0.0 };
        component.tiers.shuffle(random);
        component.tiers.truncate(random.random_range(2..=3));
        component.reduced = random.random_bool(0.4).then(|| resources(random, 0, 2));
        component.replicas = (k == 1 && random.random_bool(0.5)).then_some(2);
        component.pinned = random.random_bool(0.1);
        site.components.insert(format!("c{k}"), component);
        let from = format!("c{}", random.random_range(0..k));
        site.flows.push(Flow::new(
            &from,
            &format!("c{k}"),
            random.random_range(1..6).into(),
        ));
    }
    site
}

/// The rules of a placement, written without the solver's code.
struct Checker<'a> {
    site: &'a Site,
    instances: Vec<(&'a Assignment, &'a Component, Option<usize>)>,
    robots: usize,
    routes: Vec<Vec<Option<Route>>>,
    is_fallback: bool,
}

fn number(machine: &str) -> usize {
    machine[1..].parse().unwrap()
}

impl<'a> Checker<'a> {
    fn new(site: &'a Site, placement: &'a Placement, loss: Option<&Loss>) -> Self {
        let (machines, robots) = (site.machines.len(), site.machines.len() - 3);
        let mut routes = vec![vec![None; machines]; machines];
        for (k, row) in routes.iter_mut().enumerate() {
            row[k] = (loss != Some(&Loss::Machine(format!("m{k}")))).then(|| (0, vec![]));
        }
        for (k, link) in site.links.iter().enumerate() {
            let is_lost = match loss {
                Some(Loss::Link(ends)) => *ends == link.between,
                Some(Loss::Machine(name) | Loss::Isolated(name)) => link.between.contains(name),
                _ => false,
            };
            let (a, b) = (number(&link.between[0]), number(&link.between[1]));
            routes[a][b] = (!is_lost).then(|| ((link.latency * 1e6).round() as u64, vec![k]));
            routes[b][a] = routes[a][b].clone();
        }
        for via in robots..machines {
            for (a, b) in (0..machines * machines).map(|k| (k / machines, k % machines)) {
                if let (Some(first), Some(second)) = (&routes[a][via], &routes[via][b])
                    && a.max(b) >= robots
                    && routes[a][b]
                        .as_ref()
                        .is_none_or(|known| first.0 + second.0 < known.0)
                {
                    routes[a][b] = Some((first.0 + second.0, [&first.1[..], &second.1].concat()));
                }
            }
        }
        let instances = placement.decisions.iter().map(|decision| &decision.assignment);
        let instances = instances
            .map(|one| {
                (
                    one,
                    &site.components[&one.component],
                    one.robot.as_deref().map(number),
                )
            })
            .collect();
        Checker {
            site,
            instances,
            robots,
            routes,
            is_fallback: loss.is_some(),
        }
    }

    fn hosts(&self, moves: &[Assignment]) -> Hosts {
        let host = |old: &Assignment| {
            let new = moves
                .iter()
                .find(|new| (&new.component, new.instance) == (&old.component, old.instance))
                .unwrap_or(old);
            Some((number(new.machine.as_ref()?), new.reduced))
        };
        self.instances.iter().map(|(old, ..)| host(old)).collect()
    }

    /// The cost of one instance. `None` if it may not run there.
    fn cost_of(&self, k: usize, host: Option<(usize, bool)>) -> Option<[u64; 7]> {
        let (_, component, robot) = self.instances[k];
        let is_alive = robot.is_some_and(|robot| self.routes[robot][robot].is_some());
        if component.safety == Safety::Critical && is_alive {
            return (host == Some((robot?, false))).then_some([0; 7]);
        }
        let Some((machine, reduced)) = host else {
            return Some(std::array::from_fn(|k| (k == component.safety as usize).into()));
        };
        let tier = self.site.machines[machine].tier;
        let rank = match reduced {
            true => component.reduced.filter(|_| tier == Tier::Robot).map(|_| 0)?,
            false => component.tiers.iter().position(|allowed| *allowed == tier)?,
        };
        let mut longest = self.routes[machine][machine].as_ref()?.0;
        for from in (0..self.robots).filter(|from| robot.map_or(!self.is_fallback, |own| own == *from)) {
            let (micros, links) = self.routes[from][machine].as_ref()?;
            let availability: f64 = links
                .iter()
                .map(|link| self.site.links[*link].availability)
                .product();
            (*micros as f64 <= 1e6 / component.rate? && availability >= component.availability)
                .then_some(())?;
            longest = longest.max(*micros);
        }
        Some([0, 0, 0, 0, reduced.into(), rank as u64, longest])
    }

    fn machines_have_room(&self, hosts: &Hosts) -> bool {
        let mut room: Vec<_> = self
            .site
            .machines
            .iter()
            .map(|machine| machine.capacity)
            .collect();
        let mut replicas = BTreeSet::new();
        self.instances
            .iter()
            .zip(hosts)
            .all(|((one, component, robot), host)| {
                let Some((machine, reduced)) = *host else {
                    return true;
                };
                let (left, needs) = (
                    &mut room[machine],
                    component.reduced.filter(|_| reduced).unwrap_or(component.needs),
                );
                left.cpu -= needs.cpu;
                left.memory -= needs.memory;
                left.gpu -= needs.gpu;
                left.tops -= needs.tops;
                let may_share = robot.is_some() || self.site.machines[machine].tier == Tier::Cloud;
                left.cpu.min(left.memory).min(left.gpu).min(left.tops) >= 0.0
                    && (may_share || replicas.insert((&one.component, machine)))
            })
    }

    fn links_have_room(&self, hosts: &Hosts) -> bool {
        let mut left: Vec<f64> = self.site.links.iter().map(|link| link.bandwidth).collect();
        for (flow, robot) in self
            .site
            .flows
            .iter()
            .flat_map(|flow| (0..self.robots).map(move |robot| (flow, robot)))
        {
            let end = |name: &String| {
                let first = self
                    .instances
                    .iter()
                    .position(|(one, ..)| one.component == *name)?;
                let replicas = self.instances[first].1.replicas;
                hosts[first + robot % replicas.unwrap_or(self.robots)]
                    .filter(|_| replicas.is_none() || !self.is_fallback)
            };
            if let (Some((a, _)), Some((b, _))) = (end(&flow.from), end(&flow.to)) {
                let Some((_, links)) = &self.routes[a][b] else {
                    return false;
                };
                links.iter().for_each(|link| left[*link] -= flow.bandwidth);
            }
        }
        left.iter().all(|left| *left >= 0.0)
    }

    /// `None` if a rule is broken.
    fn cost(&self, hosts: &Hosts) -> Option<[u64; 7]> {
        (self.machines_have_room(hosts) && self.links_have_room(hosts)).then_some(())?;
        hosts.iter().enumerate().try_fold([0; 7], |sum, (k, host)| {
            let cost = self.cost_of(k, *host)?;
            Some(std::array::from_fn(|goal| sum[goal] + cost[goal]))
        })
    }

    fn brute_force(&self, hosts: &Hosts) -> Option<[u64; 7]> {
        if hosts.len() == self.instances.len() {
            return self.cost(hosts);
        }
        let all =
            (0..self.site.machines.len()).flat_map(|machine| [Some((machine, false)), Some((machine, true))]);
        let allowed = all
            .chain([None])
            .filter(|host| self.cost_of(hosts.len(), *host).is_some());
        allowed
            .filter_map(|host| self.brute_force(&[&hosts[..], &[host]].concat()))
            .min()
    }
}

#[test]
fn small_placements_equal_brute_force() {
    let mut obstacles = BTreeSet::new();
    for seed in 0..pick(9, 200) {
        let (robots, components) = [(1, 7), (2, 4), (3, 3)][seed as usize % 3];
        let site = random_site(seed, robots, components);
        let placement = solve(&site).unwrap();
        let checker = Checker::new(&site, &placement, None);
        let best = checker.brute_force(&Vec::new()).unwrap();
        assert_eq!(checker.cost(&checker.hosts(&[])), Some(best), "seed {seed}");
        assert!(placement.optimal, "seed {seed}");
        let rejected = placement.decisions.iter().flat_map(|decision| &decision.rejected);
        obstacles.extend(rejected.map(|(_, obstacle)| obstacle.to_string()));
    }
    assert!(
        is_left_to_long_run() || obstacles.len() == 9,
        "each constraint must matter somewhere: {obstacles:?}"
    );
}

#[test]
fn each_fallback_keeps_all_rules() {
    for seed in 0..60 {
        let robots = [1, 2, 5, 16][seed as usize % 4];
        let site = random_site(seed, robots, 4);
        let placement = solve(&site).unwrap();
        assert_eq!(
            placement.fallbacks.len(),
            site.machines.len() + site.links.len() + robots
        );
        let whole = Checker::new(&site, &placement, None);
        assert!(whole.cost(&whole.hosts(&[])).is_some(), "seed {seed}");
        for Fallback { loss, moves, .. } in &placement.fallbacks {
            let checker = Checker::new(&site, &placement, Some(loss));
            assert!(
                checker.cost(&checker.hosts(moves)).is_some(),
                "seed {seed}, {loss}"
            );
            if robots > 1 {
                let some: Vec<_> = moves
                    .iter()
                    .filter(|one| one.robot.is_some() && one.instance % 2 == 0)
                    .cloned()
                    .collect();
                assert!(
                    checker.machines_have_room(&checker.hosts(&some)),
                    "seed {seed}, {loss}: only some robots switch"
                );
            }
        }
    }
}

#[test]
fn a_robot_never_stays_on_a_bad_server() {
    for seed in 0..40 {
        let placement = solve(&random_site(seed, 2, 4)).unwrap();
        for bad in 0..8 {
            let is_good = |server: &str| bad >> (number(server) - 2) & 1 == 0;
            let mut follower = Follower::new(&placement, "m0", Hysteresis::default()).unwrap();
            for second in 0..2 {
                follower.observe(Time::from_secs(second), |server| {
                    is_good(server).then_some(Duration::ZERO)
                });
            }
            assert!(
                follower
                    .current()
                    .iter()
                    .filter_map(Assignment::server)
                    .all(is_good),
                "seed {seed}"
            );
            assert_eq!(follower.current()[0].to_string(), "c0 on m0");
        }
    }
}

/// The robot has room for its planner only if its logger stops.
fn robot_and_edge() -> Site {
    let mut site = Site::default();
    site.machines
        .push(Machine::new("robot", Tier::Robot, Resources::new(2.0, 1.0)));
    site.machines
        .push(Machine::new("edge", Tier::Edge, Resources::new(8.0, 1.0)));
    site.links.push(Link::new("robot", "edge", 0.005, 100.0));
    let mut planner = Component::new(Layer::Planning, Safety::High, Resources::new(4.0, 0.0));
    planner.latency = Some(0.1);
    planner.reduced = Some(Resources::new(2.0, 0.0));
    site.components.insert("planner".into(), planner);
    site.components.insert(
        "logger".into(),
        Component::new(Layer::Data, Safety::Low, Resources::new(1.0, 0.0)),
    );
    site
}

#[test]
fn a_robot_takes_the_prepared_fallback_with_hysteresis() {
    let placement = solve(&robot_and_edge()).unwrap();
    assert_eq!(
        placement.decisions[1].rejected,
        [("robot".into(), Obstacle::Resource("cpu"))]
    );
    let prepared = &placement
        .fallback(&Loss::Link(["edge".into(), "robot".into()]))
        .unwrap()
        .moves;
    let words: Vec<_> = prepared.iter().map(ToString::to_string).collect();
    assert_eq!(words, ["logger stopped", "planner reduced on robot"]);
    let mut follower = Follower::new(&placement, "robot", Hysteresis::default()).unwrap();
    let mut switches = Vec::new();
    for tenth in 0..500 {
        let millis = match tenth {
            10..19 | 200 | 280 => None,
            // The planner allows 100 ms, whatever was planned for the link.
            30..100 => Some(100),
            100..150 => Some(101),
            _ => Some(5),
        };
        if follower.observe(Time::from_micros(tenth * 100_000), |_| {
            millis.map(Duration::from_millis)
        }) {
            switches.push((tenth, follower.current() == prepared));
        }
    }
    assert_eq!(switches, [(110, true), (381, false)]);
}

#[test]
fn a_pinned_component_stops_with_its_machine() {
    let mut site = robot_and_edge();
    site.components.get_mut("planner").unwrap().pinned = true;
    let placement = solve(&site).unwrap();
    let moves = &placement.fallback(&Loss::Machine("edge".into())).unwrap().moves;
    assert_eq!(
        moves.iter().map(ToString::to_string).collect::<Vec<_>>(),
        ["planner stopped"]
    );
}

#[test]
fn errors_name_the_field() {
    let field = |change: fn(&mut Site)| {
        let mut site = robot_and_edge();
        change(&mut site);
        solve(&site).unwrap_err().field
    };
    assert_eq!(field(|site| site.machines.clear()), "machines");
    assert_eq!(
        field(|site| site.links[0].latency = f64::NAN),
        "links[robot, edge].latency"
    );
    assert_eq!(
        field(|site| site.flows.push(Flow::new("planner", "nobody", 1.0))),
        "flows[0]"
    );
    assert_eq!(
        field(|site| site.components.get_mut("planner").unwrap().rate = Some(60.0)),
        "components.planner.rate"
    );
    assert_eq!(
        field(|site| site.components.get_mut("planner").unwrap().safety = Safety::Critical),
        "machines.robot"
    );
}
