//! Roadmaps, against geometry and against searches that try everything.

use std::collections::BTreeSet;

use fleet_core::Point;
use fleet_core::movement::{Flaw, Floor, Roadmap, RoadmapBuilder};
use fleet_core::travel::{GridMap, RoadMapSpec};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

fn grid(rows: &[&str]) -> GridMap {
    GridMap::from_fn(rows[0].len() as u32, rows.len() as u32, |cell| {
        rows[cell.row as usize].as_bytes()[cell.column as usize] == b'.'
    })
    .unwrap()
}

/// Straight roads: their ends, and whether they are one-way.
fn roads(points: &[(f64, f64)], edges: &[(u32, u32, bool)], radius: f64) -> Roadmap {
    let mut spec = RoadMapSpec::default();
    spec.vertices
        .extend(points.iter().map(|&(x, y)| Point::new(x, y)));
    for &(from, to, one_way) in edges {
        let length = spec.vertices[from as usize].distance(spec.vertices[to as usize]);
        match one_way {
            true => spec.one_way(from, to, length),
            false => spec.two_way(from, to, length),
        }
    }
    Roadmap::of_roads(&spec, radius).unwrap()
}

fn vertices(map: &Roadmap) -> std::ops::Range<u32> {
    0..map.vertex_count() as u32
}

fn lanes(map: &Roadmap) -> std::ops::Range<u32> {
    0..map.lane_count() as u32
}

/// Up to `most` vertices in a square of 4 m, with roads that may bend, and some rides.
fn drawn(rng: &mut Xoshiro256PlusPlus, most: u32, radius: f64) -> Roadmap {
    let mut builder = RoadmapBuilder::new(radius).unwrap();
    let offset = [0.0, -2.0, 5e6][rng.random_range(0..3)];
    let point = |rng: &mut Xoshiro256PlusPlus| {
        Point::new(
            offset + rng.random_range(0.0..4.0),
            offset + rng.random_range(0.0..4.0),
        )
    };
    let (count, one_way) = (
        rng.random_range(2..=most),
        [0.0, 0.3, 1.0][rng.random_range(0..3)],
    );
    for _ in 0..count {
        builder.vertex(point(rng)).unwrap();
    }
    for _ in 0..rng.random_range(count..=2 * count) {
        let (from, to) = (rng.random_range(0..count), rng.random_range(0..count));
        let bends = Vec::from_iter(rng.random_bool(0.2).then(|| point(rng)));
        let by_lift = rng.random_bool(0.05);
        for (from, to) in [(from, to), (to, from)]
            .into_iter()
            .take(if rng.random_bool(one_way) { 1 } else { 2 })
        {
            match by_lift {
                true => builder.ride(from, to, 20.0).unwrap(),
                false => builder.road(from, to, &bends, 1.0).unwrap(),
            }
        }
    }
    builder.build().unwrap()
}

/// Points of the floor, at most 4 cm apart.
fn samples(map: &Roadmap, floor: Floor) -> Vec<Point> {
    let k = match floor {
        Floor::Vertex(vertex) => return vec![map.point(vertex)],
        Floor::Lane(lane) => lane,
        _ => unreachable!(),
    };
    let lane = map.lane(k);
    let mut points = [&[map.point(lane.from)], map.bends(k), &[map.point(lane.to)]].concat();
    for end in 1..if lane.by_lift { 0 } else { points.len() } {
        let (a, b) = (points[end - 1], points[end]);
        let steps = (a.distance(b) / 0.04) as u32 + 1;
        let shares = (1..steps).map(|step| f64::from(step) / f64::from(steps));
        points.extend(shares.map(|s| Point::new(a.x() + s * (b.x() - a.x()), a.y() + s * (b.y() - a.y()))));
    }
    points
}

