//! Sites that are switched off each night, and witnesses that stay away: ended tasks are forgotten, and none comes back.

use std::collections::BTreeSet;
use std::time::Duration;

use fleet_core::ledger::{Entry, Phase};
use fleet_core::planted::{Bug, plant};
use fleet_core::travel::Euclidean;
use fleet_core::{
    Config, Event, Load, Node, Place, Report, Robot, RobotId, RobotSpec, Stop, Task, TaskSpec, UtcTime,
};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use super::site::{Site, config, task_id};
use crate::effort::pick;

const KEEP: f64 = 10.0;
const REMEMBER: f64 = 64.0;
/// A witness is left behind and released within this time, and what had ended before is forgotten.
const WITHOUT_ONE: f64 = KEEP + 3.5 * REMEMBER;
const DAY: f64 = 86_400.0;

/// The witnesses of a site by their numbers, whichever process each has at present.
struct Works {
    site: Site,
    config: Config,
    /// The place of each witness's latest process, its restart count, and whether it runs.
    witnesses: Vec<(usize, u32, bool)>,
    starts: u64,
}

impl Works {
    fn new(witnesses: u128) -> Self {
        let mut config = config(witnesses);
        (config.keep, config.remember) = (Duration::from_secs_f64(KEEP), Duration::from_secs_f64(REMEMBER));
        Works {
            site: Site::of(&config, 0),
            config,
            witnesses: (0..witnesses as usize).map(|place| (place, 1, true)).collect(),
            starts: 0,
        }
    }

    fn node(&mut self, k: usize) -> &mut Node {
        self.site.last_node(self.witnesses[k].0)
    }

    fn stop(&mut self, k: usize) {
        self.site.kill(self.witnesses[k].0);
        self.witnesses[k].2 = false;
    }

    fn start(&mut self, k: usize) {
        let (place, boot, _) = self.witnesses[k];
        let journal = self.site.journals.get(&place).cloned().unwrap_or_default();
        let node = Node::coordinator(self.config.clone(), self.config.witnesses[k], boot + 1).unwrap();
        self.starts += 1;
        let place = self
            .site
            .start(node.with_memory(&journal).unwrap().joining(5_000 + self.starts));
        self.site.journals.insert(place, journal);
        self.witnesses[k] = (place, boot + 1, true);
    }

    fn compact(&mut self, k: usize) {
        let memory = self.node(k).memory().collect();
        self.site.journals.insert(self.witnesses[k].0, memory);
    }

    /// Starts witness `k` again with an empty folder.
    fn replace(&mut self, k: usize) {
        self.stop(k);
        self.site.journals.remove(&self.witnesses[k].0);
        self.witnesses[k].1 = 0;
        self.start(k);
    }

    /// Switches all off that run, and on again after this many seconds.
    fn night(&mut self, seconds: f64) {
        let running = Vec::from_iter((0..self.witnesses.len()).filter(|k| self.witnesses[*k].2));
        running.iter().for_each(|k| self.stop(*k));
        self.site.run(seconds);
        running.iter().for_each(|k| self.start(*k));
    }

    /// Works for this many seconds, in shifts that are much shorter than `remember`.
    fn shifts(&mut self, seconds: f64) {
        for _ in 0..(seconds / 20.0).ceil() as usize {
            self.night(DAY);
            self.site.run(25.0);
        }
    }

    fn submit(&mut self, k: usize, task: u128) {
        self.site.submit(self.witnesses[k].0, task, 5.0, 1);
    }

    fn cancel(&mut self, k: usize, task: u128) {
        let now = self.site.now;
        self.node(k)
            .turn(now, &mut Euclidean)
            .cancel(task_id(task))
            .unwrap();
        self.site.run(1.0);
    }

    fn phase(&mut self, k: usize, task: u128) -> Option<Phase> {
        self.node(k).state(task_id(task)).map(|state| state.phase.clone())
    }

    fn phases(&mut self, task: u128) -> Vec<Option<Phase>> {
        (0..self.witnesses.len()).map(|k| self.phase(k, task)).collect()
    }

