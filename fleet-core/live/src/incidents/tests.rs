use fleet_core::UtcTime;
use fleet_site::protocol::{Acknowledge, HaltRecord, IncidentStep};
use serde_json::json;

use super::*;
use crate::shapes::{Check, Floor, Unwell};
use crate::troubles::{Findings, Trouble};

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
            "blocked = blocked 2",
            "robot:b = silent 1",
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
            "silent = silent 29, unreachable 1",
            "robot:r0 = silent 1, stranded 1",
        ]
    );
    let all_loaded = lines(&fleet(vec![silent, trouble("stranded", &robots)]));
    assert_eq!(
        (all_loaded.len(), &*all_loaded[0]),
        (21, "silent = silent 10, stranded 10")
    );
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
    assert_eq!(incidents[0].steps[3].orders[0].body, json!({ "robots": names }));
}

#[test]
fn a_lost_body_program_is_one_incident() {
    let mut fleet = fleet(vec![trouble("needs-person", &[("box", "cart")])]);
    let mut cart = failing("cart", "pose", Level::Error);
    cart.checks
        .extend(failing("cart", "body-link", Level::Error).checks);
    fleet.health = Some(vec![cart]);
    assert_eq!(
        lines(&fleet),
        ["robot:cart = check:body-link:ERROR 1, needs-person 1, check:pose:ERROR 1"]
    );
    let alerts = &all(&fleet, &Acknowledgements::default())[0].alerts;
    assert_eq!((alerts[0].detail.is_some(), &alerts[2].detail), (true, &None));
}

/// A fleet under traffic control, in which `dead` is silent at the origin, and the others stand at these x.
fn floor_with(others: &[(&str, f64)]) -> Fleet {
    let mut fleet = fleet(vec![trouble("silent", &[("dead", "dead")])]);
    for &(name, x) in [("dead", 0.0)].iter().chain(others) {
        let (name, silence) = (name.to_owned(), (name == "dead").then_some(60));
        let (activity, halt) = ("idle".to_owned(), "free".to_owned());
        fleet
            .robots
            .push((name, Some([x, 0.0]), activity, silence, None, 0, None, halt));
    }
    fleet.floor = Some(Floor::default());
    fleet
}

/// The orders of each step of the first incident, with a dash for a step that waits.
fn orders(fleet: &Fleet) -> Vec<String> {
    let step = |step: &IncidentStep| {
        let orders = step
            .orders
            .iter()
            .map(|order| format!("{} {}", order.verb, order.body));
        format!(
            "{}{}",
            if step.waits { "-" } else { "" },
            Vec::from_iter(orders).join(", ")
        )
    };
    all(fleet, &Acknowledgements::default())[0]
        .steps
        .iter()
        .map(step)
        .collect()
}

const AT_DEAD: &str = "a person works at dead [incident]";

/// A halt of these robots, or of the whole site if there are none.
fn halt_of(robots: &[&str], why: &str) -> HaltRecord {
    let record = json!({ "name": "h", "all": robots.is_empty(), "robots": robots, "why": why });
    serde_json::from_value(record).unwrap()
}

