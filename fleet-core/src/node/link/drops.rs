//! Frames that a node did not use, by cause.

use alloc::string::String;

use crate::config::Config;
use crate::coordinator::Coordinator;
use crate::ids::NodeId;
use crate::message::{KINDS, Message};
use crate::node::part::Part;
use crate::sorted::{SortedMap, SortedSet};
use crate::wire::FrameError;

/// Why a node could not use a frame.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum DropCause {
    /// The frame has no bytes.
    #[error("empty")]
    Empty,
    /// The frame is longer than [`Limits::frame`](crate::Limits::frame).
    #[error("too-long")]
    TooLong,
    /// The frame has this version of the wire format, which this node does not know.
    #[error("version-{0}")]
    Version(u8),
    /// The frame holds a kind of message that this node does not know. The sender runs a newer release.
    #[error("unknown-kind")]
    UnknownKind,
    /// More bytes follow the message. The sender runs a newer release, or the frame is damaged.
    #[error("trailing")]
    Trailing,
    /// The frame is cut short or altered, or a value in it is not valid.
    #[error("damaged")]
    Damaged,
    /// The message is for robots and this node has none, or it is for witnesses and this node is none.
    #[error("wrong-role")]
    WrongRole,
    /// Only witnesses send such a message, and the settings of this node do not name the sender among them.
    #[error("not-a-witness")]
    NotAWitness,
    /// A new robot introduced itself, but this witness already has as many as [`Limits::robots`](crate::Limits::robots)
    /// allows.
    #[error("too-many-robots")]
    TooManyRobots,
}

impl DropCause {
    fn of(error: FrameError, frame: &[u8]) -> Self {
        // The number of the kind follows the version, in one byte up to 127.
        let is_unknown = |kind: &u8| {
            (KINDS.len()..128).contains(&usize::from(*kind))
                && crate::wire::extension(frame).is_none()
                && crate::wire::kind(frame).is_none()
        };
        match error {
            FrameError::Empty => DropCause::Empty,
            FrameError::TooLong(_) => DropCause::TooLong,
            FrameError::Version(version) => DropCause::Version(version),
            FrameError::Trailing(_) => DropCause::Trailing,
            FrameError::Damaged if frame.get(1).is_some_and(is_unknown) => DropCause::UnknownKind,
            FrameError::Damaged => DropCause::Damaged,
        }
    }

    /// Returns the name of this cause in files and tables, such as `too-long`.
    pub fn name(self) -> String {
        alloc::format!("{self}")
    }
}

/// The frames that a node could not use for one cause.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct Drops {
    /// The number of these frames.
    pub frames: u64,
    /// The node that sent the latest of these frames, as the transport names it.
    pub latest_from: NodeId,
}

/// All counts of a node.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct DropCounts {
    by_cause: SortedMap<DropCause, Drops>,
    /// Frames that could not be read.
    unreadable: u64,
    /// The nodes of another wire format that were reported.
    refused: SortedSet<NodeId>,
}

impl DropCounts {
    pub(crate) fn add(&mut self, cause: DropCause, from: NodeId) {
        let none = Drops {
            frames: 0,
            latest_from: from,
        };
        let drops = self.by_cause.entry(cause).or_insert(none);
        (drops.frames, drops.latest_from) = (drops.frames + 1, from);
    }

    /// Counts a frame that could not be read.
    pub(crate) fn add_unreadable(&mut self, error: FrameError, frame: &[u8], from: NodeId) {
        self.unreadable += 1;
        self.add(DropCause::of(error, frame), from);
    }

    /// Notes that `node` speaks another wire format, and returns whether that is news. Beyond the size of a whole fleet,
    /// further nodes are only counted.
    pub(crate) fn is_newly_refused(&mut self, node: NodeId, config: &Config) -> bool {
        self.refused.len() < config.limits.robots.saturating_add(config.witnesses.len())
            && self.refused.insert(node)
    }

    pub(crate) const fn unreadable(&self) -> u64 {
        self.unreadable
    }

    pub(crate) fn by_cause(&self) -> impl Iterator<Item = (DropCause, Drops)> + '_ {
        self.by_cause.iter().map(|(cause, drops)| (*cause, *drops))
    }
}

impl Part for DropCounts {}

/// Returns the cause if a message has come to the wrong node, or from the wrong one.
pub(crate) fn misdirected(
    from: NodeId,
    message: &Message,
    has_robot: bool,
    coordinator: Option<&Coordinator>,
    config: &Config,
) -> Option<DropCause> {
    let (has_role, by_witness) = match message {
        Message::Heard(_)
        | Message::Announce(_)
        | Message::Award(_)
        | Message::Noted { .. }
        | Message::Cancel { .. }
        | Message::Return { .. }
        | Message::Advice { .. } => (has_robot, true),
        Message::Hello { .. }
        | Message::Heartbeat(_)
        | Message::Bids(_)
        | Message::Accept { .. }
        | Message::Refuse { .. }
        | Message::Report { .. }
        | Message::Recall { .. }
        | Message::Release(_) => (coordinator.is_some(), false),
        Message::Witness(..) => (coordinator.is_some(), true),
        // They go to all neighbours, and concern some of them.
        Message::Sign(_)
        | Message::Bundles(_)
        | Message::Tasks { .. }
        | Message::Compare(_)
        | Message::Regime(_)
        | Message::Cells(_)
        | Message::Halts(_)
        | Message::Introduction(_) => return None,
    };
    if !has_role {
        return Some(DropCause::WrongRole);
    }
    if by_witness && !config.is_witness(from) {
        return Some(DropCause::NotAWitness);
    }
    let coordinator = coordinator?;
    let is_too_many =
        matches!(message, Message::Hello { .. }) && !coordinator.has_room_for(from.robot(), config);
    is_too_many.then_some(DropCause::TooManyRobots)
}
