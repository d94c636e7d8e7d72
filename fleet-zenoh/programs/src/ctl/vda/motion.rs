//! The part of the check that moves the vehicle, with the code that the gateway runs.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use fleet_core::{Action, Body, Point, Progress, Stop, Task, TaskId, TaskSpec};
use fleet_vda5050::Version;
use serde::Serialize;

use super::probe::Probe;
use crate::{node, stop};

/// How long a drive may take, an action, and a halt.
const DRIVE: Duration = Duration::from_secs(300);
const ACTION: Duration = Duration::from_secs(180);
const HALT: Duration = Duration::from_secs(10);
/// The vehicle is halted when it has come this many metres.
const UNDER_WAY: f64 = 0.3;
/// A drive that ends further from its goal, in metres, has not arrived.
const ARRIVED: f64 = 0.5;

#[derive(Default, Serialize)]
pub(super) struct Findings {
    pub(super) supports: Vec<String>,
    pub(super) departures: Vec<String>,
    pub(super) untried: Vec<String>,
}

/// Drives towards `goal`, halts, drives there, does the `actions`, and drives back. The probe's dialect then has only what has worked.
///
/// # Errors
/// Says what the vehicle has not done. Its order is then cancelled.
pub(super) fn try_out(
    probe: &mut Probe,
    goal: Point,
    actions: &[Action],
    found: &mut Findings,
) -> Result<(), String> {
    if probe.vehicle.state().is_none_or(|state| state.has_base()) {
        return Err("the vehicle has an order: stop its fleet control, and wait until it stands".to_owned());
    }
    let stop = stop::when_told(false)?;
    let mut trial = Trial {
        probe,
        found,
        stop: &stop,
    };
    let tried = trial.run(goal, actions);
    tried.inspect_err(|_| probe.vehicle.shut_down())
}

struct Trial<'a> {
    probe: &'a mut Probe,
    found: &'a mut Findings,
    stop: &'a AtomicBool,
}

