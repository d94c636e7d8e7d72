//! A fleet with servers has an identity: how it begins, and who stays with it.

use fleet_core::halt::{Halt, Resume};
use fleet_core::ledger::{Entry, Phase};
use fleet_core::orders::{Command, Order, Outcome, Refusal, Stage};
use fleet_core::output::Outside;
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::travel::Euclidean;
use fleet_core::{Condition, Config, Node, Place, Point};

use crate::join::site::{Site, config, robot, task_id};

type Journal = Vec<Vec<u8>>;

/// Ends a process, and returns its journal.
fn stop(site: &mut Site, place: usize) -> Journal {
    let journal = site.node(place).memory().collect();
    site.kill(place);
    journal
}

/// The journal as release 0.1 has written it.
fn without_identity(mut journal: Journal) -> Journal {
    journal.retain(|entry| !matches!(Entry::decode(entry), Ok(Entry::Fleet(_) | Entry::Youth(_))));
    journal
}

fn identity(site: &mut Site, place: usize) -> Option<Entry> {
    let mut entries = site
        .node(place)
        .memory()
        .map(|entry| Entry::decode(&entry).unwrap());
    entries.find(|entry| matches!(entry, Entry::Fleet(_)))
}

/// As a real program does, each start takes its restart count and its process number from the time.
fn witness(site: &Site, config: &Config, seat: usize, journal: Journal) -> Node {
    let boot = site.now.as_secs_f64() as u32;
    let node = Node::coordinator(config.clone(), config.witnesses[seat], boot).unwrap();
    node.with_memory(journal)
        .unwrap()
        .joining(site.now.as_micros() + seat as u64)
}

fn start_witness(site: &mut Site, config: &Config, seat: usize, journal: Journal) -> usize {
    site.start(witness(site, config, seat, journal))
}

fn start_robot(site: &mut Site, config: &Config, k: u128, journal: Journal) -> usize {
    let node = Node::robot(config.clone(), robot(k, 0.0), site.now.as_secs_f64() as u32).unwrap();
    site.start(
        node.with_memory(journal)
            .unwrap()
            .joining(site.now.as_micros() + k as u64),
    )
}

/// Gives a command to all these witnesses, as `fleetctl` does, and returns the first outcome.
#[track_caller]
fn give(site: &mut Site, places: &[usize], command: Command) -> Outcome {
    let order = Order::new(site.now.as_micros(), command);
    for _ in 0..300 {
        for place in places {
            let now = site.now;
            let progress = site.node(*place).give_order(now, &order, &mut Euclidean);
            if progress.stage == Stage::Done {
                return progress.outcome;
            }
        }
        site.run(0.1);
    }
    panic!("{order:?} is not done");
}

#[track_caller]
fn assert_works(site: &mut Site, witness: usize, robot: usize, task: u128) {
    site.wait(30.0, |site| site.is_ready(witness));
    site.submit(witness, task, 0.0, 1);
    site.wait(30.0, |site| site.at_work(robot) == Some(task_id(task)));
    site.finish(robot);
}

fn is_of_other_fleet(site: &mut Site, place: usize) -> bool {
    matches!(site.node(place).kept_out(), Some(Outside::OtherFleet(_)))
}

#[test]
fn a_fleet_begins_only_when_all_its_witnesses_answer() {
    let (config, mut site) = (config(3), Site::new());
    (0..2).for_each(|seat| _ = start_witness(&mut site, &config, seat, Vec::new()));
    let robot = start_robot(&mut site, &config, 1, Vec::new());
    site.run(60.0);
    let waits = Outside::Unanswered(vec![config.witnesses[2]]);
    assert!((0..2).all(|place| site.node(place).kept_out() == Some(&waits)));
    start_witness(&mut site, &config, 2, Vec::new());
    assert_works(&mut site, 0, robot, 7);
}

