//! What an allocator in Python sees of the fleet.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use fleet_core::allocate::custom;
use fleet_core::{Abilities, Place, Robot, RobotId, Standing, Task, TaskId, Travel, UtcTime};
use fleet_simulator::scenario::Scenario;
use pyo3::prelude::*;
use pyo3::types::PyList;

type Position = (f64, f64);

/// The names by which Python knows tasks or robots. No two are the same.
pub(crate) struct Names<Id> {
    names: BTreeMap<Id, String>,
    ids: BTreeMap<String, Id>,
}

impl<Id: Ord + Copy + ToString> Names<Id> {
    fn of<'a>(named: impl Iterator<Item = (Id, &'a str)>) -> Self {
        let (mut names, mut ids) = (BTreeMap::new(), BTreeMap::new());
        for (id, name) in named {
            let name = match ids.contains_key(name) {
                true => format!("{name} {}", id.to_string()),
                false => name.to_owned(),
            };
            names.insert(id, name.clone());
            ids.insert(name, id);
        }
        Names { names, ids }
    }

    pub(crate) fn name(&self, id: Id) -> String {
        self.names.get(&id).cloned().unwrap_or_else(|| id.to_string())
    }

    pub(crate) fn id(&self, name: &str) -> Option<Id> {
        self.ids.get(name).copied()
    }
}

/// What all views of a run share.
pub(crate) struct World {
    pub(crate) tasks: Names<TaskId>,
    pub(crate) robots: Names<RobotId>,
    /// Not the map of the nodes, because Python may keep a view for longer than they lend theirs.
    travel: Mutex<Box<dyn Travel + Send>>,
}

impl World {
    pub(crate) fn new(scenario: &Scenario, travel: Box<dyn Travel + Send>) -> Self {
        let (tasks, robots) = (scenario.tasks.iter(), scenario.robots.iter());
        World {
            tasks: Names::of(tasks.map(|timed| (timed.task.id(), timed.name.as_str()))),
            robots: Names::of(robots.map(|named| (named.robot.id(), named.name.as_str()))),
            travel: Mutex::new(travel),
        }
    }
}

#[pyclass(frozen, module = "fleet_core")]
pub(crate) struct View {
    #[pyo3(get)]
    now: f64,
    #[pyo3(get)]
    open: Py<PyList>,
    #[pyo3(get)]
    robots: Py<PyList>,
    world: Arc<World>,
}

impl View {
    pub(crate) fn new(py: Python<'_>, view: &custom::View<'_>, world: &Arc<World>) -> PyResult<Self> {
        let open = view.open.iter().map(|open| OpenTask {
            task: open.task.clone(),
            standing: open.standing,
            barred: open
                .barred
                .iter()
                .map(|(robot, why)| (*robot, why.to_string()))
                .collect(),
            world: Arc::clone(world),
        });
        let robots = view.robots.iter().map(|candidate| Candidate {
            robot: candidate.robot.clone(),
            tasks: candidate.tasks.clone(),
            room: candidate.room,
            free_at: position(candidate.free_at),
            free_in: candidate.free_in.as_secs_f64(),
            world: Arc::clone(world),
        });
        Ok(View {
            now: view.now.as_secs_f64(),
            open: PyList::new(py, open)?.unbind(),
            robots: PyList::new(py, robots)?.unbind(),
            world: Arc::clone(world),
        })
    }
}

#[pymethods]
impl View {
    fn distance(&self, start: [f64; 2], end: [f64; 2]) -> f64 {
        let [start, end] = [start, end].map(|[x, y]| Place::at(x, y));
        let mut travel = self.world.travel.lock().unwrap_or_else(PoisonError::into_inner);
        let is_known = travel.check(start).and(travel.check(end)).is_ok();
        let metres = is_known.then(|| travel.distance(start, end)).flatten();
        metres.unwrap_or(f64::INFINITY)
    }

    fn __repr__(&self, py: Python<'_>) -> String {
        let (open, robots) = (self.open.bind(py).len(), self.robots.bind(py).len());
        format!("<View at {:.2} s: {open} open tasks, {robots} robots>", self.now)
    }
}

