//! Between the fleet's plane, in which all levels lie side by side, and the coordinates of a body's own level.

use std::time::Duration;

use fleet_core::drive::{Notice, Outcome};
use fleet_core::health::Status;
use fleet_core::movement::Footprint;
use fleet_core::settings::Parameters;
use fleet_core::{Body, Place, Point, Pose, Progress, Task, Time};
use fleet_site::settings::RobotTable;
use tracing::warn;

use super::RobotMap;

/// Time between two checks that the body is on the map.
const CHECK: Duration = Duration::from_secs(3);

pub(crate) struct OnMap<B> {
    pub(crate) body: B,
    map: RobotMap,
    /// Its sizes override those of the body.
    table: RobotTable,
    /// Whether the body was last sent to a level that it cannot reach.
    refused: bool,
    checked: Option<Time>,
    is_off_map: bool,
}

impl<B: Body> OnMap<B> {
    pub(crate) fn new(body: B, map: RobotMap, table: RobotTable) -> Self {
        map.set_rides_lifts(body.rides_lifts());
        OnMap {
            body,
            map,
            table,
            refused: false,
            checked: None,
            is_off_map: false,
        }
    }

    /// The pose of `body` in the fleet's plane.
    pub(crate) fn pose_of(body: &B, map: &RobotMap) -> Pose {
        let pose = body.pose();
        let placed = map.placed().filter(|_| !body.rides_lifts());
        let point = placed.and_then(|placed| placed.map.point(placed.level(), pose.place.point()?).ok());
        point.map_or(pose, |point| Pose::new(point.into(), pose.heading()))
    }

    /// The place in the body's coordinates; `None` if it is on another level.
    fn for_body(&self, place: Place) -> Option<Place> {
        let Some(placed) = self.map.placed().filter(|_| !self.body.rides_lifts()) else {
            return Some(place);
        };
        let location = placed.map.locate(placed.map.point_of(place)?);
        (location.level == placed.level()).then_some(location.point.into())
    }

    fn check_position(&mut self) {
        let (Some(map), Place::Point(point)) = (self.map.get(), self.pose().place) else {
            return;
        };
        // A body without a pose stands for that reason.
        let is_off_map = point.x().is_finite() && map.route(point.into(), point.into()).is_none();
        if is_off_map && !self.is_off_map {
            let point = map.locate(point).point;
            warn!(
                "map: the robot is at {point:?}, where the map has no free floor, so it gets no tasks: check its position"
            );
        }
        self.is_off_map = is_off_map;
    }
}

impl<B: Body> Body for OnMap<B> {
    fn drive(&mut self, to: Place) {
        let to = self.for_body(to);
        self.refused = to.is_none();
        match to {
            Some(to) => self.body.drive(to),
            None => self.body.halt(),
        }
    }

    fn follow(&mut self, to: Point) {
        let to = self.for_body(to.into()).and_then(|to| to.point());
        self.refused = to.is_none();
        match to {
            Some(to) => self.body.follow(to),
            None => self.body.halt(),
        }
    }

    fn extend(&mut self, to: Point) -> bool {
        let to = self.for_body(to.into()).and_then(|to| to.point());
        to.is_some_and(|to| !self.refused && self.body.extend(to))
    }

    fn footprint(&self) -> Footprint {
        let stated = self.body.footprint();
        // The table was checked at the start.
        self.table.footprint(stated).unwrap_or(stated)
    }

    fn set_leeway(&mut self, metres: f64) {
        self.body.set_leeway(metres);
    }

    fn enter(&mut self, grant: &fleet_core::resource::Grant) {
        self.body.enter(grant);
    }

    fn work(&mut self, task: &Task, stop: usize) {
        self.body.work(task, stop);
    }

    fn charge(&mut self, level: f64) {
        self.body.charge(level);
    }

    fn halt(&mut self) {
        self.refused = false;
        self.body.halt();
    }

    fn look(&mut self, now: Time) -> Progress {
        let progress = self.body.look(now);
        // A body that is a program of its own can be replaced.
        self.map.set_rides_lifts(self.body.rides_lifts());
        if now >= *self.checked.get_or_insert(now) + CHECK {
            self.checked = Some(now);
            self.check_position();
        }
        if self.refused {
            Progress::Impossible("the place is not on the robot's level".into())
        } else {
            progress
        }
    }

    fn renew(&mut self, left: Duration) {
        self.body.renew(left);
    }

    fn time_left(&self) -> Option<Duration> {
        self.body.time_left()
    }

    fn configure(&mut self, parameters: &Parameters) {
        self.body.configure(parameters);
    }

    fn notice(&mut self, notice: &Notice) {
        self.body.notice(notice);
    }

    fn stops_by_itself(&self) -> bool {
        self.body.stops_by_itself()
    }

    fn number_work(&mut self, number: u64) {
        self.body.number_work(number);
    }

    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        self.body.outcome(number)
    }

    fn rides_lifts(&self) -> bool {
        self.body.rides_lifts()
    }

    fn pose(&self) -> Pose {
        Self::pose_of(&self.body, &self.map)
    }

    fn health(&mut self) -> Vec<Status> {
        self.body.health()
    }

    fn result(&mut self) -> Option<String> {
        self.body.result()
    }

    fn battery(&self) -> Option<f64> {
        self.body.battery()
    }

    fn load(&self) -> Option<f64> {
        self.body.load()
    }
}
