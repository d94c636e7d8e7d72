//! Fills the routes of a plan from a [`Backlog`]: class by class, and in each class as a dispatcher would who sends the
//! nearest robot. So a search begins with a plan that is as good as that dispatcher's, whatever the size of the backlog.

use alloc::collections::BinaryHeap;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::time::Duration;

use super::Replanner;
use super::backlog::{Backlog, Class, Entry};
use super::nearest::{Candidates, Choice, End, is_able};
use super::passing::Detours;
use super::snapshot::TaskInPlan;
use super::stations::Stations;
use crate::bid::Decline;
use crate::ids::{RobotId, TaskId};
use crate::place::Place;
use crate::schedule::Job;
use crate::sorted::{SortedMap, SortedSet};
use crate::travel::{HeldUp, Travel};

/// A robot is passed over after its schedule has declined this many tasks. This only bounds the work: from 2 to 16,
/// routes hardly differ.
const DECLINES: usize = 8;

/// A robot chooses first after others have taken this many of its choices. This only bounds the work: from 2 to 16,
/// routes hardly differ.
const MISSES: usize = 8;

/// The work of looking at one task or one robot, when a class begins or ends.
const LOOK: Duration = Duration::from_nanos(200);

/// What has come of filling the routes.
#[derive(Clone, Default)]
pub(crate) struct Extension {
    /// The robots that got tasks, and how many tasks these are.
    pub(crate) robots: SortedSet<RobotId>,
    pub(crate) tasks: usize,
    /// For each robot without a task: the first one for which it lacks the charge.
    pub(crate) lacks_charge: SortedMap<RobotId, TaskId>,
    /// The tasks that fit at the end of no route, although no robot that is able to do them is full. The greatest class
    /// comes first.
    pub(crate) homeless: Vec<TaskInPlan>,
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

impl Filling {
    /// In how many seconds the prefix ends.
    fn free(&self) -> f64 {
        self.prefix.map_or(0.0, |(_, end)| end.free)
    }
}

/// Gives each robot tasks until it has a full route, or nothing suits it. Tasks of a lesser class do not count, so a
/// route may get longer than its room.
#[derive(Clone)]
pub(super) struct Extending {
    backlog: Arc<Backlog>,
    /// The classes that have yet to begin, the greatest last.
    classes: Vec<Vec<Arc<Entry>>>,
    class: Option<Sharing>,
    /// What a second of one robot costs all waiting tasks.
    second: f64,
    fillings: Vec<Filling>,
    /// The robots that still take tasks.
    open: Vec<usize>,
    /// Whether tasks of an earlier class were left over.
    has_rest: bool,
    stations: Stations,
    extension: Extension,
}

/// One class while its tasks are shared out.
#[derive(Clone)]
struct Sharing {
    candidates: Candidates,
    /// The robots that must choose before the next task is given, and the choices of the others.
    choosers: Vec<usize>,
    choices: BinaryHeap<Reverse<(bool, Choice, usize)>>,
    misses: Vec<usize>,
    taken: usize,
    /// These follow when no route's end takes another task.
    detours: Option<Detours>,
}

impl Extending {
    pub(super) fn new(plan: &Replanner, backlog: Arc<Backlog>, travel: &mut HeldUp<'_>) -> Self {
        travel.charge(LOOK * (backlog.entries.len() + plan.tasks.len()) as u32);
        let is_new = |entry: &&Arc<Entry>| !plan.numbers.contains_key(&entry.one.task.id());
        let entries: Vec<Arc<Entry>> = backlog.entries.iter().filter(is_new).cloned().collect();
        let stakes = entries
            .iter()
            .map(|entry| backlog.stakes(entry, 0.0, backlog.span(entries.len())));
        let classes = entries.chunk_by(|a, b| a.class == b.class);
        Extending {
            classes: classes.rev().map(<[_]>::to_vec).collect(),
            class: None,
            second: stakes.map(|one| one.delay + one.risk).sum::<f64>() / backlog.robots,
            fillings: vec![Filling::default(); plan.seats.len()],
            open: (0..plan.seats.len()).collect(),
            has_rest: false,
            stations: Stations::of(plan, backlog.change),
            extension: Extension::default(),
            backlog,
        }
    }

