//! Resources: nodes on a perfect network, step by step, and storms.

mod conditions;

use std::sync::Arc;
use std::time::Duration;

use fleet_core::ledger::Entry;
use fleet_core::planted::Bug;
use fleet_core::resource::{Kind, Move, Purpose, Region, Resource};
use fleet_core::sim::trial::run_storm;
use fleet_core::sim::{Scale, Storm};
use fleet_core::transport::Destination;
use fleet_core::{
    Ability, BatterySpec, Config, Euclidean, Node, NodeId, Output, Place, Point, Priority, Report,
    ReportError, Robot, RobotSpec, Scheduling, Stop, Strategy, Task, TaskId, TaskSpec, Time, Turn, UtcTime,
};

use crate::effort::pick;
use crate::planted::search;
use crate::testbed::{Frame, Script, Testbed};

mod bodies;

const WITNESSES: [u128; 3] = [101, 102, 103];
const IN_BAY: Place = Place::at(3.0, 0.0);
/// The kinds of the frames about resources, and about the bodies in them.
const RESOURCES: u8 = 64;
const BODIES: u8 = 71;

fn id(number: u128) -> NodeId {
    NodeId::from_u128(number)
}

/// Three robots stand before a door, behind which is a bay for two.
type Site = Testbed<Rig>;

struct Rig {
    config: Config,
    map: Euclidean,
    /// The frames and journal entries about resources, in hexadecimal. The frames lack their version.
    written: Vec<String>,
    /// The same about the bodies in resources.
    of_bodies: Vec<String>,
    /// The nodes to and from which all frames about bodies are lost.
    deaf: Vec<NodeId>,
}

fn line(what: &str, bytes: &[u8]) -> String {
    let hex: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    format!("{what} {hex}")
}

impl Script for Rig {
    type Key = NodeId;

    fn observe(site: &mut Site, from: NodeId, output: &Output) {
        match output {
            Output::Store(entry @ Entry::Resource(_)) => site.written.push(line("entry", &entry.encode())),
            Output::Store(entry @ Entry::Presence(_)) => site.of_bodies.push(line("entry", &entry.encode())),
            Output::Send(sent) if sent.frame[1] == RESOURCES => {
                site.written.push(line("frame", &sent.frame[1..]))
            }
            Output::Send(sent) if sent.frame[1] == BODIES => {
                let is_deaf = |node: &NodeId| *node == from || sent.to == Destination::Node(*node);
                if !site.deaf.iter().any(is_deaf) {
                    site.of_bodies.push(line("frame", &sent.frame[1..]));
                }
            }
            _ => {}
        }
    }

    fn carry(&mut self, Frame { from, to, bytes }: Frame<NodeId>) -> Option<Arc<[u8]>> {
        let is_lost = bytes[1] == BODIES && [from, to].iter().any(|node| self.deaf.contains(node));
        (!is_lost).then_some(bytes)
    }
}

impl Site {
    fn new() -> Self {
        Self::with(|_| ())
    }

    fn with(change: impl FnOnce(&mut Config)) -> Self {
        let mut config = Config::new(id(101));
        config.witnesses = WITNESSES.map(id).into();
        for (name, kind, capacity, x) in [("door", Kind::Door, 1, 1.0), ("bay", Kind::Bay, 2, 2.5)] {
            let mut resource = Resource::new(name, kind);
            resource.capacity = capacity;
            resource.regions = vec![Region::between(Point::new(x, -1.0), Point::new(x + 1.0, 1.0))];
            config.resources.push(resource);
        }
        change(&mut config);
        let battery = Some(BatterySpec {
            capacity: 1e6,
            level: 1.0,
            reserve: 0.0,
            per_metre: 1e3,
            per_second: 0.0,
        });
        let body = |k| {
            Robot::new(RobotSpec {
                battery,
                ..RobotSpec::new(id(k).robot(), Place::at(0.0, 0.0))
            })
            .unwrap()
        };
        let robots = (1..=3).map(|k| (id(k), Node::robot(config.clone(), body(k), 1).unwrap()));
        let rig = Rig {
            config: config.clone(),
            map: Euclidean,
            written: Vec::new(),
            of_bodies: Vec::new(),
            deaf: Vec::new(),
        };
        let mut site = Testbed::empty(Time::ZERO, rig);
        site.nodes.extend(robots);
        WITNESSES.into_iter().for_each(|witness| site.start(witness, 1));
        site.run(2);
        site
    }

