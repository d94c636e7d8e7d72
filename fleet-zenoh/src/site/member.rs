//! A running robot: its body, its node's thread, and how it leaves.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::sync::{Arc, Weak};
use std::task::{Wake, Waker};
use std::time::Duration;

use fleet_core::drive::{Executor, NodeAccess, Standstill};
use fleet_core::{Body, Event, Report, RobotId, TaskId, Time, Turn};
use tracing::{error, info, warn};
use zenoh::Session;

use super::holdouts::Holdouts;
use super::links::{Following, Neighbours};
use super::map::{Follower, OnMap};
use super::node::{self, Calendar, Running};
use super::{Error, ErrorKind, Fleet, log, robot_name};
use crate::{FleetId, Handle, monotonic};

/// How long a robot that has given all back waits until the witnesses have noted that.
const NOTED: Duration = Duration::from_secs(5);
/// How long a witness that leaves waits until a robot has taken its place.
const HANDOVER: Duration = Duration::from_secs(60);
/// The shortest time between two warnings that the body has left its granted floor.
const STRAYS: Duration = Duration::from_secs(10);

/// The time between two looks at the halts that hold a halted robot.
const HALT_LOOK: Duration = Duration::from_millis(250);

/// The node's thread, and the session that it uses.
pub(super) struct Network {
    pub(super) runner: Running,
    /// `None` only ends the wait for events.
    pub(super) events: Receiver<Option<Event>>,
    /// Weak, because the end of the node's thread must close the channel.
    pub(super) wake: Weak<Sender<Option<Event>>>,
    pub(super) neighbours: Neighbours,
    pub(super) fleet: Fleet,
    pub(super) fleet_id: FleetId,
    pub(super) session: Session,
}

struct Alarm(Weak<Sender<Option<Event>>>);

impl Wake for Alarm {
    fn wake(self: Arc<Self>) {
        if let Some(events) = self.0.upgrade() {
            drop(events.send(None));
        }
    }
}

/// A robot that takes part in a site. [`Joiner`](super::Joiner) makes one, and shows the loop.
///
/// The node has a thread of its own. The body is used only within the calls of this type, so call [`step`](Self::step) again
/// at once. Dropping a member halts the body.
pub struct Member<B: Body> {
    // The first field is dropped first: the body stands before the node ends.
    executor: Executor<OnMap<B>>,
    name: String,
    clock: Box<dyn Fn() -> Time + Send>,
    follower: Follower,
    following: Following,
    calendar: Calendar,
    holdouts: Holdouts,
    network: Network,
    drain_within: Duration,
    /// When the robot began to drain.
    draining: Option<Time>,
    failure: Option<String>,
    /// When the robot last warned that its body has left its granted floor.
    strayed: Option<Time>,
    /// When to look next which halts hold the robot, while it is halted.
    next_halt_look: Option<Time>,
}

impl<B: Body> Member<B> {
    pub(super) fn new(
        id: RobotId,
        body: OnMap<B>,
        follower: Follower,
        network: Network,
        drain_within: Duration,
    ) -> Self {
        Member {
            executor: Executor::new(body),
            name: robot_name(id),
            clock: Box::new(monotonic()),
            follower,
            following: Following::new(network.neighbours.clone()),
            calendar: Calendar::default(),
            holdouts: Holdouts::default(),
            network,
            drain_within,
            draining: None,
            failure: None,
            strayed: None,
            next_halt_look: None,
        }
    }

    /// Waits for the node, for 50 ms at most, and then moves the body on. Returns the node's events, which are obeyed already.
    ///
    /// Returns `None` when the robot has drained or cannot go on. Call [`end`](Self::end) then.
    pub fn step(&mut self) -> Option<Vec<Event>> {
        if self.failure.is_some() || self.has_drained() {
            return None;
        }
        let (pause, told) = (self.executor.wake().since(self.now()), &self.network.events);
        let events: Vec<Event> = match told.recv_timeout(pause) {
            Err(RecvTimeoutError::Disconnected) => return None,
            first => first.into_iter().chain(told.try_iter()).flatten().collect(),
        };
        for event in &events {
            self.executor.handle_event(self.now(), event);
            self.follower.handle_event(event);
        }
        let mut node = self.node();
        match self.follower.keep(&node) {
            Ok(Some(hash)) => {
                let now = self.now();
                self.executor.set_map(now, hash);
                // A body that follows the map finds its place on the new one, before the node is told its pose.
                self.executor.body_mut().look(now);
            }
            Ok(None) => {}
            Err(error) => self.failure = Some(error),
        }
        self.executor.step(self.now(), &mut node);
        self.warn_of_straying();
        self.calendar.keep(&node);
        self.following.keep(&node);
        self.holdouts.look(self.now(), &mut node);
        self.look_at_halts(&events, &node);
        Some(events)
    }

