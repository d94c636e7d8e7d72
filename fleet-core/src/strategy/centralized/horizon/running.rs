//! A computation that has begun. The node advances it by one slice in each call, unless its caller has taken it away.

use alloc::boxed::Box;
use core::time::Duration;

use crate::allocate::Planning;
use crate::context::Context;
use crate::time::Time;
use crate::travel::AT_ONCE;

/// A computation that was taken away counts as lost after this time, so that the fleet does not wait for ever.
const PATIENCE: Duration = Duration::from_secs(60);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Running {
    /// The next slice is due at this time.
    Here(Box<Planning>, Time),
    /// It is away under this ticket, and is awaited until this time.
    Away(u64, Time),
}

impl Running {
    pub(super) fn new(planning: Box<Planning>, due: Time) -> Self {
        Running::Here(planning, due)
    }

    pub(super) const fn is_here(&self) -> bool {
        matches!(self, Running::Here(..))
    }

    pub(super) fn is_lost(&self, now: Time) -> bool {
        !self.is_here() && self.due() <= now
    }

    pub(super) const fn due(&self) -> Time {
        let (Running::Here(_, due) | Running::Away(_, due)) = self;
        *due
    }

    /// Does the next slice if that is due. Returns the result after the last one, and else what is still running.
    pub(super) fn advance(self, cx: &mut Context<'_>) -> Result<Box<Planning>, Self> {
        match self {
            Running::Here(mut planning, due) if due <= cx.now.time => {
                match planning.advance(&mut cx.travel) {
                    true => Ok(planning),
                    false => Err(Running::Here(planning, cx.now.time + AT_ONCE)),
                }
            }
            waiting => Err(waiting),
        }
    }

    /// Gives the computation away under `ticket`, if it is here and has work left.
    pub(super) fn lend(&mut self, ticket: u64) -> Option<Box<Planning>> {
        if !matches!(self, Running::Here(planning, _) if !planning.is_done()) {
            return None;
        }
        match core::mem::replace(self, Running::Away(ticket, self.due() + PATIENCE)) {
            Running::Here(planning, _) => Some(planning),
            Running::Away(..) => None,
        }
    }

    pub(super) const fn awaits(&self, ticket: u64) -> bool {
        matches!(self, Running::Away(own, _) if *own == ticket)
    }
}
