//! Reads a frame, and passes it on if it is of this fleet and of a process that may take part.

use crate::ids::NodeId;
use crate::message::{Between, Heartbeat, Message};
use crate::node::Node;
use crate::node::admission::register::Passage;
use crate::output::Event;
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
        let limits = &self.config.limits;
        let (message, tag) = match wire::decode_tagged(frame, limits.frame)? {
            (Message::Piece(piece), _) => match self.link.receive_piece(from, piece, limits)? {
                Some(whole) => wire::decode_tagged(&whole, limits.message())?,
                None => return Ok(()),
            },
            whole => whole,
        };
        match message {
            Message::Identity(message) => self.handle_identity(now, from, message, travel),
            _ if !self.identity().is_of_own_fleet(now, from, tag) => {}
            Message::Introduction(other) => self.handle_introduction(now, from, other, travel),
            Message::Succession(message) => {
                if let Some(edition) = self.succession().receive(now, from, message) {
                    self.take_edition(edition, now);
                }
            }
            Message::Request(_) if !self.me.is_admitted() => {}
            Message::Request(message) => self.handle_request(now, from, message, travel),
            message => self.take_message(now, from, message, travel),
        }
        Ok(())
    }

    fn take_message(&mut self, now: Time, from: NodeId, message: Message, travel: &mut dyn Travel) {
        if let Message::Heartbeat(Heartbeat { edition, .. })
        | Message::Witness(edition, Between::Digest(_), _) = &message
        {
            self.succession().compare_editions(from, *edition);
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
                node.handle_with_results(from, message, cx)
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
