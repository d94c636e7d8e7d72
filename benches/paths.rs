//! The planner of paths beside the records of the League of Robot Runners 2023, the time of its steps, and whole fleets
//! with grants beside ghosts.
//!
//! `FLEET_DATA=FOLDER cargo bench -p fleet-benches --bench paths -- [EFFORT] [lockstep|grants]`. The folder has the
//! league's problems in `lorr/main_round_2023` and `lorr/example_problems`.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::time::Duration;

use fleet_core::movement::PlannerSettings;
use fleet_simulator::grants::{Comparison, Course, takeover};
use fleet_simulator::lockstep::{Figures, Problem, Run};
use fleet_simulator::readers::Options;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

/// Problem, steps, and the most errands in the league's archive.
const RECORDS: [(&str, u32, u64); 3] = [
    ("MR23-I-04", 500, 1741),
    ("MR23-I-03", 500, 3042),
    ("MR23-I-05", 1000, 7432),
];
const SEEDS: u64 = 5;
/// The problems that whole fleets run, below `lorr`: 400 robots on 64 x 64 cells, and 100 on 32 x 32.
const COURSES: [&str; 2] = [
    "example_problems/random.domain/random-example_400.json",
    "main_round_2023/MR23-I-04.json",
];
/// A fleet can look fine for 1,000 s, and then jam for good.
const DURATION: Duration = Duration::from_secs(4000);

fn run(problem: &Problem, settings: &PlannerSettings, steps: u32) -> Result<Figures, Box<dyn Error>> {
    let mut run = Run::new(problem, settings)?;
    (0..steps).try_for_each(|_| run.step())?;
    Ok(run.figures())
}

fn records(folder: &Path, effort: u32) -> Result<(), Box<dyn Error>> {
    println!(
        "| problem | robots | steps | ghosts | record | no guidance, no search | effort {effort} | of the record | longest trip | ms a step |"
    );
    println!("|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
    for (name, steps, record) in RECORDS {
        let path = folder.join(format!("lorr/main_round_2023/{name}.json"));
        if !path.is_file() {
            eprintln!("skipped {name}: there is no {}", path.display());
            continue;
        }
        let problem = Problem::open(&path, &Options::default())?;
        let seeds = |settings: PlannerSettings| -> Result<Vec<Figures>, Box<dyn Error>> {
            (0..SEEDS)
                .map(|seed| run(&problem, &settings.clone().with_seed(seed), steps))
                .collect()
        };
        let mean = |runs: &[Figures]| runs.iter().map(|run| run.errands).sum::<u64>() as f64 / SEEDS as f64;
        let plain = seeds(problem.settings().with_guidance(false).with_effort(0))?;
        let full = seeds(problem.settings().with_effort(effort))?;
        println!(
            "| {name} | {} | {steps} | {} | {record} | {:.0} | {:.0} | {:.1} % | {} | {:.1} |",
            problem.robots(),
            full[0].ghosts,
            mean(&plain),
            mean(&full),
            100.0 * mean(&full) / record as f64,
            full.iter().map(|run| run.longest_trip).max().unwrap_or(0),
            1e3 * full.iter().map(|run| run.mean_step().as_secs_f64()).sum::<f64>() / SEEDS as f64,
        );
    }
    Ok(())
}

/// This many robots on a square map of which a tenth is blocked.
fn drawn(side: usize, robots: usize) -> Result<Problem, Box<dyn Error>> {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(1);
    let mut text = format!("type octile\nheight {side}\nwidth {side}\nmap\n");
    for _ in 0..side {
        text.extend((0..side).map(|_| if rng.random_bool(0.1) { '@' } else { '.' }));
        text.push('\n');
    }
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("paths-{side}.map"));
    std::fs::write(&path, text)?;
    let options = Options {
        robots: Some(robots),
        tasks: Some(10 * robots),
        ..Options::default()
    };
    Ok(Problem::open(&path, &options)?)
}

fn grants(folder: Option<&Path>) -> Result<(), Box<dyn Error>> {
    let mut courses = Vec::new();
    for name in COURSES {
        match folder
            .map(|folder| folder.join("lorr").join(name))
            .filter(|path| path.is_file())
        {
            Some(path) => courses.push(Course::of_problem(&Problem::open(&path, &Options::default())?)),
            None => eprintln!("skipped lorr/{name} with grants: FLEET_DATA names no folder that has it"),
        }
    }
    courses.push(Course::plant(12, 0)?);
    println!("\n{}", Comparison::HEAD);
    for course in &courses {
        println!("{}", Comparison::run(course, DURATION, 0)?);
        for growing_drives in [true, false] {
            println!(
                "{}",
                Comparison::run_braking(course, growing_drives, DURATION, 0)?
            );
        }
    }
    let plant = Course::plant(12, 0)?;
    let pauses = (0..10).map(|seed| takeover(&plant, seed).map(|pause| pause.as_secs_f64()));
    let pauses = pauses.collect::<Result<Vec<_>, _>>()?;
    println!(
        "\nAfter the leader's death, grants go on in {:.2} s on average, and in {:.2} s at most.",
        pauses.iter().sum::<f64>() / pauses.len() as f64,
        pauses.iter().copied().fold(0.0, f64::max),
    );
    Ok(())
}

fn main() -> Result<(), Box<dyn Error>> {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let effort = words.iter().find_map(|word| word.parse().ok());
    let only = words
        .iter()
        .find(|word| ["lockstep", "grants"].contains(&word.as_str()));
    let folder = std::env::var_os("FLEET_DATA").map(PathBuf::from);
    if only.is_none_or(|part| part == "lockstep") {
        lockstep(
            folder.as_deref(),
            effort.unwrap_or(PlannerSettings::DEFAULT_EFFORT),
        )?;
    }
    if only.is_none_or(|part| part == "grants") {
        grants(folder.as_deref())?;
    }
    Ok(())
}

fn lockstep(folder: Option<&Path>, effort: u32) -> Result<(), Box<dyn Error>> {
    match folder {
        Some(folder) => records(folder, effort)?,
        None => eprintln!(
            "skipped MR23-I-03, MR23-I-04 and MR23-I-05: FLEET_DATA names no folder with published problems"
        ),
    }
    println!("\n| drawn map | robots | preparation, s | ms a step | slowest step, ms |");
    println!("|---|--:|--:|--:|--:|");
    for (side, robots) in [(64, 500), (200, 5000)] {
        let problem = drawn(side, robots)?;
        let figures = run(&problem, &problem.settings(), 200)?;
        println!(
            "| {side} x {side} | {robots} | {:.1} | {:.1} | {:.1} |",
            figures.preparation.as_secs_f64(),
            1e3 * figures.mean_step().as_secs_f64(),
            1e3 * figures.slowest_step.as_secs_f64(),
        );
    }
    Ok(())
}
