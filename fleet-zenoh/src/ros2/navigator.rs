//! Drives a robot of ROS 2 with the action `NavigateToPose`, which Nav2 serves.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use super::action::{Action, Progress, with_reason};
use super::cdr;
use super::latest::Latest;
use super::message::action::{Feedback, SendGoal};
use super::message::{GoalState, Pose};

/// Metres within which a robot keeps its heading. Nav2 stops up to so far from a goal, in any direction.
const NEAR: f64 = 0.25;
/// Silence of the server after which people should know of it.
const WARNING: Duration = Duration::from_secs(5);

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
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    action: Action,
    pose: Option<Pose>,
    /// Where the robot is driving to.
    goal: Option<Pose>,
}

impl Navigator {
    pub(super) const fn new(action: Action, feedback: Latest<Feedback>, frame: String) -> Self {
        let (pose, goal) = (None, None);
        Navigator {
            frame,
            feedback,
            state: Mutex::new(State { action, pose, goal }),
        }
    }

    /// Sends the robot to a point, in metres. There it faces the direction of travel. A former goal is cancelled first.
    pub fn drive(&self, x: f64, y: f64, now: Instant) {
        let heading = self.pose().map_or(0.0, |from| {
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
        let mut request = SendGoal::default();
        request.pose.header.frame_id.clone_from(&self.frame);
        request.pose.pose = Pose::on_floor(x, y, heading);
        let mut state = self.lock();
        state.action.start(&request, now);
        state.goal = Some(request.pose.pose);
    }

    /// Cancels the goal. [`look`](Self::look) tells when the robot stands still.
    pub fn stop(&self, now: Instant) {
        self.lock().action.stop(now);
    }

    /// Returns where the robot is: from its feedback, the goal that it has reached, or [`set_pose`](Self::set_pose).
    pub fn pose(&self) -> Option<Pose> {
        let mut state = self.lock();
        self.read_feedback(&mut state, Instant::now());
        state.pose.clone()
    }

    /// Tells the navigator where the robot is. A robot at rest sends no feedback.
    pub fn set_pose(&self, pose: Pose) {
        self.lock().pose = Some(pose);
    }

    /// Returns how the robot gets on, and asks again what was not answered.
    pub fn look(&self, now: Instant) -> Drive {
        let mut state = self.lock();
        self.read_feedback(&mut state, now);
        Drive::Failed(match state.action.poll(now) {
            Progress::Idle => return Drive::Idle,
            Progress::Busy => return Drive::Busy,
            Progress::Ended(GoalState::Succeeded, _) => {
                // The last feedback is from before the arrival, and a short drive may have none.
                state.pose = state.goal.take().or(state.pose.take());
                return Drive::Arrived;
            }
            Progress::Ended(GoalState::Canceled, reply) => {
                with_reason("somebody cancelled the drive", &reason(&reply))
            }
            Progress::Ended(_, reply) => with_reason("the robot gave up the drive", &reason(&reply)),
            Progress::Refused => "the robot does not accept the goal".into(),
            Progress::Forgotten | Progress::NoServer => no_server(&state.action),
        })
    }

    /// Returns a warning for people while the server has not answered for five seconds. The drive has not failed yet.
    pub fn warning(&self, now: Instant) -> Option<String> {
        let action = &self.lock().action;
        (action.silence(now) > WARNING).then(|| no_server(action))
    }

    fn read_feedback(&self, state: &mut State, now: Instant) {
        if let Some(Ok(feedback)) = self.feedback.take_published() {
            state.action.hear_feedback(&feedback.goal_id, now);
            if feedback.pose.is_in(&self.frame) {
                state.pose = Some(feedback.pose.pose);
            }
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn no_server(action: &Action) -> String {
    let key = action.key();
    format!(
        "no server of NavigateToPose answers at {key}: check the router, the namespace, and the domain or bridge"
    )
}

/// Why a drive ended, from its result. Humble sends no code and no text, and Iron no text.
fn reason(reply: &[u8]) -> String {
    match cdr::decode_start::<(GoalState, u16, String)>(reply) {
        Ok((_, code @ 1.., text)) if text.is_empty() => format!("error code {code}"),
        Ok((_, _, text)) => text,
        Err(_) => String::new(),
    }
}
