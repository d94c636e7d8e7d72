//! Any bytes are an error or a message, and a message survives being written and read.
//!
//! The input is taken as a frame, and as what a message is made of: hardly any input is a frame of itself.
#![no_main]

use fleet_core::message::{KINDS, Message};
use fleet_core::wire::{decode, encode, kind};
use fleet_fuzz::{Input, of_this_version};
use libfuzzer_sys::fuzz_target;

const LIMIT: usize = 64 * 1024;

fuzz_target!(|bytes: &[u8]| {
    if let Ok(message) = decode(&of_this_version(bytes), LIMIT) {
        check(&message);
    }
    if let Some(message) = Input::new(bytes, &[1, 2, 3]).value::<Message>() {
        check(&message);
    }
});

fn check(message: &Message) {
    let again = encode(message);
    assert_eq!(decode(&again, usize::MAX).as_ref(), Ok(message));
    let kind = kind(&again).expect("what was written has a kind");
    assert!(kind < KINDS.len());
}
