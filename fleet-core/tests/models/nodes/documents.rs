//! The promises C1 and C2 of the store.
//!
//! Each write adds a letter of its own to the text that its writer knows. So a version is its own history.

use fleet_core::node::model::Input::{self, LoseDisk, Restart, Write};
use fleet_core::node::model::Step::{At, Deliver, DropFrames, Wait};
use fleet_core::node::model::{Content, Index, LEASE, Round, Step, View, World};
use fleet_core::planted::Bug;
use fleet_core::store::Outcome;

use super::is_full;
use super::search::{History, assert_unbroken, broken_by};

pub(super) const FORK: &str = "C1: a version differs between nodes, or does not build on the one before";
const MISSING: &str = "C1: an acknowledged write is not in its version";
const NOT_REFUSED: &str = "C1: a refused write is in the document";
const OLDER: &str = "C2: a node that keeps its journal returns to an older version";

const REFUSAL: &str = "a write is refused";
const SECOND_VERSION: &str = "a write builds on another";
const UNACKNOWLEDGED: &str = "a write takes effect, and its writer never learns of it";
const EVERYWHERE: &str = "all nodes have the second version";

/// Sets of letters have one bit for each.
#[derive(Clone, Default, PartialEq, Hash, Debug)]
pub(super) struct Versions {
    /// The latest version that any node has had.
    text: String,
    acknowledged: u32,
    refused: u32,
    /// For each node: the disks that it has lost, and its version.
    nodes: Vec<(u32, u64)>,
}

const fn bit(letter: char) -> u32 {
    1 << (letter as u32 - 'a' as u32)
}

impl History for Versions {
    fn check(&mut self, nodes: &[&View]) -> Result<(), &'static str> {
        self.nodes.resize(nodes.len(), (0, 0));
        for (node, before) in nodes.iter().zip(&mut self.nodes) {
            if node.text.starts_with(&self.text) {
                self.text.clone_from(&node.text);
            }
            if !self.text.starts_with(&node.text) || node.text.len() as u64 != node.version {
                return Err(FORK);
            }
            if (node.lost_disks, node.version) < *before {
                return Err(OLDER);
            }
            *before = (node.lost_disks, node.version);
            match node.outcome {
                Some((letter, Outcome::Committed(version))) => {
                    if self.text.chars().nth(version as usize - 1) != Some(letter) {
                        return Err(MISSING);
                    }
                    self.acknowledged |= bit(letter);
                }
                Some((letter, Outcome::Conflict(_))) => self.refused |= bit(letter),
                _ => {}
            }
        }
        match self.text.chars().any(|letter| self.refused & bit(letter) != 0) {
            true => Err(NOT_REFUSED),
            false => Ok(()),
        }
    }

    fn shows(&self, what: &str) -> bool {
        match what {
            REFUSAL => self.refused != 0,
            SECOND_VERSION => self.text.len() == 2,
            UNACKNOWLEDGED => !self.text.is_empty() && self.acknowledged == 0,
            EVERYWHERE => self.nodes.iter().all(|(_, version)| *version == 2),
            _ => unreachable!("{what}"),
        }
    }
}

/// Witnesses 0 and 2 do not hear each other. So their majorities share only witness 1.
fn through_the_middle(from: Index, to: Index, _: &Content) -> bool {
    from == 1 || to == 1
}

fn without_summaries(_: Index, _: Index, content: &Content) -> bool {
    !matches!(content, Content::Store(Round::Summary))
}

fn rounds_through_the_middle(from: Index, to: Index, content: &Content) -> bool {
    through_the_middle(from, to, content) && without_summaries(from, to, content)
}

fn two_writers() -> World {
    World {
        name: "two writers",
        witnesses: 3,
        robots: 0,
        capacity: 0,
        carries: without_summaries,
        prelude: Vec::new(),
        scripts: vec![vec![At(0, Write('a'))], vec![At(2, Write('b'))]],
        shows: vec![REFUSAL, SECOND_VERSION],
    }
}

