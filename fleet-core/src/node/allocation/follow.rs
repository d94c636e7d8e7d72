//! What this node does for the strategy in use: the robot on it chooses or is led, the witness tells what it knows.

use super::mode::Ladder;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::node::admission::process::Process;
use crate::node::robot::RobotRole;
use crate::regime::{Mode, Strategy};
use crate::strategy::{Distributed, Robot as _};

/// Lets the roles of a node play their parts in a strategy.
pub(crate) struct StrategyHandler<'a> {
    pub(crate) ladder: &'a mut Ladder,
    pub(crate) robot: &'a mut Option<RobotRole>,
    pub(crate) coordinator: &'a mut Option<Coordinator>,
    pub(crate) distributed: &'a mut Option<Distributed>,
    pub(crate) me: &'a Process,
}

impl StrategyHandler<'_> {
    /// Where robots choose for themselves, all of them or those that hear no coordinator: tells what this witness
    /// knows, and does what is due.
    pub(crate) fn step(&mut self, strategy: Strategy, cx: &mut Context<'_>) {
        if self.me.is_observer {
            return;
        }
        if let Some(robot) = self.robot {
            self.ladder.step(strategy, robot, cx);
        }
        let chooses = match self.robot {
            Some(_) => self.ladder.mode() != Mode::Centralized,
            None => strategy.robots_choose(),
        };
        let called = self.coordinator.as_ref().is_some_and(Coordinator::is_called);
        if self.distributed.is_none() && (chooses || called) {
            let plan = self.robot.as_ref().map(RobotRole::schedule);
            *self.distributed = Some(Distributed::new(
                self.me.id,
                self.me.boot,
                plan,
                strategy,
                cx.config,
            ));
        }
        if !chooses && let Some(mut robot) = self.robot.as_mut().map(RobotRole::chooser) {
            robot.take_refusals();
            robot.take_failures();
        }
        let Some(distributed) = self.distributed else {
            return;
        };
        distributed.follow(strategy, chooses, called, cx);
        // Who sells is heard again: it will sell to this robot too.
        let is_led = self.ladder.hears_leader(cx.now.time, cx.config);
        distributed.hold_back(!strategy.robots_choose() && is_led, cx);
        if let Some(coordinator) = self.coordinator {
            if coordinator.begin_to_post(distributed.takes_part()) {
                // What ended meanwhile was told to nobody.
                coordinator.post_ended(distributed.live());
            }
            let leader = coordinator.leader(cx.now.time);
            for posting in coordinator.take_postings() {
                distributed.post(&posting, leader, cx);
            }
        }
        // On every node, lest they pile up where there is no witness.
        let recalled = distributed.take_recalled();
        if let Some(coordinator) = self.coordinator {
            coordinator.be_reminded(recalled, cx);
        }
        let (Some(robot), true) = (self.robot.as_mut(), chooses) else {
            return distributed.act(None, cx);
        };
        distributed.act(Some(&mut robot.chooser()), cx);
        // Only now: of all that the robot took at once, the first of its plan is not always the first that it took.
        robot.go_on(cx);
    }
}
