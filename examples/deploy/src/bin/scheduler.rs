//! `scheduler`: searches for better plans, for the orchestrator that leads.

use std::process::ExitCode;

use clap::Parser;
use fleet_deploy::settings::{Common, MonitorArgs, Settings};
use fleet_deploy::{exit, say, scheduler, stop};

/// Searches for better plans, for the orchestrator that leads; without a scheduler, the orchestrator does that itself
#[derive(Parser)]
#[command(version)]
struct Args {
    #[command(flatten)]
    common: Common,
    /// End when the standard input does
    #[arg(long)]
    with_parent: bool,
    #[command(flatten)]
    monitor: MonitorArgs,
    #[command(flatten)]
    say: say::Options,
}

fn main() -> ExitCode {
    let args: Args = fleet_deploy::cli::parse("scheduler");
    say::choose(&args.say);
    exit(run(&args))
}

fn run(args: &Args) -> Result<(), String> {
    let mut settings = Settings::read(&args.common)?;
    args.monitor.apply(&mut settings);
    let stop = stop::when_told(args.with_parent)?;
    scheduler::run(&settings, &stop)
}
