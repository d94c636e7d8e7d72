//! What makes a control loop short: turns, nodes that open their journal in one call, and settings from a file.

use std::fmt::Debug;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use fleet_core::membership::HaltState;
use fleet_core::{
    Config, Drain, Driver, Euclidean, Event, FileStorage, MemoryNetwork, MemoryTransport, Node, NodeId,
    Output, Place, Report, Robot, RobotId, RobotSpec, StartError, Stop, Strategy, Task, TaskId, TaskSpec,
    Time, Turn, UtcTime,
};
use tempfile::TempDir;

const CHIEF: NodeId = NodeId::from_u128(100);
const ROBOT: RobotId = RobotId::from_u128(1);
const TASK: TaskId = TaskId::from_u128(7);

fn robot() -> Robot {
    Robot::new(RobotSpec::new(ROBOT, Place::at(0.0, 0.0))).unwrap()
}

fn task(id: TaskId) -> Task {
    Task::new(TaskSpec::new(id, vec![Stop::at(Place::at(2.0, 0.0))])).unwrap()
}

/// A node that is told everything twice, and the time.
struct Twice {
    node: Node,
    now: Time,
}

impl Twice {
    /// Does the same by the node and by a turn, and expects the same answer and the same node, with the same messages.
    #[track_caller]
    fn same<R: PartialEq + Debug>(
        &mut self,
        by_node: impl FnOnce(&mut Node, Time) -> R,
        by_turn: impl FnOnce(&mut Turn<'_>) -> R,
    ) -> R {
        let mut other = self.node.clone();
        let answer = by_node(&mut self.node, self.now);
        assert_eq!(by_turn(&mut other.turn(self.now, &mut Euclidean)), answer);
        assert!(other == self.node, "the two nodes differ");
        answer
    }

    /// Gives a command that only a turn offers.
    fn command<R>(&mut self, by_turn: impl FnOnce(&mut Turn<'_>) -> R) -> R {
        by_turn(&mut self.node.turn(self.now, &mut Euclidean))
    }

    /// Lets time pass until the node wants its robot to start a task.
    fn until_start(&mut self) {
        let end = self.now + Duration::from_secs(60);
        while self.now < end {
            match self.node.poll_output() {
                Some(Output::Event(Event::Start { .. })) => return,
                Some(_) => {}
                None => {
                    self.now = self.node.poll_timeout().unwrap().max(self.now);
                    self.node.handle_timeout(self.now, &mut Euclidean);
                }
            }
        }
        panic!("the robot starts nothing within a minute");
    }
}

#[test]
fn a_turn_does_what_the_node_does() {
    let map = || Euclidean;
    let node = Node::robot(Config::new(ROBOT.node()), robot(), 1).unwrap();
    let mut alone = Twice {
        node,
        now: Time::from_secs(1),
    };
    let utc = UtcTime::from_secs(1_700_000_000);
    alone.same(|node, now| node.set_utc(now, utc), |turn| turn.set_utc(utc));
    let pose = Place::at(1.0, 0.0).into();
    let _ = alone.same(|node, _| node.moved(pose), |turn| turn.moved(pose));
    let _ = alone.same(
        |node, now| node.charged(now, 0.5, &mut map()),
        |turn| turn.charged(0.5),
    );
    let taken = alone.command(|turn| turn.submit(task(TASK)));
    taken.unwrap();
    alone.until_start();

    let epoch = alone.same(|node, now| node.permit(TASK, now), |turn| turn.permit(TASK));
    assert!(epoch.is_some());
    let begun = alone.same(
        |node, now| node.report(now, TASK, Report::Begun, &mut map()),
        |turn| turn.report(TASK, Report::Begun),
    );
    begun.unwrap();
    assert!(alone.same(|node, now| node.leads(now), |turn| turn.leads()));
    for rest in [true, false] {
        let paused = alone.command(|turn| turn.pause(TASK, rest));
        paused.unwrap();
        alone.same(
            |node, now| node.why_waiting(now, TASK),
            |turn| turn.why_waiting(TASK),
        );
        let drain = rest.then_some(Drain::Finish);
        let drained = alone.command(|turn| turn.drain(ROBOT, drain));
        drained.unwrap();
    }
    let _ = alone.command(|turn| turn.reopen(TASK));
    let cancelled = alone.command(|turn| turn.cancel(TASK));
    assert_eq!(cancelled, Ok(true));

    alone.same(
        |node, now| node.set_strategy(now, Strategy::Distributed, &mut map()),
        |turn| turn.set_strategy(Strategy::Distributed),
    );
    let (old, new) = (vec![ROBOT.node()], vec![CHIEF]);
    let changed = alone.same(
        |node, now| node.change_witnesses(now, 2, old.clone(), new.clone()),
        |turn| turn.change_witnesses(2, old.clone(), new.clone()),
    );
    changed.unwrap();
    let can = alone.same(
        |node, now| node.can_complete_change(now),
        |turn| turn.can_complete_change(),
    );
    assert!(!can, "the new witness has said nothing yet");
    alone.same(
        |node, now| node.link_down(now, CHIEF, &mut map()),
        |turn| turn.link_down(CHIEF),
    );

    let node = Node::coordinator(Config::new(CHIEF), CHIEF, 1).unwrap();
    let now = alone.now;
    let mut chief = Twice { node, now };
    let halted = chief.command(|turn| turn.halt(ROBOT, true));
    halted.unwrap();
    assert_eq!(chief.node.halt_of(ROBOT), HaltState::Halting);
}

fn journal(folder: &TempDir) -> PathBuf {
    folder.path().join("chief.journal")
}

fn open(file: &Path) -> Result<Driver<MemoryTransport, FileStorage>, StartError> {
    let node = |boot| Node::coordinator(Config::new(CHIEF), CHIEF, boot);
    Driver::open(file, MemoryNetwork::new().join(CHIEF), node)
}

/// What the error says to people.
#[track_caller]
fn refusal(file: &Path) -> String {
    match open(file) {
        Ok(_) => panic!("the node must not start"),
        Err(error) => error.to_string(),
    }
}

#[test]
fn a_journal_that_is_opened_again_has_counted_the_start_and_kept_the_tasks() {
    let folder = TempDir::new().unwrap();
    let mut first = open(&journal(&folder)).unwrap();
    assert_eq!(first.node().boot(), 1);
    let taken = first.turn(Time::ZERO, &mut Euclidean).submit(task(TASK));
    taken.unwrap();
    first.step(Time::ZERO, &mut Euclidean);
    let used = refusal(&journal(&folder));
    assert!(
        used.contains("chief.journal: ") && used.contains("stop the other process"),
        "{used}"
    );
    drop(first);

    let second = open(&journal(&folder)).unwrap();
    assert_eq!(second.node().boot(), 2);
    assert!(second.node().record(TASK).is_some());
}

#[test]
fn a_node_can_ask_the_others_before_it_takes_part() {
    let folder = TempDir::new().unwrap();
    let network = MemoryNetwork::new();
    let node = |boot| Ok(Node::robot(Config::new(CHIEF), robot(), boot)?.joining(5));
    let fleet = Driver::open(journal(&folder), network.join(ROBOT.node()), node).unwrap();
    assert!(!fleet.node().takes_part());
}

#[test]
fn a_damaged_journal_is_left_as_it_is_and_the_error_says_what_to_do() {
    let folder = TempDir::new().unwrap();
    let (file, name) = (journal(&folder), journal(&folder).display().to_string());
    drop(open(&file).unwrap());
    let mut bytes = fs::read(&file).unwrap();
    let last = bytes.len() - 1;
    bytes[last] ^= 1;
    fs::write(&file, &bytes).unwrap();
    let damaged = refusal(&file);
    assert!(
        damaged.starts_with(&format!("{name}: the journal is damaged")),
        "{damaged}"
    );
    assert!(damaged.contains("move it away"), "{damaged}");
    assert_eq!(fs::read(&file).unwrap(), bytes);

    fs::write(&file, "a shopping list").unwrap();
    let other = refusal(&file);
    assert!(
        other.starts_with(&format!("{name}: this is no journal")),
        "{other}"
    );
    assert!(other.contains("name another file"), "{other}");
}

#[test]
fn a_folder_that_does_not_exist_is_named() {
    let folder = TempDir::new().unwrap();
    let missing = folder.path().join("not-there");
    let refused = refusal(&missing.join("chief.journal"));
    assert!(refused.starts_with(&missing.display().to_string()), "{refused}");
    assert!(refused.contains("create it first"), "{refused}");
}

#[test]
fn settings_that_a_file_leaves_out_have_their_defaults() {
    let config: Config = serde_json::from_str(r#"{ "limits": { "plan": 8 } }"#).unwrap();
    assert_eq!(config.check().unwrap_err().field, "witnesses");
    let mut expected = Config::new(CHIEF);
    expected.witnesses.clear();
    expected.limits.plan = 8;
    assert_eq!(config, expected);
    let written = serde_json::to_string(&config).unwrap();
    assert_eq!(serde_json::from_str::<Config>(&written).unwrap(), config);
    assert!(serde_json::from_str::<Config>(r#"{ "witness": [] }"#).is_err());
}

#[cfg(not(feature = "tracing"))]
#[test]
fn a_driver_tells_what_happens_at_its_node() {
    crate::left_out::say("it needs `--features fleet-core-tests/tracing`");
}

#[cfg(feature = "tracing")]
mod tracing_events {
    use std::fmt::Write;
    use std::sync::{Arc, Mutex};

    use tracing::field::{Field, Visit};
    use tracing::span::{Attributes, Id, Record};
    use tracing::{Metadata, Subscriber};

    use super::*;

    /// Keeps what is told, as lines.
    #[derive(Clone, Default)]
    struct Lines(Arc<Mutex<Vec<String>>>);

    struct Line(String);

    impl Visit for Line {
        fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
            write!(self.0, " {field}={value:?}").unwrap();
        }
    }

    impl Subscriber for Lines {
        fn enabled(&self, metadata: &Metadata<'_>) -> bool {
            metadata.target() == "fleet_core"
        }

        fn event(&self, event: &tracing::Event<'_>) {
            let mut line = Line(event.metadata().level().to_string());
            event.record(&mut line);
            self.0.lock().unwrap().push(line.0);
        }

        fn new_span(&self, _: &Attributes<'_>) -> Id {
            Id::from_u64(1)
        }

        fn record(&self, _: &Id, _: &Record<'_>) {}
        fn record_follows_from(&self, _: &Id, _: &Id) {}
        fn enter(&self, _: &Id) {}
        fn exit(&self, _: &Id) {}
    }

    #[test]
    fn a_driver_tells_what_happens_at_its_node() {
        let lines = Lines::default();
        tracing::subscriber::with_default(lines.clone(), || {
            let node = Node::robot(Config::new(ROBOT.node()), robot(), 1).unwrap();
            let mut fleet = Driver::new(node, MemoryNetwork::new().join(ROBOT.node()));
            let taken = fleet.turn(Time::ZERO, &mut Euclidean).submit(task(TASK));
            taken.unwrap();
            fleet.step(Time::ZERO, &mut Euclidean);
        });
        let lines = lines.0.lock().unwrap();
        let has = |parts: [&str; 3]| {
            let fits = |line: &String| parts.iter().all(|part| line.contains(part));
            lines.iter().any(fits)
        };
        let (node, task) = (format!("node={}", ROBOT.node()), format!("task={TASK}"));
        assert!(has(["DEBUG", &node, &task]), "{lines:?}");
        assert!(has(["INFO", &node, &format!("robot={ROBOT}")]), "{lines:?}");
    }
}
