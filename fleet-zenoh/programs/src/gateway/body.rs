//! A VDA 5050 vehicle as the body of the program `robot`.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::Waker;
use std::time::{Duration, Instant};

use fleet_core::drive::{BodyCommand, BodyState, Notice, Outcome};
use fleet_core::health::{Level, Status};
use fleet_core::settings::Parameters;
use fleet_core::{Body as _, Place, Pose, Progress, Stop, Task};
use fleet_vda5050::State;
use tracing::{info, warn};

use super::line::Line;
use super::survey::{Facts, Survey};
use crate::body::{self, Doing, Membership};
use crate::map::RobotMap;
use crate::setup::{BODY_LINK, POSE, VEHICLE};

/// What the threads of a gateway know of one robot.
#[derive(Default)]
pub(super) struct Signals {
    /// Ends the robot: for good, or to start it again.
    pub(super) ends: AtomicBool,
    pub(super) has_joined: AtomicBool,
}

pub(super) struct VehicleBody {
    line: Line,
    /// `None` once the facts are known.
    survey: Option<Survey>,
    /// What the robot was started with. If the vehicle reports other facts, the robot starts again.
    facts: Facts,
    signals: Arc<Signals>,
    client: String,
    membership: Membership,
    map: RobotMap,
    /// The hash of the map of the settings, if that has the ids of a layout, and of the one that the vehicle follows.
    own_map: Option<u64>,
    followed: Option<u64>,
    had_trouble: bool,
    had_failed: bool,
    /// Whether another way may help after the latest failure.
    is_blocked: bool,
    /// What the log has of the vehicle's words, and of the two things below.
    words: Option<String>,
    took_updates: bool,
    had_left_layout: bool,
}

impl VehicleBody {
    pub(super) fn new(
        line: Line,
        survey: Survey,
        facts: Facts,
        map: &RobotMap,
        signals: Arc<Signals>,
    ) -> Self {
        let own = map.get().filter(|map| !map.track().nodes.is_empty());
        VehicleBody {
            client: survey.client_of_control(),
            words: None,
            took_updates: line.vehicle.dialect().updates,
            had_left_layout: false,
            line,
            survey: Some(survey),
            facts,
            signals,
            membership: Membership::Outside,
            map: map.clone(),
            own_map: own.map(|map| map.hash()),
            followed: None,
            had_trouble: false,
            had_failed: false,
            is_blocked: false,
        }
    }

    /// Returns why the robot cannot join its fleet yet.
    fn go_on_with_survey(&mut self) -> Option<String> {
        let survey = self.survey.as_mut()?;
        match survey.step(&mut self.line) {
            Ok(facts) if facts.is_like(&self.facts) => {
                self.survey = None;
                self.line.set_client(None);
                None
            }
            Ok(_) => {
                self.signals.ends.store(true, Ordering::Relaxed);
                Some("the robot starts again with what its vehicle has told".to_owned())
            }
            Err(reason) => Some(reason),
        }
    }

    fn follow_map(&mut self) {
        let hash = Some(self.map.0.hash());
        if std::mem::replace(&mut self.followed, hash) != hash {
            self.line
                .vehicle
                .set_map(self.map.get(), self.facts.level.as_deref());
        }
    }

    /// Logs what is new about the vehicle.
    fn log_news(&mut self) {
        let vehicle = &self.line.vehicle;
        let words = vehicle.state().and_then(State::words);
        if let Some(new) = words.as_ref().filter(|_| words != self.words) {
            warn!("the vehicle reports: {}", new.escape_debug());
        }
        self.words = words;
        if std::mem::replace(&mut self.took_updates, vehicle.dialect().updates) && !self.took_updates {
            warn!(
                "the vehicle does not take updates, so each base is now an order: set dialect.updates = false"
            );
        }
        if !std::mem::replace(&mut self.had_left_layout, vehicle.has_left_layout()) && self.had_left_layout {
            warn!(
                "a way ends between two nodes, so the vehicle gets a node that its layout lacks: \
                 give the orchestrators traffic.whole_edges = true, and put all stops on nodes"
            );
        }
    }

    /// The check that fails, and why.
    fn trouble(&self) -> Option<(&'static str, String)> {
        let lacks_ids =
            self.own_map.is_some() && self.map.get().is_none_or(|map| map.track().nodes.is_empty());
        match (self.line.vehicle.trouble(), &self.line.failure) {
            _ if lacks_ids => Some((
                "safety",
                "the orchestrators have another map: restart the gateway with their file".to_owned(),
            )),
            _ if self.membership == Membership::Outside => {
                Some((BODY_LINK, "the robot does not take part in its fleet".to_owned()))
            }
            (Some(_), Some(failure)) => Some((BODY_LINK, failure.clone())),
            (trouble, _) => {
                trouble.map(|it| (if it.is_silence() { BODY_LINK } else { "safety" }, it.to_string()))
            }
        }
    }
}

