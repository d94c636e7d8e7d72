//! Storms find bugs that are put back. `model.rs` finds others in small worlds.
//!
//! No test depends on a seed: another message makes another run of each seed. Each test tries the seeds that have found
//! its bug before, and then searches from seed 0, within a budget.

use fleet_core::planted::{Bug, plant};
use fleet_core::sim::halts::HaltStorm;
use fleet_core::sim::trial::{Case, run_storm};
use fleet_core::sim::{Astray, Scale, Storm, Violation};

use crate::sim::one_frame;

const ONE_WITNESS: Scale = Scale {
    witnesses: 1,
    ..Scale::SMALL
};

/// Plants `bug`, and runs one seed after the other until a run breaks `promise`.
#[track_caller]
pub(crate) fn search(bug: Bug, promise: &str, run: impl Fn(u64) -> Option<Violation>) {
    crate::planted_search::search(bug, &[promise], run);
}

fn storms(scale: Scale) -> impl Fn(u64) -> Option<Violation> {
    move |seed| run_storm(&Storm::draw(seed, scale)).violation
}

#[test]
fn an_award_that_is_not_repeated_leaves_a_task_and_a_robot_waiting() {
    search(Bug::AwardOnce, "L5", storms(Scale::SMALL));
}

#[test]
fn a_task_that_is_forgotten_too_early_comes_back() {
    search(Bug::ForgetTooEarly, "S4", storms(Scale::SMALL));
}

#[test]
fn a_robot_that_takes_a_task_from_a_fallback_works_without_its_action() {
    search(Bug::TaskWithoutActions, "S6", storms(Scale::SMALL));
}

#[test]
fn one_grant_of_three_is_no_lease() {
    search(Bug::GrantWithoutMajority, "S2", storms(Scale::SMALL));
}

#[test]
fn a_robot_that_does_not_look_at_its_lease_acts_too_late() {
    search(Bug::NoFencing, "S1", storms(Scale::SMALL));
}

#[test]
fn a_lease_that_is_counted_from_its_receipt_lasts_too_long() {
    search(Bug::LeaseFromReceipt, "S1", storms(Scale::SMALL));
}

#[test]
fn a_witness_without_memory_must_not_grant_at_once() {
    let among = Scale {
        among_robots: true,
        ..Scale::SMALL
    };
    search(Bug::NoRestartGrace, "S2", storms(among));
}

#[test]
fn what_was_said_before_it_was_written_is_lost_with_a_single_witness() {
    search(Bug::AckBeforeSync, "L3", storms(ONE_WITNESS));
}

#[test]
fn a_robot_that_does_not_wait_for_its_team_begins_alone() {
    let teams = Scale {
        teams: 4,
        ..Scale::SMALL
    };
    search(Bug::BeginAlone, "S5", storms(teams));
}

#[test]
fn an_end_that_is_said_once_is_done_again_if_that_frame_is_lost() {
    plant(Some(Bug::DoneOnce));
    let (whole, runs) = one_frame::sweep(1);
    plant(None);
    assert_eq!(whole.starts, 1);
    assert!(runs.iter().any(|run| run.starts > 1));
}

#[test]
fn two_processes_of_one_name_must_not_both_take_part() {
    search(Bug::NoNameCheck, "S1", |seed| {
        let storm = Astray::draw(Storm::draw(seed, ONE_WITNESS));
        storm.run_storm(&mut ()).violation
    });
}

#[test]
fn each_known_bug_of_halts_lets_a_halted_body_move() {
    for bug in Bug::OF_HALTS {
        search(*bug, "H1", |seed| {
            HaltStorm::draw(seed, Scale::SMALL).run(&mut ()).violation
        });
    }
}
