//! From a file to a problem, by the reader of its format.

use std::path::Path;

use super::lengths::{MOST_IN_TABLE, Rounding};
use super::problem::Problem;
use super::taptc::Team;
use super::text::{self, ReadError, Wrong};
use super::{Format, Instance, mdvrp, pdptw, taptc, vrplib, vrptw};

impl Problem {
    /// Reads a problem from the file at `path`.
    ///
    /// # Errors
    /// What is wrong in which line, or which key is not read.
    pub fn read(path: &Path, format: Format, rounding: Rounding) -> Result<Self, ReadError> {
        Problem::of(path, &text::read(path)?, format, rounding)
    }

    /// It from the text of its file; robots that have a file of their own are read.
    pub(crate) fn of(path: &Path, text: &str, format: Format, rounding: Rounding) -> Result<Self, ReadError> {
        text::check_length(path, text.len() as u64)?;
        let team = match format {
            Format::Taptc => Some(Team::beside(path)?),
            _ => None,
        };
        let mut problem =
            Problem::parse(text, format, team.as_ref(), rounding).map_err(|error| error.of(path))?;
        problem.instance.name = text::name(path);
        Ok(problem.with_prizes_above_costs())
    }

    /// Reads a problem from `text`. The problem has no name. [`Format::Taptc`] needs `team`, as its robots
    /// are in a file of their own.
    ///
    /// # Errors
    /// What is wrong in which line, or which key is not read.
    pub fn parse(text: &str, format: Format, team: Option<&Team>, rounding: Rounding) -> Result<Self, Wrong> {
        let mut problem = match (format, team) {
            (Format::Mdvrp, _) => mdvrp::parse(text)?,
            (Format::Vrptw, _) => vrptw::parse(text)?.into(),
            (Format::Pdptw, _) => pdptw::parse(text)?.into(),
            (Format::Taptc, Some(team)) => taptc::parse(text, team)?.into(),
            (Format::Taptc, None) => return Err(Wrong::new(1, "is without its robots")),
            (Format::Vrplib, _) => vrplib::parse(text, rounding)?,
            (Format::Assign, _) => return Err(Wrong::new(1, "is a table of costs, which has no routes")),
        };
        // Of the families, only those of VRPLIB round, and their reader knows how.
        if rounding != Rounding::Family {
            problem.lengths.rounding = rounding;
        }
        let places = problem.instance.points.len();
        if places > MOST_IN_TABLE && !problem.lengths.are_straight() {
            let cause = problem.other_ways.unwrap_or_else(|| Wrong::new(1, "rounding"));
            let what = format!(
                "has {places} places; with {} at most {MOST_IN_TABLE} are read",
                cause.what
            );
            return Err(Wrong::new(cause.line, what));
        }
        Ok(problem)
    }

    /// The problem without its lengths, if the x and y of its places tell them.
    pub(crate) fn in_the_plane(self) -> Result<Instance, Wrong> {
        match self.other_ways {
            Some(Wrong { line, what }) => Err(Wrong::new(
                line,
                format!(
                    "{what} is not read here, where ways are straight lines in a plane: `solve` reads it"
                ),
            )),
            None => Ok(self.instance),
        }
    }
}

impl Instance {
    /// Reads a problem from the file at `path`.
    ///
    /// # Errors
    /// What is wrong in which line. A file whose ways are not straight needs [`Problem::read`].
    pub fn read(path: &Path, format: Format) -> Result<Self, ReadError> {
        let problem = Problem::read(path, format, Rounding::None)?;
        problem.in_the_plane().map_err(|error| error.of(path))
    }

    /// Reads a problem from `text`. The problem has no name. [`Format::Taptc`] needs `team`, as its robots
    /// are in a file of their own.
    ///
    /// # Errors
    /// What is wrong in which line. A text whose ways are not straight needs [`Problem::parse`].
    pub fn parse(text: &str, format: Format, team: Option<&Team>) -> Result<Self, Wrong> {
        Problem::parse(text, format, team, Rounding::None)?.in_the_plane()
    }
}
