//! A seed gives a site, as the files that `simulate` reads.
//!
//! **What a seed gives must never change:** stored baselines rest on it. A test holds the files to their hash.

mod dice;
mod floors;
mod maps;
mod orders;
mod plan;
mod robots;
mod scan;

use std::fs;
use std::path::{Path, PathBuf};

use dice::Dice;
use floors::Kind;
pub(super) use plan::PARKING;
use plan::{CELL, Cell, Plan};
use robots::Robots;
use scan::Scan;

const STRATEGIES: [&str; 3] = ["centralized", "distributed", "hybrid"];
/// Six seeds are a round of all floors. For each floor: in which of four rounds it has the long run.
/// These give each strategy two long runs in 24 seeds.
const LONG: [usize; 6] = [0, 1, 2, 3, 0, 3];
/// The floors that are scanned, in turn. A seed that has one of these floors anyway keeps it.
const SCANNED: [Kind; 3] = [Kind::Corridors, Kind::Racks, Kind::Rooms];
/// Open orders for each robot.
const BACKLOG: usize = 2;
/// A file has an order for each robot and this many seconds: more than ghosts can do.
const QUICKEST: usize = 30;

pub(super) struct Site {
    pub(super) seed: u32,
    pub(super) kind: Kind,
    pub(super) strategy: &'static str,
    pub(super) has_long_run: bool,
    plan: Plan,
    robots: Robots,
    scan: Option<Scan>,
}

impl Site {
    /// With the number of a `scan`, the site's map is an occupancy map.
    pub(super) fn draw(seed: u32, scan: Option<u32>) -> Self {
        let (round, floor) = (seed as usize / Kind::ALL.len(), seed as usize % Kind::ALL.len());
        let kind = match scan {
            Some(_) => SCANNED[floor % SCANNED.len()],
            None => Kind::ALL[floor],
        };
        let robots = Robots::draw(&mut Dice::new(seed, 2));
        Site {
            seed,
            kind,
            strategy: STRATEGIES[(round + floor) % STRATEGIES.len()],
            has_long_run: scan.is_none() && round % 4 == LONG[floor],
            plan: kind.draw(&mut Dice::new(seed, 1), round),
            scan: scan.map(|number| Scan::draw(seed, number, robots.rooms())),
            robots,
        }
    }

    pub(super) fn scan(&self) -> Option<u32> {
        self.scan.as_ref().map(|scan| scan.number)
    }

    pub(super) const fn sizes(&self) -> usize {
        self.robots.sizes.len()
    }

    pub(super) fn size_of(&self, robot: usize) -> usize {
        self.robots.size_of(robot)
    }

    /// The scenario with a steady backlog. A longer one begins with the same run.
    pub(super) fn with_backlog(&self, robots: usize, seconds: u32) -> String {
        let pool = BACKLOG * robots;
        let mut text = format!("duration = {seconds}\npool = {pool}\n{}", self.fleet(robots));
        let orders = self
            .orders()
            .take(pool + robots * (1 + seconds as usize / QUICKEST));
        text.extend(orders.map(|keys| format!("\n[[task]]\n{keys}")));
        text
    }

    /// The scenario in which orders come at random times. None comes in the last quarter: else it would cost least to
    /// leave the last ones undone.
    pub(super) fn with_stream(&self, robots: usize, seconds: u32, per_hour: f64) -> String {
        self.with_orders(robots, seconds, self.stream(seconds * 3 / 4, per_hour))
    }

    /// The first orders, each with a random time `until` some second.
    pub(super) fn stream(&self, until: u32, per_hour: f64) -> Vec<(usize, String)> {
        let mut dice = Dice::new(self.seed, 4);
        let count = (per_hour * f64::from(until) / 3600.0).max(1.0) as usize;
        let mut times: Vec<usize> = (0..count).map(|_| dice.between(0, until as usize)).collect();
        times.sort_unstable();
        times.into_iter().zip(self.orders()).collect()
    }

