//! The versions that `demo --update` rolls out.

use std::fs;
use std::path::{Path, PathBuf};

use crate::update::{at, signature, symlink};

pub(super) const KEY: &str = "signing.key";
pub(super) const FIRST: &str = "initial";
pub(super) const BAD: &str = "2.0";
pub(super) const GOOD: &str = "2.1";

/// The folder with the signing key, the versions, and each robot's link and settings.
#[derive(Clone)]
pub(super) struct Releases(pub(super) PathBuf);

impl Releases {
    /// Writes the versions of `program`.
    pub(super) fn create(folder: &Path, program: &Path) -> Result<Self, String> {
        let folder = std::path::absolute(folder.join("releases")).map_err(at(folder))?;
        fs::create_dir(&folder).map_err(at(&folder))?;
        signature::generate(&folder.join(KEY))?;
        let permissions = fs::metadata(program).map_err(at(program))?.permissions();
        let quoted = program.to_string_lossy().replace('\'', r"'\''");
        for (version, result) in [(FIRST, "OK"), (BAD, "ERROR"), (GOOD, "OK")] {
            let script = format!(
                "#!/bin/sh\n# version {version}\nexport SELF_TEST={result}\nexec '{quoted}' \"$@\"\n"
            );
            let path = folder.join(version);
            fs::write(&path, script)
                .and_then(|()| fs::set_permissions(&path, permissions.clone()))
                .map_err(at(&path))?;
        }
        Ok(Releases(folder))
    }

    /// Installs the first version for the robot `name`. Returns its program and its settings.
    pub(super) fn install(&self, name: &str, shared: &Path) -> Result<(PathBuf, PathBuf), String> {
        let (link, settings) = (self.0.join(name), self.0.join(format!("{name}.toml")));
        symlink(FIRST, &link).map_err(at(&link))?;
        let [source, program] =
            [&self.0, &link].map(|path| toml::Value::from(path.to_string_lossy().as_ref()));
        let text = format!(
            "{}\n[update]\nkeys = ['{}']\nsource = {source}\nprogram = {program}\n\n\
             [health.checks.self-test]\ncommand = ['printenv', 'SELF_TEST']\nstale_after = 60\n",
            signature::read_text(shared)?,
            signature::public_key(&self.0.join(KEY))?
        );
        fs::write(&settings, text).map_err(at(&settings))?;
        Ok((link, settings))
    }
}
