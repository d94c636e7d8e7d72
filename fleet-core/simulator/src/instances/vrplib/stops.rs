//! The tasks of a file: demands, windows, service times, and pickups with their deliveries.

use std::collections::BTreeSet;

use fleet_core::Load;
use fleet_core::allocate::search::{Stop, Task};

use super::super::text::{MOST, Wrong};
use super::file::{ByPlace, DEMANDS, File, PAIRS, SERVICE, WINDOWS};
use super::places::Places;

/// What there is to do at places.
pub(super) struct Stops<'a> {
    demands: ByPlace<'a>,
    windows: ByPlace<'a>,
    service: ByPlace<'a>,
    pairs: ByPlace<'a>,
    /// At each place without a time of its own.
    usual: f64,
}

impl<'a> Stops<'a> {
    pub(super) fn of(file: &'a File<'_>, places: &Places) -> Result<Self, Wrong> {
        let stops = Stops {
            demands: places.section(file, DEMANDS, 2)?,
            windows: places.section(file, WINDOWS, 3)?,
            service: places.section(file, SERVICE, 2)?,
            pairs: places.section(file, PAIRS, 7)?,
            usual: file.number("SERVICE_TIME")?.unwrap_or(0.0),
        };
        stops.check_agreement()?;
        for depot in &places.depots {
            let columns = [
                (&stops.demands, 1),
                (&stops.service, 1),
                (&stops.pairs, 1),
                (&stops.pairs, 4),
            ];
            for (rows, column) in columns {
                rows.get(depot).map_or(Ok(()), |row| row.is_idle(&[column]))?;
            }
        }
        if stops.pairs.is_empty() {
            stops
                .demands
                .values()
                .try_for_each(|row| row.demand(1).map(drop))?;
        }
        Ok(stops)
    }

    /// That no section says something else than [`PAIRS`], where that says anything.
    fn check_agreement(&self) -> Result<(), Wrong> {
        let twice = [
            (DEMANDS, &self.demands, 1, 1),
            (WINDOWS, &self.windows, 1, 2),
            (WINDOWS, &self.windows, 2, 3),
            (SERVICE, &self.service, 1, 4),
        ];
        for (section, rows, own, other) in twice {
            for (place, row) in rows {
                let said = self.pairs.get(place).map_or(0.0, |pair| pair.at(other));
                if said != 0.0 && said != row.at(own) {
                    let what = format!("{section} and {PAIRS} differ for place {place}");
                    return Err(row.wrong(what));
                }
            }
        }
        Ok(())
    }

    /// From when to when work at a place may begin.
    pub(super) fn window(&self, place: u32) -> Result<Option<(f64, f64)>, Wrong> {
        let window = self.windows.get(&place).map(|row| (row, row.at(1), row.at(2)));
        let window = window.or_else(|| self.pairs.get(&place).map(|row| (row, row.at(2), row.at(3))));
        match window {
            Some((row, from, to)) if to < from => Err(row.wrong("its window ends before it begins")),
            window => Ok(window.map(|(_, from, to)| (from, to))),
        }
    }

    fn stop(&self, place: u32, at: u32) -> Result<Stop, Wrong> {
        let mut stop = Stop::new(at);
        let pair = self.pairs.get(&place);
        let service = self.service.get(&place).map(|row| row.at(1));
        let paired = pair.map(|row| row.at(4)).filter(|time| *time != 0.0);
        stop.service = vec![service.or(paired).unwrap_or(self.usual)];
        stop.windows = self.window(place)?.into_iter().collect();
        if let Some(row) = self.demands.get(&place).or(pair) {
            stop.load = Load::new(&[row.at(1)]).map_err(|error| row.wrong(error.to_string()))?;
        }
        Ok(stop)
    }

    /// A task for each place that is no depot, or for each pickup and its delivery.
    pub(super) fn tasks(&self, places: &Places) -> Result<(Vec<u32>, Vec<Task>), Wrong> {
        let Places { order, depots, .. } = places;
        let (mut ids, mut tasks, mut visited) = (Vec::new(), Vec::new(), BTreeSet::new());
        for (place, at) in order.iter().filter(|(place, _)| !depots.contains(place)) {
            let mut stops = vec![self.stop(*place, *at)?];
            if let Some(row) = self.pairs.get(place) {
                if row.at(5) != 0.0 {
                    continue; // a delivery, which belongs to its pickup
                }
                let delivery = row.count(6, "number of a delivery", u32::MAX - 1)?;
                let names_it = self
                    .pairs
                    .get(&delivery)
                    .is_some_and(|row| row.at(5) == f64::from(*place));
                let is_own = names_it && !depots.contains(&delivery) && visited.insert(delivery);
                let (true, Some(other)) = (is_own, order.get(&delivery)) else {
                    return Err(row.wrong(format!("its delivery {delivery} is no place of its own")));
                };
                stops.push(self.stop(delivery, *other)?);
                if !Load::ZERO.fits(&stops[0].load) {
                    return Err(row.wrong("the load of a pickup must not be negative"));
                }
                if stops[0].load + stops[1].load != Load::ZERO {
                    return Err(row.wrong(format!("delivery {delivery} must put down all of its load")));
                }
            }
            ids.push(*place);
            tasks.push(Task::new(stops));
        }
        let places = order.len() - depots.len();
        if tasks.len() + visited.len() != places {
            return Err(Wrong::new(1, format!("{PAIRS} has deliveries without a pickup")));
        }
        if tasks.len() > MOST as usize {
            return Err(Wrong::new(
                1,
                format!("has more than the {MOST} tasks that are read"),
            ));
        }
        Ok((ids, tasks))
    }

    /// Robots that are enough for a shortest solution, if the file does not say how many there are.
    pub(super) fn enough(&self, capacity: Option<f64>, tasks: usize) -> usize {
        let load: f64 = self.demands.values().map(|row| row.at(1).max(0.0)).sum();
        match capacity {
            // Two routes that fit into one robot are no shorter than one. So on average robots are more than half full.
            Some(capacity) if self.windows.is_empty() && self.pairs.is_empty() && capacity > 0.0 => {
                (2.0 * load / capacity + 1.0).ceil().min(tasks as f64) as usize
            }
            _ => tasks,
        }
    }
}
