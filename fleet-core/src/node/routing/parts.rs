//! The list of a node's [parts](crate::node::part), the frames that each part gets, and the order of their steps.
//!
//! A new part needs a line in the list. If it has frames, or something to do after each input, it also needs a line in
//! [`Routing::route`] or in [`Routing::step_parts`].

use alloc::vec::Vec;

use super::Routing;
use crate::context::Context;
use crate::coordinator::{Coordinator, reach};
use crate::ids::{NodeId, RobotId};
use crate::ledger::commitment::{self, CommitmentMessage};
use crate::ledger::{Entry, change};
use crate::node::admission::clocks::Clocks;
use crate::node::allocation::cut_off::Apart;
use crate::node::allocation::estimates::{self, Estimates};
use crate::node::allocation::mode::Ladder;
use crate::node::allocation::prices::{self, PriceNotices};
use crate::node::allocation::regime::Switch;
use crate::node::allocation::{briefing, progress};
use crate::node::charging::charge::{self, ChargeOrders};
use crate::node::charging::top_up::TopUps;
use crate::node::halts::{self, Halts};
use crate::node::link::drops::DropCounts;
use crate::node::movement::Movement;
use crate::node::orders::confirmation::{self, Attempts};
use crate::node::orders::intake::Orders;
use crate::node::orders::requests::{Awaited, Client};
use crate::node::orders::task_change::Changes;
use crate::node::part::Part;
use crate::node::resources::Resources;
use crate::node::settings::LiveSettings;
use crate::node::settings::decisions::Decisions;
use crate::node::settings::updates::Updates;
use crate::node::witnesses::absence::Attendance;
use crate::node::witnesses::disk::Disk;
use crate::node::witnesses::handover::{self, Handover};
use crate::node::witnesses::hearing::Hearing;
use crate::node::witnesses::identity::Lineage;
use crate::node::witnesses::observer::Observing;
use crate::node::witnesses::roster::Roster;
use crate::node::witnesses::succession::Rotation;
use crate::orders::Rights;
use crate::regime::Strategy;
use crate::store::{self, RECEIPTS, Store};
use crate::time::Time;
use crate::wire::{self, FrameError, decode_extension as read};
use crate::{message, movement, resource, rollout};

/// Declares the parts as the fields of [`Parts`], which passes each method of [`Part`] on to all of them in this order.
macro_rules! parts {
    ($($name:ident: $kind:ty,)*) => {
        #[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
        pub(crate) struct Parts {
            $(pub(crate) $name: $kind,)*
        }

        impl Part for Parts {
            fn next_timeout(&self) -> Option<Time> {
                [$(self.$name.next_timeout(),)*].into_iter().flatten().min()
            }

            fn recover(&mut self, entries: &mut Vec<Entry>) {
                $(self.$name.recover(entries);)*
            }

            fn memory(&self, entries: &mut Vec<Entry>) {
                $(self.$name.memory(entries);)*
            }

            fn set_process(&mut self, process: u64) {
                $(self.$name.set_process(process);)*
            }

            fn take_seat(&mut self) {
                $(self.$name.take_seat();)*
            }

            fn give_up_seat(&mut self, robot: RobotId, store: &Store) {
                $(self.$name.give_up_seat(robot, store);)*
            }
        }
    };
}

parts! {
    // Safety, and what robots share.
    halts: Halts,
    resources: Resources,
    movement: Movement,
    // The fleet and its witnesses.
    lineage: Lineage,
    rotation: Rotation,
    handover: Handover,
    attendance: Attendance,
    roster: Roster,
    hearing: Hearing,
    observing: Observing,
    clocks: Clocks,
    disk: Disk,
    // People's orders.
    orders: Orders,
    confirmations: Attempts,
    changes: Changes,
    rights: Rights,
    client: Client,
    awaited: Awaited,
    // Allocation and charging.
    switch: Switch,
    ladder: Ladder,
    apart: Apart,
    price_notices: PriceNotices,
    estimates: Estimates,
    charge_orders: ChargeOrders,
    top_ups: TopUps,
    // Settings, updates and statistics.
    settings: LiveSettings,
    updates: Updates,
    decisions: Decisions,
    drops: DropCounts,
}

