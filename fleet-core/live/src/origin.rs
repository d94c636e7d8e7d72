//! Keeps other web sites from using the fleet through an operator's browser.

use std::net::IpAddr;

use axum::http::Uri;
use axum::http::uri::Authority;

/// Reads the URL of a server, and returns it as browsers write an origin.
///
/// # Errors
/// If the text is no HTTP URL, or has a path.
pub fn url(text: &str) -> Result<String, String> {
    let read = || {
        let uri: Uri = text.to_lowercase().parse().ok()?;
        let (scheme, authority) = (uri.scheme_str()?, uri.authority()?.as_str());
        let default_port = match scheme {
            "http" => ":80",
            "https" => ":443",
            _ => return None,
        };
        let is_bare = uri.path() == "/" && uri.query().is_none() && !authority.contains('@');
        is_bare.then(|| format!("{scheme}://{}", authority.trim_end_matches(default_port)))
    };
    read().ok_or_else(|| format!("'{text}' is not like https://fleet.example.com:8080, without a path"))
}

/// Whether the `Host` header names this server. Another site can point its own name at this address (DNS rebinding),
/// so a name must be known. An IP address cannot be misused in this way.
pub(crate) fn is_own_host(host: &str, servers: &[String]) -> bool {
    let Ok(authority) = host.to_lowercase().parse::<Authority>() else {
        return false;
    };
    let host = authority.host();
    let has_host = |url: &String| url.parse::<Uri>().is_ok_and(|uri| uri.host() == Some(host));
    host == "localhost"
        || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
        || servers.iter().any(has_host)
}

/// Whether the `Origin` header names a page of this server, or of another server of the fleet.
pub(crate) fn is_own_origin(origin: &str, host: &str, servers: &[String]) -> bool {
    let numeric = origin.replace("://localhost:", "://127.0.0.1:");
    origin.split_once("://").is_some_and(|(_, from)| from == host)
        || servers
            .iter()
            .any(|server| *server == origin || *server == numeric)
}
