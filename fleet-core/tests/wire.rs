//! Messages and journal entries as bytes: round trips, the recorded bytes of entries, and what damage does.

mod between;
mod bundles;
mod damage;
mod details;
mod entries;
mod format;
pub(crate) mod golden;
mod messages;
mod neighbours;

use std::collections::BTreeSet;

use fleet_core::message::{KINDS, Message};
use fleet_core::wire::{FrameError, VERSION, decode, encode, kind};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use messages::{message, news};

const LIMIT: usize = 1 << 20;

/// The place of a message among the kinds, by its variant.
fn place(message: &Message) -> usize {
    match message {
        Message::Hello { .. } => 0,
        Message::Heartbeat(_) => 1,
        Message::Heard(_) => 2,
        Message::Announce(_) => 3,
        Message::Bids(_) => 4,
        Message::Award(_) => 5,
        Message::Accept { .. } => 6,
        Message::Refuse { .. } => 7,
        Message::Report { .. } => 8,
        Message::Noted { .. } => 9,
        Message::Cancel { .. } => 10,
        Message::Release(_) => 11,
        Message::Witness(..) => 12,
        Message::Sign(_) => 13,
        Message::Bundles(_) => 14,
        Message::Tasks { .. } => 15,
        Message::Compare(_) => 16,
        Message::Regime(_) => 17,
        Message::Cells(_) => 18,
        Message::Advice { .. } => 19,
        Message::Introduction(_) => 20,
        Message::Recall { .. } => 21,
        Message::Halts(_) => 22,
        Message::Return { .. } => 23,
    }
}

proptest! {
    #[test]
    fn a_message_that_is_written_and_read_is_the_same(message in message()) {
        let frame = encode(&message);
        prop_assert_eq!(frame[0], VERSION);
        prop_assert_eq!(decode(&frame, LIMIT), Ok(message.clone()));
        prop_assert_eq!(kind(&frame), Some(place(&message)));
        prop_assert!(KINDS.len() > place(&message));
    }

    #[test]
    fn only_final_news_is_repeated(news in news()) {
use fleet_core::message::News;
        let open = matches!(news, News::Started | News::Progress(_));
        prop_assert_eq!(news.is_final(), !open);
    }
}

#[test]
fn a_message_of_each_kind_is_read_as_it_was_written() {
    let (messages, mut runner, mut kinds) = (message(), TestRunner::deterministic(), BTreeSet::new());
    for _ in 0..2_000 {
        let message = messages.new_tree(&mut runner).unwrap().current();
        kinds.insert(place(&message));
        let frame = encode(&message);
        assert_eq!(decode(&frame, frame.len()), Ok(message));
    }
    assert_eq!(kinds.len(), KINDS.len());
}

#[test]
fn an_empty_frame_is_none() {
    assert_eq!(decode(&[], LIMIT), Err(FrameError::Empty));
    assert_eq!(kind(&[]), None);
}

#[test]
fn another_version_is_named() {
    for version in (0..=u8::MAX).filter(|version| *version != VERSION) {
        assert_eq!(decode(&[version, 0, 0], LIMIT), Err(FrameError::Version(version)));
    }
}

#[test]
fn a_frame_beyond_the_limit_is_not_looked_at() {
    let bytes = encode(&Message::Halts(vec![golden::halt()]));
    assert!(decode(&bytes, bytes.len()).is_ok());
    assert_eq!(
        decode(&bytes, bytes.len() - 1),
        Err(FrameError::TooLong(bytes.len()))
    );
}

#[test]
fn bytes_after_the_message_are_counted() {
    let mut bytes = encode(&Message::Halts(vec![golden::halt()]));
    bytes.extend([0, 0, 0]);
    assert_eq!(decode(&bytes, LIMIT), Err(FrameError::Trailing(3)));
}

#[test]
fn a_length_that_is_a_lie_costs_no_memory() {
    // An announcement of 2^32 - 1 lots, in seven bytes.
    let frame = [VERSION, 3, 0xff, 0xff, 0xff, 0xff, 0x0f];
    assert_eq!(decode(&frame, LIMIT), Err(FrameError::Damaged));
}
