//! How items leave a folder, and make room for others.

use std::fs;
use std::io;
use std::path::Path;

use super::item::Item;
use super::{Spool, files};

/// Items that are kept in each of the folders for those that are put aside.
const ASIDE: usize = 16;

impl Spool {
    /// Drops the oldest until this much more fits.
    pub(super) fn make_room(&mut self, items: usize, bytes: u64) {
        let held = self.in_hand.as_ref().and_then(|item| self.waiting.get(item));
        let (mut count, mut sum) = (self.waiting.len(), self.waiting.values().sum::<u64>());
        (count, sum) = (count - usize::from(held.is_some()), sum - held.unwrap_or(&0));
        while count + items > self.keep.items || sum + bytes > self.keep.bytes {
            let mut droppable = self
                .waiting
                .iter()
                .filter(|(item, _)| Some(*item) != self.in_hand.as_ref());
            let Some((oldest, freed)) = droppable.next().map(|(item, bytes)| (item.clone(), *bytes)) else {
                break;
            };
            (count, sum) = (count - 1, sum - freed);
            self.counts.dropped += 1;
            self.remove(&oldest);
        }
    }

    pub(super) fn remove(&mut self, item: &Item) {
        self.let_go(item, |path| fs::remove_file(path));
    }

    pub(super) fn put_aside(&mut self, item: &Item, folder: &str) {
        let folder = self.folder.join(folder);
        self.let_go(item, |path| {
            fleet_files::durable::create_private_folder(&folder)?;
            fs::rename(path, folder.join(item.file()))
        });
        let dropped = trim(&folder, ASIDE);
        self.counts.dropped += dropped;
    }

    /// It waits no longer, and its file goes. One that cannot go stays, and is looked at when the folder is opened again.
    fn let_go(&mut self, item: &Item, go: impl FnOnce(&Path) -> io::Result<()>) {
        self.waiting.remove(item);
        self.in_hand.take_if(|held| held == item);
        // Where its number could not be remembered otherwise, its file has to.
        if self.last.as_ref() != Some(item) || self.mark(item).is_ok() {
            let _ = go(&self.folder.join(item.file()));
        }
    }

    /// Has a file remember the last item.
    pub(super) fn mark(&mut self, item: &Item) -> io::Result<()> {
        if self.marked.as_ref() == Some(item) {
            return Ok(());
        }
        files::create(&self.folder.join(item.mark()), &[])?;
        if let Some(old) = self.marked.replace(item.clone()) {
            // If it stays it does no harm: the highest counts.
            let _ = fs::remove_file(self.folder.join(old.mark()));
        }
        Ok(())
    }
}

/// Deletes the oldest items of a folder until there are no more than this many; returns how many those were.
fn trim(folder: &Path, most: usize) -> u64 {
    let files = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut items: Vec<Item> = files
        .filter_map(|entry| Item::of_file(entry.file_name().to_str()?))
        .collect();
    items.sort_unstable();
    let over = items.len().saturating_sub(most);
    let gone = items[..over]
        .iter()
        .filter(|item| fs::remove_file(folder.join(item.file())).is_ok());
    gone.count() as u64
}
