//! What a robot must offer so that the library can move it: [`Body`].

use alloc::boxed::Box;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::command::BodyCommand;
use super::state::BodyState;
use crate::epoch::Epoch;
use crate::health::Status;
use crate::ids::TaskId;
use crate::ledger::Outcome;
use crate::movement::Footprint;
use crate::output::StopReason;
use crate::place::{Place, Point, Pose};
use crate::pricing::Pricing;
use crate::resource::Grant;
use crate::settings::Parameters;
use crate::task::Task;
use crate::time::Time;

/// The part of a robot that moves. Implement it, and a [`Pilot`](crate::Pilot) gives it safe commands.
///
/// A body follows one command at a time, and each command replaces the one before. No call may take long: a command
/// only starts something, and [`look`](Self::look) tells how it goes.
///
/// **The body needs a watchdog of its own.** If the program hangs or dies, nobody calls [`halt`](Self::halt).
/// [`renew`](Self::renew) tells the watchdog how long to wait.
///
/// A panic in a command ends that command [in doubt](Progress::InDoubt). After a panic in a method that safety depends on, such
/// as `halt`, the robot hands over its tasks and stands still until its program restarts. Its node goes on in both cases.
pub trait Body {
    /// Starts to drive to `to`.
    fn drive(&mut self, to: Place);

    /// Starts to drive in a straight line to `to`. Under [traffic control](crate::movement) this takes the place of
    /// [`drive`](Self::drive), and the body must keep within its [leeway](Self::set_leeway) of the line.
    /// It must end within the fleet's tolerance of `to`.
    /// A ride in a lift still comes as a `drive`. Until its end, keep telling the pose at its start.
    fn follow(&mut self, to: Point) {
        self.drive(to.into());
    }

    /// Adds a straight line to `to` after those that the body [follows](Self::follow), so that it need not stop at their
    /// end. If it has just stopped there, it sets out again. It must always be able to stop at the end of the last line.
    ///
    /// Return `false` if the body cannot do this. It then gets each line when it has stopped at the end of the one before.
    fn extend(&mut self, _to: Point) -> bool {
        false
    }

    /// Returns the body's size, and how it steers. Under [traffic control](crate::movement) its room follows from that. By
    /// default it has the size of the fleet's rules, and keeps to its lines.
    ///
    /// Each step asks. After a change of radius or pose error the body is halted, and its robot claims its place anew.
    fn footprint(&self) -> Footprint {
        Footprint::new()
    }

    /// The body may be this many `metres` from the line of the next [`follow`](Self::follow) or [`extend`](Self::extend).
    /// That is its leeway as far as the floor is free, and at least the fleet's tolerance.
    ///
    /// It is halted before it would leave that room, and then goes on from where it stands.
    fn set_leeway(&mut self, _metres: f64) {}

    /// Starts the work at `task.stops()[stop]`, with [`task.action(stop)`](Task::action) if there is one. The body is
    /// there already. After a halt the same work can start again.
    fn work(&mut self, task: &Task, stop: usize);

    /// Stops driving, working or charging in a safe way. The body may be standing already.
    ///
    /// If its task was cancelled, the body may then [wind its work down](Notice::WindDown).
    fn halt(&mut self);

    /// Returns the progress of the latest command. Each step calls this before it starts a drive, work or a charge.
    fn look(&mut self, now: Time) -> Progress;

    /// Returns where the body is. Return coordinates that are NaN if it does not know: it is then halted.
    /// So it is after a jump to a pose that it [cannot have reached](super::Standstill::DoubtedPose).
    fn pose(&self) -> Pose;

    /// The body may follow its present command, or the next one, for `left`, counted from the start of this step. If no
    /// later call gives it more time, it must then begin to stop. `left` is [`Duration::MAX`] if no lease limits it.
    ///
    /// Each step that lets a command start or go on calls this first. Pass the time on to motors whose commands expire.
    /// The body then stops within its leases, also if the program hangs or dies.
    fn renew(&mut self, _left: Duration) {}

