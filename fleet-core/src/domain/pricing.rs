//! What only a robot knows of its price: [`Pricing`].

use alloc::string::String;
use alloc::sync::Arc;
use core::fmt;
use core::time::Duration;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::action::Action;
use crate::ids::RobotId;
use crate::invalid::{Invalid, in_range};
use crate::sorted::SortedMap;
use crate::task::Task;

/// Adds to a robot's bids what the fleet cannot know: wear, skill at an action, or the estimate of its own planner.
///
/// Return it from [`Body::pricing`](crate::Body::pricing), or give it to [`Node::set_pricing`](crate::Node::set_pricing).
/// It counts under all strategies, because the leader asks the robot before it plans. [`PriceList`] is a ready one.
///
/// The node waits for each call, and answers no heartbeat meanwhile. It may ask for one task many times, also from the
/// thread of a [job](crate::node::Job), and the answers may change.
/// A wrong answer costs only time: it never gives a task to two robots.
///
/// # Example
/// ```
/// use fleet_core::{OwnPrice, Pricing, Task};
/// use std::time::Duration;
///
/// #[derive(Debug)]
/// struct WornGripper;
///
/// impl Pricing for WornGripper {
///     fn price(&self, task: &Task) -> OwnPrice {
///         match task.actions().filter(|(_, action)| action.name() == "pick").count() as u32 {
///             picks @ 0..=2 => OwnPrice::new().with_time(Duration::from_secs(20) * picks),
///             _ => OwnPrice::declined("the gripper overheats"),
///         }
///     }
/// }
/// ```
pub trait Pricing: fmt::Debug + Send + Sync {
    /// Returns what the robot adds for `task`, wherever that comes in its schedule. By default: nothing.
    fn price(&self, _task: &Task) -> OwnPrice {
        OwnPrice::new()
    }

    /// Returns how many times as long the robot's drives take as its speed says. They also cost that many times as much.
    ///
    /// A value outside 1 to 100 counts as the nearer end, and NaN as 1, which is the default.
    fn slowness(&self) -> f64 {
        1.0
    }
}

const MOST_SLOWNESS: f64 = 100.0;

/// The slowness that counts if a robot states this one.
pub(crate) fn valid_slowness(stated: f64) -> f64 {
    if stated > 1.0 {
        stated.min(MOST_SLOWNESS)
    } else {
        1.0
    }
}

/// What a robot adds to its bid for one task, or why it declines the task. Values out of range count as the nearer end.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(from = "Unchecked")]
pub struct OwnPrice {
    cost: OrderedFloat<f64>,
    time: Duration,
    refusal: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename = "OwnPrice")]
struct Unchecked {
    cost: f64,
    time: Duration,
    refusal: Option<String>,
}

impl From<Unchecked> for OwnPrice {
    fn from(stated: Unchecked) -> Self {
        match stated.refusal {
            Some(reason) => OwnPrice::declined(&reason),
            None => OwnPrice::new().with_cost(stated.cost).with_time(stated.time),
        }
    }
}

impl OwnPrice {
    /// Far below the usual cost of leaving a task undone, so that a task is still done if all robots ask the most.
    const MOST_COST: f64 = 1e6;
    const MOST_TIME: Duration = Duration::from_secs(24 * 3600);
    const REASON_BYTES: usize = 100;
    /// The most bytes of a price in a frame, with the id of its task.
    pub(crate) const BYTES: usize = 48 + Self::REASON_BYTES;

    /// Creates a price that adds nothing.
    pub const fn new() -> Self {
        OwnPrice {
            cost: OrderedFloat(0.0),
            time: Duration::ZERO,
            refusal: None,
        }
    }

    /// Creates the answer of a robot that does not take the task. People see the first 100 bytes of `reason`, without
    /// control characters. The robot keeps a task that it has already.
    pub fn declined(reason: &str) -> Self {
        let fits = |(at, letter): &(usize, char)| at + letter.len_utf8() <= Self::REASON_BYTES;
        let shown = |(_, letter): (usize, char)| if letter.is_control() { ' ' } else { letter };
        OwnPrice {
            refusal: Some(reason.char_indices().take_while(fits).map(shown).collect()),
            ..OwnPrice::new()
        }
    }

    /// Sets the cost, from 0 to a million, in the unit of the [objective](crate::Objective). By default a metre costs 1.
    /// NaN counts as 0.
    #[must_use]
    pub fn with_cost(mut self, cost: f64) -> Self {
        self.cost = OrderedFloat(if cost > 0.0 {
            cost.min(Self::MOST_COST)
        } else {
            0.0
        });
        self
    }

