//! The client of a ROS 2 action, with one goal at a time.
//!
//! A missing reply does not say whether the server has the goal: only the link may have broken. So the client asks for
//! the result of the same goal again, until a server reports its end or does not know it.

use std::time::{Duration, Instant};

use serde::Serialize;

use super::cdr;
use super::message::action::{CancelGoal, GetResult, GoalAnswer};
use super::message::{GoalInfo, GoalState, Time, Uuid};
use super::service::{self, Answer, Call, Service};

/// Time between two tries to reach a server.
const RETRY: Duration = Duration::from_secs(1);
/// How long a server may take to accept a goal, or to cancel one.
const ANSWER: Duration = Duration::from_secs(5);
/// How long one request for a result stays open.
const RESULT: Duration = Duration::from_secs(3600);
/// Time without feedback after which the client asks again. A bridge does not end the requests of a dead server.
const SILENCE: Duration = Duration::from_secs(10);
/// Where the id is in the encoded request for a goal: it follows the header.
const ID: std::ops::Range<usize> = 4..20;

/// What the goals of an action do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    /// A goal can be sent twice without harm, and replaces the one before.
    Drive,
    /// A goal that a server has accepted is never sent again.
    Work,
}

/// How the latest goal stands.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum GoalProgress {
    Idle,
    Busy,
    Refused,
    /// The final state, and the whole reply with the result.
    Ended(GoalState, Vec<u8>),
    /// The server accepted the goal, and does not know it any more.
    Forgotten,
    NoServer,
}

#[derive(Debug)]
pub(super) struct Action {
    send_goal: Service,
    get_result: Service,
    cancel_goal: Service,
    kind: Kind,
    patience: Duration,
    /// The request for the goal that the caller wants.
    wanted: Option<Vec<u8>>,
    /// The goal that the server may have.
    sent: Option<Sent>,
    /// Whether the wanted goal is a later one than that, and is to replace it without a cancellation.
    is_ahead: bool,
    /// The goal that `sent` replaces, until the server has accepted that.
    replaced: Option<Sent>,
    /// The last sign of life from the server, or the start of the wanted goal.
    heard: Instant,
    progress: GoalProgress,
    /// How the latest goal has ended, even after a cancellation.
    end: Option<GoalProgress>,
    /// Whether the patience was over at the last poll.
    is_silent: bool,
    /// Counts the calls of `start`.
    starts: u64,
    /// Whether the server has accepted a goal, and was not seen to restart since.
    is_proven: bool,
}

#[derive(Debug)]
struct Sent {
    id: Uuid,
    /// The count of starts when it was sent.
    start: u64,
    step: Step,
    asked: Instant,
    accepted: bool,
    feedback: Option<Instant>,
    /// Set when the caller does not want the goal any more.
    cancel: Option<Cancel>,
}

#[derive(Debug)]
enum Step {
    AwaitsAcceptance(Call),
    AwaitsResult(Call),
    Unanswered,
}

#[derive(Debug, Default)]
struct Cancel {
    call: Option<(Call, Instant)>,
    /// When the server first answered.
    answered: Option<Instant>,
    accepted: bool,
}

impl Action {
    /// `service` returns the client for a part of the action, such as `send_goal`.
    pub(super) fn new(service: impl Fn(&str) -> Service, kind: Kind, patience: Duration) -> Self {
        Action {
            send_goal: service("send_goal"),
            get_result: service("get_result"),
            cancel_goal: service("cancel_goal"),
            kind,
            patience,
            wanted: None,
            sent: None,
            is_ahead: false,
            replaced: None,
            heard: Instant::now(),
            progress: GoalProgress::Idle,
            end: None,
            is_silent: false,
            starts: 0,
            is_proven: false,
        }
    }

    /// Returns the key to which goals go, for error messages.
    pub(super) fn key(&self) -> &str {
        &self.send_goal.key
    }

    /// Cancels the former goal, and then sends this one. `request` begins with a goal id, which the client fills in.
    pub(super) fn start(&mut self, request: &impl Serialize, now: Instant) {
        self.give_up(GoalProgress::Busy);
        self.starts += 1;
        (self.wanted, self.end, self.heard) = (Some(cdr::encode(request)), None, now);
        self.poll(now);
    }

    /// Sends a goal that the server takes in place of the running one, as Nav2 does.
    pub(super) fn replace(&mut self, request: &impl Serialize, now: Instant) {
        self.is_ahead = self.sent.as_ref().is_some_and(|sent| sent.cancel.is_none());
        (self.wanted, self.progress) = (Some(cdr::encode(request)), GoalProgress::Busy);
        self.poll(now);
    }

    /// Cancels the goal. The action is busy until the goal has ended, or the patience is over.
    pub(super) fn stop(&mut self, now: Instant) {
        self.give_up(GoalProgress::Idle);
        self.poll(now);
    }

