//! `orchestrator`: gives tasks to robots, and records who owns them.

use std::process::ExitCode;

use clap::Parser;
use fleet_deploy::cli::{self, ServiceArgs};
use fleet_deploy::setup::{EventsArgs, Ros2Args};
use fleet_deploy::{exit, orchestrator};

/// Gives tasks to robots, and records who owns them
#[derive(Parser)]
#[command(version)]
struct Args {
    /// Which of the orchestrators this is
    #[arg(long, value_name = "ORCHESTRATOR_ID", env = "ORCHESTRATOR_ID")]
    id: Option<String>,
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
    settings.page = args.page.clone();
    let stop = args.service.stop_flag()?;
    orchestrator::serve(&settings, &stop)
}
