//! Allocation without a coordinator: every robot chooses for itself, and all come to agree.
//!
//! Each robot keeps a [bundle](crate::bundle): the tasks that it would do, in the order in which it chose them. The
//! price of each task is what it adds to those before it. Robots send their bundles to their neighbours, which forward
//! them. If two robots chose the same task, it belongs to the cheaper one. The other robot chooses anew from that place
//! on.
//!
//! This is the consensus-based bundle algorithm (Choi, Brunet & How 2009, "Consensus-based decentralized auctions for
//! robust task allocation") in an asynchronous form, with two changes:
//!
//! - Robots do not send tables of winners but bundles, each with one writer. So a late message never replaces a later
//!   one, whatever way it took.
//! - A bundle is at any time what its robot *would* choose, one task after the other, given all it has heard. If a task
//!   comes, or another robot gives it up, the robot goes back to the first place where it would have chosen that task.
//!   It goes no further (Buckman, Choi & How 2019 reset a fixed part of the bundles).
//!
//! # Result
//! On any connected network, once messages get through, all bundles together are the result of the sequential greedy
//! auction. It chooses the most urgent, then cheapest pair of a robot and a task, then the next pair, and so on. A
//! robot raises a price that would be below that of its last choice, if both tasks are equally urgent (*bid warping*,
//! Johnson, Choi & How 2012). Where prices only rise as a schedule grows, as with
//! [`Objective::minimax`](crate::Objective::minimax), this changes nothing.
//!
//! The pair that is chosen first is cheaper than any later bid. So it stands as soon as its robot has chosen, and all
//! robots know it after as many hops as the network is wide. Then the same is true of the second pair. So in
//! synchronous rounds, all is settled after `min(tasks, robots * limit) * diameter`.
//!
//! # Teams
//! Tasks of a team are [bound](Consensus::bind): a robot has at most one bound task, in its bundle or before it. That
//! only excludes later choices of the robot, so its prices do not fall. The result is the greedy one among the pairs
//! that are left.
//!
//! # Cost
//! A robot prices a task once for each place in its bundle where that may matter: O(tasks * limit) prices at first, and
//! few later. When a bid comes or goes, the robot chooses anew only from the first place on that the bid may change.
//! Where only ways count, a bound is enough for most tasks, because one of the two ways of a gap shows what the gap
//! costs at least.
//!
//! A robot keeps `limit + 1` schedules, 24 bytes for each of them and each task, and the bundles of all other robots.
//!
//! # Example
//! ```
//! use fleet_core::allocate::consensus::Consensus;
//! use fleet_core::schedule::{Job, Schedule, Start};
//! use fleet_core::travel::Euclidean;
//! use fleet_core::urgency::{PriorityScheme, Scheme};
//! use fleet_core::{Objective, Place, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, Time, UtcTime};
//!
//! let utc = UtcTime::from_secs(0);
//! let participant = |k: u128, x| {
//!     let robot = Robot::new(RobotSpec::new(RobotId::from_u128(k), Place::at(x, 0.0))).unwrap();
//!     let plan = Schedule::new(&robot, Objective::minisum(), Start::new(robot.pose().place, utc));
//!     Consensus::bidder(robot.id(), 1, 5, plan)
//! };
//! let (mut left, mut right) = (participant(1, 0.0), participant(2, 100.0));
//! for (key, x) in [(1, 10.0), (2, 80.0)] {
//!     let task = Task::new(TaskSpec::new(TaskId::from_u128(key), vec![Stop::at(Place::at(x, 0.0))])).unwrap();
//!     let standing = Scheme::FixedClasses.standing(&task, utc, utc);
//!     for robot in [&mut left, &mut right] {
//!         let job = Job::new(key as u32, &task, &standing, &mut Euclidean);
//!         robot.open(task.id(), standing.urgency, job);
//!     }
//! }
//! left.think(Time::ZERO, &mut Euclidean);
//! right.think(Time::ZERO, &mut Euclidean);
//! assert_eq!((left.choices().count(), right.choices().count()), (2, 2));
//!
//! let (a, b) = (left.news(RobotId::from_u128(1), 0).unwrap(), right.news(RobotId::from_u128(2), 0).unwrap());
//! left.learn(&b);
//! right.learn(&a);
//! left.think(Time::ZERO, &mut Euclidean);
//! right.think(Time::ZERO, &mut Euclidean);
//! let task = |robot: &Consensus| robot.choices().map(|choice| choice.task).collect::<Vec<_>>();
//! assert_eq!((task(&left), task(&right)), (vec![TaskId::from_u128(1)], vec![TaskId::from_u128(2)]));
//! ```

