//! A witness answers the requests of nodes.

use alloc::string::ToString;
use alloc::vec::Vec;

use super::answers::{RobotStatus, TaskEnd, TaskStatus};
use super::client::RENEWAL;
use super::message::{KIND, RequestMessage};
use crate::ids::{NodeId, RobotId, TaskId};
use crate::node::Node;
use crate::orders::{Order, Progress, Refusal, Right, Stage};
use crate::output::Event;
use crate::sorted::SortedMap;
use crate::time::Time;
use crate::transport::{Class, Destination};
use crate::travel::Travel;

/// The most ends that nodes wait for at one witness. The others get theirs when they ask again.
const ROOM: usize = 65_536;

/// The ends of tasks that nodes wait for.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(in crate::node) struct Awaited {
    /// Until when.
    ends: SortedMap<(TaskId, NodeId), Time>,
    pub(in crate::node) next: Option<Time>,
}

impl Node {
    pub(in crate::node) fn handle_request(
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
            | RequestMessage::Halts(..) => {
                if self.config.is_witness(from) {
                    self.extensions.client.receive(from, message, now);
                }
                return;
            }
            _ if !self.config.is_witness(self.id) => return,
            RequestMessage::Marker(marker) => {
                if self.extensions.rights.trusts(from) {
                    self.extensions.orders.forget_marker(marker);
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
            RequestMessage::ListHalts(_) | RequestMessage::Explain(..) if !self.is_ready() => return,
            RequestMessage::Explain(number, task) => {
                RequestMessage::Status(number, task, self.status_of(now, from, task))
            }
            RequestMessage::ListHalts(number) => {
                // A node without the right gets its refusal when it sends the order itself.
                let may_resume = self.extensions.rights.allow(from, Some(Right::Resume));
                RequestMessage::Halts(
                    number,
                    if may_resume {
                        self.ages_of_halts(now)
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
    pub(in crate::node) fn step_requests(&mut self, now: Time, travel: &mut dyn Travel) {
        self.repeat_kept_orders(now);
        for message in core::mem::take(&mut self.extensions.client.own) {
            self.handle_request(now, self.id, message, travel);
        }
        if self
            .extensions
            .awaited
            .next
            .take_if(|next| *next <= now)
            .is_none()
        {
            return;
        }
        let mut ends = core::mem::take(&mut self.extensions.awaited.ends);
        ends.retain(|(task, node), until| {
            let Some(end) = self.end_of(*task) else {
                return now < *until;
            };
            self.answer(now, *node, RequestMessage::Ended(*task, Ok(end)));
            false
        });
        let next = (!ends.is_empty()).then(|| now + self.config.retry);
        self.extensions.awaited = Awaited { ends, next };
    }

    fn take_order(&mut self, now: Time, from: NodeId, order: Order, travel: &mut dyn Travel) -> Progress {
        // An empty order would still take the room of a receipt.
        let empty = order.commands.is_empty().then_some(None);
        let is_lacking = |right: &Option<Right>| !self.extensions.rights.allow(from, *right);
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
        let may = |right| self.extensions.rights.allow(from, Some(right));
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
            waiting: why.map(|why| why.describe(&|id| id.to_string())),
        })
    }

    /// The answer, if there is one now.
    fn await_end(&mut self, now: Time, from: NodeId, task: TaskId) -> Option<Result<TaskEnd, Refusal>> {
        if let Err(refusal) = self.check_right_to_tasks(from) {
            return Some(Err(refusal));
        }
        if let Some(end) = self.end_of(task) {
            return Some(Ok(end));
        }
        let witness = self.coordinator.as_ref()?.witness();
        if witness.ledger().state(task).is_none() {
            return witness.is_ready().then_some(Err(Refusal::UnknownTask(task)));
        }
        let awaited = &mut self.extensions.awaited;
        if awaited.ends.len() < ROOM {
            let until = now + self.config.heartbeat * RENEWAL * 2;
            awaited.ends.insert((task, from), until);
            awaited.next.get_or_insert(now + self.config.retry);
        }
        None
    }

    fn end_of(&self, task: TaskId) -> Option<TaskEnd> {
        let state = self.coordinator.as_ref()?.witness().ledger().state(task)?;
        state.settled.then(|| TaskEnd {
            phase: state.phase.clone(),
            robot: state.robot,
            results: self.results(task).into(),
        })
    }

    fn page(&self, from: NodeId, after: Option<RobotId>) -> Result<(Vec<RobotStatus>, bool), Refusal> {
        if !self.extensions.rights.allow(from, Some(Right::List)) {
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
        match to == self.id {
            true => self.extensions.client.receive(to, answer, now),
            false => self
                .out
                .send_extension(Destination::Node(to), Class::Control, KIND, &answer),
        }
    }
}