#[test]
fn only_the_halt_of_its_own_incident_protects_a_person() {
    let mut fleet = floor_with(&[]);
    fleet.floor = None;
    // Another operator may end each of these halts at any time.
    for why in [
        "fire drill",
        "a person works at dead",
        "a person works at other [incident]",
    ] {
        fleet.halts = vec![halt_of(&[], why)];
        let incidents = all(&fleet, &Acknowledgements::default());
        let steps = &incidents.iter().find(|it| it.id == "robot:dead").unwrap().steps;
        assert_eq!(steps[0].orders[0].body["why"], AT_DEAD, "{why}");
        assert!(steps[1..].iter().all(|step| step.waits), "{why}");
    }
    fleet.halts = vec![halt_of(&[], AT_DEAD)];
    assert_eq!(
        orders(&fleet),
        ["", r#"retire {"robot":"dead"}"#, r#"resume {"halts":["h"]}"#]
    );
}

#[test]
fn each_incident_of_many_robots_has_a_halt_of_its_own() {
    let names = Vec::from_iter((0..30).map(|k| format!("r{k}")));
    let robots = Vec::from_iter(names.iter().map(|name| (&**name, &**name)));
    let reason = |id: &str, subjects: &[(&str, &str)]| {
        let incidents = all(&fleet(vec![trouble(id, subjects)]), &Acknowledgements::default());
        let mut orders = incidents[0].steps.iter().flat_map(|step| &step.orders);
        orders.find(|order| order.verb == "halt").unwrap().body["why"].clone()
    };
    assert_ne!(reason("empty", &robots), reason("unreachable", &[("box", "r0")]));
}

#[test]
fn a_closure_that_was_left_at_another_place_is_moved_to_the_robot() {
    let mut fleet = floor_with(&[]);
    fleet.halts = vec![halt_of(&["dead"], AT_DEAD)];
    fleet.floor.as_mut().unwrap().closures = vec![("around-dead".to_owned(), [20.0, -3.0, 26.0, 3.0])];
    assert_eq!(
        orders(&fleet)[0],
        r#"floor {"close":"around-dead","region":[-3.0,-3.0,3.0,3.0]}"#
    );
}

#[test]
fn nobody_is_sent_to_a_silent_robot_until_its_lease_has_ended() {
    let mut fleet = floor_with(&[]);
    fleet.floor = None;
    fleet.halts = vec![halt_of(&[], AT_DEAD)];
    let visit_waits = |fleet: &Fleet| {
        let incidents = all(fleet, &Acknowledgements::default());
        incidents[0]
            .steps
            .iter()
            .find(|step| step.robot.is_some())
            .unwrap()
            .waits
    };
    assert!(!visit_waits(&fleet));
    fleet
        .findings
        .as_mut()
        .unwrap()
        .may_move
        .insert("dead".to_owned());
    assert!(visit_waits(&fleet));
}

#[test]
fn work_on_the_floor_waits_until_the_robots_nearby_have_confirmed_their_halt() {
    const RETIRE: &str = r#"retire {"robot":"dead"}"#;
    let mut fleet = floor_with(&[("near", 5.0), ("far", 7.0)]);
    let halt = r#"halt {"locked":true,"robots":["dead","near"],"why":"a person works at dead [incident]"}"#;
    let close = r#"floor {"close":"around-dead","region":[-3.0,-3.0,3.0,3.0]}"#;
    assert_eq!(
        orders(&fleet),
        [&format!("{halt}, {close}"), "-", &format!("-{RETIRE}"), "-"]
    );

    fleet.halts = vec![halt_of(&["dead", "near"], AT_DEAD)];
    fleet.floor.as_mut().unwrap().closures = vec![("around-dead".to_owned(), [-3.0, -3.0, 3.0, 3.0])];
    fleet.robots[1].7 = "halting".to_owned();
    let end = r#"floor {"open":"around-dead"}, resume {"halts":["h"]}"#;
    assert_eq!(orders(&fleet), ["-", "-", &format!("-{RETIRE}"), end]);

    // A robot may pass beside the closed area, but one that has slipped in must be halted too.
    (fleet.robots[1].7, fleet.robots[2].1) = ("halted".to_owned(), Some([4.0, 0.0]));
    assert_eq!(orders(&fleet), ["", RETIRE, end]);
    fleet.robots[2].1 = Some([2.0, 0.0]);
    assert!(orders(&fleet)[0].contains(r#""robots":["far"]"#));

    // The incident outlasts its cause, so that nobody forgets the halt.
    fleet.findings.as_mut().unwrap().troubles = vec![trouble("halted", &[("near", "near")])];
    fleet.retired = vec!["dead".to_owned()];
    assert_eq!(lines(&fleet), ["robot:dead = secured 1, halted 1"]);
    assert_eq!(orders(&fleet), [end]);
}

#[test]
fn an_incident_that_holds_up_most_of_the_work_comes_before_an_error() {
    let mut fleet = floor_with(&[("a", 9.0), ("b", 12.0)]);
    fleet.health = Some(vec![failing("a", "lidar", Level::Error)]);
    let behind = trouble("unreachable", &[("t1", "dead"), ("t2", "dead")]);
    fleet.findings.as_mut().unwrap().troubles.push(behind);
    for (active, is_critical) in [(3, true), (4, false)] {
        fleet.active = active;
        let first = &all(&fleet, &Acknowledgements::default())[0];
        assert_eq!(
            (&*first.id, first.critical, first.held_robots, first.held_tasks),
            ("robot:dead", is_critical, 1, 2)
        );
    }
}

#[test]
fn each_silent_robot_is_critical_once_most_robots_are_silent() {
    let mut fleet = floor_with(&[("a", 9.0), ("b", 20.0)]);
    let critical = |fleet: &Fleet| {
        let incidents = all(fleet, &Acknowledgements::default());
        Vec::from_iter(incidents.iter().map(|incident| incident.critical))
    };
    assert_eq!(critical(&fleet), [false]);
    fleet.robots[1].3 = Some(60);
    fleet.findings.as_mut().unwrap().troubles = vec![trouble("silent", &[("dead", "dead"), ("a", "a")])];
    assert_eq!(critical(&fleet), [true, true]);
}

#[test]
fn the_history_has_an_incident_from_its_first_look_unless_it_only_flickers() {
    let (incidents, mut log) = (
        all(&floor_with(&[]), &Acknowledgements::default()),
        IncidentLog::default(),
    );
    let mut told = Vec::new();
    for (second, is_there) in (0..).zip([true, false, true, true, true, false]) {
        let events = log.look(
            if is_there { &incidents } else { &[] },
            UtcTime::from_secs(second),
        );
        told.extend(events.into_iter().map(|event| (event.action.unwrap(), event.at)));
    }
    assert_eq!(told, [("began".to_owned(), 2.0), ("ended".to_owned(), 5.0)]);
}
