//! Tasks of teams: waiting until all robots of the team are there.
//!
//! The word of one witness would not be enough. A witness that is cut off with one of the robots believes for a guard
//! in what it granted to the others, though they may have given it back to the majority. A lease needs a majority
//! anyway, so asking for one here keeps no robot from working that could work.
//!
//! No protocol over links that lose messages makes all robots begin in one instant, or makes sure that all do, because
//! the last message may be lost.

use core::time::Duration;

use crate::config::Config;
use crate::ids::NodeId;
use crate::ledger::Claimant;
use crate::message::Fellows;
use crate::planted::{self, Bug};
use crate::sorted::SortedMap;
use crate::task::Task;
use crate::time::Time;

/// What the robot of a task of a team knows of the others, until it has begun.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Team {
    /// What each witness last said, and to which ask.
    words: SortedMap<NodeId, (u32, Fellows)>,
    /// Since when it does not know of a robot for each of the others.
    missing: Option<Time>,
    /// Since when it waits at the first stop, and the first ask that says so.
    there: Option<(Time, u32)>,
    /// Whether the application was told that it can begin.
    told: bool,
    /// When the leader first and last said when the others will be there, and that time.
    due: Option<(Time, Time, Time)>,
}

/// What a robot finds at the first stop of a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Meeting {
    /// The work can begin.
    Together,
    /// The robot begins to wait for the others. The witnesses should hear that at once.
    Arrived,
    /// The robot was waiting already.
    Waiting,
}

impl Team {
    /// Of a task that is taken at `now`; `None` if it has no team.
    pub(super) fn of(task: &Task, now: Time) -> Option<Self> {
        (!task.team().is_empty()).then_some(Team {
            missing: Some(now),
            ..Team::default()
        })
    }

    pub(super) const fn is_there(&self) -> bool {
        self.there.is_some()
    }

    /// Whether a majority of the witnesses last said this or better, in answer to this ask or a later one; what was
    /// said longer ago than a lease lasts does not count.
    fn stand(&self, word: Fellows, from: u32, claimant: &Claimant) -> bool {
        let fresh = |ask: u32| ask >= from && claimant.asked_at(ask).is_some();
        let says = |(ask, said): &(u32, Fellows)| *said >= word && fresh(*ask);
        claimant
            .quorum()
            .is_majority(|node| self.words.get(&node).is_some_and(says))
    }

    /// Whether it may begin: a majority said that all others are there after this robot was there itself.
    fn is_together(&self, claimant: &Claimant) -> bool {
        self.there
            .is_some_and(|(_, from)| self.stand(Fellows::There, from, claimant))
    }

    /// Takes a witness's answer to `ask`. Returns whether the application must now be told that it can begin.
    pub(super) fn receive(
        &mut self,
        from: NodeId,
        ask: u32,
        word: Fellows,
        claimant: &Claimant,
        now: Time,
    ) -> bool {
        let last = self.words.entry(from).or_insert((ask, word));
        if last.0 <= ask {
            *last = (ask, word);
        }
        self.missing = match self.stand(Fellows::Coming, 0, claimant) {
            true => None,
            false => self.missing.or(Some(now)),
        };
        let together = self.is_together(claimant);
        let was_told = core::mem::replace(&mut self.told, together);
        together && !was_told
    }

    /// The robot is at the first stop.
    pub(super) fn meet(&mut self, claimant: &Claimant, now: Time) -> Meeting {
        if self.is_together(claimant) || planted::is(Bug::BeginAlone) {
            Meeting::Together
        } else if self.is_there() {
            Meeting::Waiting
        } else {
            self.there = Some((now, claimant.next_ask()));
            Meeting::Arrived
        }
    }

    /// The leader expects the last of the others in this time, at the earliest.
    pub(super) fn expect(&mut self, wait: Duration, now: Time) {
        let first = self.due.map_or(now, |(first, ..)| first);
        self.due = Some((first, now, now + wait));
    }

    /// When the others will be there at the earliest. The robot relies only on fresh news, and only for as long as it would
    /// wait at the stop. Afterwards it goes there, so that it gives up a team that never comes.
    pub(super) fn due(&self, now: Time, config: &Config) -> Option<Time> {
        let (first, last, due) = self.due?;
        (now < last + config.suspicion && now < first + config.team_there).then_some(due)
    }

    /// The robot leaves the place where it waited.
    pub(super) const fn leave(&mut self) {
        (self.there, self.told) = (None, false);
    }

    /// Whether the others were not found in time, or did not come in time.
    pub(super) fn is_late(&self, now: Time, config: &Config) -> bool {
        self.missing.is_some_and(|since| since + config.team_found <= now)
            || self
                .there
                .is_some_and(|(since, _)| since + config.team_there <= now)
    }
}