impl Routing<'_> {
    /// Passes a frame to the part that has its kind.
    pub(super) fn route(
        &mut self,
        from: NodeId,
        frame: &[u8],
        cx: &mut Context<'_>,
    ) -> Result<(), FrameError> {
        let (me, parts, limit) = (self.me, &mut *self.parts, cx.config.limits.message());
        let (robot, coordinator) = (self.robot.as_mut(), self.coordinator.as_mut());
        match wire::extension(frame).ok_or(FrameError::Damaged)? {
            halts::KIND => self.halts().receive(from, read(frame, limit)?, cx),
            resource::KIND => self.resources().receive(from, read(frame, limit)?, cx),
            resource::PRESENCE_KIND => self.resources().receive_presence(from, read(frame, limit)?, cx),
            movement::KIND => self.movement().receive(from, read(frame, limit)?, cx),
            store::KIND => self
                .store
                .handle(self.store_host(cx.config), from, read(frame, limit)?, cx),
            commitment::KIND => self.handle_commitments(from, read(frame, limit)?, cx),
            reach::KIND => {
                let message = read(frame, limit)?;
                if let Some(coordinator) = coordinator
                    && cx.config.is_witness(from)
                {
                    coordinator.handle_reach(from, message, cx);
                }
            }
            handover::KIND => {
                let (message, rules) = (read(frame, limit)?, parts.rotation.rules());
                if let Some(parcel) = parts.handover.receive(from, message, rules, me.id, cx) {
                    handover::take_parcel(from, parcel, self.halts(), cx);
                }
            }
            confirmation::KIND => {
                let (message, resources) = (read(frame, limit)?, &mut parts.resources);
                parts
                    .confirmations
                    .receive(from, message, coordinator, resources, cx);
            }
            change::KIND => {
                let message = read(frame, limit)?;
                if let Some(answer) = parts.changes.receive(from, message, robot, coordinator, cx) {
                    cx.out.send_change(from, &answer);
                }
            }
            message::briefing::KIND => briefing::receive(from, read(frame, limit)?, robot, cx)?,
            message::prices::KIND => prices::receive(from, read(frame, limit)?, robot, coordinator, cx),
            message::progress::KIND => progress::receive(from, read(frame, limit)?, robot, coordinator, cx),
            estimates::KIND => parts.estimates.receive(from, read(frame, limit)?, robot, cx),
            charge::KIND => {
                let (message, may_top_up) = (read(frame, limit)?, parts.top_ups.is_allowed());
                parts.charge_orders.receive(from, message, robot, may_top_up, cx);
            }
            rollout::KIND => {
                let message: rollout::Message = read(frame, limit)?;
                if !message.is_valid() {
                    return Err(FrameError::Damaged);
                }
                parts.settings.receive(from.robot(), &message, cx.now.time);
                parts
                    .updates
                    .receive(from, message, coordinator.is_some(), me.boot, cx);
            }
            _ => return Err(FrameError::Damaged),
        }
        Ok(())
    }

    /// Lets the robot choose its tasks if the strategy asks for that, and looks which witnesses are heard.
    pub(super) fn step_strategy(&mut self, cx: &mut Context<'_>) {
        let parts = &*self.parts;
        // A leader without a majority could not award what a group finds that is cut off.
        let is_apart =
            self.robot.is_some() && parts.apart.works_now(&parts.hearing, parts.movement.follower());
        let strategy = if is_apart {
            Strategy::Distributed
        } else {
            parts.switch.regime().strategy
        };
        self.strategy().step(strategy, cx);
        let (parts, coordinator) = (&mut *self.parts, self.coordinator.as_ref());
        parts.switch.step(coordinator.is_some(), cx);
        // A robot that is still joining sends no heartbeats, so the silence of the witnesses means nothing.
        if self.me.takes_part() || coordinator.is_some() {
            parts.hearing.step(self.me.id, coordinator, cx);
        }
    }

    /// Runs after every input of the node, timeouts included.
    pub(super) fn step_parts(&mut self, cx: &mut Context<'_>) {
        let (me, is_admitted) = (self.me, self.me.is_admitted());
        self.halts().step(cx);
        self.resources().step(cx);
        self.parts.changes.step(
            if is_admitted {
                self.coordinator.as_ref()
            } else {
                None
            },
            cx,
        );
        self.parts.confirmations.step(is_admitted, cx);
        self.parts.estimates.step(cx);
        self.parts.roster.follow(self.store, me.takes_part(), cx);
        if !is_admitted {
            return;
        }
        let (leader, has_majority) = (self.parts.hearing.leader(), self.parts.hearing.has_majority());
        if let Some(robot) = self.robot {
            robot.step_commitments(cx);
        }
        self.observer().step(leader, cx);
        let parts = &mut *self.parts;
        if let Some(robot) = self.robot {
            let (distributed, follower) = (self.distributed.as_mut(), parts.movement.follower());
            parts.apart.step(robot, distributed, &parts.hearing, follower, cx);
            parts.price_notices.step(robot, me, cx);
        }
        let hindrances = (&parts.resources, &parts.movement);
        progress::step(self.robot.as_mut(), self.coordinator.as_mut(), hindrances, me, cx);
        if let Some(coordinator) = self.coordinator {
            parts.top_ups.step(coordinator, &parts.resources, me, cx);
        }
        if let Some((version, receipts)) = self.storing().step(has_majority, cx) {
            // The next step tries again.
            let _ = self.write_document(RECEIPTS, version, receipts, cx);
        }
        self.parts.handover.step(cx);
        if self.store.next_timeout().is_some() {
            self.store.step(self.store_host(cx.config), cx);
        }
        self.movement().step(cx);
        if let Some(coordinator) = self.coordinator {
            briefing::step(coordinator, me, cx);
        }
        self.step_settings(has_majority, cx);
        self.step_roster(has_majority, cx);
    }

    fn step_roster(&mut self, has_majority: bool, cx: &mut Context<'_>) {
        let leads = |own: &&Coordinator| has_majority && own.leads(cx.now.time) && own.witness().is_ready();
        if let Some(leader) = self.coordinator.as_ref().filter(leads)
            && let Some(decision) = self
                .parts
                .roster
                .step(leader, self.me.gate.asks(), self.store, cx)
        {
            self.parts.decisions.write(decision, self.store, cx);
        }
    }

    /// Follows the settings of the fleet and the rollout, and lets the leader decide on their next versions.
    fn step_settings(&mut self, has_majority: bool, cx: &mut Context<'_>) {
        let (parts, store) = (&mut *self.parts, &mut *self.store);
        if let Some(regime) = parts
            .settings
            .step(store, self.robot.as_mut(), self.me.id.robot(), cx)
        {
            parts.switch.adopt(regime, self.coordinator.as_mut(), cx);
        }
        let leader = self
            .coordinator
            .as_ref()
            .filter(|own| has_majority && own.leads(cx.now.time));
        let (robot, is_healthy) = (self.robot.as_ref(), parts.updates.is_healthy());
        if let Some(decision) = parts.settings.step_trial(robot, is_healthy, leader, store, cx) {
            parts.decisions.write(decision, store, cx);
        }
        if let Some(robot) = self.robot {
            parts.updates.step_robot(robot, self.me.boot, cx);
        }
        if let Some(decision) = parts.updates.step(leader, store, cx) {
            parts.decisions.write(decision, store, cx);
        }
    }

    fn handle_commitments(&mut self, from: NodeId, message: CommitmentMessage, cx: &mut Context<'_>) {
        match (&message, &mut self.coordinator, &mut self.robot) {
            (CommitmentMessage::Store { .. } | CommitmentMessage::Share { .. }, Some(coordinator), _) => {
                coordinator.handle_commitments(from, message, cx);
            }
            (_, _, Some(robot)) if cx.config.is_witness(from) => robot.handle_commitments(from, message, cx),
            _ => {}
        }
    }
}
