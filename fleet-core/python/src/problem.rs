//! Routing problems, and the search for their plans.

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Instant;

use clap::ValueEnum;
use fleet_core::allocate::search::{Reason, Robot, Stop, Task};
use fleet_core::urgency::class_weight;
use fleet_core::{Load, Priority};
use fleet_simulator::instances::{self, Format, Goal, Instance, ReadError};
use fleet_simulator::solve::Options;
use numpy::{PyArray1, PyArray2, PyArrayMethods, PyReadonlyArray2};
use pyo3::exceptions::PyRuntimeError;
use pyo3::prelude::*;

use crate::shared::{LOOK, value_error};

const GOALS: [(&str, Goal); 5] = [
    ("distance", Goal::Distance),
    ("robots", Goal::Robots),
    ("served", Goal::Served),
    ("makespan", Goal::Makespan),
    ("tardiness", Goal::Tardiness),
];

const PRIORITIES: [Priority; 4] = [
    Priority::Low,
    Priority::Normal,
    Priority::High,
    Priority::Critical,
];

/// Start, end, speed, capacity, abilities and shift.
type RobotRow = (u32, Option<u32>, f64, Vec<f64>, u64, (f64, f64));
/// Place, service time and windows.
type StopRow = (u32, f64, Vec<(f64, f64)>);
/// Stops, load, needs, the number of the priority, due time and deadline.
type TaskRow = (Vec<StopRow>, Vec<f64>, u64, usize, f64, f64);

#[pyclass(frozen, module = "fleet_core._native")]
pub(crate) struct Problem(instances::Problem);

/// The fields of `fleet_core.Plan`.
#[derive(IntoPyObject)]
struct Plan {
    routes: Vec<Vec<u32>>,
    times: Vec<Vec<[f64; 3]>>,
    distances: Vec<f64>,
    unserved: BTreeMap<u32, BTreeMap<String, Vec<usize>>>,
    cost: f64,
    distance: f64,
    makespan: f64,
    tardiness: f64,
    rounds: u64,
    seconds: f64,
}

#[pymethods]
impl Problem {
    #[staticmethod]
    fn read(py: Python<'_>, path: PathBuf, format: Option<&str>, rounding: &str) -> PyResult<Self> {
        let format = format.map(|name| choice("format", name)).transpose()?;
        let rounding = choice("rounding", rounding)?;
        let read = py.detach(|| {
            let format = format.map_or_else(|| Format::of(&path), Ok)?;
            instances::Problem::read(&path, format, rounding)
        });
        read.map(Problem).map_err(|error| match &error {
            ReadError::Io { error: cause, .. } => io::Error::new(cause.kind(), error.to_string()).into(),
            _ => value_error(error),
        })
    }

    #[staticmethod]
    fn of(
        points: PyReadonlyArray2<'_, f64>,
        robots: Vec<RobotRow>,
        tasks: Vec<TaskRow>,
        travel: Option<PyReadonlyArray2<'_, f64>>,
    ) -> PyResult<Self> {
        let coordinates: Vec<f64> = points.as_array().iter().copied().collect();
        let instance = Instance {
            name: String::new(),
            format: Format::Vrplib,
            points: coordinates
                .as_chunks::<2>()
                .0
                .iter()
                .map(|&[x, y]| (x, y))
                .collect(),
            robots: robots.into_iter().map(robot).collect::<PyResult<_>>()?,
            ids: (0..tasks.len() as u32).collect(),
            tasks: tasks.into_iter().map(task).collect::<PyResult<_>>()?,
            goal: Goal::Distance,
        };
        let problem = match travel {
            Some(travel) => {
                let lengths = travel.as_array().iter().copied().collect();
                instances::Problem::with_table(instance, lengths).map_err(value_error)?
            }
            None => instance.into(),
        };
        Ok(Problem(problem.with_prizes_above_costs()))
    }

    #[getter]
    fn name(&self) -> &str {
        &self.0.instance().name
    }

    #[getter]
    fn notes(&self) -> Vec<String> {
        self.0.notes().to_vec()
    }

    #[getter]
    fn ids(&self) -> Vec<u32> {
        self.0.instance().ids.clone()
    }

    #[getter]
    fn robots<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyArray2<f64>>> {
        self.points(py, self.0.instance().robots.iter().map(|robot| robot.start))
    }

    #[getter]
    fn tasks<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyArray2<f64>>> {
        let firsts = self
            .0
            .instance()
            .tasks
            .iter()
            .filter_map(|task| task.stops.first());
        self.points(py, firsts.map(|stop| stop.place.0))
    }

    fn _search(
        &self,
        py: Python<'_>,
        objective: Option<&str>,
        seconds: f64,
        rounds: Option<u64>,
        seed: u64,
        threads: u64,
    ) -> PyResult<Plan> {
        let goal = objective.map_or(Ok(self.0.instance().goal), goal)?;
        let mut options = Options::new(goal, seconds);
        (options.rounds, options.seed, options.threads) = (rounds, seed, threads);
        py.detach(|| until_signal(|stop| self.plan(&options, stop)))
    }
}

