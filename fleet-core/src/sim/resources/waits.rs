//! The promise R4: holds end, free resources are handed on, the queue keeps its order, and so waits are bounded.

use std::time::Duration;

use super::watched::LONGEST_VISIT;
use crate::ids::NodeId;
use crate::place::{Place, Point};
use crate::resource::{Grant, HEAD_START, Kind, Purpose, Resource};
use crate::sim::Storm;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Task;
use crate::time::Time;

/// A node, the number of its process, and what it asks for.
pub(super) type Asker = (NodeId, u32, Purpose);

#[derive(Default)]
pub(super) struct Waits {
    resources: Vec<Resource>,
    /// From when the faults delay no request any more.
    settled: Time,
    /// How much later than another a request can be made and still pass it, by the slowest clock.
    window: Duration,
    /// From the end of one hold to the next grant, even if the holder is lost.
    handover: Duration,
    /// The longest drive of each robot.
    drives: SortedMap<NodeId, Duration>,
    /// The most stops of a task, and the longest time that a robot stands at the stops of one.
    stops: u32,
    work: Duration,
    charging: Duration,
    waiting: SortedMap<Asker, Wait>,
    holding: SortedMap<Asker, Hold>,
    /// All requests for watched robots so far.
    watched: SortedSet<Asker>,
    /// The longest hold of a way and of a charger, by whether it was a charger.
    longest: SortedMap<bool, Duration>,
}

#[derive(Default)]
struct Wait {
    since: Time,
    names: Vec<String>,
    /// Since when the queue could have moved on.
    stalled: Option<Time>,
    /// When a much later request first got one of these chargers.
    passed: Option<Time>,
    /// By when a grant must show that this request was served together with a later one, and not passed.
    due: Option<Time>,
    /// Until when this request for a way has waited for a charger on it. Meanwhile it keeps nothing from others.
    lets_pass: Time,
}

struct Hold {
    since: Time,
    names: Vec<String>,
    /// By when the robot has done all that it could need the resources for.
    due: Time,
}

impl Waits {
    pub(super) fn new(storm: &Storm) -> Self {
        let config = &storm.config;
        let (tasks, across) = (storm.tasks.iter().map(|(_, task)| task), across(storm));
        let work = |task: &Task| {
            let meeting = config.team_there * u32::from(!task.team().is_empty());
            task.stops().iter().map(|stop| stop.service).sum::<Duration>() + meeting
        };
        let robots = storm.robots.iter();
        Waits {
            resources: config.resources.clone(),
            settled: storm.calm() + (config.lease.guard() + config.suspicion) * 2,
            window: (HEAD_START * 3 + config.heartbeat).div_f64(1.0 - 2.0 * config.lease.drift()),
            handover: config.lease.guard() + config.heartbeat,
            drives: robots
                .map(|robot| (robot.id().node(), Duration::from_secs_f64(across / robot.speed())))
                .collect(),
            stops: tasks
                .clone()
                .map(|task| task.stops().len() as u32)
                .max()
                .unwrap_or(0),
            work: tasks.map(work).max().unwrap_or_default(),
            charging: storm.setup().charging_time,
            ..Waits::default()
        }
    }

    pub(super) const fn settled(&self) -> Time {
        self.settled
    }

    /// A standing body keeps a resource at `now`. That is a fault like others: the bounds count from its end.
    pub(super) fn excuse(&mut self, now: Time) {
        self.settled = self.settled.max(now + self.handover * 2);
        for wait in self.waiting.values_mut() {
            (wait.stalled, wait.passed, wait.due) = (None, None, None);
        }
    }

    /// The requests for watched robots that wait or hold now.
    pub(super) fn watched(&self) -> impl Iterator<Item = &Asker> {
        let askers = self.waiting.keys().chain(self.holding.keys());
        askers.filter(|asker| self.watched.contains(asker))
    }

    fn drive(&self, asker: &Asker) -> Duration {
        self.drives.get(&asker.0).copied().unwrap_or_default()
    }

    fn is_charger(&self, names: &[String]) -> bool {
        let mut chargers = self.resources.iter().filter(|it| it.kind == Kind::Charger);
        chargers.any(|charger| names.contains(&charger.name))
    }

