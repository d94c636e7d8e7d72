//! The second half of a storm: good and bad versions go on trial, and the leader promotes or rolls back each.

use std::time::Duration;

use rand::RngExt;

use super::writers::{declare, set_members};
use super::{Broken, CALM, END, MACHINES, ROBOTS, Storm, TICK};
use crate::health::{Effect, Restriction};
use crate::node::Node;
use crate::output::Event;
use crate::settings::{Change, FleetSettings, Item, Key, Layer, Parameters, Value, Values};
use crate::sorted::SortedSet;
use crate::time::Time;

/// The groups in their order, with their robots. Robot 0 gets a version only when all do.
const GROUPS: [(&str, &[usize]); 2] = [("first", &[1]), ("second", &[1, 2])];
/// The parameter whose value names the attempt that wrote it.
const NAME: &str = "attempt";
const HEALTHY_FOR: Duration = Duration::from_secs(3);
const TIMEOUT: i64 = 6;

/// What a bad version does to a robot that has run it for a second.
#[derive(Clone, Copy, PartialEq)]
enum Defect {
    Sickens(usize),
    Kills(usize),
}

/// What a robot runs, and since when.
#[derive(Clone, Copy)]
struct Run {
    version: u64,
    attempt: usize,
    since: Time,
    healthy_since: Option<Time>,
}

#[derive(Default)]
struct Trials {
    /// By the number of the attempt, less one. Attempt 0 is the default.
    defects: Vec<Option<Defect>>,
    runs: [Option<Run>; ROBOTS],
    /// Each robot and version where the robot has been healthy for long enough.
    proven: SortedSet<(usize, u64)>,
    /// Each robot and version where the robot was ill when it got the version.
    excused: SortedSet<(usize, u64)>,
    /// The newest settings that a node has had.
    latest: FleetSettings,
}

fn attempt(values: &Values) -> usize {
    match values.get(&Key::Value(Layer::Fleet, NAME.into())) {
        Some(Item::Value(Value::Integer(number))) => *number as usize,
        _ => 0,
    }
}

impl Storm {
    pub(super) fn run_trials(&mut self) -> Result<(), Broken> {
        let mut trials = Trials::default();
        (0..MACHINES).try_for_each(|at| self.start(at))?;
        while self.cluster.now < CALM {
            // With a crash in every tick, no robot would ever be healthy for long enough.
            if self.random.random_bool(self.plan.writes) {
                self.disturb()?;
            }
            let defect = self.draw_defect();
            if self.plan.writes_in.has(self.cluster.now) {
                self.stage(&mut trials, defect);
            }
            self.tick_trials(&mut trials)?;
        }
        self.cluster.begin_calm();
        self.plan.successors = None;
        self.settle_trials(&mut trials)?;
        let (first, defect) = (trials.defects.len() + 1, self.draw_defect());
        let (version, end) = (trials.latest.version(), self.cluster.now + END.since(CALM));
        while trials.latest.version() == version {
            if self.cluster.now > end {
                return Err(("C4", "the leader cannot stage a version".into()));
            }
            (0..MACHINES).try_for_each(|at| self.start(at))?;
            self.stage(&mut trials, defect);
            self.tick_trials(&mut trials)?;
        }
        self.settle_trials(&mut trials)?;
        match (attempt(trials.latest.values()) >= first, defect) {
            (false, None) => Err(("C6", "the leader has rolled back a good version".into())),
            (true, Some(_)) => Err(("C6", "the leader has promoted a bad version".into())),
            _ => Ok(()),
        }
    }

    fn draw_defect(&mut self) -> Option<Defect> {
        let victim = self.random.random_range(1..ROBOTS);
        match self.random.random_range(0..4) {
            0 => Some(Defect::Sickens(victim)),
            1 => Some(Defect::Kills(victim)),
            _ => None,
        }
    }

    /// Runs until no write is under way, no trial runs, and all robots run the latest version.
    fn settle_trials(&mut self, trials: &mut Trials) -> Result<(), Broken> {
        let (mut quiet_since, end) = (self.cluster.now, self.cluster.now + END.since(CALM));
        // By then the witnesses have finished a write whose writer has crashed.
        while self.cluster.now < quiet_since + self.config.suspicion * 2 {
            (0..MACHINES).try_for_each(|at| self.start(at))?;
            self.tick_trials(trials)?;
            let version = trials.latest.version();
            let all_run_it = trials
                .runs
                .iter()
                .all(|run| run.map_or(0, |run| run.version) == version);
            let mut witnesses = (0..MACHINES).filter(|at| self.is_witness(*at));
            let are_ready = witnesses.all(|at| self.cluster.node(at).is_some_and(Node::is_ready));
            let is_changing = !self.config.successors.is_empty();
            if trials.latest.stage().is_some() || !all_run_it || !are_ready || is_changing {
                quiet_since = self.cluster.now;
            }
            if self.cluster.now > end {
                return Err((
                    "C6",
                    format!("version {version} is on trial, or not all robots run it"),
                ));
            }
        }
        Ok(())
    }

    /// The leader stages a new attempt, unless one is on trial.
    fn stage(&mut self, trials: &mut Trials, defect: Option<Defect>) {
        for at in 0..MACHINES {
            self.cluster.call(at, |turn| {
                if !turn.leads() || turn.node.fleet_settings().stage().is_some() {
                    return;
                }
                trials.defects.push(defect);
                let change = change(turn.node.fleet_settings(), trials.defects.len());
                let _ = turn.change_settings(&change);
            });
        }
    }

