//! A map, a set and a sort that compile to little code.
//!
//! The compiler makes one copy of `BTreeMap` for each pair of key and value, and one copy of the standard sort for each
//! call. Each copy is large, and this crate would have hundreds. So it uses `BTreeMap` and `BTreeSet` only where its
//! public API has them, and the standard sort only in inner loops.
//!
//! [`SortedMap`] and [`SortedSet`] have the methods, the order and the serialised form of the standard types.

mod blocks;
mod map;
mod set;
mod sort;
#[cfg(test)]
mod tests;

pub(crate) use map::SortedMap;
pub(crate) use set::SortedSet;
pub(crate) use sort::Sort;
