//! Reads the event log, and finds damage.

use std::fmt::Display;
use std::fs::File;
use std::io::Read;
use std::path::Path;

use fleet_encryption::{End, Keys, Kind, decrypt};

use super::files::{self, EVENTS};
use super::line::{FORMAT, Header, Line};

/// No writer makes a larger file.
const MAX_FILE: u64 = 512 << 20;

/// Why a log or a recording was not read. Each text names the file.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ReadError {
    /// The file is missing, of another kind or format, or needs another key.
    #[error("{0}")]
    Unreadable(String),
    /// Bytes have changed or are missing.
    #[error("{0}")]
    Damaged(String),
    /// The recording is intact, and the replayed node decides differently.
    #[error("{0}")]
    Diverged(String),
}

pub(super) fn unreadable(path: &Path, why: impl Display) -> ReadError {
    ReadError::Unreadable(format!("{}: {why}", path.display()))
}

/// Passes each intact line of a folder, or of one file, to `each`. Returns the damage that was found and skipped.
///
/// # Errors
/// If there is no log, or a file cannot be read or decrypted.
pub fn read(path: &Path, keys: &Keys, mut each: impl FnMut(Line)) -> Result<Vec<String>, ReadError> {
    if path.is_file() {
        return read_file(path, keys, &mut each);
    }
    let parts = files::list(path, EVENTS).map_err(|error| unreadable(path, error))?;
    if parts.is_empty() {
        return Err(unreadable(
            path,
            "has no event log: name the data folder of an orchestrator that ran without --events=false",
        ));
    }
    let gaps = parts
        .windows(2)
        .filter(|pair| pair[0].run == pair[1].run && pair[1].number - pair[0].number > 1);
    let mut damage: Vec<String> = gaps
        .map(|pair| format!("{}: the next file is missing", pair[0].path.display()))
        .collect();
    // A running orchestrator may delete its oldest file meanwhile.
    for part in parts.iter().filter(|part| part.path.exists()) {
        damage.extend(read_file(&part.path, keys, &mut each)?);
    }
    Ok(damage)
}

/// Returns the site's time zone, if the latest file of a log names one.
pub fn zone(path: &Path, keys: &Keys) -> Option<String> {
    let file = match path.is_file() {
        true => path.to_owned(),
        false => files::list(path, EVENTS).ok()?.pop()?.path,
    };
    let (content, _) = load(&file, keys).ok()?;
    let header: Header = serde_json::from_slice(content.split(|byte| *byte == b'\n').next()?).ok()?;
    header.zone
}

fn read_file(path: &Path, keys: &Keys, each: &mut impl FnMut(Line)) -> Result<Vec<String>, ReadError> {
    let (content, damage) = load(path, keys)?;
    let (mut chain, mut bad) = (0, Vec::new());
    for (text, number) in content.split_inclusive(|byte| *byte == b'\n').zip(1_u64..) {
        if number == 1 {
            check_format(path, text)?;
        }
        // A copy may have been made with Windows' line breaks.
        let unix = text.strip_suffix(b"\r\n").map(|text| [text, b"\n"].concat());
        match Line::read(unix.as_deref().unwrap_or(text), &mut chain) {
            Some(line) => each(line),
            None if is_unfinished(text) => {}
            None => bad.push(number),
        }
    }
    let lines = bad.first().map(|first| {
        format!(
            "{}:{first}: the line is damaged or is no event; {} skipped in this file",
            path.display(),
            bad.len()
        )
    });
    Ok(lines.into_iter().chain(damage).collect())
}

/// Whether the writer was killed in this line, or is still writing it.
fn is_unfinished(text: &[u8]) -> bool {
    !text.ends_with(b"\n")
        && serde_json::from_slice::<serde_json::Value>(text).map_or_else(|error| error.is_eof(), |_| true)
}

fn check_format(path: &Path, first_line: &[u8]) -> Result<(), ReadError> {
    let header: serde_json::Value = serde_json::from_slice(first_line).unwrap_or_default();
    match header["format"].as_u64() {
        Some(format) if format > FORMAT.into() => Err(unreadable(
            path,
            format!("has format {format}: use a newer release"),
        )),
        _ => Ok(()),
    }
}

/// Returns the decrypted content of a file up to any damage, and the damage.
pub(super) fn load(path: &Path, keys: &Keys) -> Result<(Vec<u8>, Option<String>), ReadError> {
    let mut file = File::open(path).map_err(|error| unreadable(path, error))?;
    if file.metadata().is_ok_and(|metadata| metadata.len() > MAX_FILE) {
        return Err(unreadable(
            path,
            "has more than 512 MiB, so it is no part of an event log",
        ));
    }
    let mut bytes = Vec::new();
    file.read_to_end(&mut bytes)
        .map_err(|error| unreadable(path, error))?;
    let read = decrypt(keys, Kind::Log, bytes)
        .map_err(|error| unreadable(path, format!("{error} to --key-file or FLEET_KEY")))?;
    let is_damaged = !matches!(read.end, End::Whole | End::Cut);
    Ok((read.content, is_damaged.then(|| damaged_at(path, read.offset))))
}

pub(super) fn damaged_at(path: &Path, offset: usize) -> String {
    format!(
        "{}: damaged in the record that starts at byte {offset}",
        path.display()
    )
}
