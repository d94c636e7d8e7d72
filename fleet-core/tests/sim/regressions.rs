//! Faults that storms have found, each as a small [`Script`]. A comment says what breaks without the fix.

use fleet_core::Strategy::{Centralized, Distributed};
use fleet_core::ledger::LeaseTerms;
use fleet_core::message::Drain;
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::sim::{Direction, Slip, Wish};
use fleet_core::{Ability, Assurance, Point, Priority, UtcTime};

use crate::sim::script::{Script, W1, W2, W3, robot, secs, task};

/// A restart count that a program without a data folder takes from the calendar.
const CALENDAR: u32 = 1_000_000;

/// A second process starts without a data folder. After `span` the first process is stopped.
fn successor(boot: u32, span: f64) -> Slip {
    let (boot, until, first) = (Some(boot), secs(span), true);
    Slip::Twin { boot, until, first }
}

/// A second process starts without a data folder, and is stopped after `span`.
fn visitor(boot: u32, span: f64) -> Slip {
    let (boot, until, first) = (Some(boot), secs(span), false);
    Slip::Twin { boot, until, first }
}

fn lost_folder() -> Slip {
    let (restart, boot) = (secs(1.0), 1);
    Slip::Folder { restart, boot }
}

/// S4: W2 takes its almost empty journal for all that there was. With W3, which missed the end, it awards task 1 again.
#[test]
fn a_memory_that_was_not_got_back_before_the_next_crash_is_still_lost() {
    Script::new(Centralized, &[W1, W2, W3])
        .robot(1, (0.0, 0.0), 1.0)
        .task(0.0, 1, &[(0.0, 0.0, 5.0)])
        .cut(2.0, 18.0, &[W3], Direction::Both)
        .cut(12.0, 40.0, &[W1], Direction::Both)
        .wipe(12.0, W2, 1.0)
        .crash(14.0, W2, 1.0)
        .task(70.0, 2, &[(0.0, 0.0, 1.0)])
        .keeps_the_promises();
}

/// S4: robot 2 has missed the end of task 1. All witnesses have forgotten that end, and W1 believes the robot.
#[test]
fn a_task_that_has_ended_does_not_come_back_from_a_robots_memory() {
    Script::new(Distributed, &[W1, W2, W3])
        .joining()
        .config(|config| (config.keep, config.remember) = (secs(1.0), secs(30.0)))
        .robot(1, (0.0, 0.0), 1.0)
        .robot(2, (5.0, 0.0), 1.0)
        .task(10.0, 1, &[(0.0, 0.0, 2.0)])
        .cut(11.0, 51.0, &[2], Direction::Both)
        .slip(65.0, W1, lost_folder())
        .task(100.0, 2, &[(0.0, 0.0, 1.0)])
        .keeps_the_promises();
}

/// L3: the first process wakes up, and accepts a task although the second one has taken its place.
#[test]
fn a_witness_that_stood_still_accepts_nothing_beside_its_successor() {
    Script::new(Distributed, &[W1])
        .joining()
        .robot(1, (0.0, 0.0), 1.0)
        .slip(8.0, W1, successor(CALENDAR, 38.0))
        .pause(10.0, W1, 15.0)
        .task(15.0, 1, &[(5.0, 0.0, 20.0)])
        .keeps_the_promises();
}

/// L3: the first process asks, and stands still before the answers arrive. When it wakes up, it goes by those answers.
#[test]
fn a_witness_that_stood_still_does_not_keep_its_place_by_old_answers() {
    Script::new(Distributed, &[W1])
        .joining()
        .network(|faults| (faults.delay_min, faults.delay_max) = (secs(0.1), secs(0.3)))
        .robot(1, (0.0, 0.0), 1.0)
        .robot(2, (5.0, 0.0), 1.0)
        .pause(10.6, W1, 12.4)
        .slip(11.0, W1, successor(1, 30.0))
        .task(11.0, 1, &[(0.0, 0.0, 20.0)])
        .keeps_the_promises();
}

/// L3: the second process takes the silence for consent, and does not know the task when the first one is stopped.
/// Nothing can prevent that (A9), so people submit the task again.
#[test]
fn a_task_is_submitted_again_that_two_processes_of_the_only_witness_lost_between_them() {
    Script::new(Centralized, &[W1])
        .joining()
        .robot(1, (0.0, 0.0), 1.0)
        .cut(15.0, 45.0, &[W1], Direction::Both)
        .slip(20.0, W1, successor(CALENDAR, 30.0))
        .task(30.0, 1, &[(10.0, 0.0, 1.0)])
        .keeps_the_promises();
}

