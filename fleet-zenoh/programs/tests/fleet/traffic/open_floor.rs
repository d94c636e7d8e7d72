//! Robots on the open floor of an occupancy map: exact stops, and room to steer.

use std::f64::consts::PI;
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::sync::mpsc::channel;
use std::thread;
use std::time::{Duration, Instant};

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::hall::{Hall, site_file};
use super::{TRAFFIC, errand};
use crate::bodies::SocketPath;
use crate::processes::{LONG, err, folder, program, until};

/// The radius and the tolerance, and one cell of the map.
const ROOM: f64 = 0.5;

/// Writes the map of an empty hall of 16 m by 10 m.
pub(super) fn empty(folder: &Path) -> PathBuf {
    let image = [b"P5\n160 100\n255\n".as_slice(), &[254; 160 * 100]].concat();
    fs::write(folder.join("hall.pgm"), image).unwrap();
    let yaml = "image: hall.pgm\nresolution: 0.1\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.2\n";
    fs::write(folder.join("hall.yaml"), yaml).unwrap();
    let places = [("west", 3.0, 4.0), ("east", 13.0, 6.0)];
    site_file(folder, &folder.join("hall.yaml"), places)
}

#[test]
fn a_stop_is_accepted_and_reached_wherever_the_robot_has_room() {
    let settings = format!("robot.speed = 4.0\n{TRAFFIC}robots = 1\n");
    let mut hall = Hall::open("traffic-stops", empty, &settings);
    hall.start_robot("r1", "west", &[]);
    let mut draw = Xoshiro256PlusPlus::seed_from_u64(1);
    let mut point = || [16.0, 10.0].map(|side: f64| draw.random_range(ROOM..side - ROOM));
    let corners = [[ROOM, ROOM], [16.0 - ROOM, 10.0 - ROOM]];
    let points = Vec::from_iter(corners.into_iter().chain((0..200).map(|_| point())));
    let (visited, later) = points.split_at(6);

    let stop = |[x, y]: &[f64; 2]| json!({"x": x, "y": y});
    let task = |(k, at)| json!({"id": format!("t{k}"), "stops": [stop(at)], "release": 4e9});
    hall.submit(later.iter().enumerate().map(task));
    hall.submit([json!({"id": "tour", "stops": Vec::from_iter(visited.iter().map(stop))})]);
    hall.until_done(1);
    let poses = hall.poses("r1");
    for [x, y] in visited {
        let offs = poses.iter().map(|(_, at)| (at[0] - x).hypot(at[1] - y));
        let off = offs.fold(f64::INFINITY, f64::min);
        assert!(off < 0.01, "{off} m from ({x}, {y})");
    }
}

/// A drive on which the body swerves to its left.
struct Swerve {
    id: Value,
    from: [f64; 2],
    to: [f64; 2],
    width: f64,
    ticks: u32,
}

impl Swerve {
    fn length(&self) -> f64 {
        (self.to[0] - self.from[0]).hypot(self.to[1] - self.from[1])
    }

    /// Moves on by 5 cm. Returns the position, and whether that is the end.
    fn tick(&mut self) -> ([f64; 2], bool) {
        self.ticks += 1;
        let length = self.length().max(1e-6);
        let share = (0.05 * f64::from(self.ticks) / length).min(1.0);
        let aside = self.width * (PI * share).sin() / length;
        let [x, y] = [0, 1].map(|k| self.to[k] - self.from[k]);
        let at = [
            self.from[0] + share * x - aside * y,
            self.from[1] + share * y + aside * x,
        ];
        (at, share >= 1.0)
    }
}

