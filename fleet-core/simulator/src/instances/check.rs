//! What a solution costs, and what is wrong with it, by its words: with nothing of the solver but the problem.

use fleet_core::allocate::search::{Solution, Task};

use super::Instance;
use super::lengths::Lengths;

/// Sums are rounded.
const TOLERANCE: f64 = 1e-6;

/// The measures of a solution, and what is wrong with it.
#[derive(Clone, PartialEq, Debug, serde::Serialize)]
pub struct Checked {
    /// Length of all routes.
    pub distance: f64,
    /// When the last robot that is used is ready, in seconds.
    pub makespan: f64,
    /// Seconds that tasks are late, each times the weight of its task.
    pub tardiness: f64,
    /// The number of robots that are used.
    pub robots: usize,
    /// The number of tasks that are done.
    pub served: usize,
    /// Whether the solution keeps all rules of the problem.
    pub feasible: bool,
    /// The rules that the solution breaks, in words.
    pub wrong: Vec<String>,
}

/// Follows all routes of `solution`, measures them and checks them against `instance`.
pub fn check(instance: &Instance, solution: &Solution) -> Checked {
    check_on(instance, &Lengths::default(), solution)
}

/// Like [`check`], on ways of these lengths.
pub(super) fn check_on(instance: &Instance, lengths: &Lengths, solution: &Solution) -> Checked {
    let mut wrong = Vec::new();
    let mut times = vec![0; instance.tasks.len()];
    let mut all = Walked::default();
    if solution.routes.len() != instance.robots.len() {
        wrong.push(format!(
            "{} routes for {} robots",
            solution.routes.len(),
            instance.robots.len()
        ));
    }
    for (robot, route) in solution.routes.iter().enumerate().take(instance.robots.len()) {
        let walked = walk(instance, lengths, robot, route, &mut times, &mut wrong);
        all.metres += walked.metres;
        all.late += walked.late;
        all.end = all.end.max(walked.end);
    }
    let served = |task: &Task, times: u32| times as usize == task.stops.len();
    let mut done = 0;
    for (k, (task, times)) in instance.tasks.iter().zip(&times).enumerate() {
        let absent = solution.absent.contains(&(k as u32));
        if served(task, *times) && !absent {
            done += 1;
        } else if !(absent && *times == 0) {
            wrong.push(format!("task {} is visited {times} times", instance.ids[k]));
        }
    }
    Checked {
        distance: all.metres,
        makespan: all.end,
        tardiness: all.late,
        robots: solution.routes.iter().filter(|route| !route.is_empty()).count(),
        served: done,
        feasible: wrong.is_empty(),
        wrong,
    }
}

/// What one route comes to.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Walked {
    /// The length of the route.
    pub metres: f64,
    /// When it is over, in seconds; zero if there is nothing in it.
    pub end: f64,
    /// Seconds that its tasks are late, each times the weight of its task.
    pub late: f64,
    /// For each stop: when the robot arrives, when its work begins, and when that ends.
    pub times: Vec<[f64; 3]>,
}

/// Follows the route of each robot.
pub(super) fn walk_all(instance: &Instance, lengths: &Lengths, solution: &Solution) -> Vec<Walked> {
    let (mut visits, mut wrong) = (vec![0; instance.tasks.len()], Vec::new());
    let routes = solution.routes.iter().enumerate().take(instance.robots.len());
    routes
        .map(|(robot, route)| walk(instance, lengths, robot, route, &mut visits, &mut wrong))
        .collect()
}

fn walk(
    instance: &Instance,
    lengths: &Lengths,
    robot: usize,
    route: &[(u32, u32)],
    times: &mut [u32],
    wrong: &mut Vec<String>,
) -> Walked {
    let spec = &instance.robots[robot];
    let far = |a: u32, b: u32| lengths.between(&instance.points, a as usize, b as usize);
    let (mut place, mut time, mut metres, mut late) = (spec.start, spec.shift.0, 0.0, 0.0);
    let mut aboard = fleet_core::Load::ZERO;
    let mut begun: Vec<u32> = Vec::new();
    let mut timetable = Vec::with_capacity(route.len());
    for (task, which) in route {
        let known = instance.tasks.get(*task as usize);
        let Some((whole, stop)) = known.and_then(|task| Some((task, task.stops.get(*which as usize)?)))
        else {
            wrong.push(format!("robot {robot}: there is no stop {which} of task {task}"));
            continue;
        };
        let id = instance.ids[*task as usize];
        let leg = far(place, stop.place.0);
        time += leg / spec.speed;
        let arrival = time;
        let next = stop.windows.iter().find(|window| time <= window.1 + TOLERANCE);
        match (next, stop.windows.last()) {
            (Some(window), _) => time = time.max(window.0),
            (None, Some(window)) => wrong.push(format!(
                "robot {robot}: task {id} begins at {time}, after {}",
                window.1
            )),
            (None, None) => {}
        }
        let begin = time;
        time += stop.service.get(spec.pace).unwrap_or(&stop.service[0]) + stop.metres / spec.speed;
        timetable.push([arrival, begin, time]);
        if time > stop.finish + TOLERANCE {
            wrong.push(format!(
                "robot {robot}: task {id} ends at {time}, after {}",
                stop.finish
            ));
        }
        if *which as usize + 1 == whole.stops.len() {
            late += whole.lateness * (time - whole.due).max(0.0);
        }
        metres += leg + stop.metres;
        place = stop.place.1;
        aboard = aboard + stop.load;
        if !aboard.fits(&spec.capacity) && !spec.capacity.eq(&fleet_core::Load::ZERO) {
            wrong.push(format!("robot {robot}: too much is aboard at task {id}"));
        }
        if *which == 0 {
            begun.push(*task);
        } else if !begun.contains(task) {
            wrong.push(format!(
                "robot {robot}: task {id} is delivered before it is picked up"
            ));
        }
        times[*task as usize] += 1;
    }
    if let (Some(end), false) = (spec.end, route.is_empty()) {
        metres += far(place, end);
        time += far(place, end) / spec.speed;
    }
    if time > spec.shift.1 + TOLERANCE && !route.is_empty() {
        wrong.push(format!(
            "robot {robot}: is back at {time}, after {}",
            spec.shift.1
        ));
    }
    let drawn = spec.draw.metre * metres + spec.draw.second * (time - spec.shift.0);
    if drawn > spec.charge + TOLERANCE && !route.is_empty() {
        wrong.push(format!(
            "robot {robot}: its route takes {drawn} of its range, which is {}",
            spec.charge
        ));
    }
    let end = if route.is_empty() { 0.0 } else { time };
    Walked {
        metres,
        end,
        late,
        times: timetable,
    }
}
