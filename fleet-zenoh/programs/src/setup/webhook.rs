//! Settings of webhooks.

use std::path::PathBuf;

use serde::Deserialize;

/// A table `[[webhook]]` of a settings file.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct WebhookTable {
    pub(crate) url: String,
    /// The file with the secret that signs the events.
    pub(crate) secret_file: PathBuf,
    /// A second secret that signs them, while receivers change over to the first.
    pub(crate) old_secret_file: Option<PathBuf>,
    /// The certificates to trust for HTTPS, in place of the public authorities.
    pub(crate) authority: Option<PathBuf>,
    /// The kinds of event to send. Without any: stops, ends and stranded loads.
    #[serde(default)]
    pub(crate) what: Vec<String>,
}
