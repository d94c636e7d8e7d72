//! Keeps a robot's map the same as that of its orchestrators. Until it is, the node keeps the robot out of the fleet.

use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use fleet_core::output::Outside;
use fleet_core::{Event, RobotId};
use fleet_maps::SiteMap;
use tracing::{info, warn};
use zenoh::Session;

use super::{RobotMap, transfer};
use crate::{FleetId, Handle};

/// Time between two tries, and how long the node may take to answer.
const RETRY: Duration = Duration::from_secs(1);

/// Whether the event says that the orchestrators have another map.
pub fn is_about_map(event: &Event) -> bool {
    matches!(event, Event::KeptOut(Outside::Settings { differences, .. }) if differences.iter().all(|one| one.key == "map"))
}

pub(crate) struct Follower {
    map: RobotMap,
    session: Session,
    fleet: FleetId,
    robot: RobotId,
    /// Whether the robot is a witness with rules of traffic. They hold only for the map that it has.
    has_rules: bool,
    /// When to ask the node for the fleet's map; `None` while the maps are the same.
    due: Option<Instant>,
    fetching: Option<JoinHandle<Result<SiteMap, String>>>,
    /// The last warning, which is not repeated.
    warned: String,
}

impl Follower {
    pub(crate) fn new(
        map: &RobotMap,
        session: &Session,
        fleet: &FleetId,
        robot: RobotId,
        has_rules: bool,
    ) -> Self {
        Follower {
            map: map.clone(),
            session: session.clone(),
            fleet: fleet.clone(),
            robot,
            has_rules,
            due: None,
            fetching: None,
            warned: String::new(),
        }
    }

    pub(crate) fn handle_event(&mut self, event: &Event) {
        if is_about_map(event) {
            self.due = Some(Instant::now());
        } else if matches!(event, Event::Joined { .. }) {
            self.map.warn_if_missing();
        }
    }

    /// Takes the next step. If the robot now has another map, returns its hash, which the node must be told.
    pub(crate) fn keep(&mut self, node: &Handle) -> Result<Option<u64>, String> {
        if let Some(thread) = self.fetching.take_if(|thread| thread.is_finished()) {
            match thread
                .join()
                .unwrap_or_else(|_| Err("it cannot be read".to_owned()))
            {
                Ok(map) => return self.adopt(Some(map)),
                Err(why) => self.warn(format!(
                    "waits for the orchestrators' map, and takes no tasks: {why}"
                )),
            }
        }
        if self.fetching.is_some() || self.due.is_none_or(|due| Instant::now() < due) {
            return Ok(None);
        }
        self.due = Some(Instant::now() + RETRY);
        match node.ask(|turn| turn.node.fleet_map()).wait(RETRY).ok().flatten() {
            None => {}
            Some(hash) if hash == self.map.hash() => self.due = None,
            Some(_) if self.has_rules => {
                self.warn("the other witnesses have another map, and this one grants floor only on its own, so it stays out: give it their map, and start it again".to_owned());
            }
            Some(0) if self.map.has_own() => {
                self.warn("this robot has a map and the orchestrators have none, so it takes no tasks: start them with --map".to_owned());
            }
            Some(0) => return self.adopt(None),
            Some(hash) => {
                let (session, fleet, robot) = (self.session.clone(), self.fleet.clone(), self.robot);
                let thread = thread::Builder::new()
                    .name("map".to_owned())
                    .spawn(move || transfer::fetch(&session, &fleet, robot, hash));
                self.fetching = Some(thread.map_err(|error| format!("no thread could be started: {error}"))?);
            }
        }
        Ok(None)
    }

    fn adopt(&mut self, map: Option<SiteMap>) -> Result<Option<u64>, String> {
        self.map.adopt(map)?;
        match self.map.hash() {
            0 => info!("map: the orchestrators have none, so this robot plans in straight lines"),
            hash if self.map.has_own() => {
                warn!("map: plans by the orchestrators' map {hash:016x}, in place of its own")
            }
            hash => info!("map: plans by the orchestrators' map {hash:016x}"),
        }
        self.warned.clear();
        Ok(Some(self.map.hash()))
    }

    fn warn(&mut self, text: String) {
        if text != self.warned {
            warn!("map: {text}");
            self.warned = text;
        }
    }
}
