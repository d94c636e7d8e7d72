//! `robot check-body`: plays `robot` to a body, and says which rules of the protocol the body breaks.

mod rig;
mod seen;
mod trials;

use std::ffi::OsString;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::{self, Child, Command, ExitCode, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs, io, thread};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde::Serialize;
use serde_json::Value;

use super::SILENCE;
use crate::out::{self, outln};
use rig::Rig;
use trials::{GROWING, TRIALS};

/// How long the body's program gets to end by itself.
const ENDING: Duration = Duration::from_secs(3);

/// The arguments of `robot check-body`.
#[derive(clap::Args, Debug)]
pub struct Args {
    /// Listen here, for a body that you start yourself
    #[arg(long, value_name = "PATH", required_unless_present = "program")]
    socket: Option<PathBuf>,
    /// The length of the line on which the body drives, straight ahead
    #[arg(long, value_name = "METRES", default_value = "3", value_parser = positive)]
    distance: f64,
    /// The speed limit that the body gets, in metres a second
    #[arg(long, value_name = "SPEED", default_value = "0.5", value_parser = positive)]
    speed: f64,
    /// The time in which the body must come to a stand: `timing.stopping` of your settings
    #[arg(long, value_name = "SECONDS", default_value = "0.5", value_parser = positive)]
    stopping: f64,
    /// By how much the pose of a standing body may vary
    #[arg(long, value_name = "METRES", default_value = "0.05", value_parser = positive)]
    noise: f64,
    /// For how long the standing body is watched for drift
    #[arg(long, value_name = "SECONDS", default_value = "5", value_parser = positive)]
    rest: f64,
    /// The action with which work is tried; without one, the body only has to wait
    #[arg(long, value_name = "NAME")]
    action: Option<String>,
    /// A parameter of that action, as shelf=B2 or force=2.5; may be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = parameter, requires = "action")]
    parameter: Vec<(String, Value)>,
    /// How long the body may take to connect, or to drive the line
    #[arg(long, value_name = "SECONDS", default_value = "30", value_parser = positive)]
    timeout: f64,
    /// Print one JSON object for each check
    #[arg(long)]
    json: bool,
    /// The body's program and its arguments. It finds the socket in the variable FLEET_BODY_SOCKET
    #[arg(last = true, value_name = "COMMAND")]
    program: Vec<OsString>,
}

impl Args {
    /// The metres in which a body must stand. Its last pose is a moment old, and it may take all of `stopping`.
    fn way_to_stop(&self) -> f64 {
        self.speed * (self.stopping + 0.2) + self.noise
    }

    /// The metres that a drive needs ahead, so that a body that does not stop gets clearly farther than one that does.
    fn way_to_try(&self) -> f64 {
        1.5 * self.way_to_stop() + self.speed * SILENCE
    }
}

fn parameter(text: &str) -> Result<(String, Value), String> {
    let (name, value) = text.split_once('=').ok_or("write NAME=VALUE")?;
    let typed = value
        .parse()
        .ok()
        .filter(|value: &Value| value.is_number() || value.is_boolean() || value.is_string());
    Ok((name.to_owned(), typed.unwrap_or_else(|| value.into())))
}

