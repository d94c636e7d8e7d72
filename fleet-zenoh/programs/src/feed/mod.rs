//! The feed: each stop and each end of a task, for readers that must miss none.
//!
//! Every orchestrator derives the events from its own node, numbers them, and stores them. It also fetches the entries of
//! the others, with their numbers. A [`Cursor`] has a number for each of them, so a reader can go on at any orchestrator.
//! Nothing waits for a leader or a majority: an event only repeats what the ledger has decided.

mod cursor;
mod file;
mod log;
mod progress;
mod shared;
mod webhook;
mod writer;

use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, sync_channel};
use std::thread::{self, JoinHandle};

use fleet_core::NodeId;
use fleet_site::protocol::to_json;

use crate::page::{Responder, Views};
use crate::setup::Settings;
pub(crate) use cursor::Cursor;
use file::File;
pub(crate) use log::Lost;
use log::{Line, Log};
use progress::Progress;
pub(crate) use shared::Feed;
use webhook::Webhook;
use writer::{PAGE, Writer, topic};

/// The feed keeps this many bytes of entries. Its file can be twice as long, and a journal ends at 128 MiB.
const KEEP: usize = 48 << 20;
/// Changes of tasks that wait for the writer. If there are more, it lists all tasks.
const ROOM: usize = 8_192;

/// The feed of the orchestrator `name`, if it has one, is a copy. It must not give numbers again that readers have seen.
pub(crate) fn take_new_origin(settings: &Settings, name: &str) -> Result<(), String> {
    let path = settings.data.join(format!("{name}.feed"));
    if !path.exists() {
        return Ok(());
    }
    let (mut file, lines) = File::open(&path, settings.keys()?, true)?;
    file.replace(&lines)
}

/// A feed that nobody writes yet.
pub(crate) struct Opened {
    feed: Feed,
    file: File,
    seen: Receiver<Progress>,
    webhooks: Vec<Webhook>,
}

/// Writes the feed, answers the other orchestrators and sends the webhooks, until it is dropped.
pub(crate) struct Running {
    feed: Feed,
    writer: Option<JoinHandle<()>>,
    _answers: Responder,
}

impl Opened {
    /// Opens the feed of the orchestrator `name`. One that serves no HTTP and has no webhook has none.
    pub(crate) fn open(settings: &Settings, name: &str, is_copy: bool) -> Result<Option<Opened>, String> {
        if settings.page.http.is_none() && settings.webhooks.is_empty() {
            return Ok(None);
        }
        let webhook =
            |(k, table)| Webhook::new(table).map_err(|wrong| wrong.within(format_args!("webhook[{k}]")));
        let webhooks = settings
            .webhooks
            .iter()
            .enumerate()
            .map(webhook)
            .collect::<Result<_, _>>()?;
        let (file, lines) = File::open(
            &settings.data.join(format!("{name}.feed")),
            settings.keys()?,
            is_copy,
        )?;
        let mut log = Log::new(KEEP, settings.config.remember);
        lines
            .into_iter()
            .chain([Line::Floor(file.origin, 0)])
            .for_each(|line| log.take(line));
        let (to, seen) = sync_channel(ROOM);
        let feed = Feed::new(log, to);
        Ok(Some(Opened {
            feed,
            file,
            seen,
            webhooks,
        }))
    }

    pub(crate) fn feed(&self) -> Feed {
        self.feed.clone()
    }

    pub(crate) fn start(self, views: Views, witnesses: &[NodeId]) -> Result<Running, String> {
        let Opened {
            feed,
            file,
            seen,
            webhooks,
        } = self;
        let asked = feed.clone();
        let answers = views.peers.serve(&topic(views.id), move |cursor| {
            let lines = asked
                .log()
                .lines_after(&serde_json::from_slice(cursor).ok()?, PAGE);
            Some(to_json(&lines))
        })?;
        let mut running = Running {
            feed: feed.clone(),
            writer: None,
            _answers: answers,
        };
        for webhook in webhooks {
            // Nobody waits for these threads: a receiver may be slow, and gets an event again whose answer was missed.
            let (feed, node) = (feed.clone(), views.node.clone());
            spawn("webhook", move || webhook.work(&feed, &node))?;
        }
        let writer = Writer::new(feed, file, seen, views, witnesses);
        running.writer = Some(spawn("feed", move || writer.work())?);
        Ok(running)
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.feed.0.stops.store(true, Ordering::Relaxed);
        if let Some(writer) = self.writer.take() {
            let _ = writer.join(); // a panic was reported when it happened
        }
    }
}

fn spawn(name: &str, work: impl FnOnce() + Send + 'static) -> Result<JoinHandle<()>, String> {
    let thread = thread::Builder::new().name(name.to_owned()).spawn(work);
    thread.map_err(|error| format!("no thread could be started: {error}"))
}
