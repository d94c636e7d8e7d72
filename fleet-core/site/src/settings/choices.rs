//! The settings that take one of a few words.

use std::time::Duration;

use fleet_core::allocate::Rule;
use fleet_core::{Config, Scheduling};
use serde::Deserialize;

/// The role of a program in Zenoh's network.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Mode {
    /// Talks to all that it is linked with.
    Peer,
    /// Talks to one router or peer at a time.
    Client,
    /// Forwards the messages of other programs.
    Router,
}

/// What a robot's program moves.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(try_from = "String")]
#[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
#[non_exhaustive]
pub enum BodyKind {
    /// A body that exists only in the program
    #[default]
    Simulated,
    /// A robot of ROS 2, by its action NavigateToPose
    Ros2,
    /// A program of your own that speaks the body protocol on a Unix socket
    Socket,
    /// The VDA 5050 vehicles of the table `[vda5050]`
    Vda5050,
}

impl TryFrom<String> for BodyKind {
    type Error = String;

    fn try_from(word: String) -> Result<Self, String> {
        match (word.as_str(), word.strip_prefix("socket:")) {
            ("simulated", _) => Ok(BodyKind::Simulated),
            ("ros2", _) => Ok(BodyKind::Ros2),
            ("socket", _) => Ok(BodyKind::Socket),
            ("vda5050", _) => Ok(BodyKind::Vda5050),
            (_, Some(path)) => Err(format!(
                "in a file, write `body = \"socket\"` and `socket = {path:?}`"
            )),
            _ => Err(format!(
                "unknown variant `{word}`, expected one of `simulated`, `ros2`, `socket`, `vda5050`"
            )),
        }
    }
}

/// Who decides which robot does what.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
#[non_exhaustive]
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
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
#[non_exhaustive]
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
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
#[non_exhaustive]
pub enum Scheme {
    /// The priority class, and then the time waited. Lower classes get a share of the work.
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
        config.strategy = match self {
            Strategy::Centralized => fleet_core::Strategy::Centralized,
            Strategy::Distributed => fleet_core::Strategy::Distributed,
            Strategy::Hybrid => fleet_core::Strategy::Hybrid,
        };
    }
}

impl Algorithm {
    /// Writes this algorithm into `config`.
    pub fn apply(self, config: &mut Config) {
        config.rule = match self {
            Algorithm::AuctionBased | Algorithm::PlanBased => Rule::LowestBid,
            Algorithm::AuctionRegret => Rule::Regret,
        };
        config.scheduling = match self {
            Algorithm::PlanBased => Scheduling::PlanBased,
            Algorithm::AuctionBased | Algorithm::AuctionRegret => Scheduling::AuctionBased,
        };
    }
}

impl Scheme {
    /// Writes this priority scheme into `config`.
    pub fn apply(self, config: &mut Config) {
        use fleet_core::urgency::Scheme as Core;
        config.scheme = match self {
            Scheme::UrgencyBased => Core::Ageing {
                patience: Duration::from_secs(600),
            },
            Scheme::FixedClasses => Core::FixedClasses,
            Scheme::EarliestDue => Core::EarliestDue,
            Scheme::Slack => Core::Slack,
        };
    }
}
