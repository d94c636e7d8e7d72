//! What a robot's node moves: [`Simulated`] needs no robot, [`Ros2`] drives one of ROS 2, and [`Socket`] commands a program
//! in any language. A robot in Rust can have a [`Body`] of its own.

mod adapter;
mod map_check;
mod poses;
mod ros2;
mod simulated;
pub mod socket;
mod verdicts;
mod way;

use std::sync::Arc;
use std::task::Waker;
use std::time::{Duration, Instant};

use fleet_core::drive::{BodyCommand, BodyState, Notice, Outcome};
use fleet_core::health::Status;
use fleet_core::movement::Footprint;
use fleet_core::settings::Parameters;
use fleet_core::{Action, Place, Point, Pose, Pricing, Progress, Stop, Task, TaskId};

pub(crate) use adapter::{Adapter, Logged};
pub(crate) use map_check::MapCheck;
pub(crate) use poses::PoseLog;
pub use ros2::{Ros2, Target};
pub use simulated::Simulated;
pub use socket::Socket;
pub(crate) use verdicts::Verdicts;

/// A robot's body for [`robot::serve`](crate::robot::serve). It does one thing at a time, and no call may take long.
///
/// This is [`fleet_core::Body`] with the times of the system. The same loop moves both.
///
/// Choose this trait only if your program needs all that the program `robot` has: health checks, metrics, ROS 2 topics,
/// uploads and updates. It differs from [`fleet_core::Body`] in three ways. Each command comes with an [`Instant`],
/// work at a stop starts with [`execute`](Self::execute), and progress is reported as [`Doing`], with
/// [`classify`](Self::classify) for the kind of a failure.
pub trait Body: Send {
    /// Starts to drive to the place `to`.
    fn drive(&mut self, to: Place, now: Instant);
    /// Starts to drive in a straight line to `to`. With traffic control the robot calls this in place of `drive`.
    /// By default the body [drives](Self::drive) there.
    fn follow(&mut self, to: Point, now: Instant) {
        self.drive(to.into(), now);
    }
    /// Appends a straight line to the latest [`follow`](Self::follow), without a stop. A body that has just finished it sets
    /// out again. Returns `false` if the body cannot do that, which is the default: it then stops at each corner.
    fn extend(&mut self, _to: Point, _now: Instant) -> bool {
        false
    }
    /// Returns whether the body moves nothing. The status then shows it as `simulated`. By default it is real.
    fn is_simulated(&self) -> bool {
        false
    }
    /// Returns the body's size, and how it steers. The table `[robot]` overrides it. See [`fleet_core::Body::footprint`].
    fn footprint(&self) -> Footprint {
        Footprint::new()
    }
    /// The body may be this many `metres` from the line of the next `follow` or `extend`. See [`fleet_core::Body::set_leeway`].
    fn set_leeway(&mut self, _metres: f64) {}
    /// The next `drive` leads through these resources. Pass slot and epoch on to their doors and lifts.
    fn enter(&mut self, _grant: &fleet_core::resource::Grant) {}
    /// Starts the work at this `stop` of `task`. The body is already there. [`action`] says what to do.
    fn execute(&mut self, task: &Task, stop: &Stop, now: Instant);
    /// Returns the result of the work that has just finished, such as a reading. The orchestrators keep it with the
    /// task. If it has more than 512 bytes, the stop fails.
    fn result(&mut self) -> Option<String> {
        None
    }
    /// Returns whether the work that has just [failed](Doing::Failed) is known to have done nothing.
    ///
    /// Return `false` after a timeout or a lost link. The work is then [in doubt](Progress::InDoubt).
    fn knows_outcome(&self) -> bool {
        true
    }
    /// Tells what kind of failure the command that has just [failed](Doing::Failed) for this `reason` is. Return
    /// [`Progress::Blocked`] if something is in the way, and [`Progress::Impossible`] if no other try can succeed.
    fn classify(&self, reason: String) -> Progress {
        Progress::Failed(reason)
    }
    /// Returns how much the body carries. See [`fleet_core::Body::load`].
    fn load(&self) -> Option<f64> {
        None
    }
    /// Starts to charge up to the level `to`, from 0 to 1. The body is already at the charger.
    fn charge(&mut self, to: f64, now: Instant);
    /// Stops driving, working or charging in a safe way, and stands still.
    fn halt(&mut self, now: Instant);
    /// Returns the body's progress with its latest command. The robot's program calls this often.
    fn look(&mut self, now: Instant) -> Doing;
    /// Tells how long the present or the next command may go on. See [`fleet_core::Body::renew`].
    fn renew(&mut self, _left: Duration) {}
    /// Gives the body a waker, before its first command. Wake it when a command has ended, and the program looks at once.
    fn set_waker(&mut self, _waker: Waker) {}
    /// Tells the body what has become of its task.
    fn notice(&mut self, _notice: &Notice) {}
    /// The robot takes up `task`, and the fleet knows what it carries for it. Forget all earlier work for that task. If the
    /// robot takes up a task without this call, it goes on with work that was halted while it changed the load.
    fn start_afresh(&mut self, _task: TaskId) {}
    /// Returns how long the latest command will still take, counted from the last `look`. The robot's program then
    /// looks at that moment. By default the body does not know, and the program notices the end up to 50 ms late.
    fn time_left(&self) -> Option<Duration> {
        None
    }
    /// Use these values from the settings of the fleet from now on, and keep to their
    /// [speed limit](Parameters::speed_limit). By default the body ignores them.
    fn configure(&mut self, _parameters: &Parameters) {}
    /// Returns the position and heading of the body.
    fn pose(&self) -> Pose;
    /// Returns the battery level, from 0 to 1, or `None` if the body has no battery.
    fn battery(&self) -> Option<f64>;
    /// Returns whether the body can get from one level of a map to another. By default it cannot: it then
    /// gets only tasks on its own level, and `drive` and `pose` have the coordinates of that level. Otherwise
    /// they have those of the [fleet's plane](fleet_maps#levels), as the stops of tasks always do.
    fn rides_lifts(&self) -> bool {
        false
    }
    /// Returns whether the body stops by itself when the program dies. See [`fleet_core::Body::stops_by_itself`].
    fn stops_by_itself(&self) -> bool;
    /// Tells the body whether its robot takes part in the fleet. Only then may a body take over a vehicle that another
    /// process could command.
    fn set_membership(&mut self, _membership: Membership) {}
    /// Gives a number to the work that the next `execute` starts. See [`fleet_core::Body::number_work`].
    fn number_work(&mut self, _number: u64) {}
    /// Returns how the work with this number has ended. See [`fleet_core::Body::outcome`].
    fn outcome(&mut self, _number: u64) -> Option<Outcome> {
        None
    }
    /// Returns new readings of the body's components, such as `safety`. The robot's program calls this often.
    /// Set `health.checks.NAME.body = true` for each, and repeat each at least once a second.
    ///
    /// `pose`, `battery-reading` and `navigation` need no such setting. The robot joins its fleet only when neither of the
    /// first two is an error.
    fn health(&mut self) -> Vec<Status> {
        Vec::new()
    }
    /// Tells the body in each step whether the robot's checks forbid all motion, also the steps that only hold its place.
    /// A body that wraps another one must pass this on, and [`pricing`](Self::pricing) too.
    fn set_unsafe(&mut self, _is_unsafe: bool) {}
    /// Returns what the robot adds to its bids. See [`fleet_core::Body::pricing`].
    fn pricing(&self) -> Option<Arc<dyn Pricing>> {
        None
    }
    /// Returns the whole state of the body. See [`fleet_core::Body::read_state`]; begin with [`state_of`].
    fn read_state(&self) -> BodyState {
        state_of(self)
    }
    /// Starts a command. See [`fleet_core::Body::obey`]; leave other commands to [`give`].
    fn obey(&mut self, command: BodyCommand<'_>, now: Instant) -> bool {
        give(command, self, now)
    }
}

