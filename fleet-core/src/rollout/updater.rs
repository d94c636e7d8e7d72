//! The robot's side of an update.

use alloc::string::String;
use core::time::Duration;

use super::message::{Activity, ERROR, Order, Status, Target};
use super::plan::{Artefact, NAME, check_version};
use crate::invalid::{Invalid, at_most};
use crate::planted::{self, Bug};
use crate::time::{Repeat, Time};

/// What a robot's program says about itself.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct Software {
    /// The version that runs now.
    pub version: String,
    /// The robot's cell, or empty.
    pub cell: String,
    /// Whether all health checks pass. A robot installs no new version while this is false.
    pub healthy: bool,
    /// Whether the body stands still, in a state in which its program may restart.
    pub safe: bool,
}

impl Software {
    /// Describes a healthy and safe robot without a cell.
    pub fn new(version: &str) -> Self {
        Software {
            version: version.into(),
            cell: String::new(),
            healthy: true,
            safe: true,
        }
    }

    /// Checks the version and the cell.
    ///
    /// # Errors
    /// Names the wrong field.
    pub fn check(&self) -> Result<(), Invalid> {
        check_version(&self.version)?;
        at_most("cell", self.cell.len(), NAME)
    }
}

/// Work for a robot's installer. End each job with [`Turn::finish_update_job`](crate::Turn::finish_update_job), or by
/// restarting the program.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Job {
    /// Fetch the file, and **check its hash and signature**: the node does not. The robot still works meanwhile.
    Fetch(Artefact),
    /// Install the fetched file.
    Install(Artefact),
    /// Go back to this version. Refuse if it is not the version from before the last installation.
    Revert(String),
}

/// What the node knows of its robot.
#[derive(Clone, Copy)]
pub(crate) struct Condition {
    /// The robot has no task, and is neither charging nor halted.
    pub(crate) is_at_rest: bool,
    pub(crate) charge: f64,
    pub(crate) serves: bool,
    pub(crate) halted: bool,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Updater {
    software: Software,
    healthy_since: Option<Time>,
    /// Health counts only up to the last report: a program that hangs proves nothing.
    reported: Time,
    relapsed: bool,
    order: Order,
    ordered_at: Time,
    /// The running job, and the ticket of its order.
    job: Option<(Job, u64)>,
    fetched: Option<Artefact>,
    has_failed: bool,
    error: String,
    sent: Status,
    next_status: Repeat,
}

impl Updater {
    pub(crate) fn set_software(&mut self, software: Software, now: Time) {
        if software.version != self.software.version {
            (self.healthy_since, self.relapsed) = (None, false);
        }
        self.relapsed |= self.healthy_since.is_some() && !software.healthy;
        self.healthy_since = software.healthy.then(|| self.healthy_since.unwrap_or(now));
        (self.software, self.reported) = (software, now);
    }

    pub(crate) fn obey(&mut self, order: Order, boot: u32, now: Time) {
        let is_new = order.boot == boot && (order.boot, order.ticket) > (self.order.boot, self.order.ticket);
        if !is_new {
            return;
        }
        if order.install {
            (self.healthy_since, self.relapsed) = (self.healthy_since.map(|_| now), false);
        } else {
            // The file may be gone or damaged by the next attempt.
            self.fetched = None;
        }
        (self.order, self.ordered_at, self.has_failed) = (order, now, false);
    }

    /// The battery level in percent that the robot must reach, while it must take no tasks.
    pub(crate) fn hold(&self) -> Option<u32> {
        let has_file = self.order.target.is_some() && self.missing().is_none();
        (has_file || self.is_installing()).then_some(self.order.charge)
    }

    pub(crate) const fn is_healthy(&self) -> bool {
        self.software.healthy
    }

    pub(crate) const fn is_installing(&self) -> bool {
        matches!(self.job, Some((Job::Install(_) | Job::Revert(_), _)))
    }

    fn missing(&self) -> Option<&Artefact> {
        match &self.order.target {
            Some(Target::New(artefact)) if self.fetched.as_ref() != Some(artefact) => Some(artefact),
            _ => None,
        }
    }

    fn is_ready(&self, condition: Condition) -> bool {
        let is_still = (condition.is_at_rest && self.software.safe) || planted::is(Bug::UpdateAtWork);
        let is_charged = |least: u32| condition.charge * 100.0 >= f64::from(least);
        self.job.is_none() && is_still && self.hold().is_some_and(is_charged)
    }

    /// Ends an order that is fulfilled, or that no leader has followed up.
    pub(crate) fn expire(&mut self, now: Time) {
        let is_old = now.since(self.ordered_at) > Duration::from_secs(self.order.timeout.into()) * 2;
        let running = self.order.install.then_some(self.software.version.as_str());
        self.order
            .target
            .take_if(|target| is_old || running == Some(target.version()));
    }

    pub(crate) fn take_job(&mut self, condition: Condition) -> Option<Job> {
        let job = match self.order.target.as_ref().filter(|_| self.job.is_none())? {
            Target::New(artefact) if self.missing().is_some() => Job::Fetch(artefact.clone()),
            _ if !self.order.install || !self.is_ready(condition) => return None,
            // The new version would get the blame for this fault.
            Target::New(_) if !self.software.healthy => return None,
            Target::New(artefact) => Job::Install(artefact.clone()),
            Target::Previous(version) => Job::Revert(version.clone()),
        };
        self.error.clear();
        self.job = Some((job.clone(), self.order.ticket));
        Some(job)
    }

    pub(crate) fn finish_job(&mut self, result: Result<(), &str>) {
        let Some((job, ticket)) = self.job.take() else {
            return;
        };
        let error = match (job, result) {
            (_, Err(error)) => error,
            (Job::Fetch(artefact), _) => return self.fetched = Some(artefact),
            (Job::Install(Artefact { version, .. }) | Job::Revert(version), _)
                if version == self.software.version =>
            {
                return;
            }
            _ => "the installer has finished, but another version runs",
        };
        self.error = error.chars().take(ERROR).collect();
        if ticket == self.order.ticket {
            (self.order.target, self.has_failed) = (None, true);
        }
    }

    fn activity(&self, condition: Condition) -> Activity {
        if self.has_failed {
            Activity::Failed
        } else if self.is_ready(condition) {
            Activity::Ready
        } else if self.order.target.is_some() || self.is_installing() {
            Activity::Busy
        } else {
            Activity::Idle
        }
    }

    pub(crate) const fn next_timeout(&self) -> Time {
        self.next_status.next()
    }

    /// The status, if `period` has passed or the leader waits for the change.
    pub(crate) fn status(
        &mut self,
        boot: u32,
        condition: Condition,
        now: Time,
        period: Duration,
    ) -> Option<Status> {
        let (ticket, activity) = (self.order.ticket, self.activity(condition));
        let sent = (
            self.sent.ticket,
            self.sent.activity,
            self.sent.healthy_for.is_some(),
        );
        if !self.next_status.has_come(now) && (ticket, activity, self.healthy_since.is_some()) == sent {
            return None;
        }
        self.next_status = Repeat::at(now + period);
        self.sent = Status {
            boot,
            sequence: self.sent.sequence + 1,
            ticket,
            version: self.software.version.clone(),
            cell: self.software.cell.clone(),
            activity,
            healthy_for: self
                .healthy_since
                .map(|since| u32::try_from(self.reported.since(since).as_secs()).unwrap_or(u32::MAX)),
            relapsed: self.relapsed,
            serves: condition.serves,
            halted: condition.halted,
            error: self.error.clone(),
        };
        Some(self.sent.clone())
    }
}
