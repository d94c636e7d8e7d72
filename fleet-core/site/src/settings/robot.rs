//! The table `[robot]`.

use std::path::PathBuf;

use fleet_core::movement::Footprint;
use fleet_core::travel::Dynamics;
use fleet_core::{Abilities, Ability, BatterySpec, Place, Point, Pose, PriceList, Robot, RobotId, RobotSpec};
use fleet_maps::SiteMap;
use serde::Deserialize;

use super::choices::BodyKind;
use super::prices::PricesTable;
use crate::Wrong;

/// The table `[robot]` of a settings file.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct RobotTable {
    /// The robot's *name* (see `docs/src/interfaces.md#names`) or UUID. This key must be given.
    pub id: Option<String>,
    /// What the program moves. A `simulated` body reports tasks as done, and moves nothing. The other kinds are
    /// *`socket`* (see `docs/src/body-protocol.md`), *`ros2`* (see `docs/src/ros2.md#drive-a-robot`) and *`vda5050`*
    /// (see `docs/src/vda5050.md`). By default, the body is simulated, and the robot is *kept out* (see
    /// `docs/src/deploy.md#real-and-simulated-robots`) of a fleet that has real robots.
    pub body: Option<BodyKind>,
    /// The Unix socket to which a `socket` body connects. By default, this is `body.sock` in the folder `data`.
    pub socket: Option<PathBuf>,
    /// The seconds without a state line until a `socket` body counts as gone. No command is *valid* (see
    /// `docs/src/body-protocol.md#commands-expire`) for longer. The default is 1.
    pub silence: Option<f64>,
    /// Where the origin of a `socket` body's own map is in the fleet's map, as x and y in metres, and the heading. The
    /// default is `[0, 0, 0]`.
    pub origin: Option<[f64; 3]>,
    /// How many metres from its goal a `socket` body may end a drive. A drive that ends farther away has failed. The
    /// default is 0.5.
    pub goal_tolerance: Option<f64>,
    /// The radius of the disc in which the robot can turn, in metres. By default, this is `traffic.radius`.
    pub radius: Option<f64>,
    /// The radius while the robot carries a load. The larger area is reserved before the work at a stop.
    pub loaded_radius: Option<f64>,
    /// How many metres the robot moves from a stop while it works or charges there. By default, this is 0.
    pub dock: Option<f64>,
    /// How many metres the robot can be from its reported pose. By default, this is 0.
    pub pose_error: Option<f64>,
    /// How many metres the robot wants to steer from its line. By default, this is what the body states. Otherwise it
    /// is 1 for `socket` and `ros2`, and 0 for others.
    pub leeway: Option<f64>,
    /// The robot's deceleration after a halt, in m/s². By default, a halt takes `timing.stopping`.
    pub braking: Option<f64>,
    /// The robot's speed for planning, in metres a second. The default is 1.
    pub speed: Option<f64>,
    /// Where the robot starts, as x and y in metres. On a map, the default moves to the nearest reachable point. The
    /// default is `[0, 0]`.
    pub at: Option<[f64; 2]>,
    /// The level of the map on which the robot starts.
    pub level: Option<String>,
    /// The named place where the robot starts, in place of `at` and `level`.
    pub site: Option<String>,
    /// What the robot can do, as up to 64 names of lower-case letters, digits, `-`, `_` and `.`. Tasks name these
    /// abilities in `needs`. The default is `[]`.
    pub abilities: Abilities,
    /// The *actions* (see `docs/src/interfaces.md#actions`) that the robot can do at a stop. It gets no task with
    /// another action. The default is `[]`.
    pub actions: Vec<String>,
    /// What the robot adds to its bids, unless its body states prices.
    pub prices: Option<PricesTable>,
    /// What the robot can carry, in up to four dimensions. The default is `[]`.
    pub capacity: Vec<f64>,
    /// The robot's battery. Without one, the robot never charges.
    pub battery: Option<BatterySpec>,
    /// The seconds in which the simulated body charges from empty to full. The default is 600.
    pub charging_time: Option<f64>,
    /// How fast the simulated body speeds up and brakes, in m/s². By default, this is `speed` squared.
    pub acceleration: Option<f64>,
    /// How fast the simulated body turns on the spot, in radians a second. By default, this is twice `speed`.
    pub turning_rate: Option<f64>,
    /// The file to which the robot appends its *execution log* (see `docs/src/formats.md#the-execution-log`).
    pub log: Option<PathBuf>,
    /// The file for the *pose log* (see `docs/src/formats.md#the-pose-log`), to which the robot appends each new pose
    /// of its body.
    pub pose_log: Option<PathBuf>,
    /// The seconds that the robot has to finish its task when it is told to stop. The default is 30.
    pub drain_within: Option<f64>,
}

