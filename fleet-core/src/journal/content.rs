//! What a journal holds: `header | entries ... | boot | entries ...`.
//!
//! All up to the boot frame was put there at once by a replacement, and is never torn.

use alloc::vec::Vec;

use super::error::OpenError;
use super::{MAX_ENTRY, VERSION, frame};

pub(super) const MAGIC: &[u8; 6] = b"fleetj";
const HEADER: usize = 8;
/// The crate `fleet-encryption` writes this in place of the version.
const ENCRYPTED: u16 = u16::from_le_bytes(*b"E1");

/// First bytes of payloads.
pub(super) const BOOT: u8 = 1;
const ENTRIES: u8 = 2;

/// Entries that share a frame.
#[derive(Clone, Debug, Default)]
pub(super) struct Batch {
    payload: Vec<u8>,
}

impl Batch {
    pub(super) fn is_empty(&self) -> bool {
        self.payload.is_empty()
    }

    /// Whether `entry` can share the frame.
    pub(super) fn has_room(&self, entry: &[u8]) -> bool {
        self.payload.len() + 1 + 4 + entry.len() <= frame::MAX_PAYLOAD
    }

    /// Adds an entry that there is room for.
    pub(super) fn push(&mut self, entry: &[u8]) {
        if self.payload.is_empty() {
            self.payload.push(ENTRIES);
        }
        self.payload.extend((entry.len() as u32).to_le_bytes());
        self.payload.extend(entry);
    }

    pub(super) fn clear(&mut self) {
        self.payload.clear();
    }

    /// Bytes of its frame, with `entry` in it.
    pub(super) fn bytes_with(&self, entry: &[u8]) -> usize {
        frame::HEAD + self.payload.len().max(1) + 4 + entry.len()
    }

    /// As a frame that begins at byte `at` of the journal.
    pub(super) fn frame(&self, at: u64) -> Vec<u8> {
        frame::encode(at, &self.payload)
    }
}

/// What was read from a journal.
#[derive(Default)]
pub(super) struct Content {
    pub(super) entries: Vec<Vec<u8>>,
    /// The restart count; 0 before the first start.
    pub(super) boot: u32,
    /// Bytes of a torn frame at the end.
    pub(super) torn: usize,
}

/// Reads a journal; no bytes at all are one that was never opened.
pub(super) fn read<E>(mut journal: Vec<u8>) -> Result<Content, OpenError<E>> {
    let mut content = Content::default();
    if journal.is_empty() {
        return Ok(content);
    }
    check_header(&journal)?;
    let (mut at, mut places) = (HEADER, Vec::new());
    while at < journal.len() {
        let damaged = OpenError::Damaged { offset: at as u64 };
        match frame::payload(&journal, at) {
            Some(payload) => {
                content
                    .take(payload, at + frame::HEAD, &mut places)
                    .ok_or(damaged)?;
                at += frame::HEAD + payload.len();
            }
            None if content.boot > 0 && frame::is_torn(&journal, at) => break,
            None => return Err(damaged),
        }
    }
    if content.boot == 0 {
        return Err(OpenError::Damaged { offset: at as u64 });
    }
    content.torn = journal.len() - at;
    // From the end, so that the journal shrinks while its entries are copied. An allocator that shrinks in place, as
    // glibc's does, then never holds it twice.
    content.entries.reserve_exact(places.len());
    for place in places.into_iter().rev() {
        let start = place + 4;
        let length = frame::u32_at(&journal, place).unwrap_or(0) as usize;
        content.entries.push(journal[start..start + length].to_vec());
        if journal.len() - place > frame::MAX_PAYLOAD {
            journal.truncate(place);
            journal.shrink_to_fit();
        }
    }
    content.entries.reverse();
    Ok(content)
}

fn check_header<E>(journal: &[u8]) -> Result<(), OpenError<E>> {
    let version = journal.strip_prefix(MAGIC).and_then(|rest| rest.first_chunk());
    match version.map_or(0, |bytes| u16::from_le_bytes(*bytes)) {
        0 => Err(OpenError::NotAJournal),
        VERSION => Ok(()),
        ENCRYPTED => Err(OpenError::Encrypted),
        found => Err(OpenError::Newer { found }),
    }
}

impl Content {
    /// Takes the `payload` of an undamaged frame, which begins at byte `at`. Adds the `places` at which its entries begin.
    /// `None` if it makes no sense.
    fn take(&mut self, payload: &[u8], at: usize, places: &mut Vec<usize>) -> Option<()> {
        match payload.split_first()? {
            (&ENTRIES, mut rest) => {
                while !rest.is_empty() {
                    places.push(at + payload.len() - rest.len());
                    let length = frame::u32_at(rest, 0)? as usize;
                    rest = rest[4..].get(length..).filter(|_| length <= MAX_ENTRY)?;
                }
                Some(())
            }
            (&BOOT, boot) if self.boot == 0 => {
                self.boot = u32::from_le_bytes(boot.try_into().ok()?);
                (self.boot > 0).then_some(())
            }
            _ => None,
        }
    }
}
