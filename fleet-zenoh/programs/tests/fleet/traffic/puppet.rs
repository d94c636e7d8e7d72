//! A socket body that a test can push, topple and mislead. It knows where it truly is.

use std::collections::VecDeque;
use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixStream;
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};

use crate::bodies::{SocketPath, start_robot};
use crate::processes::{Fleet, Process, until};

pub(super) const SPEED: f64 = 1.0;
const TICK: f64 = 0.05;
/// The ticks for which it drives on after a halt.
const BRAKING: u32 = 6;

pub(super) fn distance(a: [f64; 2], b: [f64; 2]) -> f64 {
    (a[0] - b[0]).hypot(a[1] - b[1])
}

#[derive(Default)]
pub(super) struct Body {
    pub(super) at: [f64; 2],
    /// The error of its pose.
    pub(super) bias: [f64; 2],
    /// Metres a second along y, until its next work ends.
    pub(super) roam: f64,
    /// It ends each drive this many metres early.
    pub(super) short: f64,
    /// Further fields of its state. `localised` is sent once.
    pub(super) says: Value,
    /// Its true place at each tick, and at the end of each work that it has finished.
    pub(super) track: Vec<[f64; 2]>,
    pub(super) worked: Vec<[f64; 2]>,
    pub(super) commands: Vec<Value>,
    open: Option<Value>,
    points: VecDeque<[f64; 2]>,
    seconds: f64,
    braking: Option<u32>,
    load: f64,
}

impl Body {
    /// How many commands of this kind it has got.
    pub(super) fn count(&self, kind: &str) -> usize {
        self.commands.iter().filter(|line| line["do"] == kind).count()
    }

    fn pose(&self) -> [f64; 2] {
        [0, 1].map(|k| self.at[k] + self.bias[k])
    }

    fn take(&mut self, line: Value) {
        let point = line["x"].as_f64().zip(line["y"].as_f64()).map(<[f64; 2]>::from);
        let is_open = self.open.as_ref().is_some_and(|open| open["id"] == line["id"]);
        match line["do"].as_str() {
            Some("drive" | "work") => {
                (self.points, self.seconds, self.braking) = (point.into_iter().collect(), 0.0, None);
                self.open = Some(line.clone());
            }
            Some("extend") if is_open => self.points.extend(point),
            Some("halt") if is_open => self.braking = self.braking.or(Some(BRAKING)),
            _ => return,
        }
        self.commands.push(line);
    }

    /// Returns whether the drive has ended.
    fn drive(&mut self) -> bool {
        let (pose, to) = (self.pose(), self.points[0]);
        if distance(pose, *self.points.back().unwrap()) < self.short {
            return true;
        }
        let share = (SPEED * TICK / distance(pose, to)).min(1.0);
        self.at = [0, 1].map(|k| self.at[k] + share * (to[k] - pose[k]));
        if share == 1.0 {
            self.points.pop_front();
        }
        self.points.is_empty()
    }

    /// Returns the answer to its command, if that has ended.
    fn tick(&mut self) -> Option<Value> {
        self.track.push(self.at);
        let open = self.open.clone()?;
        self.seconds += TICK;
        self.braking = self.braking.map(|ticks| ticks - 1);
        let end = match open["service"].as_f64() {
            _ if self.braking == Some(0) => "stopped",
            None => self.drive().then_some("done")?,
            Some(service) if self.seconds < service => {
                self.at[1] += self.roam * TICK;
                return None;
            }
            Some(_) => {
                self.load += open["load"][0].as_f64().unwrap_or(0.0);
                self.worked.push(self.at);
                "done"
            }
        };
        self.open = None;
        if open["do"] == "work" {
            self.roam = 0.0;
        }
        Some(json!({"id": open["id"], "is": end, "load": self.load}))
    }

    fn state(&mut self) -> Value {
        let (mut state, [x, y]) = (self.says.clone(), self.pose());
        if let Some(says) = self.says.as_object_mut() {
            says.remove("localised");
        }
        (state["seq"], state["pose"], state["load"]) =
            (json!(self.track.len()), json!([x, y, 0]), json!(self.load));
        state
    }
}

/// A body with its program `robot`. Its threads end with that.
pub(super) struct Puppet {
    body: Arc<Mutex<Body>>,
    _robot: (Process, SocketPath),
}

impl Puppet {
    pub(super) fn start(fleet: &Fleet, name: &str, at: [f64; 2]) -> Self {
        let port = fleet.endpoint.rsplit(':').next().unwrap();
        let socket = SocketPath::new(&format!("{port}-{name}"));
        let robot = start_robot(fleet, name, Some(&socket), &[]);
        let mut stream = until("`robot` listens", || UnixStream::connect(&socket.0).ok());
        let ((sender, lines), reader) = (channel::<Value>(), BufReader::new(stream.try_clone().unwrap()));
        thread::spawn(move || {
            let mut lines = reader.lines().map_while(Result::ok);
            lines.try_for_each(|line| sender.send(line.parse().ok()?).ok())
        });
        let body = Arc::new(Mutex::new(Body {
            at,
            ..Body::default()
        }));
        let shared = body.clone();
        thread::spawn(move || -> Option<()> {
            let mut send = |line: Value| stream.write_all(format!("{line}\n").as_bytes()).ok();
            send(json!({"hello": 1, "stops_itself": false, "extends": true, "radius": 0.4}))?;
            loop {
                thread::sleep(Duration::from_secs_f64(TICK));
                let mut body = shared.lock().ok()?;
                lines.try_iter().for_each(|line| body.take(line));
                let answer = body.tick();
                [body.state()].into_iter().chain(answer).try_for_each(&mut send)?;
            }
        });
        Puppet {
            body,
            _robot: (robot, socket),
        }
    }

    pub(super) fn body(&self) -> MutexGuard<'_, Body> {
        self.body.lock().unwrap()
    }

    #[track_caller]
    pub(super) fn until(&self, what: &str, holds: impl Fn(&Body) -> bool) {
        until(what, || holds(&self.body()).then_some(()));
    }

    /// The least distance that it has had from `place`.
    pub(super) fn nearest_to(&self, place: [f64; 2]) -> f64 {
        self.body()
            .track
            .iter()
            .map(|at| distance(*at, place))
            .fold(f64::INFINITY, f64::min)
    }
}
