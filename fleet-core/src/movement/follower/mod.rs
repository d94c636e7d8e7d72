//! A robot's part in traffic control: it claims the floor that it stands on, and reports how far it has come.

mod braking;
mod route;
mod whereabouts;

use alloc::vec::Vec;
use core::time::Duration;

use self::braking::BrakingEstimate;
pub(crate) use self::route::Path;
use self::route::Route;
use self::whereabouts::Whereabouts;
use super::footprint::{Footprint, Size};
use super::message::{Answer, Claim, ClaimId, Intent, Message, Report, Stamp, Target};
use crate::context::Context;
use crate::ids::{NodeId, scramble};
use crate::output::Event;
use crate::place::Point;
use crate::planted::{self, Bug};
use crate::time::{Repeat, Time};

/// What the robot loop knows of the body.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Posture {
    pub(crate) intent: Intent,
    /// `None` without a pose that the robot believes. It may have one that it doubts.
    pub(crate) here: Option<Point>,
    pub(crate) doubted: Option<Point>,
    /// Whether the pose is from before the body came to stand.
    pub(crate) is_pose_late: bool,
    /// Whether a person or a new localisation vouches for the pose, wherever an earlier process has left the body.
    pub(crate) is_vouched_for: bool,
    /// The first of the poses that have led here without a jump.
    pub(crate) origin: Option<Point>,
    /// Whether the body neither follows a way nor brakes.
    pub(crate) is_still: bool,
    pub(crate) footprint: Footprint,
}

