//! Lets the caller do the long computations of a node on another thread.

use alloc::boxed::Box;

use super::Node;
use super::recording::Input;
use crate::computation::{Computation, Lendable};
use crate::sorted::SortedMap;
use crate::time::Time;
use crate::travel::{HeldUp, Meter, Travel};

/// A long computation of a node, which another thread can do: a plan, a robot's bids or its choice of tasks, the search
/// for a way out of a jam, or the preparation of a roadmap.
///
/// A job owns everything that it reads except the map. [`Node::take_job`] returns one.
#[derive(Clone, Debug)]
pub struct Job {
    pub(super) ticket: u64,
    computation: Box<dyn Computation>,
    meter: Meter,
    is_done: bool,
}

impl Job {
    /// Computes for about 10 ms, and returns whether the job is done. `travel` must give the answers of the node's map.
    pub fn advance(&mut self, travel: &mut dyn Travel) -> bool {
        if !self.is_done {
            self.is_done = self
                .computation
                .advance(&mut HeldUp::new(travel, &mut self.meter, None));
        }
        self.is_done
    }
}

/// The jobs that the caller has taken.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Loans {
    last_ticket: u64,
    /// By ticket: until when each job that has not come back is awaited.
    deadlines: SortedMap<u64, Time>,
    /// Whether one has not come back in time. The next one might not either, so the node lends no more.
    has_lost_one: bool,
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
        if self.loans.has_lost_one {
            return None;
        }
        let ticket = self.loans.last_ticket + 1;
        let (computation, deadline) = self.computations().find_map(|running| running.lend(ticket))?;
        self.loans.last_ticket = ticket;
        self.loans.deadlines.insert(ticket, deadline);
        self.note(|| Input::JobTaken);
        Some(Job {
            ticket,
            computation,
            meter: Meter::default(),
            is_done: false,
        })
    }

    /// Gives the node a job back. The node uses the result in its next [`handle_timeout`](Self::handle_timeout), as far as
    /// it still fits what has happened since.
    ///
    /// If the job is not done, and the node still needs it, this call does all the rest of it.
    pub fn handle_job(&mut self, now: Time, mut job: Job, travel: &mut dyn Travel) {
        self.note(|| Input::JobDone(now, job.ticket));
        self.loans.deadlines.remove(&job.ticket);
        if let Some(running) = self.computations().find(|running| running.awaits(job.ticket)) {
            while !job.advance(travel) {}
            running.take_back(job.computation, now);
        }
    }

    /// Notes whether a job that the node still needs has not come back in time.
    pub(super) fn see_overdue_jobs(&mut self, now: Time) {
        while let Some((&ticket, _)) = self
            .loans
            .deadlines
            .iter()
            .find(|(_, deadline)| **deadline <= now)
        {
            let is_needed = self.computations().any(|running| running.awaits(ticket));
            self.loans.has_lost_one |= is_needed;
            self.loans.deadlines.remove(&ticket);
        }
    }

    fn computations(&mut self) -> impl Iterator<Item = &mut dyn Lendable> {
        let plans = self.coordinator.iter_mut().flat_map(|it| it.computations());
        let bids = self.robot.iter_mut().map(|it| it.computation());
        let choice = self.distributed.iter_mut().map(|it| it.computation());
        let traffic = self.extensions.movement.computations();
        plans.chain(bids).chain(choice).chain(traffic)
    }
}
