//! The queries and answers that only the HTTP interface has.

use fleet_site::protocol::{
    ClosedRegion, HaltRecord, Problem, ResourceUse, RobotStatus, TASKS, TaskCounts, TaskEvent, TaskState,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::feed::Kinds;

/// Items of a page, unless the query says otherwise.
pub(super) const LIMIT: usize = 100;
/// Many clients give up after 10 s.
pub(super) const LONGEST_WAIT: u64 = 8;

#[derive(JsonSchema)]
pub(super) struct NoQuery {}

#[derive(Deserialize, JsonSchema)]
pub(super) struct PageQuery {
    /// The `next` of the page before.
    pub(super) after: Option<String>,
    /// The most items in the answer; 100 by default.
    #[schemars(range(min = 1, max = TASKS))]
    pub(super) limit: Option<usize>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct TaskQuery {
    /// Only tasks in these phases.
    #[serde(default)]
    #[schemars(extend("items" = { "type": "string", "enum": TaskCounts::PHASES }))]
    pub(super) phase: Vec<String>,
    /// Only tasks that this robot has, or had when they ended.
    pub(super) robot: Option<String>,
    /// Only tasks that were submitted at this moment or later: seconds since 1970, or as `2026-12-18T14:00:00Z`.
    pub(super) since: Option<String>,
    /// Only tasks that were submitted before this moment.
    pub(super) until: Option<String>,
    #[serde(flatten)]
    pub(super) page: PageQuery,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct EventQuery {
    /// The `cursor` of the answer before, or `now`. Without it, the answer begins with the oldest event that is kept.
    pub(super) after: Option<String>,
    /// The most events in the answer; 100 by default.
    #[schemars(range(min = 1, max = TASKS))]
    pub(super) limit: Option<usize>,
    /// Seconds to wait if there is no event yet; 0 by default.
    #[schemars(range(max = LONGEST_WAIT))]
    pub(super) wait: Option<u64>,
    /// Only these kinds, or `all`. Without any: stops, ends and stranded loads. A cursor from a request with `what` holds only
    /// for requests with `what`.
    #[serde(default)]
    #[schemars(extend("items" = { "type": "string", "enum": ([&[Kinds::ALL][..], TaskEvent::KINDS].concat()) }))]
    pub(super) what: Vec<String>,
}

/// Why a request was not carried out.
#[derive(JsonSchema)]
#[expect(dead_code, reason = "only its schema is used")]
pub(super) struct Refusal {
    error: Problem,
}

/// A task that a majority of the orchestrators has stored.
#[derive(JsonSchema)]
#[expect(dead_code, reason = "only its schema is used")]
pub(super) struct Accepted {
    /// The name of the task.
    id: String,
}

/// All named places, by name: those of the map, and those that were added to the site.
#[derive(Serialize, JsonSchema)]
pub(super) struct PlaceList {
    pub(super) places: Vec<NamedPlace>,
}

/// A place that a stop can name as its `site`.
#[derive(Serialize, JsonSchema)]
pub(super) struct NamedPlace {
    /// Its name.
    pub(super) name: String,
    /// Metres, on its level.
    pub(super) x: f64,
    /// Metres.
    pub(super) y: f64,
    /// The level; null if the map has no levels.
    pub(super) level: Option<String>,
}

/// A resource, who uses it, and where it is.
#[derive(JsonSchema)]
#[expect(dead_code, reason = "only its schema is used")]
struct SiteResource {
    #[serde(flatten)]
    usage: ResourceUse,
    /// Its `areas`, each in the metres of its level.
    regions: Vec<Rectangle>,
    /// The names of the places that lie in it.
    places: Vec<String>,
}

/// A rectangle on one level.
#[derive(Serialize, JsonSchema)]
pub(super) struct Rectangle {
    /// Two corners: x, y, x, y.
    pub(super) region: [f64; 4],
    /// The level; null if the map has no levels.
    pub(super) level: Option<String>,
}

/// All closures, by name. A fleet without traffic control has none.
#[derive(Serialize, JsonSchema)]
pub(super) struct ClosureList {
    pub(super) closures: Vec<ClosedRegion>,
}

/// Declares the schema of a page of a list.
macro_rules! pages {
    ($($name:ident { $key:ident: $item:ty })+) => {$(
        /// A page of a list.
        #[derive(JsonSchema)]
        #[expect(dead_code, reason = "only its schema is used")]
        pub(super) struct $name {
            $key: Vec<$item>,
            /// The `after` of the next page; null if this is the last.
            next: Option<String>,
        }
    )+};
}

pages! {
    TaskList { tasks: TaskState }
    ResourceList { resources: SiteResource }
}

/// A page of the robots.
#[derive(JsonSchema)]
#[expect(dead_code, reason = "only its schema is used")]
pub(super) struct RobotList {
    robots: Vec<RobotStatus>,
    /// The `after` of the next page; null if this is the last.
    next: Option<String>,
    /// The halts in force, the oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    halts: Vec<HaltRecord>,
}

/// Events, in their order for each task.
#[derive(JsonSchema)]
#[expect(dead_code, reason = "only its schema is used")]
pub(super) struct EventList {
    events: Vec<TaskEvent>,
    /// The `after` of the next request, at any orchestrator. Keep it also if there were no events.
    cursor: String,
}
