//! Answers the [requests](crate::node::orders::requests) of nodes, which takes the calls of a witness.

use alloc::string::ToString;
use alloc::vec::Vec;

use crate::agreement::encode;
use crate::halt::Halt;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::membership::Member;
use crate::node::Node;
use crate::node::orders::requests::{HEAD, KIND, RequestMessage, RobotStatus, TaskEnd, TaskStatus};
use crate::orders::{Command, Order, Progress, Refusal, Right, Stage};
use crate::output::Event;
use crate::time::Time;
use crate::transport::{Class, Destination};
use crate::travel::Travel;
use crate::waiting::Waiting;

/// A task that has waited so long for a silent robot needs a person.
const GONE_FOR_GOOD: core::time::Duration = core::time::Duration::from_secs(60);

impl Node {
    pub(super) fn handle_request(
        &mut self,
        now: Time,
        from: NodeId,
        message: RequestMessage,
        travel: &mut dyn Travel,
    ) {
        let answer = match message {
            RequestMessage::Message(bytes) => return self.out.event(Event::Message { from, bytes }),
            RequestMessage::Progress(..)
            | RequestMessage::Ended(..)
            | RequestMessage::Status(..)
            | RequestMessage::Robots(..)
            | RequestMessage::HaltRecords(..)
            | RequestMessage::Halts(..) => {
                if self.config.is_witness(from) {
                    self.parts.client.receive(from, message, now);
                }
                return;
            }
            _ if !self.config.is_witness(self.me.id) => return,
            RequestMessage::Marker(marker) => {
                if self.parts.rights.trusts(from) {
                    self.parts.orders.forget_marker(marker);
                }
                return;
            }
            RequestMessage::Order(number, order) => {
                RequestMessage::Progress(number, self.take_order(now, from, order, travel).into())
            }
            RequestMessage::Await(task) => match self.await_end(now, from, task) {
                Some(end) => RequestMessage::Ended(task, end),
                None => return,
            },
            RequestMessage::ListHalts(_) | RequestMessage::Explain(..) | RequestMessage::DescribeHalts(_)
                if !self.is_ready() =>
            {
                return;
            }
            RequestMessage::DescribeHalts(number) => {
                RequestMessage::HaltRecords(number, self.halts_for(from))
            }
            RequestMessage::Explain(number, task) => {
                RequestMessage::Status(number, task, self.status_of(now, from, task))
            }
            RequestMessage::ListHalts(number) => {
                // A node without the right gets its refusal when it sends the order itself.
                let may_resume = self.parts.rights.allow(from, Some(Right::Resume));
                RequestMessage::Halts(
                    number,
                    if may_resume {
                        self.parts
                            .halts
                            .ages(self.coordinator.as_ref(), self.calendar.at(now))
                    } else {
                        Vec::new()
                    },
                )
            }
            RequestMessage::List(number, after) => {
                RequestMessage::Robots(number, after, self.page(from, after))
            }
        };
        self.answer(now, from, answer);
    }

    /// Answers what this node has asked of itself, and sends the ends that nodes wait for.
    pub(crate) fn step_requests(&mut self, now: Time, travel: &mut dyn Travel) {
        self.client().repeat_kept_orders(now);
        for message in self.parts.client.take_own() {
            self.handle_request(now, self.me.id, message, travel);
        }
        for (node, answer) in self
            .parts
            .awaited
            .step(self.coordinator.as_ref(), now, &self.config)
        {
            self.answer(now, node, answer);
        }
    }

    fn take_order(&mut self, now: Time, from: NodeId, order: Order, travel: &mut dyn Travel) -> Progress {
        // An empty order would still take the room of a receipt.
        let empty = order.commands.is_empty().then_some(None);
        let is_lacking = |right: &Option<Right>| !self.parts.rights.allow(from, *right);
        if let Some(right) = order
            .commands
            .iter()
            .map(Right::needed_for)
            .chain(empty)
            .find(is_lacking)
        {
            return Progress {
                outcome: Refusal::NotAllowed(right).into(),
                ..Stage::Done.into()
            };
        }
        // A replay makes this call by itself.
        let recorder = self.recorder.take();
        let is_of_robot = self
            .coordinator
            .as_ref()
            .is_some_and(|own| own.member(from.robot()).is_some());
        let progress = self.give_order(now, &Order { is_of_robot, ..order }, travel);
        self.recorder = recorder;
        progress
    }

