//! What an order says.

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::action::Action;
use crate::agreement::encode;
use crate::halt::{Halt, HaltId, Resume};
use crate::ids::{NodeId, RobotId, TaskId, scramble, scramble_bytes};
use crate::message::Drain;
use crate::movement::FloorOrder;
use crate::place::Place;
use crate::task::{OnLoss, Task, TaskChange};

/// One thing that an order does. Recordings store this enum: new variants come last.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Command {
    /// Makes robots stand still.
    Halt(Halt),
    /// Ends halts.
    Resume(Resume),
    /// [Pauses](crate::Turn::pause) tasks (`true`), or lets them go on.
    Pause(Vec<TaskId>, bool),
    /// [Drains](crate::Turn::drain) robots that have reported, or puts them back into service.
    Drain(Vec<RobotId>, Option<Drain>),
    /// [Changes the floor](crate::Turn::order_floor).
    Floor(FloorOrder),
    /// The application acts when the order reaches [`Stage::Act`](super::Stage::Act). Set the order's
    /// [`digest`](Order::digest), and give it no other command.
    Application {
        /// Orders of one kind do not push the receipts of other kinds out.
        kind: u8,
        /// A hash of the thing that it sets, if a later order can set that otherwise.
        about: Option<u32>,
        /// Whether a repetition could set robots moving. The witnesses keep the ids of such orders much longer.
        releases: bool,
    },
    /// [Submits](crate::Turn::submit) tasks, and waits until they are accepted. It refuses the ids of unloadings.
    Submit(Vec<Task>),
    /// [Cancels](crate::Turn::cancel) tasks, and waits until they have ended.
    Cancel(Vec<TaskId>),
    /// [Changes](crate::Turn::change_task) a task that has not begun.
    Change(TaskId, TaskChange),
    /// [Reopens](crate::Turn::reopen) tasks that wait for a lost robot.
    Reopen(Vec<TaskId>),
    /// [Clears](crate::Turn::clear_load) a robot's stranded load of this task, or all of its loads.
    Clear(RobotId, Option<TaskId>),
    /// Says that a person has [delivered](crate::Turn::deliver_load) a stranded load, and waits until its task has ended.
    Deliver(RobotId, TaskId),
    /// Makes a robot take its stranded load to another place. The outcome's first task does that.
    Unload(Unload),
    /// [Sends robots to charge](crate::Turn::send_to_charge), and waits for their answers.
    Charge(Vec<RobotId>),
    /// [Frees](crate::Turn::free_resources) this resource of a lost robot, or all of them.
    Free(RobotId, Option<String>),
    /// Says that the [doubted poses](crate::Condition::DoubtedPose) of these robots are right, and waits until they have
    /// heard that. `None` stands for all robots with such a pose.
    ConfirmPoses(Option<Vec<RobotId>>),
    /// Founds a fleet that [waits for that](crate::Node::require_founding). Give it to any node, as the only command of its
    /// order. Most of the first witnesses must run, and no node in reach may have the journal of a fleet. The outcome's robots
    /// are the witnesses.
    Found,
    /// Lets a fleet go on that has lost the majority of its witnesses for good, from the memory of this witness and of the
    /// others that still have theirs. Give it to any node, as the only command of its order.
    ///
    /// Running robots take the other seats. What only the lost witnesses knew is lost: accepted tasks, the ends of tasks,
    /// halts, loads and granted floor. So the fleet begins with a locked halt. The outcome has that halt, and its robots are
    /// the new witnesses. The former ones are [kept out](crate::output::Outside::Superseded) when they meet the fleet.
    Recover(NodeId),
    /// Says that a lost robot is switched off, and that a person has taken it off the floor. The floor and the resources
    /// that it holds are free, and the fleet no longer [misses](crate::Node::absent_members) it until it reports again.
    /// The outcome names the robot, unless it was retired before.
    Retire(RobotId),
}

/// Which stranded load is to be put down, and where.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Unload {
    /// The robot that has the load.
    pub robot: RobotId,
    /// The load's task. A robot with several loads needs it.
    pub task: Option<TaskId>,
    /// Where the robot puts the load down.
    pub place: Place,
    /// How it does that. The default is the action of the task's last such stop, without its parameters.
    pub action: Option<Action>,
    /// What happens if the robot is lost on its way.
    pub on_loss: OnLoss,
}

impl Unload {
    /// Sends the only stranded load of `robot` to `place`.
    pub fn new(robot: RobotId, place: Place) -> Self {
        Unload {
            robot,
            task: None,
            place,
            action: None,
            on_loss: OnLoss::default(),
        }
    }
}

