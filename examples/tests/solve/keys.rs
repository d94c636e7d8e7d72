//! A key that limits the answer is obeyed, or the file is refused and the key is named.

use std::fs;

use fleet_core::allocate::search::Solution;
use fleet_simulator::instances::{Format, Instance, Problem, Rounding};
use serde_json::Value;

use crate::program::{folder, run};
use crate::solve::problems::{MDVRP, PDPTW, TAPTC, VRPLIB, VRPTW};

/// A depot, and two places that are 13 from it and 10 from each other.
const FORK: &str = "NODE_COORD_SECTION\n1 0 0\n2 5 12\n3 -5 12\n";

fn fork(keys: &str) -> String {
    format!("{keys}\n{FORK}")
}

fn read(text: &str, rounding: Rounding) -> Problem {
    Problem::parse(text, Format::Vrplib, None, rounding).expect(text)
}

/// The length, the robots that are used, and the tasks that are done.
fn solved(text: &str, rounding: Rounding) -> (f64, usize, usize) {
    let problem = read(text, rounding);
    let found = problem.solve(problem.instance().goal, 1, |rounds| rounds as f64 / 200.0);
    let checked = problem.check(&found.unwrap().0);
    assert!(checked.feasible, "{text}: {checked:?}");
    (
        (checked.distance * 1e3).round() / 1e3,
        checked.robots,
        checked.served,
    )
}

/// The first robot does all tasks, in the order of the file.
fn in_order(problem: &Problem) -> Solution {
    let instance = problem.instance();
    let mut routes = vec![Vec::new(); instance.robots.len()];
    routes[0] = (0..instance.tasks.len() as u32).map(|task| (task, 0)).collect();
    Solution {
        routes,
        ..Solution::default()
    }
}

#[test]
fn limits_of_routes_are_obeyed_and_checked() {
    for (keys, expected) in [
        ("TYPE : VRP", (36.0, 1, 2)),
        ("VEHICLES_MAX_DURATION : 36", (36.0, 1, 2)),
        ("VEHICLES : 2\nVEHICLES_MAX_DURATION : 35", (52.0, 2, 2)),
        ("VEHICLES : 1\nVEHICLES_MAX_DURATION : 35", (26.0, 1, 1)),
        ("VEHICLES_MAX_DURATION : 37\nSERVICE_TIME : 1", (52.0, 2, 2)),
        ("DISTANCE : 37\nSERVICE_TIME : 1", (52.0, 2, 2)),
        ("VEHICLES_MAX_DISTANCE : 37\nSERVICE_TIME : 1", (36.0, 1, 2)),
        ("VEHICLES_MAX_DISTANCE : 35", (52.0, 2, 2)),
        // One robot would be enough for the load.
        ("DISTANCE : 30\nCAPACITY : 9", (52.0, 2, 2)),
        ("TYPE : OVRP", (23.0, 1, 2)),
        ("TYPE : OVRP\nDISTANCE : 13", (26.0, 2, 2)),
    ] {
        assert_eq!(solved(&fork(keys), Rounding::None), expected, "{keys}");
        let problem = read(&fork(keys), Rounding::None);
        let one_is_enough = (expected.1, expected.2) == (1, 2);
        assert_eq!(
            problem.check(&in_order(&problem)).feasible,
            one_is_enough,
            "{keys}"
        );
    }
}

#[test]
fn a_length_limit_that_counts_waiting_is_noted() {
    let notes = |keys: &str| {
        read(&format!("{keys}\n{VRPLIB}"), Rounding::None)
            .notes()
            .join("")
    };
    assert!(notes("DISTANCE : 70").contains("DISTANCE"));
    assert_eq!(
        notes("VEHICLES_MAX_DISTANCE : 70\nVEHICLES_MAX_DURATION : 100"),
        ""
    );
}

#[test]
fn a_tsp_has_one_tour_even_where_two_are_shorter() {
    let table = "DIMENSION : 3\nEDGE_WEIGHT_SECTION\n0 1 1\n1 0 7\n1 7 0\n";
    assert_eq!(
        solved(&format!("TYPE : VRP\n{table}"), Rounding::None),
        (4.0, 2, 2)
    );
    assert_eq!(
        solved(&format!("TYPE : TSP (a remark)\n{table}"), Rounding::None),
        (9.0, 1, 2)
    );
}

