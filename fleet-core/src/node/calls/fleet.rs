//! What a witness knows of the robots, and of the halts that cover them.

use alloc::vec::Vec;

use crate::condition::{Awaited, Condition, LoadMismatch, Occupant};
use crate::coordinator::Coordinator;
use crate::halt::Halt;
use crate::ids::RobotId;
use crate::membership::{HaltState, Member};
use crate::message::Drain;
use crate::node::Node;
use crate::resource::{self, User};
use crate::time::{Time, UtcTime};

/// # Robots and halts
impl Node {
    /// Returns all robots that have reported to this witness, in the order of their ids. Lost robots are included.
    pub fn members(&self) -> impl Iterator<Item = &Member> {
        self.coordinator.iter().flat_map(Coordinator::members)
    }

    /// Returns the robots that the fleet has stored, but that have not reported to this witness since it started. Only
    /// their last poses are known, and how long they have been [silent](Member::silence).
    ///
    /// Witnesses that [ask to join](Self::joining) store each robot until a person [retires](crate::orders::Command::Retire) it.
    pub fn absent_members(&self) -> impl Iterator<Item = &Member> {
        self.parts.roster.stand_ins().iter().filter(|member| {
            let coordinator = self.coordinator.as_ref();
            coordinator.is_some_and(|it| it.member(member.robot().id()).is_none())
        })
    }

    /// Returns the [members](Self::members), and then the [absent ones](Self::absent_members).
    pub fn known_members(&self) -> impl Iterator<Item = &Member> {
        self.members().chain(self.absent_members())
    }