#[test]
fn floor_conflicts_if_and_only_if_discs_on_it_overlap() {
    let mut counts = [0, 0];
    for seed in 0..40 {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let radius = rng.random_range(0.1..0.7);
        let map = drawn(&mut rng, 5, radius);
        let floors = vertices(&map)
            .map(Floor::Vertex)
            .chain(lanes(&map).map(Floor::Lane));
        let floors: Vec<_> = floors.map(|floor| (floor, samples(&map, floor))).collect();
        for (k, (a, ours)) in floors.iter().enumerate() {
            assert!(map.conflicts(*a).is_sorted_by(|a, b| a < b) && !map.conflicts(*a).contains(a));
            for (b, theirs) in &floors[..k] {
                let pairs = ours.iter().flat_map(|p| theirs.iter().map(|q| p.distance(*q)));
                let gap = pairs.fold(f64::INFINITY, f64::min) - 2.0 * radius;
                let conflicts = map.conflicts(*a).contains(b);
                assert_eq!(conflicts, map.conflicts(*b).contains(a));
                assert!(
                    if conflicts { gap < 0.04 } else { gap > -1e-5 },
                    "seed {seed}: {a:?}, {b:?}, {gap}"
                );
                counts[usize::from(conflicts)] += 1;
            }
        }
    }
    assert!(counts.iter().all(|count| *count > 2000), "{counts:?}");
}

/// All of `among` that lanes lead to from `start`; with `any_way` also against their direction.
fn reached(map: &Roadmap, start: u32, among: &BTreeSet<u32>, any_way: bool) -> BTreeSet<u32> {
    let (mut seen, mut open) = (BTreeSet::from([start]), vec![start]);
    while let Some(at) = open.pop() {
        let ahead = map.lanes_from(at).iter().map(|lane| map.lane(*lane).to);
        let behind = map.lanes_to(at).iter().map(|lane| map.lane(*lane).from);
        let next = ahead.chain(behind.filter(|_| any_way));
        open.extend(next.filter(|next| among.contains(next) && seen.insert(*next)));
    }
    seen
}

fn without(set: &BTreeSet<u32>, vertex: u32) -> BTreeSet<u32> {
    set.iter().copied().filter(|other| *other != vertex).collect()
}

#[test]
fn core_dead_ends_and_capacity_are_what_trying_all_sets_finds() {
    let (mut cores, mut dead_ends, mut bottlenecks) = (0, 0, 0);
    for seed in 0..400 {
        // The robots are so large that no road is cut.
        let map = drawn(&mut Xoshiro256PlusPlus::seed_from_u64(seed), 8, 10.0);
        let all: BTreeSet<_> = vertices(&map).collect();
        let rides = lanes(&map).map(|lane| map.lane(lane)).filter(|lane| lane.by_lift);
        let stops: BTreeSet<_> = rides.flat_map(|ride| [ride.from, ride.to]).collect();
        let is_block = |set: &BTreeSet<u32>| {
            set.len() >= 3
                && set.is_disjoint(&stops)
                && set.iter().all(|vertex| {
                    let rest = without(set, *vertex);
                    reached(&map, *vertex, set, false) == *set
                        && reached(&map, *rest.first().unwrap(), &rest, true) == rest
                })
        };
        let sets = (0..1 << all.len()).map(|bits| vertices(&map).filter(|k| bits >> k & 1 == 1).collect());
        let right = sets
            .filter(is_block)
            .min_by_key(|set| (all.len() - set.len(), set.clone()));
        let core: BTreeSet<_> = vertices(&map).filter(|vertex| map.is_core(*vertex)).collect();
        assert_eq!(core, right.unwrap_or_default(), "seed {seed}");
        let capacity = map.capacity();
        assert_eq!(capacity.flaws.contains(&Flaw::NoCore), core.is_empty());
        let Some(&first) = core.first() else {
            assert_eq!((capacity.robots, map.dead_end_count()), (0, 0));
            continue;
        };
        for vertex in vertices(&map) {
            let is_connected = reached(&map, first, &all, false).contains(&vertex)
                && reached(&map, vertex, &all, false).contains(&first);
            assert_eq!(
                capacity.flaws.contains(&Flaw::CutOff(vertex)),
                !is_connected,
                "seed {seed}"
            );
            assert_eq!(
                map.dead_end(vertex).is_some(),
                is_connected && !core.contains(&vertex)
            );
            if let Some(mouth) = map.dead_end(vertex) {
                assert!(core.contains(&mouth));
                assert!(
                    reached(&map, mouth, &(&all - &core), true).contains(&vertex),
                    "seed {seed}"
                );
                dead_ends += 1;
            }
        }
        let room = |lane: u32| {
            let lane = map.lane(lane);
            let is_core = core.contains(&lane.from) && core.contains(&lane.to);
            is_core.then(|| reached(&map, lane.to, &without(&core, lane.from), false).len())
        };
        assert_eq!(
            Some(capacity.robots),
            lanes(&map).filter_map(room).min(),
            "seed {seed}"
        );
        let lowered = Some(capacity.robots).filter(|robots| robots + 1 < core.len());
        assert_eq!(capacity.bottleneck.and_then(room), lowered);
        cores += 1;
        bottlenecks += usize::from(lowered.is_some());
    }
    assert!(
        cores > 80 && dead_ends > 40 && bottlenecks > 10,
        "{cores} {dead_ends} {bottlenecks}"
    );
}

