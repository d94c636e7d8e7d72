//! The command line.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Parser;
use fleet_core::movement::PlannerSettings;
use fleet_core::sim::{Fading, Sim, Topology};
use fleet_files::recurrence::Timestamp;

use super::bundled::Choice;
use super::counts::{Counts, counts};
use crate::program::{EXAMPLES_FIRST, fading, seconds, topology};
use crate::readers::Options;
use crate::readers::site::Additions;
use crate::run::{Allocator, Choices, ObjectiveChoice, Strategy, UrgencyChoice};
use crate::scenario::TaskKind;
use crate::study::number_in;

const AFTER: &str = "\
Examples:
  simulate                                           the bundled warehouse
  simulate --no-traffic                              the same without traffic control
  simulate --live                                    the same in a browser, while it runs
  simulate --algorithm auction-regret --seed 7       the same with other choices
  simulate --scenario robot-cloud                    another bundled scenario: servers behind an uplink
  simulate yard.toml --json --no-report              a scenario of your own, for a script
  simulate orchestrator.toml --tasks tasks.csv       the settings and a task list of a site
  simulate yard.toml --robots 4,8 --chargers 1..3    a sweep: which of these fleets keeps up?
  simulate problem.json --duration 1000              a League of Robot Runners problem
  simulate problem.json --lockstep                   the same by the league's rules: no collisions
  simulate maze.map --robots 30 --kind delivery      tasks drawn on a MovingAI map
  simulate tasks/r5a10i00.txt                        robots, and tasks with deadlines

Exit codes:
    0  done, or the time asked for is over
    1  the run could not start, or its results could not be written
    2  the command line was not understood
    3  the run came to nothing more before all tasks had ended, and nobody had asked it to stop
  130  interrupted (Ctrl-C or a request to end): tables or JSON as far as it came, no report";

/// The options that a run in lockstep would ignore.
const NOT_IN_LOCKSTEP: [&str; 28] = [
    "at_release",
    "chargers",
    "scenario",
    "strategy",
    "allocator",
    "urgency",
    "objective",
    "topology",
    "fading",
    "loss",
    "duplicate",
    "reorder",
    "delay",
    "slow_cores",
    "robot",
    "map",
    "start",
    "report",
    "events",
    "trace",
    "live",
    "http",
    "speed",
    "no_open",
    "traffic",
    "no_traffic",
    "radius",
    "no_removal",
];

/// Simulates a fleet of robots that share a stream of tasks, and writes a report of what happened and why.
///
/// Without a FILE it runs the bundled warehouse: 50 robots, 500 tasks of mixed urgency, a lossy network that
/// splits once, and a robot that breaks down. The same file, options and seed give the same run.
#[derive(Parser, Debug)]
#[command(name = "simulate", version, max_term_width = 100, after_long_help = AFTER)]
// `-h` has only the first examples.
#[command(help_template = EXAMPLES_FIRST, after_help = Vec::from_iter(AFTER.lines().take(4)).join("\n"))]
#[command(mut_args = short_help)]
pub(crate) struct Args {
    /// A scenario or the settings of a site (.toml), a League of Robot Runners problem (.json), a map (MovingAI, Nav2, LIF, Open-RMF, openTCS), or a routing
    /// problem that `solve` reads [default: the bundled warehouse].
    pub(crate) file: Option<PathBuf>,

    /// A bundled scenario, instead of a FILE [default: warehouse].
    #[arg(long, value_parser = Choice::parser(), value_name = "NAME", conflicts_with = "file")]
    pub(crate) scenario: Option<Choice>,

    /// Who decides [default: the scenario's, else centralized].
    #[arg(long, value_enum)]
    strategy: Option<Strategy>,

    /// How a coordinator gives tasks to robots [default: the scenario's, else auction-based].
    #[arg(long = "algorithm", value_enum)]
    allocator: Option<Allocator>,

    /// Which task goes first [default: the scenario's, else urgency-based].
    #[arg(long = "priority", value_enum)]
    urgency: Option<UrgencyChoice>,

    /// What a good plan is, a name or weights [default: the scenario's, else balanced].
    ///
    /// balanced: travel, some haste, and lateness as the worst; minisum: least travel; minimax: earliest end of
    /// the last task; miniave: least mean time from release to end; punctual: least lateness; or weights of
    /// travel, flowtime, makespan, tardiness, energy, unserved and interruption, as in travel=1,tardiness=2.
    #[arg(long, value_name = "NAME|WEIGHTS")]
    objective: Option<ObjectiveChoice>,

