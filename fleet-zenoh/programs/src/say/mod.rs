//! What the programs say on the standard error: how much, in which form, without ever waiting for the reader.
//!
//! A program [chooses](choose) once. All else is said with the macros of `tracing`, and with [`milestone`].

mod frames;
mod gate;
mod limit;
mod line;
mod news;
mod pen;

use std::fmt;
use std::str::FromStr;
use std::sync::OnceLock;

use clap::{Args, ValueEnum};
use fleet_zenoh::audit::Watch;
pub use gate::kept_out;
pub use news::{Reader, Teller, channel};
use pen::Pen;
use time::OffsetDateTime;
use tracing::level_filters::LevelFilter;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::fmt::format::Writer;
use tracing_subscriber::fmt::time::FormatTime;
use tracing_subscriber::layer::{Layer, SubscriberExt};
use tracing_subscriber::registry::LookupSpan;

/// How much a program says, and in which form.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Logs")]
pub struct Options {
    /// How much the program logs to the standard error: off, error, warn, info, debug or trace; also for parts, as info,fleet_zenoh=debug,zenoh=warn
    #[arg(long = "log-level", value_name = "LEVEL", env = "FLEET_LOG")]
    pub level: Option<Levels>,
    /// As lines of text, or one JSON object a line
    #[arg(long = "log-format", value_name = "FORMAT", env = "FLEET_LOG_FORMAT")]
    pub format: Option<Format>,
}

/// The format of the program's log lines.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, ValueEnum)]
pub enum Format {
    /// Time, level, and a sentence.
    #[default]
    Text,
    /// An object with `timestamp`, `level`, `message` and `target`.
    Json,
}

/// A log level for the program, and other levels for single modules.
#[derive(Clone, PartialEq, Debug)]
pub struct Levels(String, Targets);

impl Default for Levels {
    fn default() -> Self {
        Levels("info".to_owned(), with_zenoh(Targets::new()))
    }
}

impl FromStr for Levels {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.trim().is_empty() {
            return Ok(Levels::default()); // as if the variable were not set
        }
        let is_level = |part: &str| !part.trim().is_empty() && part.trim().parse::<LevelFilter>().is_ok();
        // Without an equals sign `Targets` would take a misspelt level for the name of a module.
        let wrong = text
            .split(',')
            .find(|part| !is_level(part.rsplit('=').next().unwrap_or(part)));
        let parsed = text.parse::<Targets>().ok().filter(|_| wrong.is_none());
        let parsed = parsed.ok_or_else(|| {
            let wrong = wrong.unwrap_or(text);
            format!("'{wrong}' has no level: there are off, error, warn, info, debug and trace, also for modules, as fleet_zenoh=debug")
        })?;
        Ok(Levels(text.to_owned(), with_zenoh(parsed)))
    }
}

/// These levels; if they say nothing of Zenoh, its errors only: it tells at `info` what is of no use here.
fn with_zenoh(levels: Targets) -> Targets {
    let default = levels.default_level().unwrap_or(LevelFilter::INFO);
    let zenoh = Targets::new()
        .with_default(default)
        .with_target("zenoh", LevelFilter::ERROR.min(default))
        // People must learn that a renewed certificate is unusable before the old one expires.
        .with_target("zenoh_link_tls::acceptor", LevelFilter::WARN.min(default))
        // It takes for an error that nobody waits for more answers.
        .with_target("zenoh::api::handlers", LevelFilter::OFF);
    zenoh.with_targets(levels)
}

static CHOSEN: OnceLock<Options> = OnceLock::new();

/// Sets how much this program says, and in which form. Call it before all else here; only the first call counts.
pub fn choose(options: &Options) {
    let _ = CHOSEN.set(options.clone());
}

fn chosen() -> Options {
    CHOSEN.get().cloned().unwrap_or_default()
}

/// The variables by which another program says as much as this one, in the same form.
pub(crate) fn environment() -> impl Iterator<Item = (&'static str, String)> {
    let Options { level, format } = chosen();
    let format = format.and_then(|format| format.to_possible_value());
    let level = level.map(|Levels(text, _)| ("FLEET_LOG", text));
    let format = format.map(|format| ("FLEET_LOG_FORMAT", format.get_name().to_owned()));
    level.into_iter().chain(format)
}

