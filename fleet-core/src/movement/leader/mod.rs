//! A witness's part in traffic control: while it leads, it plans, grants and stores.

mod booking;
mod bottlenecks;
mod dispatcher;
mod distances;
mod entry;
mod exits;
mod gait;
mod grants;
mod intruders;
mod jams;
mod layout;
mod legs;
mod marks;
mod obstacles;
mod parking;
mod planning;
mod preparation;
mod queues;
mod robots;
mod roster;
mod rounds;
mod router;
mod search;
mod sides;
mod spots;
mod squares;
mod survey;
mod term;
mod timetable;
mod trip;
mod waits;
mod watch;
mod ways;

use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use core::iter;
use core::time::Duration;

use self::dispatcher::Dispatcher;
use self::intruders::{Bodies, Intruders};
use self::planning::Planning;
use self::preparation::{Prepared, Zoning};
pub(crate) use self::queues::{Added, Queues};
use self::robots::{Hindrance, Robots, Tracked};
pub(crate) use self::roster::{Roster, Stay};
use self::router::LEG;
use self::spots::Spots;
pub(crate) use self::survey::Survey;
use self::survey::Surveyor;
use self::term::{ROUND, Term};
use self::waits::Scene;
use super::footprint::{Size, metres};

use super::message::{BodyNews, Claim, Intent, Report};
use super::order::{FloorError, FloorOrder, MAX_CLOSURES};
use super::pace::Pace;
use super::rules::Rules;
use super::table::{Base, Log, Position, Step, Table};
use super::view::{FloorView, Holder};
use super::zones::Zones;
use crate::computation::{Lendable, at_once};
use crate::condition::{Blockage, Condition};
use crate::config::Config;
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::invalid::Invalid;
use crate::place::{Place, Point};
use crate::resource::Resource;
use crate::sorted::SortedMap;
use crate::store::Store;
use crate::time::Time;

/// The leader plans this often, and soon after a robot has a new goal.
const PERIOD: Duration = Duration::from_secs(1);
/// A view tells of waits from this length on.
const SHOWN: Duration = Duration::from_secs(3);
/// A robot that has come no nearer for this long is not on a way around its spots.
const ON_ITS_WAY: Duration = Duration::from_secs(10);
/// For this many robots without a way, one step of the planner looks whether spots are the cause. Each takes a search.
const CUT_OFF: usize = 4;
/// After this much work, a survey waits for the next call. On a large roadmap, both together would take too long.
const BUSY: Duration = Duration::from_millis(20);

/// What a usual core needs for each robot in a step of planning, in a round of grants, and in a survey.
const PLAN: Duration = Duration::from_nanos(7000);
const GRANT: Duration = Duration::from_nanos(1300);
const SURVEY: Duration = Duration::from_nanos(800);
/// The same for each lane in a division.
const DIVISION: Duration = Duration::from_nanos(100);

#[derive(Clone, Debug)]
pub(crate) struct Leader {
    /// As the application gave them. Those of the dispatcher have the zones too.
    rules: Rules,
    /// The stations and the parking places beside those of the rules.
    places: [Vec<Point>; 2],
    zoning: Zoning,
    dispatcher: Dispatcher,
    surveyor: Surveyor,
    state: State,
    /// For each vertex, how long robots with a goal have waited there.
    lost: SortedMap<u32, Duration>,
    /// The work since it was last taken. It is counted and never timed, so that runs repeat.
    work: Duration,
}

/// All that a grant depends on. The planner only proposes, so two leaders with the same state count as equal.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct State {
    /// `None` while this witness does not lead.
    term: Option<Term>,
    robots: Robots,
    pace: Pace,
    spots: Spots,
    intruders: Intruders,
    /// Counts the robots without a way that were looked at, so that each gets its turn.
    looked_at: usize,
    next_plan: Time,
    last_plan: Time,
    next_round: Time,
    /// Whether floor was freed or moves were planned since the last round of grants.
    may_grant: bool,
}