#[test]
fn two_identities_that_were_drawn_for_one_new_fleet_become_one() {
    let (config, mut site) = (config(3), Site::new());
    (0..3).for_each(|seat| _ = start_witness(&mut site, &config, seat, Vec::new()));
    // The first one draws unheard, and an empty duplicate of it lets the others begin with another identity.
    site.run(2.5);
    site.cut(0, true);
    site.run(1.0);
    let drawn = stop(&mut site, 0);
    let empty = start_witness(&mut site, &config, 0, Vec::new());
    site.wait(10.0, |site| site.is_inside(1));
    site.kill(empty);
    let first = start_witness(&mut site, &config, 0, drawn);
    let robot = start_robot(&mut site, &config, 1, Vec::new());
    site.submit(1, 7, 0.0, 1);
    site.wait(60.0, |site| [first, 1, 2].iter().all(|it| site.is_ready(*it)));
    site.wait(30.0, |site| site.at_work(robot) == Some(task_id(7)));
}

#[test]
fn a_person_founds_a_fleet_with_most_of_its_servers() {
    for (started, requires_founding) in [(2, false), (3, true)] {
        let (config, mut site) = (config(3), Site::new());
        for seat in 0..started {
            let mut node = witness(&site, &config, seat, Vec::new());
            if requires_founding && seat == 1 {
                node.require_founding();
            }
            site.start(node);
        }
        let robot = start_robot(&mut site, &config, 1, Vec::new());
        site.run(60.0);
        assert!(!site.is_inside(0));
        let outcome = give(&mut site, &[1, 0], Command::Found);
        assert_eq!((outcome.refusal, outcome.given), (None, None));
        assert_works(&mut site, 0, robot, 7);
        assert!(give(&mut site, &[0], Command::Found).refusal.is_some());
    }
}

#[test]
fn two_empty_witnesses_wait_until_a_person_trusts_the_third() {
    let config = config(3);
    let mut site = Site::of(&config, 0);
    give(&mut site, &[0], Command::Halt(Halt::of_site().locked(true)));
    site.submit(0, 7, 0.0, 1);
    site.run(2.0);
    let [_, _, kept] = [0, 1, 2].map(|place| stop(&mut site, place));
    let empty = [0, 1].map(|seat| start_witness(&mut site, &config, seat, Vec::new()));
    let robot = start_robot(&mut site, &config, 1, Vec::new());
    site.run(60.0);
    let third = start_witness(&mut site, &config, 2, kept);
    site.run(60.0);
    let lost = Outside::MajorityLost(config.witnesses[2]);
    assert!(
        empty
            .iter()
            .all(|place| site.node(*place).kept_out() == Some(&lost))
    );

    let kept = stop(&mut site, third);
    site.start(witness(&site, &config, 2, kept).trusted());
    site.run(60.0);
    for place in empty {
        assert!(site.is_ready(place) && site.phase(place, 7) == Some(Phase::Open));
        assert_eq!(site.node(place).halts().len(), 1);
    }
    assert_eq!(site.at_work(robot), None);
}

#[test]
fn a_site_whose_servers_are_all_empty_keeps_its_robots_when_a_person_founds_it_again() {
    let config = config(3);
    let mut site = Site::of(&config, 1);
    (0..3).for_each(|place| site.kill(place));
    // Their restart counts begin again, and the robot knows better.
    let first_start = |seat: usize| Node::coordinator(config.clone(), config.witnesses[seat], 1).unwrap();
    let empty = [0, 1, 2].map(|seat| site.start(first_start(seat).joining(70 + seat as u64)));
    site.run(60.0);
    let remembered = Outside::Remembered(robot(1, 0.0).id().node());
    assert!(
        empty
            .iter()
            .all(|place| site.node(*place).kept_out() == Some(&remembered))
    );

    let halt = give(&mut site, &empty, Command::Found).given.unwrap();
    site.run(20.0);
    assert_eq!(site.node(3).halts().len(), 1);
    give(&mut site, &empty, Command::Resume(Resume::halts([halt.id()])));
    assert_works(&mut site, empty[0], 3, 7);
}

