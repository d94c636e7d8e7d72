//! The one robot loop: from what the node wants to what the body does, and back.

mod state;

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use core::time::Duration;

use super::body::{Body, Notice, Progress};
use super::lines::Lines;
use super::load_check::LoadCheck;
use super::query::{NodeAccess, Query, Reply, Standstill};
use super::retries::Retries;
use super::stage::{Goal, Job, Stage};
use crate::epoch::Epoch;
use crate::health::Level;
use crate::ids::TaskId;
use crate::ledger::Outcome;
use crate::ledger::commitment::work_number;
use crate::load::Load;
use crate::movement::{BodyNews, Intent, Way};
use crate::node::turn::Turn;
use crate::node::{Report, ReportError};
use crate::output::{Event, StopReason};
use crate::place::Place;
use crate::resource::{Change, Grant, Move, Purpose};
use crate::task::Task;
use crate::time::Time;

/// The longest time between two steps.
const LOOK: Duration = Duration::from_millis(50);
/// Keeps a body whose `time_left` is always zero from using a whole core.
const SHORTEST_LOOK: Duration = Duration::from_millis(1);
/// How often the node learns pose and battery of an idle body.
const TELL: Duration = Duration::from_millis(250);
/// How often a waiting robot asks for its way again, if no grant wakes it. Each question searches the map.
const ASK_AGAIN: Duration = Duration::from_secs(1);
const NO_VERTEX: &str = "the stop is not at a vertex of the roadmap";
const FALLS_SHORT: &str =
    "the body stops further from its points than the tolerance of traffic control allows";
/// The component of a body's health that decides whether the body may move.
const SAFETY: &str = "safety";

/// Carries out a node's orders with a [`Body`]. It has no clock, no I/O and no node of its own.
///
/// A [`Pilot`](super::Pilot) has one. Use it directly if the node runs elsewhere, such as on a thread of its own. Pass
/// every event of the node to [`handle_event`](Self::handle_event), in order. Then call [`step`](Self::step), and again
/// at the time that [`wake`](Self::wake) returns. `now` is the time of any monotonic clock.
///
/// The executor reports pose, battery and the progress of tasks. It asks for the permit in each step, and for resources
/// before each drive. Under [traffic control](crate::movement) it keeps the body on granted floor.
/// It repeats a drive that is [blocked](Progress::Blocked). When in doubt it halts the body and
/// [says why](Self::standstill). It also halts the body when it is created and when it is dropped.
#[derive(Debug)]
pub struct Executor<B: Body> {
    body: B,
    goal: Goal,
    stage: Stage,
    /// Why the node's last reply allows no motion.
    doubt: Option<Standstill>,
    /// A report that the node has not answered. Nothing goes on before it has.
    unsent: Option<(TaskId, Report)>,
    /// The task for which the body has picked up or put down just before a halt, until the node knows.
    loaded: Option<(TaskId, Report)>,
    /// Whether the executor has moved on to the next stop for that report.
    has_left_stop: bool,
    /// Whether the node waits for the end of work that changes the load.
    is_load_open: bool,
    /// The number of the latest work.
    work: u64,
    looked: Time,
    /// The hash of a new map, until the node has it.
    map: Option<u64>,
    is_suspended: bool,
    /// Whether the body's last reading of [`SAFETY`] was an error, or said that there is no reading.
    is_unsafe: bool,
    /// The epoch of the resources that the robot holds for its way.
    grant: Option<u64>,
    lacks_path: bool,
    /// How often the resources of the node had changed at its last reply.
    resource_changes: u64,
    /// What traffic control allowed last. `None` in a fleet without it.
    way: Option<Way>,
    /// Whether that may have changed since.
    is_way_stale: bool,
    lines: Lines,
    /// Whether the robot has yet to give back a stretch of floor that was for its former goal.
    has_spare_floor: bool,
    retries: Retries,
    load: LoadCheck,
    /// The number of people's latest order to stand still or to go on.
    order: u64,
    /// Where and when the present drive began, and the same of one that has just arrived, with its end.
    set_out: Option<(Place, Time)>,
    driven: Option<([Place; 2], Duration)>,
    /// Whether the body has not been seen standing since its last drive.
    may_roll: bool,
    is_busy: bool,
    stepped: Time,
    next_tell: Time,
}

