//! A node's part in [traffic control](crate::movement): its frames, and which robots a witness listens to.

mod calls;

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::Parts;
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::movement::{Follower, Leader, Message};
use crate::output::Event;
use crate::time::Time;

/// A robot is refused when it has not answered so many questions, one for each of its heartbeats.
const QUESTIONS: u32 = 10;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Movement {
    pub(super) follower: Follower,
    /// `None` at a robot, and in a fleet without traffic control.
    leader: Option<Box<Leader>>,
    /// At a witness: which robots keep to grants.
    robots: BTreeMap<RobotId, Conduct>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Conduct {
    /// The robot has reported under this restart count.
    Reports(u32),
    /// It was asked so often, and has not reported.
    Asked(u32),
}

impl Movement {
    pub(super) fn next_timeout(&self) -> Option<Time> {
        let leader = self.leader.as_ref().and_then(|leader| leader.next_timeout());
        self.follower.next_timeout().into_iter().chain(leader).min()
    }

    /// Whether a witness may listen to this start of a robot. If not, it asks the robot for a report.
    ///
    /// A robot gets neither tasks nor leases from a witness that does not listen to it.
    pub(super) fn admits(&mut self, robot: RobotId, boot: u32, cx: &mut Context<'_>) -> bool {
        let conduct = self.robots.get(&robot).copied();
        if self.leader.is_none() || conduct == Some(Conduct::Reports(boot)) {
            return true;
        }
        let asked = match conduct {
            Some(Conduct::Asked(asked)) => asked.saturating_add(1),
            _ => 1,
        };
        self.note(robot, Conduct::Asked(asked), cx);
        if asked == QUESTIONS {
            cx.out.event(Event::RobotRefused(robot));
        }
        Message::Ask.send(robot.node(), cx);
        false
    }

    fn note(&mut self, robot: RobotId, conduct: Conduct, cx: &Context<'_>) {
        if self.robots.len() >= cx.config.limits.robots && !self.robots.contains_key(&robot) {
            // A robot that is forgotten here is only asked again.
            self.robots.pop_first();
        }
        self.robots.insert(robot, conduct);
    }

    fn refused(&self) -> Vec<RobotId> {
        let is_refused = |conduct: &Conduct| matches!(conduct, Conduct::Asked(QUESTIONS..));
        let refused = self.robots.iter().filter(|(_, conduct)| is_refused(conduct));
        refused.map(|(robot, _)| *robot).collect()
    }
}

impl Parts<'_> {
    pub(super) fn handle_movement(&mut self, from: NodeId, message: Message, cx: &mut Context<'_>) {
        let movement = &mut self.extensions.movement;
        let robot = self.robot.as_ref().filter(|_| cx.config.is_witness(from));
        match (message, robot) {
            (Message::Ask, Some(robot)) => {
                movement
                    .follower
                    .hear_question(from, robot.boot(), robot.state().speed(), cx);
            }
            (Message::Answer(answer), Some(robot)) => movement.follower.hear(from, &answer, robot.boot(), cx),
            (Message::Report(report), _) => {
                if let Some(leader) = &mut movement.leader {
                    leader.hear(from.robot(), report, cx);
                    movement.note(from.robot(), Conduct::Reports(report.stamp.0), cx);
                }
            }
            _ => {}
        }
    }

    pub(super) fn step_movement(&mut self, cx: &mut Context<'_>) {
        let movement = &mut self.extensions.movement;
        if let Some(robot) = self.robot {
            movement.follower.step(robot.boot(), robot.state().speed(), cx);
        }
        if let Some((leader, coordinator)) = movement.leader.as_mut().zip(self.coordinator.as_ref()) {
            // Robots report to the witness that has answered last. That must be one that can store.
            let leads = coordinator.leads(cx.now.time) && coordinator.witness().has_quorum(cx.now.time);
            let me = leads.then_some(self.id);
            leader.step(me, &mut self.extensions.store, cx);
        }
    }
}
