//! Drives a robot of ROS 2 with the action `NavigateToPose`, which Nav2 serves.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use super::abort::{Cause, reason};
use super::action::{Action, GoalProgress, with_reason};
use super::latest::Latest;
use super::message::action::{Feedback, SendGoal};
use super::message::{GoalState, Pose, PoseStamped, Time};
use super::readiness::{Readiness, Setback, Verdict, no_server};
use super::service::Service;

/// Metres within which a robot keeps its heading. Nav2 stops up to this far from a goal, in any direction.
const NEAR: f64 = 0.25;
/// Silence of the server after which people should know of it.
const WARNING: Duration = Duration::from_secs(5);
/// Age up to which the last feedback says where a drive has ended. Nav2 sends a hundred a second.
const FRESH: Duration = Duration::from_secs(2);

/// How a [`Navigator`] gets on with its goal.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Drive {
    /// The robot stands still, and has no goal.
    Idle,
    /// The robot is on its way, or is being asked to go, or to stop.
    Busy,
    /// The robot has arrived at its goal.
    Arrived,
    /// The robot has given up, for this reason.
    Failed(String),
}

/// Drives one robot of ROS 2 to poses, one after the other. [`Ros2Node::navigator`](super::Ros2Node::navigator) makes it.
///
/// No call waits for the robot: call [`look`](Self::look) often, and it does what is due. If the robot's server dies on the
/// way, the navigator asks the next one for the rest.
#[derive(Debug)]
pub struct Navigator {
    frame: String,
    feedback: Latest<Feedback>,
    follows_life_cycle: bool,
    tolerance: f64,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    action: Action,
    /// The latest pose that was measured.
    pose: Option<Pose>,
    /// When it came.
    measured: Option<Instant>,
    /// When it was measured, by the robot's clock. Zero if that is unknown.
    stamp: Time,
    /// Whether that pose has come since the robot last set out.
    has_new_pose: bool,
    /// The goal that the server has reached since that pose. It only gives the direction of the next drive.
    reached: Option<Pose>,
    /// Where the robot is driving to.
    goal: Option<SendGoal>,
    /// When the last feedback for that goal came, and the metres that were left.
    left: Option<(Instant, f64)>,
    /// How the drive has ended. It stays so until the next command.
    end: Option<Drive>,
    /// Why, if the robot has given up or has stopped short.
    cause: Option<Cause>,
    /// Whether the goal was sent in place of a running one.
    is_replacement: bool,
    readiness: Readiness,
}

impl Navigator {
    pub(super) fn new(action: Action, feedback: Latest<Feedback>, get_state: Service, frame: String) -> Self {
        Navigator {
            frame,
            feedback,
            follows_life_cycle: false,
            tolerance: f64::INFINITY,
            state: Mutex::new(State {
                action,
                pose: None,
                has_new_pose: false,
                reached: None,
                goal: None,
                left: None,
                end: None,
                cause: None,
                is_replacement: false,
                measured: None,
                stamp: Time::default(),
                readiness: Readiness::new(get_state),
            }),
        }
    }

    /// Makes a drive wait for a server that is not active, however long that takes. Without this, a drive fails as soon
    /// as the server refuses or aborts its goal, which Nav2 does during each start and pause.
    ///
    /// The navigator asks `bt_navigator/get_state` once a second. If the server is active, an abort fails the drive at once,
    /// and refusals and [faults](Cause::Fault) fail it after the patience.
    /// A server without that service counts as active once it has accepted a goal.
    #[must_use]
    pub const fn with_life_cycle(mut self) -> Self {
        self.follows_life_cycle = true;
        self
    }

    /// Makes a drive fail if the server reports success, and its feedback of the last two seconds is more than `metres`
    /// from the goal. Nav2 reports success at the nearest free place if the goal is blocked.
    #[must_use]
    pub const fn with_tolerance(mut self, metres: f64) -> Self {
        self.tolerance = metres;
        self
    }

    /// Returns why the robot cannot drive now: its server is away, or is not active. Call this often, also at rest.
    pub fn obstacle(&self, now: Instant) -> Option<String> {
        let State {
            action, readiness, ..
        } = &mut *self.lock();
        readiness.poll(action, now);
        readiness.obstacle(action, now)
    }

