//! What a site remembers of tasks: it refuses an id that another task has had.

use serde_json::{Value, json};

use crate::http::Client;
use crate::processes::{Fleet, err, out, until};

#[test]
fn another_task_under_a_used_id_is_refused_also_when_the_content_is_gone() {
    let mut fleet = Fleet::with("used-id", 1, "timing.keep = 1.0\n");
    let task = |x: u32| json!({ "id": "order-7", "stops": [{ "x": x, "y": 1 }] }).to_string();
    assert!(fleet.ctl_with(&["submit"], &task(1)).status.success());
    until("only its end is kept", || {
        (fleet.json(&["list"]) == json!([])).then_some(())
    });
    for _ in 0..2 {
        let other = fleet.ctl_with(&["submit"], &task(2));
        let said = out(&other) + &err(&other);
        assert!(
            !other.status.success() && said.contains("take another id"),
            "{said}"
        );
        let same = fleet.ctl_with(&["submit"], &task(1));
        assert!(same.status.success(), "{}", err(&same));
        fleet.orchestrator = None;
        fleet.start_orchestrator();
    }
}

#[test]
fn over_http_that_is_a_conflict_and_the_first_task_is_still_taken() {
    let mut fleet = Fleet::with("used-id-http", 1, "timing.keep = 1.0\n");
    let client = Client::of(&mut fleet, &[]);
    let put = |x: u32| client.answer("PUT", "tasks/PO-1", &json!({ "stops": [{ "x": x, "y": 1 }] }));
    assert!([200, 201].contains(&put(1).0));
    until("its details are gone", || {
        (client.answer("GET", "tasks/PO-1", &Value::Null).0 == 404).then_some(())
    });
    let (status, answer) = put(2);
    assert_eq!(
        (status, &answer["error"]["field"]),
        (409, &json!("id")),
        "{answer}"
    );
    assert_eq!(put(1), (200, json!({ "id": "PO-1" })));
}

#[test]
fn a_task_that_the_history_shows_as_done_is_refused_when_the_witnesses_have_forgotten_it() {
    let fleet = Fleet::with(
        "used-id-forgotten",
        1,
        "timing = { lease = 2.0, keep = 1.0, remember = 5.0 }\n",
    );
    let task = json!({ "id": "order-7", "stops": [{ "x": 1, "y": 1 }] }).to_string();
    fleet.submit(&task);
    // Until then, the same task counts as submitted already.
    until("it is refused", || {
        let again = fleet.ctl_with(&["submit"], &task);
        let said = out(&again) + &err(&again);
        (!again.status.success() && said.contains("the history shows that this task was done")).then_some(())
    });
    assert_eq!(
        std::fs::read_to_string(fleet.log(1))
            .unwrap()
            .matches("\"begin\"")
            .count(),
        1
    );
}
