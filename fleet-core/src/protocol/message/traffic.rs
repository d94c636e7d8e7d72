//! What robots and the leader tell each other about floor.
//!
//! A robot holds floor under a *claim*. It makes a claim while it stands: "I am here, and will not use what I was granted
//! before". Within a claim, steps are only added, and have absolute numbers. So lost, late and repeated frames do no harm.

use alloc::string::String;
use alloc::vec::Vec;
use core::num::NonZeroU16;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::condition::{LoadMismatch, PoseDoubt};
use crate::place::Point;
use crate::time::Time;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum TrafficMessage {
    /// A witness wants a report, to know that the robot keeps to grants.
    Ask,
    Report(Report),
    Answer(Answer),
    /// With the robot's restart count, and the time of its clock. It is sent also without traffic control.
    Body(u32, Time, BodyNews),
    /// A person has confirmed the pose that the robot doubts, with this restart count and under this number.
    ConfirmPose(u32, u32),
}

/// In millimetres a second.
pub(crate) type SpeedLimit = Option<NonZeroU16>;

/// Where a body may be without a claim: its last believed place, and the one that its robot doubts.
pub(crate) type Sightings = [Option<Point>; 2];

/// Why a body gets no command until a person acts. New variants come last.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Trouble {
    Fallen,
    Doubted(PoseDoubt),
    Manual,
}

/// What is unusual about a robot's body. It grants nothing, so a witness forgets it unless the robot repeats it.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct BodyNews {
    /// Whether the body stops at the end of each drive, so that it needs long ones.
    pub(crate) stops_at_ends: bool,
    /// The latest drive of the present trip that could not go on.
    pub(crate) obstruction: Option<Obstruction>,
    pub(crate) mismatch: Option<LoadMismatch>,
    pub(crate) trouble: Option<Trouble>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Obstruction {
    /// The numbers of the first and of the latest such drive of the trip. A process counts them.
    pub(crate) numbers: [u32; 2],
    /// Where the body has stopped, the next point of its granted way, and the goal of the trip.
    pub(crate) at: Point,
    pub(crate) towards: Option<Point>,
    pub(crate) goal: Option<Point>,
    pub(crate) words: String,
    /// Whether the body has yet to get past that spot, and whether it has been stopped for so long that people should know.
    pub(crate) is_there: bool,
    pub(crate) has_lasted: bool,
}

impl Obstruction {
    /// The most bytes of the body's words.
    pub(crate) const WORDS: usize = 200;
}

/// What a robot wants of the floor.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Intent {
    /// It works, charges or may not move, and so cannot make way.
    #[default]
    Stand,
    Idle,
    Goal(Point),
}

/// Names a claim.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct ClaimId {
    pub(crate) table: u64,
    /// A table takes only the claim that follows the one that it has. So it refuses those that are late.
    pub(crate) number: u32,
    /// Tells claims of one number apart, such as those of two processes.
    pub(crate) ticket: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Claim {
    pub(crate) id: ClaimId,
    /// Where the robot stood when it made the claim.
    pub(crate) at: Point,
    /// The last step that it has finished.
    pub(crate) reached: u32,
}

/// Orders the reports of one robot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Stamp {
    pub(crate) boot: u32,
    /// Counts the changes of the content. There can be several at one moment.
    pub(crate) revision: u64,
    /// Only the robot compares this with a clock.
    pub(crate) sent: Time,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    pub(crate) stamp: Stamp,
    pub(crate) speed: OrderedFloat<f64>,
    pub(crate) intent: Intent,
    pub(crate) claim: Option<Claim>,
    pub(crate) size: Size,
    pub(crate) sightings: Sightings,
}

/// What the stored table has for a robot.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Answer {
    /// The robot's latest claim. Its number is 0 if there was none.
    pub(crate) claim: ClaimId,
    /// The stamp of the robot's latest report.
    pub(crate) echo: Option<Stamp>,
    /// What has become of the goal of that report.
    pub(crate) target: Option<Target>,
    pub(crate) steps: Option<Steps>,
    /// How long trips take, in percent of the time for the shortest way on an empty floor. `None` until that is measured.
    pub(crate) pace: Option<u16>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Target {
    pub(crate) goal: Point,
    /// Where the robot stands to serve the goal, if there is such a place.
    pub(crate) vertex: Option<Point>,
    /// Whether another robot stands there, and cannot make way.
    pub(crate) is_taken: bool,
}

/// A base, as points.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Steps {
    pub(crate) tolerance: OrderedFloat<f64>,
    /// Where the step of the number `first` ends.
    pub(crate) start: Point,
    pub(crate) first: u32,
    pub(crate) further: Vec<Step>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Step {
    /// The bends and the end.
    pub(crate) points: Vec<Point>,
    pub(crate) by_lift: bool,
    /// In millimetres.
    pub(crate) leeway: u16,
    pub(crate) limit: SpeedLimit,
}

/// The part of a [footprint](crate::movement::Footprint) that the leader needs, in millimetres.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Size {
    pub(crate) radius: Option<u16>,
    pub(crate) pose_error: u16,
    pub(crate) leeway: u16,
    /// In a report, these two are only there while the robot needs room for them at its goal.
    pub(crate) dock: u16,
    pub(crate) loaded_radius: Option<u16>,
    /// Whether the robot carries a load, if its lanes depend on that.
    pub(crate) is_loaded: Option<bool>,
}

impl Size {
    /// Whether the robot has arrived only when it holds more room at its stop.
    pub(crate) const fn needs_dock(self) -> bool {
        self.dock > 0 || self.loaded_radius.is_some()
    }
}