    fn start(&mut self, witness: u128, boot: u32) {
        let node = Node::coordinator(self.config.clone(), id(witness), boot).unwrap();
        self.nodes.insert(id(witness), node);
    }

    fn at(&mut self, node: u128) -> Turn<'_> {
        self.nodes
            .get_mut(&id(node))
            .unwrap()
            .turn(self.now, &mut self.script.map)
    }

    fn run(&mut self, seconds: u32) {
        (0..seconds * 10).for_each(|_| self.advance(Duration::from_millis(100)));
    }

    /// Gives the robot a task in the bay, and lets it ask for the way.
    fn send_in(&mut self, robot: u128, priority: Priority) {
        let mut spec = TaskSpec::new(TaskId::from_u128(robot), vec![Stop::at(IN_BAY)]);
        (spec.priority, spec.needs) = (priority, [Ability::of_robot(id(robot).robot())].into());
        self.at(101).submit(Task::new(spec).unwrap()).unwrap();
        self.run(2);
        self.ask(robot);
    }

    fn ask(&mut self, robot: u128) {
        assert_eq!(self.at(robot).next_move(Some(IN_BAY)), Move::Wait);
        self.run(1);
    }

    fn hold(&mut self, robot: &str, resource: &str, seconds: u64) {
        self.at(101)
            .hold_for(robot, resource, Duration::from_secs(seconds))
            .unwrap();
        self.run(1);
    }

    fn epoch(&self, robot: u128) -> Option<u64> {
        Some(
            self.nodes[&id(robot)]
                .resource_permit(&Purpose::Way, self.now)?
                .epoch,
        )
    }
}

#[test]
fn a_robot_takes_door_and_bay_together_or_not_at_all() {
    let mut site = Site::new();
    site.hold("forklift", "bay", 10);
    site.hold("tug", "bay", 100);
    site.ask(1);
    let usage = site.nodes[&id(102)].resource_usage(site.now);
    assert!(
        usage
            .map(|it| (it.holders.len(), it.waiting.len()))
            .eq([(0, 1), (2, 1)])
    );
    site.run(10);
    assert_eq!(site.at(1).next_move(Some(IN_BAY)), Move::Direct);
}

#[test]
fn an_urgent_robot_goes_first_unless_another_has_waited_for_a_minute() {
    for (waited, first) in [(50, 2), (60, 1)] {
        let mut site = Site::new();
        site.hold("forklift", "door", 100);
        site.send_in(1, Priority::Low);
        site.run(waited);
        site.send_in(2, Priority::Critical);
        site.hold("forklift", "door", 0);
        assert!(
            site.epoch(first).is_some() && site.epoch(3 - first).is_none(),
            "{waited}"
        );
    }
}

#[test]
fn a_robot_that_drives_in_without_a_lease_has_no_permit() {
    let (mut site, task) = (Site::new(), TaskId::from_u128(1));
    site.hold("forklift", "door", 100);
    site.send_in(1, Priority::Normal);
    assert!(site.at(1).permit(task).is_some());
    site.at(1).moved(IN_BAY.into()).unwrap();
    assert_eq!(site.at(1).permit(task), None);
    assert_eq!(
        site.at(1).report(task, Report::Begun),
        Err(ReportError::NoResource)
    );
    site.hold("forklift", "door", 0);
    assert!(site.at(1).permit(task).is_some());
    assert_eq!(site.at(1).report(task, Report::Begun), Ok(()));
}

