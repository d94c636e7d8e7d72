//! Fills the routes of a plan from a [`Backlog`]: class by class, and in each class as a dispatcher would who sends the
//! nearest robot. So a search begins with a plan that is as good as that dispatcher's, whatever the size of the backlog.

use alloc::collections::BinaryHeap;
use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::Replanner;
use super::backlog::{Backlog, Class, Entry};
use super::nearest::{Candidates, End, is_able};
use super::snapshot::TaskInPlan;
use super::stations::Stations;
use crate::bid::Decline;
use crate::ids::{RobotId, TaskId};
use crate::place::Place;
use crate::schedule::Job;
use crate::sorted::{SortedMap, SortedSet};
use crate::travel::Travel;

/// A robot is passed over after its schedule has declined this many tasks. This only bounds the work: from 2 to 16,
/// routes hardly differ.
const DECLINES: usize = 8;
/// A robot chooses first after others have taken this many of its choices. This only bounds the work: from 2 to 16,
/// routes hardly differ.
const MISSES: usize = 8;

/// What has come of filling the routes.
#[derive(Default)]
pub(crate) struct Extension<'a> {
    /// The robots that got tasks, and how many tasks these are.
    pub(crate) robots: SortedSet<RobotId>,
    pub(crate) tasks: usize,
    /// For each robot without a task: the first one for which it lacks the charge.
    pub(crate) lacks_charge: SortedMap<RobotId, TaskId>,
    /// The tasks that fit at the end of no route, although no robot that is able to do them is full. The greatest class
    /// comes first.
    pub(crate) homeless: Vec<&'a TaskInPlan>,
}

/// A robot while its route is filled.
#[derive(Clone, Default)]
struct Filling {
    /// How many tasks of the present class or a greater one it has, and where these end.
    prefix: Option<(usize, End)>,
    declined: Vec<TaskId>,
    lacks_charge: Option<TaskId>,
    is_full: bool,
}

/// Returns where the routes end so far.
fn ends_of(fillings: &[Filling]) -> Vec<Place> {
    let ends = fillings.iter().filter_map(|filling| filling.prefix);
    ends.map(|(_, end)| end.place).collect()
}

