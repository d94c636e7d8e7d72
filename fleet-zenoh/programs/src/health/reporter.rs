//! The thread that acts on the checks: it restricts the robot, logs changes, and sends and receives reports.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::{Duration, Instant};

use fleet_core::health::{Level, Restriction};
use tracing::{info, warn};
use zenoh::key_expr::KeyExpr;
use zenoh::pubsub::{Publisher, Subscriber};
use zenoh::qos::{CongestionControl, Priority};
use zenoh::sample::Sample;
use zenoh::{Session, Wait};

use super::board::PROGRAMS;
use super::threads::Stop;
use super::{Program, Report, State};
use crate::names;

/// The longest time until a change takes effect.
const TICK: Duration = Duration::from_millis(250);
/// After this many reports without a change, a working robot is steady.
const STEADY_AFTER: u32 = 8;
/// A steady robot reports this many times less often. Receiving reports is most of what health costs an orchestrator, and
/// heartbeats already show that the robot is alive.
const SLOWDOWN: u32 = 5;
/// How often an orchestrator asks its node which robots it hears.
const HEARTBEATS: Duration = Duration::from_millis(500);
/// Reports that wait to be read.
const INBOX: usize = 2_048;

/// The sender, the bytes, and the time of arrival.
type Arrival = (String, Vec<u8>, Instant);

pub(super) struct Reporter {
    state: Arc<State>,
    session: Session,
    /// The declared key of each sender. Zenoh caches the route of a declared key, and searches it anew for any other.
    keys: BTreeMap<String, KeyExpr<'static>>,
    publisher: Publisher<'static>,
    inbox: Option<(Receiver<Arrival>, Subscriber<()>)>,
    levels: BTreeMap<String, Level>,
    /// The restriction that the node has.
    applied: Restriction,
    due: Instant,
    /// Reports since the last change of a level.
    unchanged: u32,
    heartbeats_due: Instant,
}

impl Reporter {
    pub(super) fn new(state: Arc<State>, session: &Session) -> zenoh::Result<Self> {
        let publisher = session
            .declare_publisher(key(&state, &state.sender))
            .priority(Priority::DataLow)
            .congestion_control(CongestionControl::Drop)
            .express(true)
            .wait()?;
        let inbox = (state.program == Program::Orchestrator)
            .then(|| subscribe(&state, session))
            .transpose()?;
        Ok(Reporter {
            state,
            session: session.clone(),
            keys: BTreeMap::new(),
            publisher,
            inbox,
            levels: BTreeMap::new(),
            applied: Restriction::default(),
            due: Instant::now(),
            unchanged: 0,
            heartbeats_due: Instant::now(),
        })
    }

    pub(super) fn run(mut self, stop: &Stop) {
        stop.repeat(TICK, || {
            if Instant::now() >= self.due || self.has_changed() {
                let mut report = self.state.report();
                self.log_changes(&report);
                self.restrict(&report.restriction);
                let mut pause = self.state.every;
                if self.is_steady(&report) {
                    pause *= SLOWDOWN;
                    // One lost report must not make the robot stale.
                    report.extension = 2.0 * pause.as_secs_f64();
                }
                self.publish(&report);
                self.unchanged = self.unchanged.saturating_add(1);
                self.due = Instant::now() + pause - TICK / 2;
            }
            self.receive();
            self.follow_heartbeats();
        });
        let mut report = self.state.report();
        report.last = self.state.is_leaving.load(Ordering::Relaxed);
        self.publish(&report);
    }

    /// With a problem in the network or the node, an orchestrator may get no heartbeats.
    fn is_steady(&self, report: &Report) -> bool {
        self.state.program == Program::Robot
            && self.unchanged >= STEADY_AFTER
            && self.state.readiness().is_ok()
            && self.applied == report.restriction
            && report
                .problems()
                .all(|check| check.level == Level::Warn && check.name != "network")
    }

    fn follow_heartbeats(&mut self) {
        if self.inbox.is_some()
            && Instant::now() >= self.heartbeats_due
            && let Some((node, _)) = self.state.node()
        {
            self.heartbeats_due = Instant::now() + HEARTBEATS;
            let board = self.state.board.clone();
            // If the node's queue is full, its last answer stays in effect.
            let _ = node.post(move |turn| board.follow_node(turn));
        }
    }

    fn has_changed(&self) -> bool {
        self.state.checks.with(|monitor, now| {
            monitor
                .levels(now)
                .any(|(name, level)| self.levels.get(name) != Some(&level))
        })
    }

    fn log_changes(&mut self, report: &Report) {
        for check in &report.checks {
            let (name, level) = (&check.name, check.level);
            if self.levels.insert(name.clone(), level).unwrap_or_default() == level {
                continue;
            }
            self.unchanged = 0;
            self.state.counters.health_changed(name, level);
            let why = match check.message.is_empty() {
                true => String::new(),
                false => format!(": {:?}", check.message),
            };
            match level {
                Level::Error => warn!("health: {name} is {level}{why}"),
                _ => info!("health: {name} is {level}{why}"),
            }
        }
    }

    fn restrict(&mut self, restriction: &Restriction) {
        let Some((node, _)) = self.state.node().filter(|_| *restriction != self.applied) else {
            return;
        };
        let posted = restriction.clone();
        // If the node's queue is full, the next report tries again.
        if node.post(move |turn| drop(turn.restrict(posted))).is_ok() {
            self.applied = restriction.clone();
            match restriction.is_none() {
                true => info!("health: the robot {restriction} again"),
                false => warn!("health: the robot {restriction}"),
            }
        }
    }

    fn publish(&self, report: &Report) {
        if !self.state.is_duplicate.load(Ordering::Relaxed)
            && let Ok(bytes) = serde_json::to_vec(report)
        {
            // The next report makes up for a lost one.
            let _ = self.publisher.put(bytes).wait();
        }
    }

    fn receive(&mut self) {
        let Some((inbox, _)) = &self.inbox else { return };
        self.state.board.forget_old(Instant::now());
        for (sender, bytes, at) in inbox.try_iter().take(INBOX) {
            if self.keys.len() < PROGRAMS
                && !self.keys.contains_key(&sender)
                && let Ok(key) = self.session.declare_keyexpr(key(&self.state, &sender)).wait()
            {
                self.keys.insert(sender.clone(), key);
            }
            let sender = sender.parse().map_or(sender, names::node);
            if !Report::decode(&bytes).is_some_and(|report| self.state.board.insert(&sender, report, at)) {
                self.state.counters.dropped_reports.inc();
            }
        }
    }
}

fn key(state: &State, sender: &str) -> String {
    format!("fleet/{}/health/{sender}/*", state.fleet)
}

/// Zenoh's threads also carry the heartbeats, so they only queue the reports.
fn subscribe(state: &State, session: &Session) -> zenoh::Result<(Receiver<Arrival>, Subscriber<()>)> {
    let ((queue, inbox), dropped) = (sync_channel(INBOX), state.counters.dropped_reports.clone());
    let on_sample = move |sample: Sample| {
        let sender = sample
            .key_expr()
            .split('/')
            .nth(3)
            .filter(|_| sample.payload().len() <= Report::BYTES);
        let arrival = sender.map(|sender| {
            (
                sender.to_owned(),
                sample.payload().to_bytes().into_owned(),
                Instant::now(),
            )
        });
        if arrival.is_none_or(|arrival| queue.try_send(arrival).is_err()) {
            dropped.inc();
        }
    };
    let subscriber = session.declare_subscriber(format!("fleet/{}/health/**", state.fleet));
    Ok((inbox, subscriber.callback(on_sample).wait()?))
}
