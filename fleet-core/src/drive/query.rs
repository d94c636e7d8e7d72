//! What an executor tells its node and asks it. Each exchange takes one turn of the node, which may be on another thread.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::time::Duration;

use super::body::Body;
use super::guarded::Guarded;
use super::machine::NOWHERE;
use super::poses::Bearings;
use super::state::{BodyState, Mode};
use crate::epoch::Epoch;
use crate::health::Effect;
use crate::ids::TaskId;
use crate::movement::{BodyNews, Intent, Posture, Trouble, Way};
use crate::node::turn::Turn;
use crate::place::{Place, Point};
use crate::pricing::Pricing;
use crate::resource::{Grant, Purpose};
use crate::time::UtcTime;

/// How an [`Executor`](super::Executor) reaches its node. A [`Turn`] is one way, the handle of a node's thread another.
pub trait NodeAccess {
    /// Runs `call` in a turn of the node, and returns its result.
    ///
    /// Return `None` if the node does not answer in time, or if its journal fails. `call` may still run later.
    fn with_turn<R: Send + 'static>(
        &mut self,
        call: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Option<R>;
}

impl NodeAccess for Turn<'_> {
    fn with_turn<R: Send + 'static>(
        &mut self,
        call: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Option<R> {
        Some(call(self))
    }
}

/// Why a body must stand still. It goes on by itself when the cause is gone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Standstill {
    /// The node does not answer, or its journal fails.
    Node,
    /// The body's pose is not valid. The robot keeps its tasks, and takes no new ones.
    Pose,
    /// The node has not joined its fleet yet, or is [kept out](crate::Node::kept_out).
    Outside,
    /// People have [halted](crate::Turn::halt) the robot.
    Halted,
    /// The node does not [permit](crate::Node::permit) the task.
    Permit,
    /// The robot may not enter a [resource](crate::resource) on its way yet.
    Resource,
    /// The robot is at its stop, and the task is not released yet.
    Release,
    /// The robot is at its stop, and others of its team are not.
    Team,
    /// The map has [no path](crate::Node::lacks_path) from the robot's pose to its goal.
    Path,
    /// A safety check fails: the body [reports](super::Body::health) that, or the program has
    /// [restricted](crate::Node::restrict) the robot with [`Effect::Abort`](crate::health::Effect::Abort).
    Safety,
    /// The robot is at its stop, and no majority of the witnesses has stored its
    /// [commitment](crate::ledger::Commitment) yet.
    Commitment,
    /// Under [traffic control](crate::movement), the robot waits for floor. Short waits are normal.
    Traffic,
    /// The body has left the floor that it was granted. When it stands, it gets a way from where it is.
    OffWay,
    /// The last drive [could not go on](super::Progress::Blocked). The robot tries again within ten seconds.
    Blocked,
    /// The [load](super::Body::load) of the body is not what the fleet knows.
    Load,
    /// The body has not ended the work in which it was halted, or still [winds it down](super::Notice::WindDown).
    Work,
    /// The body cannot have reached its pose. The robot goes on when the pose is back, the body was
    /// [localised anew](BodyState::localisations), or a person [confirms](crate::orders::Command::ConfirmPoses) the pose.
    DoubtedPose,
    /// The body has [fallen](Mode::Fallen).
    Fallen,
    /// The body is in [manual mode](Mode::Manual).
    Manual,
    /// The body is [unavailable](Mode::Unavailable), and has no task to finish.
    Unavailable,
}

impl Standstill {
    /// Whether the body stands until a person comes.
    pub(super) const fn needs_person(self) -> bool {
        matches!(
            self,
            Standstill::DoubtedPose | Standstill::Fallen | Standstill::Manual | Standstill::Unavailable
        )
    }
}

