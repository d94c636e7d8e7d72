//! Counts how often a robot of ROS 2 was localised anew: somebody has told it its pose, and it has taken that.

use std::time::{Duration, Instant};

use fleet_core::Point;
use fleet_zenoh::ros2::message::PoseStamped;
use fleet_zenoh::ros2::{Latest, Ros2Error, Ros2Node};

/// AMCL answers with its next scan, and corrects the pose that it was told. It gets this time, and these metres.
const ANSWER: Duration = Duration::from_secs(5);
const CORRECTION: f64 = 1.0;

pub(super) struct Localisations {
    /// The topic and the service by which it can be told.
    sources: [Latest<PoseStamped>; 2],
    frame: String,
    /// Where the robot was last told that it is, and when.
    told: Option<(Point, Instant)>,
    /// The latest pose that has counted since.
    taken: Option<Point>,
    count: u64,
}

impl Localisations {
    pub(super) fn new(node: &Ros2Node, topic: &str, service: &str) -> Result<Self, Ros2Error> {
        Ok(Localisations {
            sources: [node.follow_pose(topic)?, node.follow_pose_requests(service)?],
            frame: node.settings().frame.clone(),
            told: None,
            taken: None,
            count: 0,
        })
    }

    /// The robot reports that it is `here`. Topics overtake each other, so only the place shows which pose is the answer.
    pub(super) fn note_pose(&mut self, here: Point, now: Instant) {
        // A kept message says nothing of where the robot is today.
        let poses = self
            .sources
            .iter()
            .filter_map(|source| source.take_published()?.ok());
        for told in poses.filter(|told| told.is_in(&self.frame)) {
            let at = told.pose.position;
            (self.told, self.taken) = (Some((Point::new(at.x, at.y), now)), None);
        }
        let is_answer =
            |(told, at): (Point, Instant)| now <= at + ANSWER && told.distance(here) <= CORRECTION;
        if self.told.is_some_and(is_answer) && self.taken.replace(here) != Some(here) {
            self.count += 1;
        }
    }

    pub(super) const fn count(&self) -> u64 {
        self.count
    }
}
