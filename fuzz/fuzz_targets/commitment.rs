//! Witnesses and robots survive any messages about commitments. A robot keeps only its own, and few of them.
#![no_main]

use fleet_core::ledger::{Commitment, TaskRecord};
use fleet_core::{Euclidean, Node, TaskId, Time};
use fleet_fuzz::Input;
use fleet_fuzz::cluster::{Part, run};
use libfuzzer_sys::fuzz_target;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
enum Message {
    Store(u32, u32, Vec<Commitment>, Vec<TaskId>),
    Stored(u32, u32, Vec<Commitment>),
    Content(TaskRecord),
    Share(u32, Vec<Commitment>),
}

struct Commitments;

impl Part for Commitments {
    const KIND: u8 = 68;
    type Message = Message;

    fn command(node: &mut Node, now: Time, input: &mut Input<'_>) -> Option<()> {
        let (robot, task) = input.value()?;
        node.turn(now, &mut Euclidean)
            .clear_load(robot, task)
            .ok()
            .map(drop)
    }

    fn check(node: &Node, _now: Time) {
        let Some(robot) = node.body() else { return };
        let commitments = node.commitments();
        assert!(commitments.len() <= 32);
        assert!(commitments.iter().all(|one| one.robot() == robot.id()));
    }
}

fuzz_target!(|bytes: &[u8]| run::<Commitments>(bytes));
