//! One turn of a control loop: a node, with the time and the map that its commands need.

use alloc::string::String;
use alloc::vec::Vec;

use crate::coordinator::SubmitError;
use crate::ids::{RobotId, TaskId};
use crate::message::Drain;
use crate::movement::{FloorError, FloorOrder};
use crate::node::{ChangeError, ChangeId, ConfirmationId, Node, Subject};
use crate::orders::ChargeError;
use crate::resource::FreeError;
use crate::task::{Task, TaskChange};
use crate::time::Time;
use crate::travel::Travel;

/// A node for one turn of a control loop, with the time and the map that its commands need.
///
/// [`Driver::turn`](crate::Driver::turn) and [`Node::turn`] make one. Each method passes `now` and `travel` on to the
/// node, so that you give only what is new.
///
/// Make a turn, use it at once, and drop it: `now` does not go on by itself. Make a new one after anything that may
/// take long, such as a step of the robot. Messages that a command causes are sent with the next
/// [`Driver::step`](crate::Driver::step).
///
/// # Example
/// A robot that is its own coordinator gets a task and does it:
/// ```
/// use fleet_core::{Config, Driver, Euclidean, Event, MemoryNetwork, Node, Place, Report, Robot, RobotId, RobotSpec};
/// use fleet_core::{Stop, Task, TaskId, TaskSpec, Time};
///
/// let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
/// let (id, mut map) = (robot.id().node(), Euclidean);
/// let mut fleet = Driver::new(Node::robot(Config::new(id), robot, 1)?, MemoryNetwork::new().join(id));
///
/// let desk = Task::new(TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(2.0, 0.0))]))?;
/// fleet.turn(Time::ZERO, &mut map).submit(desk)?;
///
/// for tick in 0..100 {
///     let now = Time::from_micros(tick * 100_000); // your monotonic clock
///     fleet.step(now, &mut map);
///     while let Some(event) = fleet.next_event() {
///         if let Event::Start { task, .. } = event {
///             let mut turn = fleet.turn(now, &mut map);
///             assert!(turn.permit(task.id()).is_some());
///             turn.report(task.id(), Report::Begun)?;
///             turn.report(task.id(), Report::StopDone)?;
///         }
///     }
/// }
/// assert!(fleet.node().record(TaskId::from_u128(7)).unwrap().state.phase.is_terminal());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Turn<'a> {
    /// The time of this turn, by the node's own monotonic clock.
    pub now: Time,
    /// The node, for all calls that need neither time nor map.
    pub node: &'a mut Node,
    /// The map that the node uses for its plans.
    pub travel: &'a mut dyn Travel,
}

