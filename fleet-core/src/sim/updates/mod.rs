//! A [rollout](crate::rollout) in a simulation: the robots' installers, and the operator.

mod check;
mod storm;

use std::collections::BTreeMap;
use std::time::Duration;

pub use storm::{COVERED, UpdateStorm, storm};

use super::happening::{Doing, Observer};
use super::mishap::Trouble;
use super::slot::Slot;
use super::world::Sim;
use crate::health::{Effect, Restriction};
use crate::ids::RobotId;
use crate::rollout::{Artefact, Command, CommandError, DOCUMENT, Job, Plan, Rollout, Software, Stage};
use crate::sorted::SortedMap;
use crate::time::Time;

/// Time between two looks of the robots' programs at their nodes.
const TICK: Duration = Duration::from_millis(500);
const OLD: &str = "1";
const NEW: &str = "2";

/// What goes wrong with the new version on one robot.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Defect {
    /// The robot does not trust the artefact.
    Refuses,
    /// The robot never becomes safe.
    NeverSafe,
    /// The installer reports an error.
    InstallerFails,
    /// The robot restarts with the old version.
    FallsBack,
    /// The robot is never healthy on the new version.
    Unhealthy,
    /// The robot falls ill after half of the time that it must be healthy.
    Relapses,
    /// The robot never starts again.
    Dies,
}

/// A rollout from version 1 to version 2.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct UpdateSetup {
    /// When the operator starts it. The operator approves each group at once.
    pub at: Time,
    /// The groups, limits and thresholds of the rollout.
    pub plan: Plan,
    /// How long a robot is off while it installs.
    pub install: Duration,
    /// The robots on which the update goes wrong.
    pub defects: BTreeMap<RobotId, Defect>,
    /// The cell of each robot that has one.
    pub cells: BTreeMap<RobotId, String>,
}

impl UpdateSetup {
    /// Creates a rollout without defects.
    pub const fn new(at: Time, plan: Plan, install: Duration) -> Self {
        UpdateSetup {
            at,
            plan,
            install,
            defects: BTreeMap::new(),
            cells: BTreeMap::new(),
        }
    }
}

/// What is true of one robot, whatever the witnesses believe.
#[derive(Clone, Default, Debug)]
struct Machine {
    has_new: bool,
    boot: u32,
    started: Time,
    /// The longest time in good health on the new version.
    proven: Option<Duration>,
    /// A fault that has nothing to do with the update lasts from the start until then.
    ill_until: Time,
    /// Whether the update keeps a healthy robot from work.
    is_out: bool,
    /// The state of the body, if it ever installed when it should not have.
    unready: Option<String>,
}

/// Runs a rollout in a [`Sim`].
#[derive(Clone, Debug)]
pub struct Updates {
    setup: UpdateSetup,
    machines: SortedMap<RobotId, Machine>,
    next_tick: Time,
    /// The command that the operator repeats, and its id.
    command: Option<Command>,
    id: u64,
    refusal: Option<CommandError>,
    /// The latest committed state, and its version.
    rollout: Option<Rollout>,
    version: u64,
    changed: Time,
}

impl Updates {
    /// Prepares the rollout.
    pub fn new(setup: UpdateSetup) -> Self {
        Updates {
            command: Some(Command::Start(
                Artefact::new(NEW, "robot", [0; 32]),
                Box::new(setup.plan.clone()),
            )),
            changed: setup.at,
            setup,
            machines: SortedMap::new(),
            next_tick: Time::ZERO,
            id: 0,
            refusal: None,
            rollout: None,
            version: 0,
        }
    }

    /// Returns the latest state of the rollout and the time of its last change, once it has started.
    pub fn rollout(&self) -> Option<(&Rollout, Time)> {
        Some((self.rollout.as_ref()?, self.changed))
    }

    /// Returns why the witnesses last refused a command.
    pub const fn refusal(&self) -> Option<&CommandError> {
        self.refusal.as_ref()
    }

    /// Returns whether the rollout has ended, or has not moved for longer than its plan explains.
    pub fn is_over(&self, now: Time) -> bool {
        let plan = &self.setup.plan;
        let opens = plan.windows.iter().map(|[from, _]| from.unsigned_abs()).max();
        let patience = [plan.timeout, plan.healthy_for, plan.silence]
            .map(u64::from)
            .iter()
            .sum();
        let since = self.changed.max(Time::from_secs(opens.unwrap_or(0)));
        self.stage().is_some_and(Stage::has_ended) || now.since(since) > Duration::from_secs(patience)
    }

    fn stage(&self) -> Option<Stage> {
        self.rollout.as_ref().map(|rollout| rollout.stage)
    }

    /// Call this in place of [`Sim::step`].
    pub fn step(&mut self, sim: &mut Sim, until: Time, observer: &mut dyn Observer) -> bool {
        if sim.step(until.min(self.next_tick), observer) {
            return true;
        }
        if until < self.next_tick {
            return false;
        }
        self.next_tick = sim.now + TICK;
        for slot in sim.robots.clone() {
            self.run_program(sim, slot, observer);
        }
        self.read(sim);
        self.operate(sim, observer);
        true
    }

