//! Two processes of one name.

use fleet_core::output::Outside;
use fleet_core::planted::{Bug, plant};
use fleet_core::{Event, Node};

use crate::join::site::{CHIEF, Site, config, robot, task_id};

#[test]
fn a_copied_robot_is_kept_out_while_the_first_one_works() {
    let config = config(1);
    let mut site = Site::of(&config, 1);
    site.submit(0, 7, 5.0, 60);
    site.wait(2.0, |site| site.at_work(1) == Some(task_id(7)));
    // The same file, another data folder: the restart count is the same, or higher.
    for boot in [1, 9] {
        let copy = Node::robot(config.clone(), robot(1, 50.0), boot).unwrap();
        let copy = site.start(copy.joining(77));
        site.run(20.0);
        assert!(!site.node(copy).takes_part());
        let kept_out = site.kept_out(copy);
        assert!(
            matches!(&kept_out[..], [Outside::NameInUse { by: CHIEF, .. }]),
            "{kept_out:?}"
        );
        site.kill(copy);
    }
    assert_eq!(site.at_work(1), Some(task_id(7)));
    let namesakes = site
        .told
        .iter()
        .filter(|(_, event)| matches!(event, Event::Namesake { .. }));
    assert_eq!(namesakes.count(), 1); // people are told once of one process
    assert_eq!(site.doubles, []);
}

/// A robot at work is cut off, and works on; and a copy of it enters.
fn cut_off_and_copied() -> (Site, usize) {
    let config = config(3);
    let mut site = Site::of(&config, 1);
    site.submit(0, 7, 5.0, 60);
    site.wait(2.0, |site| site.at_work(3) == Some(task_id(7)));
    let copy = Node::robot(config.clone(), robot(1, 50.0), 1).unwrap();
    let copy = site.start(copy.joining(77));
    site.run(5.0);
    site.cut(3, true);
    site.wait(8.0, |site| site.is_inside(copy));
    site.run(30.0);
    (site, copy)
}

#[test]
fn it_would_be_seen_if_the_copy_got_the_task_too_soon() {
    plant(Some(Bug::NoReplacementGrace));
    let (site, _) = cut_off_and_copied();
    plant(None);
    assert_ne!(site.doubles, []);
}

#[test]
fn a_copy_enters_when_the_first_one_is_gone_and_gets_its_task_no_sooner_than_is_safe() {
    let (mut site, copy) = cut_off_and_copied();
    assert_eq!(site.at_work(copy), Some(task_id(7)));
    assert_eq!((site.at_work(3), &site.doubles[..]), (None, &[][..]));
    // Its link is back: its name is another's by now.
    site.cut(3, false);
    site.run(3.0);
    assert!(!site.node(3).takes_part());
    assert_eq!(
        (site.at_work(copy), &site.doubles[..]),
        (Some(task_id(7)), &[][..])
    );
}

#[test]
fn two_copies_that_start_together_do_not_both_enter() {
    let config = config(3);
    let mut site = Site::of(&config, 0);
    let copies = [77, 78].map(|process| {
        let copy = Node::robot(config.clone(), robot(1, 0.0), 1).unwrap();
        site.start(copy.joining(process))
    });
    site.run(20.0);
    let inside = copies.iter().filter(|copy| site.is_inside(**copy));
    assert_eq!(inside.count(), 1);
}

#[test]
fn a_copied_orchestrator_is_kept_out_by_robots_and_by_the_others() {
    for witnesses in [1, 3] {
        let config = config(witnesses);
        let mut site = Site::of(&config, 2);
        let copy = Node::coordinator(config.clone(), CHIEF, 5).unwrap();
        let copy = site.start(copy.joining(77));
        site.run(10.0);
        assert!(!site.is_inside(copy), "{witnesses}");
        assert!(site.is_inside(0), "{witnesses}");
    }
}

#[test]
fn a_copied_orchestrator_that_knows_of_the_first_one_stays_out_while_it_hears_nobody() {
    // After one second the copy has had objections, but has not reported yet that it is kept out.
    for (witnesses, heard_for) in [(1, 1.0), (1, 10.0), (3, 1.0), (3, 10.0)] {
        let config = config(witnesses);
        let mut site = Site::of(&config, 2);
        let copy = Node::coordinator(config.clone(), CHIEF, 1).unwrap();
        let copy = site.start(copy.joining(77));
        site.run(heard_for);
        site.cut(copy, true);
        site.run(60.0);
        assert!(!site.is_inside(copy), "{witnesses}, {heard_for} s");
        site.cut(copy, false);
        site.run(20.0);
        assert!(site.is_inside(0) && !site.is_inside(copy), "{witnesses}");
        site.kill(0);
        site.wait(15.0, |site| site.is_inside(copy));
    }
}

#[test]
fn a_process_that_restarts_waits_until_the_former_one_is_thought_to_be_gone() {
    let config = config(1);
    let mut site = Site::of(&config, 1);
    site.kill(1);
    let next = Node::robot(config.clone(), robot(1, 0.0), 2).unwrap();
    let next = site.start(next.joining(2));
    let took = site.wait(10.0, |site| site.is_inside(next));
    let patience = config.suspicion.as_secs_f64();
    assert!((0.5 * patience..patience + 1.0).contains(&took), "{took}");
}
