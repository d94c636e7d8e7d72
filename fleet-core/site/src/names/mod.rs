//! Names that people give to robots, tasks and orchestrators, and the ids that they stand for.
//!
//! A UUID stands for itself. A name of up to 15 characters is written into the bytes of the id, so that every program can
//! show it again. The id of a longer name is its hash.
//!
//! The name of a task may also have `/`, `#` and `:`, as order numbers do: [`task_id`] reads it. Its id is then a hash too,
//! because ids are parts of keys and of the names of files.
//!
//! To show long names too, each process has one bounded table of those that it has met. [`id`] notes each name that it reads.
//! The table checks each name against its id, so a name may come from anywhere, and is never shown for another id. Code passes ids
//! around, and a program applies [`readable`] or [`json::add_long`] where its text leaves.
//!
//! ```
//! use fleet_site::names;
//!
//! let id = names::name(names::id("humanoid-line-a-07")?);
//! assert!(id.starts_with("ad8e7e5f-8883-"));
//! assert_eq!(names::readable(&format!("{id} has joined")), "humanoid-line-a-07 has joined");
//! # Ok::<(), names::NameError>(())
//! ```

pub mod json;
mod sources;
mod table;

use std::ops::Range;

use fleet_core::{Invalid, NodeId, RobotId, Task, TaskId};
pub use sources::{keep, load, note_event, note_node, note_present, note_task, save};
use table::table;

/// Characters of a name at most.
const LONGEST: usize = 64;
/// Characters that fit into an id; its last byte is zero.
const SHORT: usize = 15;
/// Characters of a UUID.
const UUID: usize = 36;

