//! The event log of an orchestrator. A thread of its own writes the files, so the node never waits for them.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::{Config, Event, Invalid, Node, NodeId, RobotId, TaskId, Turn};
use fleet_site::events::{EventLog, Health, Map, Names, Observation};
use fleet_zenoh::Handle;
use tracing::warn;

use crate::health::Board;
use crate::map::SiteMap;
use crate::setup::Settings;
use crate::{names, node};

const TICK: Duration = Duration::from_secs(1);
/// With this many observations waiting, events are dropped and counted.
const MAX_WAITING: u64 = 1 << 16;
/// With this many waiting, a tick is skipped. The node keeps its recording for the next tick.
const BUSY: u64 = 64;
/// A failure that lasts is reported again after this time.
const REPEAT: Duration = Duration::from_secs(60);
/// How long a program that stops waits for the disk.
const CLOSE: Duration = Duration::from_secs(10);

/// The names of a site.
pub(crate) struct SiteNames;

impl Names for SiteNames {
    fn task(&self, task: TaskId) -> String {
        names::task(task)
    }

    fn node(&self, node: NodeId) -> String {
        names::node(node)
    }
}

/// The main thread's side of the log. Does nothing if the settings ask for no log.
pub(crate) struct Events {
    queue: Queue,
    /// Disconnects when the writer has ended.
    closed: Receiver<()>,
    records: bool,
    last_tick: Instant,
}

/// The node's side of the log.
#[derive(Clone, Default)]
pub(crate) struct Queue {
    sender: Option<Sender<Observation>>,
    counts: Arc<Counts>,
}

#[derive(Default)]
struct Counts {
    waiting: AtomicU64,
    dropped: AtomicU64,
}

impl Events {
    /// Call this with the journal open: its lock keeps a second process out of the log.
    pub(crate) fn start(settings: &Settings, name: &str, map: Option<&SiteMap>) -> Result<Self, String> {
        let (mut queue, (writing, closed)) = (Queue::default(), channel());
        let options = settings.event_log(name)?;
        let records = options.as_ref().is_some_and(|log| log.keep_recordings.is_some());
        if let Some(options) = options {
            let map = map.cloned().map_or(Map::None, Map::Site);
            let log = EventLog::create(
                &options,
                &settings.fleet.to_string(),
                name,
                &map,
                Box::new(SiteNames),
            );
            let log = log.map_err(|error| format!("events: {error}"))?;
            let ((sender, observations), counts) = (channel(), queue.counts.clone());
            let writer = thread::Builder::new()
                .name("fleet-events".to_owned())
                .spawn(move || {
                    write(log, &observations, &counts);
                    drop(writing);
                });
            writer.map_err(|error| format!("events: {error}"))?;
            queue.sender = Some(sender);
        }
        Ok(Events {
            queue,
            closed,
            records,
            last_tick: Instant::now(),
        })
    }

    pub(crate) fn coordinator(&self, config: Config, id: NodeId, boot: u32) -> Result<Node, Invalid> {
        match self.records {
            true => Node::recording_coordinator(config, id, boot),
            false => Node::coordinator(config, id, boot),
        }
    }

    /// Lets the node count its messages for the log. Call this when it has its journal, of which it would make a copy.
    pub(crate) fn watch(&self, node: &mut Node) {
        if self.queue.sender.is_some() && !node.is_observer() {
            node.count_frames();
        }
    }

    pub(crate) fn queue(&self) -> Queue {
        self.queue.clone()
    }

    pub(crate) fn tick_if_due(&mut self, node: &Handle, board: &Board) {
        if self.last_tick.elapsed() >= TICK && self.queue.counts.waiting.load(Ordering::Relaxed) < BUSY {
            self.tick(node, board);
        }
    }

    /// Fetches the robots' states and the recording from the node, and the health of all programs from `board`.
    pub(crate) fn tick(&mut self, node: &Handle, board: &Board) {
        self.last_tick = Instant::now();
        self.queue.push(|| {
            let reports = board.snapshot().nodes.into_iter();
            let programs = reports.map(|(name, report)| Health::new(&name, report.level(), &report.checks));
            Observation::health(node::utc(), programs.collect())
        });
        let queue = self.queue();
        // If the node is too busy, the next tick fetches everything.
        let _ = node.post(move |turn| {
            queue.push(|| {
                let recording = turn.node.take_recording();
                Observation::tick(node::utc(), turn.now, turn.node, recording)
            });
        });
    }

    /// Waits until everything is written. Call this after the node has ended.
    pub(crate) fn close(self) {
        drop(self.queue);
        if self.closed.recv_timeout(CLOSE) == Err(RecvTimeoutError::Timeout) {
            warn!("events: the end of the log was not written in time");
        }
    }
}

impl Queue {
    pub(crate) fn on_event(&self, event: &Event, turn: &Turn<'_>) {
        // A request for a plan is large, and makes no line.
        if matches!(event, Event::PlanRequested(_)) {
            return;
        }
        match self.counts.waiting.load(Ordering::Relaxed) < MAX_WAITING {
            true => self.push(|| Observation::event(node::utc(), turn.node, event)),
            false => _ = self.counts.dropped.fetch_add(1, Ordering::Relaxed),
        }
    }

    pub(crate) fn left(&self, robot: RobotId) {
        self.push(|| Observation::left(node::utc(), robot));
    }

    fn push(&self, observation: impl FnOnce() -> Observation) {
        if let Some(sender) = &self.sender {
            self.counts.waiting.fetch_add(1, Ordering::Relaxed);
            // The writer lives as long as any sender does.
            let _ = sender.send(observation());
        }
    }
}

fn write(mut log: EventLog, observations: &Receiver<Observation>, counts: &Counts) {
    let mut warned = None::<(String, Instant)>;
    for observation in observations {
        counts.waiting.fetch_sub(1, Ordering::Relaxed);
        log.missed(counts.dropped.swap(0, Ordering::Relaxed));
        if let Err(error) = log.add(observation)
            && warned
                .as_ref()
                .is_none_or(|(last, at)| *last != error || at.elapsed() >= REPEAT)
        {
            warn!("events: {error}");
            warned = Some((error, Instant::now()));
        }
    }
    if let Err(error) = log.close() {
        warn!("events: {error}");
    }
}