impl fmt::Display for Standstill {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Standstill::Node => "the node does not answer, or its journal fails",
            Standstill::Pose => "the pose is not valid",
            Standstill::Outside => "the robot does not take part in its fleet",
            Standstill::Halted => "people have halted the robot",
            Standstill::Permit => "the robot has no permit for its task",
            Standstill::Resource => "the robot waits for a resource",
            Standstill::Release => "the robot waits for the release of its task",
            Standstill::Path => "the map has no path from the robot's pose to its goal",
            Standstill::Commitment => "the robot waits until the witnesses have stored its commitment",
            Standstill::Traffic => "the robot waits for floor",
            Standstill::OffWay => "the body has left its granted floor",
            Standstill::Blocked => "the body could not drive on",
            Standstill::Load => "the load of the body is not what the fleet knows",
            Standstill::Work => "the robot waits for the end of its halted work",
            Standstill::Team => "the robot waits for its team",
            Standstill::Safety => "a safety check fails",
            Standstill::DoubtedPose => "the body cannot have reached its pose",
            Standstill::Fallen => "the body has fallen",
            Standstill::Manual => "the body is in manual mode",
            Standstill::Unavailable => "the body is unavailable",
        })
    }
}

/// The state of the body, as the node must know it before any question.
#[derive(Clone, Debug)]
pub(super) struct Query {
    pub(super) state: BodyState,
    /// Whether the body reports that its safety check fails.
    pub(super) is_unsafe: bool,
    /// Whether it takes too long to wind its work down. It must still be permitted to finish that.
    pub(super) is_overdue: bool,
    /// The hash of a new map.
    pub(super) map: Option<u64>,
    /// Whether an invalid pose has kept the robot from taking tasks.
    pub(super) is_suspended: bool,
    /// The task in hand, and the place of its next stop.
    pub(super) task: Option<(TaskId, Epoch, Place)>,
    /// With what the robot wants of the floor if nothing is in doubt.
    pub(super) posture: Posture,
    /// Whether the body has no command, and has reported the end of its last one.
    pub(super) stands: bool,
    pub(super) is_pushed: bool,
    /// Whether the body charges or is on its way to that, and whether it charges.
    pub(super) has_charger: bool,
    pub(super) is_charging: bool,
    /// Whether the body drives along granted floor.
    pub(super) follows_grant: bool,
    /// Where the body drives to, and how often the resources had changed at the last reply.
    pub(super) drive: Option<Place>,
    pub(super) resource_changes: u64,
    pub(super) news: BodyNews,
    /// That of the body, if it has ever had one. Otherwise the node keeps what the program has given it.
    pub(super) pricing: Option<Option<Arc<dyn Pricing>>>,
    /// The ends of a drive that has just arrived, and how long it has taken.
    pub(super) driven: Option<([Place; 2], Duration)>,
}

/// What the node allows at present.
#[derive(Debug, Default)]
pub(super) struct Reply {
    /// Why the body must not move. Resources are not judged here.
    pub(super) doubt: Option<Standstill>,
    pub(super) is_suspended: bool,
    /// Whether the node has the task in hand too.
    pub(super) is_in_hand: bool,
    /// Whether a pick, a drop or an action is announced for the task, and has not been reported as ended.
    pub(super) has_open_effect: bool,
    /// Whether an earlier owner of the task may have begun the work at its next stop.
    pub(super) is_repeated: bool,
    /// The number of the work to which the robot has committed for the task, and those of the work that it has left open.
    pub(super) work: Option<u64>,
    unsettled: Vec<u64>,
    pub(super) lacks_resource: bool,
    pub(super) lacks_path: bool,
    pub(super) grant: Option<Grant>,
    pub(super) may_charge: bool,
    pub(super) charge_to: f64,
    pub(super) utc: UtcTime,
    /// How long the body may go on, unless the leases of its task and its resources are renewed.
    pub(super) left: Duration,
    /// `None` without traffic control.
    pub(super) way: Option<Way>,
    /// How far the pose may be from the robot's lines, if it has a room.
    pub(super) tolerance: Option<f64>,
    /// Where traffic control has the robot stand for its goal.
    pub(super) stop: Option<Point>,
    pub(super) bearings: Bearings,
    /// Whether another body is on the way that this one may still be driving.
    pub(super) is_way_barred: bool,
    pub(super) is_goal_taken: bool,
    pub(super) resource_changes: u64,
    /// Whether the resources have changed, and the drive now needs one that the robot does not hold.
    pub(super) is_drive_barred: bool,
    /// Whether the robot surely carries a load, and whether it may.
    pub(super) carries: (bool, bool),
    /// The number of people's latest order to stand still or to go on.
    pub(super) order: u64,
}

