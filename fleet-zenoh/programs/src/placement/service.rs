//! The containers of a site file.

use std::collections::BTreeMap;

use fleet_core::placement::{Component, Tier};
use serde::Deserialize;

use crate::Wrong;

/// What applies to all manifests.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ManifestsTable {
    pub image: String,
    pub namespace: String,
    pub gpu_slices: std::num::NonZeroU16,
    pub gpu_resource: String,
    /// The container runtime of services that have a GPU and name none.
    pub gpu_runtime: Option<String>,
    /// The user of services that need no rights on the host and name none.
    pub user: Option<u32>,
    /// How many more robots of each group get a certificate in advance.
    #[serde(default)]
    pub spare_robots: u8,
    pub offload_image: Option<String>,
    pub offload_command: Vec<String>,
    /// For Compose: the host name or address of each machine that cannot be reached by its name.
    #[serde(default)]
    pub addresses: BTreeMap<String, String>,
}

/// A program of this package.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Program {
    Robot,
    Orchestrator,
    Scheduler,
    #[serde(skip)]
    Offload,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Service {
    pub placement: Option<Component>,
    pub replicas: Option<usize>,
    pub program: Option<Program>,
    pub image: Option<String>,
    pub command: Vec<String>,
    pub health_port: Option<std::num::NonZeroU16>,
    pub cpu: Option<Range<f64>>,
    pub memory: Option<Range<Bytes>>,
    pub gpu: Option<Range<f64>>,
    pub environment: BTreeMap<String, String>,
    pub volumes: BTreeMap<String, Volume>,
    pub devices: Vec<String>,
    pub capabilities: Vec<String>,
    pub sysctls: BTreeMap<String, i64>,
    pub host_network: Option<bool>,
    pub runtime: Option<String>,
    pub user: Option<u32>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Volume {
    pub path: String,
    #[serde(default)]
    pub read_only: bool,
    #[serde(default = "Volume::default_size")]
    pub size: Bytes,
}

impl Volume {
    pub(crate) const fn default_size() -> Bytes {
        Bytes(10 << 30)
    }
}

/// A request and a limit.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(
    untagged,
    expecting = "expected one amount or [request, limit]; memory is a text like \"512M\" or \"4Gi\""
)]
pub(crate) enum Range<T> {
    Exactly(T),
    Between([T; 2]),
    /// A request without a limit.
    #[serde(skip)]
    AtLeast(T),
}

impl<T: Copy> Range<T> {
    pub(crate) fn request(self) -> T {
        let (Range::Exactly(request) | Range::Between([request, _]) | Range::AtLeast(request)) = self;
        request
    }

    pub(crate) fn limit(self) -> Option<T> {
        match self {
            Range::Exactly(limit) | Range::Between([_, limit]) => Some(limit),
            Range::AtLeast(_) => None,
        }
    }

    /// The limit, or the request if there is none.
    pub(crate) fn most(self) -> T {
        self.limit().unwrap_or(self.request())
    }
}

/// An amount of memory or disk.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Bytes(pub u64);

const UNITS: [(&str, u64); 6] = [
    ("Ti", 1 << 40),
    ("T", 1_000_000_000_000),
    ("Gi", 1 << 30),
    ("G", 1_000_000_000),
    ("Mi", 1 << 20),
    ("M", 1_000_000),
];

impl TryFrom<String> for Bytes {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let bytes = UNITS.iter().find_map(|(unit, size)| {
            let number: f64 = text
                .trim_end_matches('B')
                .strip_suffix(unit)?
                .trim()
                .parse()
                .ok()?;
            Some((number * *size as f64).round()).filter(|bytes| (1.0..1e18).contains(bytes))
        });
        bytes
            .map(|bytes| Bytes(bytes as u64))
            .ok_or_else(|| format!("{text:?} is no size like \"512M\" or \"4Gi\""))
    }
}

impl Bytes {
    /// As Kubernetes writes it.
    pub(crate) fn quantity(self) -> String {
        let (unit, size) = UNITS
            .into_iter()
            .find(|(_, size)| self.0.is_multiple_of(*size))
            .unwrap_or(("", 1));
        format!("{}{unit}", self.0 / size)
    }
}

impl Service {
    /// Whether the service asks for this capability of Linux, which is named without `CAP_`.
    pub(crate) fn has_capability(&self, name: &str) -> bool {
        let mut names = self.capabilities.iter().map(|one| one.to_ascii_uppercase());
        names.any(|one| one.trim_start_matches("CAP_") == name)
    }