/// L3: only the robot knows of the order. It leaves the task alone, and no witness ends it.
#[test]
fn an_order_that_robots_know_and_its_witness_forgot_is_known_to_all_again() {
    Script::new(Distributed, &[W1, W2, W3])
        .robot(1, (0.0, 0.0), 1.0)
        .task(0.0, 1, &[(0.0, 0.0, 1.0)])
        .order(0.0, Wish::Drain(robot(1), Some(Drain::Finish)))
        .cut(10.0, 10.0, &[W1, 1], Direction::Both)
        .order(11.0, Wish::Cancel(task(1)))
        .wipe(14.0, W1, 1.0)
        .keeps_the_promises();
}

/// L5: the witness and the robot that did task 1 forget it, and task 2 waits for it.
#[test]
fn what_came_before_a_task_is_not_waited_for_when_all_forgot_it() {
    Script::new(Centralized, &[W1])
        .joining()
        .robot(1, (0.0, 0.0), 1.0)
        .robot(2, (5.0, 0.0), 1.0)
        .task(8.0, 1, &[(0.0, 0.0, 1.0)])
        .task(8.0, 2, &[(10.0, 0.0, 40.0)])
        .with(|spec| spec.after = vec![task(1)])
        .wipe(14.0, 1, 1.0)
        .slip(17.0, W1, lost_folder())
        .keeps_the_promises();
}

/// L5: the witness goes by the strategy of its settings, and offers nothing to a robot that waits for offers.
#[test]
fn a_witness_that_is_let_in_again_knows_the_strategy_in_use() {
    Script::new(Distributed, &[W1])
        .joining()
        .robot(1, (0.0, 0.0), 1.0)
        .order(8.0, Wish::Strategy(Centralized))
        .pause(12.0, W1, 15.0)
        .slip(12.0, W1, visitor(CALENDAR, 20.0))
        .task(60.0, 1, &[(0.0, 0.0, 1.0)])
        .keeps_the_promises();
}

/// L5: the robots bid for tasks of both teams, and neither team is ever complete.
#[test]
fn robots_fill_one_team_after_the_other() {
    let mut script = Script::new(Distributed, &[W1])
        .robot(1, (0.0, 0.0), 1.0)
        .robot(2, (5.0, 0.0), 1.0)
        .robot(3, (10.0, 0.0), 1.0);
    for team in [
        [(1, 27.0, 19.0), (2, 9.0, 13.0), (3, 23.0, 17.0)],
        [(7, 22.0, 24.0), (8, 24.0, 16.0), (9, 25.0, 16.0)],
    ] {
        for (number, x, y) in team {
            let others = team.iter().filter(|other| other.0 != number);
            script = script
                .task(0.0, number, &[(x, y, 1.0)])
                .with(|spec| spec.team = others.map(|other| task(other.0)).collect());
        }
    }
    script.keeps_the_promises();
}

/// L1: the robot sets out for a task that cost no time in an earlier plan, and a more urgent one waits.
#[test]
fn nothing_urgent_waits_for_a_task_that_was_on_the_way() {
    Script::new(Centralized, &[W1])
        .robot(1, (0.0, 0.0), 2.0)
        .task(0.0, 1, &[(0.0, 10.0, 3.0)])
        .task(0.0, 2, &[(10.0, 0.0, 0.0)])
        .with(|spec| spec.priority = Priority::Low)
        .task(0.0, 3, &[(0.0, 0.0, 3.0)])
        .task(0.0, 4, &[(20.0, 0.0, 0.0)])
        .with(|spec| spec.priority = Priority::High)
        .task(5.0, 5, &[(20.0, 10.0, 0.0)])
        .keeps_the_promises();
}

/// L7: each objection is answered with an objection.
#[test]
fn two_processes_that_object_to_each_other_do_not_flood_the_network() {
    Script::new(Centralized, &[W1, W2, W3])
        .joining()
        .robot(1, (0.0, 0.0), 1.0)
        .robot(2, (5.0, 0.0), 1.0)
        .slip(8.0, W1, successor(1, 55.0))
        .slip(17.0, 2, visitor(1, 31.0))
        .task(115.0, 1, &[(0.0, 0.0, 1.0)])
        .keeps_the_promises();
}

/// L7: each question whether a former process is still there is answered with the same question.
#[test]
fn processes_that_doubt_each_other_do_not_flood_the_network() {
    Script::new(Distributed, &[W1, W2, W3])
        .joining()
        .network(|faults| faults.duplicate = 0.5)
        .robot(1, (0.0, 0.0), 1.0)
        .robot(2, (5.0, 0.0), 1.0)
        .slip(8.0, W1, successor(CALENDAR, 48.0))
        .slip(12.0, 1, successor(CALENDAR, 38.0))
        .cut(12.0, 7.5, &[W1], Direction::In)
        .task(115.0, 1, &[(0.0, 0.0, 1.0)])
        .keeps_the_promises();
}

