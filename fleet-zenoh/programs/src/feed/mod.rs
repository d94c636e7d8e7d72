//! The feeds: what happens to tasks and loads, for readers that must miss nothing.
//!
//! Every orchestrator derives the events from its own node, numbers them, and stores them. It also fetches the entries of
//! the others, with their numbers. A [`Cursor`] has a number for each of them, so a reader can go on at any orchestrator.
//! Nothing waits for a leader or a majority: an event only repeats what the ledger has decided.

mod archive;
mod cursor;
mod file;
mod kinds;
mod line;
mod loads;
mod log;
mod progress;
mod recent;
mod restored;
mod search;
mod seen;
mod segment;
mod shared;
mod steps;
mod stored;
mod webhook;
mod writer;

use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, sync_channel};
use std::sync::{Arc, Once};
use std::thread::{self, JoinHandle};

use fleet_core::health::{Level, Status};
use fleet_core::{Event, NodeId, Turn};
use fleet_site::protocol::to_json;
use tracing::warn;

use crate::node;
use crate::page::{Responder, Views};
use crate::setup::{Settings, WEBHOOK};
use archive::Archive;
pub(crate) use cursor::Cursor;
use file::File;
pub(crate) use kinds::Kinds;
use line::Line;
pub(crate) use loads::Clearing;
use log::Log;
pub(crate) use log::Lost;
pub(crate) use progress::event_id;
use restored::Restored;
pub(crate) use search::Search;
use seen::{Scope, Seen};
pub(crate) use shared::Feed;
pub(crate) use stored::Stored;
use webhook::Webhook;
use writer::{PAGE, Writer, restore_topic, topic};

/// A feed has up to this many bytes of entries in memory. Its file can be twice as long.
const RECENT: usize = 1 << 20;
/// Changes of tasks that wait for the writer. If there are more, it lists all tasks.
const ROOM: usize = 8_192;

fn path(settings: &Settings, name: &str, scope: Scope) -> PathBuf {
    settings.data.join(format!("{name}.{}", scope.name()))
}

/// The folder with the older entries of both feeds.
pub(crate) fn archive_folder(data: &Path, name: &str) -> PathBuf {
    data.join(format!("{name}.archive"))
}

/// The feeds of the orchestrator `name` are copies. They must not give numbers again that readers have seen, and must
/// refuse the readers that have seen more.
pub(crate) fn mark_as_restored(settings: &Settings, name: &str) -> Result<(), String> {
    for scope in [Scope::Stops, Scope::History] {
        let path = path(settings, name, scope);
        if path.exists() {
            let mut lines = Vec::new();
            let keep = |line| {
                lines.push(line);
                Ok(())
            };
            let mut file = File::open(&path, settings.keys()?, true, keep)?;
            let origins = lines.iter().filter_map(|line| match line {
                Line::Trimmed(origin, _) | Line::Entry(origin, ..) => Some(*origin),
                Line::Delivered(..) => None,
            });
            let now = u64::try_from(node::utc().as_micros()).unwrap_or(0);
            file.note_restore(&Restored::new(origins.collect(), now));
            file.replace(&lines)?;
        }
    }
    Ok(())
}

/// The feeds of an orchestrator.
#[derive(Clone)]
pub(crate) struct Feeds {
    /// One that serves no HTTP and has no webhook has none.
    stops: Option<Feed>,
    /// Each one has this, since only the leader knows who has given an order.
    pub(crate) history: Feed,
}

impl Feeds {
    /// Takes an event of the node. Never blocks.
    pub(crate) fn on_event(&self, event: &Event, turn: &Turn<'_>) {
        self.all().for_each(|feed| feed.on_event(event, turn));
    }

    /// The feed for a reader of these kinds.
    pub(crate) fn of(&self, kinds: &Kinds) -> &Feed {
        let stops = self.stops.as_ref().filter(|_| !kinds.are_named());
        stops.unwrap_or(&self.history)
    }

    fn all(&self) -> impl Iterator<Item = &Feed> {
        self.stops.iter().chain([&self.history])
    }
}

/// Feeds that nobody writes yet.
pub(crate) struct Opened {
    feeds: Feeds,
    unwritten: Vec<(Feed, File, Receiver<Seen>)>,
    webhooks: Vec<Arc<Webhook>>,
}