    fn read(&mut self, sim: &Sim) {
        let documents = sim.nodes().filter_map(|node| node.document(DOCUMENT));
        if let Some(latest) = documents.max_by_key(|document| document.version())
            && latest.version() > self.version
        {
            (self.rollout, self.version, self.changed) =
                (Rollout::decode(latest.value()), latest.version(), sim.now);
        }
    }

    /// Gives a command, unless another one is on its way. Returns whether it did.
    fn give(&mut self, command: Command) -> bool {
        let is_free = self.command.is_none();
        if is_free {
            (self.command, self.id) = (Some(command), self.id + 1);
        }
        is_free
    }

    fn operate(&mut self, sim: &mut Sim, observer: &mut dyn Observer) {
        if self.stage() == Some(Stage::Paused) {
            self.give(Command::Resume(None));
        }
        // Every witness that takes itself for the leader gets the command.
        for slot in sim.witnesses.clone() {
            let Some(command) = self.command.as_ref().filter(|_| sim.now >= self.setup.at) else {
                return;
            };
            let answer = sim.with(slot, observer, |node, now, travel| match node.leads(now) {
                true => node.turn(now, travel).command_rollout(self.id, command.clone()),
                false => Ok(false),
            });
            match answer {
                Some(Ok(true) | Err(CommandError::Stage(_) | CommandError::NoChoice(_))) => {
                    self.command = None
                }
                Some(Err(error)) => self.refusal = Some(error),
                _ => {}
            }
        }
    }

    fn run_program(&mut self, sim: &mut Sim, slot: usize, observer: &mut dyn Observer) {
        let place = &sim.slots[slot];
        let (Some(body), true) = (&place.body, place.runs()) else {
            return;
        };
        let robot = place.node.id().robot();
        let software = self.software(robot, place.boot, body.doing(), sim.now);
        let is_healthy = software.healthy;
        let effect = if is_healthy { Effect::None } else { Effect::Drain };
        let job = sim.turn(slot, observer, |turn| {
            turn.restrict(Restriction::new(effect, [])).ok()?;
            turn.set_software(software).ok()?;
            turn.take_update_job()
        });
        self.machines.entry(robot).or_default().is_out = is_healthy && sim.slots[slot].node.is_updating();
        if let Some(Some(job)) = job.filter(|_| sim.slots[slot].up) {
            self.run_job(&job, sim, slot, observer);
        }
    }

    fn software(&mut self, robot: RobotId, boot: u32, doing: Doing, now: Time) -> Software {
        let (machine, defect) = (
            self.machines.entry(robot).or_default(),
            self.setup.defects.get(&robot),
        );
        if machine.boot != boot {
            (machine.boot, machine.started) = (boot, now);
        }
        let age = now.since(machine.started);
        let healthy = match defect.filter(|_| machine.has_new) {
            Some(Defect::Unhealthy) => false,
            Some(Defect::Relapses) => (age * 2).as_secs() < self.setup.plan.healthy_for.into(),
            _ => now >= machine.ill_until,
        };
        machine.proven = machine.proven.max((healthy && machine.has_new).then_some(age));
        Software {
            version: if machine.has_new { NEW } else { OLD }.into(),
            cell: self.setup.cells.get(&robot).cloned().unwrap_or_default(),
            healthy,
            // The node itself must know that a robot with a task, or at a charger, is not ready.
            safe: doing != Doing::Retreating && defect != Some(&Defect::NeverSafe),
        }
    }

    fn run_job(&mut self, job: &Job, sim: &mut Sim, slot: usize, observer: &mut dyn Observer) {
        let robot = sim.slots[slot].node.id().robot();
        let defect = self.setup.defects.get(&robot).copied();
        let result = match (job, defect) {
            (Job::Fetch(_), Some(Defect::Refuses)) => Err("no trusted key has signed the artefact"),
            (Job::Fetch(_), _) => Ok(()),
            (Job::Install(_), Some(Defect::InstallerFails)) => Err("the disk is full"),
            _ => {
                let machine = self.machines.entry(robot).or_default();
                machine.unready = unready(&sim.slots[slot], &self.setup.plan).or(machine.unready.take());
                if matches!(job, Job::Install(_)) && sim.now < machine.ill_until {
                    machine.unready = Some("a health check failed".into());
                }
                machine.has_new = matches!(job, Job::Install(_)) && defect != Some(Defect::FallsBack);
                let restart = (defect != Some(Defect::Dies)).then_some(self.setup.install);
                return sim.befall(slot, Trouble::crash(restart), observer);
            }
        };
        sim.turn(slot, observer, |turn| turn.finish_update_job(result));
    }
}

/// Describes a robot that must not install now.
fn unready(slot: &Slot, plan: &Plan) -> Option<String> {
    let body = slot.body.as_ref()?;
    let (doing, level) = (body.doing(), body.level().unwrap_or(1.0));
    let is_still = matches!(doing, Doing::Idle | Doing::Charging) && slot.node.is_clear();
    (!is_still || level * 100.0 < plan.charge.into()).then(|| format!("{doing:?}, battery {level:.2}"))
}
