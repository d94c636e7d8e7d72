//! The baselines and the bound of `--loads`, on cases that are small enough to work out.

use std::fs;

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::Value;

use super::runs::compared;
use crate::program::folder;

/// Seconds from a submission until a robot of a baseline sets out.
const DELAY: f64 = 0.068;

fn robot((x, y): (f64, f64), more: &str) -> String {
    format!("[[robots]]\nat = [{{ x = {x:?}, y = {y:?} }}]\n{more}\n")
}

/// A task that comes at 20 s.
fn task(stops: &[(f64, f64)], more: &str) -> String {
    let stops: Vec<_> = stops
        .iter()
        .map(|(x, y)| format!("{{ x = {x:?}, y = {y:?} }}"))
        .collect();
    format!("[[task]]\nat = 20.0\nstops = [{}]\n{more}\n", stops.join(", "))
}

fn on_line(x: f64) -> (f64, f64) {
    (x, 0.0)
}

/// The rows of a scenario on an open floor, one for each objective.
fn rows(name: &str, parts: &[String], objectives: &str) -> Value {
    let folder = folder(name);
    let text = format!(
        "open_floor = {{ width = 200.0, height = 50.0 }}\n{}",
        parts.concat()
    );
    fs::write(folder.join("case.toml"), text).expect("the folder is there");
    let arguments = format!("--loads case.toml --seeds 1 --strategies plan-based --objectives {objectives}");
    compared(&folder, &arguments.split(' ').collect::<Vec<_>>()).1["rows"].take()
}

fn figure(cell: &Value, key: &str) -> f64 {
    cell["runs"][0][key].as_f64().expect(key)
}

#[track_caller]
fn assert_near(found: f64, wanted: f64) {
    assert!((found - wanted).abs() < 1e-3, "{found} is not {wanted}");
}

#[test]
fn the_nearest_pair_goes_first_and_the_assignment_sees_both() {
    let visit = |x| task(&[on_line(x)], "service = 100.0");
    let parts = [
        robot(on_line(0.0), ""),
        robot(on_line(10.0), ""),
        visit(6.0),
        visit(20.0),
    ];
    let row = &rows("pairs", &parts, "minisum")[0];
    assert_near(figure(&row["nearest"], "metres"), 4.0 + 20.0);
    assert_near(figure(&row["nearest"], "last_end"), DELAY + 120.0);
    assert_near(figure(&row["assignment"], "metres"), 6.0 + 10.0);
    assert_near(
        row["assignment"]["ratio"]["mean"].as_f64().expect("a ratio"),
        16.0 / 24.0,
    );
}

#[test]
fn an_urgent_class_goes_first_and_each_objective_has_its_own_measure() {
    let parts = [
        robot(on_line(0.0), "capacity = [1.0]"),
        task(&[on_line(1.0)], "service = 5.0\ndue = 50.0"),
        task(
            &[on_line(10.0), on_line(30.0)],
            "service = 5.0\nload = [1.0]\npriority = \"critical\"",
        ),
    ];
    let rows = rows("measures", &parts, "minisum,miniave,minimax,balanced,punctual");
    // The critical task weighs 8, of which 6 are haste. The other weighs 2.
    let (metres, critical, normal) = (59.0, DELAY + 40.0, DELAY + 74.0);
    let (haste, flowtime, late) = (
        4.0 * 6.0 * critical,
        8.0 * critical + 2.0 * normal,
        2.0 * (normal - 30.0),
    );
    let costs = [
        metres,
        flowtime,
        normal,
        metres + 0.1 * flowtime + late,
        0.01 * metres + late,
    ];
    for (k, cost) in costs.into_iter().enumerate() {
        assert_near(rows[k]["nearest"]["cost"].as_f64().expect("a cost"), cost + haste);
    }
    for baseline in ["nearest", "assignment"] {
        assert_near(figure(&rows[0][baseline], "critical_wait"), DELAY + 10.0);
        assert_near(figure(&rows[0][baseline], "empty_metres"), 39.0);
    }
}

#[test]
fn a_baseline_sets_out_when_the_fleet_does() {
    let parts = [
        robot(on_line(0.0), ""),
        task(&[on_line(10.0)], "service = 1.0\npriority = \"critical\""),
    ];
    let row = &rows("delay", &parts, "balanced")[0];
    let [ours, theirs] = [&row["strategies"][0], &row["nearest"]].map(|cell| figure(cell, "critical_wait"));
    // An award without bids needs only the first half of `gather`.
    assert!((ours + 0.025 - theirs).abs() < 0.02, "{ours} and {theirs}");
}

