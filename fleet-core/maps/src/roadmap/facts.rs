//! What people are told of a roadmap.

use std::fmt;

use fleet_core::movement::Flaw;
use serde::Serialize;

use super::SiteRoadmap;

/// Items of a list that the text shows.
const SHOWN: usize = 5;

/// The size of a roadmap, and for how many robots it has room. It displays as lines for people.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct RoadmapFacts {
    radius: f64,
    vertices: usize,
    lanes: usize,
    core_vertices: usize,
    dead_ends: usize,
    dead_end_vertices: usize,
    unreached: Vec<Unreached>,
    /// `None` if a condition fails.
    robots: Option<usize>,
    /// What the core has room for, whether or not the other conditions hold.
    robots_in_core: usize,
    /// The ends of the lane behind which there is the least room.
    bottleneck: Option<[Position; 2]>,
    cut_off: Vec<Position>,
    in_the_way: Vec<Position>,
}

#[derive(Clone, PartialEq, Debug, Serialize)]
struct Unreached {
    name: String,
    why: &'static str,
}

#[derive(Clone, PartialEq, Debug, Serialize)]
struct Position {
    x: f64,
    y: f64,
    level: Option<String>,
    place: Option<String>,
}

impl SiteRoadmap {
    /// Counts the parts of the roadmap, and finds its [capacity](fleet_core::movement::Roadmap::capacity).
    pub fn facts(&self) -> RoadmapFacts {
        let (roadmap, layout) = (self.roadmap(), &self.map.network().layout);
        let position = |vertex: u32| {
            let at = self.map.locate(roadmap.point(vertex));
            Position {
                x: at.point.x(),
                y: at.point.y(),
                level: at.level.map(str::to_owned),
                place: at.name.map(str::to_owned),
            }
        };
        let unreached = layout.places.iter().filter_map(|place| {
            let why = match self.stops.get(&place.spot) {
                Some(vertex) if roadmap.is_connected(*vertex) => return None,
                Some(_) => "no way leads there and back",
                None if layout.levels[place.spot.level].grid.is_some() => "the robot has no room there",
                None => "it is too far from all lanes",
            };
            let name = place.name.clone();
            Some(Unreached { name, why })
        });
        let (capacity, mut cut_off, mut in_the_way) = (roadmap.capacity(), Vec::new(), Vec::new());
        for flaw in &capacity.flaws {
            match *flaw {
                Flaw::CutOff(vertex) => cut_off.push(position(vertex)),
                Flaw::InTheWay(vertex, _) => in_the_way.push(position(vertex)),
                _ => {}
            }
        }
        let vertices = || 0..roadmap.vertex_count() as u32;
        let bottleneck = capacity.bottleneck.map(|lane| roadmap.lane(lane));
        RoadmapFacts {
            // A sum such as 0.2 + 0.1 has too many digits to read.
            radius: (roadmap.radius() * 1e6).round() / 1e6,
            vertices: roadmap.vertex_count(),
            lanes: roadmap.lane_count(),
            core_vertices: vertices().filter(|vertex| roadmap.is_core(*vertex)).count(),
            dead_ends: roadmap.dead_end_count(),
            dead_end_vertices: vertices().filter_map(|vertex| roadmap.dead_end(vertex)).count(),
            unreached: unreached.collect(),
            robots: capacity.flaws.is_empty().then_some(capacity.robots),
            robots_in_core: capacity.robots,
            bottleneck: bottleneck.map(|lane| [lane.from, lane.to].map(position)),
            cut_off,
            in_the_way,
        }
    }
}

impl fmt::Display for RoadmapFacts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "roadmap for robots with a radius of {} m", self.radius)?;
        write!(
            f,
            "\n  vertices: {}, lanes (each direction counts): {}",
            self.vertices, self.lanes
        )?;
        write!(f, "\n  vertices in the core: {}", self.core_vertices)?;
        write!(
            f,
            "\n  dead ends: {}, vertices in them: {}",
            self.dead_ends, self.dead_end_vertices
        )?;
        list(f, "places that it does not reach", &self.unreached)?;
        write!(f, "\n  robots that can always make way for each other: ")?;
        match self.robots {
            Some(robots) => write!(f, "{robots}")?,
            None if self.core_vertices == 0 => write!(f, "not known; there is no loop on which to pass")?,
            None => write!(f, "not known; the core has room for {}", self.robots_in_core)?,
        }
        if let Some([from, to]) = &self.bottleneck {
            write!(
                f,
                "\n    one-way lanes leave the least room behind the lane from {from} to {to}"
            )?;
        }
        if !self.cut_off.is_empty() {
            list(f, "vertices with no way there and back", &self.cut_off)?;
        }
        if !self.in_the_way.is_empty() {
            list(
                f,
                "vertices where a robot blocks another vertex or lane",
                &self.in_the_way,
            )?;
        }
        Ok(())
    }
}

fn list(f: &mut fmt::Formatter<'_>, title: &str, items: &[impl fmt::Display]) -> fmt::Result {
    write!(f, "\n  {title}: {}", items.len())?;
    for item in items.iter().take(SHOWN) {
        write!(f, "\n    {item}")?;
    }
    if items.len() > SHOWN {
        write!(f, "\n    ... (--json has all)")?;
    }
    Ok(())
}

/// A name from a file must not steer the terminal.
fn plain(name: &str) -> String {
    name.replace(char::is_control, " ")
}

impl fmt::Display for Unreached {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", plain(&self.name), self.why)
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(place) = &self.place {
            write!(f, "{} ", plain(place))?;
        }
        write!(f, "({:.2}, {:.2})", self.x, self.y)?;
        self.level
            .iter()
            .try_for_each(|level| write!(f, " on {}", plain(level)))
    }
}
