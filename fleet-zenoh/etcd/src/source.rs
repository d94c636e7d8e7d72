//! Reads and watches a prefix in etcd.
//!
//! The client does not notice a silent server, and does not resume a watch. So a watch only says when to read, and each
//! read takes all keys at one revision. That also covers a compaction, and a restored backup with a lower revision.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use etcd_client::{Certificate, Client, ConnectOptions, GetOptions, Identity, TlsOptions, WatchOptions};
use tokio::time::timeout;

use crate::Error;

/// How long a read may take, and how long a silent watch is trusted.
const PATIENCE: Duration = Duration::from_secs(3);

/// How to reach etcd. The variables are those of `etcdctl`.
#[derive(clap::Args)]
pub(crate) struct EtcdArgs {
    /// The servers, such as http://etcd-1:2379,http://etcd-2:2379
    #[arg(
        long,
        env = "ETCDCTL_ENDPOINTS",
        required = true,
        value_delimiter = ',',
        value_name = "URLS"
    )]
    endpoints: Vec<String>,
    /// What the keys of the settings begin with
    #[arg(long, default_value = "/fleet/settings/")]
    prefix: String,
    /// The certificate of etcd's authority; turns TLS on
    #[arg(long, env = "ETCDCTL_CACERT", value_name = "FILE")]
    cacert: Option<PathBuf>,
    /// The certificate of this client
    #[arg(long, env = "ETCDCTL_CERT", value_name = "FILE", requires_all = ["cacert", "key"])]
    cert: Option<PathBuf>,
    /// The private key of this client
    #[arg(long, env = "ETCDCTL_KEY", value_name = "FILE", requires = "cert")]
    key: Option<PathBuf>,
    /// A user of etcd
    #[arg(
        long,
        env = "ETCDCTL_USER",
        hide_env_values = true,
        value_name = "NAME[:PASSWORD]"
    )]
    user: Option<String>,
    /// The password of that user; then --user is only the name
    #[arg(long, env = "ETCDCTL_PASSWORD", hide_env_values = true)]
    password: Option<String>,
}

/// All keys below the prefix at one moment.
pub(crate) struct Snapshot {
    pub(crate) revision: i64,
    /// The keys are without the prefix.
    pub(crate) files: BTreeMap<Vec<u8>, Vec<u8>>,
}

pub(crate) struct Etcd {
    args: EtcdArgs,
    /// The client, and the revision that it has read last.
    connection: Option<(Client, i64)>,
}

impl EtcdArgs {
    /// Reads the files each time, so that a new connection uses a renewed certificate.
    fn options(&self) -> Result<ConnectOptions, Error> {
        let read =
            |path: &PathBuf| std::fs::read(path).map_err(|error| format!("{}: {error}", path.display()));
        let mut options = ConnectOptions::new();
        if let Some(user) = &self.user {
            let (name, password) = match &self.password {
                Some(password) => (user.as_str(), password.as_str()),
                None => user
                    .split_once(':')
                    .ok_or("--user: write NAME:PASSWORD, or give --password")?,
            };
            options = options.with_user(name, password);
        }
        if let Some(authority) = &self.cacert {
            let mut tls = TlsOptions::new().ca_certificate(Certificate::from_pem(read(authority)?));
            if let (Some(certificate), Some(key)) = (&self.cert, &self.key) {
                tls = tls.identity(Identity::from_pem(read(certificate)?, read(key)?));
            }
            options = options.with_tls(tls);
        }
        Ok(options)
    }
}

impl Etcd {
    pub(crate) fn new(args: EtcdArgs) -> Result<Self, Error> {
        args.options()?;
        Ok(Etcd {
            args,
            connection: None,
        })
    }

    /// Waits for a change, for a few seconds at most, and reads all keys. After an error it tries the next server.
    pub(crate) async fn next(&mut self) -> Result<Snapshot, Error> {
        let mut connection = self.connection.take();
        if let Some((client, revision)) = &mut connection {
            let change = wait_for_change(client, &self.args.prefix, *revision);
            timeout(PATIENCE, change).await.unwrap_or(Ok(()))?;
        }
        let read = timeout(PATIENCE, self.read(connection.map(|(client, _)| client))).await;
        read.map_err(|_| format!("no answer within {PATIENCE:?}"))?
    }

    async fn read(&mut self, client: Option<Client>) -> Result<Snapshot, Error> {
        let mut client = match client {
            Some(client) => client,
            None => {
                self.args.endpoints.rotate_left(1);
                Client::connect(self.args.endpoints.last().as_slice(), Some(self.args.options()?)).await?
            }
        };
        let prefix = self.args.prefix.as_str();
        let answer = client.get(prefix, Some(GetOptions::new().with_prefix())).await?;
        let revision = answer.header().ok_or("the answer has no revision")?.revision();
        self.connection = Some((client, revision));
        let files = answer.kvs().iter().filter_map(|pair| {
            Some((
                pair.key().strip_prefix(prefix.as_bytes())?.to_vec(),
                pair.value().to_vec(),
            ))
        });
        let files: BTreeMap<_, _> = files.collect();
        if files.is_empty() {
            // A wrong prefix, or a server that has lost its data, must not wipe the settings.
            return Err(format!("no key begins with {prefix}").into());
        }
        Ok(Snapshot { revision, files })
    }
}

async fn wait_for_change(client: &mut Client, prefix: &str, revision: i64) -> Result<(), Error> {
    let options = WatchOptions::new()
        .with_prefix()
        .with_start_revision(revision + 1);
    let mut watch = client.watch(prefix, Some(options)).await?;
    while let Some(answer) = watch.message().await? {
        if !answer.events().is_empty() || answer.compact_revision() > 0 {
            return Ok(());
        }
    }
    Err("the server has ended the watch".into())
}
