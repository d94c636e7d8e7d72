//! The newest entries of a feed, which an orchestrator has in memory. No I/O.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::cursor::{Cursor, Origin};
use super::line::Row;
use super::stored::Stored;

/// Bytes of a line besides its event, at most.
const FRAME: usize = 48;

#[derive(Default)]
pub(super) struct Recent {
    /// In the order in which they were taken, each with its length as JSON.
    rows: VecDeque<(Row, usize)>,
    /// The position of the first row, counted over all that were ever here.
    first: usize,
    /// The positions of each origin's rows.
    by_origin: HashMap<Origin, VecDeque<usize>>,
    /// The positions of the rows that are no later twins.
    by_id: HashMap<String, Vec<usize>>,
    /// Before the oldest entry, and after the newest.
    start: Cursor,
    end: Cursor,
    bytes: usize,
}

impl Recent {
    pub(super) const fn start(&self) -> &Cursor {
        &self.start
    }

    pub(super) const fn end(&self) -> &Cursor {
        &self.end
    }

    pub(super) const fn bytes(&self) -> usize {
        self.bytes
    }

    pub(super) fn has_rows_of(&self, origin: Origin) -> bool {
        self.by_origin.get(&origin).is_some_and(|rows| !rows.is_empty())
    }

    fn row(&self, position: usize) -> &Row {
        &self.rows[position - self.first].0
    }

    /// The rows after `cursor`, in their order.
    pub(super) fn after(&self, cursor: Cursor) -> impl Iterator<Item = &Row> {
        let unread = |(origin, positions): (&Origin, &VecDeque<usize>)| {
            let read = positions.partition_point(|at| self.row(*at).1 <= cursor.of(*origin));
            positions.get(read).map(|at| at - self.first)
        };
        let first = self.by_origin.iter().filter_map(unread).min();
        let rows = self.rows.range(first.unwrap_or(self.rows.len())..);
        rows.map(|(row, _)| row)
            .filter(move |row| row.1 > cursor.of(row.0))
    }

    /// The newest event with this id.
    pub(super) fn latest(&self, id: &str) -> Option<&Arc<Stored>> {
        Some(&self.row(*self.by_id.get(id)?.last()?).2)
    }

    pub(super) fn has(&self, event: &Stored, remember: Duration) -> bool {
        self.twin(event, remember).is_some()
    }

    fn twin(&self, event: &Stored, remember: Duration) -> Option<usize> {
        let mut same_id = self.by_id.get(&event.id)?.iter().copied();
        same_id.find(|at| self.row(*at).2.is_same(event, remember))
    }

    /// Takes the next entry of `origin`. With `is_archived`, the archive has a twin of it.
    pub(super) fn push(
        &mut self,
        (origin, number): (Origin, u64),
        mut event: Arc<Stored>,
        is_archived: bool,
        remember: Duration,
    ) {
        let (position, twin) = (self.first + self.rows.len(), self.twin(&event, remember));
        if let Some(twin) = twin {
            let Row(_, _, first, twins) = &mut self.rows[twin - self.first].0;
            twins.iter_mut().for_each(|twins| twins.push((origin, number)));
            // An orchestrator that was off may have seen the event long after the others.
            if first.at - event.at >= remember.as_secs_f64() {
                *first = event.clone();
            }
            event = first.clone();
        }
        let is_first = twin.is_none() && !is_archived;
        if is_first {
            self.by_id.entry(event.id.clone()).or_default().push(position);
        }
        self.by_origin.entry(origin).or_default().push_back(position);
        let bytes = FRAME + serde_json::to_vec(&*event).map_or(0, |json| json.len());
        self.bytes += bytes;
        self.rows
            .push_back((Row(origin, number, event, is_first.then(Vec::new)), bytes));
        self.start.advance(origin, 0);
        self.end.advance(origin, number);
    }

    /// The entries of `origin` up to `number` are elsewhere, or gone. None of that origin may be here.
    pub(super) fn skip(&mut self, origin: Origin, number: u64) {
        self.start.advance(origin, number);
        self.end.advance(origin, number);
    }

    /// The oldest rows, so that at most `left` bytes are left without them.
    pub(super) fn oldest(&self, left: usize) -> Vec<Row> {
        let mut bytes = self.bytes;
        let rows = self.rows.iter().take_while(|(_, length)| {
            let is_over = bytes > left;
            bytes -= length;
            is_over
        });
        rows.map(|(row, _)| row.clone()).collect()
    }

    pub(super) fn drop_oldest(&mut self, count: usize) {
        for (Row(origin, number, event, _), bytes) in self.rows.drain(..count) {
            self.by_origin.get_mut(&origin).and_then(VecDeque::pop_front);
            if let Some(same_id) = self.by_id.get_mut(&event.id) {
                same_id.retain(|at| *at != self.first);
                if same_id.is_empty() {
                    self.by_id.remove(&event.id);
                }
            }
            self.start.advance(origin, number);
            (self.first, self.bytes) = (self.first + 1, self.bytes - bytes);
        }
    }
}
