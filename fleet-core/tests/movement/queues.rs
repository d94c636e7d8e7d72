//! Robots that want the same station or lift.

use std::time::Duration;

use fleet_core::movement::{Roadmap, RoadmapBuilder, Rules};
use fleet_core::sim::{Arrivals, Doing, Happening, Observer, Setup, Sim};
use fleet_core::travel::{Euclidean, GridMap};
use fleet_core::{
    Config, NodeId, Place, Point, Priority, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, Time,
};

use crate::movement::holdups::cell;

/// What one robot does.
struct Errand {
    start: Point,
    /// Each with the seconds of its work.
    stops: Vec<(Point, u64)>,
    priority: Priority,
}

impl Errand {
    const fn new(start: Point, stops: Vec<(Point, u64)>) -> Self {
        Errand {
            start,
            stops,
            priority: Priority::Normal,
        }
    }
}

/// The robots in the order in which they begin to work.
#[derive(Default)]
struct Log {
    workers: Vec<RobotId>,
}

impl Observer for Log {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        if let Happening::Body {
            robot,
            doing: Doing::Working(..),
            ..
        } = happening
            && self.workers.last() != Some(robot)
        {
            self.workers.push(*robot);
        }
    }
}

/// The seconds until all errands are done, and the robots in the order of their work.
fn run(roadmap: Roadmap, errands: Vec<Errand>) -> (f64, Vec<RobotId>) {
    let (mut robots, mut tasks) = (Vec::new(), Vec::new());
    for (errand, k) in errands.into_iter().zip(0..) {
        let id = RobotId::from_u128(k + 1);
        robots.push(Robot::new(RobotSpec::new(id, Place::Point(errand.start))).unwrap());
        let stop = |(point, seconds): (Point, u64)| Stop {
            service: Duration::from_secs(seconds),
            ..Stop::at(point.into())
        };
        let mut spec = TaskSpec::new(TaskId::from_u128(k), errand.stops.into_iter().map(stop).collect());
        spec.priority = errand.priority;
        tasks.push((Duration::ZERO, Task::new(spec.only_for(id)).unwrap()));
    }
    let config = Config::new(NodeId::from_u128(100));
    let setup = Setup::new(config, Box::new(Euclidean), robots, Arrivals::Timed(tasks));
    let rules = Rules::new(roadmap, 0.1).unwrap();
    let (mut sim, mut log) = (
        Sim::new(setup).unwrap().with_movement(rules).unwrap(),
        Log::default(),
    );
    assert!(sim.run(Time::from_secs(2000), &mut log), "{:?}", sim.floor());
    assert_eq!(sim.overlaps().unwrap().count, 0);
    (sim.now().since(Time::ZERO).as_secs_f64(), log.workers)
}

/// Ten columns and five rows. The middle row goes on for four cells, as a dead end.
fn hall() -> Roadmap {
    let grid = GridMap::from_fn(14, 5, |cell| cell.column < 10 || cell.row == 2);
    Roadmap::of_grid(&grid.unwrap(), 0.4).unwrap()
}

#[test]
fn more_robots_do_not_make_a_station_slower() {
    for station in [cell(13, 2), cell(7, 2)] {
        let seconds = |robots: u32| {
            let errand = |k: u32| {
                let shelf = cell(k / 5, k % 5);
                Errand::new(shelf, [(station, 8), (shelf, 0)].repeat(32 / robots as usize))
            };
            run(hall(), (0..robots).map(errand).collect()).0
        };
        let (few, many) = (seconds(4), seconds(16));
        assert!(many < 1.1 * few, "{station:?}: {few} s, then {many} s");
    }
}

#[test]
fn no_robot_waits_for_ever_while_more_urgent_work_goes_on() {
    for station in [cell(13, 2), cell(7, 2)] {
        let errand = |k: u32| Errand {
            priority: Priority::Critical,
            ..Errand::new(cell(6, k), [(station, 4), (cell(6, k), 0)].repeat(10))
        };
        let patient = Errand {
            priority: Priority::Low,
            ..Errand::new(cell(0, 0), vec![(station, 4)])
        };
        let errands = [patient].into_iter().chain([0, 1, 3, 4].map(errand));
        let (_, workers) = run(hall(), errands.collect());
        let before = workers.iter().position(|robot| *robot == RobotId::from_u128(1));
        assert!(
            before.unwrap() < workers.len() / 2,
            "{before:?} of {}",
            workers.len()
        );
    }
}

#[test]
fn a_queue_is_served_in_order_but_an_urgent_task_goes_first() {
    let order = |last: Priority| {
        let errand = |column: u32| Errand::new(cell(column, 2), vec![(cell(13, 2), 15)]);
        let mut errands = Vec::from([9, 7, 4, 0].map(errand));
        errands[3].priority = last;
        run(hall(), errands).1
    };
    assert_eq!(order(Priority::Normal), [1, 2, 3, 4].map(RobotId::from_u128));
    assert_eq!(order(Priority::Critical), [1, 4, 2, 3].map(RobotId::from_u128));
}

#[test]
fn robots_work_in_one_dead_end_at_once_if_the_later_one_stops_earlier() {
    let errands = [(9, 13), (6, 11)].map(|(from, to)| Errand::new(cell(from, 2), vec![(cell(to, 2), 60)]));
    let (seconds, _) = run(hall(), errands.into());
    assert!(seconds < 80.0, "{seconds}");
}

/// Two levels of 8 x 4 vertices, 100 m apart, with a lift above each of these columns. A ride takes 20 s.
fn two_levels(lifts: &[u32]) -> Roadmap {
    let mut builder = RoadmapBuilder::new(0.4).unwrap();
    let mut roads = Vec::new();
    for k in 0..64 {
        builder.vertex(cell(k % 8 + k / 32 * 100, k / 8 % 4)).unwrap();
        roads.extend((k % 8 > 0).then(|| (k - 1, k)));
        roads.extend((k / 8 % 4 > 0).then(|| (k - 8, k)));
    }
    for column in lifts {
        let [below, above] = [0, 100].map(|x| builder.vertex(cell(x + column, 4)).unwrap());
        roads.extend([(24 + column, below), (56 + column, above)]);
        builder.ride(below, above, 20.0).unwrap();
        builder.ride(above, below, 20.0).unwrap();
    }
    for (a, b) in roads {
        builder.road(a, b, &[], 1.0).unwrap();
        builder.road(b, a, &[], 1.0).unwrap();
    }
    builder.build().unwrap()
}

#[test]
fn robots_take_the_farther_lift_if_it_is_free_sooner() {
    let seconds = |lifts: &[u32]| {
        let errand = |k: u32| Errand::new(cell(k % 3, k / 3), vec![(cell(100 + k % 3, k / 3), 0)]);
        run(two_levels(lifts), (0..6).map(errand).collect()).0
    };
    let (one, two) = (seconds(&[1]), seconds(&[1, 6]));
    assert!(two < 0.7 * one, "{one} s, then {two} s");
}
