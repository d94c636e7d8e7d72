//! Long runs on published maps, while leaders and a robot die. `.ci/release traffic` runs them.

use std::path::{Path, PathBuf};
use std::time::Instant;

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use super::hall::{Hall, delivery, site_file};
use super::{RADIUS, TRAFFIC};
use crate::processes::until;

const KILLS: usize = 10;

/// The stations of the depot: at the gates in the west, along the north wall, and before the shelves.
const DEPOT: [(f64, f64); 14] = [
    (1.5, 5.5),
    (1.5, 7.5),
    (1.5, 9.5),
    (13.0, 1.5),
    (13.0, 4.5),
    (12.0, 13.8),
    (15.0, 13.8),
    (19.2, 13.8),
    (23.0, 13.8),
    (27.5, 13.8),
    (15.0, 7.2),
    (19.1, 7.2),
    (22.9, 7.2),
    (28.8, 8.0),
];

fn published(map: &str) -> PathBuf {
    PathBuf::from(std::env::var_os("FLEET_DATA").expect("FLEET_DATA names the published maps")).join(map)
}

#[test]
#[ignore = "runs in `.ci/release traffic`: it takes minutes, and needs the published maps in FLEET_DATA"]
fn twenty_robots_deliver_on_the_depot_of_nav2() {
    let stations = DEPOT
        .iter()
        .enumerate()
        .map(|(k, (x, y))| (format!("s{k}"), *x, *y));
    // Two rows along the walls of the open hall.
    let parking = (0..20).map(|k| {
        let y = if k < 10 { 1.5 } else { 13.5 };
        (format!("p{k}"), 1.2 + 1.05 * f64::from(k % 10), y)
    });
    let places = Vec::from_iter(stations.chain(parking));
    let names = Vec::from_iter(places.iter().map(|(name, ..)| name.as_str()));
    let (stations, parking) = names.split_at(DEPOT.len());
    let map = |folder: &Path| site_file(folder, &published("maps/nav2/depot.yaml"), places.clone());
    let settings = format!("robot.speed = 1.5\n{TRAFFIC}robots = 20\nparking = {parking:?}\n");
    deliver(
        Hall::open("traffic-depot", map, &settings),
        parking,
        stations,
        200,
    );
}

#[test]
#[ignore = "runs in `.ci/release traffic`: it takes minutes, and needs the published maps in FLEET_DATA"]
fn four_robots_deliver_on_three_levels_of_the_hotel_of_open_rmf() {
    let parking = [
        "cleanerbot_charger1",
        "cleanerbot_charger2",
        "tinybot_charger",
        "deliverybot_charger",
    ];
    let stations = [
        "lobby",
        "shop",
        "restaurant",
        "kitchen",
        "L2_room1",
        "L2_master_suite",
        "L2_room15",
        "L3_room1",
        "L3_master_suite",
        "L3_room15",
    ];
    let map = |_: &Path| published("maps/rmf/hotel.building.yaml");
    // The ways are long: at a robot's real speed, the run would take most of an hour.
    let settings = format!("robot.speed = 6.0\n{TRAFFIC}robots = 4\nahead = 6.0\nparking = {parking:?}\n");
    deliver(
        Hall::open("traffic-hotel", map, &settings),
        &parking,
        &stations,
        40,
    );
}

/// Starts a robot at each parking place, and lets them finish `count` deliveries between the `stations`.
fn deliver(mut hall: Hall, parking: &[&str], stations: &[&str], count: usize) {
    for (k, place) in parking.iter().enumerate() {
        hall.start_robot(&format!("r{k}"), place, &[]);
    }
    until("grants start", || hall.floor().started.then_some(()));

    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let mut deliveries = (0..count).map(|k| {
        let from = random.random_range(0..stations.len());
        let to = (from + random.random_range(1..stations.len())) % stations.len();
        delivery(&format!("d{k}"), stations[from], stations[to])
    });
    // Two deliveries for each robot are submitted ahead, so that robots drive whenever a leader dies.
    let (begun, batch) = (Instant::now(), (count - 2 * parking.len()) / KILLS);
    hall.submit(deliveries.by_ref().take(count - KILLS * batch));
    for kill in 1..=KILLS {
        hall.until_done(kill * batch);
        hall.submit(deliveries.by_ref().take(batch));
        let pause = hall.kill_leader().as_secs_f64();
        println!(
            "kill {kill}, at {:.0?}: grants went on within {pause:.2} s",
            begun.elapsed()
        );
        if kill == KILLS / 2 {
            let driving = until("a robot drives", || {
                hall.floor().robots.into_iter().find(|one| one.way.len() > 2)
            });
            hall.kill(&driving.robot);
            hall.remove(&driving.robot);
            println!(
                "{} died near {}, and is removed",
                driving.robot,
                serde_json::json!(driving.way[0])
            );
        }
    }
    hall.until_done(count);
    let closest = hall.closest();
    println!(
        "{count} deliveries in {:.0?}; in {} poses, robots came no nearer than {:.3} m",
        begun.elapsed(),
        closest.poses,
        closest.metres
    );
    assert!(closest.metres >= 2.0 * RADIUS, "{closest:?}");
}
