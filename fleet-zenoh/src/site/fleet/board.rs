//! Turns the events of a node into messages and news for the robot's application.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use fleet_core::halt::{Halt, HaltId};
use fleet_core::{Event, Node};

use super::Request;
use super::inbox::Inbox;
use super::news::{Message, News, NewsFeed};
use crate::site::{log, robot_name};

#[derive(Clone)]
pub(in crate::site) struct Board {
    messages: Arc<Inbox<Message>>,
    state: Arc<Mutex<State>>,
}

/// The feeds, and what still holds and must be told to a new one.
#[derive(Default)]
struct State {
    feeds: Vec<Weak<Inbox<News>>>,
    halts: Vec<HaltId>,
    lacks_majority: bool,
    kept_out: Option<String>,
    is_closed: bool,
}

/// The end of a board that the node's thread has. Dropping it tells those who wait that the node has stopped.
pub(in crate::site) struct Reporter(pub(in crate::site) Board);

const fn gives_way(news: &News) -> bool {
    matches!(news, News::Message(_) | News::Waits { .. })
}

impl State {
    fn publish(&mut self, news: &News) {
        self.feeds.retain(|feed| feed.strong_count() > 0);
        for feed in self.feeds.iter().filter_map(Weak::upgrade) {
            feed.put(news.clone(), gives_way);
        }
    }
}

impl Board {
    pub(in crate::site) fn new() -> Self {
        Board {
            messages: Inbox::new(),
            state: Arc::default(),
        }
    }

    pub(super) fn receive(&self) -> Request<Message> {
        self.messages.receive()
    }

    pub(super) fn subscribe(&self) -> NewsFeed {
        let (feed, mut state) = (Inbox::new(), self.lock());
        let present = [
            state.kept_out.clone().map(News::NeedsPerson),
            state.lacks_majority.then_some(News::MajorityLost),
            (!state.halts.is_empty()).then(|| News::Halts(state.halts.clone())),
        ];
        for news in present.into_iter().flatten() {
            feed.put(news, gives_way);
        }
        if state.is_closed {
            feed.close();
        }
        state.feeds.retain(|feed| feed.strong_count() > 0);
        state.feeds.push(Arc::downgrade(&feed));
        NewsFeed(feed)
    }

    pub(super) fn has_readers(&self) -> bool {
        self.lock().feeds.iter().any(|feed| feed.strong_count() > 0)
    }

    pub(super) fn publish(&self, news: &News) {
        self.lock().publish(news);
    }

    /// Publishes the halts that hold the robot of `node`, if they have changed.
    pub(in crate::site) fn note_halts(&self, node: &Node) {
        let all = node.halts();
        let own = all.iter().filter(|halt| halt.covers(node.id().robot()));
        let (halts, mut state) = (Vec::from_iter(own.map(Halt::id)), self.lock());
        if state.halts != halts {
            state.halts.clone_from(&halts);
            state.publish(&News::Halts(halts));
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // Nothing panics while it is held.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Reporter {
    pub(in crate::site) fn follow(&self, event: &Event, node: &Node) {
        let board = &self.0;
        match event {
            Event::Message { from, bytes, .. } => {
                let (from, bytes) = (*from, bytes.clone());
                let message = Message { from, bytes };
                board.messages.put(message.clone(), |_| true);
                board.publish(&News::Message(message));
            }
            Event::Halted | Event::Resumed => board.note_halts(node),
            Event::Majority(is_heard) => {
                let mut state = board.lock();
                state.lacks_majority = !is_heard;
                state.publish(if *is_heard {
                    &News::MajorityBack
                } else {
                    &News::MajorityLost
                });
            }
            Event::KeptOut(why) => {
                let (text, mut state) = (log::kept_out(&robot_name(node.id().robot()), why), board.lock());
                state.kept_out = Some(text.clone());
                state.publish(&News::NeedsPerson(text));
            }
            Event::Joined { .. } => board.lock().kept_out = None,
            _ => {
                if let Some((true, text)) = log::about_witnesses(event) {
                    board.publish(&News::NeedsPerson(text));
                }
            }
        }
    }
}

impl Drop for Reporter {
    fn drop(&mut self) {
        self.0.messages.close();
        let mut state = self.0.lock();
        state.is_closed = true;
        for feed in state.feeds.iter().filter_map(Weak::upgrade) {
            feed.close();
        }
    }
}
