//! Sends the events of the feed to an address of the settings, signed as Standard Webhooks describes.

use std::fs;
use std::path::Path;
use std::sync::atomic::Ordering;
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use axum::http::{StatusCode, Uri};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use fleet_site::protocol::{TaskEvent, to_json};
use fleet_zenoh::Handle;
use ring::hmac;
use tracing::{info, warn};
use ureq::Agent;
use ureq::tls::{PemItem, RootCerts, parse_pem};

use super::Feed;
use super::cursor::Cursor;
use super::kinds::Kinds;
use super::log::Lost;
use super::progress::event_id;
use crate::jitter::jittered;
use crate::setup::WebhookTable;
use crate::{Wrong, http_client, node};

/// Time between two looks for new events.
const LOOK: Duration = Duration::from_millis(100);
/// How long a receiver may take to answer. Standard Webhooks recommends 15 to 30 s.
const ANSWER: Duration = Duration::from_secs(30);
/// The pause after a failure doubles up to this.
const LONGEST_PAUSE: Duration = Duration::from_secs(30);
/// A receiver gets no longer pause than this by `Retry-After`.
const LONGEST_WAIT: Duration = Duration::from_secs(3_600);
/// How long the sender trusts that this orchestrator leads.
const LEADS: Duration = Duration::from_secs(1);
/// Bytes of a secret at least.
const SECRET: usize = 24;

/// Why a receiver has not taken an event.
enum Refusal {
    /// With the pause that it has asked for.
    Failed(String, Duration),
    /// It wants no more events.
    Gone,
}

pub(super) struct Webhook {
    url: Uri,
    /// Stands for the URL and the kinds in the feed, since a URL can have a password.
    key: String,
    /// Two while a secret is replaced.
    secrets: Vec<hmac::Key>,
    agent: Agent,
    pub(super) kinds: Kinds,
    /// Why its events wait, while this orchestrator tries to send them.
    trouble: Mutex<Option<String>>,
}

impl Webhook {
    pub(super) fn new(table: &WebhookTable) -> Result<Self, Wrong> {
        let is_http = |url: &Uri| matches!(url.scheme_str(), Some("http" | "https")) && url.host().is_some();
        let url = table.url.parse().ok().filter(is_http);
        let url = url.ok_or_else(|| Wrong::new("url", "must be a URL such as https://wms.example/fleet"))?;
        let mut secrets = vec![read_secret("secret_file", &table.secret_file)?];
        if let Some(path) = &table.old_secret_file {
            secrets.push(read_secret("old_secret_file", path)?);
        }
        let roots = table.authority.as_deref().map(read_roots).transpose()?;
        Ok(Webhook {
            url,
            key: event_id(&(table.url.clone() + &table.what.join(" "))),
            secrets,
            agent: http_client::agent(roots.unwrap_or(RootCerts::WebPki), ANSWER),
            kinds: Kinds::new(table.what.clone())?,
            trouble: Mutex::default(),
        })
    }

