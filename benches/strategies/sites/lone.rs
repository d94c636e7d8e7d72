//! What a lone robot needs for an order. It is simulated, under traffic control and with the same body.

use std::time::Duration;

use fleet_core::sim::Arrivals;
use fleet_core::{Place, Stop, Task, TaskId, TaskSpec, Time};
use fleet_simulator::simulate::Simulation;
use fleet_simulator::study::Failure;

use super::watch::Watch;

/// No drawn floor takes a lone robot this long for an order and the way to its start.
const PATIENCE: Duration = Duration::from_secs(1200);

/// Returns the seconds from setting out at each place to the end of its task.
pub(super) fn seconds(lone: &Simulation, trips: &[(Place, &Task)]) -> Result<Vec<f64>, Failure> {
    let id = |k: usize| TaskId::from_u128(k as u128 + 1);
    let mut tasks = Vec::new();
    for (place, task) in trips {
        for stops in [vec![Stop::at(*place)], task.stops().to_vec()] {
            tasks.push(Task::try_from(TaskSpec::new(id(tasks.len()), stops))?);
        }
    }
    let watch = run(lone, Some(Arrivals::Pool { open: 1, tasks }), trips.len())?;
    let took = |k: usize| {
        watch.orders.get(&id(2 * k))?.done?;
        let order = watch.orders.get(&id(2 * k + 1))?;
        Some(order.done? - order.start?.at)
    };
    let fault = |k: usize| format!("a lone robot cannot do an order from {:?}", trips[k].0);
    (0..trips.len())
        .map(|k| Ok(took(k).ok_or_else(|| fault(k))?))
        .collect()
}

/// Returns the seconds from the first work to the end, for each of the `orders` that the scenario has.
pub(super) fn seconds_from_work(lone: &Simulation, orders: usize) -> Result<Vec<f64>, Failure> {
    let watch = run(lone, None, orders)?;
    let mut done = Vec::from_iter(
        watch
            .orders
            .values()
            .filter_map(|order| order.begun.zip(order.done)),
    );
    done.sort_by(|a, b| a.0.total_cmp(&b.0));
    match done.len() == orders {
        true => Ok(done.into_iter().map(|(begun, end)| end - begun).collect()),
        false => Err("a lone robot cannot do all critical orders".into()),
    }
}

fn run(lone: &Simulation, arrivals: Option<Arrivals>, orders: usize) -> Result<Watch, Failure> {
    let (mut sim, mut watch) = (lone.start(None, arrivals)?, Watch::default());
    let until = Time::ZERO + PATIENCE * orders as u32;
    while !sim.is_over() && sim.step(until, &mut watch) {}
    Ok(watch)
}