impl PartialEq for Leader {
    fn eq(&self, other: &Self) -> bool {
        (self.rules.hash, &self.state) == (other.rules.hash, &other.state)
    }
}

impl Eq for Leader {}

impl Hash for Leader {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.state.hash(hasher);
    }
}

impl Leader {
    pub(crate) fn new(rules: Rules, resources: &[Resource]) -> Result<Self, Invalid> {
        Ok(Leader {
            dispatcher: Dispatcher::new(at_once(Prepared::new((rules.clone(), resources.to_vec())))?),
            zoning: Zoning::new(resources),
            work: Duration::ZERO,
            surveyor: Surveyor::default(),
            rules,
            places: Default::default(),
            state: State::default(),
            lost: SortedMap::new(),
        })
    }

    /// Checks that the planner can work with these `resources`.
    pub(crate) fn check_resources(&self, resources: &[Resource]) -> Result<(), Invalid> {
        Zones::check(&self.rules, resources)
    }

    /// Plans and grants with these `resources` as soon as their zones are prepared. What is granted stays.
    pub(crate) fn set_resources(&mut self, resources: &[Resource]) {
        self.zoning.set_resources(resources);
    }

    /// Has these stations and parking places beside those of the rules from now on.
    pub(crate) fn set_places(&mut self, places: [Vec<Point>; 2]) {
        if core::mem::replace(&mut self.places, places) != self.places {
            self.plan_on(self.dispatcher.prepared());
        }
    }

    /// Does the slices that are due. If each frame paid for one, the frames would pile up.
    pub(crate) fn handle_timeout(&mut self, cx: &mut Context<'_>) {
        if let Some(prepared) = self.zoning.poll(cx) {
            self.plan_on(prepared);
        }
        if self.dispatcher.handle_timeout(cx) {
            self.state.next_plan = cx.now.time;
        }
    }

    /// Forgets all plans, and makes new ones on this roadmap.
    fn plan_on(&mut self, prepared: Prepared) {
        let rules = self.rules.clone().with_more_places(&self.places);
        self.dispatcher = Dispatcher::new(prepared.with_places_of(rules));
        for tracked in self.state.robots.values_mut() {
            tracked.kind = Some(0);
            tracked.find_stop(tracked.intent(), self.dispatcher.kinds());
        }
    }

    pub(crate) fn computations(&mut self) -> impl Iterator<Item = &mut dyn Lendable> {
        iter::once(self.zoning.computation()).chain(self.dispatcher.computations())
    }

