//! The journal of an orchestrator with two ended tasks. `record.py` has recorded it.
//!
//! When the orchestrator stopped, `old` had ended about 33 s ago, and `young` about 3 s ago. It keeps their content for 60 s.

use std::time::Duration;

use fleet_core::journal::{FileStorage, Journal};
use fleet_core::{Euclidean, Node, Phase, Time};
use fleet_site::names;

use super::{recorded, settings};
use crate::processes::{copy, folder};

const AGES: &str = "89a0a581/ages";

#[test]
fn ended_tasks_go_on_ageing_from_where_they_were() {
    let data = folder("recorded-ages");
    copy(&recorded(AGES), &data);
    let storage = FileStorage::open(data.join("orchestrator-1.journal")).unwrap();
    let (_, kept) = Journal::open(storage).unwrap();
    let config = settings(&format!("{AGES}/settings.toml")).config.clone();
    let id = config.witnesses[0];
    let node = Node::coordinator(config, id, kept.boot).unwrap();
    let mut node = node.with_memory(kept.entries).unwrap();

    let tasks = ["old", "young"].map(|name| names::task_id(name).unwrap());
    let mut now = Time::ZERO;
    for (seconds, has_content) in [(15, [true, true]), (45, [false, true]), (75, [false, false])] {
        while now < Time::from_secs(seconds) {
            node.handle_timeout(now, &mut Euclidean);
            while node.poll_output().is_some() {}
            now = now + Duration::from_millis(100);
        }
        let found = tasks.map(|task| node.record(task).is_some());
        assert_eq!(found, has_content, "after {seconds} s");
        for task in tasks {
            assert_eq!(node.state(task).unwrap().phase, Phase::Cancelled);
        }
    }
}