#[pyclass(frozen, module = "fleet_core")]
pub(crate) struct OpenTask {
    task: Task,
    standing: Standing,
    barred: BTreeMap<RobotId, String>,
    world: Arc<World>,
}

#[pymethods]
impl OpenTask {
    #[getter]
    fn id(&self) -> String {
        self.world.tasks.name(self.task.id())
    }

    #[getter]
    fn stops(&self) -> Vec<Position> {
        self.task
            .stops()
            .iter()
            .map(|stop| position(stop.place))
            .collect()
    }

    #[getter]
    fn service(&self) -> Vec<f64> {
        self.task
            .stops()
            .iter()
            .map(|stop| stop.service.as_secs_f64())
            .collect()
    }

    #[getter]
    fn loads(&self) -> Vec<Vec<f64>> {
        self.task.stops().iter().map(|stop| stop.load.amounts()).collect()
    }

    #[getter]
    fn needs(&self) -> BTreeSet<&str> {
        words(self.task.needs())
    }

    #[getter]
    fn priority(&self) -> &'static str {
        self.task.priority().name()
    }

    #[getter]
    fn since(&self) -> f64 {
        self.standing.since.as_secs_f64()
    }

    #[getter]
    fn due(&self) -> Option<f64> {
        self.task.due().map(UtcTime::as_secs_f64)
    }

    #[getter]
    fn deadline(&self) -> Option<f64> {
        self.task.deadline().map(UtcTime::as_secs_f64)
    }

    #[getter]
    fn barred(&self) -> BTreeMap<String, &str> {
        let barred = self.barred.iter();
        barred
            .map(|(robot, why)| (self.world.robots.name(*robot), why.as_str()))
            .collect()
    }

    fn suits(&self, robot: &Candidate) -> bool {
        let is_able = robot.robot.lacks(self.task.needs()).is_none();
        is_able && robot.room > 0 && !self.barred.contains_key(&robot.robot.id())
    }

    fn __repr__(&self) -> String {
        format!(
            "<OpenTask {:?}: {}, stops {:?}>",
            self.id(),
            self.priority(),
            self.stops()
        )
    }
}

#[pyclass(frozen, module = "fleet_core")]
pub(crate) struct Candidate {
    robot: Robot,
    tasks: BTreeSet<TaskId>,
    #[pyo3(get)]
    room: usize,
    #[pyo3(get)]
    free_at: Position,
    #[pyo3(get)]
    free_in: f64,
    world: Arc<World>,
}

#[pymethods]
impl Candidate {
    #[getter]
    fn id(&self) -> String {
        self.world.robots.name(self.robot.id())
    }

    #[getter]
    fn position(&self) -> Position {
        position(self.robot.pose().place)
    }

    #[getter]
    fn speed(&self) -> f64 {
        self.robot.speed()
    }

    #[getter]
    fn abilities(&self) -> BTreeSet<&str> {
        words(self.robot.abilities())
    }

    #[getter]
    fn capacity(&self) -> Vec<f64> {
        self.robot.capacity().amounts()
    }

    #[getter]
    fn battery(&self) -> Option<f64> {
        self.robot.battery().map(|battery| battery.level())
    }

    #[getter]
    fn tasks(&self) -> Vec<String> {
        self.tasks
            .iter()
            .map(|task| self.world.tasks.name(*task))
            .collect()
    }

    fn __repr__(&self) -> String {
        format!(
            "<Candidate {:?} at {:?}: {} tasks>",
            self.id(),
            self.position(),
            self.tasks.len()
        )
    }
}

/// Scenarios have points only, and no numbered places.
fn position(place: Place) -> Position {
    place
        .point()
        .map_or((f64::NAN, f64::NAN), |point| (point.x(), point.y()))
}

fn words(abilities: &Abilities) -> BTreeSet<&str> {
    abilities.iter().map(|ability| ability.as_str()).collect()
}