    fn free_slots(&self, name: &String) -> usize {
        let capacity = crate::resource::find(&self.resources, name).map_or(0, |it| it.capacity as usize);
        capacity.saturating_sub(
            self.holding
                .values()
                .filter(|hold| hold.names.contains(name))
                .count(),
        )
    }

    pub(super) fn ask(&mut self, now: Time, asker: Asker, names: Vec<String>) {
        self.end(now, &asker);
        if matches!(asker.2, Purpose::Watched { .. }) {
            self.watched.insert(asker.clone());
        }
        let wait = Wait {
            since: now,
            names,
            ..Wait::default()
        };
        self.waiting.insert(asker, wait);
    }

    /// Ends the wait or the hold of `asker`. Returns when the wait began.
    pub(super) fn end(&mut self, now: Time, asker: &Asker) -> Option<Time> {
        self.measure_holds(now);
        self.holding.remove(asker);
        let since = self.waiting.remove(asker)?.since;
        if asker.2 == Purpose::Way
            && let Some(charger) = self.holding.get_mut(&(asker.0, asker.1, Purpose::Charging))
        {
            // The wait for the way to a charger has its own bound.
            charger.due = charger.due + now.since(since.max(charger.since).max(self.settled));
        }
        Some(since)
    }

    /// A robot that `is_there` stands on its charger already. Nobody else could have got that, so it passes nobody.
    pub(super) fn grant(
        &mut self,
        now: Time,
        asker: Asker,
        grant: &Grant,
        is_there: bool,
    ) -> Result<(), String> {
        let asked = self.end(now, &asker).unwrap_or(Time::ZERO);
        // The robot drives in, to each stop, and out.
        let span = match asker.2 {
            Purpose::Way => self.drive(&asker) * (self.stops + 1) + self.work,
            Purpose::Charging => self.drive(&asker) * 2 + self.charging,
            _ => LONGEST_VISIT,
        };
        let names: Vec<String> = grant.slots.iter().map(|slot| slot.resource.clone()).collect();
        let hold = Hold {
            since: now,
            names: names.clone(),
            due: now.max(self.settled) + span + self.handover,
        };
        self.holding.insert(asker, hold);
        let asked = if is_there { Time::ZERO } else { asked };
        names
            .iter()
            .try_for_each(|name| self.keeps_order(now, asked, name))
    }

    /// A request of the time `asked` has got a slot of the resource `name`.
    fn keeps_order(&mut self, now: Time, asked: Time, name: &String) -> Result<(), String> {
        let mut free = self.free_slots(name);
        for (asker, wait) in &mut self.waiting {
            let Some(choice) = wait.names.iter().position(|wanted| wanted == name) else {
                continue;
            };
            wait.stalled = None;
            if asked <= self.settled.max(wait.since.max(wait.lets_pass) + self.window) {
                continue;
            }
            if asker.2 == Purpose::Charging {
                // A robot may leave a far charger to others, for as long as the drive there would take.
                let drive = self.drives.get(&asker.0).copied().unwrap_or_default();
                if choice == 0 || now > *wait.passed.get_or_insert(now) + drive {
                    wait.due.get_or_insert(now + self.handover);
                }
                continue;
            }
            free = free.checked_sub(1).ok_or_else(|| {
                let since = wait.since;
                format!(
                    "{asker:?} waits since {since:?}, and a request of {asked:?} takes its slot of {name}"
                )
            })?;
        }
        Ok(())
    }

    fn measure_holds(&mut self, now: Time) {
        for hold in self.holding.values() {
            let is_charger = self.is_charger(&hold.names);
            let longest = self.longest.entry(is_charger).or_default();
            *longest = now.since(hold.since).max(*longest);
        }
    }

    /// Call this about once a second.
    pub(super) fn look(&mut self, now: Time) -> Result<(), String> {
        self.measure_holds(now);
        self.note_waits_for_chargers(now);
        self.note_stalls(now);
        for (asker @ (node, process, _), Hold { since, names, due }) in &self.holding {
            let waits_for_way = self.waiting.contains_key(&(*node, *process, Purpose::Way));
            if now > *due && !(asker.2 == Purpose::Charging && waits_for_way) {
                return Err(format!(
                    "{asker:?} holds {names:?} since {since:?}, longer than any work takes"
                ));
            }
        }
        let mut waiting = self.waiting.iter();
        waiting.try_for_each(|(asker, wait)| match self.complaint(now, asker, wait) {
            Some(why) => Err(format!(
                "{asker:?} waits for {:?} since {:?}, {why}",
                wait.names, wait.since
            )),
            None => Ok(()),
        })
    }