    /// Begins to leave: the robot takes no more tasks, and gives back those that wait. It has `robot.drain_within` to finish
    /// the task in hand, and gives that back too afterwards. In a fleet without servers, a witness also hands its role over to
    /// another robot, and waits a minute at most for that. Go on calling [`step`](Self::step).
    ///
    /// Returns how many tasks it gave back at once. Returns `None`, and does nothing, if the robot drains already.
    pub fn drain(&mut self) -> Option<usize> {
        if self.draining.is_some() {
            return None;
        }
        self.draining = Some(self.now());
        Some(self.give_back_what_waits())
    }

    /// Steps and logs until `stop` is set, then drains and ends.
    ///
    /// # Errors
    /// As [`end`](Self::end).
    pub fn run(mut self, stop: &AtomicBool) -> Result<(), Error> {
        let (name, mut standstill) = (self.name.clone(), None);
        while let Some(events) = self.step() {
            events.iter().for_each(|event| log::event(&name, event));
            if self.standstill() != standstill {
                standstill = self.standstill();
                match standstill {
                    Some(why @ Standstill::Safety) => error!("{name} stands still: {why}"),
                    Some(why @ (Standstill::DoubtedPose | Standstill::Fallen)) => {
                        warn!("{name} stands still: {why}")
                    }
                    // To wait for floor is normal, and `step` warns of a body that strays.
                    Some(Standstill::Traffic | Standstill::OffWay) | None => {}
                    // The body may still be braking.
                    Some(why @ Standstill::Halted) => info!("{name} stops: {why}"),
                    Some(why) => info!("{name} stands still: {why}"),
                }
            }
            if stop.load(Ordering::Relaxed)
                && let Some(given) = self.drain()
            {
                let line = log::draining(&name, given, self.task());
                info!("{line}");
            }
        }
        self.end().inspect(|()| info!("{name}: drained and stopped"))
    }

    /// Halts the body, and gives back the task in hand. A load that the body was picking up or putting down then counts as
    /// perhaps aboard. So call this, and report no failure, if nobody knows how that work has ended.
    pub fn give_back(&mut self) {
        self.executor.give_back();
    }

    /// Halts the body and forgets its task, for a program that has more to close before it calls [`end`](Self::end).
    pub fn shut_down(&mut self) {
        self.executor.shut_down();
    }

    /// Halts the body, and stops the node.
    ///
    /// # Errors
    /// If the node has ended by itself, the orchestrators' map lacks the robot's `site` or `level`, or the robot leaves with
    /// something that the witnesses have not confirmed.
    pub fn end(mut self) -> Result<(), Error> {
        self.shut_down();
        let (is_clear, has_ended) = (self.is_clear(), self.node().is_stopped());
        node::end(self.network.runner)?;
        Err(match self.failure {
            Some(failure) => Error::new(ErrorKind::Settings, failure),
            None if has_ended => Error::new(ErrorKind::Stopped, "the node has ended by itself"),
            None if is_clear => return Ok(()),
            None => {
                let what = "has stopped before a majority of the witnesses confirmed that it has no tasks left. \
                            Its tasks go to other robots when its leases run out, \
                            unless they must wait for this robot or for a person";
                Error::new(ErrorKind::Late, format_args!("{} {what}", self.name))
            }
        })
    }

    /// Returns the time by the clock that the body gets in `look` and in notices.
    pub fn now(&self) -> Time {
        (self.clock)()
    }

    /// Returns the task in hand.
    pub fn task(&self) -> Option<TaskId> {
        self.executor.task()
    }

