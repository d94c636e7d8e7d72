//! Gives each robot a vertex of its own to start from. Groups of robots are drawn without regard to each other, and
//! without a roadmap.

use std::collections::BTreeMap;

use fleet_core::movement::{Floor, Roadmap, Walls};
use fleet_core::{Place, Pose};

use super::roadmap::nearest;
use crate::scenario::{Scenario, Site};

/// A note names this many pairs of robots, and counts the others.
const NAMED: usize = 3;
/// Discs that overlap by fewer metres only touch.
const TOUCH: f64 = 1e-6;

/// Moves each robot to its nearest vertex or, if an earlier robot is in the way there, to the nearest free one. `rooms` has the
/// radius that each robot holds, if the scenario says so.
///
/// # Errors
/// If the roadmap is full. The text continues the words "traffic control".
pub(super) fn spread(
    scenario: &mut Scenario,
    site: Option<&Site>,
    (roadmap, walls): (&Roadmap, &Walls),
    rooms: &[f64],
) -> Result<(), String> {
    let robots = &mut scenario.robots;
    let (count, points) = (
        robots.len(),
        robots.iter().map(|named| named.robot.pose().place.point()),
    );
    let points: Vec<_> = points.map(Option::unwrap_or_default).collect();
    // By vertex: the robot that leaves no room there.
    let mut taken = BTreeMap::<u32, usize>::new();
    let (mut starts, mut pushed) = (Vec::new(), Vec::new());
    let is_large = |robot: usize| {
        rooms
            .get(robot)
            .is_some_and(|room| *room > roadmap.radius() + TOUCH)
    };
    let fits =
        |robot: usize, vertex| !is_large(robot) || walls.has_room([roadmap.point(vertex); 2], rooms[robot]);
    // The conflicts of the roadmap are only those of usual robots.
    let has_large = (0..count).any(is_large);
    let too_near = |robot: usize, vertex: u32, starts: &[(usize, u32)]| {
        let is_near = |(other, its): &&(usize, u32)| {
            roadmap.point(vertex).distance(roadmap.point(*its)) < rooms[robot] + rooms[*other] - TOUCH
        };
        starts
            .iter()
            .take_while(|_| has_large)
            .find(is_near)
            .map(|(other, _)| *other)
    };
    for (robot, point) in points.iter().enumerate() {
        let vertex = nearest(roadmap, *point, |vertex| fits(robot, vertex))
            .ok_or_else(|| format!("needs free floor for {}: change the map", robots[robot].name))?;
        match taken
            .get(&vertex)
            .copied()
            .or_else(|| too_near(robot, vertex, &starts))
        {
            Some(other) => pushed.push((robot, other)),
            None => {
                take(&mut taken, roadmap, vertex, robot);
                starts.push((robot, vertex));
            }
        }
    }
    for &(robot, other) in &pushed {
        let is_free = |vertex| {
            !taken.contains_key(&vertex)
                && roadmap.is_connected(vertex)
                && fits(robot, vertex)
                && too_near(robot, vertex, &starts).is_none()
        };
        let vertex = nearest(roadmap, points[robot], is_free).ok_or_else(|| {
            let place = site.map(|site| format!(" around {}", site.describe(points[robot])));
            let place = place.unwrap_or_default();
            format!(
                "needs a vertex for each of {count} robots, but {} starts where {} does, and none is free{place}: \
                 take fewer robots",
                robots[robot].name, robots[other].name
            )
        })?;
        take(&mut taken, roadmap, vertex, robot);
        starts.push((robot, vertex));
    }
    for (robot, vertex) in starts {
        let robot = &mut robots[robot].robot;
        let pose = Pose::new(Place::Point(roadmap.point(vertex)), robot.pose().heading());
        robot.moved(pose).map_err(|invalid| invalid.to_string())?;
    }
    if !pushed.is_empty() {
        let pair =
            |&(robot, other): &(usize, usize)| format!("{} for {}", robots[robot].name, robots[other].name);
        let mut pairs: Vec<String> = pushed.iter().take(NAMED).map(pair).collect();
        pairs.extend((pushed.len() > NAMED).then(|| format!("and {} more", pushed.len() - NAMED)));
        let pairs = pairs.join(", ");
        scenario.notes.push(format!(
            "robots that would start in one place make room, and start at the nearest free vertex: {pairs}"
        ));
    }
    Ok(())
}

fn take(taken: &mut BTreeMap<u32, usize>, roadmap: &Roadmap, vertex: u32, robot: usize) {
    taken.insert(vertex, robot);
    for floor in roadmap.conflicts(Floor::Vertex(vertex)) {
        if let Floor::Vertex(near) = floor {
            taken.entry(*near).or_insert(robot);
        }
    }
}
