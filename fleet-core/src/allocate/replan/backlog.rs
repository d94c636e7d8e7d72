//! The tasks that wait for a robot, in the order in which they matter, and what it costs to leave one of them waiting.
//!
//! All prices follow from the objective and from one assumption: a task that is left waiting is done at some moment
//! until its class is worked off, each moment as likely as any other.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::snapshot::{RobotInPlan, TaskInPlan};
use crate::objective::Objective;
use crate::place::Place;
use crate::sorted::Sort;
use crate::standing::Urgency;
use crate::task::Task;
use crate::time::UtcTime;
use crate::travel::HeldUp;

/// A choice among the waiting tasks is stale once this share of them has come after it. In a long overload, routes
/// hardly differ from 0.1 to 0.3.
const STALE: f64 = 0.25;

/// The class of a task. A plan takes tasks of a greater class first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Class {
    /// What may begin now comes before all that is released later.
    release: Reverse<Option<UtcTime>>,
    pub(super) urgency: Urgency,
    /// The task would be late behind a full route.
    is_pressing: bool,
}

impl Class {
    /// Returns the class of a team that has tasks of both.
    pub(super) fn with(self, other: Class) -> Class {
        Class {
            release: self.release.min(other.release),
            urgency: self.urgency.max(other.urgency),
            is_pressing: self.is_pressing || other.is_pressing,
        }
    }
}

#[derive(Clone)]
pub(super) struct Entry {
    pub(super) one: TaskInPlan,
    pub(super) class: Class,
    /// The seconds from the first stop to the end, on straight ways. A map would need a search for each task.
    pub(super) seconds: f64,
    /// The metres that holdups add to those ways.
    pub(super) held_up: f64,
}

impl Entry {
    pub(super) fn first(&self) -> Place {
        self.one.task.stops()[0].place
    }

    pub(super) fn last(&self) -> Place {
        self.one
            .task
            .stops()
            .last()
            .map_or(self.first(), |stop| stop.place)
    }
}

/// What waiting costs one task.
#[derive(Clone, Copy, Default)]
pub(super) struct Stakes {
    /// What the task saves if it is done now, and is not left waiting.
    pub(super) gain: f64,
    /// What each second costs by which all waiting tasks begin later: in flowtime and lateness, and in missed deadlines.
    pub(super) delay: f64,
    pub(super) risk: f64,
}

/// Open tasks, the greatest class first. Within a class they keep the order in which they were given.
#[derive(Clone)]
pub(crate) struct Backlog {
    pub(super) entries: Vec<Arc<Entry>>,
    pub(super) objective: Objective,
    pub(super) now: UtcTime,
    pub(super) robots: f64,
    /// How many tasks ahead the plan looks, and how many a full route has.
    depth: usize,
    pub(super) full: usize,
    /// The mean speed of the robots, and the mean seconds of a task.
    pub(super) speed: f64,
    pub(super) pace: f64,
    /// Under traffic control: the seconds in which one robot leaves a station, and the next takes its place.
    pub(super) change: Option<f64>,
}

impl Backlog {
    /// In the last plan a task took `pace` seconds, with the way to it. O(tasks log tasks), without a look at the map.
    pub(crate) fn new(
        tasks: Vec<TaskInPlan>,
        robots: &[RobotInPlan],
        (depth, pace): (usize, f64),
        objective: Objective,
        now: UtcTime,
    ) -> Self {
        let count = robots.len().max(1) as f64;
        let speeds = robots.iter().map(|one| one.robot.speed());
        let speed = (speeds.sum::<f64>() / count).max(f64::MIN_POSITIVE);
        let seconds: Vec<f64> = tasks.iter().map(|one| seconds_of(&one.task, speed)).collect();
        let mut backlog = Backlog {
            entries: Vec::new(),
            objective,
            now,
            robots: count,
            depth,
            full: depth,
            speed,
            change: None,
            // A task without any work still needs a drive.
            pace: (seconds.iter().sum::<f64>() / tasks.len().max(1) as f64)
                .max(pace)
                .max(1.0),
        };
        let entry = |(one, seconds): (TaskInPlan, f64)| Entry {
            class: backlog.class_of(&one.task, one.standing.urgency),
            one,
            seconds,
            held_up: 0.0,
        };
        backlog.entries = tasks.into_iter().zip(seconds).map(entry).map(Arc::new).collect();
        backlog.entries.order_by_key(|entry| Reverse(entry.class));
        backlog
    }

    /// Tasks arrive at this `rate`, in a second and for each robot. Routes are filled only as far as they stay good, but
    /// with at least this many tasks.
    pub(crate) fn expect(&mut self, rate: f64, least: usize) {
        // While a robot does one task, this many arrive for each one that waits.
        let turnover = rate * self.robots * self.pace / self.entries.len().max(1) as f64;
        self.full = ((STALE / turnover) as usize).max(least).min(self.depth);
    }

