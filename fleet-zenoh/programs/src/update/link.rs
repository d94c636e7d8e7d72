//! An installer that points a symbolic link at the new file, and restarts the robot's program.
//!
//! The link changes by one rename. After a power cut it leads to the whole old file, or to the whole new one.

use std::fs;
use std::path::{Path, PathBuf};

use super::command::Hook;
use super::{Activation, Installer, at, symlink, sync};

/// The version of a file that no rollout has installed.
const INITIAL: &str = "initial";

pub(super) struct Link {
    link: PathBuf,
    /// The folder beside the link, with one file for each version.
    versions: PathBuf,
    running: String,
    program: PathBuf,
    check: Option<Hook>,
}

impl Link {
    /// `program` runs after each change. `check` must accept a new file first.
    pub(super) fn open(link: &Path, program: &Path, check: Option<Hook>) -> Result<Self, String> {
        let link = std::path::absolute(link).map_err(at(link))?;
        let target = fs::read_link(&link).ok().filter(|_| link.is_file());
        let target = link.with_file_name(
            target.ok_or_else(|| at(&link)("must be a symbolic link to a file: make one with ln -s"))?,
        );
        let mut versions = link.clone();
        versions.as_mut_os_string().push(".versions");
        fs::create_dir_all(&versions).map_err(at(&versions))?;
        let running = match target.strip_prefix(&versions) {
            Ok(version) => version.to_string_lossy().into_owned(),
            Err(_) => point(&versions.join(INITIAL), &target).map(|()| INITIAL.to_owned())?,
        };
        let program = std::path::absolute(program).map_err(at(program))?;
        Ok(Link {
            link,
            versions,
            running,
            program,
            check,
        })
    }

    fn activate(&self, version: &str) -> Result<Activation, String> {
        // The file was synced when it was installed. Now it may run, and Windows would not open it for writing.
        let file = self.versions.join(version);
        fs::metadata(&file).map_err(at(&file))?;
        sync(&self.versions)?;
        // A relative target stays right if the folder moves.
        point(
            &self.link,
            &Path::new(self.versions.file_name().unwrap_or_default()).join(version),
        )?;
        Ok(Activation::Exec(self.program.clone()))
    }
}

fn point(link: &Path, target: &Path) -> Result<(), String> {
    let mut next = link.to_owned();
    next.as_mut_os_string().push(".next-link");
    // A crash may have left one.
    let _ = fs::remove_file(&next);
    symlink(target, &next)
        .and_then(|()| fs::rename(&next, link))
        .map_err(at(link))?;
    link.parent().map_or(Ok(()), sync)
}

impl Installer for Link {
    fn version(&mut self) -> Result<String, String> {
        Ok(self.running.clone())
    }

    fn install(&mut self, version: &str, file: &Path) -> Result<Activation, String> {
        let permissions = fs::metadata(&self.link).map_err(at(&self.link))?.permissions();
        for old in fs::read_dir(&self.versions)
            .map_err(at(&self.versions))?
            .flatten()
        {
            if old.file_name() != *self.running {
                fs::remove_file(old.path()).map_err(at(&old.path()))?;
            }
        }
        let path = self.versions.join(version);
        fs::copy(file, &path)
            .and_then(|_| fs::set_permissions(&path, permissions))
            .map_err(at(&path))?;
        sync(&path)?;
        if let Some(check) = &self.check {
            let checked = check.run(&[("{file}", &path.to_string_lossy())]);
            checked.map_err(|error| format!("the new file fails its check: {error}"))?;
        }
        self.activate(version)
    }

    fn revert(&mut self, version: &str) -> Result<Activation, String> {
        self.activate(version)
    }
}
