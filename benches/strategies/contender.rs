//! What is compared.

use std::fmt;

use clap::ValueEnum;
use fleet_core::sim::Faults;
use fleet_simulator::instances::show_choice;
use fleet_simulator::run::{Allocator, Choices, ObjectiveChoice, Strategy, UrgencyChoice};

/// Who decides which robot does what, and how.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum Contender {
    /// One coordinator auctions tasks to the robots.
    #[value(alias = "auction-based")]
    Centralized,
    /// One coordinator keeps a plan for all, and each robot gets its part of it.
    PlanBased,
    /// The robots: each chooses for itself and tells its neighbours.
    Distributed,
    /// The robots, in cells, and as long as it is heard a coordinator that advises all of them.
    Hybrid,
}

impl Contender {
    pub(crate) const fn strategy(self) -> Strategy {
        match self {
            Contender::Centralized | Contender::PlanBased => Strategy::Centralized,
            Contender::Distributed => Strategy::Distributed,
            Contender::Hybrid => Strategy::Hybrid,
        }
    }

    /// The choices of its runs, on a network with the usual delays.
    pub(crate) fn choices(self, urgency: UrgencyChoice, objective: &ObjectiveChoice) -> Choices {
        let delays = Faults::default();
        Choices {
            strategy: Some(self.strategy()),
            allocator: (self == Contender::PlanBased).then_some(Allocator::Plan),
            urgency: Some(urgency),
            objective: Some(objective.clone()),
            delay: Some((delays.delay_min, delays.delay_max)),
            ..Choices::default()
        }
    }

    /// Whether the robots choose their tasks, and no coordinator.
    pub(crate) fn robots_choose(self) -> bool {
        self.strategy() != Strategy::Centralized
    }
}

impl fmt::Display for Contender {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        show_choice(self, f)
    }
}
