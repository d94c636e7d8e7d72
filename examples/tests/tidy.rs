//! The repository holds itself to its own rules: file length, links, what the core may not touch.

use std::fs;
use std::path::{Path, PathBuf};

const MAX_LINES: usize = 700;

/// Words that the core may not have, and why.
const NOT_IN_CORE: &[(&str, &str)] = &[
    ("HashMap", "its order changes from run to run"),
    ("HashSet", "its order changes from run to run"),
    ("Instant::now", "the core has no clock"),
    ("SystemTime::now", "the core has no clock"),
    ("thread_rng", "the core has no hidden randomness"),
    ("rand::rng(", "the core has no hidden randomness"),
];

/// Macros of work that is not finished; spelt so that this file has none of them.
const UNFINISHED: &[&str] = &["todo", "unimplemented", "dbg"];

/// The version of Zenoh whose own links have the faults that fleet-zenoh/link-tcp and fleet-zenoh/link-tls describe.
const ZENOH: &str = "1.10.2";

/// Folders at the root of somebody's own machine.
const MACHINES: &[&str] = &["work", "home", "root", "Users", "tmp"];

#[test]
fn no_file_swallows_the_rest() {
    let long = rust_files().into_iter().filter_map(|path| {
        let lines = read(&path).lines().count();
        (lines > MAX_LINES).then(|| format!("{}: {lines} lines, more than {MAX_LINES}", path.display()))
    });
    expect_none(long.collect());
}

#[test]
fn nothing_is_left_unfinished() {
    let mut findings = Vec::new();
    for path in rust_files() {
        for word in UNFINISHED {
            findings.extend(find(&path, &code(&path), &format!("{word}!("), "finish it"));
        }
    }
    expect_none(findings);
}

#[test]
fn the_core_has_no_clock_and_no_hidden_order() {
    let mut findings = Vec::new();
    for path in core_files() {
        for (word, why) in NOT_IN_CORE {
            findings.extend(find(&path, &code(&path), word, why));
        }
    }
    expect_none(findings);
}

/// Methods of `Node` that need no recording: only robots use them, they call a method that records, or they are no input.
const NOT_RECORDED: &str = "moved next_move charged report take_tasks set_pricing allow_top_ups newcomer state_body restrict change_settings turn with_scheme with_allocator expect_movement_control set_slow_disk needs_job";

#[test]
fn every_input_of_a_coordinator_is_recorded() {
    let mut findings = Vec::new();
    for path in core_files() {
        let mut code = code(&path).replace("pub const fn", "pub fn");
        // These are inputs too, because `Turn` offers them to applications.
        if path.ends_with("single_commands.rs") {
            code = code.replace("pub(crate) fn", "pub fn");
        }
        let blocks = code
            .split("\nimpl Node {")
            .skip(1)
            .filter_map(|rest| rest.split("\n}").next());
        let methods = blocks.flat_map(|block| block.split("pub fn ").skip(1));
        for method in methods.filter_map(|rest| rest.split("\n    }").next()) {
            let name = words(method).next().unwrap();
            let records = method.contains("self.note") || method.contains("self.recorder");
            if method.contains("mut self") && !records && !words(NOT_RECORDED).any(|known| known == name) {
                findings.push(format!(
                    "{}: `{name}` must call `self.note`, or be in NOT_RECORDED",
                    path.display()
                ));
            }
        }
    }
    expect_none(findings);
}

#[test]
fn nothing_names_a_machine() {
    let mut findings = Vec::new();
    for path in files(
        &root(),
        &[
            "rs", "toml", "md", "sh", "yml", "run", "json", "html", "css", "js",
        ],
    ) {
        let text = read(&path);
        for (folder, before) in MACHINES
            .iter()
            .flat_map(|folder| "\" ('=`".chars().map(move |c| (folder, c)))
        {
            findings.extend(find(
                &path,
                &text,
                &format!("{before}/{folder}/"),
                "a path of one machine",
            ));
        }
    }
    expect_none(findings);
}

#[test]
fn every_link_between_pages_leads_somewhere() {
    let mut findings = Vec::new();
    for path in files(&root(), &["md"]) {
        for (file, heading) in links(&read(&path)) {
            let page = match file.as_str() {
                "" => path.clone(),
                file => path.with_file_name(file),
            };
            if !leads_somewhere(&page, &heading) {
                findings.push(format!(
                    "{}: leads to `{file}#{heading}`, which is not there",
                    path.display()
                ));
            }
        }
    }
    expect_none(findings);
}

#[test]
fn the_link_crates_are_still_needed() {
    let lock = read(&root().join("Cargo.lock"));
    let locked = |name: &str| {
        let packages = lock.split("[[package]]\n");
        let mut named = packages.filter(|package| package.starts_with(&format!("name = \"{name}\"\n")));
        let package = named.next().unwrap_or_else(|| panic!("Cargo.lock has no {name}"));
        assert_eq!(named.next(), None, "Cargo.lock has {name} twice");
        let version = package.lines().find_map(|line| line.strip_prefix("version = "));
        (
            version.unwrap().trim_matches('"').to_owned(),
            package.contains("source = "),
        )
    };
    assert_eq!(
        locked("zenoh").0,
        ZENOH,
        "Zenoh has moved. See whether it still has the faults that fleet-zenoh/link-tcp and fleet-zenoh/link-tls describe. \
         If not, remove these crates and their [patch.crates-io]. If so, give them the new version, compare their \
         interfaces with Zenoh's, run their tests, and change this number"
    );
    for name in ["zenoh-link-tcp", "zenoh-link-tls"] {
        assert_eq!(
            locked(name),
            (ZENOH.to_owned(), false),
            "Zenoh's own crate {name} is used, not ours"
        );
    }
}