impl Replanner {
    /// Gives each robot tasks until it has a full route, or nothing suits it. Tasks of a lesser class do not count, so
    /// a route may get longer than its room.
    pub(crate) fn extend<'a, T: Travel + ?Sized>(
        &mut self,
        backlog: &'a Backlog,
        travel: &mut T,
    ) -> Extension<'a> {
        let is_new = |entry: &&Entry| !self.numbers.contains_key(&entry.one.task.id());
        let entries: Vec<&Entry> = backlog.entries.iter().filter(is_new).collect();
        let stakes = entries
            .iter()
            .map(|entry| backlog.stakes(entry, 0.0, backlog.span(entries.len())));
        let second = stakes.map(|one| one.delay + one.risk).sum::<f64>() / backlog.robots;
        let (mut fillings, mut extension) =
            (vec![Filling::default(); self.seats.len()], Extension::default());
        let (mut open, mut has_rest): (Vec<usize>, _) = ((0..self.seats.len()).collect(), false);
        let mut stations = Stations::of(self, backlog.change);
        for class in entries.chunk_by(|a, b| a.class == b.class) {
            open.retain(|seat| self.has_room(*seat, &mut fillings[*seat], class[0].class, backlog));
            let free = |seat: &usize| fillings[*seat].prefix.map_or(0.0, |(_, end)| end.free);
            let from = open.iter().map(free).reduce(f64::min);
            let candidates = (from.is_some() || !has_rest).then(|| {
                let mut candidates = Candidates::new(backlog, class, from.unwrap_or(0.0), second);
                if from.is_some() {
                    candidates.add_demand(&ends_of(&fillings));
                }
                let mut takers = self.share_out(
                    &mut candidates,
                    open.clone(),
                    &mut fillings,
                    &mut stations,
                    travel,
                );
                // Only the greatest class that is left: its tasks pass none that matters more.
                if !has_rest && takers.len() < class.len() && fillings.iter().any(|filling| filling.is_full) {
                    has_rest = true;
                    takers.extend(self.take_on_the_way(
                        &mut candidates,
                        &mut fillings,
                        &mut stations,
                        travel,
                    ));
                }
                extension.tasks += takers.len();
                extension
                    .robots
                    .extend(takers.into_iter().map(|seat| self.seats[seat].robot.id()));
                candidates
            });
            // This is decided now: a robot that fills up with tasks of a lesser class was not too full for these.
            let is_left = |task: &usize| !candidates.as_ref().is_some_and(|all| all.is_taken(*task));
            let left = (0..class.len()).filter(is_left).map(|task| class[task]);
            extension.homeless.extend(self.homeless(left, &open, &fillings));
        }
        for (seat, filling) in self.seats.iter_mut().zip(fillings) {
            seat.room = seat.room.max(seat.schedule.not_begun());
            let task = filling.lacks_charge.filter(|_| !filling.is_full);
            extension
                .lacks_charge
                .extend(task.map(|task| (seat.robot.id(), task)));
        }
        extension
    }

    /// Returns those of the tasks that are `left` for which no robot will have room later. The `open` robots have chosen.
    fn homeless<'a>(
        &self,
        left: impl Iterator<Item = &'a Entry>,
        open: &[usize],
        fillings: &[Filling],
    ) -> Vec<&'a TaskInPlan> {
        // A robot with nothing to do would try the same few tasks in each revision, unless these get out of its way.
        let is_idle =
            |seat: &usize| self.seats[*seat].schedule.is_empty() && fillings[*seat].lacks_charge.is_none();
        let idle = open.iter().copied().filter(is_idle);
        let declined: SortedSet<&TaskId> = idle.flat_map(|seat| &fillings[seat].declined).collect();
        left.filter(|entry| declined.contains(&entry.one.task.id()) || !self.waits_for_room(entry, fillings))
            .map(|entry| &entry.one)
            .collect()
    }

    /// Again and again takes the cheapest pair of a route's end and a task. Returns the robot of each task that it gave.
    fn share_out<T: Travel + ?Sized>(
        &mut self,
        candidates: &mut Candidates<'_>,
        mut choosers: Vec<usize>,
        fillings: &mut [Filling],
        stations: &mut Stations,
        travel: &mut T,
    ) -> Vec<usize> {
        let (mut choices, mut takers) = (BinaryHeap::new(), Vec::new());
        let (backlog, entries) = (candidates.backlog, candidates.entries);
        let mut misses = vec![0; self.seats.len()];
        while takers.len() < entries.len() {
            for seat in choosers.drain(..) {
                let (filling, robot) = (&fillings[seat], &self.seats[seat].robot);
                let suits = |entry: &Entry| {
                    is_able(robot, &entry.one) && !filling.declined.contains(&entry.one.task.id())
                };
                let choice = filling.prefix.and_then(|(_, end)| {
                    candidates.best(end, &self.seats[seat].schedule, stations, suits, travel)
                });
                // Robots at one depot all want the same task. If each chose again after each take, the work would grow
                // with the square of the fleet. So one that has lost often goes first.
                choices.extend(choice.map(|choice| Reverse((misses[seat] < MISSES, choice, seat))));
            }
            let Some(Reverse((_, choice, seat))) = choices.pop() else {
                break;
            };
            let (entry, filling) = (entries[choice.task], &mut fillings[seat]);
            misses[seat] = if candidates.is_taken(choice.task) {
                misses[seat] + 1
            } else {
                0
            };
            if misses[seat] == 0 && self.append(seat, entry, filling, travel) {
                candidates.take(choice.task);
                stations.book(&entry.one.task);
                takers.push(seat);
            }
            choosers.extend(self.has_room(seat, filling, entry.class, backlog).then_some(seat));
        }
        takers
    }

    /// Puts tasks between those of full routes, where the detour is short and nothing holds robots up. Returns the robot of each task.
    fn take_on_the_way<T: Travel + ?Sized>(
        &mut self,
        candidates: &mut Candidates<'_>,
        fillings: &mut [Filling],
        stations: &mut Stations,
        travel: &mut T,
    ) -> Vec<usize> {
        let mut takers = Vec::new();
        for (number, task) in self.on_the_way(candidates, travel) {
            let (seat, filling) = (&self.seats[number], &mut fillings[number]);
            let has_room =
                filling.is_full && filling.lacks_charge.is_none() && seat.schedule.not_begun() < seat.room;
            let (entry, end) = (
                candidates.entries[task],
                filling.prefix.map_or(0.0, |(_, end)| end.free),
            );
            if has_room
                && !candidates.is_taken(task)
                && entry.held_up + stations.overbooked(&entry.one.task, end) == 0.0
                && self.append(number, entry, filling, travel)
            {
                candidates.take(task);
                stations.book(&entry.one.task);
                takers.push(number);
            }
        }
        takers
    }

    /// Lets those of the tasks wait in the plan that its auction or its search might place. The others would only take
    /// the room of less urgent tasks.
    pub(crate) fn admit<T: Travel + ?Sized>(&mut self, tasks: &[&TaskInPlan], travel: &mut T) {
        for one in tasks {
            if one.bound || self.seats.iter().any(|seat| is_able(&seat.robot, one)) {
                self.add(one, travel);
            }
        }
    }

    /// Returns the mean seconds that robots drive and work for a planned task.
    pub(crate) fn pace(&self) -> f64 {
        let (mut seconds, mut tasks) = (0.0, 0.0_f64);
        for seat in &self.seats {
            let work = seat
                .schedule
                .visits()
                .map(|visit| visit.end.since(visit.begin).as_secs_f64());
            seconds += work.sum::<f64>() + seat.schedule.metres() / seat.robot.speed();
            tasks += seat.schedule.not_begun() as f64;
        }
        seconds / tasks.max(1.0)
    }

    /// Forgets the waiting tasks that no robot holds. They are part of the backlog again.
    pub(crate) fn forget_unheld(&mut self) {
        let unheld = self.waiting.iter().filter(|key| !self.tasks[key].settled);
        for key in unheld.copied().collect::<Vec<_>>() {
            self.forget(key);
        }
    }

    /// Brings the prefix of a route up to this class, and returns whether the robot takes another task.
    fn has_room(&self, seat: usize, filling: &mut Filling, class: Class, backlog: &Backlog) -> bool {
        let seat = &self.seats[seat];
        let schedule = &seat.schedule;
        // If the prefix is the whole route, no lesser class changes it.
        let known = filling.prefix.filter(|(tasks, _)| *tasks == schedule.not_begun());
        let (tasks, end) = known.unwrap_or_else(|| {
            let counts =
                |key: u32| backlog.class_of(&self.tasks[&key].task, self.tasks[&key].job.urgency()) >= class;
            let ends = schedule.visits().filter(|visit| visit.last && counts(visit.key));
            let start = (0, schedule.start().place, schedule.start().at);
            let (tasks, place, at) =
                ends.fold(start, |(tasks, ..), visit| (tasks + 1, visit.place, visit.end));
            let free = backlog.seconds_until(at).max(0.0);
            (tasks, End { place, free })
        });
        filling.prefix = Some((tasks, end));
        // A robot whose charge is used up by its route takes more after it has charged.
        let is_closed = tasks >= backlog.full.min(seat.room) || (tasks > 0 && filling.lacks_charge.is_some());
        filling.is_full = is_closed && tasks > 0;
        !is_closed && filling.declined.len() < DECLINES
    }

    /// Puts a task into a route where it costs least, which is mostly the end. Returns `false` if the schedule declines.
    fn append<T: Travel + ?Sized>(
        &mut self,
        seat: usize,
        entry: &Entry,
        filling: &mut Filling,
        travel: &mut T,
    ) -> bool {
        let (one, schedule) = (&entry.one, &self.seats[seat].schedule);
        let job = Job::new(self.next, &one.task, &one.standing, travel).ok_or(Decline::Unreachable);
        let job = job.map(|job| job.with_prices(one.prices.clone()));
        match job.and_then(|job| Ok((schedule.quote(&job, travel)?, job))) {
            Ok((quote, job)) if self.add(one, travel) => {
                self.waiting.remove(&job.key());
                self.waiting.extend(&quote.displaced);
                self.seats[seat].schedule.accept(&job, quote);
                (self.seats[seat].changed, filling.prefix, filling.lacks_charge) = (true, None, None);
                true
            }
            declined => {
                filling.declined.push(one.task.id());
                if matches!(declined, Err(Decline::Battery)) {
                    filling.lacks_charge.get_or_insert(one.task.id());
                }
                false
            }
        }
    }

    /// Whether a robot that is able to do a task will have room for it later.
    fn waits_for_room(&self, entry: &Entry, fillings: &[Filling]) -> bool {
        let mut seats = self.seats.iter().zip(fillings);
        seats.any(|(seat, filling)| filling.is_full && is_able(&seat.robot, &entry.one))
    }
}
