//! A second thread that does the long computations of a node, so that the node's own thread only answers.

use std::collections::VecDeque;
use std::io;
use std::sync::mpsc::{Receiver, Sender, TryRecvError, channel};
use std::thread::{self, Thread};

use fleet_core::node::Job;
use fleet_core::{Travel, Turn};

/// The node's end of the way to that thread. The thread ends when this is dropped.
#[derive(Debug)]
pub(super) struct Worker {
    orders: Sender<Order>,
    done: Receiver<Job>,
    /// The tickets of the jobs that the thread has, and that the node still needs.
    lent: Vec<u64>,
}

enum Order {
    Do(Job),
    /// Give the job with this ticket back unfinished.
    Cancel(u64),
}

impl Worker {
    /// Starts the thread, which wakes the thread `node` whenever a job is done.
    pub(super) fn spawn(mut travel: impl Travel + Send + 'static, node: Thread) -> io::Result<Self> {
        let ((orders, incoming), (finished, done)) = (channel(), channel());
        let thread = thread::Builder::new().name("fleet-jobs".to_owned());
        thread.spawn(move || work(&incoming, &finished, &mut travel, &node))?;
        Ok(Worker {
            orders,
            done,
            lent: Vec::new(),
        })
    }

    /// Gives the node the jobs that are done, cancels those that it no longer needs, and takes its new ones.
    ///
    /// # Panics
    /// If a job has panicked, as it would have on the node's thread.
    pub(super) fn exchange(&mut self, turn: &mut Turn<'_>) {
        loop {
            match self.done.try_recv() {
                Ok(job) => turn.node.handle_job(turn.now, job, turn.travel),
                Err(TryRecvError::Empty) => break,
                Err(TryRecvError::Disconnected) => panic!("a job of the node has panicked"),
            }
        }
        // If the thread has ended, the next exchange finds out.
        for ticket in self.lent.extract_if(.., |ticket| !turn.node.needs_job(*ticket)) {
            let _ = self.orders.send(Order::Cancel(ticket));
        }
        while let Some(job) = turn.node.take_job() {
            self.lent.push(job.ticket());
            let _ = self.orders.send(Order::Do(job));
        }
    }
}

/// Advances the jobs in turn, so that a long search does not hold up a revision that the fleet waits for.
fn work(
    incoming: &Receiver<Order>,
    finished: &Sender<Job>,
    travel: &mut dyn Travel,
    node: &Thread,
) -> Option<()> {
    let mut jobs = VecDeque::new();
    loop {
        let order = match incoming.try_recv() {
            Ok(order) => order,
            Err(TryRecvError::Empty) => jobs.pop_front().map(Order::Do).or_else(|| incoming.recv().ok())?,
            Err(TryRecvError::Disconnected) => return None,
        };
        let mut job = match order {
            Order::Do(job) => job,
            Order::Cancel(ticket) => {
                let place = jobs.iter().position(|job: &Job| job.ticket() == ticket);
                if let Some(job) = place.and_then(|place| jobs.remove(place)) {
                    finished.send(job).ok()?;
                }
                continue;
            }
        };
        if job.advance(travel) {
            finished.send(job).ok()?;
            node.unpark();
        } else {
            jobs.push_back(job);
        }
    }
}
