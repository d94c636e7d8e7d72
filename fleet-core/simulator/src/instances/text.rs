//! Lines of numbers, with errors that name the line.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::iter::Peekable;
use std::path::{Path, PathBuf};

use fleet_core::Load;
use fleet_files::text;

/// Files beyond this size are not read.
const LONGEST: u64 = 64 << 20;

/// Why a file was not read.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// The file cannot be opened, or is too long.
    #[error("{path}: {error}")]
    Io {
        /// The path of the file.
        path: PathBuf,
        /// Why the file was not read.
        error: io::Error,
    },
    /// A line of the file does not fit the format.
    #[error("{path}:{line}: {what}")]
    Line {
        /// The path of the file.
        path: PathBuf,
        /// The number of the wrong line, from 1.
        line: usize,
        /// What the format expects in that line.
        what: String,
    },
    /// It is in none of the formats.
    #[error(
        "{0}: is in none of the formats that are read: those of Solomon, Cordeau, Li & Lim, VRPLIB, OR-Library, and robots \
         with deadlines"
    )]
    Format(PathBuf),
}

impl ReadError {
    pub(super) fn format(path: &Path) -> Self {
        ReadError::Format(path.to_path_buf())
    }
}

/// What is wrong with a text.
#[derive(Clone, PartialEq, Debug, thiserror::Error)]
#[error("line {line}: {what}")]
pub struct Wrong {
    /// The number of the wrong line, from 1.
    pub line: usize,
    /// What the format expects in that line.
    pub what: String,
}

impl Wrong {
    pub(super) fn new(line: usize, what: impl Into<String>) -> Self {
        Wrong {
            line,
            what: what.into(),
        }
    }

    pub(super) fn of(self, path: &Path) -> ReadError {
        ReadError::Line {
            path: path.to_path_buf(),
            line: self.line,
            what: self.what,
        }
    }
}

pub(super) fn read(path: &Path) -> Result<String, ReadError> {
    let wrong = |error| ReadError::Io {
        path: path.to_path_buf(),
        error,
    };
    check_length(path, fs::metadata(path).map_err(wrong)?.len())?;
    let text = text::decode(&fs::read(path).map_err(wrong)?);
    text.map(|text| text.text)
        .map_err(|error| wrong(io::Error::other(error)))
}

/// Whether a file of this many bytes is still read.
pub(super) fn check_length(path: &Path, length: u64) -> Result<(), ReadError> {
    if length <= LONGEST {
        return Ok(());
    }
    Err(ReadError::Io {
        path: path.to_path_buf(),
        error: io::Error::other(format!("has {length} bytes, more than {LONGEST}")),
    })
}

/// The name of a problem: that of its file.
pub(super) fn name(path: &Path) -> String {
    let name = path.file_stem().unwrap_or_default();
    name.to_string_lossy().into_owned()
}

/// A number that can be reckoned with.
pub(super) fn number(line: usize, word: &str, what: &str) -> Result<f64, Wrong> {
    let number = word.parse::<f64>().ok().filter(|number| number.is_finite());
    let Some(number) = number else {
        return Err(Wrong::new(
            line,
            format!("{word} is no number; {what} belongs here"),
        ));
    };
    if number.abs() > GREATEST {
        return Err(Wrong::new(
            line,
            format!("{word} is beyond {GREATEST}; {what} belongs here"),
        ));
    }
    Ok(number)
}

/// That a line of words has no value, which might limit the solution.
pub(super) fn check_heading(line: usize, text: &str) -> Result<(), Wrong> {
    let mut words = text.split(|letter: char| letter.is_whitespace() || ":=".contains(letter));
    if !words.any(|word| word.parse::<f64>().is_ok_and(f64::is_finite)) {
        return Ok(());
    }
    let text: String = text.chars().take(40).collect();
    let what = format!("'{text}' is not read, and may limit the solution: remove it if it does not");
    Err(Wrong::new(line, what))
}

/// The lines that are not empty, one after the other, up to `EOF`.
pub(super) struct Lines<'a> {
    lines: Peekable<Box<dyn Iterator<Item = (usize, &'a str)> + 'a>>,
    last: usize,
}

impl<'a> Lines<'a> {
    pub(super) fn of(text: &'a str) -> Self {
        let lines = text.lines().enumerate().map(|(k, line)| (k + 1, line.trim()));
        let lines = lines.take_while(|(_, line)| !line.eq_ignore_ascii_case("EOF"));
        let lines: Box<dyn Iterator<Item = _>> = Box::new(lines.filter(|(_, line)| !line.is_empty()));
        Lines {
            lines: lines.peekable(),
            last: 0,
        }
    }

    /// Whether the next line begins with a number.
    pub(super) fn is_number(&mut self) -> bool {
        let word = self
            .lines
            .peek()
            .and_then(|(_, line)| line.split_whitespace().next());
        word.is_some_and(|word| word.parse::<f64>().is_ok())
    }

