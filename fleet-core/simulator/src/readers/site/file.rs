use std::path::Path;

use fleet_site::Wrong;
use fleet_site::settings::{Settings, SettingsFile};

use crate::readers::{Origin, ReadError, Source};
use crate::scenario::origin_of;

/// A settings file that knows where each key is written.
pub(super) struct File {
    pub(super) source: Source,
    pub(super) written: SettingsFile,
    pub(super) settings: Settings,
}

impl File {
    pub(super) fn read(path: &Path) -> Result<Self, ReadError> {
        let source = Source::open(path)?;
        let written =
            SettingsFile::read(path).map_err(|wrong| source.origin().wrong(wrong.message.trim_end()))?;
        let settings = Settings::of(written.clone())
            .map_err(|wrong| origin_of(&source, &wrong.field).wrong(wrong.message))?;
        Ok(File {
            source,
            written,
            settings,
        })
    }

    pub(super) fn origin(&self, key: &str) -> Origin {
        origin_of(&self.source, key)
    }

    pub(super) fn wrong(&self, wrong: Wrong) -> ReadError {
        self.origin(&wrong.field).wrong(wrong.message)
    }
}
