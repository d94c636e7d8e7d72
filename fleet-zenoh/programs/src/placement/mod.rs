//! Site files, which describe machines and software, and a robot that follows their placement.

mod file;
mod follow;
pub(crate) mod service;
pub(crate) mod source;

use std::path::Path;

use fleet_core::placement::{Assignment, Placement, Site, solve};

pub(crate) use file::SiteFile;
pub(crate) use follow::Following;
pub use follow::{PlacementArgs, PlacementTable, connect};

use crate::Wrong;

/// A site with its placement.
#[derive(Debug)]
pub struct PlacedSite {
    /// The input of the solver. Services are components too.
    pub site: Site,
    /// Where each component of the site runs.
    pub placement: Placement,
    pub(crate) file: SiteFile,
    /// The site as one file, without includes.
    pub(crate) text: String,
}

impl PlacedSite {
    /// Reads and solves a site file. If there is no such file, `path` can be the name of a built-in pattern.
    ///
    /// # Errors
    /// Names the file, and the line or key that is wrong.
    pub fn open(path: &Path) -> Result<Self, Wrong> {
        let table = source::read(path)?;
        PlacedSite::of(table).map_err(|wrong| Wrong::new(path.display().to_string(), wrong))
    }

    /// Where each component runs while nothing is lost.
    pub(crate) fn planned(&self) -> impl Iterator<Item = &Assignment> {
        let decisions = self.placement.decisions.iter();
        decisions.map(|decision| &decision.assignment)
    }

    fn of(table: toml::Table) -> Result<Self, Wrong> {
        let text = table.to_string();
        let file = SiteFile::of(table)?;
        let site = file.site()?;
        let placement = solve(&site).map_err(|invalid| file.locate(invalid))?;
        Ok(PlacedSite {
            site,
            placement,
            file,
            text,
        })
    }
}
