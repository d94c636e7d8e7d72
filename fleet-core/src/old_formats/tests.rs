use alloc::vec;
use alloc::vec::Vec;

use super::receipts_2;
use crate::bytes::encode;
use crate::identity::Identity;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::{Content, Entry, Parcel};
use crate::orders::{Outcome, TaskOutcome};
use crate::place::Place;
use crate::record::TaskRecord;
use crate::task::{Stop, Task, TaskSpec};
use crate::time::UtcTime;

const ID: TaskId = TaskId::from_u128(1);

/// A changed task with a name and a heading that may be interrupted, and the bytes in which release 0.1 stored it.
fn task() -> (Task, Vec<u8>) {
    let spec = TaskSpec::new(ID, vec![Stop::at(Place::Site(2))]);
    let revision = crate::Epoch::ZERO.next(1, NodeId::from_u128(9));
    let stored = TaskSpec {
        after: vec![ID; 3],
        note: encode(&(Some("n"), 0_u8, 0_u8, vec![(0_u8, 0.5)], 1_u8, revision)),
        ..spec.clone()
    };
    let task = Task::new(spec).and_then(|task| task.named("n")?.with_heading(0, 0.5)?.interruptible(1));
    (task.unwrap().with_revision(Some(revision)), encode(&stored))
}

#[test]
fn a_task_is_read_whole_from_its_record_and_from_a_parcel() {
    let (task, stored) = task();
    let record = TaskRecord::new(task.into(), UtcTime::from_secs(5));
    let stored = [stored, encode(&(record.submitted, &record.state, record.order))].concat();
    let parcel = Parcel(Content::Tasks(vec![record.clone()]));
    for (head, entry) in [
        (&[1, 0][..], Entry::Record(record)),
        (&[1, 21, 3, 1], Entry::Parcel(parcel)),
    ] {
        assert_eq!(Entry::decode(&[head, &stored].concat()), Ok(entry));
    }
}

#[test]
fn the_digest_of_an_ended_task_is_read_from_its_promise() {
    let to = NodeId::from_u128(7 << 64 | 9);
    let stored = encode(&(1_u8, 2_u8, ID, crate::Epoch::ZERO, to, false));
    let Ok(Entry::Digest(ID, digest)) = Entry::decode(&stored) else {
        panic!("the entry is no digest");
    };
    assert_eq!((digest.spec, digest.details, digest.is_changed), (7, 8, true));
}

#[test]
fn a_receipt_keeps_the_task_that_its_order_has_changed() {
    let ((task, stored), robot) = (task(), RobotId::from_u128(3));
    // No refusal, one robot, and one changed task. The other six fields are empty.
    let outcome = [encode(&(0_u8, vec![robot], 1_u8, ID, 4_u8)), stored, vec![0; 6]].concat();
    // Format 2 has one receipt with the key 7, which has ended, and no older ids.
    let document = encode(&([2_u8, 1, 7, 0, 0, 5, 0, 0, 0, 1], outcome, 0_u8));
    let expected = Outcome {
        robots: vec![robot],
        tasks: vec![(ID, TaskOutcome::Changed(task.into()))],
        ..Outcome::default()
    };
    let receipts = receipts_2(&document).unwrap();
    assert_eq!(receipts.get(7).unwrap().outcome(), Some(expected));
}

#[test]
fn an_identity_is_read() {
    let identity = Identity {
        is_founded: true,
        recoveries: 2,
        keepers: vec![NodeId::from_u128(3)],
        newcomers: vec![(NodeId::from_u128(4), 9)],
        edition: 6,
        ..Identity::new(5, UtcTime::from_micros(7))
    };
    let node = |k| [&[1, 16][..], &[0; 15], &[k]].concat();
    let stored = [&[1, 18, 5, 14, 1, 2, 5][..], &node(3), &node(4), &[9, 6]].concat();
    assert_eq!(Entry::decode(&stored), Ok(Entry::Fleet(identity.into())));
}
