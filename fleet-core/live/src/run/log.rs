//! Writes down what happens in a run, for its results and its report.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fleet_core::ledger::Phase;
use fleet_core::message::KINDS;
use fleet_core::output::{Awarded, Reopened, StopReason};
use fleet_core::resource::Resource;
use fleet_core::{Bid, Decline, Event, Mode, NodeId, Point, Robot, RobotId, Task, TaskId, Time, wire};
use serde_json::Value;

use super::resources::{ResourceFigures, ResourceLog};
use crate::report::{AuctionStory, BidStory, FleetEventKind, RobotState};

/// Length of the intervals in which messages are counted, in seconds.
pub(super) const INTERVAL: f64 = 10.0;

/// Frames about resources, loads, settings and updates have no kind of their own. They count as one more kind.
const KIND_COUNT: usize = KINDS.len() + 1;

pub(super) fn kind_name(kind: usize) -> &'static str {
    KINDS.get(kind).unwrap_or(&"other")
}

fn kind_of(frame: &[u8]) -> usize {
    wire::kind(frame).unwrap_or(KINDS.len())
}

/// While a body goes on with what it does, its charge is kept at most once in this many seconds.
const CHARGE_INTERVAL: f64 = 30.0;

/// Bids of one auction that are kept; the others are counted.
const BIDS: usize = 12;

/// Keeps what the results and the report of a run need. Times are seconds since the run began.
///
/// Memory grows with robots, tasks and ways driven; with `stories`, also with bids.
pub struct RunLog {
    pub(super) cast: Cast,
    pub(super) resources: ResourceLog,
    pub(super) robots: BTreeMap<RobotId, usize>,
    /// The name of each robot, by the id with which a task names it.
    pub(super) names: BTreeMap<RobotId, String>,
    pub(super) tasks: BTreeMap<TaskId, usize>,
    pub(super) bodies: Vec<BodyLog>,
    pub(super) lifecycles: Vec<Lifecycle>,
    pub(super) kinds: [Traffic; KIND_COUNT],
    /// Messages sent, by kind, and lost, in each interval.
    pub(super) intervals: Vec<([u32; KIND_COUNT], u32)>,
    pub(super) notes: Vec<(f64, Note)>,
    pub(super) awards: u64,
    stories: bool,
    joins_steps: bool,
}

/// The robots and tasks of a run, and when robots are out of reach.
pub(super) struct Cast {
    pub(super) robots: Vec<NamedRobot>,
    /// In the order of submission.
    pub(super) tasks: Vec<NamedTask>,
    pub(super) partitions: Vec<Partition>,
}

pub(super) struct NamedRobot {
    pub(super) name: String,
    pub(super) robot: Robot,
}

pub(super) struct NamedTask {
    pub(super) name: String,
    pub(super) task: Task,
}

pub(super) struct Partition {
    pub(super) from: Duration,
    pub(super) until: Duration,
    pub(super) robots: BTreeSet<RobotId>,
}

/// What a robot's body does. The default is idle.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Doing {
    pub(super) state: RobotState,
    pub(super) task: Option<TaskId>,
}

impl Doing {
    /// The robot is in `state`, for `task` if it drives to one or is at one.
    pub const fn new(state: RobotState, task: Option<TaskId>) -> Self {
        Doing { state, task }
    }
}

/// Something that happened to the fleet as a whole.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Note {
    Broke(usize),
    Empty(usize),
    Repaired(usize),
    Lost(usize),
    Back(usize),
    /// A note from an event log.
    Text(FleetEventKind, String),
    Mode {
        robot: usize,
        before: Mode,
        after: Mode,
    },
    Partition {
        number: usize,
        begins: bool,
    },
}

/// What one robot's body did.
#[derive(Clone, Debug, Default)]
pub(super) struct BodyLog {
    /// Time, place: straight lines in between.
    pub(super) keyframes: Vec<[f64; 3]>,
    /// What it did from when on.
    pub(super) spans: Vec<(f64, Doing)>,
    pub(super) charge: Vec<[f64; 2]>,
    route: Vec<(Time, Point)>,
}

/// What became of one task.
#[derive(Clone, Debug, Default)]
pub(super) struct Lifecycle {
    pub(super) submitted: Option<f64>,
    pub(super) awarded: Option<f64>,
    /// When a robot first worked at it, since it was last open.
    pub(super) started: Option<f64>,
    pub(super) ended: Option<f64>,
    pub(super) phase: Option<Phase>,
    pub(super) robot: Option<usize>,
    pub(super) rejected: Option<String>,
    pub(super) log: Vec<(f64, Step)>,
    pub(super) auctions: Vec<AuctionStory>,
    /// How many robots gave which reason when nobody wanted it, last time; the most frequent reason first.
    pub(super) unsold: Vec<(Decline, usize)>,
}