#[test]
fn each_metric_has_its_formula_and_its_rounding() {
    for (metric, place, plain, family) in [
        ("EUC_2D", "1.5 2", 2.5, 3.0),
        ("EXACT_2D", "1.5 2", 2.5, 2.5),
        ("CEIL_2D", "1 1", 2.0, 2.0),
        ("FLOOR_2D", "2 2", 2.0, 2.0),
        ("MAN_2D", "5 -12.25", 17.25, 17.0),
        ("MAX_2D", "5 -12", 12.0, 12.0),
        ("ATT", "5 12", 5.0, 5.0),
        // A degree and a half along the equator.
        ("GEO", "0 1.30", 167.0, 167.0),
        ("EUC_3D", "2 3 6", 7.0, 7.0),
        ("MAN_3D", "2 3 6", 11.0, 11.0),
        ("MAX_3D", "2 3 -6", 6.0, 6.0),
    ] {
        let depot = if metric.ends_with("3D") { "0 0 0" } else { "0 0" };
        let text = format!("EDGE_WEIGHT_TYPE: {metric}\nNODE_COORD_SECTION :\n1 {depot}\n2 {place}\n");
        assert_eq!(solved(&text, Rounding::None).0, 2.0 * plain, "{metric}");
        assert_eq!(solved(&text, Rounding::Family).0, 2.0 * family, "{metric}");
        let straight = matches!(metric, "EUC_2D" | "EXACT_2D");
        match Instance::parse(&text, Format::Vrplib, None) {
            Ok(_) => assert!(straight, "{metric}"),
            Err(wrong) => assert!(!straight && wrong.what.contains(metric), "{wrong}"),
        }
    }
    // The way of 2.83 is in time only if it is rounded down.
    let window = "NODE_COORD_SECTION\n1 0 0\n2 2 2\nTIME_WINDOW_SECTION\n1 0 9\n2 0 2.8\n";
    assert_eq!(solved(window, Rounding::Family), (5.6, 1, 1));
    assert_eq!(solved(window, Rounding::None), (0.0, 0, 0));
}

#[test]
fn all_formats_of_a_table_mean_the_same() {
    for (format, numbers) in [
        ("FULL_MATRIX", "999 1 2 4\n1 999 8 16\n2 8 999 32\n4 16 32 999"),
        ("UPPER_ROW", "1 2 4 8\n16 32"),
        ("LOWER_COL", "1 2 4 8 16 32"),
        ("LOWER_ROW", "1 2 8 4 16 32"),
        ("UPPER_COL", "1 2 8 4 16 32"),
        ("UPPER_DIAG_ROW", "0 1 2 4 0 8 16 0 32 0"),
        ("LOWER_DIAG_COL", "0 1 2 4 0 8 16 0 32 0"),
        ("LOWER_DIAG_ROW", "0 1 0 2 8 0 4 16 32 0"),
        ("UPPER_DIAG_COL", "0 1 0 2 8 0 4 16 32 0"),
    ] {
        let text = format!(
            "TYPE: TSP\nDIMENSION: 4\nEDGE_WEIGHT_TYPE: EXPLICIT\nEDGE_WEIGHT_FORMAT: {format}\n\
             EDGE_WEIGHT_SECTION\n{numbers}\nDISPLAY_DATA_SECTION\n1 0 0\nEOF\n"
        );
        let problem = read(&text, Rounding::None);
        assert_eq!(problem.check(&in_order(&problem)).distance, 45.0, "{format}");
        assert_eq!(solved(&text, Rounding::None), (30.0, 1, 3), "{format}");
    }
    let one_way = read(
        "TYPE: ATSP\nDIMENSION: 3\nEDGE_WEIGHT_SECTION\n0 9 1\n1 0 9\n9 1 0\n",
        Rounding::None,
    );
    let (found, _) = one_way
        .solve(one_way.instance().goal, 1, |rounds| rounds as f64 / 50.0)
        .unwrap();
    assert_eq!(found.routes, [[(1, 0), (0, 0)]]);
    assert_eq!(one_way.check(&found).distance, 3.0);
}

#[test]
fn the_first_place_is_the_depot_whatever_its_number() {
    let demands = "CAPACITY : 1\nDEMAND_SECTION\n0 0\n1 1\n2 1\n";
    for ways in [
        "NODE_COORD_SECTION\n0 0 0\n1 5 12\n2 -5 12\n",
        "DIMENSION : 3\nEDGE_WEIGHT_FORMAT : LOWER_ROW\nEDGE_WEIGHT_SECTION\n13 13 10\n",
    ] {
        assert_eq!(solved(&format!("{ways}{demands}"), Rounding::None), (52.0, 2, 2));
    }
}

