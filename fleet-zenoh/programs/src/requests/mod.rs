//! The request server of an orchestrator: a thread beside the node's that answers what people ask, and tells the news.

mod audit;
mod news;
mod orders;
mod resources;
mod rests;
mod rollout;
mod settings;
mod views;
mod waiting;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, TrySendError, sync_channel};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use fleet_core::output::Awarded;
use fleet_core::{Decline, Event, NodeId, RobotId, TaskId};
use fleet_files::moment::TimeZone;
use fleet_maps::SiteMap;
use fleet_zenoh::{FleetId, Handle, Turn};
use serde_json::Value;
use zenoh::pubsub::Publisher;
use zenoh::qos::{CongestionControl, Priority};
use zenoh::query::{Query, Queryable};
use zenoh::{Session, Wait};

use crate::ask::{self, QUESTION, Refusal, Verb};
use crate::health::Board;
use crate::links::Neighbours;
use crate::{Wrong, node};
pub use audit::Scribe;
pub(crate) use news::reopening;
pub(crate) use views::PHASES;
use waiting::Waiting;

/// Events that wait to be told.
const ROOM: usize = 8_192;
/// Questions that wait to be read; each may be as long as [`QUESTION`].
const QUESTIONS: usize = 64;
/// Questions that wait for a majority, or for an end.
const WAITING: usize = 64;
/// How long such a question is kept at most: less than most callers wait.
const PATIENCE: Duration = Duration::from_secs(4);
/// Time between two looks at what is waited for.
const LOOK: Duration = Duration::from_millis(20);
/// Time between two news of robots.
const ROBOTS: Duration = Duration::from_secs(1);
/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(2);
/// Auctions that are remembered, to explain them.
const AUCTIONS: usize = 10_000;

/// What comes to the request server.
enum Item {
    Question(Query),
    /// When it happened; and why nobody takes the task, if it is about that.
    Event(Box<Event>, f64, Option<String>),
}

/// The handle through which other threads reach the request server.
#[derive(Clone)]
pub struct Inbox {
    to: SyncSender<Item>,
    lost: Arc<AtomicU64>,
    /// Questions that wait to be read.
    questions: Arc<AtomicUsize>,
    scribe: Scribe,
}

impl Inbox {
    /// Passes an event of the node to the request server. Never blocks: if the queue is full, news is counted and dropped.
    pub fn tell(&self, event: &Event, turn: &Turn<'_>) {
        if news::is_news(event) && turn.leads() {
            let why = match event {
                Event::Unsold { task, .. } | Event::Lost { task, .. } => turn.why_waiting(*task),
                _ => None,
            };
            let why = why.as_ref().map(views::waits);
            let item = Item::Event(Box::new(event.clone()), node::utc().as_secs_f64(), why);
            self.lost
                .fetch_add(u64::from(self.to.try_send(item).is_err()), Ordering::Relaxed);
        }
    }

    fn ask(&self, query: Query) {
        let length = query.payload().map_or(0, |payload| payload.len());
        if length > QUESTION {
            let message = format!("has {length} bytes, more than the {QUESTION} allowed");
            return self.refuse(&query, Wrong::new("", message).into());
        }
        if self.questions.fetch_add(1, Ordering::Relaxed) >= QUESTIONS {
            self.questions.fetch_sub(1, Ordering::Relaxed);
            return self.refuse(&query, busy());
        }
        if let Err(TrySendError::Full(Item::Question(query))) = self.to.try_send(Item::Question(query)) {
            self.questions.fetch_sub(1, Ordering::Relaxed);
            self.refuse(&query, busy());
        }
    }

    fn refuse(&self, query: &Query, refusal: Refusal) {
        self.scribe.answer(query, &refusal.json());
    }
}

fn busy() -> Refusal {
    Refusal::for_now("too many questions wait already: ask again")
}

/// A request server that has yet to open: what comes for it waits.
pub struct Opening {
    inbox: Inbox,
    health: Board,
    map: Option<SiteMap>,
    from: Receiver<Item>,
}

/// How a task came to its robot, or did not.
#[derive(Default)]
struct Auction {
    award: Option<Awarded>,
    declined: Vec<(RobotId, Decline)>,
}

/// What a request server knows of its orchestrator.
pub struct Identity {
    /// The name of the orchestrator's fleet.
    pub fleet: FleetId,
    /// The id of the orchestrator's node.
    pub id: NodeId,
    /// The number of robots in the fleet, if it is known.
    pub size: Option<usize>,
    /// The orchestrator's restart count.
    pub boot: u32,
    /// The orchestrator's measured links.
    pub neighbours: Neighbours,
    /// The site's time zone, for moments that are written without one.
    pub zone: TimeZone,
}

/// A running request server, which answers the questions of clients.
pub struct RequestServer {
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

struct Worker {
    me: Identity,
    health: Board,
    map: Option<SiteMap>,
    node: Handle,
    from: Receiver<Item>,
    lost: Arc<AtomicU64>,
    questions: Arc<AtomicUsize>,
    scribe: Scribe,
    waiting: Vec<Waiting>,
    auctions: BTreeMap<TaskId, Auction>,
    tasks: Publisher<'static>,
    robots: Publisher<'static>,
    /// The robots as they were last told of.
    told: BTreeMap<RobotId, Value>,
    next_look: Instant,
    next_robots: Instant,
    /// A command is repeated until it is stored, but the audit has it once.
    last_rollout_command: Option<u64>,
    _questions: [Queryable<()>; 2],
}

/// A request server that has yet to open; its inbox can be used at once. `scribe` writes down what is ordered.
pub fn opening(scribe: Scribe) -> Opening {
    let (to, from) = sync_channel(ROOM);
    let (lost, questions) = (Arc::default(), Arc::default());
    Opening {
        inbox: Inbox {
            to,
            lost,
            questions,
            scribe,
        },
        from,
        map: None,
        health: Board::default(),
    }
}

impl Opening {
    /// Lets tasks name the places and levels of this map.
    #[must_use]
    pub fn with_map(self, map: Option<SiteMap>) -> Self {
        Opening { map, ..self }
    }

