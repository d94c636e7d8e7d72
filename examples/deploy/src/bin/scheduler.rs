//! `scheduler`: searches for better plans, for the orchestrator that leads.

use std::process::ExitCode;

use clap::Parser;
use fleet_deploy::settings::{Common, Settings};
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
    say: say::Options,
}

fn main() -> ExitCode {
    let args = Args::parse();
    say::choose(&args.say);
    exit(run(&args))
}

fn run(args: &Args) -> Result<(), String> {
    let settings = Settings::read(&args.common)?;
    let stop = stop::when_told(args.with_parent)?;
    scheduler::run(&settings, &stop)
}
