//! [Staged updates](crate::rollout), as a part of a node.

use super::decisions::Decision;
use crate::config::Config;
use crate::context::{Context, Moment};
use crate::coordinator::Coordinator;
use crate::ids::NodeId;
use crate::node::part::Part;
use crate::node::robot::RobotRole;
use crate::rollout::{DOCUMENT, KIND, Leader, Message, Rollout, Software, Updater, View};
use crate::store::Store;
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Updates {
    updater: Option<Updater>,
    leader: Leader,
    /// The committed document, and its version.
    rollout: Option<Rollout>,
    version: u64,
    look: Option<Repeat>,
}

impl Updates {
    /// Whether all health checks pass, as far as the robot's program reports them.
    pub(crate) fn is_healthy(&self) -> bool {
        self.updater.as_ref().is_none_or(Updater::is_healthy)
    }

    pub(crate) fn view<'a>(&'a self, coordinator: &'a Coordinator, now: Moment, config: &Config) -> View<'a> {
        let members = coordinator
            .members()
            .map(|member| (member, coordinator.is_in_service(member.robot().id())));
        self.leader.view(self.rollout.as_ref(), members, now, config)
    }

    pub(crate) const fn rollout(&self) -> Option<&Rollout> {
        self.rollout.as_ref()
    }

    /// The version of the document that has the rollout.
    pub(crate) const fn version(&self) -> u64 {
        self.version
    }

    pub(crate) const fn leader(&self) -> &Leader {
        &self.leader
    }

    pub(crate) fn is_updating(&self) -> bool {
        self.updater.as_ref().and_then(Updater::hold).is_some()
    }

    pub(crate) fn set_software(&mut self, software: Software, now: Time) {
        self.updater.get_or_insert_default().set_software(software, now);
    }

    pub(crate) const fn updater(&mut self) -> Option<&mut Updater> {
        self.updater.as_mut()
    }

    pub(crate) fn receive(
        &mut self,
        from: NodeId,
        message: Message,
        has_ledger: bool,
        boot: u32,
        cx: &Context<'_>,
    ) {
        match (message, &mut self.updater) {
            (Message::Status(status), _) if has_ledger => {
                self.leader
                    .receive(from.robot(), status, cx.now.time, cx.config.limits.robots)
            }
            (Message::Order(order), Some(updater)) if cx.config.is_witness(from) => {
                updater.obey(order, boot, cx.now.time)
            }
            _ => {}
        }
    }

    pub(crate) fn step_robot(&mut self, robot: &mut RobotRole, boot: u32, cx: &mut Context<'_>) {
        let Some(updater) = &mut self.updater else {
            return;
        };
        updater.expire(cx.now.time);
        robot.hold_for_update(updater.hold(), updater.is_installing(), cx);
        if let Some(status) = updater.status(boot, robot.condition(), cx.now.time, cx.config.heartbeat) {
            let message = Message::Status(status);
            for witness in cx.config.quorum().all() {
                cx.out
                    .send_extension(Destination::Node(*witness), Class::State, KIND, &message);
            }
        }
    }

    /// Reads the rollout. `leader` is the coordinator of this node while it leads a majority.
    pub(crate) fn step(
        &mut self,
        leader: Option<&Coordinator>,
        store: &Store,
        cx: &mut Context<'_>,
    ) -> Option<Decision> {
        let document = store.get(DOCUMENT)?;
        let is_due = self
            .look
            .get_or_insert_default()
            .is_due(cx.now.time, cx.config.heartbeat / 2);
        let is_new = document.version() != self.version;
        if is_new {
            (self.rollout, self.version) = (Rollout::decode(document.value()), document.version());
        }
        if !is_due && !is_new {
            return None;
        }
        self.lead(leader?, is_due && !store.is_writing(DOCUMENT), cx)
    }

    /// Sends the orders that are committed. If it `decides`, the leader also proposes the next ones.
    fn lead(&mut self, coordinator: &Coordinator, decides: bool, cx: &mut Context<'_>) -> Option<Decision> {
        let (rollout, now) = (self.rollout.as_ref()?, cx.now.time);
        self.leader.look(rollout, now, cx.config);
        for (robot, order) in self.leader.orders(rollout, now, cx.config) {
            cx.out.send_extension(
                Destination::Node(robot.node()),
                Class::Control,
                KIND,
                &Message::Order(order),
            );
        }
        if !decides {
            return None;
        }
        let mut next = rollout.clone();
        next.advance(&self.view(coordinator, cx.now, cx.config));
        (next != *rollout).then(|| Decision::new(DOCUMENT, self.version, Ok(next.encode())))
    }
}

impl Part for Updates {
    fn next_timeout(&self) -> Option<Time> {
        self.updater
            .iter()
            .map(Updater::next_timeout)
            .chain(self.look.map(Repeat::next))
            .min()
    }
}
