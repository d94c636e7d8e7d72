//! Looks on while a site runs, and keeps what the laws ask about. Times are seconds.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fleet_core::ledger::Phase;
use fleet_core::sim::{Doing, Happening, Observer, Sim};
use fleet_core::{Condition, Event, Node, Place, RobotId, Task, TaskId, Time, UtcTime};

use super::foretold::Foretold;

/// At the end, a critical order is also overdue if it is this old and nobody has set out for it.
const NEGLECTED: f64 = 600.0;

pub(super) struct Order {
    pub(super) task: Arc<Task>,
    pub(super) submitted: f64,
    /// The first time: handing the order on does not restart its clock.
    pub(super) start: Option<Start>,
    /// When the work at the first stop began.
    pub(super) begun: Option<f64>,
    pub(super) done: Option<f64>,
}

#[derive(Clone, Copy)]
pub(super) struct Start {
    pub(super) at: f64,
    pub(super) robot: RobotId,
    pub(super) place: Place,
}

impl Order {
    /// Whether it kept its due time, or else took at most twice the time of a `lone` robot, plus a minute. `None` while it
    /// still can.
    pub(super) fn is_in_time(&self, lone: f64, now: f64) -> Option<bool> {
        let due = self
            .start
            .map_or(self.submitted + NEGLECTED, |start| start.at + 2.0 * lone + 60.0);
        let due = self.task.due().map_or(due, UtcTime::as_secs_f64);
        self.done.map(|done| done <= due).or((now > due).then_some(false))
    }
}

#[derive(Default)]
pub(super) struct Watch {
    pub(super) orders: BTreeMap<TaskId, Order>,
    pub(super) failed: BTreeSet<TaskId>,
    /// The most loads at one time.
    pub(super) stranded: usize,
    pub(super) ran_empty: BTreeSet<RobotId>,
    pub(super) foretold: Foretold,
    /// Since when each robot is on its charger, and the stays that have ended.
    charging: BTreeMap<RobotId, f64>,
    charged: Vec<(f64, f64)>,
}

impl Watch {
    /// Notes what no happening tells.
    pub(super) fn look(&mut self, sim: &Sim) {
        let loads = witnesses(sim).flat_map(Node::stranded_loads);
        self.stranded = self.stranded.max(loads.count());
    }

    pub(super) fn delivered(&self, from: f64, until: f64) -> u32 {
        let ends = self.orders.values().filter_map(|order| order.done);
        ends.filter(|end| from < *end && *end <= until).count() as u32
    }

    /// The mean number of robots on chargers. One that is stuck on its way there is no excuse.
    pub(super) fn charging(&self, from: f64, until: f64) -> f64 {
        let stays = self.charging.values().map(|since| (*since, until));
        let stays = stays.chain(self.charged.iter().copied());
        let seconds = stays.map(|(begin, end)| (end.min(until) - begin.max(from)).max(0.0));
        seconds.sum::<f64>() / (until - from)
    }

    fn event(&mut self, now: f64, event: &Event) {
        match event {
            Event::Awarded(award) => self.foretold.note_award(award.task, award.robot),
            Event::Task { task, phase, .. } => match phase {
                Phase::Done => {
                    if let Some(order) = self.orders.get_mut(task) {
                        order.done.get_or_insert(now);
                    }
                    self.foretold.note_end(*task, now);
                }
                Phase::Failed(_) => drop(self.failed.insert(*task)),
                _ => {}
            },
            _ => {}
        }
    }

    fn body(&mut self, start: Start, doing: Doing) {
        if doing == Doing::Charging {
            self.charging.entry(start.robot).or_insert(start.at);
        } else if let Some(since) = self.charging.remove(&start.robot) {
            self.charged.push((since, start.at));
        }
        if let Doing::Travelling(task) | Doing::Waiting(task) | Doing::Working(task) = doing
            && let Some(order) = self.orders.get_mut(&task)
        {
            order.start.get_or_insert(start);
            order.begun = order
                .begun
                .or((doing == Doing::Working(task)).then_some(start.at));
            self.foretold.note_drive(task, start.robot, start.at);
        }
    }
}

impl Observer for Watch {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        match happening {
            Happening::Submitted(task) => {
                self.orders.entry(task.id()).or_insert(Order {
                    task: Arc::clone(task),
                    submitted: now.as_secs_f64(),
                    start: None,
                    begun: None,
                    done: None,
                });
            }
            Happening::Body {
                robot,
                pose,
                doing,
                charge,
                ..
            } => {
                let (at, robot, place) = (now.as_secs_f64(), *robot, pose.place);
                self.body(Start { at, robot, place }, *doing);
                if *charge == Some(0) {
                    self.ran_empty.insert(robot);
                }
            }
            Happening::Event { event, .. } => self.event(now.as_secs_f64(), event),
            Happening::Rejected { task, .. } => drop(self.failed.insert(*task)),
            _ => {}
        }
    }
}

/// How many robots a witness shows as `blocked`.
pub(super) fn blocked(sim: &Sim) -> usize {
    let is_blocked = |robot: &RobotId| {
        let mut conditions =
            witnesses(sim).filter_map(|node| node.condition(sim.clock_of(node.id()), *robot));
        conditions.any(|condition| matches!(condition, Condition::Blocked(_)))
    };
    sim.bodies().map(|body| body.robot).filter(is_blocked).count()
}

fn witnesses(sim: &Sim) -> impl Iterator<Item = &Node> {
    sim.nodes()
        .filter(|node| node.config().witnesses.contains(&node.id()))
}