#[test]
fn what_is_not_obeyed_is_named() {
    let after = |section: &str| format!("{FORK}{section}");
    let depots = "DEPOT_SECTION\n1\n2\n-1\n";
    let vrplib = [
        (
            fork("TYPE : VRPSPD\nBACKHAUL_SECTION\n1"),
            "line 1: problems of the TYPE VRPSPD",
        ),
        (
            fork("VEHICLES_FIXED_COST : 3"),
            "'VEHICLES_FIXED_COST' is not read",
        ),
        (
            after("FIXED_EDGES_SECTION :\n1 2\n"),
            "'FIXED_EDGES_SECTION' is not read",
        ),
        (fork("EDGE_WEIGHT_TYPE : TOR_2D"), "TOR_2D"),
        (
            fork("CAPACITY : 1\nCAPACITY : 2"),
            "line 2: CAPACITY has another value",
        ),
        (fork("DISTANCE : -1"), "DISTANCE must not be negative"),
        (fork("TYPE : CVRP\nCAPACITY : 1"), "has no DEMAND_SECTION"),
        (
            fork("TYPE : CVRP") + "DEMAND_SECTION\n1 0\n2 1\n3 1\n",
            "line 1: is of the TYPE CVRP, but has no CAPACITY",
        ),
        (fork("TYPE : VRPTW"), "has no TIME_WINDOW_SECTION"),
        (fork("TYPE : MDVRP"), "has no DEPOT_SECTION"),
        (fork("TYPE : TSP") + depots, "a tour has one robot and one depot"),
        (after(FORK), "NODE_COORD_SECTION is in line 1 too"),
        (after("4 1 1 1\n"), "line 5: has 4 numbers"),
        (
            after("DEMAND_SECTION\n1 0\n2 1\n"),
            "place 3 is not in DEMAND_SECTION",
        ),
        (
            after("DEMAND_SECTION\n2 1\n3 1\n4 1\n"),
            "DEMAND_SECTION has place 4",
        ),
        (
            after("DEMAND_SECTION\n2 1\n3 1\n3 1\n"),
            "place 3 is in DEMAND_SECTION twice",
        ),
        (
            after("DEMAND_SECTION\n2 1 5\n3 1 5\n"),
            "a line of DEMAND_SECTION has 2",
        ),
        (after("DEMAND_SECTION\n2 1\n3 -1\n"), "must not be negative"),
        (
            after("SERVICE_TIME_SECTION\n2 1\n"),
            "place 3 is not in SERVICE_TIME_SECTION",
        ),
        (
            after("SERVICE_TIME_SECTION\n1 4\n2 1\n3 1\n"),
            "is the line of a depot",
        ),
        (
            after("TIME_WINDOW_SECTION\n2 0 9\n3 0 9\n"),
            "place 1 is not in TIME_WINDOW_SECTION",
        ),
        (
            after("DEPOT_SECTION\n1\n1\n"),
            "place 1 is in DEPOT_SECTION twice",
        ),
        (after("DEPOT_SECTION\n2 3\n-1\n"), "the number of one place"),
        (
            after("EDGE_WEIGHT_TYPE : EUC_2D\nEDGE_WEIGHT_SECTION\n1\n"),
            "needs EDGE_WEIGHT_TYPE : EXPLICIT",
        ),
        (
            after("DIMENSION : 3\nEDGE_WEIGHT_SECTION\n1 2\n"),
            "has 2 numbers, but 3 places have 9",
        ),
        (after(&format!("{depots}VEHICLES : 1")), "VEHICLES_DEPOT_SECTION"),
        (
            after(&format!("{depots}VEHICLES : 2\nVEHICLES_DEPOT_SECTION\n1 1\n")),
            "VEHICLES is 2, but",
        ),
        (
            after("VEHICLES_DEPOT_SECTION\n1 1\n1 1\n"),
            "robot 1 is in VEHICLES_DEPOT_SECTION twice",
        ),
        (
            format!("VEHICLES_MAX_DURATION : 30\n{VRPLIB}"),
            "VEHICLES_MAX_DURATION is not read together",
        ),
    ];
    let first_task = |end: &str| MDVRP.replacen("1 1 2 1 2", end, 1);
    let others = [
        (Format::Mdvrp, first_task("1 2 2 1 2"), "frequency of 2"),
        (Format::Mdvrp, first_task("1 1 1 2"), "allow 1 of 2 depots"),
        (Format::Mdvrp, first_task("1 1 2 1 2 10 20"), "time windows"),
        (
            Format::Mdvrp,
            MDVRP.replace("6 10 0", "5 10 0"),
            "depot 5 is there twice",
        ),
        (
            Format::Vrptw,
            VRPTW.replace("CUSTOMER", "MAX DURATION: 9\nCUSTOMER"),
            "'MAX DURATION: 9'",
        ),
        (
            Format::Vrptw,
            VRPTW.replace("2          10", "2 10 9"),
            "has 3 numbers",
        ),
        (
            Format::Vrptw,
            format!("{VRPTW}3 1 1 1 0 9 1 7\n"),
            "has 8 numbers",
        ),
        (
            Format::Vrptw,
            "T\nVEHICLE\n1 9\nCUSTOMER\n1 3 4 4 0 9 1\n".into(),
            "is the line of a depot",
        ),
        (
            Format::Pdptw,
            PDPTW.replace("\t3\t0\n", "\t1\t0\n"),
            "names 1 as its pickup",
        ),
        (
            Format::Taptc,
            TAPTC.replace("1 0 20 4 30\n", ""),
            "names 2 tasks, but 1 follow",
        ),
    ];
    let team = fleet_simulator::instances::Team::parse("1\n0 0 0 1\n").unwrap();
    let vrplib = vrplib.map(|(text, says)| (Format::Vrplib, text, says));
    for (format, text, says) in vrplib.into_iter().chain(others) {
        let wrong = Problem::parse(&text, format, Some(&team), Rounding::None).expect_err(&text);
        assert!(wrong.to_string().contains(says), "{text}: {wrong}");
    }
    let fast = Instance::parse(&PDPTW.replacen("5\t1", "5\t2", 1), Format::Pdptw, None).unwrap();
    assert_eq!(fast.robots[0].speed, 2.0);
}

