//! Draws the roadmaps of storms.

use crate::invalid::Invalid;
use crate::movement::{Roadmap, RoadmapBuilder};
use crate::place::Point;
use crate::sim::draw::Random;
use crate::travel::RoadMapSpec;

/// The radius of the roadmaps, and the part of it that is tolerance.
pub(super) const RADIUS: f64 = 0.3;
pub(super) const TOLERANCE: f64 = 0.05;

/// A roadmap, and the names of what is special about it.
pub(super) struct Drawn {
    pub(super) roadmap: Roadmap,
    pub(super) traits: Vec<&'static str>,
    /// Whether T3 covers the robots.
    pub(super) has_room: bool,
}

/// Draws a roadmap with a vertex for each robot. Most are such that T3 covers the robots, and many only just.
pub(super) fn draw(robots: usize, random: &mut Random) -> Drawn {
    let may_lack_room = random.chance(0.15);
    for attempt in 0.. {
        let (spec, mut traits) = lattice(2 + attempt / 4, random);
        let has_lift = random.chance(0.15);
        traits.extend(has_lift.then_some("map: lift"));
        let roadmap = build(&spec, has_lift).expect("in range");
        let capacity = roadmap.capacity();
        let has_room = capacity.flaws.is_empty() && capacity.robots >= robots;
        if roadmap.lane_count() > 0 && (has_room || (may_lack_room && starts(&roadmap).len() > robots)) {
            traits.extend((!has_room).then_some("map: too little room"));
            traits.extend((has_room && capacity.robots == robots).then_some("map: full core"));
            traits.extend((roadmap.dead_end_count() > 0).then_some("map: dead ends"));
            return Drawn {
                roadmap,
                traits,
                has_room,
            };
        }
    }
    unreachable!("the lattices grow until one has room")
}

/// With a lift, that is left of the first vertex, and leads to a corridor far away.
fn build(spec: &RoadMapSpec, has_lift: bool) -> Result<Roadmap, Invalid> {
    let mut builder = RoadmapBuilder::new(RADIUS)?;
    spec.vertices
        .iter()
        .try_for_each(|point| builder.vertex(*point).map(drop))?;
    let mut roads: Vec<_> = spec
        .edges
        .iter()
        .map(|road| (road.from, road.to, road.length, road.one_way))
        .collect();
    if has_lift {
        let [below, above, room] = [-1.0, -8.0, -10.0].map(|x| builder.vertex(Point::new(x, 0.0)));
        let (below, above) = (below?, above?);
        roads.extend([(0, below, 1.0, false), (above, room?, 2.0, false)]);
        builder.ride(below, above, 7.0)?;
        builder.ride(above, below, 7.0)?;
    }
    for (from, to, length, is_one_way) in roads {
        builder.road(from, to, &[], length)?;
        if !is_one_way {
            builder.road(to, from, &[], length)?;
        }
    }
    builder.build()
}

/// Connected vertices on which robots can all stand at once.
pub(super) fn starts(roadmap: &Roadmap) -> Vec<Point> {
    let mut points: Vec<Point> = Vec::new();
    for vertex in (0..roadmap.vertex_count() as u32).filter(|vertex| roadmap.is_connected(*vertex)) {
        let point = roadmap.point(vertex);
        // A lift holds one robot.
        let is_in_lift = roadmap
            .lanes_from(vertex)
            .iter()
            .any(|lane| roadmap.lane(*lane).by_lift);
        if !is_in_lift && points.iter().all(|other| other.distance(point) >= 2.0 * RADIUS) {
            points.push(point);
        }
    }
    points
}

/// A lattice with gaps, which leave loops and bridges. Some roads are one-way, some cross, and some lead nowhere.
fn lattice(size: u32, random: &mut Random) -> (RoadMapSpec, Vec<&'static str>) {
    let (columns, rows) = (size + random.below(3), 2 + random.below(size));
    let pitch = random.pick(&[1.0, 1.0, 1.3, 2.5]);
    let mut share = |most: f64| random.corner(0.0, most) * f64::from(random.below(2));
    let (gaps, one_way, crossings, spurs) = (share(0.4), share(0.4), share(0.5), share(0.6));
    let (mut spec, mut traits) = (RoadMapSpec::default(), Vec::new());
    for k in 0..columns * rows {
        spec.vertex(Point::new(
            f64::from(k % columns) * pitch,
            f64::from(k / columns) * pitch,
        ));
    }
    let mut roads = Vec::new();
    for k in 0..columns * rows {
        let (has_right, has_above) = (k % columns + 1 < columns, k / columns + 1 < rows);
        roads.extend((has_right && !random.chance(gaps)).then_some((k, k + 1)));
        roads.extend((has_above && !random.chance(gaps)).then_some((k, k + columns)));
        if has_right && has_above && random.chance(crossings) {
            roads.extend([(k, k + columns + 1), (k + 1, k + columns)]);
            traits.push("map: crossing lanes");
        }
    }
    for (a, b) in roads {
        let length = spec.vertices[a as usize].distance(spec.vertices[b as usize]);
        match (random.chance(one_way), random.chance(0.5)) {
            (false, _) => spec.two_way(a, b, length),
            (true, true) => spec.one_way(a, b, length),
            (true, false) => spec.one_way(b, a, length),
        }
    }
    traits.extend(
        spec.edges
            .iter()
            .any(|road| road.one_way)
            .then_some("map: one-way lanes"),
    );
    for mouth in 0..columns {
        if random.chance(spurs) {
            let length = random.corner(0.8, 3.0);
            let end = spec.vertex(Point::new(f64::from(mouth) * pitch, -length));
            spec.two_way(mouth, end, length);
        }
    }
    traits.dedup();
    (spec, traits)
}
