//! A coordinator's plan for teams: which team comes next, and with which robots.
//!
//! A route is timed by itself, and so cannot show that the robots of a team wait for each other. Teams are therefore planned
//! before the routes, in one sequence for the whole fleet. A team is due when it is next for all its robots, and the routes
//! get what the sequence leaves.

mod order;
mod timing;
mod waiting;

use alloc::vec::Vec;
use core::ops::Range;
use core::time::Duration;

use ordered_float::OrderedFloat;

use self::order::{Choices, OrderSearch};
use self::timing::{Candidate, Free, Part, Tally, Team};
pub(crate) use self::waiting::Earlier;
use self::waiting::Waiting;
use super::PLACING;
use super::backlog::{Backlog, straight};
use super::snapshot::{RobotInPlan, TaskInPlan};
use crate::ids::{RobotId, TaskId};
use crate::objective::Objective;
use crate::place::Place;
use crate::schedule::{Job, Schedule};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::standing::{Standing, Urgency};
use crate::task::Task;
use crate::time::UtcTime;
use crate::travel::{HeldUp, Travel, way};

/// A sequence has this many tasks. It grows to twice as many for teams that need a robot for which it has no other use.
const TASKS: usize = 128;
/// The sequence chooses for each task among this many robots: those that could be there first.
const CANDIDATES: usize = 16;
/// The work of seeing whether one robot can do one task.
const LOOK: Duration = Duration::from_nanos(60);
/// Stands for the metres between places without a way.
const FAR: f64 = 1e9;

/// What has come of planning the teams.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Sequence {
    /// The teams that wait for their turn, each named by one of its tasks.
    pub(crate) order: Vec<TaskId>,
    /// The open tasks that robots are to have now, and when they will begin.
    pub(crate) due: Vec<(TaskId, RobotId, UtcTime)>,
    /// The robots that teams count on. Each takes other tasks only if they are more urgent than this.
    pub(crate) kept: SortedMap<RobotId, Urgency>,
}

/// A robot, as it is after the work that comes before any team.
#[derive(Clone)]
struct Member {
    one: RobotInPlan,
    schedule: Schedule,
    /// The greatest urgency among the single tasks that it holds and has not begun.
    holds: Option<Urgency>,
    /// Where it is after the teams that are under way, and whether it is in one of these.
    place: Place,
    is_taken: bool,
    is_candidate: bool,
}

/// The planning of a sequence, in short steps.
#[derive(Clone, Default)]
pub(crate) struct Sequencing {
    now: UtcTime,
    objective: Objective,
    effort: u64,
    promised: SortedMap<TaskId, RobotId>,
    /// In the order of their ids.
    members: Vec<Member>,
    free: Vec<Free>,
    /// Of the teams that are under way.
    tally: Tally,
    waiting: Vec<Waiting>,
    /// The teams whose order is to be found, in three forms, and the first and last stop of each of their tasks.
    admitted: Vec<Waiting>,
    teams: Vec<Team>,
    places: Vec<Range<usize>>,
    stops: Vec<(Place, Place)>,
    search: Option<OrderSearch>,
    /// The open tasks that the routes are to leave alone.
    tasks: SortedSet<TaskId>,
    sequence: Sequence,
}

impl Sequencing {
    /// Each of the `robots` comes with the greatest urgency among the single tasks that it holds and has not begun. Those
    /// without room get no task.
    pub(crate) fn new(
        robots: Vec<(RobotInPlan, Option<Urgency>)>,
        backlog: &Backlog,
        earlier: Earlier,
        effort: u64,
    ) -> Self {
        let objective = backlog.objective.breaking_ties();
        let free = robots.iter().map(|(one, _)| Free {
            after: None,
            at: backlog.seconds_until(one.free.1).max(0.0),
            begun: 0.0,
        });
        let member = |(one, holds): (RobotInPlan, _)| Member {
            schedule: one.schedule(objective),
            holds,
            place: one.free.0,
            is_taken: one.waits_for_team,
            is_candidate: false,
            one,
        };
        Sequencing {
            now: backlog.now,
            objective,
            effort,
            free: free.collect(),
            members: robots.into_iter().map(member).collect(),
            waiting: waiting::teams(backlog, &earlier),
            promised: earlier.promised,
            ..Sequencing::default()
        }
    }