/// A writer that was outbid pauses, and begins another round.
fn second_rounds() -> World {
    World {
        name: "second rounds",
        carries: rounds_through_the_middle,
        prelude: vec![At(0, Write('a')), At(2, Write('b'))],
        scripts: vec![vec![Wait(1), Wait(1)]],
        shows: vec![REFUSAL],
        ..two_writers()
    }
}

fn voter_restarts() -> World {
    let mut world = World {
        name: "a voter restarts",
        carries: rounds_through_the_middle,
        shows: vec![REFUSAL],
        ..two_writers()
    };
    world.scripts.push(vec![At(1, Restart)]);
    world
}

/// The witnesses finish a write that its writer has forgotten.
fn writer_restarts() -> World {
    World {
        name: "a writer restarts",
        carries: rounds_through_the_middle,
        prelude: vec![At(0, Write('a'))],
        scripts: vec![vec![At(0, Restart), Wait(1), Wait(17)]],
        shows: vec![UNACKNOWLEDGED],
        ..two_writers()
    }
}

/// A witness loses its disk, asks for its memory, and tells what it has copied. Only its own clock goes on.
fn recovery(witness: Index) -> Vec<Step> {
    let inputs = [LoseDisk, Input::Wait(LEASE), Input::Wait(1)];
    inputs.map(|input| At(witness, input)).into()
}

/// The only witness of both majorities forgets its vote. The second write can end only if it votes again.
fn voter_loses_its_disk() -> World {
    World {
        name: "a voter loses its disk",
        carries: through_the_middle,
        prelude: vec![
            At(0, Write('a')),
            Deliver(&[0, 1]),
            DropFrames,
            At(1, LoseDisk),
            Wait(LEASE),
        ],
        scripts: vec![vec![At(1, Input::Wait(1)), At(2, Write('b'))]],
        ..two_writers()
    }
}

/// No summary arrives, and the network repeats the requests for memory. The voter must not vote again.
fn summaries_are_lost() -> World {
    World {
        name: "summaries are lost",
        carries: rounds_through_the_middle,
        shows: Vec::new(),
        ..voter_loses_its_disk()
    }
}

/// The writer forgets its own round, whose frames still arrive.
fn writer_loses_its_disk() -> World {
    World {
        name: "a writer loses its disk",
        carries: |from, to, content| from + to == 1 || matches!(content, Content::Recovery),
        prelude: vec![At(0, Write('a'))],
        scripts: vec![[recovery(0), vec![At(0, Write('b'))]].concat()],
        shows: vec![SECOND_VERSION],
        ..two_writers()
    }
}

fn robot_copies() -> World {
    World {
        name: "a robot copies",
        witnesses: 1,
        robots: 1,
        carries: |_, _, _| true,
        scripts: vec![
            vec![At(0, Write('a')), At(0, Write('b'))],
            vec![At(1, Restart)],
            vec![At(0, Restart)],
            vec![Wait(1)],
        ],
        shows: vec![EVERYWHERE],
        ..two_writers()
    }
}

/// The same as `world`, in which all witnesses hear each other.
fn fully_linked(name: &'static str, world: World) -> World {
    World {
        name,
        carries: without_summaries,
        ..world
    }
}

#[test]
fn no_order_of_events_breaks_a_promise() {
    let mut worlds = vec![
        two_writers(),
        second_rounds(),
        voter_restarts(),
        writer_restarts(),
        voter_loses_its_disk(),
        summaries_are_lost(),
        writer_loses_its_disk(),
        robot_copies(),
    ];
    if is_full() {
        worlds.push(fully_linked("three links and a restart", voter_restarts()));
    }
    worlds.iter().for_each(assert_unbroken::<Versions>);
}

#[test]
fn planted_bugs_are_found() {
    for (world, bug, promise) in [
        (two_writers(), Bug::BrokenPromise, FORK),
        (two_writers(), Bug::BlindWrite, FORK),
        (voter_restarts(), Bug::VoteNotStored, FORK),
        (voter_loses_its_disk(), Bug::NoDocumentCatchUp, FORK),
        (summaries_are_lost(), Bug::NoDocumentCatchUp, FORK),
        (robot_copies(), Bug::LateCopyWins, OLDER),
    ] {
        assert_eq!(broken_by::<Versions>(&world, bug), Some(promise), "{bug:?}");
    }
}
