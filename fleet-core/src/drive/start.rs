//! A node that goes on from its journal file, in one call.

use std::path::{Path, PathBuf};

use super::Driver;
use crate::ids::NodeId;
use crate::invalid::Invalid;
use crate::journal::{FileError, FileStorage, Journal, OpenError};
use crate::ledger::EntryError;
use crate::node::Node;
use crate::output::Outside;
use crate::transport::Transport;

/// Why [`Driver::open`] or [`Pilot::open`](super::Pilot::open) did not start a node. The text of this error names the file or the setting, and says what to
/// do.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StartError {
    /// The journal file cannot be used. Another process uses it, its folder does not exist, or the system refuses an
    /// action.
    #[error("{0}{advice}", advice = advice(.0))]
    File(#[source] FileError),
    /// The file is no journal, or a damaged one. Its content has not changed.
    #[error("{}: {source}", .path.display())]
    Journal {
        /// The journal file.
        path: PathBuf,
        /// What is wrong with the file.
        source: OpenError<FileError>,
    },
    /// The journal holds an entry that this release cannot read.
    #[error("{}: {source}: use the release that wrote this journal, or a newer one", .path.display())]
    Memory {
        /// The journal file.
        path: PathBuf,
        /// What is wrong with the entry.
        source: EntryError,
    },
    /// The settings of the node are not valid.
    #[error("the settings of the node are not valid: {0}")]
    Settings(#[from] Invalid),
    /// A robot and a coordinator on the same transport have this number.
    #[error("{}", Outside::SameNumber(*.0))]
    SameNumber(NodeId),
    /// [`Pilot::open`](super::Pilot::open) got a robot whose number the settings give to a witness.
    #[error(
        "the robot has the number of the witness {0}: give the coordinator a number that no robot has, or use \
         `Pilot::new` if this robot is meant to be that witness"
    )]
    Witness(NodeId),
}

/// What to do, where the error itself does not say so.
const fn advice(error: &FileError) -> &'static str {
    match error {
        FileError::Io { .. } => ": see that this program may write there, and that the disk has room",
        _ => "",
    }
}

impl<T: Transport> Driver<T, FileStorage> {
    /// Starts a node that keeps its journal in the file at `path`.
    ///
    /// This call opens or creates the file, and counts this start. Then it calls `node` with the number of starts,
    /// which [`Node::robot`] and [`Node::coordinator`] take as `boot`. The node gets back everything that it had stored
    /// in the journal.
    ///
    /// Next, tell the node the time with [`Turn::set_utc`](crate::Turn::set_utc).
    ///
    /// # Example
    /// ```no_run
    /// use fleet_core::{Config, Driver, Euclidean, MemoryNetwork, Node, NodeId, Place, Robot, RobotId, RobotSpec, Time};
    ///
    /// let (network, config) = (MemoryNetwork::new(), Config::new(NodeId::from_u128(100)));
    /// let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
    /// let link = network.join(robot.id().node());
    /// let mut fleet = Driver::open("robot.journal", link, |boot| Node::robot(config, robot, boot))?;
    /// fleet.turn(Time::ZERO, &mut Euclidean).set_utc(std::time::SystemTime::now().into());
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    /// The same for a coordinator that [asks the others](Node::joining) before it takes part:
    /// ```no_run
    /// # use fleet_core::{Config, Driver, MemoryNetwork, Node, NodeId};
    /// # let (network, id, random) = (MemoryNetwork::new(), NodeId::from_u128(100), 0);
    /// let chief = Driver::open("coordinator.journal", network.join(id), |boot| {
    ///     Ok(Node::coordinator(Config::new(id), id, boot)?.joining(random))
    /// })?;
    /// # let _ = chief;
    /// # Ok::<(), fleet_core::StartError>(())
    /// ```
    ///
    /// # Errors
    /// If the file cannot be used or is damaged, `node` returns an error, or a robot and a coordinator have the same
    /// number. The text of the error says what to do.
    pub fn open(
        path: impl AsRef<Path>,
        transport: T,
        node: impl FnOnce(u32) -> Result<Node, Invalid>,
    ) -> Result<Self, StartError> {
        let path = path.as_ref();
        let storage = FileStorage::open(path).map_err(StartError::File)?;
        let (journal, kept) = Journal::open(storage).map_err(|error| match error {
            OpenError::Storage(error) => StartError::File(error), // which names the file
            source => StartError::Journal {
                path: path.into(),
                source,
            },
        })?;
        let node = node(kept.boot)?.with_memory(kept.entries);
        let node = node.map_err(|source| StartError::Memory {
            path: path.into(),
            source,
        })?;
        let driver = Driver::with_journal(node, transport, journal);
        match driver.is_refused {
            true => Err(StartError::SameNumber(driver.node.id())),
            false => Ok(driver),
        }
    }
}
