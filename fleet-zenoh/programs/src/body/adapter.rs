//! Lets the library's robot loop move a [`Body`] of the programs.

use std::sync::Arc;
use std::sync::mpsc::Sender;
use std::time::{Duration, Instant};

use fleet_core::drive::{BodyCommand, BodyState, Notice, Outcome, Target};
use fleet_core::health::{Level, Status};
use fleet_core::resource::Grant;
use fleet_core::settings::Parameters;
use fleet_core::{Action, Place, Pose, Pricing, Progress, Task, Time, UtcTime};

use super::{Body, Doing, MapCheck, PoseLog, Verdicts};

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
    pub(crate) verdicts: Verdicts,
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
    fn read_state(&self) -> BodyState {
        self.body.read_state()
    }

    fn obey(&mut self, command: BodyCommand<'_>) -> bool {
        if let BodyCommand::Work(task, stop, _) = command
            && let Some(action) = task.action(stop)
        {
            self.log(Logged::Action(stop, action.clone()));
        }
        self.is_at_work = matches!(command, BodyCommand::Work(..));
        let is_taken = self.body.obey(command, Instant::now());
        self.note_pose();
        is_taken
    }

    fn drive(&mut self, to: Place) {
        self.obey(BodyCommand::Drive(Target::new(to)));
    }

    fn work(&mut self, task: &Task, stop: usize) {
        self.obey(BodyCommand::Work(task, stop, 0));
    }

    fn halt(&mut self) {
        self.obey(BodyCommand::Halt);
    }

    fn result(&mut self) -> Option<String> {
        let result = self.body.result()?;
        self.log(Logged::Result(result.clone()));
        Some(result)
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

    fn stops_by_itself(&self) -> bool {
        self.body.stops_by_itself()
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

    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        self.body.outcome(number)
    }

    fn pricing(&self) -> Option<Arc<dyn Pricing>> {
        self.body.pricing()
    }

    /// The loop gets the verdict of all checks, whatever their source, so that it acts in the same step.
    fn health(&mut self) -> Vec<Status> {
        let mut readings = self.body.health();
        let (off_map, mode) = (self.on_map.fault(&self.body), self.body.read_state().mode);
        self.verdicts.add_to(&mut readings, off_map, mode);
        let is_unsafe = (self.is_unsafe)(readings);
        self.body.set_unsafe(is_unsafe);
        let level = if is_unsafe { Level::Error } else { Level::Ok };
        vec![Status::new("safety", level, "")]
    }
}
