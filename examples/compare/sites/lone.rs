//! What a lone robot needs for an order. It is simulated, under traffic control and with the same body.

use std::time::Duration;

use fleet_core::sim::Arrivals;
use fleet_core::{Place, Stop, Task, TaskId, TaskSpec, Time};
use fleet_examples::simulate::Simulation;

use super::watch::Watch;
use crate::Error;

/// No drawn floor takes a lone robot this long for an order and the way to its start.
pub(super) const PATIENCE: Duration = Duration::from_secs(1200);

/// Returns the seconds from setting out at each place to the end of its task.
pub(super) fn seconds(lone: &Simulation, trips: &[(Place, &Task)]) -> Result<Vec<f64>, Error> {
    let id = |k: usize| TaskId::from_u128(k as u128 + 1);
    let mut tasks = Vec::new();
    for (place, task) in trips {
        for stops in [vec![Stop::at(*place)], task.stops().to_vec()] {
            tasks.push(Task::try_from(TaskSpec::new(id(tasks.len()), stops))?);
        }
    }
    let mut sim = lone.start(None, Some(Arrivals::Pool { open: 1, tasks }))?;
    let mut watch = Watch::default();
    let until = Time::ZERO + PATIENCE * trips.len() as u32;
    while !sim.is_over() && sim.step(until, &mut watch) {}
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
