//! The entries of the feed that one orchestrator has. No I/O.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::iter;
use std::sync::Arc;
use std::time::Duration;

use fleet_site::protocol::TaskEvent;
use serde::{Deserialize, Serialize};

use super::cursor::{Cursor, Origin};
use super::kinds::Kinds;
use super::restored::Restored;

/// Bytes of a line besides its event, at most.
const FRAME: usize = 48;

/// A change to a log, as the file has it and as the orchestrators tell each other.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Line {
    /// The entries of this origin up to this number are gone.
    #[serde(rename = "floor")]
    Trimmed(Origin, u64),
    /// An origin has given an event this number.
    Entry(Origin, u64, #[serde(with = "shared")] Arc<TaskEvent>),
    /// The webhook of this key has had the events up to here.
    Delivered(String, Cursor),
}

/// Why a reader cannot go on from its cursor.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Lost {
    /// Events after it are gone.
    TooOld,
    /// It names no feed that is known here.
    Foreign,
    /// It has read events that the backup lacks from which the site was restored.
    AfterBackup,
    /// One of these two, but another orchestrator has yet to answer.
    NotYet,
}

/// What one origin has numbered.
#[derive(Default)]
struct Strand {
    /// The entries up to this number are gone.
    trimmed: u64,
    /// The highest number so far. All entries between `trimmed` and `head` are here.
    head: u64,
    entries: VecDeque<Entry>,
}

struct Entry {
    number: u64,
    /// The order in which this log took its entries.
    position: u64,
    bytes: usize,
    event: Arc<TaskEvent>,
}

/// Several orchestrators can number one event. Such entries are twins, and share their `Arc`.
pub(super) struct Log {
    strands: BTreeMap<Origin, Strand>,
    by_id: HashMap<String, Vec<(Origin, u64, Arc<TaskEvent>)>>,
    delivered: BTreeMap<String, Cursor>,
    pub(super) restored: Restored,
    taken: u64,
    /// The length of all entries as JSON, and its limit.
    bytes: usize,
    most: usize,
    /// After this time, the id of a task can be that of a new one.
    pub(super) remember: Duration,
    /// The events that have had to make room, until they are archived. `None` if they are just gone.
    dropped: Option<Vec<Arc<TaskEvent>>>,
}

impl Log {
    pub(super) fn new(most: usize, remember: Duration) -> Self {
        Log {
            strands: BTreeMap::new(),
            by_id: HashMap::new(),
            delivered: BTreeMap::new(),
            restored: Restored::default(),
            taken: 0,
            bytes: 0,
            most,
            remember,
            dropped: None,
        }
    }

    /// Keeps the events that have to make room from now on, until they are [archived](Self::forget_dropped).
    pub(super) fn keep_dropped(&mut self) {
        self.dropped = Some(Vec::new());
    }

    pub(super) fn dropped(&self) -> &[Arc<TaskEvent>] {
        self.dropped.as_deref().unwrap_or_default()
    }

    pub(super) fn forget_dropped(&mut self) {
        self.dropped = self.dropped.as_ref().map(|_| Vec::new());
    }

    /// The `wanted` events that are not archived, in the order in which they came. Twins come twice.
    pub(super) fn find(&self, wanted: impl Fn(&TaskEvent) -> bool) -> Vec<Arc<TaskEvent>> {
        let entries = self.strands.values().flat_map(|strand| &strand.entries);
        let mut entries = Vec::from_iter(entries.filter(|entry| wanted(&entry.event)));
        entries.sort_by_key(|entry| entry.position);
        let dropped = self.dropped().iter().filter(|event| wanted(event));
        dropped
            .chain(entries.iter().map(|entry| &entry.event))
            .cloned()
            .collect()
    }

    /// The newest event with this id.
    pub(super) fn latest(&self, id: &str) -> Option<&Arc<TaskEvent>> {
        self.by_id.get(id)?.last().map(|(.., event)| event)
    }

