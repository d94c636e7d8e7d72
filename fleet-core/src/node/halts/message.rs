//! What witnesses and robots send each other about halts.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::context::Context;
use crate::halt::{Halt, HaltId, Table};
use crate::ids::{NodeId, RobotId};
use crate::transport::{Class, Destination};

/// The kind of the frames.
pub(crate) const KIND: u8 = 78;
/// The key of the [`Cover`] in a witness's answer to an introduction.
pub(super) const SETTING: &str = "halts";
/// The most halts in a list. Further ones follow as these end.
pub(super) const LISTED: usize = 32;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum HaltMessage {
    Cover(Cover),
    Report(Report),
}

/// From a witness: the halts that cover the robot, and those of its report that have ended.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Cover {
    pub(super) halts: Vec<Listed>,
    pub(super) ended: Vec<HaltId>,
}

/// From a robot.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    /// The robot's restart count, and how often its report has changed.
    pub(super) stamp: (u32, u64),
    /// The halts that it obeys, and the number of its flag if that is set.
    pub(super) halts: Vec<Listed>,
    pub(super) flag: Option<u64>,
    /// Whether its body has reported since the halt that it stands. `None` if the robot cannot know.
    pub(super) stands: Option<bool>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct Listed {
    pub(super) id: HaltId,
    is_locked: bool,
    is_of_site: bool,
}

impl Listed {
    /// Returns the halt as one of `robot`, or with `may_widen` as one of the site if it was given as such.
    pub(super) fn to_halt(self, robot: RobotId, may_widen: bool) -> Halt {
        let mut halt = Halt::named(self.id, robot).locked(self.is_locked);
        halt.is_of_site = self.is_of_site && may_widen;
        halt
    }
}

pub(super) fn listed(table: &Table, robot: RobotId) -> Vec<Listed> {
    let first = table.covering(robot).take(LISTED);
    Vec::from_iter(first.map(|halt| Listed {
        id: halt.id(),
        is_locked: halt.is_locked(),
        is_of_site: halt.is_of_site(),
    }))
}

impl HaltMessage {
    pub(super) fn send(&self, to: NodeId, cx: &mut Context<'_>) {
        let class = match self {
            HaltMessage::Cover(_) => Class::Safety,
            HaltMessage::Report(_) => Class::Control,
        };
        cx.out.send_extension(Destination::Node(to), class, KIND, self);
    }
}
