//! What the robot loop tells a body to do: [`BodyCommand`].

use crate::place::Place;
use crate::task::Task;

/// One command for [`Body::obey`](super::Body::obey). All but `Extend` replace the command before.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub enum BodyCommand<'a> {
    /// See [`Body::drive`](super::Body::drive).
    Drive(Target),
    /// See [`Body::follow`](super::Body::follow).
    Follow(Target),
    /// See [`Body::extend`](super::Body::extend). A body may refuse this.
    Extend(Target),
    /// The body is at the target or just beside it. It is to step onto it, and to face its heading if it has one. A body may
    /// refuse this, and then works as it stands.
    Turn(Target),
    /// See [`Body::work`](super::Body::work). The numbers are those of the stop, and [of the work](super::Body::number_work).
    Work(&'a Task, usize, u64),
    /// See [`Body::charge`](super::Body::charge).
    Charge(f64),
    /// See [`Body::halt`](super::Body::halt).
    Halt,
}

/// Where a drive or a line ends.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Target {
    /// The end. That of a line is a point.
    pub place: Place,
    /// The direction that the body should face there, if that is a stop with a [heading](Task::heading).
    pub heading: Option<f64>,
    /// Under traffic control, the metres that the body may be [from its line](super::Body::set_leeway).
    pub leeway: Option<f64>,
    /// Under traffic control, the lowest speed limit of the lanes on its line, in metres a second. A body that obeys
    /// [`configure`](super::Body::configure) need not read this.
    pub speed_limit: Option<f64>,
}

impl Target {
    /// Creates a target without a heading, a leeway or a speed limit.
    pub const fn new(place: Place) -> Self {
        Target {
            place,
            heading: None,
            leeway: None,
            speed_limit: None,
        }
    }
}

impl BodyCommand<'_> {
    /// Returns the target of a command that moves the body, so that you can put it into other coordinates.
    pub const fn target_mut(&mut self) -> Option<&mut Target> {
        match self {
            Self::Drive(target) | Self::Follow(target) | Self::Extend(target) | Self::Turn(target) => {
                Some(target)
            }
            Self::Work(..) | Self::Charge(_) | Self::Halt => None,
        }
    }
}
