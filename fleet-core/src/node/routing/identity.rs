//! Carries out what the comparison of [identities](crate::node::witnesses::identity) has decided.

use crate::edition::Edition;
use crate::identity::{Identity, Tag};
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::node::Node;
use crate::node::witnesses::identity::{Advance, IdentityMessage, Loss, Transition, addressees};
use crate::orders::{Order, Outcome, Progress, Stage};
use crate::planted::{self, Bug};
use crate::time::Time;
use crate::transport::Destination;
use crate::travel::Travel;

impl Node {
    pub(crate) fn handle_identity(
        &mut self,
        now: Time,
        from: NodeId,
        message: IdentityMessage,
        travel: &mut dyn Travel,
    ) {
        let had = self.parts.lineage.tag();
        match message {
            // The reader of frames has looked at the tag already.
            IdentityMessage::Tag(_) => {}
            IdentityMessage::Card(card, asks) => {
                if !planted::is(Bug::NoFleetCheck) || self.parts.lineage.identity().is_none() {
                    let transition = self.identity().judge_card(from, &card, now);
                    self.make_transition(transition, now, travel);
                    let transition = self.identity().review_youth(now);
                    self.make_transition(transition, now, travel);
                    self.identity().note_stranger(from, &card, now);
                }
                let is_own_witness = self.config.is_witness(from) || self.me.gate.is_newcomer();
                if is_own_witness && self.parts.lineage.tag().is_none() {
                    self.me.gate.wait_for_identity(self.me.id, now, &self.config);
                }
                if asks {
                    self.identity().send_card(Destination::Node(from), false, now);
                }
            }
            IdentityMessage::Decree(identity, edition) => {
                if self.identity().believes(from) || self.parts.rights.trusts(from) {
                    self.take_decree(*identity, edition, now, travel);
                }
                self.identity().send_card(Destination::Node(from), false, now);
            }
        }
        self.see_new_tag(had, now);
        self.see_bar(now, travel);
    }

    /// Lets a witness draw an identity or go on with a young one, and keeps it out while it has none.
    pub(super) fn review_identity(&mut self, now: Time, travel: &mut dyn Travel) {
        let had = self.parts.lineage.tag();
        let transition = self.identity().review_youth(now);
        self.make_transition(transition, now, travel);
        self.see_new_tag(had, now);
        self.see_bar(now, travel);
    }

    /// The fleet has dropped what this node has said under the tag that it `had`, so the node introduces itself again.
    fn see_new_tag(&mut self, had: Option<Tag>, now: Time) {
        if had == self.parts.lineage.tag() || !self.me.gate.asks() {
            return;
        }
        self.me.gate.introduce_soon(now);
        // All robots of a new fleet get here at the same moment.
        self.me.gate.delay_settings(now + self.config.heartbeat);
        // Its new robots may know another process of its name.
        if had.is_some() && self.takes_part() && self.config.is_witness(self.me.id) {
            self.me.gate.ask_again(now, 0, &self.config);
        }
    }

    /// Runs after every frame and timeout.
    pub(super) fn step_identity(&mut self, now: Time, travel: &mut dyn Travel) {
        if let Some(coordinator) = &mut self.coordinator {
            self.parts.lineage.brief(coordinator, &self.me, &self.config);
        }
        let may_get_seat = self.robot.is_some() && self.parts.rotation.is_willing();
        let may_mark = may_get_seat && self.parts.lineage.identity().is_some() && self.takes_part();
        self.parts
            .rotation
            .track_abstention(may_mark, &self.me, self.coordinator.as_mut(), &mut self.out);
        if self.parts.lineage.begin_look(now, &self.config) {
            self.review_identity(now, travel);
            self.identity().end_look(now);
        }
    }

    /// Takes `order` a step further if it founds or recovers the fleet. `None` for any other order.
    pub(crate) fn order_identity(
        &mut self,
        now: Time,
        order: &Order,
        travel: &mut dyn Travel,
    ) -> Option<Progress> {
        let (identity, edition) = match self.identity().advance_order(now, order)? {
            Advance::Progress(progress) => return Some(*progress),
            Advance::Decree(identity, edition) => (*identity, edition),
        };
        let message = IdentityMessage::Decree(identity.clone().into(), edition.clone());
        for node in addressees(&identity) {
            match node == self.me.id {
                true => self.take_decree(identity.clone(), edition.clone(), now, travel),
                false => message.send(Destination::Node(node), &mut self.out),
            }
        }
        self.identity().ask_for_cards(now);
        Some(Stage::Waiting.into())
    }

