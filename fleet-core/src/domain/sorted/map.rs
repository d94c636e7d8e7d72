//! A map that keeps its keys in order.

use core::borrow::Borrow;
use core::cmp::Ordering;
use core::hash::{Hash, Hasher};
use core::marker::PhantomData;
use core::ops::{Bound, Index, RangeBounds};
use core::{fmt, mem};

use serde::de::{MapAccess, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::blocks::{self, Blocks, Position};

/// A map that keeps its keys in order. Its methods do what those of `BTreeMap` do.
#[derive(Clone)]
pub(crate) struct SortedMap<K, V>(Blocks<(K, V)>);

impl<K, V> SortedMap<K, V> {
    pub(crate) const fn new() -> Self {
        SortedMap(Blocks::new())
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(crate) fn clear(&mut self) {
        *self = Self::new();
    }

    pub(crate) fn iter(&self) -> Iter<'_, K, V> {
        Iter(self.0.iter())
    }

    pub(crate) fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        IterMut(self.0.iter_mut())
    }

    pub(crate) fn keys(&self) -> Keys<'_, K, V> {
        Keys(self.0.iter())
    }

    pub(crate) fn values(&self) -> Values<'_, K, V> {
        Values(self.0.iter())
    }

    pub(crate) fn values_mut(&mut self) -> ValuesMut<'_, K, V> {
        ValuesMut(self.0.iter_mut())
    }

    pub(crate) fn into_keys(self) -> IntoKeys<K, V> {
        IntoKeys(self.0.into_items())
    }

    pub(crate) fn into_values(self) -> IntoValues<K, V> {
        IntoValues(self.0.into_items())
    }

    pub(crate) fn first_key_value(&self) -> Option<(&K, &V)> {
        let (key, value) = self.0.get(Position::default())?;
        Some((key, value))
    }

    #[cfg_attr(not(feature = "sim"), allow(dead_code))]
    pub(crate) fn last_key_value(&self) -> Option<(&K, &V)> {
        let (key, value) = self.0.last()?;
        Some((key, value))
    }

    pub(crate) fn pop_first(&mut self) -> Option<(K, V)> {
        (!self.is_empty()).then(|| self.0.remove(Position::default()))
    }

    pub(crate) fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.0.retain(&mut |(key, value)| keep(key, value));
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    /// Where the key is or belongs, and its value if it is there.
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> (Position, Option<&V>)
    where
        K: Borrow<Q>,
    {
        let at = self.0.partition_point(|(other, _)| other.borrow() < key);
        match self.0.get(at) {
            Some((other, value)) if other.borrow().cmp(key).is_eq() => (at, Some(value)),
            _ => (at, None),
        }
    }

    pub(crate) fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.find(key).1
    }

    pub(crate) fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let (at, Some(_)) = self.find(key) else {
            return None;
        };
        Some(&mut self.0.get_mut(at).1)
    }

    pub(crate) fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.get(key).is_some()
    }

    pub(crate) fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let (at, Some(_)) = self.find(key) else {
            return None;
        };
        Some(self.0.remove(at).1)
    }

    pub(crate) fn insert(&mut self, key: K, value: V) -> Option<V> {
        let Entry {
            at, is_there, key, ..
        } = self.entry(key);
        if is_there {
            return Some(mem::replace(&mut self.0.get_mut(at).1, value));
        }
        self.0.insert(at, (key, value));
        None
    }

    pub(crate) fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        // Many maps are built from keys that are in order already.
        let (at, value) = match self.0.last() {
            Some((last, _)) if key <= *last => self.find(&key),
            _ => (self.0.end(), None),
        };
        Entry {
            is_there: value.is_some(),
            map: self,
            key,
            at,
        }
    }

    /// The keys that are not below `key`.
    pub(super) fn keys_from<Q: Ord + ?Sized>(&self, key: &Q) -> Keys<'_, K, V>
    where
        K: Borrow<Q>,
    {
        Keys(self.0.between(self.find(key).0, self.0.end()))
    }

    /// The entries with keys in this range. A range that ends before its start is empty.
    pub(crate) fn range(&self, range: impl RangeBounds<K>) -> Iter<'_, K, V> {
        let behind = |key| match self.find(key) {
            (at, Some(_)) => at.next(),
            (at, None) => at,
        };
        let start = match range.start_bound() {
            Bound::Included(key) => self.find(key).0,
            Bound::Excluded(key) => behind(key),
            Bound::Unbounded => Position::default(),
        };
        let end = match range.end_bound() {
            Bound::Included(key) => behind(key),
            Bound::Excluded(key) => self.find(key).0,
            Bound::Unbounded => self.0.end(),
        };
        Iter(self.0.between(start, end))
    }
}

/// The place of a key in a map, which may have no value yet.
pub(crate) struct Entry<'a, K, V> {
    map: &'a mut SortedMap<K, V>,
    key: K,
    at: Position,
    is_there: bool,
}