    fn has_dropped(&self, k: usize) -> bool {
        self.site.journals[&self.witnesses[k].0].contains(&Entry::Dropped.encode())
    }

    /// The witness `away` takes task 1 for open, which the others have ended and forgotten. Task 2 is open.
    fn without(witnesses: u128, away: usize) -> Self {
        let (mut works, other) = (Works::new(witnesses), usize::from(away == 0));
        works.submit(other, 1);
        works.submit(other, 2);
        works.stop(away);
        works.site.run(5.0);
        works.cancel(other, 1);
        works.shifts(WITHOUT_ONE);
        assert_eq!(
            (works.phase(other, 1), works.phase(away, 1)),
            (None, Some(Phase::Open))
        );
        works
    }
}

#[test]
fn an_ended_task_is_forgotten_after_the_same_working_time_whatever_the_nights() {
    for (witnesses, compacts) in [(1, false), (1, true), (3, false), (3, true)] {
        let mut works = Works::new(witnesses);
        works.submit(0, 1);
        works.cancel(0, 1);
        let mut worked = 1.0;
        while works.phases(1).iter().any(Option::is_some) {
            assert!(
                worked < 1.5 * (KEEP + 2.0 * REMEMBER),
                "{witnesses} witnesses, {compacts}"
            );
            (0..witnesses as usize)
                .filter(|_| compacts)
                .for_each(|k| works.compact(k));
            works.night(DAY);
            works.site.run(20.0);
            worked += 20.0;
            let is_kept = works.phases(1).iter().all(Option::is_some);
            assert!(is_kept || worked >= KEEP + 2.0 * REMEMBER, "after {worked} s");
        }
    }
}

#[test]
fn a_witness_that_joins_after_a_restart_does_not_copy_its_tasks() {
    let mut works = Works::new(3);
    works.submit(0, 1);
    works.night(DAY);
    let address = |works: &mut Works| std::ptr::from_ref(works.node(0).record(task_id(1)).unwrap());
    let before = address(&mut works);
    assert!(!works.node(0).is_ready());
    works.site.run(10.0);
    assert!(works.node(0).is_ready());
    assert_eq!(address(&mut works), before);
}

#[test]
fn a_calendar_that_leaps_forgets_nothing_and_leaves_nobody_behind() {
    let mut works = Works::new(3);
    works.submit(0, 1);
    works.stop(2);
    works.cancel(0, 1);
    for year in [1, 30, -20] {
        works.night(60.0);
        for k in 0..2 {
            let now = works.site.now;
            works
                .node(k)
                .set_utc(now, UtcTime::from_secs(1_800_000_000 + year * 31_536_000));
        }
        works.site.run(15.0);
    }
    works.start(2);
    works.site.run(10.0);
    assert_eq!(works.phases(1), vec![Some(Phase::Cancelled); 3]);
    assert!(!works.has_dropped(2));
}

#[test]
fn a_journal_gets_no_new_kind_of_entry_in_its_first_minutes() {
    let mut site = Site::of(&config(3), 0);
    site.submit(0, 1, 5.0, 1);
    let now = site.now;
    site.node(0).turn(now, &mut Euclidean).cancel(task_id(1)).unwrap();
    let is_new = |entry: &Vec<u8>| matches!(Entry::decode(entry), Ok(Entry::Uptime(_)));
    site.run(1_200.0);
    assert!(!site.node(0).memory().any(|entry| is_new(&entry)) && !site.journals[&0].iter().any(is_new));
    site.run(300.0);
    assert_eq!(site.journals[&0].iter().filter(|entry| is_new(entry)).count(), 1);
}

