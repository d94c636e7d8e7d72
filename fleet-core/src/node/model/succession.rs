//! The promise W1 of a fleet that replaces its witnesses.

use super::machine::View;
use super::search::{History, assert_unbroken, broken_by};
use super::world::Input::{self, HandOver, Restart};
use super::world::Step::{At, Deliver, DropFrames, Wait};
use super::world::{Content, Index, Step, World, id, is_full};
use crate::planted::Bug;
use crate::quorum::Quorum;
use crate::store::StoreMessage;

const TWO_SETS: &str = "W1: two nodes have different witnesses under one edition";

const FIRST_WINS: &str = "the proposal of the first witness wins";
const SECOND_WINS: &str = "the proposal of the second witness wins";

#[derive(Clone, Default, PartialEq, Hash, Debug)]
struct Editions {
    /// Those after the first, in order.
    all: Vec<Quorum>,
}

impl History for Editions {
    fn check(&mut self, nodes: &[&View]) -> Result<(), &'static str> {
        for node in nodes {
            let Some(quorum) = node.witnesses.as_ref().filter(|it| it.edition() > 1) else {
                continue;
            };
            match self.all.binary_search_by_key(&quorum.edition(), Quorum::edition) {
                Ok(known) if self.all[known] != *quorum => return Err(TWO_SETS),
                Ok(_) => {}
                Err(place) => self.all.insert(place, quorum.clone()),
            }
        }
        Ok(())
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
        At(2, Input::Wait(1)),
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
            Content::Succession(_) => to < 3 || to == from + 3,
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

#[test]
fn no_order_of_events_breaks_a_promise() {
    let mut worlds = vec![two_leaders()];
    if is_full() {
        let mut world = two_leaders();
        world.scripts.push(vec![At(2, Restart)]);
        worlds.push(world);
    }
    worlds.iter().for_each(assert_unbroken::<Editions>);
}

#[test]
fn a_planted_bug_is_found() {
    assert_eq!(
        broken_by::<Editions>(&two_leaders(), Bug::EditionWithoutVote),
        Some(TWO_SETS)
    );
}