#[test]
fn both_programs_obey_or_refuse_the_same_files() {
    let folder = folder("keys");
    for (text, cost, simulated) in [
        (fork("TYPE : TSP"), 36.0, Ok(1)),
        (fork("TYPE : OVRP"), 23.0, Ok(2)),
        (
            "TYPE : TSP\nNODE_COORD_SECTION :\n1 0 0\n2 1 1\n".into(),
            2.0,
            Ok(1),
        ),
        (
            fork("VEHICLES_MAX_DURATION : 30"),
            52.0,
            Err(":1: VEHICLES_MAX_DURATION is not simulated"),
        ),
        (
            fork("TYPE : TSP\nEDGE_WEIGHT_TYPE : MAN_2D"),
            44.0,
            Err(":2: EDGE_WEIGHT_TYPE : MAN_2D"),
        ),
        (
            "2 2 2 1\n30 0\n1 5 12 0 0\n2 -5 12 0 0\n3 0 0\n".into(),
            52.0,
            Err(":2: the longest duration"),
        ),
    ] {
        fs::write(folder.join("yard.txt"), &text).unwrap();
        let ended = run(
            "solve",
            &folder,
            &["--rounds", "50", "--rounding", "family", "--json", "yard.txt"],
        );
        let answer: Value = serde_json::from_str(&ended.out).expect(&ended.err);
        assert_eq!((ended.code, &answer["cost"]), (Some(0), &cost.into()), "{text}");
        let ended = run("simulate", &folder, &["--no-report", "--json", "yard.txt"]);
        match simulated {
            Ok(robots) => {
                let summary: Value = serde_json::from_str(&ended.out).expect(&ended.err);
                assert_eq!(summary["robots"], robots, "{text}");
            }
            Err(says) => assert!(ended.code != Some(0) && ended.err.contains(says), "{ended:?}"),
        }
    }
}

#[cfg(target_os = "linux")]
#[test]
fn limits_on_size_hold_under_a_cap_on_memory() {
    let folder = folder("sizes");
    let places = |count: u32| (1..=count).map(|k| format!("{k} {k} 0\n")).collect::<String>();
    let manhattan = |count| format!("EDGE_WEIGHT_TYPE : MAN_2D\nNODE_COORD_SECTION\n{}", places(count));
    for (text, says) in [
        (fork("DIMENSION : 999999999"), "names 999999999 places"),
        (fork("VEHICLES : 999999999"), "from 0 to 20000"),
        (
            "DIMENSION : 999999999\nEDGE_WEIGHT_SECTION\n1\n".into(),
            "from 1 to 5000 places",
        ),
        (
            "DIMENSION : 5000\nEDGE_WEIGHT_FORMAT : LOWER_ROW\nEDGE_WEIGHT_SECTION\n1\n".into(),
            "has 1 numbers",
        ),
        (manhattan(5_001), "MAN_2D at most 5000"),
        (format!("NODE_COORD_SECTION\n{}", places(20_002)), "20000 tasks"),
        (
            format!("NODE_COORD_SECTION\n{}", "1\n".repeat(4_000_000)),
            "40000 lines",
        ),
        (manhattan(300), "300"),
    ] {
        fs::write(folder.join("300.vrp"), &text).unwrap();
        let ended = std::process::Command::new("sh")
            .args(["-c", "ulimit -v 190000 && exec \"$0\" --rounds 1 300.vrp"])
            .arg(crate::program::program("solve"))
            .env("MALLOC_ARENA_MAX", "1")
            .current_dir(&folder)
            .output()
            .unwrap();
        let err = String::from_utf8_lossy(&ended.stderr);
        assert_eq!(
            ended.status.code(),
            Some(i32::from(says != "300")),
            "{says}: {err}"
        );
        assert!(err.contains(says), "{says}: {err}");
    }
}
