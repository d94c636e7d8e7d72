//! The timings of a fleet.

use std::time::Duration;

use fleet_core::Config;
use fleet_core::ledger::LeaseTerms;
use fleet_core::pattern::LinkBudget;
use serde::Deserialize;

use crate::Wrong;

/// What is assumed of the worst link between a robot and an orchestrator, as a [`LinkBudget`].
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Assumed {
    /// The longest round trip, up to 10 seconds. This key must be given.
    pub round_trip: f64,
    /// The share of messages that are lost each way, up to 0.5. This key must be given.
    pub loss: f64,
    /// The longest silence that must not cost a lease, up to 3,600 seconds. State at least `link.lease`. This key must
    /// be given.
    pub outage: f64,
    /// The accepted chance of losing a lease at each renewal, from 1e-12 to 0.1. The default is 1e-9.
    pub risk: Option<f64>,
}

impl Assumed {
    /// The lease that also covers the time to connect again, for the witnesses of `config`.
    pub(super) fn lease_over_tcp(&self, config: &Config) -> Option<LeaseTerms> {
        let mut config = config.clone();
        self.budget().ok()?.over_tcp().apply(&mut config).ok()?;
        Some(config.lease)
    }

    fn budget(&self) -> Result<LinkBudget, Wrong> {
        Ok(LinkBudget {
            round_trip: span("link.assumed.round_trip", self.round_trip)?,
            loss: self.loss,
            outage: span("link.assumed.outage", self.outage)?,
            risk: self.risk.unwrap_or(LinkBudget::SITE.risk),
        })
    }

    /// Sets all timings.
    fn apply(&self, config: &mut Config) -> Result<(), Wrong> {
        self.budget()?
            .apply(config)
            .map_err(|invalid| Wrong::from(invalid).within("link.assumed"))
    }
}

/// The table `[timing]` of a settings file. Its keys set the timings of [`Config`], in seconds.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Timing {
    /// The time between heartbeats. The default is 0.5.
    pub heartbeat: Option<f64>,
    /// How long a robot may work without an answer from the orchestrators. It must exceed `heartbeat` plus `stopping`.
    /// The default is 5.
    pub lease: Option<f64>,
    /// The longest time that the body needs to stand still after a halt. A robot begins to stop this long before its
    /// lease ends. The default is 0.5.
    pub stopping: Option<f64>,
    /// How long the leader may be silent before the next orchestrator takes over. It must exceed `heartbeat`. The
    /// default is 1.2.
    pub suspicion: Option<f64>,
    /// How much longer than `suspicion` a robot waits before it continues *without the leader* (see
    /// `docs/src/strategies.md#when-a-robot-cannot-hear-the-leader`). The default is 5.
    pub degrade: Option<f64>,
    /// How long the leader must be back before the robot relies on it again. Robots raise this and `degrade` on slow
    /// links. The default is 10.
    pub restore: Option<f64>,
    /// How long tasks are collected before an auction. The default is 0.05.
    pub gather: Option<f64>,
    /// The longest wait for bids. The default is 1.
    pub auction: Option<f64>,
    /// The time until an unanswered message is repeated. The default is 0.25.
    pub retry: Option<f64>,
    /// The time until a task that nobody took is offered again. The default is 5.
    pub reoffer: Option<f64>,
    /// How long a robot waits between choosing a task and claiming it. The default is 0.3.
    pub settle: Option<f64>,
    /// The same wait as `settle`, for tasks beyond the robot's next two. A robot also waits this long for the leader's
    /// advice. The default is 5.
    pub commit: Option<f64>,
    /// How long a robot may be silent before other robots ignore its choices. It must exceed `heartbeat`, and the time
    /// that a message takes to cross the whole network. The default is 10.
    pub absence: Option<f64>,
    /// How long an ended task's content is kept. The default is 3,600.
    pub keep: Option<f64>,
    /// An ended task's id is kept for twice this time, and an orchestrator that is away for this long becomes *stale*
    /// (see `docs/src/concepts.md#leading-and-forgetting`). It must be at least `keep`. The default is 86,400.
    pub remember: Option<f64>,
}

impl Timing {
    /// Sets the timings of `config`: first those that follow from the `assumed` link, then those that this table names.
    pub(super) fn apply(&self, assumed: Option<&Assumed>, config: &mut Config) -> Result<(), Wrong> {
        match assumed {
            Some(assumed) => assumed.apply(config)?,
            // Nodes notice within 1.2 s that an orchestrator is gone. Robots wait longer for another one, because the
            // leader may only be busy with many new tasks.
            None => {
                config.heartbeat = Duration::from_millis(500);
                config.suspicion = Duration::from_millis(1_200);
                config.degrade = Duration::from_secs(5);
            }
        }
        for (field, value, place) in self.spans(config) {
            if let Some(value) = value {
                *place = span(&format!("timing.{field}"), value)?;
            }
        }
        if let Some(lease) = self.lease {
            let lease = span("timing.lease", lease)?;
            config.lease = LeaseTerms::new(lease, config.lease.drift())
                .map_err(|invalid| Wrong::from(invalid).within("timing"))?;
        }
        Ok(())
    }

    /// What is said, and what it sets; the lease is set elsewhere.
    fn spans<'a>(&self, config: &'a mut Config) -> [(&'static str, Option<f64>, &'a mut Duration); 14] {
        [
            ("heartbeat", self.heartbeat, &mut config.heartbeat),
            ("stopping", self.stopping, &mut config.stopping),
            ("suspicion", self.suspicion, &mut config.suspicion),
            ("degrade", self.degrade, &mut config.degrade),
            ("restore", self.restore, &mut config.restore),
            ("gather", self.gather, &mut config.gather),
            ("auction", self.auction, &mut config.auction),
            ("retry", self.retry, &mut config.retry),
            ("reoffer", self.reoffer, &mut config.reoffer),
            ("settle", self.settle, &mut config.settle),
            ("commit", self.commit, &mut config.commit),
            ("absence", self.absence, &mut config.absence),
            ("keep", self.keep, &mut config.keep),
            ("remember", self.remember, &mut config.remember),
        ]
    }
}

/// Converts the `seconds` that are written at `field`.
///
/// # Errors
/// If they are negative, too many, or no number.
pub fn span(field: &str, seconds: f64) -> Result<Duration, Wrong> {
    Duration::try_from_secs_f64(seconds).map_err(|_| {
        Wrong::new(
            field,
            format_args!("must be seconds, 0 or more, but is {seconds}"),
        )
    })
}
