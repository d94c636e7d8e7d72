//! Writes the lines of the event log, so that each file can be read alone.

use std::collections::{BTreeMap, BTreeSet};
use std::mem;
use std::sync::Arc;

use fleet_core::membership::Member;
use fleet_core::message::KINDS;
use fleet_core::node::FrameCounts;
use fleet_core::{Abilities, Decline, Event, RobotId, Task, TaskId, Time, UtcTime};

use super::conditions::{Conditions, Subject};
use super::files::{EVENTS, Series};
use super::track::{Sample, Track};
use super::{Header, Line, LogEvent, Map, Names, Options, translate};

/// A burst of events is written when this many bytes wait, and not only at the next tick.
const BUFFER: usize = 32 << 10;
/// Ticks between two lines about messages.
const MESSAGE_TICKS: u64 = 10;
/// Ticks in which a witness that has restarted learns the queues, and what has become of a rollout.
const CATCH_UP: u64 = 2;

pub(super) struct Log {
    files: Series,
    header: Header,
    map: Map,
    names: Box<dyn Names>,
    file: CurrentFile,
    /// With the time of the last heartbeat that each has got.
    tracks: BTreeMap<RobotId, (Option<Time>, Track)>,
    traffic: BTreeMap<String, FrameCounts>,
    ticks: u64,
    /// The ticks at which the node took part in the fleet.
    pub(super) ticks_in_fleet: u64,
    last_tick: f64,
    /// Events and lines that were not written, and that the log does not mention yet.
    pub(super) lost: u64,
}

/// What the current file has said. The size of a file bounds this memory.
#[derive(Default)]
struct CurrentFile {
    unwritten: Vec<u8>,
    unwritten_lines: u64,
    chain: u32,
    /// By id and time of submission, with the reasons for which each was last unsold.
    tasks: BTreeMap<(TaskId, UtcTime), Option<BTreeSet<Decline>>>,
    robots: BTreeMap<RobotId, Abilities>,
    conditions: BTreeMap<Subject, LogEvent>,
}

impl Log {
    pub(super) fn new(options: &Options, header: Header, map: Map, names: Box<dyn Names>) -> Self {
        Log {
            files: Series::new(options, EVENTS, options.keep, header.run),
            header,
            map,
            names,
            file: CurrentFile::default(),
            tracks: BTreeMap::new(),
            traffic: BTreeMap::new(),
            ticks: 0,
            ticks_in_fleet: 0,
            last_tick: 0.0,
            lost: 0,
        }
    }

    pub(super) fn event(
        &mut self,
        at: f64,
        event: &Event,
        task: Option<(Arc<Task>, UtcTime)>,
    ) -> Result<(), String> {
        if let Some((task, submitted)) = task {
            let reasons = unsold_reasons(event);
            match self.file.tasks.insert((task.id(), submitted), reasons.clone()) {
                None => self.push(at, translate::details(&task, submitted, &self.map, &*self.names)),
                Some(before) if reasons.is_some() && before == reasons => return Ok(()),
                Some(_) => {}
            }
        }
        if let Event::RobotLost(robot) = event
            && let Some((_, mut track)) = self.tracks.remove(robot)
        {
            self.push_states(track.flush());
        }
        if let Some(entry) = translate::entry(event, &*self.names) {
            self.push(at, entry);
        }
        match self.file.unwritten.len() < BUFFER {
            true => Ok(()),
            false => self.flush(at),
        }
    }

    pub(super) fn left(&mut self, at: f64, robot: RobotId) {
        let robot = self.names.robot(robot);
        self.push(at, LogEvent::Left { robot });
    }

    pub(super) fn conditions(&mut self, at: f64, conditions: Conditions) {
        if self.header.run > 1 && self.ticks_in_fleet <= CATCH_UP {
            return;
        }
        for entry in conditions.entries(&*self.names) {
            self.condition(at, entry);
        }
    }

    /// Adds a condition, unless the current file has said it last.
    pub(super) fn condition(&mut self, at: f64, entry: LogEvent) {
        if entry.is_news(&mut self.file.conditions) {
            self.push(at, entry);
        }
    }

    pub(super) fn tick(
        &mut self,
        at: f64,
        now: Time,
        robots: &[Member],
        traffic: &[FrameCounts],
    ) -> Result<(), String> {
        for member in robots {
            self.robot(at - now.since(member.heard()).as_secs_f64(), member);
        }
        for (kind, more) in KINDS.iter().zip(traffic).filter(|(_, more)| more.bytes > 0) {
            let sum = self.traffic.entry((*kind).to_owned()).or_default();
            sum.sent += more.sent;
            sum.received += more.received;
            sum.bytes += more.bytes;
        }
        (self.ticks, self.last_tick) = (self.ticks + 1, at);
        if self.ticks.is_multiple_of(MESSAGE_TICKS) {
            self.push_traffic();
        }
        self.flush(at)
    }

    pub(super) fn close(mut self) -> Result<(), String> {
        for (_, mut track) in mem::take(&mut self.tracks).into_values() {
            self.push_states(track.flush());
        }
        self.push_traffic();
        let text = "stopped".to_owned();
        self.push(self.last_tick, LogEvent::Note { text, fault: false });
        self.flush(self.last_tick)?;
        self.files.close()
    }

    fn robot(&mut self, at: f64, member: &Member) {
        let (at, id, abilities) = (
            super::line::rounded(at),
            member.robot().id(),
            member.robot().abilities(),
        );
        if self.file.robots.get(&id) != Some(abilities) {
            self.file.robots.insert(id, abilities.clone());
            let (robot, abilities) = (self.names.robot(id), abilities.clone());
            self.push(at, LogEvent::Robot { robot, abilities });
        }
        let (heard, track) = self.tracks.entry(id).or_default();
        if heard.replace(member.heard()) != Some(member.heard()) {
            let kept = track.add((at, translate::state(member, &self.map, &*self.names)));
            self.push_states(kept);
        }
    }

    fn push_states(&mut self, samples: impl IntoIterator<Item = Sample>) {
        samples
            .into_iter()
            .for_each(|(at, state)| self.push(at, LogEvent::State(state)));
    }

    fn push_traffic(&mut self) {
        let kinds = mem::take(&mut self.traffic);
        self.push(self.last_tick, LogEvent::Messages { kinds });
    }

    fn push(&mut self, at: f64, entry: LogEvent) {
        let file = &mut self.file;
        if file.unwritten.is_empty() && self.files.is_between_files() {
            let entry = LogEvent::Log(Box::new(self.header.clone()));
            Line { at, entry }.write(&mut file.chain, &mut file.unwritten);
        }
        Line { at, entry }.write(&mut file.chain, &mut file.unwritten);
        file.unwritten_lines += 1;
    }

    fn flush(&mut self, at: f64) -> Result<(), String> {
        let lines = self.file.unwritten_lines;
        if self.lost > 0 {
            let text = format!(
                "the log lacks {} lines: the disk failed or was too slow",
                self.lost
            );
            self.push(at, LogEvent::Note { text, fault: true });
        }
        if mem::take(&mut self.file.unwritten_lines) == 0 {
            return Ok(());
        }
        let written = self.files.write(&mem::take(&mut self.file.unwritten));
        self.lost = if written.is_ok() { 0 } else { self.lost + lines };
        if self.files.is_between_files() {
            self.file = CurrentFile::default();
        }
        written
    }
}

fn unsold_reasons(event: &Event) -> Option<BTreeSet<Decline>> {
    let Event::Unsold { declined, .. } = event else {
        return None;
    };
    Some(declined.iter().map(|(_, why)| why.clone()).collect())
}
