//! The part of the command line that is about loads.

use std::path::PathBuf;

use fleet_simulator::program;
use fleet_simulator::study::{distinct, up_to};

use super::load::Load;
use super::rows::{ROWS, Row, WAVE};
use super::study::Study;
use crate::args::{Args, OF_NETWORKS};
use crate::axes::given_or;
use crate::contender::Contender;

const OBJECTIVES: [&str; 5] = ["balanced", "minisum", "miniave", "minimax", "punctual"];
const STRATEGIES: [Contender; 3] = [Contender::Centralized, Contender::PlanBased, Contender::Hybrid];
/// Tasks for each robot in a sweep.
const SWEEP: [usize; 10] = [5, 8, 12, 16, 25, 40, 70, 130, 250, 500];
/// The most tasks of one run, as in a scenario file.
const TASKS: usize = 200_000;

#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Loads")]
pub(crate) struct Options {
    /// Compare with two plain dispatchers, under these loads: names from the list below, or scenario files [default: all
    /// of the list]. Then the defaults are 10 seeds, all strategies but distributed, one witness that is no robot, and the
    /// library's priority scheme. --robots and --tasks-per-robot change the size of a named load.
    #[arg(long, value_name = "LIST", value_delimiter = ',', num_args = 0..=1, value_parser = Load::parse, group = "study", conflicts_with_all = OF_NETWORKS, conflicts_with = "duration")]
    loads: Option<Vec<Load>>,

    /// The objectives to run each load under. For weights of your own, give --objective [default:
    /// balanced,minisum,miniave,minimax,punctual].
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = OBJECTIVES, hide_possible_values = true, requires = "loads", conflicts_with = "objective")]
    objectives: Option<Vec<String>>,

    /// Run each load, or else `wave`, with this many tasks for each robot. --svg plots that, as compare-LOAD-ROBOTS.svg
    /// [default: 5,8,12,16,25,40,70,130,250,500].
    #[arg(long, value_name = "LIST", value_delimiter = ',', num_args = 0..=1, value_parser = up_to::<usize>(TASKS as u64), requires = "loads", conflicts_with = "tasks_per_robot")]
    sweep: Option<Vec<usize>>,

    /// Also print tasks done, metres, times, bytes and computing.
    #[arg(long, requires = "loads")]
    pub(super) details: bool,

    /// End with code 1 if auction-based or plan-based is worse than the nearest robot anywhere. With --sites: if a site
    /// misses a law, unless its --baseline does too, or a run delivers under 0.9 of its baseline.
    #[arg(long, requires = "study")]
    pub(crate) check: bool,

    /// Write the ratios to this file, as one Markdown table.
    #[arg(long, value_name = "FILE", requires = "loads")]
    pub(super) markdown: Option<PathBuf>,

    /// Run nothing: write each load and seed to this folder for `simulate`, as LOAD-ROBOTS-TASKS-SEED.toml. With --sites:
    /// each site, as a folder site-SEED.
    #[arg(long, value_name = "FOLDER", requires = "study", conflicts_with_all = ["details", "check", "markdown", "json", "svg"])]
    pub(crate) write_scenarios: Option<PathBuf>,
}

impl Options {
    pub(crate) const fn are_given(&self) -> bool {
        self.loads.is_some()
    }

    /// Says what makes no sense.
    pub(crate) fn check(&self, args: &Args) -> Result<(), String> {
        let resizes = args.robots.is_some() || args.tasks_per_robot.is_some() || self.sweep.is_some();
        for load in self.study(args).loads {
            match load {
                Load::File(path) if resizes || self.write_scenarios.is_some() => {
                    return Err(format!(
                        "--loads {}: --robots, --tasks-per-robot, --sweep and --write-scenarios are for named loads, not for files",
                        path.display()
                    ));
                }
                Load::Row(row) if row.robots * row.tasks_per_robot > TASKS => {
                    return Err(format!(
                        "{} robots with {} tasks each: a load has at most {TASKS} tasks",
                        row.robots, row.tasks_per_robot
                    ));
                }
                _ => {}
            }
        }
        let weights = args.objective.as_ref().map(|choice| choice.weights());
        if weights.is_some_and(|weights| weights.energy + weights.interruption > 0.0) {
            return Err("--objective: --loads does not measure energy and interruption".to_owned());
        }
        if args.svg.is_some() && self.sweep.is_none() {
            return Err("--svg: with --loads only a sweep has a plot; give --sweep".to_owned());
        }
        if let Some(folder) = self.write_scenarios.as_ref().filter(|folder| !folder.is_dir()) {
            return Err(format!(
                "--write-scenarios {}: there is no such folder",
                folder.display()
            ));
        }
        let markdown = self.markdown.as_ref();
        markdown.map_or(Ok(()), |file| program::check_writable("--markdown", file))
    }

    pub(super) fn study(&self, args: &Args) -> Study {
        let loads = match self.loads.clone().filter(|loads| !loads.is_empty()) {
            Some(loads) => loads,
            None if self.sweep.is_some() => vec![Load::Row(WAVE)],
            None => ROWS.map(Load::Row).to_vec(),
        };
        let names = given_or(&self.objectives, &OBJECTIVES.map(str::to_owned));
        let objectives = match &args.objective {
            Some(objective) => vec![objective.clone()],
            None => names.iter().filter_map(|name| name.parse().ok()).collect(),
        };
        Study {
            loads: distinct(loads.into_iter().flat_map(|load| self.sized(load, args))),
            objectives: distinct(objectives),
            strategies: given_or(&args.strategies, &STRATEGIES),
            seeds: args.seeds(10),
            witnesses: args.witnesses.unwrap_or(1),
            urgency: args.urgency.unwrap_or_default(),
        }
    }

    /// The load in each size that is asked for.
    fn sized(&self, load: Load, args: &Args) -> Vec<Load> {
        let Load::Row(row) = load else { return vec![load] };
        let mut each = match &self.sweep {
            Some(sizes) if sizes.is_empty() => SWEEP.to_vec(),
            Some(sizes) => sizes.clone(),
            None => vec![args.tasks_per_robot.unwrap_or(row.tasks_per_robot)],
        };
        each.sort_unstable();
        let mut loads = Vec::new();
        for robots in args.robots.clone().unwrap_or(vec![row.robots]) {
            loads.extend(each.iter().map(|&tasks_per_robot| {
                Load::Row(Row {
                    robots,
                    tasks_per_robot,
                    ..row
                })
            }));
        }
        loads
    }
}
