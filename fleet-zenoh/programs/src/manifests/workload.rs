//! What runs where and with which environment, whatever starts the containers.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU16;

use fleet_core::placement::{Assignment, Resources, Safety};

use crate::Wrong;
use crate::placement::PlacedSite;
use crate::placement::service::{
    Bytes, ManifestsTable, Program, Range, Service, Volume, check_name, check_word,
};
use crate::setup::Settings;

pub(super) const DATA: &str = "/var/lib/fleet";
pub(super) const CONFIG: &str = "/run/fleet/config";
pub(super) const CERTS: &str = "/run/fleet/certs";
/// The name of the volume at [`DATA`].
pub(super) const JOURNAL: &str = "journal";
pub(super) const PORT: u16 = 7447;
const METRICS: u16 = 9464;
/// The user and group of the image.
pub(super) const USER: u32 = 65_532;
/// An image with the program `sysctl`.
pub(super) const TOOLS: &str = "busybox:1.37";

/// Containers that differ only in name and machine.
pub(super) struct Workload {
    pub name: String,
    pub service: Service,
    pub is_critical: bool,
    /// The machine of each replica.
    pub machines: Vec<String>,
    /// Machines to which fallbacks move a replica.
    pub spares: BTreeSet<String>,
}

impl Workload {
    /// The name and the machine of each replica.
    pub(super) fn replicas(&self) -> impl Iterator<Item = (String, &String)> {
        self.machines
            .iter()
            .zip(1..)
            .map(|(machine, k)| (format!("{}-{k}", self.name), machine))
    }

    pub(super) fn is(&self, program: Program) -> bool {
        self.service.program == Some(program)
    }

    pub(super) fn listens(&self) -> bool {
        self.is(Program::Orchestrator) || self.is(Program::Offload)
    }

    /// The variable that tells a replica its name.
    pub(super) fn id_variable(&self) -> Option<&'static str> {
        match self.service.program? {
            Program::Robot => Some("ROBOT_ID"),
            Program::Orchestrator => Some("ORCHESTRATOR_ID"),
            Program::Scheduler | Program::Offload => None,
        }
    }

    /// The name in the certificate of a replica.
    pub(super) fn holder(&self, replica: &str) -> Option<String> {
        Some(match self.service.program? {
            Program::Robot | Program::Orchestrator => replica.to_owned(),
            Program::Scheduler => self.name.clone(),
            Program::Offload => self.machines[0].clone(),
        })
    }

    /// The command that sets the service's kernel parameters, if it has any.
    pub(super) fn sysctl(&self) -> Option<Vec<String>> {
        let values = self
            .service
            .sysctls
            .iter()
            .map(|(name, value)| format!("{name}={value}"));
        (values.len() > 0).then(|| {
            ["sysctl", "-w"]
                .map(String::from)
                .into_iter()
                .chain(values)
                .collect()
        })
    }
}

/// A replica to which others connect.
pub(super) struct Listener<'a> {
    pub workload: &'a Workload,
    pub name: String,
    pub machine: &'a String,
    /// The port on its machine, with Compose.
    pub published: u16,
}

impl Listener<'_> {
    /// The host name in Kubernetes.
    pub(super) fn in_cluster(&self) -> String {
        format!("{}.{}", self.name, self.workload.name)
    }
}

/// All workloads of a site.
pub(super) struct Deployment<'a> {
    site: &'a PlacedSite,
    pub options: &'a ManifestsTable,
    pub workloads: Vec<Workload>,
    /// The settings file of the programs.
    pub settings: toml::Table,
    pub fleet: String,
    /// Seconds that a program gets to stop.
    pub grace: u64,
}

impl<'a> Deployment<'a> {
    pub(super) fn new(site: &'a PlacedSite, overrides: toml::Table) -> Result<Self, Wrong> {
        let options = options(site)?;
        let mut workloads = services(site)?;
        workloads.extend(offload_servers(site));
        let mut names = BTreeSet::new();
        for workload in &mut workloads {
            complete(&mut workload.service, options);
            if !names.insert(workload.name.clone()) {
                return Err(Wrong::new(
                    "services",
                    format_args!("two workloads would be called {}: rename one", workload.name),
                ));
            }
        }
        let orchestrators = replicas_of(&workloads, Program::Orchestrator);
        if orchestrators.is_empty() {
            return Err(Wrong::new("services", "none runs the program orchestrator"));
        }
        let mut settings = site.file.settings.clone();
        settings.extend(overrides);
        settings.insert("orchestrators".to_owned(), orchestrators.into());
        settings.entry("on_loss_with_load").or_insert("ask".into());
        let checked = Settings::parse(&settings.to_string()).map_err(|wrong| wrong.within("settings"))?;
        let grace = checked.drain_within()?.as_secs().saturating_add(20);
        Ok(Deployment {
            site,
            options,
            workloads,
            settings,
            fleet: checked.fleet.to_string(),
            grace,
        })
    }

