//! Seeds that once failed, by what they found.
//!
//! A seed is the same storm only as long as storms are drawn alike. Those of the first block were found with an earlier
//! way of drawing: they tell what to think of, and are other storms by now.

use fleet_core::sim::trial::run_storm;
use fleet_core::sim::{Scale, Storm};
use fleet_core::{Scheduling, Strategy};

use crate::sim::{run, run_astray};

macro_rules! seeds {
    ($scale:expr; $($rest:tt)+) => {
        seeds_of! { run, $scale; $($rest)+ }
    };
}

macro_rules! seeds_of {
    ($run:ident, $scale:expr; $($name:ident: $($seed:literal),+;)+) => {
        $(
            #[test]
            fn $name() {
                [$($seed),+].into_iter().for_each(|seed| $run($scale, seed));
            }
        )+
    };
}

seeds! {
    Scale::SMALL;
    a_task_is_never_for_sale_twice_at_a_time: 11, 13, 21, 22;
    a_new_ownership_drops_the_old_one_before_it_is_priced: 16, 27, 29, 43;
    whoever_starts_later_has_the_higher_epoch: 63, 74, 108;
    an_idle_robot_and_an_open_task_find_each_other: 0, 40, 50, 86;
    a_lossy_network_causes_no_flood: 2, 12, 42, 675, 3901;
    an_award_goes_above_what_one_witness_has_promised_if_the_others_are_gone: 278;
    a_task_goes_on_though_it_was_told_to_where_nobody_knew_that_it_rests: 432, 751;
}

seeds! {
    Scale::SMALL;
    a_leader_that_learns_late_who_owned_a_task_notices_that_the_owner_is_gone: 1304, 4565, 4654, 9824;
    a_robot_is_back_in_service_though_the_order_was_given_where_nobody_knew_that_it_was_out: 1727, 7001, 7107;
    a_robot_is_back_in_service_though_the_first_order_was_lost_with_its_witness: 99842;
    work_that_has_begun_goes_on_whoever_else_began_it_meanwhile: 22312;
    a_decision_that_others_have_made_does_not_keep_a_task_from_sale: 359;
    a_best_effort_task_that_was_not_begun_is_left_to_whoever_has_a_higher_epoch: 15226;
    a_task_that_was_called_off_before_it_was_accepted_ends: 20132, 40088;
    an_order_is_known_though_the_one_witness_that_took_it_is_gone: 35447;
    a_claim_that_will_never_be_granted_does_not_hold_up_a_task: 19528, 26270, 57545, 65067, 76147, 94823;
    nothing_urgent_waits_for_what_was_on_the_way_to_a_task_that_is_gone: 17, 62, 952;
}

seeds! {
    Scale { witnesses: 1, ..Scale::SMALL };
    auctions_in_vain_are_bounded_too: 1058;
}

seeds! {
    Scale::LARGE;
    a_task_of_a_robot_that_is_gone_is_opened_again_in_a_large_fleet: 246;
    a_memory_that_was_not_got_back_before_the_next_crash_is_still_lost: 11;
}

seeds! {
    Scale { strategy: Strategy::Distributed, ..Scale::SMALL };
    what_ended_while_others_decided_is_not_chosen_for_ever: 20;
    a_witness_that_gets_its_memory_back_keeps_an_end_below_a_promise: 5369;
    a_robot_does_not_keep_a_task_waiting_that_the_witnesses_have_opened_again: 7567;
}

seeds! {
    Scale { witnesses: 5, among_robots: true, strategy: Strategy::Distributed, ..Scale::SMALL };
    what_only_one_witness_knows_to_have_ended_is_not_claimed_for_ever: 52;
    an_order_that_robots_know_and_its_witness_forgot_is_known_to_all_again: 5092, 7800, 9350;
    what_was_done_by_an_earlier_owner_is_decided_by_a_leader_that_forgot_its_promise: 30559;
    a_lost_owner_that_all_witnesses_forgot_and_robots_remember_is_told_of: 47314;
    what_comes_before_a_task_after_the_robot_set_out_for_it_is_no_delay: 4045;
    a_robot_turns_round_when_the_urgent_task_on_its_way_is_taken_from_it: 110;
}

