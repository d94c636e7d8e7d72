//! A bounded queue from the node's thread to the robot's application.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use futures_channel::oneshot::Sender;

use super::request::Request;
use crate::runner::answer;
use crate::site::error;

/// Items that wait to be received.
const ROOM: usize = 1_024;

pub(super) struct Inbox<T>(Mutex<State<T>>);

struct State<T> {
    items: VecDeque<T>,
    /// Each is told when the next item comes.
    waiting: Vec<Sender<()>>,
    is_closed: bool,
}

impl<T: Send + 'static> Inbox<T> {
    pub(super) fn new() -> Arc<Self> {
        Arc::new(Inbox(Mutex::new(State {
            items: VecDeque::new(),
            waiting: Vec::new(),
            is_closed: false,
        })))
    }

    pub(super) fn receive(self: &Arc<Self>) -> Request<T> {
        let inbox = self.clone();
        // An item leaves the inbox only when the request returns it, so none is lost to a request that is dropped.
        Request::new(async move {
            loop {
                let (sender, arrival) = answer::pair();
                if let Some(item) = inbox.take_or_tell(sender) {
                    return Ok(item);
                }
                arrival.await.map_err(error::unanswered)?;
            }
        })
    }

    /// Adds `item`. In a full inbox it displaces the oldest item that `gives_way`, or else the oldest of all.
    pub(super) fn put(&self, item: T, gives_way: fn(&T) -> bool) {
        let mut state = self.lock();
        if state.items.len() == ROOM {
            let oldest = state.items.iter().position(gives_way);
            state.items.remove(oldest.unwrap_or(0));
        }
        state.items.push_back(item);
        let waiting = std::mem::take(&mut state.waiting);
        drop(state);
        waiting.into_iter().for_each(|sender| _ = sender.send(()));
    }

    /// Tells those who wait, now or once the inbox is empty, that the node has stopped.
    pub(super) fn close(&self) {
        let mut state = self.lock();
        state.is_closed = true;
        let waiting = std::mem::take(&mut state.waiting);
        drop(state);
        drop(waiting);
    }

    fn take_or_tell(&self, sender: Sender<()>) -> Option<T> {
        let mut state = self.lock();
        let item = state.items.pop_front();
        if item.is_none() && !state.is_closed {
            state.waiting.retain(|it| !it.is_canceled());
            state.waiting.push(sender);
        }
        item
    }

    fn lock(&self) -> MutexGuard<'_, State<T>> {
        // Nothing panics while it is held.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
