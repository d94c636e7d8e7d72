//! The answer to a question: a future that needs no runtime.

use std::pin::Pin;
use std::task::{Context, Poll};
use std::thread;
use std::time::{Duration, Instant};

use futures_channel::oneshot::{self, Receiver, Sender};

use crate::arrivals::this_thread;

/// The answer of a node to a question, from [`Handle::ask`](crate::Handle::ask). [Wait](Self::wait) for it, or `.await`
/// it in any async runtime.
#[derive(Debug)]
#[must_use = "the question is asked, but nobody hears the answer"]
pub struct Answer<R>(Result<Receiver<R>, AskError>);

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

/// Creates the channel for one answer. If the sender is dropped unused, the answer is [`AskError::Stopped`].
pub(crate) fn pair<R>() -> (Sender<R>, Answer<R>) {
    let (sender, receiver) = oneshot::channel();
    (sender, Answer(Ok(receiver)))
}

impl<R> Answer<R> {
    pub(super) fn failed(error: AskError) -> Self {
        Answer(Err(error))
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

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        match &mut self.0 {
            Ok(receiver) => Pin::new(receiver).poll(cx).map_err(|_| AskError::Stopped),
            Err(error) => Poll::Ready(Err(*error)),
        }
    }
}
