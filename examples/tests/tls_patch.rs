//! The manual's patch for Zenoh's TLS links holds, or Cargo fails.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use crate::program::folder;

/// Resolves a program with the patch of `page`, beside a checkout whose patch has this `version`.
fn resolve(page: &str, version: &str) -> Output {
    let page = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(page)).unwrap();
    let patch = page
        .lines()
        .find(|line| line.starts_with("zenoh-link-tls = { path = "))
        .unwrap();
    let root = folder("tls-patch");
    let package = |path: &str, manifest: String| {
        let manifest =
            format!("[workspace]\n[lib]\npath = 'lib.rs'\n[package]\nedition = '2024'\n{manifest}\n");
        fs::create_dir_all(root.join(path)).unwrap();
        fs::write(root.join(path).join("Cargo.toml"), manifest).unwrap();
        fs::write(root.join(path).join("lib.rs"), "").unwrap();
    };
    package(
        "fleet-core/fleet-zenoh/link-tls",
        format!("name = 'zenoh-link-tls'\nversion = '{version}'"),
    );
    package(
        "user",
        format!("name = 'user'\n[dependencies]\nzenoh-link-tls = '=1.10.2'\n[patch.crates-io]\n{patch}"),
    );
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--offline"]).current_dir(root.join("user"));
    cargo.output().unwrap()
}

#[test]
fn cargo_fails_where_it_would_take_the_faulty_crate() {
    let page = "docs/src/embedding.md";
    let tree = String::from_utf8(resolve(page, "1.10.2").stdout).unwrap();
    assert!(tree.contains("zenoh-link-tls v1.10.2 ("), "{page}: {tree}");
    let moved = resolve(page, "1.10.3");
    let error = String::from_utf8_lossy(&moved.stderr);
    let is_refused = !moved.status.success() && error.contains("1.10.3") && error.contains("patch");
    assert!(is_refused, "{page}: {error}");
}
