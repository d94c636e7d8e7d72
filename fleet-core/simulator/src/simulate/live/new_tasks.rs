//! Tasks that people submit to a running simulation. Their moments are seconds since its start.

use std::collections::BTreeMap;

use fleet_core::{Point, RobotId, Task, TaskId};
use fleet_live::Names;
use fleet_maps::SiteMap;
use fleet_site::tasks::{self, Context};
use serde_json::Value;

/// The names of a simulation, and those that an order adds.
struct OrderContext<'a> {
    old: &'a dyn Names,
    new: BTreeMap<String, TaskId>,
}

impl Context for OrderContext<'_> {
    fn task(&self, name: &str) -> Result<TaskId, String> {
        let id = self.new.get(name).copied().or_else(|| self.old.task_id(name));
        id.ok_or_else(|| format!("there is no task {name}"))
    }

    fn robot(&self, name: &str) -> Result<RobotId, String> {
        self.old
            .robot_id(name)
            .ok_or_else(|| format!("there is no robot {name}"))
    }
}

/// Replaces named places, and positions on a level, by positions on the floor. Those count from `origin` on the map.
pub(super) fn resolve(written: &mut [Value], map: &SiteMap, origin: Point) -> Result<(), String> {
    for (k, task) in written.iter_mut().enumerate() {
        let mut on_map = task.clone();
        tasks::places::resolve(&mut on_map, Some(map))
            .map_err(|wrong| wrong.within(format_args!("tasks[{k}]")))?;
        let stops = task.get_mut("stops").and_then(Value::as_array_mut);
        for (k, stop) in stops.into_iter().flatten().enumerate() {
            let found = &on_map["stops"][k];
            let is_of_map = !(stop["site"].is_null() && stop["level"].is_null());
            if let (true, Some(x), Some(y)) = (is_of_map, found["x"].as_f64(), found["y"].as_f64()) {
                *stop = found.clone();
                (stop["x"], stop["y"]) = ((x - origin.x()).into(), (y - origin.y()).into());
            }
        }
    }
    Ok(())
}

/// Returns the tasks with their names, predecessors first. Their ids follow the `last` one in use.
pub(super) fn read(
    written: &[Value],
    old: &dyn Names,
    last: Option<&TaskId>,
) -> Result<Vec<(String, Task)>, String> {
    let name = |task: &Value| match &task["id"] {
        Value::String(name) => Some(name.trim().to_owned()),
        other => other.as_u64().map(|number| number.to_string()),
    };
    let ids = (last.map_or(0, |id| id.uuid().as_u128()) + 1..).map(TaskId::from_u128);
    let mut new = BTreeMap::new();
    for (name, id) in written.iter().filter_map(name).zip(ids) {
        if old.task_id(&name).is_some() || new.insert(name, id).is_some() {
            return Err("another task has this name".into());
        }
    }
    let (known, mut all) = (OrderContext { old, new }, Vec::new());
    for (k, value) in written.iter().enumerate() {
        let task =
            tasks::task_with(value, &known).map_err(|wrong| wrong.within(format_args!("tasks[{k}]")))?;
        all.push((name(value).unwrap_or_default(), task));
    }
    tasks::predecessors_first(&mut all, |(_, task)| task)?;
    Ok(all)
}
