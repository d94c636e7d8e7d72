//! A hand-written control loop over a `Driver`, with robots that wait, a team, and a lost lease.

mod cart;

use std::cell::Cell;
use std::path::PathBuf;
use std::rc::Rc;
use std::time::Duration;

use cart::{Cart, TICK};
use fleet_core::transport::{Incoming, MemoryNetwork, MemoryTransport, Outgoing, SendError};
use fleet_core::travel::Euclidean;
use fleet_core::{RobotId, RobotSpec, Stop, TaskSpec, UtcTime};

use crate::program::folder;

include!("control_loop/control.rs");

const CHIEF: NodeId = NodeId::from_u128(1);

/// A link that can be cut.
struct Link {
    inner: MemoryTransport,
    is_cut: Rc<Cell<bool>>,
}

impl Transport for Link {
    fn send(&mut self, outgoing: Outgoing) -> Result<(), SendError> {
        match self.is_cut.get() {
            true => Ok(()),
            false => self.inner.send(outgoing),
        }
    }

    fn recv(&mut self) -> Option<Incoming> {
        let incoming = self.inner.recv();
        incoming.filter(|_| !self.is_cut.get())
    }
}

/// A robot that runs the hand-written loop.
struct Member {
    cart: Cart,
    fleet: Fleet<Link>,
    journal: PathBuf,
    is_cut: Rc<Cell<bool>>,
    /// When its work began and ended, stop by stop.
    worked: Vec<(Time, Time)>,
}

impl Member {
    /// Whether it works at a stop.
    fn works(&self) -> bool {
        self.cart.notes.last().is_some_and(|note| note == "reports Begun")
    }
}

/// A coordinator, and robots that begin at these places of a corridor.
struct Corridor {
    now: Time,
    chief: Driver<MemoryTransport>,
    robots: Vec<Member>,
}

impl Corridor {
    fn new(test: &str, starts: &[f64]) -> Self {
        let (network, folder) = (MemoryNetwork::new(), folder(test));
        let mut chief = Node::coordinator(Config::new(CHIEF), CHIEF, 1).unwrap();
        chief.set_utc(Time::ZERO, SystemTime::now().into());
        let member = |(k, x): (usize, &f64)| {
            let id = RobotId::from_u128(10 + k as u128);
            let me = Robot::new(RobotSpec::new(id, Place::at(*x, 0.0))).unwrap();
            let is_cut = Rc::new(Cell::new(false));
            let link = Link {
                inner: network.join(id.node()),
                is_cut: is_cut.clone(),
            };
            let journal = folder.join(format!("{k}.journal"));
            Member {
                cart: Cart::at(*x),
                fleet: join(me, link, &journal, Time::ZERO).unwrap(),
                journal,
                is_cut,
                worked: Vec::new(),
            }
        };
        Corridor {
            now: Time::ZERO,
            robots: starts.iter().enumerate().map(member).collect(),
            chief: Driver::new(chief, network.join(CHIEF)),
        }
    }

    /// Submits a task at `x`, with ten seconds of work.
    fn submit(&mut self, id: u128, x: f64, change: impl FnOnce(&mut TaskSpec)) {
        let mut stop = Stop::at(Place::at(x, 0.0));
        stop.service = Duration::from_secs(10);
        let mut spec = TaskSpec::new(TaskId::from_u128(id), vec![stop]);
        change(&mut spec);
        let task = Task::new(spec).unwrap();
        let node = self.chief.node_mut();
        node.turn(self.now, &mut Euclidean).submit(task).unwrap();
    }

    /// Lets time pass until `done`, for two minutes at most.
    #[track_caller]
    fn until(&mut self, what: &str, done: impl Fn(&Self) -> bool) {
        let end = self.now + Duration::from_secs(120);
        while !done(self) {
            assert!(self.now < end, "not within two minutes: {what}");
            self.chief.step(self.now, &mut Euclidean);
            for robot in &mut self.robots {
                let before = robot.works();
                turn(&mut robot.cart, &mut robot.fleet, &mut Euclidean, || self.now).unwrap();
                match (before, robot.works(), robot.worked.last_mut()) {
                    (false, true, _) => robot.worked.push((self.now, self.now)),
                    (true, _, Some((_, until))) => *until = self.now,
                    _ => {}
                }
            }
            self.now = self.now + TICK;
        }
    }

    fn is_done(&self, id: u128) -> bool {
        let record = self.chief.node().record(TaskId::from_u128(id));
        record.is_some_and(|record| record.state.phase.name() == "done")
    }

    /// No robot was told to stop, or stopped by itself.
    #[track_caller]
    fn nobody_halted(&self) {
        for robot in &self.robots {
            let halted = robot.cart.notes.iter().any(|note| note.starts_with("halts"));
            assert!(!halted, "{:?}", robot.cart.notes);
        }
    }
}

