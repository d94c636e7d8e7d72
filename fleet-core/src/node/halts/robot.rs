//! A robot keeps the names of the halts that cover it, and reports them.

use core::time::Duration;

use super::HaltHandler;
use super::message::{Cover, HaltMessage, LISTED, Report, listed};
use crate::context::Context;
use crate::features::Features;
use crate::store;
use crate::time::{Repeat, Time};

/// For this long after the end of a halt, a robot ignores a late frame that names it. The witnesses remember it longer.
const REMEMBER: Duration = Duration::from_secs(30);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Reporter {
    sent: Report,
    /// `None` while the robot has nothing to report.
    pub(super) next: Option<Repeat>,
    forget_at: Time,
}

impl HaltHandler<'_> {
    pub(crate) fn take_cover(&mut self, cover: &Cover, cx: &Context<'_>) {
        let (halts, me, now) = (&mut *self.halts, self.me.id.robot(), cx.now.time);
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
        // If the only witness loses its journal, nobody else knows that a halt is for new robots too.
        let may_widen = cx.config.quorum().all().len() == 1;
        for told in cover.halts.iter().take(LISTED) {
            // A robot always has room for the halt that stops it.
            let room = if halts.table.covers(me) {
                store::room(cx.config)
            } else {
                usize::MAX
            };
            halts.table.adopt(told.to_halt(me, may_widen), me, room);
        }
        halts.reporter.next = Some(Repeat::at(now));
    }

    /// Reports each change at once. A halted robot repeats its report, because a witness may have lost its memory.
    pub(super) fn report_halts(&mut self, cx: &mut Context<'_>) {
        let (halts, now) = (&mut *self.halts, cx.now.time);
        let (Some(robot), true) = (self.robot.as_ref(), self.me.is_admitted()) else {
            return;
        };
        let reporter = &mut halts.reporter;
        if reporter.next.is_none() && !robot.is_halted() {
            return;
        }
        let is_halted = robot.is_halted();
        let stands = if is_halted { robot.body_stands() } else { None };
        let mut report = Report {
            stamp: reporter.sent.stamp,
            halts: listed(&halts.table, self.me.id.robot()),
            flag: stands.and(robot.halt_flag()),
            stands,
        };
        let is_new = report != reporter.sent;
        if !is_new && reporter.next.is_none_or(|next| !next.has_come(now)) {
            return;
        }
        report.stamp = (self.me.boot, report.stamp.1 + u64::from(is_new));
        reporter.next = is_halted.then(|| Repeat::at(now + cx.config.heartbeat));
        reporter.sent = report.clone();
        let message = HaltMessage::Report(report);
        for witness in cx.config.quorum().all() {
            if !self.me.knows_lack(*witness, Features::HALTS) {
                message.send(*witness, cx);
            }
        }
    }
}
