//! What a report shows: plain data, filled by whoever ran the fleet.
//!
//! Times are seconds since the run began, places metres with the y axis up. Robots and tasks are named by their index
//! in [`Report::robots`] and [`Report::tasks`], which keeps the file small. Numbers must be finite; they are written
//! with two decimals, three below ten.

use std::fmt::Display;

use fleet_core::Priority;
use serde::{Deserialize, Serialize};

use crate::picture::MapPicture;

/// Everything that the HTML report of one run shows. Times are seconds since the run began.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
#[serde(default)]
pub struct Report {
    /// The heading of the page.
    pub title: String,
    /// One line below the heading; may be empty.
    pub subtitle: String,
    /// How the run was made: seed, strategy, objective, command line.
    pub facts: Vec<Fact>,
    /// The results of the run, in groups. Put the most important ones first.
    pub summary: Vec<SummaryGroup>,
    /// The obstacles, if there are any.
    pub map: Option<MapPicture>,
    /// The part of the plane to show where there is no map. Empty: whatever holds all robots and tasks. With a map, only
    /// `min_x` and `min_y` count: they are its lower left corner.
    pub bounds: Bounds,
    /// Where robots charge.
    pub chargers: Vec<[f64; 2]>,
    /// The length of the run, in seconds.
    pub duration: f64,
    /// The names of the terms of a bid, in the order of [`BidStory::terms`].
    pub terms: Vec<String>,
    /// What each robot did. Other parts of the report name a robot by its index here.
    pub robots: Vec<RobotTrack>,
    /// What became of each task. Other parts of the report name a task by its index here.
    pub tasks: Vec<TaskStory>,
    /// How many tasks were in which state, over time.
    pub task_series: TaskSeries,
    /// How many messages were sent and lost, over time.
    pub message_series: MessageSeries,
    /// The messages of the whole run, by kind.
    pub message_table: Vec<MessageRow>,
    /// What happened to the fleet as a whole: failures, partitions, changes of strategy. In order of time.
    pub events: Vec<FleetEvent>,
}

impl Report {
    /// Creates a report without content.
    pub fn new(title: impl Into<String>) -> Self {
        Report {
            title: title.into(),
            ..Report::default()
        }
    }
}

/// A label and its value, as a person reads them.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Fact {
    /// The name of the fact, such as `seed`.
    pub label: String,
    /// The value of the fact as text, with its unit.
    pub value: String,
}

impl Fact {
    /// Creates a fact from any value that can be printed.
    pub fn new(label: impl Into<String>, value: impl Display) -> Self {
        Fact {
            label: label.into(),
            value: value.to_string(),
        }
    }
}

/// Results that belong together.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SummaryGroup {
    /// The heading of the group.
    pub title: String,
    /// The results in the group, one for each row.
    pub rows: Vec<Fact>,
}

/// A rectangle of the plane.
#[derive(Clone, Copy, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct Bounds {
    /// The x of the left edge, in metres.
    pub min_x: f64,
    /// The y of the lower edge, in metres.
    pub min_y: f64,
    /// The x of the right edge, in metres.
    pub max_x: f64,
    /// The y of the upper edge, in metres.
    pub max_y: f64,
}

/// What one robot did.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
#[serde(default)]
pub struct RobotTrack {
    /// The id of the robot.
    pub id: String,
    /// The name that people use for the robot.
    pub name: String,
    /// The abilities of the robot.
    pub abilities: Vec<String>,
    /// The robot's positions as `[t, x, y]`, in order of time. It moves in a straight line between two.
    pub keyframes: Vec<[f64; 3]>,
    /// The robot's states, in order of time and without overlaps. In a gap the robot was idle.
    pub states: Vec<StateSpan>,
    /// The robot's work on tasks, in order of time.
    pub bars: Vec<Bar>,
    /// The robot's battery as `[t, level]`, with the level from 0 to 1. Empty if it has no battery.
    pub battery: Vec<[f64; 2]>,
    /// The metres that the robot drove.
    pub distance: f64,
    /// The number of tasks that the robot finished.
    pub done: usize,
}

/// The state of a robot for a while.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[serde(from = "(f64, f64, RobotState)", into = "(f64, f64, RobotState)")]
pub struct StateSpan {
    /// When the robot entered the state, in seconds since the run began.
    pub from: f64,
    /// When the robot left the state, in seconds since the run began.
    pub to: f64,
    /// The state that the robot was in.
    pub kind: RobotState,
}

impl From<(f64, f64, RobotState)> for StateSpan {
    fn from((from, to, kind): (f64, f64, RobotState)) -> Self {
        StateSpan { from, to, kind }
    }
}

