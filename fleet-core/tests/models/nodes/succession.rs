//! The promise W1 of a fleet that replaces its witnesses, and C1 across the change.

use fleet_core::Quorum;
use fleet_core::node::model::Input::{self, HandOver, Restart, Write};
use fleet_core::node::model::Step::{At, Deliver, DropFrames, Narrow, Wait};
use fleet_core::node::model::{Content, Index, Round, Step, View, World, id};
use fleet_core::planted::Bug;
use fleet_core::store::Outcome;

use super::documents::{FORK, Versions};
use super::is_full;
use super::search::{History, assert_unbroken, broken_by};

const TWO_SETS: &str = "W1: two nodes have different witnesses under one edition";

const FIRST_WINS: &str = "the proposal of the first witness wins";
const SECOND_WINS: &str = "the proposal of the second witness wins";
const WRITE_BETWEEN: &str = "a write succeeds between the steps";
const WRITE_AFTER: &str = "the successor writes after the second step";
const ALL_FOLLOW: &str = "all nodes have taken the second step";

#[derive(Clone, Default, PartialEq, Hash, Debug)]
struct Editions {
    /// Those after the first, in order.
    all: Vec<Quorum>,
    versions: Versions,
    /// Of each node: its edition, and whether its write has succeeded.
    nodes: Vec<(u32, bool)>,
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
        let progress = |node: &&View| {
            let has_written = matches!(node.outcome, Some((_, Outcome::Committed(_))));
            (node.witnesses.as_ref().map_or(0, Quorum::edition), has_written)
        };
        self.nodes = nodes.iter().map(progress).collect();
        self.versions.check(nodes)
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
            WRITE_BETWEEN => self.nodes[2] == (2, true),
            WRITE_AFTER => self.nodes[3] == (3, true),
            ALL_FOLLOW => self.nodes.iter().all(|(edition, _)| *edition == 3),
            _ => unreachable!("{what}"),
        }
    }
}

fn is_summary(content: &Content) -> bool {
    matches!(content, Content::Store(Round::Summary))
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
            Content::Robot => to + 3 == from,
            Content::Succession => to < 3 || to == from + 3,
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

/// Witness 2 leaves, and writes while leader 0 proposes the second step and restarts. Its successor 3 writes too, and does not ask it.
fn second_step() -> World {
    let all: &[&[Index]] = &[&[0, 1, 2, 3]];
    let rounds = Narrow(|from, to, content| match content {
        Content::Store(Round::Proposal) => {
            matches!((from, to), (0, 1) | (2, 1 | 3) | (3, 0))
        }
        Content::Store(Round::Vote) => true,
        Content::Store(Round::Copy) => from == 0,
        _ => false,
    });
    // After these seconds all witnesses agree to the second step, and the leader has not looked yet.
    let between = talk(19, all);
    World {
        name: "the second step",
        witnesses: 3,
        robots: 1,
        capacity: 0,
        carries: |_, _, _| true,
        prelude: [talk(8, all), vec![At(2, HandOver)], between, vec![rounds]].concat(),
        scripts: vec![
            vec![At(0, Input::Wait(1)), At(0, Restart)],
            vec![At(2, Write('a'))],
            vec![At(3, Write('b'))],
        ],
        shows: vec![WRITE_BETWEEN, WRITE_AFTER, ALL_FOLLOW],
    }
}

#[test]
fn no_order_of_events_breaks_a_promise() {
    let mut worlds = vec![two_leaders(), second_step()];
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
        (second_step(), Bug::OldMajority, FORK),
    ] {
        assert_eq!(broken_by::<Editions>(&world, bug), Some(promise), "{bug:?}");
    }
}
