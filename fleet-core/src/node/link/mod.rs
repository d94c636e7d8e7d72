//! What leaves a node, fitted to its link: within its budget of bytes, in frames that are short enough, and without copies
//! that nobody reads.

mod congestion;
pub(super) mod drops;
pub(crate) mod pieces;

use alloc::vec::Vec;
use core::time::Duration;

use self::congestion::{Change, Congestion};
use self::pieces::Pieces;
use super::admission::process::Process;
use super::witnesses::identity::{self, Lineage};
use super::witnesses::observer;
use crate::bandwidth::{Limiter, Traffic};
use crate::config::{Config, Limits};
use crate::features::Features;
use crate::ids::NodeId;
use crate::invalid::Invalid;
use crate::output::{Event, Outbox, Output};
use crate::pattern::LinkBudget;
use crate::time::Time;
use crate::transport::{Class, Destination, Outgoing, SendError};
use crate::wire::{self, FrameError};

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Link {
    pieces: Pieces,
    congestion: Congestion,
    /// The longest frame that the transport takes, once it has refused one.
    longest: Option<usize>,
    limiter: Limiter,
    /// [`Config::degrade`] and [`Config::restore`] as the settings have them.
    patience: (Duration, Duration),
}

impl Link {
    /// The node has new settings, whose patience a measured link may only raise.
    pub(crate) const fn begin_with(&mut self, config: &Config) {
        self.patience = (config.degrade, config.restore);
    }

    /// Suits the patience in `config` to a measured `link`.
    pub(crate) fn follow(&self, link: &LinkBudget, config: &mut Config) -> Result<(), Invalid> {
        let mut suited = config.clone();
        link.apply(&mut suited)?;
        config.degrade = suited.degrade.max(self.patience.0);
        config.restore = suited.restore.max(self.patience.1);
        Ok(())
    }

    pub(crate) fn traffic(&self) -> impl Iterator<Item = (Class, Traffic)> + '_ {
        self.limiter.traffic()
    }

    /// Forgets how many bytes were sent, which would make equal states of the model checker differ.
    #[cfg(feature = "planted")]
    pub(crate) fn forget_traffic(&mut self) {
        self.limiter = Limiter::default();
    }

    /// Returns the message that the piece in `frame` completes.
    pub(crate) fn receive_piece(
        &mut self,
        from: NodeId,
        frame: &[u8],
        limits: &Limits,
    ) -> Result<Option<Vec<u8>>, FrameError> {
        self.pieces.receive(from, frame, limits)
    }

    /// Returns the pause in place of `retry`, while the link is congested.
    pub(crate) fn retry(&self, retry: Duration) -> Option<Duration> {
        self.congestion.retry(retry)
    }

    /// Looks whether the link was full. Returns whether that has changed the [pause](Self::retry).
    pub(crate) fn step(&mut self, now: Time, config: &Config, out: &mut Outbox) -> bool {
        let change = self.congestion.look(now, config);
        if let Some(Change::Hopeless) = change {
            out.event(Event::LinkTooNarrow);
        }
        matches!(change, Some(Change::Pace))
    }

    /// A witness speaks for the whole fleet, so it has no budget even on a robot.
    pub(crate) fn refill(&mut self, now: Time, has_ledger: bool, config: &Config) {
        let budget = (!has_ledger).then_some(config.bandwidth);
        if budget.is_some() || self.limiter.is_limited() {
            self.limiter.refill(now, &budget.unwrap_or_default());
        }
    }

    /// Returns the next output of the node that may leave it.
    pub(crate) fn next(
        &mut self,
        out: &mut Outbox,
        me: &Process,
        lineage: &Lineage,
        config: &Config,
    ) -> Option<Output> {
        loop {
            if let Some(piece) = self.pieces.next_to_send() {
                return Some(Output::Send(piece));
            }
            let output = out.next()?;
            if me.is_observer && !observer::may_leave(&output) {
                continue;
            }
            let Output::Send(mut outgoing) = output else {
                return Some(output);
            };
            let is_about_identity = wire::extension(&outgoing.frame) == Some(identity::KIND);
            let is_barred = me.gate.is_barred() && !is_about_identity;
            if is_barred || is_needless(&outgoing, me, config) || !self.limiter.admits(&outgoing) {
                continue;
            }
            if !is_about_identity && let Some(tag) = lineage.tag() {
                outgoing.frame = identity::tagged(tag, &outgoing.frame);
            }
            let longest = config.limits.frame.min(self.longest.unwrap_or(usize::MAX));
            if outgoing.frame.len() <= longest {
                return Some(Output::Send(outgoing));
            }
            self.pieces.split(&outgoing, longest, &config.limits);
            // An earlier build reads no pieces, but may have a higher limit.
            if me.register().one_lacks(outgoing.to, Features::PIECES) {
                return Some(Output::Send(outgoing));
            }
        }
    }

    pub(crate) fn handle_refusal(&mut self, error: SendError) {
        match error {
            SendError::Full => self.congestion.note_full(),
            SendError::TooLong { limit } if limit >= Limits::LEAST_FRAME => self.longest = Some(limit),
            _ => {}
        }
    }
}

/// Whether the frame is a copy for earlier builds, and none can get it.
fn is_needless(outgoing: &Outgoing, me: &Process, config: &Config) -> bool {
    wire::is_fallback(&outgoing.frame)
        && match outgoing.to {
            Destination::Node(node) if config.is_witness(me.id) || config.is_witness(node) => {
                me.register().is_current(node)
            }
            _ => me.gate.are_all_current(),
        }
}
