//! The resources of a storm.

use alloc::collections::BTreeSet;
use std::time::Duration;

use crate::place::Point;
use crate::resource::{Kind, Region, Resource};
use crate::robot::{BatterySpec, Robot, RobotSpec};
use crate::sim::draw::Random;
use crate::sim::storm::MENDED;
use crate::sim::{Direction, Partition, Storm, Trouble};

/// Keeps these draws apart from those of the storm itself.
const STREAM: u64 = 0x7265_736f_7572_6365;

pub(super) const fn is_crowded(seed: u64) -> bool {
    seed % 3 == 1
}

impl Storm {
    /// Adds resources, drawn from the seed, that overlap and lie in each other's way. The chargers become resources.
    ///
    /// Every third storm is crowded: most robots soon need a charger, and watched robots take resources too. In another
    /// third the batteries are small. Tasks get [loads](Self::with_loads).
    #[must_use]
    pub fn with_resources(mut self) -> Self {
        let mut random = Random::new(self.seed ^ STREAM);
        let mut resources: Vec<Resource> = (0..2 + random.below(4))
            .map(|k| resource(k, &mut random))
            .collect();
        for (k, stop) in self
            .config
            .chargers
            .drain(..)
            .take(1 + random.below(2) as usize)
            .enumerate()
        {
            let stops = vec![stop];
            resources.push(Resource {
                stops,
                ..Resource::new(format!("charger-{k}"), Kind::Charger)
            });
        }
        // The first robot has every ability, so each task stays possible.
        if random.chance(0.2) {
            resources[0].users = self.robots[0].abilities().clone();
        }
        self.config.resources = resources;
        for _ in 0..random.pick(&[0, 0, 1, 6]) {
            self.draw_blackout(&mut random);
        }
        if is_crowded(self.seed) {
            self.draw_batteries(&mut random, low_battery);
        } else if self.seed % 3 == 2 {
            self.draw_batteries(&mut random, small_battery);
        }
        self.with_loads()
    }

    /// The first robot stays without a battery.
    fn draw_batteries(&mut self, random: &mut Random, draw: fn(&mut Random) -> BatterySpec) {
        for robot in self.robots.iter_mut().skip(1) {
            let mut spec = RobotSpec::from(robot.clone());
            spec.battery = Some(draw(random));
            *robot = Robot::new(spec).expect("valid");
        }
    }

    /// All witnesses restart at once, while robots that may hold slots cannot remind them.
    fn draw_blackout(&mut self, random: &mut Random) {
        let at = random.moment(5.0, MENDED);
        let robots = self.robots.iter().map(|robot| robot.id().node());
        let nodes: BTreeSet<_> = robots.filter(|_| random.chance(0.5)).collect();
        let until = at + random.span(2.0, 10.0);
        self.partitions
            .push(Partition::new(at..until, nodes, Direction::Both));
        for node in self.config.witnesses.clone() {
            self.add_mishap(node, at, Trouble::crash(Some(Duration::from_millis(50))));
        }
    }
}

/// A full one lasts for a few tasks, and its reserve for half of the longest way to a charger.
fn small_battery(random: &mut Random) -> BatterySpec {
    BatterySpec {
        capacity: 10_000.0,
        level: random.between(0.5, 1.0),
        reserve: 0.16,
        per_metre: 80.0,
        per_second: random.corner(0.0, 6.0),
    }
}

/// Its robot uses so little while it waits that it outlasts the queue.
fn low_battery(random: &mut Random) -> BatterySpec {
    BatterySpec {
        capacity: 10_000.0,
        level: random.between(0.2, 0.45),
        reserve: 0.15,
        per_metre: 20.0,
        per_second: 0.5,
    }
}

fn resource(k: u32, random: &mut Random) -> Resource {
    let kind = random.pick(&[Kind::Bay, Kind::Door, Kind::Lift, Kind::Zone, Kind::Dock]);
    let mut resource = Resource::new(format!("{}-{k}", kind.name()), kind);
    resource.capacity = random.pick(&[1, 1, 2, 3]);
    // On the raster of the stops, and away from the chargers and the refuge in its corners.
    let coordinate = |random: &mut Random| f64::from(1 + random.below(5)) * 5.0;
    let point = |random: &mut Random| Point::new(coordinate(random), coordinate(random));
    let centre = point(random);
    match kind {
        Kind::Dock | Kind::Lift => resource.stops = vec![centre.into(), point(random).into()],
        Kind::Zone => {
            resource.regions = vec![Region::between(centre, point(random)).grown(random.between(0.5, 2.0))]
        }
        _ => resource.regions = vec![Region::between(centre, centre).grown(random.between(1.0, 4.0))],
    }
    resource
}
