//! Which robots can get to which tasks now, by the latest survey of traffic control.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use crate::bid::Decline;
use crate::condition::Blockage;
use crate::ids::{RobotId, TaskId};
use crate::message::briefing::{Access, Briefing};
use crate::movement::Division;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::{Stop, Task};
use crate::time::Time;
use crate::waiting::Waiting;

/// A robot that did not get on with a task leaves it to others for this long. Once it has turned away, nothing shows whether
/// its way is free, and as the nearest robot it would get the task back at once.
const LEFT_TO_OTHERS: Duration = Duration::from_secs(120);
/// After this many robots, the next keeps the task. Otherwise one that no robot gets on with would never fail.
const HAND_ONS: u32 = 3;

/// Empty at a witness that does not lead. Without traffic control, it has only the tasks that robots leave to others.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Floor {
    division: Option<Arc<Division>>,
    /// It has the stops of all tasks, and of some that have ended.
    access: Access,
    /// How many places it had when it was made.
    made_with: usize,
    /// The part of each robot that can drive, and the robots of each part.
    parts: SortedMap<RobotId, u32>,
    robots: SortedMap<u32, Vec<RobotId>>,
    /// The robots that cannot go on.
    stuck: SortedSet<RobotId>,
    /// The tasks that each robot leaves to others, and until when.
    handed_on: SortedMap<RobotId, SortedMap<TaskId, Time>>,
    /// How often each task was left to others, and by which robot last. That robot does not count again.
    hand_ons: SortedMap<TaskId, (u32, RobotId)>,
    /// The tasks that no robot can get to. They are not offered.
    cut_off: SortedSet<TaskId>,
    /// For a task, the robots that are too large for its way or may not enter a zone on it, each with the first such stop.
    misfits: SortedMap<TaskId, SortedMap<RobotId, usize>>,
}

impl Floor {
    pub(crate) const fn division(&self) -> Option<&Arc<Division>> {
        self.division.as_ref()
    }

    /// Whether it keeps no robot from any task.
    pub(super) fn is_plain(&self) -> bool {
        let fits_all = self.division.as_ref().is_none_or(|division| division.fits_all());
        self.is_undivided() && self.stuck.is_empty() && self.handed_on.is_empty() && fits_all
    }

    fn is_undivided(&self) -> bool {
        self.access.places.is_empty() && self.robots.keys().all(|part| *part == self.access.main)
    }

