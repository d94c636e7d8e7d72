//! What the leader knows of each robot, beyond the table. None of it is stored.

use alloc::collections::VecDeque;
use core::time::Duration;

use crate::config::Config;
use crate::context::Context;
use crate::ids::RobotId;
use crate::movement::message::{Intent, Report};
use crate::movement::planner::{DEAREST, Heading};
use crate::movement::rules::Rules;
use crate::movement::table::Base;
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
    /// The vertex for the goal of the report.
    pub(super) goal: Option<u32>,
    /// Whether another robot stands there, and cannot make way.
    pub(super) is_goal_taken: bool,
    /// Since when it has that intent, or when it last came nearer to its goal.
    pub(super) since: Time,
    /// The least and the latest price of its way to the goal.
    to_go: Option<(u32, u32)>,
    /// Since when it drives its present step.
    pub(super) set_out: Time,
    slack: Duration,
    /// The lanes that are planned after its base, each with the number of the planner's step.
    pub(super) horizon: VecDeque<(u64, u32)>,
    pub(super) heading: Heading,
    /// The vertex to which it goes while it is idle.
    pub(super) parking: Option<u32>,
    /// When and at which vertex its trip to the goal began, if this leader saw that.
    trip: Option<(Time, u32)>,
    /// Whether its body stops at the end of each drive.
    pub(super) stops_at_ends: bool,
    /// Whether a stretch leads it nearer to its goal than it has been, and it has yet to drive most of that.
    pub(super) gains_by_stretch: bool,
    /// The number of its latest obstruction, and the vertex for the goal of that trip.
    pub(super) obstruction: Option<(u32, Option<u32>)>,
    /// Whether the planner has found no way to its goal.
    pub(super) is_cut_off: bool,
    /// Whether it has found that no moves get it past the other robots.
    pub(super) lacks_room: bool,
}

impl Tracked {
    pub(super) const fn new(now: Time) -> Self {
        Tracked {
            report: None,
            heard: now,
            goal: None,
            is_goal_taken: false,
            since: now,
            to_go: None,
            set_out: now,
            slack: LEAST_SLACK,
            horizon: VecDeque::new(),
            heading: Heading::East,
            parking: None,
            trip: None,
            stops_at_ends: false,
            gains_by_stretch: false,
            obstruction: None,
            is_cut_off: false,
            lacks_room: false,
        }
    }

    /// Takes a report from `vertex`, unless a later one has overtaken it. Returns whether the robot has a new intent.
    pub(super) fn hear(
        &mut self,
        report: Report,
        vertex: Option<u32>,
        rules: &Rules,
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
            (self.to_go, self.parking, self.is_goal_taken) = (None, None, false);
            self.goal = match report.intent {
                Intent::Goal(point) => rules.vertex_for(point),
                _ => None,
            };
            let start = vertex
                .filter(|vertex| self.report.is_some() && self.goal.is_some_and(|goal| goal != *vertex));
            self.trip = start.map(|start| (now, start));
        }
        (self.report, self.heard) = (Some(report), now);
        is_new
    }

    /// If the robot's trip ends at `vertex`: how long it has taken, and how long it would take on an empty floor.
    pub(super) fn end_trip(
        &mut self,
        vertex: Option<u32>,
        rules: &Rules,
        cx: &mut Context<'_>,
    ) -> Option<(Duration, Duration)> {
        let (began, start) = self.trip.take_if(|_| vertex == self.goal)?;
        let [from, to] = [start, vertex?].map(|vertex| rules.roadmap.point(vertex).into());
        let metres = travel::way(cx.travel, from, to)?;
        Some((
            cx.now.time.since(began),
            Duration::from_secs_f64(metres / self.speed()),
        ))
    }

    pub(super) fn intent(&self) -> Intent {
        self.report.map_or(Intent::Stand, |report| report.intent)
    }

    /// Metres a second.
    pub(super) fn speed(&self) -> f64 {
        self.report.map_or(1.0, |report| report.speed.0.max(0.01))
    }

    /// Whether the robot cannot be expected to drive what it is granted now.
    pub(super) fn is_fixed(&self, base: &Base, rules: &Rules, now: Time, config: &Config) -> bool {
        !self.wants_to_drive(base, now, config) || self.is_stalled(base, rules, now)
    }

    /// Whether the robot is heard, knows its floor, and need not stand.
    pub(super) fn wants_to_drive(&self, base: &Base, now: Time, config: &Config) -> bool {
        let claim = self.report.and_then(|report| report.claim);
        claim.is_some_and(|claim| (claim.id.number, claim.id.ticket) == (base.number, base.ticket))
            && self.intent() != Intent::Stand
            && now.since(self.heard) <= config.suspicion
    }

    fn is_stalled(&self, base: &Base, rules: &Rules, now: Time) -> bool {
        self.delay(base, rules, now) > self.slack
    }

    /// By how much the present step has taken more than twice its time.
    pub(super) fn delay(&self, base: &Base, rules: &Rules, now: Time) -> Duration {
        let entry = base.line_beside(&rules.roadmap).filter(|_| base.vertex.is_some());
        let lane = base
            .lanes
            .first()
            .map(|lane| rules.roadmap.lane(*lane).length_at(self.speed()));
        let metres = entry.map(|[from, to]| from.distance(to)).or(lane);
        let due = metres.and_then(|metres| Duration::try_from_secs_f64(2.0 * metres / self.speed()).ok());
        due.map_or(Duration::ZERO, |due| now.since(self.set_out + due))
    }

    /// The robot has finished a step with this `delay`. Without a slack for it, a body that turns slowly would spoil the
    /// plan at each turn, and could never be led out of the way.
    pub(super) fn learn_slack(&mut self, delay: Duration) {
        let needed = Some(delay + delay / 4)
            .filter(|_| delay <= MOST_SLACK)
            .unwrap_or_default();
        self.slack = (self.slack - self.slack / FADING).max(needed).max(LEAST_SLACK);
    }

    /// Notes the price of the robot's way to its goal. Returns whether it is lower than ever.
    pub(super) fn note_progress(&mut self, price: u32, now: Time) -> bool {
        let (least, last) = self.to_go.unwrap_or((price, price));
        if price < least {
            self.since = now;
        }
        // No single move raises the price so much. The way has changed, and a detour is progress too.
        let is_detour = price > last.saturating_add(DEAREST);
        self.to_go = Some((if is_detour { price } else { least.min(price) }, price));
        price < least
    }
}
