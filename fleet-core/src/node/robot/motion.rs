//! What the body was told to do: the task in hand, or a refuge.

use alloc::collections::VecDeque;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::report::ReportError;
use super::tasks::Held;
use crate::config::Config;
use crate::context::{Context, Moment};
use crate::ids::TaskId;
use crate::output::{Event, StopReason};
use crate::place::Place;
use crate::robot::Robot;
use crate::time::{Time, UtcTime};
use crate::travel::Travel;

/// A robot loop that lags by more changes of the plan than this halts its body.
const REPLANNED: usize = 8;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Motion {
    current: Option<Current>,
    /// When the robot expects to get the resources that it waits for with a begun task.
    turn: Option<Time>,
    /// Where it waits, or goes to wait, since it lost a task because it was alone.
    refuge: Option<Place>,
    /// The end of the granted way that the body drives whatever its goal, and the metres to there.
    bound_for: Option<(Place, OrderedFloat<f64>)>,
    /// The latest tasks that the body has left for a change of the plan, since it was last stopped for another reason.
    replanned: VecDeque<TaskId>,
}

/// The task in hand.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Current {
    task: TaskId,
    /// At work at a stop, not on the way.
    working: bool,
    /// Whether the body has reached the stop, where it may have to wait before it begins.
    has_arrived: bool,
    /// When the work at this stop began.
    begun: UtcTime,
}

impl Motion {
    pub(super) fn task(&self) -> Option<TaskId> {
        self.current.as_ref().map(|current| current.task)
    }

    /// While the body works at a stop: on which task, and since when.
    pub(super) fn at_work(&self) -> Option<(TaskId, UtcTime)> {
        let current = self.current.as_ref().filter(|current| current.working)?;
        Some((current.task, current.begun))
    }

    /// Sends the body to the next stop of a task.
    pub(super) fn start(&mut self, held: &Held, cx: &mut Context<'_>) {
        self.refuge = None;
        self.replanned.retain(|task| *task != held.id());
        self.current = Some(Current {
            task: held.id(),
            working: false,
            has_arrived: false,
            begun: cx.now.utc,
        });
        cx.out.event(Event::Start {
            task: held.task().clone(),
            epoch: held.epoch(),
            stops_done: held.finished(),
        });
    }

    /// Stops the body, if `task` is the task in hand.
    pub(super) fn stop(&mut self, task: TaskId, why: StopReason, cx: &mut Context<'_>) {
        if self.put_down(task) {
            self.replanned.push_front(task);
            self.replanned
                .truncate(if why.is_change_of_plan() { REPLANNED } else { 0 });
            cx.out.event(Event::Stop { task, why });
        }
    }

    pub(super) fn is_replanned(&self, task: TaskId) -> bool {
        self.replanned.contains(&task)
    }

    /// The body is through with `task`. Returns whether that was the task in hand.
    pub(super) fn put_down(&mut self, task: TaskId) -> bool {
        self.current.take_if(|current| current.task == task).is_some()
    }

    /// Refuses a report unless `task` is the task in hand, and the body is `working` at a stop or is not.
    pub(super) fn check(&self, task: TaskId, working: bool) -> Result<(), ReportError> {
        match self.current.as_ref().filter(|current| current.task == task) {
            None => Err(ReportError::NotStarted),
            Some(current) if current.working != working => Err(ReportError::OutOfOrder),
            Some(_) => Ok(()),
        }
    }

    pub(super) fn is_on_the_way(&self) -> bool {
        self.current.as_ref().is_some_and(|current| !current.has_arrived)
    }

    pub(super) const fn arrive(&mut self) {
        if let Some(current) = &mut self.current {
            current.has_arrived = true;
        }
    }

    pub(super) const fn begin_work(&mut self, now: UtcTime) {
        if let Some(current) = &mut self.current {
            (current.working, current.begun) = (true, now);
        }
    }

    pub(super) const fn end_work(&mut self) {
        if let Some(current) = &mut self.current {
            (current.working, current.has_arrived) = (false, false);
        }
    }

    /// Returns whether the expected turn has changed.
    pub(super) fn set_turn(&mut self, turn: Option<Time>) -> bool {
        core::mem::replace(&mut self.turn, turn) != turn
    }

    pub(super) fn set_bound_for(&mut self, end: Option<(Place, f64)>) {
        self.bound_for = end.map(|(place, metres)| (place, metres.into()));
    }

    /// Where and when the body can take a new way: here and now, unless it drives on granted floor or waits for resources.
    pub(super) fn departure(&self, robot: &Robot, now: Moment) -> (Place, UtcTime) {
        let (place, metres) = self.bound_for.unwrap_or((robot.pose().place, OrderedFloat(0.0)));
        let drive = Duration::try_from_secs_f64(metres.0 / robot.speed()).unwrap_or_default();
        let wait = match self.turn {
            Some(turn) if self.current.is_some() => turn.since(now.time),
            _ => Duration::ZERO,
        };
        (place, now.utc + wait.max(drive))
    }

    /// Chooses the nearest refuge. Returns whether the robot can reach one.
    pub(super) fn find_refuge(&mut self, here: Place, cx: &mut Context<'_>) -> bool {
        let way = |at: &Place| Some((OrderedFloat(cx.travel.distance(here, *at)?), *at));
        let nearest = cx.config.refuges.iter().filter_map(way).min().map(|(_, at)| at);
        self.refuge = nearest.or(self.refuge);
        nearest.is_some()
    }

    /// Makes `goal` the refuge, unless the robot is bound for one of the fleet's. Returns whether that is new.
    pub(super) fn set_way_back(&mut self, goal: Place, config: &Config) -> bool {
        let stays = |refuge: Place| refuge == goal || config.refuges.contains(&refuge);
        let is_new = !self.refuge.is_some_and(stays);
        if is_new {
            self.refuge = Some(goal);
        }
        is_new
    }

    /// Sends the body to its refuge, if it has one.
    pub(super) fn retreat(&self, cx: &mut Context<'_>) {
        if let Some(at) = self.refuge {
            cx.out.event(Event::Retreat { at });
        }
    }

    pub(super) const fn forget_refuge(&mut self) {
        self.refuge = None;
    }
}
