//! A dependency by the path of an old folder gets the package that has moved. `.ci/packages` installs by such a path.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::program::folder;

/// Each package, its old folder, and today's.
const MOVED: [(&str, &str, &str); 4] = [
    ("fleet-deploy", "examples/deploy", "fleet-zenoh/programs"),
    ("fleet-files", "examples/files", "fleet-core/files"),
    ("fleet-live", "examples/live", "fleet-core/live"),
    ("fleet-maps", "examples/maps", "fleet-core/maps"),
];

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap()
}

/// The packages that Cargo finds for this manifest, without the network.
fn packages(manifest: &Path) -> Vec<Value> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["metadata", "--offline", "--format-version=1", "--no-deps"]);
    let ended = cargo.arg("--manifest-path").arg(manifest).output().unwrap();
    assert!(
        ended.status.success(),
        "{}",
        String::from_utf8_lossy(&ended.stderr)
    );
    let metadata: Value = serde_json::from_slice(&ended.stdout).unwrap();
    metadata["packages"].as_array().unwrap().clone()
}

/// The features and programs of a package.
fn offers(folder: &str, name: &str) -> (Vec<String>, Vec<Value>) {
    let all = packages(&root().join(folder).join("Cargo.toml"));
    let package = all.iter().find(|package| package["name"] == name).unwrap();
    let targets = package["targets"].as_array().unwrap().iter();
    let programs = targets.filter(|target| target["kind"][0] == "bin");
    (
        package["features"].as_object().unwrap().keys().cloned().collect(),
        programs.map(|target| target["name"].clone()).collect(),
    )
}

#[test]
fn an_old_folder_has_the_features_and_programs_of_the_new_one() {
    for (name, old, new) in MOVED {
        assert_eq!(offers(old, name), offers(new, name), "{old}");
    }
}

/// `cargo install` takes the profile from the folder that it is given.
#[test]
fn the_old_folder_of_the_programs_has_the_release_profile() {
    let profile = |folder: &str| {
        let text = fs::read_to_string(root().join(folder).join("Cargo.toml")).unwrap();
        text.parse::<toml::Table>().unwrap()["profile"]["release"].clone()
    };
    let mut ours = profile(".");
    // The programs do not depend on the benches or the examples, and Cargo warns of a package that it does not build.
    for package in ["fleet-benches", "fleet-examples"] {
        ours["package"].as_table_mut().unwrap().remove(package);
    }
    assert_eq!(profile("examples/deploy"), ours);
}

/// With plain links Cargo refuses this: it finds a package under two paths.
#[test]
fn one_program_can_depend_on_all_old_folders() {
    let user = folder("old-folders");
    let mut manifest = String::from(
        "[workspace]\n[package]\nname = 'user'\nedition = '2024'\n[lib]\npath = 'lib.rs'\n[dependencies]\n",
    );
    let stayed = [
        ("fleet-examples", "examples", ""),
        ("fleet-zenoh", "fleet-zenoh", ""),
    ];
    for (name, old, _) in MOVED.iter().chain(&stayed) {
        manifest += &format!(
            "{name} = {{ path = {:?}, version = '0.1.0' }}\n",
            root().join(old)
        );
    }
    // Without the network, Cargo knows only the crates that this workspace has needed. Zenoh's own links are none of them.
    manifest += "[patch.crates-io]\n";
    for link in ["link-tcp", "link-tls"] {
        let fix = root().join("fleet-zenoh").join(link);
        manifest += &format!("zenoh-{link} = {{ path = {fix:?} }}\n");
    }
    fs::write(user.join("Cargo.toml"), manifest).unwrap();
    fs::write(user.join("lib.rs"), "").unwrap();
    fs::copy(root().join("Cargo.lock"), user.join("Cargo.lock")).unwrap();

    let mut cargo = Command::new(env!("CARGO"));
    let ended = cargo
        .args(["tree", "--offline", "--depth=2"])
        .current_dir(&user)
        .output()
        .unwrap();
    assert!(
        ended.status.success(),
        "{}",
        String::from_utf8_lossy(&ended.stderr)
    );
    let tree = String::from_utf8(ended.stdout).unwrap();
    for (name, _, new) in MOVED {
        let real = format!("{name} v0.1.0 ({})", root().join(new).display());
        assert!(tree.contains(&real), "no {real} in\n{tree}");
    }
}

#[test]
fn files_are_found_under_their_old_paths() {
    for file in [
        "python/fleet.py",
        "etcd/Cargo.toml",
        "deploy/configs/fleet/robot.toml",
        "deploy/packaging/build",
    ] {
        assert!(root().join("examples").join(file).is_file(), "{file}");
    }
}
