//! Why a node does not take part in its fleet.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use crate::agreement::Difference;
use crate::ids::NodeId;

/// A node whose journal is not of the fleet around it, and what that journal holds.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct Stranger {
    /// The node.
    pub node: NodeId,
    /// The number of tasks that it keeps as a witness, and that have not ended.
    pub tasks: u32,
    /// The number of halts that it knows.
    pub halts: u32,
}

/// Why a node is kept out of the fleet.
#[derive(Clone, PartialEq, Eq, Hash, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Outside {
    /// Another process uses the id of this node and takes part in the fleet.
    #[error("another process works under this name: {by} heard it {:.1} s ago; stop one of the two, or give it another id", .silence.as_secs_f64())]
    NameInUse {
        /// The node that hears the other process.
        by: NodeId,
        /// How long ago that node last heard the other process.
        silence: Duration,
    },
    /// This witness has other settings than most of the other witnesses.
    #[error("{with} is set up in another way: {}", list(.differences))]
    Settings {
        /// One of the witnesses with other settings.
        with: NodeId,
        /// The settings that differ between this node and that witness.
        differences: Vec<Difference>,
    },
    /// The settings of the fleet do not fit the settings that each node has for itself, such as
    /// [`stopping`](crate::Config::stopping).
    #[error("the settings of {with} do not fit this node: {why}")]
    Unfit {
        /// The witness that sent the settings of the fleet.
        with: NodeId,
        /// The first setting that does not fit, and why.
        why: String,
    },
    /// Nobody has [named the body](crate::Node::state_body) of this robot, and its fleet has real ones.
    #[error("it names no body, so it would only simulate its work, and this fleet has real robots")]
    UnnamedBody,
    /// This robot is one of several real ones on a map, and [nobody has said](crate::Node::require_traffic_choice) whether
    /// traffic control keeps them apart.
    #[error(
        "this site has a map and several real robots, and does not say whether traffic control keeps them apart"
    )]
    TrafficUndecided,
    /// A robot and a coordinator have this number. The [`Driver`](crate::Driver) that came later never runs its node.
    #[error(
        "a robot and a coordinator both have the number {0}: give the coordinator a number that no robot has"
    )]
    SameNumber(NodeId),
    /// The journal of this witness is a [copy](crate::Node::copied), and no witness with a memory of its own is heard. If
    /// there is none any more, a person must decide to go on from the copies.
    #[error("the journal is a copy, and no witness with a memory of its own answers")]
    Copy,
    /// This witness has no memory, and that other one has only a [copy](Outside::Copy). To begin an empty fleet would
    /// lose what the copy holds.
    #[error("this witness has no memory, and the journal of {0} is a copy")]
    BesideCopy(NodeId),
    /// The only witness has run on another journal since it last used this one, as its robots know. The open tasks in this
    /// one may have been done or cancelled meanwhile, so a person must decide to [go on from it](crate::Node::trusted).
    #[error(
        "it has run with another data folder since it last used this one, so the open tasks in this one may be out of date: give it the newer folder, or decide to go on from this one"
    )]
    Outdated,
    /// The journal of this node is empty, the fleet [must be founded](crate::Node::require_founding) by a person, and the
    /// node hears none that has a majority.
    #[error(
        "its data folder is empty, and it hears no fleet with a majority: start the fleet's witnesses, recover the fleet if most of them are gone, or found it if the site is new"
    )]
    NotFounded,
    /// The journal of this witness is empty, and these witnesses do not answer. One of them may remember a fleet.
    #[error("its data folder is empty, so it waits for {}: start all witnesses. Only if the site is new, you can found it without them", nodes(.0))]
    Unanswered(Vec<NodeId>),
    /// Most witnesses have lost their journals. This other one has kept its journal, but may have missed orders and tasks.
    #[error(
        "most witnesses have lost their data folders, and {0} may have missed tasks and halts: a person must decide to go on from its folder"
    )]
    MajorityLost(NodeId),
    /// All witnesses have lost their journals, but this robot remembers their fleet.
    #[error(
        "all witnesses have empty data folders, but {0} remembers a fleet: give them their folders back, restore a backup, or found the fleet again"
    )]
    Remembered(NodeId),
    /// The journal of this node is of another fleet than the one that works around it.
    #[error("its data folder is of another fleet, and holds {} open tasks and {} halts that the fleet here lacks: check that it and the witnesses use the right folders. To join this fleet, move the folder aside and start again", .0.tasks, .0.halts)]
    OtherFleet(Stranger),
    /// This node was a witness, and a person has [recovered](crate::orders::Command::Recover) the fleet without it.
    #[error("the fleet was recovered without this witness, whose data folder holds {} open tasks and {} halts that the fleet may lack: to join again, move the folder aside and start again", .0.tasks, .0.halts)]
    Superseded(Stranger),
}

impl Outside {
    /// Whether the node waits because it has no identity.
    pub(crate) const fn is_about_empty_journal(&self) -> bool {
        use Outside::{BesideCopy, MajorityLost, NotFounded, Remembered, Unanswered};
        matches!(
            self,
            BesideCopy(_) | NotFounded | Unanswered(_) | MajorityLost(_) | Remembered(_)
        )
    }

    /// Whether it is the same cause, whatever time has passed.
    pub(crate) fn is_like(&self, other: &Outside) -> bool {
        match (self, other) {
            (Outside::NameInUse { .. }, Outside::NameInUse { .. })
            | (Outside::Remembered(_), Outside::Remembered(_))
            | (Outside::OtherFleet(_), Outside::OtherFleet(_)) => true,
            _ => self == other,
        }
    }
}

fn nodes(nodes: &[NodeId]) -> String {
    Vec::from_iter(nodes.iter().map(ToString::to_string)).join(", ")
}

fn list(differences: &[Difference]) -> String {
    let all: Vec<String> = differences.iter().map(ToString::to_string).collect();
    all.join("; ")
}
