//! What is installed, and by which rules.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};

use serde::{Deserialize, Serialize};

use crate::ability::Ability;
use crate::invalid::{Invalid, Problem, at_most, in_range};

/// Groups of a plan, cells of a group, and abilities with a minimum.
const ITEMS: usize = 32;
const WINDOWS: usize = 400;
const WEEK: u32 = 7 * 86_400;
/// Bytes of a cell's name, or of a file's.
pub(super) const NAME: usize = 128;

/// A signed file. Each robot fetches the file from its own source, and checks it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Artefact {
    /// The version that a robot reports when it runs this file.
    pub version: String,
    /// The name of the file, without a folder.
    pub file: String,
    /// The hash of the file.
    pub sha256: [u8; 32],
    /// The signature of [`signed_bytes`](Self::signed_bytes).
    pub signature: Vec<u8>,
}

impl Artefact {
    /// Creates an artefact without a signature.
    pub fn new(version: &str, file: &str, sha256: [u8; 32]) -> Self {
        Artefact {
            version: version.into(),
            file: file.into(),
            sha256,
            signature: Vec::new(),
        }
    }

    /// Returns what the signature covers: version, file name and hash.
    pub fn signed_bytes(&self) -> Vec<u8> {
        let head = format!("fleet artefact 1\n{}\n{}\n", self.version, self.file);
        [head.as_bytes(), &self.sha256].concat()
    }

    /// Checks the names and lengths, but not the signature.
    ///
    /// # Errors
    /// Names the wrong field.
    pub fn check(&self) -> Result<(), Invalid> {
        check_version(&self.version)?;
        check_name("file", &self.file, NAME)?;
        at_most("signature", self.signature.len(), 512)
    }
}

/// Checks the name of a version. A valid name is safe in a path, a URL and a command line.
///
/// # Errors
/// Unless it has up to 40 letters, digits and `.-_+~`, and begins with a letter or digit.
pub fn check_version(version: &str) -> Result<(), Invalid> {
    check_name("version", version, 40)
}

fn check_name(field: &str, name: &str, bytes: usize) -> Result<(), Invalid> {
    at_most(field, name.len(), bytes)?;
    let is_plain = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || ".-_+~".contains(c));
    let rule = "must begin with a letter or digit, and may have only these and .-_+~";
    require(is_plain && name.starts_with(char::is_alphanumeric), field, rule)
}

pub(super) fn require(holds: bool, field: &str, rule: &'static str) -> Result<(), Invalid> {
    holds
        .then_some(())
        .ok_or_else(|| Invalid::new(field, Problem::Other(rule)))
}

/// The rules of a rollout. Times are in seconds.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Plan {
    /// The groups in order. By default one robot, 25 %, and 100 %.
    pub groups: Vec<Group>,
    /// Robots that are updated at the same time, at most.
    pub at_once: u32,
    /// Robots that must stay in service.
    pub min_robots: u32,
    /// The minimum number of robots with each ability that must stay in service.
    pub floor: BTreeMap<Ability, u32>,
    /// Battery level in percent that a robot needs to install.
    pub charge: u32,
    /// How long a robot must be healthy on the new version.
    pub healthy_for: u32,
    /// The longest time that a robot may take to prepare, and again to install and become healthy.
    pub timeout: u32,
    /// How long a robot may be silent before it counts as switched off.
    pub silence: u32,
    /// When installations may begin: from and until, in seconds since 1970. Empty means always. A rollback ignores this.
    pub windows: Vec<[i64; 2]>,
    /// How many failed robots stop the rollout.
    pub failed: Threshold,
    /// How many robots that refuse the artefact stop the rollout.
    pub refused: Threshold,
    /// How many robots that time out stop the rollout.
    pub timed_out: Threshold,
    /// What follows when a group exceeds a threshold.
    pub on_failure: OnFailure,
}