#[test]
fn a_robot_waits_at_the_stop_for_the_release_of_its_task() {
    let mut corridor = Corridor::new("release", &[0.0]);
    let release = UtcTime::from(SystemTime::now()) + Duration::from_secs(30);
    corridor.submit(1, 2.0, |task| task.release = Some(release));
    corridor.until("the task is done", |corridor| corridor.is_done(1));
    corridor.nobody_halted();
    let (begun, _) = corridor.robots[0].worked[0];
    // Both calendars were set within a moment, one after the other.
    assert!(
        begun > Time::from_secs(29) && begun < Time::from_secs(32),
        "{begun:?}"
    );
}

#[test]
fn the_robots_of_a_team_wait_for_each_other() {
    let mut corridor = Corridor::new("team", &[0.0, 20.0]);
    let fellow = |id| move |task: &mut TaskSpec| task.team = [TaskId::from_u128(id)].into();
    corridor.submit(1, 1.0, fellow(2));
    corridor.submit(2, 5.0, fellow(1));
    corridor.until("both tasks are done", |corridor| {
        corridor.is_done(1) && corridor.is_done(2)
    });
    corridor.nobody_halted();
    let begun: Vec<Time> = corridor.robots.iter().map(|robot| robot.worked[0].0).collect();
    let apart = begun[0].since(begun[1]).max(begun[1].since(begun[0]));
    assert!(apart < Duration::from_secs(1), "{begun:?}");
}

#[test]
fn a_robot_that_lost_its_lease_halts_before_another_one_begins() {
    let mut corridor = Corridor::new("lease", &[0.0, 20.0]);
    corridor.submit(1, 1.0, |_| {});
    corridor.until("the near robot works", |corridor| corridor.robots[0].works());
    corridor.robots[0].is_cut.set(true);
    corridor.until("the task is done", |corridor| corridor.is_done(1));
    let [near, far] = &corridor.robots[..] else {
        unreachable!()
    };
    assert!(
        near.worked[0].1 < far.worked[0].0,
        "{:?} {:?}",
        near.worked,
        far.worked
    );
    assert!(
        near.cart.notes.last().unwrap().starts_with("halts"),
        "{:?}",
        near.cart.notes
    );
}

#[test]
fn a_robot_halts_when_people_want_it_also_without_a_task_and_after_a_restart() {
    let mut corridor = Corridor::new("halt", &[0.0]);
    let id = corridor.robots[0].fleet.node().id();
    let robot = RobotId::from_u128(id.uuid().as_u128());
    let halts = |corridor: &Corridor| corridor.robots[0].cart.notes == ["halts"];
    corridor.until("the coordinator knows the robot", |corridor| {
        corridor.chief.node().members().next().is_some()
    });
    let now = corridor.now;
    let chief = corridor.chief.node_mut();
    chief.turn(now, &mut Euclidean).halt(robot, true).unwrap();
    corridor.until("it halts", halts);

    let Member { fleet, journal, .. } = corridor.robots.remove(0);
    drop(fleet); // it has the journal open
    let me = Robot::new(RobotSpec::new(robot, Place::at(0.0, 0.0))).unwrap();
    let network = MemoryNetwork::new(); // nobody is there who could tell it again
    let mut fleet = join(me, network.join(id), &journal, Time::ZERO).unwrap();
    let mut cart = Cart::at(0.0);
    turn(&mut cart, &mut fleet, &mut Euclidean, || Time::ZERO).unwrap();
    assert_eq!(cart.notes, ["halts"]);
}

#[test]
fn a_robot_that_sleeps_in_the_middle_of_a_turn_does_not_act_after_its_lease() {
    let mut corridor = Corridor::new("sleep", &[0.0]);
    corridor.submit(1, 3.0, |_| {});
    corridor.until("the robot is on its way", |corridor| {
        corridor.robots[0].cart.x > 1.0
    });
    let (robot, now, looks) = (&mut corridor.robots[0], corridor.now, Cell::new(0));
    let clock = || match looks.replace(looks.get() + 1) {
        0 => now,
        _ => now + Duration::from_secs(60), // the machine slept after the first look
    };
    let before = robot.cart.x;
    turn(&mut robot.cart, &mut robot.fleet, &mut Euclidean, clock).unwrap();
    assert_eq!(robot.cart.x, before);
}

#[test]
fn each_start_of_the_program_is_counted() {
    let folder = folder("starts");
    let boots = [1, 2, 3].map(|_| {
        let me = Robot::new(RobotSpec::new(RobotId::from_u128(10), Place::at(0.0, 0.0))).unwrap();
        let (network, file) = (MemoryNetwork::new(), folder.join("robot.journal"));
        let (link, mut chief) = (network.join(me.id().node()), network.join(CHIEF));
        let mut fleet = join(me, link, &file, Time::ZERO).unwrap();
        fleet.step(Time::ZERO, &mut Euclidean);
        let said =
            std::iter::from_fn(|| chief.recv()).map(|said| fleet_core::wire::decode(&said.frame, 65_536));
        let hello = said.flatten().find_map(|message| match message {
            fleet_core::message::Message::Hello { boot, .. } => Some(boot),
            _ => None,
        });
        hello.expect("it introduces itself")
    });
    assert_eq!(boots, [1, 2, 3]);
}
