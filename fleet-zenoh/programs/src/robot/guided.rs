//! A body that enters a resource only while its node holds it.

use std::time::{Duration, Instant};

use fleet_core::health::Status;
use fleet_core::resource::{Move, Purpose};
use fleet_core::settings::Parameters;
use fleet_core::{Place, Stop, Task};
use fleet_zenoh::Handle;

use crate::body::{Body, Doing};

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(1);
/// How often a waiting robot asks again, if no grant wakes it. Each question searches ways on the map.
const ASK_AGAIN: Duration = Duration::from_secs(1);

pub(super) struct Guided<B> {
    body: B,
    node: Handle,
    has_resources: bool,
    goal: Option<Place>,
    step: Step,
    /// The epoch of the resources that the present drive needs.
    epoch: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    /// The body stands, and asks at this time.
    Ask(Instant),
    /// The body drives to a place where it must ask again.
    Via,
    /// The body does what it was told.
    Free,
}

/// Only for looking at the body: all commands go through the methods below.
impl<B> std::ops::Deref for Guided<B> {
    type Target = B;

    fn deref(&self) -> &B {
        &self.body
    }
}

impl<B: Body> Guided<B> {
    pub(super) fn new(body: B, node: Handle) -> Self {
        // Until the robot knows the fleet's settings, asking is the safe choice.
        Guided {
            body,
            node,
            has_resources: true,
            goal: None,
            step: Step::Ask(Instant::now()),
            epoch: None,
        }
    }

    pub(super) fn health(&mut self) -> Vec<Status> {
        self.body.health()
    }

    /// The node has the settings of its fleet now.
    pub(super) fn join(&mut self) {
        self.has_resources = self
            .node
            .ask(|turn| turn.node.config().resources.is_empty())
            .wait(NODE)
            != Ok(true);
        if self.has_resources && self.goal.is_none() {
            self.halt(Instant::now());
        }
    }

    pub(super) fn is_waiting(&self) -> bool {
        matches!(self.step, Step::Ask(_))
    }

    pub(super) fn wake(&mut self) {
        if self.is_waiting() {
            self.step = Step::Ask(Instant::now());
        }
    }

    pub(super) fn drive(&mut self, to: Place, now: Instant) {
        if self.has_resources {
            self.halt(now);
            self.goal = Some(to);
        } else {
            self.step = Step::Free;
            self.body.drive(to, now);
        }
    }

    /// The robot has finished, and has nothing else to do. It leaves the resource that it is in.
    pub(super) fn rest(&mut self, now: Instant) {
        if self.goal.is_some() {
            self.halt(now);
        }
    }

    pub(super) fn configure(&mut self, parameters: &Parameters) {
        self.body.configure(parameters);
    }

    pub(super) fn halt(&mut self, now: Instant) {
        self.body.halt(now);
        (self.goal, self.epoch) = (None, None);
        self.step = if self.has_resources {
            Step::Ask(now)
        } else {
            Step::Free
        };
    }

    pub(super) fn execute(&mut self, task: &Task, stop: &Stop, now: Instant) {
        self.body.execute(task, stop, now);
    }

    pub(super) fn charge(&mut self, to: f64, now: Instant) {
        self.body.charge(to, now);
    }

    pub(super) fn look(&mut self, now: Instant) -> Doing {
        match (self.step, self.body.look(now)) {
            (Step::Ask(at), _) if now < at => Doing::Busy,
            (Step::Ask(_), _) | (Step::Via, Doing::Finished) => self.ask(now),
            (_, Doing::Busy) => {
                self.check_lease(now);
                Doing::Busy
            }
            (_, doing) => {
                (self.step, self.epoch) = (Step::Free, None);
                doing
            }
        }
    }

    /// The node's event stops the body in time. This covers a node that hangs.
    fn check_lease(&mut self, now: Instant) {
        let Some(epoch) = self.epoch else { return };
        let held = self
            .node
            .ask(|turn| Some(turn.node.resource_permit(&Purpose::Way, turn.now)?.epoch));
        if held.wait(NODE) != Ok(Some(epoch)) {
            self.body.halt(Instant::now());
            (self.step, self.epoch) = (Step::Ask(now), None);
        }
    }

    fn ask(&mut self, now: Instant) -> Doing {
        let (pose, goal) = (self.body.pose(), self.goal);
        let answer = self.node.ask(move |turn| {
            let answer = turn.moved(pose).map_or(Move::Wait, |()| turn.next_move(goal));
            (
                answer,
                turn.node.resource_permit(&Purpose::Way, turn.now).cloned(),
            )
        });
        let (answer, grant) = answer.wait(NODE).unwrap_or((Move::Wait, None));
        let (step, target, doing) = match answer {
            Move::Direct => (Step::Free, goal, Doing::Busy),
            Move::Via(place) => (Step::Via, Some(place), Doing::Busy),
            Move::Forbidden(name) => (
                Step::Free,
                None,
                Doing::Failed(format!("the robot may not use {name}")),
            ),
            _ => (Step::Ask(now + ASK_AGAIN), None, Doing::Busy),
        };
        (self.step, self.epoch) = (step, grant.as_ref().map(|grant| grant.epoch));
        if let Some(target) = target {
            grant.iter().for_each(|grant| self.body.enter(grant));
            self.body.drive(target, Instant::now());
        }
        doing
    }
}
