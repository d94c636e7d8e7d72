//! Kubernetes and Compose files for a placement.

mod body;
mod certificates;
mod compose;
mod kubernetes;
mod pod;
mod security;
mod warnings;
mod workload;
mod yaml;

use std::collections::BTreeMap;

use crate::Wrong;
use crate::placement::PlacedSite;
use workload::Deployment;

/// The first line of each file.
pub(crate) const HEADER: &str =
    "# Written by `fleetctl manifests`, which replaces this file. Change the site file instead.\n";

/// The content of files, by relative path.
pub type Files = BTreeMap<String, String>;

/// Returns all files for `site`. `overrides` replace keys of the site's table `settings`.
///
/// # Errors
/// If something has no machine, or a setting is wrong.
pub fn render(site: &PlacedSite, overrides: toml::Table) -> Result<Files, Wrong> {
    Ok(files(&Deployment::new(site, overrides, false)?))
}

/// Returns the files and the warnings. With `programs_only`, the services of other images are left out.
pub(crate) fn render_and_check(
    site: &PlacedSite,
    overrides: toml::Table,
    programs_only: bool,
) -> Result<(Files, Vec<String>), Wrong> {
    let deployment = Deployment::new(site, overrides, programs_only)?;
    Ok((files(&deployment), warnings::of(&deployment)))
}

fn files(deployment: &Deployment<'_>) -> Files {
    let mut files = kubernetes::files(deployment);
    files.extend(compose::files(deployment));
    files.extend(certificates::files(deployment));
    for folder in ["kubernetes/base", "compose/config"] {
        files.insert(format!("{folder}/site.toml"), deployment.site.text.clone());
    }
    files.values_mut().for_each(|text| text.insert_str(0, HEADER));
    files
}