    /// The orchestrators in their order, then the offload servers.
    pub(super) fn listeners(&self) -> Vec<Listener<'_>> {
        let mut listeners: Vec<Listener<'_>> = Vec::new();
        for workload in self.workloads.iter().filter(|workload| workload.listens()) {
            for (name, machine) in workload.replicas() {
                let published =
                    PORT + listeners.iter().filter(|other| other.machine == machine).count() as u16;
                listeners.push(Listener {
                    workload,
                    name,
                    machine,
                    published,
                });
            }
        }
        listeners
    }

    /// How other machines reach `machine`, with Compose.
    pub(super) fn address<'s>(&'s self, machine: &'s String) -> &'s str {
        self.options.addresses.get(machine).unwrap_or(machine)
    }

    /// The variables of a workload, except for the names of the fleet and the replica. `reach` gives `HOST:PORT`.
    pub(super) fn environment(
        &self,
        workload: &Workload,
        tls: bool,
        reach: impl Fn(&Listener<'_>) -> String,
    ) -> BTreeMap<String, String> {
        let Some(program) = workload.service.program else {
            return workload.service.environment.clone();
        };
        let protocol = if tls { "tls" } else { "tcp" };
        let peers = self
            .listeners()
            .into_iter()
            .filter(|peer| program == Program::Robot || peer.workload.is(Program::Orchestrator));
        let peers: Vec<String> = peers.map(|peer| format!("{protocol}/{}", reach(&peer))).collect();
        let choice =
            |key| Some(self.settings.get(key)?.as_str()?.to_owned()).filter(|_| program != Program::Offload);
        let robots = replicas_of(&self.workloads, Program::Robot).len();
        let variables = [
            ("FLEET_CONFIG", Some(format!("{CONFIG}/fleet.toml"))),
            (
                "FLEET_METRICS",
                workload.service.health_port.map(|port| format!("0.0.0.0:{port}")),
            ),
            ("FLEET_TIER", self.tier(workload)),
            ("FLEET_CERTS", tls.then(|| CERTS.to_owned())),
            (
                "FLEET_DATA_DIR",
                workload
                    .service
                    .volumes
                    .get(JOURNAL)
                    .map(|volume| volume.path.clone()),
            ),
            (
                "FLEET_LISTEN",
                workload.listens().then(|| format!("{protocol}/0.0.0.0:{PORT}")),
            ),
            ("FLEET_CONNECT", Some(peers.join(","))),
            (
                "FLEET_MACHINE",
                (program == Program::Offload).then(|| workload.machines[0].clone()),
            ),
            (
                "FLEET_PLACEMENT",
                (program == Program::Robot).then(|| format!("{CONFIG}/site.toml")),
            ),
            (
                "FLEET_SIZE",
                (program == Program::Orchestrator && robots > 0).then(|| robots.to_string()),
            ),
            ("COORDINATION_STRATEGY", choice("strategy")),
            ("SCHEDULING_ALGORITHM", choice("algorithm")),
            ("PRIORITY_SCHEME", choice("priority")),
        ];
        let given = variables
            .into_iter()
            .filter_map(|(name, value)| Some((name.to_owned(), value?)));
        given.chain(workload.service.environment.clone()).collect()
    }

    /// The tier of the first replica.
    fn tier(&self, workload: &Workload) -> Option<String> {
        let machine = self
            .site
            .site
            .machines
            .iter()
            .find(|machine| machine.name == workload.machines[0])?;
        Some(serde_json::json!(machine.tier).as_str()?.to_owned())
    }
}

fn options(site: &PlacedSite) -> Result<&ManifestsTable, Wrong> {
    let missing = || {
        Wrong::new(
            "manifests",
            "is missing: services.toml of each pattern has this table",
        )
    };
    let options = site.file.manifests.as_ref().ok_or_else(missing)?;
    check_name("manifests.namespace", &options.namespace)?;
    for (name, address) in &options.addresses {
        check_word("manifests.addresses", address)?;
        if site.site.machines.iter().all(|machine| machine.name != *name) {
            return Err(Wrong::new(
                "manifests.addresses",
                format_args!("the site has no machine {name:?}"),
            ));
        }
    }
    Ok(options)
}

