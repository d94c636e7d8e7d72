//! `fleetctl settings`: the settings of a working fleet.

mod print;

use std::collections::{BTreeMap, BTreeSet};
use std::io::{IsTerminal, stdin};
use std::path::PathBuf;

use clap::Subcommand;
use fleet_core::RobotId;
use fleet_core::settings::{Change, FleetSettings, Item, Key, SettingsError, Values};
use fleet_site::fleet_settings::robots_in;
use fleet_site::protocol::{Configure, GetSettings};
use serde::Serialize;

use super::{Asker, Failure, show};
use crate::fleet_settings::text::{self, Source};
use crate::out::{self, outln};
use crate::{names, node};

/// What to do with the settings.
#[derive(Subcommand, Clone)]
pub(crate) enum Command {
    /// Print the settings, as `apply` reads them
    Get {
        /// An earlier version
        #[arg(value_name = "VERSION", conflicts_with = "robot")]
        at: Option<u64>,
        /// Show the values for this robot, and the layer of each
        #[arg(long, value_parser = text::robot)]
        robot: Option<RobotId>,
    },
    /// Set and remove values, all in one version
    Set {
        /// A key is NAME, group.GROUP.NAME, robot.ROBOT.NAME, members.GROUP, parameter.NAME, place.NAME, resource.NAME or round.NAME
        #[arg(value_name = "KEY=VALUE", value_parser = text::assignment, required_unless_present_any = ["unset", "stage"])]
        values: Vec<(Key, Item)>,
        /// Remove this key
        #[arg(long, value_name = "KEY", value_parser = text::key)]
        unset: Vec<Key>,
        /// Give the new version only to this group, until `promote` or `rollback`. With promote_after=SECONDS the leader
        /// decides, by the health of the group
        #[arg(long, value_name = "GROUP")]
        stage: Option<String>,
        #[command(flatten)]
        how: How,
    },
    /// Replace all settings by those in TOML files; shows the difference and asks first
    Apply {
        /// A TOML file with settings, or a folder of such files
        path: PathBuf,
        /// Give the new version only to this group
        #[arg(long, value_name = "GROUP")]
        stage: Option<String>,
        /// Do not ask
        #[arg(long)]
        yes: bool,
        #[command(flatten)]
        how: How,
    },
    /// Give the staged version to all robots
    Promote(How),
    /// Give all robots the values of an earlier version, as a new version
    Rollback {
        /// The version to restore; by default the last earlier one that all robots had
        #[arg(value_name = "VERSION")]
        to: Option<u64>,
        #[command(flatten)]
        how: How,
    },
    /// Show the difference between two versions
    Diff {
        /// The version to compare from; by default the last earlier one that all robots had
        from: Option<u64>,
        /// The version to compare to; by default the latest
        to: Option<u64>,
    },
    /// List the versions, with who made each and why
    History,
    /// Show the version that each robot runs
    Status,
}

/// The options of every change.
#[derive(clap::Args, Clone)]
pub(crate) struct How {
    /// The reason, for the history
    #[arg(long, value_name = "TEXT", required_unless_present = "dry_run")]
    why: Option<String>,
    /// Refuse the change unless the settings still have this version
    #[arg(long, value_name = "VERSION")]
    expect: Option<u64>,
    /// Check the change and show the difference, but change nothing
    #[arg(long)]
    dry_run: bool,
}

struct Fleet {
    asker: Asker,
    settings: FleetSettings,
    robots: BTreeMap<String, Option<u64>>,
    json: bool,
}

impl From<SettingsError> for Failure {
    fn from(error: SettingsError) -> Self {
        match error {
            SettingsError::Conflict { .. } | SettingsError::Unreadable => Failure::Refused(error.to_string()),
            _ => Failure::Input(names::readable(&error.to_string())),
        }
    }
}

pub(super) fn run(asker: Asker, command: &Command, json: bool) -> Result<(), Failure> {
    let fleet = Fleet::read(asker, json)?;
    let settings = &fleet.settings;
    match command {
        Command::Get {
            robot: Some(robot), ..
        } => print::parameters(&settings.parameters(*robot), json),
        Command::Get { at, .. } => {
            let version = at.unwrap_or(settings.version());
            print::values(settings, version, &fleet.values_at(Some(version))?, json);
        }
        Command::Diff { from, to } => {
            let (before, after) = (
                fleet.values_at(*from)?,
                fleet.values_at(to.or(Some(settings.version())))?,
            );
            show::answer(&print::difference_list(&before, &after), json, |_| {
                print::diff(&before, &after)
            });
        }
        Command::History => print::history(settings, json),
        Command::Status => print::status(settings, &fleet.robots, json),
        Command::Set {
            values,
            unset,
            stage,
            how,
        } => fleet.change(fleet.edited(values, unset, stage.clone())?, how, false)?,
        Command::Apply {
            path,
            stage,
            yes,
            how,
        } => {
            let mut source = Source::read(path)?;
            source.stage = stage.clone().or(source.stage);
            fleet.change(source, how, !yes)?;
        }
        Command::Promote(how) => fleet.give_to_all(Some(settings.version()), how)?,
        Command::Rollback { to, how } => fleet.give_to_all(*to, how)?,
    }
    Ok(())
}

