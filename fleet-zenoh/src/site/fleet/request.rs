//! The answer of a fleet, to wait for or to await.

use std::fmt;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use crate::AskError;
use crate::runner::answer::block_on;
use crate::site::error::{self, Error};

/// Something that a robot has asked of its [`Fleet`](super::Fleet). [Wait](Self::wait) for the answer, or `.await` it in any
/// async runtime.
///
/// The robot repeats a request until it has the answer, also through an outage. Drop the request to end that. It may have
/// acted by then.
#[must_use = "a request that is dropped may never be sent"]
pub struct Request<T>(Pin<Box<dyn Future<Output = Result<T, Error>> + Send>>);

impl<T> Request<T> {
    pub(super) fn new(answer: impl Future<Output = Result<T, Error>> + Send + 'static) -> Self {
        Request(Box::pin(answer))
    }

    /// Blocks the thread until the answer is there, for `within` at most. [`Duration::MAX`] waits without a limit.
    ///
    /// Do not wait on the thread that [steps](crate::site::Member::step) the robot: its body would get no commands.
    ///
    /// # Errors
    /// If the fleet refuses, the answer does not come in time, or the robot has stopped. [`Error::kind`] tells which.
    pub fn wait(self, within: Duration) -> Result<T, Error> {
        block_on(self, within).unwrap_or_else(|| Err(error::unanswered(AskError::Late)))
    }
}

impl<T> Future for Request<T> {
    type Output = Result<T, Error>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        self.0.as_mut().poll(cx)
    }
}

impl<T> fmt::Debug for Request<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Request").finish_non_exhaustive()
    }
}
