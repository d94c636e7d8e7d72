//! Tasks that wait for others, or begin together with others, whichever robots have them.
//!
//! Each such task keeps an appointment: it does not begin before a time, and what others wait for has ended by a time.
//! So a route is still judged by itself, and whatever keeps the appointments in it keeps the order between routes.
//! After each round all appointments are made anew, as early as the routes allow.
//!
//! When a task is taken out, the tasks that begin together with it are taken out too. In half of the rounds, so are the
//! tasks that wait for it. In the other half it must come back before they begin, or they are taken out afterwards.

use super::model::{Model, NONE};
use super::route::TOLERANCE;
use super::state::State;

impl State {
    fn is_placed(&self, model: &Model, task: u32) -> bool {
        self.route_of[model.tasks[task as usize].first as usize] != NONE
    }

    /// When a task in a route begins, and when it ends.
    pub(super) fn times(&self, model: &Model, task: u32) -> (f64, f64) {
        let terms = &model.tasks[task as usize];
        let of = |stop: u32| {
            let (route, index) = (self.route_of[stop as usize], self.index_of[stop as usize]);
            self.routes[route as usize].times(model, &self.stops, route as usize, index as usize)
        };
        let first = of(terms.first);
        let last = if terms.second == NONE {
            first
        } else {
            of(terms.second)
        };
        (first.0, last.1)
    }

    /// Whether all that a task waits for is in routes; if so it may begin when they end from now on, and not before
    /// `at`.
    pub(super) fn wait_for_others(&mut self, model: &Model, task: u32, at: f64) -> bool {
        let before = model.links.before(task);
        if !before.iter().all(|other| self.is_placed(model, *other)) {
            return false;
        }
        let first = model.tasks[task as usize].first as usize;
        let mut open = model.stops[first].open.max(at);
        for other in before {
            // It would not be the end any more if this task came before it.
            let end = self.times(model, *other).1;
            self.end_by(model, *other, end);
            open = open.max(end);
        }
        self.stops[first].open = open;
        true
    }

    /// From now on this task, which has just been put into a route, does not begin earlier, and what it waits for does
    /// not end later than that.
    pub(super) fn make_appointments(&mut self, model: &Model, task: u32) {
        let (begun, end) = self.times(model, task);
        let first = model.tasks[task as usize].first as usize;
        self.stops[first].open = begun;
        if !model.links.team(task).is_empty() {
            self.end_by(model, task, end);
        }
        for other in model.links.before(task) {
            let behind = model.links.behind(*other).iter();
            let placed = behind.filter(|other| self.is_placed(model, **other));
            let first = placed
                .map(|other| self.times(model, *other).0)
                .fold(begun, f64::min);
            let team = !model.links.team(*other).is_empty();
            let time = if team { self.times(model, *other).1 } else { first };
            self.end_by(model, *other, time);
        }
    }

    /// The task has to end by that time, and by the deadline that it has itself.
    fn end_by(&mut self, model: &Model, task: u32, time: f64) {
        let last = model.tasks[task as usize].last();
        let time = time.min(model.stops[last as usize].finish);
        let finish = &mut self.stops[last as usize].finish;
        if time != *finish {
            *finish = time;
            let route = self.route_of[last as usize];
            if route != NONE {
                self.save(route);
                self.changed(model, route);
            }
        }
    }

    /// Takes out those that begin together with tasks that were taken out, which are absent from `from` on, and if
    /// `all` those that wait for them; if not, these are to come back before those begin.
    pub(super) fn take_dependants(&mut self, model: &Model, from: usize, all: bool) {
        let mut k = from;
        while k < self.absent.len() {
            let task = self.absent[k];
            self.forget_times(model, task);
            let behind = model.links.behind(task).iter();
            let kept = behind.filter(|other| !all && self.is_placed(model, **other));
            let first = kept
                .map(|other| self.times(model, *other).0)
                .fold(f64::INFINITY, f64::min);
            self.end_by(model, task, first);
            let behind = model.links.behind(task).iter().filter(|_| all);
            for other in behind.chain(model.links.team(task)) {
                if self.is_placed(model, *other) {
                    self.pull(model, *other);
                    self.absent.push(*other);
                    self.removed += 1;
                }
            }
            k += 1;
        }
    }

