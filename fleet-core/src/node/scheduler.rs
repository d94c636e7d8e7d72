//! Moves the search for better plans out of the coordinator.

use core::time::Duration;

use super::Node;
use super::recording::Input;
use crate::allocate::PlanReply;

impl Node {
    /// Makes this witness leave the search for better plans to a scheduler: another thread, process or machine. With
    /// `None`, as at the start, the witness searches by itself.
    ///
    /// While it leads, the witness reports [`Event::PlanRequested`](crate::Event::PlanRequested).
    /// [Solve](crate::allocate::PlanRequest::solve) the request, and pass the reply to
    /// [`handle_plan`](Self::handle_plan). If no reply comes within `patience`, the witness searches by itself until you
    /// call this again. Of a mostly new plan, each robot gets only its first task before the reply. Leases never wait.
    pub fn use_scheduler(&mut self, patience: Option<Duration>) {
        self.note(|| Input::Scheduler(patience));
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.use_scheduler(patience);
        }
    }

    /// Gives this witness a scheduler's reply, which it uses in its next step of planning.
    ///
    /// A reply is advice. The witness checks each route again, and ignores a reply to any request but the latest. So a
    /// late or wrong reply can make routes longer, but cannot lose a task or give it two owners.
    pub fn handle_plan(&mut self, reply: PlanReply) {
        self.note(|| Input::Plan(reply.clone().into()));
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.handle_plan(reply);
        }
    }
}