seeds_of! {
    run_astray, Scale::SMALL;
    two_processes_that_object_to_each_other_do_not_flood_the_network: 27;
    a_task_that_has_ended_does_not_come_back_from_a_robots_memory: 3, 57;
    a_witness_that_nobody_answers_does_not_take_itself_for_new: 110;
    a_witness_that_starts_does_not_put_out_another_one_at_work_for_its_idle_copy: 5487;
    late_words_of_a_former_process_do_not_outdate_the_next_one: 6874;
    a_witness_that_will_be_told_of_a_later_start_counts_as_one_without_memory: 1603;
    no_witness_loses_its_memory_while_most_are_without_theirs: 20095;
    a_robot_is_counted_after_its_copy_that_took_part_for_a_moment: 1786;
    a_copy_of_a_witness_does_not_know_what_the_first_promised_before_it_died: 3558;
    a_task_that_was_called_off_ends_though_a_robot_claimed_it_meanwhile: 4947;
}

seeds_of! {
    run_astray, Scale { witnesses: 1, ..Scale::SMALL };
    what_one_robot_had_to_name_says_nothing_of_the_next_owner: 111, 130;
    what_came_before_a_task_is_not_waited_for_when_all_forgot_it: 44, 70;
    a_witness_that_stood_still_gives_nothing_away_beside_its_copy: 1056;
    an_end_that_the_only_witness_forgot_is_not_held_against_it: 1103;
}

seeds_of! {
    run_astray, Scale { strategy: Strategy::Distributed, ..Scale::SMALL };
    a_witness_that_is_let_in_again_knows_the_strategy_in_use: 112;
    a_witness_that_was_cut_off_gives_nothing_away_beside_its_copy: 1999;
    a_robot_that_joined_alone_owns_nothing_by_a_lease_of_its_own: 1088, 1246;
    a_robot_that_comes_back_to_the_fleet_does_not_contradict_itself: 1057;
    the_restart_count_of_a_robot_outlives_its_program: 1738;
    an_end_that_its_only_witness_forgot_does_not_keep_robots_from_the_task: 2478;
    a_witness_that_does_not_know_all_still_knows_what_has_ended: 4601;
    a_robot_that_joined_alone_on_another_machine_is_told_its_restart_count: 7252;
    words_of_another_process_that_are_late_keep_nobody_out_for_long: 7137;
    a_witness_at_work_does_not_forget_because_a_robot_took_its_idle_copy_for_it: 4351;
    late_words_of_former_processes_do_not_make_all_witnesses_forget: 2502;
    late_words_of_a_robot_do_not_keep_it_out_itself: 5153;
    two_processes_of_one_name_do_not_contradict_each_other: 4571;
    processes_that_doubt_each_other_do_not_flood_the_network: 4882;
    no_witness_is_gone_for_good_while_another_has_no_memory: 1392, 4126;
    a_robot_that_takes_several_tasks_at_once_sets_out_for_the_first_of_its_plan: 9619;
    who_hears_one_process_of_a_witness_hears_the_other: 6792;
    of_two_processes_the_one_that_remembers_stays_where_others_do_not: 5513;
    a_task_that_only_one_witness_called_off_is_called_off_though_that_one_forgot: 8668;
    no_witness_is_gone_for_good_before_the_copy_of_another_has_asked: 6007;
    late_words_of_a_process_that_waited_do_not_keep_out_the_next_one: 6072;
}

seeds_of! {
    run_astray, Scale { witnesses: 5, among_robots: true, strategy: Strategy::Distributed, ..Scale::SMALL };
    a_robot_gets_leases_of_witnesses_that_understand_no_introduction: 38;
}

seeds_of! {
    run_astray, Scale { strategy: Strategy::Hybrid, ..Scale::SMALL };
    a_robot_that_is_not_told_its_restart_count_takes_no_task_from_others: 4332;
    tasks_that_were_submitted_together_are_not_taken_for_each_other: 5125;
    no_witness_is_gone_for_good_before_the_copy_of_another_has_asked_for_its_memory: 6007;
    late_words_of_a_former_process_do_not_put_out_the_next_one_at_work: 2976;
}

seeds! {
    Scale { strategy: Strategy::Distributed, teams: 8, ..Scale::SMALL };
    robots_fill_one_team_after_the_other: 0, 37, 65, 82;
}

seeds! {
    Scale { strategy: Strategy::Hybrid, teams: 8, ..Scale::SMALL };
    advised_robots_fill_one_team_after_the_other: 65;
}

fn run_by_plan(scale: Scale, seed: u64) {
    let mut storm = Storm::draw(seed, scale);
    storm.config.scheduling = Scheduling::PlanBased;
    assert_eq!(run_storm(&storm).violation, None, "{seed}");
}

seeds_of! {
    run_by_plan, Scale::SMALL;
    a_claim_that_was_dropped_does_not_keep_its_task_from_being_awarded: 2, 7, 16, 17, 27;
}
