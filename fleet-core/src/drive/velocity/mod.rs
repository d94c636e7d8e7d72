//! Moves a robot that only takes velocities, as most humanoids do: [`Follower`].
//!
//! The follower keeps to its lines, rounds corners, stops at the end, faces the heading, and then holds its place.
//! **It sees no walls and no people.** Without [traffic control](crate::movement) a drive is one straight line.
//!
//! # Example
//! ```
//! use std::time::Duration;
//! use fleet_core::drive::BodyCommand;
//! use fleet_core::drive::velocity::{Follower, Limits};
//! use fleet_core::{Body, Place, Pose, Progress, Task, Time};
//! # struct Sdk;
//! # impl Sdk {
//! #     fn walk(&mut self, _: f64, _: f64, _: f64, _: Duration) {}
//! #     fn stop(&mut self) {}
//! #     fn pose(&self) -> Pose { Place::at(0.0, 0.0).into() }
//! # }
//!
//! struct Walker {
//!     sdk: Sdk,
//!     follower: Follower,
//! }
//!
//! impl Body for Walker {
//!     fn obey(&mut self, command: BodyCommand<'_>) -> bool {
//!         self.follower.obey(command) || command.give_to(self)
//!     }
//!     fn look(&mut self, now: Time) -> Progress {
//!         if let Some(go) = self.follower.step(now, &self.read_state()) {
//!             self.sdk.walk(go.ahead, go.left, go.turn, go.duration);
//!         }
//!         self.follower.progress() // or `Busy`, while the arms work
//!     }
//!     fn renew(&mut self, left: Duration) { self.follower.renew(left) }
//!     fn configure(&mut self, values: &fleet_core::settings::Parameters) {
//!         self.follower.set_speed_limit(values.speed_limit()) // of the fleet, and of the lane
//!     }
//!     fn halt(&mut self) { self.sdk.stop() }
//!     fn pose(&self) -> Pose { self.sdk.pose() }
//!     fn stops_by_itself(&self) -> bool { true } // the SDK ends each velocity after its duration
//!     fn drive(&mut self, _: Place) {} // the follower takes all drives
//!     fn work(&mut self, _: &Task, _: usize) {}
//! }
//!
//! let follower = Follower::new(Limits::new(0.8, 0.4, 1.2)?);
//! let body = Walker { sdk: Sdk, follower };
//! # Ok::<(), fleet_core::Invalid>(())
//! ```

mod frame;
mod limits;
mod steering;
mod tracker;
mod way;

use core::f64::consts::TAU;
use core::time::Duration;

pub use limits::{Limits, Velocity};

use super::body::Progress;
use super::command::{BodyCommand, Target};
use super::state::{BodyState, Mode};
use crate::place::Pose;
use crate::time::Time;
use frame::Frame;
use limits::STAND;
use tracker::Tracker;
use way::Way;

/// A body that is this many metres or radians from the place that it holds was moved, and stays where it is.
const MOVED: [f64; 2] = [0.25, 0.6];
/// So does one that is kept this many metres from there, for [`PATIENCE`].
const KEPT_OFF: f64 = 0.1;
/// A drive is blocked if it gets no nearer by [`HEADWAY`] metres for this long, and for the time of a full turn.
const PATIENCE: Duration = Duration::from_secs(3);
const HEADWAY: f64 = 0.05;
/// A body within this many radians of a heading faces it.
const FACING: f64 = 0.07;

/// Turns the commands of the robot loop into velocities. It has no clock and no I/O.
///
/// It needs a new pose at least once a second. State the pose's age if that is more than a moment: one above 1.3 s counts as lost.
/// A drive fails if the pose is lost or jumps. The follower never walks back to where the body was before a jump or a push.
#[derive(Debug)]
pub struct Follower {
    limits: Limits,
    speed_limit: f64,
    holds: bool,
    localisations: u64,
    tracker: Tracker,
    aim: Aim,
    way: Way,
    /// How the latest command ends once the body stands.
    end: Progress,
    /// The fewest metres that were left of the way, and when the body last got nearer or was at its place.
    nearest: (f64, Time),
    stepped: Time,
    permitted: Time,
}

