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

/// A robot counts as stalled when a step takes twice its time, and this much more.
const STALL: Duration = Duration::from_secs(2);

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
    /// The lanes that are planned after its base, each with the number of the planner's step.
    pub(super) horizon: VecDeque<(u64, u32)>,
    pub(super) heading: Heading,
    /// The vertex to which it goes while it is idle.
    pub(super) parking: Option<u32>,
    /// When and at which vertex its trip to the goal began, if this leader saw that.
    trip: Option<(Time, u32)>,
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
            horizon: VecDeque::new(),
            heading: Heading::East,
            parking: None,
            trip: None,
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
        base.steps_left() > 0 && {
            let entry = base
                .line_beside(&rules.roadmap)
                .map(|[from, to]| from.distance(to));
            let metres = entry.unwrap_or_else(|| rules.roadmap.lane(base.lanes[0]).length);
            now.since(self.set_out + STALL).as_secs_f64() > 2.0 * metres / self.speed()
        }
    }

    /// Notes the price of the robot's way to its goal.
    pub(super) fn note_progress(&mut self, price: u32, now: Time) {
        let (least, last) = self.to_go.unwrap_or((price, price));
        if price < least {
            self.since = now;
        }
        // No single move raises the price so much. The way has changed, and a detour is progress too.
        let is_detour = price > last.saturating_add(DEAREST);
        self.to_go = Some((if is_detour { price } else { least.min(price) }, price));
    }
}