    /// The scenario with these `orders`, each with its time and its other keys.
    pub(super) fn with_orders(
        &self,
        robots: usize,
        seconds: u32,
        orders: impl IntoIterator<Item = (usize, String)>,
    ) -> String {
        let mut text = format!("duration = {seconds}\n{}", self.fleet(robots));
        text.extend(
            orders
                .into_iter()
                .map(|(at, keys)| format!("\n[[task]]\nat = {at}\n{keys}")),
        );
        text
    }

    /// The scenario of one robot that neither charges nor parks. It can be sent to any point of a lane.
    pub(super) fn with_lone_robot(&self, size: usize) -> String {
        self.with_lone_orders(size, self.orders().next().as_deref())
    }

    /// The same, with these `orders` one after the other.
    pub(super) fn with_lone_orders<'a>(
        &self,
        size: usize,
        orders: impl IntoIterator<Item = &'a str>,
    ) -> String {
        let mut text = format!(
            "pool = 1\n{}reach = {CELL}\n{}",
            self.floor(),
            self.robots.table(0, size)
        );
        text.extend(orders.into_iter().map(|keys| format!("\n[[task]]\n{keys}")));
        text
    }

    /// Writes a scenario and the map to the site's own folder within `folder`. Returns the path of the scenario.
    pub(super) fn write(&self, folder: &Path, name: &str, scenario: &str) -> Result<PathBuf, String> {
        let radius = self.robots.sizes[0].0;
        let (own, files) = match &self.scan {
            Some(scan) => (
                format!("site-{}-scan-{}", self.seed, scan.number),
                maps::scanned_files(scan, &self.plan, radius),
            ),
            None => (
                format!("site-{}", self.seed),
                maps::files(self.kind, &self.plan, radius),
            ),
        };
        let folder = folder.join(own);
        let write = || {
            fs::create_dir_all(&folder)?;
            for (name, content) in &files {
                fs::write(folder.join(name), content)?;
            }
            fs::write(folder.join(name), scenario)
        };
        write().map_err(|error| format!("{}: {error}", folder.display()))?;
        Ok(folder.join(name))
    }

    fn orders(&self) -> impl Iterator<Item = String> {
        orders::orders(Dice::new(self.seed, 3), &self.plan.stations)
    }

    fn fleet(&self, robots: usize) -> String {
        let names =
            |name: &str, count| Vec::from_iter((1..=count).map(|k| format!("\"{name}-{k}\""))).join(", ");
        let mut text = format!(
            "strategy = \"{}\"\n{}reach = 0.5\nstations = [{}]\nparking = [{}]\n",
            self.strategy,
            self.floor(),
            names("station", self.plan.stations.len()),
            names("park", PARKING),
        );
        text.extend((0..robots).map(|k| self.robots.table(k, self.size_of(k)) + &self.robots.battery(k)));
        text
    }

    /// What all scenarios of the site have. It ends within the table `[traffic]`.
    fn floor(&self) -> String {
        format!(
            "name = \"site-{seed}-{}\"\nseed = {seed}\nmap = \"{}\"\nresources = [\n{}]\n{}",
            self.kind.name(),
            maps::SITE,
            self.resources(),
            self.robots.common_tables(),
            seed = self.seed,
        )
    }

    fn resources(&self) -> String {
        let line = |kind: &str, k: usize, place: String| {
            format!("  {{ name = \"{kind}-{k}\", kind = \"{kind}\", {place} }},\n")
        };
        let chargers =
            (1..=self.plan.chargers.len()).map(|k| line("charger", k, format!("stops = [\"charger-{k}\"]")));
        let lifts =
            (1..=self.plan.lifts.len()).map(|k| line("lift", k, format!("stops = {}", maps::lift_stops(k))));
        let doors = (1..)
            .zip(&self.plan.doors)
            .map(|(k, door)| line("door", k, format!("regions = [{:?}]", self.square_around(*door))));
        chargers.chain(lifts).chain(doors).collect()
    }

    /// A region is never turned. At any angle, a robot that passes through the cell also crosses this square.
    fn square_around(&self, cell: Cell) -> [f64; 4] {
        let ([x, y], half) = match &self.scan {
            Some(scan) => (scan.centre(cell), scan.cell / 2.0),
            None => (cell.centre(), CELL / 2.0),
        };
        [x - half, y - half, x + half, y + half]
    }
}
