//! A run of a feed's entries on disk: one file with the entries, and one with what an orchestrator keeps of them in memory.

use std::collections::BTreeSet;
use std::time::Duration;

use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};

use super::cursor::{Cursor, Origin};
use super::line::Row;
use super::stored::Span;

/// The format of an index. Format 2 has the same layout, but lacks the keys of [`hash_of_done`].
const FORMAT: u32 = 3;
/// The kind of the event that ends a task which was done.
pub(super) const DONE: &str = "done";
/// The first line of the file with the entries.
pub(super) const HEADER: &str = "{\"format\":2}\n";

/// The first line of the index.
#[derive(Serialize, Deserialize)]
pub(super) struct Head {
    format: u32,
    /// The cursors before and after the entries.
    pub(super) before: Cursor,
    pub(super) end: Cursor,
    pub(super) kinds: BTreeSet<String>,
    /// The times of the oldest and the newest event, in seconds since 1970.
    pub(super) since: f64,
    pub(super) until: f64,
}

/// A hash of an event's id, and its [`Span`] in whole seconds, rounded outwards. The index has these in their order, big-endian.
type Key = (u64, u32, u32);

/// An orchestrator has the index of each segment in memory, so an event takes only 10 bytes here.
pub(super) struct Index {
    pub(super) head: Head,
    /// In their order.
    hashes: Vec<u64>,
    /// For each hash, the place of its span. Many events have the same one.
    places: Vec<u16>,
    spans: Vec<(u32, u32)>,
}

pub(super) fn hash(id: &str) -> u64 {
    let bytes = digest(&SHA256, id.as_bytes());
    u64::from_be_bytes(*bytes.as_ref().first_chunk().expect("32 bytes"))
}

/// The hash under which an index has the event that says that the task of this name is done, whichever robot did it.
pub(super) fn hash_of_done(task: &str) -> u64 {
    hash(&format!("{DONE} {task}"))
}

impl Index {
    pub(super) fn new(before: Cursor, rows: &[Row], remember: Duration) -> Self {
        let mut head = Head {
            format: FORMAT,
            end: before.clone(),
            before,
            kinds: BTreeSet::new(),
            since: f64::MAX,
            until: 0.0,
        };
        let mut keys = Vec::new();
        for Row(origin, number, event, twins) in rows {
            head.end.advance(*origin, *number);
            if twins.is_some() {
                let Span { from, at } = event.span(remember);
                let done = (event.what == DONE).then(|| hash_of_done(&event.task));
                let hashes = done.into_iter().chain([hash(&event.id)]);
                keys.extend(hashes.map(|hash| (hash, from as u32, at.ceil() as u32)));
                (head.since, head.until) = (head.since.min(at.max(0.0)), head.until.max(at));
                head.kinds.insert(event.what.clone());
            }
        }
        if keys.is_empty() {
            head.until = rows.iter().fold(0.0, |until, row| row.2.at.max(until));
            head.since = head.until;
        }
        keys.sort_unstable();
        Index::of(head, &keys).expect("a segment has a few thousand entries")
    }

    pub(super) const fn is_current(&self) -> bool {
        self.head.format == FORMAT
    }

    /// `None` if the `keys` have too many different spans.
    fn of(head: Head, keys: &[Key]) -> Option<Self> {
        let spans = Vec::from_iter(BTreeSet::from_iter(keys.iter().map(|key| (key.1, key.2))));
        let place = |key: &Key| spans.partition_point(|span| *span < (key.1, key.2)) as u16;
        (spans.len() <= usize::from(u16::MAX)).then(|| Index {
            head,
            hashes: keys.iter().map(|key| key.0).collect(),
            places: keys.iter().map(place).collect(),
            spans: spans.clone(),
        })
    }

    fn keys_from(&self, first: usize) -> impl Iterator<Item = Key> {
        (first..self.hashes.len()).map(|k| {
            let (from, at) = self.spans[usize::from(self.places[k])];
            (self.hashes[k], from, at)
        })
    }

