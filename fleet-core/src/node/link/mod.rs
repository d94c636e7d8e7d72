//! What leaves a node, fitted to its link: within its budget of bytes, in frames that are short enough, and without copies
//! that nobody reads.

mod congestion;
pub(crate) mod pieces;

use super::recording::Input;
use super::{Node, identity};
use crate::bandwidth::Traffic;
use crate::config::Limits;
use crate::features::Features;
use crate::output::{Event, Output};
use crate::time::Time;
use crate::transport::{Class, Destination, Outgoing, SendError};
use crate::wire;
use congestion::{Change, Congestion};
use pieces::Pieces;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Link {
    pub(super) pieces: Pieces,
    pub(super) congestion: Congestion,
    /// The longest frame that the transport takes, once it has refused one.
    longest: Option<usize>,
}

impl Node {
    /// Returns for each traffic class how many bytes this node has sent, and how many it has shed to keep
    /// [`Config::bandwidth`](crate::Config::bandwidth).
    pub fn traffic(&self) -> impl Iterator<Item = (Class, Traffic)> + '_ {
        self.limiter.traffic()
    }

    /// Tells the node that the transport has not taken a frame. A [`Driver`](crate::Driver) does that for you.
    ///
    /// While the queue is full, the node waits up to eight times [`retry`](crate::Config::retry) before it repeats a
    /// message. After a frame that was too long, it sends shorter pieces.
    pub fn handle_refusal(&mut self, error: SendError) {
        self.note(|| Input::Refusal(error));
        match error {
            SendError::Full => self.link.congestion.note_full(),
            SendError::TooLong { limit } if limit >= Limits::LEAST_FRAME => self.link.longest = Some(limit),
            _ => {}
        }
    }

    pub(super) fn see_congestion(&mut self, now: Time) {
        match self.link.congestion.look(now, &self.config) {
            Some(Change::Pace) => self.refresh_config(),
            Some(Change::Hopeless) => self.out.event(Event::LinkTooNarrow),
            None => {}
        }
    }

    pub(super) fn refill_budget(&mut self, now: Time) {
        // A witness speaks for the whole fleet, so it has no budget even on a robot.
        let budget = self.coordinator.is_none().then_some(self.config.bandwidth);
        if budget.is_some() || self.limiter.is_limited() {
            self.limiter.refill(now, &budget.unwrap_or_default());
        }
    }

    pub(super) fn next_on_link(&mut self) -> Option<Output> {
        loop {
            if let Some(piece) = self.link.pieces.next_to_send() {
                return Some(Output::Send(piece));
            }
            let output = self.out.next()?;
            if self.extensions.observer.is_some() && !super::observer::may_leave(&output) {
                continue;
            }
            let Output::Send(mut outgoing) = output else {
                return Some(output);
            };
            let is_about_identity = wire::extension(&outgoing.frame) == Some(identity::KIND);
            let is_barred = self.gate.is_barred && !is_about_identity;
            if is_barred || self.is_needless(&outgoing) || !self.limiter.admits(&outgoing) {
                continue;
            }
            if !is_about_identity && let Some(tag) = self.tag_for(&outgoing) {
                outgoing.frame = identity::tagged(tag, &outgoing.frame);
            }
            let longest = self
                .config
                .limits
                .frame
                .min(self.link.longest.unwrap_or(usize::MAX));
            if outgoing.frame.len() <= longest {
                return Some(Output::Send(outgoing));
            }
            self.link.pieces.split(&outgoing, longest, &self.config.limits);
            // An earlier build reads no pieces, but may have a higher limit.
            if self.gate.register.one_lacks(outgoing.to, Features::PIECES) {
                return Some(Output::Send(outgoing));
            }
        }
    }

    /// Whether the frame is a copy for earlier builds, and none can get it.
    fn is_needless(&self, outgoing: &Outgoing) -> bool {
        wire::is_fallback(&outgoing.frame)
            && match outgoing.to {
                Destination::Node(node)
                    if self.config.is_witness(self.id) || self.config.is_witness(node) =>
                {
                    self.gate.register.is_current(node)
                }
                _ => self.gate.are_all_current,
            }
    }
}
