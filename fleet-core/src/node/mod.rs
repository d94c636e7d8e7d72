//! The state machine of a robot or a coordinator: [`Node`].
//!
//! A node has four kinds of methods:
//!
//! - `handle_*`: tell the node that something has happened. They never fail. Calling them too early or too often does
//!   no harm.
//! - **Commands** of the application, such as `give_order`, `report` and `moved`. Most of them return a `Result`.
//! - [`poll_output`](Node::poll_output): returns what the node wants done. Call it until it returns `None`, after every
//!   other call.
//! - [`poll_timeout`](Node::poll_timeout): returns when to call [`handle_timeout`](Node::handle_timeout) at the latest.
//!
//! The other methods only return what the node knows.

// `calls` has the methods of `Node`, and `routing` passes each input on. All other modules are parts, as `part` describes them.
mod admission;
mod allocation;
mod calls;
mod charging;
pub(crate) mod halts;
pub(crate) mod link;
mod movement;
mod orders;
mod part;
mod replay;
mod resources;
mod robot;
mod routing;
mod settings;
mod witnesses;

use alloc::boxed::Box;

use self::admission::pause::Pauses;
use self::admission::process::Process;
use self::allocation::jobs::Loans;
use self::link::Link;
use self::replay::recording::Recorder;
use self::robot::RobotRole;
use self::routing::parts::Parts;
use crate::allocate::custom::CustomAllocator;
use crate::config::Config;
use crate::context::Calendar;
use crate::coordinator::Coordinator;
use crate::custom::Custom;
use crate::output::Outbox;
use crate::store::Store;
use crate::strategy::Distributed;
use crate::travel::Meter;
use crate::urgency::PriorityScheme;

pub use self::admission::bodies::StatedBody;
pub use self::allocation::cut_off::CutOff;
pub use self::allocation::estimates::{Estimate, EstimateError, EstimateId, EstimatedBid};
pub use self::allocation::jobs::Job;
pub(crate) use self::calls::turn;
pub use self::link::drops::{DropCause, Drops};
pub use self::orders::confirmation::{ConfirmationId, Subject};
pub use self::orders::requests::{RobotStatus, TaskEnd, TaskStatus};
pub use self::orders::task_change::{ChangeError, ChangeId};
pub use self::replay::recording::{FrameCounts, Recording};
pub use self::replay::{Replay, ReplayError};
pub use self::robot::{Report, ReportError};
pub use self::witnesses::succession::Succession;
pub use crate::orders::ChargeError;
// The simulator looks into the frames of these parts.
#[cfg(feature = "sim")]
pub(crate) use self::{
    admission::short_introduction,
    charging::charge,
    orders::requests,
    witnesses::{handover, identity, observer, succession},
};

/// One member of the fleet: a robot, a coordinator, or both in one.
///
/// A node is a state machine. Its outputs depend only on the arguments of the calls, so the same calls give the same
/// outputs. Pass the time of one clock that never goes back as `now`, and the same map as `travel`, in all calls.
///
/// A [`Driver`](crate::Driver) calls the node for you. [`turn`](Self::turn) makes commands shorter.
///
/// # Example
/// A robot that is its own coordinator, with a task:
/// ```
/// use fleet_core::orders::{Command, Order};
/// use fleet_core::travel::Euclidean;
/// use fleet_core::{Config, Event, Node, Output, Place, Report, Robot, RobotId, RobotSpec, Stop, Task, TaskId};
/// use fleet_core::{TaskSpec, Time};
///
/// let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
/// let config = Config::new(robot.id().node());
/// let mut node = Node::robot(config, robot, 1)?; // the only witness of its settings, and so its own coordinator
///
/// let desk = TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(2.0, 0.0))]);
/// node.give_order(Time::ZERO, &Order::new(7, Command::Submit(vec![Task::new(desk)?])), &mut Euclidean);
///
/// let mut now = Time::ZERO;
/// let epoch = loop {
///     match node.poll_output() {
///         Some(Output::Event(Event::Start { epoch, .. })) => break epoch,
///         Some(_) => {}
///         None => {
///             now = node.poll_timeout().unwrap(); // a real loop waits until then, or for a frame
///             node.handle_timeout(now, &mut Euclidean);
///         }
///     }
/// };
/// assert_eq!(node.permit(TaskId::from_u128(7), now), Some(epoch));
/// node.report(now, TaskId::from_u128(7), Report::Begun, &mut Euclidean).unwrap();
/// node.report(now, TaskId::from_u128(7), Report::StopDone, &mut Euclidean).unwrap();
/// assert!(node.record(TaskId::from_u128(7)).unwrap().state.phase.is_terminal());
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Node {
    me: Process,
    config: Config,
    /// `config` with the built-in parameters and the added resources, once the fleet has settings.
    live_config: Option<Box<Config>>,
    /// Instead of the scheme in the settings.
    scheme: Option<Custom<dyn PriorityScheme + Send + Sync>>,
    /// Instead of the coordinator's plan.
    allocator: Option<Custom<dyn CustomAllocator>>,
    calendar: Calendar,
    robot: Option<RobotRole>,
    coordinator: Option<Coordinator>,
    /// Its part in the distributed strategy, once that is or was in use.
    distributed: Option<Distributed>,
    /// The documents that a majority stores, which many parts read.
    store: Store,
    parts: Parts,
    out: Outbox,
    link: Link,
    recorder: Option<Recorder>,
    pauses: Pauses,
    meter: Meter,
    loans: Loans,
}

#[cfg(feature = "planted")]
#[doc(hidden)]
pub mod model;