#[test]
fn the_readers_of_code_and_links_read_all_forms() {
    assert_eq!(strip_comment("let x = 1; // crate::sim"), "let x = 1; ");
    assert_eq!(strip_comment("at(\"tcp://host\")"), "at(\"tcp://host\")");
    assert_eq!(
        links("[a](b.md#c) [d](#e) [f](https://g) [h](../i.md)\n[j]: k.md#l\n"),
        [("b.md", "c"), ("", "e"), ("../i.md", ""), ("k.md", "l")].map(|(a, b)| (a.to_owned(), b.to_owned()))
    );
    let page = "# One `two`: three_3\n```sh\n# no heading\n```\n## A/B\n## A/B\n## A/B";
    assert_eq!(headings(page), ["one-two-three_3", "ab", "ab-1", "ab-2"]);
}

/// Fails with all findings at once.
fn expect_none(findings: Vec<String>) {
    assert!(findings.is_empty(), "\n{}", findings.join("\n"));
}

/// The lines of `text` that have `word`.
fn find(path: &Path, text: &str, word: &str, why: &str) -> Vec<String> {
    let lines = text.lines().zip(1..).filter(|(line, _)| line.contains(word));
    lines
        .map(|(_, number)| format!("{}:{number}: `{word}`: {why}", path.display()))
        .collect()
}

#[test]
fn the_programs_of_a_site_use_the_simulator_only_to_install_two_of_them() {
    let programs = root().join("fleet-zenoh/programs");
    let installed = ["simulate", "solve"].map(|name| programs.join(format!("src/bin/{name}.rs")));
    let mut others = files(&programs, &["rs"]);
    others.retain(|path| !installed.contains(path));
    assert!(!others.is_empty());
    let why = "move what the programs need to a crate below fleet-core";
    let uses = |path: &PathBuf| find(path, &code(path), "fleet_simulator", why);
    expect_none(others.iter().flat_map(uses).collect());
}

#[test]
fn the_fuzz_targets_can_compile_the_problems_alone() {
    let files = files(&root().join("fleet-core/simulator/src/instances"), &["rs"]);
    assert!(!files.is_empty());
    let found = files.iter().flat_map(|path| {
        let others = code(path).replace("crate::instances", "");
        find(
            path,
            &others,
            "crate::",
            "fuzz/src/lib.rs has no other module of this crate",
        )
    });
    expect_none(found.collect());
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().to_owned()
}

fn rust_files() -> Vec<PathBuf> {
    files(&root(), &["rs"])
}

fn core_files() -> Vec<PathBuf> {
    files(&root().join("fleet-core/src"), &["rs"])
}

/// The files of these kinds below `folder`, sorted, without what is built or fuzzed.
fn files(folder: &Path, kinds: &[&str]) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_str().unwrap();
        let kind = name.rsplit('.').next().unwrap();
        if path.is_dir() {
            if !path.is_symlink() && !["target", ".git", "corpus", "artifacts", "book"].contains(&name) {
                found.extend(files(&path, kinds));
            }
        } else if kinds.contains(&kind) {
            found.push(path);
        }
    }
    found.sort();
    found
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The code of a file: without comments, and without the tests at its end.
fn code(path: &Path) -> String {
    let text = read(path);
    let code = text.split("#[cfg(test)]\nmod ").next().unwrap_or_default();
    code.lines().map(strip_comment).collect::<Vec<_>>().join("\n")
}

/// The line up to its `//`; one after a `:` is part of an address.
fn strip_comment(line: &str) -> &str {
    let comment = line
        .match_indices("//")
        .find(|(at, _)| !line[..*at].ends_with(':'));
    comment.map_or(line, |(at, _)| &line[..at])
}

/// The files that a page links to, and the headings in them; both may be empty. No addresses.
fn links(page: &str) -> Vec<(String, String)> {
    let inline = page.split("](").skip(1).filter_map(|rest| rest.split(')').next());
    let named = page
        .lines()
        .filter_map(|line| Some(line.strip_prefix('[')?.split_once("]: ")?.1));
    let targets = inline.chain(named).filter(|target| !target.contains(':'));
    let split = targets.map(|target| target.split_once('#').unwrap_or((target, "")));
    split
        .map(|(file, heading)| (file.to_owned(), heading.to_owned()))
        .collect()
}

/// Whether `page` exists and has `heading`. An empty heading stands for the top of the page.
fn leads_somewhere(page: &Path, heading: &str) -> bool {
    page.exists() && (heading.is_empty() || headings(&read(page)).iter().any(|it| it == heading))
}

/// The names under which browsers find the headings of a page.
fn headings(page: &str) -> Vec<String> {
    let (mut names, mut taken) = (Vec::new(), Vec::new());
    // Between fences is code, where `#` begins a comment.
    let text = page.split("```").step_by(2).flat_map(str::lines);
    for title in text.filter(|line| line.starts_with('#')) {
        let title = title.trim_start_matches('#').trim().to_lowercase();
        let kept = title
            .chars()
            .filter(|c| c.is_alphanumeric() || " -_".contains(*c));
        let name: String = kept.map(|c| if c == ' ' { '-' } else { c }).collect();
        let before = taken.iter().filter(|other| **other == name).count();
        names.push(match before {
            0 => name.clone(),
            _ => format!("{name}-{before}"),
        });
        taken.push(name);
    }
    names
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c| !is_word(c)).filter(|word| !word.is_empty())
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}
