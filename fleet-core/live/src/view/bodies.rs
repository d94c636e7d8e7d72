//! The troubles of bodies: falls, doubted poses, manual mode, and rooms that overlap.

use std::collections::BTreeMap;

use fleet_core::health::Level;
use fleet_core::movement::Holder;
use fleet_core::{Condition, Point, RobotId};

use super::View;
use crate::acknowledgements::CAUSES;
use crate::troubles::{Cause, DOUBTED, FALLEN, MANUAL, Subject, TOO_NEAR, Trouble};

/// Rooms may touch. They overlap from this many metres on.
const OVERLAP: f64 = 0.01;

impl View<'_> {
    /// A halt hides none of these.
    pub(super) fn of_bodies(&self, holders: &[Holder]) -> [Trouble; 4] {
        let robots = self.roster.members().map(|member| member.robot().id());
        let bodies = BTreeMap::from_iter(
            robots.filter_map(|robot| Some((robot, self.node.body_condition(self.now, robot)?))),
        );
        let subject = |robot, cause: Option<RobotId>, detail| Subject {
            name: self.names.robot(robot),
            cause: cause.map(|cause| Cause::Robot(self.names.robot(cause))),
            detail,
        };
        let those = |is: fn(&Condition) -> bool| {
            let found = bodies.iter().filter(|(_, body)| is(body));
            Vec::from_iter(found.map(|(robot, body)| {
                let places =
                    matches!(body, Condition::DoubtedPose(_)).then(|| fleet_site::names::condition(body));
                subject(*robot, Some(*robot), places)
            }))
        };
        let near = overlaps(holders).into_iter().map(|(robot, other)| {
            let cause = [robot, other].into_iter().find(|one| bodies.contains_key(one));
            subject(
                robot,
                cause,
                Some(format!("too near to {}", self.names.robot(other))),
            )
        });
        let (fallen, manual) = (
            those(|it| *it == Condition::Fallen),
            those(|it| *it == Condition::Manual),
        );
        let doubted = those(|it| matches!(it, Condition::DoubtedPose(_)));
        [
            (FALLEN, Level::Error, "Fallen robots", fallen),
            (DOUBTED, Level::Error, "Robots whose pose is in doubt", doubted),
            (MANUAL, Level::Warn, "Robots in manual mode", manual),
            (
                TOO_NEAR,
                Level::Warn,
                "Robots whose reserved areas overlap",
                near.collect(),
            ),
        ]
        .map(|(id, level, text, subjects)| {
            let mut trouble = Trouble::new(id, level, text, "robot", subjects);
            trouble.subjects.truncate(CAUSES);
            trouble
        })
    }
}

/// Each robot whose room overlaps that of another, and one such other. A way does not count: the leader takes it back.
fn overlaps(holders: &[Holder]) -> BTreeMap<RobotId, RobotId> {
    let mut discs = Vec::<(RobotId, Point, f64)>::new();
    for holder in holders {
        let stands = holder.way.windows(2).all(|line| line[0] == line[1]);
        let room = holder
            .way
            .last()
            .copied()
            .zip(holder.room.last().copied())
            .filter(|_| stands);
        let all = holder.sightings.iter().copied().chain(room);
        discs.extend(all.map(|(at, radius)| (holder.robot, at, radius)));
    }
    let left = |(_, at, radius): &(RobotId, Point, f64)| at.x() - radius;
    discs.sort_by(|a, b| left(a).total_cmp(&left(b)));
    let mut found = BTreeMap::new();
    for (k, &(robot, at, radius)) in discs.iter().enumerate() {
        for &(other, there, its) in discs[k + 1..]
            .iter()
            .take_while(|next| left(next) < at.x() + radius)
        {
            if other != robot && at.distance(there) + OVERLAP < radius + its {
                found.extend([(robot, other), (other, robot)]);
            }
        }
    }
    found
}