    /// About how long a usual core needs for the work since the last call. Call this after each survey.
    pub(crate) fn take_work(&mut self) -> Duration {
        core::mem::take(&mut self.work)
    }

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        let planning = self.state.term.iter().flat_map(|term| {
            let state = &self.state;
            let has_work = !term.is_writing() && (state.may_grant || term.has_changes);
            [
                Some(state.next_plan),
                has_work.then_some(state.next_round),
                state.intruders.next_timeout(),
            ]
        });
        let slices = [self.zoning.next_timeout(), self.dispatcher.next_timeout()];
        planning.chain(slices).flatten().min()
    }

    pub(crate) fn receive(&mut self, robot: RobotId, report: Report, cx: &mut Context<'_>) {
        let (state, rules, now) = (&mut self.state, &self.rules, cx.now.time);
        let has_room = state.robots.len() < cx.config.limits.robots || state.robots.contains_key(&robot);
        let mut points = report
            .sightings
            .into_iter()
            .flatten()
            .chain(report.claim.map(|claim| claim.at));
        let is_valid = points.all(|point| Place::Point(point).check().is_ok())
            && !matches!(report.intent, Intent::Goal(goal) if goal.x().is_nan() || goal.y().is_nan());
        if state.term.is_none() || !has_room || !is_valid {
            return;
        }
        // The claim comes first, because a report can tell both the end of one trip and the goal of the next.
        state.robots.entry(robot).or_insert(Tracked::new(now));
        if let Some(claim) = report.claim {
            state.take_claim((robot, report.size), claim, &self.dispatcher, now);
        }
        let Some((term, tracked)) = state.term.as_mut().zip(state.robots.get_mut(&robot)) else {
            return;
        };
        // A robot without a claim may be rolling on towards a closure.
        if report.claim.is_none() && !term.draft.head.closures.is_empty() {
            state.intruders.note_news();
        }
        let vertex = term.draft.bases.get(&robot).and_then(Base::vertex);
        if let Some((taken, free)) = tracked.end_trip(vertex, rules, cx) {
            state.pace.note(taken, free);
        }
        let has_new_goal = tracked.receive(report, vertex, self.dispatcher.kinds(), cx)
            && matches!(report.intent, Intent::Goal(_));
        term.answer(robot, tracked, state.pace.told, rules, cx);
        if tracked
            .report
            .is_some_and(|latest| intruders::take_sightings(robot, &latest, &mut term.draft, rules))
        {
            term.has_changes = true;
            state.intruders.note_news();
            state.plan_soon(now);
        } else if has_new_goal {
            state.plan_soon(now);
        }
    }

    /// Takes the news of a robot about its body.
    pub(crate) fn receive_body(&mut self, robot: RobotId, news: &BodyNews, now: Time) {
        let (
            State {
                robots, spots, term, ..
            },
            rules,
        ) = (&mut self.state, &self.rules);
        let Some(tracked) = robots.get_mut(&robot) else {
            return;
        };
        tracked.stops_at_ends = news.stops_at_ends;
        let known = tracked.obstruction.take().map(|(number, _)| number);
        let Some(found) = &news.obstruction else { return };
        tracked.obstruction = Some((
            found.numbers[1],
            found.goal.and_then(|goal| rules.vertex_for(goal)),
        ));
        if known != Some(found.numbers[1]) {
            let base = term.as_ref().and_then(|term| term.draft.bases.get(&robot));
            spots.add(robot, found, base, rules, now);
        }
        if now.since(tracked.since) < ON_ITS_WAY {
            spots.renew(robot, found, now);
        }
    }

    /// Does what is due. `me` is this node, if it leads.
    pub(crate) fn step(
        &mut self,
        me: Option<NodeId>,
        roster: &Roster<'_>,
        store: &mut Store,
        cx: &mut Context<'_>,
    ) {
        if let Some(prepared) = self.zoning.begin(&self.rules, cx) {
            self.plan_on(prepared);
        }
        let (state, rules, now) = (&mut self.state, &self.rules, cx.now.time);
        if me.is_none() && state.term.is_none() {
            return;
        }
        let term = state.term.as_mut().filter(|_| me.is_some());
        if !term.is_some_and(|term| term.follow(store, &state.robots, rules, cx)) {
            self.surveyor.forget_waits();
            self.dispatcher.clear();
            let Some(me) = me else {
                *state = State::default();
                return;
            };
            state.term = Some(Term::begin(me, store, &mut state.robots, rules, cx));
            // The robots' reports must come first, or the planner takes all of them for obstacles.
            (state.next_plan, state.last_plan) = (now + cx.config.retry, now + cx.config.retry);
            state.intruders.note_news();
        }
        if let Some(term) = &state.term {
            state.intruders.step(term, &mut state.robots, rules, cx);
        }
        if now >= state.next_plan {
            self.plan(roster, cx);
        }
        let state = &mut self.state;
        let Some(term) = state
            .term
            .as_mut()
            .filter(|term| !term.is_writing() && now >= state.next_round)
        else {
            return;
        };
        if state.may_grant || term.has_changes {
            state.may_grant = false;
            self.work += times(GRANT, state.robots.len());
            term.has_changes |= term.draft.is_started()
                && rounds::grant_moves(&mut term.draft, &mut state.robots, &mut self.dispatcher, cx);
            if term.has_changes {
                state.next_round = now + ROUND;
            }
            term.write(store, cx);
        }
    }

    fn plan(&mut self, roster: &Roster<'_>, cx: &mut Context<'_>) {
        let (state, rules, now) = (&mut self.state, &self.rules, cx.now.time);
        let Some(term) = &mut state.term else { return };
        let passed = now.since(state.last_plan);
        (state.last_plan, state.next_plan) = (now, now + PERIOD);
        let table = &mut term.draft;
        if !table.is_started() {
            if !table.is_complete(rules) {
                return;
            }
            (table.head.waits_for, term.has_changes) = (None, true);
        }
        state.spots.expire(now);
        let mut planning = Planning {
            table,
            robots: &mut state.robots,
            dispatcher: &mut self.dispatcher,
            spots: &state.spots,
            has_granted: false,
        };
        if planning.step(roster, cx) {
            state.next_plan = now + 2 * ROUND;
        }
        (term.has_changes, state.may_grant) = (term.has_changes || planning.has_granted, true);
        self.work += times(LEG, self.dispatcher.router.work) + times(PLAN, state.robots.len());
        for (robot, base) in term.draft.holders().filter(|(_, base)| base.steps.is_empty()) {
            let tracked = state
                .robots
                .get(&robot)
                .filter(|tracked| tracked.wants_to_drive(base, now, cx.config));
            if let Some((vertex, goal)) = base.vertex().zip(tracked.and_then(|tracked| tracked.goal))
                && vertex != goal
            {
                *self.lost.entry(vertex).or_default() += passed;
            }
        }
        state.let_through(&self.dispatcher.router.obstacles.closed(), rules, now);
    }

    /// How often planned moves have waited for each other in a circle, and were dropped.
    #[cfg(feature = "sim")]
    pub(crate) const fn circles(&self) -> u64 {
        self.dispatcher.circles
    }

    /// `is_halted` tells whether a robot has confirmed a halt.
    pub(crate) fn order(
        &mut self,
        order: FloorOrder,
        is_halted: impl Fn(RobotId) -> bool,
        cx: &Context<'_>,
    ) -> Result<(), FloorError> {
        let State {
            term,
            robots,
            intruders,
            ..
        } = &mut self.state;
        let term = term.as_mut().ok_or(FloorError::NotLeader)?;
        let table = &mut term.draft;
        match order {
            FloorOrder::Start => table.head.waits_for = None,
            FloorOrder::Remove(robot) => {
                let base = table.bases.get_mut(&robot).ok_or(FloorError::UnknownRobot)?;
                let is_heard = |tracked: &Tracked| cx.now.time.since(tracked.heard) < cx.config.lease.guard();
                if robots.get(&robot).is_some_and(is_heard) && !is_halted(robot) {
                    return Err(FloorError::MayMove);
                }
                base.remove();
                robots.remove(&robot);
                intruders.note_news();
            }
            FloorOrder::Close(closure) => {
                table.head.closures.retain(|other| other.name != closure.name);
                if table.head.closures.len() == MAX_CLOSURES {
                    return Err(FloorError::TooManyClosures);
                }
                table.head.closures.push(closure);
                intruders.note_news();
            }
            FloorOrder::Open(name) => {
                let is_known = |table: &Table| table.head.closures.iter().any(|closure| closure.name == name);
                if !is_known(table) && !term.stored().is_some_and(is_known) {
                    return Err(FloorError::UnknownClosure(name));
                }
                term.draft.head.closures.retain(|closure| closure.name != name);
            }
        }
        term.has_changes = true;
        // No round of grants may come before the planner knows of a closure.
        self.state.next_plan = cx.now.time;
        Ok(())
    }

    /// Why `robot` has come no nearer to its goal for long, if it has not.
    pub(crate) fn blockage(&self, robot: RobotId, now: Time, config: &Config) -> Option<Blockage> {
        let scene = self.scene(now, config)?;
        scene.wait(robot, scene.patience(robot)).map(|(_, cause)| cause)
    }

    pub(crate) const fn rules(&self) -> &Rules {
        &self.rules
    }

    /// What allocation must know of the floor, if this witness leads and that is due.
    pub(crate) fn survey(
        &mut self,
        condition: &dyn Fn(RobotId) -> Option<Condition>,
        cx: &Context<'_>,
    ) -> Option<Survey> {
        // Until the kinds are known, a survey would say that a large robot fits everywhere.
        if self.work > BUSY || self.dispatcher.awaits_kinds() {
            return None;
        }
        let mut surveyor = core::mem::take(&mut self.surveyor);
        let divisions = surveyor.divisions;
        let scene = self.scene(cx.now.time, cx.config);
        let survey = scene
            .and_then(|scene| surveyor.survey(&scene, &self.dispatcher, self.state.pace.told, condition));
        if surveyor.divisions != divisions {
            self.work += times(DIVISION, self.rules.roadmap.lane_count());
        }
        self.work += times(SURVEY, survey.as_ref().map_or(0, |survey| survey.robots.len()));
        self.surveyor = surveyor;
        survey
    }

    pub(crate) fn view(&self, store: &Store, refused: Vec<RobotId>, now: Time, config: &Config) -> FloorView {
        let (rules, scene) = (&self.rules, self.scene(now, config));
        let (log, stored) = Log::read(store, 0, rules);
        let table = log.for_people(stored, self.state.term.as_ref().map(|term| &term.draft));
        let holder = |(robot, base): (RobotId, &Base)| {
            let steps = base.told(rules)?;
            let size = self.state.robots.get(&robot).map(Tracked::size);
            let size = size
                .filter(|size| rules.radius_for(*size) == base.radius)
                .unwrap_or_default();
            let room =
                |step: &Step| iter::repeat_n(base.radius() + metres(step.leeway), step.bends.len() + 1);
            let radius = base.radius() - rules.tolerance - 2.0 * metres(size.pose_error);
            let closures = table.head.closures.iter();
            let reached =
                closures.filter(|closure| base.lines().any(|line| closure.is_touched(line, radius)));
            Some(Holder {
                robot,
                radius,
                closures: reached.map(|closure| closure.name.clone()).collect(),
                room: iter::once(base.radius())
                    .chain(base.steps.iter().flat_map(room))
                    .collect(),
                way: [steps.start]
                    .into_iter()
                    .chain(steps.further.into_iter().flat_map(|step| step.points))
                    .collect(),
                sightings: base
                    .sighted()
                    .map(|([point, _], radius)| (point, radius))
                    .collect(),
                is_silent: scene.as_ref().is_some_and(|scene| !scene.hears(robot)),
                wait: scene.as_ref().and_then(|scene| scene.wait(robot, SHOWN)),
                queued: scene.as_ref().and_then(|_| self.dispatcher.queued(robot, now)),
            })
        };
        let lost = self.lost.iter();
        FloorView {
            is_started: table.is_started(),
            expected: table.expected(rules),
            holders: table.holders().filter_map(holder).collect(),
            refused,
            lost: lost
                .map(|(vertex, span)| (rules.roadmap.point(*vertex), *span))
                .collect(),
            closures: table.head.closures.clone(),
        }
    }

    fn scene<'a>(&'a self, now: Time, config: &'a Config) -> Option<Scene<'a>> {
        Some(Scene {
            table: &self.state.term.as_ref()?.draft,
            robots: &self.state.robots,
            kinds: self.dispatcher.kinds(),
            config,
            now,
        })
    }
}

