//! Where the event logs are.

use std::path::PathBuf;

use crate::setup::Settings;

/// Replaces each data folder by the logs in it.
pub(super) fn logs(given: &[PathBuf], settings: &Settings) -> Vec<PathBuf> {
    let mut logs = Vec::new();
    for path in given
        .iter()
        .chain(given.is_empty().then_some(&settings.data_to_read()))
    {
        let inside = path
            .read_dir()
            .into_iter()
            .flatten()
            .flatten()
            .map(|entry| entry.path());
        let inside: Vec<_> = inside
            .filter(|path| path.extension().is_some_and(|end| end == "events"))
            .collect();
        logs.extend(if inside.is_empty() {
            vec![path.clone()]
        } else {
            inside
        });
    }
    logs.sort();
    logs.dedup();
    logs
}