#[test]
fn the_only_witness_that_has_lost_its_folder_takes_the_identity_of_its_robots() {
    let config = config(1);
    let mut site = Site::of(&config, 1);
    let (before, journal) = (identity(&mut site, 0), stop(&mut site, 1));
    site.kill(0);
    let witness = start_witness(&mut site, &config, 0, Vec::new());
    // A new robot is there first, and must not be stranded either.
    let new = start_robot(&mut site, &config, 2, Vec::new());
    site.wait(10.0, |site| site.is_inside(new));
    assert_ne!(identity(&mut site, new), before);
    let old = start_robot(&mut site, &config, 1, journal);
    site.run(30.0);
    for place in [witness, new, old] {
        assert!(identity(&mut site, place) == before && site.kept_out(place).is_empty());
    }
    site.kill(new);
    assert_works(&mut site, witness, old, 7);
}

#[test]
fn the_only_witness_that_has_lost_its_folder_learns_from_a_robot_whom_each_halt_is_for() {
    let (config, old_id) = (config(1), robot(1, 0.0).id());
    let mut site = Site::of(&config, 1);
    let [of_site, of_robot] = [Halt::of_site(), Halt::of_robots([old_id])].map(|halt| {
        site.run(2.0);
        give(&mut site, &[0], Command::Halt(halt.locked(true)))
            .given
            .unwrap()
            .id()
    });
    site.run(2.0);
    let [_, journal] = [0, 1].map(|place| stop(&mut site, place));
    let witness = start_witness(&mut site, &config, 0, Vec::new());
    let new = start_robot(&mut site, &config, 2, Vec::new());
    let old = start_robot(&mut site, &config, 1, journal);
    site.wait(30.0, |site| site.is_ready(witness));
    site.submit(witness, 7, 0.0, 1);
    site.run(30.0);
    assert_eq!(site.at_work(new), None);

    give(&mut site, &[witness], Command::Resume(Resume::halts([of_site])));
    site.wait(30.0, |site| site.at_work(new) == Some(task_id(7)));
    for place in [witness, old] {
        assert!(site.node(place).halts().iter().map(Halt::id).eq([of_robot]));
    }
}

#[test]
fn the_only_witness_that_has_lost_its_folder_halts_a_site_that_can_have_had_restrictions() {
    for has_door in [true, false] {
        let mut config = config(1);
        let mut door = Resource::new("door", Kind::Door);
        door.regions
            .push(Region::between(Point::new(50.0, 50.0), Point::new(51.0, 51.0)));
        config.resources.extend(has_door.then_some(door));
        let mut site = Site::of(&config, 1);
        if !has_door {
            let (now, witness) = (site.now, site.node(0));
            let write = witness.write_document(now, "shared/access", 0, vec![1], &mut Euclidean);
            write.unwrap();
            site.run(5.0);
        }
        let [_, journal] = [0, 1].map(|place| stop(&mut site, place));
        let witness = start_witness(&mut site, &config, 0, Vec::new());
        let old = start_robot(&mut site, &config, 1, journal);
        site.wait(30.0, |site| site.is_ready(witness) && site.is_inside(old));
        site.submit(witness, 7, 0.0, 1);
        site.run(30.0);
        assert_eq!(site.at_work(old), None);

        let [halt] = &site.node(witness).halts()[..] else {
            panic!("the site has not one halt");
        };
        assert!(halt.is_locked() && halt.reason().contains("has lost its data folder"));
        give(&mut site, &[witness], Command::Resume(Resume::halts([halt.id()])));
        site.wait(30.0, |site| site.at_work(old) == Some(task_id(7)));
    }
}

