//! The calls with which the application of any node uses its fleet.

use alloc::vec::Vec;

use crate::halt::Halt;
use crate::ids::{NodeId, TaskId};
use crate::invalid::{Invalid, at_most};
use crate::node::Node;
use crate::node::orders::requests::{KIND, RequestMessage, RobotStatus, TaskEnd, TaskStatus};
use crate::node::replay::recording::Input;
use crate::orders::{Order, Progress, Refusal, Right, Rights};
use crate::output::Event;
use crate::time::Time;
use crate::transport::{Class, Destination};
use crate::travel::Travel;

/// The most bytes of a message of the application.
const MESSAGE: usize = 16_384;

/// # Asking the witnesses from any node
impl Node {
    /// Sends an order to the witnesses, from any node, and returns how far that has come. Repeat the call a few times a
    /// second until the stage is [`Done`](crate::orders::Stage::Done).
    ///
    /// The outcome has [`Refusal::NotAllowed`] if the witnesses have not given this node the [right](Self::set_rights).
    ///
    /// # Example
    /// A robot submits a task that it has found:
    /// ```
    /// use fleet_core::orders::{Command, Order, Rights, Stage, TaskOutcome};
    /// use fleet_core::{Config, Driver, Euclidean, MemoryNetwork, Node, NodeId, Place, Robot, RobotId, RobotSpec};
    /// use fleet_core::{Stop, Task, TaskId, TaskSpec, Time};
    ///
    /// let (network, server, id) = (MemoryNetwork::new(), NodeId::from_u128(100), RobotId::from_u128(1));
    /// let mut witness = Driver::new(Node::coordinator(Config::new(server), server, 1)?, network.join(server));
    /// witness.node_mut().set_rights(Rights::all());
    /// let robot = Robot::new(RobotSpec::new(id, Place::at(0.0, 0.0)))?;
    /// let mut robot = Driver::new(Node::robot(Config::new(server), robot, 1)?, network.join(id.node()));
    ///
    /// let spill = Task::new(TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(3.0, 0.0))]))?;
    /// let order = Order::new(7, Command::Submit(vec![spill]));
    /// let progress = (0..100).find_map(|tick| {
    ///     let now = Time::from_micros(tick * 100_000);
    ///     witness.step(now, &mut Euclidean);
    ///     robot.step(now, &mut Euclidean);
    ///     Some(robot.node_mut().send_order(now, &order, &mut Euclidean)).filter(|it| it.stage == Stage::Done)
    /// });
    /// assert_eq!(progress.unwrap().outcome.tasks[0].1, TaskOutcome::Accepted);
    /// # Ok::<(), fleet_core::Invalid>(())
    /// ```
    pub fn send_order(&mut self, now: Time, order: &Order, travel: &mut dyn Travel) -> Progress {
        self.note(|| Input::SendOrder(now, order.clone()));
        if let Some(progress) = self.order_identity(now, order, travel) {
            return progress;
        }
        let progress = self.client().ask_for_order(now, order);
        let parts = &mut self.parts;
        if parts.apart.works_now(&parts.hearing, parts.movement.follower())
            && parts.rights.robots_may(Right::Submit)
            && self.robot.is_some()
            && parts.apart.find_tasks(order, self.calendar.at(now).utc)
        {
            self.step(now, travel);
        }
        // The answer of the witness on this node counts from the next call on, when its journal has the effect.
        self.step_requests(now, travel);
        progress
    }

    /// Asks the witnesses how `task` has ended, from any node. Repeat the call a few times a second while it returns `None`.
    ///
    /// # Errors
    /// If a majority of the witnesses knows no such task, or this node lacks the [right](Self::set_rights) to ask.
    pub fn ask_end(
        &mut self,
        now: Time,
        task: TaskId,
        travel: &mut dyn Travel,
    ) -> Result<Option<TaskEnd>, Refusal> {
        self.note(|| Input::AskEnd(now, task));
        let end = self.client().ask_for_end(now, task);
        self.step_requests(now, travel);
        end
    }

    /// Asks the leader how `task` stands and why it waits, from any node. Repeat the call a few times a second while it
    /// returns `None`. The call after an answer begins a new question.
    ///
    /// # Errors
    /// If the leader knows no such task or runs an earlier build, or this node lacks the [right](Self::set_rights) to ask.
    pub fn ask_status(
        &mut self,
        now: Time,
        task: TaskId,
        travel: &mut dyn Travel,
    ) -> Result<Option<TaskStatus>, Refusal> {
        self.note(|| Input::AskStatus(now, task));
        let status = self.client().ask_for_status(now, task);
        self.step_requests(now, travel);
        status
    }

    /// Asks the leader for all robots that have reported to it, from any node. Repeat the call a few times a second while it
    /// returns `None`. The call after an answer begins a new question.
    ///
    /// # Errors
    /// If this node lacks the [right](Self::set_rights) to ask.
    pub fn ask_for_robots(
        &mut self,
        now: Time,
        travel: &mut dyn Travel,
    ) -> Result<Option<Vec<RobotStatus>>, Refusal> {
        self.note(|| Input::AskRobots(now));
        let robots = self.client().ask_for_list(now);
        self.step_requests(now, travel);
        robots
    }

    /// Asks the leader for the halts in force, with their authors and reasons, from any node. Repeat the call a few times a
    /// second while it returns `None`. The call after an answer begins a new question.
    ///
    /// # Errors
    /// If the leader runs an earlier build, or this node lacks the [right](Self::set_rights) to ask.
    pub fn ask_for_halts(
        &mut self,
        now: Time,
        travel: &mut dyn Travel,
    ) -> Result<Option<Vec<Halt>>, Refusal> {
        self.note(|| Input::AskHalts(now));
        let halts = self.client().ask_for_halts(now);
        self.step_requests(now, travel);
        halts
    }

    /// Sends `bytes` to the application of one node, or with `None` to those of all other robots. Each gets an
    /// [`Event::Message`]. Like any frame, a message may be lost, repeated or overtaken.
    ///
    /// # Errors
    /// If the message has more than 16,384 bytes.
    pub fn send_message(&mut self, to: Option<NodeId>, bytes: Vec<u8>) -> Result<(), Invalid> {
        at_most("message", bytes.len(), MESSAGE)?;
        self.note(|| Input::Message(to, bytes.clone()));
        match to {
            Some(from) if from == self.me.id => self.out.event(Event::Message { from, bytes }),
            _ => {
                let to = to.map_or(Destination::Robots, Destination::Node);
                self.out
                    .send_extension(to, Class::Bulk, KIND, &RequestMessage::Message(bytes));
            }
        }
        Ok(())
    }

    /// Says what other nodes may ask of this node while it is a witness. By default they may ask nothing. Give all nodes
    /// the same `rights`.
    pub fn set_rights(&mut self, rights: Rights) {
        if rights != self.parts.rights {
            self.note(|| Input::Rights(rights.clone()));
            self.parts.rights = rights;
        }
    }
}
