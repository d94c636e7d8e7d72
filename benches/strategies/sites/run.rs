//! One run of a site in the simulator. It can go on after it has been measured.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime};

use fleet_core::allocate::custom::CustomAllocator;
use fleet_core::sim::Sim;
use fleet_core::urgency::class_weight;
use fleet_core::{Priority, RobotId, Time};
use fleet_simulator::run::ObjectiveChoice;
use fleet_simulator::simulate::Simulation;
use fleet_simulator::study::{Failure, mean};

use super::draw::Site;
use super::lone;
use super::record::{Key, Mode, Record, rounded};
use super::watch::{self, Order, Watch};
use crate::cpu::cpu_seconds;
use crate::nearest::NearestRobot;

pub(super) struct Run<'a> {
    site: &'a Site,
    sim: Sim,
    watch: Watch,
    /// How far it has come.
    pub(super) seconds: u32,
    cpu_seconds: Option<f64>,
}

impl<'a> Run<'a> {
    pub(super) fn start(site: &'a Site, mode: Mode, scenario: &str) -> Result<Self, Failure> {
        let (flags, allocator): (&[&str], Option<Arc<dyn CustomAllocator>>) = match mode {
            Mode::Fleet | Mode::FleetStream | Mode::Shift => (&[], None),
            Mode::Ghosts => (&["--no-traffic"], None),
            Mode::Nearest | Mode::NearestStream => {
                (&["--strategy", "centralized"], Some(Arc::new(NearestRobot)))
            }
        };
        Ok(Run {
            site,
            sim: read(site, scenario, flags)?.start(allocator, None)?,
            watch: Watch::default(),
            seconds: 0,
            cpu_seconds: Some(0.0),
        })
    }

    /// Goes on to the end that `key` names. Returns `None` after `stop`.
    pub(super) fn go(&mut self, key: Key, stop: &AtomicBool) -> Result<Option<Record>, Failure> {
        let before = cpu_seconds();
        while self.seconds < key.seconds {
            if stop.load(Ordering::Relaxed) {
                return Ok(None);
            }
            self.seconds += 1;
            let until = Time::ZERO + Duration::from_secs(self.seconds.into());
            while self.sim.step(until, &mut self.watch) {
                self.watch.foretold.read_plans(&self.sim);
            }
            self.watch.look(&self.sim);
        }
        self.cpu_seconds = self
            .cpu_seconds
            .and_then(|sum| Some(sum + cpu_seconds()? - before?));
        if self.sim.coming() == 0 && matches!(key.mode, Mode::Fleet | Mode::Ghosts | Mode::Nearest) {
            return Err("the backlog ran out of orders".into());
        }
        self.record(key).map(Some)
    }

    fn record(&self, key: Key) -> Result<Record, Failure> {
        let (watch, now) = (&self.watch, f64::from(self.seconds));
        let thirds = [0.0, 1.0, 2.0].map(|k| (now * k / 3.0, now * (k + 1.0) / 3.0));
        let judged = self.judge_critical()?;
        let count = |wanted: bool| judged.iter().filter(|in_time| **in_time == wanted).count() as u32;
        let wait = |order: &Order| order.start.map_or(now, |start| start.at) - order.submitted;
        let metres = self.sim.robots().map(|robot| robot.metres).sum();
        Ok(Record {
            key,
            delivered: thirds.map(|(from, until)| watch.delivered(from, until)),
            not_charging: thirds
                .map(|(from, until)| rounded(key.robots as f64 - watch.charging(from, until))),
            blocked: watch::blocked(&self.sim),
            in_time: count(true),
            overdue: count(false),
            set_out: mean(self.critical().map(wait)).map(rounded),
            ran_empty: watch.ran_empty.len(),
            stranded: watch.stranded,
            failed: watch.failed.len(),
            overlaps: self.sim.overlaps().map_or(0, |overlaps| overlaps.count),
            metres: f64::round(metres),
            cost: self.cost(metres).round(),
            bid_error: watch.foretold.median_error().map(|share| rounded(100.0 * share)),
            cpu_seconds: self.cpu_seconds.map(rounded),
        })
    }

    fn critical(&self) -> impl Iterator<Item = &Order> {
        self.watch
            .orders
            .values()
            .filter(|order| order.task.priority() == Priority::Critical)
    }

    /// For each critical order of which that is known: whether it is in time.
    fn judge_critical(&self) -> Result<Vec<bool>, Failure> {
        let bodies = self.sim.bodies().enumerate();
        let sizes: BTreeMap<RobotId, usize> = bodies
            .map(|(k, body)| (body.robot, self.site.size_of(k)))
            .collect();
        let mut needs = BTreeMap::new();
        for size in 0..self.site.sizes() {
            let begun = self
                .critical()
                .filter(|order| order.task.due().is_none())
                .filter_map(|order| Some((order.start?, &*order.task)));
            let own = begun.filter(|(start, _)| sizes[&start.robot] == size);
            let trips: Vec<_> = own.map(|(start, task)| (start.place, task)).collect();
            if !trips.is_empty() {
                let alone = read(self.site, &self.site.with_lone_robot(size), &[])?;
                needs.extend(
                    trips
                        .iter()
                        .map(|(_, task)| task.id())
                        .zip(lone::seconds(&alone, &trips)?),
                );
            }
        }
        let lone = |order: &Order| needs.get(&order.task.id()).copied().unwrap_or_default();
        let judged = self
            .critical()
            .filter_map(|order| order.is_in_time(lone(order), self.seconds.into()));
        Ok(judged.collect())
    }

    /// Orders have no due times, and all runs end at the same time. So only these terms of the objective can differ.
    fn cost(&self, metres: f64) -> f64 {
        let choice = ObjectiveChoice::default();
        let weights = choice.weights();
        let price = |order: &Order| {
            let class = class_weight(order.task.priority());
            let haste = class - class_weight(Priority::Normal);
            let seconds = order.done.unwrap_or(self.seconds.into()) - order.submitted;
            (weights.flowtime * class + weights.haste * haste) * seconds
        };
        weights.travel * metres + self.watch.orders.values().map(price).sum::<f64>()
    }
}

/// Reads the scenario from files, as `simulate` does. So a site that is written out gives the same run there.
pub(super) fn read(site: &Site, scenario: &str, flags: &[&str]) -> Result<Simulation, Failure> {
    let moment = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_nanos();
    let folder = std::env::temp_dir().join(format!("compare-{}-{}-{moment}", std::process::id(), site.seed));
    fs::create_dir(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let read = site.write(&folder, "run.toml", scenario).and_then(|path| {
        let flags = flags.iter().chain(&["--no-report"]).map(OsString::from);
        Simulation::read(flags.chain([path.into()]))
    });
    // A folder that stays behind is no reason to lose the run.
    let _ = fs::remove_dir_all(&folder);
    Ok(read?)
}
