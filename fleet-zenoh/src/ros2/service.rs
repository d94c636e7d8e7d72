//! Calls a service of ROS 2. An action consists of three services.

use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::mpsc::{Receiver, TryRecvError, sync_channel};
use std::time::{Duration, SystemTime};

use zenoh::query::{ConsolidationMode, Reply};
use zenoh::{Session, Wait};

use super::name;

/// Numbers the calls and the ids of this process.
static NUMBER: AtomicI64 = AtomicI64::new(1);

/// The client of one service.
#[derive(Debug)]
pub(super) struct Service {
    pub(super) session: Session,
    pub(super) key: String,
    /// The id of this client for `rmw_zenoh`, whose servers hang after a call without one. A bridge takes none.
    pub(super) client: Option<[u8; 16]>,
}

/// A call that was sent.
#[derive(Debug)]
pub(super) struct Call(Receiver<Vec<u8>>);

/// What became of a call.
pub(super) enum Answer {
    Pending,
    Reply(Vec<u8>),
    /// No reply can come any more: there is no server, the link broke, or the time is over.
    Lost,
}

impl Service {
    /// Sends an encoded request, and does not wait for the reply.
    pub(super) fn call(&self, request: Vec<u8>, timeout: Duration) -> Call {
        let (sender, replies) = sync_channel(1);
        let on_reply = move |reply: Reply| {
            if let Ok(sample) = reply.result() {
                // Only the first reply counts.
                let _ = sender.try_send(sample.payload().to_bytes().into_owned());
            }
        };
        let attachment = self.client.map(|client| {
            let number = NUMBER.fetch_add(1, Ordering::Relaxed);
            name::attachment(number, SystemTime::now().into(), client).to_vec()
        });
        let query = self.session.get(&self.key).payload(request);
        // With consolidation, Zenoh holds a reply back until all have come.
        let query = query.consolidation(ConsolidationMode::None).timeout(timeout);
        // A closed session drops the callback, and so the call counts as lost.
        let _ = query.attachment(attachment).callback(on_reply).wait();
        Call(replies)
    }
}

impl Call {
    /// Takes the reply, if it has come.
    pub(super) fn poll(&self) -> Answer {
        match self.0.try_recv() {
            Ok(reply) => Answer::Reply(reply),
            Err(TryRecvError::Empty) => Answer::Pending,
            Err(TryRecvError::Disconnected) => Answer::Lost,
        }
    }
}

/// Returns an id that no other goal or client has.
pub(super) fn new_id(session: &Session) -> [u8; 16] {
    let number = NUMBER.fetch_add(1, Ordering::Relaxed);
    name::gid(&format!("{}/{number}/{:?}", session.zid(), SystemTime::now()))
}
