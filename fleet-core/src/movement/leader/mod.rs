//! A witness's part in traffic control: while it leads, it plans, grants and stores.

mod corners;
mod entry;
mod grants;
mod horizon;
mod parking;
mod queues;
mod robots;
mod spots;
mod stretch;
mod survey;
mod term;
mod waits;
mod ways;

use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use core::time::Duration;

use self::corners::Driven;
use self::grants::Marks;
use self::horizon::Horizon;
use self::robots::{Robots, Tracked};
use self::spots::Spots;
pub(crate) use self::survey::Survey;
use self::survey::Surveyor;
use self::term::{ROUND, Term};
use self::waits::{BLOCKED, Scene};
use super::message::{BodyNews, Claim, Report};
use super::order::{FloorError, FloorOrder, MAX_CLOSURES};
use super::pace::Pace;
use super::rules::Rules;
use super::table::{Base, Table};
use super::view::{FloorView, Holder};
use super::zones::Zones;
use crate::condition::{Blockage, Condition};
use crate::config::Config;
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::invalid::Invalid;
use crate::place::Place;
use crate::planted::{self, Bug};
use crate::resource::Resource;
use crate::store::Store;
use crate::task::Priority;
use crate::time::Time;

/// A view tells of waits from this length on.
const SHOWN: Duration = Duration::from_secs(3);
/// A robot that has come no nearer for so long is not on a way around its spots.
const ON_ITS_WAY: Duration = Duration::from_secs(10);
/// For this many robots without a way, one step of the planner looks whether spots are the cause. Each takes a search.
const CUT_OFF: usize = 4;

#[derive(Clone, Debug)]
pub(crate) struct Leader {
    rules: Rules,
    horizon: Horizon,
    marks: Marks,
    surveyor: Surveyor,
    state: State,
    /// How often planned moves have waited for each other in a circle, and were dropped.
    pub(crate) circles: u64,
}

