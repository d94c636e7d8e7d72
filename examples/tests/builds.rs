//! The README's two commands compile the core once between them.

use std::collections::BTreeSet;
use std::process::Command;

/// The crates that Cargo builds with these arguments: name and version, and features.
fn crates(arguments: &[&str]) -> BTreeSet<(String, String)> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--offline", "--prefix=none", "--format={p}|{f}|"]);
    cargo.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."));
    let ended = cargo.args(arguments).output().unwrap();
    assert!(
        ended.status.success(),
        "{}",
        String::from_utf8_lossy(&ended.stderr)
    );
    let parts = |line: &str| {
        let mut parts = line.split('|').map(str::to_owned);
        parts.next().zip(parts.next())
    };
    String::from_utf8_lossy(&ended.stdout)
        .lines()
        .filter_map(parts)
        .collect()
}

#[test]
fn the_simulator_and_the_tests_share_one_build_of_the_core() {
    let core = crates(&["--package=fleet-core", "--edges=normal,build"]);
    let mut simulator = crates(&[]);
    simulator.retain(|(name, _)| core.iter().any(|(below, _)| below == name));
    assert!(simulator.len() > 20, "{simulator:#?}");
    let tests = crates(&["--workspace"]);
    let differences: Vec<_> = simulator.difference(&tests).collect();
    assert!(
        differences.is_empty(),
        "give these crates, in examples/Cargo.toml, the features that they have with --workspace: {differences:#?}"
    );
}
