//! `orchestrator`: coordinator and witness, one of the fleet's centre.

use std::process::ExitCode;

use clap::Parser;
use fleet_deploy::settings::{Common, EventsArgs, MonitorArgs, Ros2Args, Settings};
use fleet_deploy::{exit, orchestrator, say, stop};

/// Coordinator and witness, one of the fleet's centre
#[derive(Parser)]
#[command(version)]
struct Args {
    #[command(flatten)]
    common: Common,
    /// Which of the orchestrators this is
    #[arg(long, value_name = "ORCHESTRATOR_ID", env = "ORCHESTRATOR_ID")]
    id: Option<String>,
    #[command(flatten)]
    ros2: Ros2Args,
    /// End when the standard input does
    #[arg(long)]
    with_parent: bool,
    #[command(flatten)]
    monitor: MonitorArgs,
    #[command(flatten)]
    say: say::Options,
    #[command(flatten)]
    page: fleet_deploy::page::PageArgs,
    #[command(flatten)]
    events: EventsArgs,
}

fn main() -> ExitCode {
    let args: Args = fleet_deploy::cli::parse("orchestrator");
    say::choose(&args.say);
    exit(run(&args))
}

fn run(args: &Args) -> Result<(), String> {
    let mut settings = Settings::read(&args.common)?;
    args.events.apply(&mut settings);
    args.monitor.apply(&mut settings);
    args.ros2.apply(&mut settings);
    if args.id.is_some() {
        settings.orchestrator.clone_from(&args.id);
    }
    settings.page = args.page.clone();
    let stop = stop::when_told(args.with_parent)?;
    orchestrator::run(&settings, &stop)
}