mod bidder;
mod gossip;
mod level;
mod lots;
mod standing;

use alloc::vec::Vec;

use bidder::Bidder;
pub use gossip::Gossip;
use lots::Lots;
use standing::Standings;

use crate::bid::Bid;
use crate::bundle::{Bundle, BundleNews, Followed};
use crate::ids::{RobotId, TaskId, scramble};
use crate::objective::Cost;
use crate::schedule::{Job, Schedule};
use crate::sorted::SortedMap;
use crate::standing::Urgency;
use crate::time::Time;
use crate::travel::Travel;

/// A task that a robot chose for its bundle.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Choice {
    /// The task.
    pub task: TaskId,
    /// The number of the task in the [plan](Consensus::plan): that of its [`Job`].
    pub key: u32,
    /// The price that the robot asks for the task.
    pub cost: Cost,
    /// What the task costs, split into terms. This may be less than `cost`.
    pub bid: Bid,
    /// When the robot chose the task, at this price and in this place of its bundle.
    pub at: Time,
}

/// What one participant knows of all bundles. It is either a robot, which also has a bundle of its own, or a relay,
/// which only forwards those of others.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Consensus {
    lots: Lots,
    seats: SortedMap<RobotId, u32>,
    others: Vec<Other>,
    standings: Standings,
    own: Option<Bidder>,
    limit: usize,
    /// Whether more than the bids of others has changed since it last thought.
    stirred: bool,
    /// Lots that may be of no use any more.
    closed: Vec<u32>,
}

/// Another robot's bundle.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Other {
    robot: RobotId,
    bundle: Bundle,
    /// The numbers of the lots that it claims and bids for, as far as they count.
    claims: Vec<u32>,
    bids: Vec<u32>,
    absent: bool,
}

impl Consensus {
    /// Creates a participant without a bundle. It refuses bundles with more than `limit` bids or claims.
    pub fn relay(limit: usize) -> Self {
        Consensus {
            lots: Lots::default(),
            seats: SortedMap::new(),
            others: Vec::new(),
            standings: Standings::default(),
            own: None,
            limit,
            stirred: true,
            closed: Vec::new(),
        }
    }

    /// Creates a participant for `robot`, which bids for up to `limit` tasks on top of `plan`. `boot` is its restart
    /// count. It refuses bundles of other robots with more than `limit` bids or claims.
    pub fn bidder(robot: RobotId, boot: u32, limit: usize, plan: Schedule) -> Self {
        Consensus {
            own: Some(Bidder::new(robot, boot, limit, plan)),
            ..Consensus::relay(limit)
        }
    }

    /// Opens `task` to bids. All participants must give it the same `urgency`. `job` is `None` if this robot cannot do
    /// the task.
    pub fn open(&mut self, task: TaskId, urgency: Urgency, job: Option<Job>) {
        let slot = self.lots.enter(task);
        if let Some(own) = &mut self.own {
            own.forget_price(slot);
        }
        let lot = self.lots.get_mut(slot);
        let others = lot.bids > 0 && lot.urgency != urgency;
        (lot.urgency, lot.open, self.stirred) = (urgency, true, true);
        self.lots.set_job(slot, job);
        if others {
            for (seat, other) in (0..).zip(&self.others) {
                if other.bids.contains(&slot) {
                    self.standings
                        .set((seat, other.robot), 0, &other.bundle, &other.bids, &self.lots);
                }
            }
        }
    }

