//! The dispatcher that anyone would write for teams: always the team that can begin first, with the robots that can be
//! there first. A robot sets out as soon as it is free, and waits there for the others.

use fleet_core::Place;

use super::figures::{Record, Work};
use super::problem::Problem;

/// A task, its robot, and the metres and the arrival of that.
type Member = (usize, usize, f64, f64);

/// Robots can set out this many seconds after the submission of a task.
pub(super) fn run(problem: &mut Problem<'_>, delay: f64) -> Record {
    let orders = &problem.orders;
    let lead = |k: usize| orders[k].task.lead().unwrap_or(orders[k].task.id());
    let mut numbers: Vec<usize> = (0..orders.len()).collect();
    numbers.sort_by_key(|k| lead(*k));
    let mut teams: Vec<&[usize]> = numbers.chunk_by(|a, b| lead(*a) == lead(*b)).collect();
    let mut free: Vec<_> = problem
        .robots
        .iter()
        .map(|robot| (robot.pose().place, 0.0))
        .collect();
    let mut record = Record::new(orders.len());
    loop {
        let crews = teams.iter().enumerate();
        let crews = crews.filter_map(|(k, team)| Some((k, crew(problem, team, &free, delay)?)));
        let Some((k, (begun, crew))) = crews.min_by(|(_, a), (_, b)| a.0.total_cmp(&b.0)) else {
            return record;
        };
        teams.remove(k);
        for (number, robot, metres, _) in crew {
            let order = &problem.orders[number];
            let ended = begun + order.seconds(problem.robots[robot].speed());
            free[robot] = (order.last, ended);
            record.work[number] = Some(Work { begun, ended });
            record.metres += metres + order.metres;
        }
    }
}

/// When a team can begin, and with whom. `None` if it lacks a robot.
fn crew(
    problem: &mut Problem<'_>,
    team: &[usize],
    free: &[(Place, f64)],
    delay: f64,
) -> Option<(f64, Vec<Member>)> {
    let mut crew: Vec<Member> = Vec::new();
    for &number in team {
        let members = free.iter().enumerate().filter_map(|(k, (place, from))| {
            let metres = problem.metres(*place, problem.orders[number].first);
            let (order, robot) = (&problem.orders[number], problem.robots[k]);
            let arrival = from.max(order.submitted + delay) + metres / robot.speed();
            (order.suits(robot) && crew.iter().all(|other| other.1 != k))
                .then_some((number, k, metres, arrival))
        });
        let first = members.min_by(|a, b| a.3.total_cmp(&b.3))?;
        crew.push(first);
    }
    Some((crew.iter().map(|member| member.3).fold(0.0, f64::max), crew))
}
