use std::collections::{BTreeMap, BTreeSet};

use fleet_core::{PrecedenceError, Task, TaskId, TaskSpec, precedence};

use super::floor::Zones;
use super::keys::{File, GroupKeys, TaskKeys};
use super::names::Names;
use super::{group, rounds, task, values};
use crate::scenario::{NamedRobot, TimedTask, Wrong, check_tasks, generator};

/// Tasks of a scenario file.
const TASKS: usize = 200_000;

/// Which table of the file a task comes from.
#[derive(Clone, Copy)]
enum From {
    One(usize),
    Group(usize),
    Round([usize; 2]),
}

impl From {
    fn key(self) -> String {
        match self {
            From::One(k) => format!("task[{k}]"),
            From::Group(k) => format!("tasks[{k}]"),
            From::Round([round, task]) => format!("round[{round}].task[{task}]"),
        }
    }
}

/// All tasks, in the order of submission.
pub(super) fn read(
    file: &File,
    zones: &Zones<'_>,
    robots: &[NamedRobot],
    seed: u64,
) -> Result<Vec<TimedTask>, Wrong> {
    check_times(file)?;
    let mut tasks = Tasks::default();
    let names = Names::of(robots);
    let recurring = rounds::expand(file, TASKS.saturating_sub(file.task.len()))?;
    let recurring = recurring.iter().map(|(at, keys)| (From::Round(*at), keys));
    let written: Vec<(From, &TaskKeys)> = (0..).map(From::One).zip(&file.task).chain(recurring).collect();
    for &(from, keys) in &written {
        let (id, number) = (tasks.next_id(), tasks.timed.len() + 1);
        tasks.add(
            from,
            task::read(keys, zones, &names, id, number).map_err(|wrong| wrong.within(from.key()))?,
        )?;
    }
    for (k, keys) in file.tasks.iter().enumerate() {
        tasks
            .draw(k, keys, zones, robots, seed)
            .map_err(|wrong| wrong.within(From::Group(k).key()))?;
    }
    tasks.link(&written)?;
    tasks.unite(&written, robots.len())?;
    let all = tasks.timed.iter().map(|timed| &timed.task);
    check_tasks(zones.regions, robots, all).map_err(|(k, wrong)| wrong.within(tasks.from[k].key()))?;
    tasks.in_order(file.pool.is_some())
}

/// A pool decides when tasks become known; nothing else may.
fn check_times(file: &File) -> Result<(), Wrong> {
    let at = file.task.iter().position(|keys| keys.at.is_some());
    let at = at.map(|k| format!("{}.at", From::One(k).key()));
    let arrivals = file.tasks.iter().position(|keys| keys.arrivals.is_some());
    let arrivals = arrivals.map(|k| format!("{}.arrivals", From::Group(k).key()));
    match at.or(arrivals) {
        Some(key) if file.pool.is_some() => Err(Wrong::new(
            key,
            "tasks become known as the `pool` empties: leave this or the pool out",
        )),
        _ => Ok(()),
    }
}

#[derive(Default)]
struct Tasks {
    timed: Vec<TimedTask>,
    from: Vec<From>,
    names: BTreeMap<String, TaskId>,
}

impl Tasks {
    fn next_id(&self) -> TaskId {
        TaskId::from_u128(1 + self.timed.len() as u128)
    }

    fn add(&mut self, from: From, timed: TimedTask) -> Result<(), Wrong> {
        if self.names.insert(timed.name.clone(), timed.task.id()).is_some() {
            let message = format!("there is another task {:?}", timed.name);
            return Err(Wrong::new(format!("{}.name", from.key()), message));
        }
        self.timed.push(timed);
        self.from.push(from);
        Ok(())
    }

    fn draw(
        &mut self,
        k: usize,
        keys: &GroupKeys,
        zones: &Zones<'_>,
        robots: &[NamedRobot],
        seed: u64,
    ) -> Result<(), Wrong> {
        let before = self.timed.len();
        values::count("count", keys.count.saturating_add(before), TASKS)?;
        let group = group::read(keys, zones, robots)?;
        // Robots draw from the low streams.
        let mut rng = generator(seed, (1 << 32) + k as u64);
        let drawn = group.draw(&mut rng, keys.count, |k| {
            TaskId::from_u128(1 + (before + k) as u128)
        });
        for (number, (at, spec)) in drawn.into_iter().enumerate() {
            let name = match &keys.name {
                Some(name) => values::task_name("name", &format!("{name}-{}", number + 1))?,
                None => format!("task-{}", before + number + 1),
            };
            let task = Task::new(spec)?;
            let added = self.add(From::Group(k), TimedTask { at, task, name });
            added.map_err(|wrong| Wrong::new("name", wrong.message))?;
        }
        Ok(())
    }

