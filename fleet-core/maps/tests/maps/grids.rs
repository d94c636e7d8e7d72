//! Drawn grids, against a search over all cells.

use std::collections::BTreeSet;

use fleet_core::travel::PlaceError;
use fleet_core::{Place, Point, Travel};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::reference::{Cell, clear_of, lengths, steps};
use crate::{assert_near, parse, read, text};

fn centre((x, y): Cell) -> Point {
    Point::new(f64::from(x) + 0.5, f64::from(y) + 0.5)
}

#[test]
fn ways_over_two_drawn_levels_are_shortest_and_touch_no_wall() {
    let mut compared = 0;
    for seed in 0..300 {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let (width, height, diagonal) = (rng.random_range(1..80), rng.random_range(1..30), seed % 2 == 0);
        let (density, radius) =
            [(0.3, 0.0), (0.1, 0.0), (0.01, 0.0), (0.02, 1.0), (0.005, 3.2)][seed as usize % 5];
        let cells: Vec<Cell> = (0..height)
            .rev()
            .flat_map(|y| (0..width).map(move |x| (x, y)))
            .collect();
        let (walls, open): (BTreeSet<Cell>, _) = cells.iter().partition(|_| rng.random_bool(density));
        let free = clear_of(open, &walls, radius);
        let list: Vec<Cell> = free.iter().copied().collect();
        if list.is_empty() {
            continue;
        }
        let mut draw = || (rng.random_bool(0.2), list[rng.random_range(0..list.len())]);
        let rows = |wall: &str, floor: &str| -> String {
            let row = |row: &[Cell]| {
                row.iter()
                    .map(|cell| if walls.contains(cell) { wall } else { floor })
                    .collect::<String>()
                    + "\n"
            };
            cells.chunks(width as usize).map(row).collect()
        };
        let picture = format!("P2 {width} {height} 1\n{}", rows("0 ", "1 "));
        let level = match diagonal {
            true => {
                "image: picture\nresolution: 1\norigin: [0, 0, 0]\noccupied_thresh: 0.6\nfree_thresh: 0.2"
                    .to_owned()
            }
            false => format!(
                "type octile\nheight {height}\nwidth {width}\nmap\n{}",
                rows("@", ".")
            ),
        };
        let lift @ (x, y) = draw().1;
        let site = format!(
            "radius = {radius}\nlifts = [['a', 'b']]\nlevels = [{{ name = 'low', file = 'level' }}, {{ name = 'up', file = 'level' }}]\n\
             places.a = {{ x = {x}, y = {y} }}\nplaces.b = {{ x = {x}, y = {y}, level = 'up' }}"
        );
        let map = read(&[
            ("site", site.as_bytes()),
            ("level", level.as_bytes()),
            ("picture", picture.as_bytes()),
        ])
        .unwrap();
        let point = |(up, cell): (bool, Cell)| map.point(up.then_some("up"), centre(cell)).unwrap();
        let (mut travel, survey, start) = (map.travel(), map.survey(), draw());
        let right = lengths(start, |&(up, cell)| {
            let steps = steps(&free, cell, diagonal)
                .into_iter()
                .map(|(to, step)| ((up, to), step));
            steps
                .chain((cell == lift).then_some(((!up, cell), 20.0)))
                .collect()
        });
        for end in (0..40).map(|_| draw()) {
            let (from, to, right) = (point(start), point(end), right.get(&end).copied());
            assert_near(travel.distance(from.into(), to.into()), right);
            assert_near(travel.distance(to.into(), from.into()), right);
            assert_eq!(survey.part(from) == survey.part(to), right.is_some());
            let legs = map.route(from.into(), to.into());
            assert_near(
                legs.as_ref().map(|legs| legs.iter().map(|leg| leg.metres).sum()),
                right,
            );
            let mut at = start.1;
            for end in legs.iter().flatten().map(|leg| map.locate(leg.to).point) {
                while centre(at) != end {
                    let next = (
                        at.0 + (end.x() as i32 - at.0).signum(),
                        at.1 + (end.y() as i32 - at.1).signum(),
                    );
                    assert!(
                        steps(&free, at, diagonal).iter().any(|(cell, _)| *cell == next),
                        "seed {seed}"
                    );
                    at = next;
                }
            }
            compared += usize::from(right.is_some());
        }
    }
    assert!(compared > 8_000, "{compared}");
}

#[test]
fn answers_stay_the_same_when_places_and_searches_are_forgotten() {
    for name in ["hall.yaml", "ring.geojson"] {
        let map = parse(&text(name));
        let mut travel = map.travel().with_cache_bytes(100);
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(1);
        let places: Vec<Place> = (0..5_000)
            .map(|_| Place::at(rng.random_range(-2.0..5.0), rng.random_range(-2.0..3.0)))
            .collect();
        for k in 0..12_000 {
            let (from, to) = (places[rng.random_range(0..5_000)], places[k % 3]);
            let (from, to) = if k % 2 == 0 { (from, to) } else { (to, from) };
            assert_eq!(travel.distance(from, to), map.travel().distance(from, to));
        }
    }
}

#[test]
fn a_task_may_be_near_a_wall_and_a_robot_may_believe_itself_in_one() {
    let mut travel = parse("file = 'hall.yaml'\nradius = 0.5").travel();
    let [free, near, wall] = [-2.25, -0.25, 0.25].map(|x| Place::at(x, -2.25));
    assert_eq!(
        (travel.check(near), travel.check(wall)),
        (Ok(()), Err(PlaceError::Obstacle))
    );
    assert_eq!(travel.check(Place::at(1e300, 0.0)), Err(PlaceError::Outside));
    assert_eq!(
        (travel.distance(free, near), travel.distance(free, wall)),
        (Some(2.0), None)
    );
    assert!(travel.distance(wall, free).is_some());
}

#[test]
fn a_tab_in_the_header_is_a_space() {
    let text = "type octile\nheight 1\nwidth 2\nmap\n.@\n";
    assert_eq!(parse(&text.replace(' ', "\t")).hash(), parse(text).hash());
}