    /// Returns how the latest goal stood at the last [`poll`](Self::poll).
    pub(super) const fn progress(&self) -> &GoalProgress {
        &self.progress
    }

    /// Returns the reply with the result of the latest goal, if that has succeeded.
    pub(super) fn success(&self) -> Option<&[u8]> {
        match &self.end {
            Some(GoalProgress::Ended(GoalState::Succeeded, reply)) => Some(reply),
            _ => None,
        }
    }

    /// Whether a server may have worked on the latest goal, and none tells its end.
    pub(super) fn has_lost_track(&self) -> bool {
        self.end == Some(GoalProgress::Forgotten) || (self.sent.is_some() && self.is_silent)
    }

    /// Notes that the server has sent feedback for a goal. Returns whether that is the wanted goal.
    pub(super) fn on_feedback(&mut self, goal: &Uuid, now: Instant) -> bool {
        let Some(sent) = self.sent.as_mut().filter(|sent| sent.id == *goal) else {
            return false;
        };
        (sent.feedback, sent.accepted, self.heard) = (Some(now), true, now);
        sent.cancel.is_none()
    }

    /// Asks for the result of a goal that nobody has. Any server answers that at once.
    pub(super) fn probe(&self) -> Call {
        let goal_id = Uuid {
            uuid: service::new_id(&self.get_result.session),
        };
        self.get_result.call(cdr::encode(&GetResult { goal_id }), ANSWER)
    }

    pub(super) const fn patience(&self) -> Duration {
        self.patience
    }

    /// Notes a sign of life that did not come from the action.
    pub(super) const fn renew_patience(&mut self, now: Instant) {
        self.heard = now;
    }

    pub(super) const fn is_proven(&self) -> bool {
        self.is_proven
    }

    /// Forgets that the server has accepted goals.
    pub(super) const fn distrust(&mut self) {
        self.is_proven = false;
    }

    /// Returns for how long the server has given no sign of life while a goal is wanted.
    pub(super) fn silence(&self, now: Instant) -> Duration {
        self.wanted
            .as_ref()
            .map_or(Duration::ZERO, |_| now.duration_since(self.heard))
    }

    /// Whether the server has accepted a goal, and has not said that it has ended.
    pub(super) fn has_open_goal(&self) -> bool {
        self.sent.iter().chain(&self.replaced).any(|sent| sent.accepted)
    }

    /// Reads the replies, and sends what is due.
    pub(super) fn poll(&mut self, now: Instant) -> GoalProgress {
        if let Some(mut sent) = self.sent.take() {
            match self.follow(&mut sent, now) {
                Some(end) => self.finish(&sent, end),
                None => {
                    self.cancel(&mut sent, now);
                    self.sent = (!self.replaces(&sent, now)).then_some(sent);
                }
            }
        }
        if let Some(mut replaced) = self.replaced.take() {
            self.cancel(&mut replaced, now);
            self.replaced = Some(replaced);
        }
        if self.sent.as_ref().is_some_and(|sent| sent.accepted) {
            // One at a time, so that two goals cannot overtake each other.
            self.replaced = self.sent.take_if(|_| self.is_ahead);
        }
        self.is_silent = now.duration_since(self.heard) > self.patience;
        if self.is_silent && self.wanted.is_some() {
            self.give_up(GoalProgress::NoServer);
        }
        if self.sent.is_none() {
            self.sent = self.wanted.clone().map(|request| self.send(request, now));
            self.is_ahead = false;
            if self.sent.is_none() {
                self.cancel_replaced();
            }
        }
        match &self.progress {
            GoalProgress::Idle if self.sent.is_some() && !self.is_silent => GoalProgress::Busy,
            progress => progress.clone(),
        }
    }

    fn give_up(&mut self, progress: GoalProgress) {
        (self.wanted, self.progress, self.is_ahead) = (None, progress, false);
        // The server may never get the goal that was to replace the running one.
        for sent in self.sent.iter_mut().chain(&mut self.replaced) {
            sent.cancel.get_or_insert_default();
        }
    }

    fn send(&self, mut request: Vec<u8>, now: Instant) -> Sent {
        let uuid = service::new_id(&self.send_goal.session);
        request[ID].copy_from_slice(&uuid);
        Sent {
            id: Uuid { uuid },
            start: self.starts,
            step: Step::AwaitsAcceptance(self.send_goal.call(request, ANSWER)),
            asked: now,
            accepted: false,
            feedback: None,
            cancel: None,
        }
    }