    /// Random seed of the scenario and of the run [default: the scenario's].
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,

    /// Simulated seconds after which the run ends at the latest [default: the scenario's; else 1000 for a pool of
    /// tasks, as in a League of Robot Runners problem; else until all tasks have ended].
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    pub(crate) duration: Option<Duration>,

    /// Simulated seconds after the first order that do not count for the orders an hour [default: a fifth of the run, at
    /// most 600].
    #[arg(long, value_name = "SECONDS", value_parser = warm_up, conflicts_with = "lockstep")]
    pub(crate) warm_up: Option<f64>,

    /// Who hears whom without the help of others: full, line, ring, star, or the RANGE of radios in metres [default: the
    /// scenario's; so for all of the network].
    ///
    /// What is for others is passed on along a way of the fewest hops, each with its own delay and faults. full: all
    /// hear each other; line, ring: those before and after in the order of the scenario, the coordinator first; star: all
    /// hear the coordinator; RANGE: robots not farther from each other than this, and the coordinator everywhere.
    #[arg(long, value_name = "TOPOLOGY", value_parser = topology, help_heading = "Network")]
    topology: Option<Topology>,

    /// Which messages are lost: independent, burst=SECONDS or coherence=SECONDS.
    ///
    /// independent: each by itself; burst: links go bad for this long on average, and lose everything meanwhile;
    /// coherence: links fade as radios do among many echoes, with a gain that changes in about this time. Whichever it
    /// is, the share is that of --loss.
    #[arg(long, value_name = "FADING", value_parser = fading, help_heading = "Network")]
    fading: Option<Fading>,

    /// Share of messages that are lost, from 0 to 1; on each hop, where they are passed on.
    ///
    /// Neither this nor the other shares, the delay or the fading change the uplink of a scenario that has one.
    #[arg(long, value_name = "SHARE", value_parser = share, help_heading = "Network")]
    loss: Option<f64>,

    /// Share of messages that arrive twice, from 0 to 1.
    #[arg(long, value_name = "SHARE", value_parser = share, help_heading = "Network")]
    duplicate: Option<f64>,

    /// Share of messages that are held back so that others overtake them, from 0 to 1.
    #[arg(long, value_name = "SHARE", value_parser = share, help_heading = "Network")]
    reorder: Option<f64>,

    /// Shortest and longest delay of a message, in seconds: 0.005,0.04.
    #[arg(long, value_name = "MIN,MAX", value_parser = delays, help_heading = "Network")]
    delay: Option<(Duration, Duration)>,

    /// How many times as long the nodes take to compute as a fast core does. At 0, computing is free [default: the
    /// scenario's, or 1].
    #[arg(long, value_name = "FACTOR", value_parser = slow_cores, allow_negative_numbers = true, help_heading = "Problem")]
    pub(crate) slow_cores: Option<f64>,

    /// The size of the fleet, or several to sweep: 4,8,12 or 4..8 or 10..50:10 [default: the file's, else 20].
    ///
    /// The groups of a scenario keep their proportions, and its pool grows with the fleet. Of a published problem, this is the
    /// most robots to take.
    #[arg(long, value_name = "COUNTS", value_parser = counts, help_heading = "Problem")]
    robots: Option<Counts>,

    /// Use only this many chargers, from the start of the list, each for one robot at a time. Or several counts to sweep, as for --robots.
    #[arg(long, value_name = "COUNTS", value_parser = counts, help_heading = "Problem")]
    chargers: Option<Counts>,

    /// The task list of a site, as for `fleetctl submit`. Or a count: the tasks to draw on a map or at a site (100 without
    /// it), or the most to take from a problem.
    #[arg(long, value_name = "FILE|COUNT", value_parser = tasks, help_heading = "Problem")]
    tasks: Option<Tasks>,

    /// Submit each task only at its release, so that no robot can set out for it before.
    #[arg(long, help_heading = "Problem")]
    pub(super) at_release: bool,

    /// What tasks are drawn on a .map.
    #[arg(long, value_enum, default_value_t = TaskKind::Visit, help_heading = "Problem")]
    kind: TaskKind,

    /// Mebibytes for distances on the map: less makes large maps slower, and changes the moves of --lockstep.
    #[arg(long, value_name = "MIB", default_value_t = 768, help_heading = "Problem")]
    map_cache: usize,

    /// The settings of robots, each file with its [robot]. --robots adds copies of them.
    #[arg(long, value_name = "FILE", num_args = 1.., help_heading = "Site")]
    robot: Vec<PathBuf>,

