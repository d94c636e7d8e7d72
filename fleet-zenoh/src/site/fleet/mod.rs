//! What a robot's own code can ask of its fleet.

mod board;
mod inbox;
mod news;
mod repeater;
mod request;
mod waiting;

use std::fmt;

pub(super) use board::{Board, Reporter};
use fleet_core::halt::{Halt, HaltId, Resume};
use fleet_core::orders::{Command, Order, Outcome, Refusal, Stage, TaskOutcome};
use fleet_core::{NodeId, Phase, RobotId, RobotStatus, Task, TaskEnd, TaskId, TaskStatus, uuid};
use fleet_site::names;
pub use news::{Message, News, NewsFeed};
use repeater::{IfDropped, Repeater};
pub use request::Request;
use waiting::Inquiry;

use super::error::{self, Error, ErrorKind};
use super::node::process;
use crate::{Handle, Turn};

/// The fleet, as one of its robots can use it. [`Member::fleet`](super::Member::fleet) gives it out.
///
/// It is cheap to clone, and works from any thread and from any async runtime. No call blocks: each returns a [`Request`].
/// It makes no difference whether the witnesses are servers or robots, or whether this robot is one.
///
/// With certificates, the site's `robots_may` must name what robots ask. Anything else gives an error of the kind
/// [`NotAllowed`](ErrorKind::NotAllowed). Messages need no right.
///
/// ```no_run
/// use std::time::Duration;
///
/// use fleet_zenoh::fleet_core::{Place, Stop, Task, TaskSpec};
/// use fleet_zenoh::site::{Fleet, new_task_id};
///
/// fn report_spill(fleet: &Fleet, at: Place) -> Result<(), Box<dyn std::error::Error>> {
///     let task = Task::new(TaskSpec::new(new_task_id(), vec![Stop::at(at)]))?;
///     let end = fleet.run(task).wait(Duration::from_secs(600))?;
///     println!("{:?} by {:?}: {:?}", end.phase, end.robot, end.results);
///     Ok(())
/// }
/// ```
#[derive(Clone)]
pub struct Fleet {
    me: RobotId,
    repeater: Repeater,
    board: Board,
}

/// Returns a random id, which no other task has.
pub fn new_task_id() -> TaskId {
    let random = u128::from(process()) << 64 | u128::from(process());
    TaskId::from(uuid::Builder::from_random_bytes(random.to_be_bytes()).into_uuid())
}

/// Returns the id of the robot that has this `name` as `robot.id` in its settings.
///
/// ```
/// use std::time::Duration;
///
/// use fleet_zenoh::site::{self, Error, Fleet, Halt, Resume};
///
/// fn clear_the_aisle(fleet: &Fleet) -> Result<(), Error> {
///     let (other, patience) = (site::robot_id("r2")?, Duration::from_secs(10));
///     let halt = fleet.halt(Halt::of_robots([other])).wait(patience)?;
///     fleet.send(other, "I pass on your left").wait(patience)?;
///     let answer = fleet.receive().wait(patience)?;
///     println!("{} has answered", site::robot_name(answer.from.robot()));
///     fleet.resume(Resume::halts([halt])).wait(patience)
/// }
/// ```
///
/// # Errors
/// If no robot can have that name.
pub fn robot_id(name: &str) -> Result<RobotId, Error> {
    let id = names::id(name).map_err(|error| Error::new(ErrorKind::Refused, error))?;
    Ok(RobotId::from_u128(id))
}

impl Fleet {
    pub(super) fn new(me: RobotId, node: Handle, board: Board) -> std::io::Result<Self> {
        let repeater = Repeater::start(node)?;
        Ok(Fleet { me, repeater, board })
    }

    pub(super) const fn board(&self) -> &Board {
        &self.board
    }

    /// Returns the id of this robot.
    pub const fn me(&self) -> RobotId {
        self.me
    }

    /// Submits a task, and waits for its [end](Self::end).
    ///
    /// If the work fails in such a way that a person must look, this gives an error of the kind
    /// [`NeedsPerson`](ErrorKind::NeedsPerson), with the reason. The task still exists, and `end` waits on for it.
    pub fn run(&self, task: Task) -> Request<TaskEnd> {
        self.end_after(task.id(), self.submit(task))
    }

