//! An installer made of three commands, for RAUC, Mender, containers and the like.

use std::path::Path;

use super::command::Hook;
use super::{Activation, Installer};

pub(super) struct Hooks {
    pub(super) version: Hook,
    pub(super) install: Hook,
    pub(super) revert: Hook,
}

impl Installer for Hooks {
    fn version(&mut self) -> Result<String, String> {
        self.version.run(&[])
    }

    fn install(&mut self, version: &str, file: &Path) -> Result<Activation, String> {
        self.install
            .run(&[("{version}", version), ("{file}", &file.to_string_lossy())])?;
        Ok(Activation::ByInstaller)
    }

    fn revert(&mut self, version: &str) -> Result<Activation, String> {
        self.revert.run(&[("{version}", version)])?;
        Ok(Activation::ByInstaller)
    }
}
