//! The public types of the command line. Users can name all their fields and variants, so they stay as they are.

#![allow(deprecated)]

use std::time::Duration;

use clap::{Parser, Subcommand};
use clap_complete::Shell;

use super::args::{Command, CommandLine, Drain, Halt, HaltArgs, Pause, ResumeArgs, Submit, seconds};
use super::{certs, events, health, keys, manifests, map, place, resources, rollout, settings, token};
use crate::settings::Common;

/// Control a running fleet
///
/// Exit codes: 0 done; 1 refused, wholly or in part; 2 wrong input, nothing was asked; 3 no orchestrator answered; 4 not
/// done in time, or not known to be: ask again.
#[deprecated(note = "this type gets no new flags: call `ctl::main`, or run the program")]
#[derive(Parser)]
#[command(name = "fleetctl", version)]
pub struct Args {
    /// The fleet, and how to reach it.
    #[command(flatten)]
    pub common: Common,
    /// Print JSON instead of tables
    #[arg(long, global = true)]
    pub json: bool,
    /// Seconds that the command may take in all; by default 5 for each answer, and no end for what waits for robots
    #[arg(long, global = true, value_parser = seconds, value_name = "SECONDS")]
    pub timeout: Option<Duration>,
    /// Your name in the audit; by default the name in the certificate, or fleetctl
    #[arg(long = "as", global = true, env = "FLEET_CALLER", value_name = "NAME")]
    pub caller: Option<String>,
    /// The command to run.
    #[command(subcommand)]
    pub verb: Verb,
}

/// The commands of `fleetctl`.
#[deprecated(note = "this type gets no new commands: call `ctl::main`, or run the program")]
#[derive(Subcommand, Clone)]
pub enum Verb {
    /// Submit tasks from a file, or from the standard input
    Submit(Submit),
    /// List tasks
    List {
        /// List only tasks in these phases: submitted, open, held, running, done, failed, cancelled
        #[arg(long = "phase", value_delimiter = ',', value_name = "PHASES")]
        phases: Vec<String>,
    },
    /// Show how the fleet is, then what happens
    Watch {
        /// End when no task is left to do
        #[arg(long)]
        until_done: bool,
    },
    /// Check a map, without a running fleet
    #[command(subcommand)]
    Map(map::Map),
    /// Reads event logs.
    #[command(flatten)]
    Events(events::Command),
    /// Make, rotate and list the keys for encryption at rest
    #[command(subcommand)]
    Keys(keys::Keys),
    /// Compute where components run: robot, edge or cloud; works offline
    Place(place::Place),
    /// Write Kubernetes and Compose files for a placement; works offline
    Manifests(manifests::Manifests),
    /// Show and change the settings of the working fleet
    #[command(subcommand)]
    Settings(settings::Command),
    /// Cancel tasks
    Cancel {
        /// The tasks to cancel
        #[arg(required = true, value_name = "TASK")]
        tasks: Vec<String>,
    },
    /// Take robots out of service, or back into it
    Drain(Drain),
    /// Update the robots group by group, while the fleet works
    #[command(subcommand)]
    Rollout(rollout::Rollout),
    /// Let other robots have tasks that wait for their lost robot
    Reopen {
        /// The tasks to reopen
        #[arg(required = true, value_name = "TASK")]
        tasks: Vec<String>,
    },
    /// Let tasks rest, or robots stand still
    ///
    /// A robot stops what it does, keeps it, drives nowhere, and takes nothing new, until `resume`.
    Pause(Pause),
    /// Let paused tasks, and paused or halted robots, go on
    Resume(Pause),
    /// Let robots stand still at once. This is no emergency stop
    ///
    /// Ends when all have confirmed it, and names those that have not. `resume` lets them go on. It needs the network and running
    /// programs: where people can be hurt, use the robot's own emergency stop.
    Halt(Halt),
    /// Show who holds bays, doors, lifts and chargers, and who waits; or hold one for a robot of another fleet
    Resources(resources::Resources),
    /// Say why a robot has a task, or why it waits
    Explain {
        /// The task to explain
        #[arg(value_name = "TASK")]
        task: String,
    },
    /// Show orchestrators, robots and how many tasks there are
    Status,
    /// Make a token for the live page from your certificate; works offline
    Token(token::Token),
    /// Show the health of the fleet, its cells and its programs
    Health(health::Health),
    /// Issue certificates, rotate and revoke them, and publish the access list
    Certs(certs::Certs),
    /// Print completions for a shell
    Completions {
        /// The shell
        shell: Shell,
    },
    /// Check the recurring work of a settings file, and show when it is due; works offline
    Rounds {
        /// How many times to show of each round
        #[arg(long, value_name = "N", default_value_t = 5)]
        next: u16,
    },
}

impl From<&Args> for CommandLine {
    fn from(args: &Args) -> Self {
        CommandLine {
            common: (&args.common).into(),
            json: args.json,
            timeout: args.timeout,
            caller: args.caller.clone(),
            order_id: None,
            verb: match args.verb.clone() {
                Verb::Submit(inner) => Command::Submit(inner),
                Verb::List { phases } => Command::List { phases },
                Verb::Watch { until_done } => Command::Watch {
                    until_done,
                    positions: true,
                },
                Verb::Map(inner) => Command::Map(inner),
                Verb::Events(inner) => Command::Events(inner),
                Verb::Keys(inner) => Command::Keys(inner),
                Verb::Place(inner) => Command::Place(inner),
                Verb::Manifests(inner) => Command::Manifests(inner),
                Verb::Settings(inner) => Command::Settings(inner),
                Verb::Cancel { tasks } => Command::Cancel { tasks },
                Verb::Drain(inner) => Command::Drain(inner),
                Verb::Rollout(inner) => Command::Rollout(inner),
                Verb::Reopen { tasks } => Command::Reopen { tasks },
                Verb::Pause(inner) => Command::Pause(inner),
                Verb::Resume(whom) => Command::Resume(ResumeArgs {
                    whom,
                    halts: Vec::new(),
                }),
                Verb::Halt(whom) => Command::Halt(HaltArgs {
                    whom,
                    why: None,
                    lock: false,
                }),
                Verb::Resources(inner) => Command::Resources(inner),
                Verb::Explain { task } => Command::Explain { task },
                Verb::Status => Command::Status,
                Verb::Token(inner) => Command::Token(inner),
                Verb::Health(inner) => Command::Health(inner),
                Verb::Certs(inner) => Command::Certs(inner),
                Verb::Completions { shell } => Command::Completions { shell },
                Verb::Rounds { next } => Command::Rounds { next },
            },
        }
    }
}