    /// Takes one short step. Returns the result after the last one.
    pub(super) fn step(&mut self, plan: &mut Replanner, travel: &mut HeldUp<'_>) -> Option<Extension> {
        if let Some(mut class) = self.class.take() {
            let goes_on = match class.detours {
                None => {
                    self.share_out(&mut class, plan, travel) || self.begin_detours(&mut class, plan, travel)
                }
                Some(_) => self.take_on_the_way(&mut class, plan, travel),
            };
            if goes_on {
                self.class = Some(class);
            } else {
                let entries = class.candidates.entries.iter().enumerate();
                let left = entries.filter(|(task, _)| !class.candidates.is_taken(*task));
                self.note_homeless(left.map(|(_, entry)| &**entry), plan);
            }
        } else if let Some(entries) = self.classes.pop() {
            self.begin_class(entries, plan, travel);
        } else {
            return Some(self.finish(plan));
        }
        None
    }

    fn begin_class(&mut self, entries: Vec<Arc<Entry>>, plan: &Replanner, travel: &mut HeldUp<'_>) {
        travel.charge(LOOK * (2 * entries.len() + self.open.len()) as u32);
        let (fillings, backlog) = (&mut self.fillings, &self.backlog);
        self.open
            .retain(|seat| plan.has_room(*seat, &mut fillings[*seat], entries[0].class, backlog));
        let from = self
            .open
            .iter()
            .map(|seat| fillings[*seat].free())
            .reduce(f64::min);
        if from.is_none() && self.has_rest {
            return self.note_homeless(entries.iter().map(|entry| &**entry), plan);
        }
        let mut candidates = Candidates::new(backlog.clone(), entries, from.unwrap_or(0.0), self.second);
        if from.is_some() {
            let ends = fillings.iter().filter_map(|filling| filling.prefix);
            let ends: Vec<Place> = ends.map(|(_, end)| end.place).collect();
            travel.charge(candidates.add_demand(&ends));
        }
        self.class = Some(Sharing {
            candidates,
            choosers: self.open.clone(),
            choices: BinaryHeap::new(),
            misses: vec![0; plan.seats.len()],
            taken: 0,
            detours: None,
        });
    }

    /// Lets one robot choose, or takes the cheapest pair of a route's end and a task. Returns `false` if there is none.
    fn share_out(&mut self, class: &mut Sharing, plan: &mut Replanner, travel: &mut HeldUp<'_>) -> bool {
        if class.taken == class.candidates.entries.len() {
            return false;
        }
        if let Some(seat) = class.choosers.pop() {
            let (filling, own) = (&self.fillings[seat], &plan.seats[seat]);
            let suits = |entry: &Entry| {
                is_able(&own.robot, &entry.one) && !filling.declined.contains(&entry.one.task.id())
            };
            let best = |(_, end)| {
                class
                    .candidates
                    .best(end, &own.schedule, &self.stations, suits, travel)
            };
            let choice = filling.prefix.and_then(best);
            // Robots at one depot all want the same task. If each chose again after each take, the work would grow
            // with the square of the fleet. So one that has lost often goes first.
            let can_wait = class.misses[seat] < MISSES;
            class
                .choices
                .extend(choice.map(|choice| Reverse((can_wait, choice, seat))));
            return true;
        }
        let Some(Reverse((_, choice, seat))) = class.choices.pop() else {
            return false;
        };
        if class.candidates.is_taken(choice.task) {
            class.misses[seat] += 1;
        } else {
            class.misses[seat] = 0;
            self.give(seat, choice.task, class, plan, travel);
        }
        let kind = class.candidates.entries[choice.task].class;
        if plan.has_room(seat, &mut self.fillings[seat], kind, &self.backlog) {
            class.choosers.push(seat);
        }
        true
    }

