//! Where the witnesses are, and how long nodes wait.

use std::time::Duration;

use fleet_core::ledger::LeaseTerms;
use fleet_core::pattern::{LinkBudget, Pattern};
use fleet_core::{Config, Invalid};

use super::keys::{File, TimingKeys};
use super::values::{self, seconds_if_given};
use crate::scenario::deployment::servers;
use crate::scenario::{Deployment, NamedRobot, Network, Wrong};

/// Witnesses that are no robots.
const SERVERS: usize = 5;

/// The timings of a pattern follow from the network as the file has it.
pub(super) fn read(file: &File, robots: &[NamedRobot], network: &Network) -> Result<Deployment, Wrong> {
    let mut deployment = match (file.pattern, file.servers) {
        (Some(pattern), servers) => from_pattern(pattern, servers, robots, network)?,
        (None, Some(_)) => return Err(Wrong::new("servers", "goes with a `pattern`: there is none")),
        (None, None) => Deployment::default(),
    };
    let config = &mut deployment.config;
    config.bandwidth = file.bandwidth;
    let below = file.charge_below.unwrap_or(config.charge_below.0);
    config.charge_below = values::number("charge_below", below, 0.0, 1.0)?.into();
    let to = file.charge_to.unwrap_or(config.charge_to.0);
    config.charge_to = values::number("charge_to", to, below, 1.0)?.into();
    if let Some(keys) = &file.timing {
        keys.apply(config).map_err(|wrong| wrong.within("timing"))?;
    }
    Ok(deployment)
}

fn from_pattern(
    pattern: Pattern,
    count: Option<usize>,
    robots: &[NamedRobot],
    network: &Network,
) -> Result<Deployment, Wrong> {
    let count = values::count("servers", count.unwrap_or(pattern.servers()), SERVERS)?;
    let (servers, robots) = (servers(count), robots.iter().map(|named| named.robot.id()));
    let robots: Vec<_> = robots.collect();
    let config = pattern.config(&robots, &servers, &budget(pattern, network));
    let config = config.map_err(|invalid| blamed(pattern, network, invalid))?;
    Ok(Deployment {
        pattern: Some(pattern),
        servers,
        config,
    })
}

/// What ownership has to do with: the uplink, if there is one.
fn budget(pattern: Pattern, network: &Network) -> LinkBudget {
    let (delay, loss) = match &network.uplink {
        Some(uplink) => (uplink.delay_max, uplink.loss),
        None => (network.max_delay, network.loss),
    };
    LinkBudget {
        round_trip: delay.saturating_mul(2),
        loss,
        ..pattern.link()
    }
}

/// What the pattern refuses, by the key that it came from.
fn blamed(pattern: Pattern, network: &Network, invalid: Invalid) -> Wrong {
    let table = match network.uplink {
        Some(_) => "network.uplink",
        None => "network",
    };
    let (key, what) = match invalid.field.as_str() {
        "link.round_trip" => (format!("{table}.delay"), "twice of it "),
        "link.loss" => (format!("{table}.loss"), ""),
        other => (other.to_owned(), ""),
    };
    Wrong::new(
        key,
        format_args!("{what}{} (the pattern is {pattern})", invalid.problem),
    )
}

impl TimingKeys {
    /// Puts the timings that the file gives into `config`. The others stay those of its pattern, or the library's.
    fn apply(&self, config: &mut Config) -> Result<(), Wrong> {
        let set = |key, given, field: &mut Duration| {
            seconds_if_given(key, given).map(|time| *field = time.unwrap_or(*field))
        };
        set("heartbeat", self.heartbeat, &mut config.heartbeat)?;
        let lease = seconds_if_given("lease", self.lease)?;
        set("stopping", self.stopping, &mut config.stopping)?;
        set("suspicion", self.suspicion, &mut config.suspicion)?;
        set("degrade", self.degrade, &mut config.degrade)?;
        set("restore", self.restore, &mut config.restore)?;
        set("gather", self.gather, &mut config.gather)?;
        set("auction", self.auction, &mut config.auction)?;
        set("retry", self.retry, &mut config.retry)?;
        set("reoffer", self.reoffer, &mut config.reoffer)?;
        set("settle", self.settle, &mut config.settle)?;
        set("commit", self.commit, &mut config.commit)?;
        set("absence", self.absence, &mut config.absence)?;
        set("team_found", self.team_found, &mut config.team_found)?;
        set("team_there", self.team_there, &mut config.team_there)?;
        if let Some(lease) = lease {
            config.lease = LeaseTerms::new(lease, config.lease.drift())?;
        }
        Ok(config.check()?)
    }
}
