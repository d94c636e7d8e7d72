//! What can be chosen of a fleet, as types that cannot get new values.

use clap::ValueEnum;
use fleet_core::Config;
use fleet_site::settings as site;
use serde::Deserialize;

/// Who decides which robot does what.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, ValueEnum, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[deprecated(note = "use the type of this name in `fleet_site::settings`")]
pub enum Strategy {
    /// The orchestrator that leads auctions tasks to the robots.
    #[default]
    Centralized,
    /// The robots: each chooses for itself and tells the others.
    Distributed,
    /// The robots, in cells, with advice from the orchestrator that leads.
    Hybrid,
}

/// How an orchestrator that decides for all gives tasks to robots.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, ValueEnum, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[deprecated(note = "use the type of this name in `fleet_site::settings`")]
pub enum Algorithm {
    /// The lowest bid first.
    #[default]
    AuctionBased,
    /// First the task that loses most if its lowest bidder gets something else.
    AuctionRegret,
    /// No bids: the orchestrator keeps a plan for all, and each robot gets its part of it.
    PlanBased,
}

/// Which task goes first.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, ValueEnum, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[deprecated(note = "use the type of this name in `fleet_site::settings`")]
pub enum Scheme {
    /// The priority class, and one class more for every ten minutes waited: nothing starves.
    #[default]
    UrgencyBased,
    /// The priority class alone.
    FixedClasses,
    /// The earliest due time first.
    EarliestDue,
    /// The least slack (due time less service time) first.
    Slack,
}

impl Strategy {
    /// Writes this strategy into `config`.
    pub fn apply(self, config: &mut Config) {
        site::Strategy::from(self).apply(config);
    }
}

impl From<Strategy> for site::Strategy {
    fn from(choice: Strategy) -> Self {
        match choice {
            Strategy::Centralized => Self::Centralized,
            Strategy::Distributed => Self::Distributed,
            Strategy::Hybrid => Self::Hybrid,
        }
    }
}

impl Algorithm {
    /// Writes this algorithm into `config`.
    pub fn apply(self, config: &mut Config) {
        site::Algorithm::from(self).apply(config);
    }
}

impl From<Algorithm> for site::Algorithm {
    fn from(choice: Algorithm) -> Self {
        match choice {
            Algorithm::AuctionBased => Self::AuctionBased,
            Algorithm::AuctionRegret => Self::AuctionRegret,
            Algorithm::PlanBased => Self::PlanBased,
        }
    }
}

impl Scheme {
    /// Writes this priority scheme into `config`.
    pub fn apply(self, config: &mut Config) {
        site::Scheme::from(self).apply(config);
    }
}

impl From<Scheme> for site::Scheme {
    fn from(choice: Scheme) -> Self {
        match choice {
            Scheme::UrgencyBased => Self::UrgencyBased,
            Scheme::FixedClasses => Self::FixedClasses,
            Scheme::EarliestDue => Self::EarliestDue,
            Scheme::Slack => Self::Slack,
        }
    }
}