#[test]
fn a_majority_forgets_without_a_witness_that_is_away_and_restores_it_when_it_is_back() {
    for (witnesses, away) in [(3, 0), (3, 2), (5, 1)] {
        let mut works = Works::without(witnesses, away);
        let (other, before) = (usize::from(away == 0), works.site.told.len());
        let id = works.config.witnesses[away];
        assert_eq!(Vec::from_iter(works.node(other).left_behind()), [id]);
        works.start(away);
        works.site.run(30.0);
        assert!(works.has_dropped(away) && works.node(away).is_ready());
        assert_eq!(works.node(other).left_behind().count(), 0);
        let told = &works.site.told[before..];
        assert!(
            !told
                .iter()
                .any(|(_, event)| *event == Event::Accepted(task_id(1)))
        );
        assert!(told.contains(&(works.witnesses[away].0, Event::LeftBehind(id))));
        works.night(DAY);
        works.site.run(10.0);
        assert_eq!(works.phases(1), vec![None; witnesses as usize]);
        assert_eq!(works.phases(2), vec![Some(Phase::Open); witnesses as usize]);
        works.stop(other);
        works.site.run(5.0);
        works.cancel(away, 2);
        assert_eq!(works.phase(away, 2), Some(Phase::Cancelled));
    }
}

#[test]
fn a_witness_drops_nothing_until_a_majority_with_memory_is_there() {
    let mut works = Works::without(3, 2);
    (0..2).for_each(|k| works.stop(k));
    works.start(2);
    works.site.run(10.0 * REMEMBER);
    works.start(0);
    works.site.run(10.0 * REMEMBER);
    assert!(!works.has_dropped(2));
    assert_eq!((works.phase(0, 1), works.phase(2, 2)), (None, Some(Phase::Open)));
    works.start(1);
    works.site.run(30.0);
    assert_eq!((works.phases(1), works.has_dropped(2)), (vec![None; 3], true));
}

#[test]
fn a_witness_that_returns_with_an_empty_folder_or_beside_a_new_one_is_restored() {
    for (replaced, night) in [(2, false), (1, false), (1, true)] {
        let mut works = Works::without(3, 2);
        if night {
            works.night(DAY);
        }
        works.replace(replaced);
        works.site.run(20.0);
        if replaced != 2 {
            assert!(works.node(replaced).is_ready());
            works.start(2);
        }
        works.site.run(30.0);
        assert_eq!(
            (works.phases(1), works.phases(2)),
            (vec![None; 3], vec![Some(Phase::Open); 3])
        );
        assert_eq!(works.node(0).left_behind().count(), 0);
    }
}

#[test]
fn a_witness_that_is_lost_while_another_returns_can_be_replaced() {
    for (lost, has_dropped) in [(0, false), (0, true), (1, false), (1, true)] {
        let mut works = Works::without(3, 2);
        works.submit(0, 3);
        works.start(2);
        for _ in 0..30_000 {
            if works.has_dropped(2) == has_dropped {
                break;
            }
            works.site.run(0.001);
        }
        works.stop(lost);
        works.site.run(60.0);
        assert_eq!(
            (works.has_dropped(2), works.node(2).is_ready()),
            (has_dropped, !has_dropped)
        );
        works.replace(lost);
        works.site.run(60.0);
        assert_eq!(works.phases(1), vec![None; 3]);
        for task in [2, 3] {
            assert_eq!(works.phases(task), vec![Some(Phase::Open); 3]);
        }
        works.stop(1 - lost);
        works.site.run(5.0);
        works.cancel(2, 2);
        assert_eq!(works.phase(lost, 2), Some(Phase::Cancelled));
    }
}

#[test]
fn a_witness_without_memory_does_not_vouch_for_one_that_was_left_behind() {
    let mut works = Works::without(3, 2);
    works.stop(1);
    works.replace(0);
    works.start(2);
    works.site.run(30.0);
    assert_eq!(works.phase(0, 1), None);
    works.start(1);
    works.site.run(60.0);
    assert!(!works.phases(1)[..2].contains(&Some(Phase::Open)));
    assert_eq!(works.phases(2), vec![Some(Phase::Open); 3]);
}