    /// Closes `task` to bids.
    pub fn close(&mut self, task: TaskId) {
        if let Some(slot) = self.lots.slot(task) {
            (self.lots.get_mut(slot).open, self.stirred) = (false, true);
            self.lots.set_job(slot, None);
            self.closed.push(slot);
        }
    }

    /// Sets whether `task`, which must be open, is of a team that is yet to begin. A robot bids for only one such task
    /// at a time, of any team. So each team gets as many robots as it has tasks.
    pub fn bind(&mut self, task: TaskId, bound: bool) {
        if let Some(slot) = self.lots.slot(task) {
            let lot = self.lots.get_mut(slot);
            self.stirred |= core::mem::replace(&mut lot.bound, bound) != bound;
        }
    }

    /// Sets whether the robot already has a task of a team that is yet to begin. While it has one, it bids for no
    /// other.
    pub fn set_bound(&mut self, bound: bool) {
        if let Some(own) = &mut self.own {
            self.stirred |= core::mem::replace(&mut own.bound, bound) != bound;
        }
    }

    /// Returns whether `task` is open to bids.
    pub fn is_open(&self, task: TaskId) -> bool {
        self.urgency(task).is_some()
    }

    /// Returns how urgent `task` is, or `None` if it is not open to bids.
    pub fn urgency(&self, task: TaskId) -> Option<Urgency> {
        let lot = self.lots.get(self.lots.slot(task)?);
        lot.open.then_some(lot.urgency)
    }

    /// Replaces the robot's plan without its choices. The choices stay, at the prices that the robot has told, as far
    /// as the new plan still allows them.
    pub fn rebase<T: Travel + ?Sized>(&mut self, plan: Schedule, travel: &mut T) {
        if let Some(own) = &mut self.own {
            own.rebase(plan, &self.lots, travel);
            self.stirred = true;
        }
    }

    /// Asks `travel` anew for the ways of the first open task whose number is `first` or higher. Returns the number to go
    /// on with, or `None` if there was no such task. Prices follow with the next [`rebase`](Self::rebase).
    pub(crate) fn remeasure(&mut self, first: u32, travel: &mut dyn Travel) -> Option<u32> {
        let slot = (first..self.lots.len() as u32).find(|slot| self.lots.job(*slot).is_some())?;
        self.lots.job_mut(slot)?.remeasure(travel);
        Some(slot + 1)
    }

    /// Closes `task`, which will be opened again with another job. A choice of it must not keep the former job.
    pub(crate) fn forget(&mut self, task: TaskId) {
        self.close(task);
        if let Some((own, slot)) = self.own.as_mut().zip(self.lots.slot(task)) {
            own.forget_choice(slot);
        }
    }

    /// Takes over the jobs and the choices of a `copy` that has thought to the end.
    ///
    /// Since the copy was made, this participant must not have thought, or opened or closed a task. What it has heard
    /// of others meanwhile counts when it thinks next.
    pub(crate) fn take_over(&mut self, copy: Consensus, now: Time) {
        self.lots.take_jobs(copy.lots);
        if let Some((own, copy)) = self.own.as_mut().zip(copy.own) {
            own.take_over(copy, now);
        }
        self.stirred = true;
    }

    /// Sets how many tasks the robot bids for at most. This never exceeds the limit given to [`bidder`](Self::bidder).
    pub fn set_limit(&mut self, limit: usize) {
        if let Some(own) = &mut self.own {
            self.stirred |= own.set_limit(limit.min(self.limit));
        }
    }

    /// Sets the tasks that the robot claims or owns, so that other robots do not bid for them. [Close](Self::close)
    /// them here, or this robot goes on bidding for them.
    pub fn claim(&mut self, tasks: Vec<TaskId>) {
        if let Some(own) = &mut self.own {
            own.bundle.claim(tasks);
        }
    }

    /// Lets the robot choose anew where necessary, given all that it has heard. Returns whether its bundle has changed.
    pub fn think<T: Travel + ?Sized>(&mut self, now: Time, travel: &mut T) -> bool {
        self.think_until(now, travel, |_| false)
    }

    /// Whether the robot has to think again before its choices fit what it has heard.
    pub(crate) fn is_interrupted(&self) -> bool {
        self.own.as_ref().is_some_and(Bidder::is_interrupted)
    }

