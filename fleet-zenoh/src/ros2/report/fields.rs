//! Fields that many messages of a report have.

use fleet_core::UtcTime;

use crate::ros2::message::{self, Header, KeyValue};

pub(in crate::ros2) fn header(utc: UtcTime, frame: &str) -> Header {
    Header {
        stamp: stamp(utc),
        frame_id: frame.to_owned(),
    }
}

/// Rounded down; what is beyond 1901 or 2038 is brought to the nearer end.
pub(super) fn stamp(utc: UtcTime) -> message::Time {
    let (secs, micros) = (
        utc.as_micros().div_euclid(1_000_000),
        utc.as_micros().rem_euclid(1_000_000),
    );
    message::Time {
        sec: secs.clamp(i32::MIN.into(), i32::MAX.into()) as i32,
        nanosec: micros as u32 * 1_000,
    }
}

pub(in crate::ros2) fn value(key: &str, value: impl ToString) -> KeyValue {
    KeyValue {
        key: key.to_owned(),
        value: value.to_string(),
    }
}