impl body::Body for VehicleBody {
    fn is_simulated(&self) -> bool {
        self.line.is_simulated()
    }

    fn read_state(&self) -> BodyState {
        self.line.vehicle.read_state()
    }

    fn obey(&mut self, command: BodyCommand<'_>, _: Instant) -> bool {
        self.line.vehicle.obey(command)
    }

    fn drive(&mut self, to: Place, _: Instant) {
        self.line.vehicle.drive(to);
    }

    fn execute(&mut self, task: &Task, stop: &Stop, _: Instant) {
        self.line
            .vehicle
            .work(task, body::number(task, stop).unwrap_or(0));
    }

    fn charge(&mut self, to: f64, _: Instant) {
        self.line.vehicle.charge(to);
    }

    fn halt(&mut self, _: Instant) {
        self.line.vehicle.halt();
    }

    fn look(&mut self, _: Instant) -> Doing {
        if self.survey.is_some() {
            return Doing::Busy;
        }
        let now = self.line.now();
        let progress = self.line.vehicle.look(now);
        self.line.send();
        let had_failed = std::mem::replace(&mut self.had_failed, matches!(progress, Progress::Failed(_)));
        self.is_blocked = matches!(progress, Progress::Blocked(_));
        match progress {
            Progress::Finished => Doing::Finished,
            Progress::Blocked(reason) => Doing::Failed(reason),
            Progress::Failed(reason) => {
                // The fleet keeps only the beginning of a long reason.
                if !had_failed {
                    warn!("{}", reason.escape_debug());
                }
                Doing::Failed(reason)
            }
            _ => Doing::Busy,
        }
    }

    fn stops_by_itself(&self) -> bool {
        self.line.vehicle.stops_by_itself()
    }

    /// The vehicle waits for obstacles by itself, and a refused order has been sent again already.
    fn classify(&self, reason: String) -> Progress {
        match self.is_blocked {
            true => Progress::Blocked(reason),
            false => Progress::Impossible(reason),
        }
    }

    /// Each step begins with this call, so the messages are read here.
    fn health(&mut self) -> Vec<Status> {
        if let Some(reason) = self.go_on_with_survey() {
            return vec![Status::new(POSE, Level::Error, reason)];
        }
        self.follow_map();
        self.line.receive(self.membership == Membership::Inside);
        let trouble = self.trouble();
        if std::mem::replace(&mut self.had_trouble, trouble.is_some()) && trouble.is_none() {
            info!("the vehicle takes orders");
        }
        let status = |name| match trouble.as_ref().filter(|(failing, _)| *failing == name) {
            Some((_, reason)) => Status::new(name, Level::Error, reason),
            None => Status::new(name, Level::Ok, ""),
        };
        self.log_news();
        let level = self.words.as_ref().map_or(Level::Ok, |_| Level::Warn);
        let mut words = self.words.clone().unwrap_or_default();
        if self.had_left_layout && level == Level::Warn {
            words = format!("after a node that its layout lacks (see traffic.whole_edges): {words}");
        }
        let words = Status::new(VEHICLE, level, words);
        [POSE, BODY_LINK, "safety"]
            .map(status)
            .into_iter()
            .chain([words])
            .collect()
    }

    fn set_membership(&mut self, membership: Membership) {
        self.membership = membership;
        self.signals
            .has_joined
            .fetch_or(membership == Membership::Inside, Ordering::Relaxed);
        if self.survey.is_none() {
            self.line
                .set_client((membership != Membership::Outside).then(|| self.client.clone()));
        }
    }

    fn result(&mut self) -> Option<String> {
        self.line.vehicle.result()
    }

    fn renew(&mut self, left: Duration) {
        self.line.vehicle.renew(left);
    }

    fn set_waker(&mut self, waker: Waker) {
        self.line.waker = waker;
    }

    fn notice(&mut self, notice: &Notice) {
        self.line.vehicle.notice(notice);
    }

    fn time_left(&self) -> Option<Duration> {
        self.line.vehicle.time_left()
    }

    fn configure(&mut self, parameters: &Parameters) {
        self.line.vehicle.configure(parameters);
    }

    fn pose(&self) -> Pose {
        self.line.vehicle.pose()
    }

    fn battery(&self) -> Option<f64> {
        self.line.vehicle.battery()
    }

    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        self.line.vehicle.outcome(number)
    }
}

impl Drop for VehicleBody {
    fn drop(&mut self) {
        if self.survey.is_none() {
            self.line.vehicle.shut_down();
        }
        self.line.close();
    }
}
