//! A storm on a drawn roadmap.

use std::time::Duration;

use super::checks::{self, Checks};
use super::clutter::Clutter;
use super::contacts::Broken;
use super::halls::Hall;
use super::maps::{self, RADIUS, TOLERANCE};
use super::walkers::{self, Walkers};
use crate::action::Action;
use crate::movement::{Closure, Defect, FloorOrder, Footprint, Roadmap, Rules};
use crate::output::Event;
use crate::place::{Place, Point, Pose};
use crate::resource::{Change, Kind, Region, Resource};
use crate::sim::attach::TICK;
use crate::sim::draw::Random;
use crate::sim::energy;
use crate::sim::happening::{Happening, Observer};
use crate::sim::invariants::{Invariants, Violation};
use crate::sim::storm::{LAST, Scale, Storm};
use crate::sim::trial::{Case, Coverage, Parts, Verdict};
use crate::sim::world::{Sim, SimEvent};
use crate::sorted::Sort;
use crate::store::{self, Document};
use crate::task::{Task, TaskSpec};
use crate::time::Time;

/// These set apart what the floor and the spills are drawn from.
const FLOOR: u64 = 0x666c_6f6f_7273_2121;
const SPILLS: u64 = 0x7370_696c_6c73_2121;
/// T3: the time for each task, after the calm. A robot may have to wait for the escort at each stop.
const FOR_A_TASK: Duration = Duration::from_secs(900);
/// How long a storm goes on after the calm on a map that T3 does not cover.
const WITHOUT_ROOM: Duration = Duration::from_secs(300);

/// All names that the [`Coverage`] of a [`FloorStorm`] can have.
pub const COVERED: &[&str] = &[
    "body: brakes and turns",
    "body: noisy pose",
    "body: stops after each drive",
    "floor: pallet",
    "floor: person",
    "map: crossing lanes",
    "map: dead ends",
    "map: full core",
    "map: lift",
    "map: one-way lanes",
    "map: too little room",
    "order: close",
    "order: close ahead of a halted robot",
    "planner: nonsense",
    "planner: nothing",
    "resource: lease",
    "robot: kept out of a closure",
    "robot: made way",
    "robot: met an obstacle",
    "robot: removed",
    "robot: reported as blocked",
    "robot: stalls",
    "robot: starts beside the roadmap",
    "table: lost",
];

/// The same for one [in a hall](FloorStorm::draw_in_hall).
pub const COVERED_IN_HALLS: &[&str] = &[
    "body: brakes and turns",
    "body: noisy pose",
    "body: stops after each drive",
    "floor: pallet",
    "floor: person",
    "map: changed",
    "order: close",
    "order: close ahead of a halted robot",
    "planner: nonsense",
    "resource: lease",
    "robot: kept out of a closure",
    "robot: made way",
    "robot: met an obstacle",
    "robot: removed",
    "robot: reported as blocked",
    "robot: stalls",
    "table: lost",
];

/// A [`Storm`] of a fleet with traffic control, on a roadmap that is drawn too.
///
/// Beside the storm's faults, bodies brake, turn, stall and have noisy poses, and meet pallets and people. People close
/// floor, the table is lost, and the planner proposes nonsense or nothing. A person removes the robots that are down for good,
/// and gives a witness that has run flat a new battery.
#[derive(Clone, Debug)]
pub struct FloorStorm {
    storm: Storm,
    rules: Rules,
    has_room: bool,
    /// The share of the lines before which a body stalls, and the longest stall.
    stalls: (f64, Duration),
    clutter: Clutter,
    /// By robot. Empty if all have the usual size.
    footprints: Vec<Footprint>,
    walkers: Option<Walkers>,
    /// In order.
    incidents: Vec<(Time, Incident)>,
    traits: Vec<&'static str>,
    replaces_witnesses: bool,
}

