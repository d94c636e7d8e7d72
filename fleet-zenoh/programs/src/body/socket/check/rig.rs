//! The side of `robot` in a check: it sends what a trial asks for, and notes what the body says.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::movement::Footprint;
use serde::Serialize;
use serde_json::json;

use super::super::SILENCE;
use super::super::listener::{Arrival, Connection, Inbound, Listener};
use super::super::protocol::{Act, Answer, Command, Control, Hello, Term, VERSION, Welcome};
use super::seen::Seen;
use super::{Args, Program};

/// The longest wait for a line, before the rig looks at the clock and at signals again.
const LOOK: Duration = Duration::from_millis(10);

pub(super) struct Rig<'a> {
    pub(super) args: &'a Args,
    link: Option<(u64, Connection)>,
    listener: Option<Listener>,
    pub(super) program: Option<Program>,
    path: PathBuf,
    stop: Arc<AtomicBool>,
    hello: Option<Hello>,
    /// The number of the latest state line, and when it came.
    pub(super) seq: u64,
    pub(super) heard: Instant,
    pub(super) pose: Option<[f64; 3]>,
    /// The seconds that the body has stated as the age of that pose.
    pub(super) pose_age: f64,
    /// The ends of the line on which the body drives.
    pub(super) line: Option<[[f64; 2]; 2]>,
    /// The number of the latest command.
    id: u64,
    is_open: bool,
    /// Each state line renews the open command for this many seconds.
    pub(super) renewal: Option<f64>,
    /// The renewals name this state line, and not the latest one.
    pub(super) stale: Option<u64>,
    /// The answer to the latest command.
    pub(super) answer: Option<Answer>,
    /// What was wrong with the body's lines: the first one, and how many there were.
    pub(super) bad: Option<(String, usize)>,
    pub(super) longest_gap: Duration,
    pub(super) seen: Seen,
}

impl<'a> Rig<'a> {
    pub(super) fn open(args: &'a Args, path: &Path, stop: Arc<AtomicBool>) -> Result<Self, String> {
        Ok(Rig {
            args,
            link: None,
            listener: Some(Listener::open(path)?),
            program: None,
            path: path.to_owned(),
            stop,
            hello: None,
            seq: 0,
            heard: Instant::now(),
            pose: None,
            pose_age: 0.0,
            line: None,
            id: 0,
            is_open: false,
            renewal: None,
            stale: None,
            answer: None,
            bad: None,
            longest_gap: Duration::ZERO,
            seen: Seen::default(),
        })
    }

    pub(super) fn stops_itself(&self) -> bool {
        self.hello.is_none_or(|hello| hello.stops_itself)
    }

    pub(super) fn extends(&self) -> bool {
        self.hello.is_some_and(|hello| hello.extends)
    }

    /// The deceleration that the body has stated.
    pub(super) fn braking(&self) -> Option<f64> {
        self.hello?.footprint(Footprint::new()).ok()?.braking()
    }

    /// Waits until a body is connected and has told its pose.
    pub(super) fn connect(&mut self) -> Result<(), String> {
        if self.listener.is_none() {
            self.listener = Some(Listener::open(&self.path)?);
        }
        let end = Instant::now() + Duration::from_secs_f64(self.args.timeout);
        while self.link.is_none() || self.pose.is_none() {
            self.listen()?;
            match (&self.bad, &self.link) {
                (Some((bad, _)), None) if self.hello.is_none() => {
                    return Err(format!("its first line is wrong: {bad}"));
                }
                _ if Instant::now() < end => {}
                (_, None) => return Err(format!("no body has said `hello` within {} s", self.args.timeout)),
                (Some((bad, _)), _) => {
                    return Err(format!("the body has told no pose; a line was wrong: {bad}"));
                }
                (None, _) => {
                    return Err(format!(
                        "the body has told no pose within {} s",
                        self.args.timeout
                    ));
                }
            }
        }
        Ok(())
    }

    /// Does what a killed `robot` does, and stays away for this long.
    pub(super) fn die(&mut self, seconds: f64) {
        (self.listener, self.link, self.pose) = (None, None, None);
        (self.id, self.is_open, self.renewal, self.answer) = (0, false, None, None);
        thread::sleep(Duration::from_secs_f64(seconds));
    }

    pub(super) fn send(&mut self, line: &impl Serialize) {
        if let Some((_, connection)) = &mut self.link {
            connection.send(line);
        }
    }