/// What came of a change.
#[derive(Serialize)]
struct Changed<'a> {
    version: u64,
    stage: Option<&'a str>,
    changed: bool,
    differences: Vec<print::Difference>,
}

impl Fleet {
    fn read(asker: Asker, json: bool) -> Result<Self, Failure> {
        let state = asker.ask(&GetSettings::default())?.into_inner();
        Ok(Fleet {
            asker,
            settings: FleetSettings::decode(&state.settings)?,
            robots: state.robots,
            json,
        })
    }

    /// Without a version, returns the values of the last earlier one that all robots had.
    fn values_at(&self, version: Option<u64>) -> Result<Values, Failure> {
        let before = self.settings.version().saturating_sub(1);
        let version = version.or(self.settings.stable_version(before)).unwrap_or(before);
        let missing = || {
            Failure::Input(format!(
                "the history has no version {version}: see fleetctl settings history"
            ))
        };
        self.settings.values_at(version).ok_or_else(missing)
    }

    fn edited(&self, set: &[(Key, Item)], unset: &[Key], stage: Option<String>) -> Result<Source, Failure> {
        if let (Some(group), None) = (self.settings.stage(), &stage) {
            let message = format!(
                "a change is staged to {group}: promote it, roll it back, or add to it with --stage {group}"
            );
            return Err(Failure::Refused(message));
        }
        let mut values = self.settings.values().clone();
        if let Some(key) = unset.iter().find(|key| values.remove(key).is_none()) {
            return Err(Failure::Input(format!(
                "--unset: {} is not set",
                text::show_key(key)
            )));
        }
        values.extend(set.iter().cloned());
        Ok(Source { values, stage })
    }

    fn give_to_all(&self, version: Option<u64>, how: &How) -> Result<(), Failure> {
        self.change(
            Source {
                values: self.values_at(version)?,
                stage: None,
            },
            how,
            false,
        )
    }

    /// Refuses to stage a version to a group of robots that the fleet does not have.
    fn check_group(&self, after: &FleetSettings) -> Result<(), Failure> {
        let Some(group) = after.stage() else { return Ok(()) };
        let is_known = |robot: &RobotId| self.robots.contains_key(&names::robot(*robot));
        match after.values().get(&Key::Members(group.into())) {
            Some(Item::Members(members)) if members.iter().any(is_known) => Ok(()),
            _ => Err(Failure::Refused(format!(
                "stage: no robot of {group} has reported, so none would try the change: start one, or correct members.{group}"
            ))),
        }
    }

    /// A mistyped name is a valid one, and so is that of a robot which comes tomorrow.
    fn warn_of_unknown_robots(&self, wanted: &Values) {
        let mut new = wanted.clone();
        new.retain(|key, item| self.settings.values().get(key) != Some(item));
        let named: BTreeSet<String> = robots_in(&new).map(names::robot).collect();
        for robot in named.iter().filter(|robot| !self.robots.contains_key(*robot)) {
            out::remark(format_args!(
                "warning: no robot {robot} has reported to this fleet: compare the name with fleetctl status. The setting takes effect when it joins"
            ));
        }
    }

    fn change(&self, wanted: Source, how: &How, asks: bool) -> Result<(), Failure> {
        let before = &self.settings;
        let mut change = Change::new(
            before,
            &self.asker.client().caller,
            how.why.as_deref().unwrap_or("dry run"),
        );
        change.replace(before.values(), &wanted.values);
        (change.expected, change.stage) = (how.expect.unwrap_or(before.version()), wanted.stage);
        change.request = node::process();
        let after = before.changed(&change, node::utc())?;
        self.check_group(&after)?;
        if !self.json {
            print::change(before, &after);
        }
        self.warn_of_unknown_robots(after.values());
        let changes = !how.dry_run && (before.values(), before.stage()) != (after.values(), after.stage());
        if changes {
            if asks {
                confirm(self.json)?;
            }
            self.asker.ask(&Configure::Change(change))?;
        }
        let now = if changes { &after } else { before };
        let diff = print::difference_list(before.values(), after.values());
        let answer = Changed {
            version: now.version(),
            stage: now.stage(),
            changed: changes,
            differences: diff,
        };
        show::answer(&answer, self.json, |_| {
            outln!(
                "{}: {}",
                if changes { "stored" } else { "unchanged" },
                print::title(now)
            );
        });
        Ok(())
    }
}

fn confirm(json: bool) -> Result<(), Failure> {
    if json || !stdin().is_terminal() {
        return Err(Failure::Input("nothing was changed: confirm with --yes".into()));
    }
    eprint!("Apply this? [y/N] ");
    let answer = stdin().lines().next().and_then(Result::ok).unwrap_or_default();
    match answer.trim().to_lowercase().as_str() {
        "y" | "yes" => Ok(()),
        _ => Err(Failure::Refused("nothing was changed".into())),
    }
}