#[derive(Clone, Debug)]
enum Incident {
    Close(Closure),
    /// People halt a robot that drives, close the floor just ahead of it a moment later, and resume it after this time.
    Spill(Duration),
    LoseTable,
    /// People restart the witness with this number, with other rules.
    NewMap(usize, Box<Rules>),
    Calm,
}

impl FloorStorm {
    /// Draws a storm of this size from a seed. It has no teams, whose robots could not share a stop.
    pub fn draw(seed: u64, scale: Scale) -> Self {
        let mut storm = Storm::draw(seed, Scale { teams: 0, ..scale });
        let mut random = Random::new(seed ^ FLOOR);
        let maps::Drawn {
            roadmap,
            mut traits,
            has_room,
        } = maps::draw(storm.robots.len(), &mut random);
        let places = maps::starts(&roadmap);
        let mut free = places.clone();
        for (k, robot) in storm.robots.iter_mut().enumerate() {
            let mut start = free.swap_remove(random.below(free.len() as u32) as usize);
            if k == 0 && has_room && random.chance(0.3) {
                start = Point::new(start.x() + 1.1 * TOLERANCE, start.y() + 1.1 * TOLERANCE);
                traits.push("robot: starts beside the roadmap");
            }
            robot.moved(Pose::new(start.into(), 0.0)).expect("finite");
        }
        let mut place = || random.pick(&places);
        move_places(&mut storm, &mut place);
        let config = &mut storm.config;
        if has_room && random.chance(0.3) {
            config.resources = resources(&mut config.chargers, &roadmap, &mut random);
        }
        let mut place = || random.pick(&places);
        let [parking, stations, corners] = [(); 3].map(|()| [place(), place()]);
        let rules = Rules::new(roadmap, TOLERANCE).expect("a roadmap with lanes");
        let mut rules = rules.with_ahead(random.corner(0.0, 5.0)).expect("in range");
        if random.chance(0.3) {
            rules = rules
                .with_stations(&stations)
                .with_parking(&parking)
                .expect("vertices");
        }
        rules.defect = match random.below(10) {
            0 => Some(Defect::Nonsense(u64::from(10 + random.below(100)))),
            1 => Some(Defect::Lame),
            _ => None,
        };
        let incidents = incidents(&storm, corners, &mut random);
        let stalls = (random.corner(0.0, 0.1), random.span(0.3, 10.0));
        FloorStorm {
            clutter: Clutter::draw(seed, &places),
            walkers: None,
            footprints: Vec::new(),
            storm,
            rules,
            has_room,
            stalls,
            incidents,
            traits,
            replaces_witnesses: false,
        }
    }

    /// Draws a storm on open floor, with robots of three sizes that have leeway, and stops anywhere. In half of them people
    /// change the roadmap while the fleet works. T3 does not cover such a fleet.
    pub fn draw_in_hall(seed: u64, scale: Scale) -> Self {
        let mut storm = Storm::draw(seed, Scale { teams: 0, ..scale });
        let mut random = Random::new(seed ^ FLOOR);
        let hall = Hall::draw(storm.robots.len(), &mut random);
        let (starts, footprints): (Vec<Point>, _) =
            hall.robots(storm.robots.len(), &mut random).into_iter().unzip();
        for (robot, start) in storm.robots.iter_mut().zip(starts) {
            robot.moved(Pose::new(start.into(), 0.0)).expect("finite");
        }
        let places: Vec<Point> = (0..12).map(|_| hall.point(RADIUS, &mut random)).collect();
        let mut place = || random.pick(&places);
        move_places(&mut storm, &mut place);
        let (corners, centre) = ([place(), place()], place());
        if random.chance(0.3) {
            let mut bay = Resource::new("bay", Kind::Bay);
            (bay.regions, bay.capacity) = (
                vec![Region::between(centre, centre).grown(1.2)],
                1 + random.below(2),
            );
            storm.config.resources.push(bay);
        }
        let (ahead, robots) = (random.corner(0.0, 5.0), storm.robots.len());
        let [mut rules, later] = hall.roadmaps.map(|roadmap| {
            let rules = Rules::new(roadmap, TOLERANCE).and_then(|rules| rules.with_ahead(ahead));
            rules
                .expect("in range")
                .with_walls(hall.walls.clone())
                .with_robots(robots)
        });
        rules.defect = random
            .chance(0.1)
            .then(|| Defect::Nonsense(u64::from(10 + random.below(100))));
        let mut incidents = incidents(&storm, corners, &mut random);
        if random.chance(0.5) {
            let first = random.between(0.0, LAST / 2.0);
            for witness in 0..storm.config.witnesses.len() {
                let at = random.moment(first, first + LAST / 4.0);
                incidents.push((at, Incident::NewMap(witness, Box::new(later.clone()))));
            }
            incidents.order_by_key(|(at, _)| *at);
        }
        FloorStorm {
            clutter: Clutter::draw(seed, &places),
            walkers: None,
            stalls: (random.corner(0.0, 0.1), random.span(0.3, 10.0)),
            has_room: false,
            traits: Vec::new(),
            replaces_witnesses: false,
            footprints,
            storm,
            rules,
            incidents,
        }
    }

