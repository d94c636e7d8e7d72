//! In a table a detour may be the shorter way, so that a route gets longer when it loses a stop.

use fleet_simulator::instances::{Format, Goal, Method, Problem, Rounding};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

#[test]
fn limits_hold_on_any_table() {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let windows: String = (1..=8)
        .map(|place| format!("{place} 0 {}\n", 50 - 4 * place))
        .collect();
    let limits = [
        "DISTANCE: 35".to_owned(),
        "VEHICLES_MAX_DISTANCE: 35".to_owned(),
        format!("TIME_WINDOW_SECTION\n{windows}"),
    ];
    for k in 0..60 {
        let lengths: Vec<String> = (0..64).map(|_| random.random_range(0..40).to_string()).collect();
        let (kind, limit, lengths) = (["AVRP", "OVRP"][k % 2], &limits[k % 3], lengths.join(" "));
        let text = format!("TYPE: {kind}\nDIMENSION: 8\n{limit}\nEDGE_WEIGHT_SECTION\n{lengths}\n");
        let problem = Problem::parse(&text, Format::Vrplib, None, Rounding::None).unwrap();
        let spent = |rounds| rounds as f64 / 200.0;
        let goals = [Goal::Distance, Goal::Robots, Goal::Served, Goal::Makespan];
        let methods = [
            Method::Nearest,
            Method::Sequential,
            Method::Bundle,
            Method::Exchange,
        ];
        let searched = goals.map(|goal| problem.solve(goal, 1, spent));
        let allocated = methods.map(|method| problem.allocate(Goal::Distance, Some(method), 1, spent));
        let in_parts = [problem.solve_in_parts(Goal::Distance, 1, 1, spent)];
        for (way, found) in searched.into_iter().chain(allocated).chain(in_parts).enumerate() {
            let (solution, _) = found.unwrap_or_else(|error| panic!("way {way}: {error}: {text}"));
            let checked = problem.check(&solution);
            assert!(checked.feasible, "way {way}: {:?}: {text}", checked.wrong);
        }
    }
}
