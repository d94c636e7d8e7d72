//! The examples without a server, each copy as a process of its own.

use std::process::Command;

use super::Site;
use crate::processes::{Process, outside_of_fleets};

#[allow(unreachable_pub, dead_code)]
#[path = "../../../../examples/alone.rs"]
mod plain;
#[allow(unreachable_pub, dead_code)]
#[path = "../../../../examples/alone_with_tokio.rs"]
mod with_tokio;

const EXAMPLE: &str = include_str!("../../../../examples/alone.rs");
const ASYNC_EXAMPLE: &str = include_str!("../../../../examples/inspector/main.rs");

/// Cargo builds no example of another package for a test. So this program has the examples, and starts itself.
#[test]
#[ignore = "other tests start it, as a process of its own"]
fn an_example() {
    let arguments = Vec::from_iter(std::env::var("EXAMPLE").unwrap().lines().map(str::to_owned));
    match &arguments[..] {
        [file] => with_tokio::run(file).unwrap(),
        all => plain::run(all).unwrap(),
    }
}

fn start(site: &Site, k: usize, arguments: &[String]) -> Process {
    let mut command = outside_of_fleets(Command::new(std::env::current_exe().unwrap()));
    command.args([
        "--exact",
        "alone::examples::an_example",
        "--ignored",
        "--nocapture",
    ]);
    site.start(&format!("r{k}"), command.env("EXAMPLE", arguments.join("\n")))
}

#[test]
fn five_copies_of_the_example_each_find_a_task_and_get_its_result() {
    let site = Site::new("alone-example", 5, false, "");
    let arguments = |k: usize| [&[k.to_string()], &site.addresses[1..]].concat();
    let mut copies = Vec::from_iter((1..=4).map(|k| start(&site, k, &arguments(k))));
    site.until_says("r1", "its data folder is empty");
    copies.push(start(&site, 5, &[arguments(5), vec!["--found".into()]].concat()));
    for k in 1..=5 {
        site.until_says(
            &format!("r{k}"),
            &format!("r{k}: Done: Some(\"all is clean at Point(({k}"),
        );
    }
    copies.iter().for_each(|copy| copy.signal("TERM"));
    for (k, copy) in (1..).zip(copies) {
        copy.end();
        let said = site.said(&format!("r{k}"));
        assert!(said.contains("drains") && !said.contains("watchdog"), "{said}");
    }
}

#[test]
fn the_example_with_tokio_awaits_tasks_and_hears_the_others() {
    let site = Site::new("alone-tokio", 3, false, "");
    let copy = |k| {
        start(
            &site,
            k,
            &[site.file(&format!("r{k}"), "toml").display().to_string()],
        )
    };
    let _copies = Vec::from_iter((1..=3).map(copy));
    for name in ["r1", "r2", "r3"] {
        site.until_says(name, "robots: ");
        assert_eq!(site.said(name).matches("inspection: Done").count(), 3);
    }
    // The last one to greet finds the others running.
    crate::processes::until("a greeting arrives", || {
        ["r1", "r2", "r3"]
            .into_iter()
            .find(|name| site.said(name).contains("\"hello\""))
    });
}

#[test]
fn the_manual_and_the_crate_show_the_whole_examples_which_are_short() {
    assert!(EXAMPLE.lines().count() <= 60 && ASYNC_EXAMPLE.lines().count() <= 70);
    for (page, example) in [
        ("../../docs/src/tutorial-rust.md", ASYNC_EXAMPLE),
        ("../README.md", EXAMPLE),
        ("../README.md", ASYNC_EXAMPLE),
    ] {
        let text = std::fs::read_to_string(std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(page));
        assert!(text.unwrap().contains(example), "copy the example into {page}");
    }
}
