//! The command line.

use std::path::PathBuf;
use std::time::Duration;

use clap::builder::RangedU64ValueParser;
use clap::error::ErrorKind;
use clap::{CommandFactory, FromArgMatches, Parser};
use fleet_core::sim::{Fading, Topology};
use fleet_simulator::program;
use fleet_simulator::run::{ObjectiveChoice, UrgencyChoice};
use fleet_simulator::study::up_to;

use crate::axes::Axis;
use crate::column;
use crate::contender::Contender;
use crate::loads;
use crate::sites;
use crate::values;

const AFTER: &str = "\
Examples:
  compare                                            a base case, and one thing at a time varied around it
  compare --quick                                    small fleets and few values: some seconds
  compare --axes robots --robots 10,50,200           larger and larger fleets, and nothing else
  compare --losses 0.3 --axes topology               who hears whom, where three messages of ten are lost
  compare --axes settle --settle 0,0.3,2 --seeds 10  what waiting before a claim saves, and what it costs
  compare --loads calm,wave-10 --seeds 3             two loads of real sites, beside the nearest robot
  compare --loads wave --sweep --robots 10 --svg .   waves of 5 to 500 tasks a robot, and their plot
  compare --sites 0..5 --nearest --json sites.json   six drawn sites under traffic control, and their laws

The base case has 50 robots, all hear each other, each message is lost by itself or not, none is, and the waits and the
bundles are those of the library: of each list this value if it is there, or else the first.

Exit codes:
    0  all runs came to their ends, whatever came of them
    1  a result could not be written, a load could not be read, robots overlapped on a site, or --check found a loss
    2  the command line was not understood
  130  interrupted (Ctrl-C or a request to end): the rows whose runs had ended are printed";

const ROBOTS: u64 = 500;
const WITNESSES: u64 = fleet_core::limits::WITNESSES as u64;

const TASKS_OF_A_LOAD: u64 = 200_000;
const BUNDLE: u64 = 100;
const SEEDS: u64 = 1_000;
const THREADS: u64 = 1_024;
const ROUNDS: u64 = 100_000_000;

/// The options that only the comparison of networks has.
pub(crate) const OF_NETWORKS: [&str; 14] = [
    "axes",
    "quick",
    "full",
    "losses",
    "fadings",
    "topologies",
    "arrivals",
    "settle",
    "fit",
    "bundle",
    "room",
    "among_robots",
    "plan_rounds",
    "html",
];

/// Runs the strategies of the fleet side by side: the same robots, the same tasks, networks that get worse and worse.
///
/// Robots and tasks are drawn evenly over a square whose side grows with the fleet (100 m for 50 robots). All tasks are
/// visits of 2 to 8 seconds and known from the beginning; robots drive 1 m/s and do not charge. A seed gives the same
/// robots and tasks under every strategy and on every network.
#[derive(Parser, Debug)]
#[command(name = "compare", version, max_term_width = 100)]
pub(crate) struct Args {
    /// Which strategies [default: all there are].
    #[arg(long, value_enum, value_name = "LIST", value_delimiter = ',')]
    pub(crate) strategies: Option<Vec<Contender>>,

    /// What to vary: one table for each [default: all whose lists have more than one value].
    #[arg(long, value_enum, value_name = "LIST", value_delimiter = ',')]
    pub(crate) axes: Option<Vec<Axis>>,

    /// Small fleets and few values, where nothing else is asked for: for a look, and for tests.
    #[arg(long, conflicts_with = "full")]
    pub(crate) quick: bool,

    /// Large fleets and many values, where nothing else is asked for: takes hours.
    #[arg(long)]
    pub(crate) full: bool,

    /// Seeds of each row, which is their mean [default: 3; 1 with --quick, 10 with --full].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<u64>(SEEDS))]
    seeds: Option<u64>,

    /// The first of them.
    #[arg(long, value_name = "SEED", default_value_t = 1, value_parser = RangedU64ValueParser::<u64>::new().range(..1 << 32))]
    from: u64,

    /// Threads, with one run each at a time [default: one for each core].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<usize>(THREADS))]
    threads: Option<usize>,