/// L1: the robot's slow clock carries the witnesses' last readings away from its own calendar, which is right. It follows
/// the readings, and thinks that it has time for task 2 before task 1 is released.
#[test]
fn a_slow_clock_does_not_make_a_robot_give_up_a_right_calendar() {
    Script::new(Centralized, &[W1, W2, W3])
        .joining()
        .config(|config| config.lease = LeaseTerms::new(secs(5.0), 0.1).unwrap())
        .robot(1, (0.0, 0.0), 1.0)
        .clock(1, -100_000)
        // Only a node whose clock is wrong has its calendar set.
        .clock(W1, 1)
        .cut(5.0, 50.0, &[1], Direction::Both)
        .task(50.0, 1, &[(0.0, 0.0, 1.0)])
        .with(|spec| (spec.priority, spec.release) = (Priority::Critical, Some(UtcTime::from_secs(80))))
        .task(50.0, 2, &[(0.0, 0.0, 26.5)])
        .keeps_the_promises();
}

/// L5: robot 1 begins the task by the grant of W3 alone, and the others open it again when robot 2 is lost. Without W2 no
/// majority ever refuses robot 1, and robot 3 leaves the open task to it.
#[test]
fn a_best_effort_task_that_no_majority_ever_granted_is_not_kept_against_the_ledger() {
    Script::new(Distributed, &[W1, W2, W3])
        .robot(1, (1.0, 0.0), 1.0)
        .robot(2, (0.0, 0.0), 1.0)
        .robot(3, (25.0, 0.0), 1.0)
        .task(3.0, 1, &[(0.0, 0.0, 200.0)])
        .with(|spec| spec.assurance = Assurance::BestEffort)
        .crash(0.0, 3, 60.0)
        .cut(3.15, 47.0, &[W3, 1], Direction::Both)
        .kill(20.0, 2)
        .kill(40.0, W2)
        .keeps_the_promises();
}

/// R4: robot 1 leaves the zone and asks for it again. Its request overtakes its report, so the leader thinks that it is still
/// inside, and serves it before robot 2.
#[test]
fn a_robot_that_has_just_left_a_zone_does_not_get_it_back_out_of_turn() {
    let mut zone = Resource::new("zone", Kind::Zone);
    zone.regions = vec![Region::between(Point::new(2.0, -20.0), Point::new(8.0, 20.0))];
    let only = |number| [Ability::of_robot(robot(number))].into();
    Script::new(Centralized, &[W1])
        .config(|config| config.resources = vec![zone])
        .robot(1, (0.0, 0.0), 1.0)
        .robot(2, (0.0, 5.0), 1.0)
        .task(0.0, 1, &[(5.0, 0.0, 140.0), (9.0, 0.0, 0.0), (5.0, 0.0, 1.0)])
        .with(|spec| spec.needs = only(1))
        .task(20.0, 2, &[(5.0, 5.0, 1.0)])
        .with(|spec| spec.needs = only(2))
        .keeps_the_promises();
}

/// L3: each copy takes a late sign of life from before the stop for that of a witness with a memory, and drops the task.
#[test]
fn copies_of_all_folders_keep_their_tasks_although_old_frames_still_arrive() {
    let (restart, trust) = (secs(0.05), secs(15.0));
    Script::new(Centralized, &[W1, W2, W3])
        .joining()
        .network(|faults| (faults.delay_min, faults.delay_max) = (secs(0.45), secs(0.5)))
        .config(|config| config.heartbeat = secs(0.4))
        .robot(1, (0.0, 0.0), 1.0)
        .order(20.0, Wish::Drain(robot(1), Some(Drain::Finish)))
        .task(25.0, 1, &[(5.0, 0.0, 1.0)])
        .slip(35.0, W1, Slip::Copies { restart, trust })
        .order(80.0, Wish::Drain(robot(1), None))
        .keeps_the_promises();
}

/// L5: W1 dies before or while it restores W3, so W2 alone has a memory. The fleet needs a person, who starts W1 again.
#[test]
fn a_witness_that_was_left_behind_is_restored_when_the_lost_one_is_back() {
    for death in [70.0, 83.0] {
        Script::new(Centralized, &[W1, W2, W3])
            .config(|config| (config.keep, config.remember) = (secs(1.0), secs(30.0)))
            .robot(1, (0.0, 0.0), 1.0)
            .task(0.0, 1, &[(0.0, 0.0, 5.0)])
            .cut(2.0, 78.0, &[W3], Direction::Both)
            .task(65.0, 2, &[(0.0, 0.0, 30.0)])
            .kill(death, W1)
            .keeps_the_promises();
    }
}