/// Begins. A program that has a subscriber of `tracing` already keeps that one.
pub fn begin() {
    // That one gets it all.
    let _ = tracing::subscriber::set_global_default(tracing_subscriber::registry().with(layer()));
}

/// Begins, in a program whose audit has what Zenoh refuses.
///
/// # Errors
/// If the program has a subscriber of `tracing` already, for then the audit would lack that.
pub fn begin_with(watch: Watch) -> Result<(), String> {
    let subscriber = tracing_subscriber::registry().with(watch.layer()).with(layer());
    tracing::subscriber::set_global_default(subscriber).map_err(|_| {
        "the program has a subscriber of traces: the audit cannot have what Zenoh refuses".to_owned()
    })
}

fn layer<S>() -> Box<dyn Layer<S> + Send + Sync>
where
    S: tracing::Subscriber + for<'a> LookupSpan<'a>,
{
    let options = chosen();
    let Levels(_, levels) = options.level.unwrap_or_default();
    let lines = tracing_subscriber::fmt::layer()
        .with_writer(|| Pen)
        .with_ansi(false)
        .with_timer(Clock)
        .log_internal_errors(false);
    match options.format.unwrap_or_default() {
        Format::Text => lines.with_target(false).with_filter(levels).boxed(),
        Format::Json => lines.json().flatten_event(true).with_filter(levels).boxed(),
    }
}

/// The calendar, to the millisecond.
struct Clock;

impl FormatTime for Clock {
    fn format_time(&self, writer: &mut Writer<'_>) -> fmt::Result {
        let now = OffsetDateTime::now_utc();
        let ((year, month, day), (hour, minute, second, milli)) =
            (now.to_calendar_date(), now.to_hms_milli());
        let month = u8::from(month);
        write!(
            writer,
            "{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{milli:03}Z"
        )
    }
}

/// Says that something is reached that scripts wait for: as text just this line, whatever the level. Returns when it is
/// written, or after a second.
pub fn milestone(line: fmt::Arguments<'_>) {
    match chosen().format.unwrap_or_default() {
        Format::Text => pen::write(&format!("{line}\n")),
        Format::Json => tracing::info!("{line}"),
    }
    flush();
}

/// Says why the program ends, and waits a moment until all is written.
pub(crate) fn last_words(error: &str) {
    match chosen().format.unwrap_or_default() {
        Format::Text => pen::write(&format!("error: {error}\n")),
        Format::Json => {
            begin(); // it may not have come this far
            tracing::error!("{error}");
        }
    }
}

/// Waits until all is written, for a second at most.
pub fn flush() {
    pen::flush();
}

#[cfg(test)]
mod tests {
    use tracing::Level;

    use super::*;

    #[test]
    fn levels_are_for_all_or_for_modules() {
        let says = |text: &str, target: &str, level: Level| {
            let Levels(_, levels) = text.parse().unwrap();
            levels.would_enable(target, &level)
        };
        assert!(says("info", "fleet_deploy::say", Level::INFO));
        assert!(!says("info", "fleet_deploy::say", Level::DEBUG));
        assert!(says("", "fleet_deploy::say", Level::INFO));
        assert!(!says("debug", "zenoh::net", Level::WARN));
        assert!(says("debug,zenoh=info", "zenoh::net", Level::INFO));
        assert!(says("fleet_zenoh=trace", "fleet_zenoh::link", Level::TRACE));
        assert!(says("fleet_zenoh=trace", "fleet_deploy::say", Level::INFO));
        assert!(!says("off", "zenoh::net", Level::ERROR));
    }

    #[test]
    fn a_misspelt_level_is_refused() {
        for wrong in ["inof", "info,fleet_zenoh", "fleet_zenoh=much", "fleet_zenoh="] {
            let refused = wrong.parse::<Levels>().unwrap_err();
            assert!(refused.contains("warn"), "{refused}");
        }
    }
}