impl Problem {
    fn points<'py>(
        &self,
        py: Python<'py>,
        places: impl Iterator<Item = u32>,
    ) -> PyResult<Bound<'py, PyArray2<f64>>> {
        let points = places.filter_map(|place| self.0.instance().points.get(place as usize));
        let coordinates: Vec<f64> = points.flat_map(|(x, y)| [*x, *y]).collect();
        let rows = coordinates.len() / 2;
        PyArray1::from_vec(py, coordinates).reshape([rows, 2])
    }

    /// To the search, a missing way is one that takes for ever.
    fn why(&self, robot: usize, task: u32, reason: Reason) -> String {
        let Instance { robots, tasks, .. } = self.0.instance();
        if reason == Reason::Late && !self.0.has_ways(&robots[robot], &tasks[task as usize]) {
            return "has no way to it or from it".into();
        }
        reason.to_string()
    }

    fn plan(&self, options: &Options, stop: &AtomicBool) -> PyResult<Plan> {
        let (problem, began) = (&self.0, Instant::now());
        let (solution, rounds) = options.search(problem, stop).map_err(value_error)?;
        let seconds = began.elapsed().as_secs_f64();
        let checked = problem.check(&solution);
        if !checked.feasible {
            let wrong = checked.wrong.join("; ");
            return Err(PyRuntimeError::new_err(format!(
                "the plan breaks a rule, which is a bug of fleet-core: {wrong}"
            )));
        }
        let mut unserved = BTreeMap::<u32, BTreeMap<String, Vec<usize>>>::new();
        for (task, reasons) in problem.reasons(options.goal, &solution).map_err(value_error)? {
            let robots = unserved.entry(task).or_default();
            for (robot, reason) in reasons.iter().enumerate() {
                robots
                    .entry(self.why(robot, task, *reason))
                    .or_default()
                    .push(robot);
            }
        }
        let tasks = |route: &Vec<(u32, u32)>| route.iter().map(|(task, _)| *task).collect();
        let walked = problem.walk(&solution);
        Ok(Plan {
            routes: solution.routes.iter().map(tasks).collect(),
            distances: walked.iter().map(|route| route.metres).collect(),
            times: walked.into_iter().map(|route| route.times).collect(),
            unserved,
            cost: options.goal.value(&checked),
            distance: checked.distance,
            makespan: checked.makespan,
            tardiness: checked.tardiness,
            rounds,
            seconds,
        })
    }
}

/// Does `work` in another thread, and tells it to stop when a signal handler of Python raises an exception. So the search
/// never waits for the interpreter.
fn until_signal<T: Send>(work: impl FnOnce(&AtomicBool) -> PyResult<T> + Send) -> PyResult<T> {
    let (stop, (sender, receiver)) = (&AtomicBool::new(false), channel());
    std::thread::scope(|scope| {
        scope.spawn(move || drop(sender.send(work(stop))));
        loop {
            match receiver.recv_timeout(LOOK) {
                Ok(result) => return result,
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(PyRuntimeError::new_err("the search panicked"));
                }
                Err(RecvTimeoutError::Timeout) => {
                    Python::attach(|py| py.check_signals())
                        .inspect_err(|_| stop.store(true, Ordering::Relaxed))?;
                }
            }
        }
    })
}

fn robot((start, end, speed, capacity, abilities, shift): RobotRow) -> PyResult<Robot> {
    Ok(Robot {
        end,
        speed,
        capacity: Load::capacity(&capacity).map_err(value_error)?,
        abilities,
        shift,
        ..Robot::new(start)
    })
}

fn task((stops, load, needs, priority, due, deadline): TaskRow) -> PyResult<Task> {
    let load = Load::new(&load).map_err(value_error)?;
    let stop = |((place, service, windows), load): (StopRow, Load)| Stop {
        service: vec![service],
        windows,
        finish: deadline,
        load,
        ..Stop::new(place)
    };
    let mut task = Task::new(
        stops
            .into_iter()
            .zip([load, Load::ZERO - load])
            .map(stop)
            .collect(),
    );
    let priority = PRIORITIES
        .get(priority)
        .ok_or_else(|| value_error("priority: is unknown"))?;
    let weight = class_weight(*priority) / class_weight(Priority::Normal);
    (task.needs, task.prize) = (needs, task.prize * weight);
    if due.is_finite() {
        (task.due, task.lateness) = (due, weight);
    }
    Ok(task)
}

fn goal(name: &str) -> PyResult<Goal> {
    let found = GOALS.iter().find(|(known, _)| *known == name);
    let names = GOALS.map(|(known, _)| known.to_owned());
    found
        .map(|(_, goal)| *goal)
        .ok_or_else(|| unknown("objective", name, &names))
}

fn choice<T: ValueEnum>(field: &str, name: &str) -> PyResult<T> {
    T::from_str(name, false).map_err(|_| {
        let values = T::value_variants().iter().filter_map(T::to_possible_value);
        let names: Vec<String> = values.map(|value| value.get_name().to_owned()).collect();
        unknown(field, name, &names)
    })
}

fn unknown(field: &str, name: &str, names: &[String]) -> PyErr {
    value_error(format!(
        "{field}: there is no '{name}': choose from {}",
        names.join(", ")
    ))
}
