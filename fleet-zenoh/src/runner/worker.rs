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
    jobs: Sender<Job>,
    done: Receiver<Job>,
}

impl Worker {
    /// Starts the thread, which wakes the thread `node` whenever a job is done.
    pub(super) fn spawn(mut travel: impl Travel + Send + 'static, node: Thread) -> io::Result<Self> {
        let ((jobs, incoming), (finished, done)) = (channel(), channel());
        let thread = thread::Builder::new().name("fleet-jobs".to_owned());
        thread.spawn(move || work(&incoming, &finished, &mut travel, &node))?;
        Ok(Worker { jobs, done })
    }

    /// Gives the node the jobs that are done, and takes its new ones.
    ///
    /// # Panics
    /// If a job has panicked, as it would have on the node's thread.
    pub(super) fn exchange(&self, turn: &mut Turn<'_>) {
        loop {
            match self.done.try_recv() {
                Ok(job) => turn.node.handle_job(turn.now, job, turn.travel),
                Err(TryRecvError::Empty) => break,
                Err(TryRecvError::Disconnected) => panic!("a job of the node has panicked"),
            }
        }
        while let Some(job) = turn.node.take_job() {
            // If the thread has ended, the next exchange finds out.
            let _ = self.jobs.send(job);
        }
    }
}

/// Advances the jobs in turn, so that a long search does not hold up a revision that the fleet waits for.
fn work(
    incoming: &Receiver<Job>,
    finished: &Sender<Job>,
    travel: &mut dyn Travel,
    node: &Thread,
) -> Option<()> {
    let mut jobs = VecDeque::new();
    loop {
        let mut job = match incoming.try_recv() {
            Ok(job) => job,
            Err(TryRecvError::Empty) => jobs.pop_front().or_else(|| incoming.recv().ok())?,
            Err(TryRecvError::Disconnected) => return None,
        };
        if job.advance(travel) {
            finished.send(job).ok()?;
            node.unpark();
        } else {
            jobs.push_back(job);
        }
    }
}
