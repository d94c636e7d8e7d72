//! `orchestrator`: gives tasks to robots, and records who owns them.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use fleet_deploy::cli::{self, ServiceArgs};
use fleet_deploy::setup::{EventsArgs, Ros2Args};
use fleet_deploy::{exit, orchestrator};

const EXAMPLES: &str = "\
Examples:
  orchestrator --id orchestrator-1 --listen quic/127.0.0.1:7447 --http 8080   on this machine, with the live page
  orchestrator --id orchestrator-1 --config site.toml                        with the settings of a site";

/// Gives tasks to robots, and records who owns them
#[derive(Parser)]
#[command(version)]
#[command(help_template = cli::EXAMPLES_FIRST, after_help = EXAMPLES)]
#[command(mut_args = cli::short_help(&["id", "config", "fleet", "orchestrators", "connect", "listen", "data", "map", "certs", "http", "log-level"]))]
struct Args {
    /// This orchestrator's name. To vote, it must be in --orchestrators, which by default has only orchestrator-1
    #[arg(long, value_name = "ORCHESTRATOR_ID", env = "ORCHESTRATOR_ID")]
    id: Option<String>,
    /// Follow the fleet without a vote, for fleetctl, the live page and HTTP. It may come and go
    #[arg(long, conflicts_with_all = ["backup", "trust_copy"])]
    observer: bool,
    /// Copy this orchestrator's data into a folder, and end. The orchestrator may run meanwhile
    #[arg(long, value_name = "FOLDER")]
    backup: Option<PathBuf>,
    /// Let the site go on from this data folder although it may be out of date, and end. Only if no majority has newer ones
    #[arg(long, conflicts_with = "backup")]
    trust_copy: bool,
    #[command(flatten)]
    ros2: Ros2Args,
    #[command(flatten)]
    service: ServiceArgs,
    #[command(flatten)]
    page: fleet_deploy::page::PageArgs,
    #[command(flatten)]
    events: EventsArgs,
}

fn main() -> ExitCode {
    let args: Args = cli::parse("orchestrator");
    args.service.choose_log();
    exit(run(&args))
}

fn run(args: &Args) -> Result<(), String> {
    let mut settings = args.service.read()?;
    args.events.over(&mut settings);
    args.ros2.over(&mut settings);
    if args.id.is_some() {
        settings.orchestrator.clone_from(&args.id);
    }
    settings.is_observer |= args.observer;
    let (_, id) = settings.as_orchestrator()?;
    settings.find_journal(id)?;
    if let Some(folder) = &args.backup {
        return orchestrator::back_up(&settings, folder);
    }
    if args.trust_copy {
        return orchestrator::trust_copy(&settings);
    }
    settings.page = args.page.clone();
    let stop = args.service.stop_flag()?;
    let ended = orchestrator::serve(&settings, &stop);
    #[cfg(unix)]
    if ended.as_ref().is_err_and(|why| why == orchestrator::START_AGAIN) {
        return Err(format!("{} ({})", orchestrator::START_AGAIN, start_again()));
    }
    ended
}

/// Replaces the process by a new one with the same id and arguments. It returns only if that fails.
#[cfg(unix)]
fn start_again() -> std::io::Error {
    use std::os::unix::process::CommandExt;
    let mut arguments = std::env::args_os();
    let called = arguments.next().unwrap_or_default();
    let program = std::env::current_exe().unwrap_or_else(|_| called.into());
    std::process::Command::new(program).args(arguments).exec()
}