    /// Returns the result of the work that has just finished, such as a reading. The witnesses
    /// [keep](crate::Node::results) it with the task. If it has more than 512 bytes, the stop fails and says so.
    ///
    /// # Example
    /// This robot has the ability for an action that reads a gauge. Its coordinator keeps the reading:
    ///
    /// ```
    /// use fleet_core::{Ability, Action, Body, Config, Driver, Euclidean, MemoryNetwork, Node, NodeId, Pilot, Place, Pose};
    /// use fleet_core::{Progress, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, Time};
    ///
    /// struct Inspector {
    ///     at: Place,
    ///     reading: Option<String>,
    /// }
    ///
    /// impl Body for Inspector {
    ///     fn work(&mut self, task: &Task, stop: usize) {
    ///         let gauge = task.action(stop).and_then(|action| action.parameter("gauge"));
    ///         self.reading = gauge.map(|gauge| format!("{gauge}: 4.2 bar"));
    ///     }
    ///
    ///     fn result(&mut self) -> Option<String> {
    ///         self.reading.take()
    ///     }
    ///
    ///     fn drive(&mut self, to: Place) {
    ///         self.at = to;
    ///     }
    ///
    ///     fn halt(&mut self) {}
    ///
    ///     fn look(&mut self, _now: Time) -> Progress {
    ///         Progress::Finished
    ///     }
    ///
    ///     fn pose(&self) -> Pose {
    ///         self.at.into()
    ///     }
    ///     fn stops_by_itself(&self) -> bool {
    ///         true // it is simulated by this program. A real body needs a watchdog for that
    ///     }
    /// }
    ///
    /// fn main() -> Result<(), Box<dyn std::error::Error>> {
    ///     let (network, id, task) = (MemoryNetwork::new(), NodeId::from_u128(100), TaskId::from_u128(7));
    ///     let mut chief = Driver::new(Node::coordinator(Config::new(id), id, 1)?, network.join(id));
    ///     let visit = Task::new(TaskSpec::new(task, vec![Stop::at(Place::at(2.0, 0.0))]))?;
    ///     let inspect = Action::new("inspect")?.with("gauge", "boiler")?;
    ///     chief.turn(Time::ZERO, &mut Euclidean).submit(visit.named("Morning check")?.with_action(0, inspect)?)?;
    ///
    ///     let body = Inspector { at: Place::at(0.0, 0.0), reading: None };
    ///     let mut spec = RobotSpec::new(RobotId::from_u128(1), body.at);
    ///     spec.abilities.insert(Ability::of_action("inspect")?);
    ///     let (link, process) = (network.join(spec.id.node()), std::process::id().into());
    ///     let journal = std::env::temp_dir().join(format!("inspector-{process}.journal"));
    ///     let mut pilot = Pilot::open(journal, Config::new(id), Robot::new(spec)?, process, link, Euclidean, body)?;
    ///
    ///     for tick in 0..200 {
    ///         let now = Time::from_micros(tick * 100_000);
    ///         chief.step(now, &mut Euclidean);
    ///         pilot.step(|| now, std::time::SystemTime::now().into());
    ///     }
    ///     assert_eq!(chief.node().results(task)[0].text(), "boiler: 4.2 bar");
    ///     Ok(())
    /// }
    /// ```
    fn result(&mut self) -> Option<String> {
        None
    }

    /// Returns the battery level, from 0 to 1. `None` without a battery or a reading.
    fn battery(&self) -> Option<f64> {
        None
    }

    /// Returns how much the body carries, in any unit: 0 if it is empty, `None` if it does not know.
    ///
    /// If that contradicts what the robot has picked up and put down, the robot hands over its tasks and stands. It goes on
    /// when a person has taken off a load that no task explains, or has put back or [cleared](crate::Turn::clear_load) a
    /// lost one. So return exactly 0 for an empty body, whatever its scale shows.
    fn load(&self) -> Option<f64> {
        None
    }

