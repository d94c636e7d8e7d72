//! The leader lends free chargers to idle robots, the emptiest first, and takes them back for robots that need them.
//!
//! It only advises. A robot still asks for its charger as a resource, so a lost or wrong message costs only charge.

use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::charge::{self, ChargeMessage};
use super::charger_turns::ChargerTurns;
use crate::config::Config;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::ids::{NodeId, RobotId};
use crate::membership::Member;
use crate::message::Activity;
use crate::node::admission::process::Process;
use crate::node::part::Part;
use crate::node::resources::Resources;
use crate::node::robot::is_worthwhile;
use crate::resource::{self, Usage, User};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::time::{Repeat, Time};

/// A robot is invited when it has been idle for this long. After a shorter pause, its next task would call it back on the way.
const IDLE: Duration = Duration::from_secs(30);
/// An idle robot gives way to another idle one whose battery is lower by this much. Each change leaves the charger unused.
const EMPTIER: f64 = 0.25;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct TopUps {
    next: Repeat,
    /// Since when each robot is idle, or has not followed an invitation.
    idle_since: SortedMap<RobotId, Time>,
    /// The robots that have not followed their latest invitation. No other gives way to them.
    absent: SortedSet<NodeId>,
    turns: ChargerTurns,
    /// Whether the program of the robot on this node can be called off a charger.
    is_allowed: bool,
}

/// A robot that may be invited, or told to give way.
#[derive(Clone, Copy)]
struct Idle<'a> {
    member: &'a Member,
    level: OrderedFloat<f64>,
}

impl TopUps {
    /// Returns the robots that have waited long enough and would gain by a charge, the emptiest first.
    fn candidates<'a>(
        &mut self,
        idle: &SortedMap<NodeId, Idle<'a>>,
        usages: &[Usage<'_>],
        cx: &Context<'_>,
    ) -> Vec<Idle<'a>> {
        let users = usages
            .iter()
            .flat_map(|usage| usage.holders.iter().chain(&usage.waiting));
        let users: SortedSet<NodeId> = users.map(|user| user.node).collect();
        self.absent
            .retain(|node| idle.contains_key(node) && !users.contains(node));
        let (now, before) = (cx.now.time, core::mem::take(&mut self.idle_since));
        let mut candidates = Vec::new();
        for (node, robot) in idle
            .iter()
            .filter(|(node, robot)| !users.contains(node) && robot.member.holds.is_empty())
        {
            let since = before.get(&node.robot()).copied().unwrap_or(now);
            self.idle_since.insert(node.robot(), since);
            if now.since(since) >= IDLE && is_worthwhile(robot.level.0, cx.config) {
                candidates.push(*robot);
            }
        }
        candidates.order_by_key(|robot| robot.level);
        candidates
    }

    /// Returns the waiting robots that get a charger which is free, or which an idle robot leaves.
    fn share(
        &mut self,
        idle: &SortedMap<NodeId, Idle<'_>>,
        usages: &[Usage<'_>],
        cx: &mut Context<'_>,
    ) -> SortedSet<NodeId> {
        let mut candidates = self.candidates(idle, usages, cx);
        let (mut free, mut served) = free_slots(usages);
        let mut holders = idle_holders(idle, usages);
        holders.retain(|(usage, holder)| {
            let is_in_need = |user: &&User| user.watched.is_some() || !idle.contains_key(&user.node);
            let is_needed = usage
                .waiting
                .iter()
                .filter(is_in_need)
                .any(|user| served.insert(user.node));
            if is_needed {
                send(*holder, ChargeMessage::GiveWay, cx);
            }
            !is_needed
        });
        for (usage, slots) in usages.iter().zip(&mut free) {
            while *slots > 0
                && let Some(robot) = take_admitted(&mut candidates, usage, |_| true)
            {
                // If it does not come, the next robot gets its turn.
                self.idle_since.insert(robot.member.robot().id(), cx.now.time);
                self.absent.insert(robot.member.robot().id().node());
                send(robot, ChargeMessage::TopUp, cx);
                *slots -= 1;
            }
        }
        candidates.retain(|robot| !self.absent.contains(&robot.member.robot().id().node()));
        for (usage, holder) in holders {
            let is_full = holder.level >= cx.config.charge_to;
            let is_emptier = |other: &Idle<'_>| is_full || other.level.0 + EMPTIER <= holder.level.0;
            if take_admitted(&mut candidates, usage, is_emptier).is_some() {
                send(holder, ChargeMessage::GiveWay, cx);
            }
        }
        served
    }

    pub(crate) const fn allow(&mut self) {
        self.is_allowed = true;
    }

    pub(crate) const fn is_allowed(&self) -> bool {
        self.is_allowed
    }

    /// It needs no timer, because the heartbeats of the robots bring it about.
    pub(crate) fn step(
        &mut self,
        coordinator: &Coordinator,
        resources: &Resources,
        me: &Process,
        cx: &mut Context<'_>,
    ) {
        let (now, config) = (cx.now.time, cx.config);
        let has_chargers = resource::chargers(&config.resources).next().is_some();
        // An invited robot has asked for its charger by the next look, so no other is invited for that one.
        if !has_chargers || !self.next.is_due(now, config.heartbeat) {
            return;
        }
        if !coordinator.leads(now) {
            return self.idle_since.clear();
        }
        let listens = |member: &&Member| {
            let robot = member.robot().id();
            coordinator.is_in_service(robot) && !me.knows_lack(robot.node(), Features::TOP_UP)
        };
        let idle = coordinator
            .members()
            .filter(listens)
            .filter_map(|member| idle(member, now, config));
        let idle = idle
            .map(|robot| (robot.member.robot().id().node(), robot))
            .collect();
        let usage = |charger| resources.usage(charger, now, config);
        let usages: Vec<Usage<'_>> = resource::chargers(&config.resources).map(usage).collect();
        let served = self.share(&idle, &usages, cx);
        let charging = coordinator
            .members()
            .filter(|member| member.activity() == Activity::Charging && member.is_responsive(now, config))
            .map(|member| (member.robot().id().node(), member.robot()))
            .collect();
        self.turns.step(&charging, &usages, served, cx);
    }
}

