//! What a node knows of the succession, and which step a leader proposes.

use alloc::vec::Vec;
use core::cmp::Reverse;
use core::time::Duration;

use super::message::{State, Wish};
use super::rules::Succession;
use crate::config::Config;
use crate::coordinator::Coordinator;
use crate::edition::Edition;
use crate::ids::NodeId;
use crate::ledger::{Entry, Stamp};
use crate::node::part::Part;
use crate::sorted::SortedMap;
use crate::time::{Repeat, Time};

/// A node repeats its state after this many heartbeats.
pub(super) const SELDOM: u32 = 5;
/// A witness that has handed over stays for this many heartbeats.
const LINGER: u32 = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Rotation {
    /// `None` unless the application has opted in.
    pub(super) rules: Option<Succession>,
    /// The latest edition that the fleet has agreed on; `None` while the node has that of its settings.
    pub(super) edition: Option<Edition>,
    /// When the node took it.
    since: Time,
    /// Of the version of the document that was read last.
    pub(super) stamp: Option<Stamp>,
    pub(super) is_leaving: bool,
    /// Whether it was leaving at its last look already.
    pub(super) was_leaving: bool,
    /// When it gave up its seat.
    retired: Option<Time>,
    /// The start since which this node has not voted, and since which its journal is whole.
    pub(super) no_vote_since: Option<u32>,
    /// Whether a witness has shown that it takes part in the succession.
    pub(super) is_asked: bool,
    /// What the node has told last, and when it tells that again.
    pub(super) told: Option<State>,
    pub(super) next_state: Repeat,
    /// When a witness next asks its neighbours for a later edition.
    pub(super) next_ask: Repeat,
    pub(super) next_look: Repeat,
    /// At a witness: what each node has told, and when.
    states: SortedMap<NodeId, (Time, State)>,
    /// Since when each witness is silent, while this node hears a majority.
    silent: SortedMap<NodeId, Time>,
    /// Since when it has none that can decide, and whether people know.
    alone: Option<(Time, bool)>,
}

/// Whether a node has a majority of the witnesses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Majority {
    Works,
    /// It is heard, but one of its members waits for its memory, which a silent witness must help to restore.
    Waits,
    Unheard,
}

/// What a witness knows besides.
pub(crate) struct View<'a> {
    pub(super) coordinator: &'a Coordinator,
    pub(super) config: &'a Config,
    pub(super) now: Time,
    /// Whether a person has founded or recovered the fleet, which only witnesses that follow changes can join.
    pub(super) is_ordered: bool,
}

impl Rotation {
    pub(crate) fn note_edition(&mut self, edition: Edition, now: Time) {
        (self.edition, self.since, self.next_look) = (Some(edition), now, Repeat::at(now));
    }

    /// After a restart the node would have its own settings again, and a witness takes over nobody's.
    pub(crate) fn note_other_settings(&mut self) {
        self.rules = self.rules.take().map(Succession::never_this_robot);
    }

    /// Whether a witness is known to take part in the succession.
    pub(crate) const fn is_in_use(&self, is_witness: bool) -> bool {
        self.rules.is_some() && (is_witness || self.is_asked || self.edition.is_some())
    }

    /// Whether the application lets this node become a witness.
    pub(crate) fn is_willing(&self) -> bool {
        self.rules.as_ref().is_some_and(|rules| !rules.is_unwilling)
    }

    /// Whether this robot would take a seat. After it has given one up, it waits until its frames from there are gone:
    /// they say that it has what it has forgotten since.
    pub(super) fn offers_seat(&self, now: Time, config: &Config) -> bool {
        let is_long_ago = |at: Time| now.since(at) >= self.patience_for_memory(config);
        self.is_willing() && self.retired.is_none_or(is_long_ago)
    }

    pub(super) fn note_state(&mut self, from: NodeId, state: State, now: Time, config: &Config) {
        let is_gone = |at: Time| now.since(at) > config.heartbeat * SELDOM * 4;
        if self.states.len() >= config.limits.robots.min(1_024) {
            self.states
                .retain(|node, (at, _)| !is_gone(*at) || config.is_witness(*node));
        }
        // A node that has lost its folder counts from one again.
        let is_taken = match self.states.get(&from) {
            Some((at, known)) => known.stamp <= state.stamp || is_gone(*at),
            None => self.states.len() < config.limits.robots + config.quorum().all().len(),
        };
        if is_taken {
            self.states.insert(from, (now, state));
        }
    }

