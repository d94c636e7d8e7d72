//! Lets a robot of ROS 2 do the work at a stop, by an action or a service.

use std::time::{Duration, Instant};

use super::action::{Action, GoalProgress, with_reason};
use super::cdr::{self, Text};
use super::message::{GoalState, Uuid};
use super::service::{Answer, Call, Service};

/// How a [`Worker`] gets on.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Work {
    /// The robot has no work.
    Idle,
    /// The robot works, or has not stopped yet.
    Busy,
    /// The robot has done the work.
    Done,
    /// The work has failed, for this reason.
    Failed(String),
}

/// Asks a robot for one piece of work at a time. [`Ros2Node::work_action`](super::Ros2Node::work_action) and
/// [`Ros2Node::work_service`](super::Ros2Node::work_service) make it.
///
/// No call waits for the robot: call [`look`](Self::look) often. If the server dies at work, the work fails: the worker
/// cannot know how much of it was done.
#[derive(Debug)]
pub struct Worker(Server);

#[derive(Debug)]
enum Server {
    Action(Box<Action>),
    Trigger(Trigger),
}

#[derive(Debug)]
struct Trigger {
    service: Service,
    timeout: Duration,
    call: Option<Call>,
    work: Work,
    /// Whether the server has answered the latest call.
    is_answered: bool,
    /// Whether that answer was a success.
    is_done: bool,
    /// Whether the latest call has ended without an answer.
    is_lost: bool,
}

impl Worker {
    pub(super) fn of_action(action: Action) -> Self {
        Worker(Server::Action(Box::new(action)))
    }

    pub(super) const fn of_service(service: Service, timeout: Duration) -> Self {
        Worker(Server::Trigger(Trigger {
            service,
            timeout,
            call: None,
            work: Work::Idle,
            is_answered: false,
            is_done: false,
            is_lost: false,
        }))
    }

    /// Starts the work. An action gets `goal`; the request of a service has no fields.
    pub fn start(&mut self, goal: &str, now: Instant) {
        match &mut self.0 {
            Server::Action(action) => action.start(&(Uuid::default(), Text(goal.to_owned())), now),
            Server::Trigger(trigger) => {
                // ROS encodes a message without fields as one byte.
                trigger.call = Some(trigger.service.call(cdr::encode(&0_u8), trigger.timeout));
                (trigger.work, trigger.is_answered) = (Work::Busy, false);
                (trigger.is_done, trigger.is_lost) = (false, false);
            }
        }
    }

    /// Cancels the work. The worker is busy until the goal has ended. ROS cannot cancel a service, so there it is busy
    /// until the reply.
    pub fn stop(&mut self, now: Instant) {
        match &mut self.0 {
            Server::Action(action) => action.stop(now),
            Server::Trigger(trigger) => trigger.work = Work::Idle,
        }
    }

    /// Returns the text at the start of an action's result, once the work is [done](Self::has_done_it). `None` if it is
    /// empty or missing, and for a service.
    pub fn result(&self) -> Option<String> {
        let Server::Action(action) = &self.0 else {
            return None;
        };
        let (_, Text(text)) = cdr::decode_start::<(GoalState, Text)>(action.success()?).ok()?;
        Some(text).filter(|text| !text.is_empty())
    }

    /// Returns whether the robot has done the latest work. It can do so after [`stop`](Self::stop) too.
    pub fn has_done_it(&self) -> bool {
        match &self.0 {
            Server::Action(action) => action.success().is_some(),
            Server::Trigger(trigger) => trigger.is_done,
        }
    }

    /// Returns whether the server has restarted or fallen silent during the latest work, which may have been [stopped](Self::stop).
    pub fn has_lost_track(&self) -> bool {
        match &self.0 {
            Server::Action(action) => action.has_lost_track(),
            Server::Trigger(trigger) => trigger.is_lost,
        }
    }

    /// Returns whether the robot itself has said how the latest work ended: it has done, refused or given up the work.
    ///
    /// After any other failure, such as a lost server, nobody knows how much of the work was done.
    pub fn knows_outcome(&self) -> bool {
        match &self.0 {
            Server::Action(action) => matches!(
                action.progress(),
                GoalProgress::Refused | GoalProgress::Ended(GoalState::Succeeded | GoalState::Aborted, _)
            ),
            Server::Trigger(trigger) => trigger.is_answered,
        }
    }

    /// Returns whether the robot has refused the latest work, and so has done none of it.
    pub fn has_refused(&self) -> bool {
        matches!(&self.0, Server::Action(action) if matches!(action.progress(), GoalProgress::Refused))
    }

    /// Returns how the work gets on, and asks again what was not answered.
    pub fn look(&mut self, now: Instant) -> Work {
        let action = match &mut self.0 {
            Server::Action(action) => action,
            Server::Trigger(trigger) => return trigger.look(),
        };
        Work::Failed(match action.poll(now) {
            GoalProgress::Idle => return Work::Idle,
            GoalProgress::Busy => return Work::Busy,
            GoalProgress::Ended(GoalState::Succeeded, _) => return Work::Done,
            GoalProgress::Ended(GoalState::Canceled, _) => "somebody cancelled the work".into(),
            GoalProgress::Ended(_, reply) => {
                let (_, Text(why)) = cdr::decode_start::<(GoalState, Text)>(&reply).unwrap_or_default();
                with_reason("the robot gave up the work", &why)
            }
            GoalProgress::Refused => "the robot does not accept the work".into(),
            GoalProgress::Forgotten => "the server was restarted during the work".into(),
            GoalProgress::NoServer => format!("no server answers at {}", action.key()),
        })
    }
}

impl Trigger {
    fn look(&mut self) -> Work {
        let key = &self.service.key;
        let end = match self.call.as_ref().map(Call::poll) {
            None => return self.work.clone(),
            Some(Answer::Pending) => return Work::Busy,
            Some(Answer::Lost) => Work::Failed(format!("no server answers at {key}")),
            Some(Answer::Reply(reply)) => match cdr::decode::<(bool, Text)>(&reply)
                .inspect(|_| self.is_answered = true)
            {
                Ok((true, _)) => Work::Done,
                Ok((false, Text(why))) => Work::Failed(with_reason("the robot gave up the work", &why)),
                Err(error) => Work::Failed(format!("{key} is no std_srvs/srv/Trigger: its reply {error}")),
            },
        };
        (self.call, self.is_done, self.is_lost) = (None, end == Work::Done, !self.is_answered);
        if self.work == Work::Busy {
            self.work = end;
        }
        self.work.clone()
    }
}