    /// Thinks, but stops between two prices once `is_spent`. The bundle stays as it was then, and the next call goes on
    /// with the prices that are known.
    pub(crate) fn think_until<T: Travel + ?Sized>(
        &mut self,
        now: Time,
        travel: &mut T,
        is_spent: impl Fn(&T) -> bool,
    ) -> bool {
        let first = self.standings.refresh();
        let all = core::mem::take(&mut self.stirred) || self.is_interrupted();
        let changed = match (&mut self.own, first) {
            (Some(own), Some(first)) if !all => {
                let keep = own.settled(&first);
                own.think(keep, now, (&self.lots, &self.standings), travel, is_spent)
            }
            (Some(own), _) if all => own.think(0, now, (&self.lots, &self.standings), travel, is_spent),
            _ => false,
        };
        // The former choices may still name closed lots.
        if !self.is_interrupted() {
            for slot in core::mem::take(&mut self.closed) {
                self.lots.tidy(slot);
            }
        }
        changed
    }

    /// Returns the tasks that the robot has chosen, in that order. A relay has none.
    pub fn choices(&self) -> impl Iterator<Item = Choice> + '_ {
        self.own.iter().flat_map(|own| &own.choices).map(|choice| Choice {
            task: choice.rank.task,
            key: choice.key,
            cost: choice.cost,
            bid: choice.bid,
            at: choice.at,
        })
    }

    /// Returns the robot's plan with all its choices, or `None` for a relay.
    pub fn plan(&self) -> Option<&Schedule> {
        self.own.as_ref().map(Bidder::plan)
    }

    /// Returns the bundle of `robot`, as far as this participant knows it.
    pub fn bundle(&self, robot: RobotId) -> Option<&Bundle> {
        match &self.own {
            Some(own) if own.robot() == robot => Some(&own.bundle),
            _ => self
                .seats
                .get(&robot)
                .map(|seat| &self.others[*seat as usize].bundle),
        }
    }

    /// Returns all bundles that this participant knows, including its own, with their robots.
    pub fn bundles(&self) -> impl Iterator<Item = (RobotId, &Bundle)> {
        let own = self.own.iter().map(|own| (own.robot(), &own.bundle));
        let others = self
            .seats
            .iter()
            .map(|(robot, seat)| (*robot, &self.others[*seat as usize].bundle));
        own.chain(others)
    }

    /// Returns whether `robot` claims or owns `task`, or `None` if nothing is known of the robot or it is absent.
    pub fn is_claimed_by(&self, task: TaskId, robot: RobotId) -> Option<bool> {
        let seat = self.seats.get(&robot);
        let absent = seat.is_some_and(|seat| self.others[*seat as usize].absent);
        let bundle = self
            .bundle(robot)
            .filter(|bundle| !absent && bundle.version() > 0)?;
        Some(bundle.claims().contains(&task))
    }

    /// Returns the robots that bid for `task`, and their prices, even where another robot has a better bid. O(bids).
    pub fn bids_for(&self, task: TaskId) -> impl Iterator<Item = (RobotId, Cost)> + '_ {
        self.bundles().filter_map(move |(robot, bundle)| {
            let bid = bundle.bids().find(|bid| bid.task == task)?;
            Some((robot, bid.cost))
        })
    }

    /// Returns the other robots that claim `task` or bid for it, without [absent](Self::set_absent) ones. O(bids).
    pub fn takers(&self, task: TaskId) -> impl Iterator<Item = RobotId> + '_ {
        let there = self.others.iter().filter(|other| !other.absent);
        let takes = move |bundle: &Bundle| {
            bundle.claims().contains(&task) || bundle.bids().any(|bid| bid.task == task)
        };
        there
            .filter(move |other| takes(&other.bundle))
            .map(|other| other.robot)
    }

    /// Returns a hash of all known bundles. Two participants with the same digest know the same, except for a hash
    /// collision.
    pub fn digest(&self) -> u64 {
        let one = |(robot, bundle): (RobotId, &Bundle)| {
            let version = u64::from(bundle.boot()) << 32 | u64::from(bundle.version());
            let part = match bundle.is_whole() {
                true => 0,
                false => scramble(bundle.bids().len() as u64 + 1),
            };
            scramble(version ^ robot.scrambled() ^ part)
        };
        let told = self.bundles().filter(|(_, bundle)| bundle.version() > 0);
        told.map(one).fold(0, u64::wrapping_add)
    }

    /// Of each seat how many of its first bids stand, as far as is known here.
    fn standing(&self) -> Vec<u32> {
        let own = self.own.iter().flat_map(|own| &own.choices);
        let chosen = own.map(|choice| (&choice.rank, choice.slot));
        self.standings.standing(chosen, &self.lots)
    }

    /// Returns what has changed in the bundle of `robot` since version `base`, or the whole bundle if `base` is 0.
    /// `None` if the bundle is not known.
    pub fn news(&self, robot: RobotId, base: u32) -> Option<BundleNews> {
        self.bundle(robot).map(|bundle| bundle.news(robot, base))
    }

    /// Takes over changes in another robot's bundle. Returns whether the bundle has changed, was known already, or
    /// cannot follow because earlier changes are missing.
    pub fn learn(&mut self, news: &BundleNews) -> Followed {
        if self.own.as_ref().is_some_and(|own| own.robot() == news.robot) {
            return Followed::Known;
        }
        let seat = self.seat(news.robot);
        let other = &mut self.others[seat as usize];
        let restarted = other.bundle.boot() != news.boot;
        let followed = other.bundle.follow(news, self.limit);
        if let (Followed::Changed { kept }, false) = (followed, other.absent) {
            let claims = restarted || news.claims.is_some();
            self.count(seat, if restarted { 0 } else { kept }, claims, true);
        }
        followed
    }

    fn seat(&mut self, robot: RobotId) -> u32 {
        if let Some(seat) = self.seats.get(&robot) {
            return *seat;
        }
        let other = Other {
            robot,
            ..Other::default()
        };
        let seat = self.others.len() as u32;
        self.others.push(other);
        self.seats.insert(robot, seat);
        seat
    }

    /// Forgets the bundles of all other robots for which `keep` returns `false`.
    pub fn retain(&mut self, keep: impl Fn(RobotId) -> bool) {
        for seat in 0..self.others.len() {
            let other = &mut self.others[seat];
            if other.bundle.version() > 0 && !keep(other.robot) {
                (other.bundle, other.absent) = (Bundle::default(), false);
                self.count(seat as u32, 0, true, true);
            }
        }
    }

    /// Sets whether `robot` is absent, because nothing is heard of it. Bids and claims of absent robots do not count.
    pub fn set_absent(&mut self, robot: RobotId, absent: bool) {
        let seat = self.seat(robot);
        let other = &mut self.others[seat as usize];
        if core::mem::replace(&mut other.absent, absent) != absent {
            self.count(seat, 0, true, !absent);
        }
    }

    /// Brings what counts of the bundle in this seat up to date, from the bid number `from` on, and its claims if they
    /// may have changed.
    fn count(&mut self, seat: u32, from: usize, claims: bool, counts: bool) {
        let (other, lots) = (&mut self.others[seat as usize], &mut self.lots);
        if claims {
            self.stirred = true;
            for slot in other.claims.drain(..) {
                lots.get_mut(slot).claims -= 1;
                self.closed.push(slot);
            }
            let claimed = other.bundle.claims().iter().filter(|_| counts);
            other.claims.extend(claimed.map(|task| lots.enter(*task)));
            other
                .claims
                .iter()
                .for_each(|slot| lots.get_mut(*slot).claims += 1);
        }
        for slot in other.bids.drain(from.min(other.bids.len())..) {
            lots.get_mut(slot).bids -= 1;
            self.closed.push(slot);
        }
        for bid in other.bundle.bids().skip(from).filter(|_| counts) {
            let slot = lots.enter(bid.task);
            lots.get_mut(slot).bids += 1;
            other.bids.push(slot);
        }
        self.standings
            .set((seat, other.robot), from, &other.bundle, &other.bids, lots);
    }
}