    fn tick_trials(&mut self, trials: &mut Trials) -> Result<(), Broken> {
        self.change_witnesses();
        self.check_trials(trials)?;
        (0..ROBOTS).for_each(|at| self.apply_defect(at, trials));
        let until = self.cluster.now + TICK;
        loop {
            self.check_trials(trials)?;
            if !self.cluster.step(until) {
                return self.check_trials(trials);
            }
        }
    }

    fn apply_defect(&mut self, at: usize, trials: &mut Trials) {
        let (Some(run), now) = (&mut trials.runs[at], self.cluster.now) else {
            return;
        };
        let defect = run.attempt.checked_sub(1).and_then(|k| trials.defects[k]);
        let defect = defect.filter(|_| now >= run.since + Duration::from_secs(1));
        if defect == Some(Defect::Kills(at)) {
            self.cluster.machines[at].node = None;
            return;
        }
        let is_sick = defect == Some(Defect::Sickens(at));
        run.healthy_since = (!is_sick).then(|| run.healthy_since.unwrap_or(now));
        let restriction = Restriction::new(if is_sick { Effect::Drain } else { Effect::None }, []);
        self.cluster.call(at, |turn| turn.restrict(restriction));
    }

    fn check_trials(&mut self, trials: &mut Trials) -> Result<(), Broken> {
        let now = self.cluster.now;
        for (at, run) in trials.runs.iter().enumerate() {
            // The robot's clock may be fast by a thousandth.
            let least = HEALTHY_FOR - HEALTHY_FOR / 1_000;
            let proven = run.filter(|run| run.healthy_since.is_some_and(|since| now >= since + least));
            trials.proven.extend(proven.map(|run| (at, run.version)));
        }
        for (at, event) in std::mem::take(&mut self.cluster.events) {
            let Some(node) = self.cluster.node(at) else {
                continue;
            };
            match event {
                Event::Document { .. } => {
                    for version in trials.latest.version() + 1..=node.fleet_settings().version() {
                        self.coverage
                            .count(trials.check_revision(node.fleet_settings(), version)?, 1);
                        trials.latest.clone_from(node.fleet_settings());
                    }
                }
                Event::Parameters(parameters) if at < ROBOTS => {
                    if trials.runs[at].is_some_and(|run| run.healthy_since.is_none()) {
                        trials.excused.insert((at, parameters.version()));
                    }
                    trials.runs[at] = Some(Run::of(&parameters, now));
                }
                _ => {}
            }
        }
        for (at, run) in trials.runs.iter_mut().enumerate() {
            run.take_if(|_| self.cluster.node(at).is_none());
        }
        Ok(())
    }
}

impl Run {
    fn of(parameters: &Parameters, now: Time) -> Self {
        Run {
            version: parameters.version(),
            attempt: parameters.get(NAME).and_then(Value::as_f64).unwrap_or(0.0) as usize,
            since: now,
            healthy_since: Some(now),
        }
    }
}

impl Trials {
    /// Checks how `version` follows from the one before. Returns its name in the coverage.
    fn check_revision(&self, settings: &FleetSettings, version: u64) -> Result<&'static str, Broken> {
        let stage = |version| {
            settings
                .revision(version)
                .and_then(|revision| revision.stage.as_deref())
        };
        let (tried, values) = (version - 1, settings.values_at(version));
        let Some(step) = GROUPS.iter().position(|(group, _)| stage(tried) == Some(group)) else {
            return Ok("trial: begun");
        };
        if values != settings.values_at(tried) {
            let stable = settings
                .stable_version(tried)
                .and_then(|stable| settings.values_at(stable));
            return match values == stable && stage(version).is_none() {
                true => Ok("trial: rolled back"),
                false => Err(("C5", format!("version {version} is not the one before the trial"))),
            };
        }
        let mut robots = GROUPS[step].1.iter().map(|at| (*at, tried));
        let has_proof = robots.clone().any(|run| self.proven.contains(&run));
        let is_missing = |run: &_| !(self.proven.contains(run) || (has_proof && self.excused.contains(run)));
        if let Some((at, _)) = robots.find(is_missing) {
            return Err((
                "C5",
                format!("version {tried} was promoted without the health of robot {at}"),
            ));
        }
        match (stage(version), GROUPS.get(step + 1)) {
            (None, None) => Ok("trial: promoted to all"),
            (Some(stage), Some((next, _))) if stage == *next => Ok("trial: promoted to the next group"),
            _ => Err(("C5", format!("version {version} is not for the next group"))),
        }
    }
}

fn change(settings: &FleetSettings, attempt: usize) -> Change {
    let mut change = Change::new(settings, "storm", "test");
    change.stage = Some(GROUPS[0].0.into());
    declare(&mut change, NAME);
    for (group, robots) in GROUPS {
        set_members(&mut change, group, robots);
    }
    for (name, value) in [
        (NAME, Value::Integer(attempt as i64)),
        ("promote_after", HEALTHY_FOR.as_secs_f64().into()),
        ("promote_timeout", Value::Integer(TIMEOUT)),
        (
            "promote_through",
            Value::Text(GROUPS.map(|(group, _)| group).join(",")),
        ),
    ] {
        change.set(Key::Value(Layer::Fleet, name.into()), Item::Value(value));
    }
    change
}
