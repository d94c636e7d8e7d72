//! What a node knows of its fleet, as messages of ROS.

mod fields;
mod tasks;

use std::collections::BTreeMap;

use fleet_core::ledger::TaskRecord;
use fleet_core::membership::Member;
use fleet_core::{Battery, Mode, Node, Pose, Robot, RobotId, Time, UtcTime};

use super::message::{self, BatteryState, DiagnosticStatus, GoalStatusArray};
use super::message::{KeyValue, Level, PoseStamped};
use super::node::Ros2Settings;
pub(super) use fields::{header, value};
pub use tasks::CurrentTasks;

/// Robots in one report, at most.
const ROBOTS: usize = 1_000;
/// Share of what plans may use of a battery, below which it is low.
const LOW: f64 = 0.2;

/// What one node knows of its fleet at one moment, as ROS messages.
///
/// A robot's node reports only that robot. The leading coordinator reports all robots and tasks. Let either the robots
/// or the coordinators publish, so that each topic has one publisher.
///
/// A task is `EXECUTING` from when its robot sets out for it. If a robot holds several tasks, a coordinator does not know
/// for which one it has set out: tell it by [`with_current`](Self::with_current).
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct FleetReport {
    /// The time of the report.
    pub now: UtcTime,
    /// Whether the node is the leading coordinator.
    pub leads: bool,
    /// The health of the node and of each robot. An application can add entries of its own.
    pub statuses: Vec<DiagnosticStatus>,
    /// The robots that the node reports, at most 1,000.
    pub robots: Vec<RobotReport>,
    /// All tasks, at most 1,000, unfinished ones first. Empty if the node does not lead.
    pub tasks: GoalStatusArray,
}

/// What a node knows of one robot.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct RobotReport {
    /// The id of the robot.
    pub robot: RobotId,
    /// The namespace of the robot's topics. `None`, the default, stands for the robot's name.
    pub namespace: Option<String>,
    /// The state of the robot's battery. `None` if it has no battery. A node does not know whether current flows, so
    /// `power_supply_status` is `UNKNOWN`. An application that knows it can set it.
    pub battery: Option<BatteryState>,
    /// The position and orientation of the robot. `None` if it is at a numbered place, which has no coordinates.
    pub pose: Option<PoseStamped>,
    /// The tasks of the robot, at most 1,000.
    pub tasks: GoalStatusArray,
}

impl FleetReport {
    /// Collects what `node` knows. `now` is the time of the node's clock, and `utc` the same moment in the calendar.
    pub fn of(node: &Node, now: Time, utc: UtcTime, settings: &Ros2Settings) -> Self {
        Self::with_current(node, now, utc, settings, &CurrentTasks::new())
    }

    /// Like [`of`](Self::of), for an application that knows the current tasks of some robots.
    pub fn with_current(
        node: &Node,
        now: Time,
        utc: UtcTime,
        settings: &Ros2Settings,
        current: &CurrentTasks,
    ) -> Self {
        let leads = node.leads(now);
        let records: Vec<&TaskRecord> = if leads {
            node.records().collect()
        } else {
            Vec::new()
        };
        let mut seen: Vec<Seen<'_>> = Vec::new();
        if leads {
            seen.extend(node.members().map(|member| Seen::member(member, node, now)));
        }
        if let Some(body) = node
            .body()
            .filter(|body| seen.iter().all(|other| other.robot.id() != body.id()))
        {
            seen.push(Seen::body(body, node));
        }
        let goals = match records.is_empty() {
            true => tasks::planned(node, now, current),
            false => tasks::recorded(node, current),
        };
        let mut owned = BTreeMap::<_, Vec<_>>::new();
        for goal in &goals {
            owned.entry(goal.robot).or_default().push(goal);
        }
        let mut statuses = vec![node_status(node, now, &seen, &records, settings)];
        statuses[0].values.extend(tasks::texts(&goals, settings));
        let mut robots = Vec::new();
        for seen in seen.iter().take(ROBOTS) {
            let robot = seen.robot.id();
            statuses.push(seen.status(settings));
            robots.push(RobotReport {
                robot,
                namespace: None,
                battery: seen.robot.battery().map(|battery| battery_state(battery, utc)),
                pose: pose(seen.robot.pose(), utc, &settings.frame),
                tasks: tasks::list(owned.remove(&Some(robot)).unwrap_or_default()),
            });
        }
        FleetReport {
            now: utc,
            leads,
            statuses,
            robots,
            tasks: tasks::list(goals.iter().filter(|_| leads)),
        }
    }
}

