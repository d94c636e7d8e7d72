//! A rollout in a storm.

use std::time::Duration;

use super::{Defect, UpdateSetup, Updates};
use crate::ids::RobotId;
use crate::regime::Strategy;
use crate::robot::{Robot, RobotSpec};
use crate::rollout::{Command, Group, OnFailure, Plan, Progress, Resume, Stage, Threshold};
use crate::sim::draw::Random;
use crate::sim::trial::{Case, Coverage, Parts, Verdict};
use crate::sim::{Invariants, Observer, Scale, Sim, Storm, Violation, Wish};
use crate::sorted::SortedSet;
use crate::time::Time;

/// The names in the [`Coverage`] of [`storm`]. Each counts the storms in which it happened.
pub const COVERED: &[&str] = &[
    "completed",
    "rolled back",
    "paused",
    "stopped",
    "updated",
    "refused",
    "timed out",
    "failed: installer",
    "failed: wrong version",
    "failed: unhealthy",
    "failed: restarted",
    "failed: silent",
];

/// Draws the [`UpdateStorm`] of `seed`, and runs it. Returns the first promise that it breaks, and what happened in it.
pub fn storm(seed: u64) -> (Option<Violation>, Coverage) {
    let verdict = UpdateStorm::draw(seed).run(&mut ());
    (verdict.violation, verdict.coverage)
}

/// A fleet, its faults and a rollout. Its run checks the promises for tasks, and these:
///
/// - `U1`: no robot installs while it has a task, moves, lacks charge or has a fault from before.
/// - `U2`: the update never takes the fleet below a minimum number of robots.
/// - `U3`: no rollout goes on while a group exceeds a threshold.
/// - `U4`: a robot that counts as updated was healthy on the new version for the stated time.
/// - `U5`: the rollout ends completed or rolled back, and each running robot has the matching version.
#[derive(Clone, Debug)]
pub struct UpdateStorm {
    storm: Storm,
    setup: UpdateSetup,
    abort: Option<Time>,
    retries: u32,
    /// The robots that have a fault from before, and until when.
    ill: Vec<(RobotId, Time)>,
}

impl UpdateStorm {
    /// Draws a storm, with its fleet, from a seed.
    pub fn draw(seed: u64) -> Self {
        let mut random = Random::new(seed ^ 0x726f_6c6c_6f75_7421);
        let storm = fleet(seed, &mut random);
        let setup = draw(&storm, &mut random);
        let abort = random.chance(0.2).then(|| random.moment(10.0, 120.0));
        let retries = random.below(3);
        let ill = |robot: &Robot| {
            random
                .chance(0.15)
                .then(|| (robot.id(), random.moment(5.0, 60.0)))
        };
        let ill = storm.robots.iter().filter_map(ill).collect();
        UpdateStorm {
            storm,
            setup,
            abort,
            retries,
            ill,
        }
    }
}

impl Case for UpdateStorm {
    fn sift(&mut self, parts: &mut Parts<'_>) {
        self.storm.sift(parts);
        let defects = &mut self.setup.defects;
        defects.retain(|robot, defect| parts.keeps("defect", &format_args!("{robot:?}, {defect:?}")));
        parts.list("ill until", &mut self.ill);
        parts.option("abort", &mut self.abort);
    }

    fn run(&self, _observer: &mut dyn Observer) -> Verdict {
        let storm = &self.storm;
        let mut trial = Trial {
            updates: Updates::new(self.setup.clone()),
            abort: self.abort,
            retries: self.retries,
            seen: SortedSet::new(),
        };
        for (robot, until) in &self.ill {
            trial.updates.machines.entry(*robot).or_default().ill_until = *until;
        }
        // Robots restart until the rollout ends, so the fleet is not calm before that.
        let mut tasks = Invariants::of(&storm.config, &storm.robots, Time::NEVER);
        let (broken, over) = match Sim::new(storm.setup()) {
            Ok(mut sim) => (trial.run(storm, &mut sim, &mut tasks), sim.now()),
            Err(error) => (Some(("setup", error.to_string())), Time::ZERO),
        };
        let mut coverage = Coverage::default();
        coverage.count_each(trial.seen);
        let mut verdict = Verdict::new(broken, coverage, over);
        verdict.violation = tasks.violation().cloned().or(verdict.violation);
        verdict
    }
}

fn fleet(seed: u64, random: &mut Random) -> Storm {
    let mut scale = Scale {
        robots: 3 + random.below(5),
        tasks: 10,
        ..Scale::SMALL
    };
    match random.below(10) {
        0 => scale.witnesses = 1,
        1 => scale.among_robots = true,
        2 => scale.strategy = Strategy::Distributed,
        3 => scale.strategy = Strategy::Hybrid,
        _ => {}
    }
    let mut storm = Storm::draw(seed, scale);
    // Without drained robots and empty batteries, the checks know how many robots can serve.
    storm
        .commands
        .retain(|command| !matches!(command.what, Wish::Drain(..)));
    for robot in &mut storm.robots {
        let mut spec = RobotSpec::from(robot.clone());
        if let Some(battery) = &mut spec.battery {
            (battery.per_second, battery.per_metre) = (0.0, 2.0);
        }
        *robot = Robot::new(spec).expect("valid");
    }
    storm
}

