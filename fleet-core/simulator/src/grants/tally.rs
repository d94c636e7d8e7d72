//! Hands each robot its goals, and counts those at which its body arrives.

use std::collections::VecDeque;
use std::time::Duration;

use fleet_core::sim::{Doing, Happening, Observer};
use fleet_core::{Event, Invalid, Place, Point, RobotId, Stop, Task, TaskId, TaskSpec, Time, limits};

use super::course::Course;

/// A body within this many metres of a goal is there.
const THERE: f64 = 0.25;

/// A robot has one task at a time, so it cannot take its goals in a better order.
pub(super) struct Tally<'a> {
    course: &'a Course,
    robots: Vec<RobotTally>,
    /// The robots that need a task.
    free: Vec<usize>,
    pub(super) goals: u64,
    longest_trip: Duration,
    /// The robots that have just arrived at a goal, each with that goal and its next one.
    pub(super) arrivals: Vec<(usize, Point, Point)>,
    /// For each robot: the end of the last way that its body was given.
    pub(super) ends: Vec<Point>,
    /// The seconds that robots planned for their trips, and that these took.
    planned: f64,
    taken: f64,
    pub(super) failure: Option<String>,
}

#[derive(Clone)]
struct RobotTally {
    /// The entries of its list that it was given.
    given: usize,
    task: Option<TaskId>,
    /// The goals of that task at which it has not been.
    left: VecDeque<Point>,
    last: Point,
    /// When it ended the work at its last goal.
    since: Time,
    /// The seconds that it has planned for its present trip.
    planned: Option<f64>,
}

pub(super) fn robot_id(robot: usize) -> RobotId {
    RobotId::from_u128(1 + robot as u128)
}

impl<'a> Tally<'a> {
    pub(super) fn new(course: &'a Course) -> Self {
        let progress = |start: &Point| RobotTally {
            given: 0,
            task: None,
            left: VecDeque::new(),
            last: *start,
            since: Time::ZERO,
            planned: None,
        };
        Tally {
            course,
            robots: course.starts.iter().map(progress).collect(),
            free: (0..course.robots()).rev().collect(),
            goals: 0,
            longest_trip: Duration::ZERO,
            arrivals: Vec::new(),
            ends: course.starts.clone(),
            planned: 0.0,
            taken: 0.0,
            failure: None,
        }
    }

    /// Returns the next task of a robot that has none.
    pub(super) fn next_task(&mut self) -> Result<Option<Task>, Invalid> {
        while let Some(robot) = self.free.pop() {
            let progress = &mut self.robots[robot];
            let id = TaskId::from_u128(1 + (progress.given * self.course.robots() + robot) as u128);
            let numbers = progress.given..progress.given + limits::STOPS;
            progress.given = numbers.end;
            progress.left = numbers
                .map(|number| self.course.goal(robot, number))
                // A goal at which the robot stands already is no trip.
                .filter(|goal| std::mem::replace(&mut progress.last, *goal) != *goal)
                .collect();
            progress.task = (!progress.left.is_empty()).then_some(id);
            if progress.task.is_some() {
                let stop = |goal: &Point| Stop::at(Place::Point(*goal)).lasting(self.course.service);
                let spec = TaskSpec::new(id, progress.left.iter().map(stop).collect());
                return Task::new(spec.only_for(robot_id(robot))).map(Some);
            }
        }
        Ok(None)
    }

    /// Returns the longest time from one goal to the next, with the trips that are under way at `now`.
    pub(super) fn longest_trip(&self, now: Time) -> Duration {
        let under_way = self.robots.iter().filter(|progress| progress.task.is_some());
        under_way
            .map(|progress| now.since(progress.since))
            .fold(self.longest_trip, Duration::max)
    }

    pub(super) fn plan_trip(&mut self, robot: usize, seconds: Option<f64>) {
        self.robots[robot].planned = seconds;
    }

    /// Returns by which share the planned times of all trips are above the real ones.
    pub(super) fn bias(&self) -> f64 {
        (self.planned - self.taken) / self.taken.max(1.0)
    }

    fn works(&mut self, now: Time, robot: usize, place: Point) {
        let progress = &mut self.robots[robot];
        if progress
            .left
            .front()
            .is_some_and(|goal| goal.distance(place) <= THERE)
        {
            progress.left.pop_front();
            self.goals += 1;
            self.longest_trip = self.longest_trip.max(now.since(progress.since));
            if let Some(seconds) = progress.planned.take() {
                self.planned += seconds;
                self.taken += now.since(progress.since).as_secs_f64();
            }
            self.arrivals
                .extend(progress.left.front().map(|next| (robot, place, *next)));
            progress.since = now + self.course.service;
        }
    }

    fn ended(&mut self, task: TaskId, how: &impl std::fmt::Debug) {
        let robot = (task.uuid().as_u128() as usize - 1) % self.robots.len();
        let progress = &mut self.robots[robot];
        if progress.task.take_if(|own| *own == task).is_none() {
            return;
        }
        self.free.push(robot);
        if !progress.left.is_empty() {
            let (number, left) = (robot + 1, progress.left.len());
            self.failure = Some(format!(
                "a task of robot {number} ended {left} goals early: {how:?}"
            ));
        }
    }
}

impl Observer for Tally<'_> {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        match happening {
            Happening::Body {
                robot,
                pose,
                doing: Doing::Working(_),
                ..
            } => {
                if let Some(place) = pose.place.point() {
                    self.works(now, robot.uuid().as_u128() as usize - 1, place);
                }
            }
            Happening::Body {
                robot,
                route: [.., (_, end)],
                ..
            } => self.ends[robot.uuid().as_u128() as usize - 1] = *end,
            Happening::Event {
                event: Event::Task { task, phase, .. },
                ..
            } if phase.is_terminal() => self.ended(*task, phase),
            Happening::Rejected { task, error } => self.ended(*task, error),
            _ => {}
        }
    }
}