    /// Puts the predecessors in, by their names.
    fn link(&mut self, written: &[(From, &TaskKeys)]) -> Result<(), Wrong> {
        let all = written.iter().enumerate();
        for (k, (from, keys)) in all.filter(|(_, (_, keys))| !keys.after.is_empty()) {
            let after = self.named(&format!("{}.after", from.key()), &keys.after)?;
            self.change(k, |spec| spec.after = after)?;
        }
        self.check_cycles()
    }

    fn change(&mut self, k: usize, change: impl FnOnce(&mut TaskSpec)) -> Result<(), Wrong> {
        let mut spec = self.timed[k].task.clone().into_spec();
        change(&mut spec);
        let changed = self.timed[k].task.with_spec(spec);
        self.timed[k].task = changed.map_err(|invalid| Wrong::from(invalid).within(self.from[k].key()))?;
        Ok(())
    }

    /// Puts the teams in. Two tasks are of one team if a chain of names connects them.
    fn unite(&mut self, written: &[(From, &TaskKeys)], robots: usize) -> Result<(), Wrong> {
        let mut linked = BTreeMap::<TaskId, Vec<TaskId>>::new();
        for ((from, keys), timed) in written.iter().zip(&self.timed) {
            let (key, own) = (format!("{}.team", from.key()), timed.task.id());
            for other in self.named(&key, &keys.team)? {
                if other == own {
                    return Err(Wrong::new(key, "names the task itself"));
                }
                linked.entry(own).or_default().push(other);
                linked.entry(other).or_default().push(own);
            }
        }
        for (k, (from, _)) in written
            .iter()
            .enumerate()
            .filter(|(_, (_, keys))| !keys.team.is_empty())
        {
            let (mut team, mut next) = (BTreeSet::new(), vec![self.timed[k].task.id()]);
            while let Some(task) = next.pop() {
                if let Some(others) = linked.remove(&task) {
                    team.insert(task);
                    next.extend(others);
                }
            }
            if team.len() > robots {
                let message = format!("is of {} tasks, and there are {robots} robots", team.len());
                return Err(Wrong::new(format!("{}.team", from.key()), message));
            }
            for member in &team {
                let k = self.timed.partition_point(|timed| timed.task.id() < *member);
                let others = team.iter().copied().filter(|id| id != member);
                self.change(k, |spec| spec.team = others.collect())?;
            }
        }
        Ok(())
    }

    fn named(&self, key: &str, names: &[String]) -> Result<Vec<TaskId>, Wrong> {
        values::named(key, names, |key, name| {
            let id = self.names.get(name).copied();
            id.ok_or_else(|| Wrong::new(key, format_args!("there is no task {name:?}")))
        })
    }

    fn check_cycles(&self) -> Result<(), Wrong> {
        let all = self
            .timed
            .iter()
            .map(|timed| (timed.task.id(), timed.task.after()));
        let Err(error) = precedence::order(all) else {
            return Ok(());
        };
        let PrecedenceError::Cycle(circle) = &error else {
            return Err(Wrong::new("task", error));
        };
        let places = circle
            .iter()
            .filter_map(|id| self.timed.iter().position(|timed| timed.task.id() == *id));
        let places: Vec<usize> = places.collect();
        let names: Vec<&str> = places
            .iter()
            .chain(places.first())
            .map(|k| self.timed[*k].name.as_str())
            .collect();
        let key = places
            .first()
            .map_or("task".to_owned(), |k| format!("{}.after", self.from[*k].key()));
        let message = format!("these wait for each other for ever: {}", names.join(" after "));
        Err(Wrong::new(key, message))
    }

    /// In the order of submission; a pool keeps that of the file.
    fn in_order(mut self, pool: bool) -> Result<Vec<TimedTask>, Wrong> {
        if pool {
            self.check_pool()?;
        }
        self.timed.sort_by_key(|timed| timed.at);
        Ok(self.timed)
    }

    /// A pool that is full of tasks whose predecessors, or whose teams, are not revealed yet would stay so.
    fn check_pool(&self) -> Result<(), Wrong> {
        for (timed, from) in self.timed.iter().zip(&self.from) {
            if !timed.task.team().is_empty() {
                let message = "a team is known at once, and a pool reveals one task after the other";
                return Err(Wrong::new(format!("{}.team", from.key()), message));
            }
            if timed.task.after().iter().any(|before| *before > timed.task.id()) {
                let message = "with a pool, a task comes after tasks that are written before it";
                return Err(Wrong::new(format!("{}.after", from.key()), message));
            }
        }
        Ok(())
    }
}
