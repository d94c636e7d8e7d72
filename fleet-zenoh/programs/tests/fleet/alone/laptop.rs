//! People see and halt a fleet from a laptop that comes and goes.

use fleet_deploy::answers;
use serde_json::{Value, json};

use super::Site;
use crate::page::{HOST, post, post_to};
use crate::processes::{err, fed, free_port, out, until_ok};

const TASK: &str = r#"{"id": "t", "stops": [{"x": 2, "y": 2}]}"#;

#[test]
fn a_laptop_lists_halts_and_resumes_and_the_halt_outlasts_it() {
    for is_secured in [false, true] {
        let site = Site::new(&format!("alone-laptop-{is_secured}"), 4, is_secured, "");
        let _robots = Vec::from_iter((1..=4).map(|k| site.start_robot(k)));
        let laptop = site.start_laptop(&[]);
        site.until_status("it sees all robots", |status| answers::alive(status) == 4);
        site.ctl(&["halt", "--all", "--why", "a spill"], "");
        (1..=4).for_each(|k| site.until_says(&format!("r{k}"), "stops, as people ordered"));
        site.ctl(&["submit"], TASK);
        drop(laptop);

        std::fs::remove_file(site.folder.join("data/laptop.journal")).unwrap();
        let _laptop = site.start_laptop(&[]);
        site.until_status("it sees the task again", |status| status["tasks"]["open"] == 1);
        until_ok("it shows the halt", || {
            let shown = out(&site.ctl(&["status"], ""));
            if shown.contains("a spill") {
                Ok(())
            } else {
                Err(shown)
            }
        });
        let shown = out(&site.ctl(&["status"], ""));
        assert!(
            shown.contains("observes") && shown.contains("witnesses: r1, r2, r3"),
            "{shown}"
        );
        site.ctl(&["resume", "--all"], "");
        site.until_status("the task is done", |status| status["tasks"]["done"] == 1);
        assert_eq!(site.json(&["list"])[0]["id"], "t");
    }
}

#[test]
fn the_page_and_http_of_a_laptop_show_the_fleet_and_take_orders() {
    let site = Site::new("alone-page", 3, false, "");
    let _robots = Vec::from_iter((1..=3).map(|k| site.start_robot(k)));
    let address = format!("127.0.0.1:{}", free_port());
    let _laptop = site.start_laptop(&["--http", &address, "--http-url", "https://fleet.example/"]);
    site.until_says("laptop", "live page");
    site.until_status("it sees all robots", |status| answers::alive(status) == 3);
    let api = |path: &str, body: Value| {
        until_ok(path, || {
            match post_to(&address, &format!("/v1/{path}"), HOST, &body) {
                (200..300, answer) => Ok(answer),
                (_, answer) => Err(answer),
            }
        })
    };
    api(
        "orders/submit",
        json!({ "tasks": [serde_json::from_str::<Value>(TASK).unwrap()] }),
    );
    until_ok("the page shows the task as done", || {
        let (_, task) = post(&address, "view", HOST, &json!({ "task": "t" }));
        if task["phase"] == "done" {
            Ok(())
        } else {
            Err(task)
        }
    });
    let (_, view) = post(&address, "view", HOST, &json!("fleet"));
    assert_eq!(view["robots"].as_array().map(Vec::len), Some(3), "{view}");
    api("orders/halt", json!({ "all": true }));
    site.until_says("r3", "stops, as people ordered");
    for (order, input, words) in [
        (&["estimate", "-"][..], TASK, "with a vote"),
        (&["retire", "r3"], "", "r3 still reports"),
    ] {
        until_ok("the order is refused for good", || {
            let output = fed(site.command("fleetctl", "anna").args(order), input);
            let is_refused = output.status.code() == Some(1) && err(&output).contains(words);
            is_refused.then_some(()).ok_or_else(|| err(&output))
        });
    }
}

#[test]
fn an_orchestrator_that_is_no_observer_is_told_what_to_do() {
    let site = Site::new("alone-mistake", 3, false, "");
    let output = site
        .command("orchestrator", "laptop")
        .args(["--id", "laptop"])
        .output()
        .unwrap();
    assert!(
        !output.status.success() && err(&output).contains("give --observer"),
        "{}",
        err(&output)
    );
}
