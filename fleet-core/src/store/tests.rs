//! The store's frames, and the bytes of its journal entries, which every later release must read.

use super::register::Marks;
use super::{Document, KIND, RoundId, StoreMessage};
use crate::ledger::{DocumentChange, Entry};
use crate::sorted::SortedMap;
use crate::{Epoch, NodeId, UtcTime, wire};

const NAME: &str = "shared/text";

/// All numbers differ, so that fields cannot change places unnoticed.
fn ballot(k: u32) -> Epoch {
    Epoch {
        count: 10 + k,
        boot: 20 + k,
        issuer: NodeId::from_u128((30 + k).into()),
    }
}

fn document() -> Document {
    let first = Document::default().next(b"one"[..].into(), ballot(1), UtcTime::from_secs(1));
    first.next(b"two"[..].into(), ballot(2), UtcTime::from_secs(1_700_000_000))
}

fn changes() -> [DocumentChange; 3] {
    [
        DocumentChange::Promised(ballot(3)),
        DocumentChange::Accepted(ballot(3), document()),
        DocumentChange::Committed(document()),
    ]
}

/// The lines of the recorded file that begin with `kind`, as bytes.
fn recorded(kind: &str) -> Vec<Vec<u8>> {
    let bytes = |hex: &str| {
        let byte = |k| u8::from_str_radix(&hex[k..k + 2], 16).unwrap();
        (0..hex.len()).step_by(2).map(byte).collect()
    };
    let lines = include_str!("../../tests/formats/store-1.txt").lines();
    lines
        .filter_map(|line| line.strip_prefix(kind))
        .map(bytes)
        .collect()
}

#[test]
fn frames_are_read_as_they_were_written() {
    let round = || RoundId {
        name: NAME.into(),
        edition: 7,
        ballot: ballot(4),
    };
    let marks = Marks {
        promised: ballot(4),
        accepted: ballot(3),
        committed: document().stamp,
    };
    let stamps = SortedMap::from_iter([(NAME.into(), document().stamp)]);
    let mut messages = vec![
        StoreMessage::Prepare {
            round: round(),
            known: ballot(3),
        },
        StoreMessage::Promise {
            round: round(),
            accepted: None,
        },
        StoreMessage::Promise {
            round: round(),
            accepted: Some((ballot(3), document())),
        },
        StoreMessage::Accept {
            round: round(),
            document: document(),
        },
        StoreMessage::Accepted { round: round() },
        StoreMessage::Summary {
            boot: 5,
            marks: SortedMap::from_iter([(NAME.into(), marks)]),
        },
        StoreMessage::Offer(stamps.clone()),
        StoreMessage::Holds(stamps),
    ];
    messages.extend(changes().map(|change| StoreMessage::Copy {
        name: NAME.into(),
        change,
    }));
    for message in messages {
        let frame = wire::encode_extension(KIND, &message);
        assert_eq!(wire::decode_extension(&frame, frame.len()), Ok(message));
    }
}

#[test]
fn the_recorded_entries_are_read_and_written() {
    let entries = changes().map(|change| Entry::Document {
        name: NAME.into(),
        change,
    });
    let recorded = recorded("entry ");
    assert_eq!(recorded.len(), entries.len());
    for (bytes, entry) in recorded.into_iter().zip(entries) {
        assert_eq!(entry.encode(), bytes, "{entry:?}");
        assert_eq!(Entry::decode(&bytes), Ok(entry));
    }
}
