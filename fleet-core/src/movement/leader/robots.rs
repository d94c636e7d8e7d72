//! What the leader knows of each robot, beyond the table. None of it is stored.

use core::time::Duration;

use crate::config::Config;
use crate::context::Context;
use crate::ids::RobotId;
use crate::limits;
use crate::movement::footprint::Size;
use crate::movement::kinds::Kinds;
use crate::movement::message::{ClaimId, Intent, Report};
use crate::movement::rules::Rules;
use crate::movement::table::{Base, Position};
use crate::place::Point;
use crate::planted::{self, Bug};
use crate::sorted::SortedMap;
use crate::time::Time;
use crate::travel;

/// A robot counts as stalled when a step takes twice its time, and its slack. That is at least this, and grows to what the
/// body has needed to turn, set out and brake.
const LEAST_SLACK: Duration = Duration::from_secs(2);
/// A step that is later than this has met something, and says nothing of the body.
const MOST_SLACK: Duration = Duration::from_secs(15);
/// The slack shrinks by this share with each step.
const FADING: u32 = 64;

pub(super) type Robots = SortedMap<RobotId, Tracked>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Tracked {
    pub(super) report: Option<Report>,
    pub(super) heard: Time,
    /// Its number among the kinds of the fleet. `None` if the planner cannot move it.
    pub(super) kind: Option<u8>,
    /// Where it must stand for the goal of the report, and the vertex of that.
    pub(super) stop: Option<Position>,
    pub(super) goal: Option<u32>,
    /// Whether another robot stands there, and cannot make way.
    pub(super) is_goal_taken: bool,
    /// Since when it has that intent, or when it last came nearer to its goal.
    pub(super) since: Time,
    /// Since when it drives its present step.
    pub(super) set_out: Time,
    slack: Duration,
    /// If it stands, the goal that it had before, and the point at which it was to serve that.
    pub(super) served: Option<(Point, Point)>,
    /// When and at which vertex its trip to the goal began, if this leader saw that.
    trip: Option<(Time, u32)>,
    /// Whether its body stops at the end of each drive.
    pub(super) stops_at_ends: bool,
    /// The number of its latest obstruction, and the vertex for the goal of that trip.
    pub(super) obstruction: Option<(u32, Option<u32>)>,
    pub(super) hindrance: Option<Hindrance>,
    /// Whether another body is on its granted way.
    pub(super) must_stop: bool,
}

/// Why the planner lets a robot wait.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Hindrance {
    /// No lanes lead to its goal, around all that will not move.
    CutOff,
    /// No moves get it past the other robots.
    NoRoom,
    /// It has no way for another reason.
    NoWay,
    /// This robot comes before it.
    Behind(RobotId),
}

impl Tracked {
    pub(super) fn new(now: Time) -> Self {
        Tracked {
            report: None,
            heard: now,
            kind: Some(0),
            stop: None,
            goal: None,
            is_goal_taken: false,
            since: now,
            set_out: now,
            slack: LEAST_SLACK,
            trip: None,
            stops_at_ends: false,
            obstruction: None,
            served: None,
            hindrance: None,
            must_stop: false,
        }
    }

    /// Takes a report from `vertex`, unless a later one has overtaken it. Returns whether the robot has a new intent.
    pub(super) fn receive(
        &mut self,
        report: Report,
        vertex: Option<u32>,
        kinds: &Kinds,
        cx: &Context<'_>,
    ) -> bool {
        let now = cx.now.time;
        // A robot that has lost its folder counts its starts from 1 again.
        let is_late =
            |known: Report| known.stamp > report.stamp && now.since(self.heard) < cx.config.suspicion;
        if self.report.is_some_and(is_late) {
            return false;
        }
        if self
            .report
            .is_some_and(|known| known.stamp.boot != report.stamp.boot)
        {
            (self.stops_at_ends, self.obstruction) = (false, None);
        }
        let is_new = self.report.is_none_or(|known| known.intent != report.intent);
        if is_new {
            // A robot that only changes its goal has come no nearer by that.
            if self.goal.is_none() || !matches!(report.intent, Intent::Goal(_)) {
                self.since = now;
            }
            self.served = match (self.intent(), report.intent, self.stop) {
                (Intent::Goal(goal), Intent::Stand, Some(stop)) => Some((goal, stop.point)),
                _ => None,
            };
            (self.hindrance, self.is_goal_taken) = (None, false);
            self.find_stop(report.intent, kinds);
            let start = vertex
                .filter(|vertex| self.report.is_some() && self.goal.is_some_and(|goal| goal != *vertex));
            self.trip = start.map(|start| (now, start));
        }
        (self.report, self.heard) = (Some(report), now);
        is_new
    }

