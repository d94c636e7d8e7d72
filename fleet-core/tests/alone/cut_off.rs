//! Robots that hear no majority.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::orders::{Rights, Stage};
use fleet_core::sim::{Direction, Doing, Happening, Observer, Partition, Sim, Topology};
use fleet_core::{
    Assurance, Config, CutOff, Event, NodeId, Place, Robot, RobotId, RobotSpec, Strategy, Succession,
};
use fleet_core::{TaskId, Time};

use super::rig::{Both, Seen, config, id, place, setup, submit, task_at};
use crate::effort::pick;

/// Who has worked on each task, and when first.
#[derive(Default)]
struct Workers(BTreeMap<TaskId, BTreeMap<RobotId, Time>>);

impl Observer for Workers {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        if let Happening::Body {
            robot,
            doing: Doing::Working(task),
            ..
        } = happening
        {
            self.0.entry(*task).or_default().entry(*robot).or_insert(now);
        }
    }
}

const MERGE: Time = Time::from_secs(200);

/// Cuts `group` off, and lets its first robot find six tasks, of which the last one is exclusive. Its caller gives up soon.
fn find_tasks(config: Config, group: &[u128], works: bool) -> (Seen, Workers) {
    let mut setup = setup(config, 5, std::iter::empty());
    setup.partitions.push(Partition {
        from: Time::from_secs(20),
        until: MERGE,
        nodes: group.iter().copied().map(id).collect(),
        direction: Direction::Both,
    });
    let (mut sim, mut seen) = (
        Sim::new(setup).unwrap(),
        Both(Seen::default(), Workers::default()),
    );
    let mut rules = CutOff::default();
    rules.works = works;
    sim.set_autonomy(rules, &Rights::all()).unwrap();
    while sim.step(Time::from_secs(40), &mut seen) {}
    for k in 1..=6 {
        let assurance = if k < 6 {
            Assurance::BestEffort
        } else {
            Assurance::Exclusive
        };
        let order = submit(task_at(k, place(k + 7), assurance));
        let progress = sim.at_node(id(group[0]), &mut seen, |turn| {
            turn.node.send_order(turn.now, &order, turn.travel)
        });
        assert_eq!(progress.unwrap().stage, Stage::Waiting);
    }
    while sim.step(MERGE, &mut seen) {}
    assert_eq!(seen.0.count(|event| matches!(event, Event::Accepted(_))), 0);
    assert!(seen.0.done.is_empty());
    while sim.step(MERGE + Duration::from_secs(150), &mut seen) {}
    (seen.0, seen.1)
}

#[test]
fn a_group_shares_out_what_it_finds_and_the_records_join_afterwards() {
    let four = Config {
        witnesses: [1, 2, 3, 4].map(id).into(),
        ..config()
    };
    let led = Config {
        strategy: Strategy::Centralized,
        ..config()
    };
    let cases: [(Config, &[u128]); 5] = [
        (config(), &[2, 4]),
        (config(), &[4, 5]),
        (config(), &[5]),
        (four, &[1, 2]),
        (led, &[4, 1]),
    ];
    for (config, group) in cases {
        let (seen, Workers(workers)) = find_tasks(config, group, true);
        let mut robots = std::collections::BTreeSet::<NodeId>::new();
        for task in (1..=5).map(TaskId::from_u128) {
            let [(robot, at)] = Vec::from_iter(&workers[&task])[..] else {
                panic!("{group:?}: {task:?} is done by {:?}", workers[&task]);
            };
            assert!(
                *at < MERGE && seen.done.contains(&task),
                "{group:?}: {task:?} at {at:?}"
            );
            robots.insert(robot.node());
        }
        assert_eq!(robots.len(), group.len(), "{group:?}");
        let exclusive = workers.get(&TaskId::from_u128(6));
        assert!(exclusive.is_none_or(|workers| workers.values().all(|at| *at > MERGE)));
    }
}

#[test]
fn without_the_setting_nothing_begins_before_the_merge() {
    let (_, Workers(workers)) = find_tasks(config(), &[2, 4], false);
    assert!(workers.values().flat_map(BTreeMap::values).all(|at| *at > MERGE));
}

/// Eight robots start together. Their radios reach 40 m, and the work takes them further apart.
fn done_with_short_radios(seed: u64, returns: bool) -> usize {
    let mut random = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1;
    let mut draw = move |from: f64, to: f64| {
        random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        from + (to - from) * (random >> 40) as f64 / f64::from(1 << 24)
    };
    let mut at = |from, to| Place::at(draw(from, to), draw(from, to));
    let tasks =
        Vec::from_iter((1..=60).map(|k| (k as u64 * 10, task_at(k, at(0.0, 150.0), Assurance::Exclusive))));
    let mut setup = setup(config(), 0, tasks.into_iter());
    let robots = (1..=8).map(|k| Robot::new(RobotSpec::new(RobotId::from_u128(k), at(70.0, 80.0))).unwrap());
    (setup.robots, setup.topology, setup.seed) = (robots.collect(), Topology::Radio { range: 40.0 }, seed);
    let (mut sim, mut seen, mut rules) = (Sim::new(setup).unwrap(), Seen::default(), CutOff::default());
    rules.returns = returns;
    sim.set_autonomy(rules, &Rights::all()).unwrap();
    sim.manage_witnesses(&Succession::default()).unwrap();
    sim.run(Time::from_secs(1_800), &mut seen);
    seen.done.len()
}

#[test]
fn robots_that_drive_out_of_reach_come_back_and_the_work_in_reach_goes_on() {
    let done = Vec::from_iter(
        (0..pick(1, 3)).map(|seed| [false, true].map(|returns| done_with_short_radios(seed, returns))),
    );
    println!("{done:?}");
    assert!(done.iter().all(|[_, returning]| *returning >= 20), "{done:?}");
    assert!(done.iter().any(|[staying, _]| *staying < 15), "{done:?}");
}