    /// The map of the site [default: that of its settings].
    #[arg(long, value_name = "FILE", help_heading = "Site")]
    map: Option<PathBuf>,

    /// The moment of the site's calendar at which the run starts, as 2026-12-18T06:00 [default: the first release in the
    /// task list, else an hour before its first due time, else the next round].
    #[arg(long, value_name = "MOMENT", help_heading = "Site")]
    start: Option<String>,

    /// Where to write the report, an HTML file that needs nothing else.
    #[arg(
        long,
        value_name = "FILE",
        default_value = "fleet-report.html",
        help_heading = "Results"
    )]
    pub(crate) report: PathBuf,

    /// Write no report, and no plot of a sweep.
    #[arg(long, help_heading = "Results")]
    pub(crate) no_report: bool,

    /// Print the summary as JSON instead of tables.
    #[arg(long, help_heading = "Results")]
    pub(crate) json: bool,

    /// Print nothing but errors, and the JSON if asked for.
    #[arg(long, short, help_heading = "Results")]
    pub(crate) quiet: bool,

    /// Write the coordinator's event log and recording into this new folder, for `fleetctl replay`, `events` and `report`.
    #[arg(
        long,
        value_name = "FOLDER",
        help_heading = "Results",
        conflicts_with = "live"
    )]
    pub(crate) events: Option<PathBuf>,

    /// Write everything that happens to this file, a line each: the same run writes the same bytes.
    #[arg(long, value_name = "FILE", help_heading = "Results")]
    pub(crate) trace: Option<PathBuf>,

    /// Run only the planner of paths, by the rules of the League of Robot Runners 2023: robots avoid each other, and all
    /// take their steps together. FILE is a problem of the league or a MovingAI map, and --duration counts steps.
    #[arg(long, requires = "file", conflicts_with_all = NOT_IN_LOCKSTEP, help_heading = "Lockstep")]
    pub(crate) lockstep: bool,

    /// How long the planner searches in each step, from 0 to 10000. The time of the search grows in proportion.
    #[arg(
        long,
        value_name = "NUMBER",
        default_value_t = PlannerSettings::DEFAULT_EFFORT,
        value_parser = clap::value_parser!(u32).range(..=i64::from(PlannerSettings::MAX_EFFORT)),
        requires = "lockstep",
        conflicts_with_all = NOT_IN_LOCKSTEP,
        help_heading = "Lockstep"
    )]
    pub(crate) effort: u32,

    /// Write all moves and errands to this file, in the league's output format (JSON).
    #[arg(long, value_name = "FILE", requires = "lockstep", conflicts_with_all = NOT_IN_LOCKSTEP, help_heading = "Lockstep")]
    pub(crate) solution: Option<PathBuf>,

    #[command(flatten)]
    pub(crate) sweep: SweepArgs,

    #[command(flatten)]
    pub(crate) traffic: super::traffic::TrafficArgs,

    #[command(flatten)]
    pub(crate) page: super::live::LiveArgs,

    /// Taken once, so that all runs of a sweep have the same day and the same rounds.
    #[arg(skip = Timestamp::now())]
    now: Timestamp,
}

/// The flags of a sweep.
#[derive(clap::Args, Debug, Default, PartialEq)]
#[command(next_help_heading = "Sweep")]
pub(crate) struct SweepArgs {
    /// Run each count of --robots with each of --chargers and several seeds, and name the smallest fleet that keeps up.
    /// Several counts imply this, and so do the other options of a sweep.
    #[arg(long, conflicts_with_all = ["live", "http", "speed", "no_open", "lockstep", "effort", "solution", "report", "events", "trace"])]
    sweep: bool,

    /// Seeds for each fleet, counted from --seed [default: 3].
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub(super) seeds: Option<u16>,

    /// The orders an hour that a fleet must do. A pool has no other measure of keeping up.
    #[arg(long, value_name = "RATE", value_parser = rate)]
    pub(super) target: Option<f64>,

    /// Share of the orders of each priority that may be late, from 0 to 1 [default: 0.05].
    #[arg(long, value_name = "SHARE", value_parser = share)]
    pub(super) max_late: Option<f64>,

    /// Where to write the plot [default: fleet-sweep.svg].
    #[arg(long, value_name = "FILE", value_parser = svg, conflicts_with = "no_report")]
    plot: Option<PathBuf>,

    /// Runs at a time, each with its own map in memory [default: one for each core].
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u16).range(1..=1024))]
    pub(super) threads: Option<u16>,
}

impl SweepArgs {
    pub(super) fn plot(&self) -> PathBuf {
        self.plot.clone().unwrap_or_else(|| "fleet-sweep.svg".into())
    }
}

