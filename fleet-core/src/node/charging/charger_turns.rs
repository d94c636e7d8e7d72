//! The leader shares taken chargers by need: a robot that has enough makes room for one that cannot wait.
//!
//! A robot cannot wait if its battery would be nearly empty at its turn, were each robot ahead of it to stay as long as the
//! present holder has. So turns are as long as the queue allows, and no charge is cut short while all can wait.
//!
//! Like a [top-up](crate::node::charging::top_up) this is only advice, and a robot ignores it until it has had a turn worth the change.

use alloc::vec::Vec;
use core::cmp::Reverse;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::charge::{self, ChargeMessage};
use crate::context::Context;
use crate::ids::NodeId;
use crate::resource::{Usage, User};
use crate::robot::{BatterySpec, Robot};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::time::Time;

/// A robot should get its charger with half of its reserve, and with this level at least.
const LOWEST: f64 = 0.06;
/// The seconds that one robot needs to leave a charger, and the next to dock.
const CHANGE: f64 = 60.0;
/// A robot has enough if it could stand this many times as long as the one that cannot wait.
const ENOUGH: f64 = 1.5;
/// A holder that has not left after this time may never do so. Another is asked as well.
const ANSWER: Duration = Duration::from_secs(10);

/// Since when each holder is asked to leave.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct ChargerTurns(SortedMap<NodeId, Time>);

/// A robot in the queue of one charger.
struct Waiter {
    node: NodeId,
    /// How many turns come before its own, if all chargers that it waits for work off the queue.
    turns: f64,
    /// The seconds that it can wait, and those until its battery is empty.
    spare: f64,
    lasts: f64,
}

impl Waiter {
    fn cannot_wait(&self, turn: f64) -> bool {
        self.turns * turn + CHANGE >= self.spare
    }
}

impl ChargerTurns {
    /// `robots` are those that need a charge. The `served` ones get a charger that is free, or is about to be.
    pub(crate) fn step(
        &mut self,
        robots: &SortedMap<NodeId, &Robot>,
        usages: &[Usage<'_>],
        mut served: SortedSet<NodeId>,
        cx: &mut Context<'_>,
    ) {
        let mut slots = SortedMap::<NodeId, u32>::new();
        for usage in usages {
            for user in &usage.waiting {
                *slots.entry(user.node).or_default() += usage.resource.capacity;
            }
        }
        let mut holders = Vec::new();
        for usage in usages {
            let own = |user| Some((usage, user, lasts(robot_of(user, robots)?)));
            holders.extend(usage.holders.iter().filter_map(own));
        }
        holders.order_by_key(|(.., lasts)| Reverse(OrderedFloat(*lasts)));
        let (now, asked, mut told) = (cx.now.time, core::mem::take(&mut self.0), SortedSet::new());
        for (usage, holder, lasts) in holders {
            let mut queue = queue(usage, robots, &slots);
            queue.retain(|waiter| !served.contains(&waiter.node));
            let turn = holder.time.as_secs_f64().max(CHANGE);
            told.extend(in_the_way(&queue, turn));
            if queue
                .iter()
                .any(|it| it.cannot_wait(turn) && lasts >= ENOUGH * it.lasts)
            {
                let since = asked.get(&holder.node).copied().unwrap_or(now);
                self.0.insert(holder.node, since);
                told.insert(holder.node);
                served.extend((now.since(since) < ANSWER).then_some(queue[0].node));
            }
        }
        for node in told.iter() {
            charge::send(*node, ChargeMessage::GiveWay, cx);
        }
    }
}

/// The robots that have enough, and are ahead of the neediest one. They go to the end of the queue well before a holder
/// would have to leave, since that leaves no charger unused.
fn in_the_way(queue: &[Waiter], turn: f64) -> impl Iterator<Item = NodeId> {
    let pressed = queue
        .iter()
        .enumerate()
        .filter(|(_, it)| it.cannot_wait(2.0 * turn));
    let neediest = pressed.min_by_key(|(_, it)| OrderedFloat(it.lasts));
    let (ahead, least) = neediest.map_or((0, 0.0), |(k, it)| (k, ENOUGH * it.lasts));
    queue[..ahead]
        .iter()
        .filter(move |it| it.lasts > least)
        .map(|it| it.node)
}

fn queue(
    usage: &Usage<'_>,
    robots: &SortedMap<NodeId, &Robot>,
    slots: &SortedMap<NodeId, u32>,
) -> Vec<Waiter> {
    let waiter = |(ahead, user): (usize, &User)| {
        let robot = robot_of(user, robots)?;
        let battery = robot.battery()?;
        let ends = robot.pose().place.point().zip(usage.resource.stops[0].point());
        // The straight line costs no search, and the lowest level leaves room for detours.
        let metres = ends.map_or(0.0, |(here, charger)| here.distance(charger));
        let spec = BatterySpec::from(*battery);
        let kept =
            LOWEST.max(spec.reserve / 2.0) * spec.capacity + battery.energy(metres, metres / robot.speed());
        Some(Waiter {
            node: user.node,
            turns: ahead as f64 / f64::from(*slots.get(&user.node)?),
            spare: standing(robot, battery.joules() - kept),
            lasts: lasts(robot),
        })
    };
    usage.waiting.iter().enumerate().filter_map(waiter).collect()
}

fn robot_of<'a>(user: &User, robots: &SortedMap<NodeId, &'a Robot>) -> Option<&'a Robot> {
    if user.watched.is_some() {
        return None;
    }
    robots.get(&user.node).copied()
}

/// The seconds for which the robot can stand until its battery is empty.
fn lasts(robot: &Robot) -> f64 {
    standing(robot, robot.battery().map_or(0.0, |battery| battery.joules()))
}

/// The seconds in which the robot uses these `joules` while it stands.
fn standing(robot: &Robot, joules: f64) -> f64 {
    let watts = robot.battery().map_or(0.0, |battery| battery.energy(0.0, 1.0));
    if watts > 0.0 {
        joules / watts
    } else {
        f64::INFINITY
    }
}
