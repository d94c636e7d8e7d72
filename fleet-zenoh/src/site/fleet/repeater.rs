//! The thread that repeats calls to a node until each has its answer.

use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{io, thread};

use super::request::Request;
use crate::runner::answer;
use crate::site::error::{self, Error};
use crate::{Handle, Turn};

/// Time between two rounds of calls.
const PAUSE: Duration = Duration::from_millis(25);

/// Returns whether it is to be made again.
type Call = Box<dyn FnMut(&mut Turn<'_>) -> bool + Send>;

/// What becomes of a call when its request is dropped.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IfDropped {
    Ends,
    GoesOn,
}

/// The thread ends when the node has stopped, or when all clones are dropped and no call is open.
#[derive(Clone, Debug)]
pub(super) struct Repeater(Sender<Call>);

impl Repeater {
    pub(super) fn start(node: Handle) -> io::Result<Self> {
        let (to, calls) = channel();
        let thread = thread::Builder::new().name("fleet-requests".to_owned());
        thread.spawn(move || work(&node, &calls)).map(|_| Repeater(to))
    }

    /// Makes `call` on the node's thread until it returns something.
    pub(super) fn repeat<T: Send + 'static>(
        &self,
        if_dropped: IfDropped,
        mut call: impl FnMut(&mut Turn<'_>) -> Option<Result<T, Error>> + Send + 'static,
    ) -> Request<T> {
        let (sender, answer) = answer::pair();
        let mut sender = Some(sender);
        // A call that is dropped tells its caller that the node has stopped.
        let _ = self.0.send(Box::new(move |turn| {
            let Some(open) = sender
                .take()
                .filter(|it| !it.is_canceled() || if_dropped == IfDropped::GoesOn)
            else {
                return false;
            };
            match call(turn) {
                Some(result) => _ = open.send(result),
                None => sender = Some(open),
            }
            sender.is_some()
        }));
        Request::new(async { answer.await.map_err(error::unanswered)? })
    }
}

fn work(node: &Handle, calls: &Receiver<Call>) {
    let open = Open::default();
    while !node.is_stopped() {
        let is_idle = open.lock().is_empty();
        let next = match is_idle {
            true => calls.recv().map_err(RecvTimeoutError::from),
            false => calls.recv_timeout(PAUSE),
        };
        match next {
            Ok(call) => open.lock().extend([call].into_iter().chain(calls.try_iter())),
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) if is_idle => return,
            Err(RecvTimeoutError::Disconnected) => thread::sleep(PAUSE),
        }
        // The witness on this node would count itself, although it has stored nothing.
        if !node.journal_fails() {
            let open = open.clone();
            let round = node.ask_first(move |turn| open.lock().retain_mut(|call| call(turn)));
            // If the node has no room for this round, it gets the next one.
            let _ = round.wait(Duration::MAX);
        }
    }
}

/// The calls that have no answer yet.
#[derive(Clone, Default)]
struct Open(Arc<Mutex<Vec<Call>>>);

impl Open {
    fn lock(&self) -> MutexGuard<'_, Vec<Call>> {
        // After a panic of the node, the calls are only dropped.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
