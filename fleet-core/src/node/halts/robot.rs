//! A robot keeps the names of the halts that cover it, and reports them.

use core::time::Duration;

use super::message::{Cover, HaltMessage, LISTED, Report, listed};
use crate::context::Context;
use crate::features::Features;
use crate::node::Parts;
use crate::store;
use crate::time::Time;

/// For this long after the end of a halt, a robot ignores a late frame that names it. The witnesses remember it longer.
const REMEMBER: Duration = Duration::from_secs(30);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Reporter {
    sent: Report,
    /// `None` while the robot has nothing to report.
    pub(super) next: Option<Time>,
    forget_at: Time,
}

impl Parts<'_> {
    pub(super) fn take_cover(&mut self, cover: &Cover, cx: &Context<'_>) {
        let (halts, me, now) = (&mut self.extensions.halts, self.id.robot(), cx.now.time);
        if self.robot.is_none() {
            return;
        }
        if self.coordinator.is_none() && now >= halts.reporter.forget_at {
            halts.table.trim(0);
        }
        for id in cover.ended.iter().take(LISTED) {
            halts.table.release(*id, me);
            halts.reporter.forget_at = now + REMEMBER;
        }
        for told in cover.halts.iter().take(LISTED) {
            // A robot always has room for the halt that stops it.
            let room = if halts.table.covers(me) {
                store::room(cx.config)
            } else {
                usize::MAX
            };
            halts.table.adopt(told.id, told.is_locked, me, room);
        }
        halts.reporter.next = Some(now);
    }

    /// Reports each change at once. A halted robot repeats its report, because a witness may have lost its memory.
    pub(super) fn report_halts(&mut self, is_admitted: bool, cx: &mut Context<'_>) {
        let (halts, now) = (&mut self.extensions.halts, cx.now.time);
        let Some(robot) = self.robot.as_ref().filter(|_| is_admitted) else {
            return;
        };
        let reporter = &mut halts.reporter;
        if reporter.next.is_none() && !robot.is_halted() {
            return;
        }
        let stands = robot.body_stands().filter(|_| robot.is_halted());
        let mut report = Report {
            stamp: reporter.sent.stamp,
            halts: listed(&halts.table, self.id.robot()),
            flag: stands.and(robot.halt_flag()),
            stands,
        };
        let is_new = report != reporter.sent;
        if !is_new && reporter.next.is_none_or(|next| now < next) {
            return;
        }
        report.stamp = (self.boot, report.stamp.1 + u64::from(is_new));
        reporter.next = robot.is_halted().then(|| now + cx.config.heartbeat);
        reporter.sent = report.clone();
        let message = HaltMessage::Report(report);
        for witness in cx.config.quorum().all() {
            if !self.register.lacks_now(*witness, Features::HALTS) {
                message.send(*witness, cx);
            }
        }
    }
}
