//! How messages are encoded as frames: a byte with the version, then the message in the format of `postcard`.
//!
//! # Names, actions and results
//! Earlier builds cannot read a task with a name or actions, and their messages have no room for results. A node sends
//! each message with such details twice:
//!
//! - The *detailed* frame has the kind 67, the whole message, and a list of results. Earlier builds drop it.
//! - The *fallback* has the message without the details. It writes the message's kind in two bytes, which `postcard`
//!   reads as the same number. This build drops it, so it never acts on a task whose details are lost or late.

use alloc::vec::Vec;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::identity::Tag;
use crate::message::Message;
use crate::planted::{self, Bug};
use crate::stop_result::StopResult;

/// The version of the wire format that this library writes and reads. Nodes refuse each other if their versions differ.
///
/// Release 0.1 has version 1. Stored data has format numbers of its own, which do not follow this one.
pub const VERSION: u8 = 2;

/// Most frames are no longer than this, so that writing one needs memory only once.
const USUAL: usize = 256;

/// The kind of a detailed frame.
const DETAILED: u8 = 67;
/// The kind of the frames about the [identity](crate::Identity) of a fleet, of which one can hold another frame.
pub(crate) const TAGGED: u8 = 86;
/// Marks a byte of a number after which another follows.
const MORE: u8 = 0x80;

/// Why a frame could not be read as a message. Frames come from the network: a node counts and drops such a frame, and
/// the application gets no error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum FrameError {
    /// The frame has no bytes.
    #[error("the frame is empty")]
    Empty,
    /// The frame has this many bytes, more than the limit.
    #[error("the frame has {0} bytes, more than allowed")]
    TooLong(usize),
    /// The frame has this other version of the wire format. The text tells people what to do about the sender.
    #[error(
        "it speaks wire format {0} of {theirs}, and this is release {ours} with wire format {VERSION}: \
         upgrade the older of the two, because all programs of a site need the same wire format",
        theirs = release_of(*.0),
        ours = env!("CARGO_PKG_VERSION")
    )]
    Version(u8),
    /// The message is truncated or damaged, or has a value that is not valid.
    #[error("the frame is damaged")]
    Damaged,
    /// This many bytes follow the end of the message.
    #[error("{0} bytes follow the message")]
    Trailing(usize),
}

const fn release_of(version: u8) -> &'static str {
    match version {
        1 => "release 0.1",
        _ => "an unknown release",
    }
}

/// Returns the version of `frame` if it is not that of this library.
pub(crate) fn other_version(frame: &[u8]) -> Option<u8> {
    frame.first().copied().filter(|version| *version != VERSION)
}

/// Encodes `message` as a frame.
pub fn encode(message: &Message) -> Vec<u8> {
    if message.has_details() {
        return encode_detailed(message, &[], 0);
    }
    let mut frame = Vec::with_capacity(USUAL);
    frame.push(VERSION);
    // Every message is plain data in memory: serialising it into a growing vector cannot fail.
    postcard::serialize_with_flavor(message, frame).expect("messages are serialisable")
}

/// Encodes `message` with as many of `results` as fit into `limit` bytes.
pub(crate) fn encode_detailed(message: &Message, results: &[StopResult], limit: usize) -> Vec<u8> {
    let frame = encode_extension(DETAILED, message);
    let sizes = results.iter().scan(frame.len(), |size, result| {
        *size += result.size_bound();
        Some(*size)
    });
    let fitting = sizes.take_while(|size| *size <= limit).count();
    postcard::serialize_with_flavor(&results[..fitting], frame).expect("results are serialisable")
}

/// Encodes what earlier builds can read of `message`.
pub(crate) fn encode_fallback(message: &Message) -> Vec<u8> {
    let mut frame = encode(&message.without_details());
    frame[1] |= MORE;
    frame.insert(2, 0);
    frame
}

/// Returns whether `frame` is only for earlier builds, because a detailed frame with the same message goes with it.
pub(crate) fn is_fallback(frame: &[u8]) -> bool {
    matches!(frame, [VERSION, MORE..=u8::MAX, 0, ..]) && !planted::is(Bug::TaskWithoutActions)
}

