//! The settings of a fleet, and the store below them.

use std::sync::Arc;
use std::time::Duration;

use fleet_core::health::{Effect, Restriction};
use fleet_core::planted::{Bug, plant};
use fleet_core::settings::{Change, FleetSettings, Item, Key, Layer, Parameter, Value};
use fleet_core::sim::settings::storm;
use fleet_core::sim::trial::Coverage;
use fleet_core::sim::{Arrivals, Setup, Sim};
use fleet_core::store::{MAX_DOCUMENTS, MAX_VALUE, Outcome, WriteError};
use fleet_core::{Config, Drain, Euclidean, Event, Node, NodeId, Output, Place, Robot, RobotId, RobotSpec};
use fleet_core::{Report, Stop, Strategy, Task, TaskId, TaskSpec, Time, UtcTime};

use crate::testbed::{Frame, Script, Testbed};

const ROBOT: RobotId = RobotId::from_u128(1);
const ABSENT: RobotId = RobotId::from_u128(2);

fn value(layer: Layer, name: &str, value: Value) -> (Key, Item) {
    (Key::Value(layer, name.into()), Item::Value(value))
}

fn declare(name: &str, parameter: Parameter) -> (Key, Item) {
    (Key::Parameter(name.into()), Item::Parameter(parameter))
}

fn change(settings: &FleetSettings, stage: Option<&str>, items: Vec<(Key, Item)>) -> Change {
    let mut change = Change::new(settings, "anna", "test");
    change.stage = stage.map(String::from);
    items.into_iter().for_each(|(key, item)| change.set(key, item));
    change
}

fn changed(
    settings: &FleetSettings,
    stage: Option<&str>,
    items: Vec<(Key, Item)>,
) -> Result<FleetSettings, String> {
    settings
        .changed(&change(settings, stage, items), UtcTime::from_secs(1))
        .map_err(|error| error.to_string())
}

fn through(groups: &str) -> (Key, Item) {
    value(Layer::Fleet, "promote_through", Value::Text(groups.into()))
}

/// A new speed on trial for 10 s, in the group `a` and then in `b`, which also has an absent robot.
fn trial_items() -> Vec<(Key, Item)> {
    vec![
        (Key::Members("b".into()), Item::Members([ROBOT, ABSENT].into())),
        value(Layer::Group("a".into()), "speed", 2.0.into()),
        value(Layer::Fleet, "promote_after", Value::Integer(10)),
        value(Layer::Fleet, "promote_timeout", Value::Integer(5)),
        through("a, b"),
    ]
}

fn first_items() -> Vec<(Key, Item)> {
    let group = |name: &str| (Key::Members(name.into()), Item::Members([ROBOT].into()));
    vec![
        declare(
            "speed",
            Parameter::new(1.0.into()).with_range(Some(0.1), Some(2.0)),
        ),
        declare("note", Parameter::new(Value::Text(String::new()))),
        declare("horn", Parameter::new(Value::Bool(false))),
        group("a"),
        group("b"),
        value(Layer::Fleet, "attempts", Value::Integer(1)),
        value(Layer::Group("a".into()), "speed", 0.5.into()),
        value(Layer::Robot(ROBOT), "horn", Value::Bool(true)),
    ]
}

fn first() -> FleetSettings {
    changed(&FleetSettings::default(), None, first_items()).unwrap()
}

/// A robot that is the first of this many witnesses.
fn node(witnesses: u128, boot: u32) -> Node {
    let config = Config {
        witnesses: (1..=witnesses).map(NodeId::from_u128).collect(),
        ..Config::new(ROBOT.node())
    };
    Node::robot(
        config,
        Robot::new(RobotSpec::new(ROBOT, Place::at(0.0, 0.0))).unwrap(),
        boot,
    )
    .unwrap()
}

fn set(node: &mut Node, stage: Option<&str>, items: Vec<(Key, Item)>) {
    let change = change(node.fleet_settings(), stage, items);
    node.turn(Time::ZERO, &mut Euclidean)
        .change_settings(&change)
        .unwrap();
}