impl<B: Body> Executor<B> {
    /// Creates an executor, and halts `body`: it may still follow a command of an earlier process.
    pub fn new(mut body: B) -> Self {
        body.halt();
        Executor {
            body,
            goal: Goal::Idle,
            stage: Stage::Ask,
            doubt: None,
            unsent: None,
            loaded: None,
            has_left_stop: false,
            is_load_open: false,
            work: 0,
            looked: Time::ZERO,
            map: None,
            is_suspended: false,
            is_unsafe: false,
            grant: None,
            lacks_path: false,
            resource_changes: 0,
            way: None,
            is_way_stale: false,
            lines: Lines::default(),
            has_spare_floor: false,
            retries: Retries::default(),
            load: LoadCheck::default(),
            order: 0,
            set_out: None,
            driven: None,
            may_roll: true,
            is_busy: false,
            stepped: Time::ZERO,
            next_tell: Time::ZERO,
        }
    }

    /// Obeys an event of the node. An order to stop reaches the body at once, all others with the next step.
    pub fn handle_event(&mut self, now: Time, event: &Event) {
        match event {
            Event::Start {
                task,
                epoch,
                stops_done,
            } => self.start(now, task, *epoch, *stops_done as usize),
            Event::Stop { task, why } if self.task() == Some(*task) => self.stop(Some(why.clone())),
            Event::Charge { at } => self.head_for(Goal::Charger(*at)),
            Event::Retreat { at } => self.head_for(Goal::Refuge(*at)),
            Event::Halted
            | Event::Resource {
                purpose: Purpose::Way | Purpose::Charging,
                change: Change::Lost,
            } => match self.goal {
                // A `Stop` follows, with the reason.
                Goal::Task(_) => self.halt(),
                _ => self.head_for(Goal::Idle),
            },
            Event::Resource {
                purpose: Purpose::Way,
                change: Change::Granted(_),
            } if matches!(self.stage, Stage::Wait(_)) => self.stage = Stage::Ask,
            // The settings of the fleet may have resources that the node did not know before.
            Event::Joined { .. } if self.stage == Stage::Rest => self.stage = Stage::Ask,
            Event::Together(_) if matches!(self.stage, Stage::AtStop(Standstill::Team, _)) => {
                self.stage = Stage::AtStop(Standstill::Team, now);
            }
            Event::Committed(_) if matches!(self.stage, Stage::AtStop(Standstill::Commitment, _)) => {
                self.stage = Stage::AtStop(Standstill::Commitment, now);
            }
            Event::Way => {
                (self.is_way_stale, self.next_tell) = (true, now);
                if matches!(self.stage, Stage::Wait(_)) {
                    self.stage = Stage::Ask;
                }
            }
            Event::Parameters(parameters) => {
                // A drive at two speeds tells nothing of stops and turns.
                self.set_out = None;
                self.body.configure(parameters);
            }
            _ => {}
        }
    }