    /// Takes a division, and the `parts` of the robots. Returns whether that is news.
    pub(super) fn divide<'a>(
        &mut self,
        division: Option<Arc<Division>>,
        parts: SortedMap<RobotId, u32>,
        tasks: impl Iterator<Item = &'a Task>,
    ) -> bool {
        let is_news = (&division, &parts) != (&self.division, &self.parts);
        if division.is_none() {
            self.handed_on.clear();
        }
        // Without this, the stops of tasks that have ended would pile up.
        let has_grown = self.access.places.len() > 2 * self.made_with + Briefing::MOST / 4;
        if division != self.division || has_grown {
            self.access = Access {
                main: division.as_ref().map_or(0, |division| division.main()),
                ..Access::default()
            };
            self.division = division;
            for task in tasks {
                self.add_places(task);
            }
            self.made_with = self.access.places.len();
        }
        if is_news || has_grown {
            self.robots.clear();
            for (robot, part) in &parts {
                self.robots.entry(*part).or_default().push(*robot);
            }
            self.parts = parts;
            self.find_ways();
        }
        is_news
    }

    /// Returns whether that is news.
    pub(super) fn set_stuck(&mut self, stuck: SortedSet<RobotId>) -> bool {
        core::mem::replace(&mut self.stuck, stuck) != self.stuck
    }

    /// These robots are to leave these `tasks` to others. Returns whether that, or the end of such a time, is news.
    pub(super) fn hand_on(&mut self, tasks: &[(RobotId, TaskId)], now: Time) -> bool {
        let mut is_news = false;
        self.handed_on.retain(|_, tasks| {
            let before = tasks.len();
            tasks.retain(|_, until| now < *until);
            is_news |= tasks.len() < before;
            !tasks.is_empty()
        });
        for (robot, task) in tasks {
            let is_barred = self.has_handed_on(*robot, *task);
            let (count, last) = self.hand_ons.entry(*task).or_insert((1, *robot));
            let is_repeat = is_barred || last == robot;
            if is_repeat || *count < HAND_ONS {
                let own = self.handed_on.entry(*robot).or_default();
                own.insert(*task, now + LEFT_TO_OTHERS);
                (*count, *last, is_news) = (*count + u32::from(!is_repeat), *robot, is_news || !is_barred);
            }
        }
        is_news
    }

    fn has_handed_on(&self, robot: RobotId, task: TaskId) -> bool {
        let tasks = self.handed_on.get(&robot);
        tasks.is_some_and(|tasks| tasks.contains_key(&task))
    }

    /// A task is new, was changed, or the floor was.
    pub(crate) fn judge(&mut self, task: &Task) {
        if self.add_places(task) && self.access.ways.len() < Access::PARTS {
            self.find_ways();
        }
        let misfits = self.division.as_ref().map(|it| it.misfits(task.stops()));
        let misfits = misfits.unwrap_or_default();
        let lacks_way = |(part, robots): (&u32, &[RobotId])| {
            self.access.first_gap(*part, task.stops()).is_some()
                || robots.iter().all(|robot| misfits.contains_key(robot))
        };
        let is_cut_off = match task.robot() {
            Some(robot) => self
                .parts
                .get(&robot)
                .is_some_and(|part| lacks_way((part, &[robot]))),
            None => {
                !self.robots.is_empty() && self.robots.iter().all(|(part, robots)| lacks_way((part, robots)))
            }
        };
        match misfits.is_empty() {
            true => self.misfits.remove(&task.id()),
            false => self.misfits.insert(task.id(), misfits),
        };
        match is_cut_off {
            true => self.cut_off.insert(task.id()),
            false => self.cut_off.remove(&task.id()),
        };
    }

    /// The first stop of `task` that `robot` does not fit.
    fn misfit(&self, robot: RobotId, task: TaskId) -> Option<usize> {
        self.misfits.get(&task)?.get(&robot).copied()
    }

    pub(super) fn forget(&mut self, task: TaskId) {
        self.misfits.remove(&task);
        self.cut_off.remove(&task);
        self.hand_ons.remove(&task);
    }

    /// Returns whether a stop is in a part whose ways are not known.
    fn add_places(&mut self, task: &Task) -> bool {
        let Some(division) = &self.division else {
            return false;
        };
        let mut is_unknown = false;
        for (k, stop) in task.stops().iter().enumerate() {
            // At a first stop without a vertex, the task just fails and says why. At a later one it would strand its load.
            if let Some(part) = division.side_part(stop.place, k > 0) {
                self.access.places.insert(stop.place, part);
                is_unknown |= self.access.position(part).is_none();
            }
        }
        is_unknown
    }

    fn find_ways(&mut self) {
        let Some(division) = &self.division else { return };
        let mut parts = SortedSet::from([self.access.main]);
        for part in self.robots.keys().chain(self.access.places.values()) {
            if parts.len() < Access::PARTS {
                parts.insert(*part);
            }
        }
        self.access.ways = division.ways(&parts.into_iter().collect::<Vec<_>>());
    }

    pub(crate) fn is_cut_off(&self, task: TaskId) -> bool {
        self.cut_off.contains(&task)
    }

    /// Whether `robot` can drive, and nothing here keeps it from `task`.
    pub(crate) fn suits(&self, robot: RobotId, task: &Task) -> bool {
        (self.division.is_none() || self.parts.contains_key(&robot)) && self.objection(robot, task).is_none()
    }

    pub(super) fn is_stuck(&self, robot: RobotId) -> bool {
        self.stuck.contains(&robot)
    }

    /// Whether `robot` can drive, and cannot get to one of `stops`.
    pub(super) fn lacks_way(&self, robot: RobotId, stops: &[Stop]) -> bool {
        let part = self.parts.get(&robot);
        part.is_some_and(|part| self.access.first_gap(*part, stops).is_some())
    }

    /// Why `robot` is not to get `task` now, if so.
    pub(crate) fn objection(&self, robot: RobotId, task: &Task) -> Option<Decline> {
        let is_kept_away = self.has_handed_on(robot, task.id()) || self.misfit(robot, task.id()).is_some();
        match is_kept_away || self.lacks_way(robot, task.stops()) {
            true => Some(Decline::Unreachable),
            false => self.is_stuck(robot).then_some(Decline::NotTaking),
        }
    }

    /// All robots against which there is such an objection.
    pub(crate) fn barred(&self, task: &Task) -> Vec<RobotId> {
        let parts = self.robots.iter();
        let apart = parts.filter(|(part, _)| self.access.first_gap(**part, task.stops()).is_some());
        let apart = apart.flat_map(|(_, robots)| robots);
        let former = self
            .handed_on
            .iter()
            .filter(|(_, tasks)| tasks.contains_key(&task.id()));
        apart
            .chain(&self.stuck)
            .chain(self.misfits.get(&task.id()).into_iter().flat_map(SortedMap::keys))
            .chain(former.map(|(robot, _)| robot))
            .copied()
            .collect()
    }

    /// If none of the `able` robots can get to all stops of `task`: what stops the one that would get furthest.
    pub(super) fn why_cut_off(&self, task: &Task, able: impl Fn(RobotId) -> bool) -> Option<Waiting> {
        let division = self
            .division
            .as_ref()
            .filter(|it| !self.is_undivided() || !it.fits_all())?;
        let mut furthest = None;
        for (part, robots) in &self.robots {
            let gap = self
                .access
                .first_gap(*part, task.stops())
                .map(|(stop, leg)| (stop, Some(leg)));
            for robot in robots.iter().filter(|robot| able(**robot)) {
                let misfit = self.misfit(*robot, task.id()).map(|stop| (stop, None));
                furthest = furthest.max(Some(gap.into_iter().chain(misfit).min()?));
            }
        }
        let (stop, leg) = furthest?;
        Some(Waiting::Unreachable {
            stop,
            place: task.stops()[stop].place,
            cause: leg.map_or(Blockage::NoWay, |leg| division.cause(leg)),
        })
    }

    /// What `robot` must know of the floor. Of the `most` places, those of the tasks that it `holds` come first.
    pub(crate) fn briefing<'a>(
        &self,
        robot: RobotId,
        holds: impl Iterator<Item = &'a Task> + Clone,
        most: usize,
    ) -> Briefing {
        let part = match self.parts.get(&robot) {
            Some(part) if !self.is_undivided() => Some(*part),
            _ => None,
        };
        let handed_on = self.handed_on.get(&robot).into_iter().flat_map(SortedMap::keys);
        // Its own tasks come first, so that it gives back one that it has chosen beyond those that it hears of.
        let tasks = holds.clone().map(Task::id).chain(self.misfits.keys().copied());
        let unfit = tasks.filter(|task| self.misfit(robot, *task).is_some());
        let mut briefing = Briefing {
            is_stuck: self.is_stuck(robot),
            part,
            handed_on: handed_on.copied().chain(unfit).take(most).collect(),
            ..Briefing::default()
        };
        if part.is_some() {
            let Access { main, places, ways } = &self.access;
            let own = holds.flat_map(Task::stops);
            let own: Vec<_> = own
                .map(|stop| (stop.place, *places.get(&stop.place).unwrap_or(main)))
                .collect();
            let is_whole = own.len() + places.len() <= most;
            let all = own
                .into_iter()
                .chain(places.iter().map(|(place, part)| (*place, *part)));
            briefing.access = Access {
                // A place that is left out must not count as one in the main part. No part has this number.
                main: if is_whole { *main } else { u32::MAX },
                places: all.take(most).collect(),
                ways: ways.clone(),
            };
        }
        briefing
    }
}
