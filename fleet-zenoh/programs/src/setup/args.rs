//! What all programs take from the command line and the environment.

use std::path::PathBuf;

use clap::builder::BoolishValueParser;
use clap::{Arg, Args, Command, ValueEnum};
use fleet_site::settings::{Algorithm, Scheme, SettingsFile, Strategy, TlsTable};

/// Flags that all programs take. A flag overrides the environment, which overrides the file.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "The fleet")]
pub struct Common {
    /// The settings file
    #[arg(long, value_name = "FILE", env = "FLEET_CONFIG", global = true)]
    pub(crate) config: Option<PathBuf>,
    /// The fleet's name
    #[arg(long, value_name = "FLEET_ID", env = "FLEET_ID", global = true)]
    pub(crate) fleet: Option<String>,
    /// The number of robots in the fleet, for `status`
    #[arg(long, value_name = "FLEET_SIZE", env = "FLEET_SIZE", global = true)]
    pub(crate) size: Option<usize>,
    /// Who decides which robot does what
    #[arg(
        long,
        value_name = "COORDINATION_STRATEGY",
        env = "COORDINATION_STRATEGY",
        global = true
    )]
    pub(crate) strategy: Option<Strategy>,
    /// How awards are chosen
    #[arg(
        long,
        value_name = "SCHEDULING_ALGORITHM",
        env = "SCHEDULING_ALGORITHM",
        global = true
    )]
    pub(crate) algorithm: Option<Algorithm>,
    /// Which task goes first
    #[arg(long, value_name = "PRIORITY_SCHEME", env = "PRIORITY_SCHEME", global = true)]
    pub(crate) priority: Option<Scheme>,
    /// The orchestrators, in the order in which they lead
    #[arg(
        long,
        value_name = "NAMES",
        env = "FLEET_ORCHESTRATORS",
        value_delimiter = ',',
        global = true
    )]
    pub(crate) orchestrators: Vec<String>,
    /// Whom to connect to, as quic/HOST:PORT
    #[arg(
        long,
        value_name = "ENDPOINTS",
        env = "FLEET_CONNECT",
        value_delimiter = ',',
        global = true
    )]
    pub(crate) connect: Vec<String>,
    /// Where others can connect, as quic/ADDRESS:PORT
    #[arg(
        long,
        value_name = "ENDPOINTS",
        env = "FLEET_LISTEN",
        value_delimiter = ',',
        global = true
    )]
    pub(crate) listen: Vec<String>,
    /// The folder for journals, the audit and waiting reports; by default fleet-data, beside the settings file
    #[arg(long, value_name = "FOLDER", env = "FLEET_DATA_DIR", global = true)]
    pub(crate) data: Option<PathBuf>,
    /// Encrypt journals, spools and event logs with the keys in this file; or put the keys into FLEET_KEY
    #[arg(long, value_name = "FILE", env = "FLEET_KEY_FILE", global = true)]
    pub(crate) key_file: Option<PathBuf>,
    /// The site's map; robots without one get that of the orchestrators
    #[arg(long, value_name = "FILE", env = "FLEET_MAP", global = true)]
    pub(crate) map: Option<PathBuf>,
    /// The site's time zone, as Europe/Berlin, for moments without one; by default that of the orchestrator's machine
    #[arg(long, value_name = "ZONE", env = "FLEET_ZONE", global = true)]
    pub(crate) zone: Option<String>,
    /// The folder with the certificate of this program, as `fleetctl certs issue` fills it
    #[arg(long, value_name = "FOLDER", env = "FLEET_CERTS", global = true)]
    pub(crate) certs: Option<PathBuf>,
    /// Listen and discover beyond this machine without certificates; every machine on the network can then give orders
    #[arg(long, env = "FLEET_TRUSTED_NETWORK", value_parser = BoolishValueParser::new(), global = true)]
    pub(crate) trusted_network: bool,
}

impl Common {
    /// Returns the definitions of these flags.
    pub(crate) fn flags() -> Vec<Arg> {
        let command = Common::augment_args(Command::new("common"));
        command.get_arguments().cloned().collect()
    }

    /// The flags that choose how tasks are allocated: their keys in a settings file, and their values if they are given.
    pub(crate) fn choices(&self) -> [(&'static str, Option<String>); 3] {
        fn name(choice: Option<impl ValueEnum>) -> Option<String> {
            Some(choice?.to_possible_value()?.get_name().to_owned())
        }
        [
            ("strategy", name(self.strategy)),
            ("algorithm", name(self.algorithm)),
            ("priority", name(self.priority)),
        ]
    }

    /// Overrides what the file says.
    pub(super) fn over(&self, file: &mut SettingsFile) {
        or(&self.fleet, &mut file.fleet);
        or(&self.size, &mut file.size);
        or(&self.strategy, &mut file.strategy);
        or(&self.algorithm, &mut file.algorithm);
        or(&self.priority, &mut file.priority);
        or(&self.data, &mut file.data);
        or(&self.key_file, &mut file.key_file);
        or(&self.map, &mut file.map);
        or(&self.zone, &mut file.zone);
        file.link.trusted_network |= self.trusted_network;
        if let Some(folder) = self.certs.clone() {
            file.tls = Some(TlsTable::new(folder));
        }
        for (said, place) in [
            (&self.orchestrators, &mut file.orchestrators),
            (&self.connect, &mut file.link.connect),
            (&self.listen, &mut file.link.listen),
        ] {
            if !said.is_empty() {
                place.clone_from(said);
            }
        }
    }
}

fn or<T: Clone>(said: &Option<T>, place: &mut Option<T>) {
    if said.is_some() {
        place.clone_from(said);
    }
}
