//! `robot`: a robot's node, with a simulated body, a robot of ROS 2, or a program of your own.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Parser, Subcommand, ValueEnum};
use fleet_deploy::body::{Simulated, socket};
use fleet_deploy::cli::{self, ServiceArgs};
use fleet_deploy::map::RobotMap;
use fleet_deploy::placement::PlacementArgs;
use fleet_deploy::realtime::{RealTime, doctor};
use fleet_deploy::setup::{BodyKind, Ros2Args, TracesArgs};
use fleet_deploy::{exit, gateway, robot};

/// The flags of the fleet that a robot uses. One that is among the orchestrators may award tasks too.
const FLEET_FLAGS: &[&str] = &[
    "config",
    "fleet",
    "strategy",
    "algorithm",
    "priority",
    "orchestrators",
    "connect",
    "listen",
    "data",
    "key-file",
    "map",
    "certs",
    "trusted-network",
];

const EXAMPLES: &str = "\
Examples:
  robot --id amr-1 --connect quic/127.0.0.1:7447                a simulated robot
  robot --id amr-1 --config site.toml --site park-1            the same at a named place of a site
  robot --id cart --config site.toml --body socket:cart.sock   a real robot, which your program drives";

/// A robot's node, with a simulated body, a robot of ROS 2, or a program of your own
#[derive(Parser)]
#[command(version, mut_args = cli::list_only(FLEET_FLAGS))]
#[command(mut_subcommands = |command| cli::list_only_in(command, &[]))]
#[command(help_template = cli::EXAMPLES_FIRST, after_help = EXAMPLES)]
#[command(mut_args = cli::short_help(&["id", "at", "site", "body", "config", "fleet", "connect", "data", "certs", "log-level"]))]
struct Args {
    /// The robot's name or UUID
    #[arg(long, value_name = "ROBOT_ID", env = "ROBOT_ID")]
    id: Option<String>,
    /// Where the robot starts, in metres
    #[arg(long, value_name = "X,Y", value_parser = place, allow_hyphen_values = true)]
    at: Option<[f64; 2]>,
    /// The level of the map on which the robot starts
    #[arg(
        id = "map-level",
        long = "level",
        value_name = "LEVEL",
        env = "ROBOT_LEVEL",
        allow_hyphen_values = true
    )]
    level: Option<String>,
    /// The named place of the map where the robot starts
    #[arg(long, value_name = "NAME", env = "ROBOT_SITE")]
    site: Option<String>,
    /// What moves: `ros2`, `socket:PATH` for a program that speaks the body protocol, `vda5050` for the vehicles of --config,
    /// or `simulated`, the default, which reports tasks as done although nothing moves. Among real robots, it must be named
    #[arg(long, value_parser = body)]
    body: Option<(BodyKind, Option<PathBuf>)>,
    /// The namespace of the robot in ROS 2
    #[arg(long, value_name = "NAMESPACE", env = "ROBOT_NAMESPACE")]
    namespace: Option<String>,
    /// Metres a second
    #[arg(long, value_name = "SPEED", env = "ROBOT_SPEED")]
    speed: Option<f64>,
    /// The actions that the robot can do at a stop, as pick,inspect
    #[arg(long, value_name = "NAMES", env = "ROBOT_ACTIONS", value_delimiter = ',')]
    actions: Option<Vec<String>>,
    /// The file that its execution log is added to
    #[arg(long, value_name = "FILE", env = "ROBOT_LOG")]
    log: Option<PathBuf>,
    #[command(flatten)]
    ros2: Ros2Args,
    #[command(flatten)]
    service: ServiceArgs,
    #[command(flatten)]
    realtime: RealTime,
    #[command(flatten)]
    traces: TracesArgs,
    #[command(flatten)]
    placement: PlacementArgs,
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Subcommand)]
enum Command {
    /// Check this machine for real-time work, and print the commands that fix it; changes nothing
    ///
    /// Run the doctor as the robot's user. Exit codes: 0 nothing to fix; 1 something to fix; 2 wrong input.
    Doctor(doctor::Args),
    /// Try a program that speaks the body protocol, without a fleet; THIS MOVES THE BODY
    ///
    /// The body drives to and fro on a line ahead of it, and is halted in each way that a fleet may halt it. Keep that line
    /// and its surroundings free, and stay at the emergency stop. Exit codes: 0 passed; 1 failed; 2 wrong input.
    CheckBody(socket::check::Args),
    /// Print the JSON Schema of the body protocol
    BodySchema,
}

