//! The improvement search as an allocator.

use super::{Allocator, Budget};
use crate::allocate::search::{COLD, HOT, Model, Search, Solution};
use crate::invalid::Invalid;

/// An allocator that runs a [`Search`], from the given plan or from a first plan of its own. The result gets better
/// with a larger budget, and is never worse than the given plan.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Improve {
    /// The seed of all random choices. The default is 0.
    pub seed: u64,
    /// The temperatures at the beginning and at the end, as multiples of the cost of an average leg. The defaults are 1
    /// and 0.01. See [`Search::with_heat`].
    pub heat: (f64, f64),
}

impl Default for Improve {
    fn default() -> Self {
        Improve {
            seed: 0,
            heat: (HOT, COLD),
        }
    }
}

impl Allocator for Improve {
    fn allocate(
        &self,
        model: &Model,
        plan: Option<&Solution>,
        budget: &mut dyn Budget,
    ) -> Result<Solution, Invalid> {
        let search = match plan {
            Some(plan) => Search::resume(model, self.seed, plan)?,
            None => Search::new(model, self.seed),
        };
        let mut search = search.with_heat(self.heat.0, self.heat.1);
        search.run(|rounds| budget.spent(rounds));
        Ok(search.best())
    }
}
