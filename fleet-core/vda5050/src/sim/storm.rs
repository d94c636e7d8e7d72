//! One storm: faults for a while, then calm until all tasks have ended.

use std::time::Duration;

use fleet_core::drive::Standstill;
use fleet_core::sim::trial::{Case, Coverage, Parts, Verdict};
use fleet_core::sim::{Arrivals, Faults, Observer, Scale, Setup, Sim, Violation};
use fleet_core::{Ability, Place, Robot, RobotSpec, Time};
use rand::{RngExt, SeedableRng};

use super::connected::ConnectedVehicle;
use super::faults::Fault;
use super::fleet::{Fleet, robot_of};
use super::judge::{Broken, Judge, Pallet};
use super::person::Person;
use super::quirks::Quirks;
use super::site::{MAP_ID, Random, Site, TYPE};
use super::unit::Unit;
use super::vehicle::SimulatedVehicle;
use crate::{Address, Publish};

const STEP: Duration = Duration::from_millis(100);
/// The steps between two looks of the person.
const LOOK: u64 = 10;
/// No fault is due after the first, and none begins after the second.
const LAST: [Time; 2] = [Time::from_secs(50), Time::from_secs(70)];
const CALM: Time = Time::from_secs(92);
/// The time for each task after the calm.
const FOR_A_TASK: Duration = Duration::from_secs(150);

/// Draws the [`VehicleStorm`] of a seed, and runs it. Returns the first promise that was broken, and what has happened.
pub fn storm(seed: u64, scale: Scale) -> (Option<Violation>, Coverage) {
    let verdict = VehicleStorm::draw(seed, scale).run(&mut ());
    (verdict.violation, verdict.coverage)
}

/// A storm in which vehicles deliver pallets while they, their links, their gateways, the broker and the witnesses fail.
/// It checks F1 to F3, T1 or B2, and L3.
#[derive(Clone, Debug)]
pub struct VehicleStorm {
    site: Site,
    units: Vec<Unit>,
    faults: Vec<Fault>,
    /// Between the gateways and the witnesses.
    network: Faults,
    pallets: u32,
    seed: u64,
}

impl VehicleStorm {
    /// Draws a storm of this size from a seed. The scale's teams, and witnesses among the robots, are not used.
    pub fn draw(seed: u64, scale: Scale) -> Self {
        let mut random = Random::seed_from_u64(seed);
        let site = Site::draw(scale, &mut random);
        VehicleStorm {
            faults: Fault::draw(site.starts.len(), LAST[0], &mut random),
            units: site
                .starts
                .iter()
                .map(|_| Unit::draw(&site, &mut random))
                .collect(),
            network: Faults {
                loss: [0.0, 0.0, 0.02, 0.1][random.random_range(0..4)],
                delay_max: Duration::from_millis([10, 100, 200][random.random_range(0..3)]),
                ..Faults::default()
            },
            pallets: scale.tasks,
            seed: random.random(),
            site,
        }
    }

    /// Returns the LIF layout of a storm with traffic control. In other storms, ways end between nodes too.
    pub fn layout(&self) -> Option<&str> {
        self.site.rules.as_ref().map(|_| self.site.lif.as_str())
    }

    /// Runs the storm, and also returns [what each vehicle was sent](ConnectedVehicle::take_sent).
    pub fn run_with_messages(&self) -> (Verdict, Vec<Publish>) {
        self.run_with(&mut (), true)
    }

    fn run_with(&self, observer: &mut dyn Observer, keeps_messages: bool) -> (Verdict, Vec<Publish>) {
        let (units, sim) = match self.sim() {
            Ok(sim) => (self.units.len(), sim),
            Err(error) => {
                let broken = Some(("setup", error.to_string()));
                return (Verdict::new(broken, Coverage::default(), Time::ZERO), Vec::new());
            }
        };
        let mut run = Run::new(self, Fleet { sim, observer, units });
        let take = |run: &mut Run<'_>| {
            let kept = (0..units).filter(|_| keeps_messages);
            Vec::from_iter(kept.flat_map(|unit| run.fleet.unit(unit).take_sent()))
        };
        take(&mut run);
        (run.finish(), take(&mut run))
    }

    fn sim(&self) -> Result<Sim, Box<dyn std::error::Error>> {
        let (site, mut robots, mut vehicles) = (&self.site, Vec::new(), Vec::new());
        for (number, (unit, at)) in self.units.iter().zip(&site.starts).enumerate() {
            let address = Address::new("acme", &(number + 1).to_string())?;
            let vehicle = SimulatedVehicle::new(address, unit.dialect.clone(), MAP_ID, *at);
            let mut spec = RobotSpec::new(robot_of(number), Place::from(*at));
            (spec.speed, spec.capacity) = (vehicle.speed, vec![1.0]);
            spec.abilities
                .extend([Ability::of_action("pick")?, Ability::of_action("drop")?]);
            spec.abilities.extend(site.map.ability_of(TYPE).cloned());
            robots.push(Robot::new(spec)?);
            let vehicle = vehicle.with_quirks(unit.quirks).with_layout(site.map.clone());
            let vehicle = ConnectedVehicle::new(vehicle, unit.seed)?;
            vehicles.push(
                vehicle
                    .with_map(site.map.clone())
                    .with_faults(unit.loss, unit.delay)?,
            );
        }
        let tasks = site.tasks.iter().map(|task| (Duration::ZERO, task.clone()));
        let (travel, tasks) = (Box::new(site.map.travel()), Arrivals::Timed(tasks.collect()));
        let mut setup = Setup::new(site.config.clone(), travel, robots, tasks);
        (setup.faults, setup.seed) = (self.network, self.seed);
        let mut sim = Sim::new(setup)?;
        for (number, vehicle) in vehicles.into_iter().enumerate() {
            sim.set_hardware(robot_of(number), vehicle)?;
        }
        Ok(match &site.rules {
            Some(rules) => sim.with_movement(rules.clone())?,
            None => sim,
        })
    }
}

