//! The calls that tell what a node has sent, dropped and decided.

use crate::bandwidth::Traffic;
use crate::node::Node;
use crate::node::link::drops::{DropCause, Drops};
use crate::node::replay::recording::{Recorder, Recording};
use crate::transport::Class;

/// # Diagnostics
impl Node {
    /// Returns how many frames this node could not use, by cause, and which node sent the latest of them.
    ///
    /// Some frames cannot be read: [`dropped`](Self::dropped) counts only these. The others are messages that came to
    /// the wrong node, or from the wrong one. Then two nodes have different settings.
    ///
    /// # Example
    /// ```
    /// use fleet_core::node::DropCause;
    /// use fleet_core::travel::Euclidean;
    /// use fleet_core::{Config, Node, NodeId, Time};
    ///
    /// let [me, other] = [1, 2].map(NodeId::from_u128);
    /// let mut node = Node::coordinator(Config::new(me), me, 1)?;
    /// node.handle_frame(Time::ZERO, other, &[9, 0, 0], &mut Euclidean); // from a release that speaks version 9
    /// let (cause, drops) = node.drops().next().unwrap();
    /// assert_eq!((cause, drops.frames, drops.latest_from), (DropCause::Version(9), 1, other));
    /// # Ok::<(), fleet_core::Invalid>(())
    /// ```
    pub fn drops(&self) -> impl Iterator<Item = (DropCause, Drops)> + '_ {
        self.parts.drops.by_cause()
    }

    /// Returns how many frames this node could not read, because they were damaged, too long or of another version.
    /// [`drops`](Self::drops) counts them by cause.
    pub const fn dropped(&self) -> u64 {
        self.parts.drops.unreadable()
    }

    /// Returns for each traffic class how many bytes this node has sent, and how many it has shed to keep
    /// [`Config::bandwidth`](crate::Config::bandwidth).
    pub fn traffic(&self) -> impl Iterator<Item = (Class, Traffic)> + '_ {
        self.link.traffic()
    }

    /// Returns what the node has recorded since the last call. `None` if the node does not record, or has stopped
    /// recording because 256 MiB were left untaken.
    pub fn take_recording(&mut self) -> Option<Recording> {
        Some(self.recorder.as_mut()?.take())
    }

    /// Lets a node that does not record count its frames. Its [recordings](Self::take_recording) have only
    /// [`traffic`](Recording::traffic), and cannot be replayed.
    pub fn count_frames(&mut self) {
        self.recorder.get_or_insert_with(Recorder::only_counting);
    }
}