/// Commands under one id. All tries of an order must be equal.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Order {
    /// Draw it at random, or hash the caller and the caller's own id. Without an id, an order acts each time that it is
    /// given, and nothing confirms a halt, a pause or a drain.
    pub id: Option<u64>,
    /// The node carries them out in this order, up to the first that it refuses.
    pub commands: Vec<Command>,
    /// A hash of what is ordered, if the commands differ from try to try, as those for a group of robots may.
    pub digest: Option<u32>,
    /// Differs each time that a person gives the order, and not when a program only tries again. It decides
    /// [`Progress::is_repeated`](super::Progress::is_repeated).
    pub attempt: u32,
    /// The halts that were there before the first try. The order ends no others, however late it arrives. Without this list,
    /// [`send_order`](crate::Node::send_order) finds them out. At a witness, those count that are there when the order first
    /// reaches the one that stores its receipt.
    pub seen: Option<Vec<HaltId>>,
    /// Whether the id is new, so that no earlier attempt can have [`seen`](Self::seen) other halts. Then an order that ends
    /// halts needs no majority.
    pub is_fresh: bool,
    /// For a halt that may have overtaken other orders on its way: the token of the [marker](crate::Node::handle_marker)
    /// that follows those.
    pub marker: Option<u64>,
    /// Whether a halt may have overtaken this order. Then it cannot end one whose marker has not come.
    pub is_slow: bool,
    /// Whether a robot has sent the order to this witness.
    #[serde(skip)]
    pub(crate) is_of_robot: bool,
}

/// Which witness carries an order out, and when.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Mode {
    /// Each one at once, without a receipt: the ids of its tasks make the order safe to repeat.
    Idempotent,
    /// Each one at once. The order only stops something, so it is never refused for its id.
    Stop,
    AtOnce,
    /// Each one, when the receipt says which halts were there.
    Sweep,
    /// The leader, when the receipt names it.
    Leader,
}

impl Order {
    /// Creates an order with one command.
    pub fn new(id: u64, command: Command) -> Self {
        Order {
            id: Some(id),
            commands: vec![command],
            ..Order::default()
        }
    }

    pub(crate) fn is_of_application(&self) -> bool {
        self.commands
            .iter()
            .any(|it| matches!(it, Command::Application { .. }))
    }

    /// Whether it may end halts that it does not name.
    pub(crate) fn is_sweeping(&self) -> bool {
        let sweeps = |command: &Command| matches!(command, Command::Resume(resume) if resume.is_sweeping());
        self.commands.iter().any(sweeps)
    }

    pub(crate) fn mode(&self) -> Mode {
        let mode = |command: &Command| match command {
            Command::Halt(_) | Command::Pause(_, true) | Command::Drain(_, Some(_)) => Mode::Stop,
            Command::Resume(resume) if resume.is_sweeping() && !self.is_fresh => Mode::Sweep,
            Command::Resume(_) | Command::Pause(..) | Command::Drain(..) => Mode::AtOnce,
            Command::Submit(_) | Command::Cancel(_) => Mode::Idempotent,
            _ => Mode::Leader,
        };
        self.commands.iter().map(mode).max().unwrap_or(Mode::Stop)
    }

    pub(crate) fn content(&self) -> u32 {
        self.digest
            .unwrap_or_else(|| scramble_bytes(&encode(&self.commands)) as u32)
    }

    /// What names its receipt.
    pub(crate) fn key(&self) -> u64 {
        match self.id {
            Some(id) if self.mode() != Mode::Stop => id,
            // Each attempt waits for its own outcome. Only the floor shows whether an earlier one has acted.
            None if self.mode() == Mode::Leader && !matches!(self.commands[..], [Command::Floor(_)]) => {
                scramble(u64::from(self.content()) << 32 | u64::from(self.attempt))
            }
            id => scramble(id.unwrap_or(0)) ^ scramble(u64::from(self.content()) << 32),
        }
    }

    pub(crate) fn kind(&self) -> u16 {
        self.commands.first().map_or(0, |command| match command {
            Command::Halt(_) => 0,
            Command::Resume(_) => 1,
            Command::Pause(..) => 2,
            Command::Drain(..) => 3,
            Command::Floor(_) => 4,
            Command::Submit(_) | Command::Cancel(_) | Command::Change(..) => 5,
            Command::Reopen(_) => 6,
            Command::Clear(..) | Command::Deliver(..) | Command::Unload(_) => 7,
            Command::Charge(_) => 8,
            Command::Free(..) => 9,
            Command::ConfirmPoses(_) => 10,
            Command::Found | Command::Recover(_) => 11,
            Command::Retire(_) => 12,
            Command::Application { kind, .. } => 256 + u16::from(*kind),
        })
    }

    pub(crate) fn about(&self) -> Option<u32> {
        self.commands.iter().find_map(|command| match command {
            Command::Floor(FloorOrder::Close(closure)) => {
                Some(scramble_bytes(closure.name.as_bytes()) as u32)
            }
            Command::Floor(FloorOrder::Open(name)) => Some(scramble_bytes(name.as_bytes()) as u32),
            Command::Change(task, _) => Some(task.scrambled() as u32),
            Command::Application { about, .. } => *about,
            _ => None,
        })
    }

    /// Whether a repetition could undo what has made robots or tasks stand.
    pub(crate) fn releases(&self) -> bool {
        self.commands.iter().any(|command| match command {
            Command::Halt(_)
            | Command::Floor(FloorOrder::Close(_))
            | Command::Found
            | Command::Recover(_) => false,
            Command::Submit(_) | Command::Cancel(_) | Command::Change(..) | Command::Charge(_) => false,
            Command::Resume(_) | Command::Floor(_) | Command::Reopen(_) | Command::Free(..) => true,
            Command::Clear(..) | Command::Deliver(..) | Command::Unload(_) | Command::ConfirmPoses(_) => true,
            Command::Retire(_) => true,
            Command::Pause(_, is_paused) => !is_paused,
            Command::Drain(_, drain) => drain.is_none(),
            Command::Application { releases, .. } => *releases,
        })
    }
}
