//! The calls about the witnesses: which of them leads, and how they change.

use alloc::vec::Vec;

use crate::features::Features;
use crate::ids::NodeId;
use crate::invalid::{Invalid, Problem};
use crate::node::replay::recording::Input;
use crate::node::turn::Turn;
use crate::node::witnesses::disk::Disk;
use crate::node::witnesses::succession;
use crate::node::{Node, Succession};
use crate::time::Time;

/// # Witnesses
impl Node {
    /// Returns whether this node leads: it is a witness, has its memory, and takes all witnesses before it for lost.
    ///
    /// The order is that of the settings. But a witness that some robots do not reach, while another one hears them, comes
    /// after the witnesses that fewer robots fail to reach. Among equals, one with a [slow disk](Self::set_slow_disk) comes last.
    pub fn leads(&self, now: Time) -> bool {
        self.takes_part()
            && !self.journal_fails()
            && self
                .coordinator
                .as_ref()
                .is_some_and(|coordinator| coordinator.leads(now))
    }

    /// Returns the witness that leads, as far as this node knows. It can be the node itself. `None` if the node hears
    /// no leader.
    ///
    /// Without a leader, robots keep the tasks that they own, and continue [by themselves](crate::Mode) after a while.
    /// [`Event::Leader`](crate::Event::Leader) tells of each change.
    pub const fn leader(&self) -> Option<NodeId> {
        self.parts.hearing.leader()
    }

    /// Returns the other witnesses that are silent. This node has not heard them for [`Config::suspicion`](crate::Config::suspicion), or its link
    /// to them has ended.
    pub fn silent_witnesses(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.parts.hearing.silent()
    }

    /// Returns whether this node hears a majority of the witnesses. If it is a witness, it counts itself.
    ///
    /// Without a majority, the witnesses accept no task and grant no lease. [`Event::Majority`](crate::Event::Majority) tells of each change.
    pub const fn hears_majority(&self) -> bool {
        self.parts.hearing.has_majority()
    }

    /// Returns whether another witness ran an earlier build when this one last heard it. Such a witness confirms nothing.
    pub fn has_earlier_witness(&self) -> bool {
        let coordinator = self.coordinator.as_ref();
        coordinator.is_some_and(|own| own.witness().one_lacks(Features::CONFIRMATIONS))
    }

