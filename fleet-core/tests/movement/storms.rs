//! Storms on drawn roadmaps keep T1 to T4, and find the bugs that are put back.

use fleet_core::Strategy;
use fleet_core::planted::Bug;
use fleet_core::sim::movement::FloorStorm;
use fleet_core::sim::{Fingerprint, Scale, Violation};

use crate::effort::pick;
use crate::planted::search;

const SMALL: Scale = Scale {
    robots: 4,
    tasks: 6,
    ..Scale::SMALL
};

fn storm(seed: u64) -> Option<Violation> {
    FloorStorm::draw(seed, SMALL).run(&mut ()).violation
}

#[test]
fn no_strategy_breaks_a_promise() {
    for strategy in [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid] {
        for seed in 0..pick(2, 12) {
            let scale = Scale {
                strategy,
                among_robots: seed % 3 == 0,
                ..SMALL
            };
            let verdict = FloorStorm::draw(seed, scale).run(&mut ());
            assert_eq!(verdict.violation, None, "seed {seed}, {scale:?}");
        }
    }
}

fn in_hall(seed: u64) -> Option<Violation> {
    FloorStorm::draw_in_hall(seed, SMALL).run(&mut ()).violation
}

#[test]
fn robots_of_three_sizes_keep_apart_on_open_floor() {
    for seed in 0..pick(3, 12) {
        assert_eq!(in_hall(seed), None, "seed {seed}");
    }
}

fn with_walkers(seed: u64) -> Option<Violation> {
    FloorStorm::draw_with_walkers(seed, SMALL).run(&mut ()).violation
}

#[test]
fn walkers_that_fall_and_lose_their_place_keep_apart_and_work_only_at_their_stops() {
    for seed in 0..pick(2, 12) {
        assert_eq!(with_walkers(seed), None, "seed {seed}");
    }
}

#[test]
fn right_poses_are_believed_after_faults_of_the_process() {
    let scale = Scale {
        robots: 3,
        tasks: 4,
        ..SMALL
    };
    for (seed, case) in [
        (375, "its restart count changes after its first claim"),
        (1038, "it hangs before the last pose of a drive"),
    ] {
        assert_eq!(
            FloorStorm::draw_with_walkers(seed, scale).run(&mut ()).violation,
            None,
            "{case}"
        );
    }
}

#[test]
fn mistakes_about_poses_and_falls_show_in_the_true_bodies() {
    for (bug, promise) in [
        (Bug::BelieveJump, "P1"),
        (Bug::BelieveRestart, "T1"),
        (Bug::IgnoreIntruder, "T5"),
    ] {
        search(bug, promise, with_walkers);
    }
}

#[test]
fn mistakes_about_room_send_two_robots_onto_the_same_floor() {
    for bug in [Bug::OneSize, Bug::FreeLeeway, Bug::ForgetEntry] {
        search(bug, "T1", in_hall);
    }
}

#[test]
fn robots_leave_a_dead_end_whose_door_holds_them_up() {
    let scale = Scale {
        strategy: Strategy::Hybrid,
        among_robots: true,
        ..SMALL
    };
    for seed in [7868, 8357] {
        assert_eq!(
            FloorStorm::draw(seed, scale).run(&mut ()).violation,
            None,
            "seed {seed}"
        );
    }
}

#[test]
fn robots_that_make_way_for_each_other_in_turn_are_shown_as_blocked() {
    let scale = Scale {
        robots: 5,
        tasks: 8,
        ..SMALL
    };
    assert_eq!(FloorStorm::draw(46, scale).run(&mut ()).violation, None);
}

#[test]
fn no_move_within_a_zone_is_planned_over_a_robot_that_stands_there() {
    // In the first the other robot stands on a vertex, in the second beside a lane.
    for (seed, strategy, among_robots) in [
        (8159, Strategy::Distributed, false),
        (9932, Strategy::Hybrid, true),
    ] {
        let scale = Scale {
            robots: 3,
            tasks: 5,
            strategy,
            among_robots,
            ..SMALL
        };
        assert_eq!(
            FloorStorm::draw(seed, scale).run(&mut ()).violation,
            None,
            "seed {seed}"
        );
    }
}

