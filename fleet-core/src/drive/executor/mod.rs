//! The one robot loop: from what the node wants to what the body does, and back.

mod events;

use alloc::format;
use alloc::string::String;
use core::time::Duration;

use super::arrival::{Arrival, LEAVES_ROOM, adjustment};
use super::body::{Body, Notice, Progress};
use super::command::BodyCommand;
use super::course::Course;
use super::doubts::{Doubts, TELL};
use super::load_check::LoadCheck;
use super::machine::{Machine, NOWHERE};
use super::query::{NodeAccess, Query, Reply, Standstill};
use super::reports::Reports;
use super::retries::Retries;
use super::stage::{ASK_AGAIN, Goal, Job, LOOK, Stage};
use super::trip::{Next, Trip};
use super::wind_down::WindDown;
use super::work::{self, Start, Work};
use crate::ids::TaskId;
use crate::load::Load;
use crate::movement::{BodyNews, Intent, Posture, Way};
use crate::node::turn::Turn;
use crate::node::{Report, ReportError};
use crate::output::StopReason;
use crate::place::{Place, Pose};
use crate::resource::Move;
use crate::time::Time;

/// Keeps a body whose `time_left` is always zero from using a whole core.
const SHORTEST_LOOK: Duration = Duration::from_millis(1);
const FORGOTTEN: &str = "the body does not know how its halted work has ended";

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
    machine: Machine<B>,
    goal: Goal,
    stage: Stage,
    stepped: Time,
    doubts: Doubts,
    arrival: Arrival,
    course: Course,
    trip: Trip,
    retries: Retries,
    work: Work,
    wind_down: WindDown,
    load: LoadCheck,
    reports: Reports,
    /// Whether the body has ever had own prices.
    has_priced: bool,
}

impl<B: Body> Executor<B> {
    /// Creates an executor, and halts `body`: it may still follow a command of an earlier process.
    pub fn new(body: B) -> Self {
        Executor {
            machine: Machine::new(body),
            goal: Goal::Idle,
            stage: Stage::Ask,
            stepped: Time::ZERO,
            doubts: Doubts::default(),
            arrival: Arrival::default(),
            course: Course::default(),
            trip: Trip::default(),
            retries: Retries::default(),
            work: Work::default(),
            wind_down: WindDown::None,
            load: LoadCheck::default(),
            reports: Reports::default(),
            has_priced: false,
        }
    }

    /// Checks that the body may go on, looks at it, and gives it the next command if that is due.
    pub fn step(&mut self, now: Time, node: &mut impl NodeAccess) {
        self.stepped = now;
        self.course.set_stale(false);
        self.note_pick(now);
        self.doubts.read(now, &self.machine.body_mut().health());
        // The check comes first, because a body may act while it is looked at.
        if !matches!(self.stage, Stage::Rest | Stage::Wait(_) | Stage::Blocked(_))
            || self.doubts.is_due(now)
            || self.machine.has_news()
        {
            self.check(now, node);
        }
        self.report_load(node);
        match self.work.take_doubt() {
            Some((task, reason)) if self.task() == Some(task) => self.give_back_in_doubt(reason),
            // The robot has lost the task meanwhile, and must not go on with it later.
            Some((task, reason)) => self.reports.add_late(task, Report::InDoubt(reason)),
            None => {}
        }
        let progress = self.machine.look(now);
        self.wind_down.note_look(now, &progress, self.machine.body_mut());
        if self.machine.has_news() {
            return self.check(now, node);
        }
        if self.is_held_back() {
            return;
        }
        if self.course.gives_up_stretch(now, &self.goal, &progress) {
            return self.halt();
        }
        match (self.stage, progress) {
            (Stage::Rest, _) => {}
            (Stage::Wait(until) | Stage::Blocked(until), _) if now < until => {}
            // To ask may release a resource, into which a braking body could still roll.
            (Stage::Ask | Stage::Wait(_) | Stage::Blocked(_), Progress::Busy)
                if self.course.grant().is_some() => {}
            (Stage::Ask | Stage::Wait(_) | Stage::Blocked(_), _) => self.ask_way(now, node),
            (Stage::Follow { grant }, Progress::Busy) => {
                // A body must be told of resources before a drive that leads into them.
                let is_told = self.course.grant().is_none_or(|held| Some(held) == grant);
                if let Some(Way::Drive(path)) = self.course.way().filter(|_| is_told) {
                    self.trip.extend(path, &self.goal, &mut self.machine);
                }
            }
            (_, Progress::Busy) => {}
            (Stage::AtStop(..), _) => self.begin(now, node),
            (Stage::Work, Progress::InDoubt(reason)) if self.goal.job().is_some_and(Job::waits_in_doubt) => {
                self.give_back_in_doubt(reason);
            }
            (
                Stage::Work,
                Progress::Failed(reason) | Progress::Blocked(reason) | Progress::InDoubt(reason),
            )
            | (_, Progress::Impossible(reason)) => self.fail(now, reason, node),
            (_, Progress::Failed(reason) | Progress::InDoubt(reason)) => {
                self.stop_short(now, reason, false, node)
            }
            (_, Progress::Blocked(reason)) => self.stop_short(now, reason, true, node),
            (Stage::Follow { .. } | Stage::Drive { .. }, Progress::Finished) => {
                let next = self.trip.end_drive(now, self.stage, &mut self.machine);
                self.go_on(now, next, node);
            }
            (Stage::Turn, Progress::Finished) => self.begin(now, node),
            (Stage::Work, Progress::Finished) => self.finish(now, node),
        }
    }

