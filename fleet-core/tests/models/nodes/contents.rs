//! The promise S3, when witnesses take different tasks under one id.

use fleet_core::message::Between;
use fleet_core::node::model::Input::{self, LoseDisk, Restart, Submit};
use fleet_core::node::model::Step::{At, Deliver, DropFrames, Wait};
use fleet_core::node::model::{Content, Index, LEASE, Step, View, World};
use fleet_core::planted::Bug;

use super::search::{History, assert_unbroken, broken_by};

const BROKEN: &str = "S3: two contents are accepted, or one that no majority has";

const ACCEPTED: &str = "a content is accepted";
const EVERYWHERE: &str = "all witnesses have accepted it";

const ALL: Step = Deliver(&[0, 1, 2]);

#[derive(Clone, Default, PartialEq, Hash, Debug)]
struct Accepted {
    content: Option<u64>,
    is_everywhere: bool,
}

impl History for Accepted {
    fn check(&mut self, nodes: &[&View]) -> Result<(), &'static str> {
        for (content, _) in nodes.iter().filter_map(|node| node.task).filter(|task| task.1) {
            let has = |node: &&&View| node.lost_disks > 0 || node.task.is_some_and(|task| task.0 == content);
            if *self.content.get_or_insert(content) != content
                || 2 * nodes.iter().filter(has).count() <= nodes.len()
            {
                return Err(BROKEN);
            }
        }
        self.is_everywhere = nodes.iter().all(|node| node.task.is_some_and(|task| task.1));
        Ok(())
    }

    fn shows(&self, what: &str) -> bool {
        match what {
            ACCEPTED => self.content.is_some(),
            EVERYWHERE => self.is_everywhere,
            _ => unreachable!("{what}"),
        }
    }
}

/// Of the signs of life only the first of each start arrives, and witnesses do not compare whole parts of their ledgers.
fn votes(_: Index, _: Index, content: &Content) -> bool {
    let Content::Ledger(message) = content else {
        return true;
    };
    match &**message {
        Between::Digest(digest) => digest.number <= 1,
        Between::Records { scope, .. } => scope.is_none(),
        _ => false,
    }
}

/// Each witness has a content of its own, and knows of the conflict. Their votes are on the way.
fn tie() -> World {
    World {
        name: "three contents",
        witnesses: 3,
        robots: 0,
        capacity: 0,
        carries: votes,
        prelude: vec![
            ALL,
            DropFrames,
            At(0, Submit(1)),
            At(1, Submit(2)),
            At(2, Submit(3)),
            ALL,
            Wait(1),
        ],
        scripts: Vec::new(),
        shows: vec![EVERYWHERE],
    }
}

/// The third witness may take either content, and the others may not learn which.
fn third_decides() -> World {
    World {
        name: "the third witness decides",
        prelude: vec![
            ALL,
            DropFrames,
            At(0, Submit(1)),
            At(1, Submit(2)),
            Deliver(&[0, 1]),
            Wait(1),
        ],
        ..tie()
    }
}

fn restarts(witness: Index) -> World {
    World {
        name: "a witness restarts in a tie",
        scripts: vec![vec![At(witness, Restart)]],
        ..tie()
    }
}

/// All that the witness has sent before may still arrive.
fn loses_its_disk(witness: Index) -> World {
    let mut world = World {
        name: "a witness loses its disk in a tie",
        shows: vec![ACCEPTED],
        ..tie()
    };
    world
        .prelude
        .extend([LoseDisk, Input::Wait(LEASE)].map(|input| At(witness, input)));
    world
}

#[test]
fn no_order_of_events_breaks_a_promise() {
    let faults = (0..3).flat_map(|witness| [restarts(witness), loses_its_disk(witness)]);
    for world in [tie(), third_decides()].into_iter().chain(faults) {
        assert_unbroken::<Accepted>(&world);
    }
}

#[test]
fn planted_bugs_are_found() {
    assert_eq!(
        broken_by::<Accepted>(&third_decides(), Bug::EarlyTieBreak),
        Some(BROKEN)
    );
    let broken =
        (0..3).find_map(|witness| broken_by::<Accepted>(&loses_its_disk(witness), Bug::CountLostVote));
    assert_eq!(broken, Some(BROKEN));
}
