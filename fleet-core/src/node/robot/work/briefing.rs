//! What the robot does about a briefing: it gives back what would only wait, and moves up what has become urgent.

use alloc::sync::Arc;

use super::super::tasks::Held;
use super::Work;
use crate::context::Context;
use crate::holdup::Holdups;
use crate::ids::NodeId;
use crate::message::Forfeit;
use crate::message::briefing::Briefing;
use crate::time::Time;

impl Work {
    pub(in super::super) const fn briefing(&self) -> &Briefing {
        self.briefed.get()
    }

    pub(in super::super) const fn holdups(&self) -> Option<&Arc<Holdups>> {
        self.briefed.holdups()
    }

    pub(in super::super) fn take_briefing(
        &mut self,
        from: NodeId,
        stamp: (u32, Time),
        briefing: Briefing,
        cx: &mut Context<'_>,
    ) {
        self.briefed.receive(from, stamp, briefing, cx.now.time);
        let (briefing, in_hand) = (self.briefed.get(), self.motion.task());
        // Unless another robot can do it, a stuck one keeps trying with its task in hand. That shows when its way is free.
        let would_wait =
            |held: &Held| briefing.bars(held.task()) || (briefing.is_stuck && in_hand != Some(held.id()));
        let waiting = self.tasks.select(|held| !held.has_begun() && would_wait(held));
        self.forfeit_all(waiting, &Forfeit::Unreachable, cx);
        for task in self.tasks.select(|held| !held.has_begun()) {
            let Some(inherited) = self.briefing().inherited.get(&task).copied() else {
                continue;
            };
            self.replan(cx);
            if let Some(job) = self.plan.take_out_to_raise(task, &inherited.standing, cx) {
                self.put_back_or_forfeit(&job, cx);
            }
        }
    }
}