    /// Checks that the body may go on, looks at it, and gives it the next command if that is due.
    pub fn step(&mut self, now: Time, node: &mut impl NodeAccess) {
        (self.stepped, self.is_way_stale) = (now, false);
        self.read_safety(now);
        // The check comes first, because a body may act while it is looked at.
        if !matches!(self.stage, Stage::Rest | Stage::Wait(_) | Stage::Blocked(_)) || now >= self.next_tell {
            self.check(now, node);
        }
        self.report_load(node);
        let progress = self.body.look(now);
        self.looked = now;
        self.is_busy = progress == Progress::Busy;
        self.may_roll &= self.is_busy;
        if self.is_held_back() {
            return;
        }
        match (self.stage, progress) {
            (Stage::Rest, _) => {}
            (Stage::Wait(until) | Stage::Blocked(until), _) if now < until => {}
            // To ask may release a resource, into which a braking body could still roll.
            (Stage::Ask | Stage::Wait(_) | Stage::Blocked(_), Progress::Busy) if self.grant.is_some() => {}
            (Stage::Ask | Stage::Wait(_) | Stage::Blocked(_), _) => self.ask_way(now, node),
            (Stage::Follow { grant }, Progress::Busy) => {
                // A body must be told of resources before a drive that leads into them.
                let is_told = self.grant.is_none() || self.grant == grant;
                if let Some(Way::Drive(path)) = self.way.as_ref().filter(|_| is_told) {
                    self.lines.extend(path, &mut self.body);
                }
            }
            (_, Progress::Busy) => {}
            (Stage::AtStop(..), _) => self.begin(now, node),
            (Stage::Work, Progress::Failed(reason) | Progress::Blocked(reason))
            | (_, Progress::Impossible(reason)) => self.fail(now, reason, node),
            (_, Progress::Failed(reason)) => self.stop_short(now, reason, false, node),
            (_, Progress::Blocked(reason)) => self.stop_short(now, reason, true, node),
            (Stage::Follow { .. }, Progress::Finished) => self.ask_way(now, node),
            (Stage::Drive { to, is_last, .. }, Progress::Finished) => {
                self.driven = self
                    .set_out
                    .take()
                    .map(|(from, since)| ([from, to], now.since(since)));
                match is_last {
                    true => self.begin(now, node),
                    false => self.ask_way(now, node),
                }
            }
            (Stage::Work, Progress::Finished) => self.finish(now, node),
        }
    }

    /// Follows a new map, which the node's [`Travel`](crate::Travel) has already. A body that drives is halted, and its
    /// way is asked for again. The next step tells the node the pose and the [`hash`](crate::Node::set_map).
    pub fn set_map(&mut self, now: Time, hash: u64) {
        (self.map, self.next_tell) = (Some(hash), now);
        if matches!(
            self.stage,
            Stage::Drive { .. } | Stage::Follow { .. } | Stage::Rest
        ) {
            self.halt();
        }
    }

    /// Halts the body and gives back the task in hand, if there is one. The next step tells the node.
    pub fn give_back(&mut self) {
        if let Some(task) = self.task() {
            self.end(&Notice::GivenBack);
            self.unsent = Some((task, Report::GiveBack));
        }
    }

    /// Halts the body and forgets its goal, because the program ends. Dropping the executor does the same.
    pub fn shut_down(&mut self) {
        self.stop(None);
    }

    /// Halts the body. It keeps its goal, and sets out again when it may.
    fn halt(&mut self) {
        // The work may have ended since the last look, and must not be done twice. A body that acts while it is looked
        // at gets no more time for that.
        let loads = |job: &&Job| self.stage == Stage::Work && job.task.stops()[job.stop].load != Load::ZERO;
        if let Some(task) = self.job().filter(loads).map(|job| job.task.id())
            && self.body.look(self.looked) == Progress::Finished
        {
            self.loaded = Some((task, self.stop_done()));
        }
        self.body.halt();
        (self.stage, self.is_busy) = (Stage::Ask, false);
    }

    fn end(&mut self, notice: &Notice) {
        self.has_spare_floor |= self.follows_a_stretch();
        self.halt();
        (self.goal, self.doubt) = (Goal::Idle, None);
        self.retries.end_trip();
        self.body.notice(notice);
    }

    fn stop(&mut self, why: Option<StopReason>) {
        self.has_spare_floor |= self.follows_a_stretch();
        match self.job().map(|job| job.permitted) {
            Some(permitted) => self.end(&Notice::Stopped { why, permitted }),
            None => self.halt(),
        }
        self.goal = Goal::Idle;
    }

    fn head_for(&mut self, goal: Goal) {
        self.stop(Some(StopReason::Revoked));
        self.retries.end_trip();
        // The doubt may have been about the former goal. The next step checks before it moves the body.
        (self.goal, self.doubt) = (goal, None);
    }

    fn start(&mut self, now: Time, task: &Arc<Task>, epoch: Epoch, stops_done: usize) {
        self.head_for(Goal::Task(Job {
            task: task.clone(),
            epoch,
            stop: stops_done.min(task.stops().len() - 1),
            permitted: now,
        }));
        let task = task.id();
        self.unsent.take_if(|(reported, _)| *reported == task);
        self.body.notice(&Notice::Started { task, epoch });
    }