    /// Like [`run`](Self::run), but if the fleet has another task with this id, waits for the end of that task instead.
    ///
    /// Use this with a [name](super::NewTask::named) for something that several robots may find, such as a spill. They get one
    /// task and the same end, even if they have measured slightly different places. The name is taken for as long as the
    /// witnesses remember the task, so add the day or the shift to it if the work recurs.
    pub fn run_once(&self, task: Task) -> Request<TaskEnd> {
        let id = task.id();
        let known = self.send_order(Command::Submit(vec![task]), |outcome| {
            match (&outcome.refusal, outcome.tasks.first()) {
                (Some(Refusal::OtherContent(_)), _)
                | (_, Some((_, TaskOutcome::Contested | TaskOutcome::Refused(Refusal::OtherContent(_))))) => {
                    Ok(())
                }
                _ => check(outcome).map(drop),
            }
        });
        self.end_after(id, known)
    }

    fn end_after(&self, task: TaskId, submitted: Request<()>) -> Request<TaskEnd> {
        let fleet = self.clone();
        Request::new(async move {
            submitted.await?;
            fleet.wait_for(task, true).await
        })
    }

    /// Submits a task. The answer comes when a majority of the witnesses has stored it. To submit the same task again
    /// changes nothing.
    pub fn submit(&self, task: Task) -> Request<()> {
        self.order(Command::Submit(vec![task]), |_| Ok(()))
    }

    /// Waits until a task is done, has failed or is cancelled, and returns that with its results. Any node may have submitted
    /// it. A task that the witnesses do not know gives an error. Meanwhile, the [news](Self::news) says why the task waits.
    pub fn end(&self, task: TaskId) -> Request<TaskEnd> {
        self.wait_for(task, false)
    }

    /// Waits for the end of a task. With `gives_up`, a task that needs a person gives an error.
    fn wait_for(&self, task: TaskId, gives_up: bool) -> Request<TaskEnd> {
        let mut inquiry = Inquiry::new(task, self.board.clone());
        self.repeater.repeat(IfDropped::Ends, move |turn| {
            if let Some(why) = inquiry.step(turn).filter(|_| gives_up) {
                return Some(Err(Error::new(
                    ErrorKind::NeedsPerson,
                    format_args!("{task} needs a person: {why}"),
                )));
            }
            let end = turn.node.ask_end(turn.now, task, turn.travel);
            end.map_err(|refusal| error::refused(&refusal)).transpose()
        })
    }

    /// Asks the leader how a task stands. If no robot works on the task, the answer says why, in the words of `fleetctl list`.
    pub fn status(&self, task: TaskId) -> Request<TaskStatus> {
        self.ask_leader(move |turn| {
            let mut status = turn.node.ask_status(turn.now, task, turn.travel)?;
            if let Some(why) = status.as_mut().and_then(|status| status.waiting.as_mut()) {
                *why = names::readable(why);
            }
            Ok(status)
        })
    }

    /// Cancels a task. Returns how it has ended: a robot may have done it first.
    pub fn cancel(&self, task: TaskId) -> Request<Phase> {
        self.order(Command::Cancel(vec![task]), |outcome| {
            Ok(match outcome.tasks.into_iter().next() {
                Some((_, TaskOutcome::Ended(phase))) => phase,
                _ => Phase::Cancelled,
            })
        })
    }

    /// Halts robots, or the site. The answer comes when a majority has stored the halt, and names it. Robots stop earlier: as
    /// soon as one witness has it. A halt is repeated also if you drop its request.
    pub fn halt(&self, halt: Halt) -> Request<HaltId> {
        let halt = match halt.author().is_empty() {
            true => halt.clone().by(&names::robot(self.me), halt.reason()),
            false => halt,
        };
        self.order(Command::Halt(halt), name_of_halt)
    }

    /// Asks the leader for all halts in force, the oldest first, with their authors and reasons.
    pub fn halts(&self) -> Request<Vec<Halt>> {
        self.ask_leader(|turn| turn.node.ask_for_halts(turn.now, turn.travel))
    }

    /// Ends halts. Prefer [`Resume::halts`], which cannot end a halt that somebody else has just given.
    pub fn resume(&self, resume: Resume) -> Request<()> {
        self.order(Command::Resume(resume), |_| Ok(()))
    }

    /// Begins a new fleet whose settings have `succession.require_founding`. The answer comes when most of the first
    /// witnesses run, and have stored the fleet's identity.
    ///
    /// Call this only when a person asks for it. A program that called it at each start would begin a second fleet after
    /// its disk was lost. It gives an error if a robot in reach has the data folder of a fleet.
    ///
    /// If the settings name no witnesses, this waits for a second robot, and chooses up to three of those that run. Two such
    /// orders to groups that do not hear each other found two fleets, of which one stops when they meet.
    pub fn found(&self) -> Request<()> {
        self.order(Command::Found, |_| Ok(()))
    }

