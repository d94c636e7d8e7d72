//! A list that is cut into short blocks, so that a change in its middle moves few items.

use alloc::vec::{self, Vec};
use core::slice;

/// A block that gets this many items is split.
const FULL: usize = 64;

/// The place of an item, or of the end of a block.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Position {
    block: usize,
    index: usize,
}

impl Position {
    /// The place behind this item.
    pub(super) fn next(self) -> Self {
        let index = self.index + 1;
        Position { index, ..self }
    }
}

/// The list. No block is empty, and two neighbours together are more than half full.
#[derive(Clone)]
pub(super) struct Blocks<T> {
    blocks: Vec<Vec<T>>,
    len: usize,
}

impl<T> Blocks<T> {
    pub(super) const fn new() -> Self {
        let blocks = Vec::new();
        Blocks { blocks, len: 0 }
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn get(&self, at: Position) -> Option<&T> {
        self.blocks.get(at.block)?.get(at.index)
    }

    pub(super) fn get_mut(&mut self, at: Position) -> &mut T {
        &mut self.blocks[at.block][at.index]
    }

    pub(super) fn last(&self) -> Option<&T> {
        self.blocks.last()?.last()
    }

    /// The place behind the last item.
    pub(super) fn end(&self) -> Position {
        match self.blocks.last() {
            Some(last) => Position {
                block: self.blocks.len() - 1,
                index: last.len(),
            },
            None => Position::default(),
        }
    }

    /// The place of the first item that `is_before` rejects, or the end. All that it accepts must come first.
    pub(super) fn partition_point(&self, is_before: impl Fn(&T) -> bool) -> Position {
        let Some((_, others)) = self.blocks.split_last() else {
            return Position::default();
        };
        let block = bisect(others, |block| is_before(&block[block.len() - 1]));
        let index = bisect(&self.blocks[block], is_before);
        Position { block, index }
    }

    pub(super) fn insert(&mut self, mut at: Position, item: T) -> &mut T {
        if self.blocks.is_empty() {
            self.blocks.insert(0, Vec::new());
        }
        self.len += 1;
        let block = &mut self.blocks[at.block];
        block.insert(at.index, item);
        if block.len() == FULL {
            let upper = block.split_off(FULL / 2);
            self.blocks.insert(at.block + 1, upper);
            at.block += at.index / (FULL / 2);
            at.index %= FULL / 2;
        }
        self.get_mut(at)
    }

    pub(super) fn remove(&mut self, at: Position) -> T {
        let item = self.blocks[at.block].remove(at.index);
        self.len -= 1;
        self.merge(at.block + 1);
        self.merge(at.block);
        item
    }

    pub(super) fn retain(&mut self, keep: &mut dyn FnMut(&mut T) -> bool) {
        let mut at = 0;
        while let Some(block) = self.blocks.get_mut(at) {
            self.len -= block.len();
            block.retain_mut(&mut *keep);
            self.len += block.len();
            at += usize::from(!self.merge(at));
        }
    }

    /// Gives the items of a block to the one before it, if that keeps the rules. Returns whether the block has gone.
    fn merge(&mut self, block: usize) -> bool {
        let (before, rest) = match self.blocks.split_at_mut_checked(block) {
            Some((before, [this, ..])) => (before, this),
            _ => return false,
        };
        match before.last_mut() {
            Some(before) if before.len() + rest.len() <= FULL / 2 => before.append(rest),
            _ if rest.is_empty() => {}
            _ => return false,
        }
        self.blocks.remove(block);
        true
    }

    pub(super) fn iter(&self) -> Iter<'_, T> {
        Items::new(self.blocks.iter(), self.len)
    }

    pub(super) fn iter_mut(&mut self) -> IterMut<'_, T> {
        Items::new(self.blocks.iter_mut(), self.len)
    }

    pub(super) fn into_items(self) -> IntoIter<T> {
        Items::new(self.blocks.into_iter(), self.len)
    }

    /// The items from `start` up to `end`, without that.
    pub(super) fn between(&self, start: Position, end: Position) -> Iter<'_, T> {
        let mut items: Iter<'_, T> = Items::new([].iter(), 0);
        if start.block < end.block {
            items.front = self.blocks[start.block][start.index..].iter();
            items.blocks = self.blocks[start.block + 1..end.block].iter();
            items.back = self.blocks[end.block][..end.index].iter();
        } else if start < end {
            items.front = self.blocks[start.block][start.index..end.index].iter();
        }
        items
    }
}

/// The number of items that `is_before` accepts. They must come first.
#[inline]
fn bisect<T>(items: &[T], is_before: impl Fn(&T) -> bool) -> usize {
    let (mut low, mut high) = (0, items.len());
    while low < high {
        let middle = low + (high - low) / 2;
        match is_before(&items[middle]) {
            true => low = middle + 1,
            false => high = middle,
        }
    }
    low
}

pub(super) type Iter<'a, T> = Items<slice::Iter<'a, Vec<T>>, slice::Iter<'a, T>>;
pub(super) type IterMut<'a, T> = Items<slice::IterMut<'a, Vec<T>>, slice::IterMut<'a, T>>;
pub(super) type IntoIter<T> = Items<vec::IntoIter<Vec<T>>, vec::IntoIter<T>>;

/// Goes through the items of some blocks, from either end.
#[derive(Clone)]
pub(super) struct Items<B, I> {
    front: I,
    blocks: B,
    back: I,
    /// How many items are left at least, so that `collect` allocates once.
    pub(super) at_least: usize,
}

impl<B, I> Items<B, I>
where
    B: DoubleEndedIterator<Item: IntoIterator<IntoIter = I>>,
    I: DoubleEndedIterator + Default,
{
    fn new(blocks: B, at_least: usize) -> Self {
        Items {
            front: I::default(),
            blocks,
            back: I::default(),
            at_least,
        }
    }

    #[inline]
    pub(super) fn take_first(&mut self) -> Option<I::Item> {
        self.at_least = self.at_least.saturating_sub(1);
        loop {
            if let item @ Some(_) = self.front.next() {
                return item;
            }
            match self.blocks.next() {
                Some(block) => self.front = block.into_iter(),
                None => return self.back.next(),
            }
        }
    }

    #[inline]
    pub(super) fn take_last(&mut self) -> Option<I::Item> {
        self.at_least = self.at_least.saturating_sub(1);
        loop {
            if let item @ Some(_) = self.back.next_back() {
                return item;
            }
            match self.blocks.next_back() {
                Some(block) => self.back = block.into_iter(),
                None => return self.front.next_back(),
            }
        }
    }
}
