//! Keeps a link to a listed address.

use std::hash::{BuildHasher, RandomState};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::net::{TcpStream, lookup_host};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::Dialer;
use crate::loopback::{address_of, host_of};
use crate::probe::{first_answer, source_for};
use crate::protocol::{CHECKS_HOST, Quic, with_option};

/// How long the addresses of a name are asked, before the name is resolved again.
const ASKING: Duration = Duration::from_secs(3);
/// The number of failed attempts before a node backs off. It backs off because each attempt costs the other end time.
const FREE_FAILURES: u32 = 3;
const LONGEST_PAUSE: Duration = Duration::from_secs(4);

/// How a session connects to the addresses of its settings.
pub(crate) struct Listed {
    pub(crate) dialer: Dialer,
    pub(crate) quic: Quic,
    pub(crate) retry: Duration,
    /// How long an attempt is waited for, before another begins beside it.
    pub(crate) attempt: Duration,
    #[cfg(feature = "tls")]
    pub(crate) tls: Option<crate::Tls>,
}

/// An endpoint that has answered.
struct Answer {
    from: SocketAddr,
    /// All addresses that its host has.
    addresses: Vec<SocketAddr>,
}

impl Listed {
    /// Keeps a link to one of `endpoints` for ever. An earlier one is preferred.
    pub(crate) async fn keep_one_of(self: Arc<Self>, endpoints: Vec<String>) {
        let mut failures = vec![0; endpoints.len()];
        // An attempt is never cut short, since that can leave a link that sends and never reads. QUIC ends a silent one.
        let mut attempts = JoinSet::new();
        loop {
            let ask = |(k, endpoint): (usize, &String)| {
                let (endpoint, retry) = (endpoint.clone(), self.retry);
                let pause = retry.saturating_mul(k as u32) + self.pause_after(failures[k]);
                async move {
                    sleep(pause).await;
                    (k, answer(&endpoint, retry).await)
                }
            };
            let first = JoinSet::from_iter(endpoints.iter().enumerate().map(ask))
                .join_next()
                .await;
            let Some(Ok((k, answer))) = first else {
                return;
            };
            let link = || self.dialer.link_to(&answer.addresses);
            if link().is_none()
                && let Some(endpoint) = self.for_zenoh(&endpoints[k], &answer).await
            {
                while attempts.try_join_next().is_some() {}
                attempts.spawn(self.dialer.clone().connect(endpoint));
                if let Ok(Some(Ok(Err(error)))) = timeout(self.attempt, attempts.join_next()).await {
                    tracing::debug!("{} answers, but no link comes about: {error}", endpoints[k]);
                }
            }
            let Some(link) = link() else {
                failures[k] = failures[k].saturating_add(1);
                continue;
            };
            failures.fill(0);
            while link.is_open() {
                sleep(self.retry / 2).await;
            }
        }
    }

    /// Two nodes that list each other may refuse each other's links if they connect at once, so the pause is partly drawn.
    fn pause_after(&self, failures: u32) -> Duration {
        if failures == 0 {
            return Duration::ZERO;
        }
        let doublings = failures.saturating_sub(FREE_FAILURES).min(16);
        let longest = self
            .retry
            .saturating_mul(1 << doublings)
            .min(LONGEST_PAUSE.max(self.retry));
        longest / 256 * (128 + u32::from(RandomState::new().hash_one(failures) as u8 / 2))
    }

    /// Returns what Zenoh must connect to. `None` if the certificate there is not fit.
    async fn for_zenoh(&self, endpoint: &str, answer: &Answer) -> Option<String> {
        // The certificate of a discovered node may name any host, so the session's own setting may be off.
        let checked = |endpoint: &str, checks: bool| match self.quic {
            Quic::Secure => with_option(endpoint, CHECKS_HOST, checks),
            Quic::Plain => endpoint.to_owned(),
        };
        let Some(rest) = endpoint.strip_prefix("quic/") else {
            return Some(checked(endpoint, true));
        };
        let (host, options) = (host_of(endpoint), &rest[address_of(endpoint).len()..]);
        // Zenoh checks the host that it is given, but tries only its first address. So one of several is checked here.
        let keeps_host = self.quic == Quic::Secure && answer.addresses.len() == 1;
        #[cfg(feature = "tls")]
        if let Some(tls) = self.tls.as_ref().filter(|_| !keeps_host) {
            let handshake = crate::handshake::over_quic(tls, answer.from, host, self.attempt);
            handshake.await.ok()?;
        }
        let ip = answer.from.ip().to_string();
        // Zenoh takes all before the last colon for the host, and no certificate names one with brackets.
        let address = format!(
            "{}:{}{options}",
            if keeps_host { host } else { &ip },
            answer.from.port()
        );
        let endpoint = checked(&self.quic.endpoint(&address), keeps_host);
        Some(
            match answer.from.ip().is_loopback() && !endpoint.contains("iface=") {
                true => with_option(&endpoint, "bind", source_for(answer.from)),
                false => endpoint,
            },
        )
    }
}

/// Waits until somebody answers at `endpoint`.
async fn answer(endpoint: &str, retry: Duration) -> Answer {
    loop {
        let mut addresses = Vec::from_iter(lookup_host(address_of(endpoint)).await.into_iter().flatten());
        addresses.dedup();
        let ask = async {
            match endpoint.starts_with("quic/") {
                true => first_answer(&addresses, retry).await,
                false => TcpStream::connect(&addresses[..]).await.ok()?.peer_addr().ok(),
            }
        };
        match timeout(ASKING, ask).await {
            Ok(Some(from)) => return Answer { from, addresses },
            Ok(None) => sleep(retry).await,
            Err(_) => {}
        }
    }
}
