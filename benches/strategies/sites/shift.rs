//! A whole shift: orders of three classes come at random times, and the critical ones have due times.

use fleet_simulator::study::Failure;

use super::draw::Site;
use super::record::{Mode, Record};
use super::{laws, lone, run};

/// A critical order is due after this many times what a lone robot needs from its first stop on, plus these seconds.
const DUE: (f64, f64) = (3.0, 120.0);
/// At most one critical order of this many may be late.
const LATE: u32 = 50;
/// One of this many other orders has the priority `high`.
const HIGH: usize = 5;
/// No order comes in these last seconds, so that all can end.
const LAST: u32 = 600;

pub(super) fn scenario(site: &Site, robots: usize, seconds: u32, per_hour: f64) -> Result<String, Failure> {
    let orders = site.stream(seconds - LAST.min(seconds / 4), per_hour);
    let is_critical = |keys: &str| keys.contains("critical");
    let critical = orders
        .iter()
        .map(|(_, keys)| &**keys)
        .filter(|keys| is_critical(keys));
    let critical = Vec::from_iter(critical);
    let mut lone = match critical.len() {
        0 => Vec::new(),
        orders => lone::seconds_from_work(
            &run::read(site, &site.with_lone_orders(0, critical), &[])?,
            orders,
        )?,
    }
    .into_iter();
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

/// What is wrong with `run`, if it is a shift.
pub(super) fn fault(run: &Record) -> Option<String> {
    if run.key.mode != Mode::Shift {
        return None;
    }
    let all = run.in_time + run.overdue;
    let late = (LATE * run.overdue > all).then(|| format!("{} of {all} critical orders late", run.overdue));
    let blocked = (run.blocked > 0).then(|| format!("{} blocked at the end", run.blocked));
    let why = laws::nobody_is_needed([run]).or(blocked).or(late);
    why.map(|why| format!("the shift of site {}: {why}", run.key.site))
}
