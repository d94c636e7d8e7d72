//! The calls with which a process joins its fleet.

use crate::coordinator::Coordinator;
use crate::ids::NodeId;
use crate::invalid::Invalid;
use crate::node::Node;
use crate::node::part::Part;
use crate::node::replay::recording::Input;
use crate::output::{Outside, Stranger};

/// # Joining a fleet
impl Node {
    /// Makes the node ask the other nodes before it takes part in the fleet. Call this before any other use of the
    /// node.
    ///
    /// `process` is a number that you draw at random at each start. By it, other nodes tell this process from another
    /// one with the same id.
    ///
    /// - **The node is kept out** while another process uses its id. A witness is also kept out while its settings
    ///   differ from those of most other witnesses. [`Event::KeptOut`](crate::Event::KeptOut) tells why.
    /// - **A robot takes over the [settings](crate::Config)** of its witnesses, except `stopping`, `degrade`, `restore`
    ///   and `limits`.
    /// - **A witness without its memory** learns the tasks from the other witnesses and the robots.
    /// - **The fleet has an [identity](crate::Identity).** It begins when all witnesses answer that their journals are
    ///   empty, and no robot in reach remembers a fleet. A node stays with the fleet that it first joined.
    ///
    /// [`Event::Joined`](crate::Event::Joined) tells when the node takes part. If no node answers, that takes
    /// [`suspicion`](crate::Config::suspicion) plus twice [`retry`](crate::Config::retry). A witness that was told
    /// that its id is in use stays out while it hears nobody.
    #[must_use]
    pub fn joining(mut self, process: u64) -> Self {
        self.note(|| Input::Joining(process));
        self.me.gate.close(process, false);
        self.parts.lineage.look_soon();
        self.parts.set_process(process);
        self
    }

    /// Makes a robot's node ask all its neighbours which nodes are the witnesses, before it takes part. Use this in
    /// place of [`joining`](Self::joining) if the robot does not know its fleet yet.
    ///
    /// The node uses its own settings until a neighbour answers, and also if none does.
    #[must_use]
    pub fn newcomer(mut self, process: u64) -> Self {
        self.me.gate.close(process, true);
        self.parts.set_process(process);
        self
    }

    /// Tells the node that its journal is a copy, or was restored from a backup. Call this after
    /// [`joining`](Self::joining).
    ///
    /// The process with the other journal may have made more promises since. So this witness is [kept out](Outside::Copy)
    /// until it hears another one that has a memory of its own. Then it takes part as one that has lost its memory, and
    /// learns from the others. The only witness of a fleet goes on from the copy, unless a robot knows that the copy is
    /// [out of date](Outside::Outdated).
    ///
    /// If the journals of all witnesses are copies, none takes part, and each keeps its content. To go on from these, stop
    /// all nodes, and start the witnesses with [`trusted`](Self::trusted) in place of this call.
    #[must_use]
    pub fn copied(mut self) -> Self {
        self.note(|| Input::Copied);
        self.me.gate.mark_as_copy();
        self
    }

    /// Lets the fleet go on from the journal of this witness, although most witnesses have lost theirs, or it may be
    /// [out of date](Outside::Outdated). Call this after
    /// [`with_memory`](Self::with_memory), and only when a person has decided so: the journal may lack tasks and halts.
    ///
    /// Witnesses with empty journals then learn from this one, as soon as all of them run. The robots stay with the fleet,
    /// even if the journal is older than its identity.
    #[must_use]
    pub fn trusted(mut self) -> Self {
        self.note(|| Input::Trusted);
        self.parts.lineage.trust(&mut self.out);
        self
    }

    /// Tells the node the hash of the map that its [`Travel`](crate::Travel) plans by, or 0 if it has no map. Call this after
    /// [`joining`](Self::joining) or [`newcomer`](Self::newcomer), and again when a robot gets another map.
    ///
    /// The node is [kept out](Self::kept_out) while most witnesses have another hash. A node that was never told a hash
    /// agrees with all others.
    pub const fn set_map(&mut self, hash: u64) {
        if let Some(recorder) = &mut self.recorder {
            recorder.note_map(hash);
        }
        self.me.gate.set_map(hash);
    }

