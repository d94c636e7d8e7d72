//! Prizes that are higher than all costs, in whatever units a problem is written.

use super::Problem;
use super::lengths::Metric;

/// No two places on the earth are more kilometres apart.
const HALF_THE_EARTH: f64 = 20_040.0;

impl Problem {
    /// Raises all prizes by one factor, until the lowest is more than any solution costs under any goal. Then no task is
    /// left out for what it costs. Prizes that are high enough stay as they are.
    #[must_use]
    pub fn with_prizes_above_costs(mut self) -> Self {
        let prizes = self.instance.tasks.iter().map(|task| task.prize);
        let lowest = prizes.filter(|prize| *prize > 0.0).fold(f64::INFINITY, f64::min);
        let needed = (2.0 * self.cost_bound() / lowest).ceil() as u64;
        // With a power of two, sums of prizes that were equal stay equal.
        let factor = needed.checked_next_power_of_two().unwrap_or(u64::MAX) as f64;
        self.instance
            .tasks
            .iter_mut()
            .for_each(|task| task.prize *= factor);
        self
    }

    /// The cost if the slowest robot did everything after the last wait, and each way were the longest.
    fn cost_bound(&self) -> f64 {
        let (robots, tasks) = (&self.instance.robots, &self.instance.tasks);
        let stops = || tasks.iter().flat_map(|task| &task.stops);
        let metres = (stops().count() + robots.len()) as f64 * self.way_bound();
        let service: f64 = stops().map(|stop| highest(stop.service.iter().copied())).sum();
        let windows = stops().flat_map(|stop| &stop.windows).map(|window| window.0);
        let last_wait = highest(windows.chain(robots.iter().map(|robot| robot.shift.0)));
        let end = last_wait + service + metres * highest(robots.iter().map(|robot| robot.speed.recip()));
        let late = tasks.iter().map(|task| task.lateness * highest([end - task.due]));
        metres + end + late.sum::<f64>()
    }

    /// A length that no way exceeds. Only a table needs a look at each pair of places.
    fn way_bound(&self) -> f64 {
        match &self.lengths.metric {
            Metric::Table(_) => highest(self.lengths.all(&self.instance.points)),
            Metric::Geographic => HALF_THE_EARTH,
            _ => {
                let [low, high] = self.instance.corners();
                let height = 2.0 * highest(self.lengths.heights.iter().map(|z| z.abs()));
                // Rounding adds up to 1.
                highest([(high.0 - low.0) + (high.1 - low.1) + height + 1.0])
            }
        }
    }
}

/// The highest of the finite numbers, and at least 0.
fn highest(numbers: impl IntoIterator<Item = f64>) -> f64 {
    numbers
        .into_iter()
        .filter(|number| number.is_finite())
        .fold(0.0, f64::max)
}
