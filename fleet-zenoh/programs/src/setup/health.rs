//! The table `[health]`, and the flags for health and metrics.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueEnum};
use fleet_core::health::{Effect, Monitor, Rule, Threshold};
use fleet_core::{Abilities, Ability};
use fleet_zenoh::site::shared::disk::SLOW;
use serde::{Deserialize, Serialize};

use super::{Settings, span};
use crate::{Wrong, must_be};

/// Seconds for which readings must be better before a level falls.
const RECOVER_AFTER: f64 = 3.0;
/// Characters in the name of a cell.
const CELL: usize = 64;

/// The checks that a body of ROS 2 reports: whether it has a pose, a recent charge, and a server that drives.
pub(crate) const POSE: &str = "pose";
pub(crate) const BATTERY_READING: &str = "battery-reading";
pub(crate) const NAVIGATION: &str = "navigation";
/// The check that has the errors and warnings of a VDA 5050 vehicle, in its own words.
pub(crate) const VEHICLE: &str = "vehicle";
/// The check that warns while the load of a body is not what the fleet knows. The robot loop itself stops the body.
pub(crate) const LOAD: &str = "load";
/// A body behind a socket reports the first two of those, and these: whether it answers, and whether it can take tasks.
pub(crate) const BODY_LINK: &str = "body-link";
pub(crate) const AVAILABILITY: &str = "availability";
/// The check of the writes to the journal.
pub(crate) const DISK_SYNC: &str = "disk-sync";
/// The check that warns while a webhook does not deliver.
pub(crate) const WEBHOOK: &str = "webhook";

/// The flags for health and metrics.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Monitoring")]
pub struct MonitorArgs {
    /// Serve /metrics, /healthz and /readyz at ADDRESS:PORT, or at a PORT of 127.0.0.1
    #[arg(long, value_name = "ADDRESS", env = "FLEET_METRICS", value_parser = fleet_live::http::address)]
    metrics: Option<SocketAddr>,
    /// The part of the site whose health this program counts towards
    #[arg(long, value_name = "NAME", env = "FLEET_CELL")]
    cell: Option<String>,
    /// The kind of machine; by default robot for robots, and edge for other programs
    #[arg(long, value_name = "TIER", env = "FLEET_TIER")]
    tier: Option<Tier>,
}

impl MonitorArgs {
    /// Overrides what the settings file says.
    pub fn over(&self, settings: &mut Settings) {
        settings.metrics = self.metrics.or(settings.metrics);
        settings.health.cell = self.cell.clone().or(settings.health.cell.take());
        settings.health.tier = self.tier.or(settings.health.tier);
    }
}

/// The kind of machine that a program runs on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Tier {
    Robot,
    Edge,
    Cloud,
}

/// What a program checks, and how it reports the results.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct HealthTable {
    /// The program's *health group* (see `docs/src/monitoring.md#health-groups`). The default is `default`.
    cell: Option<String>,
    /// The kind of machine, which is `robot`, `edge` or `cloud`. By default, this is `robot` for robots, and otherwise
    /// `edge`.
    pub(crate) tier: Option<Tier>,
    /// The seconds between reports. A working robot reports five times less often, but reports a change of level at
    /// once. The default is 1.
    every: Option<f64>,
    /// Where the program reads thermal zones and the GPU's load. The default is `/sys`.
    sysfs: Option<PathBuf>,
    checks: BTreeMap<String, CheckTable>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct CheckTable {
    /// The limit at which the level becomes `WARN`.
    warn: Option<f64>,
    /// The limit at which the level becomes `ERROR`.
    error: Option<f64>,
    /// How far a value must come back from a limit. The default is 0.
    hysteresis: Option<f64>,
    /// Whether low values are bad. The default is `false`.
    below: Option<bool>,
    /// The unit to show.
    unit: Option<String>,
    /// How many seconds readings must be worse until the level changes. The default is 0.
    raise_after: Option<f64>,
    /// How many seconds readings must be better until the level changes. The default is 3.
    recover_after: Option<f64>,
    /// The seconds without a reading until the level becomes `STALE`. The default is 2.
    stale_after: Option<f64>,
    /// Whether `STALE` acts like `ERROR`. By default, this is `true` for a check with a source.
    required: Option<bool>,
    /// *What the robot does* (see `docs/src/monitoring.md#what-a-failed-check-does`) at `ERROR`, which is `drain`,
    /// `abort` or `none`. With `loses`, the default changes to `none`. The default is `drain`.
    effect: Option<Effect>,
    /// The abilities that the robot loses at `ERROR`. The default is `[]`.
    loses: Option<Abilities>,
    /// A command that prints lines like `71.5` or `ERROR belt slips`. It inherits real-time settings. If it exits, the
    /// program kills its children and restarts it.
    command: Option<Vec<String>>,
    /// A file that gives the same kind of lines as a `command`.
    file: Option<PathBuf>,
    /// A factor for the values of a `file` or `command`. The default is 1.
    scale: Option<f64>,
    /// The entry in `/diagnostics` that gives the readings.
    ros2: Option<String>,
    /// Whether the *body* (see `docs/src/robot-interfaces.md#from-the-body`) reports this check. The default is
    /// `false`.
    body: bool,
}

