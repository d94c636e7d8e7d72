//! `fleet-etcd`: keeps the settings of a fleet equal to those in etcd.

#![forbid(unsafe_code)]

mod disk;
mod mirror;
mod source;

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;
use mirror::Mirror;
use source::{Etcd, EtcdArgs};

/// Time between two attempts to reach etcd.
const RETRY: Duration = Duration::from_secs(1);

/// `text` without the characters that a terminal would obey: keys in etcd can have any.
fn printable(text: &str) -> String {
    let turns = |c| matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    text.replace(|c: char| turns(c) || (c.is_control() && c != '\n'), " ")
}

type Error = Box<dyn std::error::Error>;

/// Keeps the settings of a fleet equal to those in etcd
///
/// Each key below the prefix holds one TOML file, as `fleetctl settings apply` reads it. The fleet keeps its settings
/// while etcd is down, has no keys, or has invalid ones.
#[derive(Parser)]
#[command(version)]
struct Args {
    #[command(flatten)]
    etcd: EtcdArgs,
    /// The folder for the last good settings
    #[arg(long, env = "FLEET_DATA", default_value = "fleet-data", value_name = "FOLDER")]
    data: PathBuf,
    /// The program that speaks to the fleet
    #[arg(long, default_value = "fleetctl", value_name = "PROGRAM")]
    fleetctl: PathBuf,
    /// Options for fleetctl, such as --config FILE
    #[arg(last = true, value_name = "FLEETCTL OPTIONS")]
    options: Vec<OsString>,
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let result = tokio::select! {
        biased;
        result = stop_signal() => result,
        result = run(Args::parse()) => result,
    };
    if let Err(error) = &result {
        eprintln!("error: {}", printable(&error.to_string()));
    }
    ExitCode::from(u8::from(result.is_err()))
}

async fn stop_signal() -> Result<(), Error> {
    use tokio::signal::unix::{SignalKind, signal};
    let (mut terminate, mut interrupt) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    tokio::select! {
        _ = terminate.recv() => Ok(()),
        _ = interrupt.recv() => Ok(()),
    }
}

async fn run(args: Args) -> Result<(), Error> {
    let mut etcd = Etcd::new(args.etcd)?;
    let mut mirror = Mirror::new(args.data.join("etcd"), args.fleetctl, args.options)?;
    let mut last_warning = None;
    loop {
        let result = match etcd.next().await {
            Ok(snapshot) => mirror.apply(&snapshot),
            Err(error) => {
                tokio::time::sleep(RETRY).await;
                Err(format!("etcd: {error}").into())
            }
        };
        let warning = result.err().map(|error| error.to_string());
        match &warning {
            _ if warning == last_warning => {}
            Some(warning) => eprintln!("warning: the fleet keeps its settings: {}", printable(warning)),
            None => eprintln!("the fleet follows etcd again"),
        }
        last_warning = warning;
        mirror.restore();
    }
}