    fn read_safety(&mut self, now: Time) {
        let readings = self.body.health();
        if let Some(safety) = readings.iter().rfind(|status| status.name == SAFETY)
            && self.is_unsafe != (safety.level >= Level::Error)
        {
            (self.is_unsafe, self.next_tell) = (!self.is_unsafe, now);
        }
    }

    /// Tells the node the state of the body, makes `call` if the node allows, and halts the body if the node has a doubt.
    fn exchange<R: Send + 'static>(
        &mut self,
        now: Time,
        node: &mut impl NodeAccess,
        call: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Option<(Reply, Option<R>)> {
        let task = |job: &Job| (job.task.id(), job.epoch, job.task.stops()[job.stop].place);
        let pose = self.body.pose();
        let query = Query {
            pose,
            battery: self.body.battery(),
            is_unsafe: self.is_unsafe,
            map: self.map,
            is_suspended: self.is_suspended,
            task: self.job().map(task),
            intent: match (self.stage, self.goal.place()) {
                (Stage::AtStop(..) | Stage::Work | Stage::Blocked(_), _) => Intent::Stand,
                _ if self.has_spare_floor => Intent::Stand,
                (_, goal) => goal.and_then(Place::point).map_or(Intent::Idle, Intent::Goal),
            },
            is_still: !self.may_roll,
            stops_by_itself: self.body.stops_by_itself(),
            drive: match self.stage {
                Stage::Drive { to, .. } => Some(to),
                _ => None,
            },
            resource_changes: self.resource_changes,
            news: BodyNews {
                stops_at_ends: self.lines.stops_at_corners(),
                obstruction: self.retries.news(now, pose.place.point()),
                mismatch: self.load.mismatch(now),
            },
            driven: self.driven.take(),
        };
        let Some((mut reply, result)) = node.with_turn(move |turn| query.run(turn, call)) else {
            // The query may still run, and suspend the robot.
            self.is_suspended |= pose.check().is_err();
            self.set_doubt(Some(Standstill::Node));
            return None;
        };
        (self.map, self.is_suspended, self.next_tell) = (None, reply.is_suspended, now + TELL);
        self.grant = reply.grant.as_ref().map(|grant| grant.epoch);
        (self.lacks_path, self.is_load_open) = (reply.lacks_path, reply.is_load_open);
        self.has_spare_floor &= self.may_roll;
        self.compare_load(now, reply.carries);
        if core::mem::replace(&mut self.order, reply.order) != reply.order {
            self.retries.begin_anew(now);
            if let Stage::Blocked(until) = &mut self.stage {
                *until = now;
            }
        }
        self.set_doubt(reply.doubt);
        self.set_way(reply.way.take());
        self.follow_resources(&reply);
        if let (Goal::Task(job), None) = (&mut self.goal, reply.doubt) {
            job.permitted = now;
        }
        if reply.doubt.is_none() && !self.has_lost_resource(&reply) && !self.has_lost_charger(&reply) {
            self.body.renew(reply.left);
        }
        Some((reply, result))
    }

    fn compare_load(&mut self, now: Time, (surely, perhaps): (bool, bool)) {
        // The node has yet to hear of work that has just ended.
        let is_changing = self.stage == Stage::Work && !self.is_charging();
        let is_changing = is_changing || self.loaded.is_some() || self.unsent.is_some();
        // The node is in doubt as soon as it has announced the next work, which may be long before that begins.
        let surely = surely || (!self.is_load_open && self.job().is_some_and(Job::has_load));
        let carries = (surely && !is_changing, perhaps || is_changing);
        self.load.compare(now, self.body.load(), carries);
    }

    fn set_way(&mut self, way: Option<Way>) {
        match self.stage {
            // A robot can set out before it has learned that its fleet has traffic control.
            Stage::Drive { .. } if way.is_some() => self.halt(),
            Stage::Follow { .. } if !self.lines.are_part_of(way.as_ref()) => self.halt(),
            Stage::Rest if matches!(way, Some(Way::Drive(_) | Way::Resource(_))) => self.stage = Stage::Ask,
            _ => {}
        }
        self.way = way;
    }

