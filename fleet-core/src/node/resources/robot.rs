//! What a robot asks for: the resources on its way, and a charger.

use core::time::Duration;

use super::claim::Claim;
use super::{ResourceHandler, Resources};
use crate::context::Context;
use crate::node::robot::RobotRole;
use crate::output::Event;
use crate::place::Place;
use crate::resource::{self, Change, Move, Need, Purpose, Resource, Situation};
use crate::task::Priority;
use crate::time::Time;

/// How long a robot leaves the chargers to others when the map has no path to the one that it got.
const CHARGER_PAUSE: Duration = Duration::from_secs(30);

impl ResourceHandler<'_> {
    pub(crate) fn next_move(&mut self, goal: Option<Place>, cx: &mut Context<'_>) -> Move {
        if self.expire_requests(cx) {
            return Move::Wait;
        }
        let (Some(robot), resources) = (self.robot.as_ref(), &mut *self.resources) else {
            return Move::Direct;
        };
        // An application that asks for a way relies on the pose that it has created the node with.
        resources.reporter.has_pose.get_or_insert(true);
        resources.reporter.lacks_path = false;
        if robot.must_stand() {
            resources.let_go(robot, cx);
            return Move::Wait;
        }
        resources.next_move(robot, goal, cx)
    }

    pub(crate) fn cannot_leave(&mut self, cx: &mut Context<'_>) {
        if let Some(robot) = self.robot.as_ref() {
            self.resources.reporter.failed_at = Some(robot.state().pose().place);
            self.resources.let_go(robot, cx);
        }
    }

    pub(super) fn step_requests(&mut self, is_admitted: bool, cx: &mut Context<'_>) {
        self.expire_requests(cx);
        let resources = &mut *self.resources;
        if let Some(robot) = self.robot.as_mut() {
            resources.follow_battery(robot, cx);
            resources.follow_halt(robot, cx);
            robot.expect_turn(resources.requests.get(&Purpose::Way).and_then(Claim::turn), cx);
            // The report goes before a release, so that the leader can offer the slot at once.
            resources
                .reporter
                .step(robot, &resources.requests, is_admitted, cx);
        }
        resources.requests.step(self.me.boot, is_admitted, cx);
    }

    /// Returns whether the robot must stop.
    fn expire_requests(&mut self, cx: &mut Context<'_>) -> bool {
        let must_stop = self.resources.requests.expire(cx);
        if must_stop && let Some(robot) = self.robot.as_mut() {
            self.resources.sent_to_charger = false;
            robot.lose_resource(cx);
        }
        must_stop
    }
}

impl Resources {
    fn next_move(&mut self, robot: &RobotRole, goal: Option<Place>, cx: &mut Context<'_>) -> Move {
        let (resources, here, task) = (
            &cx.config.resources,
            robot.state().pose().place,
            robot.task_in_hand(),
        );
        let is_early = task
            .and_then(|task| task.release())
            .is_some_and(|release| release > cx.now.utc);
        let has_both =
            |resource: &Resource| resource.covers(here) && goal.is_some_and(|at| resource.covers(at));
        // The release may be hours away, so the robot makes room like an idle one, and waits outside.
        if is_early && resources.iter().any(has_both) {
            return self.make_room(robot, cx);
        }
        let claim = self.requests.get(&Purpose::Way);
        let held = claim.and_then(Claim::grant);
        let has_waited = claim.is_some_and(|claim| {
            let is_long = |since| cx.now.time.since(since) > cx.config.lease.length();
            claim.waits_since().is_some_and(is_long)
                && !claim
                    .need()
                    .names()
                    .iter()
                    .all(|name| is_in(resources, name, here))
        });
        let situation = Situation {
            resources,
            here,
            goal,
            task: task.map(|task| task.id()),
            held,
            charger: self.requests.get(&Purpose::Charging).and_then(Claim::grant),
            has_waited,
        };
        let Some(step) = self.guide.step(&situation, cx.travel.map()) else {
            self.reporter.lacks_path = true;
            self.let_go(robot, cx);
            if self.sent_to_charger {
                self.requests.end(&Purpose::Charging, Change::Lost, cx);
                self.next_charger = cx.now.time + CHARGER_PAUSE;
            }
            return Move::Wait;
        };
        let Some(needs) = step.needs else {
            return step.then;
        };
        let needs = needs.iter().map(|k| &resources[*k]);
        let is_inside = needs.clone().any(|resource| resource.covers(here));
        // A robot may always leave a resource.
        let closed = needs
            .clone()
            .find(|resource| !resource.admits(robot.state()) && !resource.covers(here));
        let is_in_the_way = resources.iter().any(|resource| resource.covers(here));
        // A task fails, and a charger is given up. A retreat lasts, so the robot must wait for its way outside.
        if closed.is_some() && is_in_the_way && goal.is_some() && task.is_none() && !self.sent_to_charger {
            return self.make_room(robot, cx);
        }
        let without = match closed {
            Some(resource) => Some(Move::Forbidden(resource.name.clone())),
            None if needs.clone().next().is_none() => Some(step.then),
            None => (step.stays && is_early && !is_inside).then_some(Move::Wait),
        };
        if let Some(answer) = without {
            self.requests.release(&Purpose::Way, cx);
            if closed.is_some() && self.sent_to_charger {
                // The robot has moved since it chose the charger. It must not keep the charger from the others for ever.
                self.requests.end(&Purpose::Charging, Change::Lost, cx);
            }
            return answer;
        }
        let need = Need::All(needs.map(|resource| resource.name.clone()).collect());
        if held.is_some() || claim.is_none_or(|claim| *claim.need() != need) {
            let priority = match task {
                _ if is_inside => Priority::Critical,
                Some(task) => robot.priority_of(task),
                None => robot.charging_priority(cx.config),
            };
            self.requests.ask(Purpose::Way, need, priority, robot.boot(), cx);
        }
        Move::Wait
    }

