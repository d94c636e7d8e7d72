//! Reads what Linux publishes in `/proc` and `/sys`. Errors name the file.

use std::fs;
use std::path::{Path, PathBuf};
use std::str::FromStr;

/// A privilege that lifts a limit, with its bit number.
#[derive(Clone, Copy)]
pub(super) enum Capability {
    IpcLock = 14,
    SysNice = 23,
}

/// This machine, or a copy of another machine's files.
pub(super) struct Host {
    root: PathBuf,
}

impl Host {
    pub(super) fn new(root: impl Into<PathBuf>) -> Self {
        Host { root: root.into() }
    }

    pub(super) fn is_this_machine(&self) -> bool {
        self.root == Path::new("/")
    }

    fn path(&self, file: &str) -> PathBuf {
        self.root.join(file.trim_start_matches('/'))
    }

    pub(super) fn exists(&self, file: &str) -> bool {
        self.path(file).exists()
    }

    pub(super) fn text(&self, file: &str) -> Result<String, String> {
        let bytes = fs::read(self.path(file)).map_err(|error| format!("{file}: {error}"))?;
        Ok(String::from_utf8_lossy(&bytes).trim().to_owned())
    }

    pub(super) fn value<T: FromStr>(&self, file: &str) -> Result<T, String> {
        let text = self.text(file)?;
        text.parse()
            .map_err(|_| format!("{file}: unexpected content {text:?}"))
    }

    pub(super) fn sysctl(&self, key: &str) -> Result<i64, String> {
        self.value(&format!("/proc/sys/{}", key.replace('.', "/")))
    }

    /// The paths in a folder, sorted. A missing folder is empty.
    pub(super) fn entries(&self, folder: &str) -> Vec<String> {
        let entries = fs::read_dir(self.path(folder)).into_iter().flatten().flatten();
        let mut paths: Vec<_> = entries
            .map(|entry| format!("{folder}/{}", entry.file_name().display()))
            .collect();
        paths.sort();
        paths
    }

    /// A column of the line that begins with `label`, counted from the end of the label.
    fn field(&self, file: &str, label: &str, column: usize) -> Result<String, String> {
        let text = self.text(file)?;
        let field = text
            .lines()
            .find_map(|line| line.strip_prefix(label)?.split_whitespace().nth(column));
        field
            .map(str::to_owned)
            .ok_or_else(|| format!("{file} has no line '{label}'"))
    }

    /// A hard limit of this process; `None` if unlimited.
    pub(super) fn hard_limit(&self, label: &str) -> Result<Option<u64>, String> {
        let file = "/proc/self/limits";
        match self.field(file, label, 1)?.as_str() {
            "unlimited" => Ok(None),
            text => text
                .parse()
                .map(Some)
                .map_err(|_| format!("{file}: unexpected limit {text:?}")),
        }
    }

    pub(super) fn has(&self, capability: Capability) -> bool {
        // The root of a rootless container shows all capabilities, but they lift none of these limits.
        let users = self.text("/proc/self/uid_map");
        let is_confined = users.is_ok_and(|map| map.split_whitespace().ne(["0", "0", "4294967295"]));
        let mask = self.field("/proc/self/status", "CapEff:", 0).unwrap_or_default();
        !is_confined && u64::from_str_radix(&mask, 16).is_ok_and(|mask| mask & (1 << capability as u8) != 0)
    }
}
