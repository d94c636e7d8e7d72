//! The calls by which people steer a [rollout](crate::rollout), and a robot's program installs it.

use alloc::collections::BTreeMap;

use super::robot::not_a_robot;
use crate::ids::RobotId;
use crate::invalid::Invalid;
use crate::node::Node;
use crate::node::turn::Turn;
use crate::rollout::{Command, CommandError, DOCUMENT, Job, Rollout, Software, View, Wait};
use crate::store::WriteError;
use crate::time::Time;

/// # Software updates
impl Node {
    /// Returns the latest rollout that this witness knows.
    pub const fn rollout(&self) -> Option<&Rollout> {
        self.parts.updates.rollout()
    }

    /// Returns whether the stored rollout is damaged, or has a later format. This witness then leaves it alone.
    pub const fn has_unreadable_rollout(&self) -> bool {
        self.parts.updates.version() > 0 && self.rollout().is_none()
    }

    /// Returns why robots wait whose turn in the rollout has come. Ask the leader.
    pub fn rollout_waits(&self, now: Time) -> BTreeMap<RobotId, Wait> {
        let known = self.rollout().zip(self.rollout_view(now));
        known
            .map(|(rollout, view)| rollout.waits(&view).into_iter().collect())
            .unwrap_or_default()
    }

    /// Returns the version that `robot` last reported to this witness, and the last error of its installer.
    pub fn software_of(&self, robot: RobotId) -> Option<(&str, Option<&str>)> {
        let status = self.parts.updates.leader().status(robot)?;
        Some((
            &status.version,
            Some(status.error.as_str()).filter(|error| !error.is_empty()),
        ))
    }

    /// Returns whether an update keeps the robot on this node from taking tasks. Bring the body into a safe state
    /// when its last task has ended.
    pub fn is_updating(&self) -> bool {
        self.parts.updates.is_updating()
    }

    fn rollout_view(&self, now: Time) -> Option<View<'_>> {
        Some(
            self.parts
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
        if node.has_unreadable_rollout() {
            return Err(CommandError::Unreadable);
        }
        let next = command.apply(id, node.rollout(), &view, &node.config)?;
        match self.write_document(DOCUMENT, node.parts.updates.version(), next.encode()) {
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
        self.node.with(self.now, self.travel, |node, cx| {
            node.parts.updates.set_software(software, cx.now.time);
        });
        Ok(())
    }

    /// Returns the next job of the robot's installer, once. Call this about once a second, or more often.
    ///
    /// A job that installs comes only while the robot has no task, and is safe and charged. The node then sends the robot
    /// nowhere until the job has ended.
    pub fn take_update_job(&mut self) -> Option<Job> {
        if !self.node.me.is_admitted() {
            return None;
        }
        self.node.with(self.now, self.travel, |node, cx| {
            let updater = node.parts.updates.updater()?;
            updater.expire(cx.now.time);
            updater.take_job(node.robot.as_ref()?.condition())
        })
    }

    /// Ends the running job. After an installation, first [report](Self::set_software) the version that runs now.
    pub fn finish_update_job(&mut self, result: Result<(), &str>) {
        self.node.with(self.now, self.travel, |node, _| {
            if let Some(updater) = node.parts.updates.updater() {
                updater.finish_job(result);
            }
        });
    }
}