    /// The robot leaves the resources that it stands in, and does not go on to its goal.
    fn make_room(&mut self, robot: &RobotRole, cx: &mut Context<'_>) -> Move {
        match self.next_move(robot, None, cx) {
            Move::Direct => Move::Wait,
            answer => answer,
        }
    }

    /// A robot gets its charger before it sets out, and keeps it until it has left the dock.
    fn follow_battery(&mut self, robot: &mut RobotRole, cx: &mut Context<'_>) {
        // The forecast took some time to come.
        let is_blocked = |turn: Time| turn.since(cx.now.time) + cx.config.lease.length() >= resource::BLOCKED;
        let turn = self.requests.get(&Purpose::Way).and_then(Claim::turn);
        if self.sent_to_charger && turn.is_some_and(is_blocked) {
            // Another robot may have a free way to this charger, and this robot to another one.
            robot.leave_charger(cx);
            self.requests.release(&Purpose::Way, cx);
        }
        if robot.must_choose_charger_again() {
            self.requests.release(&Purpose::Charging, cx);
        }
        let claim = self.requests.get(&Purpose::Charging);
        let slot = claim.and_then(Claim::grant).and_then(|grant| grant.slots.first());
        let charger = slot.and_then(|slot| resource::find(&cx.config.resources, &slot.resource));
        robot.expect_charger(
            claim.and_then(Claim::turn),
            charger.map(|charger| charger.stops[0]),
        );
        // A robot can give way and come to need the charger within one step.
        self.sent_to_charger &= !robot.take_call_off();
        let was_sent = core::mem::replace(
            &mut self.sent_to_charger,
            robot.needs_charger() && charger.is_some(),
        );
        let here = robot.state().pose().place;
        match (robot.needs_charger(), charger) {
            (true, Some(charger)) if !was_sent => cx.out.event(Event::Charge { at: charger.stops[0] }),
            (true, None) if claim.is_none() && cx.now.time >= self.next_charger => {
                if let Some(chargers) = robot.chargers_to_ask_for(cx) {
                    let priority = robot.charger_priority(cx.config);
                    self.requests
                        .ask(Purpose::Charging, Need::Any(chargers), priority, robot.boot(), cx);
                } else if robot.needs_charger() {
                    // Each choice searches the map.
                    self.next_charger = cx.now.time + cx.config.heartbeat;
                }
            }
            (true, _) => {}
            // A numbered site has no floor beside it to step to.
            (false, Some(charger)) if here.point().is_some() && charger.covers(here) => {}
            (false, _) => self.requests.release(&Purpose::Charging, cx),
        }
    }

    /// The robot stands, and cannot go on. It lets go of the part of its way that it does not stand in.
    fn let_go(&mut self, robot: &RobotRole, cx: &mut Context<'_>) {
        let (resources, here) = (&cx.config.resources, robot.state().pose().place);
        self.requests.narrow_way(|name| is_in(resources, name, here), cx);
    }

    /// A robot that must stand, or has no pose, leaves the queue. It keeps what it holds, because it may still roll.
    fn follow_halt(&mut self, robot: &RobotRole, cx: &mut Context<'_>) {
        if (robot.must_stand() || self.reporter.has_pose == Some(false))
            && self
                .requests
                .get(&Purpose::Way)
                .is_some_and(|claim| claim.grant().is_none())
        {
            self.requests.release(&Purpose::Way, cx);
        }
    }
}

fn is_in(resources: &[Resource], name: &str, place: Place) -> bool {
    resource::find(resources, name).is_some_and(|resource| resource.covers(place))
}
