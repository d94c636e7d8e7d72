//! Any message of one witness to another, and any entry of its journal.

use std::sync::Arc;

use fleet_core::ledger::{DocumentChange, Entry, Order, Phase, TaskRecord, TaskState};
use fleet_core::message::{Between, Digest, Halt, Scope};
use fleet_core::{NodeId, RobotId};
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;

use crate::wire::messages::{drain, epoch, refusal, task, task_id, utc};

pub(crate) fn node() -> impl Strategy<Value = NodeId> {
    any::<u128>().prop_map(NodeId::from_u128)
}

pub(crate) fn robot() -> impl Strategy<Value = RobotId> {
    any::<u128>().prop_map(RobotId::from_u128)
}

pub(crate) fn order() -> impl Strategy<Value = Order> {
    (any::<bool>(), any::<u64>(), option::of(node()), any::<bool>()).prop_map(
        |(cancelled, number, by, paused)| Order {
            cancelled,
            number,
            by,
            paused,
        },
    )
}

fn phase() -> impl Strategy<Value = Phase> {
    prop_oneof![
        Just(Phase::Submitted),
        Just(Phase::Held),
        any::<u32>().prop_map(Phase::Running),
        Just(Phase::Open),
        ".{0,20}".prop_map(Phase::Failed),
        Just(Phase::Cancelled),
        Just(Phase::Done),
    ]
}

pub(crate) fn state() -> impl Strategy<Value = TaskState> {
    (any::<bool>(), epoch(), phase(), any::<u32>(), option::of(robot())).prop_map(
        |(settled, epoch, phase, failures, robot)| TaskState {
            settled,
            epoch,
            phase,
            failures,
            robot,
        },
    )
}

pub(crate) fn record() -> impl Strategy<Value = TaskRecord> {
    (task(), utc(), state(), order()).prop_map(|(task, submitted, state, order)| TaskRecord {
        task: Arc::new(task),
        submitted,
        state,
        order,
    })
}

pub(crate) fn scope() -> impl Strategy<Value = Scope> {
    (any::<u8>(), any::<u64>()).prop_map(|(depth, prefix)| Scope { depth, prefix })
}

fn digest() -> impl Strategy<Value = Digest> {
    let echo = (any::<u32>(), any::<u32>());
    let sums = vec((scope(), any::<u64>()), 0..20);
    let ended = (any::<u32>(), any::<u64>());
    (any::<u32>(), any::<u32>(), echo, any::<bool>(), ended, sums).prop_map(
        |(boot, number, echo, ready, ended, sums)| Digest {
            boot,
            number,
            echo,
            ready,
            ended,
            sums,
        },
    )
}

fn records() -> impl Strategy<Value = Between> {
    (vec(record(), 0..3), option::of(scope()), any::<bool>())
        .prop_map(|(records, scope, echo)| Between::Records { records, scope, echo })
}

fn memory() -> impl Strategy<Value = Between> {
    let told = (vec((record(), epoch()), 0..3), vec((task_id(), state()), 0..3));
    let flags = (any::<bool>(), any::<bool>());
    let progress = vec((task_id(), any::<u32>()), 0..3);
    (any::<u32>(), option::of(task_id()), told, progress, flags).prop_map(
        |(boot, after, (records, ended), progress, (more, ready))| Between::Memory {
            boot,
            after,
            records,
            ended,
            progress,
            more,
            ready,
        },
    )
}

pub(crate) fn between() -> impl Strategy<Value = Between> {
    let promise = prop_oneof![option::of(state()).prop_map(Ok), refusal().prop_map(Err)];
    prop_oneof![
        digest().prop_map(Between::Digest),
        records(),
        vec(task_id(), 0..4).prop_map(Between::Ask),
        vec((task_id(), state()), 0..3).prop_map(Between::Ended),
        (task_id(), epoch(), any::<bool>()).prop_map(|(task, epoch, end)| Between::Prepare {
            task,
            epoch,
            end
        }),
        (task_id(), epoch(), promise).prop_map(|(task, epoch, promise)| Between::Prepared {
            task,
            epoch,
            promise
        }),
        vec((robot(), any::<u64>(), drain()), 0..4).prop_map(Between::Drains),
        (any::<u32>(), option::of(task_id())).prop_map(|(boot, after)| Between::Recover { boot, after }),
        memory(),
        (any::<u32>(), any::<u32>()).prop_map(|(boot, from)| Between::Since { boot, from }),
        (any::<u32>(), any::<u32>(), vec(task_id(), 0..4)).prop_map(|(boot, from, tasks)| Between::Settled {
            boot,
            from,
            tasks
        }),
    ]
}

