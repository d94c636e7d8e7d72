//! Carries out the commands of an order.

use alloc::string::ToString;
use alloc::vec::Vec;

use super::{loads, retire, tasks};
use crate::condition::Condition;
use crate::halt::{Halt, Resume};
use crate::ids::RobotId;
use crate::message::Drain;
use crate::movement::{FloorError, FloorOrder, FloorView};
use crate::node::orders::confirmation::Subject;
use crate::node::orders::effect::{Awaited, Effect, Hitch};
use crate::node::orders::pending::Pending;
use crate::node::turn::Turn;
use crate::orders::{Command, Order, Refusal, Stage};
use crate::resource::FreeError;
use crate::sorted::SortedSet;
use crate::store;
use crate::travel::PlaceError;

/// Runs the commands in turn, up to the first that has a hitch.
pub(super) fn carry_out(
    order: &Order,
    pending: &Pending,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    let leads = turn.leads() && turn.node.is_ready();
    let mut commands = order.commands.iter().zip(0..);
    let result = commands.try_for_each(|(command, index)| match command {
        Command::Halt(new) => halt(new, pending.seed() ^ index, order, effect, turn),
        Command::Resume(ends) => resume(ends, pending, order.is_slow, effect, turn),
        Command::Pause(all, is_paused) => tasks::pause(all, *is_paused, effect, turn),
        Command::Drain(robots, how) => drain(robots, *how, effect, turn),
        Command::Floor(change) => change_floor(change, pending.may_have_run(), turn),
        Command::Application { .. } => Err(Hitch::Later(Stage::Act)),
        Command::Submit(_) | Command::Cancel(_) => tasks::submit_or_cancel(command, effect, turn),
        Command::Found | Command::Recover(_) => Err(Refusal::Invalid(
            "commands".into(),
            "may have no other command beside this one".into(),
        )
        .into()),
        // All witnesses may get the order, and one could leave nothing for the other.
        _ if !leads => Err(Hitch::Later(Stage::NotLeading)),
        Command::Change(task, change) => tasks::change(*task, change, effect, turn),
        Command::Reopen(all) => tasks::reopen(all, effect, turn),
        Command::Clear(robot, task) => loads::clear(*robot, *task, effect, turn),
        Command::Deliver(robot, task) => loads::deliver(*robot, *task, effect, turn),
        Command::Unload(unload) => loads::unload(unload, effect, turn),
        Command::Free(robot, resource) => free(*robot, resource.as_deref(), effect, turn),
        Command::Retire(robot) => retire::retire(*robot, pending.may_have_run(), effect, turn),
        Command::ConfirmPoses(robots) => confirm_poses(robots.as_deref(), effect, turn),
        Command::Charge(robots) => {
            effect
                .awaited
                .extend(robots.iter().copied().map(Awaited::Charging));
            Ok(())
        }
    });
    // Without a record, the flags of the robots hold the effect.
    if effect.outcome.given.is_none() {
        let robots = effect.outcome.robots.iter().copied();
        effect.subjects.extend(robots.map(Subject::Service));
    }
    result
}

fn halt(new: &Halt, seed: u64, order: &Order, effect: &mut Effect, turn: &mut Turn<'_>) -> Result<(), Hitch> {
    turn.node.with(turn.now, turn.travel, |node, cx| {
        let mut room = store::room(cx.config);
        // However many halts programs give, a person can still lock one, or halt the site.
        if order.is_of_robot || !(new.is_locked() || new.is_of_site()) {
            room -= room / 4;
        }
        node.halts().add_halt(new, (seed, room), &mut effect.outcome, cx)
    })?;
    effect.halts = Some(SortedSet::new());
    if let Some((given, token)) = effect.outcome.given.as_ref().zip(order.marker) {
        turn.node.parts.orders.await_marker(given.id(), token, turn.now);
    }
    Ok(())
}

