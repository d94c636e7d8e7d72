//! `grants`: how many goals a fleet reaches with traffic control, and how many without.

use std::error::Error;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;
use fleet_simulator::grants::{Comparison, Course};
use fleet_simulator::lockstep::Problem;
use fleet_simulator::readers::Options;
use fleet_simulator::study::exit_code;

/// Simulates a fleet with traffic control and without it, and prints both as a row of the benchmark `paths`.
#[derive(Parser)]
#[command(name = "grants", version, max_term_width = 100)]
struct Args {
    /// A League of Robot Runners problem (.json) or a MovingAI map [default: a plant with dead ends].
    file: Option<PathBuf>,

    /// Robots in the plant (12) or on a map (20), or the most to take from a problem.
    #[arg(long, value_name = "COUNT")]
    robots: Option<usize>,

    /// Simulated seconds.
    #[arg(long, value_name = "SECONDS", default_value_t = 4000)]
    duration: u32,

    /// Let the bodies brake with 0.5 m/s² and turn with 1.5 rad/s [default: they do both in no time].
    #[arg(long)]
    braking: bool,

    /// Let such bodies stop at the end of each drive [default: their drives grow].
    #[arg(long, requires = "braking")]
    fixed_drives: bool,

    /// Random seed.
    #[arg(long, value_name = "NUMBER", default_value_t = 0)]
    seed: u64,
}

fn compare(args: &Args) -> Result<Comparison, Box<dyn Error>> {
    let course = match &args.file {
        None => Course::plant(args.robots.unwrap_or(12), args.seed)?,
        Some(file) => {
            let is_map = file.extension().is_some_and(|extension| extension == "map");
            let options = Options {
                seed: Some(args.seed),
                robots: args.robots,
                // A prime, so that no robot's list begins again early.
                tasks: is_map.then_some(20_011),
                ..Options::default()
            };
            Course::of_problem(&Problem::open(file, &options)?)
        }
    };
    let duration = Duration::from_secs(args.duration.into());
    match args.braking {
        true => Comparison::run_braking(&course, !args.fixed_drives, duration, args.seed),
        false => Comparison::run(&course, duration, args.seed),
    }
}

fn main() -> ExitCode {
    let args = Args::parse();
    exit_code(compare(&args).map(|comparison| {
        println!("{}\n{comparison}", Comparison::HEAD);
        eprintln!(
            "the witness has stored {} bytes of the floor table a second, with no pause over {:.1} s",
            comparison.grants.stored / u64::from(args.duration.max(1)),
            comparison.grants.longest_pause.as_secs_f64()
        );
        ExitCode::SUCCESS
    }))
}
