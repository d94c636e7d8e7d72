//! All that a body says of itself at one moment: [`BodyState`].

use core::time::Duration;

use crate::movement::Footprint;
use crate::place::Pose;

/// The state of a body. What it does not know is `None`. [`Body::read_state`](super::Body::read_state) returns it.
///
/// # Example
/// This body reports falls, the age of its pose and new localisations, and turns to the headings of stops. A body that
/// wraps another body must pass on both `read_state` and `obey`.
///
/// ```
/// use std::time::Instant;
///
/// use fleet_core::drive::{BodyCommand, BodyState, Mode};
/// use fleet_core::{Body, Place, Pose, Progress, Task, Time};
///
/// /// Stands in for a humanoid. Your driver keeps these fields up to date.
/// struct Humanoid {
///     pose: Pose,
///     measured: Instant,
///     markers_seen: u64,
///     lies: bool,
/// }
///
/// impl Body for Humanoid {
///     fn read_state(&self) -> BodyState {
///         let mut state = BodyState::of(self);
///         state.pose_age = Some(self.measured.elapsed());
///         state.localisations = self.markers_seen; // each increase ends a doubt
///         if self.lies {
///             state.mode = Mode::Fallen;
///             state.footprint = state.footprint.with_radius(0.9).expect("in range");
///         }
///         state
///     }
///
///     fn obey(&mut self, command: BodyCommand<'_>) -> bool {
///         match command {
///             BodyCommand::Turn(to) => self.pose = Pose::new(to.place, to.heading.unwrap_or(self.pose.heading())),
///             other => return other.give_to(self),
///         }
///         true
///     }
///
///     fn drive(&mut self, to: Place) { self.pose = to.into(); }
///     fn work(&mut self, _: &Task, _: usize) {}
///     fn halt(&mut self) {}
///     fn look(&mut self, _: Time) -> Progress { Progress::Finished }
///     fn pose(&self) -> Pose { self.pose }
///     fn stops_by_itself(&self) -> bool { false }
/// }
/// ```
#[derive(Clone, Copy, Default, PartialEq, Debug)]
#[non_exhaustive]
pub struct BodyState {
    /// Where the body is. Without a pose it is halted.
    pub pose: Option<Pose>,
    /// How long ago that pose was measured. With it the robot notices smaller jumps, and waits for a late pose before it
    /// gives floor back.
    pub pose_age: Option<Duration>,
    /// How often the body was localised anew, as at a marker or by a person. The robot believes the pose that comes with an
    /// increase, wherever that is. So count only when the new pose is there, and do not count a reset of the odometry. The
    /// first reading is no increase, since the count may be older than this process.
    pub localisations: u64,
    /// Whether [`localisations`](Self::localisations) was zero when this process began. Then its first reading can be an increase too.
    pub counts_from_zero: bool,
    /// Whether the body takes commands.
    pub mode: Mode,
    /// Whether the body stands although it is still busy: it cannot end its drive here, and goes on after the next
    /// [`renew`](super::Body::renew). It keeps its floor, and confirms a halt.
    pub is_paused: bool,
    /// Whether the body moves although its pose does not show that, as with a vehicle that reports only its last node. The
    /// robot then does not count as [overdue](crate::Overrun) with its drive.
    pub moves_unseen: bool,
    /// See [`Body::battery`](super::Body::battery).
    pub battery: Option<f64>,
    /// See [`Body::load`](super::Body::load).
    pub load: Option<f64>,
    /// See [`Body::footprint`](super::Body::footprint). A body that lies states the radius that covers it.
    pub footprint: Footprint,
    /// Without traffic control, a drive that ends more than this many metres from its goal is a miss. With `None` the
    /// body's word counts.
    pub goal_tolerance: Option<f64>,
    /// The metres from the pose to the end of the latest drive, for a body that has its own points for places.
    pub distance_to_goal: Option<f64>,
    /// See [`Body::stops_by_itself`](super::Body::stops_by_itself). `None` counts as `false`.
    pub stops_by_itself: Option<bool>,
    /// See [`Body::rides_lifts`](super::Body::rides_lifts).
    pub rides_lifts: bool,
}

/// Whether a body takes commands. In each mode but the first, its robot takes no tasks and hands over those that it has
/// not begun.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Mode {
    /// It takes all commands.
    #[default]
    Automatic,
    /// It finishes its task, and gets no other drive.
    Unavailable,
    /// A person steers it. It is halted, and goes on with its task afterwards.
    Manual,
    /// It lies on the floor. It is halted, and goes on with its task when it stands again.
    Fallen,
}