/// One step in a task's lifecycle.
#[derive(Clone, Debug)]
pub(super) enum Step {
    Together,
    Unsold(Vec<(Decline, usize)>),
    Awarded { robot: usize, cost: f64 },
    Began(usize),
    StopDone(u32),
    Reopened(Reopened),
    Stopped(usize, StopReason),
    Ended(Phase),
}

/// Messages of one kind.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Traffic {
    pub(super) sent: u64,
    pub(super) delivered: u64,
    pub(super) lost: u64,
    pub(super) bytes: u64,
}

impl RunLog {
    /// Creates the log of a run of these named robots and tasks. The tasks are in the order of their submission. Without
    /// `stories` it keeps only what the results need: no bids and no routes.
    pub fn new(
        robots: impl IntoIterator<Item = (String, Robot)>,
        tasks: impl IntoIterator<Item = (String, Task)>,
        resources: &[Resource],
        stories: bool,
    ) -> Self {
        let cast = Cast {
            robots: robots
                .into_iter()
                .map(|(name, robot)| NamedRobot { name, robot })
                .collect(),
            tasks: tasks
                .into_iter()
                .map(|(name, task)| NamedTask { name, task })
                .collect(),
            partitions: Vec::new(),
        };
        let ids = || cast.robots.iter().map(|named| named.robot.id());
        RunLog {
            resources: ResourceLog::new(resources, ids()),
            robots: ids().zip(0..).collect(),
            names: ids()
                .zip(cast.robots.iter().map(|named| named.name.clone()))
                .collect(),
            tasks: cast.tasks.iter().map(|named| named.task.id()).zip(0..).collect(),
            bodies: vec![BodyLog::new(); cast.robots.len()],
            lifecycles: vec![Lifecycle::default(); cast.tasks.len()],
            kinds: Default::default(),
            intervals: Vec::new(),
            notes: Vec::new(),
            awards: 0,
            stories,
            joins_steps: false,
            cast,
        }
    }

    /// Lets what a [body](Self::body) does go on until it does something else. Under traffic control bodies report each
    /// step, and each would be a bar of the report.
    pub fn join_steps(&mut self) {
        self.joins_steps = true;
    }

    /// Adds a time in which `robots` are out of reach. Partitions are numbered in the order of these calls, from 0.
    pub fn add_partition(
        &mut self,
        from: Duration,
        until: Duration,
        robots: impl IntoIterator<Item = RobotId>,
    ) {
        let robots = robots.into_iter().collect();
        self.cast.partitions.push(Partition { from, until, robots });
    }

    /// How the resources were used until `end`.
    pub fn resource_figures(&self, end: f64) -> Vec<ResourceFigures> {
        self.resources.figures(end)
    }

    /// The story of the resources for [`write_with_rooms`](crate::report::write_with_rooms). `None` at a site without resources.
    pub fn resource_story(&self) -> Option<Value> {
        self.resources.story()
    }

    /// How many tasks have ended as done so far.
    pub fn done(&self) -> usize {
        self.lifecycles
            .iter()
            .filter(|lifecycle| lifecycle.phase == Some(Phase::Done))
            .count()
    }

    /// How many robots are at a task, or on their way to one.
    pub fn busy(&self) -> usize {
        let last = |body: &BodyLog| body.spans.last().is_some_and(|(_, doing)| doing.task.is_some());
        self.bodies.iter().filter(|body| last(body)).count()
    }

    /// Since when nothing has moved, if all robots are idle or broken.
    pub fn still_since(&self) -> Option<Duration> {
        let mut since = 0.0_f64;
        for body in &self.bodies {
            match body.spans.last() {
                Some((from, doing)) if matches!(doing.state, RobotState::Idle | RobotState::Broken) => {
                    since = since.max(*from)
                }
                None => {}
                Some(_) => return None,
            }
        }
        Some(Duration::from_secs_f64(since))
    }

    pub(super) fn lifecycle(&mut self, task: TaskId) -> Option<&mut Lifecycle> {
        self.tasks.get(&task).map(|k| &mut self.lifecycles[*k])
    }

    /// Notes that a client submitted `task`.
    pub fn submitted(&mut self, now: f64, task: TaskId) {
        if let Some(lifecycle) = self.lifecycle(task) {
            lifecycle.submitted = Some(now);
        }
    }

    /// Notes that the fleet refused `task` for good.
    pub fn rejected(&mut self, now: f64, task: TaskId, reason: &str) {
        if let Some(lifecycle) = self.lifecycle(task) {
            (lifecycle.rejected, lifecycle.ended) = (Some(reason.to_owned()), Some(now));
        }
    }

