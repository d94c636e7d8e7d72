//! Staged settings that prove something, and decisions of the leader that are not lost.

use std::time::Duration;

use fleet_core::health::{Effect, Restriction};
use fleet_core::rollout::{self, Artefact, Command, CommandError, Software};
use fleet_core::settings::{Change, DOCUMENT, FleetSettings, Item, Key, Layer, Parameter, Value};
use fleet_core::sim::{Arrivals, Setup, Sim};
use fleet_core::{Config, Euclidean, Event, Node, NodeId, Output, Place, Robot, RobotId, RobotSpec};
use fleet_core::{Stop, Task, TaskId, TaskSpec, Time, Turn, UtcTime};

use crate::testbed::{Lossless, Testbed};

const CHIEF: NodeId = NodeId::from_u128(100);
const ROBOTS: [RobotId; 3] = [
    RobotId::from_u128(1),
    RobotId::from_u128(2),
    RobotId::from_u128(3),
];

type Items = Vec<(Key, Item)>;

fn value(layer: Layer, name: &str, value: impl Into<Value>) -> (Key, Item) {
    (Key::Value(layer, name.into()), Item::Value(value.into()))
}

fn group(name: &str, robots: &[RobotId]) -> (Key, Item) {
    (
        Key::Members(name.into()),
        Item::Members(robots.iter().copied().collect()),
    )
}

fn change(settings: &FleetSettings, stage: Option<&str>, items: Items) -> Change {
    let mut change = Change::new(settings, "anna", "test");
    change.stage = stage.map(String::from);
    items.into_iter().for_each(|(key, item)| change.set(key, item));
    change
}

fn changed(settings: &FleetSettings, stage: Option<&str>, items: Items) -> Result<FleetSettings, String> {
    let next = settings.changed(&change(settings, stage, items), UtcTime::from_secs(1));
    next.map_err(|error| error.to_string())
}

fn robot(id: RobotId) -> Robot {
    Robot::new(RobotSpec::new(id, Place::at(0.0, 0.0))).unwrap()
}

/// The first two robots try `speed` for 5 s, and have 5 s more.
fn trial(speed: f64) -> Items {
    vec![
        group("canary", &ROBOTS[..2]),
        value(Layer::Fleet, "speed", speed),
        value(Layer::Fleet, "promote_after", 5.0),
        value(Layer::Fleet, "promote_timeout", 5.0),
    ]
}

/// A coordinator, and then three robots.
type Fleet = Testbed<Lossless>;

fn fleet(frame: usize) -> Fleet {
    let mut config = Config::new(CHIEF);
    config.limits.frame = frame;
    let robots = ROBOTS.map(|id| Node::robot(config.clone(), robot(id), 1).unwrap());
    let chief = Node::coordinator(config, CHIEF, 1).unwrap();
    let mut fleet = Testbed::lossless([chief].into_iter().chain(robots));
    fleet.run(2);
    fleet
}

impl Fleet {
    fn run(&mut self, seconds: u64) {
        (0..seconds * 10).for_each(|_| self.advance(Duration::from_millis(100)));
    }

