//! Simulated fleets whose computing takes time.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::message::Forfeit;
use fleet_core::sim::{Arrivals, Fingerprint, Happening, Observer, Setup, Sim};
use fleet_core::{
    Config, Event, NodeId, Phase, Priority, Robot, RobotId, RobotSpec, StopReason, Strategy, Task, TaskId,
    Time,
};

use super::{Costly, order, place};
use crate::effort::pick;

const ROBOTS: u128 = 20;
const ORDERS: u128 = 240;
const ORDERS_AT: Duration = Duration::from_secs(5);

/// The last five orders are critical. Without `has_servers`, three robots are the witnesses.
fn burst(strategy: Strategy, has_servers: bool, slowness: f64) -> Sim {
    let first = if has_servers { 101 } else { 1 };
    let config = Config {
        strategy,
        witnesses: (first..first + 3).map(NodeId::from_u128).collect(),
        heartbeat: Duration::from_millis(500),
        suspicion: Duration::from_millis(1_200),
        ..Config::new(NodeId::from_u128(first))
    };
    let robot = |k| Robot::new(RobotSpec::new(RobotId::from_u128(k), place(k))).unwrap();
    let task = |k| {
        let mut spec = order(k);
        if k > ORDERS - 5 {
            spec.priority = Priority::Critical;
        }
        (ORDERS_AT, Task::new(spec).unwrap())
    };
    let (robots, tasks) = ((1..=ROBOTS).map(robot), (1..=ORDERS).map(task));
    let map = Box::new(Costly::new(Duration::from_micros(300)));
    let mut sim = Sim::new(Setup::new(
        config,
        map,
        robots.collect(),
        Arrivals::Timed(tasks.collect()),
    ))
    .unwrap();
    sim.set_slowness(slowness).unwrap();
    sim
}

#[derive(Default)]
struct Watch {
    /// When each robot first set out, and for which task.
    starts: BTreeMap<NodeId, (Time, TaskId)>,
    /// When the robots first held more tasks than one each.
    second_tasks: Option<Time>,
    held: usize,
    troubles: Vec<Event>,
}

impl Observer for Watch {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        let Happening::Event { node, event } = happening else {
            return;
        };
        match event {
            Event::Start { task, .. } => _ = self.starts.entry(*node).or_insert((now, task.id())),
            Event::Awarded(_) => {
                self.held += 1;
                if self.held > 2 * ROBOTS as usize {
                    self.second_tasks.get_or_insert(now);
                }
            }
            Event::RobotLost(_)
            | Event::WitnessSilent(_)
            | Event::Stop {
                why: StopReason::Lost(Forfeit::LeaseLost),
                ..
            } => self.troubles.push((*event).clone()),
            _ => {}
        }
    }
}

#[test]
fn on_slow_cores_each_strategy_delivers_nearly_as_much_and_loses_nobody() {
    let strategies = [Strategy::Centralized, Strategy::Hybrid, Strategy::Distributed];
    for strategy in strategies.into_iter().take(pick(1, 3)) {
        for has_servers in [true, false].into_iter().take(pick(1, 2)) {
            let [free, slow] = [0.0, 10.0].map(|slowness| {
                let (mut sim, mut watch) = (burst(strategy, has_servers, slowness), Watch::default());
                sim.run(Time::from_secs(200), &mut watch);
                assert_eq!(watch.troubles, [], "{strategy:?} {has_servers} {slowness}");
                let longest = sim.longest_pause().map(|(_, pause)| pause);
                assert_eq!(longest.is_some(), slowness > 0.0);
                assert!(
                    longest < Some(Duration::from_millis(400)),
                    "{strategy:?} {longest:?}"
                );
                sim.records()
                    .filter(|record| record.state.phase == Phase::Done)
                    .count()
            });
            assert!(
                free >= 30 && 10 * slow >= 8 * free,
                "{strategy:?} {has_servers}: {slow} of {free}"
            );
        }
    }
}

#[test]
fn robots_set_out_for_the_urgent_tasks_before_the_search_has_ended() {
    let (mut sim, mut watch) = (burst(Strategy::Centralized, true, 10.0), Watch::default());
    sim.run(Time::from_secs(20), &mut watch);
    assert_eq!(watch.starts.len(), ROBOTS as usize);
    let last = watch.starts.values().map(|(at, _)| *at).max().unwrap();
    assert!(
        last + Duration::from_millis(500) < watch.second_tasks.unwrap(),
        "{last:?} {:?}",
        watch.second_tasks
    );
    let is_critical = |(_, task): &&(Time, TaskId)| task.uuid().as_u128() > ORDERS - 5;
    assert!(
        watch.starts.values().filter(is_critical).count() >= 3,
        "{:?}",
        watch.starts
    );
}

#[test]
fn a_seed_gives_the_same_run_and_slower_cores_another() {
    let run = |slowness| {
        let mut fingerprint = Fingerprint::new();
        burst(Strategy::Centralized, true, slowness).run(Time::from_secs(10), &mut fingerprint);
        fingerprint
    };
    assert_eq!(run(3.0), run(3.0));
    assert_ne!(run(3.0), run(0.0));
    let mut sim = burst(Strategy::Centralized, true, 0.0);
    assert!(
        [-1.0, f64::NAN, 1e4]
            .iter()
            .all(|wrong| sim.set_slowness(*wrong).is_err())
    );
}