#[test]
fn storms_lose_and_mix_no_settings() {
    let mut all = Coverage::default();
    for seed in 0..10 {
        let (violation, coverage) = storm(seed);
        assert_eq!(violation, None, "seed {seed}");
        all.add(&coverage);
    }
    assert!(all.of("trial: promoted to all") > 0 && all.of("trial: rolled back") > 0);
}

#[test]
fn storms_find_planted_bugs() {
    for (bug, promise) in [
        (Bug::LateCopyWins, "C2"),
        (Bug::BrokenPromise, "C1"),
        (Bug::BlindWrite, "C1"),
        (Bug::VoteNotStored, "C1"),
    ] {
        crate::planted::search(bug, promise, |seed| storm(seed).0);
    }
}

/// The frames of the store from and to this witness are lost.
struct Cut(Option<u128>);

impl Script for Cut {
    type Key = u128;

    fn carry(&mut self, Frame { from, to, bytes }: Frame<u128>) -> Option<Arc<[u8]>> {
        let is_lost = bytes[1] == 65 && [Some(from), Some(to)].contains(&self.0);
        (!is_lost).then_some(bytes)
    }
}

/// Runs witnesses for 20 seconds.
fn run(bed: &mut Testbed<Cut>, cut: Option<u128>) {
    bed.script = Cut(cut);
    (0..200).for_each(|_| bed.advance(Duration::from_millis(100)));
}

#[test]
fn a_witness_without_its_journal_votes_only_after_it_has_copied_the_documents() {
    for (bug, survivor) in [(None, 1), (Some(Bug::NoDocumentCatchUp), 2)] {
        plant(bug);
        let witness =
            |id, boot| Node::coordinator(node(3, 1).config().clone(), NodeId::from_u128(id), boot).unwrap();
        let mut bed = Testbed::empty(Time::ZERO, Cut(None));
        bed.nodes.extend([1, 2, 3].map(|id| (id, witness(id, 1))));
        bed.node(1)
            .write_document(Time::ZERO, "a", 0, vec![1], &mut Euclidean)
            .unwrap();
        run(&mut bed, Some(3));
        bed.nodes.insert(2, witness(2, 2));
        run(&mut bed, Some(1));
        bed.node(3)
            .write_document(Time::from_secs(40), "a", 0, vec![2], &mut Euclidean)
            .unwrap();
        run(&mut bed, Some(1));
        run(&mut bed, None);
        for node in bed.nodes.values() {
            assert!(node.is_ready());
            assert_eq!(node.document("a").unwrap().value(), [survivor]);
        }
    }
}

#[test]
fn a_wrong_value_is_refused_with_its_key() {
    let group = |name: &str| Layer::Group(name.into());
    for (item, message) in [
        (
            value(Layer::Fleet, "speed", 0.0.into()),
            "fleet.speed: must be at least 0.1",
        ),
        (value(Layer::Fleet, "speed", f64::NAN.into()), "must be finite"),
        (
            value(Layer::Fleet, "attempts", 1.5.into()),
            "must be a whole number",
        ),
        (
            value(Layer::Fleet, "strategy", Value::Text("x".into())),
            "must be one of",
        ),
        (value(group("a"), "auction", 1.0.into()), "set fleet.auction"),
        (value(group("b"), "speed", 0.6.into()), "the group a gives"),
        (value(group("c"), "speed", 0.6.into()), "no such group"),
        (
            declare("speed", Parameter::new(Value::Bool(true))),
            "group.a.speed: must be true or false",
        ),
        (
            declare("x", Parameter::new(1.0.into()).with_range(Some(2.0), None)),
            "the default must be",
        ),
        (through("a,c"), "promote_through: there is no such group"),
        (through("a, b"), "b must have all robots of a, and more"),
        (declare("a b", Parameter::new(1.0.into())), "a name has"),
        (
            value(Layer::Fleet, "note", Value::Text("x".repeat(24_000))),
            "24000 allowed",
        ),
    ] {
        let error = changed(&first(), None, vec![item]).unwrap_err();
        assert!(error.contains(message), "{error}");
    }
}

