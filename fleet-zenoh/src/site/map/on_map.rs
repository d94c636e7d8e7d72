//! Between the fleet's plane, in which all levels lie side by side, and the coordinates of a body's own level.

use std::sync::Arc;
use std::time::Duration;

use fleet_core::drive::{BodyCommand, BodyState, Notice, Outcome, Target};
use fleet_core::health::Status;
use fleet_core::settings::Parameters;
use fleet_core::{Body, Place, Pose, Pricing, Progress, Task, Time};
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
    /// Those of the table. They count while the body states none.
    prices: Option<Arc<dyn Pricing>>,
    /// Whether the body was last sent to a level that it cannot reach.
    refused: bool,
    checked: Option<Time>,
    is_off_map: bool,
}

impl<B: Body> OnMap<B> {
    pub(crate) fn new(body: B, map: RobotMap, table: RobotTable) -> Self {
        map.set_rides_lifts(body.read_state().rides_lifts);
        OnMap {
            body,
            map,
            // They were checked when the robot was made from the table.
            prices: table.price_list().ok().flatten().map(|list| Arc::new(list) as _),
            table,
            refused: false,
            checked: None,
            is_off_map: false,
        }
    }

    /// The pose of `body` in the fleet's plane.
    pub(crate) fn pose_of(body: &B, map: &RobotMap) -> Pose {
        in_plane(&body.read_state(), map).unwrap_or(Place::at(f64::NAN, f64::NAN).into())
    }

    /// The place in the body's coordinates; `None` if it is on another level.
    fn for_body(&self, place: Place) -> Option<Place> {
        let Some(placed) = self.map.placed().filter(|_| !self.body.read_state().rides_lifts) else {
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

fn in_plane(state: &BodyState, map: &RobotMap) -> Option<Pose> {
    let (pose, placed) = (state.pose?, map.placed().filter(|_| !state.rides_lifts));
    let point = placed.and_then(|placed| placed.map.point(placed.level(), pose.place.point()?).ok());
    Some(point.map_or(pose, |point| Pose::new(point.into(), pose.heading())))
}

impl<B: Body> Body for OnMap<B> {
    fn read_state(&self) -> BodyState {
        let mut state = self.body.read_state();
        state.pose = in_plane(&state, &self.map);
        // The table was checked at the start.
        state.footprint = self.table.footprint(state.footprint).unwrap_or(state.footprint);
        state
    }

    fn stops_by_itself(&self) -> bool {
        self.body.stops_by_itself()
    }

    fn obey(&mut self, mut command: BodyCommand<'_>) -> bool {
        let convert = |to: &mut Target| self.for_body(to.place).map(|place| to.place = place);
        let is_on_level = command.target_mut().is_none_or(|to| convert(to).is_some());
        if matches!(command, BodyCommand::Extend(_)) {
            return is_on_level && !self.refused && self.body.obey(command);
        }
        self.refused = !is_on_level;
        self.body
            .obey(if is_on_level { command } else { BodyCommand::Halt })
    }

    fn drive(&mut self, to: Place) {
        self.obey(BodyCommand::Drive(Target::new(to)));
    }

    fn work(&mut self, task: &Task, stop: usize) {
        self.obey(BodyCommand::Work(task, stop, 0));
    }

    fn halt(&mut self) {
        self.obey(BodyCommand::Halt);
    }

    fn enter(&mut self, grant: &fleet_core::resource::Grant) {
        self.body.enter(grant);
    }

    fn look(&mut self, now: Time) -> Progress {
        let progress = self.body.look(now);
        // A body that is a program of its own can be replaced.
        self.map.set_rides_lifts(self.body.read_state().rides_lifts);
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

    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        self.body.outcome(number)
    }

    fn pose(&self) -> Pose {
        Self::pose_of(&self.body, &self.map)
    }

    fn health(&mut self) -> Vec<Status> {
        self.body.health()
    }

    fn pricing(&self) -> Option<Arc<dyn Pricing>> {
        self.body.pricing().or_else(|| self.prices.clone())
    }

    fn result(&mut self) -> Option<String> {
        self.body.result()
    }
}
