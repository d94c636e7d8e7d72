//! A robot's part in traffic control: it claims the floor that it stands on, and reports how far it has come.

mod route;

use alloc::vec::Vec;

use self::route::Route;
use super::message::{Answer, Claim, ClaimId, Intent, Message, Report};
use crate::context::Context;
use crate::ids::{NodeId, scramble};
use crate::output::Event;
use crate::place::Point;
use crate::planted::{self, Bug};
use crate::time::Time;

/// What the robot loop knows of the body.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Posture {
    pub(crate) intent: Intent,
    /// `None` without a valid pose.
    pub(crate) here: Option<Point>,
    /// Whether the body neither follows a way nor brakes.
    pub(crate) is_still: bool,
}

/// What the body may do on the floor.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Way {
    /// It must stand.
    Wait,
    /// It must stand, because it has left its floor.
    Strayed,
    /// It may drive along these points. Within a ticket, points are counted: `from` is the last of those `passed`.
    Drive {
        ticket: u32,
        passed: u32,
        from: Point,
        points: Vec<Point>,
    },
    /// It is at the end of its floor.
    End,
    /// It is at its goal.
    Arrived,
    /// No vertex is within reach of its goal.
    NoVertex,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Follower {
    /// Whether the fleet has traffic control.
    pub(crate) is_on: bool,
    pub(crate) process: u64,
    /// `None` until a robot loop has told it. Only a robot with such a loop keeps to grants.
    posture: Option<Posture>,
    /// The latest claim that a table is known to have.
    known: Option<ClaimId>,
    claims: u32,
    holding: Option<Holding>,
    has_strayed: bool,
    target: Option<(Point, Option<Point>)>,
    /// A person may remove a robot that is silent. So the robot moves only for a lease after a report that was answered.
    lease_end: Time,
    leader: Option<NodeId>,
    /// The latest report, and when its content was first sent, until that is answered.
    sent: Option<Report>,
    unanswered: Option<Time>,
    next: Time,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Holding {
    id: ClaimId,
    at: Point,
    /// `None` until the table has the claim.
    route: Option<Route>,
}

impl Follower {
    pub(crate) fn next_timeout(&self) -> Option<Time> {
        (self.is_on && self.posture.is_some()).then_some(self.next)
    }

    /// Takes the news of the robot loop. Returns what the body may do, or `None` in a fleet without traffic control.
    pub(crate) fn way(&mut self, posture: Posture, now: Time) -> Option<Way> {
        self.posture = Some(posture);
        if !self.is_on {
            return None;
        }
        let route = self.holding.as_mut().and_then(|holding| holding.route.as_mut());
        if route
            .zip(posture.here)
            .is_some_and(|(route, here)| !route.advance(here))
        {
            (self.holding, self.has_strayed) = (None, true);
        }
        let holding = self.holding.as_ref();
        let Some((id, route)) = holding.and_then(|holding| Some((holding.id, holding.route.as_ref()?)))
        else {
            return Some(if self.has_strayed { Way::Strayed } else { Way::Wait });
        };
        let target = self
            .target
            .filter(|(goal, _)| posture.intent == Intent::Goal(*goal));
        Some(match (target.map(|(_, vertex)| vertex), route.end_reached()) {
            (Some(None), _) => Way::NoVertex,
            (Some(vertex), Some(end)) if vertex == Some(end) => Way::Arrived,
            _ if posture.intent == Intent::Stand => Way::Wait,
            (_, Some(_)) => Way::End,
            (_, None) if now < self.lease_end => Way::Drive {
                ticket: id.ticket,
                passed: route.passed,
                from: route.from,
                points: route.points(),
            },
            _ => Way::Wait,
        })
    }

    /// Answers a witness that wants to know whether this robot keeps to grants.
    pub(crate) fn hear_question(&mut self, from: NodeId, boot: u32, speed: f64, cx: &mut Context<'_>) {
        self.turn_on(cx);
        if let Some(report) = self.report(boot, speed, cx.now.time) {
            Message::Report(report).send(from, cx);
        }
    }

    pub(crate) fn hear(&mut self, from: NodeId, answer: &Answer, boot: u32, cx: &mut Context<'_>) {
        self.turn_on(cx);
        self.leader = Some(from);
        let (told, had_lease) = (answer.claim, cx.now.time < self.lease_end);
        if self
            .known
            .is_none_or(|known| known.table != told.table || known.number < told.number)
        {
            self.known = Some(told);
        }
        let mut is_news = self.take_steps(answer);
        match answer
            .echo
            .filter(|(of, sent)| *of == boot && *sent <= cx.now.time)
        {
            Some((_, sent)) => {
                if self.holding.as_ref().is_some_and(|holding| holding.id == told) {
                    self.lease_end = self.lease_end.max(sent + cx.config.lease.length());
                }
                if self.unanswered.is_none_or(|since| since <= sent) {
                    is_news |= core::mem::replace(&mut self.target, answer.target) != answer.target;
                    self.unanswered = None;
                }
            }
            // A new leader knows nothing of what this robot wants.
            None if answer.echo.is_none() => self.sent = None,
            None => {}
        }
        if is_news || had_lease != (cx.now.time < self.lease_end) {
            cx.out.event(Event::Way);
        }
    }

    /// Claims floor and reports, if that is due.
    pub(crate) fn step(&mut self, boot: u32, speed: f64, cx: &mut Context<'_>) {
        let (Some(posture), now) = (self.posture.filter(|_| self.is_on), cx.now.time) else {
            return;
        };
        if let Some(here) = posture.here.filter(|_| posture.is_still) {
            self.claim(here, posture.intent, boot);
        }
        let Some(report) = self.report(boot, speed, now) else {
            return;
        };
        let content = |report: Report| (report.stamp.0, report.intent, report.claim);
        let is_new = self.sent.map(content) != Some(content(report));
        // The answer that grants the next step may be lost, and a robot that waits for it loses time.
        let route = self.holding.as_ref().and_then(|holding| holding.route.as_ref());
        let waits = route
            .is_none_or(|route| route.end_reached().is_some() && matches!(posture.intent, Intent::Goal(_)));
        let pace = match is_new || waits || self.unanswered.is_some() {
            true => cx.config.retry,
            false => cx.config.heartbeat,
        };
        self.next = self.sent.map_or(now, |sent| sent.stamp.1 + pace);
        if !is_new && now < self.next {
            return;
        }
        let is_repeat = !is_new && self.unanswered.is_some();
        let since = self.unanswered.filter(|_| !is_new).unwrap_or(now);
        (self.sent, self.unanswered, self.next) = (Some(report), Some(since), now + cx.config.retry);
        match self.leader.filter(|_| !is_repeat) {
            Some(leader) => Message::Report(report).send(leader, cx),
            None => {
                for witness in cx.config.quorum().all() {
                    Message::Report(report).send(*witness, cx);
                }
            }
        }
    }

    fn turn_on(&mut self, cx: &mut Context<'_>) {
        if !core::mem::replace(&mut self.is_on, true) {
            cx.out.event(Event::Way);
        }
    }

    /// Returns whether the floor that the robot may use has changed.
    fn take_steps(&mut self, answer: &Answer) -> bool {
        let (Some(holding), told) = (&mut self.holding, answer.claim) else {
            return false;
        };
        let is_earlier = told.table == holding.id.table && told.number < holding.id.number;
        let is_meant = told == holding.id || (is_earlier && planted::is(Bug::ObeyOldGrant));
        match (answer.steps.as_ref().filter(|_| is_meant), &mut holding.route) {
            (None, _) if is_earlier => false,
            (None, _) => self.holding.take().is_some(),
            // A robot beside the roadmap learns with its first step where that begins.
            (Some(steps), Some(route)) if route.last > 0 => route.extend(steps),
            (Some(steps), route) => {
                let new = Some(Route::new(steps));
                self.has_strayed = false;
                core::mem::replace(route, new.clone()) != new
            }
        }
    }

    /// A body that stands still claims its place, if it holds no floor, or holds steps that it will not drive.
    fn claim(&mut self, here: Point, intent: Intent, boot: u32) {
        // The first step only brings it to a vertex. It would get that one again.
        let has_spare = |route: &Route| intent == Intent::Stand && route.last > route.reached.max(1);
        let holds = |holding: &Holding| !holding.route.as_ref().is_some_and(has_spare);
        let Some(known) = self.known.filter(|_| !self.holding.as_ref().is_some_and(holds)) else {
            return;
        };
        self.claims = self.claims.wrapping_add(1);
        let id = ClaimId {
            table: known.table,
            number: known.number.wrapping_add(1),
            ticket: scramble(scramble(self.process) ^ (u64::from(boot) << 32 | u64::from(self.claims)))
                as u32,
        };
        self.holding = Some(Holding {
            id,
            at: here,
            route: None,
        });
    }

    fn report(&self, boot: u32, speed: f64, now: Time) -> Option<Report> {
        Some(Report {
            stamp: (boot, now),
            speed: speed.into(),
            intent: self.posture?.intent,
            claim: self.holding.as_ref().map(|holding| Claim {
                id: holding.id,
                at: holding.at,
                reached: holding.route.as_ref().map_or(0, |route| route.reached),
            }),
        })
    }
}
