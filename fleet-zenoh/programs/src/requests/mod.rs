//! The request server of an orchestrator: threads beside the node's that answer what people ask, and tell the news.

mod alerts;
mod answers;
mod application;
mod auctions;
mod audit;
mod change;
mod charge;
mod checks;
mod context;
mod estimate;
mod halts;
mod history;
mod ids;
mod loads;
mod mistakes;
mod news;
mod open;
mod pause;
mod resources;
mod retire;
mod rollout;
mod settings;
mod site;
mod submit;
mod traffic;
mod translate;
mod views;

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, TrySendError, sync_channel};
use std::thread::JoinHandle;

use fleet_core::{Event, UtcTime, Waiting};
use fleet_maps::SiteMap;
use fleet_site::protocol::{Explain, GetEstimate, List, Question, StopResult, Verb, from_json};
use fleet_site::traffic::SiteRules;
use fleet_zenoh::site::shared::disk::DiskWatch;
use fleet_zenoh::{Handle, Turn};
use zenoh::query::{Query, Queryable};
use zenoh::{Session, Wait};

use crate::ask::{self, QUESTION, Refusal};
use crate::feed::Feed;
use crate::health::Board;
use crate::site::Site;
use crate::{Wrong, node, spawn};
use auctions::Auctions;
pub use audit::Scribe;
use audit::reply;
pub use context::Identity;
use context::{Context, busy, read};
use estimate::OpenEstimates;
use news::Publishers;
use open::OpenQueries;

/// Events that wait to be told.
const ROOM: usize = 8_192;
/// Questions that wait to be read; each may be as long as [`QUESTION`].
const QUESTIONS: usize = 64;

/// What comes to the request server.
enum Item {
    Question(Query),
    /// When it happened; and why nobody takes the task, if it is about that; and the task's results.
    Event(Box<Event>, UtcTime, Option<Waiting>, Vec<StopResult>),
}

/// The handle through which other threads reach the request server.
#[derive(Clone)]
pub struct Inbox {
    to: SyncSender<Item>,
    halts: SyncSender<Query>,
    lost: Arc<AtomicU64>,
    /// Questions that wait to be read.
    questions: Arc<AtomicUsize>,
    audit_writer: Scribe,
    site: Site,
}

impl Inbox {
    /// Passes an event of the node to the request server. Never blocks: if the queue is full, news is counted and dropped.
    pub fn tell(&self, event: &Event, turn: &Turn<'_>) {
        self.site.follow(event, turn.node);
        if news::is_news(event) && context::speaks(turn) {
            let why = match event {
                Event::Unsold { task, .. } | Event::Lost { task, .. } => turn.why_waiting(*task),
                _ => None,
            };
            let results = match event {
                Event::Task { task, .. } => StopResult::all(turn.node, *task),
                _ => Vec::new(),
            };
            let item = Item::Event(Box::new(event.clone()), node::utc(), why, results);
            self.lost
                .fetch_add(u64::from(self.to.try_send(item).is_err()), Ordering::Relaxed);
        }
    }

    fn ask(&self, query: Query) {
        if let Err(wrong) = crate::wire_format::check_question(&query) {
            return self.audit_writer.refuse(&query, &wrong.into());
        }
        let length = query.payload().map_or(0, |payload| payload.len());
        if length > QUESTION {
            let message = format!("has {length} bytes, more than the {QUESTION} allowed");
            return self.audit_writer.refuse(&query, &Wrong::new("", message).into());
        }
        if halts::is_urgent(&query) {
            if let Err(TrySendError::Full(query)) = self.halts.try_send(query) {
                self.audit_writer.refuse(&query, &busy());
            }
            return;
        }
        if self.questions.fetch_add(1, Ordering::Relaxed) >= QUESTIONS {
            self.questions.fetch_sub(1, Ordering::Relaxed);
            return self.audit_writer.refuse(&query, &busy());
        }
        if let Err(TrySendError::Full(Item::Question(query))) = self.to.try_send(Item::Question(query)) {
            self.questions.fetch_sub(1, Ordering::Relaxed);
            self.audit_writer.refuse(&query, &busy());
        }
    }
}

/// A request server that has yet to open: what comes for it waits.
pub struct Opening {
    inbox: Inbox,
    /// With this, `status` answers with the health of the fleet.
    pub(crate) health: Board,
    /// Where the server notes who has given which order.
    ///
    /// Users may count on an `Opening` being unwind safe. It only passes this on.
    pub(crate) history: AssertUnwindSafe<Option<Feed>>,
    /// With this, the server names a disk that is slow or fails.
    pub(crate) disk: Option<DiskWatch>,
    /// With this, the server answers for traffic control, and refuses stops that no robot can serve.
    pub(crate) traffic: Option<SiteRules>,
    /// The `on_loss` of the tasks that have a load and name none.
    pub(crate) on_loss_with_load: fleet_core::OnLoss,
    from: Receiver<Item>,
    halts: Receiver<Query>,
}

/// A running request server, which answers the questions of clients.
pub struct RequestServer {
    stop: Arc<AtomicBool>,
    threads: [JoinHandle<()>; 2],
}

struct Worker {
    context: Arc<Context>,
    from: Receiver<Item>,
    lost: Arc<AtomicU64>,
    questions: Arc<AtomicUsize>,
    open: OpenQueries,
    estimates: OpenEstimates,
    auctions: Auctions,
    news: Publishers,
    /// A command is repeated until it is stored, but the audit has it once.
    last_rollout_command: Option<u64>,
    _questions: [Queryable<()>; 2],
}