    /// Notes that a robot works at a stop of `task`. The first time ends the wait of the task.
    pub fn worked(&mut self, now: f64, task: TaskId) {
        if let Some(lifecycle) = self.lifecycle(task) {
            lifecycle.started.get_or_insert(now);
        }
    }

    /// Notes that the partition with this number begins or ends.
    pub fn partition(&mut self, now: f64, number: usize, begins: bool) {
        self.notes.push((now, Note::Partition { number, begins }));
    }

    /// Counts a frame that arrived.
    pub fn delivered(&mut self, frame: &[u8]) {
        self.kinds[kind_of(frame)].delivered += 1;
    }

    /// Counts a frame that was sent to this many `recipients`, of whose copies this many were `lost`.
    pub fn sent(&mut self, now: f64, frame: &[u8], recipients: u32, lost: u32) {
        let kind = kind_of(frame);
        let traffic = &mut self.kinds[kind];
        traffic.sent += 1;
        traffic.lost += u64::from(lost);
        traffic.bytes += frame.len() as u64 * u64::from(recipients);
        let interval = (now / INTERVAL) as usize;
        if self.intervals.len() <= interval {
            self.intervals.resize(interval + 1, ([0; KIND_COUNT], 0));
        }
        self.intervals[interval].0[kind] += 1;
        self.intervals[interval].1 += lost;
    }

    /// Notes an event of `node`.
    pub fn event(&mut self, now: f64, node: NodeId, event: &Event) {
        let robot_of = |log: &Self, robot: &RobotId| log.robots.get(robot).copied();
        match event {
            Event::Resource { purpose, change } => {
                _ = self.resources.change(now, (node, purpose.clone()), change)
            }
            Event::Awarded(awarded) => self.awarded(now, awarded),
            Event::Unsold { task, declined } => {
                let why = grouped(declined);
                if let Some(lifecycle) = self.lifecycle(*task).filter(|lifecycle| lifecycle.unsold != why) {
                    lifecycle.log.push((now, Step::Unsold(why.clone())));
                    lifecycle.unsold = why;
                }
            }
            Event::Task {
                task,
                phase,
                robot,
                reopened,
                ..
            } => {
                let robot = robot.and_then(|robot| robot_of(self, &robot));
                self.phase(now, *task, phase, robot, reopened.as_ref());
            }
            Event::Stop { task, why } => {
                if let (Some(robot), Some(lifecycle)) = (robot_of(self, &node.robot()), self.lifecycle(*task))
                {
                    lifecycle.log.push((now, Step::Stopped(robot, why.clone())));
                }
            }
            Event::Together(task) => {
                if let Some(lifecycle) = self.lifecycle(*task) {
                    lifecycle.log.push((now, Step::Together));
                }
            }
            Event::RobotLost(robot) => {
                let note = robot_of(self, robot).map(Note::Lost);
                self.notes.extend(note.map(|note| (now, note)));
            }
            &Event::Mode { before, now: after } => {
                let note = |robot| Note::Mode { robot, before, after };
                let note = robot_of(self, &node.robot()).map(note);
                self.notes.extend(note.map(|note| (now, note)));
            }
            Event::RobotJoined(robot) if now > 0.0 => {
                let robot = robot_of(self, robot);
                let lost = |note: &(f64, Note)| robot.is_some_and(|robot| note.1 == Note::Lost(robot));
                if let Some(robot) = robot.filter(|_| self.notes.iter().any(lost)) {
                    self.notes.push((now, Note::Back(robot)));
                }
            }
            _ => {}
        }
    }

    pub(super) fn awarded(&mut self, now: f64, awarded: &Awarded) {
        self.awards += 1;
        let robot = self.robots.get(&awarded.robot).copied();
        let story = self.stories.then(|| auction(self, now, awarded));
        let Some(lifecycle) = self.lifecycle(awarded.task) else {
            return;
        };
        lifecycle.awarded = lifecycle.awarded.or(Some(now));
        if let Some(robot) = robot {
            lifecycle.log.push((
                now,
                Step::Awarded {
                    robot,
                    cost: awarded.cost.value(),
                },
            ));
        }
        lifecycle.auctions.extend(story);
    }

    pub(super) fn phase(
        &mut self,
        now: f64,
        task: TaskId,
        phase: &Phase,
        robot: Option<usize>,
        reopened: Option<&Reopened>,
    ) {
        let Some(lifecycle) = self.lifecycle(task) else {
            return;
        };
        lifecycle.phase = Some(phase.clone());
        lifecycle.robot = robot;
        match (phase, robot) {
            (Phase::Running(0), Some(robot)) => {
                lifecycle.log.push((now, Step::Began(robot)));
            }
            (Phase::Running(stops), _) => lifecycle.log.push((now, Step::StopDone(*stops))),
            (phase, _) if phase.is_terminal() => {
                lifecycle.ended = Some(now);
                lifecycle.log.push((now, Step::Ended(phase.clone())));
            }
            _ => {}
        }
        if reopened.is_some() {
            lifecycle.started = None;
        }
        lifecycle
            .log
            .extend(reopened.map(|why| (now, Step::Reopened(why.clone()))));
    }

