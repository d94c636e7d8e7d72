//! The latest briefing that the robot has heard, until it is too old.

use alloc::sync::Arc;

use crate::context::Context;
use crate::holdup::Holdups;
use crate::ids::NodeId;
use crate::message::briefing::{Briefing, HoldupNews, WAYS_PERIOD};
use crate::time::Time;

/// A briefing holds for this many leases. That outlasts a change of the leader.
const LEASES: u32 = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Briefed {
    briefing: Briefing,
    /// Who sent it, with which stamp, and when it was heard.
    heard: Option<(NodeId, (u32, Time), Time)>,
    holdups: Option<Arc<Holdups>>,
    /// When their table of ways was heard.
    ways_heard: Time,
}

impl Briefed {
    pub(super) const fn get(&self) -> &Briefing {
        &self.briefing
    }

    pub(super) const fn holdups(&self) -> Option<&Arc<Holdups>> {
        self.holdups.as_ref()
    }

    /// Keeps `briefing`, unless a later one has overtaken it.
    pub(super) fn receive(&mut self, from: NodeId, stamp: (u32, Time), mut briefing: Briefing, now: Time) {
        if self
            .heard
            .is_none_or(|(sender, known, _)| sender != from || known <= stamp)
        {
            // Only the leader that has sent a table can take it back.
            if self
                .heard
                .is_some_and(|(sender, known, _)| (sender, known.0) != (from, stamp.0))
            {
                self.holdups = None;
            }
            self.take_holdups(core::mem::take(&mut briefing.holdups), now);
            (self.briefing, self.heard) = (briefing, Some((from, stamp, now)));
        }
    }

    fn take_holdups(&mut self, news: HoldupNews, now: Time) {
        if news.ways.is_some() {
            self.ways_heard = now;
        }
        // One table may be lost.
        let is_fresh = now.since(self.ways_heard) < 2 * WAYS_PERIOD + WAYS_PERIOD / 2;
        let known = if is_fresh { self.holdups.as_ref() } else { None };
        let ways = news.ways.or_else(|| Some(known?.ways.clone()));
        let holdups = Holdups::new(ways.unwrap_or_default(), news.queues);
        // Plans compare the addresses first.
        if holdups != self.holdups {
            self.holdups = holdups;
        }
    }

    pub(super) fn forget_old(&mut self, cx: &Context<'_>) {
        let is_old = |(.., at): (_, _, Time)| cx.now.time.since(at) > cx.config.lease.length() * LEASES;
        if self.heard.is_some_and(is_old) {
            *self = Briefed::default();
        }
    }
}
