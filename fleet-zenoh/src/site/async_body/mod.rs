//! A body made of `async fn`s: the trait, and the adapter that makes a [`Body`](fleet_core::Body) of it.

mod adapter;
mod failure;
mod job;
mod motor;

use std::future;
use std::time::Duration;

pub use adapter::AsyncAdapter;
pub use failure::Failure;
use fleet_core::drive::{BodyState, Notice};
use fleet_core::health::Status;
use fleet_core::resource::Grant;
use fleet_core::settings::Parameters;
use fleet_core::{OwnPrice, Point, Pose, Task};
pub use job::Job;

/// The part of a robot that moves, written as `async fn`s. Give it to [`Joiner::spawn`](super::Joiner::spawn).
///
/// One future runs at a time, as a task of your Tokio runtime. When people halt the robot, or when its lease ends, the running
/// future is dropped and [`halt`](Self::halt) is awaited. So a future can end at any `.await`, and the same drive or work can
/// begin again later. A future that blocks its thread cannot be dropped, so it delays the halt.
///
/// The methods that are not `async` are called from other threads, also while a future runs. They must answer at once.
///
/// ```
/// use std::sync::Mutex;
/// use std::time::Duration;
///
/// use fleet_zenoh::prelude::*;
///
/// /// Stands in for a real robot, which would call its navigation and its camera.
/// struct Inspector(Mutex<Point>);
///
/// impl AsyncBody for Inspector {
///     const STOPS_BY_ITSELF: bool = false;
///
///     async fn drive(&self, to: Point) -> Result<(), Failure> {
///         tokio::time::sleep(Duration::from_secs(1)).await;
///         *self.0.lock().unwrap() = to;
///         Ok(())
///     }
///
///     async fn work(&self, job: Job) -> Result<String, Failure> {
///         Ok(format!("{} shows 4.2 bar", job.text("gauge")?))
///     }
///
///     async fn halt(&self) {}
///
///     fn pose(&self) -> Pose {
///         Place::from(*self.0.lock().unwrap()).into()
///     }
/// }
/// ```
pub trait AsyncBody: Send + Sync + 'static {
    /// Whether the body stops by itself, within its lease, when this program dies or hangs.
    ///
    /// Dropping a future cannot promise that, because a dead program drops nothing. Say `true` only if the motors have a
    /// watchdog, such as one that [`renew`](Self::renew) feeds. With `false`, a task that the robot has begun goes to no
    /// other robot until a person reopens it.
    const STOPS_BY_ITSELF: bool;

    /// Drives to `to`, and returns when the body stands there.
    fn drive(&self, to: Point) -> impl Future<Output = Result<(), Failure>> + Send;

    /// Does the work at a stop, where the body is already. The witnesses keep the returned text, of up to 512 bytes, as the
    /// result. Return an empty text if there is none.
    fn work(&self, job: Job) -> impl Future<Output = Result<String, Failure>> + Send;

    /// Stops whatever the body does, and returns when it stands still. It may be standing already.
    ///
    /// This is awaited after each future that was dropped or has failed, and once at the start. It is never dropped for
    /// another command.
    fn halt(&self) -> impl Future<Output = ()> + Send;

    /// Returns where the body is. Return coordinates that are NaN if it does not know: it is then halted.
    fn pose(&self) -> Pose;

    /// Drives to `to` in a straight line, and keeps within `leeway` metres of that line. Under traffic control this takes the
    /// place of [`drive`](Self::drive), which it calls by default. The body stops at the end of each line.
    fn follow(&self, to: Point, _leeway: f64) -> impl Future<Output = Result<(), Failure>> + Send {
        self.drive(to)
    }

    /// Charges the battery to `level` at least, from 0 to 1. The body is at the charger. Implement this if it has a battery.
    fn charge(&self, _level: f64) -> impl Future<Output = Result<(), Failure>> + Send {
        future::ready(Err(Failure::impossible("the body does not implement `charge`")))
    }

    /// Returns what the robot adds to its bid for `task`, or that it declines the task. Where it adds nothing, as by default,
    /// `robot.prices` of the settings counts.
    fn price(&self, _task: &Task) -> OwnPrice {
        OwnPrice::new()
    }

    /// Adds what the body knows beside its pose to `state`, such as its battery level, its load, its size, or that it has fallen.
    fn report(&self, _state: &mut BodyState) {}

    /// Returns new readings of the body's components, as [`Body::health`](fleet_core::Body::health) does.
    fn health(&self) -> Vec<Status> {
        Vec::new()
    }

    /// The body may move for `left`, unless a later call gives it more time. Pass that on to the watchdog of the motors.
    ///
    /// `left` is a minute at most, so you can add it to an `Instant`.
    fn renew(&self, _left: Duration) {}

    /// Gives the body the values from the fleet's settings that it must use from now on, such as its speed limit.
    fn configure(&self, _parameters: &Parameters) {}

    /// The next drive leads through these resources. Pass slot and epoch on to their doors and lifts.
    fn enter(&self, _grant: &Grant) {}

    /// Tells the body what has become of its task, for a log or a display.
    fn notice(&self, _notice: &Notice) {}
}