    pub(super) fn find_stop(&mut self, intent: Intent, kinds: &Kinds) {
        self.stop = match intent {
            Intent::Goal(point) => kinds.position_for(self.kind.unwrap_or(0), point),
            _ => None,
        };
        self.goal = self.stop.and_then(|stop| stop.vertex);
    }

    pub(super) fn size(&self) -> Size {
        self.report.map(|report| report.size).unwrap_or_default()
    }

    /// By how many millimetres its room must be wider at its stop, if at all.
    pub(super) fn dock(&self, rules: &Rules) -> Option<u16> {
        let size = Some(self.size()).filter(|size| size.needs_dock())?;
        let loaded = Size {
            radius: size.loaded_radius.or(size.radius),
            ..size
        };
        let growth = rules
            .radius_for(loaded)
            .saturating_sub(rules.radius_for(size))
            .div_ceil(1000);
        Some(size.dock.saturating_add(growth as u16).max(1))
    }

    /// The radius that other robots' plans keep from its line.
    pub(super) fn planned_radius(&self, base: &Base, kinds: &Kinds) -> f64 {
        if planted::is(Bug::OneSize) {
            return kinds.radius(0);
        }
        self.kind
            .map_or(0.0, |kind| kinds.radius(kind))
            .max(base.radius())
    }

    /// If the robot's trip ends at `vertex`: how long it has taken, and how long its way and its holdups take at full speed.
    pub(super) fn end_trip(
        &mut self,
        vertex: Option<u32>,
        rules: &Rules,
        cx: &mut Context<'_>,
    ) -> Option<(Duration, Duration)> {
        let (began, start) = self.trip.take_if(|_| vertex == self.goal)?;
        let [from, to] = [start, vertex?].map(|vertex| rules.roadmap.point(vertex).into());
        let metres = travel::way(cx.travel.map(), from, to)?;
        let held_up = match self.intent() {
            Intent::Goal(goal) => cx.travel.added(from, goal.into()),
            _ => 0.0,
        };
        Some((
            cx.now.time.since(began),
            Duration::from_secs_f64((metres + held_up) / self.speed()),
        ))
    }

    pub(super) fn intent(&self) -> Intent {
        self.report.map_or(Intent::Stand, |report| report.intent)
    }

    /// Metres a second.
    pub(super) fn speed(&self) -> f64 {
        self.report.map_or(1.0, |report| {
            report.speed.clamp(0.01.into(), limits::SPEED.into()).0
        })
    }

    /// Whether the robot cannot be expected to drive what it is granted now.
    pub(super) fn is_fixed(&self, base: &Base, rules: &Rules, now: Time, config: &Config) -> bool {
        !self.wants_to_drive(base, now, config) || base.is_docked() || self.is_stalled(base, rules, now)
    }

    /// Whether the robot is heard, knows its floor, and need not stand.
    pub(super) fn wants_to_drive(&self, base: &Base, now: Time, config: &Config) -> bool {
        let claim = self.report.and_then(|report| report.claim);
        claim.is_some_and(|claim| (claim.id.number, claim.id.ticket) == (base.number, base.ticket))
            && self.intent() != Intent::Stand
            && !self.must_stop
            && now.since(self.heard) <= config.suspicion
    }

    /// Whether the robot may still drive under this `claim`.
    pub(super) fn may_use(&self, claim: ClaimId) -> bool {
        self.report
            .is_none_or(|report| report.claim.is_some_and(|own| own.id == claim))
    }

    fn is_stalled(&self, base: &Base, rules: &Rules, now: Time) -> bool {
        self.delay(base, rules, now) > self.slack
    }

    /// By how much the present step has taken more than twice its time.
    pub(super) fn delay(&self, base: &Base, rules: &Rules, now: Time) -> Duration {
        let metres = base
            .start
            .zip(base.steps.first())
            .map(|(start, step)| match step.lane {
                Some(lane) => rules.roadmap.lane(lane).length_at(self.speed()),
                None => start.point.distance(step.end.point),
            });
        let due = metres.and_then(|metres| Duration::try_from_secs_f64(2.0 * metres / self.speed()).ok());
        due.map_or(Duration::ZERO, |due| now.since(self.set_out + due))
    }

    /// The robot has finished a step with this `delay`. Without a slack for it, a body that turns slowly would spoil the
    /// plan at each turn, and could never be led out of the way.
    pub(super) fn learn_slack(&mut self, delay: Duration) {
        let needed = if delay <= MOST_SLACK {
            delay + delay / 4
        } else {
            Duration::ZERO
        };
        self.slack = (self.slack - self.slack / FADING).max(needed).max(LEAST_SLACK);
    }

    /// The robot has got on at these `seconds` of the leader's clock.
    pub(super) fn note_progress(&mut self, seconds: f64, now: Time) {
        let time = Time::ZERO + Duration::try_from_secs_f64(seconds).unwrap_or_default();
        self.since = self.since.max(time.min(now));
    }
}