    pub(super) fn trouble(&self) -> Option<String> {
        self.trouble
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    fn set_trouble(&self, trouble: Option<String>) {
        *self.trouble.lock().unwrap_or_else(PoisonError::into_inner) = trouble;
    }

    /// While this orchestrator leads, sends one event after the other. So the receiver gets them in their order.
    pub(super) fn work(&self, feed: &Feed, node: &Handle) {
        let (mut pause, mut led) = (None::<Duration>, None::<Instant>);
        let host = self.url.host().unwrap_or_default();
        while !feed.0.stops.load(Ordering::Relaxed) {
            let next = match self.next(feed) {
                Ok(next) => next,
                Err(why) => {
                    self.set_trouble(Some(format!("{host}: its events wait: {why}")));
                    sleep(LONGEST_PAUSE, feed);
                    continue;
                }
            };
            if next.is_some() && led.is_none_or(|led| led.elapsed() >= LEADS) {
                let leads = node.ask(|turn| turn.leads() && turn.node.is_ready()).wait(LEADS);
                led = leads.unwrap_or_default().then(Instant::now);
            }
            let Some((event, cursor)) = next.filter(|_| led.is_some()) else {
                self.set_trouble(None);
                thread::sleep(LOOK);
                continue;
            };
            match self.post(&event) {
                Ok(()) => {
                    self.note_delivered(feed, cursor);
                    self.set_trouble(None);
                    if pause.take() > Some(LOOK) {
                        info!("webhook: {host} takes events again");
                    }
                }
                Err(Refusal::Gone) => {
                    let trouble =
                        format!("{host}: 410 Gone: its events wait until this orchestrator restarts");
                    warn!("webhook: {trouble}");
                    return self.set_trouble(Some(trouble));
                }
                Err(Refusal::Failed(why, asked)) => {
                    // One failure is no news: a receiver may close a connection at any time.
                    let trouble = format!("{host}: {why}: its events wait until it answers with 2xx");
                    if pause == Some(LOOK) {
                        warn!("webhook: {trouble}");
                    }
                    self.set_trouble((pause.is_some() || asked > LONGEST_PAUSE).then_some(trouble));
                    let longer = pause.map_or(LOOK, |pause| LONGEST_PAUSE.min(2 * pause));
                    sleep(asked + jittered(*pause.insert(longer)), feed);
                }
            }
        }
    }

    /// The next event, and the cursor after it. If events are gone, the receiver is told so by one.
    fn next(&self, feed: &Feed) -> Result<Option<(TaskEvent, Cursor)>, String> {
        if !feed.is_open() {
            return Ok(None);
        }
        let log = feed.log();
        let delivered = log.delivered(&self.key).unwrap_or_else(|| log.start());
        let mut cursor = delivered.clone();
        match log.read(&mut cursor, &self.kinds, 1).as_deref() {
            Ok([event, ..]) => Ok(Some((event.event.clone(), cursor))),
            Ok([]) => {
                // Otherwise the events of other kinds would become a gap when they are dropped.
                if self.kinds.are_named() && cursor != delivered {
                    self.note_delivered(feed, cursor);
                }
                Ok(None)
            }
            Err(Lost::Unreadable(why)) => Err(why.clone()),
            Err(_) => {
                let mut gap = TaskEvent::default();
                (gap.id, gap.what) = (event_id(&format!("gap {cursor}")), "gap".to_owned());
                gap.at = node::utc().as_secs_f64();
                gap.reason =
                    Some("events were too old to keep: list the tasks to learn how they stand".to_owned());
                Ok(Some((gap, log.start())))
            }
        }
    }

    fn note_delivered(&self, feed: &Feed, cursor: Cursor) {
        feed.log().note_delivered(self.key.clone(), &cursor);
        feed.0.has_delivered.store(true, Ordering::Relaxed);
    }

    fn post(&self, event: &TaskEvent) -> Result<(), Refusal> {
        let (body, now) = (to_json(event).to_string(), node::utc().as_micros() / 1_000_000);
        let signatures = Vec::from_iter(
            self.secrets
                .iter()
                .map(|key| signature(key, &event.id, now, &body)),
        );
        let request = self.agent.post(&self.url).content_type("application/json");
        let mut response = request
            .header("webhook-id", &event.id)
            .header("webhook-timestamp", now)
            .header("webhook-signature", signatures.join(" "))
            .send(&body)
            .map_err(|error| Refusal::Failed(error.to_string(), Duration::ZERO))?;
        // The connection is used again only if the answer was read.
        let _ = response.body_mut().with_config().limit(1 << 16).read_to_vec();
        match response.status() {
            status if status.is_success() => Ok(()),
            StatusCode::GONE => Err(Refusal::Gone),
            status => {
                let asked = response.headers().get("retry-after");
                let asked = asked.and_then(|value| retry_after(value.to_str().ok()?));
                Err(Refusal::Failed(status.to_string(), asked.unwrap_or_default()))
            }
        }
    }
}

/// Reads seconds, or a date.
fn retry_after(text: &str) -> Option<Duration> {
    let date = || {
        httpdate::parse_http_date(text)
            .ok()?
            .duration_since(SystemTime::now())
            .ok()
    };
    let pause = text.trim().parse().ok().map(Duration::from_secs).or_else(date);
    Some(pause?.min(LONGEST_WAIT))
}

/// Ends early if the feed stops.
fn sleep(pause: Duration, feed: &Feed) {
    let began = Instant::now();
    while began.elapsed() < pause && !feed.0.stops.load(Ordering::Relaxed) {
        thread::sleep(LOOK.min(pause.saturating_sub(began.elapsed())));
    }
}

fn read_secret(key: &str, path: &Path) -> Result<hmac::Key, Wrong> {
    let file = path.display();
    let text = fs::read_to_string(path).map_err(|error| Wrong::new(key, format_args!("{file}: {error}")))?;
    let text = String::from_iter(text.trim_start_matches('\u{feff}').split_whitespace());
    let bytes = STANDARD.decode(text.trim_start_matches("whsec_")).ok();
    let bytes = bytes.filter(|bytes| bytes.len() >= SECRET).ok_or_else(|| {
        let message = format_args!(
            "{file} must have {SECRET} or more random bytes in Base64, with or without whsec_ before them"
        );
        Wrong::new(key, message)
    })?;
    Ok(hmac::Key::new(hmac::HMAC_SHA256, &bytes))
}

fn read_roots(path: &Path) -> Result<RootCerts, Wrong> {
    let wrong =
        |why: &dyn std::fmt::Display| Wrong::new("authority", format_args!("{}: {why}", path.display()));
    let pem = fs::read(path).map_err(|error| wrong(&error))?;
    let roots = Vec::from_iter(parse_pem(&pem).filter_map(|item| match item {
        Ok(PemItem::Certificate(certificate)) => Some(certificate),
        _ => None,
    }));
    match roots.is_empty() {
        true => Err(wrong(&"has no certificate in PEM")),
        false => Ok(RootCerts::new_with_certs(&roots)),
    }
}

fn signature(secret: &hmac::Key, id: &str, seconds: i64, body: &str) -> String {
    let tag = hmac::sign(secret, format!("{id}.{seconds}.{body}").as_bytes());
    format!("v1,{}", STANDARD.encode(tag))
}