    /// The cursor before the oldest entry.
    pub(super) fn start(&self) -> Cursor {
        self.cursor(|strand| strand.trimmed)
    }

    /// The cursor after the newest entry.
    pub(super) fn end(&self) -> Cursor {
        self.cursor(|strand| strand.head)
    }

    /// Whether `cursor` is of this feed, and has read entries that a restore has lost.
    pub(super) fn is_after_backup(&self, cursor: &Cursor) -> bool {
        self.knows(cursor) && self.restored.has_cut_off(cursor, &self.end())
    }

    fn knows(&self, cursor: &Cursor) -> bool {
        cursor.origins().any(|origin| self.strands.contains_key(&origin))
    }

    pub(super) fn delivered(&self, webhook: &str) -> Option<&Cursor> {
        self.delivered.get(webhook)
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    pub(super) fn has(&self, event: &TaskEvent) -> bool {
        self.twin(event).is_some()
    }

    /// Whether [`take`](Self::take) would change anything.
    pub(super) fn lacks(&self, line: &Line) -> bool {
        match line {
            Line::Trimmed(origin, number) | Line::Entry(origin, number, _) => self
                .strands
                .get(origin)
                .is_none_or(|strand| strand.head < *number),
            Line::Delivered(webhook, cursor) => self.delivered(webhook).is_none_or(|own| !own.covers(cursor)),
        }
    }

    /// Takes a line. Those of one origin must come in their order, and without a gap.
    pub(super) fn take(&mut self, line: Line) {
        if !self.lacks(&line) {
            return;
        }
        match line {
            Line::Trimmed(origin, number) => {
                let strand = self.strands.entry(origin).or_default();
                (strand.trimmed, strand.head) = (number, number);
            }
            Line::Entry(origin, number, event) => {
                let event = self.twin(&event).cloned().unwrap_or(event);
                let bytes = FRAME + serde_json::to_vec(&*event).map_or(0, |json| json.len());
                self.bytes += bytes;
                let same_id = self.by_id.entry(event.id.clone()).or_default();
                same_id.push((origin, number, event.clone()));
                self.taken += 1;
                let (strand, position) = (self.strands.entry(origin).or_default(), self.taken);
                strand.head = number;
                strand.entries.push_back(Entry {
                    number,
                    position,
                    bytes,
                    event,
                });
                while self.bytes > self.most && self.drop_oldest().is_some() {}
            }
            Line::Delivered(webhook, cursor) => self.delivered.entry(webhook).or_default().join(&cursor),
        }
    }

    /// All lines that a log needs which has come to `cursor`.
    pub(super) fn lines_after(&self, cursor: &Cursor, limit: usize) -> Vec<Line> {
        let trimmed = self
            .strands
            .iter()
            .map(|(origin, strand)| Line::Trimmed(*origin, strand.trimmed));
        let delivered = self
            .delivered
            .iter()
            .map(|(key, cursor)| Line::Delivered(key.clone(), cursor.clone()));
        let mut cursor = cursor.clone();
        let entries = iter::from_fn(|| {
            let (origin, entry) = self.next(&cursor)?;
            cursor.advance(origin, entry.number);
            Some(Line::Entry(origin, entry.number, entry.event.clone()))
        });
        trimmed.chain(entries.take(limit)).chain(delivered).collect()
    }

    /// Returns up to `limit` events of these `kinds` after `cursor`, and moves it past them.
    pub(super) fn read(
        &self,
        cursor: &mut Cursor,
        kinds: &Kinds,
        limit: usize,
    ) -> Result<Vec<Arc<TaskEvent>>, Lost> {
        if !self.knows(cursor) {
            return Err(Lost::Foreign);
        }
        let start = self.start();
        if !cursor.covers(&start) {
            return Err(Lost::TooOld);
        }
        // The more origins a cursor names, the surer another orchestrator knows one of them.
        cursor.join(&start);
        let mut events = Vec::new();
        while let Some((origin, entry)) = self.next(cursor) {
            let mut same_id = self.by_id.get(&entry.event.id).into_iter().flatten();
            if kinds.have(&entry.event)
                && !same_id
                    .any(|(by, number, event)| Arc::ptr_eq(event, &entry.event) && cursor.of(*by) >= *number)
            {
                if events.len() == limit {
                    break;
                }
                events.push(entry.event.clone());
            }
            cursor.advance(origin, entry.number);
        }
        Ok(events)
    }

    /// The entry that this log took first, of those after `cursor`.
    fn next(&self, cursor: &Cursor) -> Option<(Origin, &Entry)> {
        let firsts = self
            .strands
            .iter()
            .filter_map(|(origin, Strand { entries, .. })| {
                let read = entries.partition_point(|entry| entry.number <= cursor.of(*origin));
                Some((*origin, entries.get(read)?))
            });
        firsts.min_by_key(|(_, entry)| entry.position)
    }

    fn twin(&self, event: &TaskEvent) -> Option<&Arc<TaskEvent>> {
        let mut same_id = self.by_id.get(&event.id)?.iter().map(|(.., known)| known);
        same_id.find(|known| is_same(event, known.at, self.remember))
    }

    fn drop_oldest(&mut self) -> Option<()> {
        let (origin, _) = self.next(&Cursor::default())?;
        let strand = self.strands.get_mut(&origin)?;
        let Entry {
            number, bytes, event, ..
        } = strand.entries.pop_front()?;
        strand.trimmed = strand.trimmed.max(number);
        let same_id = self.by_id.get_mut(&event.id)?;
        same_id.retain(|(by, other, _)| (*by, *other) != (origin, number));
        self.bytes -= bytes;
        if let Some(dropped) = &mut self.dropped
            && !same_id.iter().any(|(.., twin)| Arc::ptr_eq(twin, &event))
        {
            dropped.push(event.clone());
        }
        if same_id.is_empty() {
            self.by_id.remove(&event.id);
        }
        Some(())
    }

    fn cursor(&self, number: fn(&Strand) -> u64) -> Cursor {
        let mut cursor = Cursor::default();
        for (origin, strand) in &self.strands {
            cursor.advance(*origin, number(strand));
        }
        cursor
    }
}

/// Whether `event` is the one that had its id at the time `at`. After `remember` a new task can have the id of an old one. The id
/// of a `load` also has the time at which its robot began.
pub(super) fn is_same(event: &TaskEvent, at: f64, remember: Duration) -> bool {
    event.what == "load" || (event.at - at).abs() < remember.as_secs_f64()
}

/// An `Arc` as its content.
mod shared {
    use std::sync::Arc;