impl Trial<'_> {
    fn run(&mut self, goal: Point, actions: &[Action]) -> Result<(), String> {
        let home = here(self.probe);
        self.probe.vehicle.drive_stepwise(goal);
        self.until("set out", true, DRIVE, |probe| {
            here(probe).distance(home) >= UNDER_WAY
        })?;
        self.halt();
        // One that has rolled on to a node may have to come back by its way.
        if self.probe.vehicle.state().is_some_and(|state| !state.has_base()) {
            self.resume(home, goal)?;
        }
        self.drive(goal)?;
        actions.iter().try_for_each(|action| self.act(action))?;
        self.drive(home)?;
        self.found
            .supports
            .push("orders: it has driven there and back".to_owned());
        self.found
            .untried
            .extend(actions.is_empty().then(|| "actions: give --actions".to_owned()));
        self.judge_updates();
        Ok(())
    }

    fn halt(&mut self) {
        let (halted_at, began, mut has_paused) = (here(self.probe), Instant::now(), false);
        let was_driving = self.probe.vehicle.state().is_some_and(|state| state.has_base());
        self.probe.vehicle.halt();
        let note_pause = |probe: &Probe| {
            has_paused |= probe.vehicle.state().is_some_and(|state| state.is_paused());
            false
        };
        // A vehicle that ends its order only at a node stays paused until it may move.
        let has_ended = self.until("stop", false, HALT, note_pause).is_ok();
        let (seconds, metres) = (
            began.elapsed().as_secs_f64(),
            here(self.probe).distance(halted_at),
        );
        let Findings {
            supports,
            departures,
            untried,
        } = self.found;
        match (was_driving, has_ended) {
            (false, _) => untried.push("a halt: choose a place that is further away".to_owned()),
            (true, true) => supports.push(format!("a halt: it stood after {seconds:.1} s and {metres:.1} m")),
            (true, false) => departures.push(
                "it does not end its order where it is halted, and drives on to a node afterwards".to_owned(),
            ),
        }
        if has_paused {
            supports.push("startPause".to_owned());
        } else if was_driving && self.probe.dialect.pause {
            departures.push("it does not show a pause".to_owned());
            self.probe.dialect.pause = false;
        }
    }

    /// The order after a halt begins at the node behind the vehicle, which must count that as reached.
    fn resume(&mut self, home: Point, goal: Point) -> Result<(), String> {
        let halted_at = here(self.probe);
        self.probe.vehicle.drive_stepwise(goal);
        self.until("go on", true, DRIVE, |probe| {
            here(probe).distance(halted_at) >= UNDER_WAY / 2.0
        })?;
        match here(self.probe).distance(home) < halted_at.distance(home) - UNDER_WAY / 3.0 {
            true => Err("after a halt, the vehicle drives back to the first node of its order, although it is within its deviation".to_owned()),
            false => Ok(()),
        }
    }

    fn drive(&mut self, to: Point) -> Result<(), String> {
        let repeats = |probe: &Probe| {
            probe.heard.has_stitched_actions
                && probe.heard.has_repeated_action
                && probe.dialect.stitch_actions != Some(false)
        };
        self.probe.vehicle.drive_stepwise(to);
        self.until("arrive", true, DRIVE, repeats)?;
        if repeats(self.probe) {
            self.found
                .departures
                .push("it takes the actions of an update's first node for new ones".to_owned());
            let mut dialect = self.probe.dialect.clone();
            dialect.stitch_actions = Some(false);
            self.probe
                .use_dialect(dialect)
                .map_err(|_| self.probe.silence())?;
            return self.drive(to);
        }
        let metres = here(self.probe).distance(to);
        match metres <= ARRIVED {
            true => Ok(()),
            false => Err(format!(
                "the vehicle has ended its order {metres:.1} m from the goal"
            )),
        }
    }

    fn act(&mut self, action: &Action) -> Result<(), String> {
        let spec = TaskSpec::new(TaskId::from_u128(1), vec![Stop::at(here(self.probe).into())]);
        let task = Task::new(spec).and_then(|task| task.with_action(0, action.clone()));
        // The vehicle may still have the work of an earlier check.
        self.probe
            .vehicle
            .number_work(node::process().wrapping_add(self.probe.now().as_micros()));
        self.probe
            .vehicle
            .work(&task.map_err(|invalid| invalid.to_string())?, 0);
        self.until(&format!("end the action {}", action.name()), true, ACTION, |_| {
            false
        })?;
        self.found.supports.push(format!("the action {}", action.name()));
        Ok(())
    }

    /// The fleet sends only such updates as have worked here.
    fn judge_updates(&mut self) {
        let Probe {
            vehicle,
            dialect,
            heard,
            map,
            ..
        } = self.probe;
        let Findings {
            supports,
            departures,
            untried,
        } = self.found;
        match (dialect.updates, vehicle.dialect().updates, heard.has_updated) {
            (false, ..) => {}
            (true, true, true) => supports.push("updates of orders".to_owned()),
            (true, true, false) => untried.push("updates: choose a place that is more edges away".to_owned()),
            (true, false, _) => departures.push("it refuses updates, or drops its base for them".to_owned()),
        }
        dialect.updates = vehicle.dialect().updates && heard.has_updated;
        let nodes = map
            .iter()
            .flat_map(|map| &map.track().nodes)
            .filter(|node| !node.is_station);
        let mut actions = nodes
            .flat_map(|node| &node.types)
            .flat_map(|rules| &rules.actions);
        let stitches = dialect.stitch_actions.unwrap_or(dialect.version != Version::V2_0);
        if dialect.updates && stitches && !heard.has_stitched_actions && actions.any(|it| it.is_required) {
            untried.push("updates at a node with actions: choose a way that passes one".to_owned());
            dialect.stitch_actions = Some(false);
        }
    }

    /// Goes on with the command until it has finished, or until `is_enough`.
    fn until(
        &mut self,
        what: &str,
        may_move: bool,
        span: Duration,
        mut is_enough: impl FnMut(&Probe) -> bool,
    ) -> Result<(), String> {
        let mut ended = Ok(());
        let is_in_time = self.probe.wait(span, |probe| {
            if may_move {
                probe.vehicle.renew(Duration::MAX);
            }
            let now = probe.now();
            let progress = probe.vehicle.look(now);
            ended = match (&progress, probe.vehicle.trouble()) {
                _ if self.stop.load(Ordering::Relaxed) => Err("the check was interrupted".to_owned()),
                (Progress::Failed(reason), _) => Err(reason.clone()),
                (_, trouble) => trouble.map_or(Ok(()), |trouble| Err(trouble.to_string())),
            };
            is_enough(probe) || ended.is_err() || progress == Progress::Finished
        })?;
        ended.and(
            is_in_time
                .then_some(())
                .ok_or_else(|| format!("the vehicle does not {what} within {} s", span.as_secs())),
        )
    }
}

fn here(probe: &Probe) -> Point {
    probe.vehicle.pose().place.point().unwrap_or_default()
}
