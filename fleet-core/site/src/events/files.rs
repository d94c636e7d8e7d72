//! Numbered files in a folder: `RUN-PART.jsonl` and `RUN-PART.replay`, with `.enc` behind if encrypted.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use fleet_encryption::{Encryptor, Keys, Kind};

use super::Options;

pub(super) const EVENTS: &str = "jsonl";
pub(super) const RECORDING: &str = "replay";
/// Readers hold one whole file in memory.
const FILE_BYTES: u64 = 16 << 20;

#[derive(PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Part {
    pub(super) run: u32,
    pub(super) number: u32,
    pub(super) path: PathBuf,
    bytes: u64,
}

/// Returns the files with this extension, oldest first.
pub(super) fn list(folder: &Path, extension: &str) -> io::Result<Vec<Part>> {
    let part = |entry: fs::DirEntry| {
        let name = entry.file_name().into_string().ok()?;
        let (numbers, rest) = name.trim_end_matches(".enc").split_once('.')?;
        let (run, number) = numbers.split_once('-').filter(|_| rest == extension)?;
        Some(Part {
            run: run.parse().ok()?,
            number: number.parse().ok()?,
            path: entry.path(),
            bytes: entry.metadata().ok()?.len(),
        })
    };
    let mut parts: Vec<Part> = fs::read_dir(folder)?.flatten().filter_map(part).collect();
    parts.sort();
    Ok(parts)
}

/// Creates the folder, and returns a run number that no file there has.
pub(super) fn next_run(folder: &Path) -> Result<u32, String> {
    let last = || {
        fleet_files::durable::create_private_folder(folder)?;
        let parts = list(folder, EVENTS)?.into_iter().chain(list(folder, RECORDING)?);
        Ok(parts.map(|part| part.run).max().unwrap_or(0))
    };
    Ok(last().map_err(at(folder))?.saturating_add(1))
}

fn at(path: &Path) -> impl FnOnce(io::Error) -> String {
    move |error| format!("{}: {error}", path.display())
}

/// Writes the files of one run, and deletes old files to stay within a limit.
pub(super) struct Series {
    folder: PathBuf,
    keys: Keys,
    extension: &'static str,
    keep: u64,
    run: u32,
    created: u32,
    open: Option<(File, Encryptor)>,
    /// Bytes of this run.
    pub(super) written: u64,
}

impl Series {
    pub(super) fn new(options: &Options, extension: &'static str, keep: u64, run: u32) -> Self {
        Series {
            folder: options.folder.clone(),
            keys: options.keys.clone(),
            extension,
            keep,
            run,
            created: 0,
            open: None,
            written: 0,
        }
    }

    /// Returns whether the next write starts a file.
    pub(super) const fn is_between_files(&self) -> bool {
        self.open.is_none()
    }

    /// Appends `content`. The file ends when it is full, or after an error.
    pub(super) fn write(&mut self, content: &[u8]) -> Result<(), String> {
        self.append(content).map_err(at(&self.folder))
    }

    pub(super) fn close(self) -> Result<(), String> {
        self.open
            .map_or(Ok(()), |(file, _)| file.sync_data())
            .map_err(at(&self.folder))
    }

    fn append(&mut self, content: &[u8]) -> io::Result<()> {
        let (mut file, mut encryptor) = self.open.take().map_or_else(|| self.create(), Ok)?;
        let is_first = encryptor.written() == 0;
        let bytes = encryptor.encrypt(content);
        if let Err(error) = file.write_all(&bytes) {
            // On a full disk, every attempt would leave an empty file.
            if is_first && fs::remove_file(self.path(self.created)).is_ok() {
                self.created -= 1;
            }
            return Err(error);
        }
        self.written += bytes.len() as u64;
        if encryptor.written() >= self.file_bytes() {
            return file.sync_data();
        }
        self.open = Some((file, encryptor));
        Ok(())
    }

    fn create(&mut self) -> io::Result<(File, Encryptor)> {
        fleet_files::durable::create_private_folder(&self.folder)?;
        self.make_room()?;
        let encryptor = Encryptor::new(&self.keys, Kind::Log).map_err(io::Error::other)?;
        let file = OpenOptions::new()
            .write(true)
            .create_new(true)
            .open(self.path(self.created + 1))?;
        self.created += 1;
        Ok((file, encryptor))
    }

    fn make_room(&self) -> io::Result<()> {
        let parts = list(&self.folder, self.extension)?;
        // The last write of a file goes past its size, so leave room for two.
        let mut bytes = parts.iter().map(|part| part.bytes).sum::<u64>() + 2 * self.file_bytes();
        // A recording is useless without its first file.
        for unit in parts.chunk_by(|a, b| self.extension == RECORDING && a.run == b.run) {
            if bytes <= self.keep {
                break;
            }
            for part in unit.iter().rev() {
                fs::remove_file(&part.path)?;
                bytes -= part.bytes;
            }
        }
        Ok(())
    }

    pub(super) fn file_bytes(&self) -> u64 {
        FILE_BYTES.min(self.keep / 16)
    }

    fn path(&self, number: u32) -> PathBuf {
        let encrypted = self.keys.current_id().map_or("", |_| ".enc");
        self.folder.join(format!(
            "{:06}-{number:06}.{}{encrypted}",
            self.run, self.extension
        ))
    }
}
