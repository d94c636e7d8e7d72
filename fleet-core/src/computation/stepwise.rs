//! Lets an `async fn` be a computation, so that nested loops can pause without a state machine that is written by hand.
//!
//! Such a function waits for nothing. It counts its work on a [`Slicer`], which makes it return after each [`STEP`].

use alloc::boxed::Box;
use alloc::sync::Arc;
use core::fmt;
use core::future::poll_fn;
use core::pin::{Pin, pin};
use core::task::{Context, Poll, Waker};
use core::time::Duration;

use super::Computation;
use crate::travel::HeldUp;

/// The work between two points at which such a function can pause.
const STEP: Duration = Duration::from_millis(1);

/// Counts the work that has not filled a step yet.
#[derive(Default)]
pub(crate) struct Slicer {
    nanoseconds: u64,
}

impl Slicer {
    /// Counts `times` pieces of work that take about this many `nanoseconds` each, and pauses for each step that they fill.
    #[inline]
    pub(crate) fn count(&mut self, times: usize, nanoseconds: u64) -> impl Future<Output = ()> + Send + Sync {
        self.nanoseconds += times as u64 * nanoseconds;
        poll_fn(|_| match self.nanoseconds.checked_sub(STEP.as_nanos() as u64) {
            Some(rest) => {
                self.nanoseconds = rest;
                Poll::Pending
            }
            None => Poll::Ready(()),
        })
    }
}

/// Runs such a function to its end, for a caller that may take its time.
pub(crate) fn at_once<T>(work: impl Future<Output = T>) -> T {
    let mut work = pin!(work);
    loop {
        if let Poll::Ready(result) = step(work.as_mut()) {
            return result;
        }
    }
}

fn step<T>(work: Pin<&mut (impl Future<Output = T> + ?Sized)>) -> Poll<T> {
    work.poll(&mut Context::from_waker(Waker::noop()))
}

type Work<T> = Pin<Box<dyn Future<Output = T> + Send + Sync>>;

/// A call of such a function.
pub(crate) struct Stepwise<T> {
    /// Makes the call. A future cannot be cloned, so a clone calls the function again and repeats the `steps` so far.
    begin: Arc<dyn Fn() -> Work<T> + Send + Sync>,
    work: Option<Work<T>>,
    steps: u64,
    result: Option<T>,
}

impl<T> Stepwise<T> {
    pub(crate) fn new<I, F>(input: I, function: fn(I) -> F) -> Self
    where
        I: Clone + Send + Sync + 'static,
        F: Future<Output = T> + Send + Sync + 'static,
    {
        Stepwise {
            begin: Arc::new(move || Box::pin(function(input.clone()))),
            work: None,
            steps: 0,
            result: None,
        }
    }

    /// `None` unless the function has returned.
    pub(crate) fn into_result(self) -> Option<T> {
        self.result
    }
}

impl<T: Clone + Send + Sync + 'static> Computation for Stepwise<T> {
    fn advance(&mut self, travel: &mut HeldUp<'_>) -> bool {
        while self.result.is_none() {
            let work = self.work.get_or_insert_with(|| {
                let mut work = (self.begin)();
                (0..self.steps).for_each(|_| _ = step(work.as_mut()));
                work
            });
            match step(work.as_mut()) {
                Poll::Ready(result) => (self.result, self.work) = (Some(result), None),
                Poll::Pending => {
                    self.steps += 1;
                    travel.charge(STEP);
                    if travel.is_spent() {
                        return false;
                    }
                }
            }
        }
        true
    }
}

impl<T: Clone> Clone for Stepwise<T> {
    fn clone(&self) -> Self {
        Stepwise {
            begin: self.begin.clone(),
            work: None,
            steps: self.steps,
            result: self.result.clone(),
        }
    }
}

impl<T> fmt::Debug for Stepwise<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Stepwise")
            .field("steps", &self.steps)
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::travel::{Euclidean, Meter};

    /// Takes 50 ms of counted work.
    async fn sum_up_to(last: u64) -> u64 {
        let (mut sum, mut slicer) = (0, Slicer::default());
        for number in 1..=last {
            sum += number;
            slicer.count(1, 50_000_000 / last).await;
        }
        sum
    }

    fn slice(sum: &mut Stepwise<u64>) -> bool {
        sum.advance(&mut HeldUp::new(&mut Euclidean, &mut Meter::default(), None))
    }

    #[test]
    fn a_clone_ends_in_the_same_slice_as_its_original() {
        let mut original = Stepwise::new(1_000, sum_up_to);
        assert!(!slice(&mut original) && !slice(&mut original));
        for mut sum in [original.clone(), original] {
            let ends = [(); 5].map(|()| slice(&mut sum));
            assert_eq!(ends, [false, false, false, false, true]);
            assert_eq!(sum.into_result(), Some(500_500));
        }
    }
}
