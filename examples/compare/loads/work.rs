//! All runs of a study, on several threads.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;

use fleet_examples::program::in_parallel;

use super::baseline::{self, Dispatcher};
use super::bound::Bound;
use super::figures::Figures;
use super::problem::Problem;
use super::study::Study;
use super::surprises::Surprises;
use super::{simulated, teams};

/// One thing to run. Loads, objectives and strategies go by their numbers in the study.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Piece {
    pub(super) load: usize,
    pub(super) seed: u64,
    /// The objective and the strategy. `None` for the baselines, which know neither.
    pub(super) fleet: Option<(usize, usize)>,
}

/// What the fleet is compared with, for one load and seed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Baselines {
    pub(super) robots: usize,
    pub(super) tasks: usize,
    pub(super) delay: f64,
    pub(super) nearest: Figures,
    pub(super) assignment: Figures,
    pub(super) bound: Option<Bound>,
}

/// What came of the pieces that ran to their ends.
#[derive(Default)]
pub(super) struct Found {
    pub(super) baselines: BTreeMap<Piece, Baselines>,
    pub(super) fleets: BTreeMap<Piece, Figures>,
}

enum Done {
    Baselines(Box<Baselines>),
    Fleet(Figures),
}

/// Load after load, so that an interrupted study has whole rows.
pub(super) fn pieces(study: &Study) -> Vec<Piece> {
    let strategies = |objective| (0..study.strategies.len()).map(move |strategy| Some((objective, strategy)));
    let mut pieces = Vec::new();
    for load in 0..study.loads.len() {
        for fleet in [None]
            .into_iter()
            .chain((0..study.objectives.len()).flat_map(strategies))
        {
            pieces.extend(study.seeds.iter().map(|&seed| Piece { load, seed, fleet }));
        }
    }
    pieces
}

/// Runs all `pieces`, or until `stop`. Tells `each` how many are done.
pub(super) fn run(
    study: &Study,
    pieces: &[Piece],
    threads: usize,
    stop: &AtomicBool,
    each: impl Fn(usize),
) -> Result<Found, String> {
    let (mut found, mut done) = (Found::default(), 0);
    let one = |piece: &Piece| run_piece(study, *piece, stop).transpose();
    in_parallel(pieces, threads, false, one, |piece, result| {
        match result? {
            Done::Baselines(baselines) => drop(found.baselines.insert(*piece, *baselines)),
            Done::Fleet(figures) => drop(found.fleets.insert(*piece, figures)),
        }
        done += 1;
        each(done);
        Ok::<(), String>(())
    })?;
    Ok(found)
}

/// `None` after `stop`.
fn run_piece(study: &Study, piece: Piece, stop: &AtomicBool) -> Result<Option<Done>, String> {
    let scenario = study.loads[piece.load].scenario(piece.seed)?;
    let mut problem = Problem::new(&scenario);
    problem.add_surprises(Surprises::draw(&study.loads[piece.load], &scenario));
    if let Some((objective, strategy)) = piece.fleet {
        let setup = study.setup(
            &scenario,
            study.strategies[strategy],
            &study.objectives[objective],
        );
        return Ok(simulated::run(setup, &problem, stop)?.map(Done::Fleet));
    }
    let rules = study.rules(&scenario);
    let [nearest, assignment] = [Dispatcher::Nearest, Dispatcher::Assignment].map(|dispatcher| {
        let record = match problem.orders.iter().any(|order| !order.task.team().is_empty()) {
            true => teams::run(&mut problem, rules.delay),
            false => baseline::run(&mut problem, dispatcher, rules, stop)?,
        };
        Some(Figures::new(&problem, &record))
    });
    Ok(nearest.zip(assignment).map(|(nearest, assignment)| {
        Done::Baselines(Box::new(Baselines {
            robots: problem.robots.len(),
            tasks: problem.orders.len(),
            delay: rules.delay,
            nearest,
            assignment,
            bound: Bound::new(&mut problem),
        }))
    }))
}
