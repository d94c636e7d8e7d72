//! Frames and time go into a node, and its outputs come out.

use crate::ids::NodeId;
use crate::node::Node;
use crate::node::replay::recording::Input;
use crate::node::turn::Turn;
use crate::output::Output;
use crate::time::{Time, UtcTime};
use crate::transport::SendError;
use crate::travel::Travel;
use crate::wire;

/// # Frames, time and outputs
impl Node {
    /// Handles a frame from the node `from`. Take `from` from the transport, and never from the frame.
    ///
    /// [`drops`](Self::drops) counts the frames that the node cannot use.
    pub fn handle_frame(&mut self, now: Time, from: NodeId, frame: &[u8], travel: &mut dyn Travel) {
        self.note(|| Input::Frame(now, from, frame));
        self.see_pause(now);
        self.confirm_admission(now, wire::other_version(frame).is_none());
        self.obey_absences();
        if let Err(error) = self.read_frame(now, from, frame, travel) {
            self.parts.drops.add_unreadable(error, frame, from);
        }
        self.finish_input(now, travel);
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
        self.confirm_admission(now, false);
        if self.me.gate.is_due(now) {
            self.see_gate(now, travel);
        }
        if self.takes_part() {
            if let Some(distributed) = &mut self.distributed {
                distributed.handle_timeout(now);
            }
            self.with(now, travel, |node, cx| node.handle_timeout(cx));
        }
        self.finish_input(now, travel);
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
        self.with(now, travel, |routing, cx| {
            routing.parts.hearing.link_down(node, routing.me.id, cx);
            if let Some(coordinator) = &mut routing.coordinator {
                coordinator.link_down(node, cx);
            }
        });
    }

    /// Tells the node that the transport has not taken a frame. A [`Driver`](crate::Driver) does that for you.
    ///
    /// While the queue is full, the node waits up to eight times [`retry`](crate::Config::retry) before it repeats a
    /// message. After a frame that was too long, it sends shorter pieces.
    pub fn handle_refusal(&mut self, error: SendError) {
        self.note(|| Input::Refusal(error));
        self.link.handle_refusal(error);
    }

    /// Returns the next thing that the node wants done. After every other call, call this until it returns `None`.
    pub fn poll_output(&mut self) -> Option<Output> {
        let output = self
            .link
            .next(&mut self.out, &self.me, &self.parts.lineage, &self.config)?;
        if let Some(recorder) = &mut self.recorder {
            recorder.note_output(&output);
        }
        Some(output)
    }

    /// Returns when to call [`handle_timeout`](Self::handle_timeout) next. `None` if the node waits only for frames.
    ///
    /// Every call except [`poll_output`](Self::poll_output) may change this time.
    pub fn poll_timeout(&self) -> Option<Time> {
        self.next_timeout()
    }

    /// Returns this node with the time and the map for one turn of a control loop.
    ///
    /// `now` is the time of the node's own monotonic clock. `travel` is the map that all calls of this node get.
    pub fn turn<'a>(&'a mut self, now: Time, travel: &'a mut dyn Travel) -> Turn<'a> {
        let node = self;
        Turn { now, node, travel }
    }

    /// Tells the node what time it is on the calendar. Call this at the start of the node, and after each correction of
    /// the system's calendar.
    ///
    /// Without this call the node's calendar begins in 1970, and a task that is released today waits for decades.
    /// [`Event::CalendarUnset`](crate::Event::CalendarUnset) tells when that matters.
    ///
    /// Nodes that [ask](Self::joining) compare their calendars. One that is more than 2 s off goes by that of the fleet,
    /// and reports [`Event::CalendarCorrected`](crate::Event::CalendarCorrected).
    pub fn set_utc(&mut self, now: Time, utc: UtcTime) {
        self.note(|| Input::Utc(now, utc));
        self.timekeeper().set(now, utc);
    }

    /// Returns the calendar time that this node goes by at `now`. `None` if [`set_utc`](Self::set_utc) was never called.
    pub fn utc(&self, now: Time) -> Option<UtcTime> {
        self.calendar.is_set().then(|| self.calendar.at(now).utc)
    }

    /// Returns the time at `now` by the calendar that [`set_utc`](Self::set_utc) has given, even if the fleet has
    /// outvoted it. `None` if that was never called.
    pub fn own_utc(&self, now: Time) -> Option<UtcTime> {
        self.calendar.is_set().then(|| self.calendar.own_at(now))
    }
}

impl Turn<'_> {
    /// Tells the node what time it is on the calendar. Call this on every node, at its start and after each correction
    /// of the system's calendar. Without it, a task with a release time of today waits for decades.
    pub fn set_utc(&mut self, utc: UtcTime) {
        self.node.set_utc(self.now, utc);
    }

    /// Returns the calendar time that the node goes by. It is that of the fleet, even if this machine's is wrong.
    pub fn utc(&self) -> UtcTime {
        self.node.calendar_time(self.now)
    }

    /// Tells the node that the network has lost its link to `node`. A witness then counts `node` as gone at once, and
    /// not only after [`Config::suspicion`](crate::Config::suspicion). A wrong hint costs time and nothing else.
    pub fn link_down(&mut self, node: NodeId) {
        self.node.link_down(self.now, node, self.travel);
    }
}
