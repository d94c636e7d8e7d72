//! The robots of a fleet, as a coordinator knows them.

use alloc::vec::Vec;
use core::time::Duration;

use crate::ability::Abilities;
use crate::config::Config;
use crate::health::{Effect, Restriction};
use crate::ids::{RobotId, TaskId};
use crate::message::{Activity, Heartbeat};
use crate::overrun::Overrun;
use crate::place::{Place, Pose};
use crate::robot::{Robot, RobotSpec};
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

/// A robot that has introduced itself to the coordinator.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Member {
    robot: Robot,
    restriction: Restriction,
    boot: u32,
    /// Its number among the bidders.
    pub(crate) seat: usize,
    /// Its latest heartbeat.
    pub(crate) ask: u32,
    heard: Time,
    /// For how long it had been silent at `heard`. Only a robot that this process has never heard has any.
    earlier_silence: Duration,
    /// Its link has ended, and it was not heard since.
    link_is_down: bool,
    alive: bool,
    /// It is alive only because a majority of the other witnesses hears it.
    pub(crate) is_out_of_reach: bool,
    activity: Activity,
    /// When the work at its stop was first reported, while it works.
    pub(crate) works_since: Option<Time>,
    free: (Place, Time),
    /// The tasks that it owns.
    pub(crate) holds: SortedSet<TaskId>,
    pub(crate) delay: Delay,
    /// The heartbeat after which the robot last said whether it is overdue, and what it said.
    pub(crate) overdue: (u32, Option<Overrun>),
    /// Whether it keeps a begun task that people have paused.
    pub(crate) is_paused: bool,
}

/// How long a robot is expected to wait for resources.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Delay {
    turn: Time,
    /// A robot that waits repeats its request. So the forecast lapses soon after the last one.
    lapses: Time,
    /// The turn for which the coordinator last planned.
    planned: Time,
}

impl Delay {
    /// A turn that is this much later than planned is worth a new plan.
    const NOTABLE: Duration = Duration::from_secs(15);

    /// Takes a new forecast, and returns whether that is worth a new plan.
    pub(crate) fn expect(&mut self, turn: Time, now: Time, config: &Config) -> bool {
        (self.turn, self.lapses) = (turn, now + config.heartbeat * 3);
        let is_notable = turn >= self.planned.max(now) + Self::NOTABLE;
        self.planned = if is_notable { turn } else { self.planned.min(turn) };
        is_notable
    }

    pub(crate) fn left(self, now: Time) -> Duration {
        if now < self.lapses {
            self.turn.since(now)
        } else {
            Duration::ZERO
        }
    }
}

impl Member {
    fn new(robot: Robot, restriction: Restriction, boot: u32, seat: usize, now: Time) -> Self {
        let place = robot.pose().place;
        Member {
            robot,
            restriction,
            boot,
            seat,
            ask: 0,
            heard: now,
            earlier_silence: Duration::ZERO,
            link_is_down: false,
            alive: false,
            is_out_of_reach: false,
            activity: Activity::Idle,
            works_since: None,
            overdue: (0, None),
            is_paused: false,
            free: (place, now),
            holds: SortedSet::new(),
            delay: Delay::default(),
        }
    }

    /// Describes a robot of which only the last `pose` is known, and that has had this `silence` at `now`.
    pub(crate) fn stand_in(id: RobotId, pose: Pose, now: Time, silence: Duration) -> Option<Self> {
        let mut robot = Robot::new(RobotSpec::new(id, pose.place)).ok()?;
        robot.moved(pose).ok()?;
        let (robot, restriction) = Restriction::decode(robot);
        Some(Member {
            earlier_silence: silence,
            ..Member::new(robot, restriction, 0, 0, now)
        })
    }

    /// The robot as it has introduced itself, with its restriction.
    pub(crate) fn as_introduced(&self) -> Robot {
        self.restriction.encode(&self.robot)
    }

    /// Returns the robot as it introduced itself, with its last known place and charge.
    pub const fn robot(&self) -> &Robot {
        &self.robot
    }

    /// Returns whether the robot's [health](crate::health) lets it take tasks.
    pub fn is_fit(&self) -> bool {
        self.restriction.effect == Effect::None
    }

    /// Returns the abilities that the robot has lost by bad health. [`robot`](Self::robot) has only the others.
    pub const fn lost_abilities(&self) -> &Abilities {
        &self.restriction.lost
    }

