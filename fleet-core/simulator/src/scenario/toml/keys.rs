//! The keys of a scenario file, as they are written.

use std::collections::BTreeMap;

use fleet_core::Assurance;
use fleet_core::pattern::Pattern;
use serde::Deserialize;

use super::links::{FadingKeys, TopologyKeys};
use super::values::{At, Cut, Mix, Span, Spot, StopKeys};
use crate::scenario::TaskKind;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct File {
    pub(super) name: Option<String>,
    pub(super) seed: u64,
    pub(super) map: Option<String>,
    pub(super) cell_size: Option<f64>,
    pub(super) open_floor: Option<OpenFloor>,
    pub(super) duration: Option<f64>,
    pub(super) rescue: Option<f64>,
    pub(super) slow_cores: Option<f64>,
    pub(super) pool: Option<usize>,
    pub(super) pattern: Option<Pattern>,
    pub(super) servers: Option<usize>,
    pub(super) succession: fleet_site::settings::SuccessionTable,
    pub(super) cut_off: fleet_core::CutOff,
    pub(super) strategy: Option<String>,
    pub(super) algorithm: Option<String>,
    /// As the first build called `algorithm`.
    pub(super) allocator: Option<String>,
    pub(super) priority: Option<String>,
    /// As the first build called `priority`.
    pub(super) urgency: Option<String>,
    pub(super) objective: BTreeMap<String, f64>,
    pub(super) chargers: Vec<Spot>,
    pub(super) charge_below: Option<f64>,
    pub(super) charge_to: Option<f64>,
    pub(super) zones: BTreeMap<String, Vec<[f64; 4]>>,
    pub(super) robots: Vec<RobotsKeys>,
    pub(super) task: Vec<TaskKeys>,
    pub(super) tasks: Vec<GroupKeys>,
    pub(super) bandwidth: fleet_core::bandwidth::Bandwidth,
    pub(super) timing: Option<TimingKeys>,
    pub(super) network: Option<NetworkKeys>,
    pub(super) partition: Vec<PartitionKeys>,
    pub(super) breakdown: Vec<BreakdownKeys>,
    pub(super) dead_charger: Vec<super::dead_chargers::DeadChargerKeys>,
    pub(super) resources: Vec<super::resources::ResourceKeys>,
    pub(super) traffic: Option<super::traffic::TrafficKeys>,
    pub(super) bodies: Option<super::bodies::BodiesKeys>,
    pub(super) vda5050: Option<super::vehicles::VehiclesKeys>,
    pub(super) pallet: Vec<super::bodies::PalletKeys>,
    pub(super) person: Vec<super::bodies::PersonKeys>,
    pub(super) rollout: Option<super::rollout::RolloutKeys>,
    pub(super) settings: Vec<toml::Table>,
    pub(super) start: Option<toml::Value>,
    pub(super) zone: Option<String>,
    pub(super) round: Vec<super::rounds::RoundKeys>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct OpenFloor {
    pub(super) width: f64,
    pub(super) height: f64,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RobotsKeys {
    pub(super) name: Option<String>,
    pub(super) count: Option<usize>,
    #[serde(default)]
    pub(super) at: At,
    #[serde(default = "one")]
    pub(super) speed: Span,
    #[serde(default)]
    pub(super) abilities: Vec<String>,
    #[serde(default)]
    pub(super) actions: Vec<String>,
    #[serde(default)]
    pub(super) capacity: Vec<f64>,
    pub(super) battery: Option<BatteryKeys>,
    pub(super) charging_time: Option<f64>,
    pub(super) prices: Option<fleet_site::settings::PricesTable>,
    pub(super) radius: Option<f64>,
    pub(super) loaded_radius: Option<f64>,
    pub(super) dock: Option<f64>,
    pub(super) pose_error: Option<f64>,
    pub(super) leeway: Option<f64>,
    pub(super) braking: Option<f64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct BatteryKeys {
    pub(super) capacity: f64,
    #[serde(default = "one")]
    pub(super) level: Span,
    #[serde(default)]
    pub(super) reserve: f64,
    #[serde(default)]
    pub(super) per_metre: f64,
    #[serde(default)]
    pub(super) per_second: f64,
    pub(super) stops_at: Option<f64>,
}

fn one() -> Span {
    Span(1.0, 1.0)
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct GroupKeys {
    pub(super) name: Option<String>,
    pub(super) count: usize,
    #[serde(default)]
    pub(super) kind: TaskKind,
    pub(super) stops: Option<Span>,
    pub(super) arrivals: Option<ArrivalsKeys>,
    #[serde(default)]
    pub(super) priority: Mix,
    pub(super) release: Option<Span>,
    pub(super) due: Option<Span>,
    pub(super) deadline: Option<Span>,
    pub(super) service: Option<Span>,
    #[serde(default)]
    pub(super) needs: Vec<String>,
    #[serde(default)]
    pub(super) load: Vec<f64>,
    #[serde(default)]
    pub(super) assurance: Assurance,
    pub(super) from: Option<String>,
    pub(super) to: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ArrivalsKeys {
    pub(super) start: Option<f64>,
    pub(super) uniform: Option<f64>,
    pub(super) poisson: Option<f64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct TimingKeys {
    pub(super) heartbeat: Option<f64>,
    pub(super) lease: Option<f64>,
    pub(super) stopping: Option<f64>,
    pub(super) suspicion: Option<f64>,
    pub(super) degrade: Option<f64>,
    pub(super) restore: Option<f64>,
    pub(super) gather: Option<f64>,
    pub(super) auction: Option<f64>,
    pub(super) retry: Option<f64>,
    pub(super) reoffer: Option<f64>,
    pub(super) settle: Option<f64>,
    pub(super) commit: Option<f64>,
    pub(super) absence: Option<f64>,
    pub(super) team_found: Option<f64>,
    pub(super) team_there: Option<f64>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct NetworkKeys {
    #[serde(default)]
    pub(super) topology: TopologyKeys,
    #[serde(default)]
    pub(super) fading: FadingKeys,
    pub(super) delay: Option<Span>,
    pub(super) loss: Option<f64>,
    #[serde(default)]
    pub(super) duplicate: f64,
    #[serde(default)]
    pub(super) reorder: f64,
    pub(super) uplink: Option<LinkKeys>,
    pub(super) bit_rate: Option<f64>,
    pub(super) queue: Option<usize>,
}

/// What a link is like.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct LinkKeys {
    #[serde(default)]
    pub(super) fading: FadingKeys,
    pub(super) delay: Option<Span>,
    pub(super) loss: Option<f64>,
    #[serde(default)]
    pub(super) duplicate: f64,
    #[serde(default)]
    pub(super) reorder: f64,
}

impl NetworkKeys {
    /// Those of all links.
    pub(super) fn link(&self) -> LinkKeys {
        LinkKeys {
            fading: self.fading,
            delay: self.delay,
            loss: self.loss,
            duplicate: self.duplicate,
            reorder: self.reorder,
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PartitionKeys {
    pub(super) from: f64,
    pub(super) until: f64,
    pub(super) robots: Cut,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct BreakdownKeys {
    pub(super) robot: String,
    pub(super) at: f64,
    pub(super) repair_after: Option<f64>,
}

/// A `[[task]]`: its short forms, and the fields that a round shifts or renames.
#[derive(Clone, Deserialize)]
pub(super) struct TaskKeys {
    pub(super) name: Option<String>,
    pub(super) stops: Vec<StopKeys>,
    pub(super) at: Option<f64>,
    #[serde(default)]
    pub(super) service: f64,
    pub(super) release: Option<f64>,
    pub(super) due: Option<f64>,
    pub(super) deadline: Option<f64>,
    #[serde(default)]
    pub(super) needs: Vec<String>,
    #[serde(default)]
    pub(super) load: Vec<f64>,
    #[serde(default)]
    pub(super) after: Vec<String>,
    #[serde(default)]
    pub(super) team: Vec<String>,
    /// All other fields, as a site has them.
    #[serde(flatten)]
    pub(super) others: serde_json::Map<String, serde_json::Value>,
}