impl From<StateSpan> for (f64, f64, RobotState) {
    fn from(span: StateSpan) -> Self {
        (span.from, span.to, span.kind)
    }
}

/// What a robot is doing.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RobotState {
    /// The robot has no work.
    #[default]
    Idle,
    /// The robot drives to a stop of a task.
    Travel,
    /// The robot works at a stop.
    Work,
    /// The robot drives to a charger.
    ToCharger,
    /// The robot is at a charger.
    Charging,
    /// The robot has broken down.
    Broken,
    /// The robot is intact, but cannot reach the rest of the fleet.
    CutOff,
}

/// A robot's time on one task: a bar of the Gantt chart.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[serde(from = "BarTuple", into = "BarTuple")]
pub struct Bar {
    /// The index of the task in [`Report::tasks`].
    pub task: usize,
    /// The start of the bar, in seconds since the run began.
    pub from: f64,
    /// The end of the bar, in seconds since the run began.
    pub to: f64,
    /// What the robot did.
    pub kind: BarKind,
    /// How the robot's time on the task ended.
    pub outcome: BarOutcome,
}

type BarTuple = (usize, f64, f64, BarKind, BarOutcome);

impl From<BarTuple> for Bar {
    fn from((task, from, to, kind, outcome): BarTuple) -> Self {
        Bar {
            task,
            from,
            to,
            kind,
            outcome,
        }
    }
}

impl From<Bar> for BarTuple {
    fn from(bar: Bar) -> Self {
        (bar.task, bar.from, bar.to, bar.kind, bar.outcome)
    }
}

/// What a robot did for a task.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BarKind {
    /// The robot drove to a stop.
    #[default]
    Travel,
    /// The robot worked at a stop.
    Work,
}

/// How a robot's time on a task ended.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BarOutcome {
    /// The robot's time on the task ended as planned.
    #[default]
    Done,
    /// The robot let go of the task, or the run ended.
    Stopped,
    /// The robot or the task failed.
    Failed,
}

/// What became of one task, and why.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
#[serde(default)]
pub struct TaskStory {
    /// The id of the task. A link can name it, as in `#task=12`; otherwise the number counts as an index.
    pub id: String,
    /// The name that people use for the task.
    pub name: String,
    /// The priority of the task.
    pub priority: Priority,
    /// The abilities that the task needs.
    pub needs: Vec<String>,
    /// The positions of the task's stops as `[x, y]`, in order.
    pub stops: Vec<[f64; 2]>,
    /// When the task was submitted, in seconds since the run began.
    pub submitted: Option<f64>,
    /// When work on the task may begin, in seconds since the run began.
    pub release: Option<f64>,
    /// When the task should be finished, in seconds since the run began.
    pub due: Option<f64>,
    /// When the task must be finished, in seconds since the run began.
    pub deadline: Option<f64>,
    /// When the last robot that had the task set out for it, in seconds since the run began.
    pub started: Option<f64>,
    /// When the task ended in any way, in seconds since the run began.
    pub finished: Option<f64>,
    /// How the task ended.
    pub outcome: TaskOutcome,
    /// Why the task was not done, if it was not.
    pub reason: Option<String>,
    /// The index of the last robot that had the task.
    pub robot: Option<usize>,
    /// The seconds by which the task missed its due time; 0 if it did not.
    pub lateness: f64,
    /// What happened to the task, in order of time.
    pub log: Vec<LogLine>,
    /// Each award of the task, in order of time.
    pub auctions: Vec<AuctionStory>,
}

/// How a task ended.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TaskOutcome {
    /// A robot finished the task.
    Done,
    /// The fleet gave the task up, with a reason.
    Failed,
    /// The task was cancelled.
    Cancelled,
    /// The task had not ended when the run did.
    #[default]
    Unserved,
}

/// A line in the log of a task.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
#[serde(from = "(f64, String)", into = "(f64, String)")]
pub struct LogLine {
    /// When the event happened, in seconds since the run began.
    pub t: f64,
    /// What happened to the task, in words.
    pub text: String,
}

impl From<(f64, String)> for LogLine {
    fn from((t, text): (f64, String)) -> Self {
        LogLine { t, text }
    }
}

impl From<LogLine> for (f64, String) {
    fn from(line: LogLine) -> Self {
        (line.t, line.text)
    }
}

