//! What a robot's application hears of its fleet without asking.

use std::fmt;
use std::sync::Arc;

use fleet_core::halt::HaltId;
use fleet_core::{NodeId, TaskId};
use fleet_site::names;

use super::Request;
use super::inbox::Inbox;
use crate::site::robot_name;

/// What another node has [sent](super::Fleet::send) to this robot.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Message {
    /// The sender. With certificates it is proven.
    pub from: NodeId,
    /// What it has sent.
    pub bytes: Vec<u8>,
}

/// Something that has happened in the fleet. As text it is a sentence for people.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum News {
    /// Another node has sent a message to this robot.
    Message(Message),
    /// No robot works on a task whose end this program awaits. This comes again when the reason changes.
    #[non_exhaustive]
    Waits {
        /// The task.
        task: TaskId,
        /// The reason, in the words of `fleetctl list`.
        why: String,
    },
    /// These halts hold this robot from now on. The list is empty when the last one has ended.
    /// [`Fleet::halts`](super::Fleet::halts) has their authors and reasons, and the halts of other robots.
    Halts(Vec<HaltId>),
    /// This robot hears no majority of the witnesses, so it gets no lease, and none of its tasks is accepted.
    MajorityLost,
    /// This robot hears a majority of the witnesses again.
    MajorityBack,
    /// A person must act, as when the robot is kept out of its fleet. The text says what to do.
    NeedsPerson(String),
}

impl fmt::Display for News {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            News::Message(Message { from, bytes }) => {
                let text = String::from_utf8_lossy(bytes);
                write!(f, "{} says {text:?}", robot_name(from.robot()))
            }
            News::Waits { task, why } => write!(f, "{} waits: {why}", names::shown(task.uuid().as_u128())),
            News::Halts(halts) if halts.is_empty() => f.write_str("no halt holds this robot any more"),
            News::Halts(halts) => {
                let names = Vec::from_iter(halts.iter().map(HaltId::to_string));
                write!(f, "this robot is held by {}", names.join(", "))
            }
            News::MajorityLost => f.write_str("this robot hears no majority of the witnesses"),
            News::MajorityBack => f.write_str("this robot hears a majority of the witnesses again"),
            News::NeedsPerson(text) => f.write_str(text),
        }
    }
}

/// The [`News`] of a fleet, in order. [`Fleet::news`](super::Fleet::news) returns it.
///
/// It keeps 1,024 items for you. If you fall further behind, the oldest messages and reasons for waiting are lost first.
pub struct NewsFeed(pub(super) Arc<Inbox<News>>);

impl NewsFeed {
    /// Waits for the next item. None is lost if you drop the request, so it can be a branch of `select!`.
    ///
    /// When the robot has stopped, the request gives an error of the kind [`Stopped`](crate::site::ErrorKind::Stopped).
    pub fn next(&self) -> Request<News> {
        self.0.receive()
    }
}

impl fmt::Debug for NewsFeed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("NewsFeed").finish_non_exhaustive()
    }
}