    /// Sends the robot to a point, in metres. There it faces the direction of travel. A former goal is cancelled first.
    pub fn drive(&self, x: f64, y: f64, now: Instant) {
        let measured = self.pose();
        let start = self.lock().reached.clone().or(measured);
        let heading = start.map_or(0.0, |from| {
            let (dx, dy) = (x - from.position.x, y - from.position.y);
            match dx.hypot(dy) > NEAR {
                true => dy.atan2(dx),
                false => from.orientation.heading(),
            }
        });
        self.drive_facing(x, y, heading, now);
    }

    /// Like [`drive`](Self::drive), with the heading at the goal: in radians, counter-clockwise from the x axis.
    pub fn drive_facing(&self, x: f64, y: f64, heading: f64, now: Instant) {
        let (request, mut state) = (self.request(x, y, heading), self.lock());
        self.read_feedback(&mut state, now);
        state.has_new_pose = false;
        state.action.start(&request, now);
        state.begin(Some(request));
    }

    /// Like [`drive_facing`](Self::drive_facing), but the former goal is not cancelled. Nav2 takes the new one in its
    /// place, and the robot need not stop. If the server refuses that, the former goal is cancelled after all.
    ///
    /// Nav2 plans only once a second. If the old path ends first, the new goal succeeds there. It is then sent once more.
    pub fn replace_goal(&self, x: f64, y: f64, heading: f64, now: Instant) {
        let (request, mut state) = (self.request(x, y, heading), self.lock());
        state.action.replace(&request, now);
        state.begin(Some(request));
        state.is_replacement = true;
    }

    /// Returns why the drive has [failed](Drive::Failed). `None` if it was refused or cancelled, or found no server.
    pub fn cause(&self) -> Option<Cause> {
        self.lock().cause
    }

    fn request(&self, x: f64, y: f64, heading: f64) -> SendGoal {
        let mut request = SendGoal::default();
        request.pose.header.frame_id.clone_from(&self.frame);
        request.pose.pose = Pose::on_floor(x, y, heading);
        request
    }

    /// Cancels the goal. [`look`](Self::look) tells when the robot stands still.
    pub fn stop(&self, now: Instant) {
        let mut state = self.lock();
        state.action.stop(now);
        state.begin(None);
    }

    /// Returns whether the robot may still follow a goal. [`look`](Self::look) stops waiting for a silent server, and this does not.
    pub fn may_move(&self) -> bool {
        self.lock().action.has_open_goal()
    }

    /// Returns where the robot was last measured: from its feedback, or [`set_pose`](Self::set_pose).
    ///
    /// An arrival does not change it, because Nav2 also reports success beside a goal.
    pub fn pose(&self) -> Option<Pose> {
        let mut state = self.lock();
        self.read_feedback(&mut state, Instant::now());
        state.pose.clone()
    }

    /// Tells the navigator where the robot is. A robot at rest sends no feedback.
    pub fn set_pose(&self, pose: Pose) {
        self.lock().measure(pose, Time::default(), Instant::now());
    }

    /// Like [`set_pose`](Self::set_pose), but ignores a pose that was measured before the one that has just come. AMCL
    /// publishes the pose at the time of its scan, which the feedback may have overtaken.
    pub fn set_stamped_pose(&self, pose: PoseStamped, now: Instant) {
        self.lock().measure(pose.pose, pose.header.stamp, now);
    }

    /// Returns when the navigator got its latest [`pose`](Self::pose).
    pub fn measured(&self) -> Option<Instant> {
        self.lock().measured
    }

    /// Returns whether a pose has come since the robot last set out. A short drive may have no feedback.
    pub fn has_new_pose(&self) -> bool {
        self.lock().has_new_pose
    }