/// One stage of a rollout. Give one of `robots`, `percent` and `cells`.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Group {
    /// The number of robots in the group.
    pub robots: Option<u32>,
    /// This share of the robots that need the update, rounded up. It includes the earlier groups.
    pub percent: Option<u32>,
    /// The robots of these cells.
    pub cells: Vec<String>,
    /// Whether the group waits until a person resumes the rollout.
    pub approve: bool,
}

/// A group exceeds a threshold when **at least** `robots`, **and strictly more** than `percent` of its robots with an
/// outcome, have the fault. By default one robot is enough.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Threshold {
    /// The least number of robots.
    pub robots: u32,
    /// The share of robots with the fault that is still tolerated, in per cent.
    pub percent: u32,
}

/// What follows when a group exceeds a threshold.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum OnFailure {
    /// All updated robots go back.
    Rollback,
    /// Only the faulty robots go back. A person decides the rest.
    Stop,
}

impl Threshold {
    pub(super) const fn is_exceeded(self, faulty: usize, judged: usize) -> bool {
        faulty >= self.robots as usize && faulty * 100 > judged * self.percent as usize
    }
}

impl Group {
    /// Creates a group of this many robots.
    pub fn robots(count: u32) -> Self {
        Group {
            robots: Some(count),
            ..Group::default()
        }
    }

    /// Creates a group that brings the rollout to this share of the fleet.
    pub fn percent(percent: u32) -> Self {
        Group {
            percent: Some(percent),
            ..Group::default()
        }
    }

    fn check(&self) -> Result<(), Invalid> {
        match (self.robots, self.percent, self.cells.len()) {
            (Some(robots), None, 0) => in_range("robots", robots.into(), 1.0, 1e6).map(drop),
            (None, Some(percent), 0) => in_range("percent", percent.into(), 1.0, 100.0).map(drop),
            (None, None, cells @ 1..) => at_most("cells", cells, ITEMS),
            _ => require(false, "robots", "give exactly one of robots, percent and cells"),
        }
    }
}

impl Default for Plan {
    fn default() -> Self {
        Plan {
            groups: vec![Group::robots(1), Group::percent(25), Group::percent(100)],
            at_once: 5,
            min_robots: 0,
            floor: BTreeMap::new(),
            charge: 30,
            healthy_for: 60,
            timeout: 1800,
            silence: 30,
            windows: Vec::new(),
            failed: Threshold::default(),
            refused: Threshold::default(),
            timed_out: Threshold::default(),
            on_failure: OnFailure::Rollback,
        }
    }
}

impl Plan {
    /// Checks what does not depend on the fleet.
    ///
    /// # Errors
    /// Names the wrong field.
    pub fn check(&self) -> Result<(), Invalid> {
        require(!self.groups.is_empty(), "groups", "must not be empty")?;
        at_most("groups", self.groups.len(), ITEMS)?;
        at_most("floor", self.floor.len(), ITEMS)?;
        at_most("windows", self.windows.len(), WINDOWS)?;
        for (k, group) in self.groups.iter().enumerate() {
            group
                .check()
                .map_err(|invalid| invalid.within(format_args!("groups[{k}]")))?;
        }
        let rise = self
            .groups
            .iter()
            .filter_map(|group| group.percent)
            .is_sorted_by(|a, b| a < b);
        require(
            rise,
            "groups",
            "each percent includes the earlier groups, so it must be higher than the last",
        )?;
        for (field, value, min, max) in [
            ("at_once", self.at_once, 1, 1_000),
            ("charge", self.charge, 0, 100),
            ("healthy_for", self.healthy_for, 0, WEEK),
            ("timeout", self.timeout, 1, WEEK),
            ("silence", self.silence, 1, WEEK),
            ("failed.percent", self.failed.percent, 0, 100),
            ("refused.percent", self.refused.percent, 0, 100),
            ("timed_out.percent", self.timed_out.percent, 0, 100),
        ] {
            in_range(field, value.into(), f64::from(min), max.into())?;
        }
        let are_ordered = self.windows.iter().all(|[from, until]| from < until);
        require(are_ordered, "windows", "each must end after it begins")
    }
}