#[test]
fn a_grid_has_a_vertex_in_each_free_cell() {
    let map = Roadmap::of_grid(&grid(&["....@.", "..@.@@", ".@@..@"]), 0.5).unwrap();
    assert_eq!((map.vertex_count(), map.lane_count()), (11, 20));
    assert_eq!(map.point(5), Point::new(0.5, 1.5));
    assert_eq!(map.vertex_at(Point::new(0.5, 1.5)), Some(5));
    assert_eq!(map.vertex_at(Point::new(0.6, 1.5)), None);
    assert_eq!(
        Vec::from_iter(vertices(&map).filter(|vertex| map.is_core(*vertex))),
        [0, 1, 5, 6]
    );
    assert_eq!(
        [8, 10, 4, 0].map(|vertex| map.dead_end(vertex)),
        [Some(5), Some(1), None, None]
    );
    assert_eq!(map.dead_end_count(), 2);
    // Discs as wide as a cell only touch.
    assert_eq!(
        (map.capacity().robots, map.capacity().flaws),
        (3, vec![Flaw::CutOff(4)])
    );

    let wide = Roadmap::of_grid(&grid(&["..", ".."]), 0.51).unwrap();
    assert_eq!(wide.capacity().flaws[0], Flaw::InTheWay(0, Floor::Vertex(1)));
}

#[test]
fn a_road_is_cut_evenly_and_keeps_its_length_and_direction() {
    let mut spec = RoadMapSpec::default();
    let [a, b, c] = [(0.0, 0.0), (4.5, 0.0), (4.5, 2.0)].map(|(x, y)| spec.vertex(Point::new(x, y)));
    spec.two_way(a, b, 9.0);
    spec.one_way(c, b, 2.0);
    let map = Roadmap::of_roads(&spec, 0.45).unwrap();
    assert_eq!((map.vertex_count(), map.lane_count()), (7, 10));
    let first = map.lane(map.lanes_from(a)[0]);
    assert_eq!(
        (map.point(first.to), first.length),
        (Point::new(1.125, 0.0), 2.25)
    );
    assert_eq!((map.lanes_from(c).len(), map.lanes_to(c).len()), (1, 0));
    assert_eq!(map.capacity().flaws[..2], [Flaw::NoCore, Flaw::CutOff(c)]);
}

#[test]
fn no_robot_waits_on_a_crossing_but_close_lanes_are_in_the_way() {
    let corners = [(0.0, 0.0), (10.0, 0.0), (10.0, 10.0), (0.0, 10.0)];
    let eight = roads(
        &corners,
        &[(0, 2, true), (2, 1, true), (1, 3, true), (3, 0, true)],
        0.45,
    );
    assert_eq!(eight.capacity().flaws, []);
    assert_eq!(eight.capacity().robots, eight.vertex_count() - 1);
    let crossing: Vec<_> = lanes(&eight)
        .map(Floor::Lane)
        .filter(|lane| {
            samples(&eight, *lane)
                .iter()
                .any(|point| point.distance(Point::new(5.0, 5.0)) < 0.1)
        })
        .collect();
    assert_eq!(crossing.len(), 2);
    assert!(eight.conflicts(crossing[0]).contains(&crossing[1]));

    let corners = [(0.0, 0.0), (20.0, 0.0), (20.0, 0.8), (0.0, 0.8)];
    let narrow = roads(
        &corners,
        &[(0, 1, true), (1, 2, true), (2, 3, true), (3, 0, true)],
        0.45,
    );
    assert_eq!((narrow.vertex_count(), narrow.capacity().flaws.len()), (42, 42));
}

