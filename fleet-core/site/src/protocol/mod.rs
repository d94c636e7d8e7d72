//! What operators and orchestrators say to each other: questions, their answers, and the news.
//!
//! All of it is JSON, and the name of a field is its key. Programs of several builds share a fleet. So a reader of answers and
//! news skips keys that it does not know, and a missing key has its default. Words that a later build may add, such as what
//! a robot does, are strings. An orchestrator refuses an order with a key that it does not know.
//!
//! ```
//! use fleet_site::protocol::{Cancel, Cancelled, Question, to_json};
//!
//! let order = Cancel::new(vec!["shelf-7".into()]);
//! assert_eq!(order.verb().name(), "cancel");
//! assert_eq!(to_json(&order).to_string(), r#"{"tasks":["shelf-7"]}"#);
//!
//! let answer: Cancelled = serde_json::from_str(r#"{"done": ["shelf-7"], "new": 1}"#)?;
//! assert!(answer.cancelled.is_empty() && answer.done == ["shelf-7"]);
//! # Ok::<(), serde_json::Error>(())
//! ```

mod alerts;
mod bid_parts;
mod change;
mod charge;
mod checks;
mod estimate;
mod feed;
mod founding;
mod halts;
mod health;
mod incidents;
mod json;
mod loads;
mod moment;
mod news;
mod orders;
mod outcomes;
mod poses;
mod question;
mod resources;
mod restore;
mod retire;
mod robot;
mod rollout;
#[cfg(feature = "schema")]
pub mod schema;
mod settings;
mod site_events;
mod status;
mod task;
mod traffic;

pub use alerts::{Acknowledge, Acknowledged};
pub use bid_parts::{BidPart, BidRates};
pub use change::{ChangeTask, TaskChanged};
pub use charge::{Charge, Charging};
pub use checks::TASKS;
pub use estimate::{Estimate, EstimatedBid, GetEstimate};
pub use feed::TaskEvent;
pub use founding::{ForeignFolder, Found, Founded, Recover};
pub use halts::HaltRecord;
pub use health::{Health, HealthSummary, NodeHealth};
pub use incidents::{Incident, IncidentAlert, IncidentStep, StepOrder};
pub use json::{Received, from_json, present, to_json};
pub use loads::{Clear, Cleared, StrandedLoad, Unload, Unloading};
pub use moment::Moment;
pub use news::{News, reopening};
pub use orders::{Cancel, Drain, Explain, Halt, List, Pause, Reopen, Submit};
pub use outcomes::{
    Cancelled, Drained, Ended, ErrorAnswer, Paused, Problem, Refusals, RefusedTask, Reopened, Submitted,
};
pub use poses::{ConfirmPose, PoseConfirmed};
pub use question::{Question, Verb};
pub use resources::{Free, Freed, Held, Hold, Resource, ResourceUse, ResourceUser};
pub use restore::RestoreChecks;
pub use retire::{Retire, Retired};
pub use robot::{Link, RobotState, RobotStatus};
pub use rollout::{GetRollout, RobotRollout, Rollout, Update};
pub use settings::{AddPlace, Configure, GetSettings, SettingsState, Stored};
pub use status::{DroppedFrames, GetStatus, Status, TaskCounts};
pub use task::{Award, Bid, Declined, Explanation, OwnTerm, StopResult, TaskPage, TaskState};
pub use traffic::{ChangeFloor, ClosedRegion, Delay, FloorHolder, GetTraffic, Sighting, Traffic};

pub use crate::tasks::json::{Label, Location, Stop, Task};
