//! Lends each handler what it needs of the node, and nothing else.

use alloc::vec::Vec;

use super::Routing;
use crate::config::Config;
use crate::context::Context;
use crate::node::Node;
use crate::node::admission::calendar::Timekeeper;
use crate::node::admission::introduce::Introducer;
use crate::node::allocation::follow::StrategyHandler;
use crate::node::halts::HaltHandler;
use crate::node::movement::MovementHandler;
use crate::node::orders::requests::ClientHandler;
use crate::node::orders::storing::StoringHandler;
use crate::node::resources::ResourceHandler;
use crate::node::witnesses::identity::IdentityHandler;
use crate::node::witnesses::observer::ObserverHandler;
use crate::node::witnesses::succession::{self, SuccessionHandler};
use crate::store::{self, WriteError, WriteId};
use crate::time::Time;

impl Routing<'_> {
    pub(crate) fn halts(&mut self) -> HaltHandler<'_> {
        HaltHandler {
            halts: &mut self.parts.halts,
            robot: self.robot,
            coordinator: self.coordinator,
            store: self.store,
            me: self.me,
            relies_on_robots: self.parts.lineage.was_renamed(),
        }
    }

    pub(crate) fn resources(&mut self) -> ResourceHandler<'_> {
        ResourceHandler {
            resources: &mut self.parts.resources,
            robot: self.robot,
            coordinator: self.coordinator,
            me: self.me,
            settings: self.parts.settings.of_fleet(),
            follower: self.parts.movement.follower(),
        }
    }

    pub(super) fn movement(&mut self) -> MovementHandler<'_> {
        MovementHandler {
            movement: &mut self.parts.movement,
            robot: self.robot,
            coordinator: self.coordinator,
            store: self.store,
            me: self.me,
            resources: &self.parts.resources,
        }
    }

    pub(super) fn strategy(&mut self) -> StrategyHandler<'_> {
        StrategyHandler {
            ladder: &mut self.parts.ladder,
            robot: self.robot,
            coordinator: self.coordinator,
            distributed: self.distributed,
            me: self.me,
        }
    }

    pub(super) fn observer(&mut self) -> ObserverHandler<'_> {
        ObserverHandler {
            observing: &mut self.parts.observing,
            coordinator: self.coordinator,
            store: self.store,
            halts: &mut self.parts.halts,
            me: self.me,
            rights: &self.parts.rights,
        }
    }

    pub(super) fn storing(&mut self) -> StoringHandler<'_> {
        StoringHandler {
            orders: &mut self.parts.orders,
            confirmations: &mut self.parts.confirmations,
            me: self.me,
            store: self.store,
            coordinator: self.coordinator.as_ref(),
            resources: &self.parts.resources,
        }
    }

    pub(crate) fn store_host(&self, config: &Config) -> store::Host {
        let coordinator = self.coordinator.as_ref();
        let is_witness = coordinator.is_some() && config.is_witness(self.me.id);
        store::Host {
            id: self.me.id,
            boot: self.me.boot,
            is_robot: self.robot.is_some(),
            is_witness,
            votes: is_witness && coordinator.is_some_and(|own| own.witness().is_ready()),
        }
    }

    pub(crate) fn write_document(
        &mut self,
        name: &str,
        expected: u64,
        value: Vec<u8>,
        cx: &Context<'_>,
    ) -> Result<WriteId, WriteError> {
        if !self.store_host(cx.config).is_witness {
            return Err(WriteError::NotAWitness);
        }
        self.store.write(name, expected, value, cx)
    }
}

impl Node {
    pub(super) fn introducer(&mut self) -> Introducer<'_> {
        Introducer {
            retry: self.config().retry,
            me: &mut self.me,
            out: &mut self.out,
            coordinator: &mut self.coordinator,
            robot: &self.robot,
            config: &self.config,
            calendar: self.calendar,
            halts: &self.parts.halts,
        }
    }

    pub(crate) fn timekeeper(&mut self) -> Timekeeper<'_> {
        Timekeeper {
            clocks: &mut self.parts.clocks,
            calendar: &mut self.calendar,
            me: &mut self.me,
            out: &mut self.out,
            coordinator: &mut self.coordinator,
            config: &self.config,
        }
    }

    pub(super) fn identity(&mut self) -> IdentityHandler<'_> {
        IdentityHandler {
            lineage: &mut self.parts.lineage,
            out: &mut self.out,
            me: &self.me,
            config: &self.config,
            calendar: self.calendar,
            rotation: &self.parts.rotation,
            hearing: &self.parts.hearing,
            attendance: &self.parts.attendance,
            halts: &self.parts.halts,
            store: &self.store,
            robot: self.robot.as_ref(),
            coordinator: self.coordinator.as_ref(),
        }
    }

    pub(super) fn succession(&mut self) -> SuccessionHandler<'_> {
        SuccessionHandler {
            rotation: &mut self.parts.rotation,
            out: &mut self.out,
            me: &self.me,
            config: &self.config,
            is_ordered: self.parts.lineage.is_ordered(),
            hearing: &self.parts.hearing,
            store: &self.store,
            coordinator: self.coordinator.as_ref(),
            has_robot: self.robot.is_some(),
        }
    }

    pub(crate) fn succession_view(&self, now: Time) -> Option<succession::View<'_>> {
        let is_ordered = self.parts.lineage.is_ordered();
        succession::View::of(self.coordinator.as_ref(), &self.config, is_ordered, now)
    }

    pub(crate) fn client(&mut self) -> ClientHandler<'_> {
        ClientHandler {
            client: &mut self.parts.client,
            out: &mut self.out,
            me: &self.me,
            config: &self.config,
            live_config: self.live_config.as_deref().unwrap_or(&self.config),
            leader: self.parts.hearing.leader(),
            halts: &self.parts.halts,
            coordinator: self.coordinator.as_ref(),
        }
    }
}