/// All that a grant depends on. The planner only proposes, so two leaders with the same state count as equal.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct State {
    /// `None` while this witness does not lead.
    term: Option<Term>,
    robots: Robots,
    pace: Pace,
    spots: Spots,
    /// Counts the robots without a way that were looked at, so that each gets its turn.
    looked_at: usize,
    next_plan: Time,
    /// Whether the planner had nothing to do in its last step.
    rests: bool,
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
    pub(crate) fn new(mut rules: Rules, resources: &[Resource]) -> Result<Self, Invalid> {
        let zones = Zones::apply(&mut rules, resources)?;
        Ok(Leader {
            horizon: Horizon::new(&rules, zones)?,
            marks: Marks::new(&rules.roadmap),
            surveyor: Surveyor::default(),
            rules,
            state: State::default(),
            circles: 0,
        })
    }

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        let (state, term) = (&self.state, self.state.term.as_ref()?);
        let has_work = !term.is_writing() && (state.may_grant || term.has_changes);
        Some(if has_work {
            state.next_round.min(state.next_plan)
        } else {
            state.next_plan
        })
    }

    pub(crate) fn hear(&mut self, robot: RobotId, report: Report, cx: &mut Context<'_>) {
        let (state, rules, now) = (&mut self.state, &self.rules, cx.now.time);
        let has_room = state.robots.len() < cx.config.limits.robots || state.robots.contains_key(&robot);
        let is_valid = report
            .claim
            .is_none_or(|claim| Place::Point(claim.at).check().is_ok());
        if state.term.is_none() || !has_room || !is_valid {
            return;
        }
        // The claim comes first, because a report can tell both the end of one trip and the goal of the next.
        state.robots.entry(robot).or_insert(Tracked::new(now));
        if let Some(claim) = report.claim {
            let driven = state.take_claim(robot, claim, self.horizon.closures(), rules, now);
            if let Some(driven) = driven {
                self.horizon
                    .corners
                    .note(robot, &driven, &rules.roadmap, rules.usual_lane);
            }
        }
        let Some((term, tracked)) = state.term.as_ref().zip(state.robots.get_mut(&robot)) else {
            return;
        };
        let vertex = term.draft.bases.get(&robot).and_then(|base| base.vertex);
        if let Some((taken, free)) = tracked.end_trip(vertex, rules, cx) {
            state.pace.note(taken, free);
        }
        if tracked.hear(report, vertex, rules, cx) && core::mem::take(&mut state.rests) {
            state.next_plan = now;
        }
        term.answer(robot, tracked, state.pace.told, rules, cx);
    }

    /// Takes the news of a robot about its body.
    pub(crate) fn hear_body(&mut self, robot: RobotId, news: &BodyNews, now: Time) {
        let (State { robots, spots, .. }, rules) = (&mut self.state, &self.rules);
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
            spots.add(robot, found, rules, now);
        }
        if now.since(tracked.since) < ON_ITS_WAY {
            spots.renew(robot, found, now);
        }
    }

    /// Does what is due. `me` is this node, if it leads. `priority` gives that of a robot's most urgent task.
    pub(crate) fn step(
        &mut self,
        me: Option<NodeId>,
        priority: &dyn Fn(RobotId) -> Priority,
        store: &mut Store,
        cx: &mut Context<'_>,
    ) {
        let (state, rules, now) = (&mut self.state, &self.rules, cx.now.time);
        let Some(me) = me else {
            if state.term.is_some() {
                *state = State::default();
            }
            return;
        };
        if !state
            .term
            .as_mut()
            .is_some_and(|term| term.follow(store, &mut state.robots, rules, cx))
        {
            horizon::drop_all(&mut state.robots);
            state.term = Some(Term::begin(me, store, &mut state.robots, rules, cx));
            // The robots' reports must come first, or the planner takes all of them for obstacles.
            (state.next_plan, state.rests) = (now + cx.config.retry, false);
        }
        if now >= state.next_plan {
            self.plan(priority, cx);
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
            state.next_round = now + ROUND;
            state.may_grant = self
                .marks
                .grant(&mut term.draft, &mut state.robots, &self.rules.roadmap);
            term.has_changes |= state.may_grant;
            if !state.may_grant && state.waits_in_a_circle() {
                self.circles += 1;
                horizon::drop_all(&mut state.robots);
            }
            state.term.iter_mut().for_each(|term| term.write(store, cx));
        }
    }

    fn plan(&mut self, priority: &dyn Fn(RobotId) -> Priority, cx: &mut Context<'_>) {
        let (state, rules, now) = (&mut self.state, &self.rules, cx.now.time);
        let Some(term) = &mut state.term else { return };
        state.next_plan = now + Horizon::period(&state.robots, rules);
        let table = &mut term.draft;
        if table.waits_for.is_some() {
            if !table.is_complete(rules) {
                return;
            }
            (table.waits_for, term.has_changes) = (None, true);
        }
        let mut has_entered = false;
        for (robot, tracked) in &mut state.robots {
            let Some(base) = table.bases.get_mut(robot) else {
                continue;
            };
            if planted::is(Bug::ExpiringGrants) && now.since(tracked.heard) > cx.config.lease.guard() {
                base.remove();
            }
            if base.steps_left() == 0 {
                tracked.set_out = now;
            }
            has_entered |= match (base.vertex, base.beside) {
                _ if base.steps_left() > 0 || tracked.is_fixed(base, rules, now, cx.config) => false,
                (Some(vertex), _) => {
                    entry::leave_crowd(table, *robot, vertex, &self.horizon.zones, &rules.roadmap)
                }
                (None, Some(here)) if entry::enter(table, *robot, here, rules, cx) => {
                    // The lane that it was put on may be the one that it could not drive on.
                    if let Some((base, (_, goal))) = table.bases.get_mut(robot).zip(tracked.obstruction) {
                        state
                            .spots
                            .turn_back(base, here, goal, self.horizon.closures(), rules);
                    }
                    true
                }
                (None, _) => false,
            };
        }
        if has_entered {
            horizon::drop_all(&mut state.robots);
        }
        term.has_changes |= has_entered;
        state.spots.expire(now);
        state.rests = !self
            .horizon
            .step(table, state.spots.lanes(), &mut state.robots, rules, priority, cx);
        state.may_grant = state.robots.values().any(|robot| !robot.horizon.is_empty());
        state.let_through(self.horizon.closures(), rules, now);
    }

    /// `is_halted` tells whether a robot has confirmed a halt.
    pub(crate) fn order(
        &mut self,
        order: FloorOrder,
        is_halted: impl Fn(RobotId) -> bool,
        cx: &Context<'_>,
    ) -> Result<(), FloorError> {
        let State { term, robots, .. } = &mut self.state;
        let term = term.as_mut().ok_or(FloorError::NotLeader)?;
        let table = &mut term.draft;
        match order {
            FloorOrder::Start => table.waits_for = None,
            FloorOrder::Remove(robot) => {
                let base = table.bases.get_mut(&robot).ok_or(FloorError::UnknownRobot)?;
                let is_heard = |tracked: &Tracked| cx.now.time.since(tracked.heard) < cx.config.lease.guard();
                if robots.get(&robot).is_some_and(is_heard) && !is_halted(robot) {
                    return Err(FloorError::MayMove);
                }
                base.remove();
                robots.remove(&robot);
            }
            FloorOrder::Close(closure) => {
                table.closures.retain(|other| other.name != closure.name);
                if table.closures.len() == MAX_CLOSURES {
                    return Err(FloorError::TooManyClosures);
                }
                table.closures.push(closure);
            }
            FloorOrder::Open(name) => {
                let is_known = |table: &Table| table.closures.iter().any(|closure| closure.name == name);
                if !is_known(table) && !term.stored.as_ref().is_some_and(is_known) {
                    return Err(FloorError::UnknownClosure(name));
                }
                table.closures.retain(|closure| closure.name != name);
            }
        }
        term.has_changes = true;
        horizon::drop_all(robots);
        Ok(())
    }

    /// Why `robot` has come no nearer to its goal for long, if it has not.
    pub(crate) fn blockage(&self, robot: RobotId, now: Time, config: &Config) -> Option<Blockage> {
        self.scene(now, config)?
            .wait(robot, BLOCKED)
            .map(|(_, cause)| cause)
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
        let mut surveyor = core::mem::take(&mut self.surveyor);
        let scene = self.scene(cx.now.time, cx.config);
        let survey = scene.and_then(|scene| surveyor.survey(&scene, &self.horizon, condition));
        self.surveyor = surveyor;
        survey
    }

    pub(crate) fn view(&self, store: &Store, refused: Vec<RobotId>, now: Time, config: &Config) -> FloorView {
        let (rules, scene) = (&self.rules, self.scene(now, config));
        let table = Table::read(store, 0, rules);
        let holder = |(robot, base): (RobotId, &Base)| {
            let steps = base.steps(rules)?;
            Some(Holder {
                robot,
                way: [steps.start]
                    .into_iter()
                    .chain(steps.further.into_iter().flat_map(|step| step.points))
                    .collect(),
                is_silent: scene.as_ref().is_some_and(|scene| !scene.hears(robot)),
                wait: scene.as_ref().and_then(|scene| scene.wait(robot, SHOWN)),
            })
        };
        let lost = self.horizon.lost.iter();
        FloorView {
            is_started: table.waits_for.is_none(),
            expected: table.expected(rules),
            holders: table.holders().filter_map(holder).collect(),
            refused,
            lost: lost
                .map(|(vertex, span)| (rules.roadmap.point(*vertex), *span))
                .collect(),
            closures: table.closures,
        }
    }

    fn scene<'a>(&'a self, now: Time, config: &'a Config) -> Option<Scene<'a>> {
        Some(Scene {
            table: &self.state.term.as_ref()?.draft,
            robots: &self.state.robots,
            rules: &self.rules,
            config,
            now,
        })
    }
}