fn body(text: &str) -> Result<(BodyKind, Option<PathBuf>), String> {
    match text.strip_prefix("socket:") {
        Some(path) if !path.is_empty() => Ok((BodyKind::Socket, Some(path.into()))),
        _ => BodyKind::from_str(text, false)
            .map(|kind| (kind, None))
            .map_err(|_| "possible values: simulated, ros2, socket, socket:PATH, vda5050".to_owned()),
    }
}

fn place(text: &str) -> Result<[f64; 2], String> {
    let parts: Option<Vec<f64>> = text.split(',').map(|part| part.trim().parse().ok()).collect();
    parts
        .and_then(|parts| parts.try_into().ok())
        .ok_or_else(|| "give two numbers, as 1.5,-2".to_owned())
}

fn main() -> ExitCode {
    let args: Args = cli::parse("robot");
    args.service.choose_log();
    match &args.command {
        Some(Command::Doctor(options)) => doctor::run(options, &args.realtime),
        Some(Command::CheckBody(options)) => socket::check::run(options),
        Some(Command::BodySchema) => socket::print_schema(),
        None => exit(args.realtime.apply().and_then(|()| run(&args))),
    }
}

fn run(args: &Args) -> Result<(), String> {
    let mut settings = args.service.read()?;
    args.traces.over(&mut settings);
    args.placement.over(&mut settings);
    args.ros2.over(&mut settings);
    let table = &mut settings.robot;
    table.id = args.id.clone().or(table.id.take());
    table.log = args.log.clone().or(table.log.take());
    // A place on the command line replaces that of the file, in whichever way that is written.
    table.at = args.at.or(table.at.filter(|_| args.site.is_none()));
    table.level = args
        .level
        .clone()
        .or(table.level.take().filter(|_| args.site.is_none()));
    table.site = args
        .site
        .clone()
        .or(table.site.take().filter(|_| args.at.is_none()));
    table.speed = args.speed.or(table.speed);
    if let Some(actions) = &args.actions {
        let names = actions.iter().map(|name| name.trim().to_owned());
        table.actions = names.filter(|name| !name.is_empty()).collect();
    }
    if let Some((kind, socket)) = &args.body {
        table.body = Some(*kind);
        table.socket = socket.clone().or(table.socket.take());
    }
    if table.body == Some(BodyKind::Ros2) {
        settings.ros2.get_or_insert_default();
    }
    if let Some(ros2) = &mut settings.ros2 {
        ros2.namespace = args.namespace.clone().or(ros2.namespace.take());
    }
    if settings.robot.body == Some(BodyKind::Vda5050) {
        return gateway::serve(&settings, &*args.service.stop_flag()?);
    }
    if settings.robot.id.is_none() && settings.has_vehicles() {
        return Err("robot.id: is missing. To run the vehicles of [vda5050], give --body vda5050".to_owned());
    }
    let (robot, charging) = (settings.as_robot()?, settings.charging_time()?);
    let kind = robot::chosen_body(&settings)?;
    settings.find_journal(robot.id().node())?;
    let map = RobotMap::of(&settings)?;
    let stop = args.service.stop_flag()?;
    match kind {
        BodyKind::Simulated => {
            let dynamics = settings.robot.dynamics()?;
            let body = |now| {
                let body = Simulated::new(&robot, charging, now).with_map(map.clone());
                body.with_dynamics(dynamics, settings.config.stopping)
            };
            robot::serve(&settings, &map, body, None, &stop)
        }
        BodyKind::Ros2 => robot::serve_ros2(&settings, &map, None, &stop),
        BodyKind::Socket => robot::serve_socket(&settings, &map, None, &stop),
        other => Err(format!("robot.body: this program has no body {other:?}")),
    }
}