/// The error for a text that is neither a valid name nor a UUID.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("'{0}' is neither a UUID nor a name of 1 to {LONGEST} ASCII letters, digits, {1}")]
pub struct NameError(String, &'static str);

/// The id that `text` stands for. The process notes a long name, so that it can show it again.
///
/// # Errors
/// If it is neither a UUID nor a name.
pub fn id(text: &str) -> Result<u128, NameError> {
    let id = text.bytes().all(is_fit).then(|| read(text)).flatten();
    id.ok_or_else(|| NameError(text.chars().take(LONGEST).collect(), "'-', '_' and '.'"))
}

/// The task that `text` stands for. Its name may be an order number, such as `WH/OUT/00012`, `#1003` or `4711:10`. Any other
/// name has the same id as with [`id`].
///
/// # Errors
/// If it is neither a UUID nor the name of a task.
pub fn task_id(text: &str) -> Result<TaskId, NameError> {
    let wrong = || {
        NameError(
            text.chars().take(LONGEST).collect(),
            "'-', '_', '.', '/', '#' and ':'",
        )
    };
    read(text).map(TaskId::from_u128).ok_or_else(wrong)
}

/// Returns whether `text` is what programs and people write for "nothing", such as `NULL`, `None`, `n/a` or `-`.
pub fn means_nothing(text: &str) -> bool {
    ["null", "none", "nan", "n/a", "#n/a", "-"]
        .iter()
        .any(|word| word.eq_ignore_ascii_case(text))
}

fn read(text: &str) -> Option<u128> {
    if text.len() == UUID
        && let Ok(id) = text.parse::<TaskId>()
    {
        return Some(id.uuid().as_u128());
    }
    // Only the rounds of a site give such names. Another task of that form has the hash of its whole name.
    if let Some(id) = of_round(text).filter(|id| table().get(*id) == Some(text)) {
        return Some(id);
    }
    if !(1..=LONGEST).contains(&text.len()) || !text.bytes().all(is_fit_for_task) {
        return None;
    }
    if is_hashed(text) {
        let id = reckoned(text);
        table().noted.insert(id, text);
        return Some(id);
    }
    let mut bytes = [0; 16];
    bytes[..text.len()].copy_from_slice(text.as_bytes());
    Some(u128::from_be_bytes(bytes))
}

/// The name that an id contains, or its UUID. This is the id as JSON and the names of files have it.
pub fn name(id: u128) -> String {
    let id = TaskId::from_u128(id);
    id.name().map_or_else(|| id.to_string(), str::to_owned)
}

/// Returns the task's name, or its UUID if the id contains no name.
pub fn task(task: TaskId) -> String {
    name(task.uuid().as_u128())
}

/// Returns the robot's name, or its UUID if the id contains no name.
pub fn robot(robot: RobotId) -> String {
    name(robot.uuid().as_u128())
}

/// Returns the node's name, or its UUID if the id contains no name.
pub fn node(node: NodeId) -> String {
    name(node.uuid().as_u128())
}

/// Gives `task` the name `text`, if its id is reckoned from that name and so cannot show it. Any other task has its name
/// in its id, where it costs nothing in frames.
///
/// # Errors
/// If the name is too long for a task.
pub fn give(task: Task, text: &str) -> Result<Task, Invalid> {
    match is_hashed(text) && reckoned(text) == task.id().uuid().as_u128() {
        true => task.named(text),
        false => Ok(task),
    }
}

/// Returns the name of an id as people gave it, or its UUID if this process has not met that name.
pub fn shown(id: u128) -> String {
    long(id).unwrap_or_else(|| name(id))
}

/// Returns words that continue a sentence about a robot in this `condition`, such as `is halted`.
pub fn condition(condition: &fleet_core::Condition) -> String {
    let words = condition.describe(&|id| name(id.as_u128()), &|id| name(id.as_u128()));
    words.unwrap_or_else(|| format!("is {}", condition.name()))
}

/// Returns `text` with names in the place of the UUIDs that they stand for. A UUID in a path or a key stays.
pub fn readable(text: &str) -> String {
    let (mut readable, mut done) = (String::with_capacity(text.len()), 0);
    for (at, id) in ids_in(text) {
        let name = shown(id);
        // A UUID without a name stays as it is written: it may be a value of the user's.
        if !text[..at.start].ends_with(['/', '\\']) && !name.eq_ignore_ascii_case(&text[at.clone()]) {
            readable += &text[done..at.start];
            readable += &name;
            done = at.end;
        }
    }
    readable + &text[done..]
}

/// Returns a message as programs print it: [`readable`], and without the places in source files that Zenoh adds to its errors.
pub fn for_people(message: &str) -> String {
    let (mut plain, mut rest) = (String::with_capacity(message.len()), message);
    while let Some((before, after)) = rest.split_once(".rs:") {
        let line = after.bytes().take_while(u8::is_ascii_digit).count();
        let is_place = |at: &usize| line > 0 && !before[at + " at ".len()..].contains(' ');
        match before.rfind(" at ").filter(is_place) {
            Some(at) => {
                plain += &before[..at];
                rest = after[line..].strip_prefix('.').unwrap_or(&after[line..]);
            }
            None => {
                plain += &rest[..rest.len() - after.len()];
                rest = after;
            }
        }
    }
    readable(&(plain + rest))
}

/// The UUIDs in `text`, each with its place.
fn ids_in(text: &str) -> impl Iterator<Item = (Range<usize>, u128)> {
    let mut free = 0;
    text.match_indices('-').filter_map(move |(hyphen, _)| {
        let start = hyphen.checked_sub(8).filter(|start| *start >= free)?;
        let id: TaskId = text.get(start..start + UUID)?.parse().ok()?;
        free = start + UUID;
        Some((start..free, id.uuid().as_u128()))
    })
}

/// Whether `id` can be the hash of a name.
const fn is_long(id: u128) -> bool {
    id & 1 == 1
}

fn long(id: u128) -> Option<String> {
    is_long(id).then(|| table().get(id).map(str::to_owned))?
}

/// Notes `text` as the name of `id`, if it is that.
pub(crate) fn note(id: u128, text: &str) {
    let is_name = is_hashed(text) && text.len() <= 2 * LONGEST && text.bytes().all(is_fit_for_task);
    if is_name && reckoned(text) == id {
        table().noted.insert(id, text);
    } else if is_name && of_round(text) == Some(id) {
        // The table may have the name that the id is the hash of, with digits for the task.
        table().noted.replace(id, text);
    }
}

/// Returns what stands for `task` in the ids of its copies in a round: its name, or 16 digits if its id holds none.
pub(crate) fn label(task: TaskId) -> String {
    let (name, (high, low)) = (self::task(task), task.uuid().as_u64_pair());
    if name.len() > SHORT {
        format!("{:016x}", high ^ low)
    } else {
        name
    }
}

/// The id of `ROUND.20270104T050000Z.TASK`, if the task's name is hashed, and so is not its [`label`].
fn of_round(text: &str) -> Option<u128> {
    let is_moment = |at: &usize| {
        let moment = at.checked_sub(16).map(|start| &text.as_bytes()[start..*at]);
        moment.is_some_and(|moment| moment[0] == b'.' && moment[9] == b'T')
    };
    let at = text.match_indices("Z.").map(|(at, _)| at).find(is_moment)?;
    let (round, task) = text.split_at(at + "Z.".len());
    is_hashed(task).then(|| reckoned(&(round.to_owned() + &label(TaskId::from_u128(reckoned(task))))))
}

fn is_fit(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"-_.".contains(&byte)
}

fn is_fit_for_task(byte: u8) -> bool {
    is_fit(byte) || b"/#:".contains(&byte)
}

/// Whether the id of the name `text` is its hash.
fn is_hashed(text: &str) -> bool {
    text.len() > SHORT || !text.bytes().all(is_fit)
}

/// FNV-1a of 128 bits; its last bit is set, so that it is never taken for a short name.
fn reckoned(text: &str) -> u128 {
    let step = |hash: u128, byte: u8| (hash ^ u128::from(byte)).wrapping_mul((1 << 88) + 0x13b);
    text.bytes().fold(0x6c62_272e_07bb_0142_62b8_2175_6295_c58d, step) | 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_name_can_be_read_again() {
        for text in ["a", "robot-17", "orchestrator-1", "123456789012345"] {
            assert_eq!(name(id(text).unwrap()), text);
        }
    }

    #[test]
    fn a_uuid_stands_for_itself() {
        let uuid = "01234567-89ab-cdef-0123-456789abcdef";
        assert_eq!(id(uuid), Ok(0x0123_4567_89ab_cdef_0123_4567_89ab_cdef));
        assert_eq!(name(id(uuid).unwrap()), uuid);
        assert_eq!(name(0), "00000000-0000-0000-0000-000000000000");
    }

    #[test]
    fn a_long_name_has_an_id_of_its_own() {
        let [one, other] = ["fleet-agent-7d9c-aaaa", "fleet-agent-7d9c-aaab"].map(|text| id(text).unwrap());
        assert_ne!(one, other);
        assert_eq!(id(&name(one)), Ok(one));
    }

    #[test]
    fn a_message_has_names_and_no_place_in_a_source_file() {
        let [long, short] = ["order.2026-12-26.0001", "r1"].map(|text| TaskId::from_u128(id(text).unwrap()));
        for (message, plain) in [
            (
                format!("é{long}{short}, robot.{short}.3"),
                "éorder.2026-12-26.0001r1, robot.r1.3".to_owned(),
            ),
            (format!("data/{long}.journal"), format!("data/{long}.journal")),
            (
                "stands at 2: in use at /src/zenoh-1.0/tcp.rs:52. - no link at src/a.rs:7.".to_owned(),
                "stands at 2: in use - no link".to_owned(),
            ),
            (
                "look at tasks.rs: line 3".to_owned(),
                "look at tasks.rs: line 3".to_owned(),
            ),
        ] {
            assert_eq!(for_people(&message), plain);
        }
    }

    #[test]
    fn what_keys_could_misread_is_no_name() {
        for text in ["", "a/b", "*", "a b", "é", &"x".repeat(65)] {
            assert!(id(text).is_err(), "{text}");
        }
    }
}
