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
    /// Longest time from a question to its answer, in seconds.
    pub round_trip: f64,
    /// Share of frames that are lost.
    pub loss: f64,
    /// Longest time in which nothing gets through, in seconds.
    pub outage: f64,
    /// The accepted chance, at each renewal, of losing a lease because answers are missing.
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

/// Timings: as the fields of [`Config`], in seconds.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[allow(missing_docs)] // they are documented there
#[non_exhaustive]
pub struct Timing {
    pub heartbeat: Option<f64>,
    pub lease: Option<f64>,
    pub stopping: Option<f64>,
    pub suspicion: Option<f64>,
    pub degrade: Option<f64>,
    pub restore: Option<f64>,
    pub gather: Option<f64>,
    pub auction: Option<f64>,
    pub retry: Option<f64>,
    pub reoffer: Option<f64>,
    pub settle: Option<f64>,
    pub commit: Option<f64>,
    pub absence: Option<f64>,
    pub keep: Option<f64>,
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