#[derive(Clone, Copy, Debug)]
enum Aim {
    Walk,
    /// Gets to the end of the way from close by, and turns there.
    Settle(Frame),
    Brake,
    /// Keeps this place, if it has one.
    Hold(Option<Frame>),
}

impl Follower {
    /// Creates a follower, which first waits until the body stands.
    pub fn new(limits: Limits) -> Self {
        Follower {
            limits,
            speed_limit: f64::INFINITY,
            holds: true,
            localisations: 0,
            tracker: Tracker::new(limits),
            aim: Aim::Brake,
            way: Way::default(),
            end: Progress::Finished,
            nearest: (f64::INFINITY, Time::ZERO),
            stepped: Time::ZERO,
            permitted: Time::ZERO,
        }
    }

    /// Takes a command. Returns `false` for work, a charge and a halt: they end the drive, and the rest is for the body.
    pub fn obey(&mut self, command: BodyCommand<'_>) -> bool {
        match command {
            // The body would cut a corner to get to this line.
            BodyCommand::Extend(_) if self.way.is_empty() => {}
            BodyCommand::Extend(to) => return self.add(to),
            BodyCommand::Drive(to) | BodyCommand::Follow(to) | BodyCommand::Turn(to) => {
                self.way = Way::default();
                self.add(to);
            }
            BodyCommand::Work(..) | BodyCommand::Charge(_) | BodyCommand::Halt => {
                self.stop(Progress::Finished);
                return false;
            }
        }
        true
    }

    /// Lets drives go on for `left`, counted from the last [`step`](Self::step). Pass on each
    /// [`Body::renew`](super::Body::renew): no velocity of a drive lasts beyond that time.
    pub fn renew(&mut self, left: Duration) {
        self.permitted = self.stepped + left;
    }

    /// Sets the [speed limit](crate::settings::Parameters::speed_limit) of the fleet and the lane, in metres a second.
    pub fn set_speed_limit(&mut self, limit: Option<f64>) {
        self.speed_limit = limit.map_or(f64::INFINITY, |limit| limit.max(0.0));
    }

    /// Sets whether the follower holds the body's place between drives, which is the default. That needs no lease, and goes
    /// on after a halt. Turn it off for a body that does not drift, while other code moves it, and while it is unsafe.
    pub const fn set_holding(&mut self, holds: bool) {
        self.holds = holds;
    }

    /// Reads the body's `state`, and returns its next velocity. Call this at least ten times a second.
    ///
    /// A body that is fallen, is steered by a person or has no pose gets at most one velocity of zero, and then `None`.
    pub fn step(&mut self, now: Time, state: &BodyState) -> Option<Velocity> {
        self.stepped = now;
        // The place that it holds has other coordinates now.
        if core::mem::replace(&mut self.localisations, state.localisations) < state.localisations
            && matches!(self.aim, Aim::Hold(Some(_)))
        {
            self.tracker.forget();
            self.aim = Aim::Hold(state.pose.and_then(Frame::of));
        }
        let has_jumped = self.tracker.read(now, state);
        let takes_commands = matches!(state.mode, Mode::Automatic | Mode::Unavailable);
        let wanted = match self.tracker.here().filter(|_| takes_commands) {
            Some(_) if has_jumped => Some(self.give_up("the pose has jumped")),
            Some(here) => self.steer(here),
            None => {
                self.give_up("the body has no recent pose, or takes no commands");
                // Nothing more can be done or known.
                if self.tracker.has_had_time_to_stop() {
                    self.aim = Aim::Hold(None);
                }
                None
            }
        };
        let velocity = wanted.or(self.tracker.is_commanded().then_some(STAND));
        self.tracker.note_command(velocity.unwrap_or(STAND));
        velocity
    }

    /// Returns the progress of the latest command. It is `Busy` until the poses show that the body stands. If the body gets
    /// no velocities, it is `Busy` for the time that it needs to brake.
    pub fn progress(&self) -> Progress {
        match self.aim {
            Aim::Hold(_) => self.end.clone(),
            _ => Progress::Busy,
        }
    }