    /// Notes what a robot does from now on, at `place`. `charge` is in millionths, and `route` the way that it will drive.
    pub fn body(
        &mut self,
        now: f64,
        robot: RobotId,
        place: Option<Point>,
        doing: Doing,
        charge: Option<u32>,
        route: &[(Time, Point)],
    ) {
        let is_broken = doing.state == RobotState::Broken;
        if is_broken {
            self.resources.lose_all(now, robot);
        }
        let Some(robot) = self.robots.get(&robot).copied() else {
            return;
        };
        let body = &mut self.bodies[robot];
        let broken =
            |span: Option<&(f64, Doing)>| span.is_some_and(|(_, doing)| doing.state == RobotState::Broken);
        match (broken(body.spans.last()), is_broken) {
            (false, true) if charge == Some(0) => self.notes.push((now, Note::Empty(robot))),
            (false, true) => self.notes.push((now, Note::Broke(robot))),
            (true, false) => self.notes.push((now, Note::Repaired(robot))),
            _ => {}
        }
        let goes_on = self.joins_steps && body.spans.last().is_some_and(|(_, last)| *last == doing);
        if !goes_on {
            body.spans.push((now, doing));
        }
        if !goes_on
            || body
                .charge
                .last()
                .is_none_or(|[at, _]| now >= at + CHARGE_INTERVAL)
        {
            body.charge
                .extend(charge.map(|charge| [now, f64::from(charge) / 1e6]));
        }
        if !self.stories {
            return;
        }
        body.follow(now);
        body.keyframes
            .extend(place.map(|point| [now, point.x(), point.y()]));
        body.route = route.to_vec();
    }

    /// Ends the recording at `now`. Drives that are under way are recorded as far as the robots came.
    pub fn finish(&mut self, now: Time) {
        self.bodies
            .iter_mut()
            .for_each(|body| body.follow(now.as_secs_f64()));
    }
}

/// Why a robot has declined, in words. A task can be only for a robot that the run does not have.
pub(super) fn refusal(log: &RunLog, why: &Decline) -> String {
    why.describe(&|id| {
        let name = log.names.get(&RobotId::from_u128(id.as_u128()));
        name.map_or("another robot", String::as_str).to_owned()
    })
}

/// How many robots gave which reason, the most frequent first.
fn grouped(declined: &[(RobotId, Decline)]) -> Vec<(Decline, usize)> {
    let mut counts = BTreeMap::new();
    for (_, why) in declined {
        *counts.entry(why.clone()).or_insert(0) += 1;
    }
    let mut groups: Vec<(Decline, usize)> = counts.into_iter().collect();
    groups.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    groups
}

/// How a task came to its robot. The dearest bids are left out at once: thousands of robots make millions of them.
fn auction(log: &RunLog, closed: f64, awarded: &Awarded) -> AuctionStory {
    let robot = |id: &RobotId| log.robots.get(id).copied();
    let mut story = AuctionStory {
        opened: awarded.opened.as_secs_f64(),
        closed,
        epoch: awarded.epoch.count.to_string(),
        winner: robot(&awarded.robot),
        silent: awarded.silent.iter().filter_map(robot).collect(),
        ..AuctionStory::default()
    };
    let bid = |(id, bid): &(RobotId, Bid)| {
        Some(BidStory {
            robot: robot(id)?,
            cost: bid.cost(),
            terms: bid.terms.named().map(|(_, value)| value).to_vec(),
        })
    };
    story.bids = awarded.bids.iter().filter_map(bid).collect();
    story.keep_best(BIDS);
    for (id, why) in &awarded.declined {
        if let Some(robot) = robot(id) {
            story.decline(robot, &refusal(log, why));
        }
    }
    story
}

impl BodyLog {
    /// Idle until something is heard of it.
    fn new() -> Self {
        BodyLog {
            spans: vec![(0.0, Doing::default())],
            ..BodyLog::default()
        }
    }

    /// Writes down the way driven until `now`.
    fn follow(&mut self, now: f64) {
        let route = std::mem::take(&mut self.route);
        for (at, point) in route {
            if at.as_secs_f64() < now {
                self.keyframes.push([at.as_secs_f64(), point.x(), point.y()]);
            }
        }
    }
}