    /// The spans of the events whose id has this `hash`.
    pub(super) fn spans(&self, hash: u64) -> impl Iterator<Item = Span> {
        // Hashes are spread evenly, so the place is near this guess. A binary search would wait for memory at each step.
        let guess = ((u128::from(hash) * self.hashes.len() as u128) >> 64) as usize;
        let (below, above) = self.hashes.split_at(guess);
        let back = below.iter().rev().take_while(|it| **it >= hash).count();
        let first = guess - back + above.iter().take_while(|it| **it < hash).count();
        let count = self.hashes[first..].iter().take_while(|it| **it == hash).count();
        self.keys_from(first).take(count).map(|(_, from, at)| Span {
            from: if from == 0 { f64::MIN } else { f64::from(from) },
            at: f64::from(at),
        })
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        let mut bytes = serde_json::to_vec(&self.head).expect("plain data");
        bytes.push(b'\n');
        for (hash, from, at) in self.keys_from(0) {
            bytes.extend((u128::from(hash) << 64 | u128::from(from) << 32 | u128::from(at)).to_be_bytes());
        }
        bytes
    }

    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        let (head, keys) = bytes.split_at(bytes.iter().position(|byte| *byte == b'\n')? + 1);
        let head: Head = serde_json::from_slice(head).ok()?;
        let (keys, rest) = keys.as_chunks();
        let key = |bytes: &[u8; 16]| {
            let bits = u128::from_be_bytes(*bytes);
            ((bits >> 64) as u64, (bits >> 32) as u32, bits as u32)
        };
        let keys = Vec::from_iter(keys.iter().map(key));
        Index::of(head, &keys).filter(|index| (2..=FORMAT).contains(&index.head.format) && rest.is_empty())
    }
}

pub(super) fn encode(rows: &[Row]) -> Vec<u8> {
    let mut bytes = HEADER.as_bytes().to_vec();
    for row in rows {
        serde_json::to_writer(&mut bytes, row).expect("plain data");
        bytes.push(b'\n');
    }
    bytes
}

/// The entries of a segment, as text. A reader parses only those that it has not read.
pub(super) struct Rows {
    text: String,
    /// The origin and the number of each line, and where it begins and ends.
    lines: Vec<(Origin, u64, usize, usize)>,
}

impl Rows {
    /// `None` if `text`, which is the file after its header, is damaged.
    pub(super) fn new(text: String) -> Option<Self> {
        let (mut lines, mut at) = (Vec::new(), 0);
        for line in text.split_inclusive('\n') {
            let mut fields = line.strip_prefix('[')?.splitn(3, ',');
            let (origin, number) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
            lines.push((origin, number, at, at + line.len()));
            at += line.len();
        }
        Some(Rows { text, lines })
    }

    /// The cursor after the entries, for one `before` them. It shows whether the file is whole.
    pub(super) fn end(&self, mut before: Cursor) -> Cursor {
        self.lines.iter().for_each(|line| before.advance(line.0, line.1));
        before
    }

    /// The rows after `cursor` whose line `may_match`; `None` for a damaged one.
    pub(super) fn after(
        &self,
        cursor: Cursor,
        may_match: impl Fn(&str) -> bool,
    ) -> impl Iterator<Item = Option<Row>> {
        let unread = self.lines.iter().filter(move |line| line.1 > cursor.of(line.0));
        let lines = unread.map(|(_, _, from, to)| &self.text[*from..*to]);
        lines
            .filter(move |line| may_match(line))
            .map(|line| serde_json::from_str(line).ok())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::feed::stored::tests::{DAY, event};

    #[test]
    fn an_index_finds_the_spans_of_each_event_and_of_no_other() {
        let id = |k: u64| format!("task-{}", k % 2_500);
        let at = |k: u64| 1e6 + (k / 7) as f64;
        let row = |k| Row(1, k + 1, Arc::new(event(&id(k), "done", at(k))), Some(Vec::new()));
        let rows = Vec::from_iter((0..3_000).map(row));
        let written = Index::new(Cursor::default(), &rows, DAY).encode();
        let index = Index::decode(&written).unwrap();
        assert_eq!(index.encode(), written);
        for k in 0..2_500 {
            let times =
                |what| Vec::from_iter(index.spans(hash(&format!("{} {what}", id(k)))).map(|it| it.at));
            assert_eq!(times("done"), Vec::from_iter((k..3_000).step_by(2_500).map(at)));
            assert!(times("failed").is_empty());
        }
        assert_eq!([0, u64::MAX].map(|hash| index.spans(hash).count()), [0, 0]);
    }
}