    /// Draws a storm in a hall whose robots are humanoids. Their poses are late, jump, and are wrong after restarts, and
    /// their bodies drift and fall. It checks T1, T5, P1 and P2 from the true bodies.
    pub fn draw_with_walkers(seed: u64, scale: Scale) -> Self {
        let mut drawn = FloorStorm::draw_in_hall(seed, scale);
        drawn.walkers = Some(Walkers::draw(&mut drawn.storm, &mut Random::new(!seed ^ FLOOR)));
        (drawn.clutter, drawn.stalls, drawn.rules.defect) = Default::default();
        drawn.storm.config.resources.clear();
        // After a loss of the table, a person vouches for all poses.
        drawn
            .incidents
            .retain(|(_, incident)| matches!(incident, Incident::Close(_) | Incident::Calm));
        drawn
    }

    /// Lets the fleet [replace its witnesses](crate::sim::Astray::replaces_witnesses). People then keep the map.
    #[must_use]
    pub fn replacing_witnesses(mut self) -> Self {
        self.incidents
            .retain(|(_, incident)| !matches!(incident, Incident::NewMap(..)));
        self.replaces_witnesses = true;
        self
    }

    /// Runs the storm and the calm after it, and tells `observer` everything that happens. Checks T1 to T4, T6, B4, and the
    /// promises of safety for tasks. Stops when one is broken.
    pub fn run(&self, observer: &mut dyn Observer) -> Verdict {
        let mut watch = Watch {
            invariants: Invariants::of(&self.storm.config, &self.storm.robots, Time::NEVER),
            checks: Checks::new(&self.rules, self.storm.calm()),
            energy: energy::Checks::default(),
            coverage: Coverage::default(),
            observer,
        };
        let planner = self.rules.defect.map(|defect| match defect {
            Defect::Nonsense(_) => "planner: nonsense",
            Defect::Lame => "planner: nothing",
        });
        let stalls = (self.stalls.0 > 0.0 && self.clutter.has_ideal_bodies()).then_some("robot: stalls");
        let traits = self.traits.iter().copied().chain(self.clutter.traits());
        watch.coverage.count_each(traits.chain(planner).chain(stalls));
        let (broken, over) = match Sim::new(self.storm.setup()).and_then(|sim| {
            sim.with_drawn_cores(self.storm.seed)
                .with_movement(self.rules.clone())
        }) {
            Ok(mut sim) => {
                let broken = self.go(&mut sim, &mut watch).err();
                watch.coverage.count_each(watch.energy.coverage(&sim));
                watch.coverage.count_each(sim.succession.covered.iter().copied());
                (broken, sim.now())
            }
            Err(error) => (Some(("setup", error.to_string())), Time::ZERO),
        };
        let (checks, mut coverage) = (watch.checks, watch.coverage);
        coverage.count("robot: kept out of a closure", checks.closures.has_bound.into());
        coverage.count("robot: made way", checks.has_made_way.into());
        coverage.count("robot: met an obstacle", checks.has_met_obstacle.into());
        coverage.count("robot: reported as blocked", checks.has_reported.into());
        Verdict::new(broken, coverage, over)
    }

