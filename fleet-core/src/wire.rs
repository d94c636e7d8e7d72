//! How messages are encoded as frames: a byte with the version, then the message in the format of `postcard`.

use alloc::vec::Vec;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::message::Message;

/// The version of the wire format that this library writes and reads. Under one version, enums get new variants at the
/// end and change in no other way.
pub const VERSION: u8 = 1;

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
    /// The frame has this other version of the wire format.
    #[error("the frame is of version {0}, this node speaks {VERSION}")]
    Version(u8),
    /// The message is truncated or damaged, or has a value that is not valid.
    #[error("the frame is damaged")]
    Damaged,
    /// This many bytes follow the end of the message.
    #[error("{0} bytes follow the message")]
    Trailing(usize),
}

/// Encodes `message` as a frame.
pub fn encode(message: &Message) -> Vec<u8> {
    let mut frame = Vec::with_capacity(USUAL);
    frame.push(VERSION);
    // Every message is plain data in memory: serialising it into a growing vector cannot fail.
    postcard::to_extend(message, frame).expect("messages are serialisable")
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
    decode_as(frame, limit)
}

/// Returns the kind of `frame` if an optional part of a node has sent it. Such a frame holds no [`Message`].
pub(crate) fn extension(frame: &[u8]) -> Option<u8> {
    match frame {
        [VERSION, kind @ 64..=66, ..] => Some(*kind),
        _ => None,
    }
}

pub(crate) fn encode_extension(kind: u8, message: &impl Serialize) -> Vec<u8> {
    postcard::to_extend(message, alloc::vec![VERSION, kind]).expect("messages are serialisable")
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
    // The number of the variant follows the version; below 128 it takes one byte.
    frame
        .get(1)
        .map(|kind| *kind as usize)
        .filter(|kind| *kind < crate::message::KINDS.len())
}