    /// Starts to charge, to `level` at least. The body is at the charger. Implement this if the body has a battery.
    fn charge(&mut self, _level: f64) {}

    /// The next [`drive`](Self::drive) leads through these resources. Pass slot and epoch on to their doors and lifts.
    fn enter(&mut self, _grant: &Grant) {}

    /// Gives the body the values from the [settings of the fleet](crate::settings) that it must use from now on.
    ///
    /// Their [speed limit](Parameters::speed_limit) follows the lanes of the map, so it can change during a drive.
    fn configure(&mut self, _parameters: &Parameters) {}

    /// Tells the body what has become of its task, for a log or a display.
    fn notice(&mut self, _notice: &Notice) {}

    /// Returns how long the latest command will still take, counted from the last `look`. A body that does not know
    /// is looked at every 50 ms.
    fn time_left(&self) -> Option<Duration> {
        None
    }

    /// Returns whether the body can get from one level of a site's map to another.
    ///
    /// Programs that know the site's map ask this. A body that cannot gets only tasks on its own level, and `drive` and
    /// `pose` have the coordinates of that level. Otherwise they have those of the fleet's plane, as stops always do.
    fn rides_lifts(&self) -> bool {
        false
    }

    /// Returns whether the body stops by itself, within its lease, when the program dies or loses its link to the body.
    ///
    /// Return `false` for a vehicle that goes on with its orders. The robot then [commits](crate::ledger::Commitment) to
    /// each exclusive task, and if the robot is lost, a begun task goes to no other robot until a person reopens it.
    fn stops_by_itself(&self) -> bool;

    /// Gives a number to the work that the next [`work`](Self::work) starts. Halted work that starts again has the same
    /// number. If the robot has [committed](crate::ledger::Commitment) to it, that also holds in another process.
    fn number_work(&mut self, _number: u64) {}

    /// Returns how the work with this [number](Self::number_work) has ended. Return `None` while it may still go on, or if
    /// the body keeps no record of its work, which is the default.
    ///
    /// The robot asks about work that it has left unfinished, and about that of an earlier process. So a vehicle that
    /// picks up while it is out of reach can go on with its task, and no person must look. The robot also asks before it starts
    /// halted work again, and repeats neither work that is done, nor a pick or drop whose end is unknown.
    fn outcome(&mut self, _number: u64) -> Option<Outcome> {
        None
    }

    /// Returns new readings of the body's components. Each step calls this, and nobody else may: it could take the one
    /// reading that says that the body is unsafe.
    ///
    /// From an `Error` or `Stale` of the component `safety` until a better reading, the robot hands over its tasks, and
    /// the body is halted and gets no drive. The robot loop drops all other readings. To act on those, give them to a
    /// [`Monitor`](crate::health::Monitor) from within this method.
    fn health(&mut self) -> Vec<Status> {
        Vec::new()
    }

    /// Returns what the robot adds to its bids, such as wear or its skill at an action. By default it adds nothing.
    ///
    /// Each step asks, so keep it in a field and return a clone.
    ///
    /// # Example
    /// This price follows a sensor:
    ///
    /// ```
    /// use std::sync::Arc;
    /// use std::sync::atomic::{AtomicU64, Ordering};
    /// use std::time::Duration;
    ///
    /// use fleet_core::{Body, OwnPrice, Place, Pose, Pricing, Progress, Task, Time};
    ///
    /// /// Your driver keeps the temperature up to date.
    /// #[derive(Debug)]
    /// struct Arm {
    ///     degrees: AtomicU64,
    /// }
    ///
    /// impl Pricing for Arm {
    ///     fn price(&self, task: &Task) -> OwnPrice {
    ///         let picks = task.actions().any(|(_, action)| action.name() == "pick");
    ///         match self.degrees.load(Ordering::Relaxed) {
    ///             80.. if picks => OwnPrice::declined("the arm is hot"),
    ///             degrees @ 60.. if picks => OwnPrice::new().with_time(Duration::from_secs(degrees - 60)),
    ///             _ => OwnPrice::new(),
    ///         }
    ///     }
    /// }
    ///
    /// struct Humanoid {
    ///     pose: Pose,
    ///     arm: Arc<Arm>,
    /// }
    ///
    /// impl Body for Humanoid {
    ///     fn pricing(&self) -> Option<Arc<dyn Pricing>> {
    ///         Some(self.arm.clone())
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
    fn pricing(&self) -> Option<Arc<dyn Pricing>> {
        None
    }

