use std::fs;

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use super::super::archive::tests::Trial;
use super::super::cursor::Origin;
use super::super::stored::tests::{DAY, event};
use super::*;

const TASKS: usize = 12;
const STEPS: usize = 3;
/// About ten entries.
const SHORT: usize = 1_200;

/// The feed of one orchestrator.
struct Feed {
    log: Log,
    origin: Origin,
    trial: Trial,
}

impl Feed {
    fn new(origin: Origin, most: usize, archived: u64) -> Self {
        let trial = Trial::new(archived);
        let log = Log::open(trial.0.clone(), most, DAY).unwrap();
        log.take(Line::Trimmed(origin, 0)).unwrap();
        Feed { log, origin, trial }
    }

    /// Starts again from a file with these `lines`.
    fn restart(&mut self, lines: Vec<Line>) {
        self.log = Log::open(self.trial.0.clone(), self.log.most, DAY).unwrap();
        lines.into_iter().for_each(|line| self.log.take(line).unwrap());
    }

    fn note(&self, event: Stored) {
        if !self.log.has(&event) {
            let number = self.log.end().of(self.origin) + 1;
            self.log
                .take(Line::Entry(self.origin, number, Arc::new(event)))
                .unwrap();
        }
    }

    fn pull(&self, from: &Feed, limit: usize) {
        let lines = from.log.lines_after(&self.log.end(), limit).unwrap();
        lines.into_iter().for_each(|line| self.log.take(line).unwrap());
    }

    fn tasks_after(&self, cursor: &mut Cursor) -> Result<Vec<usize>, Lost> {
        let events = self.log.read(cursor, &Kinds::default(), usize::MAX)?;
        Ok(events.iter().map(|event| event.task.parse().unwrap()).collect())
    }
}

fn step(task: usize, step: usize) -> Stored {
    let mut event = event(&task.to_string(), &step.to_string(), 1e6);
    event.event.stop = Some(step);
    event
}

/// Three orchestrators each see some of the work, and restart. A reader asks any of them. Returns how the reader ended.
fn storm(seed: u64, most: usize, archived: u64) -> Result<(), Lost> {
    let mut rng = SmallRng::seed_from_u64(seed);
    let mut feeds = [0, 1, 2].map(|origin| Feed::new(origin, most, archived));
    (1..3).for_each(|from| feeds[0].pull(&feeds[from], 0));
    let (mut cursor, mut done, mut read) = (feeds[0].log.start(), [0; TASKS], [0; TASKS]);
    let mut read_at = |log: &Log, limit| {
        cursor = cursor.to_string().parse().unwrap();
        for event in log.read(&mut cursor, &Kinds::default(), limit)? {
            let (next, step) = (
                &mut read[event.task.parse::<usize>().unwrap()],
                event.stop.unwrap(),
            );
            assert!(
                step <= *next,
                "seed {seed}: {} came before its predecessor",
                event.id
            );
            *next = (step + 1).max(*next);
        }
        Ok(())
    };
    for round in 0..200 {
        let (at, task) = (rng.random_range(0..3), rng.random_range(0..TASKS));
        match rng.random_range(0..4) {
            0 => feeds[at].pull(&feeds[rng.random_range(0..3)], rng.random_range(1..4)),
            1 => read_at(&feeds[at].log, rng.random_range(1..4))?,
            goes_on => {
                done[task] = STEPS.min(done[task] + goes_on - 2);
                (0..done[task]).for_each(|k| feeds[at].note(step(task, k)));
            }
        }
        if round % 20 == 0 {
            feeds[at].log.prune(1e6).unwrap();
            let lines = feeds[at].log.unarchived(true);
            feeds[at].restart(lines);
        }
    }
    (1..3).for_each(|from| feeds[0].pull(&feeds[from], usize::MAX));
    read_at(&feeds[0].log, usize::MAX)?;
    assert_eq!(read, done, "seed {seed}");
    if archived == u64::MAX {
        let all = feeds[0].tasks_after(&mut feeds[0].log.start())?;
        assert_eq!(
            all.len(),
            done.iter().sum::<usize>(),
            "seed {seed}: each event once"
        );
    }
    Ok(())
}

#[test]
fn a_reader_that_changes_orchestrators_misses_nothing_and_keeps_the_order() {
    (0..300).for_each(|seed| assert_eq!(storm(seed, usize::MAX, u64::MAX), Ok(()), "seed {seed}"));
}

