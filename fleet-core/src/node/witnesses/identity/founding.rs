//! A node carries out a person's order to found or to recover the fleet.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::IdentityHandler;
use super::card::Memory;
use super::joining::Loss;
use super::plan::{self, Cards, Obstacle};
use super::state::Attempt;
use crate::edition::Edition;
use crate::halt::HaltId;
use crate::identity::Identity;
use crate::ids::NodeId;
use crate::orders::{Command, Order, Outcome, Progress, Refusal, Stage};
use crate::time::{Repeat, Time};

/// If the chosen witnesses have not taken an identity within this many times [`suspicion`](crate::Config::suspicion), one of
/// them has probably restarted, and the node looks at the cards again.
const PATIENCE: u32 = 4;

/// What follows from one step of such an order.
pub(crate) enum Advance {
    Progress(Box<Progress>),
    /// The order waits, and this identity must be sent to its [`addressees`].
    Decree(Box<Identity>, Edition),
}

/// The new witnesses of a recovery get the identity from one that has kept its memory, and has thus agreed.
pub(crate) fn addressees(identity: &Identity) -> Vec<NodeId> {
    match identity.keepers.is_empty() {
        true => Vec::from_iter(identity.newcomers.iter().map(|(node, _)| *node)),
        false => identity.keepers.clone(),
    }
}

fn stopped(stage: Stage, why: String) -> Advance {
    Advance::Progress(Box::new(Progress {
        outcome: Refusal::Other(why).into(),
        is_new: stage == Stage::Done,
        ..stage.into()
    }))
}

impl IdentityHandler<'_> {
    /// Takes `order` a step further if it founds or recovers the fleet. `None` for any other order.
    pub(crate) fn advance_order(&mut self, now: Time, order: &Order) -> Option<Advance> {
        let source = match order.commands[..] {
            [Command::Found] => None,
            [Command::Recover(source)] => Some(source),
            _ => return None,
        };
        if self.is_among_servers() && (source.is_some() || !self.config.is_witness(self.me.id)) {
            let why = "this is only for a fleet whose witnesses are robots, and that replaces them. Servers go on from a data folder that a person trusts";
            return Some(stopped(Stage::Done, why.into()));
        }
        let patience = self.config.suspicion * PATIENCE;
        let known = self.lineage.attempt.take();
        let is_current = |it: &Attempt| {
            it.key == order.key()
                && (it.decree.is_some() || it.founders.is_some() || now.since(it.asked) < patience)
        };
        let mut attempt = known.filter(is_current).unwrap_or(Attempt {
            key: order.key(),
            since: now,
            asked: now,
            repeat: Repeat::at(now),
            decree: None,
            had: self.lineage.tag(),
            founders: None,
            is_done: false,
        });
        attempt.asked = now;
        let progress = self.advance_attempt(&mut attempt, source, now);
        self.lineage.attempt = Some(attempt);
        Some(progress)
    }

    fn advance_attempt(&mut self, attempt: &mut Attempt, source: Option<NodeId>, now: Time) -> Advance {
        let is_due = attempt.repeat.is_due(now, self.config.retry);
        if let Some((identity, edition)) = attempt.decree.clone() {
            if attempt.is_done || self.is_taken(&identity, &edition) {
                return Advance::Progress(Box::new(Progress {
                    outcome: self.outcome_of(&identity, &edition, now),
                    is_new: !core::mem::replace(&mut attempt.is_done, true),
                    ..Stage::Done.into()
                }));
            }
            if now.since(attempt.since) >= self.config.suspicion * PATIENCE {
                (attempt.decree, attempt.since) = (None, now);
            } else if is_due {
                return Advance::Decree(identity.into(), edition);
            }
            return Advance::Progress(Box::new(Stage::Waiting.into()));
        }
        if is_due {
            self.ask_for_cards(now);
        }
        if self.is_among_servers() && self.leaves_founding_to_another(attempt, now) {
            return Advance::Progress(Box::new(Stage::Waiting.into()));
        }
        if now.since(attempt.since) < self.config.suspicion {
            return Advance::Progress(Box::new(Stage::Waiting.into()));
        }
        match self.plan_identity(source, attempt.founders.clone(), now) {
            Ok(decree) => {
                attempt.founders = source.is_none().then(|| decree.1.clone());
                (attempt.decree, attempt.since, attempt.repeat) = (Some(decree), now, Repeat::at(now));
                Advance::Progress(Box::new(Stage::Waiting.into()))
            }
            Err(Obstacle::ForNow(why)) => stopped(Stage::Hindered, why),
            Err(Obstacle::ForGood(why)) => stopped(Stage::Done, why),
        }
    }

    /// A person's order may reach all servers, and only the one with the lowest id carries it out. The others wait for its
    /// decree, and then answer as if it had been theirs.
    fn leaves_founding_to_another(&self, attempt: &mut Attempt, now: Time) -> bool {
        let lineage = &*self.lineage;
        if attempt.had != lineage.tag()
            && let Some(identity) = lineage.identity.clone().filter(Identity::is_ordered)
        {
            attempt.decree = Some((identity, self.config.witness_set()));
            return true;
        }
        let mut lower = self.config.witnesses.iter().filter(|node| **node < self.me.id);
        lower.any(|node| lineage.recent_card(*node, now, self.config).is_some())
            && now.since(attempt.since) < self.config.suspicion * 2
    }

    fn plan_identity(
        &self,
        source: Option<NodeId>,
        founders: Option<Edition>,
        now: Time,
    ) -> Result<(Identity, Edition), Obstacle> {
        let (lineage, own) = (&*self.lineage, self.card(now));
        let is_fresh = |node: NodeId| lineage.recent_card(node, now, self.config).is_some();
        let others = lineage
            .cards()
            .filter(|(node, _)| is_fresh(*node) && self.believes(*node));
        let all = others.chain([(self.me.id, &own)]);
        let cards = Cards::from_iter(all.filter(|(_, card)| card.memory != Memory::OfObserver));
        let new = Identity::new(self.draw_number(now), self.calendar.at(now).utc);
        if self.is_among_servers() {
            let mut cards = cards;
            cards.extend(self.robots_with_past().filter(|(node, _)| is_fresh(*node)));
            return plan::found_with_servers(cards, &own.edition, new);
        }
        let Some(source) = source else {
            // An observer may still have the witnesses of a former fleet, so the robots say who the first ones are.
            let first = cards.values().next().map_or(&own.edition, |card| &card.edition);
            return plan::found(&cards, first, founders, new);
        };
        plan::recover(&cards, source, new)
    }

    /// Whether a majority of the new witnesses has stored `identity`.
    fn is_taken(&self, identity: &Identity, edition: &Edition) -> bool {
        let lineage = &*self.lineage;
        let cards = lineage.cards().map(|(node, card)| (node, &card.identity));
        let known = cards.chain([(self.me.id, &lineage.identity)]);
        edition.quorum().is_majority(|witness| {
            let mut known = known.clone();
            known.any(|(node, its)| node == witness && its.as_ref() == Some(identity))
        })
    }

    fn outcome_of(&self, identity: &Identity, edition: &Edition, now: Time) -> Outcome {
        let halt = || {
            Loss::Majority
                .halt()
                .given(HaltId::of(identity.draw), self.calendar.at(now).utc)
        };
        Outcome {
            robots: edition.quorum().all().iter().map(|node| node.robot()).collect(),
            given: (identity.recoveries > 0).then(halt),
            ..Outcome::default()
        }
    }
}
