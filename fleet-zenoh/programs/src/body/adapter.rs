//! Lets the library's robot loop move a [`Body`] of the programs.

use std::sync::mpsc::Sender;
use std::time::{Duration, Instant};

use fleet_core::drive::{Notice, Outcome};
use fleet_core::health::{Level, Status};
use fleet_core::movement::Footprint;
use fleet_core::resource::Grant;
use fleet_core::settings::Parameters;
use fleet_core::{Action, Place, Point, Pose, Progress, Task, Time, UtcTime};

use super::{Body, Doing, MapCheck, PoseLog};

/// What the execution log is told of a body.
pub(crate) enum Logged {
    Notice(Notice),
    /// The body begins this action at the stop with this number.
    Action(usize, Action),
    /// What the body has said of its latest work.
    Result(String),
}

pub(crate) struct Adapter<B> {
    pub(crate) body: B,
    /// For the execution log, each with its moment.
    pub(crate) notices: Sender<(UtcTime, Logged)>,
    pub(crate) poses: Option<PoseLog>,
    pub(crate) on_map: MapCheck,
    /// Takes the body's readings, and returns whether the checks of the settings forbid every drive.
    pub(crate) is_unsafe: Box<dyn FnMut(Vec<Status>) -> bool + Send>,
    /// Whether the latest command is work at a stop.
    pub(crate) is_at_work: bool,
}

impl<B: Body> Adapter<B> {
    /// Call this whenever the body may have a new pose. So the log has each pose before the fleet does.
    fn note_pose(&mut self) {
        if let Some(poses) = &mut self.poses {
            poses.note(self.body.pose());
        }
    }

    fn log(&self, what: Logged) {
        // The log is closed when the program ends.
        let _ = self.notices.send((crate::node::utc(), what));
    }
}

impl<B: Body> fleet_core::Body for Adapter<B> {
    fn drive(&mut self, to: Place) {
        self.is_at_work = false;
        self.body.drive(to, Instant::now());
    }

    fn follow(&mut self, to: Point) {
        self.is_at_work = false;
        self.body.follow(to, Instant::now());
        self.note_pose();
    }

    fn extend(&mut self, to: Point) -> bool {
        let is_extended = self.body.extend(to, Instant::now());
        self.note_pose();
        is_extended
    }

    fn footprint(&self) -> Footprint {
        self.body.footprint()
    }

    fn set_leeway(&mut self, metres: f64) {
        self.body.set_leeway(metres);
    }

    fn work(&mut self, task: &Task, stop: usize) {
        if let Some(action) = task.action(stop) {
            self.log(Logged::Action(stop, action.clone()));
        }
        self.is_at_work = true;
        self.body.execute(task, &task.stops()[stop], Instant::now());
    }

    fn result(&mut self) -> Option<String> {
        let result = self.body.result()?;
        self.log(Logged::Result(result.clone()));
        Some(result)
    }

    fn halt(&mut self) {
        self.is_at_work = false;
        self.body.halt(Instant::now());
        self.note_pose();
    }

    fn look(&mut self, _now: Time) -> Progress {
        let doing = self.body.look(Instant::now());
        self.note_pose();
        match doing {
            Doing::Busy => Progress::Busy,
            Doing::Finished => Progress::Finished,
            Doing::Failed(reason) if self.is_at_work && !self.body.knows_outcome() => {
                Progress::InDoubt(reason)
            }
            Doing::Failed(reason) => self.body.classify(reason),
        }
    }

    fn pose(&self) -> Pose {
        self.body.pose()
    }

    fn battery(&self) -> Option<f64> {
        self.body.battery()
    }

    fn load(&self) -> Option<f64> {
        self.body.load()
    }

    fn charge(&mut self, level: f64) {
        self.body.charge(level, Instant::now());
    }

    fn enter(&mut self, grant: &Grant) {
        self.body.enter(grant);
    }

    fn configure(&mut self, parameters: &Parameters) {
        self.body.configure(parameters);
    }

    fn notice(&mut self, notice: &Notice) {
        self.log(Logged::Notice(notice.clone()));
        self.body.notice(notice);
    }

    fn renew(&mut self, left: Duration) {
        self.body.renew(left);
    }

    fn time_left(&self) -> Option<Duration> {
        self.body.time_left()
    }

    fn stops_by_itself(&self) -> bool {
        self.body.stops_by_itself()
    }

    fn number_work(&mut self, number: u64) {
        self.body.number_work(number);
    }

    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        self.body.outcome(number)
    }

    fn rides_lifts(&self) -> bool {
        self.body.rides_lifts()
    }

    /// The loop gets the verdict of all checks, whatever their source, so that it acts in the same step.
    fn health(&mut self) -> Vec<Status> {
        let is_unsafe = (self.is_unsafe)(self.on_map.readings(&mut self.body));
        let level = if is_unsafe { Level::Error } else { Level::Ok };
        vec![Status::new("safety", level, "")]
    }
}
