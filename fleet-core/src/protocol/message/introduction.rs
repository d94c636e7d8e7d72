//! How a process says who it is, and what the others answer.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Deserializer, Serialize};

use super::halts::Listed;
use crate::limits::shortened_to;
use crate::time::UtcTime;

/// How a process introduces itself to other nodes, before it takes part and from time to time after that.
///
/// Processes introduce themselves to the witnesses, and witnesses to the robots too. The receiver answers with its own
/// introduction if one of the two is a witness.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Introduction {
    /// A number that the process drew at random when it started. It tells two processes of one node apart. `None` if
    /// the process does not [ask](crate::Node::joining) before it takes part.
    pub process: Option<u64>,
    /// The node's restart count.
    pub boot: u32,
    /// Whether the process takes part in the fleet already.
    pub inside: bool,
    /// The number of the robot's last heartbeat, which tells its heartbeats from those of another process; 0 if the
    /// node is no robot.
    pub ask: u32,
    /// Whether the sender is a witness without its memory, and asks the receiver which tasks it knows.
    pub blank: bool,
    /// The settings that the nodes of one fleet have to agree on, as the sender has them.
    pub settings: Vec<Setting>,
    /// A hash in place of those `settings` that are fields of [`Config`](crate::Config), which are most of the bytes. It is
    /// `None` if the introduction has them all.
    pub shared: Option<[u8; 8]>,
    /// What the sender's calendar shows, if that is set.
    pub(crate) calendar: Option<Reading>,
    /// What the sender's robot moves, if its application has said so.
    pub body: Option<StatedBody>,
    /// What a witness has found out about the bodies of its fleet.
    pub(crate) findings: Findings,
    /// In a witness's answer, the halts of the receiver. A robot then has them before it takes part, whatever else is lost.
    pub(crate) halts: Vec<Listed>,
    /// The answer to the receiver's own introduction; `None` if this is no answer.
    pub answer: Option<Admission>,
}

/// One setting by its name. The value is encoded, so that nodes can compare settings of any type.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Setting {
    /// The name of the field in [`Config`](crate::Config).
    pub key: String,
    /// The value of the field, encoded with `postcard`.
    pub value: Vec<u8>,
}

/// A node's answer to an introduction: whether the process may take part, as far as this node knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Admission {
    /// The number of the process that introduced itself.
    pub process: u64,
    /// The lowest restart count that the process may have, because lower ones were in use.
    pub boot: u32,
    /// How long ago another process of the same name was last heard; `None` if there is none. If this is less than
    /// [`suspicion`](crate::Config::suspicion), the process must stay out.
    pub rival: Option<Duration>,
}

/// What a node tells of its calendar.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Reading {
    /// The time by the calendar of the sender's machine. Witnesses vote with this.
    pub(crate) own: UtcTime,
    /// The time that the sender goes by. Robots follow this.
    pub(crate) fleet: UtcTime,
    /// The sender's clock, which means nothing to the receiver. An answer repeats it.
    pub(crate) sent: u64,
    /// `sent` of the question that this reading answers.
    pub(crate) asked: Option<u64>,
}

/// What a robot [says that it moves](crate::Node::state_body).
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum StatedBody {
    /// A simulated body that nobody has asked for: the robot's settings name none.
    Unnamed,
    /// A simulated body that somebody has asked for.
    Simulated,
    /// A machine, with a word of up to 32 bytes for its kind, such as `ros2`.
    Real(#[serde(deserialize_with = "short_name")] String),
}

impl StatedBody {
    /// Returns the word for this kind of body. An unnamed body is `simulated` too.
    pub fn name(&self) -> &str {
        match self {
            StatedBody::Unnamed | StatedBody::Simulated => "simulated",
            StatedBody::Real(kind) => kind,
        }
    }
}

/// The most bytes in the name of a kind of body.
const NAME: usize = 32;

/// What a witness has found out about the bodies of its fleet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Findings {
    pub(crate) has_real: bool,
    pub(crate) is_traffic_undecided: bool,
}

/// Cuts the name that another node has sent.
fn short_name<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
    String::deserialize(from).map(|name| shortened_to(name, NAME))
}
