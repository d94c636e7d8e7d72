//! The recorded views of the live page, in their types.

use fleet_core::{Euclidean, TaskId};
use fleet_live::{Answer, Query};
use serde_json::{Value, json};

fn recorded() -> Vec<(Query, Value)> {
    let texts = ["orders", "documents"].map(|name| std::fs::read_to_string(super::path(name)).unwrap());
    let lines: Vec<&str> = texts.iter().flat_map(|text| text.lines()).collect();
    let view = |pair: &[&str]| {
        let query = pair[0].strip_prefix("post /api/view ")?.split(" ... ").next()?;
        let mut view: Value = serde_json::from_str(pair[1].strip_prefix("= ")?).ok()?;
        // The route adds this key, whichever program has made the view.
        view.as_object_mut()?.remove("servers");
        Some((serde_json::from_str(query).unwrap(), view))
    };
    lines.windows(2).filter_map(view).collect()
}

#[test]
fn each_view_is_read_and_written_the_same() {
    let views = recorded();
    assert_eq!(views.len(), 7);
    for (query, view) in views {
        assert_eq!(
            Answer::read(&query, &view).unwrap().json().to_string(),
            view.to_string()
        );
    }
}

#[test]
fn the_functions_for_plain_json_change_only_their_own_keys() {
    let with_routes = recorded()
        .into_iter()
        .filter(|(_, view)| view["route"][0].is_array());
    let mut count = 0;
    for (_, mut expected) in with_routes {
        expected["later"] = json!({ "key": 1 });
        let mut view = expected.clone();
        view.as_object_mut().unwrap().remove("route");
        fleet_live::add_route(&mut view, &mut Euclidean);
        assert_eq!(view, expected);
        count += 1;
    }
    assert!(count >= 2, "a task and a robot");

    let mut task = json!({ "robot": "robot-1", "epoch": 2 });
    assert_eq!(fleet_live::robot_to_ask(&task), Some("robot-1"));
    let detour = json!({ "metres": 1.0, "seconds": 2.0 });
    let reason = json!({ "task": TaskId::from_u128(1), "choice": null, "detour": detour });
    fleet_live::add_reason(&mut task, &serde_json::from_value(reason).unwrap());
    assert_eq!(
        task,
        json!({ "robot": "robot-1", "epoch": 2, "choice": null, "detour": detour })
    );
    task["auction"] = json!({ "bidders": 2 });
    assert_eq!(fleet_live::robot_to_ask(&task), None);
}
