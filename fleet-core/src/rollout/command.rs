//! What people can do to a rollout.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::plan::{Artefact, Plan, require};
use super::rules::Wait;
use super::state::{Installed, Progress, Rollout, Stage, Step};
use super::view::{Seen, View};
use crate::config::Config;
use crate::invalid::{Invalid, Problem, at_most};

/// Ids of commands that a rollout remembers.
const COMMANDS: usize = 16;
/// Files of earlier rollouts that a rollout remembers.
const EARLIER: usize = 16;

/// An order of an operator.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Command {
    /// Begin a rollout. It replaces one that has ended, is paused or has stopped.
    Start(Artefact, Box<Plan>),
    /// Begin no more installations. Faulty robots still go back.
    Pause,
    /// Go on. A stopped rollout needs a choice for its faulty robots.
    Resume(Option<Resume>),
    /// Bring all updated robots back. Stuck robots try again.
    Abort {
        /// Whether to give up the minimum numbers of robots in service.
        force: bool,
    },
}

/// What becomes of robots that failed, refused or timed out.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Resume {
    /// The robots that had a fault try the update again.
    Retry,
    /// The robots that had a fault keep the previous version, and count towards no threshold.
    Skip,
}

/// Why a [`Command`] was refused.
#[derive(Clone, PartialEq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CommandError {
    /// The plan or the artefact is wrong, or does not fit the fleet.
    #[error(transparent)]
    Invalid(#[from] Invalid),
    /// This node cannot store the command.
    #[error(transparent)]
    Store(#[from] crate::store::WriteError),
    /// No rollout was ever started.
    #[error("there is no rollout: start one")]
    NoRollout,
    /// No robot has reported its software.
    #[error("no robot with an installer has reported: name an installer and a key in the robots' settings")]
    NoRobots,
    /// Another rollout is at work.
    #[error("the rollout of {0} is still at work: wait, or pause or abort it")]
    Busy(String),
    /// The command has no meaning in this stage.
    #[error("not possible, because the rollout is {0}")]
    Stage(Stage),
    /// A stopped rollout was resumed without a choice.
    #[error("the rollout has stopped ({0}): choose retry or skip for the faulty robots")]
    NoChoice(String),
    /// Robots may run another file under this version, and have no way back from it.
    #[error("robots may still run another file as version {0}: sign this file as a new version")]
    OtherFile(String),
    /// The stored rollout is damaged, or a later release has written it.
    #[error("this release cannot read the stored rollout: upgrade the orchestrators")]
    Unreadable,
}

impl Command {
    /// Returns the rollout after this command, which has the unique number `id`.
    pub(crate) fn apply(
        self,
        id: u64,
        before: Option<&Rollout>,
        view: &View<'_>,
        config: &Config,
    ) -> Result<Rollout, CommandError> {
        let mut rollout = match (self, before.cloned()) {
            (Command::Start(artefact, plan), before) => {
                artefact.check()?;
                plan.check()?;
                check_fit(&plan, view, config)?;
                Rollout::start(artefact, *plan, before, view)?
            }
            (_, None) => return Err(CommandError::NoRollout),
            (Command::Pause, Some(rollout)) => rollout.pause()?,
            (Command::Resume(choice), Some(rollout)) => rollout.resume(choice)?,
            (Command::Abort { force }, Some(rollout)) => rollout.abort(force),
        };
        rollout.commands.insert(0, id);
        rollout.commands.truncate(COMMANDS);
        Ok(rollout)
    }
}

/// Refuses a plan that could never end with this fleet.
fn check_fit(plan: &Plan, view: &View<'_>, config: &Config) -> Result<(), CommandError> {
    let count = |test: &dyn Fn(&Seen<'_>) -> bool| view.robots.values().filter(|seen| test(seen)).count();
    if count(&|seen| seen.status.is_some()) == 0 {
        return Err(CommandError::NoRobots);
    }
    let rule = "must be less than the number of such robots, or none of them can be updated";
    require(count(&|_| true) > plan.min_robots as usize, "min_robots", rule)?;
    for (ability, least) in &plan.floor {
        require(
            count(&|seen| seen.has(ability)) > *least as usize,
            &format!("floor.{ability}"),
            rule,
        )?;
    }
    for cell in plan.groups.iter().flat_map(|group| &group.cells) {
        if count(&|seen| seen.status.is_some_and(|status| status.cell == *cell)) == 0 {
            return Err(Invalid::new("groups.cells", Problem::Unknown(cell.clone())).into());
        }
    }
    let is_reached = f64::from(plan.charge) < config.charge_to.0 * 100.0;
    Ok(require(
        is_reached,
        "charge",
        "must be below the level to which robots charge",
    )?)
}

impl Rollout {
    /// Returns whether the command `id` is among the last 16 that took effect.
    pub fn has_applied(&self, id: u64) -> bool {
        self.commands.contains(&id)
    }

    fn start(
        artefact: Artefact,
        plan: Plan,
        before: Option<Rollout>,
        view: &View<'_>,
    ) -> Result<Self, CommandError> {
        let mut rollout = Rollout {
            stage: if plan.groups[0].approve {
                Stage::Paused
            } else {
                Stage::Running
            },
            artefact,
            plan,
            group: 0,
            reason: String::new(),
            robots: BTreeMap::new(),
            versions: Vec::new(),
            ticket: 0,
            commands: Vec::new(),
            earlier: Vec::new(),
        };
        require(
            rollout.window(view.utc) != Some(Wait::NoWindow),
            "windows",
            "have all closed",
        )?;
        if let Some(before) = before {
            let is_active = before.robots.values().any(|progress| progress.step != Step::Idle);
            if is_active || matches!(before.stage, Stage::Running | Stage::RollingBack) {
                return Err(CommandError::Busy(before.artefact.version));
            }
            rollout.follow_on(before, view)?;
        }
        let reported = view.robots.values().filter(|seen| seen.status.is_some()).count();
        at_most(
            "robots",
            reported.max(rollout.robots.len()),
            rollout.capacity(view.room),
        )?;
        rollout.enrol(view);
        Ok(rollout)
    }

    /// Takes over what the rollout `before` knows of the files on the robots.
    fn follow_on(&mut self, mut before: Rollout, view: &View<'_>) -> Result<(), CommandError> {
        let (version, hash) = (&self.artefact.version, self.artefact.sha256);
        let may_run = |robot| {
            let status = view.robots.get(robot).and_then(|seen| seen.status);
            status.is_none_or(|status| status.version == *version)
        };
        let is_other = |(name, file): &Installed| name == version && *file != Some(hash);
        if before.earlier.iter().any(is_other) && before.robots.keys().any(may_run) {
            return Err(CommandError::OtherFile(version.clone()));
        }
        before.earlier.retain(|installed| !is_other(installed));
        if before.artefact.version == *version {
            // Updated robots must still know their way back.
            (self.robots, self.versions) = (before.robots, before.versions);
            for progress in self.robots.values_mut() {
                (progress.group, progress.outcome, progress.skipped) = (None, None, false);
                let has_installed = progress.has_new && !progress.is_ahead();
                progress.has_other_file |= has_installed && before.artefact.sha256 != hash;
            }
        } else if before.robots.values().any(|progress| progress.has_new) {
            let is_mixed = before.robots.values().any(Progress::has_other_file);
            let installed = (
                before.artefact.version,
                (!is_mixed).then_some(before.artefact.sha256),
            );
            before.earlier.retain(|(name, _)| *name != installed.0);
            before.earlier.insert(0, installed);
            before.earlier.truncate(EARLIER);
        }
        (self.ticket, self.commands, self.earlier) = (before.ticket, before.commands, before.earlier);
        Ok(())
    }

    fn pause(mut self) -> Result<Self, CommandError> {
        if !self.stage.goes_on() && self.stage != Stage::Paused {
            return Err(CommandError::Stage(self.stage));
        }
        self.stage = Stage::Paused;
        Ok(self)
    }

    fn resume(mut self, choice: Option<Resume>) -> Result<Self, CommandError> {
        if self.stage.goes_back() {
            return Err(CommandError::Stage(self.stage));
        }
        if self.stage == Stage::Stopped && choice.is_none() {
            return Err(CommandError::NoChoice(self.reason));
        }
        for progress in self.robots.values_mut().filter(|progress| progress.is_faulty()) {
            progress.failed_reverts = 0;
            match choice {
                Some(Resume::Retry) => {
                    (progress.group, progress.outcome, progress.skipped) = (None, None, false)
                }
                Some(Resume::Skip) => progress.skipped = true,
                None => {}
            }
        }
        (self.stage, self.reason) = (Stage::Running, String::new());
        Ok(self)
    }

    fn abort(mut self, force: bool) -> Self {
        if force {
            (self.plan.min_robots, self.plan.floor) = (0, BTreeMap::new());
        }
        if self.reason.is_empty() || self.stage == Stage::Paused {
            self.reason = "aborted".into();
        }
        self.robots
            .values_mut()
            .for_each(|progress| progress.failed_reverts = 0);
        self.stage = Stage::RollingBack;
        self
    }
}
