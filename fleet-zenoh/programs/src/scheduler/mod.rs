//! The task scheduler: a program that searches for better plans, for the orchestrator that leads.
//!
//! A scheduler keeps no state and grants nothing. It answers two queries below `fleet/<fleet>/plan/<scheduler>/`:
//!
//! | verb | payload | answer |
//! |---|---|---|
//! | `map` | none | the hash of the scheduler's map |
//! | `search` | a [`PlanRequest`] | a [`PlanReply`](fleet_core::allocate::PlanReply) |
//!
//! The parameter `map` of both has the hash of the orchestrator's map. Queries and answers also state their [`wire_format`].

mod client;

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

pub(crate) use client::{Requests, client};
use fleet_core::allocate::PlanRequest;
use tracing::{debug, warn};
use zenoh::Wait;
use zenoh::handlers::RingChannel;
use zenoh::query::Query;

use crate::health::{Monitoring, Program};
use crate::map::{self, Planner};
use crate::metrics::Counters;
use crate::setup::Settings;
use crate::{links, node, say, wire_format};

/// Time between two looks at the flag.
const LOOK: Duration = Duration::from_millis(50);
/// After this time a search begins no further group of robots.
const BUDGET: Duration = Duration::from_millis(400);
/// How many queries may wait. Older ones are dropped.
const QUEUE: usize = 16;

/// Answers orchestrators until `stop`.
///
/// # Errors
/// If the settings or the map are wrong, or the link cannot be opened or closed.
pub fn serve(settings: &Settings, stop: &AtomicBool) -> Result<(), String> {
    say::begin();
    let map = settings
        .open_map()
        .or_else(|wrong| map::earlier(settings).map(Some).ok_or(wrong))?;
    map.iter().for_each(map::announce);
    let session = settings.session_of_scheduler()?;
    let mut monitoring = Monitoring::start(settings, Program::Scheduler, None, session.tls.as_ref())?;
    let session = links::open(&session, stop)?;
    let name = format!("{:016x}", node::process());
    let earlier = map::earlier(settings).filter(|earlier| earlier.hash() != map::hash(map.as_ref()));
    let mut scheduler = Scheduler {
        key: format!("fleet/{}/plan/{name}", settings.fleet),
        map: map::hash(map.as_ref()),
        travel: Planner::new(map.as_ref()),
        other: earlier.as_ref().map(|map| (map.hash(), Planner::new(Some(map)))),
        searches: 0,
        counters: monitoring.counters(),
    };
    let link = |error: zenoh::Error| format!("link: {error}");
    let queries = session.declare_queryable(format!("{}/*", scheduler.key));
    let queries = queries.with(RingChannel::new(QUEUE)).wait().map_err(link)?;
    monitoring.report(&session)?;
    say::milestone(format_args!("scheduler: ready as {name}"));
    while !stop.load(Ordering::Relaxed) {
        // One thread answers both verbs, so no orchestrator chooses a scheduler whose search hangs.
        if let Some(query) = queries.recv_timeout(LOOK).map_err(link)? {
            scheduler.answer(&query);
        }
    }
    monitoring.end(stop);
    session.close().wait().map_err(link)?;
    say::milestone(format_args!(
        "scheduler: stopped after {} searches",
        scheduler.searches
    ));
    Ok(())
}

struct Scheduler {
    key: String,
    map: u64,
    travel: Planner,
    /// The other reading of the map, if it has two.
    other: Option<(u64, Planner)>,
    searches: u64,
    counters: Counters,
}

impl Scheduler {
    fn answer(&mut self, query: &Query) {
        let verb = query.key_expr().rsplit('/').next().unwrap_or_default();
        // Each question chooses the reading, because orchestrators may differ.
        let theirs = query.parameters().get("map").and_then(|hash| hash.parse().ok());
        self.follow(theirs);
        let fits = wire_format::check_question(query).map_err(|refusal| refusal.to_string());
        let answer = fits.and_then(|()| match (verb, query.payload()) {
            ("map", _) => Ok(self.map.to_be_bytes().to_vec()),
            ("search", Some(request)) => self.search(&request.to_bytes()),
            _ => Err("a scheduler answers only `map`, and `search` with a request".to_owned()),
        });
        // If the answer is lost, the orchestrator searches by itself.
        let _ = match answer {
            Ok(bytes) => query
                .reply(format!("{}/{verb}", self.key), bytes)
                .attachment(wire_format::attachment())
                .wait(),
            Err(error) => {
                warn!("scheduler: {error}");
                query.reply_err(error).wait()
            }
        };
    }

    /// Changes to the other reading of the map, if that has this hash.
    fn follow(&mut self, wanted: Option<u64>) {
        if let Some((hash, travel)) = self.other.as_mut().filter(|(hash, _)| Some(*hash) == wanted) {
            std::mem::swap(hash, &mut self.map);
            std::mem::swap(travel, &mut self.travel);
        }
    }

    fn search(&mut self, request: &[u8]) -> Result<Vec<u8>, String> {
        let request = PlanRequest::decode(request).map_err(|error| error.to_string())?;
        let began = Instant::now();
        let reply = request.solve(
            &mut |_| began.elapsed().div_duration_f64(BUDGET),
            &mut self.travel,
        );
        self.searches += 1;
        self.counters.plans.observe(began.elapsed().as_secs_f64());
        debug!("scheduler: searched a plan in {:.0?}", began.elapsed());
        Ok(reply.encode())
    }
}
