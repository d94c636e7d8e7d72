//! Frames and time go into a node, and its outputs come out.

use super::introduce::Form;
use super::link::pieces;
use super::recording::Input;
use super::{Node, identity, observer, requests, short_introduction, succession};
use crate::ids::NodeId;
use crate::message::{Between, Heartbeat, Message};
use crate::output::Output;
use crate::stop_result::StopResult;
use crate::time::Time;
use crate::travel::Travel;
use crate::wire::{self, FrameError};

impl Node {
    /// Handles a frame from the node `from`. Take `from` from the transport, and never from the frame.
    ///
    /// [`drops`](Self::drops) counts the frames that the node cannot use.
    pub fn handle_frame(&mut self, now: Time, from: NodeId, frame: &[u8], travel: &mut dyn Travel) {
        self.note(|| Input::Frame(now, from, frame));
        self.see_pause(now);
        self.see_absence(now, true);
        self.obey_absences();
        if let Err(error) = self.read_frame(now, from, frame, travel) {
            self.drops.add_unreadable(error, frame, from);
        }
        self.finish_input(now, travel);
    }

    fn read_frame(
        &mut self,
        now: Time,
        from: NodeId,
        frame: &[u8],
        travel: &mut dyn Travel,
    ) -> Result<(), FrameError> {
        if frame.len() > self.config.limits.frame {
            return Err(FrameError::TooLong(frame.len()));
        }
        if wire::extension(frame) != Some(pieces::KIND) {
            return self.read_message(now, from, frame, travel);
        }
        let whole = self.link.pieces.receive(from, frame, &self.config.limits)?;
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
        if !self.is_of_own_fleet(now, from, tag) || (tag.is_some() && frame.is_empty()) {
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
                self.introduced_shortly(now, from, wire::decode_extension(frame, limit)?, travel);
            }
            Some(succession::KIND) => {
                self.handle_succession(now, (from, tag.is_some()), wire::decode_extension(frame, limit)?)
            }
            Some(_) if !self.is_admitted() => {}
            Some(requests::KIND) => {
                self.handle_request(now, from, wire::decode_extension(frame, limit)?, travel)
            }
            Some(observer::KIND) => {
                let message = wire::decode_extension(frame, limit)?;
                self.with(now, travel, |parts, cx| {
                    parts.handle_for_observer(from, message, cx)
                });
            }
            Some(_) => self.with(now, travel, |parts, cx| parts.handle_extension(from, frame, cx)),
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
                self.compare_editions(from, *edition);
            }
            _ => {}
        }
        if self.passes(now, from, &message, travel) {
            self.with(now, travel, |parts, cx| {
                parts.handle_with_results(from, message, results, cx)
            });
            self.see_unreported(now);
        }
    }

    /// Runs the parts that need the whole node, because they change its settings or give it orders.
    fn finish_input(&mut self, now: Time, travel: &mut dyn Travel) {
        self.see_congestion(now);
        self.step_identity(now, travel);
        self.step_succession(now, travel);
        self.step_absences(now, travel);
        self.submit_found(now);
        self.step_requests(now, travel);
    }

    /// Tells the node that the network has lost its link to `node`.
    ///
    /// A witness then takes `node` for lost at once, and not only after [`Config::suspicion`](crate::Config::suspicion), until it hears `node`
    /// again. So another witness leads sooner, and auctions do not wait for a lost robot. Leases do not change, so a
    /// wrong, late or missing hint costs only time.
    pub fn link_down(&mut self, now: Time, node: NodeId, travel: &mut dyn Travel) {
        self.note(|| Input::LinkDown(now, node));
        if !self.takes_part() {
            return;
        }
        self.with(now, travel, |parts, cx| {
            parts.witness_link_down(node, cx);
            if let Some(coordinator) = &mut parts.coordinator {
                coordinator.link_down(node, cx);
            }
        });
    }

    /// Tells the node that time has passed. Call this at the time that [`poll_timeout`](Self::poll_timeout) returns.
    ///
    /// An early call does nothing. A late call delays the work of the node, and also an [`Event::Stop`](crate::Event::Stop). But
    /// [`permit`](Self::permit) is always up to date. After a call that is more than a heartbeat late, other nodes get
    /// two heartbeats to be heard before they count as silent.
    ///
    /// A call computes for about 10 ms on a fast core, though traffic control on a large floor can take longer. If more
    /// is to be done, `poll_timeout` asks for the next call at once.
    pub fn handle_timeout(&mut self, now: Time, travel: &mut dyn Travel) {
        self.note(|| Input::Timeout(now));
        self.see_overdue_jobs(now);
        self.see_pause(now);
        self.see_absence(now, false);
        if self.gate.is_due(now) {
            self.see_gate(now, travel);
        }
        if self.takes_part() {
            if let Some(distributed) = &mut self.distributed {
                distributed.handle_timeout(now);
            }
            let is_unsure = self.gate.is_unsure();
            self.with(now, travel, |parts, cx| match is_unsure {
                true => parts.expire(cx),
                false => parts.handle_timeout(cx),
            });
        }
        self.finish_input(now, travel);
    }

    /// Returns the next thing that the node wants done. After every other call, call this until it returns `None`.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.next_on_link().inspect(|output| self.note_output(output))
    }
}