#[test]
fn a_full_history_keeps_the_version_that_other_robots_run() {
    for length in [1, 20_000] {
        let note = |k: u64| vec![value(Layer::Fleet, "note", Value::Text(format!("{k:length$}")))];
        let mut settings = first();
        for k in 0..4 {
            settings = changed(&settings, None, note(k)).unwrap();
        }
        let (stable, other) = (settings.clone(), RobotId::from_u128(2));
        while let Ok(next) = changed(&settings, Some("a"), note(settings.version())) {
            assert_eq!(next.parameters(other), stable.parameters(other));
            assert!(next.history().len() <= 100);
            settings = next;
        }
        let promoted = changed(&settings, None, note(0)).unwrap();
        assert!(promoted.encode().len() <= MAX_VALUE);
        assert_eq!(
            promoted.stable_version(settings.version()),
            Some(stable.version())
        );
        assert_eq!(
            promoted.values_at(stable.version()).as_ref(),
            Some(stable.values())
        );
    }
}

#[test]
fn built_in_parameters_change_what_a_node_does() {
    let mut node = node(1, 1);
    set(&mut node, None, first_items());
    let task = TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(1.0, 0.0))]);
    let mut working = node.clone();
    working
        .turn(Time::ZERO, &mut Euclidean)
        .submit(Task::new(task).unwrap())
        .unwrap();
    let mut attempts = 0;
    for now in (0..600).map(|tick| Time::from_micros(tick * 100_000)) {
        working.handle_timeout(now, &mut Euclidean);
        while let Some(output) = working.poll_output() {
            if let Output::Event(Event::Start { task, .. }) = output {
                attempts += 1;
                working
                    .report(now, task.id(), Report::Failed("stuck".into()), &mut Euclidean)
                    .unwrap();
            }
        }
    }
    assert_eq!((attempts, node.config().attempts), (1, 1));
    assert!(
        working
            .record(TaskId::from_u128(7))
            .unwrap()
            .state
            .phase
            .is_terminal()
    );

    assert_eq!(node.regime().strategy, Strategy::Centralized);
    set(
        &mut node,
        None,
        vec![value(Layer::Fleet, "strategy", Value::Text("hybrid".into()))],
    );
    assert_eq!(node.regime().strategy, Strategy::Hybrid);
    let mut back = change(node.fleet_settings(), None, Vec::new());
    back.replace(node.fleet_settings().values(), first().values());
    node.change_settings(Time::ZERO, &back, &mut Euclidean).unwrap();
    assert_eq!(node.regime().strategy, Strategy::Centralized);
}

#[test]
fn the_leader_promotes_group_by_group_or_rolls_back() {
    let (healthy, sick) = (Restriction::default(), Restriction::new(Effect::Drain, []));
    for (health, is_excused, seconds, why) in [
        (&healthy, true, 20..23, "promoted: b has stayed healthy".into()),
        (
            &healthy,
            false,
            25..28,
            format!("rolled back: {ABSENT} has not shown its health in time"),
        ),
        (
            &sick,
            true,
            15..17,
            format!("rolled back: {ROBOT} became unhealthy"),
        ),
    ] {
        let mut node = node(1, 1);
        set(&mut node, None, first_items());
        set(&mut node, Some("a"), trial_items());
        let ended = (0..300).find(|tick| {
            let mut map = Euclidean;
            let mut turn = node.turn(Time::from_micros(tick * 100_000), &mut map);
            turn.node.handle_timeout(turn.now, &mut Euclidean);
            match tick {
                50 if is_excused => turn.drain(ABSENT, Some(Drain::Finish)).unwrap(),
                150 => turn.restrict(health.clone()).unwrap(),
                _ => {}
            }
            while node.poll_output().is_some() {}
            node.fleet_settings().stage().is_none()
        });
        let settings = node.fleet_settings();
        assert!(seconds.contains(&(ended.unwrap() / 10)), "{why}: {ended:?}");
        assert_eq!((settings.version(), &settings.history()[3].why), (4, &why));
        assert_eq!(
            settings.values() == first().values(),
            why.starts_with("rolled back")
        );
    }
    let mut items = trial_items();
    items.push(through("b"));
    assert!(
        changed(&first(), Some("a"), items)
            .unwrap_err()
            .contains("does not name a")
    );
}

