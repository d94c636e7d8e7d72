//! A whole shift: orders of three classes come at random times, and the critical ones have due times.

use fleet_core::Time;

use super::draw::Site;
use super::record::{Mode, Record};
use super::watch::Watch;
use super::{laws, run};
use crate::Error;

/// A critical order is due after this many times what a lone robot needs from its first stop on, plus these seconds.
const DUE: (f64, f64) = (3.0, 120.0);
/// At most one critical order of this many may be late.
const LATE: u32 = 50;
/// One of this many other orders has the priority `high`.
const HIGH: usize = 5;
/// No order comes in these last seconds, so that all can end.
const LAST: u32 = 600;

pub(super) fn scenario(site: &Site, robots: usize, seconds: u32, per_hour: f64) -> Result<String, Error> {
    let orders = site.stream(seconds - LAST.min(seconds / 4), per_hour);
    let is_critical = |keys: &str| keys.contains("critical");
    let critical = orders
        .iter()
        .map(|(_, keys)| &**keys)
        .filter(|keys| is_critical(keys));
    let mut lone = lone_seconds(site, &Vec::from_iter(critical))?.into_iter();
    let with_class = |(k, (at, keys)): (usize, (usize, String))| {
        let class = match is_critical(&keys).then(|| lone.next()).flatten() {
            Some(lone) => format!("due = {:.1}\n", at as f64 + DUE.0 * lone + DUE.1),
            None if k % HIGH == 0 => "priority = \"high\"\n".into(),
            None => String::new(),
        };
        (at, keys + &class)
    };
    Ok(site.with_orders(robots, seconds, orders.into_iter().enumerate().map(with_class)))
}

/// For each of the `orders`, the seconds from the beginning of its work to its end, for a lone robot of the smaller size.
fn lone_seconds(site: &Site, orders: &[&str]) -> Result<Vec<f64>, Error> {
    if orders.is_empty() {
        return Ok(Vec::new());
    }
    let scenario = site.with_lone_orders(0, orders.iter().copied());
    let (mut sim, mut watch) = (
        run::read(site, &scenario, &[])?.start(None, None)?,
        Watch::default(),
    );
    let until = Time::ZERO + super::lone::PATIENCE * orders.len() as u32;
    while !sim.is_over() && sim.step(until, &mut watch) {}
    let mut done = Vec::from_iter(
        watch
            .orders
            .values()
            .filter_map(|order| order.begun.zip(order.done)),
    );
    done.sort_by(|a, b| a.0.total_cmp(&b.0));
    match done.len() == orders.len() {
        true => Ok(done.into_iter().map(|(begun, end)| end - begun).collect()),
        false => Err("a lone robot cannot do all critical orders".into()),
    }
}

/// What is wrong with `run`, if it is a shift.
pub(super) fn fault(run: &Record) -> Option<String> {
    let all = run.in_time + run.overdue;
    let late = (LATE * run.overdue > all).then(|| format!("{} of {all} critical orders late", run.overdue));
    let blocked = (run.blocked > 0).then(|| format!("{} blocked at the end", run.blocked));
    let why = laws::nobody_is_needed([run]).or(blocked).or(late);
    why.filter(|_| run.key.mode == Mode::Shift)
        .map(|why| format!("the shift of site {}: {why}", run.key.site))
}
