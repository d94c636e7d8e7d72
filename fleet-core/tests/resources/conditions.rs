//! What each witness says of robots that wait, charge or stand.

use std::time::Duration;

use fleet_core::resource::{Kind, Resource};
use fleet_core::{Drain, Place, Priority, Report, Stop, Strategy, Task, TaskId, TaskSpec, UtcTime};

use super::{IN_BAY, Site, WITNESSES, id};

impl Site {
    /// What all witnesses say. They must agree.
    #[track_caller]
    fn agreed(&self, say: impl Fn(&fleet_core::Node) -> String) -> String {
        let said = WITNESSES.map(|witness| say(&self.nodes[&id(witness)]));
        assert!(said.iter().all(|words| *words == said[0]), "{said:?}");
        said[0].clone()
    }

    #[track_caller]
    fn why(&self, task: u128) -> String {
        self.agreed(|node| {
            let why = node.why_waiting(self.now, TaskId::from_u128(task)).unwrap();
            why.describe_with(&|id| format!("r{}", id.as_u128()), &|id| {
                format!("t{}", id.as_u128())
            })
        })
    }

    #[track_caller]
    fn state(&self, robot: u128) -> String {
        self.agreed(|node| node.condition(self.now, id(robot).robot()).unwrap().name().into())
    }

    fn give(&mut self, task: u128, robot: u128, change: impl FnOnce(&mut TaskSpec)) {
        let mut spec = TaskSpec::new(TaskId::from_u128(task), vec![Stop::at(IN_BAY)]);
        change(&mut spec);
        let task = Task::new(spec.only_for(id(robot).robot())).unwrap();
        self.at(101).submit(task).unwrap();
        self.run(5);
    }

    /// The forecast turns at the door, in seconds.
    fn turns(&self) -> Vec<Option<u64>> {
        let door = self.nodes[&id(101)].resource_usage(self.now).next().unwrap();
        let robots = door.waiting.iter().filter(|user| user.watched.is_none());
        robots.map(|user| user.turn.map(|turn| turn.as_secs())).collect()
    }
}

#[test]
fn each_witness_names_the_full_resource_and_its_holder_under_each_strategy() {
    for strategy in [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid] {
        let mut site = Site::with(|config| config.strategy = strategy);
        site.hold("cleaner", "door", 1_000);
        site.give(1, 1, |_| ());
        site.give(2, 1, |_| ());
        assert_eq!(site.state(1), "travelling");
        site.ask(1);
        assert_eq!(site.state(1), "waiting");
        for task in [1, 2] {
            assert_eq!(site.why(task), "its robot r1 waits for door, held by cleaner");
        }
        site.hold("cleaner", "door", 0);
        assert_eq!(site.state(1), "travelling");
    }
}

#[test]
fn each_witness_says_why_no_robot_can_take_a_task_under_each_strategy() {
    for strategy in [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid] {
        let mut site = Site::with(|config| config.strategy = strategy);
        site.at(101).halt(id(1).robot(), true).unwrap();
        site.at(101).drain(id(2).robot(), Some(Drain::Finish)).unwrap();
        site.run(3);
        site.give(1, 1, |_| ());
        site.give(2, 2, |_| ());
        site.give(9, 9, |_| ());
        assert_eq!([site.state(1), site.state(2)], ["halted", "out of service"]);
        assert_eq!(site.why(1), "no robot takes it: r1: halted");
        assert_eq!(site.why(2), "no robot takes it: r2: out of service");
        assert_eq!(site.why(9), "the task is only for r9, which has not reported");
    }
}

#[test]
fn the_forecast_has_the_end_of_a_hold_also_of_one_that_is_queued() {
    let mut site = Site::new();
    site.hold("cleaner", "door", 1_000);
    site.hold("forklift", "door", 2_000);
    site.ask(1);
    site.ask(2);
    assert!(
        matches!(site.turns()[..], [Some(1_995..2_000), Some(2_005..2_010)]),
        "{:?}",
        site.turns()
    );
}

#[test]
fn the_forecast_has_the_end_of_long_work_in_a_resource() {
    let mut site = Site::new();
    site.give(1, 1, |spec| spec.stops[0].service = Duration::from_secs(600));
    site.ask(1);
    site.at(1).moved(IN_BAY.into()).unwrap();
    site.at(1).report(TaskId::from_u128(1), Report::Begun).unwrap();
    site.run(100);
    site.ask(2);
    assert!(
        matches!(site.turns()[..], [Some(495..=501)]),
        "{:?}",
        site.turns()
    );
}

#[test]
fn nobody_knows_the_turn_behind_a_halted_or_silent_robot() {
    let mut site = Site::new();
    (1..=3).for_each(|robot| site.send_in(robot, Priority::Normal));
    assert!(
        matches!(site.turns()[..], [Some(_), Some(_)]),
        "{:?}",
        site.turns()
    );
    site.at(101).halt(id(1).robot(), true).unwrap();
    site.run(2);
    assert_eq!(site.turns(), [None, None]);
    assert_eq!(site.why(2), "its robot r2 waits for door, held by r1 (halted)");
    site.at(101).halt(id(1).robot(), false).unwrap();
    site.run(2);
    assert!(
        matches!(site.turns()[..], [Some(_), Some(_)]),
        "{:?}",
        site.turns()
    );
    site.nodes.remove(&id(1));
    site.run(4);
    assert_eq!(site.state(1), "silent");
    assert_eq!(site.turns(), [None, None]);
}

#[test]
fn charging_is_told_from_the_way_there_the_queue_and_an_empty_battery() {
    let plug = Place::at(0.0, 30.0);
    let mut site = Site::with(|config| {
        let mut charger = Resource::new("plug", Kind::Charger);
        charger.stops.push(plug);
        config.resources.push(charger);
    });
    for (robot, level) in [(1, 0.1), (2, 0.1), (3, 0.0)] {
        site.at(robot).charged(level).unwrap();
        site.run(3);
    }
    let states = [1, 2, 3].map(|robot| site.state(robot));
    assert_eq!(states, ["going to a charger", "waiting for a charger", "empty"]);
    site.give(2, 2, |_| ());
    assert_eq!(site.why(2), "no robot takes it: r2: waiting for a charger");
    site.at(1).moved(plug.into()).unwrap();
    site.run(2);
    assert_eq!(site.state(1), "charging");
}

#[test]
fn a_robot_that_is_early_at_its_stop_waits() {
    let (mut site, stop) = (Site::new(), Place::at(0.0, 5.0));
    site.give(1, 1, |spec| {
        (spec.stops, spec.release) = (vec![Stop::at(stop)], Some(UtcTime::from_secs(30)));
    });
    // The robot sets out 15 s before the release.
    for _ in 0..20 {
        if site.state(1) == "idle" {
            site.run(1);
        }
    }
    assert_eq!(site.state(1), "travelling");
    site.at(1).moved(stop.into()).unwrap();
    site.run(2);
    assert_eq!(site.state(1), "waiting");
    assert!(site.why(1).starts_with("it is not released until "));
}
