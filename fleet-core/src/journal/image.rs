//! A whole journal in the making, one frame at a time, so that it is never all in memory.

use alloc::vec::Vec;

use super::content::{BOOT, Batch, MAGIC};
use super::{VERSION, frame};

/// Yields the parts for [`Storage::replace_in_parts`](super::Storage::replace_in_parts).
pub(super) struct Image<'a, B> {
    entries: &'a mut dyn Iterator<Item = B>,
    /// Is asked for each entry, with the length of the entry and that of a journal which ends with it.
    admits: &'a mut dyn FnMut(usize, usize) -> bool,
    /// The restart count of the node, until the last part has it.
    boot: Option<u32>,
    /// The bytes of the parts so far.
    length: usize,
    part: Vec<u8>,
    batch: Batch,
}

impl<'a, B> Image<'a, B> {
    pub(super) fn new(
        entries: &'a mut dyn Iterator<Item = B>,
        boot: u32,
        admits: &'a mut dyn FnMut(usize, usize) -> bool,
    ) -> Self {
        Image {
            entries,
            admits,
            boot: Some(boot),
            length: 0,
            part: [&MAGIC[..], &VERSION.to_le_bytes()].concat(),
            batch: Batch::default(),
        }
    }

    /// The bytes before the open batch. After the last part, those of the journal.
    pub(super) fn bytes(&self) -> usize {
        self.length + self.part.len()
    }

    fn close_batch(&mut self) {
        if !self.batch.is_empty() {
            self.part.extend(self.batch.frame(self.bytes() as u64));
            self.batch.clear();
        }
    }

    fn take_part(&mut self) -> Vec<u8> {
        self.length += self.part.len();
        core::mem::take(&mut self.part)
    }
}

impl<B: AsRef<[u8]>> Iterator for Image<'_, B> {
    type Item = Option<Vec<u8>>;

    fn next(&mut self) -> Option<Self::Item> {
        let boot = [&[BOOT][..], &self.boot?.to_le_bytes()].concat();
        while let Some(entry) = self.entries.next() {
            let entry = entry.as_ref();
            // The entry may need a frame of its own, and the boot frame follows.
            let length = self.bytes() + self.batch.bytes_with(entry) + 2 * frame::HEAD + boot.len();
            if !(self.admits)(entry.len(), length) {
                self.boot = None;
                return Some(None);
            }
            if !self.batch.has_room(entry) {
                self.close_batch();
                self.batch.push(entry);
                return Some(Some(self.take_part()));
            }
            self.batch.push(entry);
        }
        self.close_batch();
        self.part.extend(frame::encode(self.bytes() as u64, &boot));
        self.boot = None;
        Some(Some(self.take_part()))
    }
}