    fn go(&self, sim: &mut Sim, watch: &mut Watch<'_>) -> Result<(), Broken> {
        if self.replaces_witnesses {
            let stormed = sim.storm_succession(self.storm.seed, self.storm.calm());
            stormed.map_err(|error| ("setup", error.to_string()))?;
        }
        if let Some(walkers) = &self.walkers {
            return self.go_with(walkers, sim, watch);
        }
        let calm = self.storm.calm();
        sim.tending.from = calm;
        for (robot, footprint) in self.storm.robots.iter().zip(&self.footprints) {
            // A13. In a hall rooms touch, so no gap between lanes makes up for an error that is not stated.
            let stated = footprint.with_pose_error(self.clutter.pose_error());
            sim.set_footprint(robot.id(), stated.expect("in range"));
        }
        self.clutter.put_into(sim);
        sim.attend(Time::ZERO, Duration::from_secs(15));
        sim.remove_broken_after(Duration::from_secs(15));
        sim.delay_steps(self.stalls.0, Duration::ZERO, self.stalls.1);
        for (at, incident) in &self.incidents {
            self.run_until(*at, sim, watch)?;
            match incident {
                Incident::Spill(halted) => self.spill(*halted, sim, watch)?,
                incident => watch.cause(incident, sim),
            }
        }
        let end = match self.has_room {
            true => calm + FOR_A_TASK * self.storm.scale.tasks,
            false => calm + WITHOUT_ROOM,
        };
        while !sim.is_over() && sim.now() < end {
            // The order to close may be stored late, and the one to open may be lost.
            if sim.floor().is_some_and(|floor| !floor.closures.is_empty()) {
                sim.order_floor(&FloorOrder::Open("spill".into()), watch);
            }
            self.run_until(sim.now() + Duration::from_secs(10), sim, watch)?;
        }
        watch
            .coverage
            .count("robot: removed", sim.floor.removed.len() as u64);
        if let Some((at, one, other)) = sim.overlaps().and_then(|overlaps| overlaps.first) {
            return Err(("T1", format!("{one:?} and {other:?} overlap at {at:?}")));
        }
        if self.has_room && !sim.is_over() {
            let holders = sim.floor().map(|floor| floor.holders);
            return Err(("T3", format!("{} tasks never end: {holders:?}", sim.open())));
        }
        Ok(())
    }

    fn spill(&self, halted: Duration, sim: &mut Sim, watch: &mut Watch<'_>) -> Result<(), Broken> {
        let next_point = |slot: &usize| {
            Some((
                sim.slots[*slot].node.id().robot(),
                checks::ahead(sim, *slot).get(1)?[1],
            ))
        };
        let Some((robot, centre)) = sim.robots.iter().find_map(next_point) else {
            return Ok(());
        };
        sim.halt(robot, true, watch);
        sim.agenda.enter(sim.now() + halted, SimEvent::Halt(robot, false));
        self.run_until(sim.now() + Duration::from_millis(800), sim, watch)?;
        let [one, other] = [-0.2, 0.2].map(|metres| Point::new(centre.x() + metres, centre.y() + metres));
        watch.coverage.count("order: close ahead of a halted robot", 1);
        watch.cause(
            &Incident::Close(Closure::new("spill", one, other).expect("valid")),
            sim,
        );
        Ok(())
    }

