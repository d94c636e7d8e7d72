//! Opens a session whose links this crate makes: by discovery, or to listed addresses.

use std::sync::Arc;

use tokio::task::JoinSet;
use zenoh::internal::runtime::{Runtime, RuntimeBuilder, ZRuntime};
use zenoh::{Config, Session};

use crate::background::run_beside;
use crate::dial::{Dialer, Listed};
use crate::discovery::{self, Discovery};
use crate::protocol::Quic;

/// The links that a session gets beside those in Zenoh's settings.
pub(crate) struct OwnLinks<'a> {
    pub(crate) discovery: Option<&'a Discovery>,
    /// Whether discovery must stay on loopback.
    pub(crate) is_closed: bool,
    /// The addresses to connect to, unless Zenoh has them.
    pub(crate) listed: Option<&'a [String]>,
    /// A client keeps only one link.
    pub(crate) is_client: bool,
    pub(crate) quic: Quic,
    pub(crate) retry: std::time::Duration,
    pub(crate) attempt: std::time::Duration,
    #[cfg(feature = "tls")]
    pub(crate) tls: Option<&'a crate::Tls>,
}

impl OwnLinks<'_> {
    /// Opens a session with `config`, and returns when it listens.
    pub(crate) fn open(&self, config: Config) -> zenoh::Result<Session> {
        ZRuntime::Application.block_in_place(async {
            let runtime = RuntimeBuilder::new(config).build().await?;
            let session = zenoh::session::init(runtime.clone().into()).await?;
            let started = match runtime.clone().start().await {
                // Zenoh says this of a client without addresses, after it has bound its listeners.
                Err(error) if self.is_client && error.to_string().starts_with("No peer specified") => Ok(()),
                started => started,
            };
            match started.and_then(|()| self.spawn(&runtime)) {
                Ok(tasks) => run_beside(&session, runtime, tasks).await.map(|()| session),
                Err(error) => {
                    let _ = runtime.close().await;
                    Err(error)
                }
            }
        })
    }

    fn spawn(&self, runtime: &Runtime) -> zenoh::Result<JoinSet<()>> {
        let _within = ZRuntime::Net.enter();
        let mut tasks = JoinSet::new();
        let dialer = self.listed.map(|_| Dialer::new(runtime)).transpose()?;
        if let Some(discovery) = self.discovery {
            let on_loopback = dialer.clone().filter(|_| self.is_closed);
            let task = discovery::Task::new(runtime, discovery, on_loopback, self.quic, self.retry)?;
            tasks.spawn(task.run());
        }
        if let (Some(endpoints), Some(dialer)) = (self.listed, dialer) {
            let listed = Arc::new(Listed {
                dialer,
                quic: self.quic,
                retry: self.retry,
                attempt: self.attempt,
                #[cfg(feature = "tls")]
                tls: self.tls.cloned(),
            });
            for group in endpoints.chunks(if self.is_client { usize::MAX } else { 1 }) {
                tasks.spawn(listed.clone().keep_one_of(group.to_vec()));
            }
        }
        Ok(tasks)
    }
}
