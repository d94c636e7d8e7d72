//! A vehicle that brakes, turns and stops for a pallet, and a delivery that meets one. It shares no code with the simulator.

use std::collections::VecDeque;
use std::fs;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::processes::{Fleet, folder, out, until};
use crate::traffic::TRAFFIC;

pub(crate) const WORDS: &str = "a pallet is in the way";
pub(crate) const START: [f64; 2] = [0.5, 0.5];
const PALLET: [f64; 2] = [7.3, 0.5];
/// The radii of pallet and vehicle together.
const CLEARANCE: f64 = 0.6;
const SPEED: f64 = 2.0;
const ACCELERATION: f64 = 5.0;
const TURNING_RATE: f64 = 6.0;
const TICK: f64 = 0.01;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Motion {
    Moves,
    Stands,
    Blocked,
}

pub(crate) struct Vehicle {
    pub(crate) at: [f64; 2],
    pub(crate) heading: f64,
    /// Without points it brakes.
    pub(crate) points: VecDeque<[f64; 2]>,
    /// How often it has got a further goal without a stop.
    pub(crate) grown: usize,
    pub(crate) speed: f64,
    has_pallet: bool,
    was_blocked: bool,
}

impl Vehicle {
    /// Moves on by a hundredth of a second.
    pub(crate) fn tick(&mut self) -> Motion {
        let [x, y] = self.at;
        let Some(&[mut to_x, mut to_y]) = self.points.front() else {
            self.speed = (self.speed - ACCELERATION * TICK).max(0.0);
            self.advance(self.speed * TICK);
            return if self.speed > 0.0 {
                Motion::Moves
            } else {
                Motion::Stands
            };
        };
        while let Some(&[next_x, next_y]) = self.points.get(1) {
            let ([ax, ay], [bx, by]) = ([to_x - x, to_y - y], [next_x - to_x, next_y - to_y]);
            if (ax * by - ay * bx).abs() > 1e-6 || ax * bx + ay * by < 0.0 {
                break;
            }
            self.points.pop_front();
            [to_x, to_y] = [next_x, next_y];
        }
        let left = (to_x - x).hypot(to_y - y);
        if left < 1e-6 {
            self.points.pop_front();
            self.speed = 0.0;
            return if self.points.is_empty() {
                Motion::Stands
            } else {
                Motion::Moves
            };
        }
        let turn = (to_y - y).atan2(to_x - x) - self.heading;
        let turn = turn.sin().atan2(turn.cos());
        self.heading += turn.clamp(-TURNING_RATE * TICK, TURNING_RATE * TICK);
        if turn.abs() > TURNING_RATE * TICK {
            return Motion::Moves;
        }
        let free = left.min(self.way_to_pallet());
        if free < 1e-6 {
            (self.speed, self.was_blocked) = (0.0, true);
            return Motion::Blocked;
        }
        self.speed = SPEED
            .min(self.speed + ACCELERATION * TICK)
            .min((2.0 * ACCELERATION * free).sqrt());
        self.advance(free.min(self.speed * TICK));
        Motion::Moves
    }

    fn advance(&mut self, metres: f64) {
        let (sin, cos) = self.heading.sin_cos();
        self.at = [self.at[0] + metres * cos, self.at[1] + metres * sin];
    }

    fn way_to_pallet(&self) -> f64 {
        let ((sin, cos), [x, y]) = (self.heading.sin_cos(), [0, 1].map(|k| PALLET[k] - self.at[k]));
        let (along, aside) = (x * cos + y * sin, y * cos - x * sin);
        match self.has_pallet && along > 0.0 && aside.abs() < CLEARANCE {
            true => along - (CLEARANCE * CLEARANCE - aside * aside).sqrt(),
            false => f64::INFINITY,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Pallet {
    /// It blocks the only way, and is taken away after 20 s.
    Goes,
    /// It stays, with room beside it.
    Stays,
}

impl Pallet {
    /// Writes the map, and returns the settings of a site with it.
    pub(crate) fn settings(self, name: &str) -> String {
        let rows = if self == Pallet::Goes { 1 } else { 3 };
        let map = folder(&format!("{name}-map")).join("hall.map");
        let cells = "............\n".repeat(rows);
        fs::write(
            &map,
            format!("type octile\nheight {rows}\nwidth 12\nmap\n{cells}"),
        )
        .unwrap();
        format!(
            "map = {map:?}\nrobot.speed = {SPEED:?}\nrobot.capacity = [1]\nrobot.silence = 10.0\n{TRAFFIC}robots = 1\n"
        )
    }

    /// Lets a load be carried past the pallet, with no order of a person. `serve` is called for each tick of the vehicle.
    pub(crate) fn meets_a_delivery(
        self,
        fleet: &Fleet,
        mut serve: impl FnMut(&mut Vehicle) + Send,
    ) -> Vehicle {
        let vehicle = Mutex::new(Vehicle {
            at: START,
            heading: 0.0,
            points: VecDeque::new(),
            grown: 0,
            speed: 0.0,
            has_pallet: true,
            was_blocked: false,
        });
        let is_over = AtomicBool::new(false);
        thread::scope(|scope| {
            let _ends = Ends(&is_over);
            scope.spawn(|| {
                while !is_over.load(Ordering::Relaxed) {
                    serve(&mut vehicle.lock().unwrap());
                    thread::sleep(Duration::from_secs_f64(TICK));
                }
            });
            let stop = |x, load| json!({"x": x, "y": 0.5, "load": [load], "service": 0.2});
            let task = json!({"id": "box", "on_loss": "ask", "stops": [stop(2.5, 1), stop(11.5, -1)]});
            fleet.submit(&task.to_string());
            until("it is blocked", || {
                vehicle.lock().unwrap().was_blocked.then_some(())
            });
            if self == Pallet::Goes {
                let end = Instant::now() + Duration::from_secs(20);
                for command in [&["status"][..], &["explain", "box"], &["list"]] {
                    until("people see the spot and the body's words", || {
                        let said = out(&fleet.ctl(command));
                        (said.contains("cannot drive on at (6.") && said.contains(WORDS)).then_some(())
                    });
                }
                thread::sleep(end.saturating_duration_since(Instant::now()));
                vehicle.lock().unwrap().has_pallet = false;
            }
            until("it is done", || (fleet.task("box").0 == "done").then_some(()));
        });
        let vehicle = vehicle.into_inner().unwrap();
        assert!(
            (vehicle.at[0] - 11.5).hypot(vehicle.at[1] - 0.5) < 0.1,
            "{:?}",
            vehicle.at
        );
        vehicle
    }
}

/// Ends the vehicle's thread, also when the test fails.
struct Ends<'a>(&'a AtomicBool);

impl Drop for Ends<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}
