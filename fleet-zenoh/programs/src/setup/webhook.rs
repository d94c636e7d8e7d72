//! Settings of webhooks.

use std::path::PathBuf;

use serde::Deserialize;

/// A table `[[webhook]]` of a settings file.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct WebhookTable {
    /// Where the leader posts events. This key must be given.
    pub(crate) url: String,
    /// The file with the secret that signs the events. It holds 24 or more random bytes in Base64, optionally after
    /// `whsec_`. This key must be given.
    pub(crate) secret_file: PathBuf,
    /// The file with a second secret that also signs, while the receiver changes over to the first.
    pub(crate) old_secret_file: Option<PathBuf>,
    /// The PEM file of the receiver's certificate authority, if that is not public. It replaces the public authorities.
    pub(crate) authority: Option<PathBuf>,
    /// The *kinds of events* (see `docs/src/interfaces.md#task-events`) to send. By default, the leader sends stops,
    /// ends and stranded loads.
    #[serde(default)]
    pub(crate) what: Vec<String>,
}
