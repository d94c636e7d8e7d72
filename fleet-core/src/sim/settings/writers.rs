//! The writers of a storm, and the checks against a simple model of what each of them wanted.

use rand::RngExt;

use super::{Broken, MACHINES, ROBOTS, Random};
use crate::ids::RobotId;
use crate::output::Event;
use crate::settings::{Change, FleetSettings, Item, Key, Layer, Parameter, Parameters, Value};
use crate::sim::cluster::Cluster;
use crate::sim::trial::Coverage;
use crate::sorted::{SortedMap, SortedSet};
use crate::store::{Outcome, WriteId};

/// Each change gives both parameters the same value, so half of a change would show.
const NAMES: [&str; 2] = ["left", "right"];
/// Its members are the robots 1 and 2. Robot 2 also has a layer of its own.
const GROUP: &str = "first";

/// The value in the layers of the fleet, the group and robot 2. 0 is the default.
type Layers = [i64; 3];

/// The settings after one request.
#[derive(Clone, Copy, Default)]
struct Model {
    latest: (u64, Layers),
    stable: (u64, Layers),
}

#[derive(Default)]
pub(super) struct Writers {
    /// By the number of the request.
    models: Vec<Model>,
    /// The machine, the write there, and the request.
    running: Vec<(usize, WriteId, u64)>,
    /// The request that made each version.
    versions: SortedMap<u64, u64>,
    refused: SortedSet<u64>,
    /// The latest version of the document at each machine.
    held: [u64; MACHINES],
    /// The version that the application on each machine was last told to run.
    runs: [u64; MACHINES],
}

fn robot(at: usize) -> RobotId {
    RobotId::from_u128(at as u128 + 1)
}

/// Declares a parameter whose default is 0.
pub(super) fn declare(change: &mut Change, name: &str) {
    let parameter = Parameter::new(Value::Integer(0));
    change.set(Key::Parameter(name.into()), Item::Parameter(parameter));
}

pub(super) fn set_members(change: &mut Change, group: &str, robots: &[usize]) {
    let members = robots.iter().copied().map(robot).collect();
    change.set(Key::Members(group.into()), Item::Members(members));
}

impl Model {
    /// The version and the value for a robot.
    fn of(&self, robot: usize) -> (u64, i64) {
        let (version, layers) = if robot == 0 { self.stable } else { self.latest };
        (
            version,
            layers[..=robot]
                .iter()
                .copied()
                .rfind(|value| *value != 0)
                .unwrap_or(0),
        )
    }
}

impl Writers {
    pub(super) fn latest(&self) -> u64 {
        self.versions.last_key_value().map_or(0, |(version, _)| *version)
    }

    pub(super) fn forget(&mut self, at: usize) {
        (self.held[at], self.runs[at]) = (0, 0);
    }

    fn model(&self, settings: &FleetSettings, version: u64) -> Model {
        settings
            .revision(version)
            .map_or_else(Model::default, |revision| self.models[revision.request as usize])
    }

    pub(super) fn write(&mut self, cluster: &mut Cluster, at: usize, random: &mut Random) {
        let Some(node) = cluster.node(at) else { return };
        let change = self.draw(node.fleet_settings(), random);
        if let Some(Ok(write)) = cluster.call(at, |turn| turn.change_settings(&change)) {
            self.running.push((at, write, change.request));
        }
    }

    fn draw(&mut self, settings: &FleetSettings, random: &mut Random) -> Change {
        let (version, mut change) = (settings.version(), Change::new(settings, "storm", "test"));
        let mut model = self.model(settings, version);
        change.request = self.models.len() as u64;
        change.stage = random.random_bool(0.3).then(|| GROUP.into());
        if version > 3 && random.random_bool(0.2) {
            let earlier = version - random.random_range(0..4);
            change.replace(
                settings.values(),
                &settings.values_at(earlier).unwrap_or_default(),
            );
            model.latest = self.model(settings, earlier).latest;
        } else {
            let (index, value) = (random.random_range(0..3), change.request as i64 + 1);
            let layer = &[Layer::Fleet, Layer::Group(GROUP.into()), Layer::Robot(robot(2))][index];
            set_members(&mut change, GROUP, &[1, 2]);
            for name in NAMES {
                declare(&mut change, name);
                change.set(
                    Key::Value(layer.clone(), name.into()),
                    Item::Value(Value::Integer(value)),
                );
            }
            model.latest.1[index] = value;
        }
        model.latest.0 = version + 1;
        if change.stage.is_none() {
            model.stable = model.latest;
        }
        self.models.push(model);
        change
    }

