//! Tells the log of a run the lines of an event log.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::message::KINDS;
use fleet_core::node::FrameCounts;
use fleet_core::output::Awarded;
use fleet_core::{Bid, Cost, Decline, Epoch, Event, NodeId, Phase, RobotId};
use fleet_site::events::{Award, Line, LogEvent, Progress, RobotState};

use super::conditions::fault_if;
use super::roster::Roster;
use super::timeline::Timeline;
use crate::report::FleetEventKind;
use crate::run::log::{INTERVAL, Note, RunLog};

pub(super) struct Feed<'a> {
    roster: &'a Roster<'a>,
    log: RunLog,
    timelines: Vec<Timeline>,
}

impl<'a> Feed<'a> {
    pub(super) fn new(roster: &'a Roster<'a>, log: RunLog) -> Self {
        let timelines = vec![Timeline::default(); log.bodies.len()];
        Feed {
            roster,
            log,
            timelines,
        }
    }

    /// Returns `None` if the line is about a robot or a task that the log does not describe.
    pub(super) fn line(&mut self, line: &Line) -> Option<()> {
        let now = line.at - self.roster.start;
        match &line.entry {
            LogEvent::Awarded(award) => self.award(now, award)?,
            LogEvent::Phase(progress) => self.phase(now, progress)?,
            LogEvent::State(state) => self.state(now, state)?,
            LogEvent::Unsold { task, declined } => {
                let (task, declined) = (self.roster.task(task)?, self.declined(declined));
                self.log
                    .event(now, NodeId::default(), &Event::Unsold { task, declined });
            }
            LogEvent::Gone { robot } => {
                let robot = *self.roster.robots.get(robot.as_str())?;
                if self.timelines[robot].lose(now) {
                    self.log.notes.push((now, Note::Lost(robot)));
                }
            }
            LogEvent::Left { robot } => {
                self.timelines[*self.roster.robots.get(robot.as_str())?].lose(now);
                let text = format!("{robot} has drained and left.");
                self.log.notes.push((now, Note::Text(FleetEventKind::Note, text)));
            }
            LogEvent::Messages { kinds } => self.messages(now, kinds),
            LogEvent::Note { text, fault } => {
                self.log
                    .notes
                    .push((now, Note::Text(fault_if(*fault), text.clone())));
            }
            _ => {}
        }
        Some(())
    }

    /// Adds the silences of robots to the log, so that the report shows those robots as cut off.
    pub(super) fn finish(mut self, end: f64) -> RunLog {
        for (robot, timeline) in self.timelines.into_iter().enumerate() {
            let id = self.log.cast.robots[robot].robot.id();
            for (from, until) in &timeline.silences {
                let [from, until] = [*from, until.unwrap_or(end)].map(Duration::from_secs_f64);
                self.log.add_partition(from, until, [id]);
            }
            self.log.bodies[robot].spans = timeline.spans();
        }
        self.log
    }

    fn award(&mut self, now: f64, award: &Award) -> Option<()> {
        let roster = self.roster;
        let bids = award
            .bids
            .iter()
            .filter_map(|(robot, terms)| Some((roster.robot(robot)?, Bid { terms: *terms })));
        let awarded = Awarded {
            task: roster.task(&award.task)?,
            epoch: Epoch {
                count: award.epoch,
                ..Epoch::ZERO
            },
            robot: roster.robot(&award.robot)?,
            cost: Cost::new(award.cost)?,
            second: None,
            opened: roster.time(award.opened.max(roster.start))?,
            bids: bids.collect(),
            declined: self.declined(&award.declined),
            silent: award
                .silent
                .iter()
                .filter_map(|robot| roster.robot(robot))
                .collect(),
        };
        self.log.awarded(now, &awarded);
        self.log.lifecycle(awarded.task)?.auctions.last_mut()?.left_out += award.more_bids;
        Some(())
    }

    fn declined(&self, groups: &[(Decline, Vec<String>)]) -> Vec<(RobotId, Decline)> {
        let each = groups
            .iter()
            .flat_map(|(why, robots)| robots.iter().map(move |robot| (robot, why)));
        each.filter_map(|(robot, why)| Some((self.roster.robot(robot)?, why.clone())))
            .collect()
    }

    fn phase(&mut self, now: f64, progress: &Progress) -> Option<()> {
        let (task, phase) = (self.roster.task(&progress.task)?, progress.to_phase());
        let robot = progress
            .robot
            .as_deref()
            .and_then(|robot| self.roster.robots.get(robot).copied());
        let lifecycle = self.log.lifecycle(task)?;
        if matches!(phase, Phase::Running(_) | Phase::Done) {
            lifecycle.started.get_or_insert(now);
        }
        if let Some(former) = lifecycle.robot.filter(|former| Some(*former) != robot) {
            self.timelines[former].phase(now, task, &Phase::Open);
        }
        if let Some(robot) = robot {
            self.timelines[robot].phase(now, task, &phase);
        }
        self.log
            .phase(now, task, &phase, robot, progress.reopened.as_ref());
        Some(())
    }

    fn state(&mut self, now: f64, state: &RobotState) -> Option<()> {
        let robot = *self.roster.robots.get(state.robot.as_str())?;
        if self.timelines[robot].add_heartbeat(now, &state.activity) {
            self.log.notes.push((now, Note::Back(robot)));
        }
        let body = &mut self.log.bodies[robot];
        body.keyframes.extend(state.position.map(|[x, y]| [now, x, y]));
        // The page shows whole per cents.
        let is_new = |level: &f64| {
            body.charge
                .last()
                .is_none_or(|[_, last]| (level - last).abs() >= 0.005 || (*level <= 0.0 && *last > 0.0))
        };
        let level = state.battery.filter(is_new);
        body.charge.extend(level.map(|level| [now, level]));
        Some(())
    }

    fn messages(&mut self, now: f64, kinds: &BTreeMap<String, FrameCounts>) {
        // A line counts the interval that ends at its time.
        let interval = (now / INTERVAL - 0.5) as usize;
        self.log.intervals.resize(interval + 1, Default::default());
        for (kind, name) in KINDS.iter().enumerate() {
            let Some(traffic) = kinds.get(*name) else { continue };
            let (sum, frames) = (&mut self.log.kinds[kind], traffic.sent + traffic.received);
            sum.sent += u64::from(frames);
            sum.delivered += u64::from(traffic.received);
            sum.bytes += traffic.bytes;
            self.log.intervals[interval].0[kind] += frames;
        }
    }
}
