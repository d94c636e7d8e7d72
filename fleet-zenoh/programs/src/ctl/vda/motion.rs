//! The part of the check that moves the vehicle, with the code that the gateway runs.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use fleet_core::{Body, Point, Progress};
use fleet_maps::SiteMap;

use super::probe::Probe;
use crate::stop;

/// How long a drive may take, and a halt.
const DRIVE: Duration = Duration::from_secs(300);
const HALT: Duration = Duration::from_secs(10);
/// The vehicle is halted when it has come so many metres.
const UNDER_WAY: f64 = 0.3;
/// A drive that ends further from its goal, in metres, has not arrived.
const ARRIVED: f64 = 0.5;

pub(super) fn goal(text: &str, map: Option<&SiteMap>) -> Result<Point, String> {
    let number = |part: &str| part.trim().parse().ok().filter(|it: &f64| it.is_finite());
    let point = text
        .split_once(',')
        .and_then(|(x, y)| Some(Point::new(number(x)?, number(y)?)));
    match (point, map) {
        (Some(point), _) => Ok(point),
        (None, Some(map)) => Ok(map.locate(map.place(text)?).point),
        (None, None) => Err("give two numbers, as 1.5,-2, or a place and --map".to_owned()),
    }
}

/// Drives towards `goal`, halts, drives there, and back.
///
/// # Errors
/// Says what the vehicle has not done. Its order is then cancelled.
pub(super) fn try_out(
    probe: &mut Probe,
    goal: Point,
    supports: &mut Vec<String>,
    departures: &mut Vec<String>,
) -> Result<(), String> {
    if probe.vehicle.state().is_none_or(|state| state.has_base()) {
        return Err("the vehicle has an order: stop its fleet control, and wait until it stands".to_owned());
    }
    let stop = stop::when_told(false)?;
    let mut trial = Trial { probe, stop: &stop };
    let tried = trial.run(goal, supports, departures);
    tried.inspect_err(|_| probe.vehicle.shut_down())
}

struct Trial<'a> {
    probe: &'a mut Probe,
    stop: &'a AtomicBool,
}

impl Trial<'_> {
    fn run(
        &mut self,
        goal: Point,
        supports: &mut Vec<String>,
        departures: &mut Vec<String>,
    ) -> Result<(), String> {
        let home = here(self.probe);
        self.probe.vehicle.drive(goal.into());
        self.until("set out", true, DRIVE, |probe| {
            here(probe).distance(home) >= UNDER_WAY
        })?;
        let (halted_at, began, mut has_paused) = (here(self.probe), Instant::now(), false);
        let was_driving = self.probe.vehicle.state().is_some_and(|state| state.has_base());
        self.probe.vehicle.halt();
        let note_pause = |probe: &Probe| {
            has_paused |= probe.vehicle.state().is_some_and(|state| state.is_paused());
            false
        };
        // A vehicle that ends its order only at a node stays paused until it may move.
        if self.until("stop", false, HALT, note_pause).is_ok() && was_driving {
            let (seconds, metres) = (
                began.elapsed().as_secs_f64(),
                here(self.probe).distance(halted_at),
            );
            supports.push(format!("a halt: it stood after {seconds:.1} s and {metres:.1} m"));
        }
        if has_paused {
            supports.push("startPause".to_owned());
        } else if was_driving && self.probe.dialect.pause {
            departures.push("it does not show a pause".to_owned());
            self.probe.dialect.pause = false;
        }
        for to in [goal, home] {
            self.probe.vehicle.drive(to.into());
            self.until("arrive", true, DRIVE, |_| false)?;
            let metres = here(self.probe).distance(to);
            if metres.is_nan() || metres > ARRIVED {
                return Err(format!(
                    "the vehicle has ended its order {metres:.1} m from the goal"
                ));
            }
        }
        supports.push("orders and their updates: it has driven there and back".to_owned());
        Ok(())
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