    use fleet_site::protocol::TaskEvent;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub(super) fn serialize<S: Serializer>(event: &TaskEvent, to: S) -> Result<S::Ok, S::Error> {
        event.serialize(to)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Arc<TaskEvent>, D::Error> {
        TaskEvent::deserialize(from).map(Arc::new)
    }
}

#[cfg(test)]
mod tests {
    use rand::rngs::SmallRng;
    use rand::{RngExt, SeedableRng};

    use super::*;

    const DAY: Duration = Duration::from_secs(86_400);
    const TASKS: usize = 12;
    const STEPS: usize = 3;

    fn event(task: usize, step: usize) -> TaskEvent {
        let mut event = TaskEvent::default();
        (event.id, event.task, event.stop) = (format!("{task}/{step}"), task.to_string(), Some(step));
        event
    }

    fn log(origin: Origin, most: usize) -> Log {
        let mut log = Log::new(most, DAY);
        log.take(Line::Trimmed(origin, 0));
        log
    }

    fn note(log: &mut Log, origin: Origin, event: TaskEvent) {
        if !log.has(&event) {
            log.take(Line::Entry(origin, log.end().of(origin) + 1, Arc::new(event)));
        }
    }

    fn pull(logs: &mut [Log], to: usize, from: usize, limit: usize) {
        let lines = logs[from].lines_after(&logs[to].end(), limit);
        lines.into_iter().for_each(|line| logs[to].take(line));
    }

