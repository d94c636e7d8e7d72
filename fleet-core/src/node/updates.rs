//! [Staged updates](crate::rollout), as a part of a node.

use alloc::collections::BTreeMap;

use super::turn::Turn;
use super::{Node, Parts, not_a_robot};
use crate::config::Config;
use crate::context::{Context, Moment};
use crate::ids::{NodeId, RobotId};
use crate::invalid::Invalid;
use crate::rollout::{
    Command, CommandError, DOCUMENT, Job, KIND, Leader, Message, Rollout, Software, Updater, View, Wait,
};
use crate::store::WriteError;
use crate::strategy::Coordinator;
use crate::time::Time;
use crate::transport::{Class, Destination};
use crate::wire::FrameError;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Updates {
    updater: Option<Updater>,
    leader: Leader,
    /// The committed document, and its version.
    rollout: Option<Rollout>,
    version: u64,
    next_look: Option<Time>,
}

impl Updates {
    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.updater
            .iter()
            .map(Updater::next_timeout)
            .chain(self.next_look)
            .min()
    }

    /// Whether all health checks pass, as far as the robot's program reports them.
    pub(super) fn is_healthy(&self) -> bool {
        self.updater.as_ref().is_none_or(Updater::is_healthy)
    }

    fn view<'a>(&'a self, coordinator: &'a Coordinator, now: Moment, config: &Config) -> View<'a> {
        let members = coordinator
            .members()
            .map(|member| (member, coordinator.is_in_service(member.robot().id())));
        self.leader.view(self.rollout.as_ref(), members, now, config)
    }
}

impl Node {
    /// Returns the latest rollout that this witness knows.
    pub const fn rollout(&self) -> Option<&Rollout> {
        self.extensions.updates.rollout.as_ref()
    }

    /// Returns why robots wait whose turn in the rollout has come. Ask the leader.
    pub fn rollout_waits(&self, now: Time) -> BTreeMap<RobotId, Wait> {
        let known = self.rollout().zip(self.rollout_view(now));
        known
            .map(|(rollout, view)| rollout.waits(&view))
            .unwrap_or_default()
    }

    /// Returns the version that `robot` last reported to this witness, and the last error of its installer.
    pub fn software_of(&self, robot: RobotId) -> Option<(&str, Option<&str>)> {
        let status = self.extensions.updates.leader.status(robot)?;
        Some((
            &status.version,
            Some(status.error.as_str()).filter(|error| !error.is_empty()),
        ))
    }

    /// Returns whether an update keeps the robot on this node from taking tasks. Bring the body into a safe state
    /// when its last task has ended.
    pub fn is_updating(&self) -> bool {
        self.extensions
            .updates
            .updater
            .as_ref()
            .and_then(Updater::hold)
            .is_some()
    }

    fn rollout_view(&self, now: Time) -> Option<View<'_>> {
        Some(
            self.extensions
                .updates
                .view(self.coordinator.as_ref()?, self.calendar.at(now), &self.config),
        )
    }
}

impl Turn<'_> {
    /// Gives a command to this witness, and returns whether a majority has stored it. Until then, repeat the call with
    /// the same `id`, at any witness. Draw a new `id` for each command.
    ///
    /// # Errors
    /// If the command does not fit the rollout or the fleet, as this witness knows them.
    pub fn command_rollout(&mut self, id: u64, command: Command) -> Result<bool, CommandError> {
        let node = &*self.node;
        if node.rollout().is_some_and(|rollout| rollout.has_applied(id)) {
            return Ok(true);
        }
        let view = node.rollout_view(self.now).ok_or(WriteError::NotAWitness)?;
        let next = command.apply(id, node.rollout(), &view, &node.config)?;
        match self.write_document(DOCUMENT, node.extensions.updates.version, next.encode()) {
            Ok(_) | Err(WriteError::Busy) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }

    /// Lets the robot take part in [rollouts](crate::rollout). Call this once a second, or more often.
    ///
    /// # Errors
    /// If this node has no robot, or a name is not valid.
    pub fn set_software(&mut self, software: Software) -> Result<(), Invalid> {
        software.check()?;
        self.node.body().ok_or_else(|| not_a_robot("version"))?;
        self.node.with(self.now, self.travel, |parts, cx| {
            parts
                .extensions
                .updates
                .updater
                .get_or_insert_default()
                .set_software(software, cx.now.time);
        });
        Ok(())
    }

    /// Returns the next job of the robot's installer, once. Call this about once a second, or more often.
    ///
    /// A job that installs comes only while the robot has no task, and is safe and charged. The node then sends the robot
    /// nowhere until the job has ended.
    pub fn take_update_job(&mut self) -> Option<Job> {
        if !self.node.is_admitted() {
            return None;
        }
        self.node.with(self.now, self.travel, |parts, cx| {
            let updater = parts.extensions.updates.updater.as_mut()?;
            updater.expire(cx.now.time);
            updater.take_job(parts.robot.as_ref()?.condition())
        })
    }

    /// Ends the running job. After an installation, first [report](Self::set_software) the version that runs now.
    pub fn finish_update_job(&mut self, result: Result<(), &str>) {
        self.node.with(self.now, self.travel, |parts, _| {
            if let Some(updater) = &mut parts.extensions.updates.updater {
                updater.finish_job(result);
            }
        });
    }
}

