//! The resources on a way that [traffic control](crate::movement) has granted.
//!
//! The table gives the floor of a resource to no more robots than it has slots. So a robot asks only when it stands before the
//! resource with that floor, and waits for no other robot of the fleet.

use alloc::string::String;
use alloc::vec::Vec;

use super::ResourceHandler;
use crate::context::Context;
use crate::movement::{Path, Way, nearest_on, reaches};
use crate::place::Point;
use crate::resource::{Kind, Need, Purpose, Resource};
use crate::sorted::SortedSet;
use crate::task::Priority;

/// A line that comes within this many metres of a resource needs it. This is below any tolerance, so the table has
/// given the robot the zone of each resource that it asks for.
const MARGIN: f64 = 0.005;

type Names<'a> = SortedSet<&'a String>;

impl ResourceHandler<'_> {
    /// Returns the part of `way` for which the robot holds the resources. Asks for those that it needs next, and lets go
    /// of those behind it.
    pub(crate) fn through_resources(&mut self, mut way: Way, is_still: bool, cx: &mut Context<'_>) -> Way {
        let tolerance = self.follower.tolerance().zip(self.follower.zone_margin());
        let (resources, requests) = (&cx.config.resources, &mut self.resources.requests);
        let robot = match self.robot.as_ref() {
            Some(robot) if !resources.is_empty() => robot,
            _ => return way,
        };
        let slots = |purpose| {
            let grant = requests.get(&purpose).and_then(|claim| claim.permit(cx.now.time));
            Vec::from_iter(
                grant
                    .iter()
                    .flat_map(|grant| &grant.slots)
                    .map(|slot| slot.resource.clone()),
            )
        };
        let (held, charger) = (slots(Purpose::Way), slots(Purpose::Charging));
        let (here, task) = (robot.state().pose().place, robot.task_in_hand());
        let stop = task.and_then(|task| robot.next_stop(task.id()));
        let at_stop = resources
            .iter()
            .filter(|it| stop.is_some_and(|stop| it.covers(stop)));
        let at_stop: Names<'_> = at_stop
            .map(|it| &it.name)
            .filter(|name| !charger.contains(name))
            .collect();
        let around = here
            .point()
            .map(|here| crossed(resources, [here; 2]))
            .unwrap_or_default();

        // What each line needs, or the stop once the robot is there.
        let mut needs = match &way {
            Way::Drive(path) => lines(path)
                .map(|ends| &crossed(resources, ends[0]) | &crossed(resources, ends[1]))
                .collect(),
            Way::Arrived => alloc::vec![&at_stop | &around],
            _ => Vec::new(),
        };
        // A robot that has stopped on a line does not ask again for what is behind it. The robot that is in there now may be
        // waiting for this one to move on. Within its tolerance of a resource, the body may still be inside.
        if let (Way::Drive(path), Some(here), Some(first)) = (&way, here.point(), needs.first_mut())
            && let Some((&end, (tolerance, zone_margin))) = path.points.first().zip(tolerance)
            && !path.by_lift
        {
            let on_line = nearest_on([path.from, end], here);
            let ahead = within(resources, [on_line, end], tolerance);
            first.retain(|name| held.contains(name) || ahead.contains(name) || around.contains(name));
            // That is also true if the line itself only passes by. The robot must have the zone, though, or it could take
            // the lease from the robot that has it.
            let beside =
                &within(resources, [here; 2], tolerance) & &within(resources, [on_line; 2], zone_margin);
            first.extend(beside.iter().filter(|name| is_still || held.contains(name)));
        }
        let is_held = |names: &&Names<'_>| names.iter().all(|name| held.contains(name));
        let free = needs.iter().take_while(is_held).count();
        if free == 0
            && let Some(next) = needs.first()
        {
            let mut names = next.clone();
            // One lease for a whole passage saves stops within it.
            needs
                .iter()
                .take_while(|names| !names.is_empty())
                .for_each(|more| names.extend(more));
            let claim = requests.get(&Purpose::Way);
            let is_asked = |name: &&String| claim.is_some_and(|claim| claim.need().names().contains(name));
            let waits = claim.is_some_and(|claim| claim.grant().is_none()) && next.iter().all(is_asked);
            if is_still && !waits {
                let need = Need::All(names.into_iter().cloned().collect());
                requests.asked_from_within = !is_held(&&around);
                requests.ask(Purpose::Way, need, Priority::Critical, robot.boot(), cx);
            }
            return Way::Resource(if let Way::Drive(path) = way {
                Some(path.passed)
            } else {
                None
            });
        }
        // A body that brakes may still roll into what lies ahead.
        if is_still || matches!(way, Way::Drive(_)) {
            let is_near = |name: &String| at_stop.contains(name) && !matches!(way, Way::Drive(_) | Way::End);
            // Another robot in there may have the only way out, and needs the lease. Presence keeps all others outside.
            let yields = requests.asked_from_within && way == Way::End;
            let is_needed = |name: &&String| {
                (around.contains(name) && !yields)
                    || is_near(name)
                    || needs[..free].iter().any(|names| names.contains(name))
            };
            let kept: Vec<&String> = held.iter().filter(is_needed).collect();
            if kept.len() < held.len() || held.is_empty() {
                requests.narrow_way(|name| kept.iter().any(|kept| *kept == name), cx);
            }
        }
        if let Way::Drive(path) = &mut way {
            path.points.truncate(free);
        }
        way
    }
}

/// The two lines of each step on `path`. They differ only for a ride, which has one point on each level.
fn lines(path: &Path) -> impl Iterator<Item = [[Point; 2]; 2]> + '_ {
    let starts = [path.from].into_iter().chain(path.points.iter().copied());
    starts.zip(&path.points).map(|(from, to)| match path.by_lift {
        true => [[from; 2], [*to; 2]],
        false => [[from, *to]; 2],
    })
}

/// The resources that a robot needs to drive along `line`. It may drive over the stops of bays, docks and chargers.
fn crossed(resources: &[Resource], line: [Point; 2]) -> Names<'_> {
    within(resources, line, MARGIN)
}

/// The same for all that come within this many `metres` of `line`.
fn within(resources: &[Resource], line: [Point; 2], metres: f64) -> Names<'_> {
    let is_crossed = |resource: &&Resource| {
        let is_passed = matches!(resource.kind, Kind::Door | Kind::Lift | Kind::Zone);
        let count = if is_passed {
            usize::MAX
        } else {
            resource.regions.len()
        };
        resource
            .areas()
            .take(count)
            .any(|area| reaches(line, area, metres))
    };
    resources
        .iter()
        .filter(is_crossed)
        .map(|resource| &resource.name)
        .collect()
}
