//! The command line.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{ArgMatches, CommandFactory, FromArgMatches, Parser, ValueEnum};
use fleet_core::planted::Bug;
use fleet_core::sim::Scale;
use fleet_simulator::program;
use fleet_simulator::run::Strategy;
use fleet_simulator::study::up_to;

use crate::plant;
use crate::subject::Subject;

const AFTER: &str = "\
Examples:
  soak                                               1000 small storms on all cores
  soak --seeds 500 --scale large                     fifty robots each
  soak --witnesses 5 --among-robots                  robots that are witnesses themselves
  soak --among-robots --succession                   a fleet that replaces its witnesses
  soak --broken-assumptions                          lost folders, copied robots, other settings
  soak --of traffic --robots 12                      traffic control, on drawn maps
  soak --seed 17 --trace                             one storm, and all that happens in it
  soak --seed 17 --leave-out 3,8-12 --trace          the same without some of its parts

Exit codes:
    0  every promise was kept
    1  a promise was broken
    2  the command line was not understood
  130  interrupted (Ctrl-C or a request to end): the summary of what was run is printed";

/// Most robots, witnesses and tasks of one storm, most threads, and most seeds of one run.
const ROBOTS: u64 = 1_000;
const WITNESSES: u64 = fleet_core::limits::WITNESSES as u64;
const TASKS: u64 = 10_000;
const THREADS: u64 = 1_024;
const SEEDS: u64 = 1_000_000_000;
/// No storm has more parts.
const PARTS: usize = 100_000;

/// Runs fleets through storms drawn from seeds, and checks every promise after everything that happens.
///
/// A storm is a fleet, its tasks, a bad network, and what befalls them: partitions, crashes, full disks, pauses, wrong
/// clocks, orders of people. The same seed and scale give the same storm, message by message. The first seed that
/// breaks a promise is made smaller: parts are left out for as long as the same promise is broken without them.
#[derive(Parser, Debug)]
#[command(name = "soak", version, max_term_width = 100, after_long_help = AFTER)]
pub(crate) struct Args {
    /// How many seeds to run, one after the other.
    #[arg(long, value_name = "COUNT", default_value_t = 1000, value_parser = up_to::<u64>(SEEDS))]
    pub(crate) seeds: u64,

    /// The first of them.
    #[arg(long, value_name = "SEED", default_value_t = 0)]
    pub(crate) from: u64,

    /// This seed alone.
    #[arg(long, value_name = "SEED", conflicts_with_all = ["seeds", "from"])]
    pub(crate) seed: Option<u64>,

    /// Stop at the first seed that breaks a promise.
    #[arg(long)]
    pub(crate) stop_at_failure: bool,

    /// Threads [default: one for each core].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<usize>(THREADS))]
    threads: Option<usize>,

