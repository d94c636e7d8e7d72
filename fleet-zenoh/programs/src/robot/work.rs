//! Runs the library's robot loop beside the node's thread, and writes the execution log.

use std::collections::BTreeSet;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use fleet_core::drive::{Executor, Notice, Standstill};
use fleet_core::resource::{Change, Purpose};
use fleet_core::{Body as _, Epoch, Event, Report, TaskId, Time};
use fleet_zenoh::{Handle, monotonic};
use tracing::warn;

use crate::body::{Adapter, Body, OnMap};
use crate::health::Checks;
use crate::links::Neighbours;
use crate::log::Log;
use crate::map::RobotMap;
use crate::metrics::Counters;
use crate::node;

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(1);

/// The body, and what it is at.
pub(super) struct Work<B: Body> {
    executor: Executor<OnMap<Adapter<B>>>,
    node: Handle,
    clock: Box<dyn Fn() -> Time>,
    notices: Receiver<Notice>,
    /// The task that the notices are about.
    started: Option<(TaskId, Epoch)>,
    standstill: Option<Standstill>,
    log: Log,
    counters: Counters,
}

impl<B: Body> Work<B> {
    pub(super) fn new(node: Handle, body: B, map: RobotMap, log: Log, counters: Counters) -> Self {
        let (notices, noticed) = channel();
        Work {
            executor: Executor::new(OnMap::new(Adapter { body, notices }, map)),
            node,
            clock: Box::new(monotonic()),
            notices: noticed,
            started: None,
            standstill: None,
            log,
            counters,
        }
    }

    /// Whether the body has nothing to do, and stands still.
    pub(super) fn is_at_rest(&self) -> bool {
        self.executor.is_at_rest()
    }

    /// The task in hand.
    pub(super) fn task(&self) -> Option<TaskId> {
        self.executor.task()
    }

    /// The node takes part in its fleet, whose witnesses it knows by now.
    pub(super) fn join(&self, links: &Neighbours) {
        let witnesses = self.node.ask(|turn| turn.node.config().witnesses.clone());
        // A node that has ended is noticed elsewhere.
        if let Ok(witnesses) = witnesses.wait(NODE) {
            links.name(&witnesses);
        }
    }

    /// The robot has another map.
    pub(super) fn change_map(&mut self, hash: u64) {
        let now = (self.clock)();
        self.executor.set_map(now, hash);
        // A simulated body finds its place on the new map when it is looked at.
        self.executor.body_mut().look(now);
        self.go_on();
    }

    /// Does what the node wants.
    pub(super) fn obey(&mut self, event: &Event) {
        self.executor.handle_event((self.clock)(), event);
        if let Event::Resource {
            purpose: Purpose::Way | Purpose::Charging,
            change: Change::Lost,
        } = event
        {
            warn!("the lease on a resource has run out: the robot stops");
        }
        self.write_log();
    }

    /// Returns the pause until [`go_on`](Self::go_on) is due.
    pub(super) fn pause(&self) -> Duration {
        self.executor.wake().since((self.clock)())
    }

    /// Looks at the body, and takes the next step.
    pub(super) fn go_on(&mut self) {
        self.executor.step((self.clock)(), &mut self.node);
        self.write_log();
        // The node's events tell of the other causes.
        let is_fault = |why: &Standstill| {
            *why == Standstill::Pose || (*why == Standstill::Node && self.task().is_some())
        };
        let standstill = self.executor.standstill().filter(is_fault);
        if let Some(why) = standstill.filter(|_| standstill != self.standstill) {
            warn!("the robot stands still: {why}");
        }
        self.standstill = standstill;
    }

    /// Passes on what the body says of its health.
    pub(super) fn report_health(&mut self, checks: &Checks) {
        let readings = self.executor.body_mut().health();
        readings.into_iter().for_each(|status| checks.observe(status));
    }

    /// Ends the task in hand without finishing it.
    pub(super) fn give_back(&mut self) {
        self.executor.give_back();
        self.go_on();
    }

    /// Takes no more tasks, and gives back those that it is not at; returns how many.
    pub(super) fn give_back_what_waits(&mut self) -> usize {
        let at_it = self.task();
        let given = self.node.ask(move |turn| {
            turn.node.take_tasks(false);
            let planned: BTreeSet<TaskId> = turn.node.plan().map(|(task, _)| task).collect();
            let back = planned.into_iter().filter(|task| Some(*task) != at_it);
            // What it was not granted yet it is asked for again.
            let back = back.filter(|task| turn.report(*task, Report::GiveBack).is_ok());
            back.count()
        });
        given.wait(NODE).unwrap_or_default()
    }

    /// Whether nothing is left to do, and to tell.
    pub(super) fn is_clear(&self) -> bool {
        self.task().is_none() && self.node.ask(|turn| turn.node.is_clear()).wait(NODE) == Ok(true)
    }

    /// The process ends.
    pub(super) fn leave(&mut self) {
        self.executor.shut_down();
        self.write_log();
        self.log.process("down");
    }

    fn write_log(&mut self) {
        while let Ok(notice) = self.notices.try_recv() {
            let mut at = node::utc();
            let (what, why) = match notice {
                Notice::Started { task, epoch, .. } => {
                    self.started = Some((task, epoch));
                    ("start", String::new())
                }
                Notice::Begun => ("begin", String::new()),
                Notice::Done => ("end", String::new()),
                Notice::GivenBack => ("back", String::new()),
                Notice::Stopped { why, permitted, .. } => {
                    at = at - (self.clock)().since(permitted);
                    (
                        "stop",
                        why.map_or("the process ends".into(), |why| format!("{why:?}")),
                    )
                }
                Notice::Failed(reason) => {
                    self.counters.failed_attempts.inc();
                    ("failed", reason)
                }
                Notice::CannotCharge(reason) => {
                    warn!("cannot charge: {reason}");
                    continue;
                }
                _ => continue,
            };
            if let Some((task, epoch)) = self.started {
                self.log.task(at, what, task, epoch, &why);
            }
        }
    }
}