    /// Takes one step. After the last one, returns the sequence and the open tasks that it takes care of. These do not
    /// include teams that lack robots.
    pub(super) fn step(&mut self, travel: &mut HeldUp<'_>) -> Option<(Sequence, SortedSet<TaskId>)> {
        if let Some(team) = self.waiting.pop() {
            self.take_in(team, travel);
            return None;
        }
        if self.search.is_none() {
            for class in self.admitted.chunk_by(|a, b| a.class == b.class) {
                let places = self.places.len()..self.places.len() + class.len();
                self.places.extend(class.iter().map(|_| places.clone()));
            }
        }
        // A robot that waits drives no metres, so the objective alone would let most of the fleet wait. Until the last team
        // has ended, a second therefore costs as much as if all robots of the sequence were driving.
        let speeds = self
            .members
            .iter()
            .filter(|it| it.is_candidate)
            .map(|it| it.one.robot.speed());
        let choices = Choices {
            teams: &self.teams,
            places: &self.places,
            free: &self.free,
            end: self.tally.end,
            second: self.objective.makespan + self.objective.travel * speeds.sum::<f64>(),
        };
        let search = self.search.get_or_insert_with(|| {
            let is_known = self.admitted.iter().map(|team| team.place.is_some()).collect();
            OrderSearch::new(&choices, is_known, self.effort, self.now.as_micros() as u64)
        });
        while !search.step(&choices, travel) {
            if travel.is_spent() {
                return None;
            }
        }
        let (teams, admitted) = (
            core::mem::take(&mut self.teams),
            core::mem::take(&mut self.admitted),
        );
        for team in core::mem::take(&mut search.best) {
            self.settle(&teams[team], &admitted[team]);
        }
        Some((
            core::mem::take(&mut self.sequence),
            core::mem::take(&mut self.tasks),
        ))
    }

    /// Settles a team that is under way, and admits another one to the search if there is room for it.
    fn take_in(&mut self, waiting: Waiting, travel: &mut HeldUp<'_>) {
        travel.charge(LOOK * (1 + waiting.open.len() * self.members.len()) as u32);
        let open = || waiting.open.iter().map(|entry| &entry.one);
        let size = waiting.open.len() + waiting.held.len();
        if open().any(|one| one.bound && one.task.team().len() >= size) {
            return;
        }
        let has_use = |it: &Member| !it.is_candidate && open().any(|one| it.can_do(one));
        let has_room =
            self.stops.len() < TASKS || (self.stops.len() < 2 * TASKS && self.members.iter().any(has_use));
        if !(has_room || waiting.is_under_way()) {
            return self
                .tasks
                .extend(open().filter(|one| one.bound).map(|one| one.task.id()));
        }
        let Some(team) = self.team_of(&waiting, travel) else {
            return;
        };
        self.tasks.extend(open().map(|one| one.task.id()));
        if waiting.is_under_way() {
            let crew = self.settle(&team, &waiting);
            for (part, one) in team.parts.iter().zip(crew) {
                let member = &mut self.members[one.robot];
                for task in waiting.tasks().filter(|task| task.id() == part.task) {
                    member.place = ends_of(task).1;
                }
                self.free[one.robot].after = None;
                // Its robots may wait for hours, and are left to the routes meanwhile.
                if waiting.is_for_later(self.now) {
                    member.one.room = 0;
                }
            }
        } else {
            self.admit(team, waiting, travel);
        }
    }

    /// Returns `None` if there are too few robots for the team.
    fn team_of(&self, waiting: &Waiting, travel: &mut HeldUp<'_>) -> Option<Team> {
        let mut parts = Vec::new();
        for (task, robot) in &waiting.held {
            let job = Job::new(0, task, &Standing::new(Urgency::LEAST, 0.0, self.now), travel)?;
            // Its robot may take no work for now. The rest of the team is planned all the same.
            let holder = self
                .number_of(*robot)
                .and_then(|robot| self.candidate(robot, &job, travel));
            parts.extend(holder.map(|holder| self.part(task.id(), &job, alloc::vec![holder])));
        }
        for entry in &waiting.open {
            let one = &entry.one;
            let job = Job::new(0, &one.task, &one.standing, travel)?.with_prices(one.prices.clone());
            let candidates = self.candidates(one, &job, waiting.is_under_way(), travel);
            parts.push(self.part(one.task.id(), &job, candidates));
        }
        let releases = waiting.tasks().filter_map(Task::release);
        let release = releases
            .max()
            .map_or(0.0, |release| release.since(self.now).as_secs_f64());
        Team::new(parts, release, &self.free)
    }