/// What the body may do on the floor.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Way {
    /// It must stand.
    Wait,
    /// It must stand, because it has left its floor.
    Strayed,
    /// It must stand until it has the lease of a resource, at the last of this many points that it has passed, or at
    /// its goal.
    Resource(Option<u32>),
    Drive(Path),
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
    estimate: BrakingEstimate,
    has_strayed: bool,
    /// Its latest claim, and whether the leader forbids it to drive out what was granted under that.
    latest: Option<ClaimId>,
    is_barred: bool,
    whereabouts: Whereabouts,
    /// Whether a witness could not read a table with sightings.
    pub(crate) hides_sightings: bool,
    /// The witnesses of an earlier build. They take all robots for one size, and would drop a report with another.
    pub(crate) earlier: Vec<NodeId>,
    target: Option<Target>,
    /// A person may remove a robot that is silent. So the robot moves only for a lease after a report that was answered.
    lease_end: Time,
    leader: Option<NodeId>,
    /// The latest report, and whether the leader has answered its content.
    sent: Option<Report>,
    is_answered: bool,
    timer: Repeat,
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
        (self.is_on && self.posture.is_some()).then_some(self.timer.next())
    }

    /// Takes the news of the robot loop. Returns what the body may do, or `None` in a fleet without traffic control. A halted
    /// body stands within `stopping`.
    pub(crate) fn way(&mut self, posture: Posture, now: Time, stopping: Duration) -> Option<Way> {
        let posture = self.keep_room(posture);
        self.posture = Some(posture);
        if !self.is_on {
            return None;
        }
        self.whereabouts
            .note_pose(posture.here, posture.doubted, posture.footprint);
        let steers = posture.footprint.size.leeway > 0 && !posture.is_still;
        let braking =
            self.estimate
                .braking(posture.here.filter(|_| steers), now, posture.footprint, stopping);
        let route = self.holding.as_mut().and_then(|holding| holding.route.as_mut());
        if route.zip(posture.here).is_some_and(|(route, here)| {
            !route.advance(here, posture.is_still) || route.is_about_to_leave(here, braking)
        }) {
            (self.holding, self.has_strayed) = (None, true);
        }
        let holding = self.holding.as_ref();
        let Some((id, route)) = holding.and_then(|holding| Some((holding.id, holding.route.as_ref()?)))
        else {
            return Some(if self.has_strayed { Way::Strayed } else { Way::Wait });
        };
        let is_earlier = self.leader.is_some_and(|leader| self.earlier.contains(&leader));
        let has_room = route.is_docked() || !posture.footprint.size.needs_dock() || is_earlier;
        let way = match (self.target().map(|target| target.vertex), route.end_reached()) {
            (Some(None), _) => Way::NoVertex,
            (Some(vertex), Some(end)) if vertex == Some(end) && has_room => Way::Arrived,
            _ if posture.intent == Intent::Stand => Way::Wait,
            (_, Some(_)) => Way::End,
            (_, None) if now < self.lease_end => Way::Drive(route.path(id.ticket)),
            _ => Way::Wait,
        };
        // The body may set out before the robot loop says so.
        if let (Way::Drive(_), Some(posture)) = (&way, &mut self.posture) {
            posture.is_still = false;
        }
        Some(way)
    }

    /// Gives the floor back if it no longer suits the body in this `posture`. Returns the posture that counts.
    fn keep_room(&mut self, mut posture: Posture) -> Posture {
        let route = self.holding.as_ref().and_then(|holding| holding.route.as_ref());
        let Some(before) = self.posture else {
            return posture;
        };
        let (old, is_docked) = (before.footprint.size, route.is_some_and(Route::is_docked));
        let is_for_dock = |target: Target| {
            posture.intent == Intent::Goal(target.goal) && target.vertex == route.and_then(Route::end_reached)
        };
        let new = posture.footprint.size;
        let wants_more = new.dock > old.dock || new.loaded_radius > old.loaded_radius;
        let stays = posture.intent == Intent::Stand || (self.target.is_some_and(is_for_dock) && !wants_more);
        // A body that has fallen is larger than its dock allows for.
        if is_docked && stays && new.radius <= old.radius.max(old.loaded_radius) {
            // The dock has room for the load, and a new claim would give the dock back in the middle of the work.
            posture.footprint = before.footprint;
        } else if is_docked || (old.radius, old.pose_error) != (new.radius, new.pose_error) {
            // A body can be anywhere in its dock, so it goes on with a new claim.
            self.holding = None;
        }
        posture
    }

    /// The body stands `here`, and cannot drive on. The robot gives back the floor ahead, by a new claim. Returns the
    /// point to which the body was driving.
    pub(crate) fn stop_short(&mut self, here: Point) -> Option<Point> {
        let route = self.holding.as_mut()?.route.as_mut()?;
        route.advance(here, true);
        let next = route.next_point()?;
        self.holding = None;
        Some(next)
    }

    /// Where an earlier process has left the body, if the pose of this `posture` cannot have come from there.
    pub(crate) fn contradiction(&self, posture: &Posture) -> Option<Point> {
        let here = posture.here.filter(|_| self.is_on && !posture.is_vouched_for)?;
        let of = |point| self.whereabouts.contradiction(point, posture.footprint);
        of(here).and(of(posture.origin.unwrap_or(here)))
    }

    /// Whether a body that cannot break off its drive must pause.
    pub(crate) const fn is_barred(&self) -> bool {
        self.is_on && self.is_barred && self.holding.is_none()
    }

    /// Whether this process has yet to claim a place.
    pub(crate) const fn is_unplaced(&self) -> bool {
        self.is_on && self.claims == 0
    }

    /// Whether an earlier process may have left the body elsewhere than its pose says.
    pub(crate) const fn may_be_elsewhere(&self) -> bool {
        self.is_unplaced() && (self.known.is_none() || self.whereabouts.has_former_floor())
    }

    /// Where the robot is to stand for its goal.
    pub(crate) fn stop(&self) -> Option<Point> {
        self.target()?.vertex
    }

    /// How far the pose may be from the robot's lines. `None` while it has none.
    pub(crate) fn tolerance(&self) -> Option<f64> {
        Some(self.holding.as_ref()?.route.as_ref()?.tolerance())
    }

    /// The robot has the zone of each resource that comes this near to its lines. `None` while it has no lines.
    pub(crate) fn zone_margin(&self) -> Option<f64> {
        Some(self.holding.as_ref()?.route.as_ref()?.zone_margin())
    }

    /// Whether another robot stands on the goal, and cannot make way.
    pub(crate) fn is_goal_taken(&self) -> bool {
        self.target().is_some_and(|target| target.is_taken)
    }

    fn target(&self) -> Option<Target> {
        let intent = self.posture?.intent;
        self.target.filter(|target| intent == Intent::Goal(target.goal))
    }

    /// Answers a witness that wants to know whether this robot keeps to grants.
    pub(crate) fn receive_question(&mut self, from: NodeId, cx: &mut Context<'_>) {
        self.turn_on(cx);
        self.repeat(from, cx);
    }

    pub(crate) fn receive(&mut self, from: NodeId, answer: &Answer, boot: u32, cx: &mut Context<'_>) {
        self.turn_on(cx);
        self.leader = Some(from);
        let (told, had_lease) = (answer.claim, cx.now.time < self.lease_end);
        // An answer to an earlier process may leave out the steps, and this one must not claim before it has seen them.
        let is_whole =
            answer.steps.is_some() || told.number == 0 || answer.echo.is_some_and(|echo| echo.boot == boot);
        let is_latest = self
            .known
            .is_none_or(|known| known.table != told.table || known.number <= told.number);
        if is_latest && (is_whole || self.whereabouts.has_held()) {
            self.known = Some(told);
            self.is_barred = self.latest == Some(told) && answer.steps.is_none();
            self.whereabouts.note_table(told.ticket, answer.steps.as_ref());
        }
        if planted::is(Bug::ObeyOldGrant) && self.holding.is_none() {
            let here = self.posture.and_then(|posture| posture.here);
            here.into_iter()
                .for_each(|here| self.claim(here, Intent::Idle, boot));
        }
        let mut is_news = self.take_steps(answer);
        if let Some(echo) = answer
            .echo
            .filter(|echo| echo.boot == boot && echo.sent <= cx.now.time)
        {
            if self.holding.as_ref().is_some_and(|holding| holding.id == told) {
                self.lease_end = self.lease_end.max(echo.sent + cx.config.lease.length());
            }
            if self.sent.is_some_and(|sent| sent.stamp.revision == echo.revision) {
                is_news |= core::mem::replace(&mut self.target, answer.target) != answer.target;
                self.is_answered = true;
            }
        }
        // A new leader knows nothing of what this robot wants.
        if answer.echo.is_none() {
            self.repeat(from, cx);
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
        if let Some(here) = posture.here.filter(|_| posture.is_still && !posture.is_pose_late)
            && self.contradiction(&posture).is_none()
        {
            self.claim(here, posture.intent, boot);
        }
        let covers = |here: Point| {
            let is_near = |holding: &Holding| {
                holding.at.distance(here)
                    <= self.whereabouts.tolerance() + 2.0 * posture.footprint.pose_error()
            };
            self.holding
                .as_ref()
                .is_some_and(|holding| holding.route.is_some() || is_near(holding))
        };
        let sightings = if self.hides_sightings {
            [None; 2]
        } else {
            self.whereabouts.sightings(covers)
        };
        let claim = self.holding.as_ref().map(|holding| Claim {
            id: holding.id,
            at: holding.at,
            reached: holding.route.as_ref().map_or(0, |route| route.reached),
        });
        let content = |report: Report| {
            (
                report.stamp.boot,
                report.intent,
                report.claim,
                report.size,
                report.sightings,
            )
        };
        let size = posture.footprint.size;
        let is_new = self.sent.map(content) != Some((boot, posture.intent, claim, size, sightings));
        // The answer that grants the next step may be lost, and a robot that waits for it loses time.
        let route = self.holding.as_ref().and_then(|holding| holding.route.as_ref());
        let waits = route
            .is_none_or(|route| route.end_reached().is_some() && matches!(posture.intent, Intent::Goal(_)));
        let pause = match waits || !self.is_answered {
            true => cx.config.retry,
            false => cx.config.heartbeat,
        };
        self.timer = match self.sent {
            Some(sent) if !is_new => Repeat::at(sent.stamp.sent + pause),
            _ => Repeat::at(now),
        };
        if !self.timer.is_due(now, cx.config.retry) {
            return;
        }
        let revision = self
            .sent
            .map_or(0, |sent| sent.stamp.revision + u64::from(is_new));
        let report = Report {
            stamp: Stamp {
                boot,
                revision,
                sent: now,
            },
            speed: speed.into(),
            intent: posture.intent,
            claim,
            size,
            sightings,
            reads_limits: None,
        };
        let is_repeat = !is_new && !self.is_answered;
        (self.sent, self.is_answered) = (Some(report), false);
        match self.leader.filter(|_| !is_repeat) {
            Some(leader) => self.repeat(leader, cx),
            None => {
                for witness in cx.config.quorum().all() {
                    self.repeat(*witness, cx);
                }
            }
        }
    }

    /// The fleet has no traffic control any more.
    pub(crate) fn turn_off(&mut self) {
        (self.is_on, self.holding, self.target) = (false, None, None);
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
                let new = Some(Route::new(
                    steps,
                    self.posture
                        .map_or(0, |posture| posture.footprint.size.pose_error),
                ));
                self.has_strayed = false;
                core::mem::replace(route, new.clone()) != new
            }
        }
    }

    /// A body that stands still claims its place, if it holds no floor, or holds steps that it will not drive.
    fn claim(&mut self, here: Point, intent: Intent, boot: u32) {
        // A robot between two vertices keeps step 1, the rest of its lane, under any claim.
        let has_spare = |route: &Route| {
            let is_needed = route.is_in_a_ride(here) || route.is_docked();
            intent == Intent::Stand && route.last > route.reached.max(1) && !is_needed
        };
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
        self.latest = Some(id);
        self.whereabouts.note_claim(id.ticket);
        self.holding = Some(Holding {
            id,
            at: here,
            route: None,
        });
    }

    fn repeat(&self, to: NodeId, cx: &mut Context<'_>) {
        let Some(mut report) = self.sent else { return };
        if self.earlier.contains(&to) {
            report.size = Size::default();
        }
        Message::of_report(report).send(to, cx);
    }
}
