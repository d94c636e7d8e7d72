//! The input of a placement.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};

use serde::{Deserialize, Serialize};

use crate::invalid::{Invalid, Problem, at_most, in_range, positive, refuse};

/// Largest amount of a resource or of bandwidth. Sums of thousandths then fit into 64 bits.
const AMOUNT: f64 = 1e9;

/// Machines, the links between them, and the software to place.
#[derive(Clone, Default, PartialEq, Debug)]
#[non_exhaustive]
pub struct Site {
    /// Robots, at least one, and servers.
    pub machines: Vec<Machine>,
    /// Links. Data takes the route with the shortest round trip. Servers forward data, robots do not.
    pub links: Vec<Link>,
    /// Components, by name.
    pub components: BTreeMap<String, Component>,
    /// Data that components send to each other.
    pub flows: Vec<Flow>,
}

impl Site {
    /// Most robots of a site.
    pub const MAX_ROBOTS: usize = 1_000;
    /// Most edge servers and clouds of a site.
    pub const MAX_SERVERS: usize = 32;
    /// Most links of a site.
    pub const MAX_LINKS: usize = 10_000;

    pub(super) fn check(&self) -> Result<(), Invalid> {
        let robots = self
            .machines
            .iter()
            .filter(|machine| machine.tier == Tier::Robot)
            .count();
        if robots == 0 {
            return refuse("machines", "must include a robot");
        }
        at_most("machines (robots)", robots, Site::MAX_ROBOTS)?;
        at_most(
            "machines (servers)",
            self.machines.len() - robots,
            Site::MAX_SERVERS,
        )?;
        at_most("links", self.links.len(), Site::MAX_LINKS)?;
        at_most("components", self.components.len(), 64)?;
        at_most("flows", self.flows.len(), 256)?;
        for machine in &self.machines {
            machine
                .capacity
                .check(&format!("machines.{}.capacity", machine.name))?;
        }
        for link in &self.links {
            link.check().map_err(|invalid| invalid.within(link.field()))?;
        }
        for (name, component) in &self.components {
            component
                .check()
                .map_err(|invalid| invalid.within(name).within("components"))?;
        }
        for (k, flow) in self.flows.iter().enumerate() {
            in_range(&format!("flows[{k}].bandwidth"), flow.bandwidth, 0.0, AMOUNT)?;
        }
        Ok(())
    }
}

/// The kind of a machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Tier {
    /// The computer of a robot. It never works for another robot.
    Robot,
    /// A server at the site. It runs at most one replica of a component.
    Edge,
    /// A pool of remote hosts. It can run several replicas of a component.
    Cloud,
}

/// What a machine has, or a component needs. The solver rounds to thousandths.
#[derive(Clone, Copy, Default, PartialEq, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Resources {
    /// The number of processor cores.
    pub cpu: f64,
    /// Memory in GB.
    pub memory: f64,
    /// GPUs, or a share of one.
    pub gpu: f64,
    /// Trillions of operations a second, on an AI accelerator.
    pub tops: f64,
}

impl Resources {
    pub(super) const NAMES: [&str; 4] = ["cpu", "memory", "gpu", "tops"];

    /// Returns `cpu` cores and `memory` GB, without GPU and accelerator.
    pub const fn new(cpu: f64, memory: f64) -> Self {
        Resources {
            cpu,
            memory,
            gpu: 0.0,
            tops: 0.0,
        }
    }

    pub(super) const fn amounts(&self) -> [f64; 4] {
        [self.cpu, self.memory, self.gpu, self.tops]
    }

    fn check(&self, field: &str) -> Result<(), Invalid> {
        for (name, amount) in Resources::NAMES.into_iter().zip(self.amounts()) {
            in_range(name, amount, 0.0, AMOUNT).map_err(|invalid| invalid.within(field))?;
        }
        Ok(())
    }
}

/// A robot's computer, an edge server or a cloud.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Machine {
    /// A name that no other machine has.
    pub name: String,
    /// The kind of machine.
    pub tier: Tier,
    /// What components can use.
    pub capacity: Resources,
}

impl Machine {
    /// Creates a machine.
    pub fn new(name: &str, tier: Tier, capacity: Resources) -> Self {
        Machine {
            name: name.to_string(),
            tier,
            capacity,
        }
    }
}

/// A link between a robot and a server, or between two servers.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Link {
    /// The names of the two machines.
    pub between: [String; 2],
    /// The longest round trip to plan with, in seconds; up to 2.
    pub latency: f64,
    /// Mbit/s, for both directions together.
    pub bandwidth: f64,
    /// The share of time in which the link works, from 0 to 1.
    #[serde(default = "always")]
    pub availability: f64,
}

const fn always() -> f64 {
    1.0
}

impl Link {
    /// Creates a link with an availability of 1.
    pub fn new(a: &str, b: &str, latency: f64, bandwidth: f64) -> Self {
        Link {
            between: [a.to_string(), b.to_string()],
            latency,
            bandwidth,
            availability: always(),
        }
    }

    pub(super) fn field(&self) -> String {
        format!("links[{}]", self.between.join(", "))
    }