impl Parts<'_> {
    pub(super) fn handle_update(
        &mut self,
        from: NodeId,
        message: Message,
        cx: &Context<'_>,
    ) -> Result<(), FrameError> {
        if !message.is_valid() {
            return Err(FrameError::Damaged);
        }
        let Updates { updater, leader, .. } = &mut self.extensions.updates;
        match (message, updater) {
            (Message::Status(status), _) if self.coordinator.is_some() => {
                leader.hear(from.robot(), status, cx.now.time, cx.config.limits.robots);
            }
            (Message::Order(order), Some(updater)) if cx.config.is_witness(from) => {
                updater.obey(order, self.boot, cx.now.time)
            }
            (Message::Trial { version, has_passed }, _) => {
                if let Some(evidence) = &mut self.extensions.settings.evidence {
                    evidence.hear(from.robot(), version, has_passed, cx.now.time);
                }
            }
            _ => {}
        }
        Ok(())
    }

    pub(super) fn step_updates(&mut self, cx: &mut Context<'_>) {
        self.step_updater(cx);
        let Some(document) = self.extensions.store.get(DOCUMENT) else {
            return;
        };
        let updates = &mut self.extensions.updates;
        let is_due = updates.next_look.is_none_or(|at| at <= cx.now.time);
        if is_due {
            updates.next_look = Some(cx.now.time + cx.config.heartbeat / 2);
        }
        let is_new = document.version() != updates.version;
        if is_new {
            (updates.rollout, updates.version) = (Rollout::decode(document.value()), document.version());
        }
        if is_due || is_new {
            self.lead_rollout(is_due, cx);
        }
    }

    fn step_updater(&mut self, cx: &mut Context<'_>) {
        let (Some(updater), Some(robot)) = (&mut self.extensions.updates.updater, self.robot.as_mut()) else {
            return;
        };
        updater.expire(cx.now.time);
        robot.hold_for_update(updater.hold(), updater.is_installing(), cx);
        if let Some(status) = updater.status(self.boot, robot.condition(), cx.now.time, cx.config.heartbeat) {
            let message = Message::Status(status);
            for witness in cx.config.quorum().all() {
                cx.out
                    .send_extension(Destination::Node(*witness), Class::State, KIND, &message);
            }
        }
    }

    /// Sends the orders that are committed. If it `decides`, the leader also proposes the next ones.
    fn lead_rollout(&mut self, decides: bool, cx: &mut Context<'_>) {
        let (updates, now) = (&mut self.extensions.updates, cx.now.time);
        let (Some(rollout), Some(coordinator)) = (&updates.rollout, self.coordinator.as_ref()) else {
            return;
        };
        if !coordinator.leads(now) || self.hearing.lacks_majority {
            return;
        }
        updates.leader.look(rollout, now, cx.config);
        for (robot, order) in updates.leader.orders(rollout, now, cx.config) {
            cx.out.send_extension(
                Destination::Node(robot.node()),
                Class::Control,
                KIND,
                &Message::Order(order),
            );
        }
        if !decides || self.extensions.store.is_writing(DOCUMENT) {
            return;
        }
        let mut next = rollout.clone();
        next.advance(&updates.view(coordinator, cx.now, cx.config));
        if next != *rollout {
            let version = updates.version;
            // If the write fails, the next look decides again.
            let _ = self.write_document(DOCUMENT, version, next.encode(), cx);
        }
    }
}
