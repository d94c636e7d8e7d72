//! The standard library is the reference.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::vec::Vec;
use core::ops::Bound;

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use super::{Sort, SortedMap, SortedSet};

type Maps = (SortedMap<u32, u32>, BTreeMap<u32, u32>);

/// Makes one change to both maps. `growth` is the share of insertions, in percent.
fn change((ours, theirs): &mut Maps, random: &mut Xoshiro256PlusPlus, keys: u32, growth: u32) {
    let (key, value) = (random.random_range(0..keys), random.random_range(0..1000));
    match (random.random_range(0..100) < growth, random.random_range(0..300)) {
        (true, 0..150) => assert_eq!(ours.insert(key, value), theirs.insert(key, value)),
        (true, _) => assert_eq!(
            ours.entry(key).and_modify(|old| *old += 1).or_insert(value),
            theirs.entry(key).and_modify(|old| *old += 1).or_insert(value)
        ),
        (false, 0) => {
            let keep = |other: &u32, value: &mut u32| {
                *value += 1;
                other.abs_diff(key) > keys / 8 || value.is_multiple_of(9)
            };
            ours.retain(keep);
            theirs.retain(keep);
        }
        (false, 1..60) => assert_eq!(ours.pop_first(), theirs.pop_first()),
        (false, _) => assert_eq!(ours.remove(&key), theirs.remove(&key)),
    }
    assert_eq!(ours.get_mut(&key), theirs.get_mut(&key));
    assert_eq!(ours.len(), theirs.len());
    assert_eq!(ours.first_key_value(), theirs.first_key_value());
    assert_eq!(ours.last_key_value(), theirs.last_key_value());
}

/// Takes from both ends by chance, until nothing is left.
fn compare_range((ours, theirs): &Maps, random: &mut Xoshiro256PlusPlus, keys: u32) {
    let low = random.random_range(0..keys);
    let range = [low, random.random_range(low + 1..=keys)]
        .map(|key| [Bound::Included(key), Bound::Excluded(key), Bound::Unbounded][random.random_range(0..3)]);
    let range = (range[0], range[1]);
    let (mut ours, mut theirs) = (ours.range(range), theirs.range(range));
    loop {
        let (found, expected) = match random.random() {
            true => (ours.next(), theirs.next()),
            false => (ours.next_back(), theirs.next_back()),
        };
        assert_eq!(found, expected, "{range:?}");
        if found.is_none() {
            break;
        }
    }
}

#[test]
fn a_map_that_grows_and_shrinks_equals_the_standard_one() {
    for (seed, keys) in [3, 40, 130, 1000, 5000].into_iter().enumerate() {
        let random = &mut Xoshiro256PlusPlus::seed_from_u64(seed as u64);
        let mut maps = Maps::default();
        for growth in [95, 50, 2, 80, 0] {
            for step in 0..2 * keys.max(100) {
                change(&mut maps, random, keys, growth);
                if step % 20 == 0 {
                    compare_range(&maps, random, keys);
                }
            }
            let (ours, theirs) = &mut maps;
            assert!(ours.iter_mut().eq(theirs.iter_mut()));
            assert!(
                ours.clone()
                    .into_iter()
                    .rev()
                    .eq(theirs.clone().into_iter().rev())
            );
            assert_eq!(ours.iter().size_hint().0, theirs.len());
        }
    }
}

#[test]
fn maps_and_sets_are_written_and_compared_as_the_standard_ones() {
    let entries = || (0..200_u32).map(|k| (k * 37 % 150, k));
    let (ours, theirs): Maps = (entries().collect(), entries().collect());
    let bytes = postcard::to_vec(&theirs).unwrap();
    assert_eq!(postcard::to_vec(&ours).unwrap(), bytes);
    assert_eq!(postcard::from_bytes::<SortedMap<u32, u32>>(&bytes).unwrap(), ours);
    assert_eq!(format!("{ours:?}"), format!("{theirs:?}"));

    // Built in another order, the same entries lie in other blocks.
    assert_eq!(theirs.into_iter().rev().collect::<SortedMap<_, _>>(), ours);

    let sets =
        [&[][..], &[2, 1, 2], &[1, 2, 3], &[4, 2]].map(|items: &[u32]| -> (SortedSet<u32>, BTreeSet<u32>) {
            (items.iter().copied().collect(), items.iter().copied().collect())
        });
    for (ours, theirs) in &sets {
        let bytes = postcard::to_vec(theirs).unwrap();
        assert_eq!(postcard::to_vec(ours).unwrap(), bytes);
        assert_eq!(postcard::from_bytes::<SortedSet<u32>>(&bytes).unwrap(), *ours);
        assert_eq!(format!("{ours:?}"), format!("{theirs:?}"));
        for (our_other, their_other) in &sets {
            assert_eq!(ours.cmp(our_other), theirs.cmp(their_other));
            assert_eq!(ours.is_subset(our_other), theirs.is_subset(their_other));
            assert!(ours.difference(our_other).eq(theirs.difference(their_other)));
            assert!((ours | our_other).into_iter().eq(theirs | their_other));
            assert!((ours & our_other).into_iter().eq(theirs & their_other));
            let in_one = ours.symmetric_difference(our_other);
            assert!(in_one.eq(theirs.symmetric_difference(their_other)));
        }
    }
}

#[test]
fn the_shared_sort_is_stable() {
    let random = &mut Xoshiro256PlusPlus::seed_from_u64(1);
    for len in 0..200 {
        let mut ours: Vec<(u8, usize)> = (0..len).map(|at| (random.random_range(0..20), at)).collect();
        let mut theirs = ours.clone();
        ours.order_by_key(|item| item.0);
        theirs.sort_by_key(|item| item.0);
        assert_eq!(ours, theirs);
    }
}
