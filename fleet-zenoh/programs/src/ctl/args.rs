use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use clap::{Parser, Subcommand, ValueEnum};
use clap_complete::Shell;
use fleet_core::TaskId;

use crate::setup::Common;
use crate::tasks::Format;

/// Control a running fleet
///
/// Exit codes: 0 done; 1 refused, wholly or in part; 2 wrong input, nothing was asked; 3 no orchestrator answered; 4 not
/// done in time, or not known to be: ask again.
#[derive(Parser)]
#[command(name = "fleetctl", version)]
pub(crate) struct CommandLine {
    /// The fleet, and how to reach it.
    #[command(flatten)]
    pub(crate) common: Common,
    /// Print JSON instead of tables
    #[arg(long, global = true)]
    pub(crate) json: bool,
    /// Seconds that the command may take in all; by default 5 for each answer, and no end for what waits for robots
    #[arg(long, global = true, value_parser = seconds, value_name = "SECONDS")]
    pub(crate) timeout: Option<Duration>,
    /// Your name in the audit; by default the name in the certificate, or fleetctl
    #[arg(long = "as", global = true, env = "FLEET_CALLER", value_name = "NAME")]
    pub(crate) caller: Option<String>,
    /// Your id for an order: given again with the same id, it takes effect only once
    #[arg(long, global = true, value_name = "ID", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub(crate) order_id: Option<String>,
    /// The command to run.
    #[command(subcommand)]
    pub(crate) verb: Command,
}