/// # Single commands
/// These are the commands of an [order](Node::give_order), each by itself. They act at once, at this witness, and it is left to you to
/// repeat them until a majority has stored their effect.
impl Turn<'_> {
    /// Gives the fleet a task. Any witness takes it, also one that does not lead.
    ///
    /// [`Event::Accepted`](crate::Event::Accepted) tells when a majority of the witnesses has the task in its journal.
    /// Until then the task may be lost: submit it again, to this witness or to another. Submitting a task twice changes
    /// nothing.
    ///
    /// # Errors
    /// If this node is no witness, or cannot take the task. Nothing has changed then.
    pub fn submit(&mut self, task: Task) -> Result<(), SubmitError> {
        self.node.submit(self.now, task, self.travel)
    }

    /// Cancels a task, at any witness. Returns `false` if the task had ended already.
    ///
    /// The task ends as soon as a majority of the witnesses agrees, even if its robot does not answer. If the robot has
    /// finished before that, the task counts as done.
    ///
    /// # Errors
    /// If this node is no witness, cannot take commands yet, or does not know the task.
    pub fn cancel(&mut self, task: TaskId) -> Result<bool, SubmitError> {
        self.node.cancel(self.now, task, self.travel)
    }

    /// Pauses a task (`rest` is `true`), or lets it go on (`false`), at any witness. A robot that has begun the task
    /// stops and keeps it. No other robot gets a paused task.
    ///
    /// If both sides of a split network get different orders, either order may hold in the end. Look at the task again
    /// when the network is whole.
    ///
    /// # Errors
    /// If this node is no witness, cannot take commands yet, or does not know the task.
    pub fn pause(&mut self, task: TaskId, rest: bool) -> Result<(), SubmitError> {
        self.node.pause(self.now, task, rest, self.travel)
    }

    /// Gives a task to another robot, if it [waits](crate::Event::Lost) for its robot. The other robot gets it when the
    /// lease has run out. It goes on at the last stop that was reached with empty hands, or at the first stop if the
    /// task [says so](crate::OnLoss). A [stranded](Node::stranded_loads) load must be cleared first.
    ///
    /// Only the witness that leads can do this. Another witness returns `false`, as the leader does if no robot owns
    /// the task.
    ///
    /// # Errors
    /// If this node is no witness, cannot take commands yet, or does not know the task.
    pub fn reopen(&mut self, task: TaskId) -> Result<bool, SubmitError> {
        self.node.reopen(self.now, task, self.travel)
    }

    /// Takes a robot out of service, at any witness. `drain` says what happens to its tasks; `None` puts the robot back
    /// into service. [`Event::Drained`](crate::Event::Drained) tells when the robot has no task left.
    ///
    /// # Errors
    /// If this node is no witness, or cannot take commands yet.
    pub fn drain(&mut self, robot: RobotId, drain: Option<Drain>) -> Result<(), SubmitError> {
        self.node.drain(self.now, robot, drain, self.travel)
    }

    /// Orders a robot to stand still (`halt` is `true`), or to go on (`false`). Any witness takes this command.
    ///
    /// Such a halt has no author, and of two calls the later one holds. To go on releases the robot from all halts that
    /// are not locked. [`give_order`](Node::give_order) can do more, and is safe to repeat.
    ///
    /// The robot stops and keeps its tasks. It drives nowhere, not even to a charger, and takes nothing new. The order
    /// goes to the robot at once, before all other traffic, and again until the robot confirms it: see
    /// [`halt_of`](Node::halt_of). A robot out of reach gets the order when it is heard again.
    ///
    /// An order to go on also means "try again", with or without a halt before it. The robot then repeats a blocked drive
    /// at once, and goes on with a task at which its body has failed, if it knows what it carries.
    ///
    /// **This is no safety function of a machine.** The order needs a network and a robot program that obeys
    /// [`Event::Halted`](crate::Event::Halted). Where people can be hurt, the robot needs an emergency stop of its own.
    ///
    /// # Errors
    /// If this node is no witness.
    pub fn halt(&mut self, robot: RobotId, halt: bool) -> Result<(), SubmitError> {
        self.node.halt(self.now, robot, halt, self.travel)
    }

    /// Begins to change a task that has not begun, at any witness. [`change_outcome`](Node::change_outcome) tells how
    /// that ends. While a change is under way, the same call returns the same id.
    ///
    /// A robot that has the task gives it back first, also if it is on its way to the first stop. Then the task is
    /// allocated anew. It keeps its id, its age and its pause.
    ///
    /// # Errors
    /// If this witness knows already that the task cannot be changed. Nothing has changed then.
    pub fn change_task(&mut self, task: TaskId, change: TaskChange) -> Result<ChangeId, ChangeError> {
        self.node.change_task(self.now, task, change, self.travel)
    }

    /// Tells the fleet that a [stranded load](Node::stranded_loads) is off `robot`, so that the robot has its room
    /// again. Returns `false` if this node knows no such load.
    ///
    /// With a `task`, this clears the load of that task. Without one, it clears all stranded loads of the robot, and
    /// what finished tasks have left on it. The robot does not go on with a task whose load is cleared. If that task
    /// [waits for a person](crate::OnLoss::Ask), [reopen](Self::reopen) or [cancel](Self::cancel) it.
    ///
    /// Any witness takes this command, and so does the node of `robot` itself.
    ///
    /// # Errors
    /// If this node is neither a witness nor that of `robot`.
    pub fn clear_load(&mut self, robot: RobotId, task: Option<TaskId>) -> Result<bool, SubmitError> {
        self.node.clear_load(self.now, robot, task, self.travel)
    }

    /// Tells the fleet that a person has taken the [stranded load](Node::stranded_loads) of `task` off `robot`, and has
    /// done the rest of the task. This [clears](Self::clear_load) the load, and the task ends as done by `robot`.
    ///
    /// Returns `false`, and changes nothing, if this node does not lead, `robot` has no stranded or cleared load of the
    /// task, the task has ended, or a robot works on it.
    ///
    /// # Errors
    /// If this node is no witness.
    pub fn deliver_load(&mut self, robot: RobotId, task: TaskId) -> Result<bool, SubmitError> {
        self.node.deliver_load(self.now, robot, task, self.travel)
    }

    /// Frees the resources that a lost `robot` stands in or may stand in, or only `resource`. Returns their names.
    ///
    /// **Call this only when a person has seen that the robot is not there.** The next robot drives in as soon as the
    /// lease has ended. Any witness takes this command, and tells the others. If the robot later reports that it is
    /// inside, it holds the resource again.
    ///
    /// # Errors
    /// If this node is no witness, the site has no such resource, or the robot is heard.
    pub fn free_resources(
        &mut self,
        robot: RobotId,
        resource: Option<&str>,
    ) -> Result<Vec<String>, FreeError> {
        self.node.free_resources(self.now, robot, resource, self.travel)
    }

    /// Sends `robot` to charge, from any witness. Returns whether the robot has confirmed the order. Until then, repeat
    /// the call several times a second.
    ///
    /// The robot gives back the tasks that it has not begun, and finishes the one that it has. Then it charges to
    /// [`charge_to`](crate::Config::charge_to), and works again. The order also ends if the robot restarts, or fails at
    /// all of its chargers.
    ///
    /// # Errors
    /// If the robot cannot charge, need not, or does not answer within [`suspicion`](crate::Config::suspicion).
    pub fn send_to_charge(&mut self, robot: RobotId) -> Result<bool, ChargeError> {
        self.node.send_to_charge(self.now, robot, self.travel)
    }

    /// Gives the leader an order about the floor. It holds once a majority has stored it: repeat it until
    /// [`floor`](Node::floor) shows its effect.
    ///
    /// # Errors
    /// If this node does not lead a fleet with traffic control, or cannot follow the order. Nothing has changed then.
    pub fn order_floor(&mut self, order: FloorOrder) -> Result<(), FloorError> {
        self.node.order_floor(self.now, order, self.travel)
    }

    /// Begins to confirm that a majority of the witnesses has stored the orders that this one knows about `subjects`.
    /// Call this after the orders. [`confirmation`](Node::confirmation) tells how it ends.
    ///
    /// # Errors
    /// If this node is no witness, or does not take part in its fleet.
    ///
    /// # Example
    /// ```
    /// use fleet_core::{Config, Euclidean, Node, NodeId, RobotId, Subject, Time};
    ///
    /// let (me, robot) = (NodeId::from_u128(100), RobotId::from_u128(1));
    /// let mut node = Node::coordinator(Config::new(me), me, 1)?;
    /// node.turn(Time::ZERO, &mut Euclidean).halt(robot, true)?;
    /// let id = node.turn(Time::ZERO, &mut Euclidean).confirm_orders(&[Subject::Service(robot)])?;
    /// assert_eq!(node.confirmation(id), Some(true)); // the only witness is a majority
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn confirm_orders(&mut self, subjects: &[Subject]) -> Result<ConfirmationId, SubmitError> {
        self.node.confirm_orders(self.now, subjects, self.travel)
    }
}