    /// Three orchestrators each see some of the work, and a reader asks any of them. Returns how the reader ended.
    fn storm(seed: u64, most: usize) -> Result<(), Lost> {
        let mut rng = SmallRng::seed_from_u64(seed);
        let mut logs = [0, 1, 2].map(|origin| log(origin, most));
        (1..3).for_each(|from| pull(&mut logs, 0, from, 0));
        let (mut cursor, mut done, mut read) = (logs[0].start(), [0; TASKS], [0; TASKS]);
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
        for _ in 0..200 {
            let (at, task) = (rng.random_range(0..3), rng.random_range(0..TASKS));
            match rng.random_range(0..4) {
                0 => pull(&mut logs, at, rng.random_range(0..3), rng.random_range(1..4)),
                1 => read_at(&logs[at], rng.random_range(1..4))?,
                goes_on => {
                    done[task] = STEPS.min(done[task] + goes_on - 2);
                    (0..done[task]).for_each(|step| note(&mut logs[at], at as Origin, event(task, step)));
                }
            }
        }
        (1..3).for_each(|from| pull(&mut logs, 0, from, usize::MAX));
        read_at(&logs[0], usize::MAX)?;
        assert_eq!(read, done, "seed {seed}");
        Ok(())
    }

    #[test]
    fn a_reader_that_changes_orchestrators_misses_nothing_and_keeps_the_order() {
        (0..300).for_each(|seed| assert_eq!(storm(seed, usize::MAX), Ok(()), "seed {seed}"));
    }

    #[test]
    fn a_reader_of_short_logs_misses_nothing_or_is_told() {
        let ends = Vec::from_iter((0..300).map(|seed| storm(seed, 2_000)));
        assert!(ends.contains(&Ok(())) && ends.contains(&Err(Lost::TooOld)));
    }

    #[test]
    fn twins_are_read_once_and_an_id_that_is_used_again_later_is_new() {
        let mut logs = [log(0, 2_000), log(1, 2_000)];
        (0..2).for_each(|at| note(&mut logs[at], at as Origin, event(0, 0)));
        pull(&mut logs, 0, 1, 10);
        let mut cursor = logs[0].start();
        assert_eq!(logs[0].read(&mut cursor, &Kinds::default(), 10).unwrap().len(), 1);
        assert_eq!(logs[1].read(&mut cursor, &Kinds::default(), 10), Ok(Vec::new()));

        let mut later = event(0, 0);
        later.at = DAY.as_secs_f64();
        note(&mut logs[0], 0, later);
        assert_eq!(logs[0].read(&mut cursor, &Kinds::default(), 10).unwrap().len(), 1);
        for at in [0.0, 3.0 * DAY.as_secs_f64()] {
            let mut load = event(1, 0);
            (load.what, load.at) = ("load".to_owned(), at);
            note(&mut logs[0], 0, load);
        }
        assert_eq!(logs[0].read(&mut cursor, &Kinds::default(), 10).unwrap().len(), 1);
        assert_eq!(
            log(7, 10).read(&mut cursor, &Kinds::default(), 10),
            Err(Lost::Foreign)
        );
    }

    #[test]
    fn each_event_is_kept_or_handed_to_the_archive_once() {
        let mut logs = [log(0, 2_000), log(1, usize::MAX)];
        logs[0].keep_dropped();
        for task in 0..50 {
            (0..2).for_each(|at| note(&mut logs[at], at as Origin, event(task, 0)));
            pull(&mut logs, 0, 1, 10);
        }
        let tasks = |events: &[Arc<TaskEvent>]| {
            Vec::from_iter(events.iter().map(|it| it.task.parse::<usize>().unwrap()))
        };
        let mut all = tasks(logs[0].dropped());
        assert!(all.len() > 30);
        logs[0].forget_dropped();
        let mut kept = tasks(&logs[0].find(|_| true));
        kept.dedup();
        all.extend(kept);
        assert_eq!(all, Vec::from_iter(0..50));
    }
}
