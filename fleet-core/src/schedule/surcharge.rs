//! What a robot adds to the price of a task for reasons of its own.

use alloc::sync::Arc;

use ordered_float::OrderedFloat;

use super::{Job, Schedule};
use crate::ids::RobotId;
use crate::objective::Objective;
use crate::place::Place;
use crate::pricing::OwnPrice;
use crate::travel::{Travel, way};

/// It is found without the map, so that a computation can add it to a job later.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Surcharge {
    robot: RobotId,
    price: OwnPrice,
    /// The charger that the robot would leave, with the objective and the speed of its schedule.
    way_back: Option<(Place, Objective, OrderedFloat<f64>)>,
}

impl Surcharge {
    /// A robot that would leave its `charger` adds the way back, as if the task ended only there. So it gets the task only if
    /// it is much nearer than the robots that work.
    pub(crate) fn new(robot: RobotId, price: OwnPrice, charger: Option<Place>, schedule: &Schedule) -> Self {
        Surcharge {
            robot,
            price,
            way_back: charger.map(|charger| (charger, *schedule.objective(), schedule.speed().into())),
        }
    }

    /// Replaces what was added to `job` before.
    pub(crate) fn add_to(self, job: &mut Job, travel: &mut dyn Travel) {
        let mut price = self.price;
        if let Some((charger, objective, speed)) = self.way_back {
            let metre = objective.travel + job.price_of_delay(&objective) / speed.0;
            let cost = price.cost() + metre * way(travel, job.last(), charger).unwrap_or(0.0);
            price = price.with_cost(cost);
        }
        let own = (!price.is_nothing()).then_some([(self.robot, price)]);
        job.prices = own.map(|own| Arc::new(own.into_iter().collect()));
    }
}