    /// The node's last answer on the way may be for other resources than it has now.
    fn follow_resources(&mut self, reply: &Reply) {
        if core::mem::replace(&mut self.resource_changes, reply.resource_changes) == reply.resource_changes {
            return;
        }
        match self.stage {
            Stage::Drive { .. } if reply.is_drive_barred => self.halt(),
            Stage::Rest | Stage::Wait(_) => self.stage = Stage::Ask,
            _ => {}
        }
    }

    fn set_doubt(&mut self, doubt: Option<Standstill>) {
        // The robot may hold resources, which it must use or release at once.
        if (self.doubt, doubt) == (Some(Standstill::Safety), None) && matches!(self.stage, Stage::Wait(_)) {
            self.stage = Stage::Ask;
        }
        // Only a robot without a goal lets go of the way ahead. The node repeats the retreat when the check passes.
        if doubt == Some(Standstill::Safety) && matches!(self.goal, Goal::Refuge(_)) {
            self.goal = Goal::Idle;
        }
        self.doubt = doubt;
        // A body on its charger stands already, and should not run flat there.
        let is_active = matches!(
            self.stage,
            Stage::Drive { .. } | Stage::Follow { .. } | Stage::AtStop(..) | Stage::Work
        );
        if doubt.is_some() && is_active && !self.is_charging() {
            self.halt();
        }
    }

    /// The node's events stop the body in time. This check covers events that are late, and a node that hangs.
    fn check(&mut self, now: Time, node: &mut impl NodeAccess) {
        self.report_load(node);
        if self.loaded.is_some() || (self.unsent.is_some() && self.send(node).is_none()) {
            return self.set_doubt(Some(Standstill::Node));
        }
        let Some((reply, _)) = self.exchange(now, node, |_| ()) else {
            return;
        };
        reply.settle(&mut self.body, node);
        if self.has_lost_resource(&reply) {
            self.halt();
        }
        if self.has_lost_charger(&reply) {
            self.goal = Goal::Idle;
            self.halt();
        }
        // A charge takes long, and another charger may be free.
        if reply.is_goal_taken && matches!(self.goal, Goal::Charger(_)) {
            self.fail(now, "another robot stands on the charger".into(), node);
        }
        // A `Stop` is usually on its way with the reason. But while the journal fails, it can overtake its `Start`.
        if !reply.is_in_hand && self.job().is_some_and(|job| now > job.permitted + ASK_AGAIN) {
            self.head_for(Goal::Idle);
        }
    }

    /// Tells the node of work that has ended just before a halt.
    fn report_load(&mut self, node: &mut impl NodeAccess) {
        let Some((task, report)) = self.loaded.clone() else {
            return;
        };
        let is_taken = node.with_turn(move |turn| turn.report(task, report).is_ok());
        match is_taken {
            Some(_) => self.loaded = None,
            None => self.set_doubt(Some(Standstill::Node)),
        }
        // A call without an answer may still run. The node then refuses the repeat, although it has left the stop.
        if is_taken != Some(false) && self.task() == Some(task) && !self.has_left_stop {
            self.has_left_stop = true;
            self.leave_stop();
        }
        self.has_left_stop &= self.loaded.is_some();
    }

    fn stop_done(&mut self) -> Report {
        self.body.result().map_or(Report::StopDone, Report::StopDoneWith)
    }

    /// Sends the unsent report. Returns whether the node took it, or `None` without an answer.
    fn send(&mut self, node: &mut impl NodeAccess) -> Option<bool> {
        let (task, report) = self.unsent.clone()?;
        // The node may get a report twice. It then refuses the second.
        let is_taken = node.with_turn(move |turn| turn.report(task, report).is_ok())?;
        self.unsent = None;
        Some(is_taken)
    }