    /// Takes the next step with a goal. Returns its end, once the server does not work on it any more.
    fn follow(&mut self, sent: &mut Sent, now: Instant) -> Option<GoalProgress> {
        let waited = now.duration_since(sent.asked);
        let answer = match &sent.step {
            Step::AwaitsAcceptance(call) | Step::AwaitsResult(call) => call.poll(),
            Step::Unanswered => Answer::Pending,
        };
        match (&sent.step, answer) {
            (_, Answer::Lost) => sent.step = Step::Unanswered,
            (Step::AwaitsAcceptance(_), Answer::Reply(reply)) => {
                if !cdr::decode_start::<GoalAnswer>(&reply).ok()?.accepted {
                    return Some(GoalProgress::Refused);
                }
                (sent.accepted, self.is_proven, self.heard) = (true, true, now);
                self.ask_for_result(sent, now);
            }
            (_, Answer::Reply(reply)) => {
                return Some(match cdr::decode_start::<GoalState>(&reply).ok()? {
                    GoalState::Unknown => GoalProgress::Forgotten,
                    state => GoalProgress::Ended(state, reply),
                });
            }
            (Step::AwaitsResult(_), Answer::Pending) => {
                // Without a server a request ends at once. So an open one is the sign of life of a server that
                // sends no feedback.
                if sent.accepted && sent.feedback.is_none() && waited > RETRY {
                    self.heard = now;
                }
                if waited > SILENCE && sent.feedback.is_none_or(|at| now.duration_since(at) > SILENCE) {
                    self.ask_for_result(sent, now);
                }
            }
            (Step::Unanswered, Answer::Pending) if waited > RETRY => self.ask_for_result(sent, now),
            (_, Answer::Pending) => {}
        }
        None
    }

    fn ask_for_result(&self, sent: &mut Sent, now: Instant) {
        let goal_id = sent.id.clone();
        let call = self.get_result.call(cdr::encode(&GetResult { goal_id }), RESULT);
        (sent.step, sent.asked) = (Step::AwaitsResult(call), now);
    }

    fn finish(&mut self, sent: &Sent, end: GoalProgress) {
        self.is_proven &= end != GoalProgress::Forgotten;
        if sent.start == self.starts && (sent.accepted || end != GoalProgress::Forgotten) {
            self.end = Some(end.clone());
        }
        let sends_again = end == GoalProgress::Forgotten && (self.kind == Kind::Drive || !sent.accepted);
        // The end of a goal on the way says nothing of the wanted one, unless the robot has given up.
        let is_passed = self.is_ahead && matches!(end, GoalProgress::Ended(GoalState::Succeeded, _));
        if self.replaced.is_some() {
            // A server that replaces no goals still follows the former one. It gets the wanted one when that has ended.
            self.cancel_replaced();
        } else if sent.cancel.is_none() && !sends_again && !is_passed {
            (self.wanted, self.progress) = (None, end);
        }
    }

    fn cancel_replaced(&mut self) {
        (self.sent, self.is_ahead) = (self.replaced.take(), false);
        if let Some(sent) = &mut self.sent {
            sent.cancel.get_or_insert_default();
        }
    }

    /// Asks the server to cancel a goal that is not wanted, until it agrees.
    fn cancel(&self, sent: &mut Sent, now: Instant) {
        // A cancellation that overtakes its goal has no effect.
        let (Some(cancel), Step::AwaitsResult(_) | Step::Unanswered) = (&mut sent.cancel, &sent.step) else {
            return;
        };
        if let Some((call, asked)) = &cancel.call {
            match call.poll() {
                Answer::Pending => return,
                Answer::Reply(reply) => {
                    cancel.answered.get_or_insert(now);
                    // A code, and the number of goals that the server cancels.
                    cancel.accepted = matches!(cdr::decode_start::<(i8, u32)>(&reply), Ok((0, 1..)));
                    return;
                }
                Answer::Lost => {}
            }
            if cancel.accepted || now.duration_since(*asked) < RETRY {
                return;
            }
        }
        let goal_info = GoalInfo {
            goal_id: sent.id.clone(),
            stamp: Time::default(),
        };
        let request = cdr::encode(&CancelGoal { goal_info });
        cancel.call = Some((self.cancel_goal.call(request, ANSWER), now));
    }

    /// Whether the wanted goal goes out before the former one has ended: the server refuses to cancel, or is slow.
    fn replaces(&self, sent: &Sent, now: Instant) -> bool {
        let is_stuck = |cancel: &Cancel| {
            let answered = cancel.answered;
            answered.is_some_and(|at| !cancel.accepted || now.duration_since(at) > ANSWER)
        };
        self.kind == Kind::Drive && self.wanted.is_some() && sent.cancel.as_ref().is_some_and(is_stuck)
    }
}

/// Returns `what`, followed by the server's reason if it gave one.
pub(super) fn with_reason(what: &str, reason: &str) -> String {
    match reason {
        "" => what.to_owned(),
        _ => format!("{what}: {reason}"),
    }
}
