//! Links with short frames, or with a low bit rate.

use std::time::Duration;

use fleet_core::message::Forfeit;
use fleet_core::sim::{Direction, Partition, Sim};
use fleet_core::transport::SendError;
use fleet_core::{Config, Euclidean, Event, Stop, StopReason, Strategy, Task, TaskId, TaskSpec, Time};

use super::rig::{Fleet, Seen, config, id, place, setup, submit, task};

#[test]
fn a_backlog_costs_no_lease_on_a_link_with_short_frames() {
    let run = |frame| {
        let mut config = Config::new(id(100));
        (config.strategy, config.limits.frame) = (Strategy::Distributed, frame);
        let tasks = (1..=100).map(|k| {
            let stop = Stop::at(place(k)).lasting(Duration::from_secs(20));
            (
                0,
                Task::new(TaskSpec::new(TaskId::from_u128(k), vec![stop])).unwrap(),
            )
        });
        let (mut sim, mut seen) = (Sim::new(setup(config, 3, tasks)).unwrap(), Seen::default());
        sim.run(Time::from_secs(300), &mut seen);
        let lost = StopReason::Lost(Forfeit::LeaseLost);
        assert_eq!(
            seen.count(|event| matches!(event, Event::Stop { why, .. } if *why == lost)),
            0
        );
        assert!(seen.longest <= frame, "{} of {frame}", seen.longest);
        seen.done.len()
    };
    let wide = run(65_536);
    assert!(wide > 30 && run(1_200) + 1 >= wide && run(250) + 1 >= wide);
}

#[test]
fn nodes_join_and_long_results_arrive_on_a_link_with_short_frames() {
    for (frame, asks) in [(500, true), (250, true), (250, false), (32, true)] {
        let mut fleet = Fleet::new();
        (fleet.config.limits.frame, fleet.asks, fleet.result) = (frame, asks, "x".repeat(300));
        let mut fleet = fleet.with_robots(5);
        fleet.kill(1);
        fleet.run(50);
        assert!(fleet.does_task(5, 1));
        assert_eq!(fleet.node(4).results(TaskId::from_u128(1))[0].text().len(), 300);
        assert!(fleet.sent.iter().all(|(_, sent)| sent.frame.len() <= frame));
    }
    let mut config = config();
    config.limits.frame = 31;
    assert!(
        config
            .check()
            .unwrap_err()
            .to_string()
            .starts_with("limits.frame: must be at least 32")
    );
}

#[test]
fn a_node_keeps_to_the_limit_that_its_transport_names() {
    let mut fleet = Fleet::new();
    fleet.result = "x".repeat(500);
    (1..=4).for_each(|k| fleet.start(k));
    fleet.node(4).handle_refusal(SendError::TooLong { limit: 100 });
    assert!(fleet.does_task(4, 1));
    let longest = |k| {
        fleet
            .sent
            .iter()
            .filter(|(from, _)| *from == k)
            .map(|(_, sent)| sent.frame.len())
            .max()
    };
    assert!(longest(4) <= Some(100) && longest(1) > Some(400));
}

/// Five robots do twelve tasks, which come `gap` seconds apart.
fn works_on_slow_link(bit_rate: f64, gap: u64, seed: u64) {
    for (queue, is_cut) in [(8, false), (8, true), (32, false), (32, true)] {
        let mut setup = setup(
            Config::new(id(100)),
            5,
            (1..=12).map(|k| (75 + gap * k as u64, task(k))),
        );
        setup.seed = seed;
        setup.partitions.extend(is_cut.then(|| Partition {
            from: Time::from_secs(60),
            until: Time::from_secs(70),
            nodes: [id(100)].into(),
            direction: Direction::Both,
        }));
        let (mut sim, mut seen) = (Sim::new(setup).unwrap(), Seen::default());
        sim.let_nodes_ask().unwrap();
        sim.set_bit_rate(bit_rate, queue).unwrap();
        sim.run(Time::from_secs(250), &mut seen);
        assert_eq!(
            seen.done.len(),
            12,
            "seed {seed}, queues of {queue}, cut: {is_cut}"
        );
        // A queue of 8 overflows with each heartbeat while there is work, and people may be told of that.
        assert!(queue == 8 || seen.count(|event| *event == Event::LinkTooNarrow) == 0);
    }
}

#[test]
fn a_fleet_on_a_slow_link_starts_and_recovers_from_an_outage() {
    (0..10).for_each(|seed| works_on_slow_link(20_000.0, 5, seed));
}

#[test]
fn a_slow_link_carries_twelve_tasks_that_come_at_once() {
    // With about every second seed, repeated announcements and awards fill this link for minutes.
    works_on_slow_link(24_000.0, 0, 2);
}

#[test]
fn a_link_that_is_too_slow_is_refused_or_named() {
    let mut sim = Sim::new(setup(config(), 5, (1..=50).map(|k| (0, task(k))))).unwrap();
    let refusal = sim.set_bit_rate(5_000.0, 8).unwrap_err().to_string();
    assert!(refusal.starts_with("bit_rate: is below the ") && refusal.contains("raise `heartbeat`"));
    // That is enough for idle robots only.
    sim.set_bit_rate(config().idle_bit_rate(5), 8).unwrap();
    let mut seen = Seen::default();
    sim.run(Time::from_secs(200), &mut seen);
    assert!(seen.count(|event| *event == Event::LinkTooNarrow) > 0);
}

#[test]
fn idle_nodes_do_not_repeat_their_settings() {
    for replaces in [false, true] {
        let mut fleet = Fleet::new();
        fleet.succession.take_if(|_| !replaces);
        let mut fleet = fleet.with_robots(5);
        fleet.run(30);
        fleet.sent.clear();
        fleet.run(100);
        let mut kinds = std::collections::BTreeMap::<u8, (usize, usize)>::new();
        for (_, sent) in &fleet.sent {
            let (frames, bytes) = kinds.entry(sent.frame[8]).or_default();
            (*frames, *bytes) = (*frames + 1, *bytes + sent.frame.len());
        }
        let bytes: usize = kinds.values().map(|(_, bytes)| bytes).sum();
        println!(
            "{} bytes a second for each robot; frames and bytes by kind: {kinds:?}",
            bytes / 500
        );
        assert!(fleet.sent.iter().all(|(_, sent)| sent.frame.len() < 150));
        let least = fleet.config.idle_bit_rate(5) / 8.0 * 100.0;
        assert!(
            (least..least * 1.6).contains(&(bytes as f64)),
            "{bytes} and {least}"
        );
    }
}

#[test]
fn a_task_with_a_name_travels_without_a_plain_copy() {
    let mut fleet = Fleet::new().with_robots(5);
    fleet.asks = true;
    fleet.start(6);
    fleet.run(30);
    fleet.sent.clear();
    fleet.order(5, &submit(task(1).named("the spill").unwrap()));
    let end = fleet.ask(5, |node, now| {
        node.ask_end(now, TaskId::from_u128(1), &mut Euclidean).unwrap()
    });
    assert!(end.is_some());
    assert!(fleet.sent.iter().all(|(_, sent)| sent.frame[1] < 128));
}
