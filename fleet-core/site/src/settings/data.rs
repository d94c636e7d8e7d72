//! Where a program keeps its data.
//!
//! A relative folder lies beside the settings file, so that the working folder does not matter. Version 0.1 counted from the
//! working folder. Data that is there is still used, and a note beside the settings file leads later starts to it.

use std::fs;
use std::path::{self, Path, PathBuf};

use fleet_files::durable;

use crate::Wrong;

/// The data folder of settings that name none.
pub(super) const DEFAULT: &str = "fleet-data";

/// How the data folder was named, which says where else a program's data may be.
#[derive(Clone, Debug, Default)]
pub(super) struct Origin {
    /// The folder of the settings file, if there is one.
    pub(super) beside: Option<PathBuf>,
    /// The data folder as it was written.
    pub(super) written: Option<PathBuf>,
    /// Whether a flag or the program has named the folder, and not the file.
    pub(super) is_given: bool,
}

impl Origin {
    /// The data folder that the settings mean.
    pub(super) fn folder(&self) -> PathBuf {
        match &self.beside {
            Some(beside) if !self.is_given => beside.join(self.written()),
            _ => self.written().to_owned(),
        }
    }

    fn written(&self) -> &Path {
        self.written.as_deref().unwrap_or(Path::new(DEFAULT))
    }

    /// The folder that the same settings meant to version 0.1, if that is another one.
    pub(super) fn former(&self) -> Option<PathBuf> {
        let former = path::absolute(self.written()).ok()?;
        (!is_same(&former, &self.folder()) && former.is_dir()).then_some(former)
    }

    /// Returns the folder that has the program's `own` file, if that is not the one that the settings mean.
    pub(super) fn find(&self, own: &str) -> Result<Option<PathBuf>, Wrong> {
        let (folder, has_own) = (self.folder(), |folder: &PathBuf| folder.join(own).exists());
        let note = folder.join(format!("{}.elsewhere", own.replace('/', ".")));
        let noted = fs::read_to_string(&note).ok();
        let noted = noted.map(|text| PathBuf::from(text.trim_end_matches('\n')));
        let places = [Some(folder.clone()), noted.clone(), self.former()];
        let mut found = places.into_iter().flatten().filter(has_own);
        let Some(first) = found.next() else {
            if let Some(noted) = noted {
                let why = format!(
                    "{own} was last in {}, and is gone: bring it back, or delete {} to start without it",
                    noted.display(),
                    note.display()
                );
                return Err(Wrong::new("data", why));
            }
            let mut others = self.others().chain(self.named_before(own));
            return others.find(has_own).map_or(Ok(None), |other| {
                let why = format!(
                    "{} has no {own}, but {} has. To go on with that data, {}. To start without it, move it away",
                    absolute(&folder).display(),
                    absolute(&other).display(),
                    self.advice(&other)
                );
                Err(Wrong::new("data", why))
            });
        };
        if let Some(second) = found.find(|second| !is_same(second, &first)) {
            let why = format!(
                "both {} and {} have a {own}. Move the outdated one away, or name the right one: {}",
                absolute(&first).display(),
                second.display(),
                self.advice(&second)
            );
            return Err(Wrong::new("data", why));
        }
        if first == folder {
            return Ok(None);
        }
        if noted.as_ref() != Some(&first) {
            // Where no note can be written, no later start can begin a new journal either.
            let text = format!("{}\n", first.display());
            let _ = durable::create_private_folder(&folder).and_then(|()| durable::replace(&note, text));
        }
        Ok(Some(first))
    }

    /// The folders in which a mistake would leave the data behind. A flag with a full path is no such mistake.
    fn others(&self) -> impl Iterator<Item = PathBuf> {
        let beside = self.beside.clone().unwrap_or_default();
        let others = match self.is_given {
            true => vec![beside.join(self.written())],
            false => vec![beside.join(DEFAULT), DEFAULT.into(), beside.join("."), ".".into()],
        };
        others.into_iter()
    }

    /// If no folder is named now, the folders nearby that were named at an earlier start. One that a person has moved aside
    /// or copied since does not count.
    fn named_before(&self, own: &str) -> impl Iterator<Item = PathBuf> {
        let parents = [self.beside.clone().unwrap_or_default().join("."), ".".into()];
        let parents = parents.into_iter().filter(|_| self.written.is_none());
        let nearby = parents.flat_map(|parent| fs::read_dir(parent).into_iter().flatten().flatten());
        nearby.map(|entry| entry.path()).filter(move |folder| {
            fs::read_to_string(place_note(folder, own))
                .is_ok_and(|place| is_same(place.trim_end().as_ref(), folder))
        })
    }

    /// Writes down where a named `folder` is, so that a start without the name finds it.
    pub(super) fn note_place(&self, folder: &Path, own: &str) {
        let (note, place) = (
            place_note(folder, own),
            format!("{}\n", absolute(folder).display()),
        );
        if self.written.is_some() && fs::read_to_string(&note).ok().as_ref() != Some(&place) {
            // The journal says why a folder cannot be written.
            let _ = durable::replace(&note, place);
        }
    }

    /// Says how to name `folder` for good.
    pub(super) fn advice(&self, folder: &Path) -> String {
        match self.is_given || self.beside.is_none() {
            true => format!("give --data {}", absolute(folder).display()),
            false => format!("write `data = {:?}` in the settings file", absolute(folder)),
        }
    }
}

fn place_note(folder: &Path, own: &str) -> PathBuf {
    folder.join(format!("{}.place", own.replace('/', ".")))
}

fn absolute(path: &Path) -> PathBuf {
    path::absolute(path).unwrap_or_else(|_| path.to_owned())
}

fn is_same(one: &Path, other: &Path) -> bool {
    let real = |path: &Path| path.canonicalize().unwrap_or_else(|_| absolute(path));
    real(one) == real(other)
}