    /// Returns the witnesses that the others have left behind, as far as this witness knows.
    ///
    /// A majority does that to a witness that has been away while it worked for [`remember`](crate::Config::remember), so that
    /// it can forget ended tasks. Such a witness counts as one without memory. When it is back, it drops its tasks, and
    /// gets them from the others. It does that under the next [restart count](Self::boot), which its journal keeps.
    pub fn left_behind(&self) -> impl Iterator<Item = NodeId> + '_ {
        let all = self.parts.attendance.left_behind();
        all.filter(|witness| self.config.is_witness(*witness))
    }

    /// Lets the fleet replace its witnesses by itself. Call this on every node, before its first step. Each needs a journal,
    /// unless its `rules` [keep it](Succession::never_this_robot) from becoming a witness.
    ///
    /// The settings then name only the first witnesses. Keep them the same on all nodes, also when those robots are gone.
    /// Nothing changes until all witnesses and running robots have stated that they follow:
    /// [`succession_waits_for`](Self::succession_waits_for) names the others. [`Event::Witnesses`](crate::Event::Witnesses) tells of each step.
    pub fn manage_witnesses(&mut self, rules: Succession) {
        self.note(|| Input::Succession(rules.clone()));
        self.parts.rotation.manage(rules);
    }

    /// Says that this node is about to leave the fleet. It does not become a witness any more, and if it is one, a robot
    /// takes its place. Keep the node running while it [is handing over](Self::is_handing_over).
    pub fn hand_over(&mut self) {
        self.note(|| Input::HandOver);
        self.parts.rotation.hand_over();
    }

    /// Returns whether this node is still a witness after [`hand_over`](Self::hand_over), and the fleet can change that. A
    /// change takes a little longer than a lease.
    pub fn is_handing_over(&self, now: Time) -> bool {
        let can_change = self.hears_majority() && succession::stored_edition(&self.store).is_some();
        let view = if can_change {
            self.succession_view(now)
        } else {
            None
        };
        self.parts.rotation.is_handing_over(view, now, &self.config)
    }

    /// Returns the nodes that keep the fleet from replacing witnesses, because they have never stated that they follow. They
    /// run an earlier build, have not [opted in](Self::manage_witnesses), or were never heard. Only a witness knows.
    pub fn succession_waits_for(&self, now: Time) -> Vec<NodeId> {
        let (rotation, is_stored) = (
            &self.parts.rotation,
            succession::stored_edition(&self.store).is_some(),
        );
        match self.succession_view(now) {
            Some(view) if rotation.rules().is_some() && !self.me.gate.is_barred() && !is_stored => {
                rotation.unstated(&view)
            }
            _ => Vec::new(),
        }
    }

    /// Takes one step of a change of witnesses. Each change has two steps, and each step raises `edition` by one.
    ///
    /// 1. Call this on every node, with the present `witnesses` and the new ones as `successors`. A running robot
    ///    among the new ones becomes a witness by this call. Start the others with the settings of this step.
    /// 2. When [`can_complete_change`](Self::can_complete_change) is true at every witness, old and new, call this on
    ///    every node again. The new ones are the `witnesses` now, and `successors` is empty. Then shut down the old
    ///    witnesses.
    ///
    /// A node that has missed a step is granted nothing until it has caught up. After
    /// [`manage_witnesses`](Self::manage_witnesses), the fleet takes both steps by itself, and refuses this call.
    ///
    /// # Errors
    /// If the step is not the next one, or comes too early. Nothing has changed then.
    pub fn change_witnesses(
        &mut self,
        now: Time,
        edition: u32,
        witnesses: Vec<NodeId>,
        successors: Vec<NodeId>,
    ) -> Result<(), Invalid> {
        self.note(|| Input::Witnesses(now, edition, witnesses.clone(), successors.clone()));
        if self.parts.rotation.is_in_use(self.config.is_witness(self.me.id)) {
            let problem = Problem::Other("are changed by the fleet itself: call `hand_over` instead");
            return Err(Invalid::new("witnesses", problem));
        }
        let mut config = self.config.clone();
        config.follow(edition, witnesses, successors)?;
        config.check()?;
        if self.config.is_witness(self.me.id)
            && config.successors.is_empty()
            && !self.can_complete_change(now)
        {
            let problem = Problem::Other("cannot take over yet: not all of them are ready");
            return Err(Invalid::new("successors", problem));
        }
        self.go_by(&config.witness_set(), true, now);
        Ok(())
    }

    /// Returns whether this witness is ready for the second step of a [change of witnesses](Self::change_witnesses).
    ///
    /// It is ready when no lease can run that the old witnesses granted alone. Also, a majority of the new witnesses
    /// must know everything that the old ones know. `false` if this node is no witness.
    pub fn can_complete_change(&self, now: Time) -> bool {
        self.coordinator
            .as_ref()
            .is_some_and(|coordinator| coordinator.can_complete_change(now))
            && self.store.is_handed_over(&self.config)
            && self.parts.resources.can_complete_change(self.config())
    }

    /// Tells the node whether its journal is slow to sync. Such a witness leaves the lead to one whose disk is not.
    ///
    /// A [`Driver`](crate::Driver) asks its [storage](crate::journal::Storage::is_slow), and calls this.
    pub fn set_slow_disk(&mut self, is_slow: bool) {
        self.set_disk(is_slow, self.journal_fails());
    }

    /// Returns what [`set_slow_disk`](Self::set_slow_disk) was last told.
    pub const fn has_slow_disk(&self) -> bool {
        self.parts.disk.is_slow()
    }

    /// Returns whether the [`Driver`](crate::Driver) of this node cannot write the journal. The node is silent then, and
    /// does not lead.
    pub const fn journal_fails(&self) -> bool {
        self.parts.disk.fails()
    }

    pub(crate) fn set_disk(&mut self, is_slow: bool, fails: bool) {
        let disk = Disk::new(is_slow, fails);
        if disk != self.parts.disk {
            self.note(|| Input::Disk { is_slow, fails });
            self.parts.disk = disk;
        }
    }
}

impl Turn<'_> {
    /// Returns whether this node is the witness that leads: the one that gives tasks to robots.
    pub fn leads(&self) -> bool {
        self.node.leads(self.now)
    }

    /// Takes one of the two steps of a change of witnesses. Call this on every node of the fleet, first with the new
    /// witnesses as `successors`, then with them as `witnesses`. `edition` is one higher at each step.
    ///
    /// Take the second step when [`can_complete_change`](Self::can_complete_change) is true at every witness, old and
    /// new.
    ///
    /// # Errors
    /// If the step is not the next one, or comes too early. Nothing has changed then.
    pub fn change_witnesses(
        &mut self,
        edition: u32,
        witnesses: Vec<NodeId>,
        successors: Vec<NodeId>,
    ) -> Result<(), Invalid> {
        self.node
            .change_witnesses(self.now, edition, witnesses, successors)
    }

    /// Returns whether this witness is ready for the second step of a [change of witnesses](Self::change_witnesses).
    pub fn can_complete_change(&self) -> bool {
        self.node.can_complete_change(self.now)
    }
}