#[test]
fn a_robot_takes_the_charger_with_the_least_wait_plus_drive() {
    // The near charger saves a drive of 90 s. Robot 1 charges there at this rate, and stalls at this level.
    for (rate, most, charger, waits) in [
        (0.001, 1.0, "far", 0..2),
        (0.01, 1.0, "near", 55..65),
        (0.01, 0.89, "far", 88..93),
    ] {
        let mut site = Site::with(|config| {
            for (name, y) in [("near", 10.0), ("far", 100.0)] {
                let mut charger = Resource::new(name, Kind::Charger);
                charger.stops.push(Place::at(0.0, y));
                config.resources.push(charger);
            }
        });
        let granted = (0..200).find_map(|second| {
            site.at(1)
                .charged(f64::min(0.2 + rate * f64::from(second), most))
                .unwrap();
            site.at(2).charged(if second < 10 { 1.0 } else { 0.2 }).unwrap();
            site.run(1);
            let grant = site.nodes[&id(2)].resource_permit(&Purpose::Charging, site.now)?;
            Some((grant.slots[0].resource.clone(), second - 10))
        });
        assert!(
            granted
                .as_ref()
                .is_some_and(|(name, wait)| name == charger && waits.contains(wait)),
            "{rate}, {most}: {granted:?}"
        );
    }
}

/// Robot 1 has little charge to spare and stands 20 m from a task, robot 2 is full and `rival` metres from it. The only
/// charger is 10 m behind the task. Robot 3 has shown there that a battery fills in 100 s.
fn site_with_charger(strategy: Strategy, level: f64, rival: f64) -> Site {
    let mut site = Site::with(|config| {
        let mut charger = Resource::new("charger", Kind::Charger);
        charger.stops.push(Place::at(0.0, 30.0));
        config.resources.push(charger);
        (config.strategy, config.objective.flowtime) = (strategy, 1.0);
    });
    site.at(1).charged(level).unwrap();
    site.at(2).moved(Place::at(-rival, 20.0).into()).unwrap();
    site.at(3).moved(Place::at(0.0, 30.0).into()).unwrap();
    for percent in 20..=90 {
        site.at(3).charged(f64::from(percent) / 100.0).unwrap();
        site.run(1);
    }
    site.at(3).moved(Place::at(600.0, 0.0).into()).unwrap();
    site.run(6);
    site
}

impl Site {
    /// Submits the task of [`site_with_charger`], and returns the robot that gets it.
    fn winner(&mut self) -> Option<u128> {
        let task = TaskId::from_u128(1);
        let spec = TaskSpec::new(task, vec![Stop::at(Place::at(0.0, 20.0))]);
        self.at(101).submit(Task::new(spec).unwrap()).unwrap();
        self.run(8);
        (1..=3).find(|robot| self.at(*robot).permit(task).is_some())
    }

    /// Where the leader expects `robot` to be free, and in how many seconds.
    fn free(&self, robot: u128) -> (Place, u64) {
        let mut members = self.nodes[&id(101)].members();
        let member = members.find(|member| member.robot().id() == id(robot).robot());
        let (place, busy) = member.unwrap().free(self.now);
        (place, busy.as_secs())
    }
}

#[test]
fn a_bid_contains_the_charging_that_the_task_makes_necessary() {
    // A metre of the task costs 3. Robot 1 asks 60, and 20 + 66 more if it must charge. A queue adds about 45.
    for (level, rival, has_queue, winner) in [
        (0.28, 40.0, false, 1),
        (0.26, 40.0, false, 2),
        (0.26, 55.0, false, 1),
        (0.26, 55.0, true, 2),
    ] {
        for strategy in [Strategy::Centralized, Strategy::Distributed] {
            let mut site = site_with_charger(strategy, level, rival);
            if has_queue {
                site.hold("forklift", "charger", 100);
                site.run(1);
            }
            assert_eq!(
                site.winner(),
                Some(winner),
                "{level}, {rival}, {has_queue}, {strategy:?}"
            );
        }
    }
}

