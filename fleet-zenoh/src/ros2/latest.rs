//! The latest message of a topic.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use zenoh::liveliness::LivelinessToken;
use zenoh::pubsub::Subscriber;
use zenoh::query::{ConsolidationMode, QueryTarget, Reply, ReplyKeyExpr};
use zenoh::sample::{Sample, SampleKind};
use zenoh::{Session, Wait};

use super::cdr::CdrError;
use super::node::{Unreadable, read};

/// Time between two requests for a kept message.
const RETRY: Duration = Duration::from_secs(2);

pub(super) type Decode<M> = fn(&[u8]) -> Result<M, CdrError>;

/// Holds the latest message of a topic. [`Ros2Node::follow`](super::Ros2Node::follow) makes it.
#[derive(Debug)]
pub struct Latest<M> {
    session: Session,
    subscriber: Subscriber<()>,
    slot: Arc<Mutex<Slot>>,
    decode: Decode<M>,
    asked: Option<Instant>,
    pub(super) token: Option<LivelinessToken>,
}

#[derive(Debug, Default)]
struct Slot {
    sample: Option<Sample>,
    was_filled: bool,
}

impl<M> Latest<M> {
    /// Holds only the messages that are `wanted`.
    pub(super) fn new(
        session: &Session,
        key: String,
        decode: Decode<M>,
        wanted: fn(&Sample) -> bool,
    ) -> zenoh::Result<Self> {
        let slot = Arc::<Mutex<Slot>>::default();
        let shared = slot.clone();
        let on_sample = move |sample| {
            if wanted(&sample) {
                lock(&shared).fill(sample);
            }
        };
        Ok(Latest {
            subscriber: session.declare_subscriber(key).callback(on_sample).wait()?,
            session: session.clone(),
            slot,
            decode,
            asked: None,
            token: None,
        })
    }

    /// Returns the latest message, if one has come since the last call.
    ///
    /// Until the first one comes, this also asks for the message that a publisher keeps for late subscribers
    /// (*transient local*). So call it often.
    pub fn take(&mut self, now: Instant) -> Option<Result<M, Unreadable>> {
        let is_due = self.asked.is_none_or(|at| now.duration_since(at) > RETRY);
        if is_due && !lock(&self.slot).was_filled {
            self.asked = Some(now);
            self.ask_for_kept();
        }
        self.take_published()
    }

    /// Like [`take`](Self::take), but does not ask for a kept message, which may be of any age.
    pub fn take_published(&self) -> Option<Result<M, Unreadable>> {
        let sample = lock(&self.slot).sample.take()?;
        Some(read(&sample, self.decode))
    }

    /// `rmw_zenoh` and the bridge keep messages in the cache of Zenoh's advanced publisher, which answers this query.
    fn ask_for_kept(&self) {
        let slot = self.slot.clone();
        let on_reply = move |reply: Reply| {
            let mut slot = lock(&slot);
            // A message that was published meanwhile is newer.
            if let (Ok(sample), false) = (reply.into_result(), slot.was_filled) {
                slot.fill(sample);
            }
        };
        let cache = format!("{}/@adv/**?_max=1", self.subscriber.key_expr());
        let query = self.session.get(cache).target(QueryTarget::All).timeout(RETRY);
        let query = query.consolidation(ConsolidationMode::None);
        // If it fails, the next call asks again.
        let _ = query.accept_replies(ReplyKeyExpr::Any).callback(on_reply).wait();
    }
}

impl Slot {
    fn fill(&mut self, sample: Sample) {
        if sample.kind() == SampleKind::Put {
            (self.sample, self.was_filled) = (Some(sample), true);
        }
    }
}

fn lock(slot: &Mutex<Slot>) -> MutexGuard<'_, Slot> {
    slot.lock().unwrap_or_else(PoisonError::into_inner)
}
