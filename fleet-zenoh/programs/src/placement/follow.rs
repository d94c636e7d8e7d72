//! A robot that follows its measured links, and reports where its components run.

use std::path::{Path, PathBuf};

use fleet_core::NodeId;
use fleet_core::placement::{Follower, Hysteresis};
use fleet_zenoh::offload::Client;
use serde::Deserialize;
use serde_json::json;
use tracing::{info, warn};
use zenoh::Session;

use super::PlacedSite;
use crate::setup::Settings;
use crate::setup::span;
use crate::{Wrong, names};

/// The table `placement` of the settings.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct PlacementTable {
    /// The *placement file* (see `docs/src/input-files.md#the-placement-file`), or the name of a pattern.
    pub site: Option<PathBuf>,
    /// The name of this machine in the placement file. By default, this is the robot's name.
    pub machine: Option<String>,
    /// How many seconds a link must be bad until the robot takes the *fallback* (see `docs/src/deploy.md#offload`). The
    /// default is 1.
    pub degrade: Option<f64>,
    /// How many seconds the link must be good until the robot returns. The default is 10.
    pub restore: Option<f64>,
}

impl PlacementTable {
    /// Prefers a placement file in the folder of the settings file.
    pub(crate) fn look_beside(&mut self, settings: &Path) {
        let beside = self.site.as_ref().map(|site| settings.with_file_name(site));
        self.site = beside.filter(|site| site.is_file()).or(self.site.take());
    }
}

/// The flags for [`PlacementTable`].
#[derive(clap::Args, Clone, Debug, Default)]
#[command(next_help_heading = "Placement")]
pub struct PlacementArgs {
    /// The placement file that says where components run
    #[arg(long, value_name = "FILE", env = "FLEET_PLACEMENT")]
    placement: Option<PathBuf>,
    /// The name of this machine in the placement file; by default the robot's name
    #[arg(long, value_name = "NAME", env = "FLEET_MACHINE")]
    machine: Option<String>,
}

impl PlacementArgs {
    /// Overrides the settings file.
    pub fn over(&self, settings: &mut Settings) {
        let table = &mut settings.placement;
        table.site = self.placement.clone().or(table.site.take());
        table.machine = self.machine.clone().or(table.machine.take());
    }
}

/// Returns a client with which the robot of `settings` offloads requests. The client logs each switch.
///
/// # Errors
/// If the settings name no site, the site is wrong or lacks this robot, or no thread starts.
pub fn connect(settings: &Settings, session: &Session) -> Result<Client, String> {
    let following = Following::prepare(settings)?;
    following
        .ok_or("placement.site: is missing: give --placement, or FLEET_PLACEMENT")?
        .connect(settings, session, log)
}

/// The prepared placements of one robot.
pub(crate) struct Following {
    robot: NodeId,
    follower: Follower,
}

impl Following {
    /// Solves the site, if the settings name one. All robots with the same file and build get the same placement.
    pub(crate) fn prepare(settings: &Settings) -> Result<Option<Self>, Wrong> {
        let table = &settings.placement;
        let Some(path) = &table.site else { return Ok(None) };
        let robot = settings.as_robot()?.id().node();
        let mut hysteresis = Hysteresis::default();
        if let Some(seconds) = table.degrade {
            hysteresis.degrade = span("placement.degrade", seconds)?;
        }
        if let Some(seconds) = table.restore {
            hysteresis.restore = span("placement.restore", seconds)?;
        }
        let machine = table
            .machine
            .as_deref()
            .or(settings.robot.id.as_deref())
            .unwrap_or_default();
        let follower =
            Follower::new(&PlacedSite::open(path)?.placement, machine, hysteresis).ok_or_else(|| {
                let message = format!(
                    "{} has no robot {machine}: name one with --machine, or FLEET_MACHINE",
                    path.display()
                );
                Wrong::new("placement.machine", message)
            })?;
        Ok(Some(Following { robot, follower }))
    }

    /// Follows the links until the result is dropped. Reports to the log, and to a file for the robot's other software.
    pub(crate) fn start(self, settings: &Settings, session: &Session) -> Result<Client, String> {
        let path = settings
            .data
            .join(format!("{}.placement.json", names::node(self.robot)));
        let report = move |follower: &Follower| {
            log(follower);
            if let Err(error) = write(&path, follower) {
                warn!("placement: {} is out of date: {error}", path.display());
            }
        };
        report(&self.follower);
        self.connect(settings, session, report)
    }

    fn connect(
        self,
        settings: &Settings,
        session: &Session,
        report: impl FnMut(&Follower) + Send + 'static,
    ) -> Result<Client, String> {
        let node = |name: &str| Some((name.to_owned(), NodeId::from_u128(names::id(name).ok()?)));
        let nodes = self
            .follower
            .servers()
            .filter_map(|(name, _)| node(name))
            .collect();
        Client::start(session, &settings.fleet, self.robot, self.follower, nodes, report)
            .map_err(|error| format!("placement: {error}"))
    }
}

/// What differs from the plan, in words. `None` if nothing does.
fn fallback(follower: &Follower) -> Option<String> {
    follower.loss()?;
    let bad = follower.servers().filter(|(name, _)| !follower.is_good(name));
    let bad: Vec<String> = bad
        .map(|(name, _)| match follower.bound(name) {
            Some(bound) => format!("{name} does not answer within {bound:?}"),
            None => format!("{name} does not answer"),
        })
        .collect();
    let moved = follower
        .current()
        .iter()
        .filter(|now| !follower.planned().contains(now));
    let moved: Vec<String> = moved.map(ToString::to_string).collect();
    Some(format!("{}; fallback: {}", bad.join(", "), moved.join(", ")))
}

fn log(follower: &Follower) {
    match fallback(follower) {
        Some(fallback) => warn!("placement: {fallback}"),
        None => info!("placement: all components are where they were planned"),
    }
}

fn write(path: &Path, follower: &Follower) -> std::io::Result<()> {
    let state = json!({ "version": 1, "loss": follower.loss(), "components": follower.current() });
    fleet_files::durable::replace(path, format!("{state:#}\n"))
}