impl State {
    /// Frees what the robot has left, or takes its new claim. People have `closed` these lanes. Returns the lane that the
    /// robot has driven, if it reports just one.
    fn take_claim(
        &mut self,
        robot: RobotId,
        claim: Claim,
        closed: &[u32],
        rules: &Rules,
        now: Time,
    ) -> Option<Driven> {
        let (term, tracked) = self.term.as_mut().zip(self.robots.get_mut(&robot))?;
        let mut driven = None;
        let known = term.draft.claim_of(robot);
        term.note_loss(&claim);
        if term.has_gone_back(robot, &claim) {
            term.start_anew(rules);
            horizon::drop_all(&mut self.robots);
            return None;
        }
        let is_next = claim.id.table == known.table && claim.id.number == known.number.wrapping_add(1);
        if is_next {
            let base = term.draft.bases.entry(robot).or_default();
            *base = base.claimed(claim.id, claim.at, rules);
            if let Some((_, goal)) = tracked.obstruction {
                self.spots.turn_back(base, claim.at, goal, closed, rules);
            }
        } else {
            let base = term.draft.bases.get_mut(&robot).filter(|_| claim.id == known)?;
            let (first, lane) = (base.first, base.lanes.first().copied());
            let delay = tracked.delay(base, rules, now);
            if !base.advance(claim.reached, &rules.roadmap) {
                return None;
            }
            tracked.learn_slack(delay);
            driven = lane.filter(|_| base.first == first + 1).map(|lane| Driven {
                lane,
                next: base.lanes.first().copied(),
                taken: now.since(tracked.set_out),
                speed: tracked.speed(),
            });
        }
        (tracked.set_out, term.has_changes, self.may_grant) = (now, true, true);
        if is_next {
            horizon::drop_all(&mut self.robots);
        }
        driven
    }

    /// Lets robots try spots again around which they have no way.
    fn let_through(&mut self, closed: &[u32], rules: &Rules, now: Time) {
        let Some(term) = self.term.as_ref().filter(|_| !self.spots.lanes().is_empty()) else {
            return;
        };
        let trip = |(robot, tracked): (&RobotId, &Tracked)| {
            let start = term.draft.bases.get(robot)?.end(&rules.roadmap)?;
            Some((*robot, [start, tracked.goal.filter(|_| tracked.is_cut_off)?]))
        };
        let trips: Vec<(RobotId, [u32; 2])> = self.robots.iter().filter_map(trip).collect();
        for _ in 0..trips.len().min(CUT_OFF) {
            self.looked_at = self.looked_at.wrapping_add(1);
            let (robot, trip) = trips[self.looked_at % trips.len()];
            self.spots.let_through(robot, trip, closed, &rules.roadmap, now);
        }
    }

    /// After a round without a grant: whether moves are planned, and no robot drives that could free floor for them.
    fn waits_in_a_circle(&self) -> bool {
        let stands = |term: &Term| term.draft.bases.values().all(|base| base.steps_left() == 0);
        self.robots.values().any(|robot| !robot.horizon.is_empty()) && self.term.as_ref().is_some_and(stands)
    }
}
