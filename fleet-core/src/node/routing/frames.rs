//! Reads a frame, and passes it on if it is of this fleet and of a process that may take part.

use crate::ids::NodeId;
use crate::message::{Between, Heartbeat, Message};
use crate::node::Node;
use crate::node::admission::introduce::Form;
use crate::node::admission::register::Passage;
use crate::node::admission::short_introduction;
use crate::node::link::pieces;
use crate::node::orders::requests;
use crate::node::witnesses::{identity, observer, succession};
use crate::output::Event;
use crate::stop_result::StopResult;
use crate::time::Time;
use crate::travel::Travel;
use crate::wire::{self, FrameError};

impl Node {
    pub(crate) fn read_frame(
        &mut self,
        now: Time,
        from: NodeId,
        frame: &[u8],
        travel: &mut dyn Travel,
    ) -> Result<(), FrameError> {
        if frame.len() > self.config.limits.frame {
            return Err(FrameError::TooLong(frame.len()));
        }
        // This comes before the fleet's identity, or the sender would be asked for its card and never be named.
        if let Some(version) = wire::other_version(frame) {
            if self.parts.drops.is_newly_refused(from, &self.config) {
                self.out.event(Event::OtherFormat { node: from, version });
            }
            return Err(FrameError::Version(version));
        }
        if wire::extension(frame) != Some(pieces::KIND) {
            return self.read_message(now, from, frame, travel);
        }
        let whole = self.link.receive_piece(from, frame, &self.config.limits)?;
        whole.map_or(Ok(()), |whole| self.read_message(now, from, &whole, travel))
    }

    fn read_message(
        &mut self,
        now: Time,
        from: NodeId,
        frame: &[u8],
        travel: &mut dyn Travel,
    ) -> Result<(), FrameError> {
        let (limit, (tag, frame)) = (self.config.limits.message(), wire::untagged(frame));
        if wire::extension(frame) == Some(identity::KIND) {
            self.handle_identity(now, from, wire::decode_extension(frame, limit)?, travel);
            return Ok(());
        }
        if !self.identity().is_of_own_fleet(now, from, tag) {
            return Ok(());
        }
        match wire::extension(frame) {
            None => {
                let (message, results) = wire::decode_with_results(frame, limit)?;
                if !wire::is_fallback(frame) {
                    self.take_message(now, from, message, &results, travel);
                }
            }
            Some(short_introduction::KIND) => {
                let short = wire::decode_extension(frame, limit)?;
                if let Some(other) = self.introducer().complete(now, from, short) {
                    self.introduced(now, (from, Form::Short), &other, travel);
                }
            }
            Some(succession::KIND) => {
                let message = wire::decode_extension(frame, limit)?;
                if let Some(edition) = self.succession().receive(now, from, message) {
                    self.take_edition(edition, now);
                }
            }
            Some(_) if !self.me.is_admitted() => {}
            Some(requests::KIND) => {
                self.handle_request(now, from, wire::decode_extension(frame, limit)?, travel)
            }
            Some(observer::KIND) => {
                let message = wire::decode_extension(frame, limit)?;
                self.with(now, travel, |node, cx| {
                    node.handle_for_observer(from, message, cx)
                });
            }
            Some(_) => self.with(now, travel, |node, cx| node.handle_extension(from, frame, cx)),
        }
        Ok(())
    }

    fn take_message(
        &mut self,
        now: Time,
        from: NodeId,
        message: Message,
        results: &[StopResult],
        travel: &mut dyn Travel,
    ) {
        match &message {
            Message::Introduction(other) => return self.introduced(now, (from, Form::Whole), other, travel),
            Message::Heartbeat(Heartbeat { edition, .. }) | Message::Witness(edition, Between::Digest(_)) => {
                self.succession().compare_editions(from, *edition);
            }
            _ => {}
        }
        let passage = self.introducer().pass(now, from, &message);
        if passage == Passage::Successor {
            self.replaced(now, from, travel);
        }
        if passage != Passage::Stranger {
            // Until a witness has its memory, the robots of a fleet that it has forgotten may still be on their way.
            if matches!(message, Message::Heartbeat(_)) && from != self.me.id && !self.lacks_memory() {
                let is_halted = || !self.parts.halts.list(self.coordinator.as_ref()).is_empty();
                self.parts.lineage.confirm(is_halted, &mut self.out);
            }
            self.with(now, travel, |node, cx| {
                node.handle_with_results(from, message, results, cx)
            });
            self.introducer().see_unreported(now);
        }
    }

    /// Runs the parts whose results may change the settings or the seat of the node, or that give it orders.
    pub(crate) fn finish_input(&mut self, now: Time, travel: &mut dyn Travel) {
        if self.link.step(now, &self.config, &mut self.out) {
            self.refresh_config();
        }
        self.step_identity(now, travel);
        self.step_succession(now, travel);
        self.step_absences(now, travel);
        self.submit_found(now);
        self.step_requests(now, travel);
    }
}
