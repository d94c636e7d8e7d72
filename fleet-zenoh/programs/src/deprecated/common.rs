//! The flags of all programs, as a type that cannot get new ones.

use std::path::PathBuf;

use clap::Args;

use super::choices::{Algorithm, Scheme, Strategy};
use crate::setup;

/// Flags that all programs have. A flag overrides the environment, which overrides the file.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "The fleet")]
#[deprecated(note = "use `setup::Common`")]
pub struct Common {
    /// The settings file
    #[arg(long, value_name = "FILE", env = "FLEET_CONFIG", global = true)]
    pub config: Option<PathBuf>,
    /// The fleet's name
    #[arg(long, value_name = "FLEET_ID", env = "FLEET_ID", global = true)]
    pub fleet: Option<String>,
    /// The number of robots in the fleet, for `status`
    #[arg(long, value_name = "FLEET_SIZE", env = "FLEET_SIZE", global = true)]
    pub size: Option<usize>,
    /// Who decides which robot does what
    #[arg(
        long,
        value_name = "COORDINATION_STRATEGY",
        env = "COORDINATION_STRATEGY",
        global = true
    )]
    pub strategy: Option<Strategy>,
    /// How awards are chosen
    #[arg(
        long,
        value_name = "SCHEDULING_ALGORITHM",
        env = "SCHEDULING_ALGORITHM",
        global = true
    )]
    pub algorithm: Option<Algorithm>,
    /// Which task goes first
    #[arg(long, value_name = "PRIORITY_SCHEME", env = "PRIORITY_SCHEME", global = true)]
    pub priority: Option<Scheme>,
    /// The orchestrators, in the order in which they lead
    #[arg(
        long,
        value_name = "NAMES",
        env = "FLEET_ORCHESTRATORS",
        value_delimiter = ',',
        global = true
    )]
    pub orchestrators: Vec<String>,
    /// Whom to connect to, as tcp/HOST:PORT, or tls/HOST:PORT with certificates
    #[arg(
        long,
        value_name = "ENDPOINTS",
        env = "FLEET_CONNECT",
        value_delimiter = ',',
        global = true
    )]
    pub connect: Vec<String>,
    /// Where others can connect, as tcp/ADDRESS:PORT, or tls/ADDRESS:PORT with certificates
    #[arg(
        long,
        value_name = "ENDPOINTS",
        env = "FLEET_LISTEN",
        value_delimiter = ',',
        global = true
    )]
    pub listen: Vec<String>,
    /// The folder for journals, the audit and waiting reports
    #[arg(long, value_name = "FOLDER", env = "FLEET_DATA_DIR", global = true)]
    pub data: Option<PathBuf>,
    /// Encrypt journals, spools and event logs with the keys in this file; or put the keys into FLEET_KEY
    #[arg(long, value_name = "FILE", env = "FLEET_KEY_FILE", global = true)]
    pub key_file: Option<PathBuf>,
    /// The site's map; robots without one get that of the orchestrators
    #[arg(long, value_name = "FILE", env = "FLEET_MAP", global = true)]
    pub map: Option<PathBuf>,
    /// The site's time zone, as Europe/Berlin, for moments without one; by default that of this machine
    #[arg(long, value_name = "ZONE", env = "FLEET_ZONE", global = true)]
    pub zone: Option<String>,
    /// The folder with the certificate of this program, as `fleetctl certs issue` fills it
    #[arg(long, value_name = "FOLDER", env = "FLEET_CERTS", global = true)]
    pub certs: Option<PathBuf>,
}

impl From<&Common> for setup::Common {
    fn from(common: &Common) -> Self {
        let (from, mut to) = (common.clone(), Self::default());
        copy!(from => to: config fleet size orchestrators connect listen data key_file map zone certs);
        copy!(from => to, optional: strategy algorithm priority);
        to
    }
}
