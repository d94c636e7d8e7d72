//! A service that speaks S3.

use std::sync::Arc;
use std::time::Duration;

use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey};
use object_store::{ClientOptions, ObjectStore, RetryConfig};

/// The ways to give credentials, each with the settings that it needs.
const CREDENTIALS: [&[AmazonS3ConfigKey]; 5] = {
    use AmazonS3ConfigKey as Key;
    [
        &[Key::AccessKeyId, Key::SecretAccessKey],
        &[Key::WebIdentityTokenFile, Key::RoleArn],
        &[Key::ContainerCredentialsRelativeUri],
        &[
            Key::ContainerCredentialsFullUri,
            Key::ContainerAuthorizationTokenFile,
        ],
        &[Key::MetadataEndpoint],
    ]
};

/// The bucket, set up by those of the variables that the crate `object_store` knows.
pub(super) fn store(
    bucket: &str,
    within: Duration,
    variables: impl IntoIterator<Item = (String, String)>,
) -> Result<Arc<dyn ObjectStore>, Box<dyn std::error::Error>> {
    // The one that Zenoh's TLS takes too. If somebody has chosen already that one is taken.
    #[expect(deprecated, reason = "Zenoh's links are tied to `ring`")]
    let _ = rustls::crypto::ring::default_provider().install_default();
    let client = ClientOptions::new()
        .with_timeout(within)
        .with_connect_timeout(within);
    // The forwarder tries again by itself, and says so.
    let retry = RetryConfig {
        max_retries: 0,
        ..RetryConfig::default()
    };
    let mut builder = AmazonS3Builder::new().with_client_options(client);
    for (name, value) in variables {
        if name.starts_with("AWS_")
            && !value.is_empty()
            && let Ok(key) = name.to_ascii_lowercase().parse::<AmazonS3ConfigKey>()
        {
            builder = builder.with_config(key, value);
        }
    }
    // Without credentials, `object_store` would ask a cloud's metadata service at each write, and time out.
    if !has_credentials(&builder) {
        return Err("the keys are missing: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. For the role of a cloud machine \
             set AWS_METADATA_ENDPOINT, and for an open bucket AWS_SKIP_SIGNATURE=true".into());
    }
    let store = builder.with_bucket_name(bucket).with_retry(retry).build()?;
    Ok(Arc::new(store))
}

fn has_credentials(builder: &AmazonS3Builder) -> bool {
    let is_set = |key| builder.get_config_value(key).is_some();
    let skips = builder
        .get_config_value(&AmazonS3ConfigKey::SkipSignature)
        .unwrap_or_default();
    let is_open = ["1", "true", "on", "yes", "y"].contains(&skips.to_ascii_lowercase().as_str());
    is_open || CREDENTIALS.iter().any(|keys| keys.iter().all(is_set))
}