/// The commands of `fleetctl`.
#[derive(Subcommand)]
pub(crate) enum Command {
    /// Submit tasks from a file, or from the standard input
    Submit(Submit),
    /// List tasks
    List {
        /// List only tasks in these phases: submitted, open, held, running, done, failed, cancelled
        #[arg(long = "phase", value_delimiter = ',', value_name = "PHASES")]
        phases: Vec<String>,
    },
    /// Show the fleet's status, then each change of a task
    Watch {
        /// End when no task is left to do
        #[arg(long)]
        until_done: bool,
        /// Also show each change of a robot's position or state, as --json always does
        #[arg(long)]
        positions: bool,
    },
    /// Check a map, without a running fleet
    #[command(subcommand)]
    Map(super::map::Map),
    /// Try a VDA 5050 vehicle, or send it its position
    #[command(subcommand)]
    Vda(super::vda::Vda),
    /// Reads event logs.
    #[command(flatten)]
    Events(super::events::Command),
    /// Make, rotate and list the keys for encryption at rest
    #[command(subcommand)]
    Keys(super::keys::Keys),
    /// Compute where components run: robot, edge or cloud; works offline
    Place(super::place::Place),
    /// Write Kubernetes and Compose files for a placement; works offline
    Manifests(super::manifests::Manifests),
    /// Show and change the settings of the working fleet
    #[command(subcommand)]
    Settings(super::settings::Command),
    /// Cancel tasks
    Cancel {
        /// The tasks to cancel
        #[arg(required = true, value_name = "TASK")]
        tasks: Vec<String>,
    },
    /// Change the priority, the times or the robot of a task that has not begun
    ///
    /// A robot that has the task gives it back first. After "is changed", the task is never done with the old values.
    Change(super::change::Change),
    /// Take robots out of service, or back into it
    Drain(Drain),
    /// Retire a robot that you have switched off and taken off the floor
    ///
    /// Look first: its floor and its resources are free at once. It leaves the map, the counts and the alerts until it
    /// reports again. A robot that is heard, that has a load, or for which a task waits is refused.
    Retire {
        /// The robot
        #[arg(value_name = "ROBOT")]
        robot: String,
    },
    /// Send robots to charge
    ///
    /// Each finishes the task that it has begun, and gives back the others. It charges to `charge_to`, and then works again.
    Charge {
        /// The robots to send
        #[arg(required = true, value_name = "ROBOT")]
        robots: Vec<String>,
    },
    /// Tell the fleet that robots are where their doubted poses say
    ///
    /// Look first: the robots drive on from there, and others drive through their former places. `status` shows both.
    ConfirmPose {
        /// The robots that you have looked at
        #[arg(required_unless_present = "all", value_name = "ROBOT")]
        robots: Vec<String>,
        /// All robots whose pose is doubted now
        #[arg(long, conflicts_with = "robots")]
        all: bool,
    },
    /// Begin a new fleet that waits for a person
    ///
    /// Witnesses with empty data folders wait for this order if the settings have `succession.require_founding`, if one of
    /// them does not run, or if robots remember a former fleet. Most of the witnesses must run. The order is refused if a
    /// witness in reach has the data folder of a fleet.
    Found,
    /// Give new witnesses to a fleet without servers that has lost most of them for good
    ///
    /// Tasks, halts and closures that only the lost witnesses knew are lost, so the fleet begins with a locked halt. Make
    /// sure first that those witnesses are off: if they only lack a link, they go on as a second fleet.
    Recover {
        /// A witness that runs, and has kept its data folder
        #[arg(long, value_name = "ROBOT")]
        from: String,
    },
    /// Update the robots group by group, while the fleet works
    #[command(subcommand)]
    Rollout(super::rollout::Rollout),
    /// Tell the fleet that you have taken a stranded load off a robot
    ///
    /// The robot gets its room back, and does not go on with the task of that load. `list` names the stranded loads.
    Clear {
        /// The robot
        #[arg(value_name = "ROBOT")]
        robot: String,
        /// The task of the load; by default all stranded loads of the robot, and what finished tasks have left on it
        #[arg(value_name = "TASK")]
        task: Option<String>,
        /// You have taken the load to the last stop of its task, so the task is done
        #[arg(long, requires = "task")]
        delivered: bool,
    },
    /// Let a robot take its stranded load to another place
    ///
    /// This cancels the task of the load if that still waits for the robot, and submits one that puts the load down.
    Unload(super::loads::UnloadArgs),
    /// Let other robots have tasks that wait for their robot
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
    ///
    /// A name that no task has may be that of a robot, and then counts as --robot. --halt ends one halt, and leaves the
    /// others. --robot and --all end all halts of their robots that are not locked, also those of other people. Such a
    /// robot whose drive is blocked, or whose work has failed, tries again at once.
    Resume(ResumeArgs),
    /// Let robots stand still at once. This is no emergency stop
    ///
    /// Ends when all have confirmed it, and names those that have not. `resume` lets them go on. It needs the network and running
    /// programs: where people can be hurt, use the robot's own emergency stop.
    Halt(HaltArgs),
    /// Show who holds bays, doors, lifts and chargers, and who waits; or hold one for a robot of another fleet
    Resources(super::resources::Resources),
    /// Show who holds which floor, and who waits; or start grants, remove a robot, close and open floor
    Traffic(super::traffic::Traffic),
    /// Say why a robot has a task, or why it waits
    Explain {
        /// The task to explain
        #[arg(value_name = "TASK")]
        task: String,
    },
    /// Say which robot would do each task of a file, and when it would end; submits nothing
    ///
    /// Each task counts by itself, beside the tasks that the robots have now.
    Estimate {
        /// The file, or - for the standard input
        #[arg(value_name = "FILE", default_value = "-")]
        file: PathBuf,
        /// The format of the file; by default its content tells
        #[arg(long, value_enum)]
        format: Option<Format>,
    },
    /// Show orchestrators, robots and how many tasks there are
    Status,
    /// Make a token for the live page from your certificate; works offline
    Token(super::token::Token),
    /// Show the health of the fleet, its cells and its programs
    Health(super::health::Health),
    /// Issue certificates, rotate and revoke them, and publish the access list
    Certs(super::certs::Certs),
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

/// The arguments of `fleetctl submit`.
#[derive(clap::Args, Clone)]
pub(crate) struct Submit {
    /// The file, or - for the standard input
    #[arg(value_name = "FILE", default_value = "-")]
    pub file: PathBuf,
    /// The format of the file; by default its content tells
    #[arg(long, value_enum)]
    pub format: Option<Format>,
    /// Show what was read, and submit nothing. With --json it is printed as `submit` takes it
    #[arg(long)]
    pub dry_run: bool,
    /// Submit the good lines even if there are bad ones; those are printed, and do not change the exit code
    #[arg(long)]
    pub keep_going: bool,
    /// Repeat an earlier run, which printed this id: tasks without an id get the same ids as then
    #[arg(long, value_name = "ID")]
    pub retry: Option<TaskId>,
}

/// The arguments of `fleetctl pause` and `resume`.
#[derive(clap::Args, Clone)]
#[group(id = "whom", required = true, multiple = true)]
pub(crate) struct Pause {
    /// The tasks to pause or resume
    #[arg(value_name = "TASK", group = "whom")]
    pub tasks: Vec<String>,
    /// The robots to halt or resume
    #[arg(long = "robot", value_name = "ROBOTS", value_delimiter = ',', group = "whom")]
    pub robots: Vec<String>,
    /// Several robots at once.
    #[command(flatten)]
    pub group: Group,
}

/// The robots of `fleetctl halt`.
#[derive(clap::Args, Clone)]
#[group(id = "whom", required = true, multiple = true)]
pub(crate) struct Halt {
    /// The robots to halt
    #[arg(value_name = "ROBOT", group = "whom")]
    pub robots: Vec<String>,
    /// Several robots at once.
    #[command(flatten)]
    pub group: Group,
}

/// The arguments of `fleetctl halt`.
#[derive(clap::Args)]
pub(crate) struct HaltArgs {
    #[command(flatten)]
    pub(super) whom: Halt,
    /// The reason, which `status` and the live page show
    #[arg(long, visible_alias = "reason", value_name = "TEXT")]
    pub(super) why: Option<String>,
    /// Lock the halt: only `resume --halt` with its name ends it
    #[arg(long)]
    pub(super) lock: bool,
}

/// The arguments of `fleetctl resume`.
#[derive(clap::Args)]
pub(crate) struct ResumeArgs {
    #[command(flatten)]
    pub(super) whom: Pause,
    /// The halts to end, locked or not; `status` lists their names
    #[arg(long = "halt", value_name = "NAMES", value_delimiter = ',', group = "whom")]
    pub(super) halts: Vec<String>,
}

/// Several robots at once.
#[derive(clap::Args, Clone)]
pub(crate) struct Group {
    /// All robots that have these abilities
    #[arg(
        long = "ability",
        value_name = "ABILITIES",
        value_delimiter = ',',
        group = "whom"
    )]
    pub abilities: Vec<String>,
    /// All robots that were last seen between these two corners, in metres; with --ability those that are both
    #[arg(long, value_name = "X,Y,X,Y", allow_hyphen_values = true, group = "whom")]
    pub region: Option<Region>,
    /// All robots; a halt also covers those that join later
    #[arg(long, group = "whom")]
    pub all: bool,
}

