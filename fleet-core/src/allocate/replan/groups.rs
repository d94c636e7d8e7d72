//! The search of a large plan, one group of neighbouring robots at a time.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::ops::ControlFlow;

use serde::{Deserialize, Serialize};

use super::Replanner;
use super::seats::unable;
use crate::allocate::cluster::Cluster;
use crate::allocate::improve::Improvement;
use crate::allocate::search::Budget;
use crate::ids::RobotId;
use crate::schedule::Schedule;
use crate::sorted::SortedSet;
use crate::travel::{HeldUp, Travel, way};

/// Rounds of search on one group of robots, if there are more, so that each gets its turn. From 500 to 2,000, routes
/// hardly differ.
const ROUNDS: u64 = 1_000;
/// A plan for few tasks is as good after this many rounds for each of them. From 5 to 20, routes hardly differ.
const MOST_ROUNDS: u64 = 10;

/// How long one group of a coordinator's plan is searched.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Effort {
    /// The usual number of rounds.
    pub(crate) rounds: u64,
    /// How many tasks have come since the last search.
    pub(crate) new: usize,
    /// Whether the plan is mostly new, so that all its tasks count as new.
    pub(crate) is_draft: bool,
    /// A factor on the result.
    pub(crate) times: u64,
}

impl Effort {
    /// The usual rounds are those for this many new tasks. This is only the unit of the setting: fewer tasks get as many.
    pub(crate) const TASKS: usize = 20;

    fn rounds_for(self, tasks: usize) -> u64 {
        let new = if self.is_draft { tasks } else { self.new };
        let rounds = self.rounds.saturating_mul(new.max(Self::TASKS) as u64) / Self::TASKS as u64;
        rounds.min(MOST_ROUNDS * tasks as u64) * self.times
    }
}

/// The search of the group around one robot, in short steps.
#[derive(Clone, Default)]
pub(crate) struct GroupSearch {
    group: Vec<usize>,
    /// The robots that need no further search afterwards, which include the one in the middle.
    searched: Vec<RobotId>,
    rounds: u64,
    is_draft: bool,
    improvement: Option<Box<Improvement>>,
}

impl GroupSearch {
    pub(crate) const fn rounds(&self) -> u64 {
        self.rounds
    }

    pub(crate) fn searched(&self) -> &[RobotId] {
        &self.searched
    }

    /// Returns whether that was the last step, which has taken a better plan for the group over into `plan`.
    pub(super) fn step(&mut self, plan: &mut Replanner, travel: &mut HeldUp<'_>) -> bool {
        let rounds = self.rounds;
        if rounds == 0 {
            return true;
        }
        plan.is_new = self.is_draft;
        let flow = plan.with_cluster(&self.group, |cluster| {
            if self.improvement.is_none() {
                self.improvement = Improvement::new(cluster).map(Box::new);
            }
            let Some(improvement) = &mut self.improvement else {
                return ControlFlow::Break(None);
            };
            let flow = improvement.step(cluster, &mut |own| own as f64 / rounds as f64, travel);
            travel.charge(improvement.take_work());
            flow
        });
        let ControlFlow::Break(better) = flow else {
            return false;
        };
        plan.take_over(&self.group, better);
        plan.disband(travel);
        true
    }
}

impl Replanner {
    /// Returns the search of the group around the robot `middle`.
    pub(crate) fn group_search<T: Travel + ?Sized>(
        &self,
        middle: RobotId,
        effort: Effort,
        travel: &mut T,
    ) -> GroupSearch {
        let mut search = GroupSearch {
            searched: alloc::vec![middle],
            is_draft: effort.is_draft,
            ..GroupSearch::default()
        };
        if let Some(middle) = self.places.get(&middle) {
            let group = self.group_around(*middle, travel);
            let planned = group.iter().map(|robot| self.seats[*robot].schedule.not_begun());
            search.rounds =
                effort.rounds_for(planned.sum::<usize>() + self.waiting.len().min(self.settings.group));
            // Robots at the edge of the group have neighbours outside it, and get another turn.
            let inner = match group.len() < self.seats.len() {
                true => (group.len() * 3 / 4).max(1),
                false => group.len(),
            };
            search.searched = group[..inner]
                .iter()
                .map(|robot| self.seats[*robot].robot.id())
                .collect();
            search.group = group;
        }
        search
    }

