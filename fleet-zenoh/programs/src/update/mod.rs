//! How the program `robot` takes part in [staged updates](fleet_core::rollout).
//!
//! The robot's own settings name the trusted keys, the source of files and the installer. The fleet can only name a signed
//! file, or ask for the previous version.

mod command;
mod hooks;
mod link;
mod service;
mod settings;
pub(crate) mod signature;
mod worker;

#[cfg(unix)]
pub(crate) use std::os::unix::fs::symlink;
#[cfg(windows)]
pub(crate) use std::os::windows::fs::symlink_file as symlink;
use std::path::{Path, PathBuf};

pub(crate) use service::{Service, restart};
pub use settings::UpdateTable;

/// Installs versions on a robot. Give your own to [`robot::serve`](crate::robot::serve).
///
/// The methods may block. `install` and `revert` run only while the robot is drained, safe and charged. Errors are shown to
/// the operator.
pub trait Installer: Send {
    /// Returns the version that runs now.
    ///
    /// # Errors
    /// If the version is not known.
    fn version(&mut self) -> Result<String, String>;

    /// Installs `file`, whose hash and signature are checked.
    ///
    /// # Errors
    /// If the robot stays on its version.
    fn install(&mut self, version: &str, file: &Path) -> Result<Activation, String>;

    /// Goes back to `version`, which ran before the last installation.
    ///
    /// # Errors
    /// If the robot stays on its version.
    fn revert(&mut self, version: &str) -> Result<Activation, String>;
}

/// How an installed version begins to run.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Activation {
    /// The installer sees to it, for example by a reboot. The robot takes no tasks until [`Installer::version`] changes.
    ByInstaller,
    /// The robot leaves its fleet. Then this program replaces the process, with the same arguments.
    Exec(PathBuf),
}

/// Puts the path before an error.
pub(crate) fn at<E: std::fmt::Display>(path: &Path) -> impl Fn(E) -> String {
    move |error| format!("{}: {error}", path.display())
}

/// Makes a file durable, or the names in a folder. Windows can sync only a file that is open for writing.
fn sync(path: &Path) -> Result<(), String> {
    let found = std::fs::metadata(path).map_err(at(path))?;
    if !cfg!(unix) && (found.is_dir() || found.permissions().readonly()) {
        return Ok(());
    }
    let file = std::fs::File::options().read(true).write(!cfg!(unix)).open(path);
    file.and_then(|file| file.sync_all()).map_err(at(path))
}