/// Decodes a frame of at most `limit` bytes.
///
/// # Errors
/// If the frame is too long, of another version, or holds no valid message.
///
/// # Example
/// ```
/// use fleet_core::message::{Message, News};
/// use fleet_core::wire::{FrameError, decode, encode};
/// use fleet_core::{Epoch, NodeId, TaskId};
///
/// let (task, epoch) = (TaskId::from_u128(1), Epoch::ZERO.next(1, NodeId::from_u128(2)));
/// let message = Message::Report { task, epoch, news: News::Done };
/// let frame = encode(&message);
/// assert_eq!(decode(&frame, 1024), Ok(message));
/// assert_eq!(decode(&frame[..5], 1024), Err(FrameError::Damaged));
/// assert_eq!(decode(&[99], 1024), Err(FrameError::Version(99)));
/// ```
pub fn decode(frame: &[u8], limit: usize) -> Result<Message, FrameError> {
    decode_with_results(untagged(frame).1, limit).map(|(message, _)| message)
}

pub(crate) fn decode_with_results(
    frame: &[u8],
    limit: usize,
) -> Result<(Message, Vec<StopResult>), FrameError> {
    match frame {
        [VERSION, DETAILED, ..] => decode_extension(frame, limit),
        _ => decode_as(frame, limit).map(|message| (message, Vec::new())),
    }
}

/// Returns the kind of `frame` if an optional part of a node has sent it. Such a frame holds no [`Message`].
pub(crate) fn extension(frame: &[u8]) -> Option<u8> {
    match frame {
        [VERSION, DETAILED, ..] => None,
        [VERSION, kind @ (64..=66 | 68 | 71..=87 | 89), ..] => Some(*kind),
        _ => None,
    }
}

/// Returns the tag of the fleet that has sent `frame`, if it has one, and the frame that follows the tag.
pub(crate) const fn untagged(frame: &[u8]) -> (Option<Tag>, &[u8]) {
    match frame {
        [VERSION, TAGGED, 0, a, b, c, d, rest @ ..] => (Some([*a, *b, *c, *d]), rest),
        _ => (None, frame),
    }
}

pub(crate) fn encode_extension(kind: u8, message: &impl Serialize) -> Vec<u8> {
    postcard::serialize_with_flavor(message, alloc::vec![VERSION, kind]).expect("messages are serialisable")
}

pub(crate) fn decode_extension<T: DeserializeOwned>(frame: &[u8], limit: usize) -> Result<T, FrameError> {
    decode_as::<(u8, T)>(frame, limit).map(|(_, message)| message)
}

fn decode_as<T: DeserializeOwned>(frame: &[u8], limit: usize) -> Result<T, FrameError> {
    if frame.len() > limit {
        return Err(FrameError::TooLong(frame.len()));
    }
    let (version, body) = frame.split_first().ok_or(FrameError::Empty)?;
    if *version != VERSION {
        return Err(FrameError::Version(*version));
    }
    let (message, rest) = postcard::take_from_bytes(body).map_err(|_| FrameError::Damaged)?;
    if rest.is_empty() {
        Ok(message)
    } else {
        Err(FrameError::Trailing(rest.len()))
    }
}

/// Returns the kind of message in `frame`, as an index into [`KINDS`](crate::message::KINDS), without decoding the
/// frame. `None` if the frame is too short, or this version does not know the kind.
pub fn kind(frame: &[u8]) -> Option<usize> {
    let (_, frame) = untagged(frame);
    // The number of the variant follows the version; below 128 it takes one byte.
    let kind = match frame {
        [VERSION, DETAILED, kind, ..] => *kind,
        [_, kind, ..] if is_fallback(frame) => *kind & !MORE,
        _ => *frame.get(1)?,
    };
    Some(usize::from(kind)).filter(|kind| *kind < crate::message::KINDS.len())
}