    fn ask_way(&mut self, now: Time, node: &mut impl NodeAccess) {
        let goal = self.goal.place();
        self.stage = Stage::Ask;
        let ask = move |turn: &mut Turn<'_>| match turn.node.keeps_to_grants() {
            true => Move::Wait,
            false => turn.next_move(goal),
        };
        let Some((reply, Some(answer))) = self.exchange(now, node, ask) else {
            return;
        };
        if let Some(way) = self.way.clone() {
            return self.take_way(now, &way, reply.grant.as_ref(), node);
        }
        let (to, is_last) = match (answer, goal) {
            // A body that still brakes may roll into a resource, which it must then leave.
            (Move::Direct, None) if self.is_busy => return self.stage = Stage::Wait(now + LOOK),
            (Move::Direct, None) => return self.stage = Stage::Rest,
            _ if reply.doubt.is_some() => return self.stage = Stage::Wait(now + ASK_AGAIN),
            (Move::Direct, Some(goal)) => (goal, true),
            (Move::Via(place), _) => (place, false),
            (Move::Forbidden(name), _) if self.job().is_some() => {
                return self.fail(now, format!("the robot may not use {name}"), node);
            }
            (Move::Wait | Move::Forbidden(_), _) => return self.stage = Stage::Wait(now + ASK_AGAIN),
        };
        if let Some(grant) = &reply.grant {
            self.body.enter(grant);
        }
        self.set_out = Some((self.body.pose().place, now));
        self.body.drive(to);
        let grant = self.grant;
        (self.stage, self.may_roll) = (Stage::Drive { to, is_last, grant }, true);
    }

    /// The body has no command, and traffic control allows `way`.
    fn take_way(&mut self, now: Time, way: &Way, grant: Option<&Grant>, node: &mut impl NodeAccess) {
        match (way, self.goal.place()) {
            // Where it comes to stand decides where it can go on from.
            _ if self.may_roll => self.stage = Stage::Wait(now + LOOK),
            (Way::NoVertex, _) | (_, Some(Place::Site(_))) => self.fail(now, NO_VERTEX.into(), node),
            (Way::Drive(path), _) if self.lines.falls_short(path) => self.fail(now, FALLS_SHORT.into(), node),
            (Way::Drive(path), _) => {
                grant.iter().for_each(|grant| self.body.enter(grant));
                self.lines.begin(path, &mut self.body);
                (self.stage, self.may_roll) = (Stage::Follow { grant: self.grant }, true);
            }
            (Way::Arrived, _) => {
                self.begin(now, node);
                // The next step tells the leader that the robot cannot make way now.
                self.is_way_stale = true;
            }
            (Way::End | Way::Wait | Way::Strayed, None) => self.stage = Stage::Rest,
            _ => self.stage = Stage::Wait(now + ASK_AGAIN),
        }
    }

    /// The body is at its goal.
    fn begin(&mut self, now: Time, node: &mut impl NodeAccess) {
        self.retries.end_trip();
        match &self.goal {
            Goal::Task(_) if self.load.differs() => self.stage = Stage::AtStop(Standstill::Load, now + TELL),
            Goal::Task(job) => self.begin_work(now, job.task.clone(), job.stop, node),
            Goal::Charger(_) => {
                let reply = self.exchange(now, node, |_| ());
                if let Some((reply, _)) = reply.filter(|_| self.doubt.is_none()) {
                    self.body.charge(reply.charge_to);
                    self.stage = Stage::Work;
                }
            }
            Goal::Refuge(_) | Goal::Idle => self.head_for(Goal::Idle),
        }
    }

    fn begin_work(&mut self, now: Time, task: Arc<Task>, stop: usize, node: &mut impl NodeAccess) {
        let id = task.id();
        let stops_by_itself = self.body.stops_by_itself();
        let ready = Report::Ready { stops_by_itself };
        let answer = self.exchange(now, node, move |turn| turn.report(id, ready));
        let Some((reply, Some(result))) = answer.filter(|_| self.doubt.is_none()) else {
            return;
        };
        self.stage = match result {
            // After a halt of the executor's own, the node still takes the work for begun.
            Ok(()) | Err(ReportError::OutOfOrder) if !reply.lacks_resource => {
                if stop == 0 {
                    self.body.notice(&Notice::Begun);
                }
                let epoch = self.job().map_or(0, |job| job.epoch.count.into());
                self.work = reply.work.unwrap_or_else(|| work_number(id, epoch, stop as u32));
                self.body.number_work(self.work);
                self.body.work(&task, stop);
                Stage::Work
            }
            Err(ReportError::NotReleased) => {
                Stage::AtStop(Standstill::Release, now + reply.until(task.release()))
            }
            Err(ReportError::NotCommitted) => Stage::AtStop(Standstill::Commitment, now + ASK_AGAIN),
            Err(ReportError::NotTogether) => Stage::AtStop(Standstill::Team, Time::NEVER),
            _ => Stage::Wait(now + ASK_AGAIN),
        };
    }

    /// The body has finished its work at a stop, or has charged.
    fn finish(&mut self, now: Time, node: &mut impl NodeAccess) {
        let Some(task) = self.task() else {
            // The node must see the full level before the battery loses some of it.
            self.exchange(now, node, |turn| turn.leave_charger());
            return self.head_for(Goal::Idle);
        };
        self.unsent = Some((task, self.stop_done()));
        self.stage = Stage::Ask;
        match self.send(node) {
            // The node has stopped the task at this very moment, and its event is on the way.
            Some(false) => self.halt(),
            _ => self.leave_stop(),
        }
    }

    fn leave_stop(&mut self) {
        match &mut self.goal {
            Goal::Task(job) if job.stop + 1 < job.task.stops().len() => {
                job.stop += 1;
                self.halt();
            }
            _ => self.end(&Notice::Done),
        }
    }

    /// A drive has ended before its goal. The body `is_sure` that something is in its way, or has only failed.
    fn stop_short(&mut self, now: Time, reason: String, is_sure: bool, node: &mut impl NodeAccess) {
        let here = self.body.pose().check().ok().and_then(|pose| pose.place.point());
        let goal = self.goal.place().and_then(Place::point);
        let again = here.map(|here| self.retries.note(now, here, goal, &reason));
        let is_patient = !self.retries.has_lost_patience(now);
        // For a charger or a way out, the node may know another.
        let tries_again = match &self.goal {
            Goal::Task(job) => is_sure || is_patient || job.has_load(),
            Goal::Charger(_) | Goal::Refuge(_) => is_sure && is_patient,
            Goal::Idle => self.way.is_some(),
        };
        self.halt();
        self.stage = Stage::Blocked(again.unwrap_or(now));
        // Also a robot that gives up tells of the spot, so that its next way leads around it.
        self.exchange(now, node, |_| ());
        match again.is_some() && tries_again {
            true => self.body.notice(&Notice::Blocked(reason)),
            false => self.fail(now, reason, node),
        }
    }

    fn fail(&mut self, now: Time, reason: String, node: &mut impl NodeAccess) {
        match &self.goal {
            Goal::Task(job) => {
                // A failure says that the load is as before. The way back to halted work tells nothing of that.
                let (task, is_at_work) = (job.task.id(), self.stage == Stage::Work);
                let is_unknown = !is_at_work
                    || self
                        .body
                        .outcome(self.work)
                        .is_some_and(|it| it != Outcome::NotDone);
                let report = match self.is_load_open && is_unknown {
                    true => Report::GiveBack,
                    false => Report::Failed(reason.clone()),
                };
                self.unsent = Some((task, report));
                self.end(&Notice::Failed(reason));
                self.send(node);
            }
            Goal::Charger(_) => {
                self.end(&Notice::CannotCharge(reason));
                node.with_turn(|turn| turn.leave_charger());
            }
            Goal::Refuge(_) => self.head_for(Goal::Idle),
            Goal::Idle => {
                self.halt();
                self.exchange(now, node, |turn| turn.node.cannot_leave(turn.now, turn.travel));
                self.stage = Stage::Wait(now + ASK_AGAIN);
            }
        }
    }
}

impl<B: Body> Drop for Executor<B> {
    fn drop(&mut self) {
        self.shut_down();
    }
}
