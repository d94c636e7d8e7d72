//! The promises R1, R2 and R4 of resources.

use fleet_core::node::model::Input::{Ask, LoseDisk, Release, Restart};
use fleet_core::node::model::Step::{At, Deliver, DropFrames, Wait};
use fleet_core::node::model::{Claim, Content, Index, LEASE, Step, View, World};
use fleet_core::planted::Bug;

use super::is_full;
use super::search::{History, assert_unbroken, broken_by};

const TWO_HOLDERS: &str = "R1: two robots hold one slot";
const OLD_EPOCH: &str = "R2: the epoch of a holder is not above that of the last";
const OVERTAKEN: &str = "R4: a request overtakes one that is over a minute older";

const HANDOVER: &str = "a slot goes from one robot to another";
const BOTH_SLOTS: &str = "two robots hold a slot each";

/// The robots of a world with three witnesses.
const A: Index = 3;
const B: Index = 4;

#[derive(Clone, Default, PartialEq, Hash, Debug)]
struct Holders {
    /// The last holder of each slot, and its epoch.
    last: [Option<(Index, u64)>; 2],
    has_changed_hands: bool,
    were_both_held: bool,
}

impl History for Holders {
    fn check(&mut self, nodes: &[&View]) -> Result<(), &'static str> {
        let mut held = [false; 2];
        let permits = nodes.iter().enumerate();
        let permits = permits.filter_map(|(robot, node)| Some((robot, node.permit?)));
        for (_, (slot, _)) in permits.clone() {
            if std::mem::replace(&mut held[slot as usize], true) {
                return Err(TWO_HOLDERS);
            }
        }
        self.were_both_held |= held == [true; 2];
        for (robot, (slot, epoch)) in permits {
            let last = self.last[slot as usize].replace((robot, epoch));
            if last == Some((robot, epoch)) {
                continue;
            }
            if last.is_some_and(|(_, last)| last >= epoch) {
                return Err(OLD_EPOCH);
            }
            let waiting = nodes.iter().filter(|node| node.permit.is_none());
            let oldest = waiting.filter_map(|node| node.asked).min();
            if oldest.is_some_and(|oldest| Some(oldest + 60) < nodes[robot].asked) {
                return Err(OVERTAKEN);
            }
            self.has_changed_hands |= last.is_some_and(|(last, _)| last != robot);
        }
        Ok(())
    }

    fn shows(&self, what: &str) -> bool {
        match what {
            HANDOVER => self.has_changed_hands,
            BOTH_SLOTS => self.were_both_held,
            _ => unreachable!("{what}"),
        }
    }
}

/// Leaves out the answers that neither offer, grant nor refuse.
fn decisive(_: Index, _: Index, content: &Content) -> bool {
    !matches!(content, Content::Resource(Claim::Undecided))
}

/// Robot A queues at witness 0, and robot B at witness 2. Their majorities share only witness 1.
fn two_sides(from: Index, to: Index, content: &Content) -> bool {
    let waits = matches!(content, Content::Resource(Claim::Waiting));
    let is_linked = !matches!((from.min(to), from.max(to)), (0, B) | (2, A));
    is_linked && !(waits && to == 1) && decisive(from, to, content)
}

/// Both sides have a leader, and both offer the first epoch.
fn two_leaders() -> World {
    World {
        name: "two leaders",
        witnesses: 3,
        robots: 2,
        capacity: 1,
        carries: two_sides,
        prelude: vec![Wait(20), At(A, Ask), At(B, Ask)],
        scripts: vec![vec![At(A, Release)], vec![Wait(1)]],
        shows: vec![HANDOVER],
    }
}

/// The leader of B has given out an epoch that the others never saw. So B claims under a higher epoch than A.
fn unequal_epochs() -> World {
    World {
        name: "unequal epochs",
        prelude: vec![
            Wait(20),
            At(B, Ask),
            Deliver(&[2, B]),
            At(B, Release),
            Deliver(&[2, B]),
            DropFrames,
        ],
        scripts: vec![vec![At(A, Ask), At(A, Release)], vec![At(B, Ask), At(B, Release)]],
        ..two_leaders()
    }
}

/// A holds the slot, and B will claim it under a higher epoch.
fn held(name: &'static str, scripts: Vec<Vec<Step>>) -> World {
    let mut world = unequal_epochs();
    world
        .prelude
        .extend([At(A, Ask), Deliver(&[0, 1, A]), DropFrames]);
    World {
        name,
        scripts,
        ..world
    }
}

fn expiry() -> World {
    held("a lease ends", vec![vec![Wait(LEASE - 1), At(B, Ask), Wait(1)]])
}

