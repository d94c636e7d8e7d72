//! Watches a simulation, for the summary and the report.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use fleet_core::sim::{Doing, Happening, Invariants, Observer, Violation};
use fleet_core::{NodeId, Robot, RobotId, Time};
use fleet_live::report::RobotState;
use fleet_live::run::{self, RunLog};

use crate::scenario::Scenario;

/// Watches a simulation and keeps what its summary and its report need.
///
/// Memory grows with robots, tasks and ways driven; with `stories`, also with bids.
pub struct Recorder {
    pub(crate) log: RunLog,
    pub(super) computing: Duration,
    promises: Invariants,
    entered: Option<Instant>,
    /// Only with traffic control.
    work: Option<Work>,
}

/// Who works at a stop, and when a robot last did.
#[derive(Default)]
struct Work {
    robots: BTreeSet<RobotId>,
    last: Time,
}

impl Recorder {
    /// Creates a recorder for a run of `scenario`. Without `stories` it keeps only what the summary needs: no
    /// bids and no routes.
    pub fn new(scenario: &Scenario, stories: bool) -> Self {
        let config = &scenario.deployment.config;
        let fleet: Vec<Robot> = scenario.robots.iter().map(|named| named.robot.clone()).collect();
        let robots = scenario
            .robots
            .iter()
            .map(|named| (named.name.clone(), named.robot.clone()));
        let tasks = scenario
            .tasks
            .iter()
            .map(|timed| (timed.name.clone(), timed.task.clone()));
        let mut log = RunLog::new(robots, tasks, &config.resources, stories);
        for cut in &scenario.partitions {
            log.add_partition(cut.from, cut.until, cut.robots.iter().copied());
        }
        Recorder {
            log,
            computing: Duration::ZERO,
            // Of a network that may never be good, nobody can say when the fleet must be done.
            promises: Invariants::of(config, &fleet, Time::NEVER),
            entered: None,
            work: None,
        }
    }

    /// Prepares for a run with traffic control or obstacles, in which bodies report each step, and may be blocked for ever.
    pub(crate) fn expect_traffic(&mut self) {
        self.log.join_steps();
        self.work = Some(Work::default());
    }

    /// How many tasks have ended as done so far.
    pub fn done(&self) -> usize {
        self.log.done()
    }

    /// Returns the first violation of these promises: one robot at a time acts on a task, its epochs rise,
    /// and it ends once.
    pub fn broken(&self) -> Option<&Violation> {
        self.promises.violation()
    }

    /// How many robots are at a task, or on their way to one.
    pub fn busy(&self) -> usize {
        self.log.busy()
    }

    /// Since when nothing has moved, if all robots are idle or broken.
    pub fn still_since(&self) -> Option<Duration> {
        match &self.work {
            // Robots that are blocked are not idle, and those that make way may move for ever.
            Some(work) => work.robots.is_empty().then(|| work.last.since(Time::ZERO)),
            None => self.log.still_since(),
        }
    }

    /// Ends the recording at `now`. Drives that are under way are recorded as far as the robots came.
    pub fn finish(&mut self, now: Time) {
        self.log.finish(now);
    }
}

/// What the report shows of `doing`.
const fn shown(doing: Doing) -> run::Doing {
    let (state, task) = match doing {
        Doing::Idle => (RobotState::Idle, None),
        Doing::Travelling(task) => (RobotState::Travel, Some(task)),
        Doing::Waiting(task) | Doing::Working(task) => (RobotState::Work, Some(task)),
        Doing::Retreating => (RobotState::Travel, None),
        Doing::ToCharger => (RobotState::ToCharger, None),
        Doing::Charging => (RobotState::Charging, None),
        Doing::Broken => (RobotState::Broken, None),
    };
    run::Doing::new(state, task)
}

impl Observer for Recorder {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        self.promises.observe(now, happening);
        if let (Some(work), Happening::Body { robot, doing, .. }) = (&mut self.work, happening) {
            let works = matches!(doing, Doing::Working(_));
            if work.robots.remove(robot) || works {
                work.last = now;
            }
            work.robots.extend(works.then_some(*robot));
        }
        let (log, now) = (&mut self.log, now.as_secs_f64());
        match happening {
            Happening::Submitted(task) => log.submitted(now, task.id()),
            Happening::Rejected { task, error } => log.rejected(now, *task, error),
            Happening::Sent {
                frame,
                recipients,
                lost,
                ..
            } => log.sent(now, frame, *recipients, *lost),
            Happening::Delivered { frame, .. } => log.delivered(frame),
            Happening::Event { node, event } => log.event(now, *node, event),
            Happening::Body {
                robot,
                pose,
                doing,
                charge,
                route,
            } => {
                let shown = match doing {
                    Doing::Idle if self.work.is_some() && !route.is_empty() => {
                        run::Doing::new(RobotState::Travel, None)
                    }
                    _ => shown(*doing),
                };
                log.body(now, *robot, pose.place.point(), shown, *charge, route);
                if let Doing::Working(task) = doing {
                    log.worked(now, *task);
                }
            }
            Happening::Partition { number, begins } => log.partition(now, *number, *begins),
            // Scenarios have none of these yet.
            Happening::Trouble { .. } | Happening::Ordered(_) => {}
        }
    }

    fn enter(&mut self, _node: NodeId) {
        self.entered = Some(Instant::now());
    }

    fn leave(&mut self, _node: NodeId) {
        self.computing += self
            .entered
            .take()
            .map_or(Duration::ZERO, |entered| entered.elapsed());
    }
}
