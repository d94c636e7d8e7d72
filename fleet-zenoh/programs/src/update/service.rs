//! Connects the node with the installer, which has its own thread.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant};

use fleet_core::rollout::{Job, Software};
use fleet_zenoh::Handle;
use tracing::{info, warn};

use super::worker::Done;
use super::{Installer, at};
use crate::health::Checks;
use crate::setup::Settings;

/// Time between two reports to the node.
const EVERY: Duration = Duration::from_millis(200);

pub(crate) struct Service {
    software: Software,
    jobs: Sender<Job>,
    results: Receiver<Result<Done, String>>,
    /// The result of a job, until the node has it.
    result: Option<Result<(), String>>,
    reported: Instant,
    /// The program that must replace this process now.
    pub(crate) successor: Option<PathBuf>,
}

impl Service {
    /// `None` if the robot `name` takes no updates.
    pub(crate) fn start(
        settings: &Settings,
        name: &str,
        own: Option<Box<dyn Installer>>,
    ) -> Result<Option<Self>, String> {
        if settings.update.is_none() && own.is_none() {
            return Ok(None);
        }
        let table = settings.update.clone().unwrap_or_default();
        let mut worker = table.worker(&settings.data.join(format!("{name}.update")), own)?;
        let mut software = Software::new(&worker.version()?);
        software.cell = settings.health.cell()?.to_owned();
        software.check().map_err(|invalid| format!("health.{invalid}"))?;
        info!("update: version {} runs", software.version);
        let ((jobs, queue), (done, results)) = (channel(), channel());
        let work = move || queue.iter().try_for_each(|job| done.send(worker.run(&job)));
        crate::spawn("update", work)?;
        Ok(Some(Service {
            software,
            jobs,
            results,
            result: None,
            successor: None,
            reported: Instant::now(),
        }))
    }

    /// Reports to the node, and passes its jobs on.
    pub(crate) fn keep(&mut self, node: &Handle, checks: &Checks, is_safe: bool) {
        if self.reported.elapsed() < EVERY {
            return;
        }
        self.reported = Instant::now();
        match self.results.try_recv() {
            Ok(Ok(Done::Restart(program))) => self.successor = Some(program),
            Ok(Ok(Done::Runs(version))) => (self.software.version, self.result) = (version, Some(Ok(()))),
            Ok(Ok(Done::Fetched)) => self.result = Some(Ok(())),
            Ok(Err(error)) => {
                warn!("update: {error}");
                self.result = Some(Err(error));
            }
            Err(_) => {}
        }
        (self.software.healthy, self.software.safe) = (checks.all_pass(), is_safe);
        let (mut software, result, jobs) = (self.software.clone(), self.result.clone(), self.jobs.clone());
        let posted = node.post(move |turn| {
            // The proof begins when the robot is back in the fleet. Trouble while it joins is no relapse.
            software.healthy &= turn.node.takes_part() && turn.node.hears_majority();
            // The version and the cell are checked already.
            let _ = turn.set_software(software);
            if let Some(result) = result {
                turn.finish_update_job(result.as_ref().copied().map_err(String::as_str));
            }
            if turn.take_update_job().is_some_and(|job| jobs.send(job).is_err()) {
                turn.finish_update_job(Err("the installer has crashed"));
            }
        });
        self.result.take_if(|_| posted.is_ok());
    }
}

/// Replaces this process with `program`. The process id stays, so a supervisor notices nothing.
pub(crate) fn restart(program: &Path) -> Result<(), String> {
    crate::say::flush();
    let mut command = Command::new(program);
    command.args(std::env::args_os().skip(1));
    #[cfg(unix)]
    let started = Err(std::os::unix::process::CommandExt::exec(&mut command));
    #[cfg(not(unix))]
    let started = command.spawn().map(drop);
    started.map_err(at(program))
}