/// Collects the state from the single methods of `body`, such as [`pose`](Body::pose).
pub fn state_of(body: &(impl Body + ?Sized)) -> BodyState {
    let is_known = |pose: &Pose| {
        pose.place
            .point()
            .is_none_or(|point| (point.x() + point.y()).is_finite())
    };
    let mut state = BodyState::default();
    state.stops_by_itself = Some(body.stops_by_itself());
    (state.pose, state.battery, state.load) =
        (Some(body.pose()).filter(is_known), body.battery(), body.load());
    (state.footprint, state.rides_lifts) = (body.footprint(), body.rides_lifts());
    state
}

/// Calls the single methods of `body` for a `command`, such as [`drive`](Body::drive). Those know no heading.
pub fn give(mut command: BodyCommand<'_>, body: &mut (impl Body + ?Sized), now: Instant) -> bool {
    if let Some(metres) = command.target_mut().and_then(|to| to.leeway) {
        body.set_leeway(metres);
    }
    match command {
        BodyCommand::Drive(to) => body.drive(to.place, now),
        BodyCommand::Follow(to) => return to.place.point().map(|to| body.follow(to, now)).is_some(),
        BodyCommand::Extend(to) => return to.place.point().is_some_and(|to| body.extend(to, now)),
        BodyCommand::Work(task, stop, number) => {
            body.number_work(number);
            body.execute(task, &task.stops()[stop], now);
        }
        BodyCommand::Charge(level) => body.charge(level, now),
        BodyCommand::Halt => body.halt(now),
        _ => return false,
    }
    true
}

/// Says that a body has missed the end of its drive. This is for callers of the single methods, such as a wrapper that does
/// not pass `read_state` on to the robot loop.
fn miss(state: &BodyState) -> Option<String> {
    let metres = state.distance_to_goal?;
    (metres > state.goal_tolerance?).then(|| {
        format!("the body has ended its drive {metres:.2} m from the goal: see the setting goal_tolerance")
    })
}

/// The footprint of a body that navigates by itself, and has stated nothing. A metre gets it around a person.
fn self_steering() -> Footprint {
    Footprint::new().with_leeway(1.0).unwrap_or_default()
}

/// Returns the action of the `stop` that [`Body::execute`] was given, if it has one.
pub fn action<'a>(task: &'a Task, stop: &Stop) -> Option<&'a Action> {
    task.action(number(task, stop)?)
}

/// The number of `stop` in `task`. By address first: two stops of a task can be equal.
pub(crate) fn number(task: &Task, stop: &Stop) -> Option<usize> {
    let number = task.stops().iter().position(|other| std::ptr::eq(other, stop));
    number.or_else(|| task.stops().iter().position(|other| other == stop))
}

/// Whether a robot takes part in its fleet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Membership {
    /// It has not joined, or is kept out.
    Outside,
    /// It has joined, but hears no majority of the orchestrators. Another process may have taken its place.
    CutOff,
    /// It has joined, and hears a majority.
    Inside,
}

/// The progress of a body with its current command.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Doing {
    /// The body is still carrying out the command.
    Busy,
    /// The body has finished the command, and stands still.
    Finished,
    /// The body cannot carry out the command, for this reason, and stands still.
    Failed(String),
}
