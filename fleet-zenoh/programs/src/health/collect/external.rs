//! Readings from a file or from another program. A reading is a line with a number, or with a level and a message.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::thread;

use fleet_core::health::{Effect, Level, Status};
use fleet_files::text;

use super::{EVERY, sysfs};
use crate::health::Checks;
use crate::health::checks::rounded;
use crate::health::threads::Stop;

/// Bytes of a line that are read.
const LINE: u64 = 1_024;

pub(super) fn read_file(name: &str, path: &Path, scale: f64, checks: &Checks) {
    let mut bytes = Vec::new();
    let status = match File::open(path).and_then(|file| file.take(LINE).read_to_end(&mut bytes)) {
        Ok(_) => parse(name, &bytes, scale),
        // A safety sensor that gives no reading must never count as passed.
        Err(error) if sysfs::is_asleep(&error) && !checks.has_effect(name, Effect::Abort) => {
            Some(sysfs::asleep(name))
        }
        Err(error) => Some(Status::new(
            name,
            Level::Stale,
            format!("{}: {error}", path.display()),
        )),
    };
    status.into_iter().for_each(|status| checks.observe(status));
}

/// Keeps `command` running. It may print one reading and exit, or print readings for ever.
pub(super) fn supervise(name: &str, command: &[String], scale: f64, checks: &Checks, stop: &Stop) {
    let fail = |why: &dyn std::fmt::Display| {
        checks.observe(Status::new(name, Level::Stale, format!("{}: {why}", command[0])))
    };
    let mut running: Option<Collector> = None;
    stop.repeat(EVERY, || {
        match running.as_mut().map(|collector| collector.0.try_wait()) {
            Some(Ok(None)) => return,
            Some(Ok(Some(exit))) if !exit.success() => fail(&exit),
            _ => {}
        }
        // The old children must release the sensor before the new process opens it.
        drop(running.take());
        running = Collector::start(name, command, scale, checks)
            .inspect_err(|error| fail(error))
            .ok();
    });
}

/// A process that is killed, with its children, when this is dropped.
struct Collector(Child);

impl Collector {
    fn start(name: &str, words: &[String], scale: f64, checks: &Checks) -> io::Result<Self> {
        let mut command = Command::new(&words[0]);
        command
            .args(&words[1..])
            .stdin(Stdio::null())
            .stdout(Stdio::piped());
        // After Ctrl-C a robot finishes its task, and needs its collectors until then.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut collector = Collector(command.spawn()?);
        let mut output = BufReader::new(collector.0.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?);
        let (name, checks) = (name.to_owned(), checks.clone());
        thread::Builder::new().name("health-pipe".into()).spawn(move || {
            while let Some(line) = read_line(&mut output) {
                parse(&name, &line, scale)
                    .into_iter()
                    .for_each(|status| checks.observe(status));
            }
        })?;
        Ok(collector)
    }
}

impl Drop for Collector {
    fn drop(&mut self) {
        // The children of a script would live on, and their readings would hide that the script has died.
        #[cfg(unix)]
        let _ = nix::sys::signal::killpg(
            nix::unistd::Pid::from_raw(self.0.id().cast_signed()),
            nix::sys::signal::Signal::SIGKILL,
        );
        // The process may have ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The start of the next line.
fn read_line(output: &mut impl BufRead) -> Option<Vec<u8>> {
    let mut line = Vec::new();
    output.take(LINE).read_until(b'\n', &mut line).ok()?;
    if *line.last()? != b'\n' {
        output.skip_until(b'\n').ok()?;
    }
    Some(line)
}

/// `None` for an empty text, as a file is empty for a moment while it is rewritten.
fn parse(name: &str, bytes: &[u8], scale: f64) -> Option<Status> {
    let text = text::decode(bytes).map_or_else(
        |_| String::from_utf8_lossy(bytes).into_owned(),
        |decoded| decoded.text.to_string(),
    );
    let line = text.trim().lines().next()?;
    let (word, rest) = line.split_once([' ', '\t', ':']).unwrap_or((line, ""));
    let level = Level::ALL
        .into_iter()
        .find(|level| level.name().eq_ignore_ascii_case(word));
    Some(match (level, word.parse::<f64>()) {
        (Some(level), _) => Status::new(name, level, rest.trim()),
        (None, Ok(value)) => Status::measured(name, rounded(value * scale, 9)),
        (None, Err(_)) => Status::new(
            name,
            Level::Error,
            format!("expected a number, OK, WARN or ERROR, but got: {line}"),
        ),
    })
}
