//! The promise W1 of a fleet that replaces its witnesses, and that its documents move along.

use super::machine::View;
use super::search::{History, assert_unbroken, broken_by};
use super::world::Input::{self, HandOver, Restart, Write};
use super::world::Step::{At, Deliver, DropFrames, Wait};
use super::world::{Content, Index, LEASE, Step, World, id, is_full};
use crate::planted::Bug;
use crate::quorum::Quorum;
use crate::store::{Outcome, StoreMessage};

const TWO_SETS: &str = "W1: two nodes have different witnesses under one edition";
const FORGOTTEN: &str = "C1: a majority that votes lacks an acknowledged write";
const NOBODY: &str = "W1: the second step leaves no majority that has its memory";

const FIRST_WINS: &str = "the proposal of the first witness wins";
const SECOND_WINS: &str = "the proposal of the second witness wins";
const REPLACED: &str = "the successor is the only witness";

#[derive(Clone, Default, PartialEq, Hash, Debug)]
struct Editions {
    /// Those after the first, in order.
    all: Vec<Quorum>,
    /// The latest version of the document whose writer has its answer.
    acknowledged: u64,
}

impl History for Editions {
    fn check(&mut self, nodes: &[&View]) -> Result<(), &'static str> {
        for node in nodes {
            if let Some((_, Outcome::Committed(version))) = node.outcome {
                self.acknowledged = self.acknowledged.max(version);
            }
            let Some((quorum, _)) = node.witnesses.as_ref().filter(|(it, _)| it.edition() > 1) else {
                continue;
            };
            match self.all.binary_search_by_key(&quorum.edition(), Quorum::edition) {
                Ok(known) if self.all[known] != *quorum => return Err(TWO_SETS),
                Ok(_) => {}
                Err(place) => self.all.insert(place, quorum.clone()),
            }
        }
        let Some(latest) = self.all.last().filter(|it| it.successors().is_empty()) else {
            return Ok(());
        };
        let view = |witness| (0..nodes.len()).find(|k| id(*k) == witness).map(|k| nodes[k]);
        let votes = |view: &View| view.witnesses.as_ref().is_some_and(|(_, is_ready)| *is_ready);
        if !latest.is_majority(|witness| view(witness).is_some_and(votes)) {
            return Err(NOBODY);
        }
        match latest.is_majority(|witness| view(witness).is_some_and(|it| it.version < self.acknowledged)) {
            true => Err(FORGOTTEN),
            false => Ok(()),
        }
    }

    fn shows(&self, what: &str) -> bool {
        let has_chosen = |robot| {
            self.all
                .first()
                .is_some_and(|it| it.successors().contains(&id(robot)))
        };
        match what {
            FIRST_WINS => has_chosen(3),
            SECOND_WINS => has_chosen(4),
            REPLACED => self.all.last().is_some_and(|it| it.all() == [id(1)]),
            _ => unreachable!("{what}"),
        }
    }
}

fn is_summary(content: &Content) -> bool {
    matches!(content, Content::Store(StoreMessage::Summary { .. }))
}

/// Lets `seconds` pass one by one, while these groups hear each other.
fn talk(seconds: u64, groups: &[&'static [Index]]) -> Vec<Step> {
    let deliveries = groups.iter().map(|group| Deliver(group));
    let second = Vec::from_iter([Wait(1)].into_iter().chain(deliveries).chain([DropFrames]));
    second.repeat(seconds as usize)
}

/// Witnesses 0 and 1 lose each other, so both lead. Witness 2 leaves, and each leader hears another robot.
fn two_leaders() -> World {
    let apart: &[&[Index]] = &[&[0, 2, 3], &[1, 2, 4]];
    let leaves = [
        At(2, HandOver),
        At(2, Input::Wait(0)),
        Deliver(&[0, 2]),
        Deliver(&[1, 2]),
        DropFrames,
    ];
    let proposals = [At(0, Input::Wait(1)), At(1, Input::Wait(1))];
    World {
        name: "two leaders",
        witnesses: 3,
        robots: 2,
        capacity: 0,
        carries: |from, to, content| match content {
            Content::Store(_) => (from == 2 || to == 2) && !is_summary(content),
            Content::Robot(_) => to + 3 == from,
            _ => to < 3,
        },
        prelude: [
            talk(8, &[&[0, 1, 2, 3, 4]]),
            talk(18, apart),
            leaves.into(),
            vec![DropFrames],
        ]
        .concat(),
        scripts: proposals.map(|step| vec![step]).into(),
        shows: vec![FIRST_WINS, SECOND_WINS],
    }
}

/// The only witness hands over to a robot, which must learn the document first.
fn handover() -> World {
    let begun = [
        At(0, Write('a')),
        At(0, HandOver),
        Wait(1),
        Deliver(&[0, 1]),
        DropFrames,
    ];
    World {
        name: "a handover",
        witnesses: 1,
        robots: 1,
        capacity: 0,
        carries: |_, _, _| true,
        prelude: [talk(3, &[&[0, 1]]), begun.into()].concat(),
        scripts: vec![vec![Wait(LEASE), Wait(LEASE), Wait(1), Wait(1)]],
        shows: vec![REPLACED],
    }
}

#[test]
fn no_order_of_events_breaks_a_promise() {
    let mut worlds = vec![two_leaders(), handover()];
    if is_full() {
        let mut world = two_leaders();
        world.scripts.push(vec![At(2, Restart)]);
        worlds.push(world);
    }
    worlds.iter().for_each(assert_unbroken::<Editions>);
}

#[test]
fn planted_bugs_are_found() {
    for (world, bug, promise) in [
        (two_leaders(), Bug::EditionWithoutVote, TWO_SETS),
        (handover(), Bug::EarlyHandover, NOBODY),
    ] {
        assert_eq!(broken_by::<Editions>(&world, bug), Some(promise), "{bug:?}");
    }
}