    /// Searches one group of robots after the other, those first that were changed.
    pub(super) fn search<T: Travel + ?Sized>(&mut self, budget: &mut dyn Budget, travel: &mut T) {
        let whole = self.seats.iter().map(|seat| seat.schedule.len()).sum::<usize>() <= self.settings.group;
        let most = if whole { u64::MAX } else { ROUNDS };
        let (mut rounds, mut searched) = (0, 0);
        while budget.spent(rounds) < 1.0 && searched < self.seats.len() {
            let group = self.group(travel);
            searched += group.len();
            let before = rounds;
            let mut spent = |own: u64| {
                rounds = before + own;
                budget
                    .spent(rounds)
                    .max(if whole { 0.0 } else { own as f64 / most as f64 })
            };
            let (better, _) = self.with_cluster(&group, |cluster| cluster.improve(&mut spent, travel));
            self.take_over(&group, better);
            rounds = rounds.max(before + 1);
        }
    }

    /// Ends the search of a group, which may have found `better` schedules.
    fn take_over(&mut self, group: &[usize], better: Option<Vec<Schedule>>) {
        group.iter().for_each(|robot| self.seats[*robot].changed = false);
        let Some(schedules) = better else {
            return;
        };
        let routed: SortedSet<u32> = schedules.iter().flat_map(Schedule::keys).collect();
        for (robot, schedule) in group.iter().zip(schedules) {
            let before = core::mem::replace(&mut self.seats[*robot].schedule, schedule);
            self.waiting.extend(before.keys());
        }
        self.waiting.retain(|key| !routed.contains(key));
    }

    fn with_cluster<R>(&self, group: &[usize], act: impl FnOnce(&Cluster<'_>) -> R) -> R {
        let able = |place: usize, key: u32| {
            let (seat, known) = (&self.seats[group[place]], &self.tasks[&key]);
            // What is of a team stays where it is: the others of it are elsewhere.
            let stays = !known.bound || seat.schedule.keys().any(|own| own == key);
            stays && unable(seat, known).is_none()
        };
        let waiting = self.open().into_iter().take(self.settings.group);
        let cluster = Cluster {
            schedules: group.iter().map(|robot| &self.seats[*robot].schedule).collect(),
            waiting: waiting.map(|key| &self.tasks[&key].job).collect(),
            able: &able,
            room: &|place| {
                let seat = &self.seats[group[place]];
                seat.room.max(seat.schedule.not_begun()) // teams may have made it more
            },
            objective: &self.settings.objective,
            stay: &|key| {
                if self.tasks[&key].settled {
                    self.settings.stay + self.tasks[&key].turning.0
                } else {
                    0.0
                }
            },
            seed: self.settings.seed,
            warm: !self.is_new,
        };
        act(&cluster)
    }

    /// A robot that was changed, or whose turn it is, and those nearest to it, with as many tasks as a group has.
    fn group<T: Travel + ?Sized>(&mut self, travel: &mut T) -> Vec<usize> {
        let count = self.seats.len();
        let turns = (0..count).map(|k| (self.turn + k) % count);
        let middle = turns
            .clone()
            .find(|robot| self.seats[*robot].changed)
            .unwrap_or(self.turn % count);
        self.turn = (middle + 1) % count;
        self.group_around(middle, travel)
    }

    fn group_around<T: Travel + ?Sized>(&self, middle: usize, travel: &mut T) -> Vec<usize> {
        let from = self.seats[middle].schedule.start().place;
        travel.prepare(from);
        let mut near: Vec<(f64, usize)> = Vec::with_capacity(self.seats.len());
        for (robot, seat) in self.seats.iter().enumerate() {
            let far = way(travel, from, seat.schedule.start().place).unwrap_or(f64::INFINITY);
            near.push((if robot == middle { -1.0 } else { far }, robot));
        }
        near.sort_by(|a, b| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1)));
        let mut tasks = 0;
        let mut group = Vec::new();
        for (_, robot) in near {
            // The search measures the ways from the start of an idle robot too.
            tasks += self.seats[robot].schedule.len().max(1);
            if tasks > self.settings.group && group.len() > 1 {
                break;
            }
            group.push(robot);
        }
        group
    }
}
