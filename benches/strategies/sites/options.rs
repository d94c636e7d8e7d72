//! The part of the command line that is about drawn sites.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::PathBuf;

use super::draw::{PARKING, Site};
use super::record::Mode;
use super::study::Study;
use crate::args::{Args, OF_NETWORKS};

const FLEETS: [usize; 3] = [12, 25, 50];
const SECONDS: u32 = 2400;
/// The longest run must not need more orders than a scenario can have.
const DURATIONS: RangeInclusive<u64> = 30..=7200;
const SITES: usize = 1000;
/// The options that drawn sites lack, beside those of networks.
const OTHERS: [&str; 13] = [
    "strategies",
    "seeds",
    "from",
    "tasks_per_robot",
    "witnesses",
    "objective",
    "urgency",
    "svg",
    "loads",
    "objectives",
    "sweep",
    "details",
    "markdown",
];

#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Drawn sites, under traffic control")]
#[group(id = "of_sites", requires = "sites", conflicts_with_all = OF_NETWORKS, conflicts_with_all = OTHERS)]
pub(crate) struct Options {
    /// Draw a whole site from each of these seeds, such as 3,7 or 0..23 with both ends, and check four laws on it: more robots
    /// do no harm, the rate lasts, urgency wins, nobody is needed. Then --robots is 12,25,50 and --duration 2400.
    /// One site in four also runs 4.5 times as long. A site takes minutes [default: 0..23].
    #[arg(long, value_name = "SEEDS", group = "study", num_args = 0..=1, default_missing_value = "0..23", value_parser = seeds)]
    sites: Option<BTreeSet<u32>>,

    /// Give each site racks, rooms or corridors as an occupancy map: shifted, turned, with ragged walls and specks. Each
    /// number gives another scan of the same building. A scanned site has no long run [default: 1].
    #[arg(long, value_name = "NUMBER", num_args = 0..=1, default_missing_value = "1", value_parser = clap::value_parser!(u32).range(1..=1000))]
    scan: Option<u32>,

    /// Leave out the runs of three times the length, which tell whether a miss counts.
    #[arg(long)]
    one_pass: bool,

    /// Also run the same robots without traffic control.
    #[arg(long)]
    ghosts: bool,

    /// Also run the dispatcher that sends the nearest free robot, under traffic control.
    #[arg(long)]
    nearest: bool,

    /// As --nearest, and compare the costs when orders arrive at 0.8 of what that dispatcher delivers.
    #[arg(long)]
    stream: bool,

    /// Also run the largest fleet for twelve times as long, by default eight hours. Orders of three classes arrive at 0.8
    /// of what it delivers. With --check, no person may be needed, and at most 2 % of the critical orders may be late.
    #[arg(long)]
    shift: bool,

    /// Compare with the runs in this file, which --json wrote earlier.
    #[arg(long, value_name = "FILE")]
    pub(super) baseline: Option<PathBuf>,

    /// Keep the runs that the file of --json has, and add those that are missing. Use the same build.
    #[arg(long, requires = "json")]
    pub(super) resume: bool,

    /// Write the runs that miss a law to this folder, as scenarios for `simulate`.
    #[arg(long, value_name = "FOLDER", default_value = "failing-sites")]
    pub(super) failures: PathBuf,
}

fn seeds(text: &str) -> Result<BTreeSet<u32>, String> {
    let mut seeds = BTreeSet::new();
    for part in text.split(',') {
        let (first, last) = part.split_once("..").unwrap_or((part, part));
        match (first.parse::<u32>(), last.parse()) {
            (Ok(first), Ok(last)) if first <= last => seeds.extend((first..=last).take(SITES + 1)),
            _ => return Err(format!("write seeds up to {}, as in 3,7 or 0..23", u32::MAX)),
        }
    }
    match seeds.len() {
        ..=SITES => Ok(seeds),
        _ => Err(format!("give at most {SITES} seeds")),
    }
}

impl Options {
    pub(crate) const fn are_given(&self) -> bool {
        self.sites.is_some()
    }

    /// Says what makes no sense.
    pub(crate) fn check(&self, args: &Args) -> Result<(), String> {
        if let Some(robots) = args.robots.iter().flatten().find(|robots| **robots > PARKING) {
            return Err(format!("--robots {robots}: a drawn site has room for {PARKING}"));
        }
        if args
            .duration
            .is_some_and(|time| !DURATIONS.contains(&time.as_secs()) || time.subsec_nanos() > 0)
        {
            return Err(format!(
                "--duration: with --sites, give whole seconds in {DURATIONS:?}"
            ));
        }
        if let Some(file) = self.failures.ancestors().find(|path| path.is_file()) {
            return Err(format!("--failures: {} is a file: name a folder", file.display()));
        }
        let [baseline, json] = [&self.baseline, &args.json].map(|path| path.as_ref()?.canonicalize().ok());
        match baseline.is_some() && baseline == json {
            true => Err("--json would overwrite the baseline: name another file".into()),
            false => Ok(()),
        }
    }

    pub(super) fn study(&self, args: &Args) -> Study {
        let fleets = BTreeSet::from_iter(args.robots.clone().unwrap_or(FLEETS.to_vec()));
        let others = [
            self.ghosts.then_some(Mode::Ghosts),
            (self.nearest || self.stream).then_some(Mode::Nearest),
            self.stream.then_some(Mode::FleetStream),
            self.stream.then_some(Mode::NearestStream),
        ];
        Study {
            sites: self
                .sites
                .iter()
                .flatten()
                .map(|seed| Site::draw(*seed, self.scan))
                .collect(),
            fleets: fleets.into_iter().collect(),
            seconds: args.duration.map_or(SECONDS, |time| time.as_secs() as u32),
            others: others.into_iter().flatten().collect(),
            is_one_pass: self.one_pass,
            has_shift: self.shift,
        }
    }
}
