//! What one witness keeps of tasks: how many bytes, and what it knows of an id when the content is gone.

use std::time::Duration;

use fleet_core::journal::MAX_BYTES;
use fleet_core::ledger::{Entry, Phase};
use fleet_core::{
    Action, Config, Euclidean, Node, NodeId, Place, Priority, Stop, SubmitError, Task, TaskChange, TaskId,
    TaskSpec, Time, UtcTime,
};

const CHIEF: NodeId = NodeId::from_u128(100);

struct Witness {
    node: Node,
    now: Time,
    journal: Vec<Vec<u8>>,
}

impl Witness {
    fn new(boot: u32, journal: Vec<Vec<u8>>) -> Self {
        let node = Node::coordinator(Config::new(CHIEF), CHIEF, boot).unwrap();
        let node = node.with_memory(&journal).unwrap();
        Witness {
            node,
            now: Time::ZERO,
            journal,
        }
    }

    fn wait(&mut self, seconds: u64) {
        self.now = self.now + Duration::from_secs(seconds);
        self.node.handle_timeout(self.now, &mut Euclidean);
        while let Some(output) = self.node.poll_output() {
            if let fleet_core::Output::Store(entry) = output {
                self.journal.push(entry.encode());
            }
        }
    }

    fn submit(&mut self, task: Task) -> Result<(), SubmitError> {
        self.node.turn(self.now, &mut Euclidean).submit(task)
    }

    fn cancel(&mut self, k: u128) {
        assert_eq!(self.node.turn(self.now, &mut Euclidean).cancel(id(k)), Ok(true));
    }

    /// Cancels task 1, and waits until its content is gone.
    fn bury(&mut self) {
        self.cancel(1);
        self.wait(3_601);
        assert!(self.node.record(id(1)).is_none() && self.node.state(id(1)).is_some());
    }

    fn bytes(&self) -> u64 {
        self.node.memory().map(|entry| entry.len() as u64 + 4).sum()
    }
}

const fn id(k: u128) -> TaskId {
    TaskId::from_u128(k)
}

/// A task for a later day. `stops` is the number of its stops, and the robot prints `label` at each.
fn task(k: u128, stops: usize, label: &str) -> Task {
    let mut spec = TaskSpec::new(id(k), vec![Stop::at(Place::at(1.0, 0.0)); stops]);
    spec.release = Some(UtcTime::from_secs(4_000_000_000));
    let action = Action::new("print").unwrap().with("label", label).unwrap();
    let print = |task: Task, stop| task.with_action(stop, action.clone()).unwrap();
    (0..stops).fold(Task::new(spec).unwrap(), print)
}

#[test]
fn a_full_witness_refuses_tasks_and_has_room_again_when_some_have_ended() {
    let (mut witness, large) = (Witness::new(1, Vec::new()), task(0, 8, &"x".repeat(990)));
    let numbered = |k| {
        large
            .with_spec(TaskSpec {
                id: id(k),
                ..large.clone().into_spec()
            })
            .unwrap()
    };
    let refused = (1..20_000).find_map(|k| Some((k, witness.submit(numbered(k)).err()?)));
    let (first, error) = refused.expect("no task is refused");
    assert_eq!(error, SubmitError::NoRoom(96 << 20));
    assert!(witness.node.fullness() >= Some(1.0));
    // The count is close to the truth, and all ends fit.
    assert!(
        (90 << 20..=96 << 20).contains(&witness.bytes()),
        "{}",
        witness.bytes()
    );
    assert_eq!(
        witness.submit(numbered(1)),
        Ok(()),
        "a task that is sent again needs no room"
    );
    (1..first).for_each(|k| witness.cancel(k));
    assert!(witness.bytes() < MAX_BYTES);

    witness.wait(11);
    assert_eq!(witness.submit(numbered(first)), Ok(()));
    assert!(witness.node.record(id(1)).is_none() && witness.node.record(id(first - 1)).is_some());
    assert_eq!(witness.node.state(id(1)).unwrap().phase, Phase::Cancelled);
}

#[test]
fn only_the_same_task_is_taken_again_under_an_id_whose_content_is_gone() {
    let mut witness = Witness::new(1, Vec::new());
    witness.submit(task(1, 1, "red")).unwrap();
    witness.bury();
    let restarted = Witness::new(2, witness.journal.clone());
    let compacted = Witness::new(2, witness.node.memory().collect());
    for mut witness in [witness, restarted, compacted] {
        assert_eq!(witness.submit(task(1, 1, "red")), Ok(()));
        let urgent = TaskChange::new()
            .priority(Priority::High)
            .applied_to(&task(1, 1, "red"));
        for other in [task(1, 2, "red"), task(1, 1, "blue"), urgent.unwrap()] {
            assert_eq!(witness.submit(other), Err(SubmitError::OtherContent(id(1))));
        }
    }
}

#[test]
fn a_task_that_was_changed_is_still_the_one_that_was_submitted() {
    let mut witness = Witness::new(1, Vec::new());
    witness.submit(task(1, 1, "red")).unwrap();
    let urgent = TaskChange::new().priority(Priority::High);
    witness
        .node
        .turn(Time::ZERO, &mut Euclidean)
        .change_task(id(1), urgent)
        .unwrap();
    witness.wait(1);
    assert_eq!(
        witness.node.record(id(1)).unwrap().task.priority(),
        Priority::High
    );
    witness.bury();
    let mut witness = Witness::new(2, witness.node.memory().collect());
    assert_eq!(witness.submit(task(1, 1, "red")), Ok(()));
    assert_eq!(
        witness.submit(task(1, 2, "red")),
        Err(SubmitError::OtherContent(id(1)))
    );
}

#[test]
fn a_tombstone_of_an_earlier_build_is_never_taken_for_the_new_task() {
    let mut witness = Witness::new(1, Vec::new());
    let red = task(1, 1, "red");
    let on_loss = fleet_core::OnLoss::Retry;
    let former = red.with_spec(TaskSpec {
        on_loss,
        ..red.clone().into_spec()
    });
    witness.submit(former.unwrap()).unwrap();
    witness.bury();
    let is_digest = |entry: &Vec<u8>| matches!(Entry::decode(entry), Ok(Entry::Promise { .. }));
    let (digests, earlier): (Vec<_>, Vec<_>) = witness.node.memory().partition(is_digest);
    let hex: String = digests
        .concat()
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect();
    assert_eq!(
        hex,
        concat!(
            "0102100000000000000000000000000000000100001000000000000000000000000000000000",
            "10455249fbf6e5fdea9fe465495584e83600"
        ),
        "journals hold the digest"
    );
    let refused = Witness::new(2, earlier).submit(task(1, 1, "blue"));
    assert_eq!(refused, Err(SubmitError::Ended(id(1))));
}
