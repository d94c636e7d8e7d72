//! How messages are encoded as frames.
//!
//! A frame has a byte with the version, and then one [`Message`] in the format of `postcard`. If the sender's fleet has an
//! [identity](crate::Identity), the four bytes of its tag follow.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::identity::Tag;
use crate::message::{KINDS, Message};

/// The version of the wire format that this library writes and reads. Nodes refuse each other if their versions differ.
///
/// Release 0.1 has version 1. Stored data has format numbers of its own, which do not follow this one.
pub const VERSION: u8 = 2;

/// Most frames are no longer than this, so that writing one needs memory only once.
const USUAL: usize = 256;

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
    let mut frame = Vec::with_capacity(USUAL);
    frame.push(VERSION);
    // Every message is plain data in memory: serialising it into a growing vector cannot fail.
    postcard::serialize_with_flavor(message, frame).expect("messages are serialisable")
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
/// let message = Message::Report { task, epoch, news: News::Done, results: vec![] };
/// let frame = encode(&message);
/// assert_eq!(decode(&frame, 1024), Ok(message));
/// assert_eq!(decode(&frame[..5], 1024), Err(FrameError::Damaged));
/// assert_eq!(decode(&[99], 1024), Err(FrameError::Version(99)));
/// ```
pub fn decode(frame: &[u8], limit: usize) -> Result<Message, FrameError> {
    decode_tagged(frame, limit).map(|(message, _)| message)
}

/// Decodes a frame, and also returns the tag of the fleet that has sent it.
pub(crate) fn decode_tagged(frame: &[u8], limit: usize) -> Result<(Message, Option<Tag>), FrameError> {
    if frame.len() > limit {
        return Err(FrameError::TooLong(frame.len()));
    }
    let (version, body) = frame.split_first().ok_or(FrameError::Empty)?;
    if *version != VERSION {
        return Err(FrameError::Version(*version));
    }
    let read = postcard::take_from_bytes::<Message>(body).ok();
    let (message, rest) = read
        .filter(|(message, _)| message.is_valid())
        .ok_or(FrameError::Damaged)?;
    let tag = Tag::try_from(rest).ok();
    if tag.is_none() && !rest.is_empty() {
        return Err(FrameError::Trailing(rest.len()));
    }
    Ok((message, tag))
}

/// Returns `frame` with the `tag` of the sender's fleet.
pub(crate) fn tagged(frame: &[u8], tag: Tag) -> Arc<[u8]> {
    frame.iter().copied().chain(tag).collect()
}

/// Returns the kind of message in `frame`, as an index into [`KINDS`], without decoding the frame. `None` if the frame is
/// too short, or there is no such kind.
pub fn kind(frame: &[u8]) -> Option<usize> {
    // The number of the variant follows the version, and below 128 it takes one byte.
    Some(usize::from(*frame.get(1)?)).filter(|kind| *kind < KINDS.len())
}

/// Returns the name of the [kind] of message in `frame`.
pub fn name(frame: &[u8]) -> Option<&'static str> {
    kind(frame).map(|kind| KINDS[kind])
}