/// For each charger, the slots that are left if each waiting robot takes one. Also returns the robots that get one.
fn free_slots(usages: &[Usage<'_>]) -> (Vec<usize>, SortedSet<NodeId>) {
    let mut served = SortedSet::new();
    let left = |usage: &Usage<'_>| {
        let free = (usage.resource.capacity as usize).saturating_sub(usage.holders.len());
        free - usage
            .waiting
            .iter()
            .filter(|user| served.insert(user.node))
            .take(free)
            .count()
    };
    (usages.iter().map(left).collect(), served)
}

/// The idle robots that hold chargers, the fullest first.
fn idle_holders<'a, 'b>(
    idle: &SortedMap<NodeId, Idle<'a>>,
    usages: &'b [Usage<'b>],
) -> Vec<(&'b Usage<'b>, Idle<'a>)> {
    let mut holders = Vec::new();
    for usage in usages {
        let own = usage.holders.iter().filter(|user| user.watched.is_none());
        holders.extend(own.filter_map(|user| Some((usage, *idle.get(&user.node)?))));
    }
    holders.order_by_key(|(_, holder)| core::cmp::Reverse(holder.level));
    holders
}

/// Takes the first of the `candidates` that may use the charger, and passes the `test`.
fn take_admitted<'a>(
    candidates: &mut Vec<Idle<'a>>,
    usage: &Usage<'_>,
    test: impl Fn(&Idle<'a>) -> bool,
) -> Option<Idle<'a>> {
    let suits = |robot: &Idle<'a>| usage.resource.admits(robot.member.robot()) && test(robot);
    let first = candidates.iter().position(suits)?;
    Some(candidates.remove(first))
}

fn send(to: Idle<'_>, message: ChargeMessage, cx: &mut Context<'_>) {
    charge::send(to.member.robot().id().node(), message, cx);
}

fn idle<'a>(member: &'a Member, now: Time, config: &Config) -> Option<Idle<'a>> {
    let level = member.robot().battery()?.level().into();
    (member.activity() == Activity::Idle && member.is_fit() && member.is_responsive(now, config))
        .then_some(Idle { member, level })
}

impl Part for TopUps {}
