//! Which lease follows from `link.assumed`.
//!
//! Some supported builds derive a lease without the time to connect again. No robot may have a longer lease than a witness,
//! and the first build does not tell its own. So a site that such a build has begun keeps that lease, and robots begin with it.
//!
//! Only an orchestrator with `<name>.lease` in its data folder has the longer one, which robots then take over. A new folder
//! gets that file, and gives it up if its fleet has the earlier lease.

use std::fs;
use std::path::PathBuf;

use fleet_core::ledger::LeaseTerms;
use fleet_core::output::Outside;
use fleet_zenoh::Handle;
use tracing::warn;

use super::outvoted::{ANSWER, Outvoted};
use crate::setup::Settings;

pub(super) struct Lease {
    note: PathBuf,
    is_new_folder: bool,
    /// The longer lease, if the site keeps the earlier one.
    longer: Option<LeaseTerms>,
    /// The earlier lease, if the longer one is in use.
    earlier: Option<LeaseTerms>,
    outvoted: Outvoted,
}

impl Lease {
    /// Puts the longer lease into the settings of the orchestrator called `name`, if its site has that. It writes nothing.
    pub(super) fn choose(settings: &mut Settings, name: &str) -> Self {
        let note = settings.data.join(format!("{name}.lease"));
        let is_new_folder = !settings.data.join(format!("{name}.journal")).exists();
        let mut longer = settings.lease_over_tcp();
        let taken = longer.take_if(|_| is_new_folder || note.exists());
        Lease {
            earlier: taken.map(|taken| std::mem::replace(&mut settings.config.lease, taken)),
            note,
            is_new_folder,
            longer,
            outvoted: Outvoted::default(),
        }
    }

    /// Writes the file into a new folder. Call this before the journal is made.
    pub(super) fn store(&self) -> Result<(), String> {
        if !self.is_new_folder {
            return Ok(());
        }
        let text = "The lease that follows from link.assumed covers the time to connect again.\n";
        fleet_files::durable::replace(&self.note, text)
            .map_err(|error| format!("data: {}: {error}", self.note.display()))
    }

    pub(super) fn announce(&self) {
        if let Some(longer) = self.longer {
            warn!(
                "link.assumed: this site keeps the lease of an earlier build, which is too short for the stated outage. To \
                 mend that: upgrade all programs, write `timing.lease = {:?}` for all orchestrators, and restart them together",
                longer.length().as_secs_f64()
            );
        }
    }

    /// Follows the fleet. Returns whether the orchestrator has yielded, and must start again.
    pub(super) fn keep(&mut self, node: &Handle) -> bool {
        let Some(earlier) = self.earlier else { return false };
        let Ok(outside) = node.ask(|turn| turn.node.kept_out().cloned()).wait(ANSWER) else {
            return false;
        };
        let is_outvoted = match outside {
            Some(Outside::Settings { differences, .. }) => {
                let shown = format!("{:?} ", earlier.length());
                matches!(&differences[..], [only] if only.key == "lease" && only.there.starts_with(&shown))
            }
            _ => false,
        };
        if !self.outvoted.must_yield(is_outvoted) {
            return false;
        }
        self.earlier = None;
        warn!(
            "link.assumed: the other orchestrators keep the lease of an earlier build, so this one starts again with it"
        );
        let removed = fs::remove_file(&self.note);
        removed
            .inspect_err(|error| warn!("data: {}: {error}", self.note.display()))
            .is_ok()
    }
}