#[test]
fn a_witness_that_only_the_leader_does_not_hear_is_not_left_behind() {
    let mut works = Works::new(3);
    works.submit(0, 1);
    works.cancel(0, 1);
    works.site.cut_between(0, 2);
    works.site.run(WITHOUT_ONE);
    assert_eq!(works.node(1).left_behind().count(), 0);
    works.stop(0);
    works.site.run(5.0);
    works.submit(1, 2);
    works.cancel(1, 2);
    assert_eq!(works.phase(2, 2), Some(Phase::Cancelled));
}

#[test]
fn a_month_off_drops_no_open_task() {
    let mut works = Works::new(3);
    (1..3).for_each(|task| works.submit(0, task));
    works.cancel(0, 1);
    works.night(30.0 * DAY);
    works.site.run(10.0);
    assert_eq!(works.phases(1), vec![Some(Phase::Cancelled); 3]);
    assert_eq!(works.phases(2), vec![Some(Phase::Open); 3]);
}

#[test]
fn a_replaced_witness_tells_of_no_old_end_and_keeps_none_alive() {
    let mut works = Works::new(3);
    works.submit(0, 1);
    works.cancel(0, 1);
    works.site.run(KEEP + 1.8 * REMEMBER);
    let before = works.site.told.len();
    works.replace(2);
    works.site.run(10.0);
    assert_eq!(works.phase(2, 1), Some(Phase::Cancelled));
    let is_news = |(_, event): &(usize, Event)| matches!(event, Event::Task { .. } | Event::Accepted(_));
    assert!(!works.site.told[before..].iter().any(is_news));
    works.shifts(0.5 * REMEMBER);
    assert_eq!(works.phases(1), [None, None, Some(Phase::Cancelled)]);
    works.shifts(2.0 * REMEMBER);
    assert_eq!(works.phases(1), vec![None; 3]);
}

/// Witness 0 goes away while a robot has a load aboard, and is back when that delivery is forgotten. Returns how many
/// commitments the robot and the other witnesses have then.
fn commitments_after_a_return() -> usize {
    let mut works = Works::new(3);
    let mut spec = RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0));
    spec.capacity = vec![1.0];
    let node = Node::robot(works.config.clone(), Robot::new(spec).unwrap(), 1).unwrap();
    let robot = works.site.start(node.joining(1));
    works.site.run(5.0);
    let deliver = |works: &mut Works, task, between: fn(&mut Works)| {
        let stop = |amount| Stop::at(Place::at(0.0, 0.0)).loading(Load::new(&[amount]).unwrap());
        let (content, now) = (
            TaskSpec::new(task_id(task), vec![stop(1.0), stop(-1.0)]),
            works.site.now,
        );
        works
            .node(1)
            .turn(now, &mut Euclidean)
            .submit(Task::new(content).unwrap())
            .unwrap();
        works
            .site
            .wait(10.0, |site| site.at_work(robot) == Some(task_id(task)));
        for then in [between, |_| {}] {
            let ready = Report::Ready {
                stops_by_itself: true,
            };
            for report in [ready.clone(), ready, Report::StopDone] {
                let now = works.site.now;
                let _ = works
                    .site
                    .node(robot)
                    .report(now, task_id(task), report, &mut Euclidean);
                works.site.run(1.5);
            }
            then(works);
        }
        assert_eq!(works.phase(1, task), Some(Phase::Done));
    };
    deliver(&mut works, 1, |works| works.stop(0));
    // Commitments are tidied while there are some, and the robot remembers its last ones.
    for task in 2..20 {
        works.site.run(WITHOUT_ONE / 8.0);
        deliver(&mut works, task, |_| {});
    }
    assert!(
        works
            .node(1)
            .stored_commitments()
            .all(|one| one.task() != Some(task_id(1)))
    );
    // It reaches the robot before it reaches the others.
    (1..3).for_each(|k| works.site.cut(works.witnesses[k].0, true));
    works.start(0);
    works.site.run(8.0);
    (1..3).for_each(|k| works.site.cut(works.witnesses[k].0, false));
    works.site.run(30.0);
    (0..3).map(|k| works.node(k).commitments().len()).sum()
}

