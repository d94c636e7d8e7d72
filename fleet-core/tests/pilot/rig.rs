//! A corridor with a coordinator, and carts that pilots move.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use fleet_core::drive::{BodyCommand, BodyState, Mode, Notice, Outcome, Standstill};
use fleet_core::health::{Level, Status};
use fleet_core::journal::MemoryStorage;
use fleet_core::movement::Footprint;
use fleet_core::resource::{Grant, Kind, Region, Resource};
use fleet_core::settings::Parameters;
use fleet_core::transport::{Incoming, Outgoing, SendError};
use fleet_core::{
    BatterySpec, Body, Config, Driver, Euclidean, Journal, MemoryNetwork, MemoryTransport, Node, NodeId,
    Phase, Pilot, Place, Point, Pose, Progress, Robot, RobotId, RobotSpec, Stop, StopReason, Task, TaskId,
    TaskSpec, Time, Transport, Turn, UtcTime,
};

const WORK: Duration = Duration::from_secs(10);
pub(super) const CHIEF: NodeId = NodeId::from_u128(100);
pub(super) const TICK: Duration = Duration::from_millis(100);

pub(super) fn config() -> Config {
    Config::new(CHIEF)
}

/// A door from 5 m to 6 m.
pub(super) fn door() -> Resource {
    let mut door = Resource::new("door", Kind::Door);
    door.regions = vec![Region::between(Point::new(5.0, -1.0), Point::new(6.0, 1.0))];
    door
}

/// The calendar is decades ahead of the clock.
pub(super) fn utc(now: Time) -> UtcTime {
    UtcTime::from_secs(1_800_000_000) + now.since(Time::ZERO)
}

pub(super) fn task(id: u128, stops: &[f64]) -> TaskSpec {
    let stop = |x: &f64| Stop::at(Place::at(*x, 0.0)).lasting(WORK);
    TaskSpec::new(TaskId::from_u128(id), stops.iter().map(stop).collect())
}

pub(super) fn robot(id: u128, cart: &Cart) -> Robot {
    let mut spec = RobotSpec::new(RobotId::from_u128(id), Place::at(cart.x, 0.0));
    spec.capacity = vec![1.0];
    // The node must learn the true level from the body.
    spec.battery = cart.level.map(|_| BatterySpec {
        capacity: 1e6,
        level: 1.0,
        reserve: 0.0,
        per_metre: 1.0,
        per_second: 0.0,
    });
    Robot::new(spec).unwrap()
}

/// A body that moves by one tick whenever it is looked at.
#[derive(Default)]
pub(super) struct Cart {
    pub(super) x: f64,
    /// What its pose is off by.
    pub(super) noise: f64,
    pub(super) mode: Mode,
    pub(super) localisations: u64,
    pub(super) pose_age: Option<Duration>,
    pub(super) footprint: Footprint,
    /// How far it is beside the corridor, and where it faces.
    pub(super) y: f64,
    pub(super) heading: f64,
    pub(super) speed: f64,
    pub(super) limit: Option<f64>,
    pub(super) level: Option<f64>,
    pub(super) is_lost: bool,
    pub(super) is_stuck: bool,
    /// What it says if it is stuck, in place of a failure.
    pub(super) says: Option<Progress>,
    pub(super) drives: usize,
    /// How many of its drives were halted, and whether it lets a drive grow.
    pub(super) halts: usize,
    pub(super) extends: bool,
    pub(super) load: Option<f64>,
    /// The load that it tells together with the end of its drive.
    pub(super) arrives_with: Option<f64>,
    pub(super) is_unsafe: bool,
    pub(super) panics_at_work: bool,
    pub(super) brakes_for: Duration,
    pub(super) target: Rc<Cell<Option<f64>>>,
    pub(super) charges_to: Option<f64>,
    pub(super) worked_at: Vec<f64>,
    pub(super) grants: Vec<Grant>,
    pub(super) notices: Vec<Notice>,
    /// The time left of the latest `renew`.
    pub(super) renewed: Option<Duration>,
    /// What it says of its work, in place of its progress.
    pub(super) work_ends: Option<Progress>,
    /// If this is set, it goes on with its work although it is halted, and then has this record of it.
    pub(super) record: Option<Outcome>,
    number: u64,
    work: Duration,
    braking: Duration,
}

impl Cart {
    pub(super) fn at(x: f64) -> Self {
        let speed = 1.0;
        Cart {
            x,
            speed,
            ..Cart::default()
        }
    }

    pub(super) fn works(&self) -> bool {
        !self.work.is_zero()
    }

    pub(super) fn stopped(&self) -> Vec<Option<StopReason>> {
        let why = |notice: &Notice| match notice {
            Notice::Stopped { why, .. } => Some(why.clone()),
            _ => None,
        };
        self.notices.iter().filter_map(why).collect()
    }
}

