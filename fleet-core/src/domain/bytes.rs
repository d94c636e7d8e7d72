//! Values as bytes, in the format of `postcard`.

use alloc::vec::Vec;

use serde::Serialize;
use serde::de::DeserializeOwned;

pub(crate) fn encode(value: &impl Serialize) -> Vec<u8> {
    // The value is plain data in memory: serialising it into a growing vector cannot fail.
    postcard::to_vec(value).expect("plain data is serialisable")
}

/// Returns `None` unless `bytes` hold exactly one value.
pub(crate) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    match postcard::take_from_bytes(bytes) {
        Ok((value, [])) => Some(value),
        _ => None,
    }
}
