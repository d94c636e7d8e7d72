//! Who decides who should do what, since which order, and what of it a robot can still go by.

use serde::{Deserialize, Serialize};

/// Which nodes decide which robot *should* do a task. Which robot *may* do it is the same for all strategies: the one
/// with a lease from a majority of the witnesses.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Strategy {
    /// The coordinator decides. By default it auctions tasks, and the robot with the lowest bid gets each task.
    #[default]
    Centralized,
    /// The robots decide, by [consensus](crate::allocate::consensus). Each robot chooses its tasks and tells its
    /// neighbours.
    Distributed,
    /// The robots decide in small groups, called cells. While they hear a coordinator, they follow its plan for the
    /// whole fleet.
    ///
    /// Each robot chooses its tasks and tells its cell. Each task goes to the cell that is near and has the least work.
    Hybrid,
}

impl Strategy {
    /// Whether it is the robots that choose.
    pub(crate) fn robots_choose(self) -> bool {
        self != Strategy::Centralized
    }
}

/// The strategy that a fleet uses, and the number of the order that chose it.
///
/// Of two orders, the one with the higher number holds. If the numbers are equal, the greater strategy holds. So all
/// nodes come to the same strategy, whatever they hear first.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Regime {
    /// The number of the order, made like that of an [order on a task](crate::ledger::Order::number_after). 0 if the
    /// fleet still uses the strategy of its settings.
    pub number: u64,
    /// The strategy in use.
    pub strategy: Strategy,
}

/// How a robot gets new tasks at present. This follows from the fleet's [strategy](Strategy), and from the nodes that
/// the robot still hears.
///
/// The modes are in order: a smaller one is better. In every mode, a robot needs a majority of the witnesses to own an
/// [exclusive](crate::Assurance::Exclusive) task.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mode {
    /// The robot hears the leader, which awards it tasks.
    Centralized,
    /// The robot chooses tasks together with its cell. It hears a witness, which can advise it.
    Hybrid,
    /// The robot chooses tasks together with the robots that it hears.
    Distributed,
    /// The robot hears no other node. It chooses from the tasks that it knows.
    Alone,
}

impl Mode {
    /// The best that `strategy` allows.
    pub(crate) const fn of(strategy: Strategy) -> Self {
        match strategy {
            Strategy::Centralized => Mode::Centralized,
            Strategy::Distributed => Mode::Distributed,
            Strategy::Hybrid => Mode::Hybrid,
        }
    }
}
