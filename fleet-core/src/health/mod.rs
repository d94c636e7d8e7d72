//! The health of a node, in the terms of ROS's `diagnostic_msgs`.
//!
//! Your program measures, and gives each [`Status`] to a [`Monitor`]. The monitor applies a [`Rule`] to each check, and
//! returns the [`Restriction`] that follows. Pass that to [`Turn::restrict`](crate::Turn::restrict). A [`Summary`] adds
//! up the nodes of a cell or a fleet.
//!
//! ```
//! use fleet_core::health::{Level, Monitor, Rule, Status, Threshold};
//! use fleet_core::{Ability, Time};
//!
//! let mut rule = Rule::new();
//! rule.threshold = Some(Threshold::above(Some(80.0), Some(90.0), 5.0)?);
//! rule.on_error.lost.insert(Ability::new("vision")?);
//! let mut monitor = Monitor::new();
//! monitor.add("gpu-temperature", rule)?;
//!
//! for (second, degrees, level) in [(1, 93.0, Level::Error), (2, 88.0, Level::Error), (3, 84.0, Level::Warn)] {
//!     let now = Time::from_secs(second);
//!     monitor.observe(now, Status::measured("gpu-temperature", degrees))?;
//!     assert_eq!(monitor.statuses(now)[0].level, level);
//!     assert_eq!(monitor.restriction(now).is_none(), level == Level::Warn);
//! }
//! # Ok::<(), fleet_core::Invalid>(())
//! ```

mod monitor;
mod restriction;
mod rule;
mod status;

pub use monitor::Monitor;
pub use restriction::{Effect, Restriction};
pub use rule::{Rule, Threshold};
pub use status::{Level, Status, Summary};