    /// Returns the robot's restart count.
    pub const fn boot(&self) -> u32 {
        self.boot
    }

    /// Returns whether the robot counts as alive. It is lost when neither this witness nor a majority has heard it for one
    /// [guard](crate::ledger::LeaseTerms::guard), so that none of its leases can still run.
    pub const fn is_alive(&self) -> bool {
        self.alive
    }

    /// Returns what the robot was doing at its last heartbeat.
    pub const fn activity(&self) -> Activity {
        self.activity
    }

    /// Returns when the coordinator last heard the robot.
    pub const fn heard(&self) -> Time {
        self.heard
    }

    /// Returns for how long the robot has been silent at `now`.
    pub fn silence(&self, now: Time) -> Duration {
        now.since(self.heard).saturating_add(self.earlier_silence)
    }

    /// Returns whether the robot is likely to answer: it is alive, was heard within three heartbeats, and its
    /// [link](crate::Node::link_down) has not ended since.
    pub fn is_responsive(&self, now: Time, config: &Config) -> bool {
        self.alive && !self.link_is_down && now.since(self.heard) <= config.heartbeat * 3
    }

    pub(crate) const fn overrun(&self) -> Option<Overrun> {
        self.overdue.1
    }

    /// Returns where the robot will have finished its plan, and in how long from `now`.
    pub fn free(&self, now: Time) -> (Place, Duration) {
        (self.free.0, self.free.1.since(now))
    }
}

/// Whether a robot stands still because [people want it so](crate::Turn::halt).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, serde::Serialize, serde::Deserialize)]
pub enum HaltState {
    /// The robot may move.
    Free,
    /// The robot was told to stand still, and has not confirmed that.
    Halting,
    /// The robot has confirmed its halt. [`Node::stands_still`](crate::Node::stands_still) says whether its body has too.
    Halted,
    /// The robot was told to go on, and has not confirmed that: it may still stand.
    Resuming,
}

impl HaltState {
    /// Returns the state's name in files and tables, such as `halting`.
    pub const fn name(self) -> &'static str {
        match self {
            HaltState::Free => "free",
            HaltState::Halting => "halting",
            HaltState::Halted => "halted",
            HaltState::Resuming => "resuming",
        }
    }
}

/// All robots that have reported, alive or not.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Members {
    members: SortedMap<RobotId, Member>,
    seats: Vec<RobotId>,
}

/// What a sign of life changed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Arrival {
    /// Nothing.
    Same,
    /// A robot that was not there, or was lost, is alive.
    Joined,
    /// A robot was restarted, and has forgotten what it claimed.
    Restarted,
    /// The robot's health allows other tasks than before, or it reaches this witness again.
    Changed,
}

/// Robots that ask before they take part number their heartbeats from here or from further on, each process from
/// another number. Others begin at 0, and with ten a second they get here after three years.
pub(crate) const FIRST_ASK: u32 = 1 << 30;

impl Members {
    /// Returns the number of robots, with the lost ones.
    pub(crate) fn len(&self) -> usize {
        self.members.len()
    }

    pub(crate) fn get(&self, robot: RobotId) -> Option<&Member> {
        self.members.get(&robot)
    }