    /// Storm this part of the library in place of the tasks. For settings and updates, the seed chooses the fleet.
    #[arg(long, value_enum, value_name = "PART", help_heading = "Storm", conflicts_with_all = [
        "teams", "plan_based", "invited", "broken_assumptions", "loads", "resources",
    ])]
    pub(crate) of: Option<Subject>,

    /// How large a storm is: 8 robots, 3 witnesses and 30 tasks, or 50, 3 and 200.
    #[arg(long, value_enum, default_value_t = Size::Small, help_heading = "Storm")]
    scale: Size,

    /// Robots [default: the scale's].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<u32>(ROBOTS), help_heading = "Storm")]
    robots: Option<u32>,

    /// Witnesses [default: the scale's].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<u32>(WITNESSES), help_heading = "Storm")]
    witnesses: Option<u32>,

    /// Tasks [default: the scale's].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<u32>(TASKS), help_heading = "Storm")]
    tasks: Option<u32>,

    /// Teams of two or three tasks among the tasks [default: none].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<u32>(TASKS), help_heading = "Storm")]
    teams: Option<u32>,

    /// The witnesses are robots, and not nodes of their own.
    #[arg(long, help_heading = "Storm")]
    among_robots: bool,

    /// The fleet replaces its witnesses by itself. They also hand over, and die between the two steps.
    #[arg(
        long,
        requires = "among_robots",
        conflicts_with = "broken_assumptions",
        help_heading = "Storm"
    )]
    pub(crate) succession: bool,

    /// Who decides who should do what.
    #[arg(long, value_enum, default_value_t = Strategy::Centralized, help_heading = "Storm")]
    pub(crate) strategy: Strategy,

    /// Let a coordinator give tasks by a plan for all, and not to the lowest bidder.
    #[arg(long, help_heading = "Storm")]
    pub(crate) plan_based: bool,

    /// Make deliveries of most tasks with several stops, and let many go through their stops three times.
    #[arg(long, help_heading = "Storm")]
    pub(crate) loads: bool,

    /// Add bays, doors, lifts, zones, docks and chargers that the robots must share.
    #[arg(long, help_heading = "Storm")]
    pub(crate) resources: bool,

    /// Robots that are asked for one task. A larger fleet of robots that choose for themselves gets shortlists
    /// [default: 64].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<u32>(ROBOTS), help_heading = "Storm")]
    pub(crate) invited: Option<u32>,

    /// Let nodes ask before they take part, and let people lose data folders, start a robot or a witness twice, write
    /// other settings into a file, or run nodes of several versions.
    #[arg(long, help_heading = "Storm")]
    pub(crate) broken_assumptions: bool,

    /// Put back this known mistake, to see that it is found. Only in a build with `--features planted` and without
    /// `--release`.
    #[arg(long, value_name = "BUG", value_parser = plant::parse, help_heading = "Storm")]
    pub(crate) plant: Option<Bug>,

    /// Leave out these parts of the storm, by the numbers that a failure is printed with: 3,8-12.
    #[arg(
        long,
        value_name = "PARTS",
        value_delimiter = ',',
        value_parser = parts,
        requires = "seed",
        help_heading = "One seed"
    )]
    leave_out: Vec<RangeInclusive<usize>>,

    /// Print what happens, a line each, to stderr.
    #[arg(long, requires = "seed", help_heading = "One seed")]
    pub(crate) trace: bool,

    /// Do not make a storm that fails smaller.
    #[arg(long, help_heading = "Results")]
    pub(crate) no_shrink: bool,

    /// Print the summary as JSON, and nothing else.
    #[arg(long, help_heading = "Results")]
    pub(crate) json: bool,
}

/// Sizes that have a name.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
enum Size {
    Small,
    Large,
}

/// One number, or the first and the last of several.
fn parts(text: &str) -> Result<RangeInclusive<usize>, String> {
    let number = |text: &str| text.parse().ok().filter(|number| *number < PARTS);
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    match (number(first), number(last)) {
        (Some(first), Some(last)) if first <= last => Ok(first..=last),
        _ => Err(format!(
            "'{text}' is neither a number below {PARTS} nor like 8-12"
        )),
    }
}

/// What [`parts`] reads.
fn written(parts: &[usize]) -> String {
    let mut ranges: Vec<RangeInclusive<usize>> = Vec::new();
    for part in parts {
        match ranges.last_mut().filter(|range| range.end() + 1 == *part) {
            Some(range) => *range = *range.start()..=*part,
            None => ranges.push(*part..=*part),
        }
    }
    let text = |range: &RangeInclusive<usize>| match (range.start(), range.end()) {
        (first, last) if first == last => first.to_string(),
        (first, last) => format!("{first}-{last}"),
    };
    ranges.iter().map(text).collect::<Vec<_>>().join(",")
}

impl Args {
    /// The command line, if it makes sense; otherwise the program ends here.
    pub(crate) fn get() -> Self {
        let matches = Args::command().get_matches();
        let args = Args::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
        if let Err(words) = args.check_subject(&matches).and_then(|()| args.check()) {
            Args::command().error(ErrorKind::ValueValidation, words).exit();
        }
        args
    }