#[test]
fn a_robot_is_free_only_after_it_has_charged() {
    let (mut site, charger) = (
        site_with_charger(Strategy::Centralized, 0.26, 500.0),
        Place::at(0.0, 30.0),
    );
    assert_eq!(site.winner(), Some(1));
    // 20 s to the task, 10 s to the charger, and 66 s there.
    assert!(
        matches!(site.free(1), (place, 90..100) if place == charger),
        "{:?}",
        site.free(1)
    );
    site.hold("forklift", "charger", 100);
    site.at(2).moved(Place::at(0.0, 40.0).into()).unwrap();
    site.at(2).charged(0.2).unwrap();
    site.run(4);
    // The 95 s that are left of the hold, 10 s to the charger, and 70 s there.
    assert!(
        matches!(site.free(2), (place, 170..180) if place == charger),
        "{:?}",
        site.free(2)
    );
}

#[test]
fn turns_are_forecast_from_the_queue_and_earlier_holds() {
    let mut site = Site::new();
    site.hold("forklift", "door", 40);
    site.run(45);
    site.hold("forklift", "door", 100);
    site.ask(1);
    site.ask(2);
    let door = site.nodes[&id(102)].resource_usage(site.now).next().unwrap();
    let turns: Vec<_> = door
        .waiting
        .iter()
        .map(|user| user.turn.unwrap().as_secs_f64().round())
        .collect();
    assert_eq!(turns, [37.0, 77.0]);
}

#[test]
fn a_robot_that_waits_with_a_begun_task_loses_its_next_task_to_a_free_robot() {
    for (scheduling, is_blocked) in [Scheduling::AuctionBased, Scheduling::PlanBased]
        .into_iter()
        .flat_map(|it| [(it, false), (it, true)])
    {
        let mut site =
            Site::with(|config| (config.scheduling, config.objective.flowtime) = (scheduling, 1.0));
        site.nodes.remove(&id(3));
        site.at(2).moved(Place::at(0.0, 30.0).into()).unwrap();
        site.hold("forklift", "door", 200);
        site.run(205);
        site.hold("forklift", "door", if is_blocked { 200 } else { 0 });
        let [begun, next] = [1, 2].map(TaskId::from_u128);
        let task = |id, places: &[Place]| {
            Task::new(TaskSpec::new(id, places.iter().copied().map(Stop::at).collect())).unwrap()
        };
        site.at(101)
            .submit(task(begun, &[Place::at(0.0, 0.0), IN_BAY]))
            .unwrap();
        site.run(2);
        site.at(1).report(begun, Report::Begun).unwrap();
        site.at(1).report(begun, Report::StopDone).unwrap();
        site.at(101).submit(task(next, &[Place::at(3.0, 3.0)])).unwrap();
        site.run(2);
        assert!(site.at(1).permit(next).is_some());
        site.ask(1);
        site.run(5);
        assert_eq!(site.at(2).permit(next).is_some(), is_blocked, "{scheduling:?}");
    }
}

#[test]
fn epochs_rise_although_the_witnesses_lose_their_journals_in_turn() {
    let mut site = Site::new();
    site.ask(1);
    let first = site.epoch(1).unwrap();
    site.nodes.remove(&id(1));
    for witness in WITNESSES {
        site.start(witness, 2);
        site.run(10);
    }
    site.at(101).free_resources(id(1).robot(), None).unwrap();
    site.ask(2);
    assert!(site.epoch(2) > Some(first));
}

#[test]
fn a_lease_outlasts_a_change_of_the_witnesses_and_epochs_rise() {
    for keeps in [true, false] {
        let mut site = Site::new();
        site.ask(1);
        let first = site.epoch(1);
        if !keeps {
            site.at(1).next_move(None);
        }
        (site.config.edition, site.config.successors) = (2, vec![id(104)]);
        site.config
            .successors
            .extend([102, 103].map(id).into_iter().filter(|_| keeps));
        let (old, new) = (site.config.witnesses.clone(), site.config.successors.clone());
        for node in site.nodes.values_mut() {
            node.change_witnesses(site.now, 2, old.clone(), new.clone())
                .unwrap();
        }
        site.start(104, 1);
        site.run(15);
        site.nodes.retain(|id, _| new.contains(id) || !old.contains(id));
        for node in site.nodes.values_mut() {
            node.change_witnesses(site.now, 3, new.clone(), Vec::new())
                .unwrap();
        }
        site.ask(2);
        site.run(10);
        match keeps {
            true => assert_eq!((site.epoch(1), site.epoch(2)), (first, None)),
            false => assert!(site.epoch(2) > first),
        }
    }
}