fn replicas_of(workloads: &[Workload], program: Program) -> Vec<String> {
    let replicas = workloads
        .iter()
        .filter(|workload| workload.is(program))
        .flat_map(Workload::replicas);
    replicas.map(|(name, _)| name).collect()
}

fn planned(site: &PlacedSite) -> impl Iterator<Item = &Assignment> {
    site.placement
        .decisions
        .iter()
        .map(|decision| &decision.assignment)
}

fn moves(site: &PlacedSite) -> impl Iterator<Item = &Assignment> {
    site.placement
        .fallbacks
        .iter()
        .flat_map(|fallback| &fallback.moves)
}

fn services(site: &PlacedSite) -> Result<Vec<Workload>, Wrong> {
    if let Some(stopped) = planned(site).find(|assignment| assignment.machine.is_none()) {
        return Err(Wrong::new(
            &stopped.component,
            "fits on no machine: `fleetctl place` says why",
        ));
    }
    let mut workloads = Vec::new();
    for (name, service) in &site.file.services {
        let machine =
            |assignment: &Assignment| (assignment.component == *name).then(|| assignment.machine.clone())?;
        let machines: Vec<String> = planned(site).filter_map(machine).collect();
        // Pods are called after their workload, and each robot's pod must have the name of that robot.
        let groups = match service.program {
            Some(Program::Robot) => site
                .file
                .machines
                .iter()
                .map(|(name, group)| (name, group.members(name)))
                .collect(),
            _ => vec![(name, machines.clone())],
        };
        let used = groups
            .into_iter()
            .filter(|(_, members)| members.first().is_some_and(|first| machines.contains(first)));
        workloads.extend(used.map(|(group, machines)| Workload {
            name: group.clone(),
            service: service.clone(),
            is_critical: site.site.components[name].safety == Safety::Critical,
            spares: moves(site).filter_map(machine).collect(),
            machines,
        }));
    }
    Ok(workloads)
}

/// One workload for each server that a robot can offload to. It requests what the planned components need, and has no
/// limits, because fallbacks add more.
fn offload_servers(site: &PlacedSite) -> impl Iterator<Item = Workload> {
    let is_offloaded = |assignment: &&Assignment| assignment.robot.is_some();
    let servers: BTreeSet<&str> = planned(site)
        .chain(moves(site))
        .filter(is_offloaded)
        .filter_map(Assignment::server)
        .collect();
    servers.into_iter().map(move |server| {
        let sum = |amount: fn(&Resources) -> f64| {
            let here = planned(site)
                .filter(is_offloaded)
                .filter(|assignment| assignment.server() == Some(server));
            let sum: f64 = here
                .map(|assignment| amount(&site.site.components[&assignment.component].needs))
                .sum();
            Some((sum * 1e3).round() / 1e3).filter(|sum| *sum > 0.0)
        };
        let service = Service {
            program: Some(Program::Offload),
            replicas: Some(1),
            cpu: sum(|needs| needs.cpu).map(Range::AtLeast),
            memory: sum(|needs| needs.memory).map(|gb| Range::AtLeast(Bytes((gb * 1e9).round() as u64))),
            gpu: sum(|needs| needs.gpu).map(Range::AtLeast),
            ..Service::default()
        };
        Workload {
            name: format!("offload-{server}"),
            service,
            is_critical: false,
            machines: vec![server.to_owned()],
            spares: BTreeSet::new(),
        }
    })
}

/// Adds the image, command, probes and volume of one of this package's programs.
fn complete(service: &mut Service, options: &ManifestsTable) {
    let (command, image) = match service.program {
        None => return,
        Some(Program::Robot) => (vec!["robot".to_owned()], None),
        Some(Program::Orchestrator) => (vec!["orchestrator".to_owned()], None),
        Some(Program::Scheduler) => (vec!["scheduler".to_owned()], None),
        Some(Program::Offload) => (options.offload_command.clone(), options.offload_image.as_ref()),
    };
    if service.command.is_empty() {
        service.command = command;
    }
    service
        .image
        .get_or_insert_with(|| image.unwrap_or(&options.image).clone());
    service.health_port = service.health_port.or(NonZeroU16::new(METRICS));
    if service.program != Some(Program::Scheduler) {
        let volume = Volume {
            path: DATA.to_owned(),
            read_only: false,
            size: Volume::default_size(),
        };
        service.volumes.entry(JOURNAL.to_owned()).or_insert(volume);
    }
}
