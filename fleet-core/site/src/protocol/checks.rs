//! Checks of the names and lists in an order.

use crate::{Wrong, names};

/// The most tasks or robots that one question or answer lists.
pub const TASKS: usize = 1_000;

/// Checks that the list in the field `key` has 1 to [`TASKS`] items.
pub(super) fn check_count(key: &str, count: usize, what: &str) -> Result<(), Wrong> {
    match (1..=TASKS).contains(&count) {
        true => Ok(()),
        false => Err(Wrong::new(
            key,
            format_args!("must be 1 to {TASKS} {what}, but are {count}"),
        )),
    }
}

/// Checks the name in the field `key`. An order has robots in `robot` or `robots`, and tasks in any other.
pub(super) fn check_name(key: &str, text: &str) -> Result<(), Wrong> {
    let checked = match key.starts_with("robot") {
        true => names::id(text).map(drop),
        false => names::task_id(text).map(drop),
    };
    checked.map_err(|error| Wrong::new(key, error))
}

/// Checks a name that is empty if its key is missing.
pub(super) fn check_required(key: &str, text: &str) -> Result<(), Wrong> {
    match text {
        "" => Err(Wrong::new(key, "is missing")),
        _ => check_name(key, text),
    }
}

/// Checks a list of at least one name.
pub(super) fn check_names(key: &str, list: &[String]) -> Result<(), Wrong> {
    check_count(key, list.len(), "ids")?;
    let mut items = list.iter().enumerate();
    items.try_for_each(|(k, text)| check_name(&format!("{key}[{k}]"), text))
}
