//! The list of what people must check.

use fleet_core::{Node, Time};
use fleet_maps::SiteMap;
use fleet_site::protocol::{RestoreChecks, StrandedLoad};
use fleet_site::retirement::Roster;

use super::halt::halts;
use super::robots;
use crate::names;
use crate::out::outln;

/// The list names this many tasks.
const TASKS: usize = 100;

/// What is left to check. `None` unless the halt of a restore holds.
pub(crate) fn checks(node: &Node, now: Time, map: Option<&SiteMap>) -> Option<RestoreChecks> {
    let halts = halts(node);
    let restored = halts.last()?.since();
    let mut checks = RestoreChecks::default();
    checks.halts = halts.iter().map(|halt| halt.id().to_string()).collect();

    let (mut silent, roster) = (robots::known(node, now), Roster::of(node, now));
    for member in node
        .members()
        .filter(|member| member.is_responsive(now, node.config()))
    {
        silent.remove(&member.robot().id());
    }
    silent.retain(|robot| !roster.is_retired(*robot) && !node.is_heard_elsewhere(*robot));
    let holders = node.floor(now).into_iter().flat_map(|floor| floor.holders);
    let holders = holders
        .map(|holder| holder.robot)
        .filter(|robot| silent.contains(robot));
    checks.holding_floor = holders.map(names::robot).collect();
    checks.silent_robots = silent.into_iter().map(names::robot).collect();

    let mut loads = node.loads();
    loads.sort_by_key(|load| (load.robot(), load.task()));
    loads.dedup_by_key(|load| (load.robot(), load.task()));
    checks.loads = loads.iter().map(|load| StrandedLoad::of(load, map)).collect();

    for record in node.records() {
        if !record.state.phase.is_terminal() && restored.is_none_or(|at| record.submitted <= at) {
            checks.total_tasks += 1;
            if checks.tasks.len() < TASKS {
                checks.tasks.push(names::task(record.task.id()));
            }
        }
    }
    Some(checks)
}

/// Prints the list, and the order that lets the site go on.
pub(crate) fn print(checks: &RestoreChecks) {
    let listed = |names: &[String], between| match names {
        [] => "none known".to_owned(),
        names => names::readable(&names.join(between)).to_string(),
    };
    outln!(
        "\nThe site is restored from a copy, and halted. Check what has happened since the copy was made:"
    );
    outln!("- silent robots: {}", listed(&checks.silent_robots, ", "));
    outln!(
        "  Take each robot that does not report off the floor, listed or not: others could drive into it."
    );
    for robot in &checks.holding_floor {
        outln!("  If you take {robot} off, run `fleetctl traffic remove {robot}`.");
    }
    let loads = Vec::from_iter(checks.loads.iter().map(ToString::to_string));
    outln!("- loads: {}", listed(&loads, "; "));
    outln!("  Look at what each robot carries.");
    let more = match checks.total_tasks.saturating_sub(checks.tasks.len()) {
        0 => String::new(),
        more => format!(", and {more} more in `fleetctl list`"),
    };
    outln!(
        "- tasks that may have been done: {}{more}",
        listed(&checks.tasks, ", ")
    );
    if checks.total_tasks > 0 {
        outln!("  Cancel those that were done, or a robot does them again.");
    }
    outln!(
        "Then send people away, and run `fleetctl resume --halt {}`",
        checks.halts.join(",")
    );
}