    /// Takes note of the witnesses that are `silent`. Returns whether people must now be told that there is no majority.
    pub(super) fn watch(
        &mut self,
        silent: &[NodeId],
        majority: Majority,
        now: Time,
        config: &Config,
    ) -> bool {
        // After an outage, each witness has the whole time again.
        let silent = if majority == Majority::Unheard {
            &[]
        } else {
            silent
        };
        self.silent.retain(|witness, _| silent.contains(witness));
        for witness in silent {
            self.silent.entry(*witness).or_insert(now);
        }
        let patience = match majority {
            Majority::Works => {
                self.alone = None;
                return false;
            }
            Majority::Waits => self.patience_for_memory(config),
            Majority::Unheard => self.patience(config),
        };
        let (since, is_told) = self.alone.get_or_insert((now, false));
        now.since(*since) >= patience && !core::mem::replace(is_told, true)
    }

    /// The nodes that have not stated that they follow changes, and must before the first one.
    pub(crate) fn unstated(&self, view: &View<'_>) -> Vec<NodeId> {
        let has_stated = |node: NodeId, boot: u32| {
            let state = self.states.get(&node);
            state.is_some_and(|(_, state)| state.stamp.0 >= boot)
        };
        let alive = view.coordinator.members().filter(|member| member.is_alive());
        let robots = alive.map(|member| (member.robot().id().node(), member.boot()));
        let robots = robots.filter(|(robot, _)| !view.config.is_witness(*robot));
        let witnesses = if view.is_ordered {
            &[][..]
        } else {
            &view.config.witnesses
        };
        let witnesses = witnesses.iter().map(|witness| (*witness, 0));
        let nodes = witnesses
            .chain(robots)
            .filter(|(node, boot)| !has_stated(*node, *boot));
        nodes.map(|(node, _)| node).collect()
    }

    /// The step that is due after the `present` edition.
    pub(super) fn next_step(&self, present: &Edition, view: &View<'_>) -> Option<Edition> {
        let (now, patience) = (view.now, self.patience(view.config));
        let state = |node: NodeId| self.state_of(node, present.number);
        if present.successors.is_empty() {
            let is_lost = |node: &&NodeId| {
                self.silent
                    .get(*node)
                    .is_some_and(|at| now.since(*at) >= patience)
            };
            let leaves = |node: &&NodeId| state(**node).is_some_and(|state| state.wish == Wish::Leave);
            // If one leaves while another is silent, too few would be left. So the silent one goes first, and at once.
            let mut witnesses = present.witnesses.iter();
            let witness = match self.silent.is_empty() {
                true => witnesses.find(leaves),
                false if witnesses.clone().any(|node| leaves(&node)) => self.silent.keys().next(),
                false => witnesses.find(is_lost),
            };
            return present.replacing(*witness?, self.candidate(view)?);
        }
        let agrees = |node: NodeId| state(node).is_some_and(|state| state.can_complete);
        let mut new = present
            .successors
            .iter()
            .filter(|node| !present.witnesses.contains(node));
        // A successor that never gets ready is made a witness all the same, and is the next one to be replaced.
        let has_waited = new.all(|node| agrees(*node) && self.is_ready(*node, view))
            || now.since(self.since) >= self.patience_for_memory(view.config);
        let is_due = present.quorum().is_majority(agrees) && has_waited;
        if is_due { present.completed() } else { None }
    }

    pub(super) fn has_offers(&self, view: &View<'_>) -> bool {
        self.offers(view).next().is_some()
    }

