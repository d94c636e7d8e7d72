//! What users can set of a socket.

use std::any::type_name;
use std::net::SocketAddr;
use std::str::FromStr;

use zenoh_link_commons::tcp::TcpSocketConfig;
use zenoh_link_commons::{
    BIND_INTERFACE, BIND_SOCKET, ConfigurationInspector, TCP_SO_RCV_BUF, TCP_SO_SND_BUF, parse_dscp,
};
use zenoh_protocol::core::endpoint::Config;
use zenoh_protocol::core::parameters;
use zenoh_result::ZResult;

/// Passes the section `transport/link/tcp` of Zenoh's settings on to all `tcp/...` endpoints, as their parameters.
#[derive(Clone, Copy, Default, Debug)]
pub struct TcpConfigurator;

impl TcpConfigurator {
    /// Tells this crate from Zenoh's own, which has no such constant.
    pub const NEVER_LINGERS: bool = true;
}

impl ConfigurationInspector<zenoh_config::Config> for TcpConfigurator {
    fn inspect_config(&self, config: &zenoh_config::Config) -> ZResult<String> {
        let tcp = config.transport().link().tcp();
        let sizes = [
            (TCP_SO_RCV_BUF, tcp.so_rcvbuf()),
            (TCP_SO_SND_BUF, tcp.so_sndbuf()),
        ];
        let given = sizes.map(|(key, size)| (key, size.map(|size| size.to_string())));
        let given = given
            .iter()
            .filter_map(|(key, size)| Some((*key, size.as_deref()?)));
        Ok(parameters::from_iter(given))
    }
}

/// Reads the options of a socket from the parameters of an endpoint.
///
/// # Errors
/// Names the parameter that is wrong.
pub async fn socket_options<'a>(config: &'a Config<'_>) -> ZResult<TcpSocketConfig<'a>> {
    let bind = match config.get(BIND_SOCKET) {
        Some(address) => Some(resolve(address).await?),
        None => None,
    };
    let (send, receive) = (value(config, TCP_SO_SND_BUF)?, value(config, TCP_SO_RCV_BUF)?);
    let interface = config.get(BIND_INTERFACE);
    Ok(TcpSocketConfig::new(
        send,
        receive,
        interface,
        bind,
        parse_dscp(config)?,
    ))
}

/// Returns the first address of a `host:port`.
///
/// # Errors
/// If it has none.
pub async fn resolve(address: &str) -> ZResult<SocketAddr> {
    let found = tokio::net::lookup_host(address).await;
    let mut found = found.map_err(|error| format!("{address}: {error}"))?;
    found
        .next()
        .ok_or_else(|| format!("{address} has no address").into())
}

/// Returns the number or flag that an endpoint has under `key`.
///
/// # Errors
/// If it has something else there.
pub fn value<T: FromStr>(config: &Config<'_>, key: &str) -> ZResult<Option<T>> {
    let Some(text) = config.get(key) else {
        return Ok(None);
    };
    let value = text.parse().ok();
    let value = value.ok_or_else(|| format!("{key}: `{text}` is no {}", type_name::<T>()))?;
    Ok(Some(value))
}