#[test]
fn a_move_on_open_floor_is_planned_only_where_the_robot_has_room() {
    let scale = Scale {
        robots: 3,
        witnesses: 1,
        tasks: 3,
        ..SMALL
    };
    let cases = [
        (10_280, "another robot stands between the lanes beside a zone"),
        (10_355, "a lane in a zone is too narrow"),
        (2018, "a stretch would lead over another robot's anchor"),
        (6129, "another robot stands on the way to the anchor"),
    ];
    for (seed, case) in cases {
        let verdict = FloorStorm::draw_in_hall(seed, scale).run(&mut ());
        assert_eq!(verdict.violation, None, "seed {seed}: {case}");
    }
}

#[test]
fn work_goes_on_when_two_of_three_witnesses_have_run_flat_and_get_new_batteries() {
    let scale = Scale {
        robots: 3,
        tasks: 5,
        strategy: Strategy::Hybrid,
        among_robots: true,
        ..SMALL
    };
    assert_eq!(FloorStorm::draw(9392, scale).run(&mut ()).violation, None);
}

#[test]
fn a_robot_that_is_halted_in_a_ride_keeps_the_lift_when_the_table_is_lost() {
    let scale = Scale {
        robots: 3,
        tasks: 5,
        strategy: Strategy::Distributed,
        ..SMALL
    };
    assert_eq!(FloorStorm::draw(8439, scale).run(&mut ()).violation, None);
}

#[test]
fn a_robot_that_stands_at_the_edge_of_a_door_needs_its_lease_to_leave() {
    let scale = Scale {
        robots: 5,
        among_robots: true,
        ..SMALL
    };
    let storm = FloorStorm::draw(1066, scale).replacing_witnesses();
    assert_eq!(storm.run(&mut ()).violation, None);
}

#[test]
fn a_robot_that_has_stopped_just_short_of_a_vertex_beside_a_bay_needs_its_lease_to_leave() {
    let scale = Scale {
        robots: 3,
        tasks: 4,
        ..SMALL
    };
    assert_eq!(FloorStorm::draw_in_hall(380, scale).run(&mut ()).violation, None);
}

#[test]
fn the_same_seed_gives_the_same_run() {
    let run = |seed| {
        let mut fingerprint = Fingerprint::new();
        FloorStorm::draw(seed, SMALL).run(&mut fingerprint);
        fingerprint
    };
    assert_eq!(run(1), run(1));
    assert_ne!(run(1), run(2));
}

#[test]
fn mistakes_of_the_table_send_two_robots_onto_the_same_floor() {
    for bug in [
        Bug::GrantBeforeStoring,
        Bug::ExpiringGrants,
        Bug::ForgetTable,
        Bug::MissingConflict,
        Bug::ObeyOldGrant,
    ] {
        search(bug, "T1", storm);
    }
}

#[test]
fn a_robot_that_keeps_its_way_drives_into_a_closure() {
    search(Bug::DriveIntoClosure, "T6", storm);
}

#[test]
fn a_ring_of_moves_waits_in_a_circle() {
    search(Bug::RingOfMoves, "T2", storm);
}

#[test]
fn without_the_escort_some_robots_never_arrive() {
    search(Bug::NoEscort, "T3", storm);
}

#[test]
fn robots_get_out_of_a_bay_and_of_a_lift() {
    let scale = Scale {
        robots: 3,
        tasks: 4,
        ..SMALL
    };
    for (seed, case) in [
        (261, "another robot stands in the bay, beside the roadmap"),
        (256, "a ride is broken off at its very end"),
    ] {
        assert_eq!(
            FloorStorm::draw(seed, scale).run(&mut ()).violation,
            None,
            "{case}"
        );
    }
}