    /// The robots that run, and could become witnesses.
    fn offers<'a>(&'a self, view: &'a View<'_>) -> impl Iterator<Item = (NodeId, &'a State)> {
        let all = self.states.iter().map(|(node, (_, state))| (*node, state));
        all.filter(|(node, state)| {
            let member = view.coordinator.member(node.robot());
            let is_there = member.is_some_and(|member| {
                member.boot() == state.stamp.0 && member.is_responsive(view.now, view.config)
            });
            let fits = state.wish == Wish::Seat && self.told.is_some_and(|own| own.setup == state.setup);
            let is_allowed = self.rules.as_ref().is_some_and(|rules| rules.allows(*node));
            is_there && fits && is_allowed && !view.config.is_witness(*node)
        })
    }

    /// The robot that reaches most others, and its restart count. It must have the present edition: then its journal says
    /// that it has given up any former seat.
    fn candidate(&self, view: &View<'_>) -> Option<(NodeId, u32)> {
        let offers = self
            .offers(view)
            .filter(|(_, state)| state.edition == view.config.edition);
        let best = offers.max_by_key(|(node, state)| (state.reach, Reverse(*node)));
        best.map(|(node, state)| (node, state.stamp.0))
    }

    fn is_ready(&self, witness: NodeId, view: &View<'_>) -> bool {
        !view.coordinator.witness().silent(view.now).contains(&witness)
    }

    fn state_of(&self, node: NodeId, edition: u32) -> Option<&State> {
        let state = self.states.get(&node).map(|(_, state)| state);
        state.filter(|state| state.edition == edition)
    }

    /// A witness asks for its memory only when all leases from before have run out.
    fn patience_for_memory(&self, config: &Config) -> Duration {
        self.patience(config).max(config.lease.guard() * 3)
    }

    fn patience(&self, config: &Config) -> Duration {
        self.rules
            .as_ref()
            .map_or(Duration::MAX, |rules| rules.patience(config))
    }

    pub(crate) fn hand_over(&mut self) {
        if !core::mem::replace(&mut self.is_leaving, true) {
            self.next_look = Repeat::default();
        }
    }

    /// Whether this node is leaving, and must stay until a robot has taken its seat. There is a `view` if the node is a witness,
    /// and the fleet can change that.
    pub(crate) fn is_handing_over(&self, view: Option<View<'_>>, now: Time, config: &Config) -> bool {
        let is_changing = !config.successors.is_empty();
        // Right after a change, the offers of the robots are still for the edition before.
        let may_change = |view: View<'_>| is_changing || self.has_offers(&view);
        let may_last = view.is_some_and(may_change);
        // A successor that has missed the second step may still need this node to learn of it.
        let lingers = self
            .retired
            .is_some_and(|at| now.since(at) < config.heartbeat * LINGER);
        self.is_leaving && (may_last || lingers)
    }

    pub(crate) fn manage(&mut self, rules: Succession) {
        self.rules = Some(rules);
    }

    pub(crate) const fn rules(&self) -> Option<&Succession> {
        self.rules.as_ref()
    }

    pub(crate) const fn edition(&self) -> Option<&Edition> {
        self.edition.as_ref()
    }

    pub(crate) fn recover_edition(&mut self, edition: Edition) {
        self.edition = Some(edition);
    }

    /// An edition that the node has taken from the settings of a witness lacks the offer, which `edition` may have.
    pub(crate) fn complete_edition(&mut self, edition: &Edition) {
        if let Some(known) = &mut self.edition
            && known.number == edition.number
        {
            known.offered_boot = known.offered_boot.or(edition.offered_boot);
        }
    }

    pub(crate) const fn note_retirement(&mut self, now: Time) {
        self.retired = Some(now);
    }

    /// Whether the node follows changes of the witnesses, and should look at them now.
    pub(crate) fn is_due(&self, now: Time) -> bool {
        self.rules.is_some() && self.next_look.has_come(now)
    }
}

impl Part for Rotation {
    fn next_timeout(&self) -> Option<Time> {
        self.rules.as_ref().map(|_| self.next_look.next())
    }

    fn memory(&self, entries: &mut Vec<Entry>) {
        entries.extend(self.no_vote_since.map(Entry::NoVoteSince));
        entries.extend(self.edition.clone().map(Entry::Witnesses));
    }
}

impl<'a> View<'a> {
    /// Returns `None` unless the node with this `coordinator` is a witness.
    pub(crate) fn of(
        coordinator: Option<&'a Coordinator>,
        config: &'a Config,
        is_ordered: bool,
        now: Time,
    ) -> Option<Self> {
        let coordinator = coordinator.filter(|own| config.is_witness(own.witness().id()))?;
        Some(View {
            coordinator,
            config,
            now,
            is_ordered,
        })
    }
}
