//! CDR, the encoding of ROS 2 messages: XCDR1, little-endian, after a header of four bytes.
//!
//! The crate `cdr-encoding` encodes the fields, so a type needs only serde's traits.

use byteorder::LittleEndian;
use cdr_encoding::{CdrDeserializer, Error};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// What an encoding begins with: plain CDR, little-endian, no options.
const HEADER: [u8; 4] = [0, 1, 0, 0];
/// Zeros that others may put at the end, to make its length a multiple of four.
const PADDING: usize = 3;

/// Why bytes cannot be decoded as the expected message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CdrError {
    /// The bytes do not begin with the header of little-endian CDR.
    #[error("is no little-endian CDR: its header is not 00 01")]
    Header,
    /// The bytes end too early, or contain a length that is larger than the rest. The value is the position of their
    /// end.
    #[error("ends too early, at byte {0}")]
    Short(usize),
    /// More than three bytes follow the message. The value is their number.
    #[error("has {0} bytes too many")]
    Long(usize),
    /// A text is not UTF-8, has a zero inside, or has no zero at its end. The value is the position of its end.
    #[error("has an invalid text, which ends at byte {0}")]
    Text(usize),
    /// A field has a number without a meaning. The value is that number.
    #[error("has the unknown value {0}")]
    Value(u8),
}

/// Encodes `value`, with the header in front.
///
/// # Panics
/// If `value` has no CDR form, such as a sequence of unknown length. All messages of this crate have one.
pub fn encode(value: &impl Serialize) -> Vec<u8> {
    let mut bytes = HEADER.to_vec();
    cdr_encoding::to_writer::<_, LittleEndian, _>(&mut bytes, value).expect("the value has a CDR form");
    bytes
}

/// Decodes the value in `bytes`, which begin with the header.
///
/// A list grows only as its elements are read, so the number of bytes bounds the memory that this needs.
///
/// # Errors
/// If the bytes are not such a value, or more than three bytes follow it. Up to three are padding.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, CdrError> {
    match take(bytes)? {
        (value, 0..=PADDING) => Ok(value),
        (_, more) => Err(CdrError::Long(more)),
    }
}

/// Decodes a value from the beginning of `bytes`, whatever follows it: other versions of a type may have more fields.
pub(super) fn decode_start<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, CdrError> {
    take(bytes).map(|(value, _)| value)
}

/// Returns the value at the beginning of `bytes`, and the number of bytes that follow it.
fn take<T: DeserializeOwned>(bytes: &[u8]) -> Result<(T, usize), CdrError> {
    if !bytes.starts_with(&HEADER[..2]) {
        return Err(CdrError::Header);
    }
    let body = bytes.get(HEADER.len()..).ok_or(CdrError::Short(bytes.len()))?;
    let mut from = CdrDeserializer::<LittleEndian>::new(body);
    let value = T::deserialize(&mut from);
    let (read, rest) = body.split_at(from.bytes_consumed());
    match value {
        Ok(value) => Ok((value, rest.len())),
        Err(Error::Eof) => Err(CdrError::Short(body.len())),
        Err(Error::BadUTF8(_)) => Err(CdrError::Text(read.len())),
        Err(Error::Message(why)) if why == text::INVALID => Err(CdrError::Text(read.len())),
        // A boolean or a code has one byte.
        Err(_) => Err(CdrError::Value(read.last().copied().unwrap_or_default())),
    }
}

/// A [`text`] that is no field of a message.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Text(#[serde(with = "text")] pub(super) String);

/// For `#[serde(with)]` on each `String`. A text ends with a zero, and has none inside.
///
/// `cdr-encoding` checks neither. It drops the last byte whatever that is, so it would read `robot-12` without its zero
/// as `robot-1`.
pub(super) mod text {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    pub(super) const INVALID: &str = "the text is not UTF-8 with a zero at its end";

    /// Leaves out zeros inside the text, because a reader would take one for the end.
    pub(in crate::ros2) fn serialize<S: Serializer>(text: &str, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&text.replace('\0', ""))
    }

    pub(in crate::ros2) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
        let text = match <&[u8]>::deserialize(from)? {
            // Some programs write an empty text without its final zero.
            [] => Some(""),
            [text @ .., 0] if !text.contains(&0) => str::from_utf8(text).ok(),
            _ => None,
        };
        text.map(str::to_owned).ok_or_else(|| D::Error::custom(INVALID))
    }
}