    fn check(&self) -> Result<(), Invalid> {
        positive("latency", self.latency, 2.0)?;
        positive("bandwidth", self.bandwidth, AMOUNT)?;
        in_range("availability", self.availability, 0.0, 1.0).map(drop)
    }
}

/// What a component is for. The layer limits the component's rate.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Layer {
    /// Sensors and actuators, at the rate of the hardware.
    PerceptionActuation,
    /// Control of motion, at 100 to 1,000 Hz.
    Control,
    /// Planning, at 10 to 50 Hz.
    Planning,
    /// Cognition, at 1 to 10 Hz.
    Cognition,
    /// Interaction with people, at 0.1 to 10 Hz.
    HumanInterface,
    /// Monitoring, analysis and storage, at any rate.
    Data,
    /// Coordination of the fleet, at any rate.
    Coordination,
}

impl Layer {
    const fn rates(self) -> Option<(f64, f64)> {
        match self {
            Layer::Control => Some((100.0, 1_000.0)),
            Layer::Planning => Some((10.0, 50.0)),
            Layer::Cognition => Some((1.0, 10.0)),
            Layer::HumanInterface => Some((0.1, 10.0)),
            Layer::PerceptionActuation | Layer::Data | Layer::Coordination => None,
        }
    }
}

/// How much depends on a component. When room is short, the lowest level stops first.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Safety {
    /// Always runs on the robot, in full.
    Critical,
    /// The robot cannot work without the component.
    High,
    /// The robot works worse without the component.
    Medium,
    /// The component can wait.
    Low,
}

/// A piece of software. Each robot has its own instance, unless `replicas` is set.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Component {
    /// What the component is for.
    pub layer: Layer,
    /// How much depends on the component.
    pub safety: Safety,
    /// Cycles a second. Default: the lowest rate of the layer.
    pub rate: Option<f64>,
    /// The longest round trip from the robot, in seconds. Default: one cycle.
    pub latency: Option<f64>,
    /// The least availability of the route from the robot. Default: 0.
    #[serde(default)]
    pub availability: f64,
    /// What one instance needs.
    #[serde(default)]
    pub needs: Resources,
    /// What a simpler version on the robot needs, if there is one. `tiers` does not apply to that version.
    pub reduced: Option<Resources>,
    /// Where the component may run, best first. Default: robot, edge, cloud.
    #[serde(default = "all_tiers")]
    pub tiers: Vec<Tier>,
    /// The number of instances that all robots share; up to 64.
    pub replicas: Option<usize>,
    /// Whether instances keep data on their machine, so that a fallback cannot move them.
    #[serde(default)]
    pub pinned: bool,
}

fn all_tiers() -> Vec<Tier> {
    vec![Tier::Robot, Tier::Edge, Tier::Cloud]
}

impl Component {
    /// Creates a component with the default of each other field.
    pub fn new(layer: Layer, safety: Safety, needs: Resources) -> Self {
        Component {
            layer,
            safety,
            rate: None,
            latency: None,
            availability: 0.0,
            needs,
            reduced: None,
            tiers: all_tiers(),
            replicas: None,
            pinned: false,
        }
    }

    /// The longest round trip, in seconds.
    pub(super) fn bound(&self) -> f64 {
        let rate = self.rate.or(self.layer.rates().map(|(lowest, _)| lowest));
        self.latency
            .or(rate.map(|rate| 1.0 / rate))
            .unwrap_or(f64::INFINITY)
    }

    fn check(&self) -> Result<(), Invalid> {
        let (lowest, highest) = self.layer.rates().unwrap_or((1e-6, 1e6));
        in_range("rate", self.rate.unwrap_or(lowest), lowest, highest)?;
        in_range("latency", self.latency.unwrap_or(0.0), 0.0, 86_400.0)?;
        in_range("availability", self.availability, 0.0, 1.0)?;
        self.needs.check("needs")?;
        self.reduced.unwrap_or_default().check("reduced")?;
        at_most("replicas", self.replicas.unwrap_or(0), 64)?;
        if self.tiers.is_empty() {
            return Err(Invalid::new("tiers", Problem::Empty));
        }
        let is_on_each_robot = self.replicas.is_none() && self.tiers.contains(&Tier::Robot);
        if self.safety == Safety::Critical && !is_on_each_robot && self.replicas != Some(0) {
            let problem =
                "critical components run on each robot: add robot to `tiers`, and remove `replicas`";
            return refuse("safety", problem);
        }
        Ok(())
    }
}

/// Data that one component sends to another, for each robot. Robots are dealt out to the replicas of a shared component.
///
/// Fallbacks reserve no bandwidth for the flows of shared components.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Flow {
    /// The name of the sender.
    pub from: String,
    /// The name of the receiver.
    pub to: String,
    /// The bandwidth that the flow needs, in Mbit/s.
    pub bandwidth: f64,
}

impl Flow {
    /// Creates a flow.
    pub fn new(from: &str, to: &str, bandwidth: f64) -> Self {
        Flow {
            from: from.to_string(),
            to: to.to_string(),
            bandwidth,
        }
    }
}