impl RobotTable {
    /// Returns a robot as this table describes it, but with this `id`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn with_id(&self, id: RobotId) -> Result<Robot, Wrong> {
        let [x, y] = self.at.unwrap_or_default();
        let mut spec = RobotSpec::new(id, Pose::new(Place::at(x, y), 0.0));
        spec.speed = self.speed.unwrap_or(1.0);
        spec.abilities = self.abilities.clone();
        for action in &self.actions {
            let wrong = |invalid: fleet_core::Invalid| Wrong::new("robot.actions", invalid.problem);
            spec.abilities.insert(Ability::of_action(action).map_err(wrong)?);
        }
        self.price_list()?;
        spec.capacity.clone_from(&self.capacity);
        spec.battery = self.battery;
        Robot::new(spec).map_err(|invalid| Wrong::from(invalid).within("robot"))
    }

    /// Returns `stated` with what this table says of the robot's size and steering in place of its own values.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn footprint(&self, stated: Footprint) -> Result<Footprint, Wrong> {
        type With = fn(Footprint, f64) -> Result<Footprint, fleet_core::Invalid>;
        let keys: [(Option<f64>, With); 6] = [
            (self.radius, Footprint::with_radius),
            (self.loaded_radius, Footprint::with_loaded_radius),
            (self.dock, Footprint::with_dock),
            (self.pose_error, Footprint::with_pose_error),
            (self.leeway, Footprint::with_leeway),
            (self.braking, Footprint::with_braking),
        ];
        let set = |footprint, (value, with): (Option<f64>, With)| {
            value.map_or(Ok(footprint), |value| with(footprint, value))
        };
        keys.into_iter()
            .try_fold(stated, set)
            .map_err(|invalid| Wrong::from(invalid).within("robot"))
    }

    /// Returns what the robot adds to its bids, if the table says so.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn price_list(&self) -> Result<Option<PriceList>, Wrong> {
        let list = self.prices.as_ref().map(|prices| prices.list(&self.actions));
        list.transpose().map_err(|wrong| wrong.within("robot.prices"))
    }

    /// Returns how the simulated body brakes and turns.
    ///
    /// The defaults grow with `speed`, so that a faster body is a time-lapse of a slower one. It brakes within half a
    /// metre, and turns by one radian in the time in which it would drive as far.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn dynamics(&self) -> Result<Dynamics, Wrong> {
        let speed = self.speed.unwrap_or(1.0).max(0.1);
        let (acceleration, rate) = (
            self.acceleration.unwrap_or(speed * speed),
            self.turning_rate.unwrap_or(2.0 * speed),
        );
        Dynamics::new(acceleration, rate).map_err(|invalid| Wrong::from(invalid).within("robot"))
    }

    /// Returns where the robot starts on `map`, in the fleet's plane. If the table names no position, that is the
    /// reachable point of the robot's level that is nearest to the origin.
    ///
    /// # Errors
    /// If the map lacks the robot's `site` or `level`.
    pub fn start(&self, map: &SiteMap) -> Result<Point, Wrong> {
        if let Some(site) = &self.site {
            return map.place(site).map_err(|error| Wrong::new("robot.site", error));
        }
        let (survey, level) = (map.survey(), self.level.as_deref());
        let corner = map
            .point(level, survey.levels()[0].bounds[0])
            .map_err(|error| Wrong::new("robot.level", error))?;
        if let Some([x, y]) = self.at {
            return map
                .point(level, Point::new(x, y))
                .map_err(|error| Wrong::new("robot.at", error));
        }
        let far = |point: &Point| map.locate(*point).point.distance(Point::default());
        let points = survey.points(0, 10_000).into_iter();
        let here = points.filter(|point| map.locate(*point).level == map.locate(corner).level);
        Ok(here.min_by(|a, b| far(a).total_cmp(&far(b))).unwrap_or(corner))
    }
}
