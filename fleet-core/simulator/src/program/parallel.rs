//! Many runs on all cores.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::sync_channel;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};

/// Returns how many threads can run at a time.
pub fn cores() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// Calls `run` for all `pieces` on several threads, and `each` with every result as it comes. A thread ends when `run` returns
/// `None`. With `show_bar`, a terminal shows how many are done.
///
/// # Errors
/// The first error of `each`, when the pieces under way have ended.
pub fn in_parallel<P: Sync, R: Send, E>(
    pieces: &[P],
    threads: usize,
    show_bar: bool,
    run: impl Fn(&P) -> Option<R> + Sync,
    mut each: impl FnMut(&P, R) -> Result<(), E>,
) -> Result<(), E> {
    let bar = bar(show_bar, pieces.len() as u64, "runs");
    let one = |number| run(&pieces[number as usize]);
    let ended = |number, result| {
        bar.inc(1);
        bar.suspend(|| each(&pieces[number as usize], result))
    };
    pool(pieces.len() as u64, threads, || true, one, ended)
}

/// Like [`in_parallel`], for the numbers below `count`, and only while it `goes_on`.
///
/// A thread asks `goes_on` before it takes a number, so no number below one that was run is left out.
pub fn pool<R: Send, E>(
    count: u64,
    threads: usize,
    goes_on: impl Fn() -> bool + Sync,
    run: impl Fn(u64) -> Option<R> + Sync,
    mut each: impl FnMut(u64, R) -> Result<(), E>,
) -> Result<(), E> {
    let (next, threads) = (AtomicU64::new(0), count.min(threads as u64));
    let take = || goes_on().then(|| next.fetch_add(1, Ordering::Relaxed));
    let work = || {
        let number = take().filter(|number| *number < count)?;
        Some((number, run(number)?))
    };
    std::thread::scope(|scope| {
        let (sender, results) = sync_channel(threads as usize);
        for _ in 0..threads {
            let sender = sender.clone();
            scope.spawn(move || {
                std::iter::from_fn(work)
                    .try_for_each(|done| sender.send(done))
                    .is_ok()
            });
        }
        drop(sender);
        results
            .into_iter()
            .try_for_each(|(number, result)| each(number, result))
    })
}

/// Returns a bar over `count` of this `unit`, which is hidden unless it is to `show`. It is cleared when it is dropped.
pub fn bar(show: bool, count: u64, unit: &str) -> ProgressBar {
    if !show {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template(&format!(
        "{{bar:30}} {{pos}} of {{len}} {unit}{{msg}} [{{elapsed}}]"
    ));
    let bar = ProgressBar::new(count).with_style(style.unwrap_or(ProgressStyle::default_bar()));
    // It also moves while one step takes long.
    bar.enable_steady_tick(Duration::from_millis(200));
    bar
}