#[test]
fn a_witness_that_was_left_behind_brings_no_load_back() {
    assert_eq!(commitments_after_a_return(), 0);
    plant(Some(Bug::StaleWitnessTells));
    let commitments = commitments_after_a_return();
    plant(None);
    assert!(commitments > 0, "the check would not see it");
}

#[test]
fn a_leader_with_a_slow_disk_hands_over_unless_all_are_slow() {
    let mut works = Works::new(3);
    for (slow, leader) in [(&[0][..], 1), (&[0, 1], 2), (&[0, 1, 2], 0), (&[1], 0)] {
        (0..3).for_each(|k| works.node(k).set_slow_disk(slow.contains(&k)));
        works.site.run(2.0);
        let now = works.site.now;
        assert_eq!(
            Vec::from_iter((0..3).filter(|k| works.node(*k).leads(now))),
            [leader]
        );
    }
}

/// Drawn shifts, on which fewer than half of the witnesses are off, cut off or replaced. Returns whether one was left behind.
fn drawn_year(seed: u64) -> bool {
    let mut rng = SmallRng::seed_from_u64(seed);
    let witnesses = [3, 3, 5][rng.random_range(0..3)];
    let mut works = Works::new(witnesses as u128);
    let (mut open, mut ended, mut away) = (Vec::new(), BTreeSet::new(), Vec::<usize>::new());
    for day in 0..60 {
        let k = rng.random_range(0..witnesses);
        let is_whole = |works: &mut Works, k: usize| {
            works.node(k).is_ready() && works.node(k).left_behind().count() == 0
        };
        let at = (0..witnesses)
            .find(|k| !away.contains(k) && works.node(*k).is_ready())
            .unwrap();
        match rng.random_range(0..12) {
            0 | 1 if away.contains(&k) => {
                away.retain(|other| *other != k);
                works.site.cut(works.witnesses[k].0, false);
                if !works.witnesses[k].2 {
                    works.start(k);
                }
                works.site.run(30.0);
            }
            2..=5 if away.len() < witnesses / 2 && !away.contains(&k) => {
                away.push(k);
                match rng.random() {
                    true => works.stop(k),
                    false => works.site.cut(works.witnesses[k].0, true),
                }
            }
            6 if away.is_empty() && (0..witnesses).all(|k| is_whole(&mut works, k)) => works.replace(k),
            7 => works.compact(k),
            8 | 9 if away.iter().all(|k| !works.witnesses[*k].2) => works.night(DAY),
            _ => {}
        }
        works.site.run(rng.random_range(15.0..40.0));
        if !away.contains(&at) {
            works.submit(at, day);
            works.site.run(1.0);
            open.push(day);
            let task = open.swap_remove(rng.random_range(0..open.len()));
            match rng.random_range(0..4) {
                0 => open.push(task),
                _ => {
                    works.cancel(at, task);
                    ended.insert(task);
                }
            }
        }
        for (k, task) in (0..witnesses)
            .filter(|k| !away.contains(k))
            .flat_map(|k| (0..day).map(move |it| (k, it)))
        {
            let is_open = works.phase(k, task) == Some(Phase::Open);
            assert_eq!(
                is_open,
                open.contains(&task),
                "seed {seed}, day {day}: task {task} at {k}"
            );
        }
        let kept = ended
            .iter()
            .filter(|task| works.phase(at, **task).is_some())
            .count();
        assert!(
            kept <= 22 || away.contains(&at),
            "seed {seed}, day {day}: {kept} ended tasks"
        );
    }
    works
        .site
        .told
        .iter()
        .any(|(_, event)| matches!(event, Event::LeftBehind(_)))
}

#[test]
fn in_drawn_years_no_task_is_lost_or_comes_back_and_nothing_fills_up() {
    let years = pick(3, 12);
    assert!((0..years).filter(|seed| drawn_year(*seed)).count() as u64 >= 2 * years / 3);
}
