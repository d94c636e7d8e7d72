//! A drawn load as a scenario file for `simulate`.

use fleet_core::resource::Resource;
use fleet_core::sim::Faults;
use fleet_core::{Abilities, BatterySpec, Place, Point};
use fleet_simulator::scenario::{Floor, NamedRobot, Scenario, TimedTask};

/// The only map that loads are drawn on.
pub(super) const MAP_FILE: &str = "warehouse.map";
pub(super) const MAP: &str = include_str!("../../../examples/scenarios/warehouse.map");

pub(super) fn text(scenario: &Scenario, dead_charger: Option<Place>) -> String {
    let (chargers, delays) = (scenario.chargers.iter().copied(), Faults::default());
    let floor = match scenario.floor {
        Floor::Map(_) => format!("map = {MAP_FILE:?}"),
        Floor::Open { width, height } => format!("open_floor = {{ width = {width:?}, height = {height:?} }}"),
    };
    let head = format!(
        "name = {:?}\nseed = {}\n{floor}\nchargers = [{}]\nnetwork = {{ delay = [{:?}, {:?}] }}\n",
        scenario.name,
        scenario.seed,
        points(chargers),
        delays.delay_min.as_secs_f64(),
        delays.delay_max.as_secs_f64(),
    );
    let dead_charger =
        dead_charger.map(|at| format!("[[dead_charger]]\ncharger = {}\n", points(at.point().into_iter())));
    let tables = (scenario.deployment.config.resources.iter().map(shared_charger))
        .chain(dead_charger)
        .chain(scenario.robots.iter().map(robot))
        .chain(scenario.tasks.iter().map(task));
    [head].into_iter().chain(tables).collect::<Vec<_>>().join("\n")
}

fn shared_charger(charger: &Resource) -> String {
    let stops = points(charger.stops.iter().copied().filter_map(Place::point));
    format!(
        "[[resources]]\nname = {:?}\nkind = \"charger\"\nstops = [{stops}]\n",
        charger.name
    )
}

fn robot(NamedRobot { name, robot }: &NamedRobot) -> String {
    let mut text = format!(
        "[[robots]]\nname = {name:?}\nat = [{}]\nspeed = {:?}\ncapacity = {:?}\n{}",
        points(robot.pose().place.point().into_iter()),
        robot.speed(),
        robot.capacity().amounts(),
        abilities("abilities", robot.abilities()),
    );
    if let Some(battery) = robot.battery() {
        let BatterySpec {
            capacity,
            level,
            reserve,
            per_metre,
            per_second,
        } = (*battery).into();
        text += &format!(
            "battery = {{ capacity = {capacity:?}, level = {level:?}, reserve = {reserve:?}, \
             per_metre = {per_metre:?}, per_second = {per_second:?} }}\n"
        );
    }
    text
}

fn task(TimedTask { at, task, name }: &TimedTask) -> String {
    let first = task.stops()[0];
    let mut text = format!(
        "[[task]]\nname = {name:?}\nat = {:?}\nstops = [{}]\nservice = {:?}\npriority = \"{}\"\n{}",
        at.as_secs_f64(),
        points(
            task.stops()
                .iter()
                .map(|stop| stop.place)
                .filter_map(Place::point)
        ),
        first.service.as_secs_f64(),
        task.priority(),
        abilities("needs", task.needs()),
    );
    if task.has_load() {
        text += &format!("load = {:?}\n", first.load.amounts());
    }
    if !task.team().is_empty() {
        let names = task
            .team()
            .iter()
            .map(|id| format!("task-{}", id.uuid().as_u128()));
        text += &format!("team = {:?}\n", names.collect::<Vec<_>>());
    }
    for (key, time) in [("due", task.due()), ("deadline", task.deadline())] {
        text.extend(time.map(|time| format!("{key} = {:?}\n", time.as_secs_f64())));
    }
    text
}

fn points(points: impl Iterator<Item = Point>) -> String {
    let written = points.map(|point| format!("{{ x = {:?}, y = {:?} }}", point.x(), point.y()));
    written.collect::<Vec<_>>().join(", ")
}

fn abilities(key: &str, abilities: &Abilities) -> String {
    let names: Vec<&str> = abilities.iter().map(|ability| ability.as_str()).collect();
    match names.is_empty() {
        true => String::new(),
        false => format!("{key} = {names:?}\n"),
    }
}