    /// Whether full routes have no room for all tasks, if robots hold this many further ones.
    pub(crate) fn exceeds_routes(&self, held: usize) -> bool {
        (self.entries.len() + held) as f64 > self.robots * self.full as f64
    }

    /// Returns the urgency of the first team that waits.
    pub(crate) fn urgency_of_teams(&self) -> Option<Urgency> {
        let first = self.entries.iter().find(|entry| entry.one.bound);
        first.map(|entry| entry.class.urgency)
    }

    /// Robots keep apart, and to change places at a station takes this `way`.
    pub(crate) fn mind_traffic(&mut self, way: f64) {
        self.change = Some(way / self.speed);
    }

    /// Measures the metres by which the task with this index is held up. Returns `false` if there is no such task.
    pub(super) fn measure_holdup(&mut self, task: usize, travel: &mut HeldUp<'_>) -> bool {
        let Some(entry) = self.entries.get_mut(task) else {
            return false;
        };
        Arc::make_mut(entry).held_up = travel.added_within(&entry.one.task);
        true
    }

    pub(super) fn class_of(&self, task: &Task, urgency: Urgency) -> Class {
        let due = task.due().filter(|_| self.objective.tardiness > 0.0);
        let is_near = |limit: UtcTime| self.seconds_until(limit) < self.pace * self.depth as f64;
        Class {
            release: Reverse(task.release().filter(|release| *release > self.now)),
            urgency,
            is_pressing: due.into_iter().chain(task.deadline()).any(is_near),
        }
    }

    /// Negative for a time that has passed.
    pub(super) fn seconds_until(&self, time: UtcTime) -> f64 {
        (time.as_micros() as f64 - self.now.as_micros() as f64) / 1e6
    }

    /// Returns the seconds in which the fleet works off this many tasks.
    pub(super) fn span(&self, tasks: usize) -> f64 {
        self.pace * (tasks as f64 / self.robots).max(1.0)
    }

    /// Returns the stakes of a task that can begin in `from` seconds, and otherwise within a further `span`.
    pub(super) fn stakes(&self, entry: &Entry, from: f64, span: f64) -> Stakes {
        let (task, standing, objective) = (&entry.one.task, &entry.one.standing, &self.objective);
        if task
            .release()
            .is_some_and(|release| self.seconds_until(release) > from + span)
        {
            return Stakes::default();
        }
        // The share of the span in which the task would end after this time.
        let late = |limit: Option<UtcTime>| {
            let slack = limit.map_or(f64::INFINITY, |limit| {
                self.seconds_until(limit) - from - entry.seconds
            });
            (1.0 - slack / span).max(0.0)
        };
        let (overdue, missed) = (late(task.due()).min(1.0), late(task.deadline()));
        let waiting = objective.waiting(standing.weight(), standing.haste());
        let lateness = objective.tardiness * standing.weight();
        let worth = objective.worth(standing.weight());
        Stakes {
            gain: (waiting + lateness * overdue * overdue) * span / 2.0 + worth * missed.min(1.0),
            delay: waiting + lateness * overdue,
            risk: if missed > 0.0 && missed <= 1.0 {
                worth / span
            } else {
                0.0
            },
        }
    }

    /// Returns the objective for a plan that will be revised, if robots hold this many further tasks.
    ///
    /// Each metre of the plan also delays the tasks that it has no room for. And later revisions can make the routes end
    /// together, but cannot take back a metre. So with many tasks to go, the mean end counts more than the last one.
    pub(crate) fn objective_of_plan(&self, held: usize) -> Objective {
        let can_begin = |entry: &&Arc<Entry>| entry.class.release.0.is_none();
        let open = self.entries.iter().filter(can_begin).count();
        let beyond = ((open + held) as f64 - self.robots * self.full as f64).clamp(0.0, open as f64);
        let delay = |entry: &Arc<Entry>| self.stakes(entry, 0.0, self.span(open)).delay;
        let delay = self.entries.iter().filter(can_begin).map(delay).sum::<f64>();
        let second = delay * beyond / open.max(1) as f64 + self.objective.makespan;
        let left = (self.robots / (open + held).max(1) as f64).min(1.0);
        let objective = Objective {
            travel: self.objective.travel + second / self.robots / self.speed,
            makespan: self.objective.makespan * left,
            ..self.objective
        };
        objective.check().map_or(self.objective, |()| objective)
    }
}

fn seconds_of(task: &Task, speed: f64) -> f64 {
    let legs = task.stops().windows(2);
    let metres: f64 = legs.map(|leg| straight(leg[0].place, leg[1].place)).sum();
    task.service().as_secs_f64() + metres / speed
}

/// Zero for places without coordinates.
pub(super) fn straight(from: Place, to: Place) -> f64 {
    let points = from.point().zip(to.point());
    points.map_or(0.0, |(from, to)| from.distance(to))
}
