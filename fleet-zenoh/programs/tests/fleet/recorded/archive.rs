//! A file of the history's archive, cut down to the events of one task. `record.py` has recorded it.

use std::fs;

use super::{answered, recorded};
use crate::http::Client;
use crate::processes::{Fleet, copy, folder};

const ARCHIVE: &str = "0bc8b400/archive";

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