    /// Returns the whole state of the body. The robot loop reads it only in this way.
    ///
    /// To tell of a fall, of manual mode, of a new localisation or of the pose's age, begin with [`BodyState::of`], and set
    /// those fields.
    fn read_state(&self) -> BodyState {
        BodyState::of(self)
    }

    /// Starts a command, and returns whether the body has taken it. The robot loop commands it only in this way.
    ///
    /// Implement this to get the headings of stops, and leave other commands to [`BodyCommand::give_to`].
    fn obey(&mut self, command: BodyCommand<'_>) -> bool {
        command.give_to(self)
    }
}

impl BodyState {
    /// Collects the state from the single methods of `body`, such as [`pose`](Body::pose).
    pub fn of(body: &(impl Body + ?Sized)) -> Self {
        BodyState {
            stops_by_itself: Some(body.stops_by_itself()),
            pose: body.pose().check().ok(),
            battery: body.battery(),
            load: body.load(),
            footprint: body.footprint(),
            rides_lifts: body.rides_lifts(),
            ..BodyState::default()
        }
    }
}

impl BodyCommand<'_> {
    /// Calls the single methods of `body` for this command, such as [`drive`](Body::drive). Those know no heading.
    pub fn give_to(self, body: &mut (impl Body + ?Sized)) -> bool {
        if let Self::Drive(to) | Self::Follow(to) | Self::Extend(to) = self {
            to.leeway.into_iter().for_each(|metres| body.set_leeway(metres));
        }
        match self {
            Self::Drive(to) => body.drive(to.place),
            Self::Follow(to) => return to.place.point().map(|to| body.follow(to)).is_some(),
            Self::Extend(to) => return to.place.point().is_some_and(|to| body.extend(to)),
            Self::Turn(_) => return false,
            Self::Work(task, stop, number) => {
                body.number_work(number);
                body.work(task, stop);
            }
            Self::Charge(level) => body.charge(level),
            Self::Halt => body.halt(),
        }
        true
    }
}

/// The progress of a body with its latest command.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Progress {
    /// The body is still carrying out the command. After a halt: it is still braking, or winds its work down.
    Busy,
    /// The body has finished the command, and stands still.
    Finished,
    /// The body cannot carry out the command, for this reason, and stands still. At a stop, this says that none of the work
    /// was done, so it may be tried again.
    ///
    /// On the way to a stop, the robot first takes this for [`Blocked`](Self::Blocked). Its attempt at the task fails after
    /// a minute, unless it carries the task's load.
    Failed(String),
    /// Something is in the way of the drive, and the body stands still. The text is for people.
    ///
    /// The robot keeps its task and tries again, with growing pauses. Under [traffic control](crate::movement) it gets a
    /// way around the spot, if there is one.
    Blocked(String),
    /// Like [`Failed`](Self::Failed), but to try again is of no use, as with a place that the body's map lacks.
    Impossible(String),
    /// The work has ended for this reason, and nobody knows how much of it is done, as after a lost link.
    ///
    /// By default the task then waits for a person. At a stop that changes the load, the load counts as perhaps aboard until
    /// a person clears it. During a drive this is the same as [`Failed`](Self::Failed).
    InDoubt(String),
}

