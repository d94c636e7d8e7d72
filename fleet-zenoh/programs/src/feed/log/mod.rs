//! All entries of one feed that an orchestrator has: the newest in memory, and the others in the archive.
//!
//! One thread adds entries. Any thread reads, and none holds the lock while it waits for the disk.

use std::collections::{BTreeMap, HashSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tracing::warn;

use super::archive::{Archive, Part};
use super::cursor::Cursor;
use super::kinds::Kinds;
use super::line::{Line, Row};
use super::recent::Recent;
use super::restored::Restored;
use super::segment::{self, Head, Index, Rows};
use super::stored::Stored;

/// This many segments stay in memory after they were read. Most readers take a few events at a time.
const CACHED: usize = 4;

/// Why a reader cannot go on from its cursor.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Lost {
    /// Events after it are gone.
    TooOld,
    /// It names no feed that is known here.
    Foreign,
    /// It has read events that the backup lacks from which the site was restored.
    AfterBackup,
    /// One of these two, but another orchestrator has yet to answer.
    NotYet,
    /// A file of the archive cannot be read, for this reason.
    Unreadable(String),
}

struct Segment {
    part: Part,
    index: Index,
}

#[derive(Default)]
struct State {
    recent: Recent,
    /// The oldest first.
    segments: Vec<Arc<Segment>>,
    /// The cursor from which the segments and the recent entries have no gap.
    start: Cursor,
    delivered: BTreeMap<String, Cursor>,
    restored: Restored,
    cached: VecDeque<(Option<u64>, Arc<Rows>)>,
}

pub(super) struct Log {
    state: Mutex<State>,
    pub(super) archive: Archive,
    /// Above this many bytes of recent entries, half of them go into a segment.
    most: usize,
    /// After this time, the id of a task can be that of a new one.
    pub(super) remember: Duration,
}

impl State {
    fn find_start(&mut self) {
        let heads = self.segments.iter().map(|segment| &segment.index.head);
        let runs = heads.map(|head| (&head.before, &head.end));
        let (mut start, mut reached) = (Cursor::default(), Cursor::default());
        for (before, end) in runs.chain([(self.recent.start(), self.recent.end())]) {
            for origin in end.origins() {
                let is_gap = before.of(origin) > reached.of(origin);
                start.advance(origin, if is_gap { before.of(origin) } else { 0 });
            }
            reached.join(end);
        }
        self.start = start;
    }

    /// Whether a segment has a twin of `event`.
    fn has_archived(&self, event: &Stored, remember: Duration) -> bool {
        let (span, hash) = (event.span(remember), segment::hash(&event.id));
        // A twin is most likely soon after the task's submission.
        let is_older = |segment: &Arc<Segment>| segment.index.head.until < event.since.unwrap_or(event.at);
        let (older, newer) = self.segments.split_at(self.segments.partition_point(is_older));
        let mut segments = newer
            .iter()
            .chain(older.iter().rev())
            .map(|segment| &segment.index);
        segments.any(|index| index.head.until >= span.from && index.spans(hash).any(|it| it.meets(span)))
    }

    fn lacks(&self, line: &Line) -> bool {
        match line {
            Line::Trimmed(origin, number) | Line::Entry(origin, number, _) => {
                let end = self.recent.end();
                !end.names(*origin) || end.of(*origin) < *number
            }
            Line::Delivered(webhook, cursor) => {
                self.delivered.get(webhook).is_none_or(|own| !own.covers(cursor))
            }
        }
    }

    fn knows(&self, cursor: &Cursor) -> bool {
        cursor.origins().any(|origin| self.recent.end().names(origin))
    }

    fn deliveries(&self) -> impl Iterator<Item = Line> + '_ {
        let all = self.delivered.iter();
        all.map(|(key, cursor)| Line::Delivered(key.clone(), cursor.clone()))
    }
}