    /// [Recovers](Command::Recover) a fleet that has lost the majority of its witnesses for good, `from` one that has kept
    /// its data folder. Returns the locked halt with which the fleet begins. This too is for a person to decide.
    pub fn recover(&self, from: RobotId) -> Request<HaltId> {
        self.order(Command::Recover(from.node()), name_of_halt)
    }

    /// Lists all robots that have reported to the leader, also the lost ones.
    pub fn robots(&self) -> Request<Vec<RobotStatus>> {
        self.ask_leader(|turn| turn.node.ask_for_robots(turn.now, turn.travel))
    }

    /// Sends up to 16,384 bytes to one robot. The answer only says that they have left: a message may be lost, repeated or
    /// overtaken. It is sent also if you drop the request.
    pub fn send(&self, to: RobotId, bytes: impl Into<Vec<u8>>) -> Request<()> {
        self.post(Some(to.node()), bytes.into())
    }

    /// Sends a message to all other robots, as [`send`](Self::send) does to one.
    pub fn send_to_all(&self, bytes: impl Into<Vec<u8>>) -> Request<()> {
        self.post(None, bytes.into())
    }

    /// Waits for the next message. The latest 1,024 are kept for this, and each goes to one caller.
    pub fn receive(&self) -> Request<Message> {
        self.board.receive()
    }

    /// Returns a feed of the fleet's news from now on. It begins with what holds already, such as a halt or a lost majority.
    /// Each feed gets all news, and a copy of each message.
    pub fn news(&self) -> NewsFeed {
        self.board.subscribe()
    }

    fn ask_leader<T: Send + 'static>(
        &self,
        mut ask: impl FnMut(&mut Turn<'_>) -> Result<Option<T>, Refusal> + Send + 'static,
    ) -> Request<T> {
        let mut has_asked = false;
        self.repeater.repeat(IfDropped::Ends, move |turn| {
            // An answer that is there at once was for a request that has been dropped, and may be seconds old.
            let is_first = !std::mem::replace(&mut has_asked, true);
            match ask(turn) {
                Ok(Some(_)) if is_first => None,
                answer => answer.map_err(|refusal| error::refused(&refusal)).transpose(),
            }
        })
    }

    fn post(&self, to: Option<NodeId>, mut bytes: Vec<u8>) -> Request<()> {
        self.repeater.repeat(IfDropped::GoesOn, move |turn| {
            let sent = turn.node.send_message(to, std::mem::take(&mut bytes));
            Some(sent.map_err(|invalid| Error::new(ErrorKind::Refused, invalid)))
        })
    }

    fn order<T: Send + 'static>(
        &self,
        command: Command,
        read: fn(Outcome) -> Result<T, Error>,
    ) -> Request<T> {
        self.send_order(command, move |outcome| check(outcome).and_then(read))
    }

    /// `read` gets the outcome of the order, also if that is a refusal.
    fn send_order<T: Send + 'static>(
        &self,
        command: Command,
        read: impl Fn(Outcome) -> Result<T, Error> + Send + 'static,
    ) -> Request<T> {
        let if_dropped = match command {
            Command::Halt(_) => IfDropped::GoesOn,
            _ => IfDropped::Ends,
        };
        let order = Order::new(process(), command);
        self.repeater.repeat(if_dropped, move |turn| {
            let progress = turn.node.send_order(turn.now, &order, turn.travel);
            (progress.stage == Stage::Done).then(|| read(progress.outcome))
        })
    }
}

impl fmt::Debug for Fleet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Fleet")
            .field("me", &self.me)
            .finish_non_exhaustive()
    }
}

fn name_of_halt(outcome: Outcome) -> Result<HaltId, Error> {
    let why = "the robots are halted, but the fleet has no room for this halt with its name, lock and reason: end some halts";
    let name = outcome.given.as_ref().map(Halt::id);
    name.ok_or_else(|| Error::new(ErrorKind::Refused, why))
}

fn check(outcome: Outcome) -> Result<Outcome, Error> {
    match (&outcome.refusal, outcome.tasks.first()) {
        (Some(refusal), _) | (_, Some((_, TaskOutcome::Refused(refusal)))) => Err(error::refused(refusal)),
        (_, Some((task, TaskOutcome::Contested))) => {
            let text = format_args!(
                "another node submits other content as {task}: take another id, or share that task with `run_once`"
            );
            Err(Error::new(ErrorKind::Refused, text))
        }
        _ => Ok(outcome),
    }
}
