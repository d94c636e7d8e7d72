//! The keys of a scenario file, as they are written.

use std::collections::BTreeMap;

use fleet_core::pattern::Pattern;
use fleet_core::{Assurance, OnLoss};
use serde::Deserialize;

use super::links::{FadingKeys, TopologyKeys};
use super::values::{At, Cut, Mix, Span, Spot, StopKeys};
use crate::scenario::TaskKind;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct File {
    /// The name for headings. The default is the name of the file.
    pub(super) name: Option<String>,
    /// The source of all random values. The default is `0`.
    pub(super) seed: u64,
    /// The path of a *map* (see `docs/src/maps.md`), from the folder of this file. Give this or `[open_floor]`.
    pub(super) map: Option<String>,
    /// The side of a cell of a MovingAI map. The default is `1.0`.
    pub(super) cell_size: Option<f64>,
    pub(super) open_floor: Option<OpenFloor>,
    /// The time at which the run ends at the latest. By default, it goes on until all tasks end, or for 1000 s with a
    /// `pool`.
    pub(super) duration: Option<f64>,
    /// A person comes by at this interval, takes dead robots out of resources, clears *stranded loads* (see
    /// `docs/src/live.md#recover-a-stranded-load`), and reopens the tasks that wait for a person. By default, nobody
    /// comes.
    pub(super) rescue: Option<f64>,
    /// How many times as long the nodes take *to compute* (see `docs/src/simulator.md#slow-cores`), from 0 (computing
    /// is free) to 1000. The default is `1`.
    pub(super) slow_cores: Option<f64>,
    /// The simulator keeps this many unfinished tasks known at any time. Tasks then have no `at`, `arrivals` or `team`,
    /// and `after` names only tasks written before. By default, tasks become known at their times.
    pub(super) pool: Option<usize>,
    /// The *pattern* (see `docs/src/deploy.md#choose-the-witnesses`) of the fleet, which is `"single-robot"`,
    /// `"robot-edge"`, `"robot-cloud"` or `"fleet"`. By default, there is one orchestrator, with the library's timings.
    pub(super) pattern: Option<Pattern>,
    /// The number of orchestrators, as the `pattern` allows. With 0 and `"fleet"`, robots are the witnesses. The
    /// default is 3 where there is a choice.
    pub(super) servers: Option<usize>,
    /// The table `succession` of the *settings* (see `docs/src/settings.md#the-fleet`) of a site. It applies only with
    /// `servers = 0`, and has no key `require_founding`. The default is that of a site.
    pub(super) succession: fleet_site::settings::SuccessionTable,
    /// The table `cut_off` of the *settings* (see `docs/src/settings.md#the-fleet`) of a site. The default is that of a
    /// site.
    pub(super) cut_off: fleet_core::CutOff,
    /// Who decides which robot does what, with the *choices* (see `docs/src/settings.md#choices`) of a site. The
    /// default is that of a site.
    pub(super) strategy: Option<String>,
    /// How the leader awards tasks, with the choices of a site. The default is that of a site.
    pub(super) algorithm: Option<String>,
    /// As the first build called `algorithm`.
    pub(super) allocator: Option<String>,
    /// Which task goes first, with the choices of a site. The default is that of a site.
    pub(super) priority: Option<String>,
    /// As the first build called `priority`.
    pub(super) urgency: Option<String>,
    pub(super) objective: BTreeMap<String, f64>,
    /// The places where robots charge. If the list is empty, they use *the map's chargers* (see
    /// `docs/src/maps.md#parking-places-and-chargers`). The default is `[]`.
    pub(super) chargers: Vec<Spot>,
    /// The level below which robots *go to charge* (see `docs/src/traffic.md#charging`). The default is `0.25`.
    pub(super) charge_below: Option<f64>,
    /// The level at which robots stop charging. To give one robot its own levels, use *`[[settings]]`* (see
    /// `docs/src/scenario-file.md#changes-of-the-settings`) with a key such as `robot.cart.charge_to`. The default is
    /// `0.9`.
    pub(super) charge_to: Option<f64>,
    pub(super) zones: BTreeMap<String, Vec<[f64; 4]>>,
    pub(super) robots: Vec<RobotsKeys>,
    pub(super) task: Vec<TaskKeys>,
    pub(super) tasks: Vec<GroupKeys>,
    /// The *byte budgets* (see `fleet-zenoh/README.md#byte-budgets`) of each robot. By default, there is no limit.
    pub(super) bandwidth: fleet_core::bandwidth::Bandwidth,
    pub(super) timing: Option<TimingKeys>,
    pub(super) network: Option<NetworkKeys>,
    pub(super) partition: Vec<PartitionKeys>,
    pub(super) breakdown: Vec<BreakdownKeys>,
    pub(super) dead_charger: Vec<super::dead_chargers::DeadChargerKeys>,
    /// The *shared resources* (see `docs/src/settings.md#resource-keys`) of the site.
    pub(super) resources: Vec<super::resources::ResourceKeys>,
    pub(super) traffic: Option<super::traffic::TrafficKeys>,
    pub(super) bodies: Option<super::bodies::BodiesKeys>,
    pub(super) vda5050: Option<super::vehicles::VehiclesKeys>,
    pub(super) pallet: Vec<super::bodies::PalletKeys>,
    pub(super) person: Vec<super::bodies::PersonKeys>,
    /// A *staged update* (see `docs/src/scenario-file.md#a-simulated-rollout`) of the robots.
    pub(super) rollout: Option<super::rollout::RolloutKeys>,
    /// The *changes of the settings* (see `docs/src/scenario-file.md#changes-of-the-settings`) during the run.
    pub(super) settings: Vec<toml::Table>,
    /// The date and time at which a run with rounds starts.
    pub(super) start: Option<toml::Value>,
    /// The time zone of `start` and of the rounds. The default is UTC.
    pub(super) zone: Option<String>,
    /// The *rounds* (see `docs/src/scenario-file.md#rounds-in-a-scenario`), whose tasks recur by a calendar.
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
    /// The name of the robot. With a `count` above 1, the robots are called `name-1`, `name-2` and so on. The default
    /// is `robot-1`, `robot-2` and so on.
    pub(super) name: Option<String>,
    /// How many such robots there are. A scenario can have at most 100,000 in all. The default is 1, or the number of
    /// places in `at`.
    pub(super) count: Option<usize>,
    /// Where they start. Give a list with a place for each, the name of a zone, or `"random-free"` for different free
    /// cells of the largest connected part of the map. The default is `"random-free"`.
    #[serde(default)]
    pub(super) at: At,
    /// Their speed, as a span. The default is `1.0`.
    #[serde(default = "one")]
    pub(super) speed: Span,
    /// What they can do. The default is `[]`.
    #[serde(default)]
    pub(super) abilities: Vec<String>,
    /// The *actions* (see `docs/src/interfaces.md#actions`) that they can do at a stop. The default is `[]`.
    #[serde(default)]
    pub(super) actions: Vec<String>,
    /// The amounts that they can carry. With an empty list, they carry nothing. The default is `[]`.
    #[serde(default)]
    pub(super) capacity: Vec<f64>,
    pub(super) battery: Option<BatteryKeys>,
    /// The time in which the `battery` charges from empty to full. The default is `1800.0`.
    pub(super) charging_time: Option<f64>,
    /// What they add to their bids, *as in the settings* (see `docs/src/settings.md#robot`), such as
    /// `{ slowness = 2.0, actions.pick.time = 20.0 }`. The simulated bodies really are that much slower.
    pub(super) prices: Option<fleet_site::settings::PricesTable>,
    /// Their radius, from which traffic control makes the *reserved area* (see `docs/src/traffic.md#reserved-areas`)
    /// that they need. The default is the `radius` of `[traffic]`.
    pub(super) radius: Option<f64>,
    /// Their radius with a load, for the reserved area.
    pub(super) loaded_radius: Option<f64>,
    /// How far they move from a stop while they work or charge, for the reserved area.
    pub(super) dock: Option<f64>,
    /// How far they can be from their reported poses, for the reserved area.
    pub(super) pose_error: Option<f64>,
    /// How far they want to steer from their lines, for the reserved area.
    pub(super) leeway: Option<f64>,
    /// Their deceleration after a halt, for the reserved area.
    pub(super) braking: Option<f64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct BatteryKeys {
    pub(super) capacity: f64,
    /// The charge at the start, as a span. The default is `1.0`.
    #[serde(default = "one")]
    pub(super) level: Span,
    #[serde(default)]
    pub(super) reserve: f64,
    #[serde(default)]
    pub(super) per_metre: f64,
    #[serde(default)]
    pub(super) per_second: f64,
    /// The level above which the battery takes no charge. The robot is not told, and has to *find that out* (see
    /// `docs/src/traffic.md#when-a-charge-stops-rising`). The default is `1.0`.
    pub(super) stops_at: Option<f64>,
}

fn one() -> Span {
    Span(1.0, 1.0)
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct GroupKeys {
    /// The tasks are called `name-1`, `name-2` and so on. By default, they are named as for `[[task]]`.
    pub(super) name: Option<String>,
    /// How many tasks there are. A scenario can have at most 200,000 in all. This key must be given.
    pub(super) count: usize,
    /// A `"visit"` has one stop, a `"delivery"` has two, and `"errands"` have several. The default is `"visit"`.
    #[serde(default)]
    pub(super) kind: TaskKind,
    /// The number of stops of errands, as a span from 1 to 64. The default is `[2, 4]`.
    pub(super) stops: Option<Span>,
    /// When the tasks become known. With `{ uniform = 60.0 }`, each comes at a random time within 60 s. With
    /// `{ poisson = 0.5 }`, one comes every 2 s on average. `start = 60.0` delays both, and by itself submits all tasks
    /// at 60 s. By default, all come at 0.
    pub(super) arrivals: Option<ArrivalsKeys>,
    /// One class for all tasks, or weights such as `{ low = 1, normal = 6, high = 2, critical = 1 }`. The default is
    /// `"normal"`.
    #[serde(default)]
    pub(super) priority: Mix,
    /// The time from a task's submission to its release, as a span. The default is `0.0`.
    pub(super) release: Option<Span>,
    /// The time from a task's release until it is due, as a span.
    pub(super) due: Option<Span>,
    /// The time from a task's release to its deadline, as a span.
    pub(super) deadline: Option<Span>,
    /// The time at each stop, as a span. The default is `0.0`.
    pub(super) service: Option<Span>,
    /// The abilities that the robot must have. The default is `[]`.
    #[serde(default)]
    pub(super) needs: Vec<String>,
    /// The amounts that the robot carries, as for `[[task]]`. A visit has no load. The default is `[]`.
    #[serde(default)]
    pub(super) load: Vec<f64>,
    /// Whether two robots may do a task at once, as for `[[task]]`. The default is `"exclusive"`.
    #[serde(default)]
    pub(super) assurance: Assurance,
    /// What happens to a begun task when its robot is lost, as for `[[task]]`. The default is `"resume"`.
    #[serde(default)]
    pub(super) on_loss: OnLoss,
    /// The zone of the stops. By default, they can be everywhere.
    pub(super) from: Option<String>,
    /// The zone of the last stop, if there are several. The default is `from`.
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
    /// Which nodes are neighbours. Write `"full"`, `"line"`, `"ring"`, `"star"`, or a radio range such as
    /// `{ range = 20.0 }`. The default is `"full"`.
    #[serde(default)]
    pub(super) topology: TopologyKeys,
    /// How losses follow each other. Write `"independent"`, `{ burst = 1.5 }` (Gilbert-Elliott) or
    /// `{ coherence = 0.5 }` (Rayleigh). The default is `"independent"`.
    #[serde(default)]
    pub(super) fading: FadingKeys,
    /// The delay of a message, as a span of at most 3600. The default is `0.0`.
    pub(super) delay: Option<Span>,
    /// The share of messages that never arrive, from 0 to 1. The default is `0.0`.
    pub(super) loss: Option<f64>,
    /// The share of messages that arrive twice. The default is `0.0`.
    #[serde(default)]
    pub(super) duplicate: f64,
    /// The share of messages that are held back, by up to ten times the longest delay, so that others overtake them.
    /// The default is `0.0`.
    #[serde(default)]
    pub(super) reorder: f64,
    pub(super) uplink: Option<LinkKeys>,
    /// The bits a second of one channel that all nodes share. A rate that cannot carry the heartbeats is refused. By
    /// default, there is no limit.
    pub(super) bit_rate: Option<f64>,
    /// How many frames can wait for that channel at each node. The default is `32`.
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
    /// The task's name, which must be unique among all tasks. The default is `task-1`, `task-2` and so on.
    pub(super) name: Option<String>,
    /// The 1 to 64 places to visit, in order. With a service time of its own, a stop is
    /// `{ x = 1.5, y = 2.0, service = 4.0 }` or `{ cell = [3, 4], service = 4.0 }`. It can also have a `heading` in
    /// radians, and `action = "pick", parameters = { item = "box" }`. This key must be given.
    pub(super) stops: Vec<StopKeys>,
    /// When the task becomes known. The default is `0.0`.
    pub(super) at: Option<f64>,
    /// The time at each stop that has none of its own. The default is `0.0`.
    #[serde(default)]
    pub(super) service: f64,
    /// Work must not start before this time. The default is `at`.
    pub(super) release: Option<f64>,
    /// The task should be finished by this time.
    pub(super) due: Option<f64>,
    /// After this time, the task is worthless and fails.
    pub(super) deadline: Option<f64>,
    /// The abilities that the robot must have. The default is `[]`.
    #[serde(default)]
    pub(super) needs: Vec<String>,
    /// The amounts that the robot picks up at the first stop and puts down at the last. A load needs two stops. The
    /// default is `[]`.
    #[serde(default)]
    pub(super) load: Vec<f64>,
    /// The tasks that must be done first. The default is `[]`.
    #[serde(default)]
    pub(super) after: Vec<String>,
    /// The tasks that begin together with this task. It is enough that one task of a team names all others. The default
    /// is `[]`.
    #[serde(default)]
    pub(super) team: Vec<String>,
    /// All other fields, as a site has them.
    #[serde(flatten)]
    pub(super) others: serde_json::Map<String, serde_json::Value>,
}
