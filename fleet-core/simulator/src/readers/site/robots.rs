//! The robots of a site: one for each settings file, and copies of these up to a count.

use std::collections::BTreeSet;
use std::path::PathBuf;

use fleet_core::movement::Footprint;
use fleet_core::sim::BodyModel;
use fleet_core::{NodeId, Place, Point, RobotId};
use fleet_maps::SiteMap;
use fleet_site::settings::RobotTable;
use fleet_site::{Wrong, names};

use super::file::File;
use super::plane::Plane;
use crate::readers::{Origin, ReadError, fleet_size, movingai};
use crate::scenario::{Area, NamedRobot, OwnBody, Regions, generator};

/// The `[robot]` of one file.
struct Described {
    table: RobotTable,
    /// Where the file puts the robot, if it does.
    start: Option<Point>,
    body: OwnBody,
    origin: Origin,
}

pub(super) struct Fleet {
    described: Vec<Described>,
    /// The number of robots that the files ask for, if they do.
    count: Option<usize>,
    orchestrators: Vec<NodeId>,
}

impl Fleet {
    /// Reads the robots' files at `paths`. Without any, the `[robot]` of the `site`'s own file counts.
    pub(super) fn read(site: &File, paths: &[PathBuf], map: Option<&SiteMap>) -> Result<Self, ReadError> {
        let own: Vec<File> = paths
            .iter()
            .map(|path| File::read(path))
            .collect::<Result<_, _>>()?;
        let files = if own.is_empty() {
            std::slice::from_ref(site)
        } else {
            &own
        };
        let orchestrators = site.settings.config.witnesses.clone();
        let (mut described, mut taken) = (Vec::new(), BTreeSet::from_iter(orchestrators.iter().copied()));
        // One kind of robot without inertia would flatter itself beside the others.
        let mut tables = files.iter().map(|file| &file.settings.robot);
        let brakes = tables.any(|table| table.acceleration.or(table.turning_rate).is_some());
        for file in files {
            let (fleet, theirs) = (&site.settings.fleet, &file.settings.fleet);
            if file.written.fleet.is_some() && site.written.fleet.is_some() && fleet != theirs {
                let message = format!(
                    "is '{theirs}', but '{fleet}' in {}: they would never hear each other",
                    site.source.name
                );
                return Err(file.origin("fleet").wrong(message));
            }
            let start = check(file, map, &mut taken).map_err(|wrong| file.wrong(wrong))?;
            described.push(Described {
                table: file.settings.robot.clone(),
                start,
                body: body(file, brakes).map_err(|wrong| file.wrong(wrong))?,
                origin: file.origin("robot"),
            });
        }
        let are_named = described.iter().all(|one| one.table.id.is_some());
        Ok(Fleet {
            count: match site.settings.size {
                _ if are_named => Some(described.len()),
                Some(size) => Some(size.max(described.len())),
                None => (described.len() > 1).then_some(described.len()),
            },
            described,
            orchestrators,
        })
    }

    pub(super) fn places(&self) -> impl Iterator<Item = Place> {
        self.described
            .iter()
            .filter_map(|one| one.start)
            .map(Place::Point)
    }

    /// Returns `count` robots. Those without a place of their own are drawn in `area`.
    pub(super) fn robots(
        &self,
        count: Option<usize>,
        plane: &Plane,
        regions: &Regions<'_>,
        area: Area,
        seed: u64,
    ) -> Result<Vec<(NamedRobot, Footprint, OwnBody)>, ReadError> {
        let count = fleet_size(count.or(self.count).unwrap_or(movingai::ROBOTS))?;
        if count < self.described.len() {
            return Err(
                Origin::file("--robots").wrong("is less than the number of robots' files: leave it out")
            );
        }
        let mut models: Vec<&Described> = self
            .described
            .iter()
            .filter(|one| one.table.id.is_none())
            .collect();
        if models.is_empty() {
            models.extend(&self.described);
        }
        let first = self
            .described
            .iter()
            .map(|one| (one, one.table.id.clone(), one.start));
        let copies = models.into_iter().cycle().map(|one| (one, None, None));
        let (mut free_names, mut rng, mut robots) = (self.free_names(), generator(seed, 1), Vec::new());
        for (one, name, start) in first.chain(copies).take(count) {
            let name = name.or_else(|| free_names.next()).unwrap_or_default();
            let point = start.map_or_else(|| area.draw(&mut rng), |start| plane.point(start));
            let wrong = |message: String| one.origin.clone().wrong(message);
            regions
                .at(point.into())
                .map_err(|error| wrong(format!("the place of {name} {error}")))?;
            let id = names::id(&name).map_err(|error| wrong(error.to_string()))?;
            let mut table = one.table.clone();
            table.at = Some([point.x(), point.y()]);
            let robot = table
                .with_id(RobotId::from_u128(id))
                .map_err(|error| wrong(error.to_string()))?;
            let footprint = table
                .footprint(Footprint::new())
                .map_err(|error| wrong(error.to_string()))?;
            robots.push((NamedRobot { name, robot }, footprint, one.body.clone()));
        }
        Ok(robots)
    }

    /// Returns whether a file gives a robot this name.
    pub(super) fn has(&self, name: &str) -> bool {
        self.described
            .iter()
            .any(|one| one.table.id.as_deref() == Some(name))
    }

    /// `robot-1`, `robot-2` and so on, without the names that are taken.
    fn free_names(&self) -> impl Iterator<Item = String> {
        let robots = self.described.iter().filter_map(|one| one.table.id.clone());
        let taken: BTreeSet<String> = robots
            .chain(self.orchestrators.iter().map(|id| names::node(*id)))
            .collect();
        (1..)
            .map(|k| format!("robot-{k}"))
            .filter(move |name| !taken.contains(name))
    }
}

fn body(file: &File, brakes: bool) -> Result<OwnBody, Wrong> {
    let dynamics = brakes.then(|| file.settings.robot.dynamics()).transpose()?;
    Ok(OwnBody {
        charging_time: Some(file.settings.charging_time()?),
        stops_at: None,
        model: dynamics.map(BodyModel::new),
        prices: file.settings.robot.price_list()?.map(std::sync::Arc::new),
    })
}

/// Checks the robot of `file`, and adds its name to those that are `taken`. Returns where it starts, if the file says so.
fn check(file: &File, map: Option<&SiteMap>, taken: &mut BTreeSet<NodeId>) -> Result<Option<Point>, Wrong> {
    let table = &file.settings.robot;
    table.with_id(RobotId::from_u128(0))?;
    table.footprint(Footprint::new())?;
    if let Some(name) = &table.id
        && !taken.insert(file.settings.as_robot()?.id().node())
    {
        return Err(Wrong::new(
            "robot.id",
            format_args!("another robot or an orchestrator is called '{name}'"),
        ));
    }
    let on_map = [("robot.site", &table.site), ("robot.level", &table.level)];
    match (map, on_map.iter().find(|(_, name)| name.is_some())) {
        (_, None) if table.at.is_none() => Ok(None),
        (Some(map), _) => table.start(map).map(Some),
        (None, Some((key, _))) => Err(Wrong::new(*key, "needs a map: give --map")),
        (None, None) => Ok(table.at.map(|[x, y]| Point::new(x, y))),
    }
}