    /// Sets how much longer the robot needs than the task's ways and `service` take, up to a day.
    ///
    /// That time counts for due times, deadlines and the battery. It also costs as much as driving for so long.
    #[must_use]
    pub fn with_time(mut self, time: Duration) -> Self {
        self.time = time.min(Self::MOST_TIME);
        self
    }

    /// Returns the cost, without that of the time.
    pub const fn cost(&self) -> f64 {
        self.cost.0
    }

    /// Returns how much longer the robot needs.
    pub const fn time(&self) -> Duration {
        self.time
    }

    /// Returns why the robot declines the task, if it does.
    pub fn refusal(&self) -> Option<&str> {
        self.refusal.as_deref()
    }

    /// Returns whether the robot takes the task, and adds nothing.
    pub fn is_nothing(&self) -> bool {
        *self == OwnPrice::new()
    }
}

/// What the [`Pricing`] of a robot has added to one of its bids. The term `travel` of the bid has its cost.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct OwnTerm {
    cost: OrderedFloat<f64>,
    time: Duration,
    slowness: OrderedFloat<f64>,
}

impl OwnTerm {
    /// `None` if the robot adds nothing.
    pub(crate) fn of(price: &OwnPrice, slowness: f64) -> Option<Self> {
        let slowness = valid_slowness(slowness);
        (price.cost() > 0.0 || !price.time.is_zero() || slowness > 1.0).then_some(OwnTerm {
            cost: price.cost,
            time: price.time,
            slowness: slowness.into(),
        })
    }

    /// Returns the [cost](OwnPrice::with_cost) that the robot has stated.
    pub const fn cost(&self) -> f64 {
        self.cost.0
    }

    /// Returns the [time](OwnPrice::with_time) that the robot has stated.
    pub const fn time(&self) -> Duration {
        self.time
    }

    /// Returns the [slowness](Pricing::slowness) that the robot has stated.
    pub const fn slowness(&self) -> f64 {
        self.slowness.0
    }
}

/// What robots add for one task. A robot that it does not name adds nothing.
pub(crate) type OwnPrices = Arc<SortedMap<RobotId, OwnPrice>>;

/// A [`Pricing`] that is a table: one price for each task, and one for each stop with a certain action.
///
/// # Example
/// ```
/// use fleet_core::{OwnPrice, PriceList};
/// use std::time::Duration;
///
/// let prices = PriceList::new()
///     .with_slowness(1.5)?
///     .with_action("pick", OwnPrice::new().with_time(Duration::from_secs(20)))?
///     .with_action("weld", OwnPrice::declined("the torch is cold"))?;
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct PriceList {
    slowness: Option<OrderedFloat<f64>>,
    each_task: OwnPrice,
    actions: SortedMap<String, OwnPrice>,
}

impl PriceList {
    /// Creates a list that adds nothing.
    pub fn new() -> Self {
        PriceList::default()
    }

    /// Sets how many times as long [drives take](Pricing::slowness).
    ///
    /// # Errors
    /// If `factor` is not from 1 to 100.
    pub fn with_slowness(mut self, factor: f64) -> Result<Self, Invalid> {
        self.slowness = Some(in_range("slowness", factor, 1.0, MOST_SLOWNESS)?.into());
        Ok(self)
    }

    /// Sets what the robot adds once for each task.
    #[must_use]
    pub fn with_each_task(mut self, price: OwnPrice) -> Self {
        self.each_task = price;
        self
    }

    /// Sets what the robot adds for each stop that has the action with this `name`.
    ///
    /// # Errors
    /// If no [action](Action::new) can have this name.
    pub fn with_action(mut self, name: &str, price: OwnPrice) -> Result<Self, Invalid> {
        Action::new(name)?;
        self.actions.insert(name.into(), price);
        Ok(self)
    }
}

impl Pricing for PriceList {
    fn price(&self, task: &Task) -> OwnPrice {
        let of_actions = task
            .actions()
            .filter_map(|(_, action)| self.actions.get(action.name()));
        of_actions.fold(self.each_task.clone(), |sum, price| {
            match (sum.refusal(), price.refusal()) {
                (Some(_), _) => sum,
                (None, Some(_)) => price.clone(),
                (None, None) => OwnPrice::new()
                    .with_cost(sum.cost() + price.cost())
                    .with_time(sum.time + price.time),
            }
        })
    }

    fn slowness(&self) -> f64 {
        self.slowness.map_or(1.0, |factor| factor.0)
    }
}
