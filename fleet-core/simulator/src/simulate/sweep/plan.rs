//! What a sweep runs.

use super::criterion::Criterion;
use super::sample::Size;
use crate::readers::{Options, fleet_size};
use crate::simulate::args::Args;
use crate::simulate::chargers;
use crate::simulate::input::Input;
use crate::study::Failure;

const SEEDS: u16 = 3;
const MOST_RUNS: usize = 10_000;

pub(super) struct Plan {
    pub(super) name: String,
    pub(super) seeds: Vec<u64>,
    /// The smallest fleets first, so that an interrupted sweep has whole rows.
    pub(super) sizes: Vec<Size>,
    pub(super) criterion: Criterion,
    pub(super) notes: Vec<String>,
    /// What makes all runs look better than the real site.
    pub(super) cautions: Vec<String>,
}

impl Plan {
    /// Reads the files once, so that a mistake shows before the first run.
    pub(super) fn new(args: &Args) -> Result<Self, Failure> {
        check(args)?;
        let (mut input, brakes) = probe(args)?;
        args.choices().or_scenario(&input.scenario)?;
        let charger_counts = charger_counts(args, &mut input)?;
        let scenario = &input.scenario;
        if scenario.tasks.is_empty() {
            return Err("there are no orders to keep up with: give some tasks".into());
        }
        let seeds = 0..args.sweep.seeds.unwrap_or(SEEDS);
        let seeds: Vec<u64> = seeds.map(|k| scenario.seed.wrapping_add(k.into())).collect();
        let fleets = match args.robot_counts() {
            [] => &[scenario.robots.len()],
            counts => counts,
        };
        let sizes = |&robots| {
            charger_counts
                .iter()
                .map(move |&chargers| Size { robots, chargers })
        };
        let sizes = fleets.iter().flat_map(sizes).collect();
        let is_foreseen = args.additions().task_list.is_some()
            && scenario
                .tasks
                .iter()
                .any(|timed| timed.at.is_zero() && !timed.arrival().is_zero());
        let end = args.duration.or(scenario.duration);
        let is_cut_short = end.is_some_and(|end| scenario.tasks.iter().any(|timed| timed.arrival() > end));
        let cautions = [
            (seeds.len() == 1).then_some("One seed can be lucky. Confirm the answer with several."),
            is_cut_short.then_some("Some orders come after the end of the run, and were left out."),
            (!chargers::are_needed(scenario)).then_some("Robots never charge. Give them a `battery`."),
            is_foreseen.then_some("The fleet knows all orders from the start. If yours will not, add --at-release."),
            (!input.control.is_on()).then_some("Robots pass through each other, so nothing jams. On a map, add --traffic."),
            (!brakes).then_some("Robots stop and turn instantly. Give a site's robots an `acceleration`, or a scenario `[bodies]`."),
        ];
        Ok(Plan {
            name: scenario.name.clone(),
            criterion: Criterion::new(args, scenario),
            notes: scenario.notes.clone(),
            cautions: cautions.into_iter().flatten().map(str::to_owned).collect(),
            seeds,
            sizes,
        })
    }

    /// The name and the seeds.
    pub(super) fn heading(&self) -> String {
        match self.seeds[..] {
            [first, .., last] => format!("{}, seeds {first} to {last}", self.name),
            _ => format!("{}, seed {}", self.name, self.seeds[0]),
        }
    }
}

fn check(args: &Args) -> Result<(), Failure> {
    for count in args.robot_counts() {
        fleet_size(*count)?;
    }
    let sizes = args.robot_counts().len().max(1) * args.charger_counts().len().max(1);
    let runs = sizes * usize::from(args.sweep.seeds.unwrap_or(SEEDS));
    if runs > MOST_RUNS {
        return Err(format!(
            "{runs} runs are more than the {MOST_RUNS} of a sweep: take fewer counts or --seeds"
        )
        .into());
    }
    let additions = args.additions();
    let named = [&args.file, &additions.task_list, &additions.map];
    let mut files = named.into_iter().flatten().chain(&additions.robot_files);
    match files.find(|path| path.exists() && !path.is_file() && !path.is_dir()) {
        Some(path) => Err(format!(
            "{}: each run of a sweep reads it anew: save it as a file",
            path.display()
        )
        .into()),
        None => Ok(()),
    }
}

/// The input of the smallest fleet that can run, and whether its bodies brake.
fn probe(args: &Args) -> Result<(Input, bool), Failure> {
    let read = |robots: Option<&usize>| {
        let options = Options {
            robots: robots.copied(),
            ..args.options()
        };
        Input::read_with(args, &options, args.charger_counts().last().copied())
    };
    let mut counts = args.robot_counts().iter();
    let first = read(counts.next());
    let (input, operations) = counts.fold(first, |found, count| found.or_else(|_| read(Some(count))))?;
    Ok((input, operations.bodies.is_some()))
}

/// `None` leaves the chargers as the files have them.
fn charger_counts(args: &Args, input: &mut Input) -> Result<Vec<Option<usize>>, String> {
    let scenario = &mut input.scenario;
    if !args.charger_counts().is_empty() {
        return Ok(args.charger_counts().iter().copied().map(Some).collect());
    }
    if input.control.is_on() || scenario.chargers.is_empty() || !chargers::are_needed(scenario) {
        return Ok(vec![None]);
    }
    chargers::give_queues(scenario)?;
    Ok(vec![Some(chargers::count(scenario))])
}