fn times(each: Duration, count: usize) -> Duration {
    each * u32::try_from(count).unwrap_or(u32::MAX)
}

impl State {
    /// Robots that get their goals together are planned together.
    fn plan_soon(&mut self, now: Time) {
        self.next_plan = self.next_plan.min(now.max(self.last_plan) + ROUND);
    }

    /// Frees what the robot has left, or takes its new claim for room of this `size`.
    fn take_claim(
        &mut self,
        (robot, size): (RobotId, Size),
        claim: Claim,
        dispatcher: &Dispatcher,
        now: Time,
    ) {
        let (rules, zones) = (&dispatcher.kinds().rules, &dispatcher.kinds().zones);
        let Some((term, tracked)) = self.term.as_mut().zip(self.robots.get_mut(&robot)) else {
            return;
        };
        let known = term.draft.claim_of(robot);
        term.note_loss(&claim);
        if term.has_gone_back(robot, &claim) {
            return term.start_anew();
        }
        let is_next = claim.id.table == known.table && claim.id.number == known.number.wrapping_add(1);
        if is_next {
            let base = term.draft.bases.entry(robot).or_default();
            let keeps_to_lanes = !rules.is_open_at(claim.at) || zones.are_touched([claim.at; 2]);
            *base = base.claimed(claim.id, (claim.at, size), keeps_to_lanes, rules);
            if let Some((_, goal)) = tracked.obstruction {
                self.spots
                    .turn_back(base, claim.at, goal, &dispatcher.router.obstacles.closed(), rules);
            }
            // The rest of its lane may be what it has stopped for.
            let (table, base) = (&term.draft, &term.draft.bases[&robot]);
            let is_inside = intruders::is_inside(base, claim.at, &table.head.closures);
            if is_inside {
                // The way out must be granted before the planned way through the closure is granted again.
                self.next_plan = now;
            }
            let is_barred = !base.steps.is_empty()
                && (is_inside
                    || Bodies::of(table, rules).touch(robot, base)
                    || intruders::enters_a_closure(base, Some((claim.at, size)), table, rules));
            if let Some(base) = term.draft.bases.get_mut(&robot).filter(|_| is_barred) {
                (base.start, base.first, base.steps) = (Some(Position::beside(claim.at)), 0, Vec::new());
            }
            self.intruders.note_news();
        } else {
            let Some(base) = term.draft.bases.get_mut(&robot).filter(|_| claim.id == known) else {
                return;
            };
            let delay = tracked.delay(base, rules, now);
            let has_ride = base.steps.iter().any(|step| step.by_lift);
            if !base.advance(claim.reached) {
                return;
            }
            tracked.learn_slack(delay);
            // A closure behind a lift counts only after the ride.
            if has_ride && !term.draft.head.closures.is_empty() {
                self.intruders.note_news();
            }
        }
        (tracked.set_out, term.has_changes, self.may_grant) = (now, true, true);
        if is_next {
            self.plan_soon(now);
        }
    }