    /// Takes out what cannot be done without a task that is absent.
    pub(super) fn take_deprived(&mut self, model: &Model) {
        if !model.links.is_empty() {
            self.take_dependants(model, 0, true);
        }
    }

    /// A task has the times of the model again.
    fn forget_times(&mut self, model: &Model, task: u32) {
        let terms = &model.tasks[task as usize];
        let last = terms.last();
        self.stops[terms.first as usize].open = model.stops[terms.first as usize].open;
        self.stops[last as usize].finish = model.stops[last as usize].finish;
    }

    /// Makes all appointments anew, as early as the routes allow. `false` if routes wait for each other.
    ///
    /// Times only rise until nothing has to wait longer. O(linked tasks) of routes made anew for each level of waiting.
    pub(super) fn settle(&mut self, model: &Model) -> bool {
        let linked = &model.links.tasks;
        for task in linked {
            self.forget_times(model, *task);
        }
        self.retime_linked(model);
        for _ in 0..=linked.len() {
            if !self.postpone(model) {
                for task in linked {
                    if self.is_placed(model, *task) {
                        self.make_appointments(model, *task);
                    }
                }
                return true;
            }
        }
        false
    }

    fn retime_linked(&mut self, model: &Model) {
        for task in &model.links.tasks {
            let terms = &model.tasks[*task as usize];
            for stop in [terms.first, terms.second] {
                if stop != NONE && self.route_of[stop as usize] != NONE {
                    self.save(self.route_of[stop as usize]);
                    self.changed(model, self.route_of[stop as usize]);
                }
            }
        }
    }

    /// Lets everything wait that has to; whether anything does that did not.
    fn postpone(&mut self, model: &Model) -> bool {
        let mut later = false;
        for task in &model.links.tasks {
            if !self.is_placed(model, *task) {
                continue;
            }
            let before = model.links.before(*task).iter();
            let ends = before.map(|other| self.times(model, *other).1);
            let mates = model.links.team(*task).iter();
            let begins = mates.map(|other| self.times(model, *other).0);
            let from = ends.chain(begins).fold(f64::NEG_INFINITY, f64::max);
            if from > self.times(model, *task).0 + TOLERANCE * 0.01 {
                let first = model.tasks[*task as usize].first;
                self.stops[first as usize].open = from;
                self.changed(model, self.route_of[first as usize]);
                later = true;
            }
        }
        later
    }

    /// Whether what is in routes has all that it waits for in routes, and all of its team, by other robots.
    pub(super) fn is_linked_well(&self, model: &Model) -> bool {
        let robot = |task: u32| self.route_of[model.tasks[task as usize].first as usize];
        model
            .links
            .tasks
            .iter()
            .filter(|task| self.is_placed(model, **task))
            .all(|task| {
                let (before, team) = (model.links.before(*task), model.links.team(*task));
                let mut mates = team.iter().filter(|mate| *mate != task);
                before.iter().all(|other| self.is_placed(model, *other))
                    && mates.all(|mate| self.is_placed(model, *mate) && robot(*mate) != robot(*task))
            })
    }

    /// Makes all appointments anew, and tells whether what was changed since the last mark keeps all rules: insertions
    /// keep them one by one, but not in what is put down without being picked up any more, nor where no dock is free in
    /// time, nor where a route has become longer by losing a stop.
    pub(super) fn holds(&mut self, model: &Model) -> bool {
        let settled = model.links.is_empty() || self.settle(model);
        let judged = model.draws || model.has_chargers() || model.ways.shorter_detours;
        settled && (!judged || self.is_kept(model))
    }
}
