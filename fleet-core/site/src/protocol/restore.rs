//! What people must check before a restored site goes on.

use serde::{Deserialize, Serialize};

use super::loads::StrandedLoad;

/// What a site that goes on from a backup or a copy cannot know. People check it, and then end the halts.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct RestoreChecks {
    /// The names of the locked halts: one for each folder that was restored.
    pub halts: Vec<String>,
    /// The robots that do not report, and may stand anywhere. It lacks those of which the backup has no trace.
    pub silent_robots: Vec<String>,
    /// Those of them that still hold floor.
    pub holding_floor: Vec<String>,
    /// What robots carry as far as the fleet knows, stranded or not.
    pub loads: Vec<StrandedLoad>,
    /// The first 100 unfinished tasks from before the restore. Robots may have done them since the backup.
    pub tasks: Vec<String>,
    /// How many such tasks there are.
    pub total_tasks: usize,
}
