//! Many short lists in one allocation.

use alloc::vec::Vec;

#[derive(Clone)]
pub(super) struct Lists<T> {
    /// Where each list ends in `items`.
    ends: Vec<usize>,
    items: Vec<T>,
}

impl<T> Lists<T> {
    pub(super) const fn new() -> Self {
        Lists {
            ends: Vec::new(),
            items: Vec::new(),
        }
    }

    pub(super) fn push(&mut self, list: impl IntoIterator<Item = T>) {
        self.items.extend(list);
        self.ends.push(self.items.len());
    }

    /// The list with this number. It is empty if there is none.
    pub(super) fn get(&self, list: usize) -> &[T] {
        let Some(&end) = self.ends.get(list) else {
            return &[];
        };
        &self.items[list.checked_sub(1).map_or(0, |before| self.ends[before])..end]
    }

    /// The number of lists.
    pub(super) fn count(&self) -> usize {
        self.ends.len()
    }

    /// The number of items in all lists.
    pub(super) fn total(&self) -> usize {
        self.items.len()
    }
}

impl Lists<u32> {
    /// Makes `count` sorted lists from pairs of a list's number and an item.
    pub(super) fn of(count: usize, pairs: impl Iterator<Item = (u32, u32)> + Clone) -> Self {
        let mut ends = alloc::vec![0; count];
        pairs.clone().for_each(|(list, _)| ends[list as usize] += 1);
        // Each end is the start of its list at first, and moves on with each item.
        let mut total = 0;
        for end in &mut ends {
            total += core::mem::replace(end, total);
        }
        let mut items = alloc::vec![0; total];
        for (list, item) in pairs {
            items[ends[list as usize]] = item;
            ends[list as usize] += 1;
        }
        let starts = core::iter::once(&0).chain(&ends);
        starts
            .zip(&ends)
            .for_each(|(start, end)| items[*start..*end].sort_unstable());
        Lists { ends, items }
    }
}
