//! Builds the report of a run.

use fleet_core::ledger::Phase;
use fleet_core::output::{Reopened, StopReason};
use fleet_core::travel::GridMap;
use fleet_core::{Decline, Mode, Point, RobotId, Stop, Task, TaskId, Terms, UtcTime};

use super::log::{BodyLog, Cast, Doing, INTERVAL, Lifecycle, Note, RunLog, Step, kind_name};
use super::resources::ResourceFigures;
use super::results::Results;
use super::rows::clock;
use crate::report::{
    Bar, BarKind, BarOutcome, FleetEvent, FleetEventKind, LogLine, MapPicture, MessageCount, MessageRow,
    MessageSeries, Report, RobotState, RobotTrack, StateSpan, TaskOutcome, TaskSeries, TaskStory,
};

/// How far from the way driven the picture of it may be, in metres.
const TOLERANCE: f64 = 0.05;

impl RunLog {
    /// Reports the run of the fleet called `name` on `map`, without facts and chargers. `metres` has the way of each robot.
    pub fn report(&self, name: &str, map: Option<&GridMap>, metres: &[f64], results: &Results) -> Report {
        let builder = ReportBuilder::new(self, map, results.duration);
        let mut report = Report::new(format!("Fleet run: {name}"));
        report.subtitle = subtitle(results);
        report.summary = results.rows();
        report
            .summary
            .extend(ResourceFigures::groups(&self.resource_figures(builder.end)));
        report.map = map.map(MapPicture::of_grid);
        report.duration = builder.end;
        report.terms = Terms::default()
            .named()
            .iter()
            .map(|(name, _)| (*name).to_owned())
            .collect();
        report.robots = builder.robots(metres);
        report.tasks = (0..self.lifecycles.len())
            .filter_map(|k| builder.task(k))
            .collect();
        report.task_series = builder.task_series();
        report.message_series = message_series(self);
        report.message_table = message_table(self);
        report.events = self
            .notes
            .iter()
            .map(|(t, note)| builder.event(*t, note))
            .collect();
        report
    }
}

fn subtitle(results: &Results) -> String {
    let end = if results.complete {
        "all tasks ended"
    } else {
        "stopped before all tasks ended"
    };
    format!(
        "{} robots, {} tasks, {}: {end}",
        results.robots,
        results.tasks.submitted,
        clock(results.duration)
    )
}

struct ReportBuilder<'a> {
    cast: &'a Cast,
    map: Option<&'a GridMap>,
    log: &'a RunLog,
    end: f64,
    /// For each task, the robots that were at it, with when, in order of time.
    efforts: Vec<Vec<(f64, f64, usize)>>,
}

impl<'a> ReportBuilder<'a> {
    fn new(log: &'a RunLog, map: Option<&'a GridMap>, end: f64) -> Self {
        let mut builder = ReportBuilder {
            cast: &log.cast,
            map,
            log,
            end,
            efforts: vec![Vec::new(); log.lifecycles.len()],
        };
        for (robot, body) in log.bodies.iter().enumerate() {
            for (from, to, doing) in builder.spans(body).collect::<Vec<_>>() {
                if let Some(task) = at_task(doing).and_then(|(task, _)| log.tasks.get(&task)) {
                    builder.efforts[*task].push((from, to, robot));
                }
            }
        }
        for efforts in &mut builder.efforts {
            efforts.sort_by(|a, b| a.0.total_cmp(&b.0));
        }
        builder
    }

    /// When the robot that finished a task, or last tried, set out.
    fn set_out(&self, task: usize) -> Option<f64> {
        let efforts = &self.efforts[task];
        let (_, _, last) = efforts.last()?;
        let its_own = efforts.iter().rev().take_while(|(_, _, robot)| robot == last);
        its_own.last().map(|(from, _, _)| *from)
    }

    fn robot_name(&self, robot: usize) -> &str {
        &self.cast.robots[robot].name
    }

