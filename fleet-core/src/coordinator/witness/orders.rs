//! What people order of robots, and what robots and other witnesses tell of such orders.

use alloc::vec::Vec;

use super::services::{Coverage, ServiceOrder};
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::facts::Facts;
use crate::coordinator::timers::Timer;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::{Entry, Order, Phase};
use crate::membership::HaltState;
use crate::message::{Between, Drain, Halt, Heartbeat, Message};
use crate::output::Event;
use crate::sorted::SortedMap;
use crate::strategy::Recalled;
use crate::transport::Class;

impl Coordinator {
    /// People order a robot to leave service, or to come back into it.
    pub(crate) fn drain(&mut self, robot: RobotId, drain: Option<Drain>, cx: &mut Context<'_>) {
        self.command(robot, ServiceOrder::Drain(drain), cx);
    }

    /// People want a robot to stand still, or to go on.
    pub(crate) fn halt(&mut self, robot: RobotId, halted: bool, cx: &mut Context<'_>) {
        self.command(robot, ServiceOrder::Halt(halted), cx);
    }

    fn command(&mut self, robot: RobotId, order: ServiceOrder, cx: &mut Context<'_>) {
        // Also if it is so already, as far as this node knows: others may have been ordered otherwise before.
        let number = self.facts.services.number_after(robot, order, cx.now.utc);
        self.give(robot, number, order, cx);
    }

    pub(crate) fn set_flag(&mut self, flag: Halt, cx: &mut Context<'_>) {
        self.give(flag.robot, flag.number, ServiceOrder::Halt(flag.halted), cx);
    }

    /// Clears the flag that this witness knows, and none that another one has set since.
    pub(crate) fn clear_flag(&mut self, robot: RobotId, cx: &mut Context<'_>) {
        let number = self.facts.services.latest_halt(robot).number.saturating_add(1);
        self.give(robot, number, ServiceOrder::Halt(false), cx);
    }