/// Plays a body that wants 0.8 m of leeway, and swerves on each drive across the hall. Returns the most leeway that it got,
/// and its widest swerve.
fn swerves(name: &str, settings: &str) -> (f64, f64) {
    let settings = format!("robot.silence = 10.0\n{settings}{TRAFFIC}robots = 1\nparking = ['west']\n");
    let (mut hall, socket) = (Hall::open(name, empty, &settings), SocketPath::new(name));
    hall.start_robot(
        "cart",
        "west",
        &[&format!("--body=socket:{}", socket.0.display())],
    );
    hall.submit([errand("across", "cart", "east", 0.0)]);
    let mut stream = until("`robot` listens", || UnixStream::connect(&socket.0).ok());
    let ((sender, lines), reader) = (channel::<Value>(), BufReader::new(stream.try_clone().unwrap()));
    thread::spawn(move || {
        let mut lines = reader.lines().map_while(Result::ok);
        lines.try_for_each(|line| sender.send(line.parse().unwrap()))
    });
    let mut send = |line: Value| stream.write_all(format!("{line}\n").as_bytes()).unwrap();
    send(
        json!({"hello": 1, "stops_itself": true, "radius": 0.4, "pose_error": 0.05, "leeway": 0.8, "braking": 4.0}),
    );

    let (mut at, mut drive, began) = ([3.0, 4.0], None::<Swerve>, Instant::now());
    let (mut most, mut widest, mut seq) = (0.0_f64, 0.0_f64, 0_u64);
    loop {
        assert!(began.elapsed() < LONG, "at {at:?}: {}", hall.said("cart"));
        for line in lines.try_iter() {
            match line["do"].as_str() {
                Some("drive") => {
                    let [x, y, leeway] = ["x", "y", "leeway"].map(|key| line[key].as_f64().unwrap());
                    let width = (0.7 * leeway).min((x - at[0]).hypot(y - at[1]) / 4.0);
                    (most, widest) = (most.max(leeway), widest.max(width));
                    drive = Some(Swerve {
                        id: line["id"].clone(),
                        from: at,
                        to: [x, y],
                        width,
                        ticks: 0,
                    });
                }
                Some("halt") => assert!(drive.is_none(), "halted at {at:?}: {}", hall.said("cart")),
                Some("work") => {
                    assert!((at[0] - 13.0).hypot(at[1] - 6.0) <= 0.1, "{at:?}");
                    return (most, widest);
                }
                _ => {}
            }
        }
        let has_arrived;
        (at, has_arrived) = drive.as_mut().map_or((at, false), Swerve::tick);
        seq += 1;
        send(json!({"seq": seq, "pose": [at[0], at[1], 0]}));
        if let Some(ended) = drive.take_if(|_| has_arrived) {
            send(json!({"id": ended.id, "is": "done"}));
        }
        thread::sleep(Duration::from_millis(50)); // the body's tick
    }
}

#[test]
fn a_body_gets_its_leeway_with_its_drives_and_steers_within_it_without_a_halt() {
    let (leeway, widest) = swerves("traffic-leeway", "");
    assert!(leeway == 0.8 && widest > 0.5, "{leeway} m, {widest} m");
}

#[test]
fn the_settings_override_what_a_body_states() {
    let (leeway, widest) = swerves("traffic-override", "robot.leeway = 0.5\n");
    assert!(leeway == 0.5 && widest > 0.3, "{leeway} m, {widest} m");
}

#[test]
fn a_wrong_size_is_named_before_a_file_is_written() {
    let folder = folder("traffic-wrong-size");
    for key in [
        "radius",
        "loaded_radius",
        "dock",
        "pose_error",
        "leeway",
        "braking",
    ] {
        fs::write(folder.join("bad.toml"), format!("robot.{key} = -1.0")).unwrap();
        let mut command = program("robot");
        command
            .current_dir(&folder)
            .args(["--id", "r1", "--config", "bad.toml"]);
        let said = err(&command.output().unwrap());
        assert!(
            said.contains(&format!("robot.{key}: must")) && said.contains("but is -1"),
            "{said}"
        );
        assert!(!folder.join("fleet-data").exists(), "{key}");
    }
}
