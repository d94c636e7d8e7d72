//! Rounds by a calendar, while witnesses fail.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::recurring::{Missed, Recurring, Timetable};
use fleet_core::{Euclidean, NodeId, Task, UtcTime};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::node::fleet::{CHIEF, Fleet, robot, robot_id, task};

/// From 110 s to 200 s, every 10 s. The tasks of the round at 110 s are 110 and 111. Only robot 2 may do the second.
struct EveryTenSeconds;

impl Timetable for EveryTenSeconds {
    fn latest(&self, at: UtcTime) -> Option<UtcTime> {
        let seconds = (at.as_micros() / 10_000_000 * 10).min(200);
        (seconds >= 110).then(|| UtcTime::from_secs(seconds))
    }

    fn tasks(&self, moment: UtcTime) -> Vec<Task> {
        let k = moment.as_secs_f64() as u128;
        [task(k, 1.0), task(k + 1, 1.0).only_for(robot_id(2))]
            .map(|spec| Task::new(spec).unwrap())
            .into()
    }
}

struct Site {
    fleet: Fleet,
    rule: (Duration, Missed),
    /// If rounds skip while the last one is open: the seconds of those that a witness has said to be skipped.
    skipped: Option<Vec<f64>>,
    /// By witness and restart count, as a restart loses them.
    rounds: BTreeMap<(NodeId, u32), Recurring<EveryTenSeconds>>,
}

impl Site {
    fn new(catch_up: u64, missed: Missed) -> Self {
        let mut fleet = Fleet::replicated(3, [robot(1, 0.0), robot(2, 50.0)]);
        fleet.work_by_themselves(0.5);
        Site {
            fleet,
            rule: (Duration::from_secs(catch_up), missed),
            skipped: None,
            rounds: BTreeMap::new(),
        }
    }

    fn run_until(&mut self, second: u32) {
        while self.fleet.now.as_secs_f64() < f64::from(second) {
            let now = self.fleet.now;
            for node in self.fleet.nodes.values_mut().filter(|node| node.body().is_none()) {
                let rounds = self
                    .rounds
                    .entry((node.id(), self.fleet.script.boots[&node.id()]));
                let new = Recurring::new(EveryTenSeconds, self.rule.0, self.rule.1);
                let rounds = rounds.or_insert(match self.skipped {
                    Some(_) => new.skipping_overlap("ten"),
                    None => new,
                });
                let told = rounds.submit_due(
                    &mut node.turn(now, &mut Euclidean),
                    UtcTime::from_micros(now.as_micros() as i64),
                );
                for round in told.iter().filter(|round| round.skipped_for.is_some()) {
                    self.skipped.as_mut().unwrap().push(round.moment.as_secs_f64());
                }
            }
            self.fleet.run(1.0);
        }
    }

    fn done(&self) -> Vec<u128> {
        let mut done: Vec<u128> = self.fleet.done.iter().map(|(task, _)| *task).collect();
        done.sort_unstable();
        done
    }
}

#[test]
fn rounds_of_an_outage_are_skipped_or_caught_up_as_stated() {
    for (catch_up, missed, rounds) in [
        (2, Missed::All, &[110, 150][..]),
        (60, Missed::Latest, &[110, 140, 150]),
        (20, Missed::All, &[110, 130, 140, 150]),
        (60, Missed::All, &[110, 120, 130, 140, 150]),
    ] {
        let mut site = Site::new(catch_up, missed);
        site.run_until(115);
        site.fleet.lose = Box::new(|_, _, _| true);
        site.run_until(144);
        site.fleet.heal();
        site.run_until(159);
        site.fleet.run(30.0);
        let tasks: Vec<u128> = rounds.iter().flat_map(|k| [*k, k + 1]).collect();
        assert_eq!(site.done(), tasks, "{catch_up} s, {missed:?}");
    }
}

#[test]
fn a_round_that_was_submitted_in_part_is_completed() {
    let mut site = Site::new(60, Missed::Latest);
    site.fleet.submit_at(CHIEF, task(110, 1.0)).unwrap();
    site.fleet.run(30.0);
    site.run_until(139);
    assert_eq!(site.done(), [110, 111, 130, 131]);
}

#[test]
fn each_round_runs_once_while_witnesses_restart_and_are_cut_off() {
    for seed in 0..40 {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let mut site = Site::new(3_600, Missed::All);
        for second in (105..210).step_by(15) {
            site.run_until(second + random.random_range(0..4));
            let victim = site.fleet.config.witnesses[random.random_range(0..2)];
            site.fleet.split([victim]);
            site.run_until(second + random.random_range(4..15));
            if random.random_bool(0.5) {
                site.fleet.crash(victim);
                site.fleet.restart(victim, true);
            }
            site.fleet.heal();
        }
        site.run_until(260);
        let all: Vec<u128> = (110..=200).step_by(10).flat_map(|k| [k, k + 1]).collect();
        assert_eq!(site.done(), all, "seed {seed}");
        assert!(
            site.fleet
                .done
                .iter()
                .all(|(task, robot)| task % 2 == 0 || *robot == 2),
            "seed {seed}"
        );
    }
}

#[test]
fn a_round_skips_while_the_last_one_is_open_and_no_later_leader_submits_it() {
    for missed in [Missed::Latest, Missed::All] {
        let mut site = Site::new(60, missed);
        site.skipped = Some(Vec::new());
        // Task 111 is only for this robot.
        site.fleet.leave(2);
        site.run_until(133);
        assert!(site.fleet.cancel(111));
        site.fleet.crash(CHIEF);
        site.fleet.join(robot(2, 0.0), 2);
        site.run_until(149);
        assert_eq!(site.done(), [110, 140, 141], "{missed:?}");
        assert_eq!(site.skipped, Some(vec![120.0, 130.0]), "{missed:?}");
    }
}
