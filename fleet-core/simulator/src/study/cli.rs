//! How a program reads numbers, prints and writes its results, and ends.

use std::io::{self, Write};
use std::ops::RangeBounds;
use std::path::Path;
use std::process::ExitCode;

use clap::builder::RangedU64ValueParser;
use serde::Serialize;

use crate::program::errln;

/// Why a program cannot go on, in words for its user.
pub type Failure = Box<dyn std::error::Error>;

/// Returns the code with which a program ends. A failure is printed, and has the code 1.
pub fn exit_code(outcome: Result<ExitCode, Failure>) -> ExitCode {
    outcome.unwrap_or_else(|error| {
        errln!("error: {error}");
        ExitCode::FAILURE
    })
}

/// Returns the parser of a count from 1 to `most`.
pub fn up_to<T: TryFrom<u64>>(most: u64) -> RangedU64ValueParser<T> {
    RangedU64ValueParser::new().range(1..=most)
}

/// Reads a number within `range`, which the error describes in these `words`.
pub fn number_in(text: &str, range: impl RangeBounds<f64>, words: &str) -> Result<f64, String> {
    match text.parse() {
        Ok(number) if range.contains(&number) => Ok(number),
        Ok(_) => Err(format!("{text} is not from {words}")),
        Err(_) => Err(format!("'{text}' is not a number")),
    }
}

/// Prints `text` to the standard output. Control characters from files are spelt out.
pub fn print(text: &str) -> io::Result<()> {
    match write!(io::stdout(), "{}", fleet_files::text::printable(text)) {
        // A reader such as `head` may close the pipe early.
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        other => other,
    }
}

/// Writes a file. The error names it.
pub fn write(path: &Path, text: &str) -> Result<(), String> {
    std::fs::write(path, text).map_err(|error| format!("{}: {error}", path.display()))
}

/// Writes `results` to a file as indented JSON.
pub fn write_json(path: &Path, results: &impl Serialize) -> Result<(), Failure> {
    Ok(write(path, &(serde_json::to_string_pretty(results)? + "\n"))?)
}
