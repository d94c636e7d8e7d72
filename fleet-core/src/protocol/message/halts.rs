//! What witnesses and robots send each other about halts.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::halt::{Halt, HaltId, Table};
use crate::ids::RobotId;

/// The most halts in a list. Further ones follow as these end.
pub(crate) const LISTED: usize = 32;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum HaltMessage {
    Cover(Cover),
    Report(Report),
}

/// From a witness: the halts that cover the robot, and those of its report that have ended.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Cover {
    pub(crate) halts: Vec<Listed>,
    pub(crate) ended: Vec<HaltId>,
}

/// From a robot.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    /// The robot's restart count, and how often its report has changed.
    pub(crate) stamp: (u32, u64),
    /// The halts that it obeys, and the number of its flag if that is set.
    pub(crate) halts: Vec<Listed>,
    pub(crate) flag: Option<u64>,
    /// Whether its body has reported since the halt that it stands. `None` if the robot cannot know.
    pub(crate) stands: Option<bool>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Listed {
    pub(crate) id: HaltId,
    is_locked: bool,
    is_of_site: bool,
}

impl Listed {
    /// Returns the halt as one of `robot`, or with `may_widen` as one of the site if it was given as such.
    pub(crate) fn to_halt(self, robot: RobotId, may_widen: bool) -> Halt {
        let mut halt = Halt::named(self.id, robot).locked(self.is_locked);
        halt.is_of_site = self.is_of_site && may_widen;
        halt
    }
}

pub(crate) fn listed(table: &Table, robot: RobotId) -> Vec<Listed> {
    let first = table.covering(robot).take(LISTED);
    Vec::from_iter(first.map(|halt| Listed {
        id: halt.id(),
        is_locked: halt.is_locked(),
        is_of_site: halt.is_of_site(),
    }))
}
