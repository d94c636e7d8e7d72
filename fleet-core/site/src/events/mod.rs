//! The event log of a coordinator, and the recording from which its decisions are replayed.
//!
//! Both are bounded, in different ways. Each file of the log can be read alone, so the oldest files are deleted. A
//! replay needs every input since the process started, so a recording ends when it is full, and is deleted whole.
//!
//! Orchestrators and the simulator write with [`EventLog`]. [`read()`] and [`replay()`] read.

mod conditions;
mod files;
mod history;
mod line;
mod log;
mod map;
mod names;
mod read;
mod recording;
mod replay;
mod track;
mod translate;

use std::path::PathBuf;
use std::sync::Arc;

use fleet_core::membership::Member;
use fleet_core::node::Recording;
use fleet_core::{Event, Node, RobotId, Task, Time, UtcTime, rollout};
use fleet_encryption::Keys;

use conditions::Conditions;
pub use conditions::{Health, Problem, ResourceDetails, ResourceUse, RolloutState, Update};
pub use history::History;
pub use line::{Award, Header, Line, LogEvent, Progress, RobotState, TaskDetails};
use log::Log;
pub use map::{Map, Picture};
pub use names::Names;
pub use read::{ReadError, read, zone};
use recording::RecordingWriter;
pub use replay::{Ending, Replayed, recorded_runs, replay};

use crate::traffic::TrafficTable;

/// Where the files go, and how large they may be.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// The folder of one coordinator. It is created if it is missing.
    pub folder: PathBuf,
    /// The most bytes that the event log may have.
    pub keep: u64,
    /// The most bytes that all recordings may have; one run may use half. `None` records nothing.
    pub keep_recordings: Option<u64>,
    /// The keys for the files. If there is a current key, all files are encrypted.
    pub keys: Keys,
    /// The site's time zone, such as `Europe/Berlin`. Reports show its clock.
    pub zone: Option<String>,
    /// The site's traffic control. A recording holds it, because a replay needs the same rules.
    pub traffic: Option<TrafficTable>,
}

impl Options {
    /// Returns the defaults: 1 GiB of events, 4 GiB of recordings, no encryption.
    pub fn new(folder: impl Into<PathBuf>) -> Self {
        Options {
            folder: folder.into(),
            keep: 1 << 30,
            keep_recordings: Some(4 << 30),
            keys: Keys::default(),
            zone: None,
            traffic: None,
        }
    }
}

/// What the log needs from a node at one moment. Taking it involves no I/O, so the node's thread can do that.
#[derive(Debug)]
pub struct Observation {
    at: f64,
    content: Box<Content>,
}

#[derive(Debug)]
enum Content {
    Event(Event, Option<(Arc<Task>, UtcTime)>),
    Tick(Time, Vec<Member>, Option<Recording>, Option<Conditions>),
    Health(Vec<Health>),
    Conditions(Conditions),
    Left(RobotId),
}

impl Observation {
    /// Takes an event of `node`.
    pub fn event(at: UtcTime, node: &Node, event: &Event) -> Self {
        // A stage can be shorter than a tick.
        if matches!(event, Event::Document { name, .. } if name == rollout::DOCUMENT) {
            return Observation {
                at: at.as_secs_f64(),
                content: Box::new(Content::Conditions(Conditions::of_rollout(node))),
            };
        }
        let record = translate::task_of(event).and_then(|task| node.record(task));
        let task = record.map(|record| (record.task.clone(), record.submitted));
        Observation {
            at: at.as_secs_f64(),
            content: Box::new(Content::Event(event.clone(), task)),
        }
    }