struct Trial {
    updates: Updates,
    abort: Option<Time>,
    retries: u32,
    seen: SortedSet<&'static str>,
}

impl Trial {
    fn run(
        &mut self,
        storm: &Storm,
        sim: &mut Sim,
        tasks: &mut Invariants,
    ) -> Option<(&'static str, String)> {
        let end = storm.end() + Duration::from_secs(400) * storm.scale.robots;
        while sim.now() < end && tasks.violation().is_none() {
            let tick = self.updates.next_tick;
            while self.updates.step(sim, tick, tasks) {
                tasks.look(sim);
            }
            if let Some(broken) = self.updates.broken(&storm.robots) {
                return Some(broken);
            }
            self.decide(sim.now());
            if tick == storm.calm() {
                sim.begin_calm(tasks);
            }
            let has_ended = self.updates.stage().is_some_and(Stage::has_ended);
            if tick >= storm.calm() && has_ended && sim.is_over() && self.updates.unfinished(sim).is_none() {
                break;
            }
        }
        tasks.finish(sim);
        Some(("U5", self.updates.unfinished(sim)?))
    }

    /// What the operator does.
    fn decide(&mut self, now: Time) {
        let Some(rollout) = &self.updates.rollout else {
            return;
        };
        let stage = rollout.stage.to_string();
        self.seen.extend(COVERED.iter().find(|name| **name == stage));
        self.seen.extend(
            rollout
                .robots
                .values()
                .filter_map(|progress| Some(progress.outcome?.name())),
        );
        let is_stuck = rollout.robots.values().any(Progress::is_stuck);
        if is_stuck || self.abort.is_some_and(|at| at <= now) {
            if self.updates.give(Command::Abort { force: false }) {
                self.abort = None;
            }
        } else if rollout.stage == Stage::Stopped {
            let choice = if self.retries > 0 {
                Resume::Retry
            } else {
                Resume::Skip
            };
            if self.updates.give(Command::Resume(Some(choice))) {
                self.retries = self.retries.saturating_sub(1);
            }
        }
    }
}

fn draw(storm: &Storm, random: &mut Random) -> UpdateSetup {
    use Defect::{Dies, FallsBack, InstallerFails, NeverSafe, Refuses, Relapses, Unhealthy};
    let mut setup = UpdateSetup::new(random.moment(0.0, 20.0), plan(random), random.span(0.1, 8.0));
    let (share, mut survivors) = (random.pick(&[0.0, 0.15, 0.15, 1.0]), Vec::new());
    for (k, robot) in storm.robots.iter().enumerate() {
        let id = robot.id();
        setup.cells.insert(id, format!("cell-{}", k % 2));
        let may_die = k > 0 && !storm.config.is_witness(id.node());
        let defects = [
            Refuses,
            NeverSafe,
            InstallerFails,
            FallsBack,
            Unhealthy,
            Relapses,
            Dies,
        ];
        let defect = random
            .chance(share)
            .then(|| defects[random.below(6 + u32::from(may_die)) as usize]);
        setup.defects.extend(defect.map(|defect| (id, defect)));
        let breaks = storm
            .breakdowns
            .iter()
            .any(|down| down.robot == id && down.repair.is_none());
        if !breaks && defect != Some(Dies) {
            survivors.push(robot);
        }
    }
    // A minimum that the surviving robots cannot keep makes a rollout wait for a person.
    let mut minimum = |count: usize| random.corner(0.0, count.saturating_sub(1) as f64) as u32;
    setup.plan.min_robots = minimum(survivors.len());
    for ability in storm.robots.iter().take(1).flat_map(Robot::abilities) {
        let able = survivors
            .iter()
            .filter(|robot| robot.abilities().contains(ability));
        setup.plan.floor.insert(ability.clone(), minimum(able.count()));
    }
    setup
}

fn plan(random: &mut Random) -> Plan {
    let [failed, refused, timed_out] = [(); 3].map(|()| Threshold {
        robots: random.below(4),
        percent: 25 * random.below(3),
    });
    let mut second = match random.chance(0.5) {
        true => Group::percent(50),
        false => Group {
            cells: vec!["cell-0".into()],
            ..Group::default()
        },
    };
    second.approve = random.chance(0.3);
    Plan {
        groups: vec![Group::robots(1 + random.below(3)), second, Group::percent(100)],
        at_once: 1 + random.below(6),
        charge: random.below(60),
        healthy_for: random.below(8),
        timeout: 15 + random.below(30),
        silence: 3 + random.below(10),
        windows: if random.chance(0.2) {
            vec![[10, 30], [50, 1 << 40]]
        } else {
            Vec::new()
        },
        failed,
        refused,
        timed_out,
        on_failure: if random.chance(0.3) {
            OnFailure::Stop
        } else {
            OnFailure::Rollback
        },
        ..Plan::default()
    }
}