/// Writes the feeds, answers the other orchestrators and sends the webhooks, until it is dropped.
pub(crate) struct Running {
    feeds: Feeds,
    writers: Vec<JoinHandle<()>>,
    answers: Vec<Responder>,
    webhooks: Vec<Arc<Webhook>>,
}

impl Opened {
    /// Opens the feeds of the orchestrator `name`.
    pub(crate) fn open(settings: &Settings, name: &str, is_copy: bool) -> Result<Opened, String> {
        let webhook = |(k, table)| {
            let webhook = Webhook::new(table).map(Arc::new);
            webhook.map_err(|wrong| wrong.within(format_args!("webhook[{k}]")))
        };
        let webhooks = settings.webhooks.iter().enumerate().map(webhook);
        let webhooks: Vec<_> = webhooks.collect::<Result<_, _>>()?;
        let mut unwritten = Vec::new();
        let mut open = |scope| {
            let keys = settings.keys()?;
            let archive = Archive::new(archive_folder(&settings.data, name), scope, keys.clone());
            let log = Log::open(archive, RECENT, settings.config.remember)?;
            let file = File::open(&path(settings, name, scope), keys, is_copy, |line| log.take(line))?;
            log.note_restore(file.restored());
            log.take(Line::Trimmed(file.origin, 0))?;
            let (to, seen) = sync_channel(ROOM);
            let feed = Feed::new(scope, log, to);
            unwritten.push((feed.clone(), file, seen));
            Ok::<_, String>(feed)
        };
        let has_readers = settings.page.http.is_some() || !webhooks.is_empty();
        let feeds = Feeds {
            stops: has_readers.then(|| open(Scope::Stops)).transpose()?,
            history: open(Scope::History)?,
        };
        Ok(Opened {
            feeds,
            unwritten,
            webhooks,
        })
    }

    pub(crate) fn feeds(&self) -> Feeds {
        self.feeds.clone()
    }

    pub(crate) fn start(self, views: &Views, witnesses: &[NodeId]) -> Result<Running, String> {
        let mut running = Running {
            feeds: self.feeds,
            writers: Vec::new(),
            answers: Vec::new(),
            webhooks: self.webhooks,
        };
        for (feed, file, seen) in self.unwritten {
            let (asked, key) = (feed.clone(), restore_topic(feed.0.scope, views.id));
            let restores = views
                .peers
                .serve(&key, move |_| Some(to_json(&asked.log().restored())))?;
            let (asked, warned) = (feed.clone(), Once::new());
            let answers = views.peers.serve(&topic(feed.0.scope, views.id), move |cursor| {
                let cursor = serde_json::from_slice(cursor).ok()?;
                let lines = asked.log().lines_after(&cursor, PAGE);
                if let Err(Lost::Unreadable(why)) = &lines {
                    warned.call_once(|| warn!("{why}. Another orchestrator waits for its events"));
                }
                Some(to_json(&lines.ok()?))
            })?;
            running.answers.extend([restores, answers]);
            let name = feed.0.scope.name();
            let writer = Writer::new(feed, file, seen, views.clone(), witnesses);
            running.writers.push(spawn(name, move || writer.work())?);
        }
        for webhook in running.webhooks.iter().cloned() {
            // Nobody waits for these threads: a receiver may be slow, and gets an event again whose answer was missed.
            let (feed, node) = (running.feeds.of(&webhook.kinds).clone(), views.node.clone());
            spawn("webhook", move || webhook.work(&feed, &node))?;
        }
        Ok(running)
    }
}

impl Running {
    /// Whether the webhooks deliver. `None` if there are none.
    pub(crate) fn health(&self) -> Option<Status> {
        let troubles = Vec::from_iter(self.webhooks.iter().filter_map(|webhook| webhook.trouble()));
        let level = if troubles.is_empty() {
            Level::Ok
        } else {
            Level::Warn
        };
        (!self.webhooks.is_empty()).then(|| Status::new(WEBHOOK, level, troubles.join("; ")))
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        for feed in self.feeds.all() {
            feed.0.stops.store(true, Ordering::Relaxed);
        }
        for writer in self.writers.drain(..) {
            let _ = writer.join(); // a panic was reported when it happened
        }
    }
}

fn spawn(name: &str, work: impl FnOnce() + Send + 'static) -> Result<JoinHandle<()>, String> {
    let thread = thread::Builder::new().name(name.to_owned()).spawn(work);
    thread.map_err(|error| format!("no thread could be started: {error}"))
}
