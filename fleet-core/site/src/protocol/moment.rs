//! Moments in orders and questions.

use serde::{Deserialize, Serialize};

/// A moment, as people write it in a task.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(
    untagged,
    expecting = "must be seconds since 1970, or a moment as \"2026-12-18T14:00\""
)]
#[non_exhaustive]
pub enum Moment {
    /// Seconds since 1970.
    Seconds(f64),
    /// A text such as `2026-12-18T14:00`. Without a zone it is of the site's.
    Text(String),
}
