//! The messages that other nodes have sent to this robot's application.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fleet_core::{Event, NodeId};

use super::request::Request;
use crate::runner::answer::{self, Promise};
use crate::site::error;

/// Messages that wait to be received. The oldest gives way to a new one.
const ROOM: usize = 1_024;

/// What another node has [sent](super::Fleet::send) to this robot.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Message {
    /// The sender. With certificates it is proven.
    pub from: NodeId,
    /// What it has sent.
    pub bytes: Vec<u8>,
}

#[derive(Clone, Default)]
pub(in crate::site) struct Inbox(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    messages: VecDeque<Message>,
    /// Each is told when the next message comes.
    waiting: Vec<Promise<()>>,
    is_closed: bool,
}

/// The end of an inbox that the node's thread has. Dropping it tells those who wait that the node has stopped.
pub(in crate::site) struct Letterbox(pub(in crate::site) Inbox);

impl Inbox {
    pub(super) fn receive(&self) -> Request<Message> {
        let inbox = self.clone();
        // A message leaves the inbox only when the request returns it, so none is lost to a request that is dropped.
        Request::new(async move {
            loop {
                let (promise, arrival) = answer::pair();
                if let Some(message) = inbox.take_or_tell(promise) {
                    return Ok(message);
                }
                arrival.await.map_err(error::unanswered)?;
            }
        })
    }

    fn take_or_tell(&self, promise: Promise<()>) -> Option<Message> {
        let mut state = self.lock();
        let message = state.messages.pop_front();
        if message.is_none() && !state.is_closed {
            state.waiting.retain(Promise::is_awaited);
            state.waiting.push(promise);
        }
        message
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // Nothing panics while it is held.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Letterbox {
    pub(in crate::site) fn follow(&self, event: &Event) {
        let Event::Message { from, bytes, .. } = event else {
            return;
        };
        let mut state = self.0.lock();
        if state.messages.len() == ROOM {
            state.messages.pop_front();
        }
        let (from, bytes) = (*from, bytes.clone());
        state.messages.push_back(Message { from, bytes });
        let waiting = std::mem::take(&mut state.waiting);
        drop(state);
        waiting.into_iter().for_each(|promise| promise.keep(()));
    }
}

impl Drop for Letterbox {
    fn drop(&mut self) {
        let mut state = self.0.lock();
        state.is_closed = true;
        let waiting = std::mem::take(&mut state.waiting);
        drop(state);
        drop(waiting);
    }
}