    /// Refuses the options that a storm which draws its own fleet would ignore.
    fn check_subject(&self, matches: &ArgMatches) -> Result<(), String> {
        let options = [
            "scale",
            "robots",
            "witnesses",
            "tasks",
            "among_robots",
            "strategy",
            "trace",
        ];
        let is_given = |option: &&str| matches.value_source(option) == Some(ValueSource::CommandLine);
        let is_unused = |option: &&str| self.of.is_some_and(|subject| !subject.takes(option));
        match (self.of, options.into_iter().filter(is_unused).find(is_given)) {
            (Some(subject), Some(option)) => Err(format!(
                "the argument '--of {}' cannot be used with '--{}'",
                subject.name(),
                option.replace('_', "-")
            )),
            _ => Ok(()),
        }
    }

    fn check(&self) -> Result<(), String> {
        let scale = self.scale();
        if scale.among_robots && scale.witnesses > scale.robots {
            return Err(format!(
                "--among-robots with --witnesses {}: there are only {} robots to choose from",
                scale.witnesses, scale.robots
            ));
        }
        if self.from.checked_add(self.seeds).is_none() {
            return Err(format!(
                "--from {}: there are no {} seeds from there on",
                self.from, self.seeds
            ));
        }
        match self.plant {
            Some(bug) => plant::available(bug),
            None => Ok(()),
        }
    }

    /// How large each storm is.
    pub(crate) fn scale(&self) -> Scale {
        let named = match self.scale {
            Size::Small => Scale::SMALL,
            Size::Large => Scale::LARGE,
        };
        Scale {
            robots: self.robots.unwrap_or(named.robots),
            witnesses: self.witnesses.unwrap_or(named.witnesses),
            tasks: self.tasks.unwrap_or(named.tasks),
            teams: self.teams.unwrap_or(named.teams),
            among_robots: self.among_robots,
            strategy: self.strategy.into(),
        }
    }

    /// The parts to leave out, in order.
    pub(crate) fn leave_out(&self) -> Vec<usize> {
        let parts: BTreeSet<usize> = self.leave_out.iter().cloned().flatten().collect();
        parts.into_iter().collect()
    }

    /// The first seed, and how many.
    pub(crate) fn range(&self) -> (u64, u64) {
        self.seed.map_or((self.from, self.seeds), |seed| (seed, 1))
    }

    pub(crate) fn threads(&self) -> usize {
        // What is beyond a `usize` was refused.
        self.threads
            .unwrap_or_else(program::cores)
            .min(self.range().1 as usize)
    }

    /// The command that runs one seed of these again, without some of its parts.
    pub(crate) fn replay(&self, seed: u64, leave_out: &[usize]) -> String {
        let mut command = String::from("cargo run");
        if !cfg!(debug_assertions) {
            command += " --release";
        }
        command += " --example soak";
        if self.plant.is_some() {
            command += " --features planted";
        }
        command += &format!(" -- --seed {seed}");
        if let Some(subject) = self.of {
            command += &format!(" --of {}", subject.name());
        }
        if self.scale == Size::Large {
            command += " --scale large";
        }
        let counts = [
            ("robots", self.robots),
            ("witnesses", self.witnesses),
            ("tasks", self.tasks),
            ("teams", self.teams),
            ("invited", self.invited),
        ];
        for (name, count) in counts {
            command += &count.map_or(String::new(), |count| format!(" --{name} {count}"));
        }
        if self.strategy != Strategy::Centralized {
            command += &format!(" --strategy {}", self.strategy);
        }
        let flags = [
            (self.among_robots, " --among-robots"),
            (self.succession, " --succession"),
            (self.loads, " --loads"),
            (self.resources, " --resources"),
            (self.plan_based, " --plan-based"),
            (self.broken_assumptions, " --broken-assumptions"),
        ];
        command.extend(
            flags
                .into_iter()
                .filter_map(|(is_given, flag)| is_given.then_some(flag)),
        );
        if let Some(bug) = self.plant {
            command += &format!(" --plant {}", bug.name());
        }
        if !leave_out.is_empty() {
            command += &format!(" --leave-out {}", written(leave_out));
        }
        command
    }
}
