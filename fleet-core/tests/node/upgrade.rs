//! Nodes of earlier builds in a fleet of this one. They run the code of this build, but hear and say only what the recorded
//! format of the earlier one has; the rest is dropped, as an earlier build drops it.

use fleet_core::message::Message;
use fleet_core::{Config, NodeId, Strategy, wire};

use crate::formats::{ENTRY, MESSAGE, Types, recorded};
use crate::node::fleet::{Fleet, name, robot, robot_id, task};
use crate::node::hybrid::each_done_once;
use crate::node::witnesses::{settings, witness};

const WITNESSES: u128 = 3;
const ROBOTS: u128 = 4;
const TASKS: u128 = 12;

/// A fleet in which every second node, or every other second one, hears and says only what `reads` lets through.
fn mixed(strategy: Strategy, odd: bool, reads: impl Fn(&Message) -> bool + 'static) -> Fleet {
    let config = Config {
        strategy,
        ..settings(WITNESSES)
    };
    let robots = (1..=ROBOTS).map(|k| robot(k, 20.0 * k as f64));
    let mut fleet = Fleet::with(config, robots);
    let nodes = (0..WITNESSES)
        .map(witness)
        .chain((1..=ROBOTS).map(|k| robot_id(k).node()));
    let earlier: Vec<NodeId> = nodes.skip(usize::from(odd)).step_by(2).collect();
    fleet.lose = Box::new(move |from, to, message| {
        (earlier.contains(&from) || earlier.contains(&to)) && !reads(message)
    });
    fleet.work_by_themselves(5.0);
    fleet.exclusive = (1..=TASKS).collect();
    for k in 1..=TASKS {
        fleet
            .submit_at(witness(k % WITNESSES), task(k, 7.0 * k as f64))
            .unwrap();
    }
    fleet
}

/// Whether a build with this format understands the message.
fn understands(format: &Types, message: &Message) -> bool {
    format.can_read(MESSAGE, &wire::encode(message)[1..])
}

#[test]
fn a_fleet_works_while_every_second_node_is_of_an_earlier_build() {
    for (format, types) in recorded() {
        for strategy in [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid] {
            for odd in [false, true] {
                let types = types.clone();
                let mut fleet = mixed(strategy, odd, move |message| understands(&types, message));
                fleet.wait(300.0, |fleet| (1..=TASKS).all(|k| fleet.is_over(k)));
                each_done_once(&fleet, TASKS);
                println!("{format}, {strategy:?}, {odd}: done at {:?}", fleet.now);
            }
        }
    }
}

/// So that an orchestrator can go back to the earlier build, with the journal that this one has written.
#[test]
fn an_earlier_build_reads_the_journals_of_this_one() {
    for (format, types) in recorded() {
        let mut fleet = mixed(Strategy::Centralized, false, |_| true);
        fleet.pause_at(witness(0), 1, true);
        fleet.cancel_at(witness(1), 2);
        fleet.pause_at(witness(0), 1, false);
        fleet.restart(witness(2), false);
        fleet.wait(300.0, |fleet| (1..=TASKS).all(|k| fleet.is_over(k)));
        let entries = fleet.journals.values().flatten();
        let unknown = entries
            .filter(|entry| !types.can_read(ENTRY, &entry[1..]))
            .count();
        assert_eq!(
            unknown, 0,
            "entries that are new to builds with the format `{format}`"
        );
    }
}

#[test]
fn what_an_earlier_build_does_not_understand_is_missed() {
    // As if awards were new, and robots 1 and 3 did not know them.
    let mut fleet = mixed(Strategy::Centralized, true, |message| name(message) != "award");
    fleet.run(60.0);
    let doers: Vec<u128> = fleet.done.iter().map(|(_, robot)| *robot).collect();
    assert!(
        !doers.is_empty() && doers.iter().all(|robot| robot % 2 == 0),
        "{doers:?}"
    );
}