#[derive(Clone, Debug)]
enum Tasks {
    Count(usize),
    List(PathBuf),
}

impl Args {
    /// Reads the command line, or ends the process.
    pub(super) fn of_process() -> Self {
        let args = Self::parse();
        if args.sweep.sweep || !args.is_sweep() {
            return args;
        }
        // An implied sweep has the conflicts of the flag.
        let mut words: Vec<_> = std::env::args_os().collect();
        words.insert(1, "--sweep".into());
        Self::parse_from(words)
    }

    pub(super) fn is_sweep(&self) -> bool {
        self.sweep != SweepArgs::default() || self.robot_counts().len() > 1 || self.charger_counts().len() > 1
    }

    pub(super) fn robot_counts(&self) -> &[usize] {
        self.robots.as_ref().map_or(&[], |counts| &counts.0)
    }

    pub(super) fn charger_counts(&self) -> &[usize] {
        self.chargers.as_ref().map_or(&[], |counts| &counts.0)
    }

    pub(crate) fn options(&self) -> Options {
        Options {
            seed: self.seed,
            robots: self.robot_counts().first().copied(),
            tasks: match self.tasks {
                Some(Tasks::Count(count)) => Some(count),
                _ => None,
            },
            kind: self.kind,
        }
    }

    pub(crate) fn additions(&self) -> Additions {
        Additions {
            task_list: match &self.tasks {
                Some(Tasks::List(path)) => Some(path.clone()),
                _ => None,
            },
            robot_files: self.robot.clone(),
            map: self.map.clone(),
            start: self.start.clone(),
            duration: self.duration,
            now: self.now,
        }
    }

    pub(crate) fn choices(&self) -> Choices {
        Choices {
            strategy: self.strategy,
            allocator: self.allocator,
            urgency: self.urgency,
            objective: self.objective.clone(),
            topology: self.topology.clone(),
            fading: self.fading,
            loss: self.loss,
            duplicate: self.duplicate,
            reorder: self.reorder,
            delay: self.delay,
            cache_bytes: Some(self.map_cache.saturating_mul(1 << 20)),
        }
    }
}

/// Keeps only the main flags in `-h`, so that it fits on a screen.
fn short_help(flag: clap::Arg) -> clap::Arg {
    let main = "scenario strategy algorithm seed duration robots tasks report json traffic live";
    let is_rare = flag
        .get_long()
        .is_some_and(|name| main.split(' ').all(|other| other != name));
    flag.hide_short_help(is_rare)
}

fn tasks(text: &str) -> Result<Tasks, String> {
    match text.parse() {
        Ok(count) => Ok(Tasks::Count(count)),
        Err(_) if Path::new(text).exists() => Ok(Tasks::List(text.into())),
        Err(_) => Err("this is no count, and there is no such file: check the path".into()),
    }
}

fn rate(text: &str) -> Result<f64, String> {
    let rate = text.parse().ok().filter(|rate| (0.01..=1e9).contains(rate));
    rate.ok_or_else(|| format!("'{text}' is no rate: give orders an hour, such as 120"))
}

fn svg(text: &str) -> Result<PathBuf, String> {
    let is_svg = Path::new(text)
        .extension()
        .is_some_and(|end| end.eq_ignore_ascii_case("svg"));
    is_svg
        .then(|| text.into())
        .ok_or_else(|| "the plot is SVG: end its name with .svg".into())
}

fn slow_cores(text: &str) -> Result<f64, String> {
    let factor = text
        .parse()
        .ok()
        .filter(|factor| (0.0..=Sim::MAX_SLOWNESS).contains(factor));
    factor.ok_or_else(|| format!("must be a number from 0 to {}, such as 10", Sim::MAX_SLOWNESS))
}

fn share(text: &str) -> Result<f64, String> {
    number_in(text, 0.0..=1.0, "0 to 1")
}

fn delays(text: &str) -> Result<(Duration, Duration), String> {
    let (min, max) = text
        .split_once(',')
        .ok_or_else(|| format!("'{text}' is not like 0.005,0.04"))?;
    let (min, max) = (seconds(min)?, seconds(max)?);
    if max < min {
        Err("the longest delay is shorter than the shortest".into())
    } else {
        Ok((min, max))
    }
}

fn warm_up(text: &str) -> Result<f64, String> {
    let seconds = text.parse().ok().filter(|seconds| (0.0..=1e9).contains(seconds));
    seconds.ok_or_else(|| format!("'{text}' is no number of seconds, such as 0 or 600"))
}