    fn robots(&self, metres: &[f64]) -> Vec<RobotTrack> {
        let mut done = vec![0; self.cast.robots.len()];
        let lifecycles = self
            .log
            .lifecycles
            .iter()
            .filter(|lifecycle| lifecycle.phase == Some(Phase::Done));
        lifecycles
            .filter_map(|lifecycle| lifecycle.robot)
            .for_each(|robot| done[robot] += 1);
        let tracks = self
            .cast
            .robots
            .iter()
            .zip(metres)
            .enumerate()
            .map(|(k, (named, metres))| {
                let body = &self.log.bodies[k];
                let mut track = RobotTrack {
                    id: named.robot.id().to_string(),
                    name: named.name.clone(),
                    abilities: named.robot.abilities().iter().map(ToString::to_string).collect(),
                    keyframes: body.keyframes.clone(),
                    states: self.states(named.robot.id(), body),
                    bars: self.bars(k, body),
                    battery: body.charge.clone(),
                    distance: *metres,
                    done: done[k],
                };
                if track.keyframes.is_empty() {
                    track
                        .keyframes
                        .extend(point(named.robot.pose().place.point()).map(|[x, y]| [0.0, x, y]));
                }
                track.thin(TOLERANCE);
                track
            });
        tracks.collect()
    }

