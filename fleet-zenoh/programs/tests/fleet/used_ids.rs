//! What a site remembers of tasks: it refuses an id that another task has had.

use serde_json::json;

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
