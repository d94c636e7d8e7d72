//! The schedule of a robot. Heartbeats do not carry it, so the orchestrator asks the robots whose tasks a page shows.
//! The same key serves the robot's top speed and its reason for a task, so that the access rules of earlier builds let these pass.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use fleet_core::{Event, Robot, RobotId, TaskId, Turn};
use fleet_live::{Reason, Reasons, Visit};
use fleet_site::protocol::to_json;
use fleet_zenoh::{FleetId, Handle};
use zenoh::{Session, Wait};

use super::peers::{self, Peers, Responder};

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(1);
/// For the list of tasks, a robot is asked at most this often, however many pages are open.
const REFRESH: Duration = Duration::from_secs(5);
/// An older schedule is dropped.
const STALE: Duration = Duration::from_secs(15);

/// The question for the top speed.
const TOP_SPEED: &str = "top speed";

/// Why this robot has its tasks. Only the node's thread locks it.
#[derive(Clone, Default)]
pub(crate) struct SharedReasons(Arc<Mutex<Reasons>>);

impl SharedReasons {
    pub(crate) fn note(&self, event: &Event, turn: &mut Turn<'_>) {
        self.lock().note(event, turn.node, turn.travel);
    }

    fn lock(&self) -> MutexGuard<'_, Reasons> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Runs on a robot, and answers queries for its schedule.
pub(crate) struct ScheduleServer {
    _responder: Responder,
}

impl ScheduleServer {
    pub(crate) fn start(
        session: &Session,
        fleet: &FleetId,
        robot: &Robot,
        node: Handle,
        reasons: SharedReasons,
    ) -> Result<Self, String> {
        let (robot, top_speed) = (robot.id(), robot.speed());
        let answer = move |question: &[u8]| {
            if serde_json::from_slice::<&str>(question).is_ok_and(|asked| asked == TOP_SPEED) {
                return Some(top_speed.into());
            }
            let (task, reasons) = (serde_json::from_slice::<TaskId>(question).ok(), reasons.clone());
            let answer = node.ask(move |turn| match task {
                Some(task) => to_json(&reasons.lock().of(task, turn.node, turn.travel)),
                None => to_json(&fleet_live::schedule(turn.node)),
            });
            answer.wait(NODE).ok()
        };
        let _responder = Peers::new(session, fleet).serve(&format!("schedule/{robot}"), answer)?;
        Ok(ScheduleServer { _responder })
    }
}

/// The schedules that robots have sent lately.
#[derive(Clone, Default)]
pub(crate) struct Schedules(Arc<Mutex<BTreeMap<RobotId, Recent>>>);

struct Recent {
    asked: Instant,
    answer: Option<(Instant, Vec<Visit>)>,
}

impl Schedules {
    /// Returns the latest schedule of `robot`. Asks for a new one if that is due, and does not wait for it.
    pub(super) fn recent(&self, peers: &Peers, robot: RobotId) -> Option<Vec<Visit>> {
        let mut all = self.lock();
        all.retain(|_, recent| recent.asked.elapsed() < STALE);
        let is_due = all
            .get(&robot)
            .is_none_or(|recent| recent.asked.elapsed() >= REFRESH);
        let asked = Instant::now();
        let recent = all.entry(robot).or_insert(Recent { asked, answer: None });
        let answer = recent.answer.clone().filter(|(at, _)| at.elapsed() < STALE);
        if is_due {
            recent.asked = asked;
            drop(all);
            let schedules = self.clone();
            let take = move |reply| {
                if let (Some(visits), Some(recent)) = (peers::read(&reply), schedules.lock().get_mut(&robot))
                {
                    recent.answer = Some((Instant::now(), visits));
                }
            };
            let _ = peers.query(&format!("schedule/{robot}")).callback(take).wait(); // asked again soon
        }
        answer.map(|(_, visits)| visits)
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<RobotId, Recent>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(super) fn ask(peers: &Peers, robot: RobotId) -> Option<Vec<Visit>> {
    peers.ask(&format!("schedule/{robot}"), &())
}

pub(super) fn ask_top_speed(peers: &Peers, robot: RobotId) -> Option<f64> {
    peers.ask(&format!("schedule/{robot}"), &TOP_SPEED)
}

pub(super) fn ask_reason(peers: &Peers, robot: RobotId, task: TaskId) -> Option<Reason> {
    peers.ask(&format!("schedule/{robot}"), &task)
}
