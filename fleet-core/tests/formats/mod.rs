//! The formats of the journal entries that releases have stored, and frames of the wire format of release 0.1.
//!
//! A format says of each type which fields or variants it has, in their order. That is all that `postcard` goes by. What a
//! constructor refuses, such as a task with too many stops, is not in it.

use std::collections::BTreeMap;

use serde_reflection::ContainerFormat;

use crate::wire::golden::bytes;

/// Frames that nodes of release 0.1 have sent, in wire format 1.
pub(crate) fn frames_of_format_1() -> impl Iterator<Item = Vec<u8>> {
    include_str!("frames-1.txt").lines().map(bytes)
}

/// All recorded formats with their names, the earliest first. A release whose types have more variants adds its own.
/// `0bc8b400` has the format of `facd32eb`.
pub(crate) fn recorded() -> Vec<(&'static str, Types)> {
    let read = |(name, text)| (name, Types(serde_json::from_str(text).unwrap()));
    [
        ("first", include_str!("first.json")),
        ("facd32eb", include_str!("facd32eb.json")),
        ("89a0a581", include_str!("89a0a581.json")),
        ("8cea1adc", include_str!("8cea1adc.json")),
    ]
    .into_iter()
    .map(read)
    .collect()
}

/// The types of a format, by their names.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Types(pub(crate) BTreeMap<String, ContainerFormat>);
