//! The ways of simulated bodies without traffic control.

use std::f64::consts::FRAC_PI_2;

use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::travel::Dynamics;
use fleet_core::{Place, Point, Travel};
use fleet_maps::{QuickWays, SiteMap};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::{parse, read, sample, text};

fn ideal(map: &SiteMap) -> QuickWays {
    QuickWays::new(Box::new(map.travel()), map)
}

fn braking(map: &SiteMap) -> QuickWays {
    ideal(map).with_dynamics(Dynamics::new(0.5, 1.5).unwrap(), 1.0)
}

fn samples(way: &[Point]) -> impl Iterator<Item = Point> {
    way.windows(2).flat_map(|line| {
        let mix = |a: f64, b: f64, k| a + (b - a) * f64::from(k) / 500.0;
        (0..=500).map(move |k| Point::new(mix(line[0].x(), line[1].x(), k), mix(line[0].y(), line[1].y(), k)))
    })
}

#[test]
fn straight_lines_touch_no_wall_and_no_keep_out_area() {
    let (mut random, mut points) = (Xoshiro256PlusPlus::seed_from_u64(1), [0, 0]);
    for radius in [0.0, 0.5] {
        let [walls, mask] = [(); 2].map(|()| {
            let cells = (0..1600).map(|_| if random.random_bool(0.03) { "0 " } else { "1 " });
            format!("P2 40 40 1 {}", cells.collect::<String>())
        });
        let site = format!("file = 'hall.yaml'\nkeep_out = 'mask.yaml'\nradius = {radius:?}");
        let of_mask = text("hall.yaml").replace("hall", "mask");
        let files = [
            ("site.toml", &site),
            ("hall.pgm", &walls),
            ("mask.pgm", &mask),
            ("mask.yaml", &of_mask),
        ];
        let map = read(&files.map(|(name, text)| (name, text.as_bytes()))).unwrap();
        for mut ways in [ideal(&map), braking(&map)] {
            for _ in 0..200 {
                let [from, to] = [(); 2]
                    .map(|()| Place::at(random.random_range(-5.0..15.0), random.random_range(-3.0..17.0)));
                let is_free = |way: &Vec<Point>| samples(way).all(|point| map.check(point.into()).is_ok());
                let Some(shortest) = map.travel().path(from, to).filter(is_free) else {
                    continue;
                };
                let way = ways.path(from, to).unwrap();
                assert!(is_free(&way), "{way:?}");
                assert_eq!((way.first(), way.last()), (shortest.first(), shortest.last()));
                points = [points[0] + way.len(), points[1] + shortest.len()];
                assert_eq!(ways.paths(from, to), Some(vec![way]));
            }
        }
    }
    assert!(2 * points[0] < points[1], "{points:?}");
}

#[test]
fn a_body_that_brakes_takes_the_lanes_with_fewer_bends_if_it_may() {
    let map = parse(
        r#"{"vertices": [{"x":0,"y":0}, {"x":2,"y":1}, {"x":4,"y":0}, {"x":6,"y":1}, {"x":8,"y":0}, {"x":4,"y":-4}],
        "edges": [{"from":0,"to":1}, {"from":1,"to":2}, {"from":2,"to":3}, {"from":3,"to":4},
                  {"from":0,"to":5,"one_way":true}, {"from":5,"to":4}]}"#,
    );
    let (west, south, east) = (Point::new(0.0, 0.0), Point::new(4.0, -4.0), Point::new(8.0, 0.0));
    let way =
        |mut ways: QuickWays, from: Point, to: Point| ways.path_facing(from.into(), 0.0, to.into()).unwrap();
    assert_eq!(way(braking(&map), west, east), [west, south, east]);
    assert_eq!(way(braking(&map), east, west).len(), 5);
    assert_eq!(way(ideal(&map), west, east).len(), 5);
    let mut door = Resource::new("door", Kind::Door);
    door.regions.push(Region::between(south, south).grown(0.5));
    assert_eq!(way(braking(&map).with_resources(&[door]), west, east).len(), 5);
}

#[test]
fn on_a_grid_a_body_sets_out_as_it_faces_and_turns_once() {
    let mut ways = braking(&parse("type octile\nheight 3\nwidth 3\nmap\n...\n...\n...\n"));
    let (from, to) = (Point::new(0.5, 0.5), Point::new(2.5, 2.5));
    for (heading, bend) in [(0.0, Point::new(2.5, 0.5)), (FRAC_PI_2, Point::new(0.5, 2.5))] {
        assert_eq!(
            ways.path_facing(from.into(), heading, to.into()).unwrap(),
            [from, bend, to]
        );
    }
}

#[test]
fn a_way_over_two_levels_keeps_its_lift() {
    let map = SiteMap::open(sample("floors.toml")).unwrap();
    let (from, to) = (
        Point::new(-2.0, 2.0),
        map.point(Some("upper"), Point::new(-2.0, 1.0)).unwrap(),
    );
    let [lower, upper] = ["lift-0", "lift-1"].map(|name| map.place(name).unwrap());
    assert_eq!(
        braking(&map).paths(from.into(), to.into()).unwrap(),
        [[from, lower], [upper, to]]
    );
}