impl<'a, K, V> Entry<'a, K, V> {
    pub(crate) fn or_insert_with_key(self, make: impl FnOnce(&K) -> V) -> &'a mut V {
        if self.is_there {
            return &mut self.map.0.get_mut(self.at).1;
        }
        let value = make(&self.key);
        &mut self.map.0.insert(self.at, (self.key, value)).1
    }

    pub(crate) fn or_insert_with(self, make: impl FnOnce() -> V) -> &'a mut V {
        self.or_insert_with_key(|_| make())
    }

    pub(crate) fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with_key(|_| value)
    }

    pub(crate) fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with_key(|_| V::default())
    }

    pub(crate) fn and_modify(self, change: impl FnOnce(&mut V)) -> Self {
        if self.is_there {
            change(&mut self.map.0.get_mut(self.at).1);
        }
        self
    }
}

/// Declares an iterator that gives a part of each entry.
macro_rules! iterator {
    ($name:ident$(<$life:lifetime>)?, $inner:ident, $item:ty, |$entry:pat_param| $part:expr) => {
        pub(crate) struct $name<$($life,)? K, V>(blocks::$inner<$($life,)? (K, V)>);

        impl<$($life,)? K, V> Iterator for $name<$($life,)? K, V> {
            type Item = $item;

            #[inline]
            fn next(&mut self) -> Option<$item> {
                let $entry = self.0.take_first()?;
                Some($part)
            }

            fn size_hint(&self) -> (usize, Option<usize>) {
                (self.0.at_least, None)
            }

            fn last(mut self) -> Option<$item> {
                self.next_back()
            }
        }

        impl<$($life,)? K, V> DoubleEndedIterator for $name<$($life,)? K, V> {
            #[inline]
            fn next_back(&mut self) -> Option<$item> {
                let $entry = self.0.take_last()?;
                Some($part)
            }
        }
    };
}

iterator!(Iter<'a>, Iter, (&'a K, &'a V), |(key, value)| (key, value));
iterator!(IterMut<'a>, IterMut, (&'a K, &'a mut V), |(key, value)| (
    key, value
));
iterator!(Keys<'a>, Iter, &'a K, |(key, _)| key);
iterator!(Values<'a>, Iter, &'a V, |(_, value)| value);
iterator!(ValuesMut<'a>, IterMut, &'a mut V, |(_, value)| value);
iterator!(IntoIter, IntoIter, (K, V), |entry| entry);
iterator!(IntoKeys, IntoIter, K, |(key, _)| key);
iterator!(IntoValues, IntoIter, V, |(_, value)| value);

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Iter(self.0.clone())
    }
}

impl<K, V> Clone for Keys<'_, K, V> {
    fn clone(&self) -> Self {
        Keys(self.0.clone())
    }
}

impl<K, V> Clone for Values<'_, K, V> {
    fn clone(&self) -> Self {
        Values(self.0.clone())
    }
}

impl<K, V> IntoIterator for SortedMap<K, V> {
    type Item = (K, V);
    type IntoIter = IntoIter<K, V>;

    fn into_iter(self) -> Self::IntoIter {
        IntoIter(self.0.into_items())
    }
}

impl<'a, K, V> IntoIterator for &'a SortedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<'a, K, V> IntoIterator for &'a mut SortedMap<K, V> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = IterMut<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter_mut()
    }
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Ord, V> Extend<(K, V)> for SortedMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for SortedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord + Borrow<Q>, Q: Ord + ?Sized, V> Index<&Q> for SortedMap<K, V> {
    type Output = V;

    #[track_caller]
    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("the map has this key")
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for SortedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len() == other.len() && self.iter().eq(other)
    }
}

impl<K: Eq, V: Eq> Eq for SortedMap<K, V> {}

impl<K: PartialOrd, V: PartialOrd> PartialOrd for SortedMap<K, V> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        self.iter().partial_cmp(other)
    }
}

impl<K: Ord, V: Ord> Ord for SortedMap<K, V> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other)
    }
}

impl<K: Hash, V: Hash> Hash for SortedMap<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_usize(self.len());
        self.iter().for_each(|entry| entry.hash(state));
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SortedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

impl<K: Serialize, V: Serialize> Serialize for SortedMap<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(self.len()))?;
        for (key, value) in self {
            map.serialize_entry(key, value)?;
        }
        map.end()
    }
}

impl<'de, K: Ord + Deserialize<'de>, V: Deserialize<'de>> Deserialize<'de> for SortedMap<K, V> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(MapVisitor(PhantomData))
    }
}

struct MapVisitor<K, V>(PhantomData<(K, V)>);

impl<'de, K: Ord + Deserialize<'de>, V: Deserialize<'de>> Visitor<'de> for MapVisitor<K, V> {
    type Value = SortedMap<K, V>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a map")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Self::Value, A::Error> {
        let mut map = SortedMap::new();
        while let Some((key, value)) = entries.next_entry()? {
            map.insert(key, value);
        }
        Ok(map)
    }
}
