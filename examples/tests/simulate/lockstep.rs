//! `--lockstep`, and its solutions replayed by the league's rules.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use serde_json::{Value, json};

use crate::program::{folder, run};

const ROWS: [&str; 5] = ["........", ".@@..@..", ".@@..@.@", "........", "..@.@..."];
const STARTS: [i64; 9] = [0, 1, 2, 7, 24, 28, 31, 35, 39];
const ERRANDS: [i64; 11] = [39, 1, 35, 22, 8, 32, 4, 27, 15, 37, 19];

fn problem(test: &str, starts: &[i64], errands: &[i64]) -> PathBuf {
    let folder = folder(&format!("lockstep-{test}"));
    let list = |all: &[i64]| {
        all.iter()
            .fold(format!("{}\n", all.len()), |text, one| format!("{text}{one}\n"))
    };
    let problem = json!({"mapFile": "m.map", "agentFile": "a", "taskFile": "t", "teamSize": starts.len()});
    for (name, text) in [
        (
            "m.map",
            format!("type octile\nheight 5\nwidth 8\nmap\n{}\n", ROWS.join("\n")),
        ),
        ("a", list(starts)),
        ("t", list(errands)),
        ("p.json", problem.to_string()),
    ] {
        fs::write(folder.join(name), text).unwrap();
    }
    folder
}

/// Drives the paths, and returns the errands done and the longest trip.
fn replay(solution: &Value, steps: usize) -> (usize, usize) {
    let cell = |location: i64| (location / 8, location % 8);
    let errand = |robot: usize, done: usize| cell(ERRANDS[(done * STARTS.len() + robot) % ERRANDS.len()]);
    let (mut tracks, mut finished, mut longest) = (Vec::new(), 0, 0);
    for (robot, start) in STARTS.into_iter().enumerate() {
        let (mut at, mut ahead) = (cell(start), (0, 1));
        assert_eq!(solution["start"][robot], json!([at.0, at.1, "E"]));
        let (mut track, mut done, mut since) = (vec![at], 0, 0);
        let mut events = vec![(errand(robot, 0), 0, "assigned")];
        for (action, step) in solution["actualPaths"][robot]
            .as_str()
            .unwrap()
            .split(',')
            .zip(1..)
        {
            match action {
                "F" => at = (at.0 + ahead.0, at.1 + ahead.1),
                "R" => ahead = (ahead.1, -ahead.0),
                "C" => ahead = (-ahead.1, ahead.0),
                other => assert_eq!(other, "W"),
            }
            assert_eq!(ROWS[at.0 as usize].as_bytes()[at.1 as usize], b'.');
            track.push(at);
            longest = longest.max(step - since);
            if at == errand(robot, done) {
                (done, since) = (done + 1, step);
                events.extend([(at, step, "finished"), (errand(robot, done), step, "assigned")]);
            }
        }
        let written = solution["events"][robot].as_array().unwrap();
        assert_eq!(written.len(), events.len());
        for (event, ((row, column), step, what)) in written.iter().zip(events) {
            let task = event[0].as_u64().unwrap() as usize;
            assert_eq!(*event, json!([task, step, what]));
            assert_eq!(solution["tasks"][task], json!([task, row, column]));
        }
        assert_eq!(track.len(), steps + 1);
        tracks.push(track);
        finished += done;
    }
    for step in 0..steps {
        let moves: BTreeSet<_> = tracks
            .iter()
            .map(|track| (track[step], track[step + 1]))
            .collect();
        let ends: BTreeSet<_> = moves.iter().map(|(_, to)| to).collect();
        assert_eq!(ends.len(), STARTS.len(), "two in one cell after step {step}");
        assert!(
            moves
                .iter()
                .all(|&(from, to)| from == to || !moves.contains(&(to, from))),
            "a swap in step {step}"
        );
    }
    (finished, longest)
}

#[test]
fn the_solution_keeps_the_rules_and_has_the_errands_that_are_printed() {
    let folder = problem("solution", &STARTS, &ERRANDS);
    let arguments = ["p.json", "--lockstep", "--duration", "200", "--effort", "2"];
    let ended = run(
        "simulate",
        &folder,
        &[&arguments[..], &["--json", "--solution", "s.json"]].concat(),
    );
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    let summary: Value = serde_json::from_str(&ended.out).unwrap();
    let solution: Value = serde_json::from_slice(&fs::read(folder.join("s.json")).unwrap()).unwrap();
    let (finished, longest) = replay(&solution, 200);
    assert!(finished > 100, "{finished}");
    assert_eq!(solution["actionModel"], "MAPF_T");
    assert_eq!(solution["teamSize"], 9);
    assert_eq!(solution["numTaskFinished"], finished);
    assert_eq!(summary["errands"], finished);
    assert_eq!(summary["longest_trip"], longest);
    assert!(
        summary["ghosts"].as_u64() > summary["errands"].as_u64(),
        "{summary}"
    );
    let again = run("simulate", &folder, &arguments);
    assert!(
        again.out.contains(&format!("errands done   {finished}\n")),
        "{}",
        again.out
    );
}

#[test]
fn a_robot_alone_does_what_its_ghost_does() {
    // Seven steps to the east, then two turns and seven steps for each further errand.
    let folder = problem("alone", &[0], &[7, 0]);
    let ended = run(
        "simulate",
        &folder,
        &["p.json", "--lockstep", "--duration", "34", "--json"],
    );
    let summary: Value = serde_json::from_str(&ended.out).unwrap();
    assert_eq!(
        [&summary["errands"], &summary["ghosts"], &summary["longest_trip"]],
        [4, 4, 9]
    );
}

#[test]
fn what_cannot_be_run_in_lockstep_is_refused() {
    let folder = problem("refused", &[3, 0, 3], &[7]);
    for (arguments, code, said) in [
        (
            "p.json --lockstep",
            1,
            "robot-1 and robot-3 both begin at column 3, row 0",
        ),
        ("p.json --lockstep --robots 2 --duration 1.5", 1, "whole number"),
        (
            "p.json --lockstep --robots 2 --solution no/s.json",
            1,
            "there is no folder no",
        ),
        ("site.toml --lockstep", 1, "cannot be run in lockstep"),
        ("p.json --lockstep --loss 0.1", 2, "--loss"),
        ("p.json --lockstep --effort 10001", 2, "--effort"),
        ("p.json --solution s.json", 2, "--lockstep"),
        ("p.json --solution s.json --loss 0.1", 2, "--loss"),
        ("p.json --lockstep --http 8080", 2, "--http"),
        ("--lockstep", 2, "FILE"),
    ] {
        let ended = run("simulate", &folder, &arguments.split(' ').collect::<Vec<_>>());
        assert_eq!(ended.code, Some(code), "{arguments}: {}", ended.err);
        assert!(ended.err.contains(said), "{arguments}: {}", ended.err);
    }
}

#[cfg(unix)]
#[test]
fn an_interrupt_ends_it_with_the_figures_so_far() {
    let folder = problem("interrupt", &STARTS, &ERRANDS);
    let arguments = [
        "p.json",
        "--lockstep",
        "--duration",
        "2000000",
        "--solution",
        "s.json",
    ];
    let running = crate::program::start("simulate", &folder, &arguments);
    crate::signal::send("INT", &running, &folder.with_extension("err"));
    let ended = running.end();
    assert_eq!(ended.code, Some(130), "{}", ended.err);
    assert!(ended.out.contains("errands done"), "{}", ended.out);
    assert!(ended.err.contains("no solution was written"), "{}", ended.err);
    assert!(!folder.join("s.json").exists());
}