    /// Lets robots try spots again around which they have no way.
    fn let_through(&mut self, closed: &[u32], rules: &Rules, now: Time) {
        let Some(term) = self.term.as_ref().filter(|_| !self.spots.lanes().is_empty()) else {
            return;
        };
        for (robot, tracked) in self
            .robots
            .iter()
            .filter(|(_, tracked)| tracked.hindrance == Some(Hindrance::NoWay))
        {
            tracked
                .stop
                .into_iter()
                .for_each(|stop| self.spots.let_to_stop(*robot, stop.point, rules, now));
        }
        let trip = |(robot, tracked): (&RobotId, &Tracked)| {
            let start = term.draft.bases.get(robot)?.end()?;
            Some((
                *robot,
                [
                    start,
                    tracked
                        .goal
                        .filter(|_| tracked.hindrance == Some(Hindrance::CutOff))?,
                ],
            ))
        };
        let trips: Vec<(RobotId, [u32; 2])> = self.robots.iter().filter_map(trip).collect();
        for _ in 0..trips.len().min(CUT_OFF) {
            self.looked_at = self.looked_at.wrapping_add(1);
            let (robot, trip) = trips[self.looked_at % trips.len()];
            self.spots.let_through(robot, trip, closed, &rules.roadmap, now);
        }
    }
}
