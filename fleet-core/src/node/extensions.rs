//! Where the optional parts of a node are called. Each has its own frames and journal entries.
//!
//! A part that the fleet does not use sends nothing, stores nothing and sets no timer. So earlier builds can still join
//! that fleet and open its journals.

use alloc::string::String;
use alloc::vec::Vec;

use super::Parts;
use crate::context::Context;
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::sorted::SortedMap;
use crate::store::{self, Store};
use crate::strategy::reach;
use crate::time::Time;
use crate::wire::{self, FrameError};

/// The state of the optional parts.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Extensions {
    pub(super) resources: super::resources::Resources,
    pub(super) movement: super::movement::Movement,
    pub(super) store: Store,
    /// Why the leader could not store its last decision, for each document.
    pub(super) not_stored: SortedMap<&'static str, String>,
    pub(super) settings: super::settings::LiveSettings,
    pub(super) updates: super::updates::Updates,
    pub(super) charge_orders: super::charge::ChargeOrders,
    pub(super) top_ups: super::top_up::TopUps,
    pub(super) estimates: super::estimates::Estimates,
    /// The restart count and the number of the last heartbeat that a notice of own prices could follow.
    pub(super) priced_beat: (u32, u32),
    pub(super) changes: super::task_change::Changes,
    pub(super) confirmations: super::confirmation::Attempts,
    pub(super) halts: super::halts::Halts,
    pub(super) orders: super::orders::Orders,
    pub(super) rotation: super::succession::Rotation,
    pub(super) lineage: super::identity::Lineage,
    pub(super) handover: super::handover::Handover,
    pub(super) rights: crate::orders::Rights,
    pub(super) client: super::requests::Client,
    pub(super) awaited: super::requests::Awaited,
    /// `None` unless this node is one.
    pub(super) observer: Option<super::observer::Observer>,
    pub(super) observers: super::observer::Observers,
    pub(super) apart: super::cut_off::Apart,
    pub(super) attendance: super::absence::Attendance,
    pub(super) disk: super::disk::Disk,
}

impl Extensions {
    /// Takes the entries of the optional parts out of a journal's `entries`.
    pub(super) fn recover(&mut self, entries: &mut Vec<Entry>) {
        self.halts.recover(entries);
        self.store.recover(entries);
        self.resources.recover(entries);
    }

    pub(super) const fn set_process(&mut self, process: u64) {
        self.resources.set_process(process);
        self.movement.follower.process = process;
    }

    pub(super) fn memory(&self) -> Vec<Entry> {
        let of_witness = self.store.memory().chain(self.resources.memory());
        of_witness.chain(self.handover.memory()).collect()
    }

    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.store
            .next_timeout()
            .into_iter()
            .chain(self.resources.next_timeout())
            .chain(self.updates.next_timeout())
            .chain(self.movement.next_timeout())
            .chain(self.estimates.next_timeout())
            .chain(self.changes.next_timeout())
            .chain(self.confirmations.next_timeout())
            .chain(self.halts.next_timeout())
            .chain(self.orders.next_timeout())
            .chain(self.awaited.next)
            .chain(self.client.next)
            .chain(self.lineage.next)
            .chain(self.handover.next_timeout())
            .chain(self.observer.as_ref().map(|observer| observer.next))
            .min()
    }
}

impl Parts<'_> {
    pub(super) fn handle_extension(&mut self, from: NodeId, frame: &[u8], cx: &mut Context<'_>) {
        self.pass_on_extension(from, frame, cx);
        if let Err(error) = self.route_extension(from, frame, cx) {
            self.drops.add_unreadable(error, frame, from);
        }
    }

    fn route_extension(
        &mut self,
        from: NodeId,
        frame: &[u8],
        cx: &mut Context<'_>,
    ) -> Result<(), FrameError> {
        let limit = cx.config.limits.message();
        match wire::extension(frame) {
            Some(store::KIND) => self.handle_store(from, wire::decode_extension(frame, limit)?, cx),
            Some(crate::resource::KIND) => {
                self.handle_resources(from, wire::decode_extension(frame, limit)?, cx)
            }
            Some(crate::resource::PRESENCE_KIND) => {
                self.handle_presence(from, wire::decode_extension(frame, limit)?, cx)
            }
            Some(crate::ledger::commitment::KIND) => {
                self.handle_commitments(from, wire::decode_extension(frame, limit)?, cx)
            }
            Some(crate::rollout::KIND) => {
                self.handle_update(from, wire::decode_extension(frame, limit)?, cx)?
            }
            Some(crate::movement::KIND) => {
                self.handle_movement(from, wire::decode_extension(frame, limit)?, cx)
            }
            Some(super::charge::KIND) => self.handle_charge(from, wire::decode_extension(frame, limit)?, cx),
            Some(crate::ledger::change::KIND) => {
                self.handle_change(from, wire::decode_extension(frame, limit)?, cx)
            }
            Some(reach::KIND) => {
                let message = wire::decode_extension(frame, limit)?;
                if let Some(coordinator) = self.coordinator.as_mut().filter(|_| cx.config.is_witness(from)) {
                    coordinator.handle_reach(from, message, cx);
                }
            }
            Some(super::confirmation::KIND) => {
                self.handle_confirmation(from, wire::decode_extension(frame, limit)?, cx)
            }
            Some(crate::message::briefing::KIND) => {
                self.handle_briefing(from, wire::decode_extension(frame, limit)?, cx)?
            }
            Some(crate::message::prices::KIND) => {
                self.handle_prices(from, wire::decode_extension(frame, limit)?, cx)
            }
            Some(crate::message::progress::KIND) => {
                self.handle_progress(from, wire::decode_extension(frame, limit)?, cx)
            }
            Some(super::estimates::KIND) => {
                self.handle_estimate(from, wire::decode_extension(frame, limit)?, cx)
            }
            Some(super::halts::KIND) => self.handle_halts(from, wire::decode_extension(frame, limit)?, cx),
            Some(super::handover::KIND) => {
                self.handle_handover(from, wire::decode_extension(frame, limit)?, cx)
            }
            _ => return Err(FrameError::Damaged),
        }
        Ok(())
    }

    /// Runs after every input of the node, timeouts included.
    pub(super) fn step_extensions(&mut self, is_admitted: bool, cx: &mut Context<'_>) {
        while let Some(frame) = cx.out.next_own_extension() {
            if is_admitted {
                self.handle_extension(self.id, &frame, cx);
            }
        }
        self.step_halts(is_admitted, cx);
        self.step_resources(is_admitted, cx);
        let coordinator = self.coordinator.as_ref().filter(|_| is_admitted);
        self.extensions.changes.step(coordinator, cx);
        self.extensions.confirmations.step(is_admitted, cx);
        self.extensions.estimates.step(cx);
        if !is_admitted {
            return;
        }
        if let Some(robot) = self.robot {
            robot.step_commitments(cx);
        }
        self.step_observer(cx);
        self.step_cut_off(cx);
        self.step_prices(cx);
        self.step_progress(cx);
        self.step_top_ups(cx);
        self.step_orders(cx);
        self.step_handover(cx);
        self.step_store(cx);
        self.step_movement(cx);
        self.send_briefings(cx);
        self.step_settings(cx);
        self.step_trial(self.extensions.updates.is_healthy(), cx);
        self.step_updates(cx);
    }
}
