//! Writes the execution log from what the robot loop tells the body.

use std::sync::mpsc::Receiver;

use fleet_core::drive::{Notice, Standstill};
use fleet_core::{Body, Epoch, TaskId, UtcTime};
use fleet_zenoh::site::Member;
use tracing::warn;

use crate::body::Logged;
use crate::health::Checks;
use crate::log::Log;
use crate::metrics::Counters;
use crate::{names, node};

pub(super) struct Notices {
    notices: Receiver<(UtcTime, Logged)>,
    /// The task that the notices are about.
    started: Option<(TaskId, Epoch)>,
    standstill: Option<Standstill>,
    pub(super) log: Log,
    counters: Counters,
}

impl Notices {
    pub(super) const fn new(notices: Receiver<(UtcTime, Logged)>, log: Log, counters: Counters) -> Self {
        Notices {
            notices,
            started: None,
            standstill: None,
            log,
            counters,
        }
    }

    /// Warns when a fault has begun to keep the body. The node's events tell of the other causes.
    pub(super) fn warn_of_fault(&mut self, robot: &Member<impl Body>, checks: &Checks) {
        let is_fault = |why: &Standstill| {
            matches!(why, Standstill::Pose | Standstill::Safety | Standstill::Load)
                || matches!(
                    why,
                    Standstill::DoubtedPose | Standstill::Fallen | Standstill::Manual
                )
                || (*why == Standstill::Node && robot.task().is_some())
        };
        let standstill = robot.standstill().filter(is_fault);
        match standstill.filter(|_| standstill != self.standstill) {
            Some(why @ Standstill::Safety) => match checks.forbidding().join("; ") {
                // The robot waits for the first reading.
                failed if failed.is_empty() => return,
                failed => warn!("the robot stands still: {why} ({failed})"),
            },
            Some(why @ Standstill::DoubtedPose) => {
                warn!("the robot stands still: {why}. Localise it, or run `fleetctl confirm-pose`")
            }
            Some(why) => warn!("the robot stands still: {why}"),
            None => {}
        }
        self.standstill = standstill;
    }

    /// Writes a line for each new notice.
    pub(super) fn write(&mut self, robot: &Member<impl Body>) {
        while let Ok((mut at, logged)) = self.notices.try_recv() {
            let notice = match (logged, self.started) {
                (Logged::Notice(notice), _) => notice,
                (Logged::Action(stop, action), Some(started)) => {
                    self.log.action(at, started, stop, &action);
                    continue;
                }
                (Logged::Result(result), Some(started)) => {
                    self.log.result(at, started, &result);
                    continue;
                }
                (_, None) => continue,
            };
            let (what, why) = match notice {
                Notice::Started { task, epoch, .. } => {
                    self.started = Some((task, epoch));
                    ("start", String::new())
                }
                Notice::Begun => ("begin", String::new()),
                Notice::Done => ("end", String::new()),
                Notice::GivenBack => ("back", String::new()),
                Notice::Stopped { why, permitted, .. } => {
                    at = node::utc() - robot.now().since(permitted);
                    (
                        "stop",
                        why.map_or("the process ends".into(), |why| format!("{why:?}")),
                    )
                }
                Notice::Failed(reason) => {
                    self.counters.failed_attempts.inc();
                    ("failed", reason)
                }
                Notice::InDoubt(reason) => {
                    let task = self
                        .started
                        .map(|(task, _)| names::task(task))
                        .unwrap_or_default();
                    let reason = reason.escape_debug();
                    warn!(
                        "{reason}: nobody knows how much of the work on {task} is done, so the robot leaves the task"
                    );
                    continue;
                }
                Notice::CannotCharge(reason) => {
                    warn!("cannot charge: {reason}");
                    continue;
                }
                Notice::Blocked(reason) => {
                    warn!(
                        "the body cannot drive on, and will try again: {}",
                        reason.escape_debug()
                    );
                    continue;
                }
                _ => continue,
            };
            if let Some((task, epoch)) = self.started {
                self.log.task(at, what, task, epoch, &why);
            }
        }
    }
}