    fn add(&mut self, to: Target) -> bool {
        let pose = Pose::new(to.place, to.heading.unwrap_or(0.0));
        let Some(end) = Frame::of(pose) else {
            self.stop(Progress::Impossible("the goal has no coordinates".into()));
            return true;
        };
        (self.aim, self.end) = (Aim::Walk, Progress::Finished);
        self.nearest = (f64::INFINITY, self.stepped);
        self.way.add(end.point(), to.heading, to.leeway)
    }

    const fn drives(&self) -> bool {
        matches!(self.aim, Aim::Walk | Aim::Settle(_))
    }

    fn stop(&mut self, end: Progress) {
        if self.drives() {
            self.aim = Aim::Brake;
        }
        (self.way, self.end) = (Way::default(), end);
    }

    /// Forgets the way and the place.
    fn give_up(&mut self, why: &str) -> Velocity {
        self.stop(match self.drives() {
            true => Progress::Failed(why.into()),
            false => self.end.clone(),
        });
        self.aim = Aim::Brake;
        STAND
    }

    fn steer(&mut self, here: Frame) -> Option<Velocity> {
        match self.aim {
            Aim::Walk | Aim::Settle(_) => Some(self.drive(here)),
            Aim::Hold(Some(place)) if self.holds => Some(self.hold(here, place)),
            Aim::Hold(_) if !self.holds => {
                self.aim = Aim::Hold(None);
                None
            }
            // A body that stands gets no further commands: they would hinder a person who moves it.
            Aim::Brake | Aim::Hold(_) => {
                self.aim = match self.tracker.stands() {
                    true => Aim::Hold(Some(here)),
                    false => Aim::Brake,
                };
                self.nearest.1 = self.stepped;
                None
            }
        }
    }

    fn hold(&mut self, here: Frame, place: Frame) -> Velocity {
        let off = here.to(place);
        if off.length() <= KEPT_OFF {
            self.nearest.1 = self.stepped;
        }
        let is_kept_off = self.stepped > self.nearest.1 + PATIENCE;
        if off.length() > MOVED[0] || off.turn.abs() > MOVED[1] || is_kept_off {
            return self.give_up("the body was moved");
        }
        // Even the smallest step would go on for ever if no pose showed it.
        match self.tracker.is_stale() {
            true => STAND,
            false => {
                steering::adjust(self.tracker.rest(here).to(place), self.limits).at_most(self.speed_limit)
            }
        }
    }

    fn drive(&mut self, here: Frame) -> Velocity {
        let (now, rest) = (self.stepped, self.tracker.rest(here));
        if !self.way.advance(rest.point()) {
            return self.give_up("the body is far from its line");
        }
        let (metres, left) = (self.way.metres_left(rest.point()), self.permitted.since(now));
        let is_kept = left.is_zero() || self.speed_limit == 0.0;
        if metres < self.nearest.0 - HEADWAY || is_kept {
            self.nearest = (metres, now);
        }
        if now > self.nearest.1 + PATIENCE + Duration::from_secs_f64(TAU / self.limits.turn) {
            self.stop(Progress::Blocked("the body gets no nearer to its goal".into()));
            return STAND;
        }
        let mut velocity = match self.aim {
            _ if is_kept => return STAND,
            _ if self.tracker.is_frozen() => steering::probe(self.limits),
            Aim::Settle(end) => self.settle(here, rest, end),
            _ if steering::can_settle(rest, &self.way, self.limits) => {
                self.settle(here, rest, self.way.end(rest))
            }
            _ => steering::pursue(rest, &self.way, self.limits).at_most(self.tracker.next_top_speed()),
        };
        velocity.duration = velocity.duration.min(left);
        velocity.at_most(self.speed_limit)
    }

    fn settle(&mut self, here: Frame, rest: Frame, end: Frame) -> Velocity {
        let (off, near) = (here.to(end), self.way.tolerance());
        let is_at_rest = self.tracker.stands() && off.turn.abs() <= FACING;
        self.aim = Aim::Settle(end);
        if is_at_rest && off.length() <= near {
            (self.aim, self.nearest.1) = (Aim::Hold(Some(end)), self.stepped);
        } else if is_at_rest && off.y.abs() > near / 2.0 && !self.limits.steps_sideways() {
            self.aim = Aim::Walk;
        }
        steering::adjust(rest.to(end), self.limits)
    }
}
