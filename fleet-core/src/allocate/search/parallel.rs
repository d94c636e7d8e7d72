//! Several searches at once.

use alloc::vec::Vec;
#[cfg(feature = "parallel")]
use core::ops::Range;
#[cfg(feature = "parallel")]
use core::sync::atomic::{AtomicUsize, Ordering};
#[cfg(feature = "parallel")]
use std::{panic, thread};

#[cfg(feature = "parallel")]
use super::spec::wrong;
#[cfg(feature = "parallel")]
use crate::invalid::Invalid;

/// What `run` gives for each of these, in their order, on this many threads.
#[cfg(feature = "parallel")]
pub(super) fn each<T: Sync, R: Send>(threads: usize, all: &[T], run: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let next = AtomicUsize::new(0);
    let work = || -> Vec<(usize, R)> {
        let mine = core::iter::from_fn(|| {
            let k = next.fetch_add(1, Ordering::Relaxed);
            Some((k, run(all.get(k)?)))
        });
        mine.collect()
    };
    let mut found: Vec<(usize, R)> = thread::scope(|scope| {
        let others: Vec<_> = (1..threads.min(all.len())).map(|_| scope.spawn(work)).collect();
        let mut found = work();
        for other in others {
            found.extend(
                other
                    .join()
                    .unwrap_or_else(|panicked| panic::resume_unwind(panicked)),
            );
        }
        found
    });
    found.sort_unstable_by_key(|(k, _)| *k);
    found.into_iter().map(|(_, found)| found).collect()
}

/// What `run` gives for each of these, in their order.
#[cfg(not(feature = "parallel"))]
pub(super) fn each<T, R>(_threads: usize, all: &[T], run: impl Fn(&T) -> R) -> Vec<R> {
    all.iter().map(run).collect()
}

/// Calls `run` once for each seed, each in its own thread, and returns the result with the lowest cost. If several
/// results cost the same, the first seed wins. `run` returns the cost and the result.
///
/// If `run` depends on its seed alone, as with a budget in rounds, the result is the same on every machine, however
/// many processors it has.
///
/// # Errors
/// If any run fails: the first error by seed. Also if there is no seed.
///
/// # Example
/// ```
/// use fleet_core::allocate::search::{Allocator, Improve, Model, Robot, Rounds, Stop, Task, Ways, Weights, best_of};
///
/// let points = [(0.0, 0.0), (9.0, 0.0), (2.0, 0.0), (4.0, 1.0), (7.0, 0.0)];
/// let tasks = (2..5).map(|place| Task::new(vec![Stop::new(place)])).collect();
/// let model = Model::new(Ways::straight(&points), vec![Robot::new(0), Robot::new(1)], tasks, Weights::TRAVEL)?;
/// let plan = best_of(0..4, |seed| {
///     let search = Improve { seed, ..Improve::default() };
///     let plan = search.allocate(&model, None, &mut Rounds(1_000))?;
///     Ok((plan.cost, plan))
/// })?;
/// assert!(plan.absent.is_empty());
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[cfg(feature = "parallel")]
pub fn best_of<C, T, F>(seeds: Range<u64>, run: F) -> Result<T, Invalid>
where
    C: PartialOrd + Send,
    T: Send,
    F: Fn(u64) -> Result<(C, T), Invalid> + Sync,
{
    let run = &run;
    let found: Vec<Result<(C, T), Invalid>> = thread::scope(|scope| {
        let threads: Vec<_> = seeds.map(|seed| scope.spawn(move || run(seed))).collect();
        let joined = threads.into_iter().map(thread::ScopedJoinHandle::join);
        joined
            .map(|joined| joined.unwrap_or_else(|panicked| panic::resume_unwind(panicked)))
            .collect()
    });
    let mut best: Option<(C, T)> = None;
    for found in found {
        let found = found?;
        if best.as_ref().is_none_or(|best| found.0 < best.0) {
            best = Some(found);
        }
    }
    best.map(|(_, found)| found)
        .ok_or_else(|| wrong("seeds", "must be at least one"))
}