    /// What a body did, each with its end.
    fn spans<'b>(&self, body: &'b BodyLog) -> impl Iterator<Item = (f64, f64, &'b Doing)> {
        let ends = body.spans.iter().skip(1).map(|(from, _)| *from).chain([self.end]);
        let spans = body
            .spans
            .iter()
            .zip(ends)
            .map(|((from, doing), to)| (*from, to, doing));
        spans.filter(|(from, to, _)| to > from)
    }

    /// What state a robot was in. Out of reach counts before whatever it did meanwhile, but for being out of order.
    fn states(&self, robot: RobotId, body: &BodyLog) -> Vec<StateSpan> {
        let cuts = self.cuts(robot);
        let mut states: Vec<StateSpan> = Vec::new();
        for (from, to, doing) in self.spans(body) {
            let edges = cuts.iter().flat_map(|(cut, heal)| [*cut, *heal]);
            let mut times: Vec<f64> = edges.filter(|edge| from < *edge && *edge < to).collect();
            times.extend([from, to]);
            times.sort_by(f64::total_cmp);
            for pair in times.windows(2).filter(|pair| pair[0] < pair[1]) {
                let cut = cuts.iter().any(|(cut, heal)| *cut <= pair[0] && pair[1] <= *heal);
                let kind = match doing.state {
                    RobotState::Broken => RobotState::Broken,
                    _ if cut => RobotState::CutOff,
                    kind => kind,
                };
                match states
                    .last_mut()
                    .filter(|last| last.kind == kind && last.to == pair[0])
                {
                    Some(last) => last.to = pair[1],
                    None => states.push(StateSpan::from((pair[0], pair[1], kind))),
                }
            }
        }
        states
    }

    /// When a robot was out of reach of the coordinator.
    fn cuts(&self, robot: RobotId) -> Vec<(f64, f64)> {
        let partitions = self.cast.partitions.iter();
        partitions
            .filter(|cut| cut.robots.contains(&robot))
            .map(|cut| (cut.from.as_secs_f64(), cut.until.as_secs_f64()))
            .collect()
    }

    fn bars(&self, robot: usize, body: &BodyLog) -> Vec<Bar> {
        let bar = |(from, to, doing): (f64, f64, &Doing)| {
            let (task, kind) = at_task(doing)?;
            let task = *self.log.tasks.get(&task)?;
            let lifecycle = &self.log.lifecycles[task];
            let broke = || body.spans.contains(&(to, Doing::new(RobotState::Broken, None)));
            let outcome = match lifecycle.phase {
                Some(Phase::Done) if lifecycle.robot == Some(robot) => BarOutcome::Done,
                Some(Phase::Failed(_)) => BarOutcome::Failed,
                _ if broke() => BarOutcome::Failed,
                _ => BarOutcome::Stopped,
            };
            Some(Bar {
                task: self.report_index(task)?,
                from,
                to,
                kind,
                outcome,
            })
        };
        self.spans(body).filter_map(bar).collect()
    }

    /// The index of a task in the report, which has those that were submitted, in order.
    fn report_index(&self, task: usize) -> Option<usize> {
        self.log.lifecycles[task].submitted?;
        Some(task)
    }

    /// Tasks are submitted in the order of the log, so those that were not are at its end.
    fn task(&self, k: usize) -> Option<TaskStory> {
        let (named, lifecycle) = (&self.cast.tasks[k], &self.log.lifecycles[k]);
        let task = &named.task;
        let submitted = lifecycle.submitted?;
        let seconds = |time: Option<UtcTime>| time.map(UtcTime::as_secs_f64);
        let ended = lifecycle.ended.filter(|_| lifecycle.phase == Some(Phase::Done));
        Some(TaskStory {
            id: task.id().to_string(),
            name: named.name.clone(),
            priority: task.priority(),
            needs: task.needs().iter().map(ToString::to_string).collect(),
            stops: self.stops(task),
            submitted: Some(submitted),
            release: seconds(task.release()),
            due: seconds(task.due()),
            deadline: seconds(task.deadline()),
            started: self.set_out(k),
            finished: lifecycle.ended,
            outcome: outcome(lifecycle),
            reason: self.reason(lifecycle),
            robot: lifecycle.robot,
            lateness: ended
                .zip(seconds(task.due()))
                .map_or(0.0, |(ended, due)| (ended - due).max(0.0)),
            log: lifecycle
                .log
                .iter()
                .map(|(t, step)| LogLine {
                    t: *t,
                    text: self.step(step),
                })
                .collect(),
            auctions: lifecycle.auctions.clone(),
        })
    }

    fn stops(&self, task: &Task) -> Vec<[f64; 2]> {
        let of = |stop: &Stop| {
            let centre = |map: &GridMap| map.cell_at(stop.place).ok().map(|cell| map.centre(cell));
            stop.place.point().or_else(|| centre(self.map?))
        };
        task.stops().iter().filter_map(|stop| point(of(stop))).collect()
    }

    fn reason(&self, lifecycle: &Lifecycle) -> Option<String> {
        match &lifecycle.phase {
            _ if lifecycle.rejected.is_some() => lifecycle.rejected.clone(),
            Some(Phase::Failed(reason)) => Some(reason.clone()),
            Some(phase) if phase.is_terminal() => None,
            _ if lifecycle.unsold.is_empty() => None,
            _ => Some(format!(
                "nobody could take it: {}",
                refusals(self.log, &lifecycle.unsold)
            )),
        }
    }

    fn step(&self, step: &Step) -> String {
        match step {
            Step::Unsold(why) => {
                format!(
                    "Nobody could take it: {}. It is offered again.",
                    refusals(self.log, why)
                )
            }
            Step::Awarded { robot, cost } => format!("Awarded to {} for {cost:.1}.", self.robot_name(*robot)),
            Step::Together => "All of its team are there.".into(),
            Step::Began(robot) => format!("{} began work.", self.robot_name(*robot)),
            Step::StopDone(stops) => format!("Stop {stops} finished."),
            Step::Reopened(Reopened::Forfeited(why)) => format!("Open again: {why}."),
            Step::Reopened(Reopened::Failed(reason)) => format!("Open again: the attempt failed, {reason}."),
            Step::Reopened(Reopened::Replanned) => "Open again: another robot is to do it.".into(),
            Step::Reopened(Reopened::RobotLost) => "Open again: its robot fell silent.".into(),
            Step::Reopened(Reopened::Unanswered) => {
                "Open again: the robot that won it never answered.".into()
            }
            Step::Reopened(_) => "Open again.".into(),
            Step::Stopped(robot, why) => {
                let why = match why {
                    StopReason::Later => "something else comes first".into(),
                    StopReason::Cancelled => "it was cancelled".into(),
                    StopReason::Revoked => "it is another robot's now".into(),
                    StopReason::Lost(why) => why.to_string(),
                    _ => "told to".into(),
                };
                format!("{} stopped it: {why}.", self.robot_name(*robot))
            }
            Step::Ended(Phase::Done) => "Done.".into(),
            Step::Ended(Phase::Cancelled) => "Cancelled.".into(),
            Step::Ended(Phase::Failed(reason)) => format!("Given up: {reason}."),
            Step::Ended(_) => "Ended.".into(),
        }
    }

    fn event(&self, t: f64, note: &Note) -> FleetEvent {
        let of = |robot: &usize, what: &str| format!("{} {what}", self.robot_name(*robot));
        let fault = |robot, what| (FleetEventKind::Fault, of(robot, what));
        let recovery = |robot, what| (FleetEventKind::Recovery, of(robot, what));
        let (kind, text) = match note {
            Note::Text(kind, text) => (*kind, text.clone()),
            Note::Broke(robot) => fault(robot, "broke down"),
            Note::Empty(robot) => fault(robot, "stopped with an empty battery"),
            Note::Repaired(robot) => recovery(robot, "is up again"),
            Note::Lost(robot) => fault(robot, "is lost: its tasks are open again"),
            Note::Back(robot) => recovery(robot, "reports again"),
            Note::Mode { robot, before, after } => {
                let kind = match before < after {
                    true => FleetEventKind::Fault,
                    false => FleetEventKind::Recovery,
                };
                let how = match after {
                    Mode::Centralized => "is led by a coordinator",
                    Mode::Hybrid => "chooses in its cell, with advice",
                    Mode::Distributed => "chooses with the robots that it hears",
                    Mode::Alone => "hears nobody",
                };
                let again = match kind {
                    FleetEventKind::Recovery => " again",
                    _ => "",
                };
                (kind, format!("{} {how}{again}", self.robot_name(*robot)))
            }
            Note::Partition { number, begins } => {
                let cut = self.cast.partitions.get(*number);
                let (robots, are) = match cut.map_or(0, |cut| cut.robots.len()) {
                    1 => ("1 robot".to_owned(), "is"),
                    count => (format!("{count} robots"), "are"),
                };
                match begins {
                    true => (FleetEventKind::Fault, format!("{robots} {are} cut off")),
                    false => (
                        FleetEventKind::Recovery,
                        format!("{robots} {are} connected again"),
                    ),
                }
            }
        };
        FleetEvent { t, kind, text }
    }

    /// At about 200 moments: how many tasks wait, are worked at, are done and have failed.
    fn task_series(&self) -> TaskSeries {
        let moments = 200;
        let mut series = TaskSeries::default();
        for k in 0..=moments {
            let t = self.end * f64::from(k) / f64::from(moments);
            let before = |time: Option<f64>| time.is_some_and(|time| time <= t);
            let (mut open, mut running, mut done, mut failed) = (0.0, 0.0, 0.0, 0.0);
            for (lifecycle, efforts) in self.log.lifecycles.iter().zip(&self.efforts) {
                let at_it = |(from, to, _): &(f64, f64, usize)| *from <= t && t < *to;
                match (before(lifecycle.ended), &lifecycle.phase) {
                    _ if !before(lifecycle.submitted) => {}
                    (true, Some(Phase::Done)) => done += 1.0,
                    (true, _) => failed += 1.0,
                    (false, _) if efforts.iter().any(at_it) => running += 1.0,
                    (false, _) => open += 1.0,
                }
            }
            series.t.push(t);
            series.open.push(open);
            series.running.push(running);
            series.done.push(done);
            series.failed.push(failed);
        }
        series
    }
}