fn resume(
    resume: &Resume,
    pending: &Pending,
    is_slow: bool,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    turn.node.with(turn.now, turn.travel, |node, cx| {
        let meant = node.halts().halts_meant(resume, pending.halts())?;
        let may_be_later = |halt: &&Halt| node.parts.orders.may_have_overtaken(halt.id(), pending.first());
        if is_slow
            && resume.is_sweeping()
            && let Some(later) = meant.iter().find(may_be_later)
        {
            return Err(Refusal::Overtaken(resume.releases(later).collect()).into());
        }
        effect
            .outcome
            .robots
            .extend(node.halts().end_halts(resume, &meant, cx));
        effect.outcome.ended.extend(meant);
        effect.halts = Some(SortedSet::new());
        Ok(())
    })
}

fn free(
    robot: RobotId,
    resource: Option<&str>,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    let freed = turn
        .free_resources(robot, resource)
        .map_err(|error| match error {
            FreeError::NotAWitness => Hitch::Later(Stage::NotReady),
            FreeError::Heard => Refusal::NotLost(robot).into(),
            FreeError::Unknown(_) => Refusal::Invalid("resource".into(), error.to_string()).into(),
        })?;
    if freed.is_empty() {
        return Err(Refusal::NotHeld.into());
    }
    effect.outcome.resources.extend(freed);
    effect.subjects.push(Subject::Resources(robot));
    Ok(())
}

fn confirm_poses(robots: Option<&[RobotId]>, effect: &mut Effect, turn: &Turn<'_>) -> Result<(), Hitch> {
    let doubt = |robot: RobotId| match turn.node.body_condition(turn.now, robot)? {
        Condition::DoubtedPose(doubt) => Some((
            doubt.reported,
            turn.node.parts.movement.bodies().last_doubt(robot)?,
        )),
        _ => None,
    };
    let members = turn.node.members().map(|member| member.robot().id());
    let all = Vec::from_iter(members.filter(|robot| doubt(*robot).is_some()));
    for &robot in robots.unwrap_or(&all) {
        let (reported, stamp) = doubt(robot).ok_or(Refusal::NoDoubt(robot))?;
        // Others would drive through the true body.
        if turn.travel.check(reported.into()) == Err(PlaceError::Outside) {
            return Err(Refusal::OffMap(robot).into());
        }
        effect.awaited.push(Awaited::Placed(robot, stamp));
    }
    Ok(())
}

fn drain(
    robots: &[RobotId],
    how: Option<Drain>,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    let known = SortedSet::from_iter(turn.node.known_members().map(|member| member.robot().id()));
    if let Some(stranger) = robots.iter().find(|robot| !known.contains(*robot)) {
        return Err(Refusal::UnknownRobot(*stranger).into());
    }
    effect.outcome.robots.extend(robots);
    let drained = robots.iter().try_for_each(|robot| turn.drain(*robot, how));
    drained.map_err(|_| Hitch::Later(Stage::NotReady))
}

/// A closure that the order itself has ended differs from one that never was: then the order `may_have_run`.
fn change_floor(order: &FloorOrder, may_have_run: bool, turn: &mut Turn<'_>) -> Result<(), Hitch> {
    let floor = turn
        .node
        .floor(turn.now)
        .ok_or(Refusal::Floor(FloorError::NoControl))?;
    let is_stored = has_effect(&floor, order);
    if !(turn.leads() && turn.node.is_ready()) {
        return Err(Hitch::Later(Stage::NotLeading));
    }
    if is_stored && may_have_run {
        return Ok(());
    }
    match turn.order_floor(order.clone()) {
        Ok(()) if is_stored => Ok(()),
        Ok(()) => Err(Hitch::Later(Stage::Waiting)),
        // The leader has carried the order out, and a majority has yet to store that.
        Err(FloorError::UnknownRobot | FloorError::UnknownClosure(_)) if !is_stored => {
            Err(Hitch::Later(Stage::Waiting))
        }
        Err(FloorError::NotLeader) => Err(Hitch::Later(Stage::NotLeading)),
        Err(error) => Err(Refusal::Floor(error).into()),
    }
}

fn has_effect(floor: &FloorView, order: &FloorOrder) -> bool {
    match order {
        FloorOrder::Start => floor.is_started,
        FloorOrder::Remove(robot) => floor.holders.iter().all(|holder| holder.robot != *robot),
        FloorOrder::Close(closure) => floor.closures.contains(closure),
        FloorOrder::Open(name) => floor.closures.iter().all(|closure| closure.name != *name),
    }
}
