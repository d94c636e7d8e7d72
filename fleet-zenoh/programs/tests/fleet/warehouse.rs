//! What a warehouse system reads of the site, and what its role allows.

use std::fs;

use fleet_site::protocol::Verb;
use serde_json::{Value, json};

use crate::http::{Client, token};
use crate::processes::{Fleet, err, folder, out, until, until_ok};
use crate::traffic::TRAFFIC;
use crate::traffic::hall::rooms;

#[test]
fn places_resources_and_closures_are_json() {
    let bay = "resources = [{ name = 'bay', kind = 'zone', regions = [[3, 3, 4, 4]] }]";
    let settings = format!("map = {:?}\n{bay}\n{TRAFFIC}", rooms(&folder("warehouse-map")));
    let mut fleet = Fleet::with("warehouse-site", 0, &settings);
    let client = Client::of(&mut fleet, &[]);
    let order = |verb: &str, order: Value| {
        let (status, answer) = client.answer("POST", &format!("orders/{verb}"), &order);
        assert_eq!(status, 200, "{answer}");
    };
    assert_eq!(client.get("closures"), json!({ "closures": [] }));
    order("place", json!({ "name": "added", "x": 1.5, "y": 1.5 }));
    order("floor", json!({ "close": "spill", "region": [8, 3, 9, 4] }));

    let places = client.get("places")["places"].take();
    let place = |name, x, y| json!({ "name": name, "x": x, "y": y, "level": null });
    assert_eq!(
        places.as_array().unwrap()[..2],
        [place("added", 1.5, 1.5), place("dock", 3.5, 3.5)]
    );
    assert_eq!(places.as_array().unwrap().len(), 10);
    let spill = json!({ "name": "spill", "region": [8.0, 3.0, 9.0, 4.0] });
    assert_eq!(client.get("closures"), json!({ "closures": [spill] }));
    let bay = client.get("resources")["resources"][0].take();
    assert_eq!(
        (&bay["name"], &bay["areas"]),
        (&json!("bay"), &json!([[3.0, 3.0, 4.0, 4.0]]))
    );
}

#[test]
fn tasks_are_listed_by_robot_and_by_time() {
    let mut fleet = Fleet::new("warehouse-tasks", 2);
    let client = Client::of(&mut fleet, &[]);
    assert_eq!(client.get("places"), json!({ "places": [] }), "it has no map");
    assert_eq!(
        client.get("closures"),
        json!({ "closures": [] }),
        "nor traffic control"
    );
    for (id, robot) in [("a", "robot-1"), ("b", "robot-2"), ("c", "robot-1")] {
        let task = json!({ "stops": [{ "x": 3, "y": 0 }], "robot": robot });
        client.answer("PUT", &format!("tasks/{id}"), &task);
    }
    let ids = |query: &str| {
        let page = client.get(&format!("tasks?{query}"));
        let tasks = page["tasks"].as_array().unwrap().iter();
        String::from_iter(tasks.map(|task| task["id"].as_str().unwrap()))
    };
    until("all are done", || (ids("phase=done") == "abc").then_some(()));
    let at = client.get("tasks/b")["submitted"].take();
    for (query, expected) in [
        ("robot=robot-1".to_owned(), "ac"),
        ("robot=robot-1&limit=1&after=a".to_owned(), "c"),
        ("robot=robot-3".to_owned(), ""),
        (format!("since={at}"), "bc"),
        (format!("until={at}"), "a"),
        (format!("since={at}&robot=robot-1"), "c"),
        (
            "since=2020-01-01T06:00:00%2B01:00&until=2099-01-01T00:00:00Z".to_owned(),
            "abc",
        ),
    ] {
        assert_eq!(ids(&query), expected, "{query}");
    }
    let (status, answer) = client.answer("GET", "tasks?since=lunch", &Value::Null);
    assert_eq!(
        (status, &answer["error"]["field"]),
        (409, &json!("since")),
        "{answer}"
    );
}

#[test]
fn a_submitter_gives_orders_only_about_tasks() {
    let mut fleet = Fleet::secured("warehouse-role", 0);
    let anna = Client::of(&mut fleet, &[]);
    let (authority, certs) = (fleet.folder.join("authority"), fleet.certs("wms"));
    for command in [&["issue", "submitter", "wms", "--into", &certs][..], &["publish"]] {
        fleet.json(&[&["certs", "--authority", authority.to_str().unwrap()], command].concat());
    }
    let wms = anna.with(token(&fleet, "wms", "1"));
    let later = json!({ "stops": [{ "x": 1, "y": 0 }], "release": "2099-01-01T06:00:00Z" });
    assert!([200, 201].contains(&wms.answer("PUT", "tasks/a", &later).0));
    assert_eq!(
        wms.answer("PATCH", "tasks/a", &json!({ "priority": "high" })).0,
        200
    );
    assert_eq!(wms.get("tasks/a")["priority"], "high");
    assert_eq!(
        wms.answer("POST", "tasks/a/cancel", &json!({})).1["cancelled"],
        json!(["a"])
    );
    let is_other =
        |verb: &Verb| verb.is_order() && ![Verb::Submit, Verb::Change, Verb::Cancel].contains(verb);
    for verb in Verb::all().filter(is_other).map(Verb::name) {
        let (status, answer) = wms.answer("POST", &format!("orders/{verb}"), &Value::Null);
        assert_eq!(status, 403, "{verb}: {answer}");
    }
    until_ok("the audit names its role", || {
        let audit = fs::read_to_string(fleet.folder.join("data/orchestrator-1.audit.jsonl")).unwrap();
        let has = |what: &str| audit.contains(&format!(r#""what":"{what}","who":"submitter.wms""#));
        (has("submit") && has("halt")).then_some(()).ok_or(audit)
    });

    // Zenoh admits a new certificate after a restart.
    fleet.orchestrator = None;
    fleet.start_orchestrator();
    let task = json!({ "id": "b", "stops": [{ "x": 1, "y": 0 }] }).to_string();
    let submitted = fleet.ctl_with(&["submit", "--certs", &certs], &task);
    assert!(submitted.status.success(), "{}", err(&submitted));
    let paused = fleet.ctl(&["pause", "b", "--certs", &certs]);
    assert!(
        err(&paused).contains("wms is a submitter, who may not pause"),
        "{}",
        err(&paused)
    );
    assert_eq!(
        fleet.json(&["explain", "b", "--certs", &certs])["paused"],
        false,
        "{}",
        out(&paused)
    );
}
