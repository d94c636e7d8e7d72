//! What the robot loop asks of a [`Vehicle`].

use std::time::Duration;

use fleet_core::drive::{BodyCommand, BodyState, Mode, Notice, Outcome};
use fleet_core::health::{Level, Status};
use fleet_core::movement::Footprint;
use fleet_core::settings::Parameters;
use fleet_core::{Body, Load, Place, Point, Pose, Progress, StopReason, Task, Time};

use super::Vehicle;
use super::commands::{Charge, Command, Work};
use crate::actions::ActionRequest;
use crate::drive::Drive;
use crate::ids;
use crate::state::State;

/// The longest time for which one call of `renew` allows orders. The robot loop calls it far more often.
const PERMIT: Duration = Duration::from_secs(1);

impl Vehicle {
    /// Like [`drive`](fleet_core::Body::drive), but each edge comes in a message of its own. So a short way tries updates too.
    pub fn drive_stepwise(&mut self, to: Point) {
        self.give(Command::Drive(Drive::to(to, None).stepwise(true)));
    }
}

impl Body for Vehicle {
    fn read_state(&self) -> BodyState {
        let mut read = BodyState::of(self);
        read.pose_age = read.pose.and(self.link.position_age());
        read.localisations = self.link.last_state().map_or(0, |state| state.localisations);
        read.counts_from_zero = true;
        read.is_paused = self.brake.has_paused
            && self
                .state()
                .is_some_and(|state| state.is_paused && !state.is_driving);
        read.moves_unseen = self
            .state()
            .is_some_and(|state| state.is_driving && state.position.is_none());
        read.mode = match self.state() {
            None if self.link.is_starting() => Mode::Unavailable,
            Some(state) if !state.is_automatic() => Mode::Manual,
            _ => Mode::Automatic,
        };
        read
    }

    /// A vehicle takes a heading only with a node that it drives to, so it refuses a turn.
    fn obey(&mut self, command: BodyCommand<'_>) -> bool {
        let is_taken = command.give_to(self);
        if let BodyCommand::Drive(to) | BodyCommand::Follow(to) | BodyCommand::Extend(to) = command {
            self.facing = to.place.point().zip(to.heading);
            if let Command::Drive(drive) = &mut self.command {
                drive.limits.push_back(to.speed_limit);
            }
        }
        is_taken
    }

    fn drive(&mut self, to: Place) {
        let here = self.pose().place.point().filter(|here| here.x().is_finite());
        let numbered = || {
            Command::End(Progress::Failed(
                "a vehicle drives only to coordinates".to_owned(),
            ))
        };
        self.give(
            to.point()
                .map_or_else(numbered, |to| Command::Drive(Drive::to(to, here))),
        );
    }

    fn follow(&mut self, to: Point) {
        self.give(Command::Drive(Drive::along(to)));
    }

    /// A drive that has been broken off takes the line too, and drops it. The robot loop then gives the way anew.
    fn extend(&mut self, to: Point) -> bool {
        if let Command::Drive(Drive {
            points: Some(points), ..
        }) = &mut self.command
        {
            points.push_back(to);
            self.has_news = true;
        }
        true
    }

    fn number_work(&mut self, number: u64) {
        self.number = number;
    }

    fn work(&mut self, task: &Task, stop: usize) {
        self.orders.announce(ids::tag(self.number));
        let request = ActionRequest::of_stop(task, stop);
        self.cargo.note_work(task, stop, request.as_ref());
        self.give(Command::Work(Work {
            tag: ids::tag(self.number),
            request,
            changes_load: task.stops()[stop].load != Load::ZERO,
            has_effect: task.has_effect_at(stop),
            until: self.link.now + task.stops()[stop].service,
            is_released: false,
        }));
    }

    fn charge(&mut self, level: f64) {
        self.give(Command::Charge(Charge {
            level,
            action: None,
            has_begun: false,
        }));
    }

    fn halt(&mut self) {
        self.give(Command::Stand);
        (self.renewed, self.permit) = (None, Time::ZERO);
    }

    fn renew(&mut self, left: Duration) {
        self.renewed = Some(left.min(PERMIT));
    }

    fn look(&mut self, now: Time) -> Progress {
        self.watch(now);
        if let Some(left) = self.renewed.take() {
            self.permit = now + left;
        }
        self.has_news = false;
        self.advance()
    }

    /// Without a recent state the vehicle could be anywhere on its base.
    fn pose(&self) -> Pose {
        match self.state().and_then(|state| self.layout.position(state)) {
            Some(here) => Pose::new(here.point.into(), here.heading),
            None => Place::at(f64::NAN, f64::NAN).into(),
        }
    }

    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        self.state().and(self.orders.outcome(ids::tag(number)))
    }

    fn result(&mut self) -> Option<String> {
        let is_of_work = self.orders.record.is_latest(ids::tag(self.number));
        Some(self.orders.record.report.clone()).filter(|report| is_of_work && !report.is_empty())
    }

    fn battery(&self) -> Option<f64> {
        self.state()?.charge
    }

    fn load(&self) -> Option<f64> {
        self.cargo.comparable(self.loads()).map(|count| count as f64)
    }

    fn footprint(&self) -> Footprint {
        let (mut footprint, sheet) = (Footprint::new(), self.factsheet());
        if let Some(radius) = sheet.and_then(|it| it.radius) {
            footprint = footprint.with_radius(radius).unwrap_or(footprint);
        }
        if let Some(braking) = sheet.and_then(|it| it.braking) {
            footprint = footprint.with_braking(braking).unwrap_or(footprint);
        }
        match self.layout.has_load_limits {
            true => footprint.with_load_limits(self.loads().is_some_and(|count| count > 0)),
            false => footprint,
        }
    }

    fn configure(&mut self, parameters: &Parameters) {
        self.speed_limit = parameters.fleet_speed_limit();
    }

    fn notice(&mut self, notice: &Notice) {
        self.ends_work |= matches!(
            notice,
            Notice::GivenBack
                | Notice::Stopped {
                    why: Some(StopReason::Cancelled),
                    ..
                }
        ) && self.orders.record.is_working();
        match notice {
            Notice::Done => self.cargo.note_end(self.loads()),
            Notice::Stopped { .. } | Notice::Failed(_) | Notice::GivenBack => self.cargo.forget_task(),
            _ => {}
        }
    }

    fn time_left(&self) -> Option<Duration> {
        self.has_news.then_some(Duration::ZERO)
    }

    fn stops_by_itself(&self) -> bool {
        false
    }

    fn health(&mut self) -> Vec<Status> {
        let status = |name, level, words: Option<String>| match words {
            Some(words) => Status::new(name, level, words),
            None => Status::new(name, Level::Ok, ""),
        };
        vec![
            status("safety", Level::Error, self.trouble().map(|it| it.to_string())),
            status("vehicle", Level::Warn, self.state().and_then(State::words)),
        ]
    }
}
