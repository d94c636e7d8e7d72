//! Does the jobs of an update, and decides what the robot trusts.

use std::fs;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use fleet_core::rollout::{Artefact, Job, check_version};
use tracing::info;

use super::command::Hook;
use super::signature::{check_hash, check_signature};
use super::{Activation, Installer, at, sync};

/// The folder of the fetched file, and the file that names the only version to go back to.
const FETCHED: &str = "fetched";
const PREVIOUS: &str = "previous";

pub(super) enum Source {
    Folder(PathBuf),
    Command(Hook),
}

pub(super) enum Done {
    Fetched,
    Runs(String),
    Restart(PathBuf),
}

pub(super) struct Worker {
    pub(super) keys: Vec<[u8; 32]>,
    pub(super) source: Source,
    pub(super) installer: Box<dyn Installer>,
    pub(super) folder: PathBuf,
    pub(super) timeout: Duration,
}

impl Worker {
    pub(super) fn version(&mut self) -> Result<String, String> {
        let version = self
            .installer
            .version()
            .map_err(|error| format!("update.version: {error}"))?;
        check_version(&version).map_err(|invalid| format!("update.{invalid}, but is {version:?}"))?;
        Ok(version)
    }

    pub(super) fn run(&mut self, job: &Job) -> Result<Done, String> {
        let (activation, version) = match job {
            Job::Fetch(artefact) => return self.fetch(artefact).map(|()| Done::Fetched),
            Job::Install(artefact) => (self.install(artefact)?, &artefact.version),
            Job::Revert(version) => (self.revert(version)?, version),
            _ => return Err("this program does not know the job".into()),
        };
        match activation {
            Activation::Exec(program) => Ok(Done::Restart(program)),
            Activation::ByInstaller => self.wait_for(version),
        }
    }

    fn fetch(&self, artefact: &Artefact) -> Result<(), String> {
        // No name from the network reaches a path or a command before this check.
        check_signature(artefact, &self.keys)?;
        let folder = self.folder.join(FETCHED);
        let path = folder.join(&artefact.file);
        if check_hash(artefact, &path).is_ok() {
            return Ok(());
        }
        info!("update: fetching {}", artefact.file);
        // There is no such folder at first.
        let _ = fs::remove_dir_all(&folder);
        fleet_files::durable::create_private_folder(&folder).map_err(at(&folder))?;
        match &self.source {
            Source::Folder(source) => {
                let source = source.join(&artefact.file);
                fs::copy(&source, &path).map_err(at(&source))?;
            }
            Source::Command(hook) => {
                hook.run(&[
                    ("{name}", &artefact.file),
                    ("{version}", &artefact.version),
                    ("{file}", &path.to_string_lossy()),
                ])?;
            }
        }
        check_hash(artefact, &path)
    }

    fn install(&mut self, artefact: &Artefact) -> Result<Activation, String> {
        // Checks again: the file may have waited on the disk for a long time.
        self.fetch(artefact)?;
        let previous = self.folder.join(PREVIOUS);
        fleet_files::durable::replace(&previous, self.version()?).map_err(at(&previous))?;
        sync(&previous)?;
        sync(&self.folder)?;
        info!("update: installing version {}", artefact.version);
        self.installer
            .install(&artefact.version, &self.folder.join(FETCHED).join(&artefact.file))
    }

    fn revert(&mut self, version: &str) -> Result<Activation, String> {
        if !fs::read_to_string(self.folder.join(PREVIOUS)).is_ok_and(|previous| previous == version) {
            return Err(format!(
                "{version} is not the version from before the last installation"
            ));
        }
        info!("update: going back to version {version}");
        self.installer.revert(version)
    }

    fn wait_for(&mut self, wanted: &str) -> Result<Done, String> {
        let began = Instant::now();
        loop {
            match self.version() {
                Ok(version) if version == wanted => return Ok(Done::Runs(version)),
                other if began.elapsed() >= self.timeout => return other.map(Done::Runs),
                _ => std::thread::sleep(Duration::from_secs(1)),
            }
        }
    }
}