    /// Whether the service needs rights that only root has.
    pub(crate) fn needs_rights(&self) -> bool {
        !(self.devices.is_empty() && self.capabilities.is_empty())
    }

    /// The service as the solver sees it.
    pub(super) fn component(&self) -> Result<Component, Wrong> {
        let missing = || {
            Wrong::new(
                "placement",
                "is missing: give layer and safety, or correct the service's name",
            )
        };
        let mut component = self.placement.clone().ok_or_else(missing)?;
        if component.reduced.is_some() || component.replicas.is_some() {
            return Err(Wrong::new("placement", "takes neither `reduced` nor `replicas`"));
        }
        self.check()?;
        component.needs.cpu = request("cpu", self.cpu, |cores| cores)?;
        component.needs.memory = request("memory", self.memory, |bytes| bytes.0 as f64 / 1e9)?;
        component.needs.gpu = request("gpu", self.gpu, |gpus| gpus)?;
        component.replicas = self.replicas;
        component.pinned |= self.program == Some(Program::Orchestrator) || !self.volumes.is_empty();
        if self.replicas.is_none() {
            if !component.tiers.contains(&Tier::Robot) || self.program == Some(Program::Orchestrator) {
                return Err(Wrong::new(
                    "replicas",
                    "is missing, but the service cannot run on each robot",
                ));
            }
            component.tiers = vec![Tier::Robot];
        }
        Ok(component)
    }

    fn check(&self) -> Result<(), Wrong> {
        if self.program.is_none() && self.image.is_none() {
            return Err(Wrong::new("image", "is missing: give `image` or `program`"));
        }
        if self.program == Some(Program::Robot) && self.replicas.is_some_and(|replicas| replicas > 0) {
            return Err(Wrong::new(
                "replicas",
                "remove this key: the program runs on each robot",
            ));
        }
        if self.host_network == Some(true) && self.program.is_some_and(|program| program != Program::Robot) {
            return Err(Wrong::new(
                "host_network",
                "remove this key: of the fleet's programs, only `robot` can use the host's network",
            ));
        }
        if self.program.is_some() && self.user.is_some() {
            return Err(Wrong::new(
                "user",
                "remove this key: the fleet's programs run as the user of their image",
            ));
        }
        let paths = self.volumes.values().map(|volume| &volume.path);
        check_all("runtime", &self.runtime, check_word)?;
        check_all("volumes", self.volumes.keys(), check_name)?;
        check_all("volumes", paths, check_path)?;
        check_all("devices", &self.devices, check_path)?;
        check_all("environment", self.environment.keys(), check_word)?;
        check_all("sysctls", self.sysctls.keys(), check_word)
    }
}

fn request<T: Copy>(field: &str, range: Option<Range<T>>, number: fn(T) -> f64) -> Result<f64, Wrong> {
    let Some(range) = range else { return Ok(0.0) };
    let (request, limit) = (number(range.request()), number(range.most()));
    match 0.0 <= request && request <= limit && limit <= 1e6 {
        true => Ok(request),
        false => Err(Wrong::new(
            field,
            "the request must be from 0 to the limit, and the limit at most a million",
        )),
    }
}

fn check(field: &str, text: &str, fits: bool, rule: &str) -> Result<(), Wrong> {
    fits.then_some(())
        .ok_or_else(|| Wrong::new(field, format_args!("{text:?} must {rule}")))
}

fn check_all<'a>(
    field: &str,
    texts: impl IntoIterator<Item = &'a String>,
    check: fn(&str, &str) -> Result<(), Wrong>,
) -> Result<(), Wrong> {
    texts.into_iter().try_for_each(|text| check(field, text))
}

/// Such names are also names of files, hosts and Kubernetes objects.
pub(crate) fn check_name(field: &str, name: &str) -> Result<(), Wrong> {
    let fits = name.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '-'));
    let fits = fits && name.len() <= 32 && name.starts_with(char::is_alphabetic) && !name.ends_with('-');
    check(
        field,
        name,
        fits,
        "have up to 32 lower-case letters, digits and inner '-', and begin with a letter",
    )
}

/// Such words need no quotes in a command.
pub(crate) fn check_word(field: &str, word: &str) -> Result<(), Wrong> {
    let fits = word
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
    check(
        field,
        word,
        fits && word.starts_with(|c| c != '-'),
        "have only letters, digits, '_', '.' and inner '-'",
    )
}

fn check_path(field: &str, path: &str) -> Result<(), Wrong> {
    check(
        field,
        path,
        path.starts_with('/') && !path.contains(':'),
        "be an absolute path without ':'",
    )
}
