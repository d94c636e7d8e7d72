//! How the address of a QUIC link is written for Zenoh.
//!
//! People write `quic/HOST:PORT` with and without certificates. Zenoh knows QUIC without them as reliable UDP.

use std::fmt::Display;

/// The option of an endpoint that makes Zenoh compare the host with the certificate.
pub(crate) const CHECKS_HOST: &str = "verify_name_on_connect";

/// Returns `endpoint` with one of Zenoh's options, unless it has a value for that already.
pub(crate) fn with_option(endpoint: &str, key: &str, value: impl Display) -> String {
    match endpoint.split_once('#') {
        Some((_, options)) if options.contains(key) => endpoint.to_owned(),
        Some(_) => format!("{endpoint};{key}={value}"),
        None => format!("{endpoint}#{key}={value}"),
    }
}

/// The two kinds of QUIC links.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Quic {
    /// With certificates at both ends.
    Secure,
    /// Neither encrypted nor authenticated.
    Plain,
}

impl Quic {
    /// Returns Zenoh's endpoint for `HOST:PORT`, which may have Zenoh's `?metadata` and `#options` after it.
    pub(crate) fn endpoint(self, address: &str) -> String {
        let (locator, options) = address.split_at(address.find('#').unwrap_or(address.len()));
        match self {
            Quic::Secure => format!("quic/{address}"),
            Quic::Plain if locator.contains('?') => format!("udp/{locator};rel=1{options}"),
            Quic::Plain => format!("udp/{locator}?rel=1{options}"),
        }
    }

    /// Returns an `endpoint` of the settings as Zenoh must get it.
    pub(crate) fn translate(self, endpoint: &str) -> String {
        let address = endpoint.strip_prefix("quic/");
        address.map_or_else(|| endpoint.to_owned(), |address| self.endpoint(address))
    }

    /// Returns the port of one of Zenoh's locators, if that is for this kind of link.
    pub(crate) fn port_of(self, locator: &str) -> Option<u16> {
        let address = locator.strip_prefix(if self == Quic::Secure { "quic/" } else { "udp/" })?;
        address.split(['?', '#']).next()?.rsplit_once(':')?.1.parse().ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_quic_without_certificates_is_written_differently_for_zenoh() {
        for (endpoint, plain) in [
            ("quic/r1:7447", "udp/r1:7447?rel=1"),
            ("quic/[::1]:1#iface=wlan0", "udp/[::1]:1?rel=1#iface=wlan0"),
            ("quic/r1:1?multistream=0", "udp/r1:1?multistream=0;rel=1"),
            ("tcp/r1:7447", "tcp/r1:7447"),
        ] {
            assert_eq!(Quic::Plain.translate(endpoint), plain);
            assert_eq!(Quic::Secure.translate(endpoint), endpoint);
        }
    }
}