    fn go_with(&self, walkers: &Walkers, sim: &mut Sim, watch: &mut Watch<'_>) -> Result<(), Broken> {
        let mut walk = walkers.put_into(&self.storm, sim)?;
        let mut incidents = self.incidents.iter().peekable();
        sim.remove_broken_after(Duration::from_secs(15));
        while sim.now() < walkers::END {
            let until = sim.now() + TICK;
            while sim.step(until, watch.observer) {}
            walk.step(sim, watch.observer)?;
            watch.coverage.count_each(walk.covered.drain(..));
            if let Some((_, incident)) = incidents.next_if(|(at, _)| *at <= until) {
                watch.cause(incident, sim);
            }
            if until == self.storm.calm() + Duration::from_secs(10) {
                sim.order_floor(&FloorOrder::Open("spill".into()), watch.observer);
            }
        }
        watch
            .coverage
            .count("robot: removed", sim.floor.removed.len() as u64);
        Ok(())
    }

    fn run_until(&self, until: Time, sim: &mut Sim, watch: &mut Watch<'_>) -> Result<(), Broken> {
        while !sim.is_over() && sim.step(until, watch) {
            watch.invariants.look(sim);
            // The other promises of progress, and the bound on frames, leave out traffic.
            let holds_here =
                |broken: &&Violation| !broken.promise.starts_with('L') || broken.what == "time stands still";
            if let Some(broken) = watch.invariants.violations().iter().find(holds_here) {
                return Err((broken.promise, broken.what.clone()));
            }
            if let Some(broken) = watch.checks.look(sim) {
                return Err(broken);
            }
            watch.energy.look(sim);
            if let Some(broken) = watch.energy.violation.take() {
                return Err((broken.promise, broken.what));
            }
            sim.revive_witnesses(watch);
            let is_sound = !matches!(self.rules.defect, Some(Defect::Nonsense(_)));
            if is_sound
                && sim
                    .witnesses
                    .iter()
                    .any(|slot| sim.slots[*slot].node.circles() > 0)
            {
                return Err(("T2", "planned moves wait for each other in a circle".into()));
            }
        }
        Ok(())
    }
}

impl Case for FloorStorm {
    fn sift(&mut self, parts: &mut Parts<'_>) {
        self.storm.sift(parts);
        self.incidents.retain(|incident| {
            matches!(incident.1, Incident::Calm) || parts.keeps("incident", &format_args!("{incident:?}"))
        });
        parts.option("planner", &mut self.rules.defect);
        let (share, longest) = self.stalls;
        if share > 0.0 && !parts.keeps("stalls", &format_args!("up to {longest:?}, share {share:.3}")) {
            self.stalls.0 = 0.0;
        }
        self.clutter.sift(parts);
        self.walkers.iter_mut().for_each(|walkers| walkers.sift(parts));
    }

    fn run(&self, observer: &mut dyn Observer) -> Verdict {
        FloorStorm::run(self, observer)
    }
}

/// Gives each stop, charger and refuge of `storm` a new `place`.
fn move_places(storm: &mut Storm, place: &mut impl FnMut() -> Point) {
    for (_, task) in &mut storm.tasks {
        let mut spec = TaskSpec::from(task.clone());
        spec.stops.iter_mut().for_each(|stop| stop.place = place().into());
        let with = |task: Task, (stop, action): (usize, &Action)| task.with_action(stop, action.clone());
        let moved = Task::new(spec).and_then(|moved| task.actions().try_fold(moved, with));
        let moved = moved.and_then(|moved| moved.interruptible(task.interruptible_stops()));
        *task = moved.expect("valid");
    }
    let config = &mut storm.config;
    (config.chargers.iter_mut().chain(&mut config.refuges)).for_each(|at| *at = Place::Point(place()));
}

/// The calm, and before it perhaps a closure between these `corners`, a spill and the loss of the table. They are in order.
fn incidents(storm: &Storm, corners: [Point; 2], random: &mut Random) -> Vec<(Time, Incident)> {
    let mut incidents = vec![(storm.calm(), Incident::Calm)];
    let mut spills = Random::new(storm.seed ^ SPILLS);
    if spills.chance(0.3) {
        let halted = spills.span(1.0, 10.0) + storm.config.lease.guard() * 2;
        incidents.push((spills.moment(5.0, LAST), Incident::Spill(halted)));
    }
    if random.chance(0.3) {
        let closure = Closure::new("spill", corners[0], corners[1]).expect("valid");
        incidents.push((random.moment(0.0, LAST), Incident::Close(closure)));
    }
    if random.chance(0.2) {
        incidents.push((random.moment(0.0, LAST), Incident::LoseTable));
    }
    incidents.order_by_key(|(at, _)| *at);
    incidents
}

