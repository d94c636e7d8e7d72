//! What the leader tells a robot for its choice of tasks: where it can get to, what holds it up, and which tasks have
//! inherited urgency.
//!
//! A briefing grants nothing. The leader repeats it while there is anything to say, and a robot forgets one that is old.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem::take;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::features::Features;
use crate::holdup::{Holdups, WayTable};
use crate::ids::TaskId;
use crate::place::Place;
use crate::sorted::{SortedMap, SortedSet};
use crate::standing::Standing;
use crate::task::{Priority, Stop, Task};
use crate::time::Time;

/// The kind of the frames.
pub(crate) const KIND: u8 = 77;
/// The leader measures the waits on the ways anew after this time, and sends their table at least as often.
pub(crate) const WAYS_PERIOD: Duration = Duration::from_secs(60);

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum BriefingMessage {
    /// With the leader's restart count, and the time of its clock.
    Briefing(u32, Time, Briefing),
    /// The same, for a robot that cannot reach some chargers.
    WithChargers(u32, Time, Briefing, CutOffChargers),
    /// The same, while the floor holds robots up.
    WithHoldups(u32, Time, Briefing, CutOffChargers, HoldupNews),
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Briefing {
    /// Whether the robot cannot go on, so that any further task would wait.
    pub(crate) is_stuck: bool,
    /// The part of the floor that the robot is in. `None` if that keeps it from no task.
    pub(crate) part: Option<u32>,
    pub(crate) access: Access,
    /// The tasks that the robot leaves to others, because it did not get on with them, or does not fit their way.
    pub(crate) handed_on: SortedSet<TaskId>,
    pub(crate) inherited: SortedMap<TaskId, Inherited>,
    pub(crate) unused: EarlierHoldups,
    /// The encoding of a briefing is frozen, so these travel beside it.
    #[serde(skip)]
    pub(crate) chargers: CutOffChargers,
    #[serde(skip)]
    pub(crate) holdups: HoldupNews,
}

/// The detours and queues that leaders of earlier builds send. They only keep their place in the encoding.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct EarlierHoldups(
    SortedMap<Place, u16>,
    SortedMap<(Place, Place), u16>,
    SortedMap<Place, u16>,
);

/// The parts of [`Holdups`]. The table of ways is large, so most briefings leave it out.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct HoldupNews {
    pub(crate) queues: SortedMap<Place, u16>,
    pub(crate) ways: Option<Arc<WayTable>>,
}

/// The chargers to which traffic control has no way for one robot.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct CutOffChargers(pub(crate) SortedSet<Place>);

/// What a task counts as, because a more urgent one waits for it, or because the plan lets it pass an older one.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Inherited {
    pub(crate) standing: Standing,
    pub(crate) priority: Priority,
}

/// Which stops can be reached from where. The floor is divided into *parts*, within which a way leads from each place to
/// each other.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Access {
    /// The largest part.
    pub(crate) main: u32,
    /// The stops in other parts.
    pub(crate) places: SortedMap<Place, u32>,
    /// Parts in their order, each with a bit for each of them to which a way leads from it.
    pub(crate) ways: Vec<(u32, u128)>,
}

impl BriefingMessage {
    /// For a robot that `knows` some features.
    pub(crate) fn new(
        (boot, sent): (u32, Time),
        mut briefing: Briefing,
        knows: impl Fn(Features) -> bool,
    ) -> Self {
        let (chargers, holdups) = (take(&mut briefing.chargers), take(&mut briefing.holdups));
        if knows(Features::HOLDUPS) && holdups != HoldupNews::default() {
            Self::WithHoldups(boot, sent, briefing, chargers, holdups)
        } else if knows(Features::CHARGER_ACCESS) && !chargers.0.is_empty() {
            Self::WithChargers(boot, sent, briefing, chargers)
        } else {
            Self::Briefing(boot, sent, briefing)
        }
    }

    pub(crate) fn into_briefing(self) -> ((u32, Time), Briefing) {
        let (stamp, briefing, chargers, holdups) = match self {
            Self::Briefing(boot, sent, it) => ((boot, sent), it, Default::default(), Default::default()),
            Self::WithChargers(boot, sent, it, chargers) => ((boot, sent), it, chargers, Default::default()),
            Self::WithHoldups(boot, sent, it, chargers, holdups) => ((boot, sent), it, chargers, holdups),
        };
        let unused = EarlierHoldups::default();
        (
            stamp,
            Briefing {
                unused,
                chargers,
                holdups,
                ..briefing
            },
        )
    }
}

impl CutOffChargers {
    pub(crate) fn contains(&self, charger: Place) -> bool {
        self.0.contains(&charger)
    }

    /// Those of `docks` that a plan counts on. A robot that reaches none keeps the charge for when a way opens.
    pub(crate) fn usable(&self, mut docks: Vec<Place>) -> Vec<Place> {
        if !docks.iter().all(|dock| self.contains(*dock)) {
            docks.retain(|dock| !self.contains(*dock));
        }
        docks
    }
}

impl Briefing {
    /// The most places, and the most tasks.
    pub(crate) const MOST: usize = 256;

