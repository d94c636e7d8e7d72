//! The README's two commands compile the core once between them.

use std::collections::BTreeSet;
use std::process::Command;

/// The crates that the core is built from, each with the features that it has if Cargo selects these packages.
fn below_the_core(packages: &[&str]) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--offline", "--no-dedupe", "--depth=6", "--prefix=depth"]);
    cargo.args(["--format= {p} {f}"]).args(packages);
    let ended = cargo
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
        .output()
        .unwrap();
    assert!(
        ended.status.success(),
        "{}",
        String::from_utf8_lossy(&ended.stderr)
    );
    let tree = String::from_utf8(ended.stdout).unwrap();
    let lines = tree.lines().filter_map(|line| line.split_once(' '));
    // As a root, the core would bring its dev-dependencies too. It is one of them itself, which Cargo marks with a star.
    let is_core = |line: &str| line.starts_with("fleet-core ") && !line.ends_with("(*)");
    let mut lines = lines.skip_while(|(depth, line)| *depth != "1" || !is_core(line));
    let core = lines.next().unwrap();
    let below = lines.take_while(|(depth, _)| !["0", "1"].contains(depth));
    below.chain([core]).map(|(_, line)| line.to_owned()).collect()
}

#[test]
fn the_simulator_and_the_tests_share_one_build_of_the_core() {
    let (simulator, tests) = (below_the_core(&[]), below_the_core(&["--workspace"]));
    assert!(simulator.len() > 20, "{simulator:#?}");
    let differences: Vec<_> = simulator.symmetric_difference(&tests).collect();
    assert!(
        differences.is_empty(),
        "ask for the same features in examples/Cargo.toml: {differences:#?}"
    );
}