#[test]
fn baselines_obey_abilities_capacities_and_deadlines() {
    let parts = [
        robot(on_line(0.0), "abilities = [\"lift\"]\ncapacity = [2.0]"),
        robot(on_line(40.0), "abilities = [\"lift\"]\ncapacity = [1.0]"),
        robot(on_line(45.0), "capacity = [2.0]"),
        task(
            &[on_line(50.0), on_line(60.0)],
            "needs = [\"lift\"]\nload = [2.0]",
        ),
        task(&[on_line(100.0)], "deadline = 70.0"),
    ];
    let row = &rows("rules", &parts, "minisum")[0];
    for cell in [&row["nearest"], &row["assignment"], &row["strategies"][0]] {
        assert_near(figure(cell, "done"), 1.0);
        assert_near(figure(cell, "metres"), 60.0);
    }
    assert!(row["bound_ratio"].is_null());
}

#[test]
fn a_baseline_charges_before_a_task_from_which_it_would_not_get_back() {
    // 150 m are above the reserve: enough for the 90 m to the task, but not for the 100 m from there to the charger.
    let battery = "battery = { capacity = 500.0, level = 0.4, reserve = 0.1, per_metre = 1.0 }";
    let chargers = "chargers = [{ x = 0.0, y = 0.0 }]\n".to_owned();
    let parts = [
        chargers,
        robot(on_line(10.0), battery),
        task(&[on_line(100.0)], ""),
    ];
    let row = &rows("battery", &parts, "minisum")[0];
    let end = DELAY + 10.0 + (0.9 - 0.38) * 1_800.0 + 100.0;
    assert_near(figure(&row["nearest"], "last_end"), end);
    for cell in [&row["nearest"], &row["assignment"], &row["strategies"][0]] {
        assert_near(figure(cell, "metres"), 110.0);
        assert!((figure(cell, "last_end") - end).abs() < 10.0, "{cell}");
    }
}

/// The least sum of one cost from each row, each in another column.
fn brute_force(rows: &[Vec<f64>], taken: u32) -> f64 {
    let Some((row, rest)) = rows.split_first() else {
        return 0.0;
    };
    let free = (0..row.len()).filter(|column| taken & (1 << column) == 0);
    free.map(|column| row[column] + brute_force(rest, taken | (1 << column)))
        .fold(f64::INFINITY, f64::min)
}

fn distances(from: &[(f64, f64)], to: &[(f64, f64)]) -> Vec<Vec<f64>> {
    let row = |a: &(f64, f64)| to.iter().map(|b| (a.0 - b.0).hypot(a.1 - b.1)).collect();
    from.iter().map(row).collect()
}

fn places(count: usize, random: &mut Xoshiro256PlusPlus) -> Vec<(f64, f64)> {
    (0..count)
        .map(|_| (random.random_range(0.0..40.0), random.random_range(0.0..40.0)))
        .collect()
}

#[test]
fn the_assignment_is_that_of_brute_force() {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    for (robots, tasks) in [(6, 6), (7, 7), (4, 8), (8, 4), (6, 7), (7, 6)] {
        let (robots, tasks) = (places(robots, &mut random), places(tasks, &mut random));
        let mut parts: Vec<String> = robots.iter().map(|at| robot(*at, "")).collect();
        // No robot has the time for a second task.
        parts.extend(
            tasks
                .iter()
                .map(|at| task(&[*at], "service = 100.0\ndeadline = 200.0")),
        );
        let least = match robots.len() < tasks.len() {
            true => brute_force(&distances(&robots, &tasks), 0),
            false => brute_force(&distances(&tasks, &robots), 0),
        };
        assert_near(
            figure(&rows("assignment", &parts, "minisum")[0]["assignment"], "metres"),
            least,
        );
    }
}

#[test]
fn the_bound_is_that_of_brute_force() {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(2);
    for _ in 0..3 {
        let [robots, pickups, drops] = [2, 6, 6].map(|count| places(count, &mut random));
        let mut parts: Vec<String> = robots.iter().map(|at| robot(*at, "")).collect();
        parts.extend(
            pickups
                .iter()
                .zip(&drops)
                .map(|(from, to)| task(&[*from, *to], "")),
        );
        let mut costs = distances(&pickups, &[drops, robots].concat());
        let own = costs.iter_mut().enumerate();
        let loaded: f64 = own
            .map(|(k, row)| std::mem::replace(&mut row[k], f64::INFINITY))
            .sum();
        let bound = &rows("bound", &parts, "minisum")[0]["bounds"][0];
        let metres = loaded + brute_force(&costs, 0);
        assert_near(bound["metres"].as_f64().expect("metres"), metres);
        assert_near(bound["last_end"].as_f64().expect("seconds"), metres / 2.0);
    }
}