/// One decision about who should do a task.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
#[serde(default)]
pub struct AuctionStory {
    /// When the auction opened, in seconds since the run began.
    pub opened: f64,
    /// When the auction was decided, in seconds since the run began.
    pub closed: f64,
    /// The epoch that the winner was to own the task under, as it is written for people.
    pub epoch: String,
    /// The index of the robot that won, if one did.
    pub winner: Option<usize>,
    /// What more there is to say, for example why the cheapest bid did not win.
    pub note: Option<String>,
    /// What the robots bid, in any order.
    pub bids: Vec<BidStory>,
    /// The number of bids that are not listed. They are all higher than the listed ones, except the winner's.
    pub left_out: usize,
    /// The robots that could not do the task, grouped by reason.
    pub declined: Vec<Declined>,
    /// The indices of the robots that were asked and did not answer.
    pub silent: Vec<usize>,
}

impl AuctionStory {
    /// Notes that `robot` declined for `reason`.
    pub fn decline(&mut self, robot: usize, reason: &str) {
        match self.declined.iter_mut().find(|group| group.reason == reason) {
            Some(group) => group.robots.push(robot),
            None => self.declined.push(Declined {
                reason: reason.to_owned(),
                robots: vec![robot],
            }),
        }
    }

    /// Keeps the `count` cheapest bids and that of the winner, and counts the others as left out.
    pub fn keep_best(&mut self, count: usize) {
        let before = self.bids.len();
        self.bids
            .sort_by(|a, b| a.cost.total_cmp(&b.cost).then(a.robot.cmp(&b.robot)));
        let (winner, mut rank) = (self.winner, 0..);
        self.bids
            .retain(|bid| rank.next().is_some_and(|rank: usize| rank < count) || Some(bid.robot) == winner);
        self.left_out += before - self.bids.len();
    }
}

/// One robot's bid.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
#[serde(from = "(usize, f64, Vec<f64>)", into = "(usize, f64, Vec<f64>)")]
pub struct BidStory {
    /// The index of the robot.
    pub robot: usize,
    /// What the task would add to the cost of the robot's schedule.
    pub cost: f64,
    /// The parts of the cost, in the order of [`Report::terms`].
    pub terms: Vec<f64>,
}

impl From<(usize, f64, Vec<f64>)> for BidStory {
    fn from((robot, cost, terms): (usize, f64, Vec<f64>)) -> Self {
        BidStory { robot, cost, terms }
    }
}

impl From<BidStory> for (usize, f64, Vec<f64>) {
    fn from(bid: BidStory) -> Self {
        (bid.robot, bid.cost, bid.terms)
    }
}

/// The robots that declined for one reason.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Declined {
    /// Why the robots declined the task, in words.
    pub reason: String,
    /// The indices of the robots in [`Report::robots`].
    pub robots: Vec<usize>,
}

/// How many tasks were in which state. All lists are as long as `t`.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
#[serde(default)]
pub struct TaskSeries {
    /// The times at which the tasks were counted, in seconds and in order.
    pub t: Vec<f64>,
    /// At each time, the number of submitted tasks that no robot works on.
    pub open: Vec<f64>,
    /// At each time, the number of tasks that a robot drives to or works on.
    pub running: Vec<f64>,
    /// At each time, the number of tasks finished so far.
    pub done: Vec<f64>,
    /// At each time, the number of tasks failed or cancelled so far.
    pub failed: Vec<f64>,
}

/// How many messages were sent in each interval. All lists are as long as `t`.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
#[serde(default)]
pub struct MessageSeries {
    /// When the intervals began, in order.
    pub t: Vec<f64>,
    /// The messages sent, by kind or class; at most eight are told apart by colour.
    pub kinds: Vec<MessageCount>,
    /// The number of messages that were lost in each interval.
    pub lost: Vec<f64>,
}

/// The messages of one kind or class over time.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct MessageCount {
    /// The name of the kind or class of messages.
    pub name: String,
    /// The number of these messages that were sent in each interval.
    pub count: Vec<f64>,
}

/// The messages of one kind over the whole run.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct MessageRow {
    /// The name of the kind of messages.
    pub kind: String,
    /// The number of messages that were sent.
    pub sent: u64,
    /// The number of copies that arrived. Duplicates and broadcasts can make it higher than `sent`.
    pub delivered: u64,
    /// The number of messages that were lost.
    pub lost: u64,
    /// The bytes sent.
    pub bytes: u64,
}

/// Something that happened to the fleet.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct FleetEvent {
    /// When the event happened, in seconds since the run began.
    pub t: f64,
    /// Whether the event is a fault, a recovery or a note.
    pub kind: FleetEventKind,
    /// What happened to the fleet, in words.
    pub text: String,
}

/// What an event means for the fleet.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FleetEventKind {
    /// The event is neither a fault nor a recovery.
    #[default]
    Note,
    /// Something failed.
    Fault,
    /// Something works again.
    Recovery,
}
