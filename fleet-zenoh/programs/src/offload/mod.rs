//! The program `offload`: an example service, and the robot's end of it.

mod robot;
mod server;
mod vision;

use clap::{Parser, Subcommand};

use crate::placement::PlacementArgs;
use crate::setup::{Common, MonitorArgs, Settings};
use crate::{cli, say, stop};

const EXAMPLES: &str = "\
Examples:
  offload serve --machine edge-1 --listen quic/0.0.0.0:7450 --certs certs/edge-1         on a server
  offload ask shelf.pgm --id robot-1 --placement robot-edge --connect quic/edge-1:7450   on a robot";

/// Finds dark objects in a robot's images on an edge server or in a cloud, and carries large files there
#[derive(Parser)]
#[command(version, mut_args = |flag| flag.global(true))]
#[command(mut_args = cli::list_only(&["config", "fleet", "connect", "listen", "data", "key-file", "certs", "trusted-network"]))]
#[command(help_template = cli::EXAMPLES_FIRST, after_help = EXAMPLES)]
#[command(mut_args = cli::short_help(&["component", "id", "placement", "machine", "config", "fleet", "connect", "listen", "data", "certs"]))]
pub struct Args {
    /// The component of the placement file
    #[arg(long, value_name = "NAME", default_value = "vision")]
    component: String,
    /// The robot that asks or sends
    #[arg(long, value_name = "ROBOT_ID", env = "ROBOT_ID")]
    id: Option<String>,
    /// End when the standard input does
    #[arg(long)]
    with_parent: bool,
    #[command(flatten)]
    placement: PlacementArgs,
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    say: say::Options,
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// On a server: answer the probes and requests of robots, and store their files in <data>/uploads
    Serve(MonitorArgs),
    /// On a robot: find the objects in images, on the server or else here; prints one JSON line for each
    Ask(robot::Ask),
    /// On a robot: put files into a spool, and send all that waits there to the server
    Send(robot::Upload),
}

/// Does what the command line says.
///
/// # Errors
/// If the settings or a file are wrong, or files still wait when the program is stopped.
pub fn run(args: &Args) -> Result<(), String> {
    say::choose(&args.say);
    say::begin();
    let mut settings = Settings::read(&args.common)?;
    args.placement.over(&mut settings);
    settings.robot.id = args.id.clone().or(settings.robot.id.take());
    let stop = stop::when_told(args.with_parent)?;
    match &args.command {
        Command::Serve(monitor) => {
            monitor.over(&mut settings);
            server::run(&settings, &args.component, &stop)
        }
        Command::Ask(ask) => ask.run(&settings, &args.component, &stop),
        Command::Send(upload) => upload.run(&settings, &args.component, &stop),
    }
}
