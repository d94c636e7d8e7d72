//! A robot tells the witnesses which resources its body stands in, and which it may enter.

use super::claim::Claim;
use super::claimed_slots::ClaimedSlots;
use super::requests::Requests;
use super::send::send_presence;
use crate::context::Context;
use crate::ids::NodeId;
use crate::node::robot::RobotRole;
use crate::place::Place;
use crate::resource::{self, Position, PresenceMessage, Purpose, Stall, Stamp};
use crate::sorted::{SortedMap, SortedSet};
use crate::time::{Repeat, Time};

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Reporter {
    /// Whether the application's latest pose was valid. `None` before the first: the node was created with a guess.
    pub(super) has_pose: Option<bool>,
    /// Whether the body may be driving on by itself, also after a halt. It then keeps all that it was granted.
    pub(super) drives_on: bool,
    /// Whether traffic control has yet to compare the pose with where an earlier process has left the body.
    pub(super) is_unplaced: bool,
    /// Whether the map had no path for the latest move.
    pub(super) lacks_path: bool,
    /// Where a drive out of a resource has failed, until the body is elsewhere.
    pub(super) failed_at: Option<Place>,
    /// The witnesses that wait to hear of the `claimed` slots.
    pub(super) slot_askers: SortedSet<NodeId>,
    claimed: ClaimedSlots,
    told: Position,
    told_at: Time,
    /// No question is answered before this time.
    quiet_until: Time,
    /// When the report is repeated. `None` while the robot is outside, and free to move.
    pub(super) next: Option<Repeat>,
}

impl Reporter {
    /// A witness asks for a report that is later than `stamp`.
    pub(super) fn receive_question(&mut self, stamp: Stamp, boot: u32, requests: &mut Requests, now: Time) {
        // A person's order and a tie put a stamp just behind the robot's last word. Anything beyond is from another start.
        let own = Stamp {
            boot: requests.boot(boot),
            at: now + core::time::Duration::from_millis(1),
        };
        if stamp > own {
            requests.least_boot = stamp.boot.saturating_add(1);
        }
        // A late report draws a question, and each answer goes to all witnesses: unchecked, they would multiply.
        let at = now.max(self.quiet_until);
        self.next.get_or_insert(Repeat::at(at)).bring_forward(at);
    }

    /// Reports what has changed. Without `may_send` the report is dropped, as if the network had lost it.
    pub(super) fn step(
        &mut self,
        robot: &RobotRole,
        requests: &Requests,
        may_send: bool,
        cx: &mut Context<'_>,
    ) {
        let (now, here) = (cx.now.time, robot.state().pose().place);
        let stamp = Stamp {
            boot: requests.boot(robot.boot()),
            at: now,
        };
        requests.own_slots().for_each(|slot| self.claimed.add(slot));
        let askers = core::mem::take(&mut self.slot_askers);
        if may_send {
            for witness in askers {
                let slots = PresenceMessage::Slots(stamp, self.claimed.by_resource());
                send_presence(witness, &slots, cx);
            }
        }
        self.failed_at.take_if(|place| !resource::is_near(*place, here));
        // The leader serves a robot that is inside a resource out of turn, but only by a report from the time of its request.
        let waits_since = requests.get(&Purpose::Way).and_then(Claim::waits_since);
        let asks_anew = waits_since.is_some_and(|since| since > self.told_at);
        let is_due = self.next.is_some_and(|next| next.has_come(now) || asks_anew);
        let is_unsure = self.has_pose.is_none_or(|has_pose| has_pose && self.is_unplaced);
        if is_unsure && !is_due {
            return;
        }
        let position = self.position(robot, requests, cx);
        if let Some(near) = &position.resources {
            self.claimed.keep_only(near, &cx.config.resources);
        }
        if position == self.told && !is_due {
            return;
        }
        self.next = (position != Position::default()).then(|| Repeat::at(now + cx.config.heartbeat));
        (self.told, self.told_at, self.quiet_until) = (position.clone(), now, now + cx.config.retry);
        if may_send {
            let report = PresenceMessage::Report(stamp, position);
            for witness in cx.config.quorum().all() {
                send_presence(*witness, &report, cx);
            }
        }
    }

    fn position(&self, robot: &RobotRole, requests: &Requests, cx: &Context<'_>) -> Position {
        let (here, has_pose) = (robot.state().pose().place, self.has_pose == Some(true));
        let must_stand = robot.must_stand() || self.failed_at.is_some();
        let mut resources = SortedMap::new();
        resources.extend(
            requests
                .within_reach(cx.now.time)
                .map(|name| (name.clone(), false)),
        );
        // A numbered site has no floor beside it to step to, so a robot that can move is in nobody's way there.
        if here.point().is_some() || must_stand {
            let around = cx.config.resources.iter().filter(|it| it.covers(here));
            resources.extend(around.map(|it| (it.name.clone(), true)));
        }
        let drives_on = self.drives_on && !cx.config.resources.is_empty();
        let stands = !has_pose || (must_stand && !resources.is_empty());
        Position {
            resources: (has_pose && !drives_on && !self.is_unplaced).then_some(resources),
            stall: match self.lacks_path && !robot.must_stand() {
                true => Some(Stall::NoPath),
                false => stands.then_some(Stall::Stands),
            },
        }
    }
}