    /// Begins a new command, which the caller sends. Each state line renews it.
    pub(super) fn begin(&mut self) -> Term {
        (self.id, self.is_open, self.renewal, self.answer) = (self.id + 1, true, Some(SILENCE), None);
        self.stale = None;
        self.term(SILENCE)
    }

    pub(super) fn command(&mut self, act: Act) {
        let term = self.begin();
        self.send(&Command { act, term });
    }

    /// The latest command, valid for `seconds` from the latest state line.
    pub(super) fn term(&self, seconds: f64) -> Term {
        Term {
            id: self.id,
            seq: self.stale.unwrap_or(self.seq),
            seconds,
        }
    }

    pub(super) fn halt(&mut self) {
        self.renewal = None;
        self.send(&Control::Halt { id: self.id });
    }

    /// Takes the body's lines until `holds`, for `seconds` at most. Returns whether it holds.
    pub(super) fn wait(
        &mut self,
        seconds: f64,
        mut holds: impl FnMut(&Self) -> bool,
    ) -> Result<bool, String> {
        let end = Instant::now() + Duration::from_secs_f64(seconds.max(0.0));
        while !holds(self) {
            // What has come in time counts, also if this process was held up.
            let is_over = Instant::now() >= end;
            if !self.listen()? && is_over || self.heard > end + LOOK {
                return Ok(holds(self));
            }
            if self.link.is_none() {
                return Err("the body has closed its connection".to_owned());
            }
        }
        Ok(true)
    }

    /// Halts the body after a trial. Fails if no further trial is possible.
    pub(super) fn settle(&mut self) -> Result<(), String> {
        if self.is_open {
            self.halt();
        }
        match self.wait(self.args.timeout, |rig| !rig.is_open)? {
            false => Err("the body does not answer a halt".to_owned()),
            true if self.link.is_none() || self.line.is_none() => {
                Err("no body with a pose is connected".to_owned())
            }
            true => Ok(()),
        }
    }

    /// Takes one line. Returns whether there was one.
    fn listen(&mut self) -> Result<bool, String> {
        if self.stop.load(Ordering::Relaxed) {
            return Err("the check was interrupted".to_owned());
        }
        if let Some(Ok(Some(status))) = self.program.as_mut().map(|program| program.0.try_wait())
            && !status.success()
        {
            return Err(format!("the body's program has ended ({status})"));
        }
        let Some(Arrival { from, at, heard }) =
            self.listener.as_ref().and_then(|listener| listener.wait(LOOK))
        else {
            return Ok(false);
        };
        let is_body = self.link.as_ref().is_some_and(|(number, _)| *number == from);
        match heard {
            Inbound::Hello(connection, hello) if self.link.is_none() => {
                (self.link, self.hello, self.pose, self.heard) =
                    (Some((from, connection)), Some(hello), None, at);
                self.greet();
            }
            Inbound::Hello(..) => self.note("a second body has connected".to_owned()),
            Inbound::Refused(bad) => self.note(bad.to_string()),
            _ if !is_body => {}
            Inbound::State(state) => {
                // A body may take its time until it knows where it is.
                if self.pose.is_some() {
                    self.longest_gap = self.longest_gap.max(at - self.heard);
                }
                (self.seq, self.heard, self.pose) = (state.seq, at, state.pose);
                self.pose_age = state.pose_age().unwrap_or_default().as_secs_f64();
                if let Some((line, [x, y, _])) = self.line.zip(self.pose) {
                    self.seen.note_pose(line, [x, y]);
                }
                if let Some(seconds) = self.renewal.filter(|_| self.is_open) {
                    self.send(&Control::Continue(self.term(seconds)));
                }
            }
            Inbound::Answer(answer) if self.is_open && answer.id == self.id => {
                (self.is_open, self.answer) = (false, Some(answer));
            }
            Inbound::Answer(answer) => self.note(format!("id: {} is no open command", answer.id)),
            Inbound::Bad(bad) => {
                self.send(&bad);
                self.note(bad.to_string());
            }
            Inbound::Closed => (self.link, self.is_open) = (None, false),
        }
        Ok(true)
    }

    fn greet(&mut self) {
        self.send(&Welcome {
            welcome: VERSION,
            robot: "check-body".to_owned(),
            stopping: self.args.stopping,
            speed: self.args.speed,
            at: [0.0; 3],
        });
        self.send(&Control::Configure {
            speed_limit: Some(self.args.speed),
            parameters: json!({}),
        });
    }

    fn note(&mut self, bad: String) {
        self.bad.get_or_insert((bad, 0)).1 += 1;
    }
}