/// Where readings come from, if not from a built-in collector. Numbers are multiplied by the scale.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Source {
    Command(Vec<String>, f64),
    File(PathBuf, f64),
    /// The name of an entry in `/diagnostics`.
    Ros2(String),
    Body,
}

const CHARGING: &str = "charging";

/// The defaults of the built-in checks. Load alone never restricts a robot: that would move the load to the others.
fn built_in() -> BTreeMap<&'static str, CheckTable> {
    let plain = || CheckTable {
        effect: Some(Effect::None),
        ..CheckTable::default()
    };
    let high = |unit: &str, warn, error, hysteresis| CheckTable {
        unit: Some(unit.into()),
        warn: Some(warn),
        error,
        hysteresis: Some(hysteresis),
        ..plain()
    };
    let low = |unit, warn, error, hysteresis| CheckTable {
        below: Some(true),
        ..high(unit, warn, Some(error), hysteresis)
    };
    let sustained = |table| CheckTable {
        raise_after: Some(10.0),
        ..table
    };
    let with = |effect, table| CheckTable {
        effect: Some(effect),
        ..table
    };
    // The body has waited already. Like a new check, these drain.
    let of_body = || CheckTable {
        recover_after: Some(0.0),
        ..CheckTable::default()
    };
    let [slow, sound] = SLOW.map(|time| 1e3 * time.as_secs_f64());
    let loses = Some(Ability::new("gpu").into_iter().collect());
    BTreeMap::from([
        ("cpu", sustained(high("%", 80.0, None, 10.0))),
        ("gpu", sustained(high("%", 80.0, None, 10.0))),
        ("memory", high("%", 90.0, Some(98.0), 3.0)),
        ("gpu-memory", high("%", 90.0, None, 3.0)),
        ("temperature", high("°C", 85.0, Some(100.0), 5.0)),
        (
            "gpu-temperature",
            CheckTable {
                loses,
                ..high("°C", 80.0, Some(90.0), 5.0)
            },
        ),
        ("disk", with(Effect::Drain, low("MB free", 500.0, 4.0, 4.0))),
        (DISK_SYNC, high("ms for a sync", slow, None, slow - sound)),
        ("journal", high("% of the room for tasks", 90.0, Some(99.0), 2.0)),
        ("network", high("ms round trip", 250.0, None, 50.0)),
        ("battery", low("%", 20.0, 5.0, 2.0)),
        ("clock", high("s jump", 1.0, None, 0.0)),
        ("clock-offset", high("s", 1.0, Some(30.0), 0.2)),
        ("tasks", high("failed or lost in 5 min", 3.0, None, 0.0)),
        ("bandwidth", high("bytes shed in 5 min", 1.0, None, 0.0)),
        ("security", high("refusals in 5 min", 10.0, None, 0.0)),
        ("certificate", low("days left", 30.0, 7.0, 0.0)),
        (CHARGING, plain()),
        ("node", plain()),
        (WEBHOOK, plain()),
        (POSE, of_body()),
        (BATTERY_READING, of_body()),
        (NAVIGATION, of_body()),
        (AVAILABILITY, of_body()),
        (VEHICLE, with(Effect::None, of_body())),
        (LOAD, with(Effect::None, of_body())),
        (BODY_LINK, with(Effect::Abort, of_body())),
        ("safety", with(Effect::Abort, plain())),
    ])
}

impl HealthTable {
    pub(crate) fn cell(&self) -> Result<&str, Wrong> {
        match self.cell.as_deref() {
            None | Some("") => Ok("default"),
            Some(cell) if cell.chars().count() <= CELL => Ok(cell),
            Some(_) => Err(Wrong::new(
                "health.cell",
                format_args!("has more than {CELL} characters"),
            )),
        }
    }

    /// Where Linux's `/sys` is mounted.
    pub(crate) fn sysfs(&self) -> PathBuf {
        self.sysfs.clone().unwrap_or_else(|| "/sys".into())
    }