#[test]
fn a_cursor_lasts_as_long_as_the_archive() {
    (0..30).for_each(|seed| assert_eq!(storm(seed, SHORT, u64::MAX), Ok(()), "seed {seed}"));
}

#[test]
fn a_reader_of_short_logs_misses_nothing_or_is_told() {
    let ends = Vec::from_iter((0..40).map(|seed| storm(seed, 2_000, seed * 100)));
    assert!(ends.contains(&Ok(())) && ends.contains(&Err(Lost::TooOld)));
}

#[test]
fn twins_are_read_once_and_an_id_that_is_used_again_later_is_new() {
    let feeds = [0, 1, 7].map(|origin| Feed::new(origin, SHORT, u64::MAX));
    feeds[..2].iter().for_each(|feed| feed.note(step(0, 0)));
    feeds[0].pull(&feeds[1], 10);
    let mut cursor = feeds[0].log.start();
    assert_eq!(feeds[0].tasks_after(&mut cursor), Ok(vec![0]));
    assert_eq!(feeds[1].tasks_after(&mut cursor), Ok(Vec::new()));

    let mut later = step(0, 0);
    later.event.at += DAY.as_secs_f64();
    feeds[0].note(later);
    assert_eq!(feeds[0].tasks_after(&mut cursor), Ok(vec![0]));
    for at in [0.0, 3.0 * DAY.as_secs_f64()] {
        feeds[0].note(event("1", "load", at));
    }
    assert_eq!(feeds[0].tasks_after(&mut cursor), Ok(vec![1]));
    assert_eq!(feeds[2].tasks_after(&mut cursor), Err(Lost::Foreign));
}

#[test]
fn an_event_keeps_its_first_time_when_an_orchestrator_has_seen_it_days_later() {
    let feeds = [0, 1].map(|origin| Feed::new(origin, SHORT, u64::MAX));
    let mut late = step(0, 0);
    (late.event.at, late.since) = (1e6 + 3.0 * DAY.as_secs_f64(), Some(1e6 - 60.0));
    feeds[0].note(step(0, 0));
    feeds[1].note(late.clone());
    feeds[1].pull(&feeds[0], 10);
    (1..40).for_each(|task| feeds[0].note(step(task, 0)));
    feeds[0].pull(&feeds[1], 10);
    assert!(feeds[0].log.has(&late));
    for Feed { log, .. } in &feeds {
        let events = log.read(&mut log.start(), &Kinds::default(), 100).unwrap();
        let times = events
            .iter()
            .filter(|event| event.task == "0")
            .map(|event| event.at);
        assert_eq!(Vec::from_iter(times), [1e6]);
        assert_eq!(log.latest(&late.id).unwrap().at, 1e6);
    }
}

#[test]
fn a_file_that_was_not_shortened_repeats_nothing() {
    let mut feed = Feed::new(0, SHORT, u64::MAX);
    let file = Vec::from_iter((0..50).map(|task| Line::Entry(0, task as u64 + 1, Arc::new(step(task, 0)))));
    for _ in 0..2 {
        feed.restart(file.clone());
        assert!(feed.log.bytes() < 2 * SHORT);
        assert_eq!(feed.tasks_after(&mut feed.log.start()), Ok(Vec::from_iter(0..50)));
    }
}

#[test]
fn a_damaged_segment_is_named_and_a_deleted_one_is_a_gap() {
    let feed = Feed::new(0, SHORT, u64::MAX);
    (0..50).for_each(|task| feed.note(step(task, 0)));
    let (start, file) = (feed.log.start(), feed.trial.file(1));
    let text = fs::read_to_string(&file).unwrap();
    fs::write(&file, &text[..=text.trim_end().rfind('\n').unwrap()]).unwrap();
    let mut cursor = start.clone();
    assert!(matches!(feed.tasks_after(&mut cursor), Err(Lost::Unreadable(why)) if why.contains("-2.events")));
    assert_eq!(cursor, start);
    fs::remove_file(file).unwrap();
    assert_eq!(feed.tasks_after(&mut cursor), Err(Lost::TooOld));
    let rest = feed.tasks_after(&mut feed.log.start()).unwrap();
    assert!(rest[0] > 5 && rest == Vec::from_iter(rest[0]..50));
}
