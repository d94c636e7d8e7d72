//! More tasks wait than robots can bid for.

use std::collections::BTreeSet;

use fleet_core::message::Message;

use crate::node::fleet::{Fleet, robot, task};

/// Returns where the announced tasks are.
fn announced(fleet: &Fleet) -> Vec<f64> {
    let lots = fleet.said.iter().flat_map(|(_, message)| match message {
        Message::Announce(lots) => &lots[..],
        _ => &[],
    });
    lots.map(|lot| lot.task.stops()[0].place.point().unwrap().x())
        .collect()
}

#[test]
fn a_backlog_is_offered_along_the_routes_of_the_robots() {
    let mut fleet = Fleet::of([robot(1, 0.0), robot(2, 1_200.0)]);
    (1..=1_200).for_each(|k| fleet.submit(task(k, (k * 7 % 1_200) as f64)));
    fleet.run(0.2);
    let places = announced(&fleet);
    assert!(places.contains(&63.0) && places.contains(&1_136.0), "{places:?}");
    assert!(places.iter().all(|x| !(64.0..1_136.0).contains(x)), "{places:?}");
}

#[test]
fn the_edges_of_a_backlog_are_cleared_first() {
    let mut fleet = Fleet::of([robot(1, 300.6)]);
    (1..=1_200).for_each(|k| fleet.submit(task(k, (1_200 - k) as f64)));
    fleet.run(0.2);
    let places = announced(&fleet);
    assert!(places.contains(&200.0), "{places:?}");
    assert!(places.iter().all(|x| *x <= 301.0), "{places:?}");
}

#[test]
fn near_robots_do_not_outbid_the_others_for_all_of_a_backlog() {
    let mut fleet = Fleet::of((1..=8).map(|k| robot(k, if k <= 4 { 0.0 } else { -20.0 })));
    (1..=1_200).for_each(|k| fleet.submit(task(k, k as f64 / 10.0)));
    fleet.run(0.2);
    let owners: BTreeSet<u128> = (1..=1_200).filter_map(|k| fleet.owner(k)).collect();
    assert_eq!(owners.len(), 8, "{owners:?}");
}

#[test]
fn robots_that_had_nothing_to_do_are_told_their_routes_with_the_first_lots() {
    let mut fleet = Fleet::of((1..=8).map(|k| robot(k, if k <= 4 { 0.0 } else { -100.0 })));
    (1..=1_200).for_each(|k| fleet.submit(task(k, k as f64 / 10.0)));
    fleet.run(0.2);
    assert_eq!(fleet.count("advice"), 8);
    let owners: BTreeSet<u128> = (1..=1_200).filter_map(|k| fleet.owner(k)).collect();
    assert!(owners.last() > Some(&4), "{owners:?}");
}