    fn at<R>(&mut self, node: usize, call: impl FnOnce(&mut Turn<'_>) -> R) -> R {
        let now = self.now;
        call(&mut self.node(node).turn(now, &mut Euclidean))
    }

    fn set(&mut self, stage: Option<&str>, items: Items) {
        let change = change(self.settings(), stage, items);
        self.at(0, |turn| turn.change_settings(&change)).unwrap();
        self.run(1);
    }

    fn set_ill(&mut self, node: usize, is_ill: bool) {
        let effect = if is_ill { Effect::Drain } else { Effect::None };
        self.at(node, |turn| turn.restrict(Restriction::new(effect, [])))
            .unwrap();
    }

    fn settings(&self) -> &FleetSettings {
        self.nodes[&0].fleet_settings()
    }

    fn last_why(&self) -> &str {
        &self.settings().history().last().unwrap().why
    }
}

#[test]
fn only_what_a_robot_of_the_group_runs_can_be_staged() {
    let of = |name: &str| Layer::Group(name.into());
    let groups = [
        group("canary", &ROBOTS[..1]),
        group("rest", &ROBOTS[1..]),
        group("none", &[]),
    ];
    let mut items = vec![
        value(of("canary"), "speed", 1.8),
        value(Layer::Fleet, "gather", 1.0),
    ];
    items.extend(groups);
    let stable = changed(&FleetSettings::default(), None, items).unwrap();
    let strategy = Value::Text("hybrid".into());
    for (item, message) in [
        (
            value(Layer::Fleet, "auction", 3600.0),
            "fleet.auction: is for the orchestrators",
        ),
        (
            value(Layer::Fleet, "strategy", strategy),
            "fleet.strategy: is for the orchestrators",
        ),
        (
            value(Layer::Fleet, "speed", 2.0),
            "group.canary.speed overrides it",
        ),
        (
            value(of("rest"), "charge_below", 0.4),
            "group.rest.charge_below: no robot of canary",
        ),
        (
            value(Layer::Robot(ROBOTS[2]), "speed", 0.4),
            "speed: no robot of canary",
        ),
        (group("canary", &[]), "stage: the group has no robot"),
    ] {
        let error = changed(&stable, Some("canary"), vec![item.clone()]).unwrap_err();
        assert!(error.contains(message), "{error}");
        changed(&stable, None, vec![item]).unwrap();
    }
    let mut unset = change(&stable, Some("canary"), Vec::new());
    let mut without = stable.values().clone();
    without.remove(&Key::Value(Layer::Fleet, "gather".into()));
    unset.replace(stable.values(), &without);
    assert!(stable.changed(&unset, UtcTime::from_secs(2)).is_err());

    let horn = (
        Key::Parameter("horn".into()),
        Item::Parameter(Parameter::new(1.0.into())),
    );
    for items in [
        vec![value(Layer::Fleet, "speed", 1.8)],
        vec![value(Layer::Fleet, "charge_below", 0.4)],
        vec![horn, value(of("canary"), "horn", 2.0)],
    ] {
        changed(&stable, Some("canary"), items).unwrap();
    }
}

#[test]
fn a_fault_from_before_a_trial_does_not_count_against_it() {
    let mut fleet = fleet(65_536);
    fleet.set_ill(2, true);
    fleet.set(Some("canary"), trial(0.5));
    fleet.run(6);
    assert_eq!(fleet.last_why(), "promoted: canary has stayed healthy");

    // A robot that has recovered is judged like any other.
    fleet.set(Some("canary"), trial(0.6));
    fleet.set_ill(2, false);
    fleet.run(1);
    fleet.set_ill(2, true);
    fleet.run(2);
    assert!(
        fleet.last_why().ends_with("became unhealthy"),
        "{}",
        fleet.last_why()
    );
}

#[test]
fn a_group_of_ill_and_halted_robots_promotes_nothing() {
    let mut fleet = fleet(65_536);
    fleet.at(0, |turn| turn.halt(ROBOTS[0], true)).unwrap();
    fleet.set_ill(2, true);
    fleet.set(Some("canary"), trial(0.5));
    fleet.run(11);
    assert_eq!(
        fleet.last_why(),
        "rolled back: no robot of the group is healthy and in service"
    );

    // Nor does the time count in which the only canary stood still.
    fleet.at(0, |turn| turn.halt(ROBOTS[1], true)).unwrap();
    fleet.set(Some("canary"), trial(0.5));
    fleet.run(6);
    assert_eq!(fleet.settings().stage(), Some("canary"));
}

#[test]
fn a_canary_with_a_value_of_its_own_promotes_nothing() {
    let mut fleet = fleet(65_536);
    fleet.set(None, vec![value(Layer::Robot(ROBOTS[0]), "speed", 1.0)]);
    fleet.at(0, |turn| turn.halt(ROBOTS[1], true)).unwrap();
    fleet.set(Some("canary"), trial(0.5));
    fleet.run(11);
    assert!(
        fleet.last_why().starts_with("rolled back"),
        "{}",
        fleet.last_why()
    );
}

#[test]
fn settings_change_and_roll_back_however_small_the_frames_are() {
    let mut fleet = fleet(8_192);
    let note = |k: usize, length: usize| value(Layer::Fleet, "note", Value::Text(format!("{k:length$}")));
    let declared = Item::Parameter(Parameter::new(Value::Text(String::new())));
    fleet.set(None, vec![(Key::Parameter("note".into()), declared)]);
    for (k, length) in [500; 20].into_iter().chain([7_000, 7_000, 3_000]).enumerate() {
        fleet.set(None, vec![note(k, length)]);
    }
    let stable = fleet.settings().values().clone();
    fleet.set(Some("canary"), [trial(0.5), vec![note(0, 3_000)]].concat());
    fleet.set_ill(1, true);
    fleet.run(2);
    assert_eq!(
        (fleet.settings().version(), fleet.settings().values()),
        (26, &stable)
    );
}

#[test]
fn the_leader_tells_once_of_a_rollback_that_it_cannot_store() {
    let mut config = Config::new(CHIEF);
    let mut roomy = Node::coordinator(config.clone(), CHIEF, 1).unwrap();
    let long = Item::Parameter(Parameter::new(Value::Text("x".repeat(9_000))));
    for (stage, items) in [
        (None, vec![(Key::Parameter("note".into()), long)]),
        (Some("canary"), trial(0.5)),
    ] {
        let change = change(roomy.fleet_settings(), stage, items);
        roomy
            .change_settings(Time::ZERO, &change, &mut Euclidean)
            .unwrap();
    }
    config.limits.frame = 8_192;
    let mut node = Node::coordinator(config, CHIEF, 2)
        .unwrap()
        .with_memory(roomy.memory())
        .unwrap();
    let mut told = Vec::new();
    for tick in 0..300 {
        node.handle_timeout(Time::from_micros(tick * 100_000), &mut Euclidean);
        while let Some(output) = node.poll_output() {
            if let Output::Event(Event::NotStored { name, why }) = output {
                told.push((name, why.contains("7680 allowed")));
            }
        }
    }
    assert_eq!(told, [(DOCUMENT.to_owned(), true)]);
}

#[test]
fn a_rollout_of_a_later_format_is_not_overwritten() {
    let mut fleet = fleet(65_536);
    fleet.at(1, |turn| turn.set_software(Software::new("1"))).unwrap();
    fleet
        .at(0, |turn| turn.write_document(rollout::DOCUMENT, 0, vec![2, 0]))
        .unwrap();
    fleet.run(1);
    let start = Command::Start(Artefact::new("2", "robot", [0; 32]), Box::default());
    assert_eq!(
        fleet.at(0, |turn| turn.command_rollout(1, start)),
        Err(CommandError::Unreadable)
    );
}

#[test]
fn a_writer_does_not_take_the_change_of_another_for_its_own() {
    let before = FleetSettings::default();
    let [slow, fast] =
        [0.5, 2.0].map(|speed| change(&before, None, vec![value(Layer::Fleet, "speed", speed)]));
    let after = before.changed(&slow, UtcTime::from_secs(1)).unwrap();
    let empty = change(&before, None, Vec::new());
    let found = [&slow, &fast, &empty].map(|change| after.version_made_by(change));
    assert_eq!(found, [Some(1), None, None]);
}

#[test]
fn speed_limits_the_plans_of_robot_and_coordinator() {
    let mut fleet = fleet(65_536);
    for (limit, speed) in [(0.25, 0.25), (3.0, 1.0)] {
        fleet.set(None, vec![value(Layer::Fleet, "speed", limit)]);
        fleet.run(2);
        let members = fleet.nodes[&0].members();
        assert!(members.map(|member| member.robot().speed()).eq([speed; 3]));
    }
    let task = TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(10.0, 0.0))]);
    fleet.at(0, |turn| turn.submit(Task::new(task).unwrap())).unwrap();
    fleet.run(3);
    let arrival = |fleet: &Fleet| {
        let mut plans = fleet.nodes.values().flat_map(Node::plan);
        plans.next().unwrap().1.end
    };
    let before = arrival(&fleet);
    fleet.set(None, vec![value(Layer::Fleet, "speed", 0.1)]);
    // The 10 m take 90 s more, and this test's robot has not moved in the meantime.
    let delay = arrival(&fleet).since(before).as_secs();
    assert!((90..=94).contains(&delay), "{delay}");
}

#[test]
fn speed_slows_a_simulated_body_on_its_way() {
    let task = TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(20.0, 0.0))]);
    let tasks = Arrivals::Timed(vec![(Duration::ZERO, Task::new(task).unwrap())]);
    let setup = Setup::new(
        Config::new(CHIEF),
        Box::new(Euclidean),
        vec![robot(ROBOTS[0])],
        tasks,
    );
    let mut sim = Sim::new(setup).unwrap();
    let slow = [value(Layer::Fleet, "speed", 0.1)].into_iter().collect();
    sim.change_settings(Time::from_secs(10), slow, None).unwrap();
    let mut is_done_at = |seconds| {
        while sim.step(Time::from_secs(seconds), &mut ()) {}
        let mut states = sim.nodes().filter_map(|node| node.state(TaskId::from_u128(7)));
        states.any(|state| state.phase.is_terminal())
    };
    assert_eq!([is_done_at(105), is_done_at(150)], [false, true]);
}
