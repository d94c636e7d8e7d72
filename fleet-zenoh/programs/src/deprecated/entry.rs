//! The functions that take the frozen settings.

use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use fleet_zenoh::offload::Client;
use zenoh::Session;

use super::settings::Settings;
use crate::body::Body;
use crate::cli::ServiceArgs;
use crate::map::RobotMap;
use crate::reports::Reports;
use crate::update::Installer;
use crate::{Wrong, orchestrator, placement, robot, router, scheduler};

/// Runs until `stop`; then the robot takes no more tasks, gives back what it has not begun, finishes what it is at, and
/// leaves when the witnesses have noted that.
///
/// # Errors
/// If it cannot begin, its node ends by itself, or it had to leave with something that is not noted.
#[deprecated(note = "use `robot::serve`, or `fleet_zenoh::site::join`")]
pub fn run<B: Body>(
    settings: &Settings,
    body: impl FnOnce(Instant) -> B,
    stop: &AtomicBool,
) -> Result<(), String> {
    run_on(settings, &RobotMap::open(settings)?, body, stop)
}

/// Like [`run`], for a body that looks at the map itself: give it a clone of `map`.
///
/// # Errors
/// As [`run`], and if the orchestrators' map lacks the robot's `site` or `level`.
#[deprecated(note = "use `robot::serve`, or `fleet_zenoh::site::join`")]
pub fn run_on<B: Body>(
    settings: &Settings,
    map: &RobotMap,
    body: impl FnOnce(Instant) -> B,
    stop: &AtomicBool,
) -> Result<(), String> {
    run_with_installer(settings, map, body, None, stop)
}

/// Like [`run_on`]. An `installer` replaces that of the settings, which must still name the keys and the source.
///
/// # Errors
/// As [`run_on`], and if a new version cannot be started.
#[deprecated(note = "use `robot::serve`, or `fleet_zenoh::site::join`")]
pub fn run_with_installer<B: Body>(
    settings: &Settings,
    map: &RobotMap,
    body: impl FnOnce(Instant) -> B,
    installer: Option<Box<dyn Installer>>,
    stop: &AtomicBool,
) -> Result<(), String> {
    robot::serve(&settings.working(), map, body, installer, stop)
}

/// Runs an orchestrator until `stop` is set.
///
/// # Errors
/// As [`orchestrator::serve`].
#[deprecated(note = "use `orchestrator::serve`")]
pub fn run_orchestrator(settings: &Settings, stop: &AtomicBool) -> Result<(), String> {
    orchestrator::serve(&settings.working(), stop)
}

/// Runs a router until `stop` is set.
///
/// # Errors
/// As [`router::serve`].
#[deprecated(note = "use `router::serve`")]
pub fn run_router(settings: &Settings, stop: &AtomicBool) -> Result<(), String> {
    router::serve(&settings.working(), stop)
}

/// Runs a scheduler until `stop` is set.
///
/// # Errors
/// As [`scheduler::serve`].
#[deprecated(note = "use `scheduler::serve`")]
pub fn run_scheduler(settings: &Settings, stop: &AtomicBool) -> Result<(), String> {
    scheduler::serve(&settings.working(), stop)
}

/// Returns a client with which the robot of `settings` offloads requests.
///
/// # Errors
/// As [`placement::connect`].
#[deprecated(note = "use `placement::connect`")]
pub fn client(settings: &Settings, session: &Session) -> Result<Client, String> {
    placement::connect(&settings.working(), session)
}

impl RobotMap {
    /// Reads the map that the settings name, or else the one that the robot got from the orchestrators before.
    ///
    /// # Errors
    /// As [`RobotMap::of`].
    #[deprecated(note = "use `RobotMap::of`")]
    pub fn open(settings: &Settings) -> Result<Self, Wrong> {
        RobotMap::of(&settings.working())
    }
}

impl ServiceArgs {
    /// Reads the settings file, and overrides it with these flags.
    ///
    /// # Errors
    /// As [`read`](Self::read).
    #[deprecated(note = "use `read`")]
    pub fn settings(&self) -> Result<Settings, Wrong> {
        self.read().and_then(Settings::whole)
    }
}

impl Reports {
    /// Starts to send what is added to `file`, if the settings ask for reports.
    ///
    /// # Errors
    /// As [`open`](Self::open).
    #[deprecated(note = "use `Reports::open`")]
    pub fn start(
        settings: &Settings,
        node: &str,
        label: &str,
        file: &Path,
        may_send: impl Fn() -> bool + Send + 'static,
    ) -> Result<Option<Self>, String> {
        Reports::open(&settings.working(), node, label, file, may_send)
    }
}
