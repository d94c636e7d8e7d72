use fleet_core::UtcTime;
use fleet_site::protocol::Acknowledge;
use serde_json::json;

use super::*;
use crate::shapes::{Check, Unwell};
use crate::troubles::{Findings, Trouble};
use crate::{Answer, Query};

/// A trouble of subjects, each with the robot that has caused it.
fn trouble(id: &str, subjects: &[(&str, &str)]) -> Trouble {
    let subject = |(name, robot): &(&str, &str)| Subject {
        cause: Some(Cause::Robot((*robot).to_owned())),
        ..Subject::named(name)
    };
    let is_of_tasks = ["needs-person", "unreachable", "overdue"].contains(&id);
    let kind = if is_of_tasks { "task" } else { "robot" };
    Trouble::new(id, Level::Warn, id, kind, subjects.iter().map(subject).collect())
}

fn fleet(troubles: Vec<Trouble>) -> Fleet {
    let may_move = Default::default();
    Fleet {
        findings: Some(Findings { troubles, may_move }),
        ..Fleet::default()
    }
}

fn failing(node: &str, check: &str, level: Level) -> Unwell {
    let (name, message) = (check.to_owned(), "wms.example: refused".to_owned());
    Unwell {
        node: node.to_owned(),
        level: Some(level),
        checks: vec![Check { name, level, message }],
    }
}

/// Each incident as `ID = ALERT TOTAL, ...`.
fn lines(fleet: &Fleet) -> Vec<String> {
    let line = |incident: &Incident| {
        let alerts = incident
            .alerts
            .iter()
            .map(|one| format!("{} {}", one.id, one.total));
        format!("{} = {}", incident.id, Vec::from_iter(alerts).join(", "))
    };
    all(fleet, &Acknowledgements::default())
        .iter()
        .map(line)
        .collect()
}

fn two_dead_robots() -> Fleet {
    let mut fleet = fleet(vec![
        trouble("silent", &[("a", "a"), ("b", "b")]),
        trouble("blocked", &[("c", "d"), ("d", "a"), ("e", "f"), ("f", "e")]),
        trouble("needs-person", &[("box", "a")]),
        trouble("unreachable", &[("next", "c")]),
        trouble("overdue", &[("box", "a"), ("slow", "busy")]),
    ]);
    fleet.health = Some(vec![failing("a", "report", Level::Stale)]);
    fleet
}

#[test]
fn trouble_goes_to_the_robot_at_the_end_of_the_chain_and_a_ring_has_no_end() {
    assert_eq!(
        lines(&two_dead_robots()),
        [
            "robot:a = silent 1, blocked 2, needs-person 1, unreachable 1, overdue 1, check:report:STALE 1",
            "robot:b = silent 1",
            "blocked = blocked 2",
            "overdue = overdue 1",
        ]
    );
}

#[test]
fn many_silent_robots_share_an_incident_unless_they_have_a_load() {
    let names = Vec::from_iter((0..30).map(|k| format!("r{k}")));
    let robots = Vec::from_iter(names.iter().map(|name| (&**name, &**name)));
    let silent = trouble("silent", &robots);
    let few = fleet(vec![
        silent.clone(),
        trouble("stranded", &robots[..1]),
        trouble("unreachable", &[("next", "r7")]),
    ]);
    assert_eq!(
        lines(&few),
        [
            "robot:r0 = silent 1, stranded 1",
            "silent = silent 29, unreachable 1"
        ]
    );
    let all_loaded = lines(&fleet(vec![silent, trouble("stranded", &robots)]));
    assert_eq!(all_loaded[20..], ["silent = silent 10, stranded 10"]);
}

#[test]
fn an_incident_is_acknowledged_by_its_own_id_or_by_those_of_its_alerts() {
    let fleet = two_dead_robots();
    let seen_after = |ids: &[&str]| {
        let mut list = Acknowledgements::default();
        for id in ids {
            let order = Acknowledge::new(id);
            let answer = list.add(&order, "anna", UtcTime::from_secs(7), &causes(&fleet));
            assert_eq!(answer.unwrap().alert, *id);
        }
        let list = Acknowledgements::decode(&list.encode()).unwrap();
        let seen = all(&fleet, &list)
            .into_iter()
            .filter(|one| one.acknowledged.is_some());
        Vec::from_iter(seen.map(|one| one.id))
    };
    assert_eq!(seen_after(&["robot:a"]), ["robot:a"]);
    assert_eq!(seen_after(&["silent"]), ["robot:b"]);
    let each = [
        "silent",
        "blocked",
        "needs-person",
        "unreachable",
        "overdue",
        "check:report:STALE",
    ];
    assert_eq!(seen_after(&each).len(), 4);
}

#[test]
fn a_webhook_that_cannot_deliver_has_its_reason_and_its_steps() {
    let mut fleet = fleet(Vec::new());
    fleet.health = Some(vec![failing("orchestrator-1", "webhook", Level::Error)]);
    let incident = &all(&fleet, &Acknowledgements::default())[0];
    assert_eq!(incident.alerts[0].detail.as_deref(), Some("wms.example: refused"));
    assert!(incident.steps[0].text.contains("receiver"));
}

#[test]
fn the_alerts_of_an_earlier_leader_are_incidents_too() {
    let view = json!({
        "alerts": [{ "id": "silent", "level": "WARN", "kind": "robot", "names": ["a"], "total": 9 }],
        "acknowledged": [{ "alert": "silent", "by": "anna", "total": 9 }],
        "health": [{ "node": "a", "checks": [{ "name": "report", "level": "STALE" }] }],
    });
    let answer = Answer::read(&Query::Fleet, &view).unwrap();
    let [report, silent] = answer.incidents() else {
        panic!("{answer:?}")
    };
    assert_eq!((&*report.id, &report.acknowledged), ("check:report:STALE", &None));
    assert_eq!((&*silent.id, silent.alerts[0].total), ("silent", 9));
    assert_eq!(silent.acknowledged.as_ref().unwrap().by, "anna");
}

#[test]
fn a_fall_is_one_incident_with_all_that_follows_from_it() {
    let mut fleet = fleet(vec![
        trouble("fallen", &[("a", "a")]),
        trouble("too-near", &[("a", "a"), ("b", "a")]),
        trouble("halted", &[("a", "a")]),
        trouble("blocked", &[("b", "a"), ("c", "b")]),
    ]);
    fleet.health = Some(vec![failing("a", "pose", Level::Warn)]);
    assert_eq!(
        lines(&fleet),
        ["robot:a = fallen 1, too-near 2, halted 1, blocked 2, check:pose:WARN 1"]
    );
}

#[test]
fn many_doubted_poses_share_one_order_and_their_halt_keeps_its_steps() {
    let names = ["a", "b", "c", "d", "e", "f"];
    let robots = names.map(|name| (name, name));
    let fleet = fleet(vec![trouble("doubted-pose", &robots), trouble("halted", &robots)]);
    assert_eq!(
        lines(&fleet),
        ["doubted-pose = doubted-pose 6", "halted = halted 6"]
    );
    let incidents = all(&fleet, &Acknowledgements::default());
    assert_eq!(incidents[0].steps[2].orders[0].body, json!({ "robots": names }));
}
