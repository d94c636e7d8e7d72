//! The way to a goal: which drive the body gets next, and what follows when one ends.

use alloc::format;
use alloc::string::String;

use super::arrival;
use super::body::Body;
use super::lines::Lines;
use super::machine::Machine;
use super::misses::{FALLS_SHORT, FIRST_PAUSE, Misses, Verdict};
use super::query::Reply;
use super::stage::{ASK_AGAIN, Goal, LOOK, Stage};
use crate::movement::{Path, Way};
use crate::place::Place;
use crate::resource::Move;
use crate::time::Time;

const NO_VERTEX: &str =
    "the stop is not at a vertex of the roadmap, nor on open floor with room for the robot";

/// What the executor does next.
pub(super) enum Next {
    Stage(Stage),
    AskWay,
    /// The body is at its goal.
    Begin,
    /// The drive has failed, and may be tried again.
    StopShort(String),
    Fail(String),
}

#[derive(Debug, Default)]
pub(super) struct Trip {
    lines: Lines,
    misses: Misses,
}

impl Trip {
    pub(super) const fn lines(&self) -> &Lines {
        &self.lines
    }

    /// The body has no command, and a node without traffic control allows this `step`.
    pub(super) fn take_move(
        &mut self,
        now: Time,
        (step, reply): (Move, &Reply),
        goal: &Goal,
        machine: &mut Machine<impl Body>,
    ) -> Next {
        let (to, is_last) = match (step, goal.place()) {
            // A body that still brakes may roll into a resource, which it must then leave.
            (Move::Direct, None) if machine.motion().is_busy() => {
                return Next::Stage(Stage::Wait(now + LOOK));
            }
            (Move::Direct, None) => return Next::Stage(Stage::Rest),
            _ if reply.doubt.is_some() => return Next::Stage(Stage::Wait(now + ASK_AGAIN)),
            (Move::Direct, Some(goal)) => (goal, true),
            (Move::Via(place), _) => (place, false),
            (Move::Forbidden(name), _) if goal.job().is_some() => {
                return Next::Fail(format!("the robot may not use {name}"));
            }
            (Move::Wait | Move::Forbidden(_), _) => return Next::Stage(Stage::Wait(now + ASK_AGAIN)),
        };
        self.hold_back(now, (!is_last && self.misses.repeats(to)).then_some(to))
            .unwrap_or_else(|| {
                let grant = enter(reply, machine);
                machine.drive(now, goal.target(to));
                Next::Stage(Stage::Drive { to, is_last, grant })
            })
    }

    /// The body has no command, and traffic control allows this `way`.
    pub(super) fn take_way(
        &mut self,
        now: Time,
        (way, reply): (&Way, &Reply),
        goal: &Goal,
        machine: &mut Machine<impl Body>,
    ) -> Next {
        match (way, goal.place()) {
            // Where it comes to stand decides where it can go on from.
            _ if !machine.motion().is_still() => Next::Stage(Stage::Wait(now + LOOK)),
            (Way::NoVertex, _) | (_, Some(Place::Site(_))) => Next::Fail(NO_VERTEX.into()),
            (Way::Drive(_), _) if machine.awaits_pose(now) => Next::Stage(Stage::Wait(now + LOOK)),
            (Way::Drive(path), _) => self.hold_back(now, self.lines.repeated(path)).unwrap_or_else(|| {
                let grant = enter(reply, machine);
                self.lines.begin(now, path, goal, machine);
                Next::Stage(Stage::Follow { grant })
            }),
            (Way::Arrived, _) => Next::Begin,
            (Way::End | Way::Wait | Way::Strayed, None) => Next::Stage(Stage::Rest),
            _ => Next::Stage(Stage::Wait(now + ASK_AGAIN)),
        }
    }

    /// Gives a body that drives the new lines of its `path`.
    pub(super) fn extend(&mut self, path: &Path, goal: &Goal, machine: &mut Machine<impl Body>) {
        self.lines.extend(path, goal, machine);
    }

    /// The body says that it has finished the drive of this `stage`. Its pose decides whether it has arrived.
    pub(super) fn end_drive(&mut self, now: Time, stage: Stage, machine: &mut Machine<impl Body>) -> Next {
        let Stage::Drive { to, is_last, .. } = stage else {
            self.misses.note_finished(now, None);
            return Next::AskWay;
        };
        match arrival::miss(machine.state(), to) {
            // The pose may be late.
            Some(_) if machine.motion().stood_for(now) < FIRST_PAUSE => Next::Stage(stage),
            Some(metres) => Next::StopShort(format!(
                "the body has ended its drive {metres:.2} m from the goal: see robot.goal_tolerance, or ros2.goal_tolerance"
            )),
            None => {
                machine.arrive(now, to);
                self.misses.note_finished(now, (!is_last).then_some(to));
                if is_last { Next::Begin } else { Next::AskWay }
            }
        }
    }

    /// What comes in place of the next drive, which leads to a point that the body has `missed` or to a new one.
    fn hold_back(&mut self, now: Time, missed: Option<Place>) -> Option<Next> {
        match self.misses.judge(now, missed) {
            Verdict::Drive => None,
            Verdict::Wait => Some(Next::Stage(Stage::Wait(now + LOOK))),
            Verdict::Fail => Some(Next::StopShort(FALLS_SHORT.into())),
        }
    }
}

/// Tells the body of the resources on its way, and returns their epoch.
fn enter(reply: &Reply, machine: &mut Machine<impl Body>) -> Option<u64> {
    let grant = reply.grant.as_ref()?;
    machine.body_mut().enter(grant);
    Some(grant.epoch)
}
