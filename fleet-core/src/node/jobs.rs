//! Lets the caller do the long computations of a node on another thread.

use alloc::boxed::Box;

use super::Node;
use super::recording::Input;
use crate::allocate::Planning;
use crate::time::Time;
use crate::travel::Travel;

/// A long computation of a node, such as the search for a better plan, which another thread can do.
///
/// A job owns everything that it reads except the map. [`Node::take_job`] returns one.
#[derive(Clone, Debug)]
pub struct Job {
    pub(super) ticket: u64,
    planning: Box<Planning>,
}

impl Job {
    /// Computes for about 10 ms, and returns whether the job is done. `travel` must give the answers of the node's map.
    pub fn advance(&mut self, travel: &mut dyn Travel) -> bool {
        self.planning.advance_on(travel)
    }
}

impl Node {
    /// Takes a computation out of the node that did not fit into one call. Returns `None` if there is none.
    ///
    /// You need not call this. A node does such work in slices of about 10 ms, and [`poll_timeout`](Self::poll_timeout)
    /// asks for the next call at once. If you have a thread to spare, [advance](Job::advance) the job there until it is
    /// done, and pass it to [`handle_job`](Self::handle_job). The job comes to the same result as the slices.
    ///
    /// Several jobs can be out at a time, and the fleet may wait for one of them, so advance them in turn. If a job is not
    /// back within a minute, the node begins anew and does all further work in slices.
    pub fn take_job(&mut self) -> Option<Job> {
        let ticket = self.tickets + 1;
        let planning = self.coordinator.as_mut()?.lend_job(ticket)?;
        self.tickets = ticket;
        self.note(|| Input::JobTaken);
        Some(Job { ticket, planning })
    }

    /// Gives the node a job back. The node uses the result in its next [`handle_timeout`](Self::handle_timeout), as far as
    /// it still fits what has happened since.
    ///
    /// If the job is not done, this call does all the rest of it.
    pub fn handle_job(&mut self, now: Time, mut job: Job, travel: &mut dyn Travel) {
        self.note(|| Input::JobDone(now, job.ticket));
        job.planning.finish(travel);
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.take_job_back(job.ticket, job.planning, now);
        }
    }
}