/// What has become of a body's task or of its charging.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Notice {
    /// The robot takes up a task, or takes it up again.
    #[non_exhaustive]
    Started {
        /// The task.
        task: TaskId,
        /// The epoch of the robot's ownership. Equipment of the site can check it, and refuse a former owner.
        epoch: Epoch,
    },
    /// The work at the first stop of the task begins.
    Begun,
    /// The work at the last stop of the task is finished.
    Done,
    /// The robot has left the task, and the body was halted. Under traffic control, it may drive on if only its plan has changed.
    ///
    /// The body keeps its load. If it puts the load down, call [`clear_load`](crate::Turn::clear_load).
    #[non_exhaustive]
    Stopped {
        /// Why. `None` if the program ends.
        why: Option<StopReason>,
        /// The last time at which the node permitted the task.
        permitted: Time,
    },
    /// The task has failed, for this reason. Another robot may try it.
    Failed(String),
    /// The robot has given the task back.
    GivenBack,
    /// The body could not reach its charger or charge there, for this reason.
    CannotCharge(String),
    /// A drive could not go on, for this reason. The robot will try again.
    Blocked(String),
    /// The work that starts next may have been begun before, by this robot or by another, so a part of it may be done.
    Repeated,
    /// Nobody knows how much of the work is done, for this reason. [`GivenBack`](Self::GivenBack) follows.
    InDoubt(String),
    /// The body is still [busy](Progress::Busy) with work that was cancelled, or that makes way for other work. It may take
    /// this long to wind it down, as by stowing its arm, and gets no command but halts until it has finished.
    WindDown(Duration),
}

impl<B: Body + ?Sized> Body for Box<B> {
    fn drive(&mut self, to: Place) {
        (**self).drive(to);
    }

    fn follow(&mut self, to: Point) {
        (**self).follow(to);
    }

    fn extend(&mut self, to: Point) -> bool {
        (**self).extend(to)
    }

    fn footprint(&self) -> Footprint {
        (**self).footprint()
    }

    fn set_leeway(&mut self, metres: f64) {
        (**self).set_leeway(metres);
    }

    fn work(&mut self, task: &Task, stop: usize) {
        (**self).work(task, stop);
    }

    fn halt(&mut self) {
        (**self).halt();
    }

    fn look(&mut self, now: Time) -> Progress {
        (**self).look(now)
    }

    fn pose(&self) -> Pose {
        (**self).pose()
    }

    fn renew(&mut self, left: Duration) {
        (**self).renew(left);
    }

    fn result(&mut self) -> Option<String> {
        (**self).result()
    }

    fn battery(&self) -> Option<f64> {
        (**self).battery()
    }

    fn load(&self) -> Option<f64> {
        (**self).load()
    }

    fn charge(&mut self, level: f64) {
        (**self).charge(level);
    }

    fn enter(&mut self, grant: &Grant) {
        (**self).enter(grant);
    }

    fn configure(&mut self, parameters: &Parameters) {
        (**self).configure(parameters);
    }

    fn notice(&mut self, notice: &Notice) {
        (**self).notice(notice);
    }

    fn time_left(&self) -> Option<Duration> {
        (**self).time_left()
    }

    fn rides_lifts(&self) -> bool {
        (**self).rides_lifts()
    }

    fn stops_by_itself(&self) -> bool {
        (**self).stops_by_itself()
    }

    fn number_work(&mut self, number: u64) {
        (**self).number_work(number);
    }

    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        (**self).outcome(number)
    }

    fn health(&mut self) -> Vec<Status> {
        (**self).health()
    }

    fn pricing(&self) -> Option<Arc<dyn Pricing>> {
        (**self).pricing()
    }

    fn read_state(&self) -> BodyState {
        (**self).read_state()
    }

    fn obey(&mut self, command: BodyCommand<'_>) -> bool {
        (**self).obey(command)
    }
}