    /// Returns the robots that hold floor or a resource, as this witness knows them.
    pub fn holders(&self, now: Time) -> impl Iterator<Item = RobotId> + '_ {
        let on_floor = self.floor(now).into_iter().flat_map(|floor| floor.holders);
        let users = self.resource_usage(now).flat_map(|usage| usage.holders);
        let inside = users.filter(|user| user.watched.is_none());
        on_floor
            .map(|holder| holder.robot)
            .chain(inside.map(|user| user.node.robot()))
    }

    /// Returns the robots that people have [retired](crate::orders::Command::Retire), each with the time of the command.
    pub fn retired_robots(&self) -> impl Iterator<Item = (RobotId, UtcTime)> + '_ {
        self.parts.roster.retired()
    }

    /// Returns how `robot` is to leave service, as far as this witness knows. `None` if the robot is in service.
    pub fn drain_of(&self, robot: RobotId) -> Option<Drain> {
        self.coordinator.as_ref()?.drain_of(robot)
    }

    /// Returns what `robot` does, or why it stands. `None` if this node is no witness, or does not know the robot.
    pub fn condition(&self, now: Time, robot: RobotId) -> Option<Condition> {
        let mut condition = self.bare_condition(now, robot)?;
        if matches!(condition, Condition::Travelling | Condition::GoingToCharger)
            && let Some(hindrance) = self.parts.movement.hindrance(robot, now, self.config())
        {
            return Some(hindrance);
        }
        if matches!(condition, Condition::Travelling | Condition::Working)
            && let Some(overdue) = self.overdue(robot, now)
        {
            return Some(overdue);
        }
        if matches!(
            condition,
            Condition::Unhealthy | Condition::Drained | Condition::Idle
        ) && let Some(mismatch) = self.load_mismatch(robot, now)
        {
            return Some(Condition::WrongLoad(mismatch));
        }
        self.add_holders(robot, &mut condition, now);
        Some(condition)
    }

    /// Returns whether critical tasks keep all other work from some robot, so that tasks starve. Only the leader knows.
    pub fn is_overloaded(&self, now: Time) -> bool {
        let now = self.calendar.at(now).utc;
        self.coordinator.as_ref().is_some_and(|it| it.is_overloaded(now))
    }

    pub(super) fn overdue(&self, robot: RobotId, now: Time) -> Option<Condition> {
        let member = self.coordinator.as_ref()?.member(robot)?;
        let overdue = Condition::Overdue(member.overrun()?);
        member.is_responsive(now, self.config()).then_some(overdue)
    }

    fn bare_condition(&self, now: Time, robot: RobotId) -> Option<Condition> {
        if self.coordinator.as_ref()?.member(robot).is_none() {
            let lost = self.parts.roster.has_listened(now, self.config()) && !self.is_heard_elsewhere(robot);
            let mut absent = self.absent_members();
            return absent
                .any(|it| it.robot().id() == robot)
                .then_some(Condition::Silent { lost });
        }
        let (queue, now) = (self.parts.resources.queue(), self.calendar.at(now));
        Some(
            match self
                .coordinator
                .as_ref()?
                .condition(robot, queue, now, self.config())?
            {
                first @ (Condition::Silent { .. }
                | Condition::Halting
                | Condition::Halted
                | Condition::Resuming) => first,
                other => self.body_condition(now.time, robot).unwrap_or(other),
            },
        )
    }

    /// Says who holds the resources that `robot` waits for. If some of them are full, only those are the reason.
    pub(super) fn add_holders(&self, robot: RobotId, condition: &mut Condition, now: Time) {
        let occupant = |user: &User| match &user.watched {
            Some(watched) => Occupant::Watched(watched.clone()),
            None => {
                let stuck = self
                    .bare_condition(now, user.node.robot())
                    // A witness that has restarted knows a lost robot only as a holder.
                    .or(Some(Condition::Silent { lost: !self.is_heard_elsewhere(user.node.robot()) }))
                    .filter(Condition::is_stuck);
                Occupant::Robot(user.node.robot(), stuck)
            }
        };
        let fill = |awaited: &mut Awaited| {
            let resource = resource::find(&self.config().resources, &awaited.resource);
            let Some(usage) =
                resource.map(|resource| self.parts.resources.usage(resource, now, self.config()))
            else {
                return false;
            };
            let others = usage
                .holders
                .iter()
                .filter(|user| user.watched.is_some() || user.node != robot.node());
            awaited.holders = others.map(occupant).collect();
            awaited.holders.len() >= usage.resource.capacity as usize
        };
        match condition {
            Condition::WaitingForCharger(charger) => {
                fill(charger);
            }
            Condition::Waiting(awaited) => {
                let full = awaited
                    .iter_mut()
                    .filter_map(|one| fill(one).then(|| one.clone()));
                let full: Vec<Awaited> = full.collect();
                if !full.is_empty() {
                    *awaited = full;
                }
            }
            _ => {}
        }
    }

    /// Returns whether the body of `robot` has [fallen](Condition::Fallen), has a [doubted pose](Condition::DoubtedPose) or
    /// is in [manual mode](Condition::Manual). Unlike [`condition`](Self::condition), this also tells it of a halted robot.
    pub fn body_condition(&self, now: Time, robot: RobotId) -> Option<Condition> {
        self.parts.movement.bodies().trouble(robot, now, self.config())
    }

    pub(crate) fn load_mismatch(&self, robot: RobotId, now: Time) -> Option<LoadMismatch> {
        self.parts
            .movement
            .bodies()
            .of(robot, now, self.config())?
            .mismatch
    }

    /// Returns whether a majority of the witnesses hears `robot`, although this witness does not. Such a robot keeps its
    /// leases, and does not count as lost.
    pub fn is_heard_elsewhere(&self, robot: RobotId) -> bool {
        let coordinator = self.coordinator.as_ref();
        coordinator.is_some_and(|coordinator| coordinator.is_heard_elsewhere(robot))
    }

    /// Returns the halts in force that this node knows, the oldest first. A robot knows only the names of its own.
    pub fn halts(&self) -> Vec<Halt> {
        self.parts.halts.list(self.coordinator.as_ref())
    }

    /// Returns whether a halt covers `robot`, and whether the robot has confirmed that. A robot with an
    /// [`Executor`](crate::drive::Executor) confirms a halt when its body has stopped. A node that is no witness returns
    /// [`HaltState::Free`].
    pub fn halt_of(&self, robot: RobotId) -> HaltState {
        let coordinator = self.coordinator.as_ref();
        coordinator.map_or(HaltState::Free, |own| self.parts.halts.state_of(robot, own))
    }

    /// Returns whether `robot` is halted, and its body has reported since that it stands still.
    ///
    /// That stays `false` for a robot of an earlier build, one without an [`Executor`](crate::drive::Executor), and one
    /// whose body has no pose or fails its safety check.
    pub fn stands_still(&self, robot: RobotId) -> bool {
        let coordinator = self.coordinator.as_ref();
        coordinator.is_some_and(|own| self.parts.halts.stands_still(robot, own))
    }
}
