//! Whatever a file holds, reading it never panics.

use std::path::PathBuf;

use rand::rngs::Xoshiro256PlusPlus;
use rand::{Rng, RngExt, SeedableRng};

use crate::readers::common::{data, folder, open, write};

/// Changes of a text: cut it, put something in, leave something out, repeat something.
#[derive(Clone, Debug)]
enum Change {
    Cut(usize),
    Put(usize, Vec<u8>),
    Drop(usize, usize),
    Repeat(usize, usize),
}

const TOKENS: [&str; 24] = [
    "nan",
    "-1",
    "1e308",
    "inf",
    "0",
    "[",
    "]",
    "{",
    "}",
    "=",
    "\"",
    "\n",
    ",",
    "99999999999999999999",
    "1000000000",
    "[[task]]",
    "[[robots]]",
    "after",
    "at",
    "-0.0",
    "#",
    "\u{fffd}",
    "4294967296",
    "true",
];

fn change(random: &mut impl Rng) -> Change {
    let at = random.random_range(0..4000);
    match random.random_range(0..12) {
        0 => Change::Cut(at),
        1 => Change::Repeat(at, random.random_range(1..60)),
        2 => Change::Put(
            at,
            (0..random.random_range(1..4)).map(|_| random.random()).collect(),
        ),
        3..8 => Change::Put(at, TOKENS[random.random_range(0..TOKENS.len())].into()),
        _ => Change::Drop(at, random.random_range(1..20)),
    }
}

/// 500 lists of one to three changes.
fn cases() -> impl Iterator<Item = Vec<Change>> {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    (0..500).map(move |_| {
        (0..random.random_range(1..4))
            .map(|_| change(&mut random))
            .collect()
    })
}

fn apply(bytes: &mut Vec<u8>, change: &Change) {
    let length = bytes.len().max(1);
    let span = |at: usize, count: usize| at % length..(at % length + count).min(length);
    match change {
        Change::Cut(at) => bytes.truncate(at % length),
        Change::Put(at, new) => drop(bytes.splice(span(*at, 1), new.iter().copied())),
        Change::Drop(at, count) => drop(bytes.drain(span(*at, *count))),
        Change::Repeat(at, count) => {
            let again = bytes[span(*at, *count)].to_vec();
            bytes.splice(span(*at, 0), again);
        }
    }
}

/// A file changed so; an error must name a file and say something.
fn check(original: PathBuf, path: PathBuf, changes: &[Change]) {
    println!("{changes:?}"); // the last line names the case that failed
    let mut bytes = std::fs::read(original).unwrap();
    for change in changes {
        if !bytes.is_empty() {
            apply(&mut bytes, change);
        }
    }
    std::fs::write(&path, bytes).unwrap();
    if let Err(error) = open(path.parent().unwrap().join(entry(&path))) {
        assert!(!error.file.is_empty() && !error.message.is_empty());
    }
}

/// The file to open: for a part of a problem, the problem.
fn entry(path: &std::path::Path) -> PathBuf {
    match path.extension().and_then(|extension| extension.to_str()) {
        Some("agents" | "tasks") => "../yard_3.json".into(),
        _ => path.file_name().unwrap().into(),
    }
}

fn copy_yard(test: &str) -> PathBuf {
    let folder = folder(test);
    for name in [
        "maps/yard.map",
        "agents/yard.agents",
        "tasks/yard.tasks",
        "yard_3.json",
    ] {
        write(&folder, name, std::fs::read(data("lorr").join(name)).unwrap());
    }
    folder
}

#[test]
fn of_a_scenario() {
    let folder = folder("mutated-scenario");
    write(&folder, "island.map", std::fs::read(data("island.map")).unwrap());
    for changes in cases() {
        check(data("small.toml"), folder.join("small.toml"), &changes);
    }
}

#[test]
fn of_a_map() {
    let folder = folder("mutated-map");
    for changes in cases() {
        check(data("island.map"), folder.join("mutated.map"), &changes);
    }
}

#[test]
fn of_a_problem() {
    let names = ["agents/yard.agents", "tasks/yard.tasks", "yard_3.json"];
    for (changes, name) in cases().zip(names.iter().cycle()) {
        let folder = copy_yard("mutated-yard");
        check(data("lorr").join(name), folder.join(name), &changes);
    }
}