    /// Passes over headings, however many lines they have.
    pub(super) fn skip_headings(&mut self) -> Result<(), Wrong> {
        while self.lines.peek().is_some() && !self.is_number() {
            let (line, text) = self.text("a heading")?;
            check_heading(line, text)?;
        }
        Ok(())
    }

    /// The next line, if there is one.
    pub(super) fn next_text(&mut self) -> Option<(usize, &'a str)> {
        self.lines.next()
    }

    pub(super) fn text(&mut self, what: &str) -> Result<(usize, &'a str), Wrong> {
        let next = self.lines.next();
        let (line, text) =
            next.ok_or_else(|| Wrong::new(self.last + 1, format!("ends here; {what} should follow")))?;
        self.last = line;
        Ok((line, text))
    }

    /// The numbers of the next line: `count` of them at least.
    pub(super) fn numbers(&mut self, count: usize, what: &str) -> Result<Numbers, Wrong> {
        let (line, text) = self.text(what)?;
        Numbers::of(line, text, count, what)
    }

    /// The next line, if there is one.
    pub(super) fn more(&mut self, count: usize, what: &str) -> Option<Result<Numbers, Wrong>> {
        let (line, text) = self.lines.next()?;
        self.last = line;
        Some(Numbers::of(line, text, count, what))
    }
}

/// The numbers of one line.
pub(super) struct Numbers {
    pub(super) line: usize,
    values: Vec<f64>,
}

impl Numbers {
    fn of(line: usize, text: &str, count: usize, what: &str) -> Result<Self, Wrong> {
        let numbers = text.split_whitespace().map(|word| number(line, word, what));
        let values = numbers.collect::<Result<Vec<f64>, Wrong>>()?;
        if values.len() < count {
            let found = values.len();
            return Err(Wrong::new(
                line,
                format!("has {found} numbers; {what} has {count}"),
            ));
        }
        Ok(Numbers { line, values })
    }

    /// An error in this line.
    pub(super) fn wrong(&self, what: impl Into<String>) -> Wrong {
        Wrong::new(self.line, what)
    }

    /// That this line does not bring the tasks to more than are read.
    pub(super) fn check_room(&self, tasks: usize) -> Result<(), Wrong> {
        match tasks > MOST as usize {
            true => Err(self.wrong(format!("is beyond the {MOST} tasks that are read"))),
            false => Ok(()),
        }
    }

    /// The capacity of a robot.
    pub(super) fn capacity(&self, amount: f64) -> Result<Load, Wrong> {
        Load::capacity(&[amount]).map_err(|error| self.wrong(error.to_string()))
    }

    /// That there are this many numbers. A further one might limit the solution.
    pub(super) fn has(&self, count: usize, what: &str) -> Result<(), Wrong> {
        let found = self.values.len();
        match found == count {
            true => Ok(()),
            false => Err(self.wrong(format!("has {found} numbers; a line of {what} has {count}"))),
        }
    }

    /// That the line of a depot has zero in these columns: those of a demand and of a service time.
    pub(super) fn is_idle(&self, columns: &[usize]) -> Result<(), Wrong> {
        let mut values = columns.iter().filter_map(|k| self.values.get(*k));
        match values.find(|value| **value != 0.0) {
            Some(value) => Err(self.wrong(format!(
                "is the line of a depot, whose demand and service time must be 0, not {value}"
            ))),
            None => Ok(()),
        }
    }

    /// The demand of a task that has one stop.
    pub(super) fn demand(&self, k: usize) -> Result<Load, Wrong> {
        if self.at(k) < 0.0 {
            return Err(self.wrong("its demand must not be negative"));
        }
        Load::new(&[self.at(k)]).map_err(|error| self.wrong(error.to_string()))
    }

    pub(super) fn len(&self) -> usize {
        self.values.len()
    }

    pub(super) fn at(&self, k: usize) -> f64 {
        self.values[k]
    }

    /// A number that must be whole and not negative, and at most `most`.
    pub(super) fn count(&self, k: usize, what: &str, most: u32) -> Result<u32, Wrong> {
        let value = self.values[k];
        if value.fract() == 0.0 && (0.0..=f64::from(most)).contains(&value) {
            return Ok(value as u32);
        }
        Err(self.wrong(format!(
            "{value} is no {what}: it must be whole, from 0 to {most}"
        )))
    }
}

/// Numbers of tasks, none of which may be there twice.
#[derive(Default)]
pub(super) struct Once(BTreeSet<u32>);

impl Once {
    /// The number at the beginning of `line`.
    pub(super) fn number(&mut self, line: &Numbers) -> Result<u32, Wrong> {
        let number = line.count(0, "number of a task", u32::MAX - 1)?;
        match self.0.insert(number) {
            true => Ok(number),
            false => Err(line.wrong(format!("task {number} is there twice"))),
        }
    }
}

/// Greater numbers are not read: what is added to them is lost to rounding.
const GREATEST: f64 = 1e9;
/// The most robots, and the most tasks, that are read.
pub(super) const MOST: u32 = 20_000;
/// The most rows of an assignment that are read.
pub(super) const MOST_ASSIGNED: u32 = 20_000;