    /// Follows a new map, which the node's [`Travel`](crate::Travel) has already. A body that drives is halted, and its
    /// way is asked for again. The next step tells the node the pose and the [`hash`](crate::Node::set_map).
    pub fn set_map(&mut self, now: Time, hash: u64) {
        self.doubts.set_map(now, hash);
        self.machine.note_new_map();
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
            self.reports.add(task, Report::GiveBack);
        }
    }

    /// Halts the body and forgets its goal, because the program ends. Dropping the executor does the same.
    pub fn shut_down(&mut self) {
        self.stop(None);
    }

    /// Returns the latest time for the next [`step`](Self::step): at most 50 ms after the last one.
    pub fn wake(&self) -> Time {
        let left = self.machine.body().time_left().unwrap_or(LOOK);
        self.due().min(self.stepped + left.clamp(SHORTEST_LOOK, LOOK))
    }

    /// Returns the task in hand.
    pub fn task(&self) -> Option<TaskId> {
        self.goal.job().map(|job| job.task.id())
    }

    /// Returns whether the body has nothing to do, stands still, and is in no resource.
    pub fn is_at_rest(&self) -> bool {
        self.stage == Stage::Rest && !self.machine.motion().is_busy()
    }

    /// Returns why the body must stand still. `None` if nothing keeps it.
    pub fn standstill(&self) -> Option<Standstill> {
        let has_wrong_load = !self.doubts.is_unsafe() && self.load.mismatch(self.stepped).is_some();
        match self.doubts.get() {
            Some(Standstill::Safety) if has_wrong_load => Some(Standstill::Load),
            None if self.wind_down.goes_on() => Some(Standstill::Work),
            None if self.arrival.has_just_strayed(self.stepped) => Some(Standstill::OffWay),
            doubt => doubt.or(self.course.standstill(self.stage)),
        }
    }

    /// Returns the body.
    pub const fn body(&self) -> &B {
        &self.machine.body().body
    }

    /// Returns the body, to feed it with readings. Leave its commands to the executor.
    pub const fn body_mut(&mut self) -> &mut B {
        &mut self.machine.body_mut().body
    }

    /// Reads the pose for a node that acts before the next step. It is not valid while the robot has none, or doubts it.
    pub(crate) fn read_pose(&mut self, now: Time) -> Pose {
        self.note_pick(now);
        self.machine.read(now);
        self.machine.pose().unwrap_or(NOWHERE.into())
    }

    #[cfg(feature = "sim")]
    pub(crate) fn goal(&self) -> Option<Place> {
        self.goal.place()
    }

    #[cfg(feature = "sim")]
    pub(crate) const fn needs_charger(&self) -> bool {
        matches!(self.goal, Goal::Charger(_))
    }

    #[cfg(feature = "sim")]
    pub(crate) const fn has_load_to_report(&self) -> bool {
        self.reports.has_late()
    }

    /// When a step is due although the body has not finished and no event has come.
    pub(crate) fn due(&self) -> Time {
        let (is_busy, later) = (self.machine.motion().is_busy(), self.stepped + ASK_AGAIN);
        match self.stage {
            _ if self.course.is_stale() => self.stepped,
            // A robot that may move again must say that it can make way.
            Stage::Rest if self.course.way().is_some() => later,
            Stage::Follow { .. } => self.course.stretch_deadline(),
            Stage::Drive { .. } | Stage::Turn | Stage::Work | Stage::Rest => Time::NEVER,
            _ if self.is_held_back() || (is_busy && self.course.grant().is_some()) => later,
            Stage::Ask => self.stepped,
            Stage::AtStop(..) if is_busy => later,
            Stage::Wait(until) | Stage::Blocked(until) | Stage::AtStop(_, until) => until,
        }
    }

    const fn is_charging(&self) -> bool {
        matches!((&self.goal, self.stage), (Goal::Charger(_), Stage::Work))
    }

    const fn is_held_back(&self) -> bool {
        self.wind_down.goes_on() || self.goal.is_held_back_by(self.doubts.get())
    }

    /// Whether the node has given up the charger, so that another robot may get it.
    const fn has_lost_charger(&self, reply: &Reply) -> bool {
        matches!(self.goal, Goal::Charger(_)) && !reply.may_charge && !self.is_charging()
    }

    /// Halts the body. It keeps its goal, and sets out again when it may.
    fn halt(&mut self) {
        // The work may have ended since the last look, and must not be done twice.
        let job = self
            .goal
            .job()
            .filter(|job| self.stage == Stage::Work && job.has_effect());
        if let Some(task) = job.map(|job| job.task.id()) {
            match self.machine.look_again() {
                Progress::Finished => self
                    .reports
                    .add_late(task, work::success(self.machine.body_mut())),
                Progress::InDoubt(reason) => self.work.note_doubt(task, reason),
                _ => {}
            }
        }
        if self.stage == Stage::Work && !self.is_charging() {
            self.wind_down = WindDown::Halted;
            self.work.note_halt();
        }
        self.course.note_stop();
        self.machine.halt();
        self.stage = Stage::Ask;
    }

    /// The node would take a failure to mean that nothing was done.
    fn give_back_in_doubt(&mut self, reason: String) {
        let Some(task) = self.task() else { return };
        self.machine.body_mut().notice(&Notice::InDoubt(reason.clone()));
        self.end(&Notice::GivenBack);
        self.reports.add(task, Report::InDoubt(reason));
        // The halt has found the same doubt again.
        self.work.take_doubt();
    }

    /// Halts the body, which leaves its goal.
    fn break_off(&mut self) {
        // Such a robot may hold far more floor than the rules want it to have ahead.
        if self.trip.lines().stops_at_corners() && matches!(self.stage, Stage::Follow { .. }) {
            self.course.leave_stretch();
        }
        self.halt();
        self.goal = Goal::Idle;
    }

    fn end(&mut self, notice: &Notice) {
        self.break_off();
        self.doubts.set(None);
        self.retries.end_trip();
        self.machine.body_mut().notice(notice);
    }

    fn stop(&mut self, why: Option<StopReason>) {
        match self.goal.job().map(|job| job.permitted) {
            Some(permitted) => self.end(&Notice::Stopped { why, permitted }),
            None => self.break_off(),
        }
    }

    fn head_for(&mut self, goal: Goal) {
        self.stop(Some(StopReason::Revoked));
        self.retries.end_trip();
        // The doubt may have been about the former goal. The next step checks before it moves the body.
        self.doubts.set(None);
        (self.goal, self.arrival) = (goal, Arrival::default());
    }

    /// Tells the node the state of the body, makes `call` if the node allows, and halts the body if the node has a doubt.
    fn exchange<R: Send + 'static>(
        &mut self,
        now: Time,
        node: &mut impl NodeAccess,
        call: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Option<(Reply, Option<R>)> {
        let query = self.query(now);
        let Some((mut reply, result)) = node.with_turn(move |turn| query.run(turn, call)) else {
            self.doubts.note_silence(self.machine.state().pose.is_some());
            self.set_doubt(Some(Standstill::Node));
            return None;
        };
        self.doubts.note_reply(now, &reply);
        self.work.note_reply(&reply);
        self.machine.note_bearings(reply.bearings);
        let has_new_resources = self
            .course
            .note_reply(&mut reply, self.machine.motion().is_still());
        self.compare_load(now, reply.carries);
        if self.retries.note_order(now, reply.order) && matches!(self.stage, Stage::Blocked(_)) {
            self.stage = Stage::Blocked(now);
        }
        self.set_doubt(reply.doubt);
        self.follow_course(has_new_resources, reply.is_drive_barred);
        self.machine
            .limit_speed(self.course.way(), reply.bearings.top_speed);
        if let (Goal::Task(job), None, true) = (&mut self.goal, reply.doubt, reply.is_in_hand) {
            job.permitted = now;
        }
        if reply.doubt.is_none()
            && !reply.is_way_barred
            && !self.course.has_lost_resource(self.stage, &reply)
            && !self.has_lost_charger(&reply)
        {
            self.machine.body_mut().renew(reply.left);
        }
        Some((reply, result))
    }

    /// Call this before the body is read, so that a load which it has picked up is not taken for a fall.
    fn note_pick(&mut self, now: Time) {
        let picks = |job: &Job| !job.task.stops()[job.stop].load.fits(&Load::default());
        if matches!(self.stage, Stage::Work) && self.goal.job().is_some_and(picks) {
            self.machine.note_pick(now);
        }
    }

    fn query(&mut self, now: Time) -> Query {
        self.machine.read(now);
        let task = |job: &Job| (job.task.id(), job.epoch, job.task.stops()[job.stop].place);
        let (state, motion) = (*self.machine.state(), self.machine.motion());
        let is_at_stop = self.wind_down.goes_on() || motion.may_be_in_dock(state.footprint);
        let intent = match self.course.has_spare_floor() || is_at_stop {
            true => Intent::Stand,
            false => self.goal.intent(self.stage),
        };
        let pricing = self.machine.body().pricing();
        self.has_priced |= pricing.is_some();
        Query {
            state,
            pricing: self.has_priced.then_some(pricing),
            is_unsafe: self.doubts.is_unsafe(),
            is_overdue: self.wind_down.is_overdue(now),
            map: self.doubts.new_map(),
            is_suspended: self.doubts.is_suspended(),
            task: self.goal.job().map(task),
            posture: Posture {
                intent,
                ..self.machine.posture(now)
            },
            stands: (motion.has_stopped() || state.is_paused) && !self.stage.is_active(),
            is_pushed: self.machine.is_pushed(now),
            has_charger: matches!(self.goal, Goal::Charger(_)),
            is_charging: self.is_charging(),
            follows_grant: matches!(self.stage, Stage::Follow { .. }),
            drive: self.stage.drives_to(),
            resource_changes: self.course.resource_changes(),
            news: BodyNews {
                stops_at_ends: self.trip.lines().stops_at_corners(),
                obstruction: self.retries.news(now, self.machine.here()),
                mismatch: self.load.mismatch(now),
                trouble: self.machine.take_trouble(),
            },
            driven: self.machine.take_driven(),
        }
    }

    fn compare_load(&mut self, now: Time, (surely, perhaps): (bool, bool)) {
        // The node has yet to hear of work that has just ended.
        let is_changing = self.stage == Stage::Work && !self.is_charging();
        let is_changing = is_changing || self.reports.has_late() || self.reports.has_unsent();
        let surely = surely || self.work.surely_carries(self.goal.job());
        self.load.expect((surely && !is_changing, perhaps || is_changing));
        self.load.compare(now, self.machine.state().load);
    }

    fn follow_course(&mut self, has_new_resources: bool, is_drive_barred: bool) {
        let way = self.course.way();
        match self.stage {
            // A robot can set out before it has learned that its fleet has traffic control.
            Stage::Drive { .. } if way.is_some() || (has_new_resources && is_drive_barred) => self.halt(),
            Stage::Follow { .. } if !self.trip.lines().are_part_of(way) => self.halt(),
            Stage::Turn | Stage::AtStop(..) if self.course.lacks_room() => self.halt(),
            Stage::Work
                if self
                    .arrival
                    .has_left(self.stepped, self.machine.here(), &self.course) =>
            {
                self.halt()
            }
            Stage::Rest if matches!(way, Some(Way::Drive(_) | Way::Resource(_))) => self.stage = Stage::Ask,
            // The node's last answer on the way may be for other resources than it has now.
            Stage::Rest | Stage::Wait(_) if has_new_resources => self.stage = Stage::Ask,
            _ => {}
        }
    }

    fn set_doubt(&mut self, doubt: Option<Standstill>) {
        let before = self.doubts.set(doubt);
        // The robot may hold resources, which it must use or release at once.
        if (before, doubt) == (Some(Standstill::Safety), None) && matches!(self.stage, Stage::Wait(_)) {
            self.stage = Stage::Ask;
        }
        // Only a robot without a goal lets go of the way ahead. The node repeats the retreat when the check passes.
        if doubt == Some(Standstill::Safety) && matches!(self.goal, Goal::Refuge(_)) {
            self.goal = Goal::Idle;
        }
        // A body on its charger stands already, and should not run flat there.
        if doubt.is_some_and(|doubt| doubt.needs_person() || !self.is_charging()) && self.stage.is_active() {
            self.halt();
        }
    }

    /// The node's events stop the body in time. This check covers events that are late, and a node that hangs.
    fn check(&mut self, now: Time, node: &mut impl NodeAccess) {
        self.report_load(node);
        if self.reports.has_late() || (self.reports.has_unsent() && self.reports.send(node).is_none()) {
            return self.set_doubt(Some(Standstill::Node));
        }
        let Some((reply, _)) = self.exchange(now, node, |_| ()) else {
            return;
        };
        reply.settle(self.machine.body_mut(), node);
        if self.course.has_lost_resource(self.stage, &reply) {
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
        // Such a robot must not keep a charger from the others.
        if let (Some(doubt), Goal::Charger(_)) = (reply.doubt.filter(|it| it.needs_person()), &self.goal) {
            self.fail(now, format!("{doubt}"), node);
            self.doubts.set(Some(doubt));
        }
        // A `Stop` is usually on its way with the reason. But while the journal fails, it can overtake its `Start`.
        if !reply.is_in_hand && self.goal.job().is_some_and(|job| now > job.permitted + ASK_AGAIN) {
            self.head_for(Goal::Idle);
        }
    }

    /// Tells the node of work that has ended just before a halt.
    fn report_load(&mut self, node: &mut impl NodeAccess) {
        let leaves = self.reports.send_late(self.task(), node);
        if self.reports.has_late() {
            self.set_doubt(Some(Standstill::Node));
        }
        if leaves {
            self.leave_stop();
        }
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
        self.course.set_may_stay(goal.is_none() && answer == Move::Direct);
        let (goal, machine) = (&self.goal, &mut self.machine);
        let next = match self.course.way() {
            Some(way) => self.trip.take_way(now, (way, &reply), goal, machine),
            None => self.trip.take_move(now, (answer, &reply), goal, machine),
        };
        // The next step tells the leader that the robot cannot make way now, or tells the node that the body has set out.
        self.course
            .set_stale(matches!(next, Next::Begin | Next::Stage(Stage::Drive { .. })));
        self.go_on(now, next, node);
    }

    fn go_on(&mut self, now: Time, next: Next, node: &mut impl NodeAccess) {
        match next {
            Next::Stage(stage) => self.stage = stage,
            Next::AskWay => self.ask_way(now, node),
            Next::Begin => self.begin(now, node),
            Next::StopShort(reason) => self.stop_short(now, reason, false, node),
            Next::Fail(reason) => self.fail(now, reason, node),
        }
    }

    /// The body is at its goal.
    fn begin(&mut self, now: Time, node: &mut impl NodeAccess) {
        let turn = adjustment(
            self.machine.state(),
            self.machine.sent_to(),
            self.goal.heading(),
            &self.course,
        );
        // A body gets one try, because some tell no heading.
        let turn = turn
            .filter(|_| self.goal.job().is_some() && !matches!(self.stage, Stage::Turn | Stage::AtStop(..)));
        if turn.is_some_and(|turn| self.machine.turn(now, turn)) {
            return self.stage = Stage::Turn;
        }
        self.retries.end_trip();
        self.arrival
            .begin_work(self.machine.here(), self.course.tolerance(), self.machine.state());
        // The body may have told its load together with its arrival. Once the work has begun, any load would pass.
        self.load.compare(now, self.machine.state().load);
        match &self.goal {
            _ if self.arrival.keeps_leaving() => self.fail(now, LEAVES_ROOM.into(), node),
            Goal::Task(_) if self.load.differs() => self.stage = Stage::AtStop(Standstill::Load, now + TELL),
            Goal::Task(job) => self.begin_work(now, job.task.id(), node),
            Goal::Charger(_) => {
                let reply = self.exchange(now, node, |turn| turn.begin_charge());
                if let Some((reply, _)) =
                    reply.filter(|_| self.doubts.get().is_none() && !self.course.lacks_room())
                {
                    self.machine.body_mut().obey(BodyCommand::Charge(reply.charge_to));
                    self.stage = Stage::Work;
                }
            }
            Goal::Refuge(_) | Goal::Idle => self.head_for(Goal::Idle),
        }
    }

    fn begin_work(&mut self, now: Time, task: TaskId, node: &mut impl NodeAccess) {
        let stops_by_itself = self.machine.state().stops_by_itself == Some(true);
        let ready = Report::Ready { stops_by_itself };
        let answer = self.exchange(now, node, move |turn| turn.report(task, ready));
        let (Some((reply, Some(result))), Some(job), None) = (answer, self.goal.job(), self.doubts.get())
        else {
            return;
        };
        self.stage = match result {
            // After a halt of the executor's own, the node still takes the work for begun.
            Ok(()) | Err(ReportError::OutOfOrder) if !reply.lacks_resource && !self.course.lacks_room() => {
                match self.work.start(
                    job,
                    &reply,
                    self.machine.motion().is_busy(),
                    self.machine.body_mut(),
                ) {
                    Start::Begun => Stage::Work,
                    Start::Later => Stage::AtStop(Standstill::Work, now + ASK_AGAIN),
                    Start::InDoubt => return self.give_back_in_doubt(FORGOTTEN.into()),
                    Start::Done => return self.finish(now, node),
                }
            }
            Err(ReportError::NotReleased) => {
                Stage::AtStop(Standstill::Release, now + reply.until(job.task.release()))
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
            self.exchange(now, node, |turn| turn.finish_charge());
            return self.head_for(Goal::Idle);
        };
        match work::success(self.machine.body_mut()) {
            Report::InDoubt(reason) => return self.give_back_in_doubt(reason),
            done => self.reports.add(task, done),
        }
        self.stage = Stage::Ask;
        match self.reports.send(node) {
            // The node has stopped the task at this very moment, and its event is on the way.
            Some(false) => self.halt(),
            _ => self.leave_stop(),
        }
    }

    fn leave_stop(&mut self) {
        self.work.leave_stop();
        self.arrival = Arrival::default();
        match &mut self.goal {
            Goal::Task(job) if job.stop + 1 < job.task.stops().len() => {
                job.stop += 1;
                self.halt();
            }
            _ => self.end(&Notice::Done),
        }
    }

    /// A drive has ended before its goal. Either something is in its way (`is_blocked`), or it has only failed.
    fn stop_short(&mut self, now: Time, reason: String, is_blocked: bool, node: &mut impl NodeAccess) {
        let here = self.machine.here();
        let goal = self.goal.place().and_then(Place::point);
        let again = here.map(|here| self.retries.note(now, here, goal, &reason));
        let is_patient = !self.retries.has_lost_patience(now);
        let has_traffic = self.course.way().is_some();
        let tries_again = self.goal.is_tried_again(is_blocked, is_patient, has_traffic);
        self.halt();
        self.stage = Stage::Blocked(again.unwrap_or(now));
        // Also a robot that gives up tells of the spot, so that its next way leads around it.
        self.exchange(now, node, |_| ());
        match again.is_some() && tries_again {
            true => self.machine.body_mut().notice(&Notice::Blocked(reason)),
            false => self.fail(now, reason, node),
        }
    }

    fn fail(&mut self, now: Time, reason: String, node: &mut impl NodeAccess) {
        match &self.goal {
            Goal::Task(job) => {
                let report =
                    self.work
                        .failure(reason.clone(), self.stage == Stage::Work, self.machine.body_mut());
                self.reports.add(job.task.id(), report);
                self.end(&Notice::Failed(reason));
                self.reports.send(node);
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
