//! Simulated runs.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;

use fleet_core::allocate::custom::CustomAllocator;
use fleet_core::sim::Violation;
use fleet_simulator::simulate;
use pyo3::prelude::*;

use crate::allocator::{Allocator, Log, Rejected};
use crate::shared::{LOOK, value_error};
use crate::view::World;

/// The promise, the time, and what happened.
type Broken = (&'static str, f64, String);

#[pyclass(frozen, module = "fleet_core._native")]
pub(crate) struct Simulation(simulate::Simulation);

#[pymethods]
impl Simulation {
    #[new]
    fn new(py: Python<'_>, arguments: Vec<OsString>) -> PyResult<Self> {
        let read = py.detach(|| simulate::Simulation::read(arguments));
        read.map(Simulation).map_err(value_error)
    }

    #[getter]
    fn notes(&self) -> Vec<String> {
        self.0.scenario().notes.clone()
    }

    fn run(&self, py: Python<'_>, allocator: Option<Py<PyAny>>) -> PyResult<Outcome> {
        let world = || World::new(self.0.scenario(), self.0.travel());
        let allocator = allocator.map(|function| Arc::new(Allocator::new(function, world())));
        let outcome = py.detach(|| self.run_until_error(allocator.as_ref()));
        let log = allocator.map(|allocator| std::mem::take(&mut *allocator.log()));
        let Log {
            error,
            rejected,
            counts,
        } = log.unwrap_or_default();
        match (error, outcome?) {
            (None, Some(outcome)) => Ok(Outcome {
                broken: outcome.broken.iter().map(|one| self.describe(one)).collect(),
                outcome,
                rejected,
                counts,
            }),
            (error, _) => Err(error.unwrap_or_else(|| value_error("the run was stopped"))),
        }
    }
}

impl Simulation {
    /// With the names of the scenario in place of ids.
    fn describe(&self, violation: &Violation) -> Broken {
        let scenario = self.0.scenario();
        let robots = scenario
            .robots
            .iter()
            .map(|named| (format!("{:?}", named.robot.id()), &named.name));
        let tasks = scenario
            .tasks
            .iter()
            .map(|timed| (format!("{:?}", timed.task.id()), &timed.name));
        let what = robots
            .chain(tasks)
            .fold(violation.what.clone(), |what, (id, name)| what.replace(&id, name));
        (violation.promise, violation.at.as_secs_f64(), what)
    }

    /// Runs in the caller's thread, so that the allocator does too. Returns `None` if the allocator has failed.
    fn run_until_error(&self, allocator: Option<&Arc<Allocator>>) -> PyResult<Option<simulate::Outcome>> {
        let (mut looked, mut signal) = (Instant::now(), Ok(()));
        let mut stop = || {
            if looked.elapsed() >= LOOK {
                signal = Python::attach(|py| py.check_signals());
                looked = Instant::now();
            }
            signal.is_err() || allocator.is_some_and(|allocator| allocator.has_failed())
        };
        let custom = allocator.map(|allocator| Arc::clone(allocator) as Arc<dyn CustomAllocator>);
        let outcome = self.0.run(custom, &mut stop).map_err(value_error);
        signal.and(outcome)
    }
}

#[pyclass(frozen, module = "fleet_core._native")]
pub(crate) struct Outcome {
    outcome: simulate::Outcome,
    #[pyo3(get)]
    broken: Vec<Broken>,
    #[pyo3(get)]
    rejected: Vec<Rejected>,
    #[pyo3(get)]
    counts: BTreeMap<String, u64>,
}

#[pymethods]
impl Outcome {
    #[getter]
    fn json(&self) -> &str {
        &self.outcome.json
    }

    #[getter]
    fn unchecked(&self) -> BTreeMap<&'static str, String> {
        self.outcome.unchecked.clone()
    }

    fn write_report(&self, py: Python<'_>, path: PathBuf) -> io::Result<()> {
        let written = py.detach(|| self.outcome.write_report(&path));
        written.map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", path.display())))
    }
}
