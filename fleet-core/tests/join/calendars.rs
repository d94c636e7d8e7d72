//! One machine whose calendar is wrong, and settings of the application that differ.

use std::time::Duration;

use fleet_core::ledger::Phase;
use fleet_core::output::Outside;
use fleet_core::travel::Euclidean;
use fleet_core::{Event, Node, Place, Stop, Task, TaskSpec, UtcTime};

use super::site::{Site, config, robot, task_id};

const HOUR: i64 = 3_600;

/// The true time, and this many seconds.
fn utc(site: &Site, ahead: i64) -> UtcTime {
    UtcTime::from_secs(1_800_000_000 + ahead) + Duration::from_micros(site.now.as_micros())
}

fn start(site: &mut Site, mut node: Node, process: u64, ahead: i64) -> usize {
    node.set_utc(site.now, utc(site, ahead));
    site.start(node.joining(process))
}

/// Witnesses and then robots, whose calendars are ahead by this many seconds.
fn fleet(witnesses: &[i64], robots: &[i64]) -> Site {
    let (mut site, config) = (Site::new(), config(witnesses.len() as u128));
    for (k, ahead) in witnesses.iter().enumerate() {
        let node = Node::coordinator(config.clone(), config.witnesses[k], 1).unwrap();
        start(&mut site, node, 900 + k as u64, *ahead);
    }
    site.run(10.0);
    for (k, ahead) in (1..).zip(robots) {
        let node = Node::robot(config.clone(), robot(k, 0.0), 1).unwrap();
        start(&mut site, node, k as u64, *ahead);
    }
    site.run(5.0);
    site
}

fn submit(site: &mut Site, release: i64, deadline: i64) {
    let mut spec = TaskSpec::new(task_id(1), vec![Stop::at(Place::at(1.0, 0.0))]);
    (spec.release, spec.deadline) = (Some(utc(site, release)), Some(utc(site, deadline)));
    let now = site.now;
    let submitted = site
        .node(0)
        .turn(now, &mut Euclidean)
        .submit(Task::new(spec).unwrap());
    submitted.unwrap();
}

#[track_caller]
fn assert_true_time(site: &mut Site, nodes: impl IntoIterator<Item = usize>) {
    let (now, utc) = (site.now, utc(site, 0));
    for k in nodes {
        assert_eq!(site.node(k).utc(now), Some(utc), "node {k}");
    }
}

#[test]
fn every_node_goes_by_the_true_time_whichever_one_is_wrong() {
    for (witnesses, robots) in [(1, 2), (2, 1), (3, 0), (3, 2), (5, 1)] {
        for (wrong, ahead) in (0..witnesses + robots).flat_map(|k| [(k, HOUR), (k, -HOUR)]) {
            let mut calendars = vec![0; witnesses + robots];
            calendars[wrong] = ahead;
            let mut site = fleet(&calendars[..witnesses], &calendars[witnesses..]);
            assert_true_time(&mut site, 0..calendars.len());
            let mut told = site.told.iter().rev().filter_map(|(k, event)| match event {
                Event::CalendarCorrected { own, fleet, .. } if *k == wrong => Some(own > fleet),
                _ => None,
            });
            assert_eq!(told.next(), Some(ahead > 0), "{calendars:?}");
        }
    }
}

#[test]
fn a_calendar_that_is_set_wrong_at_work_fails_no_task_and_is_taken_back_when_it_is_right() {
    for witnesses in [&[0][..], &[0, 0, 0]] {
        let mut site = fleet(witnesses, &[0]);
        submit(&mut site, 300, 600);
        for ahead in [HOUR, 0] {
            let (now, shown) = (site.now, utc(&site, ahead));
            site.node(0).set_utc(now, shown);
            site.run(30.0);
            assert_true_time(&mut site, 0..=witnesses.len());
            assert!(!site.phase(0, 1).unwrap().is_terminal());
        }
    }
}

#[test]
fn the_fleet_follows_when_all_calendars_are_set() {
    let mut site = fleet(&[-HOUR; 3], &[-HOUR; 2]);
    for k in 0..5 {
        let (now, shown) = (site.now, utc(&site, 0));
        site.node(k).set_utc(now, shown);
        site.run(3.0);
    }
    site.run(10.0);
    assert_true_time(&mut site, 0..5);
}

#[test]
fn the_only_witness_waits_for_a_second_opinion_after_a_start_with_a_wrong_calendar() {
    let mut site = fleet(&[0], &[0, 0]);
    submit(&mut site, 300, 600);
    site.run(1.0);
    site.kill(0);
    site.run(10.0);
    site.cut(2, true);
    let node = Node::coordinator(config(1), config(1).witnesses[0], 2).unwrap();
    let node = node.with_memory(site.journals[&0].clone()).unwrap();
    let again = start(&mut site, node, 950, HOUR);
    site.run(1.0);
    assert!(!site.is_inside(again));
    site.cut(2, false);
    site.run(30.0);
    assert_true_time(&mut site, [1, 2, again]);
    assert!(!matches!(site.phase(again, 1).unwrap(), Phase::Failed(_)));
}

#[test]
fn no_deadline_fails_while_the_only_robot_contradicts_the_only_witness() {
    let mut site = fleet(&[0], &[0]);
    submit(&mut site, 300, 600);
    site.run(1.0);
    site.kill(0);
    site.run(10.0);
    let node = Node::coordinator(config(1), config(1).witnesses[0], 2).unwrap();
    let node = node.with_memory(site.journals[&0].clone()).unwrap();
    let again = start(&mut site, node, 950, 48 * HOUR);
    site.run(60.0);
    assert!(site.is_inside(again));
    assert!(!matches!(site.phase(again, 1).unwrap(), Phase::Failed(_)));
}

#[test]
fn a_witness_with_another_setting_of_the_application_is_kept_out() {
    let (mut site, config) = (Site::new(), config(5));
    let zones = [
        Some("UTC"),
        Some("Asia/Tokyo"),
        Some("Asia/Tokyo"),
        Some("Asia/Tokyo"),
        None,
    ];
    for (k, zone) in zones.into_iter().enumerate() {
        let node = Node::coordinator(config.clone(), config.witnesses[k], 1).unwrap();
        let mut node = node.joining(900 + k as u64);
        zone.into_iter()
            .for_each(|zone| node.agree_on("zone", zone).unwrap());
        site.start(node);
    }
    site.run(10.0);
    let inside: Vec<bool> = (0..5).map(|k| site.is_inside(k)).collect();
    assert_eq!(inside, [false, true, true, true, true]);
    let Some(Outside::Settings { differences, .. }) = site.node(0).kept_out() else {
        panic!("it is kept out for another reason");
    };
    assert_eq!(differences[0].to_string(), "zone: UTC here, Asia/Tokyo there");
    assert!(site.node(1).agree_on("zone", &"x".repeat(300)).is_err());
}
