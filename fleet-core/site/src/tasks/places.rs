//! Places as people write them, by `site` or with a `level`, and as tasks hold them: points of the fleet's plane.

use fleet_core::{Point, Task, TaskId};
use fleet_maps::SiteMap;
use serde_json::{Map, Value};

use super::Fields;
use crate::Wrong;

/// The fields of a stop that say where it is.
const PLACE: [&str; 4] = ["x", "y", "level", "site"];

/// Calls `change` with each stop of a task, and puts the path of the stop before its error.
fn each_stop(task: &mut Value, mut change: impl FnMut(&mut Value) -> Result<(), Wrong>) -> Result<(), Wrong> {
    let stops = task
        .get_mut("stops")
        .and_then(Value::as_array_mut)
        .into_iter()
        .flatten();
    stops
        .enumerate()
        .try_for_each(|(k, stop)| change(stop).map_err(|wrong| wrong.within(format_args!("stops[{k}]"))))
}

fn take_place(stop: &mut Value) -> Map<String, Value> {
    PLACE
        .iter()
        .filter_map(|field| stop.as_object_mut()?.remove_entry(*field))
        .collect()
}

/// The point that a stop names on `map`. `None` without a map, and for a stop that lacks its place.
fn point(stop: &Value, map: Option<&SiteMap>) -> Result<Option<Point>, Wrong> {
    let fields = Fields::of(stop)?;
    let name = |field| match &stop[field] {
        Value::Number(number) => Ok(Some(number.to_string().trim_end_matches(".0").to_owned())),
        _ => fields.text(field).map(|text| text.map(String::from)),
    };
    let (field, point) = match (
        name("site")?,
        name("level")?,
        fields.number("x")?,
        fields.number("y")?,
    ) {
        (Some(site), level, None, None) => ("site", map.map(|map| named(map, &site, level.as_deref()))),
        (Some(_), ..) => return Err(Wrong::new("site", "cannot be combined with x and y")),
        (None, level, Some(x), Some(y)) => (
            if level.is_some() { "level" } else { "x" },
            map.map(|map| map.point(level.as_deref(), Point::new(x, y))),
        ),
        (None, Some(_), ..) => return Err(Wrong::new("level", "needs x and y")),
        (None, None, ..) => return Ok(None),
    };
    point.transpose().map_err(|error| Wrong::new(field, error))
}

fn named(map: &SiteMap, site: &str, level: Option<&str>) -> Result<Point, String> {
    let Some(level) = level else {
        return map.place(site);
    };
    let point = map
        .place(&format!("{level}/{site}"))
        .or_else(|_| map.place(site))?;
    match map.locate(point).level {
        Some(other) if !other.eq_ignore_ascii_case(level) => {
            Err(format!("'{site}' is on level {other}, not on {level}"))
        }
        _ => Ok(point),
    }
}

/// Replaces the names and levels in a task by points.
///
/// # Errors
/// If the map has no such place, or there is no map.
pub fn resolve(task: &mut Value, map: Option<&SiteMap>) -> Result<(), Wrong> {
    const NO_MAP: &str = "needs a map: start the orchestrators with --map";
    each_stop(task, |stop| match point(stop, map)? {
        Some(point) => {
            take_place(stop);
            (stop["x"], stop["y"]) = (point.x().into(), point.y().into());
            Ok(())
        }
        None if stop["site"].is_string() => Err(Wrong::new("site", NO_MAP)),
        None if !stop["level"].is_null() => Err(Wrong::new("level", NO_MAP)),
        None => Ok(()),
    })
}

/// The places of a task list as they were written. Only the orchestrators are sure to have the map, so they get the names.
/// Meanwhile the tasks hold numbers in their place.
#[derive(Default)]
pub struct Written {
    /// If there is one, mistakes are found before anybody is asked.
    map: Option<SiteMap>,
    places: Vec<Map<String, Value>>,
    /// The tasks that say what `on_loss` they want. Only the orchestrators know the default for the others.
    with_on_loss: std::collections::BTreeSet<TaskId>,
}

impl Written {
    /// Checks all places against `map` from now on.
    pub fn check_on(&mut self, map: Option<SiteMap>) {
        self.map = map;
    }

    /// Returns whether `task` names a place that the map does not have.
    pub fn lacks_name_in(&self, task: &Value) -> bool {
        let is_unknown = |stop: &Value| stop["site"].is_string() && point(stop, self.map.as_ref()).is_err();
        task["stops"].as_array().into_iter().flatten().any(is_unknown)
    }

    /// Returns the map that places are checked against.
    pub const fn map(&self) -> Option<&SiteMap> {
        self.map.as_ref()
    }

    /// Replaces the places that need a map by numbers.
    ///
    /// # Errors
    /// If a place is incomplete, or no robot can stand there.
    pub fn set_aside(&mut self, task: &mut Value) -> Result<(), Wrong> {
        if !task["on_loss"].is_null() {
            let name = Fields::of(task)?.name("id")?;
            self.with_on_loss
                .extend(name.and_then(|name| crate::names::task_id(&name).ok()));
        }
        each_stop(task, |stop| {
            let has_site = !stop["site"].is_null();
            if let (Some(point), Some(map)) = (point(stop, self.map.as_ref())?, &self.map) {
                let wrong = |error| {
                    Wrong::new(
                        if has_site { "site" } else { "x" },
                        format_args!("{:?} {error}", map.locate(point).point),
                    )
                };
                map.check(point.into()).map_err(wrong)?;
            }
            if has_site || !stop["level"].is_null() {
                self.places.push(take_place(stop));
                stop["site"] = (self.places.len() - 1).into();
            }
            Ok(())
        })
    }

    /// The task as JSON, with its places as they were written.
    pub fn json(&self, task: &Task) -> Value {
        let mut value = super::json(task);
        let is_left_to_site = !self.with_on_loss.contains(&task.id());
        if let Some(fields) = value
            .as_object_mut()
            .filter(|_| is_left_to_site && task.on_loss() == fleet_core::OnLoss::default())
        {
            fields.remove("on_loss");
        }
        for stop in value["stops"]
            .as_array_mut()
            .into_iter()
            .flatten()
            .filter_map(Value::as_object_mut)
        {
            if let Some(number) = stop.remove("site").and_then(|number| number.as_u64()) {
                stop.extend(self.places[number as usize].clone());
            }
        }
        value
    }
}
