//! Whether the server of `NavigateToPose` can drive, and whose fault it is if it does not.
//!
//! Nav2 makes its action server when it is configured. It refuses each goal until it is active, and aborts its goal when it
//! stops being active. Its service `get_state` tells these cases from a goal that has failed.

use std::time::{Duration, Instant};

use super::action::Action;
use super::cdr::{self, Text};
use super::service::{Answer, Call, Service};

/// Time between two questions to the server, and between two tries of a goal.
const RETRY: Duration = Duration::from_secs(1);
/// How long a server may take to answer, and how long it may be away before the robot is not ready.
const ANSWER: Duration = Duration::from_secs(5);
/// How long a robot is not ready after a refusal that nothing explains. Then it tries another task.
const PAUSE: Duration = Duration::from_secs(5);
/// `PRIMARY_STATE_ACTIVE` of `lifecycle_msgs/msg/State`.
const ACTIVE: u8 = 3;

#[derive(Clone, PartialEq, Eq, Debug)]
enum Server {
    /// Since this time. `None` if it was never there.
    Absent(Option<Instant>),
    /// With the name of its state.
    Inactive(String),
    Active,
    /// It answers, and tells no state.
    Plain,
}

#[derive(Debug)]
enum Question {
    Due(Instant),
    State(Call),
    Presence(Call),
}

/// How a server has ended a goal without arriving.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Setback {
    Refused,
    Aborted,
    /// It has aborted the goal for a fault that may pass.
    Faulted,
}

/// What follows from a [`Setback`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Verdict {
    Wait,
    SendAgain,
    Fail,
}

#[derive(Debug)]
pub(super) struct Readiness {
    get_state: Service,
    server: Server,
    question: Question,
    /// When the present setback came, and whether the server was asked since.
    setback: Option<(Instant, bool)>,
    /// Since when a server that should work refuses the present goal, or has faults with it.
    refused: Option<Instant>,
    /// When a server that may not be active has last refused a goal.
    unexplained: Option<Instant>,
}

impl Readiness {
    pub(super) fn new(get_state: Service) -> Self {
        Readiness {
            get_state,
            server: Server::Absent(None),
            question: Question::Due(Instant::now()),
            setback: None,
            refused: None,
            unexplained: None,
        }
    }

    /// Forgets the setbacks of the former goal.
    pub(super) const fn begin(&mut self) {
        (self.setback, self.refused) = (None, None);
    }

    /// Reads the server's answer, and asks again when that is due.
    pub(super) fn poll(&mut self, action: &mut Action, now: Instant) {
        match &self.question {
            Question::Due(due) if now >= *due => self.ask(),
            Question::Due(_) => {}
            Question::State(call) => match call.poll() {
                Answer::Pending => {}
                Answer::Reply(reply) => match cdr::decode_start::<(u8, Text)>(&reply) {
                    Ok((ACTIVE, _)) => self.learn(Server::Active, now),
                    Ok((_, Text(label))) => self.learn(Server::Inactive(label), now),
                    Err(_) => self.question = Question::Presence(action.probe()),
                },
                // Some servers log each probe, so one that gives no cause for doubt gets none.
                Answer::Lost if self.is_trusted(action, now) => self.question = Question::Due(now + RETRY),
                Answer::Lost => self.question = Question::Presence(action.probe()),
            },
            Question::Presence(call) => match (call.poll(), &self.server) {
                (Answer::Pending, _) => {}
                (Answer::Reply(_), _) => self.learn(Server::Plain, now),
                (Answer::Lost, Server::Absent(since)) => self.learn(Server::Absent(*since), now),
                (Answer::Lost, _) => self.learn(Server::Absent(Some(now)), now),
            },
        }
        match self.server {
            // Before it is configured, Nav2 has no action server that could give a sign of life.
            Server::Inactive(_) => action.renew_patience(now),
            Server::Absent(_) => action.distrust(),
            Server::Active | Server::Plain => {}
        }
    }

    /// Says what to do about the setback with which the goal has ended. Call it until the verdict is not `Wait`.
    pub(super) fn judge(&mut self, setback: Setback, action: &mut Action, now: Instant) -> Verdict {
        let Some((since, is_asked)) = self.setback else {
            // An earlier answer may be from before the change that caused the setback.
            self.ask();
            self.setback = Some((now, false));
            return Verdict::Wait;
        };
        match (&self.server, setback) {
            _ if !is_asked => return Verdict::Wait,
            (Server::Absent(_) | Server::Inactive(_), _) => self.refused = None,
            (_, Setback::Aborted) => return Verdict::Fail,
            (Server::Plain, Setback::Refused) if !action.is_proven() => self.unexplained = Some(now),
            _ if now.duration_since(*self.refused.get_or_insert(now)) > action.patience() => {
                // A server without a state may have stopped being active. That must not cost further attempts.
                action.distrust();
                return Verdict::Fail;
            }
            _ => {}
        }
        if now.duration_since(since) < RETRY {
            return Verdict::Wait;
        }
        self.setback = None;
        Verdict::SendAgain
    }

    /// Returns why the robot should take no tasks.
    pub(super) fn obstacle(&self, action: &Action, now: Instant) -> Option<String> {
        let is_paused = self.unexplained.is_some_and(|at| now < at + PAUSE) && !action.is_proven();
        match &self.server {
            Server::Absent(since) if since.is_none_or(|at| now > at + ANSWER) => Some(no_server(action)),
            Server::Inactive(label) => Some(format!(
                "Nav2 is not active: bt_navigator is {label:?}: check its lifecycle manager, and that the robot is localised"
            )),
            Server::Plain if is_paused => {
                Some("the server of NavigateToPose refuses goals: it may not be active yet".into())
            }
            _ => None,
        }
    }

    fn is_trusted(&self, action: &Action, now: Instant) -> bool {
        self.server == Server::Plain && self.setback.is_none() && action.silence(now) < 2 * RETRY
    }

    fn ask(&mut self) {
        // ROS encodes a message without fields as one byte.
        self.question = Question::State(self.get_state.call(cdr::encode(&0_u8), ANSWER));
    }

    fn learn(&mut self, server: Server, now: Instant) {
        (self.server, self.question) = (server, Question::Due(now + RETRY));
        if let Some((_, is_asked)) = &mut self.setback {
            *is_asked = true;
        }
    }
}

pub(super) fn no_server(action: &Action) -> String {
    let key = action.key();
    format!(
        "no server of NavigateToPose answers at {key}: check the router, the namespace, and the domain or bridge"
    )
}