    pub(crate) fn flags(&self) -> impl Iterator<Item = Halt> + '_ {
        self.facts.services.halts()
    }

    pub(crate) fn drains(&self) -> impl Iterator<Item = (RobotId, u64, Option<Drain>)> + '_ {
        self.facts.services.drains()
    }

    pub(crate) fn flag_of(&self, robot: RobotId) -> HaltState {
        self.facts.services.flag_of(robot)
    }

    pub(crate) fn set_coverage(&mut self, robot: RobotId, coverage: Coverage, cx: &Context<'_>) {
        if self.facts.can_order(robot, cx) || self.facts.members.get(robot).is_some() {
            self.facts.services.keep_coverage(robot, coverage);
        }
    }

    fn give(&mut self, robot: RobotId, number: u64, order: ServiceOrder, cx: &mut Context<'_>) {
        self.learn_service(robot, number, order, cx);
        self.send_services(cx);
        self.catch_up(cx);
    }

    /// People's latest orders to `robot`: to stand still, and to leave service.
    pub(crate) fn orders_to(&self, robot: RobotId) -> (Halt, (u64, Option<Drain>)) {
        let services = &self.facts.services;
        (services.latest_halt(robot), services.drain_of(robot).into())
    }

    /// Another witness tells of people's latest order for a task.
    pub(crate) fn learn_task_order(&mut self, task: TaskId, order: Order, cx: &mut Context<'_>) {
        self.facts.witness.learn_order(task, order, cx.now.time);
        self.catch_up(cx);
    }

    /// Another witness tells of orders, or a robot confirms its own, of which this witness may not have heard.
    pub(crate) fn learn_halts(&mut self, from: NodeId, halts: Vec<Halt>, cx: &mut Context<'_>) {
        let is_witness = cx.config.is_witness(from);
        for halt in halts.into_iter().take(cx.config.limits.batch) {
            let is_own = halt.robot.node() == from;
            if !(is_witness || is_own) || !self.facts.can_order(halt.robot, cx) {
                continue;
            }
            self.learn_service(halt.robot, halt.number, ServiceOrder::Halt(halt.halted), cx);
            if is_own {
                self.facts.services.confirm(halt.robot, halt.number);
            }
        }
        self.catch_up(cx);
    }

    /// Robots that choose for themselves pass on what people ordered, and who owns what, as witnesses said it. Those may all
    /// have forgotten since, and robots would obey for ever what no witness knows of, or leave a task to an owner that is
    /// gone, of which no person is told.
    pub(crate) fn be_reminded(&mut self, tasks: SortedMap<TaskId, Recalled>, cx: &Context<'_>) {
        let (facts, now) = (&mut self.facts, cx.now.time);
        for (task, Recalled { order, owner }) in tasks {
            let Some(record) = facts.record(task) else {
                continue;
            };
            let owner = owner.filter(|(_, epoch)| record.state.epoch < *epoch);
            if order > record.order {
                facts.witness.learn_order(task, order, now);
            }
            if let Some((robot, epoch)) = owner {
                facts.witness.holds(robot, task, epoch, None, now);
            }
        }
    }

    fn learn_service(&mut self, robot: RobotId, number: u64, order: ServiceOrder, cx: &mut Context<'_>) {
        if !self.facts.services.set(robot, number, order) {
            return;
        }
        match order {
            ServiceOrder::Drain(drain) => {
                cx.out.store(Entry::Drain { robot, drain, number });
                self.call_off_drained(robot);
            }
            ServiceOrder::Halt(halted) => {
                cx.out.store(Entry::Halt(Halt {
                    robot,
                    number,
                    halted,
                }));
                self.facts.send_halt(robot, cx);
                self.timers.repeat(cx.now.time + cx.config.retry, Timer::Halts);
            }
        }
    }

    /// Tells again those that have not confirmed. Robots that are silent are told with their next sign of life.
    pub(in crate::coordinator) fn repeat_halts(&mut self, cx: &mut Context<'_>) {
        let responsive = |robot: &RobotId| self.facts.members.is_responsive(*robot, cx.now.time, cx.config);
        let robots: Vec<RobotId> = self.facts.services.unsure().filter(responsive).collect();
        if !robots.is_empty() {
            self.timers.repeat(cx.now.time + cx.config.retry, Timer::Halts);
        }
        robots
            .into_iter()
            .for_each(|robot| self.facts.send_halt(robot, cx));
    }

    /// If people want what `robot` has to be called off, the coordinator that leads does so; again with each heartbeat of that
    /// robot, for another coordinator may lead by now.
    pub(super) fn call_off_drained(&mut self, robot: RobotId) {
        if self.facts.leading
            && self.facts.services.drain_of(robot).value == Some(Drain::Cancel)
            && let Some(member) = self.facts.members.get(robot)
        {
            let tasks = member.holds.iter().map(|task| (*task, Phase::Cancelled, None));
            self.decisions.extend(tasks);
        }
    }

    /// Tells the other witnesses; again with every heartbeat, for they may begin anew.
    pub(in crate::coordinator) fn send_services(&mut self, cx: &mut Context<'_>) {
        let others = self.facts.witness.others();
        if self.facts.services.is_empty() || others.is_empty() {
            return;
        }
        let drains: Vec<_> = self.facts.services.drains().collect();
        for part in drains.chunks(cx.config.limits.batch) {
            let message = Message::Witness(cx.config.edition, Between::Drains(part.to_vec()));
            cx.out.send_each(&others, Class::State, message);
        }
        let halts: Vec<_> = self.facts.services.halts().collect();
        for part in halts.chunks(cx.config.limits.batch) {
            cx.out
                .send_each(&others, Class::State, Message::Halts(part.to_vec()));
        }
        self.timers.retain(|timer| *timer != Timer::Services);
        self.timers
            .set(cx.now.time + cx.config.heartbeat, Timer::Services);
    }

    pub(crate) fn learn_drains(
        &mut self,
        from: NodeId,
        drains: Vec<(RobotId, u64, Option<Drain>)>,
        cx: &mut Context<'_>,
    ) {
        if !cx.config.is_witness(from) {
            return;
        }
        for (robot, number, drain) in drains.into_iter().take(cx.config.limits.batch) {
            if self.facts.can_order(robot, cx) {
                self.learn_service(robot, number, ServiceOrder::Drain(drain), cx);
            }
        }
    }

    /// A robot passes on what it was told that people ordered: the witness that told the robot may be gone.
    pub(super) fn learn_orders(&mut self, from: RobotId, beat: &Heartbeat, cx: &mut Context<'_>) {
        let (number, drain) = beat.drain;
        if number > 0 {
            self.learn_service(from, number, ServiceOrder::Drain(drain), cx);
        }
        for (task, order) in beat.orders.iter().take(cx.config.limits.batch) {
            if beat.claims.iter().any(|claim| claim.task == *task) {
                self.facts.witness.learn_order(*task, *order, cx.now.time);
            }
        }
    }
}

impl Facts {
    fn can_order(&self, robot: RobotId, cx: &Context<'_>) -> bool {
        self.services.can_keep(robot, cx.config.limits.robots)
    }

    /// Tells a robot to stand still, or to go on, unless it has confirmed that.
    pub(super) fn send_halt(&self, robot: RobotId, cx: &mut Context<'_>) {
        if let Some(halt) = self.services.unconfirmed(robot) {
            let halts = Message::Halts(alloc::vec![halt]);
            cx.out.send(robot.node(), Class::Safety, halts);
        }
    }

    /// Whether a robot that leaves service has nothing left.
    pub(super) fn see_drained(&mut self, robot: RobotId, beat: &Heartbeat, cx: &mut Context<'_>) {
        if self.leading && beat.claims.is_empty() && self.services.is_drained_now(robot) {
            cx.out.event(Event::Drained(robot));
        }
    }
}
