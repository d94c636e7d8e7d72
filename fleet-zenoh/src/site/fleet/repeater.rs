//! The thread that repeats calls to a node until each has its answer.

use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::Duration;
use std::{io, thread};

use super::request::Request;
use crate::runner::answer;
use crate::site::error::{self, Error};
use crate::{AskError, Handle, Turn};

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
        let (promise, answer) = answer::pair();
        let mut promise = Some(promise);
        // A call that is dropped tells its caller that the node has stopped.
        let _ = self.0.send(Box::new(move |turn| {
            let Some(open) = promise
                .take()
                .filter(|it| it.is_awaited() || if_dropped == IfDropped::GoesOn)
            else {
                return false;
            };
            match call(turn) {
                Some(result) => open.keep(result),
                None => promise = Some(open),
            }
            promise.is_some()
        }));
        Request::new(async { answer.await.map_err(error::unanswered)? })
    }
}

fn work(node: &Handle, calls: &Receiver<Call>) {
    let mut open: Vec<Call> = Vec::new();
    while !node.is_stopped() {
        let next = match open.is_empty() {
            true => calls.recv().map_err(RecvTimeoutError::from),
            false => calls.recv_timeout(PAUSE),
        };
        match next {
            Ok(call) => open.extend([call].into_iter().chain(calls.try_iter())),
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) if open.is_empty() => return,
            Err(RecvTimeoutError::Disconnected) => thread::sleep(PAUSE),
        }
        // The witness on this node would count itself, although it has stored nothing.
        if !node.journal_fails() {
            open = make(node, open).unwrap_or_default();
        }
    }
}

/// Returns the calls that are still open.
fn make(node: &Handle, mut calls: Vec<Call>) -> Result<Vec<Call>, AskError> {
    let round = move |turn: &mut Turn<'_>| {
        calls.retain_mut(|call| call(turn));
        calls
    };
    node.ask_first(round).wait(Duration::MAX)
}
