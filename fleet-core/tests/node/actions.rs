//! Names, actions and results: how they reach witnesses and robots.

use std::sync::Arc;
use std::time::Duration;

use fleet_core::ledger::Entry;
use fleet_core::travel::Euclidean;
use fleet_core::{
    Ability, Action, Config, Event, Node, NodeId, Output, Phase, Place, Report, Robot, Stop, Strategy,
    SubmitError, Task, TaskId, TaskSpec, Time, limits, wire,
};

use crate::node::fleet::{robot, robot_id, task_id};
use crate::node::witnesses::{settings, witness};
use crate::testbed::{Frame, Script, Testbed};

const STRATEGIES: [Strategy; 3] = [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid];
/// The kind of a frame with details.
const DETAILED: u8 = 67;
/// This robot is nearest to all tasks, and announces no action.
const PLAIN: u128 = 1;
const PICKER: u128 = 2;

/// Whether a frame gets lost: from, to, bytes.
type Lose = Box<dyn FnMut(NodeId, NodeId, &[u8]) -> bool>;

/// Witnesses and two robots that pass on frames as they are. A robot does each task at once.
type Site = Testbed<Rig>;

struct Rig {
    config: Config,
    lose: Lose,
    /// Which robot was told to do what.
    started: Vec<(NodeId, Task)>,
    /// At each word that a task is accepted: how many journals had it with its name.
    accepted: Vec<usize>,
    /// At each word that a task is done: the results that this witness had.
    done: Vec<Vec<String>>,
}

fn order(k: u128, item: &str) -> Task {
    let stops = [1.0, 2.0, 3.0].map(|x| Stop::at(Place::at(x, 0.0))).to_vec();
    let pick = Action::new("pick").unwrap().with("item", item).unwrap();
    let task = Task::new(TaskSpec::new(task_id(k), stops)).unwrap();
    let task = task
        .with_action(0, pick.clone())
        .unwrap()
        .with_action(2, pick)
        .unwrap();
    task.named("WMS-2026-12-26-000417").unwrap()
}

const RESULTS: [&str; 2] = ["0: pick item=box", "2: pick item=box"];

fn results(node: &Node, task: TaskId) -> Vec<String> {
    let results = node.results(task).iter();
    results
        .map(|result| format!("{}: {}", result.stop(), result.text()))
        .collect()
}

impl Script for Rig {
    type Key = NodeId;

    fn observe(site: &mut Site, id: NodeId, output: &Output) {
        match output {
            Output::Send(outgoing) => assert!(outgoing.frame.len() <= site.config.limits.frame),
            Output::Event(event) => site.obey(id, event),
            _ => {}
        }
    }

    fn carry(&mut self, Frame { from, to, bytes }: Frame<NodeId>) -> Option<Arc<[u8]>> {
        (!(self.lose)(from, to, &bytes)).then_some(bytes)
    }
}

impl Site {
    fn new(witnesses: u128, strategy: Strategy) -> Self {
        let config = Config {
            strategy,
            ..settings(witnesses)
        };
        let mut picker = robot(PICKER, 30.0);
        picker.abilities.insert(Ability::of_action("pick").unwrap());
        let robots = [robot(PLAIN, 0.0), picker].map(|spec| Robot::new(spec).unwrap());
        let robots = robots.map(|robot| Node::robot(config.clone(), robot, 1).unwrap());
        let witnesses = config
            .witnesses
            .iter()
            .map(|id| Node::coordinator(config.clone(), *id, 1).unwrap());
        let nodes = witnesses.chain(robots).map(|node| (node.id(), node)).collect();
        let rig = Rig {
            config,
            lose: Box::new(|_, _, _| false),
            started: Vec::new(),
            accepted: Vec::new(),
            done: Vec::new(),
        };
        let mut site = Testbed::empty(Time::from_secs(100), rig);
        site.nodes = nodes;
        site.run(5);
        site
    }

    fn submit(&mut self, at: u128, task: Task) -> Result<(), SubmitError> {
        let node = self.nodes.get_mut(&witness(at)).unwrap();
        node.turn(self.now, &mut Euclidean).submit(task)
    }

    fn restart(&mut self, k: u128, boot: u32, journal: Vec<Vec<u8>>) {
        let node = Node::coordinator(self.config.clone(), witness(k), boot).unwrap();
        self.nodes.insert(witness(k), node.with_memory(&journal).unwrap());
        self.journals.insert(witness(k), journal);
    }

    fn lose_details_to(&mut self, node: NodeId) {
        self.lose = Box::new(move |_, to, frame| to == node && frame[1] == DETAILED);
    }

    fn heal(&mut self) {
        self.lose = Box::new(|_, _, _| false);
    }

    fn run(&mut self, seconds: u32) {
        (0..seconds * 20).for_each(|_| self.advance(Duration::from_millis(50)));
    }

