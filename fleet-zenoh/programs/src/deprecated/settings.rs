//! The settings of a program, as a type that cannot get new fields.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use fleet_core::{BatterySpec, Config, NodeId, Robot};
use fleet_encryption::Keys;
use fleet_files::moment::TimeZone;
use fleet_site::settings as site;
use fleet_zenoh::spool::{Keep, Target};
use fleet_zenoh::{FleetId, ZenohSettings};

pub use super::common::Common;
pub use super::file::{BodyKind, File, LinkTable, ReportsTable, RobotTable, TlsTable};
use crate::placement::PlacementTable;
use crate::{Wrong, setup};

/// The former name of [`setup::EventsArgs`].
#[deprecated(note = "use `setup::EventsArgs`")]
pub type EventsArgs = setup::EventsArgs;
/// The former name of [`setup::EventsTable`].
#[deprecated(note = "use `setup::EventsTable`")]
pub type EventsTable = setup::EventsTable;
/// The former name of [`setup::HealthTable`].
#[deprecated(note = "use `setup::HealthTable`")]
pub type HealthTable = setup::HealthTable;
/// The former name of [`setup::MonitorArgs`].
#[deprecated(note = "use `setup::MonitorArgs`")]
pub type MonitorArgs = setup::MonitorArgs;
/// The former name of [`setup::Ros2Args`].
#[deprecated(note = "use `setup::Ros2Args`")]
pub type Ros2Args = setup::Ros2Args;
/// The former name of [`setup::Ros2Table`].
#[deprecated(note = "use `setup::Ros2Table`")]
pub type Ros2Table = setup::Ros2Table;
/// The former name of [`setup::TracesArgs`].
#[deprecated(note = "use `setup::TracesArgs`")]
pub type TracesArgs = setup::TracesArgs;
pub use fleet_site::resources::ResourceTable;
pub use fleet_site::rounds::RoundTable;

/// The checked settings of one program, from its file, environment and flags.
#[derive(Clone, Debug)]
#[deprecated(note = "use `setup::Settings`")]
pub struct Settings {
    /// The fleet's name.
    pub fleet: FleetId,
    /// The number of robots in the fleet, if it is known.
    pub size: Option<usize>,
    /// The settings for the program's node: witnesses, strategy and timings.
    pub config: Config,
    /// Whether the orchestrators are named. A robot that does not know them asks who they are.
    pub names_orchestrators: bool,
    /// The rounds: tasks that are submitted by a calendar.
    pub rounds: Vec<RoundTable>,
    /// How this program connects to the others.
    pub link: LinkTable,
    /// Certificates, if there are any.
    pub tls: Option<TlsTable>,
    /// The folder for journals, the audit and waiting reports.
    pub data: PathBuf,
    /// The keys that encrypt the journals, spools and event logs in the data folder.
    pub key_file: Option<PathBuf>,
    /// The event log, and traces.
    pub events: EventsTable,
    /// The site's time zone, for moments that are written without one.
    pub zone: TimeZone,
    /// The file of the site's map, if there is one.
    pub map: Option<PathBuf>,
    /// Where components run.
    pub placement: PlacementTable,
    /// Which orchestrator this is, if it is one.
    pub orchestrator: Option<String>,
    /// Where an orchestrator serves the live page.
    pub page: crate::page::PageArgs,
    /// The robot, if this is one.
    pub robot: RobotTable,
    /// The table `health`: the checks of this program.
    pub health: HealthTable,
    /// Where metrics and probes are served, if at all.
    pub metrics: Option<SocketAddr>,
    /// How ROS 2 is reached, if it is used.
    pub ros2: Option<Ros2Table>,
    /// How the robot takes updates; without it the robot installs nothing.
    pub update: Option<crate::update::UpdateTable>,
    /// Where and how often reports are sent. `None` if the program sends none.
    pub reports: Option<ReportSettings>,
    /// The resources, before they are placed on the map.
    pub resources: Vec<ResourceTable>,
}

/// The checked settings for reports.
#[derive(Clone, PartialEq, Eq, Debug)]
#[deprecated(note = "use `setup::Settings`")]
pub struct ReportSettings {
    /// The folder or bucket that receives the reports.
    pub to: Target,
    /// The highest rate of sending, in bytes a second.
    pub rate: u32,
    /// The limits for reports that wait on disk.
    pub keep: Keep,
    /// Time between two reports.
    pub every: Duration,
}