    /// Returns whether the body has nothing to do, stands still, and is in no resource.
    pub fn is_at_rest(&self) -> bool {
        self.executor.is_at_rest()
    }

    /// Returns why the body must stand still. `None` if nothing keeps it.
    pub fn standstill(&self) -> Option<Standstill> {
        self.executor.standstill()
    }

    /// Returns the body, to feed it with readings. Leave its commands to this type.
    pub const fn body_mut(&mut self) -> &mut B {
        &mut self.executor.body_mut().body
    }

    /// Returns a waker that ends the wait of [`step`](Self::step). Wake it from any thread when the body has finished a
    /// command, so that the next one follows at once.
    pub fn waker(&self) -> Waker {
        Arc::new(Alarm(self.network.wake.clone())).into()
    }

    /// Returns the handle with which the robot's own code submits tasks, halts robots and sends messages.
    pub fn fleet(&self) -> Fleet {
        self.network.fleet.clone()
    }

    /// Returns the name of the fleet in keys.
    pub const fn fleet_id(&self) -> &FleetId {
        &self.network.fleet_id
    }

    /// Returns a handle that gives commands to the robot's node. That is the lower level: prefer [`fleet`](Self::fleet).
    pub fn node(&self) -> Handle {
        self.network.runner.handle()
    }

    /// Returns the robot's session, for topics of your own. Take their keys from [`Topic`](crate::key::Topic): with
    /// certificates, Zenoh drops all others without an error.
    pub const fn session(&self) -> &Session {
        &self.network.session
    }

    /// Returns the measured links to the orchestrators.
    pub const fn neighbours(&self) -> &Neighbours {
        &self.network.neighbours
    }

    /// The node has no event for a halt that comes or goes while another one holds.
    fn look_at_halts(&mut self, events: &[Event], node: &Handle) {
        let now = self.now();
        for event in events {
            match event {
                Event::Halted => self.next_halt_look = Some(now),
                Event::Resumed => self.next_halt_look = None,
                _ => {}
            }
        }
        if let Some(next) = self.next_halt_look.as_mut().filter(|next| now >= **next) {
            *next = now + HALT_LOOK;
            let board = self.network.fleet.board().clone();
            // If the node has no room for this look, it gets the next one.
            let _ = node.post(move |turn| board.note_halts(turn.node));
        }
    }

    fn warn_of_straying(&mut self) {
        let now = self.now();
        if self.standstill() == Some(Standstill::OffWay) && self.strayed.is_none_or(|at| now >= at + STRAYS) {
            self.strayed = Some(now);
            warn!(
                "{}: the body has left its granted floor, and is halted: make it keep within its leeway and end drives nearer to their goals, or raise robot.leeway or traffic.tolerance",
                self.name
            );
        }
    }

    /// Takes the next step of leaving, and returns whether it was the last.
    fn has_drained(&mut self) -> bool {
        let Some(since) = self.draining else {
            return false;
        };
        // The node refuses to give back a task that is not granted yet, so the robot tries again.
        self.give_back_what_waits();
        let (now, deadline) = (self.now(), since + self.drain_within);
        if now >= deadline {
            self.executor.give_back();
        }
        let is_handing_over = |turn: &mut Turn<'_>| turn.node.is_handing_over(turn.now);
        let is_free = (self.task().is_none() && self.is_clear()) || now >= deadline + NOTED;
        is_free && (now >= since + HANDOVER || self.node().with_turn(is_handing_over) != Some(true))
    }

    fn give_back_what_waits(&mut self) -> usize {
        let current = self.task();
        let given = self.node().with_turn(move |turn| {
            turn.node.take_tasks(false);
            turn.node.hand_over();
            let planned: BTreeSet<TaskId> = turn.node.plan().map(|(task, _)| task).collect();
            let waiting = planned.into_iter().filter(|task| Some(*task) != current);
            waiting
                .filter(|task| turn.report(*task, Report::GiveBack).is_ok())
                .count()
        });
        given.unwrap_or_default()
    }

    fn is_clear(&self) -> bool {
        self.node().with_turn(|turn| turn.node.is_clear()) == Some(true)
    }
}