impl Case for VehicleStorm {
    fn sift(&mut self, parts: &mut Parts<'_>) {
        parts.list("fault", &mut self.faults);
        self.site.tasks.retain(|task| {
            let [from, to] = [0, 1].map(|stop| task.stops()[stop].place);
            parts.keeps("task", &format_args!("from {from:?} to {to:?}"))
        });
        parts.network(&mut self.network);
        for unit in &mut self.units {
            if !parts.keeps(
                "link",
                &format_args!("loss {}, delay {} s", unit.loss, unit.delay),
            ) {
                (unit.loss, unit.delay) = (0.0, 0.0);
            }
        }
        for unit in &mut self.units {
            if !parts.keeps("quirks", &format_args!("{:?}", unit.quirks)) {
                unit.quirks = Quirks::default();
            }
        }
    }

    fn run(&self, observer: &mut dyn Observer) -> Verdict {
        self.run_with(observer, false).0
    }
}

struct Run<'a> {
    fleet: Fleet<'a>,
    /// Of the network, after the calm.
    calm: Faults,
    due: Vec<Fault>,
    /// Each with the time of its beginning.
    begun: Vec<Fault>,
    /// For each vehicle, whether it has had a fault that can leave a task to a person.
    may_need_person: Vec<bool>,
    judge: Judge<'a>,
    person: Person,
    coverage: Coverage,
}

impl<'a> Run<'a> {
    fn new(storm: &'a VehicleStorm, fleet: Fleet<'a>) -> Self {
        Run {
            calm: Faults {
                loss: 0.0,
                ..storm.network
            },
            due: storm.faults.clone(),
            begun: Vec::new(),
            may_need_person: vec![false; fleet.units],
            judge: Judge {
                site: &storm.site,
                pallets: vec![Pallet::Waits; storm.pallets as usize],
                workers: Default::default(),
                failed: Default::default(),
            },
            person: Person::default(),
            coverage: Coverage::default(),
            fleet,
        }
    }

    fn finish(&mut self) -> Verdict {
        let broken = self.go().err();
        let kind = match self.judge.site.rules {
            Some(_) => "site: traffic control",
            None => "site: zone",
        };
        let delivered = self.judge.pallets.iter().filter(|it| **it == Pallet::Delivered);
        self.coverage.count("task: done", delivered.count() as u64);
        self.coverage.count(kind, 1);
        Verdict::new(broken, std::mem::take(&mut self.coverage), self.fleet.sim.now())
    }

    fn go(&mut self) -> Result<(), Broken> {
        let end = CALM + FOR_A_TASK * self.judge.pallets.len() as u32;
        for step in 0.. {
            let now = self.fleet.sim.now() + STEP;
            while self.fleet.sim.step(now, self.fleet.observer) {}
            self.judge.look(&mut self.fleet)?;
            self.cause_faults();
            if step % LOOK != 0 {
                continue;
            }
            if self.judge.is_over(&self.fleet)? {
                break;
            } else if now > end {
                return Err(("L3", format!("tasks never end: {}", self.describe())));
            } else if now >= CALM {
                self.calm()?;
            }
        }
        Ok(())
    }

    fn cause_faults(&mut self) {
        let (now, fleet) = (self.fleet.sim.now(), &mut self.fleet);
        for fault in self.begun.extract_if(.., |fault| now >= fault.at + fault.span) {
            fault.end(fleet);
        }
        self.due.retain(|_| now <= LAST[1]);
        let is_due = |fault: &mut Fault| {
            let commits = fleet.sim.standstill(robot_of(fault.unit)) == Some(Standstill::Commitment);
            let actions = &fleet.unit(fault.unit).vehicle.memory.actions;
            let is_at_stop = commits || actions.iter().any(|action| !action.has_ended());
            if let Some(delay) = fault.aim.take_if(|_| now >= fault.at && is_at_stop) {
                fault.at = now + delay;
            }
            now >= fault.at && fault.aim.is_none()
        };
        for fault in Vec::from_iter(self.due.extract_if(.., is_due)) {
            fault.begin(fleet);
            self.coverage.count(fault.name, 1);
            self.may_need_person[fault.unit] |=
                fault.may_need_person(self.judge.workers.contains(&fault.unit));
            self.begun.push(Fault { at: now, ..fault });
        }
    }

    fn calm(&mut self) -> Result<(), Broken> {
        let _ = self.fleet.sim.set_faults(self.calm);
        (0..self.fleet.units).for_each(|unit| self.fleet.unit(unit).broker.loss = 0.0);
        let described = self.describe();
        for unit in self.person.tend(&mut self.fleet, &mut self.judge) {
            self.coverage.count("task: waits for a person", 1);
            if !self.may_need_person[unit] && !self.judge.failed.contains(&unit) {
                return Err((
                    "F2",
                    format!(
                        "a task of vehicle {unit} waits for a person, although the vehicle knows: {described}"
                    ),
                ));
            }
        }
        Ok(())
    }

    fn describe(&self) -> String {
        let sim = &self.fleet.sim;
        let units = (0..self.fleet.units).map(robot_of).filter_map(|robot| {
            let gateway = sim.hardware::<ConnectedVehicle>(robot)?.1?;
            Some((sim.task_in_hand(robot), sim.standstill(robot), gateway.trouble()))
        });
        format!(
            "pallets {:?}, vehicles {:?}",
            self.judge.pallets,
            Vec::from_iter(units)
        )
    }
}