/// The task that a body is at, and what it does for it.
fn at_task(doing: &Doing) -> Option<(TaskId, BarKind)> {
    let kind = match doing.state {
        RobotState::Travel => BarKind::Travel,
        _ => BarKind::Work,
    };
    Some((doing.task?, kind))
}

fn outcome(lifecycle: &Lifecycle) -> TaskOutcome {
    match &lifecycle.phase {
        Some(Phase::Done) => TaskOutcome::Done,
        Some(Phase::Cancelled) => TaskOutcome::Cancelled,
        Some(Phase::Failed(_)) => TaskOutcome::Failed,
        _ if lifecycle.rejected.is_some() => TaskOutcome::Failed,
        _ => TaskOutcome::Unserved,
    }
}

/// Why nobody took a task, in words: "31 robots: cannot inspect; 1 robot: is charging".
fn refusals(log: &RunLog, groups: &[(Decline, usize)]) -> String {
    let group = |(why, count): &(Decline, usize)| match count {
        1 => format!("1 robot: {}", super::log::refusal(log, why)),
        count => format!("{count} robots: {}", super::log::refusal(log, why)),
    };
    groups.iter().map(group).collect::<Vec<_>>().join("; ")
}

fn point(point: Option<Point>) -> Option<[f64; 2]> {
    point.map(|point| [point.x(), point.y()])
}

fn message_series(log: &RunLog) -> MessageSeries {
    let intervals = &log.intervals;
    let used = (0..log.kinds.len()).filter(|kind| log.kinds[*kind].sent > 0);
    let count = |kind: usize| MessageCount {
        name: kind_name(kind).into(),
        count: intervals
            .iter()
            .map(|(counts, _)| f64::from(counts[kind]))
            .collect(),
    };
    MessageSeries {
        t: (0..intervals.len()).map(|k| k as f64 * INTERVAL).collect(),
        kinds: used.map(count).collect(),
        lost: intervals.iter().map(|(_, lost)| f64::from(*lost)).collect(),
    }
}

fn message_table(log: &RunLog) -> Vec<MessageRow> {
    let rows = log
        .kinds
        .iter()
        .enumerate()
        .filter(|(_, traffic)| traffic.sent > 0);
    let row = |(kind, traffic): (usize, &super::log::Traffic)| MessageRow {
        kind: kind_name(kind).into(),
        sent: traffic.sent,
        delivered: traffic.delivered,
        lost: traffic.lost,
        bytes: traffic.bytes,
    };
    rows.map(row).collect()
}