impl Body for Cart {
    fn stops_by_itself(&self) -> bool {
        true
    }

    fn read_state(&self) -> BodyState {
        let mut state = BodyState::of(self);
        state.pose = state
            .pose
            .map(|_| Pose::new(Place::at(self.x + self.noise, self.y), self.heading));
        (state.mode, state.localisations) = (self.mode, self.localisations);
        (state.pose_age, state.footprint) = (self.pose_age, self.footprint);
        state
    }

    fn obey(&mut self, command: BodyCommand<'_>) -> bool {
        let BodyCommand::Turn(target) = command else {
            return command.give_to(self);
        };
        (self.x, self.heading) = (
            target.place.point().unwrap().x(),
            target.heading.unwrap_or(self.heading),
        );
        true
    }

    fn drive(&mut self, to: Place) {
        self.drives += 1;
        self.target.set(to.point().map(Point::x));
    }

    fn extend(&mut self, to: Point) -> bool {
        if self.extends {
            self.target.set(Some(to.x()));
        }
        self.extends
    }

    fn work(&mut self, task: &Task, stop: usize) {
        assert!(!self.panics_at_work, "no such tool");
        self.worked_at.push(self.x);
        self.work = task.stops()[stop].service;
    }

    fn halt(&mut self) {
        if self.target.take().is_some() {
            self.halts += 1;
            self.braking = self.brakes_for;
        }
        self.charges_to = None;
        if self.record.is_none() {
            self.work = Duration::ZERO;
        }
    }

    fn configure(&mut self, parameters: &Parameters) {
        self.limit = parameters.speed_limit();
    }

    fn number_work(&mut self, number: u64) {
        self.number = number;
    }

    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        self.record.filter(|_| !self.works() && number == self.number)
    }

    fn look(&mut self, _: Time) -> Progress {
        if let Some(target) = self.target.get() {
            if self.is_stuck {
                return self.says.clone().unwrap_or(Progress::Failed("stuck".into()));
            }
            let step = self.speed.min(self.limit.unwrap_or(f64::INFINITY)) * TICK.as_secs_f64();
            self.x = target.clamp(self.x - step, self.x + step);
            self.target.set(Some(target).filter(|target| *target != self.x));
            if self.x == target {
                self.load = self.arrives_with.or(self.load);
            }
        }
        if let Some(end) = self.work_ends.clone().filter(|_| self.works()) {
            return end;
        }
        if self.charges_to.is_some() {
            self.level = self.level.map(|level| level + 0.005);
        }
        (self.work, self.braking) = (self.work.saturating_sub(TICK), self.braking.saturating_sub(TICK));
        let moves = self.target.get().is_some() || !self.braking.is_zero();
        match moves || self.works() || self.level < self.charges_to {
            true => Progress::Busy,
            false => Progress::Finished,
        }
    }

    fn pose(&self) -> Pose {
        Place::at(
            if self.is_lost {
                f64::NAN
            } else {
                self.x + self.noise
            },
            0.0,
        )
        .into()
    }

    fn battery(&self) -> Option<f64> {
        self.level
    }

    fn load(&self) -> Option<f64> {
        self.load
    }

    fn renew(&mut self, left: Duration) {
        self.renewed = Some(left);
    }

    fn charge(&mut self, level: f64) {
        self.charges_to = Some(level);
    }

    fn health(&mut self) -> Vec<Status> {
        let level = if self.is_unsafe { Level::Error } else { Level::Ok };
        vec![Status::new("safety", level, "")]
    }

    fn enter(&mut self, grant: &Grant) {
        self.grants.push(grant.clone());
    }

    fn notice(&mut self, notice: &Notice) {
        self.notices.push(notice.clone());
    }
}

/// A link that can be cut.
pub(super) struct Link(MemoryTransport, Rc<Cell<bool>>);

impl Transport for Link {
    fn send(&mut self, outgoing: Outgoing) -> Result<(), SendError> {
        if self.1.get() {
            Ok(())
        } else {
            self.0.send(outgoing)
        }
    }

    fn recv(&mut self) -> Option<Incoming> {
        std::iter::from_fn(|| self.0.recv()).find(|_| !self.1.get())
    }
}

pub(super) struct Member {
    pub(super) pilot: Pilot<Cart, Euclidean, Link>,
    pub(super) is_cut: Rc<Cell<bool>>,
}

impl Member {
    fn new(cart: Cart, id: u128, boot: u32, network: &MemoryNetwork) -> Self {
        let node = Node::robot(config(), robot(id, &cart), boot)
            .unwrap()
            .joining(id as u64 * u64::from(boot));
        let is_cut = Rc::new(Cell::new(false));
        let link = Link(network.join(node.id()), is_cut.clone());
        let (journal, _) = Journal::open(MemoryStorage::new()).unwrap();
        let pilot = Pilot::new(Driver::with_journal(node, link, journal), Euclidean, cart);
        Member { pilot, is_cut }
    }
}