    pub(crate) fn get_mut(&mut self, robot: RobotId) -> Option<&mut Member> {
        self.members.get_mut(&robot)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (RobotId, &Member)> {
        self.members.iter().map(|(id, member)| (*id, member))
    }

    /// The robots that are not lost.
    pub(crate) fn alive(&self) -> impl Iterator<Item = (RobotId, &Member)> {
        self.iter().filter(|(_, member)| member.is_alive())
    }

    /// Whether `robot` is known, and [worth asking](Member::is_responsive).
    pub(crate) fn is_responsive(&self, robot: RobotId, now: Time, config: &Config) -> bool {
        self.get(robot).is_some_and(|it| it.is_responsive(now, config))
    }

    /// How many are [worth asking](Member::is_responsive).
    pub(crate) fn responsive(&self, now: Time, config: &Config) -> usize {
        let members = self.members.values();
        members.filter(|member| member.is_responsive(now, config)).count()
    }

    /// Whether no other robot is alive.
    pub(crate) fn is_alone(&self, robot: RobotId) -> bool {
        self.alive().all(|(id, _)| id == robot)
    }

    pub(crate) fn by_seat(&self, seat: usize) -> Option<RobotId> {
        self.seats.get(seat).copied()
    }

    /// Whether `robot` is known, or there are fewer than `limit` others.
    pub(crate) fn has_room_for(&self, robot: RobotId, limit: usize) -> bool {
        self.members.len() < limit || self.members.contains_key(&robot)
    }

    /// A robot introduced itself. It joins with its next heartbeat: these words may be of a robot that is lost since.
    /// `None` if there are too many, or the words are older than what is known.
    pub(crate) fn hello(&mut self, robot: Robot, boot: u32, now: Time, limit: usize) -> Option<Arrival> {
        let id = robot.id();
        let (robot, restriction) = Restriction::decode(robot);
        if let Some(member) = self.members.get_mut(&id) {
            if boot < member.boot {
                return None;
            }
            let restarted = boot > member.boot;
            let is_same = member.restriction == restriction && member.robot.speed() == robot.speed();
            (member.robot, member.boot, member.heard) = (robot, boot, now);
            member.restriction = restriction;
            if !restarted {
                return Some(if is_same { Arrival::Same } else { Arrival::Changed });
            }
            (member.ask, member.alive, member.overdue) = (0, false, (0, None));
            return Some(Arrival::Restarted);
        }
        if !self.has_room_for(id, limit) {
            return None;
        }
        let seat = self.seats.len();
        self.seats.push(id);
        self.members
            .insert(id, Member::new(robot, restriction, boot, seat, now));
        Some(Arrival::Same)
    }

    /// For an observer. A robot that has lost its disk counts its starts from 1 again, if nobody else remembers them.
    pub(crate) fn forget_start(&mut self, robot: RobotId, beat: &Heartbeat) {
        if let Some(member) = self.members.get_mut(&robot)
            && !member.alive
            && (beat.boot, beat.ask) < (member.boot, member.ask)
        {
            member.boot = 0;
        }
    }

    /// A sign of life. `None` if the robot is unknown, or this is older than the last one.
    pub(crate) fn heartbeat(&mut self, robot: RobotId, beat: &Heartbeat, now: Time) -> Option<Arrival> {
        let member = self.members.get_mut(&robot)?;
        if beat.boot != member.boot || beat.ask <= member.ask {
            return None;
        }
        (member.ask, member.heard, member.activity) = (beat.ask, now, beat.activity);
        member.link_is_down = false;
        member.works_since = (beat.activity == Activity::Working).then(|| member.works_since.unwrap_or(now));
        // A pose or charge that makes no sense is not taken over: the last good one stays.
        if let Ok(free) = beat.free.0.check() {
            member.free = (free.place, now + beat.free.1);
        }
        let _ = member.robot.moved(beat.pose);
        if let Some(charge) = beat.charge {
            let _ = member.robot.charged(f64::from(charge) / f64::from(u16::MAX));
        }
        let joined = !core::mem::replace(&mut member.alive, true);
        Some(match (joined, core::mem::take(&mut member.is_out_of_reach)) {
            (true, _) => Arrival::Joined,
            (false, true) => Arrival::Changed,
            (false, false) => Arrival::Same,
        })
    }

    /// `robot` owns `task`.
    pub(crate) fn has(&mut self, robot: RobotId, task: TaskId) {
        if let Some(member) = self.members.get_mut(&robot) {
            member.holds.insert(task);
        }
    }

    /// `robot` does not own `task` any more.
    pub(crate) fn lost(&mut self, robot: RobotId, task: TaskId) {
        if let Some(member) = self.members.get_mut(&robot) {
            member.holds.remove(&task);
        }
    }

    /// The link to `robot` has ended. Its leases run on: when they end counts from when it was heard.
    pub(crate) fn link_down(&mut self, robot: RobotId) {
        if let Some(member) = self.members.get_mut(&robot) {
            member.link_is_down = true;
        }
    }

    /// This witness has not heard `robot` for a guard, but a majority has.
    pub(crate) fn keep_out_of_reach(&mut self, robot: RobotId) {
        if let Some(member) = self.members.get_mut(&robot) {
            (member.alive, member.is_out_of_reach) = (true, true);
        }
    }

    /// No lease of `robot` can still run.
    pub(crate) fn lose(&mut self, robot: RobotId) {
        if let Some(member) = self.members.get_mut(&robot) {
            member.alive = false;
        }
    }
}
