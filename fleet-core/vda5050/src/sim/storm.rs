//! One storm: faults for a while, then calm until all tasks have ended.

use std::time::Duration;

use fleet_core::Time;
use fleet_core::drive::Standstill;
use fleet_core::sim::trial::Coverage;
use fleet_core::sim::{Scale, Violation};
use rand::{RngExt, SeedableRng};

use super::faults::Fault;
use super::judge::{Broken, Judge, Pallet, task_of};
use super::person::Person;
use super::site::{Random, Site};
use super::world::World;

const STEP: Duration = Duration::from_millis(100);
/// The steps between two looks of the person, who also submits the tasks.
const LOOK: u64 = 10;
/// No fault is due after the first, and none begins after the second.
const LAST: [Time; 2] = [Time::from_secs(50), Time::from_secs(70)];
const CALM: Time = Time::from_secs(92);
/// The time for each task after the calm.
const FOR_A_TASK: Duration = Duration::from_secs(150);

/// Runs the storm of a seed: vehicles deliver pallets while they, their links, their gateways, the broker and the witnesses
/// fail. Returns the first promise that was broken, and what has happened.
///
/// It checks F1, F2, T1 or B2, and L3. The scale's teams, and witnesses among the robots, are not used.
pub fn storm(seed: u64, scale: Scale) -> (Option<Violation>, Coverage) {
    let mut random = Random::seed_from_u64(seed);
    let site = Site::draw(scale, &mut random);
    let mut storm = Storm {
        due: Fault::draw(site.starts.len(), LAST[0], &mut random),
        begun: Vec::new(),
        may_need_person: vec![false; site.starts.len()],
        judge: Judge {
            pallets: vec![Pallet::Waits; site.tasks.len()],
            workers: Default::default(),
            failed: Default::default(),
        },
        person: Person::default(),
        coverage: Coverage::default(),
        world: World::new(site, random),
    };
    let broken = storm.run().err().map(|(promise, what)| Violation {
        promise,
        at: storm.world.now,
        what,
    });
    let kind = if storm.world.site.rules.is_some() {
        "site: traffic control"
    } else {
        "site: zone"
    };
    let delivered = storm.judge.pallets.iter().filter(|it| **it == Pallet::Delivered);
    storm.coverage.count("task: done", delivered.count() as u64);
    storm.coverage.count(kind, 1);
    (broken, storm.coverage)
}

struct Storm {
    world: World,
    due: Vec<Fault>,
    /// Each with the time of its beginning.
    begun: Vec<Fault>,
    /// For each vehicle, whether it has had a fault that can leave a task to a person.
    may_need_person: Vec<bool>,
    judge: Judge,
    person: Person,
    coverage: Coverage,
}

impl Storm {
    fn run(&mut self) -> Result<(), Broken> {
        let end = CALM + FOR_A_TASK * self.judge.pallets.len() as u32;
        for step in 0.. {
            self.world.step(self.world.now + STEP);
            self.judge.look(&mut self.world)?;
            self.cause_faults();
            if step % LOOK != 0 {
                continue;
            }
            if self.judge.is_over(&self.world)? {
                break;
            } else if self.world.now > end {
                return Err(("L3", format!("tasks never end: {}", self.describe())));
            }
            self.submit();
            if self.world.now >= CALM {
                self.calm()?;
            }
        }
        Ok(())
    }

    fn submit(&mut self) {
        for number in 0..self.judge.pallets.len() {
            if self
                .world
                .leader()
                .is_some_and(|node| node.record(task_of(number)).is_none())
            {
                let task = self.world.site.tasks[number].clone();
                self.world.command(|turn| turn.submit(task));
            }
        }
    }

    fn cause_faults(&mut self) {
        let (now, world) = (self.world.now, &mut self.world);
        for fault in self.begun.extract_if(.., |fault| now >= fault.at + fault.span) {
            fault.end(world);
        }
        self.due.retain(|_| now <= LAST[1]);
        let is_due = |fault: &mut Fault| {
            let unit = &world.units[fault.unit];
            let commits =
                unit.gateway.running.as_ref().and_then(|it| it.standstill()) == Some(Standstill::Commitment);
            let acts = unit
                .vehicle
                .memory
                .actions
                .iter()
                .any(|action| !action.has_ended());
            if now >= fault.at && fault.is_aimed && (commits || acts) {
                let delay = Duration::from_millis(100 * world.random.random_range(0..8));
                (fault.at, fault.is_aimed) = (now + delay, false);
            }
            now >= fault.at && !fault.is_aimed
        };
        for fault in Vec::from_iter(self.due.extract_if(.., is_due)) {
            fault.begin(world);
            self.coverage.count(fault.name, 1);
            self.may_need_person[fault.unit] |=
                fault.may_need_person(self.judge.workers.contains(&fault.unit));
            self.begun.push(Fault { at: now, ..fault });
        }
    }

    fn calm(&mut self) -> Result<(), Broken> {
        self.world.network.borrow_mut().loss = 0.0;
        self.world
            .units
            .iter_mut()
            .for_each(|unit| unit.broker.loss = 0.0);
        let described = self.describe();
        for unit in self.person.tend(&mut self.world, &mut self.judge) {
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
        let units = self
            .world
            .units
            .iter()
            .filter_map(|unit| unit.gateway.running.as_ref());
        let units = units.map(|pilot| (pilot.task(), pilot.standstill(), pilot.body().trouble()));
        format!(
            "pallets {:?}, vehicles {:?}",
            self.judge.pallets,
            Vec::from_iter(units)
        )
    }
}