    pub(super) fn check(&mut self, cluster: &mut Cluster, coverage: &mut Coverage) -> Result<(), Broken> {
        for (at, event) in std::mem::take(&mut cluster.events) {
            match (event, cluster.node(at)) {
                (Event::Document { version, .. }, Some(node)) => {
                    self.check_document(at, version, node.fleet_settings())?
                }
                (Event::Parameters(parameters), Some(node)) if at < ROBOTS => {
                    coverage.count(
                        "robot: runs a staged version",
                        u64::from(at > 0 && node.fleet_settings().stage().is_some()),
                    );
                    self.check_parameters(at, &parameters, node.fleet_settings())?;
                }
                _ => {}
            }
        }
        for (at, write, request) in std::mem::take(&mut self.running) {
            match cluster.node(at).map(|node| node.write_outcome(write)) {
                None => coverage.count("write: its witness crashed", 1),
                Some(None) => self.running.push((at, write, request)),
                Some(Some(outcome)) => coverage.count(self.check_outcome(request, outcome)?, 1),
            }
        }
        Ok(())
    }

    fn check_outcome(&mut self, request: u64, outcome: Outcome) -> Result<&'static str, Broken> {
        match outcome {
            Outcome::Committed(version) => self.note(version, request).map(|()| "write: committed"),
            Outcome::Conflict(_) if self.versions.values().any(|made| *made == request) => {
                Err(("C1", format!("request {request} took effect and was refused")))
            }
            Outcome::Conflict(_) => {
                self.refused.insert(request);
                Ok("write: refused by version")
            }
            Outcome::Unknown => Ok("write: outcome unknown"),
        }
    }

    fn note(&mut self, version: u64, request: u64) -> Result<(), Broken> {
        match *self.versions.entry(version).or_insert(request) {
            first if first != request => Err((
                "C1",
                format!("requests {first} and {request} both made version {version}"),
            )),
            _ if self.refused.contains(&request) => {
                Err(("C1", format!("request {request} was refused and took effect")))
            }
            _ => Ok(()),
        }
    }

    fn check_document(&mut self, at: usize, version: u64, settings: &FleetSettings) -> Result<(), Broken> {
        let before = std::mem::replace(&mut self.held[at], version);
        if version < before {
            return Err((
                "C2",
                format!("machine {at} went from version {before} to {version}"),
            ));
        }
        settings
            .history()
            .iter()
            .try_for_each(|revision| self.note(revision.version, revision.request))
    }

    fn check_parameters(
        &mut self,
        at: usize,
        parameters: &Parameters,
        settings: &FleetSettings,
    ) -> Result<(), Broken> {
        self.runs[at] = parameters.version();
        // One call can bring a robot that is a witness two versions.
        let is_right = settings.history().iter().rev().any(|revision| {
            let (version, value) = self.models[revision.request as usize].of(at);
            version == parameters.version()
                && NAMES
                    .iter()
                    .all(|name| parameters.get(name) == Some(&Value::Integer(value)))
        });
        is_right
            .then_some(())
            .ok_or_else(|| ("C3", format!("robot {at} runs {parameters:?}")))
    }

    pub(super) fn all_agree(&self, cluster: &Cluster) -> bool {
        let Some((latest, request)) = self.versions.last_key_value() else {
            return true;
        };
        let wanted = |at| self.models[*request as usize].of(at).0;
        let mut nodes = (0..MACHINES).filter_map(|at| cluster.node(at));
        (0..ROBOTS).all(|at| self.runs[at] == wanted(at))
            && nodes.all(|node| {
                let has_reports = node
                    .settings_versions()
                    .eq((0..ROBOTS).map(|at| (robot(at), wanted(at))));
                node.fleet_settings().version() == *latest
                    && (has_reports || !node.config().is_witness(node.id()))
            })
    }
}