pub(super) struct Site {
    pub(super) now: Time,
    pub(super) chief: Driver<MemoryTransport>,
    pub(super) robots: Vec<Member>,
    network: MemoryNetwork,
}

impl Site {
    /// The robots know only their witness, and learn the other settings when they join.
    pub(super) fn new(fleet: Config, carts: impl IntoIterator<Item = Cart>) -> Self {
        let network = MemoryNetwork::new();
        let member = |(cart, id): (Cart, u128)| Member::new(cart, id, 1, &network);
        let mut chief = Node::coordinator(fleet, CHIEF, 1).unwrap();
        chief.set_utc(Time::ZERO, utc(Time::ZERO));
        Site {
            now: Time::ZERO,
            robots: carts.into_iter().zip(10..).map(member).collect(),
            chief: Driver::new(chief, network.join(CHIEF)),
            network,
        }
    }

    pub(super) fn with_door(carts: impl IntoIterator<Item = Cart>) -> Self {
        let resources = vec![door()];
        Site::new(
            Config {
                resources,
                ..config()
            },
            carts,
        )
    }

    /// One cart at 0 m with this battery level, and a charger at `x`.
    pub(super) fn with_charger(config: Config, x: f64, level: f64) -> Self {
        let (chargers, level) = (vec![Place::at(x, 0.0)], Some(level));
        Site::new(
            Config { chargers, ..config },
            [Cart {
                level,
                ..Cart::at(0.0)
            }],
        )
    }

    /// A second process of `robot` starts with this body.
    pub(super) fn restart(&mut self, robot: usize, cart: Cart) {
        self.robots.remove(robot);
        self.robots
            .insert(robot, Member::new(cart, 10 + robot as u128, 2, &self.network));
    }

    pub(super) fn cart(&self, robot: usize) -> &Cart {
        self.robots[robot].pilot.body()
    }

    pub(super) fn cart_mut(&mut self, robot: usize) -> &mut Cart {
        self.robots[robot].pilot.body_mut()
    }

    pub(super) fn disk(&mut self, robot: usize) -> &mut MemoryStorage {
        let driver = self.robots[robot].pilot.driver_mut();
        driver.journal_mut().unwrap().storage_mut()
    }

    pub(super) fn chief_turn(&mut self) -> Turn<'_> {
        // A map without a size takes no memory.
        self.chief.turn(self.now, Box::leak(Box::new(Euclidean)))
    }

    pub(super) fn submit(&mut self, spec: TaskSpec) {
        self.chief_turn().submit(Task::new(spec).unwrap()).unwrap();
    }

    pub(super) fn halt(&mut self, robot: usize, halt: bool) {
        let id = self.robots[robot].pilot.driver().node().id().robot();
        self.chief_turn().halt(id, halt).unwrap();
    }

    pub(super) fn hold_door(&mut self, seconds: u64) {
        let span = Duration::from_secs(seconds);
        self.chief_turn().hold_for("forklift", "door", span).unwrap();
        self.until("the forklift has the door", |site| site.holders() == 1);
    }

    pub(super) fn holders(&self) -> usize {
        let usage = self.chief.node().resource_usage(self.now);
        usage.map(|usage| usage.holders.len()).sum()
    }

    pub(super) fn is_done(&self, id: u128) -> bool {
        let record = self.chief.node().record(TaskId::from_u128(id));
        record.is_some_and(|record| record.state.phase == Phase::Done)
    }

    pub(super) fn tick(&mut self) {
        let now = self.now;
        self.chief.step(now, &mut Euclidean);
        for robot in &mut self.robots {
            robot.pilot.step(|| now, utc(now));
        }
        self.now = now + TICK;
    }

    pub(super) fn wait(&mut self, seconds: u32) {
        (0..seconds * 10).for_each(|_| self.tick());
    }

    #[track_caller]
    pub(super) fn until(&mut self, what: &str, holds: impl Fn(&Self) -> bool) {
        let end = self.now + Duration::from_secs(120);
        while !holds(self) {
            assert!(self.now < end, "not within two minutes: {what}");
            self.tick();
        }
    }

    /// The robot neither drives nor works for the next 20 seconds, for this reason.
    #[track_caller]
    pub(super) fn assert_stands(&mut self, robot: usize, why: Standstill) {
        let x = self.cart(robot).x;
        for _ in 0..200 {
            assert!(self.cart(robot).x == x && !self.cart(robot).works());
            self.tick();
        }
        assert_eq!(self.robots[robot].pilot.standstill(), Some(why));
    }
}
