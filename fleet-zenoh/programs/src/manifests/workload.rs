//! What runs where and with which environment, whatever starts the containers.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU16;

use fleet_core::placement::{Assignment, Resources, Safety, Tier};

use super::body;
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
/// The first port on a machine where the router of ROS 2 may have [`PORT`].
const PORT_BESIDE_ROS: u16 = 7450;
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

    pub(super) fn is_on_each_robot(&self) -> bool {
        self.service.replicas.is_none()
    }

    pub(super) fn has_host_network(&self) -> bool {
        self.service.host_network == Some(true)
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
    pub site: &'a PlacedSite,
    pub options: &'a ManifestsTable,
    pub workloads: Vec<Workload>,
    /// The settings file of the programs.
    pub settings: toml::Table,
    pub fleet: String,
    /// Seconds that a program gets to stop.
    pub grace: u64,
    /// Whether the services of other images are left out.
    pub programs_only: bool,
}

impl<'a> Deployment<'a> {
    pub(super) fn new(
        site: &'a PlacedSite,
        overrides: toml::Table,
        programs_only: bool,
    ) -> Result<Self, Wrong> {
        let options = options(site)?;
        let mut workloads = services(site)?;
        workloads.retain(|workload| !programs_only || workload.service.program.is_some());
        workloads.extend(offload_servers(site, options));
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
        let checked = Settings::parse(&settings.to_string()).map_err(|wrong| wrong.within("settings"))?;
        let grace = checked.drain_within()?.as_secs().saturating_add(20);
        for workload in workloads
            .iter_mut()
            .filter(|workload| workload.is(Program::Robot))
        {
            let needs_host = body::needs_host(&workload.service, &settings);
            workload.service.host_network.get_or_insert(needs_host);
        }
        check_ports(&workloads)?;
        Ok(Deployment {
            site,
            options,
            workloads,
            settings,
            fleet: checked.fleet.to_string(),
            grace,
            programs_only,
        })
    }

    /// The number of robots, if there are any.
    pub(super) fn size(&self) -> Option<usize> {
        Some(replicas_of(&self.workloads, Program::Robot).len()).filter(|robots| *robots > 0)
    }

    /// The body of the workload, if it is one of robots.
    pub(super) fn body<'s>(&'s self, workload: &'s Workload) -> Option<&'s str> {
        workload
            .is(Program::Robot)
            .then(|| body::kind(&workload.service, &self.settings))
    }

    /// The settings files by name. Only robots get a router of ROS 2 on loopback: an orchestrator would find its own port there.
    pub(super) fn settings_files(&self) -> Vec<(&'static str, toml::Table)> {
        let mut files = vec![("fleet.toml", self.settings.clone())];
        if body::has_local_router(&self.settings) {
            files[0].1.remove("ros2");
            files.push(("ros2.toml", self.settings.clone()));
        }
        files
    }

