//! Writes the keys into a folder, gives that to the fleet, and keeps the last folder that the fleet took.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::{fs, io};

use crate::Error;
use crate::source::Snapshot;

const NEXT: &str = "next";
const GOOD: &str = "good";
const REVISION: &str = "revision";

pub(crate) struct Mirror {
    folder: PathBuf,
    fleetctl: PathBuf,
    options: Vec<OsString>,
    applied: Option<Snapshot>,
    /// Whether the fleet is known to have settings.
    has_settings: bool,
}

impl Mirror {
    pub(crate) fn new(folder: PathBuf, fleetctl: PathBuf, options: Vec<OsString>) -> Result<Self, Error> {
        fs::create_dir_all(&folder).map_err(|error| format!("--data: {}: {error}", folder.display()))?;
        let found = Command::new(&fleetctl).arg("--version").output();
        found.map_err(|error| format!("{}: {error}: name it with --fleetctl", fleetctl.display()))?;
        Ok(Mirror {
            folder,
            fleetctl,
            options,
            applied: None,
            has_settings: false,
        })
    }

    pub(crate) fn apply(&mut self, snapshot: Snapshot) -> Result<(), Error> {
        if self
            .applied
            .as_ref()
            .is_some_and(|applied| applied.files == snapshot.files)
        {
            return Ok(());
        }
        // An attempt that times out can still take effect.
        self.applied = None;
        let on_disk = |error| format!("{}: {error}", self.folder.display());
        write(&self.folder.join(NEXT), &snapshot).map_err(on_disk)?;
        let output = self.run_fleetctl(NEXT, &[])?;
        if !output.status.success() {
            return Err(String::from_utf8_lossy(&output.stderr).trim().into());
        }
        self.keep().map_err(on_disk)?;
        eprint!(
            "revision {}:\n{}",
            snapshot.revision,
            String::from_utf8_lossy(&output.stdout)
        );
        (self.applied, self.has_settings) = (Some(snapshot), true);
        Ok(())
    }

    /// Gives the last good settings to a fleet that has none. Any other fleet may have newer ones.
    pub(crate) fn restore(&mut self) {
        if !self.has_settings
            && let Ok(output) = self.run_fleetctl(GOOD, &["--expect", "0"])
        {
            self.has_settings = matches!(output.status.code(), Some(0 | 1));
        }
    }

    fn run_fleetctl(&self, name: &str, more: &[&str]) -> io::Result<Output> {
        let folder = self.folder.join(name);
        let why = format!("etcd revision {}", fs::read_to_string(folder.join(REVISION))?);
        let mut command = Command::new(&self.fleetctl);
        command
            .args(&self.options)
            .args(["settings", "apply", "--yes", "--why", &why]);
        command.args(more).arg(folder).output()
    }

    fn keep(&self) -> io::Result<()> {
        let (good, old) = (self.folder.join(GOOD), self.folder.join("previous"));
        // Only renames touch the good folder, so a crash never leaves half of it.
        ignore_missing(fs::remove_dir_all(&old))?;
        ignore_missing(fs::rename(&good, old))?;
        fs::rename(self.folder.join(NEXT), good)
    }
}

fn ignore_missing(result: io::Result<()>) -> io::Result<()> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

fn write(folder: &Path, snapshot: &Snapshot) -> io::Result<()> {
    ignore_missing(fs::remove_dir_all(folder))?;
    fs::create_dir(folder)?;
    let create = |name: &str, bytes: &[u8]| {
        let mut file = fs::File::create_new(folder.join(name))?;
        io::Write::write_all(&mut file, bytes)?;
        file.sync_all()
    };
    for (key, value) in &snapshot.files {
        create(&file_name(key), value)?;
    }
    create(REVISION, snapshot.revision.to_string().as_bytes())
}

/// A key can have any bytes, and must not name a hidden file or one outside the folder.
fn file_name(key: &[u8]) -> String {
    let escape = |byte: &u8| match byte.is_ascii_alphanumeric() || b"-_.".contains(byte) {
        true => char::from(*byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    format!("key-{}.toml", key.iter().map(escape).collect::<String>())
}
