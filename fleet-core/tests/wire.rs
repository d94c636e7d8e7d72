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

use fleet_core::message::{KINDS, Message, News};
use fleet_core::wire::{FrameError, VERSION, decode, encode, kind, name};
use proptest::prelude::*;

use messages::{message, news};

const LIMIT: usize = 1 << 20;

proptest! {
    #[test]
    fn a_message_that_is_written_and_read_is_the_same(message in message()) {
        let frame = encode(&message);
        prop_assert_eq!(frame[0], VERSION);
        prop_assert_eq!(decode(&frame, LIMIT), Ok(message.clone()));
        let shown = format!("{message:?}").to_lowercase();
        prop_assert!(shown.starts_with(name(&frame).unwrap()));
    }

    #[test]
    fn only_final_news_is_repeated(news in news()) {
        let open = matches!(news, News::Started | News::Progress(_));
        prop_assert_eq!(news.is_final(), !open);
    }
}

#[test]
fn each_kind_has_the_name_of_its_variant() {
    let listed = serde_json::from_str::<Message>("\"?\"")
        .unwrap_err()
        .to_string()
        .to_lowercase();
    let variants = listed.split('`').skip(3).step_by(2);
    assert_eq!(Vec::from_iter(variants), KINDS);
}

#[test]
fn the_tag_of_a_fleet_may_follow_the_message() {
    let message = Message::Halts(vec![golden::halt()]);
    assert_eq!(
        decode(&[encode(&message), vec![7; 4]].concat(), LIMIT),
        Ok(message)
    );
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