#[test]
fn the_only_witness_keeps_its_tasks_when_it_returns_to_its_folder_from_an_empty_one() {
    let config = config(1);
    let mut site = Site::of(&config, 1);
    let halt = give(&mut site, &[0], Command::Halt(Halt::of_site()))
        .given
        .unwrap();
    site.submit(0, 7, 0.0, 1);
    site.run(2.0);
    let mut own = stop(&mut site, 0);
    let empty = start_witness(&mut site, &config, 0, Vec::new());
    site.run(30.0);
    site.kill(empty);
    site.run(10.0);
    let restart = |journal: Journal| {
        let node = Node::coordinator(config.clone(), config.witnesses[0], 2).unwrap();
        node.with_memory(journal).unwrap()
    };
    // It hears the robot only after it has entered, and a restart does not make it forget.
    site.cut(1, true);
    for process in [71, 72] {
        let back = site.start(restart(own).joining(process));
        site.run(10.0);
        site.cut(1, false);
        site.run(30.0);
        assert_eq!(site.node(back).kept_out(), Some(&Outside::Outdated));
        own = stop(&mut site, back);
    }

    let trusted = site.start(restart(own).joining(73).trusted());
    site.wait(30.0, |site| site.is_ready(trusted));
    give(&mut site, &[trusted], Command::Resume(Resume::halts([halt.id()])));
    site.wait(30.0, |site| site.at_work(1) == Some(task_id(7)));
}

#[test]
fn a_stray_robot_gives_its_identity_neither_to_a_restored_site_nor_to_one_with_more_robots() {
    let config = config(1);
    let mut other = Site::new();
    other.run(1.0);
    start_witness(&mut other, &config, 0, Vec::new());
    let stray = start_robot(&mut other, &config, 9, Vec::new());
    other.run(20.0);
    let of_stray = stop(&mut other, stray);
    for is_restored in [true, false] {
        let mut site = Site::of(&config, 2);
        let before = identity(&mut site, 0);
        let [backup, first, second] = [0, 1, 2].map(|place| stop(&mut site, place));
        let witness = site.start(match is_restored {
            true => witness(&site, &config, 0, backup).trusted(),
            false => witness(&site, &config, 0, Vec::new()),
        });
        let stray = start_robot(&mut site, &config, 9, of_stray.clone());
        site.run(2.0);
        let own = [(1, first), (2, second)].map(|(k, journal)| start_robot(&mut site, &config, k, journal));
        site.run(60.0);
        assert_eq!(identity(&mut site, witness), before);
        assert!(is_of_other_fleet(&mut site, stray) && own.iter().all(|place| site.is_inside(*place)));
    }
}

#[test]
fn a_backup_from_before_a_new_founding_keeps_the_robots() {
    let config = config(3);
    let mut site = Site::of(&config, 1);
    let [backup, ..] = [0, 1, 2].map(|place| stop(&mut site, place));
    let empty = [0, 1, 2].map(|seat| start_witness(&mut site, &config, seat, Vec::new()));
    assert_eq!(give(&mut site, &empty, Command::Found).refusal, None);
    site.run(20.0);
    empty.into_iter().for_each(|place| site.kill(place));
    let restored = site.start(witness(&site, &config, 0, backup).trusted());
    (1..3).for_each(|seat| _ = start_witness(&mut site, &config, seat, Vec::new()));
    site.run(60.0);
    assert!(site.is_ready(restored) && site.node(restored).members().any(|it| it.is_alive()));
}

#[test]
fn upgraded_witnesses_agree_on_one_identity_and_a_backup_from_before_keeps_the_robots() {
    for witnesses in [1, 3] {
        let (config, seats) = (config(witnesses), 0..witnesses as usize);
        let mut site = Site::of(&config, 0);
        site.submit(0, 7, 0.0, 1);
        site.run(2.0);
        let journals = Vec::from_iter(
            seats
                .clone()
                .map(|place| without_identity(stop(&mut site, place))),
        );
        let upgrade = |seat: usize| start_witness(&mut site, &config, seat, journals[seat].clone());
        let upgraded = Vec::from_iter(seats.clone().rev().map(upgrade));
        let robot = start_robot(&mut site, &config, 1, Vec::new());
        site.wait(30.0, |site| site.at_work(robot) == Some(task_id(7)));
        let agreed = identity(&mut site, robot);
        assert!(agreed.is_some() && upgraded.iter().all(|place| identity(&mut site, *place) == agreed));

        let of_robot = stop(&mut site, robot);
        upgraded.into_iter().for_each(|place| site.kill(place));
        let restored = site.start(witness(&site, &config, 0, journals[0].clone()).trusted());
        seats
            .skip(1)
            .for_each(|seat| _ = start_witness(&mut site, &config, seat, Vec::new()));
        site.run(60.0);
        let robot = start_robot(&mut site, &config, 1, of_robot);
        site.wait(30.0, |site| site.at_work(robot) == Some(task_id(7)));
        assert_eq!(identity(&mut site, restored), agreed);
    }
}