    /// The rest of a team that is under way needs robots at once.
    fn candidates(
        &self,
        one: &TaskInPlan,
        job: &Job,
        at_once: bool,
        travel: &mut HeldUp<'_>,
    ) -> Vec<Candidate> {
        let promised = self
            .promised
            .get(&one.task.id())
            .and_then(|robot| self.number_of(*robot));
        let able = self.members.iter().zip(&self.free).enumerate();
        let able = able.filter(|(_, (it, _))| it.can_do(one) && !(at_once && it.is_taken));
        let arrivals = able.map(|(robot, (it, free))| {
            let drive = straight(it.place, job.first()) / it.one.robot.speed();
            (Some(robot) != promised, OrderedFloat(free.at + drive), robot)
        });
        let mut arrivals: Vec<_> = arrivals.collect();
        arrivals.order();
        travel.prepare(job.first());
        let mut candidates = Vec::new();
        for (.., robot) in arrivals {
            travel.charge(PLACING / 4);
            if self.members[robot].schedule.best_insertion(job, travel).is_ok() {
                candidates.extend(self.candidate(robot, job, travel));
                if Some(robot) == promised || candidates.len() == CANDIDATES {
                    break;
                }
            }
        }
        candidates
    }

    fn candidate(&self, robot: usize, job: &Job, travel: &mut HeldUp<'_>) -> Option<Candidate> {
        let Member { schedule, place, .. } = &self.members[robot];
        let (speed, metre) = (schedule.speed(), schedule.objective().travel.max(f64::EPSILON));
        let own = schedule.own_cost(job.prices.as_ref());
        Some(Candidate {
            robot,
            speed,
            metres: way(travel, *place, job.first())?,
            metre,
            cost: own + metre * job.metres.0,
            seconds: job.span(speed).saturating_add(schedule.own_time(job)) as f64 / 1e6,
            handicap: own / (metre * speed),
        })
    }

    fn part(&self, task: TaskId, job: &Job, candidates: Vec<Candidate>) -> Part {
        let until = |micros: i64| (micros as f64 - self.now.as_micros() as f64) / 1e6;
        Part {
            task,
            number: 0,
            candidates,
            ways: Vec::new(),
            waiting: self.objective.waiting(job.weight(), job.haste.0),
            lateness: self.objective.tardiness * job.weight(),
            due: until(job.due),
            deadline: until(job.deadline),
        }
    }

    /// Measures the ways between a team and those before it.
    fn admit(&mut self, mut team: Team, waiting: Waiting, travel: &mut HeldUp<'_>) {
        for (part, task) in team.parts.iter_mut().zip(waiting.tasks()) {
            part.number = self.stops.len();
            self.stops.push(ends_of(task));
            for one in &part.candidates {
                self.members[one.robot].is_candidate = true;
            }
        }
        self.teams.push(team);
        self.admitted.push(waiting);
        for part in self.teams.iter_mut().flat_map(|team| &mut team.parts) {
            let (new, to) = (&self.stops[part.ways.len()..], self.stops[part.number].0);
            part.ways
                .extend(new.iter().map(|(_, from)| way(travel, *from, to).unwrap_or(FAR)));
        }
    }

    /// Gives a team the next place in the sequence, and returns its robots.
    fn settle(&mut self, team: &Team, waiting: &Waiting) -> Vec<Candidate> {
        let mut crew = Vec::new();
        let begin = team.place(&mut self.free, &mut crew, &mut self.tally);
        let begin = self.now + Duration::try_from_secs_f64(begin).unwrap_or(Duration::MAX);
        let urgency = (!waiting.is_for_later(self.now)).then_some(waiting.urgency);
        // A robot orders its tasks by its own costs. With others as urgent, it would keep its fellows waiting, or wait for them.
        let is_ready = |it: &Member| !it.is_taken && (urgency.is_none() || it.holds < urgency);
        let is_due = waiting.is_under_way() || crew.iter().all(|one| is_ready(&self.members[one.robot]));
        self.sequence.order.push(waiting.name);
        for (part, one) in team.parts.iter().zip(&crew) {
            let member = &mut self.members[one.robot];
            let robot = member.one.robot.id();
            member.is_taken = true;
            if is_due && self.tasks.contains(&part.task) {
                self.sequence.due.push((part.task, robot, begin));
            }
            if let Some(urgency) = urgency {
                let kept = self.sequence.kept.entry(robot).or_insert(urgency);
                *kept = urgency.max(*kept);
            }
        }
        crew
    }

    fn number_of(&self, robot: RobotId) -> Option<usize> {
        self.members
            .binary_search_by_key(&robot, |it| it.one.robot.id())
            .ok()
    }
}

impl Member {
    fn can_do(&self, one: &TaskInPlan) -> bool {
        let robot = &self.one.robot;
        self.one.room > 0 && robot.lacks(one.task.needs()).is_none() && !one.barred.contains(&robot.id())
    }
}

/// The first and the last stop.
fn ends_of(task: &Task) -> (Place, Place) {
    let stops = task.stops();
    (stops[0].place, stops[stops.len() - 1].place)
}
