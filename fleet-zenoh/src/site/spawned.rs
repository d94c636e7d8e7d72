//! A robot that runs beside an async program.

use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use tokio::task::JoinHandle;

use super::{AsyncAdapter, AsyncBody, Error, Fleet, Joiner, error};
use crate::Answer;
use crate::runner::answer;

/// A robot that [`Joiner::spawn`] has started. It has all methods of its [`Fleet`].
///
/// Await [`leave`](Self::leave) before your program ends. Dropping this handle also makes the robot leave, but nothing waits for
/// that: if the runtime ends first, the body is not halted.
#[derive(Debug)]
#[must_use = "the robot leaves its fleet when this is dropped"]
pub struct Spawned {
    fleet: Fleet,
    stop: StopOnDrop,
    end: Answer<Result<(), Error>>,
    motor: JoinHandle<()>,
}

#[derive(Debug, Default)]
struct StopOnDrop(Arc<AtomicBool>);

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl Joiner {
    /// Starts the robot with a body of `async fn`s, and returns as soon as its links are open. The robot loop gets a thread of
    /// its own, and the futures of the body run in the Tokio runtime of the caller.
    ///
    /// # Errors
    /// As [`start`](Self::start).
    ///
    /// # Panics
    /// Outside a Tokio runtime.
    pub async fn spawn(self, body: impl AsyncBody) -> Result<Spawned, Error> {
        let (mut adapter, motor) = AsyncAdapter::spawn(body);
        adapter.fall_back_on(self.price_list());
        let (joiner, stop) = (self.starting_as(&adapter), StopOnDrop::default());
        let ((started, fleet), (ended, end), flag) = (answer::pair(), answer::pair(), stop.0.clone());
        let run = move || match joiner.start(|| adapter, &flag) {
            Ok(mut member) => {
                let waker = member.waker();
                member.body_mut().wake_with(waker);
                let _ = started.send(Ok(member.fleet()));
                let _ = ended.send(member.run(&flag));
            }
            Err(error) => _ = started.send(Err(error)),
        };
        let thread = thread::Builder::new().name("fleet-robot".to_owned()).spawn(run);
        let fleet = match thread {
            Ok(_) => fleet
                .await
                .unwrap_or_else(|stopped| Err(error::unanswered(stopped))),
            Err(error) => Err(format!("no thread could be started: {error}").into()),
        };
        match fleet {
            Ok(fleet) => Ok(Spawned {
                fleet,
                stop,
                end,
                motor,
            }),
            Err(error) => {
                // The body may still follow a command of an earlier process, so its halt must end before the program does.
                let _ = motor.await;
                Err(error)
            }
        }
    }
}

impl Spawned {
    /// [Drains](super::Member::drain) the robot: it finishes the task in hand, and gives back the others. Returns when the robot
    /// has left its fleet and its body stands.
    ///
    /// # Errors
    /// As [`Member::end`](super::Member::end). If the robot has stopped by itself, this is where you learn why.
    pub async fn leave(self) -> Result<(), Error> {
        drop(self.stop);
        let end = self.end.await;
        let halted = self.motor.await;
        end.map_err(error::unanswered)??;
        halted.map_err(|error| format!("the body may not have been halted: {error}").into())
    }
}

impl Deref for Spawned {
    type Target = Fleet;

    fn deref(&self) -> &Fleet {
        &self.fleet
    }
}