    /// Tells a witness a setting of the application that all witnesses must share, such as a timetable. Call this after
    /// [`joining`](Self::joining). People read `value`, so give a name or a hash for anything long.
    ///
    /// The witness is [kept out](Self::kept_out) while most others have another value under `key`. One that was never
    /// told the key agrees with all.
    ///
    /// # Errors
    /// If key and value together have more than 256 bytes, or the node has 16 other keys.
    pub fn agree_on(&mut self, key: &str, value: &str) -> Result<(), Invalid> {
        self.note(|| Input::Agree(key, value));
        self.me.gate.agreed_mut().set(key, value)
    }

    /// Returns the [hash of the map](Self::set_map) that a robot needs to take part. `None` if no witness has told one.
    pub fn fleet_map(&self) -> Option<u64> {
        self.me.gate.fleet_map(&self.config).map(|(_, hash)| hash)
    }

    /// Returns whether the journal of this node is a [copy](Self::copied), and no witness with a memory was heard yet. While
    /// this is true, call [`copied`](Self::copied) again at the next start.
    pub const fn is_copy(&self) -> bool {
        self.me.gate.is_copy()
    }

    /// Returns why this node is kept out of the fleet. `None` if it is not.
    pub const fn kept_out(&self) -> Option<&Outside> {
        self.me.gate.told()
    }

    /// Returns the witnesses that have not answered this node yet. Empty if the node does not [ask](Self::joining).
    pub fn unanswered(&self) -> impl Iterator<Item = NodeId> + '_ {
        let silent = self.me.gate.silent(&self.config, self.me.id);
        silent.filter(|witness| self.me.gate.asks() && !self.me.gate.was_answered_by(*witness))
    }

    /// Returns whether this witness has its memory, so that it can grant leases and decide on tasks.
    ///
    /// A witness that starts without its memory first gets it from the others. `false` if this node is no witness.
    pub fn is_ready(&self) -> bool {
        let ready = |coordinator: &Coordinator| coordinator.witness().is_ready();
        // An observer knows nothing by itself.
        let is_sure =
            self.me.is_admitted() && (!self.me.is_observer || self.parts.hearing.leader().is_some());
        is_sure && self.coordinator.as_ref().is_some_and(ready)
    }

    /// Returns whether this node takes part in the fleet. Always `true`, unless the node [asks](Self::joining) the
    /// others first.
    pub const fn takes_part(&self) -> bool {
        self.me.takes_part()
    }

    /// Keeps this node from ever beginning a fleet by itself. Call this on every node, after [`with_memory`](Self::with_memory).
    ///
    /// A first start looks the same as one after a lost disk. So a node with an empty journal is
    /// [kept out](crate::output::Outside::NotFounded) until it hears a fleet that has a majority, or until a person
    /// [founds](crate::orders::Command::Found) one. A node whose journal has a fleet goes on with that fleet.
    ///
    /// If the fleet [replaces its witnesses](Self::manage_witnesses), it need not name its first witnesses: see [`Edition::VACANT`](crate::Edition::VACANT).
    pub fn require_founding(&mut self) {
        self.note(|| Input::RequireFounding);
        self.parts.lineage.require_founding();
        let is_empty = !self.me.remembers || self.lacks_memory();
        if is_empty && self.parts.lineage.identity().is_none() && self.parts.rotation.edition().is_none() {
            self.me.gate.keep_out();
        }
    }

    /// Returns the nodes in reach whose journals are of another fleet, or of witnesses that a
    /// [recovery](crate::orders::Command::Recover) has replaced. This fleet lacks their tasks and halts.
    pub fn strangers(&self) -> impl Iterator<Item = Stranger> + '_ {
        self.parts.lineage.strangers()
    }

    /// Whether this witness does not know all that the fleet has agreed on: it has lost its memory, or never took part.
    pub(crate) fn lacks_memory(&self) -> bool {
        self.me.lacks_memory(self.coordinator.as_ref())
    }
}
