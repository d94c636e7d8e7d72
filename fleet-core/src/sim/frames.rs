//! Frames as text, for traces.

use crate::message::Message;
use crate::wire;

/// Returns what `frame` holds, or why it cannot be read. The text is for people, and may change with any version.
pub fn describe_frame(frame: &[u8]) -> String {
    match wire::decode(frame, usize::MAX) {
        Ok(Message::Introduction(mut introduction)) => {
            introduction.settings.clear(); // they would hide the rest
            format!("{introduction:?}")
        }
        Ok(Message::Piece(_)) => "a piece of a longer message".into(),
        Ok(message) => format!("{message:?}"),
        Err(error) => error.to_string(),
    }
}
