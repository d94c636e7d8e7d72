//! All solvers on the problems of one family.

use std::collections::BTreeSet;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use fleet_core::allocate::search::Solution;
use fleet_simulator::instances::{Goal, Instance};
use fleet_simulator::study::{Failure, Runner};

use crate::Args;
use crate::peer::Peer;
use crate::problems::{Benchmark, Family};
use crate::table::Row;

const ENGINE: &str = "this engine";

/// What came of one family.
pub(crate) struct Contest {
    pub(crate) family: Family,
    pub(crate) problems: usize,
    /// The rows of each budget, of which the first is this engine's.
    pub(crate) budgets: Vec<Vec<Row>>,
    /// The solvers that cannot state its problems.
    pub(crate) unable: BTreeSet<String>,
}

/// A solver's name, the seconds that it keeps to, and its solution with the seconds of CPU if it can state the problem.
type Answer = (String, Option<f64>, Option<(Solution, f64)>);

impl Contest {
    pub(crate) fn run(family: Family, args: &Args, peers: &mut [Peer]) -> Result<Self, Failure> {
        let known = family.problems(args.data.as_deref())?;
        let known: Vec<Benchmark> = known.into_iter().step_by(args.every).collect();
        let (goal, problems, budgets) = (family.goal(), known.len(), args.seconds.len());
        let cases = (0..problems).flat_map(|k| (0..budgets).map(move |budget| (k, budget)));
        let (peers, has_failed) = (Mutex::new(peers), AtomicBool::new(false));
        let one = |&(k, budget): &(usize, usize), seed| {
            if budget == 0 {
                eprintln!("{family}: {} of {problems}, {}", k + 1, known[k].instance.name);
            }
            let mut peers = peers.lock().map_err(|error| error.to_string())?;
            let answers = solve(&known[k].instance, goal, budget, seed, args, &mut peers);
            has_failed.store(answers.is_err(), Ordering::Relaxed);
            answers.map(Some).map_err(|error| error.to_string())
        };
        // The solvers are timed, so only one of them may run at a time.
        let runs = Runner::new(&[args.seed], 1, &has_failed).run(cases.collect(), one)?;
        let mut contest = Contest {
            family,
            problems,
            budgets: args.seconds.iter().map(|_| Vec::new()).collect(),
            unable: BTreeSet::new(),
        };
        for ((k, budget), answers) in runs.cases {
            let rows = &mut contest.budgets[budget];
            for (name, given, found) in answers.into_values().flatten() {
                match found {
                    Some((solution, cpu)) => {
                        Row::among(rows, &name, given).add(goal, &known[k], &solution, cpu)
                    }
                    None => drop(contest.unable.insert(name)),
                }
            }
        }
        Ok(contest)
    }
}

/// Gives one problem to the search, the allocators and the peers, with the seconds of this budget.
fn solve(
    instance: &Instance,
    goal: Goal,
    budget: usize,
    seed: u64,
    args: &Args,
    peers: &mut [Peer],
) -> Result<Vec<Answer>, Failure> {
    let (seconds, mut answers) = (args.seconds[budget], Vec::new());
    for method in std::iter::once(None).chain(args.allocators.iter().copied().map(Some)) {
        let began = Instant::now();
        let spent = |_| began.elapsed().as_secs_f64() / seconds;
        let (solution, _) = instance.allocate(goal, method, seed, spent)?;
        let took = began.elapsed().as_secs_f64();
        let name = method.map_or(ENGINE.to_string(), |method| method.to_string());
        answers.push((name, Some(seconds), Some((solution, took))));
    }
    // One that takes as long as it takes is asked once.
    for peer in peers.iter_mut().filter(|peer| budget == 0 || peer.keeps_time()) {
        let found = peer.solve(instance, goal, seconds, seed)?;
        answers.push((peer.name.clone(), peer.keeps_time().then_some(seconds), found));
    }
    Ok(answers)
}
