//! Judges a body at its goal: whether it is there, faces the right way, and stays there while it works.

use core::f64::consts::TAU;

use super::command::Target;
use super::course::Course;
use super::state::BodyState;
use crate::movement::Way;
use crate::place::{Place, Point};
use crate::time::Time;

/// A body within this many radians of a heading faces it.
const FACING: f64 = 0.1;
/// One within this many metres of its stop stands on it.
const ON_STOP: f64 = 0.08;
/// Work fails when its body has left its room this often at one stop.
const STRAYS: u32 = 3;

pub(super) const LEAVES_ROOM: &str =
    "the body leaves its room while it works: make it hold its place, or state its `dock`";

#[derive(Debug, Default)]
pub(super) struct Arrival {
    /// Where the body's work has begun under traffic control, and how far its pose may get from there.
    post: Option<(Point, f64)>,
    /// Whether the robot has been without its room since, and whether its own body was the cause.
    has_lost_room: bool,
    has_strayed: bool,
    /// How often its work was halted for that, and when last.
    strays: u32,
    halted: Option<Time>,
}

/// By how many metres a body has missed the end of a drive without traffic control, if it has.
pub(super) fn miss(state: &BodyState, end: Place) -> Option<f64> {
    let metres = state
        .distance_to_goal
        .or_else(|| Some(state.pose?.place.point()?.distance(end.point()?)))?;
    (metres > state.goal_tolerance?).then_some(metres)
}

/// The last adjustment that a body at its goal needs, to face a `heading` and to stand on its stop.
///
/// Anywhere within the fleet's tolerance counts as there. A body that was not `sent_to` the stop can often do better.
pub(super) fn adjustment(
    state: &BodyState,
    sent_to: Option<Place>,
    heading: Option<f64>,
    course: &Course,
) -> Option<Target> {
    let pose = state.pose?;
    let place = course.stop().map_or(pose.place, Place::Point);
    let is_askew =
        heading.is_some_and(|heading| libm::remainder(heading - pose.heading(), TAU).abs() > FACING);
    let apart = pose
        .place
        .point()
        .zip(course.stop())
        .map_or(0.0, |(here, stop)| here.distance(stop));
    let is_beside = sent_to != Some(place) && apart > ON_STOP + state.footprint.pose_error();
    (is_askew || is_beside).then_some(Target {
        place,
        heading,
        leeway: course.tolerance(),
        speed_limit: None,
    })
}

impl Arrival {
    /// The body begins to work or to charge `here`, in a room of this `tolerance`.
    pub(super) fn begin_work(&mut self, here: Option<Point>, tolerance: Option<f64>, state: &BodyState) {
        // A body moves all over its dock, so it must stop as soon as it has lost that.
        let play = |tolerance: f64| {
            if state.footprint.dock() > 0.0 {
                0.0
            } else {
                tolerance + state.footprint.pose_error()
            }
        };
        (self.post, self.has_lost_room, self.has_strayed) = (here.zip(tolerance.map(play)), false, false);
    }

    /// Returns whether a body that works `here` must be halted. Noise at the edge of its room only costs a new claim.
    pub(super) fn has_left(&mut self, now: Time, here: Option<Point>, course: &Course) -> bool {
        self.has_lost_room |= course.lacks_room();
        self.has_strayed |= course.way() == Some(&Way::Strayed);
        let is_far = self
            .post
            .zip(here)
            .is_some_and(|((post, play), here)| here.distance(post) >= play);
        if self.has_strayed && is_far {
            (self.strays, self.halted) = (self.strays + 1, Some(now));
        }
        self.has_lost_room && is_far
    }

    /// Whether the body's work was halted just `now`, because it has strayed. The robot may have new floor already.
    pub(super) fn has_just_strayed(&self, now: Time) -> bool {
        self.halted == Some(now)
    }

    pub(super) const fn keeps_leaving(&self) -> bool {
        self.strays >= STRAYS
    }
}