/// A robot, from the node that tells of it.
struct Seen<'a> {
    robot: &'a Robot,
    level: Level,
    message: String,
    values: Vec<KeyValue>,
}

impl<'a> Seen<'a> {
    fn member(member: &'a Member, node: &Node, now: Time) -> Self {
        let silence = now.since(member.heard()).as_secs_f64();
        let activity = member.activity().name();
        let drain = node.drain_of(member.robot().id());
        let (level, message) = if !member.is_alive() {
            (Level::Stale, "lost: its leases have run out".to_owned())
        } else if !member.is_responsive(now, node.config()) {
            (Level::Warn, format!("not heard for {silence:.1} s"))
        } else if drain.is_some() {
            (Level::Ok, format!("leaves service, {activity}"))
        } else {
            (Level::Ok, activity.to_owned())
        };
        Seen {
            robot: member.robot(),
            level,
            message,
            values: vec![
                value("activity", activity),
                value("heard before [s]", format!("{silence:.3}")),
                value("life", member.boot()),
                value("in service", drain.is_none()),
            ],
        }
    }

    fn body(robot: &'a Robot, node: &Node) -> Self {
        let alone = node.mode() == Some(Mode::Alone);
        let (level, message) = match alone {
            true => (Level::Warn, "it hears nobody"),
            false => (Level::Ok, "in touch"),
        };
        Seen {
            robot,
            level,
            message: message.to_owned(),
            values: Vec::new(),
        }
    }

    fn status(&self, settings: &Ros2Settings) -> DiagnosticStatus {
        let robot = self.robot;
        let (mut level, mut message) = (self.level, self.message.clone());
        let mut values = self.values.clone();
        if let Some(battery) = robot.battery() {
            values.push(value("battery", format!("{:.3}", battery.level())));
            if let Some((worse, why)) = charge(battery).filter(|(worse, _)| *worse > level) {
                (level, message) = (worse, why.to_owned());
            }
        }
        if let Some(point) = robot.pose().place.point() {
            values.push(value("x [m]", format!("{:.3}", point.x())));
            values.push(value("y [m]", format!("{:.3}", point.y())));
        }
        DiagnosticStatus {
            level,
            name: format!("fleet: {}", settings.name_of(robot.id())),
            message,
            hardware_id: robot.id().to_string(),
            values,
        }
    }
}

fn battery_state(battery: &Battery, utc: UtcTime) -> BatteryState {
    let unknown = f32::NAN;
    BatteryState {
        header: header(utc, ""),
        voltage: unknown,
        temperature: unknown,
        current: unknown,
        charge: unknown,
        capacity: unknown,
        design_capacity: unknown,
        percentage: battery.level() as f32,
        present: true,
        ..BatteryState::default()
    }
}

/// What is wrong with a charge.
fn charge(battery: &Battery) -> Option<(Level, &'static str)> {
    let (left, full) = (battery.usable(), battery.usable_when_full());
    if left <= 0.0 {
        return Some((Level::Error, "its battery is at its reserve"));
    }
    (left < LOW * full).then_some((Level::Warn, "its battery is low"))
}

fn node_status(
    node: &Node,
    now: Time,
    seen: &[Seen<'_>],
    records: &[&TaskRecord],
    settings: &Ros2Settings,
) -> DiagnosticStatus {
    let there = seen.iter().filter(|seen| seen.level < Level::Stale).count();
    let mut values = vec![
        value("leads", node.leads(now)),
        value("robots", there),
        value("robots lost", seen.len() - there),
        value("robots left out", seen.len().saturating_sub(ROBOTS)),
        value("frames dropped", node.dropped()),
    ];
    let mut phases: BTreeMap<&str, usize> = BTreeMap::new();
    for record in records {
        *phases.entry(record.state.phase.name()).or_default() += 1;
    }
    values.extend(
        phases
            .into_iter()
            .map(|(phase, count)| value(&format!("tasks {phase}"), count)),
    );
    let all_lost = !seen.is_empty() && there == 0;
    DiagnosticStatus {
        level: if all_lost { Level::Warn } else { Level::Ok },
        name: format!("fleet: {}", settings.node),
        message: if all_lost { "no robot is there" } else { "at work" }.to_owned(),
        hardware_id: node.id().to_string(),
        values,
    }
}

fn pose(pose: Pose, utc: UtcTime, frame: &str) -> Option<PoseStamped> {
    let point = pose.place.point()?;
    Some(PoseStamped {
        header: header(utc, frame),
        pose: message::Pose::on_floor(point.x(), point.y(), pose.heading()),
    })
}

#[cfg(test)]
mod tests;