    fn settings_file(&self, workload: &Workload) -> &'static str {
        let reaches_ros =
            workload.is(Program::Robot) || workload.service.environment.contains_key("FLEET_ROS2");
        match reaches_ros && body::has_local_router(&self.settings) {
            true => "ros2.toml",
            false => "fleet.toml",
        }
    }

    /// The orchestrators in their order, then the offload servers.
    pub(super) fn listeners(&self) -> Vec<Listener<'_>> {
        let mut listeners: Vec<Listener<'_>> = Vec::new();
        for workload in self.workloads.iter().filter(|workload| workload.listens()) {
            for (name, machine) in workload.replicas() {
                let mut on_host = self.workloads.iter().filter(|other| other.has_host_network());
                let first = match on_host.any(|other| other.machines.contains(machine)) {
                    true => PORT_BESIDE_ROS,
                    false => PORT,
                };
                let published =
                    first + listeners.iter().filter(|other| other.machine == machine).count() as u16;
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
        let peers = self
            .listeners()
            .into_iter()
            .filter(|peer| program == Program::Robot || peer.workload.is(Program::Orchestrator));
        let peers: Vec<String> = peers.map(|peer| format!("quic/{}", reach(&peer))).collect();
        let choice =
            |key| (program != Program::Offload).then_some(self.settings.get(key)?.as_str()?.to_owned());
        let variables = [
            (
                "FLEET_CONFIG",
                Some(format!("{CONFIG}/{}", self.settings_file(workload))),
            ),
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
                workload.listens().then(|| format!("quic/0.0.0.0:{PORT}")),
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
    if let Some(runtime) = &options.gpu_runtime {
        check_word("manifests.gpu_runtime", runtime)?;
    }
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

/// Containers in the network of one host share its ports.
fn check_ports(workloads: &[Workload]) -> Result<(), Wrong> {
    let mut taken = BTreeMap::new();
    for workload in workloads.iter().filter(|workload| workload.has_host_network()) {
        let Some(port) = workload.service.health_port else {
            continue;
        };
        for machine in &workload.machines {
            if let Some(other) = taken.insert((machine, port), &workload.name) {
                return Err(Wrong::new(
                    "services",
                    format_args!(
                        "{other} and {} both need port {port} of {machine}: change a `health_port`",
                        workload.name
                    ),
                ));
            }
        }
    }
    Ok(())
}

fn replicas_of(workloads: &[Workload], program: Program) -> Vec<String> {
    let replicas = workloads
        .iter()
        .filter(|workload| workload.is(program))
        .flat_map(Workload::replicas);
    replicas.map(|(name, _)| name).collect()
}

fn moves(site: &PlacedSite) -> impl Iterator<Item = &Assignment> {
    site.placement
        .fallbacks
        .iter()
        .flat_map(|fallback| &fallback.moves)
}

fn services(site: &PlacedSite) -> Result<Vec<Workload>, Wrong> {
    if let Some(stopped) = site.planned().find(|assignment| assignment.machine.is_none()) {
        return Err(Wrong::new(
            &stopped.component,
            "fits on no machine: `fleetctl place` says why",
        ));
    }
    let mut workloads = Vec::new();
    for (name, service) in &site.file.services {
        let machine =
            |assignment: &Assignment| (assignment.component == *name).then(|| assignment.machine.clone())?;
        let machines: Vec<String> = site.planned().filter_map(machine).collect();
        let mut spares: BTreeSet<String> = moves(site).filter_map(machine).collect();
        // The fallbacks vary with the number of robots, and another list would replace the pods. Any server will do.
        if service.program == Some(Program::Scheduler) && !spares.is_empty() {
            let tiers = &site.site.components[name].tiers;
            let servers = site
                .site
                .machines
                .iter()
                .filter(|one| one.tier != Tier::Robot && tiers.contains(&one.tier));
            spares.extend(servers.map(|one| one.name.clone()));
        }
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
            spares: spares.clone(),
            machines,
        }));
    }
    Ok(workloads)
}

/// One workload for each server that a robot can offload to. It requests what the planned components need, and has no
/// limits, because fallbacks add more.
fn offload_servers(site: &PlacedSite, options: &ManifestsTable) -> impl Iterator<Item = Workload> {
    // Our own `offload serve` uses no GPU, and must not wait for a machine that offers one.
    let may_use_gpu = options.offload_image.is_some() || options.offload_command != ["offload", "serve"];
    let is_offloaded = |assignment: &&Assignment| assignment.robot.is_some();
    let servers: BTreeSet<&str> = site
        .planned()
        .chain(moves(site))
        .filter(is_offloaded)
        .filter_map(Assignment::server)
        .collect();
    servers.into_iter().map(move |server| {
        let sum = |amount: fn(&Resources) -> f64| {
            let here = site
                .planned()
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
            gpu: sum(|needs| needs.gpu).filter(|_| may_use_gpu).map(Range::AtLeast),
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

/// Adds the defaults of the site, and the image, command, probes and volume of one of this package's programs.
fn complete(service: &mut Service, options: &ManifestsTable) {
    if service.runtime.is_none() && service.gpu.is_some_and(|gpu| gpu.most() > 0.0) {
        service.runtime.clone_from(&options.gpu_runtime);
    }
    service.user = match service.program {
        Some(_) => Some(USER),
        None => service.user.or(options.user.filter(|_| !service.needs_rights())),
    };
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