/// Two corners of a rectangle.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Region(pub [f64; 4]);

impl FromStr for Region {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        numbers(text)
            .map(Region)
            .ok_or("give four numbers, as 0,0,10.5,20")
    }
}

/// Reads `N` finite numbers with commas between them.
pub(super) fn numbers<const N: usize>(text: &str) -> Option<[f64; N]> {
    let number = |text: &str| text.trim().parse().ok().filter(|number: &f64| number.is_finite());
    let numbers: Option<Vec<f64>> = text.split(',').map(number).collect();
    numbers?.try_into().ok()
}

/// The arguments of `fleetctl drain`.
#[derive(clap::Args, Clone)]
pub(crate) struct Drain {
    /// The robots to take out of service
    #[arg(value_name = "ROBOT", required_unless_present = "all", conflicts_with = "all")]
    pub robots: Vec<String>,
    /// All robots
    #[arg(long)]
    pub all: bool,
    /// What happens to the tasks of the robots
    #[arg(long, value_enum, default_value_t = How::Reassign)]
    pub how: How,
    /// Bring the robots back into service
    #[arg(long)]
    pub undo: bool,
    /// Wait until the robots have no tasks left
    #[arg(long)]
    pub wait: bool,
}

/// What becomes of the tasks of a robot that leaves service.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum How {
    /// The robot finishes all its tasks
    Finish,
    /// The robot finishes what it has begun, and gives back the rest
    Reassign,
    /// The robot's tasks are cancelled
    Cancel,
}

pub(super) fn seconds(text: &str) -> Result<Duration, String> {
    let seconds: f64 = text
        .parse()
        .map_err(|_| format!("'{text}' is not a number of seconds"))?;
    Duration::try_from_secs_f64(seconds).map_err(|_| format!("'{text}' is no time: give seconds, 0 or more"))
}

pub(super) fn completions(shell: Shell) {
    crate::cli::print_completions(shell, super::help::command());
}
