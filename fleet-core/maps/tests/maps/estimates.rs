//! Estimates and routes on maps that are too large to search for each place.

use fleet_core::{Place, Travel};
use fleet_maps::SiteMap;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::{assert_near, parse};

/// A floor with specks, and places all over it, also on obstacles. A wall cuts off a strip, and an empty hall lies in the middle.
fn floor(side: usize, seed: u64) -> (SiteMap, Vec<Place>) {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut text = format!("type octile\nheight {side}\nwidth {side}\nmap\n");
    for y in 0..side {
        for x in 0..side {
            let in_hall = [x, y].iter().all(|k| (side * 2 / 5..side * 3 / 5).contains(k));
            // The specks in the top rows are so dense that they close many small rooms.
            let is_speck = !in_hall && rng.random_bool(if y < side / 8 { 0.45 } else { 0.15 });
            text.push(if is_speck || x == side / 5 { '@' } else { '.' });
        }
        text.push('\n');
    }
    let mut metres = || rng.random_range(0.0..side as f64);
    (
        parse(&text),
        (0..300).map(|_| Place::at(metres(), metres())).collect(),
    )
}

fn pairs(places: &[Place]) -> impl DoubleEndedIterator<Item = (Place, Place)> {
    places[..30]
        .iter()
        .flat_map(|from| places.iter().map(|to| (*from, *to)))
}

#[test]
fn an_estimate_is_close_to_the_distance_and_never_shorter() {
    let (map, places) = floor(160, 1);
    let mut travel = map.travel();
    let (mut near, mut far) = (Vec::new(), Vec::new());
    // Few of the pairs are in the same small room, so each place also gets a neighbour.
    let beside = |place: &Place| {
        place
            .point()
            .map(|at| (*place, Place::at(at.x() + 2.0, at.y() + 1.0)))
    };
    for (from, to) in pairs(&places).chain(places.iter().filter_map(beside)) {
        let (estimate, distance) = (travel.estimate(from, to), travel.distance(from, to));
        assert_eq!(estimate.is_some(), distance.is_some(), "{from:?} to {to:?}");
        if let Some((estimate, distance)) = estimate.zip(distance) {
            assert!(
                (distance..=1.3 * distance).contains(&estimate),
                "{estimate} for {distance}"
            );
            let excess = (estimate - distance) / distance.max(1.0);
            if distance < 15.0 { &mut near } else { &mut far }.push(excess);
        }
    }
    assert!(far.iter().any(|excess| *excess > 0.001), "the map is too small");
    for excess in [near, far] {
        let mean = excess.iter().sum::<f64>() / excess.len() as f64;
        assert!(mean < 0.015, "{mean}");
    }
}

#[test]
fn an_estimate_does_not_depend_on_earlier_calls() {
    let (map, places) = floor(160, 2);
    let (mut roomy, mut forgetful) = (map.travel(), map.travel().with_cache_bytes(200_000));
    let estimates = Vec::from_iter(pairs(&places).map(|(from, to)| roomy.estimate(from, to)));
    for ((from, to), estimate) in pairs(&places).rev().zip(estimates.into_iter().rev()).step_by(3) {
        forgetful.distance(from, to);
        assert_eq!(forgetful.estimate(from, to), estimate);
    }
}

#[test]
fn on_a_small_map_an_estimate_is_the_distance() {
    let (map, places) = floor(60, 3);
    let mut travel = map.travel();
    for (from, to) in pairs(&places) {
        assert_eq!(travel.estimate(from, to), travel.distance(from, to));
    }
}

#[test]
fn a_route_on_a_large_map_is_a_shortest_one() {
    let (map, places) = floor(160, 4);
    let mut travel = map.travel();
    let centre = |place: Place| {
        place
            .point()
            .map(|point| Place::at(point.x().floor() + 0.5, point.y().floor() + 0.5))
    };
    let places = Vec::from_iter(places.into_iter().filter_map(centre));
    for (from, to) in pairs(&places).step_by(23) {
        let metres = map
            .route(from, to)
            .map(|legs| legs.iter().map(|leg| leg.metres).sum());
        assert_near(metres, travel.distance(from, to));
    }
}
