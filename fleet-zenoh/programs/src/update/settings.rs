//! The table `[update]` of a robot's settings.

use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::Deserialize;

use super::command::Hook;
use super::hooks::Hooks;
use super::link::Link;
use super::signature::parse_public_key;
use super::worker::{Source, Worker};
use super::{Installer, at};

/// Whom a robot trusts, where it gets files, and how it installs them.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateTable {
    /// The public keys that the robot trusts. This key must be given.
    keys: Vec<String>,
    /// The folder with new files.
    source: Option<PathBuf>,
    /// A command that downloads `{name}` to `{file}`.
    fetch: Vec<String>,
    /// A symbolic link to the program. The robot points it at the new file, and restarts.
    program: Option<PathBuf>,
    /// A symbolic link to a file other than the program. The robot points it at the new file, and restarts.
    file: Option<PathBuf>,
    /// A command that tests `{file}` before the link changes. By default, a program must answer `--version`.
    check: Vec<String>,
    /// A command that prints the running version.
    version: Vec<String>,
    /// A command that activates `{version}`, for example by rebooting. It also gets `{file}`.
    install: Vec<String>,
    /// A command that activates the earlier `{version}` again, for example by rebooting.
    revert: Vec<String>,
    /// The longest time for a command, in seconds. Commands run without a shell. The default is 900.
    timeout: Option<std::num::NonZeroU32>,
}

impl UpdateTable {
    /// The worker keeps its files in `folder`. `own` replaces the installer of the settings.
    pub(super) fn worker(&self, folder: &Path, own: Option<Box<dyn Installer>>) -> Result<Worker, String> {
        let keys: Option<Vec<_>> = self.keys.iter().map(|key| parse_public_key(key)).collect();
        let keys = keys.filter(|keys| !keys.is_empty());
        let keys =
            keys.ok_or("update.keys: give the trusted public keys, as `fleetctl rollout key` prints them")?;
        let folder = std::path::absolute(folder).map_err(at(folder))?;
        let source = match (&self.source, self.hook("fetch", &self.fetch, &folder)) {
            (Some(source), None) => Source::Folder(source.clone()),
            (None, Some(fetch)) => Source::Command(fetch),
            _ => return Err("update: give either `source`, a folder, or `fetch`, a command".into()),
        };
        fleet_files::durable::create_private_folder(&folder).map_err(at(&folder))?;
        let installer = own.map_or_else(|| self.installer(&folder), Ok);
        let installer = installer.map_err(|error| format!("update: {error}"))?;
        Ok(Worker {
            keys,
            source,
            installer,
            folder,
            timeout: self.timeout(),
        })
    }

    fn installer(&self, folder: &Path) -> Result<Box<dyn Installer>, String> {
        let hook = |name, words: &[String]| self.hook(name, words, folder);
        let hooks = [
            hook("version", &self.version),
            hook("install", &self.install),
            hook("revert", &self.revert),
        ];
        match (&self.program, &self.file, hooks, hook("check", &self.check)) {
            (Some(program), None, [None, None, None], check) => {
                let check = check.or_else(|| hook("check", &["{file}".into(), "--version".into()]));
                Ok(Box::new(Link::open(program, program, check)?))
            }
            (None, Some(file), [None, None, None], check) => {
                let program = std::env::current_exe().map_err(|error| error.to_string())?;
                Ok(Box::new(Link::open(file, &program, check)?))
            }
            (None, None, [Some(version), Some(install), Some(revert)], None) => Ok(Box::new(Hooks { version, install, revert })),
            _ => Err("name one installer: `program` or `file`, which may have a `check`; or all of `version`, `install` and `revert`".into()),
        }
    }

    fn hook(&self, name: &str, words: &[String], folder: &Path) -> Option<Hook> {
        (!words.is_empty()).then(|| Hook {
            words: words.to_vec(),
            timeout: self.timeout(),
            log: folder.join(format!("{name}.out")),
        })
    }

    fn timeout(&self) -> Duration {
        Duration::from_secs(self.timeout.map_or(900, |seconds| seconds.get().into()))
    }
}