fn floors(cursor: &Cursor) -> impl Iterator<Item = Line> + '_ {
    cursor
        .origins()
        .map(|origin| Line::Trimmed(origin, cursor.of(origin)))
}

fn entry(row: &Row) -> Line {
    Line::Entry(row.0, row.1, row.2.clone())
}

impl Log {
    /// A log that goes on after the segments of `archive`.
    ///
    /// # Errors
    /// If an index cannot be read. A missing key must not look like a gap, which the others would fill again.
    pub(super) fn open(archive: Archive, most: usize, remember: Duration) -> Result<Self, String> {
        let mut state = State::default();
        for part in archive.parts().into_iter().filter(|part| part.number.is_some()) {
            match archive.index(&part)? {
                Some(index) => {
                    let index = archive.upgrade(&part, index, remember);
                    let end = &index.head.end;
                    end.origins()
                        .for_each(|origin| state.recent.skip(origin, end.of(origin)));
                    state.segments.push(Arc::new(Segment { part, index }));
                }
                None => warn!("{}. Cursors from before it are too old here", part.lacks_index()),
            }
        }
        state.find_start();
        let state = Mutex::new(state);
        Ok(Log {
            state,
            archive,
            most,
            remember,
        })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Those of the `tasks`, by their names, of which an event says that they are done. It reads no file.
    pub(super) fn done_among(&self, tasks: &HashSet<String>) -> HashSet<String> {
        let recent = self.find_recent(|event| event.what == segment::DONE && tasks.contains(&event.task));
        let segments = self.state().segments.clone();
        let is_archived = |task: &&String| {
            let hash = segment::hash_of_done(task);
            segments
                .iter()
                .any(|segment| segment.index.spans(hash).next().is_some())
        };
        let recent = recent.iter().map(|event| &event.task);
        recent.chain(tasks.iter().filter(is_archived)).cloned().collect()
    }

    /// The cursor before the oldest entry.
    pub(super) fn start(&self) -> Cursor {
        self.state().start.clone()
    }

    /// The cursor after the newest entry.
    pub(super) fn end(&self) -> Cursor {
        self.state().recent.end().clone()
    }

    /// Whether a reader at `cursor` needs no file.
    pub(super) fn is_recent(&self, cursor: &Cursor) -> bool {
        cursor.covers(self.state().recent.start())
    }

    /// The bytes of the entries that are not archived.
    pub(super) fn bytes(&self) -> usize {
        self.state().recent.bytes()
    }

    /// The time of the newest event.
    pub(super) fn newest(&self) -> Option<f64> {
        let state = self.state();
        let recent = state.recent.after(Cursor::default()).map(|row| row.2.at);
        recent
            .chain(state.segments.last().map(|last| last.index.head.until))
            .reduce(f64::max)
    }

    /// The time of the oldest event, if older ones are gone.
    pub(super) fn horizon(&self) -> Option<f64> {
        let state = self.state();
        let archived = state.segments.first().map(|first| first.index.head.since);
        let oldest = archived.or_else(|| Some(state.recent.after(Cursor::default()).next()?.2.at));
        oldest.filter(|_| !Cursor::default().covers(&state.start))
    }

    pub(super) fn restored(&self) -> Restored {
        self.state().restored.clone()
    }

    pub(super) fn note_restore(&self, restored: &Restored) {
        self.state().restored.join(restored);
    }

    /// Whether `cursor` is of this feed, and has read entries that a restore has lost.
    pub(super) fn is_after_backup(&self, cursor: &Cursor) -> bool {
        let state = self.state();
        state.knows(cursor) && state.restored.has_cut_off(cursor, state.recent.end())
    }

    pub(super) fn delivered(&self, webhook: &str) -> Option<Cursor> {
        self.state().delivered.get(webhook).cloned()
    }

    pub(super) fn note_delivered(&self, webhook: String, cursor: &Cursor) {
        self.state().delivered.entry(webhook).or_default().join(cursor);
    }

    pub(super) fn has(&self, event: &Stored) -> bool {
        let state = self.state();
        state.recent.has(event, self.remember) || state.has_archived(event, self.remember)
    }

    /// The newest event with this id.
    pub(super) fn latest(&self, id: &str) -> Option<Arc<Stored>> {
        let (state, hash) = (self.state(), segment::hash(id));
        if let Some(event) = state.recent.latest(id) {
            return Some(event.clone());
        }
        let mut segments = state.segments.iter().rev();
        let segment = segments.find(|it| it.index.spans(hash).next().is_some())?.clone();
        drop(state);
        let rows = self.load(&segment).ok()??;
        let rows = rows.after(Cursor::default(), |line| line.contains(id)).flatten();
        rows.filter(|row| row.2.id == id && row.3.is_some())
            .last()
            .map(|row| row.2)
    }

    /// The `wanted` events that are not archived, in the order in which they came.
    pub(super) fn find_recent(&self, wanted: impl Fn(&Stored) -> bool) -> Vec<Arc<Stored>> {
        let state = self.state();
        let rows = state.recent.after(Cursor::default());
        rows.filter(|row| row.3.is_some() && wanted(&row.2))
            .map(|row| row.2.clone())
            .collect()
    }

    /// Whether [`take`](Self::take) would change anything.
    pub(super) fn lacks(&self, line: &Line) -> bool {
        self.state().lacks(line)
    }

    /// Takes a line. Those of one origin must come in their order, and without a gap.
    ///
    /// # Errors
    /// If the archive cannot be written. The line was not taken then.
    pub(super) fn take(&self, line: Line) -> Result<(), String> {
        if !self.lacks(&line) {
            return Ok(());
        }
        match line {
            Line::Trimmed(origin, number) => {
                // A gap can only be between two segments.
                if self.state().recent.has_rows_of(origin) {
                    self.archive_oldest(0)?;
                }
                let mut state = self.state();
                state.recent.skip(origin, number);
                state.find_start();
            }
            Line::Entry(origin, number, event) => {
                if self.bytes() > self.most {
                    self.archive_oldest(self.most / 2)?;
                }
                let mut state = self.state();
                let is_archived = state.has_archived(&event, self.remember);
                state
                    .recent
                    .push((origin, number), event, is_archived, self.remember);
                state.start.advance(origin, 0);
            }
            Line::Delivered(webhook, cursor) => self.note_delivered(webhook, &cursor),
        }
        Ok(())
    }

    /// Moves recent entries into a segment, until at most `left` bytes are left.
    fn archive_oldest(&self, left: usize) -> Result<(), String> {
        let (before, rows) = {
            let recent = &self.state().recent;
            (recent.start().clone(), recent.oldest(left))
        };
        let index = Index::new(before, &rows, self.remember);
        let part = self.archive.add(&index, &rows)?;
        let mut state = self.state();
        state.recent.drop_oldest(rows.len());
        state.segments.push(Arc::new(Segment { part, index }));
        Ok(())
    }

    /// Deletes the files of the archive that are too old at `now`.
    pub(super) fn prune(&self, now: f64) -> Result<(), String> {
        self.archive.prune(now).map(|deleted| self.forget(&deleted))
    }

    fn forget(&self, numbers: &[u64]) {
        let mut state = self.state();
        state
            .segments
            .retain(|it| it.part.number.is_none_or(|number| !numbers.contains(&number)));
        state.find_start();
    }

    /// What the feed's file must have. With `entries` false, only how far the webhooks have come.
    pub(super) fn unarchived(&self, entries: bool) -> Vec<Line> {
        let state = self.state();
        let rows = state.recent.after(Cursor::default()).map(entry);
        let lines = floors(state.recent.start()).chain(rows).take_while(|_| entries);
        lines.chain(state.deliveries()).collect()
    }

    /// The lines that a log needs which has come to `cursor`, with up to `limit` entries.
    pub(super) fn lines_after(&self, cursor: &Cursor, limit: usize) -> Result<Vec<Line>, Lost> {
        let (start, mut cursor) = (self.start(), cursor.clone());
        cursor.join(&start);
        let mut entries = Vec::new();
        self.walk(
            &mut cursor,
            |_| true,
            |row, _| {
                let has_room = entries.len() < limit;
                entries.extend(has_room.then(|| entry(row)));
                has_room
            },
        )?;
        Ok(floors(&start)
            .chain(entries)
            .chain(self.state().deliveries())
            .collect())
    }

    /// Returns up to `limit` events of these `kinds` after `cursor`, and moves it past them.
    pub(super) fn read(
        &self,
        cursor: &mut Cursor,
        kinds: &Kinds,
        limit: usize,
    ) -> Result<Vec<Arc<Stored>>, Lost> {
        if !self.state().knows(cursor) {
            return Err(Lost::Foreign);
        }
        let (mut moved, mut events) = (cursor.clone(), Vec::new());
        let is_wanted = |head: &Head| head.kinds.iter().any(|what| kinds.have(what));
        self.walk(&mut moved, is_wanted, |row, cursor| {
            if !kinds.have(&row.2.what) || !row.is_news(cursor) {
                return true;
            }
            let has_room = events.len() < limit;
            events.extend(has_room.then(|| row.2.clone()));
            has_room
        })?;
        *cursor = moved;
        Ok(events)
    }

    /// Moves `cursor` past each row that `takes` takes, and past whole segments that are not wanted.
    fn walk(
        &self,
        cursor: &mut Cursor,
        is_wanted: impl Fn(&Head) -> bool,
        mut takes: impl FnMut(&Row, &Cursor) -> bool,
    ) -> Result<(), Lost> {
        let mut pass = |row: &Row, cursor: &mut Cursor| {
            let is_taken = takes(row, cursor);
            if is_taken {
                cursor.advance(row.0, row.1);
            }
            is_taken
        };
        'segments: loop {
            let state = self.state();
            if !cursor.covers(&state.start) {
                return Err(Lost::TooOld);
            }
            // The more origins a cursor names, the surer another orchestrator knows one of them.
            cursor.join(&state.start);
            let read = state
                .segments
                .partition_point(|it| cursor.covers(&it.index.head.end));
            let Some(segment) = state.segments.get(read).cloned() else {
                let _ = state.recent.after(cursor.clone()).all(|row| pass(row, cursor));
                return Ok(());
            };
            drop(state);
            if is_wanted(&segment.index.head) {
                let Some(rows) = self.load(&segment).map_err(Lost::Unreadable)? else {
                    self.forget(segment.part.number.as_slice());
                    continue 'segments;
                };
                for row in rows.after(cursor.clone(), |_| true) {
                    let row = row.ok_or_else(|| Lost::Unreadable(segment.part.damaged()))?;
                    if !pass(&row, cursor) {
                        return Ok(());
                    }
                }
            }
            cursor.join(&segment.index.head.end);
        }
    }

    /// `None` if somebody has deleted the file.
    fn load(&self, Segment { part, index }: &Segment) -> Result<Option<Arc<Rows>>, String> {
        if let Some((_, rows)) = self
            .state()
            .cached
            .iter()
            .find(|(number, _)| *number == part.number)
        {
            return Ok(Some(rows.clone()));
        }
        let Some(rows) = self.archive.rows(part)?.map(Arc::new) else {
            return Ok(None);
        };
        if !rows.end(index.head.before.clone()).covers(&index.head.end) {
            return Err(part.damaged());
        }
        let cached = &mut self.state().cached;
        cached.push_front((part.number, rows.clone()));
        cached.truncate(CACHED);
        Ok(Some(rows))
    }
}

#[cfg(test)]
mod tests;