/// A request server that has yet to open; its inbox can be used at once. `audit_writer` records each order.
pub fn opening(audit_writer: Scribe) -> Opening {
    let (to, from) = sync_channel(ROOM);
    let (to_halts, halts) = sync_channel(QUESTIONS);
    let (lost, questions) = (Arc::default(), Arc::default());
    Opening {
        inbox: Inbox {
            to,
            halts: to_halts,
            lost,
            questions,
            audit_writer,
            site: Site::default(),
        },
        from,
        halts,
        disk: None,
        traffic: None,
        on_loss_with_load: fleet_core::OnLoss::default(),
        health: Board::default(),
        history: AssertUnwindSafe(None),
    }
}

impl Opening {
    /// Lets tasks name the places and levels of this map.
    #[must_use]
    pub fn with_map(self, map: Option<SiteMap>) -> Self {
        self.inbox.site.set_map(map);
        self
    }

    /// Makes the server keep `site` up to date, and use it.
    pub(crate) fn with_site(mut self, site: Site) -> Self {
        self.inbox.site = site;
        self
    }

    /// Returns the inbox through which the node's events reach the server.
    pub fn inbox(&self) -> Inbox {
        self.inbox.clone()
    }

    /// Answers questions from now on.
    ///
    /// # Errors
    /// If the session takes no questions, or the machine gives no thread.
    pub fn open(self, session: &Session, me: Identity, node: Handle) -> Result<RequestServer, String> {
        let news = Publishers::declare(session, &me)?;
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
        let context = Arc::new(Context {
            me,
            site: self.inbox.site,
            traffic: self.traffic,
            on_loss_with_load: self.on_loss_with_load,
            node,
            audit_writer: self.inbox.audit_writer,
            history: self.history.0,
            health: self.health,
            disk: self.disk,
        });
        let mut worker = Worker {
            context: context.clone(),
            from: self.from,
            lost: self.inbox.lost,
            questions: self.inbox.questions,
            open: OpenQueries::default(),
            estimates: OpenEstimates::default(),
            auctions: Auctions::default(),
            news,
            last_rollout_command: None,
            _questions: questions,
        };
        let stop = Arc::new(AtomicBool::new(false));
        let (told, told_too, orders) = (stop.clone(), stop.clone(), self.halts);
        let threads = [
            spawn("halts", move || halts::work(&context, &orders, &told_too))?,
            spawn("requests", move || worker.work(&told))?,
        ];
        Ok(RequestServer { stop, threads })
    }
}

impl RequestServer {
    /// Answers the questions that the server has taken, and closes it. Orders wait for a majority as long as usual.
    pub fn close(self) {
        self.stop.store(true, Ordering::Relaxed);
        for thread in self.threads {
            let _ = thread.join(); // if it panicked that was told already
        }
    }
}

impl Worker {
    fn work(&mut self, stop: &AtomicBool) {
        while !(stop.load(Ordering::Relaxed) && self.open.is_empty()) {
            let is_idle = self.open.is_empty() && self.estimates.is_empty();
            match self.from.recv_timeout(open::pause(is_idle)) {
                Ok(Item::Question(query)) => {
                    self.questions.fetch_sub(1, Ordering::Relaxed);
                    if let Err(refusal) = self.answer(&query) {
                        self.context.audit_writer.refuse(&query, &refusal);
                    }
                }
                Ok(Item::Event(event, at, why, results)) => {
                    self.auctions.note(&event);
                    self.news
                        .publish_event(&self.context, &event, at, why.as_ref(), results);
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
            self.open.look(&self.context);
            self.estimates.look(&self.context);
            self.news.publish_robots(&self.context);
        }
    }

    /// Answers now, or keeps the question until its answer is known.
    fn answer(&mut self, query: &Query) -> Result<(), Refusal> {
        let context = &self.context;
        let (verb, caller) = context.audit_writer.check_caller(query)?;
        if verb == Verb::Configure {
            ask::long_names(query).for_each(crate::names::keep);
        }
        let json = || read(query);
        match verb {
            Verb::List => reply(query, &views::list(context, List::read(&json()?)?)?),
            Verb::Status => {
                let question = from_json(&json()?);
                let mut status = views::status(context, &question.unwrap_or_default())?;
                status.news_dropped = self.lost.load(Ordering::Relaxed);
                reply(query, &status);
            }
            Verb::Explain => reply(
                query,
                &views::explain(context, &Explain::read(&json()?)?, &self.auctions)?,
            ),
            // Nothing would ever come of these here.
            Verb::Estimate | Verb::Update | Verb::Configure if context.is_observer()? => {
                return Err(context.not_leading());
            }
            Verb::Estimate => self
                .estimates
                .begin(context, query, GetEstimate::read(&json()?)?)?,
            Verb::Traffic => reply(query, &traffic::show(context)?),
            Verb::Rollout => reply(query, &rollout::status(context)?),
            Verb::Update => {
                let last = &mut self.last_rollout_command;
                reply(
                    query,
                    &rollout::update(context, caller, from_json(&json()?)?, last)?,
                );
            }
            Verb::Settings => reply(query, &settings::state(context)?),
            Verb::Configure => reply(
                query,
                &settings::configure(context, caller, from_json(&json()?)?)?,
            ),
            // The orders above carry their own id or version, so that a repetition changes nothing.
            _ => self.open.give(context, query, verb, caller)?,
        }
        Ok(())
    }
}