#[test]
fn a_ride_is_not_cut_and_passes_over_what_lies_between() {
    let mut builder = RoadmapBuilder::new(0.3).unwrap();
    let [low, between, high] = [0.0, 32.0, 64.0].map(|x| builder.vertex(Point::new(x, 0.0)).unwrap());
    builder.ride(low, high, 20.0).unwrap();
    let map = builder.build().unwrap();
    assert_eq!(
        (map.vertex_count(), map.lane_count(), map.lane(0).by_lift),
        (3, 1, true)
    );
    assert_eq!(
        map.conflicts(Floor::Lane(0)),
        [Floor::Vertex(low), Floor::Vertex(high)]
    );
    assert_eq!(map.conflicts(Floor::Vertex(between)), []);
}

#[test]
fn what_is_wrong_or_too_large_is_refused() {
    let open = |side| GridMap::from_fn(side, side, |_| true).unwrap();
    let refusal = |side, radius| Roadmap::of_grid(&open(side), radius).unwrap_err().to_string();
    assert_eq!(refusal(2, 0.0), "radius: must be from 0.01 to 100, but is 0");
    assert_eq!(
        refusal(2, f64::NAN),
        "radius: must be a finite number, but is NaN"
    );
    assert_eq!(
        refusal(501, 0.3),
        "vertices: has 251001, more than the 250000 allowed"
    );
    assert!(refusal(100, 100.0).contains("too many conflicts"));

    let mut spec = RoadMapSpec::default();
    let [a, b] = [0.0, 1e9].map(|x| spec.vertex(Point::new(x, 0.0)));
    spec.two_way(a, b, 1.0);
    assert_eq!(Roadmap::of_roads(&spec, 0.3).unwrap_err().field, "vertices");
    spec.two_way(a, 2, 1.0);
    assert_eq!(Roadmap::of_roads(&spec, 0.3).unwrap_err().field, "edges[1].to");
    assert_eq!(
        Roadmap::of_roads(&RoadMapSpec::default(), 0.3)
            .unwrap()
            .capacity()
            .flaws,
        [Flaw::NoCore]
    );
}

/// The vertices to which a robot on `start` can get, if it and the robots on the bits of `others` move one at a time.
fn visited(map: &Roadmap, start: u32, others: u32) -> BTreeSet<u32> {
    let (mut seen, mut open) = (BTreeSet::from([(start, others)]), vec![(start, others)]);
    while let Some((at, others)) = open.pop() {
        let is_taken = |vertex: u32| vertex == at || others >> vertex & 1 == 1;
        let moves = lanes(map).map(|lane| map.lane(lane));
        let moves = moves.filter(|lane| is_taken(lane.from) && !is_taken(lane.to));
        let next = moves.map(|lane| match lane.from == at {
            true => (lane.to, others),
            false => (at, others ^ (1 << lane.from) ^ (1 << lane.to)),
        });
        open.extend(next.filter(|state| seen.insert(*state)));
    }
    seen.into_iter().map(|(at, _)| at).collect()
}

#[test]
fn with_as_many_robots_as_the_capacity_each_can_get_everywhere() {
    let (mut tried, mut stuck_with_more) = (0, 0);
    for seed in 0..1000 {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let map = drawn(&mut rng, 8, 10.0);
        let robots = map.capacity().robots;
        if robots == 0 || !vertices(&map).all(|vertex| map.is_connected(vertex)) {
            continue;
        }
        let mut order = Vec::from_iter(vertices(&map));
        order.sort_by_cached_key(|_| rng.random::<u32>());
        let gets_everywhere = |robots: usize| {
            let others = order[1..robots].iter().map(|vertex| 1 << vertex).sum();
            visited(&map, order[0], others).len() == map.vertex_count()
        };
        assert!(gets_everywhere(robots), "seed {seed}");
        tried += 1;
        stuck_with_more += usize::from(!gets_everywhere(robots + 1));
    }
    assert!(tried > 100 && stuck_with_more > 50, "{tried} {stuck_with_more}");
}