    /// Lets `status` answer with the health of the fleet.
    pub(crate) fn with_health(self, health: Board) -> Self {
        Opening { health, ..self }
    }

    /// Returns the inbox through which the node's events reach the server.
    pub fn inbox(&self) -> Inbox {
        self.inbox.clone()
    }

    #[doc(hidden)]
    #[deprecated(note = "use `Opening::inbox`")]
    pub fn tray(&self) -> Inbox {
        self.inbox()
    }

    /// Answers questions from now on.
    ///
    /// # Errors
    /// If the session takes no questions, or the machine gives no thread.
    pub fn open(self, session: &Session, me: Identity, node: Handle) -> Result<RequestServer, String> {
        let publisher = |what: &str| {
            session
                .declare_publisher(format!("fleet/{}/news/{what}/{}/*", me.fleet, me.id))
                .priority(Priority::DataLow)
                .congestion_control(CongestionControl::Drop)
                .wait()
                .map_err(|error| format!("news cannot be told: {error}"))
        };
        let (tasks, robots) = (publisher("task")?, publisher("robot")?);
        let listen = |key: String| {
            let inbox = self.inbox.clone();
            session
                .declare_queryable(key)
                .callback(move |query| inbox.ask(query))
                .wait()
                .map_err(|error| format!("questions cannot be taken: {error}"))
        };
        let questions = [
            listen(ask::questions(&me.fleet))?,
            listen(ask::relayed(&me.fleet))?,
        ];
        let mut worker = Worker {
            me,
            map: self.map,
            health: self.health,
            node,
            from: self.from,
            lost: self.inbox.lost,
            questions: self.inbox.questions,
            scribe: self.inbox.scribe,
            waiting: Vec::new(),
            auctions: BTreeMap::new(),
            tasks,
            robots,
            told: BTreeMap::new(),
            next_look: Instant::now(),
            next_robots: Instant::now(),
            last_rollout_command: None,
            _questions: questions,
        };
        let stop = Arc::new(AtomicBool::new(false));
        let told = stop.clone();
        let thread = thread::Builder::new()
            .name("requests".to_owned())
            .spawn(move || worker.work(&told))
            .map_err(|error| format!("no thread could be started: {error}"))?;
        Ok(RequestServer {
            stop,
            thread: Some(thread),
        })
    }
}

impl RequestServer {
    /// Answers the questions that the server has taken, and closes it. Orders wait for a majority as long as usual.
    pub fn close(mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join(); // if it panicked that was told already
        }
    }
}

impl Worker {
    fn work(&mut self, stop: &AtomicBool) {
        while !(stop.load(Ordering::Relaxed) && self.waiting.is_empty()) {
            match self.from.recv_timeout(LOOK) {
                Ok(Item::Question(query)) => {
                    self.questions.fetch_sub(1, Ordering::Relaxed);
                    self.question(&query);
                }
                Ok(Item::Event(event, at, why)) => self.event(&event, at, why),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
            self.look();
            self.tell_of_robots();
        }
    }

    fn question(&mut self, query: &Query) {
        match self.handle(query) {
            Ok(Some(value)) => self.scribe.answer(query, &value),
            Ok(None) => {}
            Err(refusal) => self.scribe.answer(query, &refusal.json()),
        }
    }

    /// The answer; none if it comes later.
    fn handle(&mut self, query: &Query) -> Result<Option<Value>, Refusal> {
        self.scribe.check_caller(query)?;
        let answer = self.hold(query).or_else(|| self.rollout(query));
        if let Some(answer) = answer.or_else(|| self.settings(query)) {
            return answer.map(Some);
        }
        let Some((verb, _)) = Verb::of(query.key_expr().as_str()) else {
            return Err(Wrong::new("", "the key must be fleet/<fleet>/ask/<verb>/<caller>").into());
        };
        let value = &read(query)?;
        match verb {
            Verb::Submit => self.submit(value, query),
            Verb::Cancel => self.cancel(value, query),
            Verb::Drain => self.drain(value).map(Some),
            Verb::Reopen => self.reopen(value).map(Some),
            Verb::Pause | Verb::Resume | Verb::Halt => self.rest(verb, value).map(Some),
            Verb::List => self.list(value).map(Some),
            Verb::Status => self.status(value).map(Some),
            Verb::Explain => self.explain(value).map(Some),
        }
    }

    /// Asks the node.
    fn ask<R: Send + 'static>(
        &self,
        question: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Result<R, Refusal> {
        let answer = self.node.ask(question).wait(NODE);
        answer
            .map_err(|error| Refusal::for_now(format_args!("the orchestrator does not come to it: {error}")))
    }
}

fn read(query: &Query) -> Result<Value, Wrong> {
    let bytes = query
        .payload()
        .map(|payload| payload.to_bytes())
        .unwrap_or_default();
    if bytes.is_empty() {
        return Ok(Value::Object(serde_json::Map::new()));
    }
    serde_json::from_slice(&bytes).map_err(|error| Wrong::new("", format_args!("is no JSON: {error}")))
}
