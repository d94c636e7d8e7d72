//! `router`: passes on what others send.

use std::process::ExitCode;

use clap::Parser;
use fleet_deploy::settings::{Common, MonitorArgs, Settings};
use fleet_deploy::{exit, router, say, stop};

/// Passes on what programs say to each other that have no link, at one site and between sites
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
    let args: Args = fleet_deploy::cli::parse("router");
    say::choose(&args.say);
    exit(run(&args))
}

fn run(args: &Args) -> Result<(), String> {
    let mut settings = Settings::read(&args.common)?;
    args.monitor.apply(&mut settings);
    let stop = stop::when_told(args.with_parent)?;
    router::run(&settings, &stop)
}
