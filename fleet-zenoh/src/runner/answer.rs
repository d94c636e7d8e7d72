//! The answer to a question: a future that needs no runtime.

use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};
use std::thread;
use std::time::{Duration, Instant};

use crate::arrivals::this_thread;

/// The answer of a node to a question, from [`Handle::ask`](crate::Handle::ask). [Wait](Self::wait) for it, or `.await`
/// it in any async runtime.
#[derive(Debug)]
#[must_use = "the question is asked, but nobody hears the answer"]
pub struct Answer<R>(Arc<Slot<R>>);

/// The reason why there is no answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AskError {
    /// Too many commands wait already. The question was not asked.
    #[error("too many commands wait already")]
    Full,
    /// The node stopped before it answered.
    #[error("the node has stopped")]
    Stopped,
    /// The node did not answer in time. It may still do what was asked.
    #[error("the node did not answer in time")]
    Late,
}

#[derive(Debug)]
struct Slot<R>(Mutex<State<R>>);

#[derive(Debug)]
struct State<R> {
    result: Option<Result<R, AskError>>,
    waker: Option<Waker>,
}

/// The duty to answer. Dropped without an answer, it says that the node has stopped.
pub(crate) struct Promise<R>(Arc<Slot<R>>);

pub(crate) fn pair<R>() -> (Promise<R>, Answer<R>) {
    let slot = Arc::new(Slot::new(None));
    (Promise(slot.clone()), Answer(slot))
}

impl<R> Slot<R> {
    fn new(result: Option<Result<R, AskError>>) -> Self {
        Slot(Mutex::new(State { result, waker: None }))
    }

    fn lock(&self) -> MutexGuard<'_, State<R>> {
        // Nothing panics while it is held.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The first result counts.
    fn set(&self, result: Result<R, AskError>) {
        let mut state = self.lock();
        state.result.get_or_insert(result);
        let waker = state.waker.take();
        drop(state);
        if let Some(waker) = waker {
            waker.wake();
        }
    }
}

impl<R> Promise<R> {
    pub(crate) fn keep(self, answer: R) {
        self.0.set(Ok(answer));
    }

    /// Whether somebody still has the [`Answer`].
    #[cfg(feature = "site")]
    pub(crate) fn is_awaited(&self) -> bool {
        Arc::strong_count(&self.0) > 1
    }
}

impl<R> Drop for Promise<R> {
    fn drop(&mut self) {
        self.0.set(Err(AskError::Stopped));
    }
}

impl<R> Answer<R> {
    pub(super) fn failed(error: AskError) -> Self {
        Answer(Arc::new(Slot::new(Some(Err(error)))))
    }

    /// Blocks the thread until the answer is there, for `within` at most.
    ///
    /// # Errors
    /// If the question was not asked, the node stopped, or the answer did not come in time.
    pub fn wait(self, within: Duration) -> Result<R, AskError> {
        block_on(self, within).unwrap_or(Err(AskError::Late))
    }
}

/// Blocks the thread until `future` is ready. `None` if that takes longer than `within`.
pub(crate) fn block_on<F: Future + Unpin>(mut future: F, within: Duration) -> Option<F::Output> {
    let (began, waker) = (Instant::now(), this_thread());
    loop {
        if let Poll::Ready(output) = Pin::new(&mut future).poll(&mut Context::from_waker(&waker)) {
            return Some(output);
        }
        let left = within.saturating_sub(began.elapsed());
        if left.is_zero() {
            return None;
        }
        thread::park_timeout(left);
    }
}

impl<R> Future for Answer<R> {
    type Output = Result<R, AskError>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let mut state = self.0.lock();
        match state.result.take() {
            Some(result) => Poll::Ready(result),
            None => {
                state.waker = Some(cx.waker().clone());
                Poll::Pending
            }
        }
    }
}
