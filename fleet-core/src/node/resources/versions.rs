//! A witness makes sure that each robot knows the resources in the settings of the fleet.
//!
//! A robot that lacks a resource drives through it. So a witness listens only to robots that have said that they know it.

use super::send::send_presence;
use crate::context::Context;
use crate::ids::RobotId;
use crate::output::Event;
use crate::resource::PresenceMessage;
use crate::sorted::SortedMap;
use crate::time::Time;

/// A robot is refused when it has not answered this many questions, and for the length of a lease. Fewer could all be
/// lost.
const QUESTIONS: u32 = 10;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Versions(SortedMap<RobotId, RobotVersion>);

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
struct RobotVersion {
    /// The robot's restart count, and the version of its resources.
    told: (u32, u64),
    /// The questions since it last knew enough, and when the first was asked.
    asked: (u32, Time),
    is_refused: bool,
}

impl Versions {
    pub(super) fn receive(&mut self, robot: RobotId, told: (u32, u64)) {
        if let Some(known) = self.0.get_mut(&robot) {
            known.told = known.told.max(told);
        }
    }

    /// Whether a witness may listen to this start of a robot, which needs the resources of `version`. Asks it if in doubt.
    ///
    /// A robot that `is_at_work` is heard meanwhile, so that a new resource stops nobody.
    pub(super) fn admits(
        &mut self,
        (robot, boot): (RobotId, u32),
        version: u64,
        is_at_work: bool,
        cx: &mut Context<'_>,
    ) -> bool {
        if self.0.len() >= cx.config.limits.robots && !self.0.contains_key(&robot) {
            // A robot that is forgotten here is only asked again.
            self.0.pop_first();
        }
        let known = self.0.entry(robot).or_default();
        if known.told.0 == boot && known.told.1 >= version {
            (known.asked.0, known.is_refused) = (0, false);
            return true;
        }
        // A robot that has lost its journal may count its restarts anew.
        if known.told.0 != boot {
            known.told = (0, 0);
        }
        let (count, first) = known.asked;
        known.asked = (
            count.saturating_add(1),
            if count == 0 { cx.now.time } else { first },
        );
        if count >= QUESTIONS && cx.now.time >= first + cx.config.lease.length() && !known.is_refused {
            known.is_refused = true;
            cx.out.event(Event::RobotOutdated(robot));
        }
        send_presence(robot.node(), &PresenceMessage::AskVersion, cx);
        is_at_work && !known.is_refused
    }
}