    fn take_decree(&mut self, identity: Identity, edition: Edition, now: Time, travel: &mut dyn Travel) {
        if let Some(own) = self.identity().obeys(&identity, &edition, now) {
            let transition = self.identity().follow_identity(&own, identity, edition);
            self.make_transition(transition, now, travel);
            self.see_bar(now, travel);
        }
    }

    fn make_transition(&mut self, transition: Option<Transition>, now: Time, travel: &mut dyn Travel) {
        match transition {
            None => {}
            Some(Transition::Edition(edition)) => self.take_edition(edition, now),
            Some(Transition::Name(identity, youth)) => {
                if self.has_lost_restrictions() {
                    self.halt_after(Loss::Folder, identity.draw ^ self.me.number(), now, travel);
                }
                self.identity().take_name(identity, youth, now);
            }
            Some(Transition::Begin(identity, edition)) => self.begin_with(identity, edition, now, travel),
            Some(Transition::Recover(identity, edition)) => {
                // The journal must have the halt before it has the new witnesses.
                self.halt_after(Loss::Majority, identity.draw, now, travel);
                self.parts.lineage.keep(identity, &mut self.out);
                self.take_edition(edition, now);
            }
        }
    }

    /// Whether this witness, which is about to take an identity, may have forgotten where people have forbidden robots to go.
    ///
    /// A witness that replaces its identity has lost its journal. Robots tell it their tasks and halts, but no closure, hold or
    /// document. A restored site has a halt already.
    fn has_lost_restrictions(&mut self) -> bool {
        let lineage = &self.parts.lineage;
        let is_replaced = lineage.identity().is_some() && !lineage.is_restored();
        let has_floor_rules = self.parts.movement.leader().is_some() || !self.config.resources.is_empty();
        is_replaced && (has_floor_rules || self.identity().robots_have_documents())
    }

    /// Halts the site after a `loss`, under a name that follows from `seed`.
    fn halt_after(&mut self, loss: Loss, seed: u64, now: Time, travel: &mut dyn Travel) {
        let (halt, name) = (loss.halt(), (seed, usize::MAX));
        let _ = self.with(now, travel, |node, cx| {
            node.halts().add_halt(&halt, name, &mut Outcome::default(), cx)
        });
    }

    /// Takes an `identity`, and drops what this node has had as a witness or an observer.
    fn begin_with(&mut self, identity: Identity, edition: Edition, now: Time, travel: &mut dyn Travel) {
        if !self.fits_edition(&edition) {
            return;
        }
        let own = self.parts.lineage.identity();
        let is_foreign = own.is_some_and(|own| own.fleet != identity.fleet);
        // A witness that waits for its fleet can take a halt all the same.
        if !is_foreign && !self.me.is_observer {
            self.pack_parcels();
        }
        // A robot of a recovered fleet stays, so that it still reports the tasks that it has finished.
        if self.coordinator.is_some() || is_foreign {
            self.leave(now, travel);
            // It comes back through the gate, as any node does that has just got its identity.
            self.me.gate.keep_out();
        }
        let is_founder = identity.is_ordered()
            && identity.keepers.is_empty()
            && edition.number == identity.edition
            && self.me.is_named_in(&identity);
        let recovery = (is_founder && identity.recoveries > 0).then_some(identity.draw);
        self.out.store(Entry::Unseated);
        self.parts.lineage.keep(identity, &mut self.out);
        // A fleet that has had robots may have granted leases, and the robots know tasks and earlier starts of its witnesses.
        self.begin_under(edition, is_founder && recovery.is_none(), now);
        if let Some(draw) = recovery {
            self.parts.lineage.begin_empty(&mut self.out);
            self.halt_after(Loss::Majority, draw, now, travel);
        }
    }

    fn see_bar(&mut self, now: Time, travel: &mut dyn Travel) {
        if let Some(outside) = self.identity().bar(now) {
            self.me.gate.bar(now);
            self.stay_outside(outside, now, travel);
        } else if self.me.gate.is_barred() {
            self.me.gate.lift_bar(now);
            if !self.me.gate.asks() {
                self.enter(now, travel);
            }
        }
    }
}