    /// Takes the robots, resources and rollout of `node`, and its latest `recording`. Do this once a second. `now` is the node's own clock.
    pub fn tick(at: UtcTime, now: Time, node: &Node, recording: Option<Recording>) -> Self {
        let robots = node
            .members()
            .filter(|member| member.is_alive())
            .cloned()
            .collect();
        // A node that has yet to join would show all resources as free.
        let conditions = node.takes_part().then(|| Conditions::of(node, now));
        Observation {
            at: at.as_secs_f64(),
            content: Box::new(Content::Tick(now, robots, recording, conditions)),
        }
    }

    /// Notes that `robot` has drained and stopped. Do this before the event that it is lost.
    pub fn left(at: UtcTime, robot: RobotId) -> Self {
        Observation {
            at: at.as_secs_f64(),
            content: Box::new(Content::Left(robot)),
        }
    }

    /// Takes the health of all programs. Do this before each [`tick`](Self::tick), which writes the changes.
    pub fn health(at: UtcTime, programs: Vec<Health>) -> Self {
        Observation {
            at: at.as_secs_f64(),
            content: Box::new(Content::Health(programs)),
        }
    }
}

/// Writes the event log and the recording of one run of a coordinator. A killed process loses its last second.
pub struct EventLog {
    log: Log,
    recording: Option<RecordingWriter>,
}

impl EventLog {
    /// Starts the next run in the folder. `fleet` and `node` are names.
    ///
    /// # Errors
    /// If the folder cannot be written.
    pub fn create(
        options: &Options,
        fleet: &str,
        node: &str,
        map: &Map,
        names: Box<dyn Names>,
    ) -> Result<Self, String> {
        let run = files::next_run(&options.folder)?;
        let header = Header {
            format: line::FORMAT,
            fleet: fleet.to_owned(),
            node: node.to_owned(),
            run,
            map: map.picture(),
            zone: options.zone.clone(),
        };
        let recording = options
            .keep_recordings
            .map(|keep| RecordingWriter::create(options, keep, run, map));
        Ok(EventLog {
            log: Log::new(options, header, map.clone(), names),
            recording: recording.transpose()?,
        })
    }

    /// Adds an observation.
    ///
    /// # Errors
    /// If a write failed, or the recording is full. The event log continues in a new file; a recording cannot.
    pub fn add(&mut self, observation: Observation) -> Result<(), String> {
        let at = observation.at;
        match *observation.content {
            Content::Event(event, task) => self.log.event(at, &event, task),
            Content::Conditions(conditions) => {
                self.log.conditions(at, conditions);
                Ok(())
            }
            Content::Left(robot) => {
                self.log.left(at, robot);
                Ok(())
            }
            Content::Health(programs) => {
                for health in programs {
                    self.log.condition(at, LogEvent::Health(Box::new(health)));
                }
                Ok(())
            }
            Content::Tick(now, robots, recording, conditions) => {
                if let Some(conditions) = conditions {
                    self.log.ticks_in_fleet += 1;
                    self.log.conditions(at, conditions);
                }
                let traffic = recording.as_ref().map_or(&[][..], Recording::traffic);
                let logged = self.log.tick(at, now, &robots, traffic);
                self.record(at, recording).and(logged)
            }
        }
    }

    /// Notes that the caller had to drop this many events.
    pub const fn missed(&mut self, events: u64) {
        self.log.lost += events;
    }

    /// Writes what is left, and marks the run as stopped in good order.
    ///
    /// # Errors
    /// If a write failed.
    pub fn close(self) -> Result<(), String> {
        let recorded = self
            .recording
            .map_or(Ok(()), |writer| writer.close(Ending::Stopped));
        self.log.close().and(recorded)
    }

    fn record(&mut self, at: f64, recording: Option<Recording>) -> Result<(), String> {
        let Some(writer) = self.recording.take() else {
            return Ok(());
        };
        let recording = recording.ok_or_else(|| "the node has stopped recording".to_owned());
        let writer = recording.and_then(|recording| writer.add(at, recording));
        self.recording =
            Some(writer.map_err(|why| format!("{why}: this run can be replayed only up to now"))?);
        Ok(())
    }
}
