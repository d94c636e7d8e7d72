//! The calls that change how, and where, a node plans.

use alloc::boxed::Box;
use alloc::sync::Arc;
use core::time::Duration;

use crate::allocate::PlanReply;
use crate::allocate::custom::CustomAllocator;
use crate::custom::Custom;
use crate::invalid::{Invalid, Problem};
use crate::node::Node;
use crate::node::allocation::estimates::{Estimate, EstimateError, EstimateId};
use crate::node::allocation::jobs::Job;
use crate::node::replay::recording::Input;
use crate::node::turn::Turn;
use crate::regime::Strategy;
use crate::task::Task;
use crate::time::Time;
use crate::travel::Travel;
use crate::urgency::PriorityScheme;

/// # Planning
impl Node {
    /// Makes the node compute urgency by `scheme`, and not by [`Config::scheme`](crate::Config::scheme).
    ///
    /// Give all coordinators the same scheme, and also the robots if they may
    /// [choose their tasks themselves](crate::Mode). While a coordinator awards the tasks, it sends the robots the
    /// urgency of each task.
    #[must_use]
    pub fn with_scheme(mut self, scheme: Arc<dyn PriorityScheme + Send + Sync>) -> Self {
        self.set_scheme(scheme);
        self
    }

    pub(crate) fn set_scheme(&mut self, scheme: Arc<dyn PriorityScheme + Send + Sync>) {
        self.scheme = Some(Custom(Arc::new(crate::urgency::Guarded(scheme))));
    }

    /// Makes this witness award tasks as `allocator` [proposes](crate::allocate::custom), and not by a plan of its own.
    ///
    /// Call this directly after creating the node, and for each witness, because any of them may lead. The allocator is
    /// not asked while people have switched the fleet to another strategy. It is code and is not recorded, so a
    /// [replay](crate::node::Replay) of this node diverges.
    ///
    /// # Errors
    /// If the strategy in the settings is not [`Strategy::Centralized`].
    pub fn with_allocator(mut self, allocator: Arc<dyn CustomAllocator>) -> Result<Self, Invalid> {
        self.set_allocator(allocator)?;
        Ok(self)
    }

    pub(crate) fn set_allocator(&mut self, allocator: Arc<dyn CustomAllocator>) -> Result<(), Invalid> {
        if self.config.strategy != Strategy::Centralized {
            let problem =
                "must be centralized for a custom allocator: under the others, robots choose their tasks";
            return Err(Invalid::new("strategy", Problem::Other(problem)));
        }
        self.allocator = Some(Custom(allocator));
        Ok(())
    }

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

    /// Takes a computation out of the node that did not fit into one call. Returns `None` if there is none.
    ///
    /// You need not call this. A node does such work in slices of about 10 ms, and [`poll_timeout`](Self::poll_timeout)
    /// asks for the next call at once. If you have a thread to spare, [advance](Job::advance) the job there until it is
    /// done, and pass it to [`handle_job`](Self::handle_job). The job comes to the same result as the slices.
    ///
    /// Several jobs can be out at a time, and the fleet may wait for one of them, so advance them in turn. If a job is not
    /// back within a minute, the node [says so](crate::Event::JobOverdue), begins anew, and works in slices until the job is back.
    pub fn take_job(&mut self) -> Option<Job> {
        let ticket = self.loans.next_ticket()?;
        let (computation, deadline) = self.computations().find_map(|running| running.lend(ticket))?;
        self.note(|| Input::JobTaken);
        Some(self.loans.lend(ticket, computation, deadline))
    }

    /// Returns whether the node still needs the job with this [`ticket`](Job::ticket). If not, give the job back unfinished.
    pub fn needs_job(&mut self, ticket: u64) -> bool {
        self.computations().any(|running| running.awaits(ticket))
    }

    /// Gives the node a job back. The node uses the result in its next [`handle_timeout`](Self::handle_timeout), as far as
    /// it still fits what has happened since.
    ///
    /// If the job is not done, and the node still needs it, this call does all the rest of it.
    pub fn handle_job(&mut self, now: Time, job: Job, travel: &mut dyn Travel) {
        self.note(|| Input::JobDone(now, job.ticket()));
        self.loans.take_back(job.ticket());
        if let Some(running) = self.computations().find(|running| running.awaits(job.ticket())) {
            running.take_back(job.finish(travel), now);
        }
    }

    /// Asks the robots what they would bid for `task`, at any witness and under any strategy. Nothing is submitted or
    /// reserved. [`estimate`](Self::estimate) has the result within [`auction`](crate::Config::auction).
    ///
    /// The task counts by itself, as if its predecessors were done and its team were there. Of a large fleet, the
    /// [`invited`](crate::Limits::invited) robots are asked that could be there first. Under traffic control, ask the
    /// leader: only it can tell the robots of closures and queues on the ways to new stops.
    ///
    /// # Errors
    /// If this node is no witness that takes part, or has too many estimates under way.
    pub fn begin_estimate(
        &mut self,
        now: Time,
        task: Task,
        travel: &mut dyn Travel,
    ) -> Result<EstimateId, EstimateError> {
        self.note(|| Input::Estimate(now, Box::new(task.clone())));
        self.with(now, travel, |node, cx| match node.coordinator {
            Some(coordinator) if node.me.is_admitted() => {
                node.parts.estimates.begin(task, coordinator, node.me, cx)
            }
            _ => Err(EstimateError::NotReady),
        })
    }

    /// Returns the result of [`begin_estimate`](Self::begin_estimate). `None` while the node waits for robots.
    ///
    /// # Errors
    /// If the estimate is not among the latest 256 of this node.
    pub fn estimate(&self, id: EstimateId) -> Result<Option<&Estimate>, EstimateError> {
        self.parts.estimates.get(id)
    }
}

impl Turn<'_> {
    /// Makes this witness leave the search for better plans to a scheduler that replies within `patience`, or search by
    /// itself (`None`). See [`Node::use_scheduler`].
    pub fn use_scheduler(&mut self, patience: Option<Duration>) {
        self.node.use_scheduler(patience);
    }

    /// Gives this witness a scheduler's reply to [`Event::PlanRequested`](crate::Event::PlanRequested).
    pub fn handle_plan(&mut self, reply: PlanReply) {
        self.node.handle_plan(reply);
    }

    /// Asks the robots what they would bid for `task`. See [`Node::begin_estimate`].
    ///
    /// # Errors
    /// If this node is no witness that takes part, or has too many estimates under way.
    pub fn begin_estimate(&mut self, task: Task) -> Result<EstimateId, EstimateError> {
        self.node.begin_estimate(self.now, task, self.travel)
    }
}