    /// The time between two reports while no level changes.
    pub(crate) fn every(&self) -> Result<Duration, Wrong> {
        match self.every.unwrap_or(1.0) {
            every @ 0.5..=600.0 => Ok(Duration::from_secs_f64(every)),
            every => Err(must_be("health.every", "from 0.5 to 600 seconds", every)),
        }
    }

    /// All checks, and the sources of those that have one.
    pub(crate) fn checks(&self) -> Result<(Monitor, BTreeMap<String, Source>), Wrong> {
        let (built_in, empty) = (built_in(), CheckTable::default());
        let (mut monitor, mut sources) = (Monitor::new(), BTreeMap::new());
        let own = self
            .checks
            .keys()
            .map(String::as_str)
            .filter(|name| !built_in.contains_key(name));
        for name in built_in.keys().copied().chain(own) {
            let field = format!("health.checks.{name}");
            let table = self.checks.get(name).unwrap_or(&empty);
            let source = table.source().map_err(|why| Wrong::new(&field, why))?;
            if source.is_none() && !built_in.contains_key(name) {
                let known = Vec::from_iter(built_in.into_keys()).join(", ");
                return Err(Wrong::new(
                    field,
                    format_args!("needs `command`, `file`, `ros2` or `body`, or one of these names: {known}"),
                ));
            }
            // Earlier builds did not have this check, so one with a source is the site's own.
            let is_own = name == CHARGING && source.is_some();
            let defaults = built_in.get(name).filter(|_| !is_own);
            let rule = table.rule(defaults.unwrap_or(&empty), source.is_some());
            rule.and_then(|rule| Ok(monitor.add(name, rule)?))
                .map_err(|wrong| wrong.within(&field))?;
            sources.extend(source.map(|source| (name.to_owned(), source)));
        }
        Ok((monitor, sources))
    }

    /// Each ability that the file lets a check take away, with the name of the check.
    pub(crate) fn losses(&self) -> impl Iterator<Item = (&String, &Ability)> {
        self.checks
            .iter()
            .flat_map(|(name, table)| table.loses.iter().flatten().map(move |lost| (name, lost)))
    }
}

impl CheckTable {
    fn source(&self) -> Result<Option<Source>, &'static str> {
        let scale = self.scale.unwrap_or(1.0);
        match (
            self.command.clone(),
            self.file.clone(),
            self.ros2.clone(),
            self.body,
        ) {
            (Some(command), ..) if command.is_empty() => Err("`command` must name a program"),
            (Some(command), None, None, false) => Ok(Some(Source::Command(command, scale))),
            (None, Some(file), None, false) => Ok(Some(Source::File(file, scale))),
            (None, None, ..) if self.scale.is_some() => Err("`scale` is only for `command` and `file`"),
            (None, None, Some(name), false) => Ok(Some(Source::Ros2(name))),
            (None, None, None, body) => Ok(body.then_some(Source::Body)),
            _ => Err("give only one of `command`, `file`, `ros2` and `body`"),
        }
    }

    fn threshold(&self, defaults: &CheckTable) -> Result<Threshold, Wrong> {
        let is_below = self.below.or(defaults.below).unwrap_or(false);
        let new = if is_below {
            Threshold::below
        } else {
            Threshold::above
        };
        let error = self.error.or(defaults.error);
        // A stricter `error` alone is no mistake: the default warning then has no range left.
        let warn = self
            .warn
            .or(defaults.warn.filter(|warn| new(Some(*warn), error, 0.0).is_ok()));
        Ok(new(
            warn,
            error,
            self.hysteresis.or(defaults.hysteresis).unwrap_or(0.0),
        )?)
    }

    fn rule(&self, defaults: &CheckTable, has_source: bool) -> Result<Rule, Wrong> {
        let mut rule = Rule::new();
        rule.threshold = Some(self.threshold(defaults)?);
        rule.unit = self.unit.clone().or(defaults.unit.clone()).unwrap_or_default();
        rule.raise_after = span(
            "raise_after",
            self.raise_after.or(defaults.raise_after).unwrap_or(0.0),
        )?;
        let recover_after = self
            .recover_after
            .or(defaults.recover_after.filter(|_| !has_source));
        rule.recover_after = span("recover_after", recover_after.unwrap_or(RECOVER_AFTER))?;
        if let Some(seconds) = self.stale_after {
            rule.stale_after = span("stale_after", seconds)?;
        }
        rule.required = self.required.unwrap_or(has_source);
        rule.on_error.lost = self.loses.clone().or(defaults.loses.clone()).unwrap_or_default();
        let usual = if self.loses.is_some() {
            Effect::None
        } else {
            Effect::Drain
        };
        rule.on_error.effect = self.effect.or(defaults.effect).unwrap_or(usual);
        Ok(rule)
    }
}