#[test]
fn a_simulation_makes_its_planned_changes_after_a_trial() {
    let robot = Robot::new(RobotSpec::new(ROBOT, Place::at(0.0, 0.0))).unwrap();
    let config = Config::new(NodeId::from_u128(100));
    let mut sim = Sim::new(Setup::new(
        config,
        Box::new(Euclidean),
        vec![robot],
        Arrivals::Timed(Vec::new()),
    ))
    .unwrap();
    for (at, stage, items) in [
        (0, None, first_items()),
        (
            5,
            Some("a".into()),
            vec![value(Layer::Fleet, "promote_after", Value::Integer(3))],
        ),
        (20, None, vec![value(Layer::Fleet, "speed", 2.0.into())]),
    ] {
        sim.change_settings(Time::from_secs(at), items.into_iter().collect(), stage)
            .unwrap();
    }
    while sim.step(Time::from_secs(25), &mut ()) {}
    let history = sim.nodes().next().unwrap().fleet_settings().history().iter();
    let writers: Vec<_> = history.map(|revision| &revision.who).collect();
    assert_eq!(writers, ["simulation", "simulation", "leader", "simulation"]);
}

#[test]
fn the_store_refuses_other_versions_and_keeps_its_limits() {
    let mut node = node(1, 1);
    let mut write = |name: &str, expected, bytes| {
        let write = node.write_document(Time::ZERO, name, expected, vec![0; bytes], &mut Euclidean);
        write.map(|write| node.write_outcome(write).unwrap())
    };
    assert_eq!(write("0", 0, MAX_VALUE), Ok(Outcome::Committed(1)));
    assert_eq!(
        [write("0", 0, 1), write("0", 2, 1)],
        [Ok(Outcome::Conflict(1)); 2]
    );
    assert!(matches!(
        write("0", 1, MAX_VALUE + 1),
        Err(WriteError::TooLarge { .. })
    ));
    assert!((1..MAX_DOCUMENTS).all(|k| write(&k.to_string(), 0, 1).is_ok()));
    assert_eq!(write("more", 0, 1), Err(WriteError::TooMany));
    assert_eq!(write("0", 1, 1), Ok(Outcome::Committed(2)));
}

#[test]
fn a_minority_commits_nothing() {
    let mut node = node(3, 1);
    let mut write = || node.write_document(Time::ZERO, "a", 0, vec![1], &mut Euclidean);
    let first = write().unwrap();
    assert_eq!(write(), Err(WriteError::Busy));
    (0..10).for_each(|seconds| node.handle_timeout(Time::from_secs(seconds), &mut Euclidean));
    assert_eq!(
        (node.write_outcome(first), node.document("a")),
        (Some(Outcome::Unknown), None)
    );
}

#[test]
fn a_recorded_journal_entry_gives_the_robot_its_parameters() {
    let entry = include_bytes!("settings-1.entry");
    let mut node = node(3, 2).with_memory([entry]).unwrap();
    node.handle_timeout(Time::ZERO, &mut Euclidean);
    assert_eq!(node.fleet_settings().values(), first().values());
    let event = Output::Event(Event::Parameters(first().parameters(ROBOT).into()));
    assert!(std::iter::from_fn(|| node.poll_output()).any(|output| output == event));
}
