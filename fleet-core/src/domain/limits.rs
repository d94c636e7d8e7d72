//! The largest values that tasks, robots and maps may have. A value beyond its limit is an error that names the field.
//!
//! The limits are far above any real fleet, and far below what would overflow the arithmetic. Times are kept in
//! microseconds in an `i64`, loads in millionths in an `i64`, and distances in an `f64`.

use alloc::string::String;
use core::time::Duration;

/// Most stops of one task.
pub const STOPS: usize = 64;
/// Most abilities of one robot, and most needs of one task.
pub const ABILITIES: usize = 64;
/// Longest name of an ability, in bytes.
pub const ABILITY_BYTES: usize = 64;
/// Most predecessors of one task.
pub const AFTER: usize = 64;
/// Most tasks of one team, including the task itself.
pub const TEAM: usize = 8;
/// Longest note of a task, in bytes.
pub const NOTE_BYTES: usize = 1024;
/// Longest name of a task, in bytes.
pub const NAME_BYTES: usize = 128;
/// Longest name of an action, and longest key of a parameter, in bytes.
pub const ACTION_NAME_BYTES: usize = 32;
/// Most bytes of one action. Its name, keys and texts count with their lengths, and other values as 8. The action and
/// each parameter add 4.
pub const ACTION_BYTES: usize = 1024;
/// Most bytes of all actions of one task, counted as for [`ACTION_BYTES`].
pub const TASK_ACTION_BYTES: usize = 8192;
/// Longest result of the work at one stop, in bytes.
pub const RESULT_BYTES: usize = 512;
/// Most dimensions of a load (for example kilograms, litres, totes).
pub const LOAD_DIMENSIONS: usize = 4;
/// Largest amount in one dimension of a load, positive or negative.
pub const LOAD: f64 = 1e9;
/// Largest coordinate, positive or negative, in metres.
pub const COORDINATE: f64 = 1e9;
/// Most cells of a grid map, free or not.
pub const GRID_CELLS: usize = 1 << 26;
/// Most vertices of a road map.
pub const ROAD_VERTICES: usize = 1 << 24;
/// Most edges of a road map.
pub const ROAD_EDGES: usize = 1 << 26;
/// Longest edge of a road map, in metres. So the length of a way of [`ROAD_VERTICES`] edges, in micrometres, fits into
/// a `u64`.
pub const ROAD_LENGTH: f64 = 1e6;
/// Longest way, in metres. If a [`Travel`](crate::travel::Travel) returns a greater length, there is no way.
pub const DISTANCE: f64 = 1e12;
/// Highest speed of a robot, in metres a second.
pub const SPEED: f64 = 1e4;
/// Largest capacity of a battery, in joules (about 28 MWh).
pub const ENERGY: f64 = 1e11;
/// Longest service time at one stop: 30 days.
pub const SERVICE: Duration = Duration::from_secs(30 * 24 * 3600);
/// Farthest calendar time from 1970, before or after it, in microseconds (about 100,000 years). Sums of times cannot
/// overflow.
pub const UTC_MICROS: i64 = 3_200_000_000_000_000_000;
/// Most witnesses of one fleet.
pub const WITNESSES: usize = 64;

/// The whole characters in the first `bytes` of `text`.
pub(crate) fn shortened_to(mut text: String, bytes: usize) -> String {
    let most = text.len().min(bytes);
    let end = (0..=most).rev().find(|end| text.is_char_boundary(*end));
    text.truncate(end.unwrap_or(0));
    text
}