    fn obey(&mut self, id: NodeId, event: &Event) {
        let node = self.nodes.get_mut(&id).unwrap();
        match event {
            Event::Start { task, .. } => {
                self.script.started.push((id, (**task).clone()));
                for stop in 0..task.stops().len() {
                    let result = task.action(stop).map(ToString::to_string);
                    for report in [
                        Report::Begun,
                        result.map_or(Report::StopDone, Report::StopDoneWith),
                    ] {
                        node.report(self.now, task.id(), report, &mut Euclidean).unwrap();
                    }
                }
            }
            Event::Accepted(task) => {
                let is_named = |entry: &Vec<u8>| matches!(Entry::decode(entry), Ok(Entry::Record(record)) if record.task.id() == *task && record.task.name().is_some());
                let journals = self.journals.values();
                self.script
                    .accepted
                    .push(journals.filter(|journal| journal.iter().any(is_named)).count());
            }
            Event::Task {
                task,
                phase: Phase::Done,
                ..
            } => self.script.done.push(results(node, *task)),
            _ => {}
        }
    }

    fn set_taking(&mut self, take: bool) {
        self.node(robot_id(PICKER).node()).take_tasks(take);
    }

    #[track_caller]
    fn assert_kept_by(&self, k: u128) {
        let node = &self.nodes[&witness(k)];
        assert_eq!(*node.record(task_id(1)).unwrap().task, order(1, "box"));
        assert_eq!(results(node, task_id(1)), RESULTS);
    }

    #[track_caller]
    fn assert_done_by_the_picker(&self) {
        assert_eq!(self.started, [(robot_id(PICKER).node(), order(1, "box"))]);
    }
}

#[test]
fn only_a_robot_with_the_action_gets_it_and_all_witnesses_keep_its_results() {
    for strategy in STRATEGIES {
        let mut site = Site::new(3, strategy);
        site.submit(1, order(1, "box")).unwrap();
        site.run(60);
        site.assert_done_by_the_picker();
        assert_eq!(site.done, [RESULTS; 3], "{strategy:?}");
        let compacted = site.nodes[&witness(1)].memory().collect();
        site.restart(0, 2, site.journals[&witness(0)].clone());
        site.restart(1, 2, compacted);
        (0..2).for_each(|k| site.assert_kept_by(k));
        site.restart(2, 2, Vec::new());
        site.run(30);
        site.assert_kept_by(2);
    }
}

#[test]
fn a_task_is_not_accepted_before_a_majority_has_its_name_and_actions() {
    let mut site = Site::new(3, Strategy::Centralized);
    site.lose = Box::new(|_, _, frame| frame[1] == DETAILED);
    site.submit(0, order(1, "box")).unwrap();
    site.run(10);
    assert_eq!(site.accepted, [0; 0]);
    site.lose_details_to(witness(2));
    site.run(10);
    assert_eq!(site.accepted, [2, 2]);
}

#[test]
fn of_two_tasks_that_differ_only_in_a_parameter_one_is_accepted() {
    let mut site = Site::new(3, Strategy::Centralized);
    site.set_taking(false);
    // The two witnesses have equal sums, and only the third can make a majority.
    site.lose_details_to(witness(2));
    site.submit(0, order(1, "box")).unwrap();
    site.submit(1, order(1, "crate")).unwrap();
    site.run(10);
    assert_eq!(site.accepted, [0; 0]);
    site.heal();
    site.run(10);
    let kept = (0..3).map(|k| site.nodes[&witness(k)].record(task_id(1)).unwrap().task.clone());
    let kept: Vec<_> = kept.collect();
    assert!(site.accepted.len() == 3 && kept.iter().all(|task| *task == kept[0]));
    assert_eq!(
        site.submit(0, order(1, "bag")),
        Err(SubmitError::OtherContent(task_id(1)))
    );
}

#[test]
fn a_witness_that_does_not_hear_the_robot_has_the_results_when_it_reports_the_end() {
    let mut site = Site::new(3, Strategy::Centralized);
    site.lose = Box::new(|from, to, _| from == robot_id(PICKER).node() && to == witness(2));
    site.submit(0, order(1, "box")).unwrap();
    site.run(20);
    assert_eq!(site.done, [RESULTS; 3]);
}

#[test]
fn heartbeats_bring_the_results_whose_reports_were_lost() {
    let mut site = Site::new(1, Strategy::Centralized);
    site.lose = Box::new(|_, _, frame| {
        wire::kind(frame).is_some_and(|kind| fleet_core::message::KINDS[kind] == "report")
    });
    site.submit(0, order(1, "box")).unwrap();
    site.run(20);
    assert_eq!(site.done, [RESULTS]);
}

#[test]
fn a_witness_refuses_a_task_that_has_lost_its_actions() {
    let lost = Task::new(order(1, "box").into_spec()).unwrap();
    let need = Ability::of_action("pick").unwrap();
    assert_eq!(
        Site::new(1, Strategy::Centralized).submit(0, lost),
        Err(SubmitError::Action(need))
    );
}

#[test]
fn large_actions_and_results_keep_to_the_frames_when_a_witness_gets_its_memory_back() {
    let mut site = Site::new(3, Strategy::Centralized);
    // With `pick item=` before it, each result is one byte below the limit.
    let item = "€".repeat(167);
    (1..=40).for_each(|k| site.submit(0, order(k, &item)).unwrap());
    site.run(30);
    site.restart(2, 2, Vec::new());
    site.run(30);
    for k in 1..=40 {
        let node = &site.nodes[&witness(2)];
        assert_eq!(*node.record(task_id(k)).unwrap().task, order(k, &item));
        let lengths = node.results(task_id(k)).iter().map(|result| result.text().len());
        assert_eq!(Vec::from_iter(lengths), [limits::RESULT_BYTES - 1; 2]);
    }
}