pub(crate) fn halt() -> impl Strategy<Value = Halt> {
    (robot(), any::<u64>(), any::<bool>()).prop_map(|(robot, number, halted)| Halt {
        robot,
        number,
        halted,
    })
}

pub(crate) fn entry() -> impl Strategy<Value = Entry> {
    prop_oneof![
        record().prop_map(Entry::Record),
        (task_id(), state(), order()).prop_map(|(task, state, order)| Entry::State { task, state, order }),
        (task_id(), epoch(), node(), any::<bool>()).prop_map(|(task, epoch, to, lease)| Entry::Promise {
            task,
            epoch,
            to,
            lease
        }),
        (task_id(), state()).prop_map(|(task, state)| Entry::Buried { task, state }),
        task_id().prop_map(Entry::Forgotten),
        (task_id(), any::<u32>()).prop_map(|(task, stops)| Entry::Progress { task, stops }),
        (robot(), drain(), any::<u64>()).prop_map(|(robot, drain, number)| Entry::Drain {
            robot,
            drain,
            number
        }),
        Just(Entry::Lost),
        Just(Entry::Regained),
        halt().prop_map(Entry::Halt),
        any::<u32>().prop_map(Entry::Started),
        any::<u32>().prop_map(Entry::NoVoteSince),
        parcel().prop_map(Entry::Parcel),
        ("[a-z/]{1,20}", document_change()).prop_map(|(name, change)| Entry::Document { name, change }),
        resource_record().prop_map(Entry::Resource),
        // Only a witness makes these, so they are read from the bytes of their fields.
        (0..3_u8, any::<(bool, bool, Option<[u8; 4]>, bool)>()).prop_map(|fields| {
            Entry::Youth(postcard::from_bytes(&postcard::to_vec(&fields).unwrap()).unwrap())
        }),
        // Only a robot makes results, so this one is read from the bytes of its fields.
        (task_id(), 0..64_usize, epoch(), ".{0,20}").prop_map(|fields| {
            Entry::Result(postcard::from_bytes(&postcard::to_vec(&fields).unwrap()).unwrap())
        }),
    ]
}

/// Only a witness packs parcels, so they are read from the bytes of their variant and its list.
fn parcel() -> impl Strategy<Value = fleet_core::ledger::Parcel> {
    fn bytes(variant: u8, item: impl serde::Serialize) -> Vec<u8> {
        postcard::to_vec(&(variant, vec![item])).unwrap()
    }
    let content = prop_oneof![
        any::<u8>().prop_map(|byte| bytes(0, byte)),
        halt().prop_map(|flag| bytes(1, flag)),
        (robot(), any::<u64>(), drain()).prop_map(|drain| bytes(2, drain)),
        record().prop_map(|record| bytes(3, record)),
        (task_id(), order()).prop_map(|order| bytes(4, order)),
    ];
    content.prop_map(|bytes| postcard::from_bytes(&bytes).unwrap())
}

/// Only a witness makes these records, so they are read from the bytes of their variant and fields.
fn resource_record() -> impl Strategy<Value = fleet_core::resource::Record> {
    let granted = (
        Just(0u8),
        "[a-z]{1,20}",
        0..64u32,
        node(),
        any::<(u64, u32, u64, u64)>(),
    );
    let epoch_bound = (Just(1u8), any::<(Option<u32>, u64)>());
    let bytes = prop_oneof![
        granted.prop_map(|fields| postcard::to_vec(&fields).unwrap()),
        epoch_bound.prop_map(|fields| postcard::to_vec(&fields).unwrap()),
    ];
    bytes.prop_map(|bytes| postcard::from_bytes(&bytes).unwrap())
}

fn document_change() -> impl Strategy<Value = DocumentChange> {
    // Only a store makes documents, so this one is read from the bytes of its fields.
    let document = || {
        (any::<(i64, u64)>(), epoch(), any::<Vec<u8>>()).prop_map(|(stamp, writer, value)| {
            postcard::from_bytes(&postcard::to_vec(&(stamp, vec![writer], value)).unwrap()).unwrap()
        })
    };
    prop_oneof![
        epoch().prop_map(DocumentChange::Promised),
        (epoch(), document()).prop_map(|(ballot, document)| DocumentChange::Accepted(ballot, document)),
        document().prop_map(DocumentChange::Committed),
    ]
}
