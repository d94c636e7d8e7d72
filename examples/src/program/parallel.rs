//! Many runs on all cores.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::channel;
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
    let (next, bar) = (AtomicUsize::new(0), bar(show_bar, pieces.len()));
    let outcome = std::thread::scope(|scope| {
        let (sender, results) = channel();
        for _ in 0..threads.min(pieces.len()) {
            let (sender, next, run) = (sender.clone(), &next, &run);
            scope.spawn(move || {
                while let Some(piece) = pieces.get(next.fetch_add(1, Ordering::Relaxed)) {
                    if run(piece).is_none_or(|result| sender.send((piece, result)).is_err()) {
                        return;
                    }
                }
            });
        }
        drop(sender);
        results.into_iter().try_for_each(|(piece, result)| {
            bar.inc(1);
            bar.suspend(|| each(piece, result))
        })
    });
    bar.finish_and_clear();
    outcome
}

fn bar(show: bool, runs: usize) -> ProgressBar {
    if !show {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template("{bar:30} {pos} of {len} runs [{elapsed}]");
    let bar = ProgressBar::new(runs as u64).with_style(style.unwrap_or(ProgressStyle::default_bar()));
    bar.enable_steady_tick(Duration::from_millis(200));
    bar
}