impl Query {
    /// Tells the node the state of the body. If the node has no doubt of pose or permit, it then makes `call`.
    pub(super) fn run<R>(
        mut self,
        turn: &mut Turn<'_>,
        call: impl FnOnce(&mut Turn<'_>) -> R,
    ) -> (Reply, Option<R>) {
        let left_at = self.compare_with_former_floor(turn);
        let has_pose = self.update_node(turn);
        // A node on another thread is ahead of its events. That must not halt a body which the event would let drive on.
        let replanned = self
            .task
            .take_if(|(task, ..)| self.follows_grant && turn.node.has_replanned(*task));
        let may_call =
            has_pose && self.news.trouble.is_none_or(|_| self.task.is_none()) && self.is_permitted(turn);
        let result = may_call.then(|| call(turn));
        let mut reply = self.reply(turn, has_pose);
        reply.is_in_hand &= replanned.is_none();
        let posture = Posture {
            intent: reply.doubt.map_or(self.posture.intent, |_| Intent::Stand),
            footprint: self
                .state
                .footprint
                .at_present(reply.carries, [self.task.is_some(), self.has_charger]),
            ..self.posture
        };
        reply.way = turn.node.way(turn.now, posture, turn.travel);
        let follower = turn.node.follower();
        (reply.is_goal_taken, reply.tolerance) = (follower.is_goal_taken(), follower.tolerance());
        reply.stop = follower.stop();
        reply.is_way_barred = follower.is_barred() && !posture.is_still;
        reply.bearings = Bearings {
            top_speed: turn.node.top_speed(),
            has_traffic: follower.is_on,
            is_unplaced: follower.is_unplaced(),
            left_at,
            confirmed: turn.node.confirmed_pose(),
        };
        let drive = self
            .drive
            .filter(|_| reply.resource_changes != self.resource_changes);
        reply.is_drive_barred = drive.is_some_and(|to| !turn.node.holds_way_to(turn.now, to, turn.travel));
        (reply, result)
    }

    /// Doubts a pose that is far from where an earlier process has left the body, and returns that place.
    fn compare_with_former_floor(&mut self, turn: &Turn<'_>) -> Option<Point> {
        let left_at = turn.node.follower().contradiction(&self.posture)?;
        self.posture.doubted = self.posture.here.take();
        Some(left_at)
    }

    /// Returns whether the robot has a pose that it believes.
    fn update_node(&mut self, turn: &mut Turn<'_>) -> bool {
        // Under traffic control, its granted floor keeps other robots out of the resources ahead of such a body.
        let drives_on = self.state.stops_by_itself != Some(true)
            && !self.posture.is_still
            && !turn.node.keeps_to_grants();
        turn.node.set_drives_on(drives_on);
        let pose = self.state.pose.filter(|_| self.posture.doubted.is_none());
        let has_pose = turn.moved(pose.unwrap_or(NOWHERE.into())).is_ok();
        if has_pose && core::mem::take(&mut self.is_suspended) {
            turn.node.take_tasks(true);
        } else if self.state.pose.is_none() && turn.node.takes_tasks() {
            self.is_suspended = true;
            turn.node.take_tasks(false);
        }
        turn.node.allow_top_ups();
        if let Some(pricing) = self.pricing.take() {
            turn.node.set_pricing(pricing);
        }
        if let Some(hash) = self.map {
            turn.node.set_map(hash);
        }
        let effect = match self.state.mode {
            _ if self.is_unsafe || self.news.mismatch.is_some() => Effect::Abort,
            Mode::Automatic if self.news.trouble.is_none() && !self.is_overdue => Effect::None,
            _ => Effect::Drain,
        };
        turn.node.set_body_effect(turn.now, effect, turn.travel);
        turn.node.set_body_news(turn.now, self.news.clone(), turn.travel);
        // A body without a command can still move: if it has no link, or if a person steers or pushes it.
        let is_sure = !self.is_unsafe && self.state.mode != Mode::Manual && !self.is_pushed;
        let stands = Some(self.stands).filter(|stands| self.state.pose.is_some() && (!stands || is_sure));
        turn.node.set_body_stands(turn.now, stands, turn.travel);
        if self.state.moves_unseen {
            turn.node.note_unseen_motion();
        }
        if let Some((ends, taken)) = self.driven {
            turn.node.note_drive(ends, taken, turn.travel);
        }
        let known = turn.node.body().and_then(|robot| robot.battery());
        if let Some((known, level)) = known.zip(self.state.battery)
            && known.level() != level
        {
            // The node keeps the last valid level.
            let _ = turn.charged(level);
        }
        has_pose
    }

    fn is_in_hand(&self, turn: &Turn<'_>) -> bool {
        self.task
            .is_none_or(|(task, _, stop)| turn.node.next_stop(task) == Some(stop))
    }

    /// A robot that only lacks a resource must still be able to ask for it.
    fn is_permitted(&self, turn: &Turn<'_>) -> bool {
        let owns =
            |(task, epoch, _)| turn.permit(task) == Some(epoch) || turn.node.lacks_resource(task, turn.now);
        self.is_in_hand(turn) && self.task.is_none_or(owns)
    }

    fn reply(&self, turn: &Turn<'_>, has_pose: bool) -> Reply {
        let (node, now) = (&*turn.node, turn.now);
        let doubts = [
            (self.news.trouble == Some(Trouble::Fallen), Standstill::Fallen),
            (self.posture.doubted.is_some(), Standstill::DoubtedPose),
            (!has_pose, Standstill::Pose),
            (node.is_unsafe(), Standstill::Safety),
            (node.is_halted(), Standstill::Halted),
            (!node.takes_part(), Standstill::Outside),
            (self.state.mode == Mode::Manual, Standstill::Manual),
            (
                self.state.mode == Mode::Unavailable && self.task.is_none() && !self.is_charging,
                Standstill::Unavailable,
            ),
            (!self.is_permitted(turn), Standstill::Permit),
        ];
        Reply {
            doubt: doubts
                .into_iter()
                .find_map(|(holds, doubt)| holds.then_some(doubt)),
            is_suspended: self.is_suspended,
            is_in_hand: self.is_in_hand(turn),
            has_open_effect: self.task.is_some_and(|(task, ..)| node.has_open_effect(task)),
            is_repeated: self.task.is_some_and(|(task, ..)| node.is_repeated(task)),
            work: self.task.and_then(|(task, ..)| node.work_of(task)),
            unsettled: node.unsettled_work(),
            lacks_resource: self.task.is_some_and(|(task, ..)| node.lacks_resource(task, now)),
            lacks_path: node.lacks_path(),
            grant: node.resource_permit(&Purpose::Way, now).cloned(),
            may_charge: node.may_charge(now),
            charge_to: node.charge_to(),
            utc: node.calendar_time(now),
            left: node.time_to_act(self.task.map(|(task, ..)| task), now),
            resource_changes: node.resource_changes(),
            carries: node.carries(),
            order: node.latest_order(),
            ..Reply::default()
        }
    }
}

impl Reply {
    /// Tells the node what `body` knows of the work that the robot has left open.
    pub(super) fn settle(&self, body: &mut Guarded<impl Body>, node: &mut impl NodeAccess) {
        for &number in &self.unsettled {
            if let Some(outcome) = body.outcome(number) {
                node.with_turn(move |turn| turn.node.settle_work(turn.now, number, outcome, turn.travel));
            }
        }
    }

    /// The time until `release`, by the node's calendar.
    pub(super) fn until(&self, release: Option<UtcTime>) -> Duration {
        release.map_or(Duration::ZERO, |release| release.since(self.utc))
    }
}
