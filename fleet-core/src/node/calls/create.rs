//! The calls that create a node, and give it its memory.

use alloc::vec::Vec;

use crate::config::Config;
use crate::context::Calendar;
use crate::coordinator::Coordinator;
use crate::ids::NodeId;
use crate::invalid::{Invalid, Problem};
use crate::ledger::{Entry, EntryError};
use crate::node::Node;
use crate::node::admission::pause::Pauses;
use crate::node::admission::process::Process;
use crate::node::allocation::jobs::Loans;
use crate::node::allocation::mode::Ladder;
use crate::node::link::Link;
use crate::node::replay::recording::{Input, Recorder};
use crate::node::robot::RobotRole;
use crate::node::routing::parts::Parts;
use crate::node::witnesses::handover::Handover;
use crate::output::Outbox;
use crate::robot::Robot;
use crate::store::Store;
use crate::travel::Meter;

/// # Creating a node
impl Node {
    /// Creates the node of `robot`.
    ///
    /// `boot` is the restart count, which must be higher at each start. If `config` names this node among the
    /// witnesses, it is a witness too, and coordinates while it leads. So robots can do without a server.
    ///
    /// # Errors
    /// If the settings are not valid.
    pub fn robot(config: Config, robot: Robot, boot: u32) -> Result<Self, Invalid> {
        let id = robot.id().node();
        let mut node = Node::empty(config, id)?;
        node.robot = Some(RobotRole::new(robot, boot, &node.config));
        if node.config.is_witness(id) {
            node.coordinator = Some(Coordinator::new(id, boot, &node.config));
        }
        node.take_part(boot);
        Ok(node)
    }

    /// Creates the witness `id`, which coordinates while it leads. `boot` is the restart count: 1 at first, and higher
    /// after each restart.
    ///
    /// A witness that restarts without its [memory](Self::with_memory) first asks the other witnesses for theirs. It
    /// grants nothing until every lease that it may have granted before has run out.
    ///
    /// The only witness of a fleet has nobody to ask. Submit all its tasks again, or robots lose those that they own.
    /// Or use [`joining`](Self::joining): then it learns the tasks from the robots.
    ///
    /// # Errors
    /// If the settings are not valid, or do not name `id` among the witnesses.
    pub fn coordinator(config: Config, id: NodeId, boot: u32) -> Result<Self, Invalid> {
        let mut node = Node::empty(config, id)?;
        if !node.config.is_witness(id) {
            return Err(Invalid::new("witnesses", Problem::Other("must name this node")));
        }
        node.coordinator = Some(Coordinator::new(id, boot, &node.config));
        node.take_part(boot);
        Ok(node)
    }

    /// Creates an observer: a node without a robot and without a vote, which may come and go.
    ///
    /// It follows the [records](Self::records), the [robots](Self::members) and the [halts](Self::halts) of a fleet, about a
    /// heartbeat late, and sends the [orders](Self::give_order) that it is given to the witnesses. They must
    /// [trust](crate::orders::Rights::trusting) it.
    ///
    /// # Errors
    /// If the settings are not valid, or name `id` among the witnesses.
    pub fn observer(config: Config, id: NodeId, boot: u32) -> Result<Self, Invalid> {
        let mut node = Node::empty(config, id)?;
        if node.config.is_witness(id) {
            return Err(Invalid::new(
                "witnesses",
                Problem::Other("must not name an observer"),
            ));
        }
        node.me.is_observer = true;
        node.parts.observing.begin();
        node.coordinator = Some(Coordinator::new(id, boot, &node.config));
        node.take_part(boot);
        Ok(node)
    }

    /// Returns whether this node is an [observer](Self::observer).
    pub const fn is_observer(&self) -> bool {
        self.me.is_observer
    }

    /// Creates a [`coordinator`](Self::coordinator) that records all its inputs. Fetch them regularly with
    /// [`take_recording`](Self::take_recording). [`Replay`](crate::node::Replay) has an example.
    ///
    /// A [custom scheme](Self::with_scheme) is code and is not recorded, so a replay of such a node diverges.
    ///
    /// # Errors
    /// As for [`coordinator`](Self::coordinator).
    pub fn recording_coordinator(config: Config, id: NodeId, boot: u32) -> Result<Self, Invalid> {
        let mut node = Node::coordinator(config.clone(), id, boot)?;
        node.recorder = Some(Recorder::new(config));
        node.note(|| Input::Create(id, boot));
        Ok(node)
    }

    /// Gives the node everything that it had stored before this start, in the same order. Then it can continue at once.
    ///
    /// Call this directly after creating the node. A [`Journal`](crate::Journal) returns the entries when it is opened.
    ///
    /// # Errors
    /// If one of `entries` is damaged, or another release wrote it.
    pub fn with_memory<B: AsRef<[u8]>>(
        mut self,
        entries: impl IntoIterator<Item = B>,
    ) -> Result<Self, EntryError> {
        let entries = Entry::decode_all(entries, self.me.id)?;
        self.note(|| Input::Memory(entries.iter().map(Entry::encode).collect()));
        self.recover(entries);
        Ok(self)
    }

    /// Returns everything that this node must remember, as entries for a journal that begins again. Pass them to
    /// [`with_memory`](Self::with_memory) after a restart.
    pub fn memory(&self) -> impl Iterator<Item = Vec<u8>> + '_ {
        self.entries().map(|entry| entry.encode())
    }

    fn empty(config: Config, id: NodeId) -> Result<Self, Invalid> {
        config.check()?;
        let mut node = Node {
            me: Process::new(id),
            live_config: None,
            scheme: None,
            allocator: None,
            calendar: Calendar::default(),
            robot: None,
            coordinator: None,
            distributed: None,
            store: Store::default(),
            parts: Parts {
                handover: Handover::new(config.witnesses.clone()),
                ladder: Ladder::new(config.strategy),
                ..Parts::default()
            },
            out: Outbox::new(id),
            link: Link::default(),
            recorder: None,
            pauses: Pauses::default(),
            meter: Meter::default(),
            loans: Loans::default(),
            config,
        };
        node.parts.switch.begin_with(node.config.strategy);
        node.link.begin_with(&node.config);
        Ok(node)
    }

    /// Returns the id of this node in the network.
    pub const fn id(&self) -> NodeId {
        self.me.id
    }

    /// Returns the settings that this node uses at present, with the built-in parameters and the resources of the
    /// [fleet's settings](crate::settings).
    pub const fn config(&self) -> &Config {
        match &self.live_config {
            Some(config) => config,
            None => &self.config,
        }
    }

    /// Returns how often this node has been started, as the other nodes know it.
    pub const fn boot(&self) -> u32 {
        self.me.boot
    }
}