    /// Returns how the robot gets on, and asks again what was not answered.
    pub fn look(&self, now: Instant) -> Drive {
        let state = &mut *self.lock();
        self.read_feedback(state, now);
        if self.follows_life_cycle {
            state.readiness.poll(&mut state.action, now);
        }
        let progress = state.action.poll(now);
        if let Some(end) = &state.end {
            return end.clone();
        }
        let end = match progress {
            GoalProgress::Idle => return Drive::Idle,
            GoalProgress::Busy => return Drive::Busy,
            GoalProgress::Refused if self.tries_again(state, Setback::Refused, now) => return Drive::Busy,
            GoalProgress::Ended(GoalState::Succeeded, _) if state.repeats_replacement(now) => {
                return Drive::Busy;
            }
            GoalProgress::Ended(GoalState::Succeeded, _) => self.arrive(state, now),
            GoalProgress::Ended(GoalState::Canceled, reply) => {
                Drive::Failed(with_reason("somebody cancelled the drive", &reason(&reply)))
            }
            GoalProgress::Ended(_, reply) => {
                let cause = Cause::of(&reply);
                let setback = if cause == Cause::Fault {
                    Setback::Faulted
                } else {
                    Setback::Aborted
                };
                if self.tries_again(state, setback, now) {
                    return Drive::Busy;
                }
                state.cause = Some(cause);
                Drive::Failed(with_reason("the robot gave up the drive", &reason(&reply)))
            }
            GoalProgress::Refused => Drive::Failed("the robot does not accept the goal".into()),
            GoalProgress::Forgotten | GoalProgress::NoServer => Drive::Failed(no_server(&state.action)),
        };
        state.end.insert(end).clone()
    }

    /// Returns a warning for people while the server has not answered for five seconds. The drive has not failed yet.
    pub fn warning(&self, now: Instant) -> Option<String> {
        let action = &self.lock().action;
        (action.silence(now) > WARNING).then(|| no_server(action))
    }

    /// Returns whether the drive goes on despite the setback.
    fn tries_again(&self, state: &mut State, setback: Setback, now: Instant) -> bool {
        let Some(goal) = state.goal.as_ref().filter(|_| self.follows_life_cycle) else {
            return false;
        };
        let verdict = state.readiness.judge(setback, &mut state.action, now);
        if verdict == Verdict::SendAgain {
            state.action.start(goal, now);
        }
        verdict != Verdict::Fail
    }

    fn arrive(&self, state: &mut State, now: Instant) -> Drive {
        let tolerance = self.tolerance;
        let is_short = |(at, left): &(Instant, f64)| now.duration_since(*at) <= FRESH && *left > tolerance;
        if let Some((_, left)) = state.left.filter(is_short) {
            state.cause = Some(Cause::Unknown);
            return Drive::Failed(format!(
                "the robot has stopped {left:.2} m from its goal, and may be {tolerance} m off: the goal may be blocked, or the tolerance (ros2.goal_tolerance) too small"
            ));
        }
        state.reached = state.goal.take().map(|goal| goal.pose.pose);
        Drive::Arrived
    }

    fn read_feedback(&self, state: &mut State, now: Instant) {
        if let Some(Ok(feedback)) = self.feedback.take_published() {
            let is_wanted = state.action.on_feedback(&feedback.goal_id, now);
            if feedback.pose.is_in(&self.frame) {
                if let Some(goal) = state.goal.as_ref().filter(|_| is_wanted) {
                    let (to, at) = (&goal.pose.pose.position, &feedback.pose.pose.position);
                    state.left = Some((now, (to.x - at.x).hypot(to.y - at.y)));
                }
                state.measure(feedback.pose.pose, feedback.pose.header.stamp, now);
            }
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn measure(&mut self, pose: Pose, stamp: Time, now: Instant) {
        let is_older =
            stamp != Time::default() && (stamp.sec, stamp.nanosec) < (self.stamp.sec, self.stamp.nanosec);
        // The robot's clock can be set back, so a stamp bars others only for a while.
        if is_older && self.measured.is_some_and(|at| now.duration_since(at) <= FRESH) {
            return;
        }
        (self.pose, self.measured, self.stamp) = (Some(pose), Some(now), stamp);
        (self.has_new_pose, self.reached) = (true, None);
    }

    fn begin(&mut self, goal: Option<SendGoal>) {
        (self.goal, self.left, self.end) = (goal, None, None);
        (self.cause, self.is_replacement) = (None, false);
        self.readiness.begin();
    }

    /// Sends the goal again if its success may be that of the goal that it has replaced. Returns whether it did.
    fn repeats_replacement(&mut self, now: Instant) -> bool {
        let is_in_doubt =
            std::mem::take(&mut self.is_replacement) && self.left.is_none_or(|(_, left)| left > NEAR);
        let Some(goal) = self.goal.as_ref().filter(|_| is_in_doubt) else {
            return false;
        };
        self.action.start(goal, now);
        self.left = None;
        true
    }
}
