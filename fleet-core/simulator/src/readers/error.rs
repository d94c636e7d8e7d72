use std::fmt;

/// Where in a file something is written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Origin {
    /// The file, as the user names it.
    pub file: String,
    /// The number of the line, from 1.
    pub line: Option<usize>,
    /// The column in the line, in characters from 1.
    pub column: Option<usize>,
    /// The key, as a path: `tasks[3].due`.
    pub key: Option<String>,
}

impl Origin {
    /// Returns an origin that names `file` as a whole.
    pub fn file(file: impl fmt::Display) -> Self {
        Origin {
            file: file.to_string(),
            ..Origin::default()
        }
    }

    /// Returns this origin with the number of a line, from 1.
    #[must_use]
    pub fn line(mut self, line: usize) -> Self {
        self.line = Some(line);
        self
    }

    pub(crate) fn at(mut self, (line, column): (usize, usize)) -> Self {
        (self.line, self.column) = (Some(line), Some(column));
        self
    }

    /// Returns this origin with a key of the file.
    #[must_use]
    pub fn key(mut self, key: impl Into<String>) -> Self {
        self.key = Some(key.into());
        self
    }

    /// Returns an error that names this place in the file, with `message` as the reason.
    pub fn wrong(self, message: impl fmt::Display) -> ReadError {
        ReadError {
            file: self.file,
            line: self.line,
            column: self.column,
            key: self.key,
            message: message.to_string(),
        }
    }
}

/// A file that was refused: where, and why.
///
/// Displays as `file:line:column: key: message`; what is not known is left out.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReadError {
    /// The file, as the user or another file names it.
    pub file: String,
    /// The number of the line with the error, from 1.
    pub line: Option<usize>,
    /// The column of the error, in characters from 1.
    pub column: Option<usize>,
    /// The key, as a path: `tasks[3].due`.
    pub key: Option<String>,
    /// What is wrong, and where it helps, what to do.
    pub message: String,
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.file)?;
        if let Some(line) = self.line {
            write!(f, ":{line}")?;
            if let Some(column) = self.column {
                write!(f, ":{column}")?;
            }
        }
        f.write_str(": ")?;
        if let Some(key) = &self.key {
            write!(f, "{key}: ")?;
        }
        f.write_str(&self.message)
    }
}

impl std::error::Error for ReadError {}