    /// Shares of messages that are lost, each from 0 to below 1; on each hop, where they are passed on
    /// [default: 0,0.1,0.3,0.5,0.9].
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = values::loss, help_heading = "Varied")]
    pub(crate) losses: Option<Vec<f64>>,

    /// Which messages are lost: independent, burst=SECONDS (links go bad for this long on average), coherence=SECONDS (they
    /// fade as radios do) [default: independent,burst=1,coherence=0.5].
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = program::fading, help_heading = "Varied")]
    pub(crate) fadings: Option<Vec<Fading>>,

    /// Who hears whom without the help of others: full, line, ring, star, or the range of radios in metres
    /// [default: full,line,ring,star,30].
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = program::topology, help_heading = "Varied")]
    pub(crate) topologies: Option<Vec<Topology>>,

    /// Robots, up to 500 [default: 10,20,50,100].
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = up_to::<usize>(ROBOTS), help_heading = "Varied")]
    pub(crate) robots: Option<Vec<usize>>,

    /// Seconds within which tasks come, one after the other; 0 if all are known from the beginning [default: 0,60].
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = values::span, help_heading = "Varied")]
    pub(crate) arrivals: Option<Vec<Duration>>,

    /// How long a robot waits before it claims what it chose, in seconds; varied without loss, and at the greatest loss of
    /// one half or less. Too short a wait is a claim before all who would do it for less were heard [default: 0,0.1,0.3,1].
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = values::settle, help_heading = "Varied")]
    pub(crate) settle: Option<Vec<Duration>>,

    /// All waits, leases and other times follow from the losses of the row, as those of the deployment patterns do; beyond one
    /// half as for one half. If not, they are those of the library, whatever is lost.
    #[arg(long, conflicts_with = "settle", help_heading = "Varied")]
    pub(crate) fit: bool,

    /// Tasks that a robot chooses at a time [default: 10].
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = up_to::<usize>(BUNDLE), help_heading = "Varied")]
    pub(crate) bundle: Option<Vec<usize>>,

    /// Tasks for each robot, up to 100 unless with --loads [default: 10].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<usize>(TASKS_OF_A_LOAD), help_heading = "Fleet")]
    pub(crate) tasks_per_robot: Option<usize>,

    /// How many tasks a robot may be planned that it has not begun, as a multiple of the average.
    #[arg(long, value_name = "FACTOR", default_value_t = 1.75, value_parser = values::room, help_heading = "Fleet")]
    pub(crate) room: f64,

    /// Nodes that grant leases [default: 3].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<usize>(WITNESSES), help_heading = "Fleet")]
    pub(crate) witnesses: Option<usize>,

    /// Whether they are robots, spread evenly over the order of all; if not, they are nodes of their own, before them.
    #[arg(long, value_name = "true|false", default_value_t = true, action = clap::ArgAction::Set, help_heading = "Fleet")]
    pub(crate) among_robots: bool,

    /// What a good plan is, a name or weights: minisum, minimax, miniave, balanced, punctual, or as travel=1,flowtime=0.1
    /// [default: minisum].
    #[arg(long, value_name = "NAME|WEIGHTS", help_heading = "Fleet")]
    pub(crate) objective: Option<ObjectiveChoice>,

    /// Which task goes first [default: fixed-classes].
    #[arg(long = "priority", value_enum, help_heading = "Fleet")]
    pub(crate) urgency: Option<UrgencyChoice>,

    /// Simulated seconds after which a run ends, if tasks are left [default: 1800].
    #[arg(long, value_name = "SECONDS", value_parser = values::duration, help_heading = "Fleet")]
    pub(crate) duration: Option<Duration>,

    /// Rounds of the search for the plan that rows are compared with: by rounds and not by a clock, so that it is the same
    /// plan everywhere [default: 50000, about a second at 50 robots; 5000 with --quick].
    #[arg(long, value_name = "COUNT", value_parser = up_to::<u64>(ROUNDS), help_heading = "Fleet")]
    pub(crate) plan_rounds: Option<u64>,

    /// Write all numbers to this file, also those of single runs.
    #[arg(long, value_name = "FILE", help_heading = "Results")]
    pub(crate) json: Option<PathBuf>,

    /// Write tables and plots to this file, which needs nothing else.
    #[arg(long, value_name = "FILE", help_heading = "Results")]
    pub(crate) html: Option<PathBuf>,

    /// Write the plots to this folder, as compare-AXIS.svg.
    #[arg(long, value_name = "FOLDER", help_heading = "Results")]
    pub(crate) svg: Option<PathBuf>,

    /// Print no tables.
    #[arg(long, short, help_heading = "Results")]
    pub(crate) quiet: bool,

    #[command(flatten)]
    pub(crate) loads: loads::Options,

    #[command(flatten)]
    pub(crate) sites: sites::Options,
}

impl Args {
    /// The command line, if it passes `check`; otherwise the program ends here.
    pub(crate) fn get(check: fn(&Args) -> Result<(), String>) -> Self {
        let after = format!("{}\n{}\n{AFTER}", column::legend(), loads::legend());
        let mut command = Args::command().after_long_help(after);
        let mut matches = command.get_matches_mut();
        let args = Args::from_arg_matches_mut(&mut matches).unwrap_or_else(|error| error.exit());
        if let Err(words) = check(&args) {
            command.error(ErrorKind::ValueValidation, words).exit();
        }
        args
    }

    /// The seeds of each row: the `usual` number of them, unless the command line gives one.
    pub(crate) fn seeds(&self, usual: u64) -> Vec<u64> {
        (self.from..self.from + self.seeds.unwrap_or(usual)).collect()
    }

    pub(crate) fn threads(&self) -> usize {
        self.threads.unwrap_or_else(program::cores)
    }
}
