//! One run of the fleet in the simulator.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use fleet_core::ledger::Phase;
use fleet_core::sim::{Doing, Happening, Observer, Setup, Sim};
use fleet_core::{Event, TaskId, Time};

use super::figures::{Figures, Record, Work};
use super::problem::{Order, Problem};
use crate::cpu::cpu_seconds;

/// Runs until all tasks have ended, or until none has for this long since the last one came.
const PATIENCE: Duration = Duration::from_secs(3_600);

/// `None` after `stop`.
pub(super) fn run(setup: Setup, problem: &Problem<'_>, stop: &AtomicBool) -> Result<Option<Figures>, String> {
    let (began, cpu) = (Instant::now(), cpu_seconds());
    let mut sim = Sim::new(setup).map_err(|error| error.to_string())?;
    problem.surprises.apply(&mut sim);
    let mut seen = Seen::default();
    while !sim.is_over() {
        let until = match sim.coming() {
            0 => seen.progress + PATIENCE,
            _ => Time::NEVER,
        };
        if stop.load(Ordering::Relaxed) {
            return Ok(None);
        }
        if !sim.step(until, &mut seen) {
            break;
        }
    }
    let work = |order: &Order<'_>| {
        let ended = *seen.done.get(&order.task.id())?;
        let begun = seen.begun.get(&order.task.id()).copied().unwrap_or(ended);
        Some(Work { begun, ended })
    };
    let record = Record {
        work: problem.orders.iter().map(work).collect(),
        metres: sim.robots().map(|robot| robot.metres).sum(),
        ran_empty: sim
            .robots()
            .filter(|robot| robot.charge == Some(0.0) || !robot.up)
            .count(),
    };
    let mut figures = Figures::new(problem, &record);
    figures.kilobytes = Some(seen.bytes as f64 / 1e3);
    figures.cpu_seconds = cpu.zip(cpu_seconds()).map(|(before, after)| after - before);
    figures.wall_seconds = Some(began.elapsed().as_secs_f64());
    Ok(Some(figures))
}

#[derive(Default)]
struct Seen {
    begun: BTreeMap<TaskId, f64>,
    done: BTreeMap<TaskId, f64>,
    /// When a task last came or was done.
    progress: Time,
    bytes: u64,
}

impl Observer for Seen {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        match happening {
            Happening::Sent {
                frame, recipients, ..
            } => self.bytes += frame.len() as u64 * u64::from(*recipients),
            Happening::Submitted(_) => self.progress = now,
            Happening::Body {
                doing: Doing::Working(task),
                ..
            } => {
                self.begun.entry(*task).or_insert(now.as_secs_f64());
            }
            Happening::Event {
                event:
                    Event::Task {
                        task,
                        phase: Phase::Done,
                        ..
                    },
                ..
            } => {
                self.done.entry(*task).or_insert(now.as_secs_f64());
                self.progress = now;
            }
            _ => {}
        }
    }
}
