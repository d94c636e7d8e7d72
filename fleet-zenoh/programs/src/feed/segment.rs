//! A run of a feed's entries on disk: one file with the entries, and one with what an orchestrator keeps of them in memory.

use std::collections::BTreeSet;
use std::time::Duration;

use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};

use super::cursor::{Cursor, Origin};
use super::line::Row;
use super::stored::Span;

const FORMAT: u32 = 2;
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

pub(super) struct Index {
    pub(super) head: Head,
    keys: Vec<Key>,
}

pub(super) fn hash(id: &str) -> u64 {
    let bytes = digest(&SHA256, id.as_bytes());
    u64::from_be_bytes(*bytes.as_ref().first_chunk().expect("32 bytes"))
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
                keys.push((hash(&event.id), from as u32, at.ceil() as u32));
                (head.since, head.until) = (head.since.min(at.max(0.0)), head.until.max(at));
                head.kinds.insert(event.what.clone());
            }
        }
        if keys.is_empty() {
            head.until = rows.iter().fold(0.0, |until, row| row.2.at.max(until));
            head.since = head.until;
        }
        keys.sort_unstable();
        keys.shrink_to_fit();
        Index { head, keys }
    }

    /// The spans of the events whose id has this `hash`.
    pub(super) fn spans(&self, hash: u64) -> impl Iterator<Item = Span> {
        let keys = &self.keys[self.keys.partition_point(|key| key.0 < hash)..];
        keys.iter()
            .take_while(move |key| key.0 == hash)
            .map(|(_, from, at)| Span {
                from: if *from == 0 { f64::MIN } else { f64::from(*from) },
                at: f64::from(*at),
            })
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        let mut bytes = serde_json::to_vec(&self.head).expect("plain data");
        bytes.push(b'\n');
        for (hash, from, at) in &self.keys {
            bytes.extend((u128::from(*hash) << 64 | u128::from(*from) << 32 | u128::from(*at)).to_be_bytes());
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
        let keys = keys.iter().map(key).collect();
        (head.format == FORMAT && rest.is_empty()).then_some(Index { head, keys })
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