    fn complaint(&self, now: Time, asker: &Asker, wait: &Wait) -> Option<&'static str> {
        let saved = self.drive(asker) * u32::from(asker.2 == Purpose::Charging);
        // A hold that is still running counts too. It cannot move the bound far, because it has a bound of its own.
        let longest = |is_charger| self.longest.get(&is_charger).copied().unwrap_or_default();
        // A task at a charger waits for the charger, and then for its way.
        let hold = match self.is_charger(&wait.names) {
            true => longest(true) + longest(false) * u32::from(asker.2 == Purpose::Way),
            false => longest(false),
        };
        let turns = (self.drives.len() - 1 + self.watched.len()) as u32;
        let queue = (hold + self.handover) * turns;
        if wait.due.is_some_and(|due| now > due) {
            Some("and a later request has taken its charger")
        } else if wait
            .stalled
            .is_some_and(|since| now > since + self.handover * 2 + saved)
        {
            Some("although there is room")
        } else {
            (now > self.settled.max(wait.since) + self.window + queue + saved).then_some("beyond the bound")
        }
    }

    fn note_waits_for_chargers(&mut self, now: Time) {
        let is_taken =
            |name: &String| self.is_charger(std::slice::from_ref(name)) && self.free_slots(name) == 0;
        let waits = self.waiting.iter();
        let blocked: Vec<bool> = waits
            .map(|(asker, wait)| asker.2 == Purpose::Way && wait.names.iter().any(is_taken))
            .collect();
        for (wait, _) in self
            .waiting
            .values_mut()
            .zip(blocked)
            .filter(|(_, is_blocked)| *is_blocked)
        {
            wait.lets_pass = now;
        }
    }

    fn note_stalls(&mut self, now: Time) {
        let waits = self.waiting.iter();
        let stalls: Vec<bool> = waits.map(|(asker, wait)| self.has_room(asker, wait)).collect();
        for (wait, stalls) in self.waiting.values_mut().zip(stalls) {
            wait.stalled = (stalls && now >= self.settled).then(|| wait.stalled.unwrap_or(now));
        }
    }

    /// Whether this request, or one that it may queue behind, could be served now.
    fn has_room(&self, asker: &Asker, wait: &Wait) -> bool {
        if asker.2 == Purpose::Charging {
            return wait.names.iter().any(|name| self.free_slots(name) > 0);
        }
        let mut names: SortedSet<&String> = wait.names.iter().collect();
        for _ in 1..self.waiting.len() {
            for rival in self.waiting.values() {
                if rival.names.iter().any(|name| names.contains(name)) {
                    names.extend(&rival.names);
                }
            }
        }
        names.into_iter().all(|name| self.free_slots(name) > 0)
    }
}

/// The diagonal of the floor that robots use in `storm`, in metres.
fn across(storm: &Storm) -> f64 {
    let stops = storm.tasks.iter().flat_map(|(_, task)| task.stops());
    let places = stops
        .map(|stop| stop.place)
        .chain(storm.robots.iter().map(|robot| robot.pose().place))
        .chain(storm.config.refuges.iter().copied());
    // Robots step aside by a metre or so.
    let areas = storm.config.resources.iter().flat_map(Resource::areas);
    let corners = areas
        .map(|area| area.grown(2.0))
        .flat_map(|area| [area.min, area.max]);
    let points: Vec<Point> = places.filter_map(Place::point).chain(corners).collect();
    let corner = |pick: fn(f64, f64) -> f64| {
        let merge = |a: Point, b: Point| Point::new(pick(a.x(), b.x()), pick(a.y(), b.y()));
        points.iter().copied().reduce(merge)
    };
    let ends = corner(f64::min).zip(corner(f64::max));
    ends.map_or(0.0, |(min, max)| min.distance(max))
}