impl Settings {
    /// Reads the settings file that `common` names, and overrides it with the flags in `common`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn read(common: &Common) -> Result<Self, Wrong> {
        setup::Settings::read(&common.into()).and_then(Settings::whole)
    }

    /// Checks the content of a settings file, and fills in the defaults.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn of(file: File) -> Result<Self, Wrong> {
        let (file, tables) = file.split();
        setup::Settings::of(file, tables).map(Settings::frozen)
    }

    /// Returns this orchestrator's position in `orchestrators`, from 0, and its id.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn as_orchestrator(&self) -> Result<(usize, NodeId), Wrong> {
        self.working().as_orchestrator()
    }

    /// Returns the robot as it starts.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn as_robot(&self) -> Result<Robot, Wrong> {
        self.working().as_robot()
    }

    /// Returns the time that a robot has to finish its current task when it is told to stop.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn drain_within(&self) -> Result<Duration, Wrong> {
        self.working().drain_within()
    }

    /// Returns the time in which a simulated battery charges from empty to full.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn charging_time(&self) -> Result<Duration, Wrong> {
        self.working().charging_time()
    }

    /// Reads the keys for encryption at rest.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn keys(&self) -> Result<Keys, Wrong> {
        self.working().keys()
    }

    /// Returns the Zenoh settings for the robot `id`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_robot(&self, id: NodeId) -> Result<ZenohSettings, Wrong> {
        self.working().session_of_robot(id)
    }

    /// Returns the Zenoh settings for the client of an operator or an observer.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_people(&self) -> Result<ZenohSettings, Wrong> {
        self.working().session_of_people()
    }

    /// Returns the Zenoh settings for the orchestrator `id`, which stands at `at` among them.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_orchestrator(&self, at: usize, id: NodeId) -> Result<ZenohSettings, Wrong> {
        self.working().session_of_orchestrator(at, id)
    }

    /// Returns the Zenoh settings for a scheduler.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_scheduler(&self) -> Result<ZenohSettings, Wrong> {
        self.working().session_of_scheduler()
    }

    /// Returns the Zenoh settings for the server `id`, to which robots offload.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_service(&self, id: NodeId) -> Result<ZenohSettings, Wrong> {
        self.working().session_of_service(id)
    }

    /// Returns the Zenoh settings for a router.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_router(&self) -> Result<ZenohSettings, Wrong> {
        self.working().session_of_router()
    }

    /// The battery, if the robot has one.
    pub fn battery(&self) -> Option<BatterySpec> {
        self.robot.battery
    }

    /// Returns the settings that the programs work with.
    pub(super) fn working(&self) -> setup::Settings {
        let from = self.clone();
        let mut site = site::Settings::new(from.config, from.zone);
        site.fleet = from.fleet.to_string();
        // These settings do not keep whether the file has named the zone.
        site.names_zone =
            !from.rounds.is_empty() || fleet_files::moment::zone(None).is_ok_and(|own| own != site.zone);
        copy!(from => site: size names_orchestrators rounds resources link data key_file map orchestrator robot);
        copy!(from => site, optional: tls);
        setup::Settings {
            site,
            fleet: from.fleet,
            page: from.page,
            ros2: from.ros2,
            events: from.events,
            placement: from.placement,
            health: from.health,
            metrics: from.metrics,
            update: from.update,
            webhooks: Vec::new(),
            vda5050: Default::default(),
            reports: from.reports.map(|reports| setup::ReportSettings {
                to: reports.to,
                rate: reports.rate,
                keep: reports.keep,
                every: reports.every,
            }),
        }
    }

    /// Refuses traffic control: this type would lose it, and robots would drive without grants.
    pub(super) fn whole(from: setup::Settings) -> Result<Self, Wrong> {
        match from.traffic {
            Some(_) => Err(Wrong::new(
                "traffic",
                "this program reads its settings with a deprecated type, which lacks this table: use `setup::Settings`",
            )),
            None => Ok(Settings::frozen(from)),
        }
    }

    pub(super) fn frozen(from: setup::Settings) -> Self {
        let site = from.site;
        Settings {
            fleet: from.fleet,
            size: site.size,
            config: site.config,
            names_orchestrators: site.names_orchestrators,
            rounds: site.rounds,
            link: site.link.into(),
            tls: site.tls.map(Into::into),
            data: site.data,
            key_file: site.key_file,
            events: from.events,
            zone: site.zone,
            map: site.map,
            placement: from.placement,
            orchestrator: site.orchestrator,
            page: from.page,
            robot: site.robot.into(),
            health: from.health,
            metrics: from.metrics,
            ros2: from.ros2,
            update: from.update,
            reports: from.reports.map(|reports| ReportSettings {
                to: reports.to,
                rate: reports.rate,
                keep: reports.keep,
                every: reports.every,
            }),
            resources: site.resources,
        }
    }
}

/// Gives flags the method that overrides the frozen settings.
macro_rules! apply {
    ($($flags:ty),+) => {$(
        impl $flags {
            /// Overrides the settings file.
            #[deprecated(note = "use `over`")]
            pub fn apply(&self, settings: &mut Settings) {
                let mut working = settings.working();
                self.over(&mut working);
                *settings = Settings::frozen(working);
            }
        }
    )+};
}

apply!(
    setup::EventsArgs,
    setup::TracesArgs,
    setup::MonitorArgs,
    setup::Ros2Args,
    crate::placement::PlacementArgs
);
