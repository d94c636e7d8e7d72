//! Files of the history's archive in both formats, each cut down to the events of one task. `record.py` has recorded them.

use std::fs;

use serde_json::json;

use super::{answered, recorded};
use crate::http::Client;
use crate::processes::{Fleet, copy, folder, until_ok};

const ARCHIVE: &str = "0bc8b400/archive";
/// This one is in format 2, with an index. It also has the journal, which still knows the task.
const SEGMENT: &str = "89a0a581/archive";

#[test]
fn the_history_has_the_events_that_were_archived() {
    let data = folder("recorded-archive-data");
    copy(&recorded(ARCHIVE).join("data"), &data);
    // A file is deleted 30 days after the second time in its name, so that becomes one in the year 2255.
    let mut files = fs::read_dir(data.join("orchestrator-1.archive")).unwrap();
    let path = files.next().unwrap().unwrap().path();
    let mut parts = Vec::from_iter(path.file_name().unwrap().to_str().unwrap().split('-'));
    parts[1] = "9000000000";
    fs::rename(&path, path.with_file_name(parts.join("-"))).unwrap();

    let mut fleet = Fleet::resumed("recorded-archive", 0, &data, "");
    let question = "history?task=archived";
    let now = Client::of(&mut fleet, &[]).get(question);
    assert_eq!(now["events"][3]["what"], "cancelled", "{now}");
    assert_eq!(now["events"], answered(ARCHIVE, question)["events"]);
}

#[test]
fn a_cursor_leads_into_an_archived_segment_and_its_index_is_read() {
    let mut fleet = Fleet::resumed("recorded-segment", 0, &recorded(SEGMENT).join("data"), "");
    let client = Client::of(&mut fleet, &[]);
    let task = json!({"id": "new", "stops": [{"x": 1, "y": 1}]});
    client.answer("POST", "orders/submit", &json!({"tasks": [task]}));

    let first = answered(SEGMENT, "events?what=submitted&what=cancelled&limit=1");
    let cursor = first["cursor"].as_str().unwrap();
    let later = until_ok("the new task follows the cursor", || {
        let page = client.get(&format!("events?what=submitted&what=cancelled&after={cursor}"));
        let events = page["events"].as_array().unwrap().clone();
        let has_it = events.iter().any(|event| event["task"] == "new");
        has_it.then_some(events).ok_or(page)
    });
    let then = answered(SEGMENT, "history?task=archived")["events"].take();
    assert_eq!(later[0], then[3]);
    // Only the index keeps the orchestrator from deriving this event from its journal again.
    assert!(
        later.iter().all(|event| event["id"] != then[1]["id"]),
        "{later:?}"
    );

    // If the calendar is before the recording, the task's end may come once more.
    let now = client.get("history?task=archived");
    for event in then.as_array().unwrap() {
        assert!(now["events"].as_array().unwrap().contains(event), "{now}");
    }
}