    pub(crate) fn is_valid(&self) -> bool {
        let Access { places, ways, .. } = &self.access;
        places.len().max(self.inherited.len()).max(self.handed_on.len()) <= Self::MOST
            && self.holdups.queues.len() <= Holdups::MOST
            && self.holdups.ways.as_deref().is_none_or(WayTable::is_valid)
            && self.chargers.0.len() <= Self::MOST
            && ways.len() <= Access::PARTS
            && ways.is_sorted_by(|one, next| one.0 < next.0)
    }

    /// Whether the robot is not to have `task`, even as its task in hand.
    pub(crate) fn bars(&self, task: &Task) -> bool {
        self.handed_on.contains(&task.id()) || !self.reaches(task.stops())
    }

    /// Whether the robot can get to all `stops`, one after the other.
    fn reaches(&self, stops: &[Stop]) -> bool {
        self.part
            .is_none_or(|part| self.access.first_gap(part, stops).is_none())
    }
}

impl Access {
    /// The most parts whose ways are known.
    pub(crate) const PARTS: usize = u128::BITS as usize;

    /// The first of `stops` that a robot from the part `from` cannot get to, and the parts between which it lacks a way.
    pub(crate) fn first_gap(&self, mut from: u32, stops: &[Stop]) -> Option<(usize, [u32; 2])> {
        stops.iter().enumerate().find_map(|(k, stop)| {
            let to = self.places.get(&stop.place).copied().unwrap_or(self.main);
            let leg = [core::mem::replace(&mut from, to), to];
            self.lacks_way(leg).then_some((k, leg))
        })
    }

    /// A part whose ways are not known keeps no robot from a task. At worst the robot waits on its way, and says why.
    fn lacks_way(&self, leg: [u32; 2]) -> bool {
        let [from, to] = leg.map(|part| self.position(part));
        from.zip(to)
            .is_some_and(|(from, to)| self.ways[from].1 >> to & 1 == 0)
    }

    pub(crate) fn position(&self, part: u32) -> Option<usize> {
        self.ways.binary_search_by_key(&part, |(part, _)| *part).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::standing::Urgency;
    use crate::time::UtcTime;
    use crate::wire;

    /// A way leads from part 3 to the main one, and none back.
    fn briefing() -> Briefing {
        let inherited = Inherited {
            standing: Standing::new(Urgency::new(2.0), 2.0, UtcTime::from_micros(1)),
            priority: Priority::High,
        };
        Briefing {
            is_stuck: false,
            part: Some(3),
            access: Access {
                main: 1,
                places: [(Place::at(2.0, 0.0), 3)].into_iter().collect(),
                ways: alloc::vec![(1, 0b01), (3, 0b11)],
            },
            handed_on: SortedSet::new(),
            chargers: CutOffChargers::default(),
            inherited: [(TaskId::from_u128(9), inherited)].into_iter().collect(),
            unused: EarlierHoldups(
                SortedMap::new(),
                SortedMap::new(),
                [(Place::at(2.0, 0.0), 30)].into_iter().collect(),
            ),
            holdups: HoldupNews::default(),
        }
    }

    fn encode(briefing: Briefing, knows: bool) -> Vec<u8> {
        wire::encode_extension(KIND, &BriefingMessage::new((4, Time::ZERO), briefing, |_| knows))
    }

    #[test]
    fn holdups_follow_the_chargers_for_robots_that_know_them() {
        let (mut held_up, first, stop) = (briefing(), encode(briefing(), true), Place::at(0.0, 0.0));
        held_up.holdups.queues.insert(stop, 5);
        held_up.holdups.ways = Some(Arc::new(WayTable {
            stops: alloc::vec![stop],
            rows: alloc::vec![(stop, alloc::vec![7])],
        }));
        assert_eq!(encode(held_up.clone(), false), first);
        let holdups = [&[1][..], &[0; 17], &[5, 1, 1], &[0; 17], &[1], &[0; 17], &[1, 7]].concat();
        assert_eq!(
            encode(held_up, true),
            [&[wire::VERSION, KIND, 2], &first[3..], &[0], &holdups].concat()
        );
    }

    #[test]
    fn chargers_follow_the_first_format_for_robots_that_know_them() {
        let (mut cut_off, first) = (briefing(), encode(briefing(), true));
        cut_off.chargers.0.insert(Place::at(0.0, 0.0));
        assert_eq!(encode(cut_off.clone(), false), first);
        assert_eq!(
            encode(cut_off, true),
            [&[wire::VERSION, KIND, 1], &first[3..], &[1], &[0; 17]].concat()
        );
    }

    #[test]
    fn the_order_of_the_stops_decides() {
        let [inside, outside] = [2.0, 7.0].map(|x| Stop::at(Place::at(x, 0.0)));
        assert!(briefing().reaches(&[inside, outside]));
        assert!(!briefing().reaches(&[outside, inside]));
    }

    #[test]
    fn more_parts_than_bits_are_not_valid() {
        let mut briefing = briefing();
        assert!(briefing.is_valid());
        briefing.access.ways = (0..=Access::PARTS as u32).map(|part| (part, 0)).collect();
        assert!(!briefing.is_valid());
    }
}