    fn give(
        &mut self,
        seat: usize,
        task: usize,
        class: &mut Sharing,
        plan: &mut Replanner,
        travel: &mut HeldUp<'_>,
    ) {
        let entry = &class.candidates.entries[task];
        travel.charge(super::PLACING);
        if plan.append(seat, entry, &mut self.fillings[seat], travel) {
            self.stations.book(&entry.one.task);
            class.candidates.take(task);
            class.taken += 1;
            self.extension.tasks += 1;
            self.extension.robots.insert(plan.seats[seat].robot.id());
        }
    }

    /// Returns whether tasks of this class may go between those of full routes. Only the greatest class that is left
    /// may, because its tasks pass none that matters more.
    fn begin_detours(&mut self, class: &mut Sharing, plan: &Replanner, travel: &mut HeldUp<'_>) -> bool {
        let has_rest = class.taken < class.candidates.entries.len();
        if !self.has_rest && has_rest && self.fillings.iter().any(|filling| filling.is_full) {
            self.has_rest = true;
            class.detours = Some(Detours::new(plan, &class.candidates, travel));
        }
        class.detours.is_some()
    }

    /// Looks at one leg, or puts one task between those of a full route, where the detour is short and nothing holds
    /// robots up. Returns `false` if nothing is left to do.
    fn take_on_the_way(
        &mut self,
        class: &mut Sharing,
        plan: &mut Replanner,
        travel: &mut HeldUp<'_>,
    ) -> bool {
        let Some(detours) = &mut class.detours else {
            return false;
        };
        if detours.look(plan, &class.candidates, travel) {
            return true;
        }
        let Some((number, task)) = detours.found.pop_front() else {
            return false;
        };
        let (seat, filling, entry) = (
            &plan.seats[number],
            &self.fillings[number],
            &class.candidates.entries[task],
        );
        let has_room =
            filling.is_full && filling.lacks_charge.is_none() && seat.schedule.not_begun() < seat.room;
        if has_room
            && seat.kept_for < Some(entry.class.urgency)
            && !class.candidates.is_taken(task)
            && entry.held_up + self.stations.overbooked(&entry.one.task, filling.free()) == 0.0
        {
            self.give(number, task, class, plan, travel);
        }
        true
    }

    /// Notes those of the tasks that are `left` for which no robot will have room later. This is decided at the end of
    /// their class: a robot that fills up with tasks of a lesser class was not too full for these.
    fn note_homeless<'a>(&mut self, left: impl Iterator<Item = &'a Entry>, plan: &Replanner) {
        let fillings = &self.fillings;
        // A robot with nothing to do would try the same few tasks in each revision, unless these get out of its way.
        let is_idle =
            |seat: &usize| plan.seats[*seat].schedule.is_empty() && fillings[*seat].lacks_charge.is_none();
        let idle = self.open.iter().copied().filter(is_idle);
        let declined: SortedSet<&TaskId> = idle.flat_map(|seat| &fillings[seat].declined).collect();
        let homeless = left
            .filter(|entry| declined.contains(&entry.one.task.id()) || !plan.waits_for_room(entry, fillings));
        self.extension
            .homeless
            .extend(homeless.map(|entry| entry.one.clone()));
    }

    fn finish(&mut self, plan: &mut Replanner) -> Extension {
        for (seat, filling) in plan.seats.iter_mut().zip(&self.fillings) {
            seat.room = seat.room.max(seat.schedule.not_begun());
            if let Some(task) = filling.lacks_charge
                && !filling.is_full
            {
                self.extension.lacks_charge.insert(seat.robot.id(), task);
            }
        }
        core::mem::take(&mut self.extension)
    }
}

impl Replanner {
    /// Lets a task wait in the plan if its auction or its search might place it. Any other would only take the room of
    /// less urgent tasks.
    pub(super) fn admit<T: Travel + ?Sized>(&mut self, one: &TaskInPlan, travel: &mut T) {
        if self.seats.iter().any(|seat| is_able(&seat.robot, one)) {
            self.add(one, travel);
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
        let is_kept = seat.kept_for >= Some(class.urgency);
        filling.is_full = is_kept || (is_closed && tasks > 0);
        !is_closed && !is_kept && filling.declined.len() < DECLINES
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
