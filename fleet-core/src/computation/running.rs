//! Where a computation is, from its start until the node has used its result.

use alloc::boxed::Box;
use core::any::Any;
use core::mem;
use core::time::Duration;

use super::Computation;
use crate::time::Time;
use crate::travel::{AT_ONCE, HeldUp};

/// A computation that was taken away counts as lost after this time, so that the fleet does not wait for ever.
const PATIENCE: Duration = Duration::from_secs(60);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Running<T> {
    /// None has begun, its result was taken, or it was lost.
    #[default]
    Idle,
    /// The next slice is due at this time.
    Here(Box<T>, Time),
    /// The caller has it under this ticket, and it is awaited until this time.
    Away(u64, Time),
    /// It has been done since this time.
    Done(Box<T>, Time),
}

impl<T: Computation> Running<T> {
    /// The first slice is due `now`, so the present call can do it.
    pub(crate) fn now(computation: impl Into<Box<T>>, now: Time) -> Self {
        Running::Here(computation.into(), now)
    }

    /// The first slice is due right after the present call, so the caller can take all of the work away.
    pub(crate) fn next(computation: impl Into<Box<T>>, now: Time) -> Self {
        Running::now(computation, now + AT_ONCE)
    }

    pub(crate) const fn is_idle(&self) -> bool {
        matches!(self, Running::Idle)
    }

    pub(crate) const fn is_away(&self) -> bool {
        matches!(self, Running::Away(..))
    }

    pub(crate) const fn is_done(&self) -> bool {
        matches!(self, Running::Done(..))
    }

    /// When [`poll`](Self::poll) has something to do.
    pub(crate) const fn due(&self) -> Option<Time> {
        match self {
            Running::Idle => None,
            Running::Here(_, due) | Running::Away(_, due) | Running::Done(_, due) => Some(*due),
        }
    }

    /// Does the next slice if that is due, or gives up on a computation that has not come back.
    pub(crate) fn advance(&mut self, now: Time, travel: &mut HeldUp<'_>) {
        if self.due().is_none_or(|due| now < due) {
            return;
        }
        *self = match mem::take(self) {
            Running::Here(mut computation, _) => match computation.advance(travel) {
                true => Running::Done(computation, now),
                false => Running::next(computation, now),
            },
            Running::Away(..) => Running::Idle,
            other => other,
        };
    }

    /// Returns the computation if it is done.
    pub(crate) fn take_result(&mut self) -> Option<Box<T>> {
        match mem::take(self) {
            Running::Done(computation, _) => Some(computation),
            other => {
                *self = other;
                None
            }
        }
    }

    /// [Advances](Self::advance) the computation, and returns it if it is done.
    pub(crate) fn poll(&mut self, now: Time, travel: &mut HeldUp<'_>) -> Option<Box<T>> {
        self.advance(now, travel);
        self.take_result()
    }
}

/// A [`Running`] of any kind, as the node sees it when its caller asks for jobs.
pub(crate) trait Lendable {
    /// Gives the computation away under `ticket`, if it is here and has work left. Also returns until when it is awaited.
    fn lend(&mut self, ticket: u64) -> Option<(Box<dyn Computation>, Time)>;

    fn awaits(&self, ticket: u64) -> bool;

    /// The computation that it [awaits](Self::awaits) is done.
    fn take_back(&mut self, computation: Box<dyn Computation>, now: Time);
}

impl<T: Computation> Lendable for Running<T> {
    fn lend(&mut self, ticket: u64) -> Option<(Box<dyn Computation>, Time)> {
        match mem::take(self) {
            Running::Here(computation, due) => {
                *self = Running::Away(ticket, due + PATIENCE);
                Some((computation, due + PATIENCE))
            }
            other => {
                *self = other;
                None
            }
        }
    }

    fn awaits(&self, ticket: u64) -> bool {
        matches!(self, Running::Away(own, _) if *own == ticket)
    }

    fn take_back(&mut self, computation: Box<dyn Computation>, now: Time) {
        // A job of another node can have the same ticket.
        if let Ok(computation) = (computation as Box<dyn Any>).downcast() {
            *self = Running::Done(computation, now);
        }
    }
}