    fn check_right_to_tasks(&self, from: NodeId) -> Result<(), Refusal> {
        let may = |right| self.parts.rights.allow(from, Some(right));
        match may(Right::Submit) || may(Right::List) {
            true => Ok(()),
            false => Err(Refusal::NotAllowed(Some(Right::List))),
        }
    }

    fn status_of(&self, now: Time, from: NodeId, task: TaskId) -> Result<TaskStatus, Refusal> {
        self.check_right_to_tasks(from)?;
        let state = self.state(task).ok_or(Refusal::UnknownTask(task))?;
        let why = self.why_waiting(now, task);
        Ok(TaskStatus {
            phase: state.phase.clone(),
            robot: state.robot,
            needs_person: why.as_ref().is_some_and(|why| self.needs_person(now, why)),
            waiting: why.map(|why| why.describe(&|id| id.to_string())),
        })
    }

    /// A robot that restarts or is cut off goes on by itself, so nobody is called at once.
    fn needs_person(&self, now: Time, why: &Waiting) -> bool {
        let is_gone = |member: &Member| now.since(member.heard()) >= GONE_FOR_GOOD;
        match why {
            Waiting::Committed { has_failed, .. } => *has_failed,
            Waiting::RobotGone { robot, ask: true } => self
                .members()
                .any(|member| member.robot().id() == *robot && is_gone(member)),
            _ => false,
        }
    }

    fn halts_for(&self, from: NodeId) -> Result<Vec<Halt>, Refusal> {
        if !self.parts.rights.allow(from, Some(Right::List)) {
            return Err(Refusal::NotAllowed(Some(Right::List)));
        }
        let halts = self.halts();
        match encode(&halts).len() + HEAD <= self.config.limits.message() {
            true => Ok(halts),
            false => Err(Refusal::Other(
                "the halts in force do not fit into one message: list them at a witness".into(),
            )),
        }
    }

    /// The answer, if there is one now.
    fn await_end(&mut self, now: Time, from: NodeId, task: TaskId) -> Option<Result<TaskEnd, Refusal>> {
        match self.check_right_to_tasks(from) {
            Ok(()) => self
                .parts
                .awaited
                .ask(task, from, self.coordinator.as_ref()?, now, &self.config),
            Err(refusal) => Some(Err(refusal)),
        }
    }

    fn page(&self, from: NodeId, after: Option<RobotId>) -> Result<(Vec<RobotStatus>, bool), Refusal> {
        if !self.parts.rights.allow(from, Some(Right::List)) {
            return Err(Refusal::NotAllowed(Some(Right::List)));
        }
        let members = self.coordinator.iter().flat_map(|own| own.members());
        let mut rest = members.filter(|member| Some(member.robot().id()) > after);
        let page = rest
            .by_ref()
            .take(self.config.limits.batch)
            .map(|member| RobotStatus {
                robot: member.robot().clone(),
                activity: member.activity(),
                is_alive: member.is_alive(),
                halt: self.halt_of(member.robot().id()),
                is_witness: self.config.is_witness(member.robot().id().node()),
            });
        Ok((page.collect(), rest.next().is_some()))
    }

    fn answer(&mut self, now: Time, to: NodeId, answer: RequestMessage) {
        match to == self.me.id {
            true => self.parts.client.receive(to, answer, now),
            false => self
                .out
                .send_extension(Destination::Node(to), Class::Control, KIND, &answer),
        }
    }

    /// Gives the witnesses the tasks that the robot has found while it was cut off, when they are heard again.
    pub(super) fn submit_found(&mut self, now: Time) {
        if !self.hears_majority() {
            return;
        }
        for task in self.parts.apart.due_tasks(self.calendar.at(now), &self.config) {
            let id = task.id();
            let order = Order::new(id.scrambled(), Command::Submit(alloc::vec![task]));
            if self.client().ask_for_order(now, &order).stage == Stage::Done {
                self.parts.apart.forget(id);
            }
        }
    }
}