#[test]
fn a_robot_and_a_witness_with_the_folders_of_another_site_are_kept_out() {
    let config = config(3);
    let mut other = Site::new();
    other.run(1.0);
    (0..3).for_each(|seat| _ = start_witness(&mut other, &config, seat, Vec::new()));
    let robot = start_robot(&mut other, &config, 9, Vec::new());
    assert_works(&mut other, 0, robot, 98);
    let of_robot = stop(&mut other, robot);
    other.submit(0, 99, 0.0, 1);
    other.run(2.0);

    let mut site = Site::of(&config, 1);
    site.kill(0);
    let swapped = start_witness(&mut site, &config, 0, stop(&mut other, 0));
    let moved = start_robot(&mut site, &config, 9, of_robot);
    site.run(30.0);
    assert!(is_of_other_fleet(&mut site, swapped) && is_of_other_fleet(&mut site, moved));
    assert_eq!(site.phase(1, 99), None);
    assert_works(&mut site, 1, 3, 7);
}

#[test]
fn two_sites_with_the_same_names_that_come_to_hear_each_other_both_go_on() {
    let config = config(1);
    let mut site = Site::of(&config, 1);
    let second = start_witness(&mut site, &config, 0, Vec::new());
    let robot = start_robot(&mut site, &config, 2, Vec::new());
    for pair in [[0, second], [0, robot], [1, second], [1, robot]] {
        site.cut_between(pair[0], pair[1]);
    }
    site.run(30.0);
    site.join_all();
    site.run(30.0);
    assert_works(&mut site, 0, 1, 7);
    assert_works(&mut site, second, robot, 8);
    assert_eq!((site.phase(0, 8), site.phase(second, 7)), (None, None));
}

#[test]
fn a_silent_robot_stays_known_through_a_restart_until_a_person_retires_it() {
    let config = config(1);
    let mut site = Site::of(&config, 2);
    let silent = robot(2, 0.0).id();
    site.kill(2);
    site.run(100.0);
    let journal = stop(&mut site, 0);
    let witness = start_witness(&mut site, &config, 0, journal);
    site.run(20.0);
    let (now, node) = (site.now, site.node(witness));
    let [absent] = Vec::from_iter(node.absent_members())[..] else {
        panic!("one robot is absent");
    };
    assert_eq!(
        (absent.robot().id(), absent.robot().pose().place),
        (silent, Place::at(10.0, 0.0))
    );
    assert!((119..=122).contains(&absent.silence(now).as_secs()));
    assert_eq!(
        node.condition(now, silent),
        Some(Condition::Silent { lost: true })
    );

    let reporting = robot(1, 0.0).id();
    let refusal = give(&mut site, &[witness], Command::Retire(reporting)).refusal;
    assert_eq!(refusal, Some(Refusal::NotLost(reporting)));
    assert_eq!(
        give(&mut site, &[witness], Command::Retire(silent)).robots,
        [silent]
    );
    let journal = stop(&mut site, witness);
    let witness = start_witness(&mut site, &config, 0, journal);
    site.run(20.0);
    assert_eq!(site.node(witness).absent_members().count(), 0);
    assert!(
        site.node(witness)
            .retired_robots()
            .map(|(robot, _)| robot)
            .eq([silent])
    );

    start_robot(&mut site, &config, 2, Vec::new());
    site.run(10.0);
    assert_eq!(site.node(witness).retired_robots().count(), 0);
}