/// Doors across lanes, a bay at the end of a dead end, and a charger. None takes vertices from the core.
fn resources(chargers: &mut Vec<Place>, roadmap: &Roadmap, random: &mut Random) -> Vec<Resource> {
    let mut all = Vec::new();
    for k in 0..=random.below(3) {
        let lane = roadmap.lane(random.below(roadmap.lane_count() as u32));
        let (from, to) = (roadmap.point(lane.from), roadmap.point(lane.to));
        let middle = Point::new((from.x() + to.x()) / 2.0, (from.y() + to.y()) / 2.0);
        let centre = if random.chance(0.5) { from } else { middle };
        let mut door = Resource::new(format!("door-{k}"), Kind::Door);
        door.regions
            .extend((!lane.by_lift).then(|| Region::between(centre, centre).grown(0.1)));
        all.extend((!lane.by_lift).then_some(door));
    }
    let mut vertices =
        (0..roadmap.vertex_count() as u32).filter(|vertex| roadmap.dead_end(*vertex).is_some());
    if let Some(end) = vertices.find(|vertex| roadmap.lanes_from(*vertex).len() == 1) {
        let mut bay = Resource::new("bay", Kind::Bay);
        bay.regions
            .push(Region::between(roadmap.point(end), roadmap.point(end)).grown(0.9));
        all.extend((roadmap.point(end).y() < -1.5).then_some(bay));
    }
    all.push(Resource {
        stops: chargers.split_off(1),
        ..Resource::new("charger", Kind::Charger)
    });
    chargers.clear();
    all
}

struct Watch<'a> {
    invariants: Invariants,
    checks: Checks,
    energy: energy::Checks,
    coverage: Coverage,
    observer: &'a mut dyn Observer,
}

impl Watch<'_> {
    fn cause(&mut self, incident: &Incident, sim: &mut Sim) {
        match incident {
            Incident::Close(closure) => {
                self.coverage.count("order: close", 1);
                self.checks.closures.note_order(Some(closure));
                sim.order_floor(&FloorOrder::Close(closure.clone()), self);
            }
            Incident::LoseTable => {
                self.coverage.count("table: lost", 1);
                self.checks.closures.note_order(None);
                for witness in sim.witnesses.clone() {
                    sim.with(witness, self, |node, now, travel| {
                        let version = node.document(store::FLOOR[0]).map_or(0, Document::version);
                        node.write_document(now, store::FLOOR[0], version, Vec::new(), travel)
                            .is_ok()
                    });
                }
            }
            Incident::NewMap(witness, rules) => {
                self.coverage.count("map: changed", 1);
                let slot = sim.witnesses[*witness];
                sim.slots[slot].program.rules = Some((**rules).clone());
                if sim.slots[slot].up {
                    sim.crash(slot, Some(Duration::from_secs(1)), true, self);
                }
            }
            // The storm itself plays this one, since it takes time.
            Incident::Spill(_) => {}
            Incident::Calm => {
                self.checks.closures.note_order(None);
                sim.begin_calm(self);
                sim.delay_steps(0.0, Duration::ZERO, Duration::ZERO);
            }
        }
    }
}

impl Observer for Watch<'_> {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        if let Happening::Event {
            event:
                Event::Resource {
                    change: Change::Granted(_),
                    ..
                },
            ..
        } = happening
        {
            self.coverage.count("resource: lease", 1);
        }
        self.invariants.observe(now, happening);
        self.checks.observe(now, happening);
        self.observer.observe(now, happening);
    }
}