#[test]
fn entries_keep_their_recorded_format() {
    let mut site = Site::new();
    site.start(103, 2);
    site.run(10);
    site.hold("forklift", "door", 1);
    site.ask(1);
    site.written.retain(|line| line.starts_with("entry"));
    site.written.sort();
    site.written.dedup();
    let recorded = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/formats/resources-1.txt"));
    assert_eq!(site.written, recorded.unwrap().lines().collect::<Vec<_>>());
}

#[test]
fn storms_keep_the_promises() {
    let scale = Scale {
        robots: 4,
        tasks: 10,
        ..Scale::SMALL
    };
    // In 494, a robot keeps winning back a task that the plan takes from it.
    // In 2261, a witness restarts before it has stored a task, and another one fails for good.
    // In the last two, the plan wants to move a task to a robot that may not use a resource on the way.
    for seed in (0..pick(2, 10)).chain([494, 2261, 395, 1035]) {
        assert_eq!(
            run_storm(&Storm::draw(seed, scale).with_resources()).violation,
            None,
            "{seed}"
        );
    }
}

#[test]
fn a_robot_gives_up_a_charger_that_it_may_not_drive_to() {
    let scale = Scale {
        strategy: Strategy::Hybrid,
        ..Scale::SMALL
    };
    // The storm also has a plan that wants a robot behind a resource that the robot may not use.
    let storm = Storm::draw(22, scale).with_resources();
    assert_eq!(run_storm(&storm).violation, None);
}

#[test]
fn storms_find_the_planted_bugs() {
    let promises = ["R1", "R2", "R1", "R2", "R3", "R4", "B2"];
    for (bug, promise) in Bug::OF_RESOURCES.into_iter().zip(promises) {
        search(bug, promise, |seed| {
            run_storm(&Storm::draw(seed, Scale::SMALL).with_resources()).violation
        });
    }
}

#[test]
fn storms_find_overtaking_at_chargers_and_in_resources_for_several() {
    for (kind, capacity) in [("charger", 1), ("zone", 2)] {
        search(Bug::UnfairQueue, "R4", |seed| {
            let storm = Storm::draw(seed, Scale::SMALL).with_resources();
            let is_sought = |it: &&Resource| it.name.starts_with(kind) && it.capacity == capacity;
            let sought: Vec<&Resource> = storm.config.resources.iter().filter(is_sought).collect();
            sought.first()?;
            let violation = run_storm(&storm).violation;
            violation.filter(|broken| sought.iter().any(|it| broken.what.contains(&it.name)))
        });
    }
}

#[test]
fn a_robot_that_starts_in_a_bay_does_not_hold_it_until_its_task_is_released() {
    let scale = Scale {
        robots: 2,
        tasks: 1,
        ..Scale::SMALL
    };
    let mut storm = Storm::draw(0, scale);
    let start = storm.robots[0].pose().place;
    // Robot 2 gets the task while it waits for robot 1 to leave.
    storm.robots[1].moved(start.into()).unwrap();
    let mut bay = Resource::new("bay", Kind::Bay);
    bay.regions
        .extend(start.point().map(|at| Region::between(at, at).grown(10.0)));
    let mut spec = TaskSpec::new(TaskId::from_u128(1), vec![Stop::at(start)]);
    spec.release = Some(UtcTime::from_secs(250));
    spec.needs = [Ability::of_robot(storm.robots[1].id())].into();
    (storm.config.resources, storm.tasks) = (vec![bay], vec![(Duration::ZERO, Task::new(spec).unwrap())]);
    (
        storm.mishaps,
        storm.breakdowns,
        storm.partitions,
        storm.commands,
        storm.spikes,
        storm.faults,
    ) = Default::default();
    assert_eq!(run_storm(&storm).violation, None);
}