fn positive(text: &str) -> Result<f64, String> {
    let number = text.parse().ok().filter(|number| (1e-3..=1e4).contains(number));
    number.ok_or_else(|| "give a number from 0.001 to 10000".to_owned())
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum Verdict {
    Ok,
    Failed,
    Skipped,
}

#[derive(Serialize)]
struct Finding {
    check: &'static str,
    verdict: Verdict,
    found: String,
    /// Why the check matters.
    why: &'static str,
}

impl Finding {
    fn print(&self, is_json: bool) {
        if is_json {
            return out::data(&serde_json::json!(self));
        }
        let verdict = match self.verdict {
            Verdict::Ok => "ok",
            Verdict::Failed => "FAILED",
            Verdict::Skipped => "skipped",
        };
        outln!("{verdict:8}{}: {}", self.check, self.found);
        if self.verdict == Verdict::Failed {
            outln!("{:8}{}", "", self.why);
        }
    }
}

/// Runs the checks, and prints what they find. The exit code is 0 if the body passes, 1 if not, and 2 for wrong input.
pub fn run(args: &Args) -> ExitCode {
    let folder = env::temp_dir().join(format!("fleet-check-body-{}", process::id()));
    let failed = match &args.socket {
        Some(socket) => check(args, socket),
        None => fs::DirBuilder::new()
            .mode(0o700)
            .create(&folder)
            .map_err(|error| format!("{}: {error}", folder.display()))
            .and_then(|()| {
                let failed = check(args, &folder.join("body.sock"));
                let _ = fs::remove_dir(&folder);
                failed
            }),
    };
    match failed {
        Ok(failed) => ExitCode::from(u8::from(failed > 0)),
        Err(error) => {
            out::remark(format_args!("error: {error}"));
            ExitCode::from(2)
        }
    }
}

/// Returns how many checks have failed.
fn check(args: &Args, socket: &Path) -> Result<usize, String> {
    let shortest = args.way_to_try();
    if args.distance < shortest {
        return Err(format!(
            "--distance: is too short for this --speed and --stopping: give {} at least",
            shortest.ceil()
        ));
    }
    let stop = fleet_zenoh::site::stop_on_signal().map_err(|error| error.to_string())?;
    let mut rig = Rig::open(args, socket, stop)?;
    out::remark(format_args!(
        "The body will drive up to {} m straight ahead and back, several times. Waiting for it at {}",
        args.distance,
        socket.display()
    ));
    rig.program = args
        .program
        .split_first()
        .map(|(name, rest)| Program::start(name, rest, socket))
        .transpose()?;
    let (mut failed, mut obstacle) = (0, None);
    for trial in &TRIALS {
        let (verdict, found) = match &obstacle {
            Some(why) if failed > 0 => (Verdict::Skipped, format!("cannot be tried: {why}")),
            Some(why) => (Verdict::Failed, format!("cannot be tried: {why}")),
            None if trial.needs_watchdog && !rig.stops_itself() => (
                Verdict::Skipped,
                "the body has said that it cannot stop by itself".to_owned(),
            ),
            None if trial.name == GROWING && !rig.extends() => (
                Verdict::Skipped,
                "the body has not said `extends`: under traffic control it stops after each drive".to_owned(),
            ),
            None => {
                let tried = (trial.run)(&mut rig);
                obstacle = rig.settle().err();
                tried.map_or_else(|found| (Verdict::Failed, found), |found| (Verdict::Ok, found))
            }
        };
        failed += usize::from(verdict == Verdict::Failed);
        let (check, why) = (trial.name, trial.why);
        Finding {
            check,
            verdict,
            found,
            why,
        }
        .print(args.json);
    }
    match failed {
        _ if args.json => {}
        0 => outln!("The body has passed."),
        _ => outln!(
            "The body has failed {failed} of {} checks. Do not let it join a fleet yet.",
            TRIALS.len()
        ),
    }
    Ok(failed)
}

/// The body's program. It ends with the check.
struct Program(Child);

impl Program {
    fn start(name: &OsString, arguments: &[OsString], socket: &Path) -> Result<Self, String> {
        let mut command = Command::new(name);
        // The standard output is for the findings.
        command
            .args(arguments)
            .env("FLEET_BODY_SOCKET", socket)
            .stdin(Stdio::null())
            .stdout(io::stderr());
        let child = command
            .spawn()
            .map_err(|error| format!("{} cannot be started: {error}", name.display()))?;
        Ok(Program(child))
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        let began = Instant::now();
        if let (Ok(None), Ok(pid)) = (self.0.try_wait(), self.0.id().try_into()) {
            let _ = kill(Pid::from_raw(pid), Signal::SIGTERM);
        }
        while matches!(self.0.try_wait(), Ok(None)) && began.elapsed() < ENDING {
            thread::sleep(ENDING / 100);
        }
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
