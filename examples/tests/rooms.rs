//! The shape of the code: no layer imports a higher one, and no two files call each other.
//!
//! This needs only the standard library, so it also runs without cargo:
//! `CARGO_MANIFEST_DIR=$PWD/examples rustc --edition 2024 --test examples/tests/rooms.rs -o target/rooms && target/rooms`

#[path = "rooms/calls.rs"]
mod calls;
#[path = "rooms/graph.rs"]
mod graph;
#[path = "rooms/items.rs"]
mod items;
#[path = "rooms/library.rs"]
mod library;
#[path = "rooms/names.rs"]
mod names;
#[path = "rooms/samples.rs"]
mod samples;
#[path = "rooms/tokens.rs"]
mod tokens;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use graph::Graph;

/// The layers of each crate, the lowest first. A module uses only its own line and those before it. A module that no
/// line names fails the test.
const LAYERS: &[(&str, &[&str])] = &[
    (
        "fleet-core/src",
        &[
            "graph",
            "domain domain/custom domain/limits domain/features domain/fingerprint domain/invalid domain/random domain/sorted",
            "domain/ids domain/time domain/ability domain/load domain/place",
            "domain/action domain/details",
            "domain/task domain/robot domain/objective domain/standing domain/epoch domain/precedence",
            "domain/overrun domain/record domain/stop_result domain/regime domain/quorum domain/edition domain/identity planted",
            "domain/bid domain/bundle domain/condition domain/holdup domain/pricing domain/waiting",
            "message wire transport journal",
            "schedule urgency travel health bandwidth",
            "computation",
            "resource",
            "allocate ledger",
            "config pattern agreement document_limits",
            "membership settings halt",
            "output",
            "context",
            "store",
            "rollout placement movement",
            "strategy orders",
            "coordinator",
            "node",
            "drive recurring",
            "sim",
        ],
    ),
    (
        "fleet-core/site/src",
        &[
            "wrong names",
            "traffic",
            "tasks resources events round_table retirement",
            "parts settings",
            "fleet_settings",
            "rounds",
            "protocol/checks protocol/json protocol/moment protocol/question",
            "protocol/schema",
            "protocol/bid_parts protocol/change protocol/halts protocol/health protocol/loads protocol/resources protocol/robot",
            "protocol/founding protocol/outcomes protocol/restore protocol/status protocol/task",
            "protocol",
        ],
    ),
    (
        "fleet-core/maps/src",
        &[
            "error grid limit track",
            "layout",
            "formats plane",
            "map ways",
            "survey roadmap",
            "picture",
        ],
    ),
    (
        "fleet-core/vda5050/src",
        &[
            "dialect ids json message mode",
            "factsheet state write",
            "actions layout link",
            "orders trouble",
            "brake drive",
            "vehicle",
            "sim",
        ],
    ),
    (
        "fleet-core/live/src",
        &[
            "acknowledgements assets csv http origin picture shapes troubles",
            "incidents reasons site",
            "backend",
            "day history schedule routes report timeline v1",
            "answer",
            "view run",
        ],
    ),
    (
        "fleet-zenoh/src",
        &[
            "arrivals background blocklist clock loopback own_address probe protocol quality tcp_fix tls_fix patches",
            "key runner",
            "access certs link presence spool",
            "audit handshake offload ros2 tls transport",
            "dial discovery opening",
            "settings",
            "site",
            "prelude",
        ],
    ),
    (
        "fleet-zenoh/programs/src",
        &[
            "access answers crypto folder http_client jitter keys mqtt names node out stop wire_format",
            "ask fleet_settings holds restore say site tasks",
            "links realtime rounds",
            "setup alerts api body feed health map metrics page placement requests ros2 update",
            "cli events reports traces log",
            "manifests offload router scheduler orchestrator robot",
            "ctl demo gateway",
        ],
    ),
    (
        "fleet-core/simulator/src",
        &[
            "distinct instances warehouse",
            "readers scenario",
            "events lockstep program run",
            "study",
            "grants simulate solve",
        ],
    ),
];

/// Every library and every program of several files, by the folder of its sources.
static CRATES: LazyLock<BTreeMap<String, Graph>> = LazyLock::new(|| {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let mut crates = BTreeMap::new();
    let mut folders = [
        "fleet-core",
        "fleet-zenoh",
        "examples",
        "benches/soak",
        "benches/strategies",
    ]
    .map(str::to_owned)
    .to_vec();
    while let Some(folder) = folders.pop() {
        let path = root.join(&folder);
        if let Some(first) = ["lib.rs", "main.rs"]
            .into_iter()
            .find(|file| path.join(file).exists())
        {
            crates.insert(
                folder,
                Graph::read(first, &|file| fs::read_to_string(path.join(file)).ok()),
            );
            continue;
        }
        for entry in fs::read_dir(path).unwrap().map(Result::unwrap) {
            let name = entry.file_name().into_string().unwrap();
            // A link is no folder here: it leads to one that is read under its own name.
            if entry.file_type().unwrap().is_dir()
                && !name.starts_with('.')
                && !["target", "tests"].contains(&name.as_str())
            {
                folders.push(format!("{folder}/{name}"));
            }
        }
    }
    crates
});

#[test]
fn no_layer_imports_a_higher_one() {
    let mut findings = Vec::new();
    for (folder, layers) in LAYERS {
        findings.extend(
            CRATES[*folder]
                .against(layers)
                .iter()
                .map(|finding| format!("{folder}/{finding}")),
        );
    }
    assert!(findings.is_empty(), "\n{}", findings.join("\n"));
}

/// A function can change the whole node only if it has the node, a turn, the routing or all parts.
#[test]
fn only_the_calls_and_the_routing_see_the_whole_node() {
    let node = Path::new(env!("CARGO_MANIFEST_DIR")).join("../fleet-core/src/node");
    // A replay and the model checker own nodes, as an application does.
    let allowed = ["mod.rs", "calls", "routing", "replay/mod.rs", "model"].map(|name| node.join(name));
    let (mut paths, mut findings, mut files) = (vec![node], Vec::new(), 0);
    while let Some(path) = paths.pop() {
        if allowed.contains(&path) {
            continue;
        } else if let Ok(entries) = fs::read_dir(&path) {
            paths.extend(entries.map(|entry| entry.unwrap().path()));
            continue;
        }
        files += 1;
        let text = fs::read_to_string(&path).unwrap();
        let code = text.lines().take_while(|line| *line != "mod tests {");
        let words = code
            .filter(|line| !line.trim_start().starts_with("//"))
            .flat_map(|line| line.split(|c: char| !c.is_alphanumeric() && c != ':'));
        let whole = words.filter(|word| ["Node", "Turn", "Routing", "Parts"].contains(word));
        findings.extend(whole.map(|word| format!("{} names {word}", path.display())));
    }
    assert!(files > 50, "only {files} files were read");
    assert!(findings.is_empty(), "\n{}", findings.join("\n"));
}

#[test]
fn no_two_files_call_each_other() {
    let mut findings = Vec::new();
    for (folder, graph) in CRATES.iter() {
        for (a, b) in graph.circles() {
            let (there, back) = (graph.called(a, b), graph.called(b, a));
            findings.push(format!(
                "{folder}: {a} calls {b} ({there}), which calls back ({back})"
            ));
        }
    }
    assert!(
        findings.is_empty(),
        "\n{}\nMove what both need to a file below them, or let one return what the other is to do next.",
        findings.join("\n")
    );
}
