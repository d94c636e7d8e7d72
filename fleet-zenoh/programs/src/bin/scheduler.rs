//! `scheduler`: searches for better plans, for the orchestrator that leads.

use std::process::ExitCode;

use clap::Parser;
use fleet_deploy::cli::{self, ServiceArgs};
use fleet_deploy::{exit, scheduler};

const EXAMPLES: &str = "\
Examples:
  scheduler --config site.toml --connect quic/127.0.0.1:7447   beside an orchestrator on this machine";

/// Searches for better plans, for the orchestrator that leads; without a scheduler, the orchestrator does that itself
#[derive(Parser)]
#[command(version, mut_args = cli::list_only(&["config", "fleet", "connect", "map", "certs", "trusted-network"]))]
#[command(help_template = cli::EXAMPLES_FIRST, after_help = EXAMPLES)]
struct Args {
    #[command(flatten)]
    service: ServiceArgs,
}

fn main() -> ExitCode {
    let args: Args = cli::parse("scheduler");
    args.service.choose_log();
    exit(run(&args))
}

fn run(args: &Args) -> Result<(), String> {
    let settings = args.service.read()?;
    let stop = args.service.stop_flag()?;
    scheduler::serve(&settings, &stop)
}