fn witness_restarts() -> World {
    let scripts = vec![vec![Wait(LEASE - 1), At(B, Ask), Wait(1)], vec![At(1, Restart)]];
    held("a witness restarts", scripts)
}

fn robot_restarts() -> World {
    let script = vec![At(A, Restart), At(A, Ask), Wait(LEASE - 1), At(B, Ask), Wait(1)];
    held("a robot restarts", vec![script])
}

/// The shared witness forgets a lease that still runs.
fn lease_forgotten() -> World {
    let script = vec![
        At(1, LoseDisk),
        Wait(1),
        At(B, Ask),
        At(A, Restart),
        At(B, Restart),
        DropFrames,
        Wait(LEASE),
        Wait(1),
        Wait(1),
        At(B, Ask),
    ];
    held("a witness forgets a lease", vec![script])
}

/// The shared witness forgets the highest epoch, which only the other side knows.
fn epoch_forgotten() -> World {
    World {
        name: "a witness forgets an epoch",
        prelude: vec![
            Wait(20),
            At(B, Ask),
            Deliver(&[1, 2, B]),
            At(B, Release),
            Deliver(&[1, 2, B]),
            DropFrames,
        ],
        scripts: vec![vec![
            At(1, LoseDisk),
            Wait(LEASE),
            Wait(1),
            Wait(20),
            At(A, Ask),
            Wait(1),
        ]],
        ..two_leaders()
    }
}

/// Witness 2 lost its disk earlier, and has its memory back. What it sent meanwhile can still arrive.
fn second_lost_disk() -> World {
    let mut world = epoch_forgotten();
    world.name = "a second witness loses its disk";
    world.prelude.extend([At(2, LoseDisk), Wait(LEASE)]);
    world.prelude.extend([Deliver(&[0, 1, 2]), Wait(1)].repeat(2));
    world
        .prelude
        .extend([At(1, LoseDisk), Wait(LEASE), Deliver(&[0, 1, 2])]);
    world.scripts = vec![vec![Wait(1), Wait(1), At(A, Ask), Wait(1)]];
    world
}

fn two_slots() -> World {
    World {
        name: "two slots",
        witnesses: 1,
        robots: 3,
        capacity: 2,
        carries: decisive,
        prelude: vec![At(1, Ask), At(2, Ask), At(3, Ask)],
        scripts: vec![vec![At(1, Release)]],
        shows: vec![BOTH_SLOTS, HANDOVER],
    }
}

/// Robot 3 has waited for over a minute when robot 2 asks.
fn long_wait() -> World {
    const ALL: &[Index] = &[0, 1, 2, 3];
    let mut prelude = vec![At(1, Ask), Deliver(ALL), At(3, Ask)];
    prelude.extend([Wait(4), Deliver(ALL), DropFrames].repeat(16));
    World {
        name: "a long wait",
        capacity: 1,
        carries: |_, _, _| true,
        prelude,
        scripts: vec![vec![At(1, Release)], vec![At(2, Ask)], vec![Wait(2)]],
        shows: vec![HANDOVER],
        ..two_slots()
    }
}

/// The same as `world`, in which `witness` restarts at any moment.
fn with_restart(name: &'static str, witness: Index, mut world: World) -> World {
    world.scripts.push(vec![At(witness, Restart)]);
    World { name, ..world }
}

#[test]
fn no_order_of_events_breaks_a_promise() {
    let mut worlds = vec![
        two_leaders(),
        unequal_epochs(),
        expiry(),
        witness_restarts(),
        robot_restarts(),
        lease_forgotten(),
        epoch_forgotten(),
        second_lost_disk(),
        two_slots(),
        long_wait(),
    ];
    if is_full() {
        worlds.extend([
            with_restart("the shared witness restarts", 1, two_leaders()),
            with_restart("a leader restarts", 0, two_leaders()),
        ]);
    }
    worlds.iter().for_each(assert_unbroken::<Holders>);
}

#[test]
fn planted_bugs_are_found() {
    for (world, bug, promise) in [
        (unequal_epochs(), Bug::TrustOffers, TWO_HOLDERS),
        (two_leaders(), Bug::SlotWithoutMajority, TWO_HOLDERS),
        (witness_restarts(), Bug::ForgetSlots, TWO_HOLDERS),
        (lease_forgotten(), Bug::NoRestartGrace, TWO_HOLDERS),
        (unequal_epochs(), Bug::StaleSlotEpoch, OLD_EPOCH),
        (long_wait(), Bug::UnfairQueue, OVERTAKEN),
    ] {
        assert_eq!(broken_by::<Holders>(&world, bug), Some(promise), "{bug:?}");
    }
}
