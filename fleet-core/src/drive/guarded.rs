//! Turns a panic in the code of a body into a failure of its command, or of the body.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::body::{Body, Notice, Progress};
use super::command::BodyCommand;
use super::doubts::SAFETY;
use super::state::BodyState;
use crate::health::{Level, Status};
use crate::ledger::Outcome;
use crate::panics::catch;
use crate::pricing::Pricing;
use crate::resource::Grant;
use crate::settings::Parameters;
use crate::time::Time;

/// The methods of a [`Body`] that the robot loop calls.
#[derive(Debug)]
pub(super) struct Guarded<B> {
    pub(super) body: B,
    /// Why the present command has failed.
    failure: Option<String>,
    /// Why nobody can rely on the body any more. Its safety check fails until the program restarts.
    fault: Option<String>,
}

fn panicked(message: String) -> String {
    format!("the body has panicked: {message}")
}

impl<B: Body> Guarded<B> {
    pub(super) const fn new(body: B) -> Self {
        Guarded {
            body,
            failure: None,
            fault: None,
        }
    }

    /// Makes a call on which the safety of the body depends.
    fn rely_on<T: Default>(&mut self, call: impl FnOnce(&mut B) -> T) -> T {
        catch(|| call(&mut self.body)).unwrap_or_else(|message| {
            self.fault = Some(panicked(message));
            T::default()
        })
    }

    /// Halts the body, because nobody knows what it does now.
    fn fail(&mut self, message: String) {
        self.obey(BodyCommand::Halt);
        self.failure = Some(panicked(message));
    }

    pub(super) fn obey(&mut self, command: BodyCommand<'_>) -> bool {
        self.failure = None;
        if matches!(command, BodyCommand::Halt) {
            return self.rely_on(|body| body.obey(command));
        }
        catch(|| self.body.obey(command)).unwrap_or_else(|message| {
            self.fail(message);
            true
        })
    }

    pub(super) fn look(&mut self, now: Time) -> Progress {
        match (catch(|| self.body.look(now)), &self.failure) {
            (Ok(Progress::Busy), _) => Progress::Busy,
            (_, Some(failure)) => Progress::InDoubt(failure.clone()),
            (Ok(progress), None) => progress,
            (Err(message), None) => {
                self.fail(message);
                Progress::Busy
            }
        }
    }

    pub(super) fn result(&mut self) -> Result<Option<String>, String> {
        catch(|| self.body.result()).map_err(panicked)
    }

    /// A body that cannot tell its state has no pose, so it stands and takes no tasks.
    pub(super) fn read_state(&self) -> BodyState {
        catch(|| self.body.read_state()).unwrap_or_default()
    }

    pub(super) fn health(&mut self) -> Vec<Status> {
        let mut readings = self.rely_on(B::health);
        readings.extend(
            self.fault
                .as_ref()
                .map(|why| Status::new(SAFETY, Level::Error, why)),
        );
        readings
    }

    pub(super) fn renew(&mut self, left: Duration) {
        self.rely_on(|body| body.renew(left));
    }

    pub(super) fn enter(&mut self, grant: &Grant) {
        self.rely_on(|body| body.enter(grant));
    }

    pub(super) fn configure(&mut self, parameters: &Parameters) {
        self.rely_on(|body| body.configure(parameters));
    }

    pub(super) fn notice(&mut self, notice: &Notice) {
        // A notice is only for a log or a display.
        let _ = catch(|| self.body.notice(notice));
    }

    pub(super) fn outcome(&mut self, number: u64) -> Option<Outcome> {
        catch(|| self.body.outcome(number)).unwrap_or(Some(Outcome::Unknown))
    }

    pub(super) fn time_left(&self) -> Option<Duration> {
        catch(|| self.body.time_left()).unwrap_or_default()
    }

    pub(super) fn pricing(&self) -> Option<Arc<dyn Pricing>> {
        catch(|| self.body.pricing()).unwrap_or_default()
    }
}
