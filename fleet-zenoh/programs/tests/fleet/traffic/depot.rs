//! A day's faults in a few minutes, on the depot of Nav2. `.ci/release traffic` runs this.

use std::path::{Path, PathBuf};
use std::time::Instant;

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use super::hall::{Hall, delivery, site_file};
use super::{RADIUS, TRAFFIC};
use crate::processes::until;

const ROBOTS: usize = 20;
const DELIVERIES: usize = 200;
const KILLS: usize = 10;
/// So many deliveries are submitted ahead, so that robots drive whenever a leader dies.
const AHEAD: usize = 40;

/// At the gates in the west, along the north wall, and before the shelves.
const STATIONS: [(f64, f64); 14] = [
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

/// Two rows along the walls of the open hall.
fn parking(k: usize) -> (String, f64, f64) {
    let y = if k < ROBOTS / 2 { 1.5 } else { 13.5 };
    (format!("p{k}"), 1.2 + 1.05 * (k % (ROBOTS / 2)) as f64, y)
}

#[test]
#[ignore = "takes minutes, and needs the published maps in FLEET_DATA"]
fn twenty_robots_deliver_on_the_depot_while_leaders_and_a_robot_die() {
    let data = PathBuf::from(std::env::var_os("FLEET_DATA").expect("FLEET_DATA names the published maps"));
    let stations = STATIONS.iter().enumerate();
    let stations = stations.map(|(k, (x, y))| (format!("s{k}"), *x, *y));
    let places = stations.chain((0..ROBOTS).map(parking));
    let map = |folder: &Path| site_file(folder, &data.join("maps/nav2/depot.yaml"), places);
    let names = Vec::from_iter((0..ROBOTS).map(|k| parking(k).0));
    let settings = format!("robot.speed = 1.5\n{TRAFFIC}robots = {ROBOTS}\nparking = {names:?}\n");
    let mut hall = Hall::open("traffic-depot", map, &settings);
    for (k, place) in names.iter().enumerate() {
        hall.start_robot(&format!("r{k}"), place, &[]);
    }
    until("grants start", || hall.floor().started.then_some(()));

    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let mut deliveries = (0..DELIVERIES).map(|k| {
        let from = random.random_range(0..STATIONS.len());
        let to = (from + random.random_range(1..STATIONS.len())) % STATIONS.len();
        delivery(&format!("d{k}"), &format!("s{from}"), &format!("s{to}"))
    });
    let (begun, batch) = (Instant::now(), (DELIVERIES - AHEAD) / KILLS);
    hall.submit(deliveries.by_ref().take(AHEAD));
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
            println!("{} died near {:?}, and is removed", driving.robot, driving.way[0]);
        }
    }
    hall.until_done(DELIVERIES);
    let closest = hall.closest();
    println!(
        "{DELIVERIES} deliveries in {:.0?}; in {} poses, robots came no nearer than {:.3} m",
        begun.elapsed(),
        closest.poses,
        closest.metres
    );
    assert!(closest.metres >= 2.0 * RADIUS, "{closest:?}");
}
