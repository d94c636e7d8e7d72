//! The end on an edge server or in a cloud.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::sync_channel;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Instant;

use fleet_core::{NodeId, Time};
use zenoh::query::{Query, Queryable};
use zenoh::{Session, Wait};

use super::{Answer, MAX_REQUEST, OffloadError, check_name, key};
use crate::key::FleetId;
use crate::link::{LinkMonitor, LinkSettings};

/// Most requests that wait for one component.
const WAITING: usize = 64;

/// Answers the probes and requests of robots for one machine of a placement, until it is dropped.
#[derive(Debug)]
pub struct Server {
    session: Session,
    pub(super) fleet: FleetId,
    node: NodeId,
    queryables: Vec<Queryable<()>>,
}

impl Server {
    /// Starts to answer the probes to `node`.
    ///
    /// # Errors
    /// If the session is closed.
    pub fn start(session: &Session, fleet: &FleetId, node: NodeId) -> Result<Self, OffloadError> {
        let mut server = Server {
            session: session.clone(),
            fleet: fleet.clone(),
            node,
            queryables: Vec::new(),
        };
        let mut echo = LinkMonitor::new(LinkSettings::default())?;
        server.declare("probe", "link", move |query| {
            if let Some(answer) = query
                .payload()
                .and_then(|probe| echo.handle(Time::ZERO, node, &probe.to_bytes()))
            {
                reply(&query, Ok(answer.to_vec()));
            }
        })?;
        Ok(server)
    }

    /// Answers the requests for `component` with `handler`, on `threads` threads (at least one).
    ///
    /// Up to 64 requests wait, and further ones are turned away at once. The server skips requests whose robot has
    /// stopped waiting. A panic of `handler` fails only its request.
    ///
    /// # Errors
    /// If the name does not fit into a key, the session is closed, or no thread starts.
    pub fn serve(
        &mut self,
        component: &str,
        threads: usize,
        handler: impl Fn(&[u8]) -> Answer + Send + Sync + 'static,
    ) -> Result<(), OffloadError> {
        check_name(component)?;
        self.work("request", component, threads, move |_, request| handler(request))
    }

    /// Calls `handler` with the key and the payload of each query.
    pub(super) fn work(
        &mut self,
        kind: &str,
        name: &str,
        threads: usize,
        handler: impl Fn(&str, &[u8]) -> Answer + Send + Sync + 'static,
    ) -> Result<(), OffloadError> {
        let (queue, waiting) = sync_channel::<(Query, Instant)>(WAITING);
        let (waiting, handler) = (Arc::new(Mutex::new(waiting)), Arc::new(handler));
        for _ in 0..threads.max(1) {
            let (waiting, handler) = (waiting.clone(), handler.clone());
            let queries = std::iter::from_fn(move || waiting.lock().ok()?.recv().ok());
            let thread = thread::Builder::new().name("fleet-service".to_owned());
            thread.spawn(move || queries.for_each(|(query, arrived)| answer(&query, arrived, &*handler)))?;
        }
        self.declare(kind, name, move |query| {
            // A dropped query ends without a reply, and its robot falls back at once.
            if query.payload().is_none_or(|payload| payload.len() <= MAX_REQUEST) {
                let _ = queue.try_send((query, Instant::now()));
            }
        })
    }

    fn declare(
        &mut self,
        kind: &str,
        name: &str,
        receive: impl FnMut(Query) + Send + Sync + 'static,
    ) -> Result<(), OffloadError> {
        let queryable = self
            .session
            .declare_queryable(key(&self.fleet, self.node, kind, name, "*"));
        let queryable = queryable.complete(true).callback_mut(receive).wait();
        self.queryables.push(queryable.map_err(OffloadError::Session)?);
        Ok(())
    }
}

fn answer(query: &Query, arrived: Instant, handler: &impl Fn(&str, &[u8]) -> Answer) {
    let patience = query
        .parameters()
        .get("ms")
        .and_then(|millis| millis.parse().ok());
    if arrived.elapsed().as_millis() > patience.unwrap_or(u128::MAX) {
        return;
    }
    let payload = query
        .payload()
        .map(|payload| payload.to_bytes())
        .unwrap_or_default();
    let answer = catch_unwind(AssertUnwindSafe(|| handler(query.key_expr().as_str(), &payload)));
    reply(
        query,
        answer.unwrap_or_else(|_| Err("the service has panicked".to_owned())),
    );
}

fn reply(query: &Query, answer: Answer) {
    // The robot has a fallback for a lost reply.
    let _ = match answer {
        Ok(bytes) => query.reply(query.key_expr().clone(), bytes).wait(),
        Err(why) => query.reply_err(why).wait(),
    };
}
