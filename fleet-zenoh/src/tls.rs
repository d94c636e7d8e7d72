//! Who this node is, whom it trusts, and who may speak to it.

use std::path::{Path, PathBuf};

use fleet_core::UtcTime;
use rcgen::{KeyPair, PublicKeyData};
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::GeneralName;
use x509_parser::pem::Pem;

use crate::access::{Access, SignedAccess};
use crate::certs::files::{self, unfit};
use crate::certs::{CertsError, Identity, authority};
use crate::key::FleetId;

/// The certificate of this node, and the list of all valid ones. With it, links use TLS 1.3 with certificates at both
/// ends.
///
/// A node connects only if the other end's certificate names the address. A node that was [discovered](crate::Discovery)
/// may name any host, since its address can change. Only [allowed](crate::access) messages pass.
/// A link closes when the certificate at its other end expires.
///
/// A session reads certificate and key again for each link. So the files must stay where they are, and you can replace
/// them with [renewed](crate::certs::Authority::renew) ones at any time. Without the [fix](crate::has_tls_fix) for TLS
/// links, a session that listens reads them only at its start. So does one that listens for QUIC links.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Tls {
    /// The file with the certificate of this node, in PEM format.
    pub certificate: PathBuf,
    /// The file with the private key of this node's certificate.
    pub key: PathBuf,
    /// The file with the certificate of the fleet's authority. Nodes with a certificate of this authority can open
    /// links.
    pub authority: PathBuf,
    /// The list of valid certificates. Nodes that are not in it can neither send nor receive anything.
    pub access: Access,
    identity: Identity,
    begins: UtcTime,
    expires: UtcTime,
    names_host: bool,
    names_address: bool,
}

impl Tls {
    /// Reads the folder that an [`Authority`](crate::certs::Authority) has filled. It has the files `node.pem`,
    /// `node.key`, `authority.pem` and `access.json`.
    ///
    /// # Errors
    /// If a file is missing or damaged, or the files do not belong together. Also if the certificate has expired at
    /// `now`, or is not in `access.json`: other nodes would ignore a node with such a certificate.
    pub fn open(folder: &Path, now: UtcTime) -> Result<Self, CertsError> {
        let [certificate, key, root, access] = [
            authority::CERTIFICATE,
            authority::KEY,
            authority::ROOT,
            authority::ACCESS,
        ]
        .map(|file| folder.join(file));
        let list = Access::read(&access)?;
        let tls = Tls::new(certificate, key, root, list)?;
        // A clock that is behind may be set in a moment.
        if let Some(why) = tls.why_invalid(now).filter(|_| tls.expires <= now) {
            return Err(unfit(&tls.certificate, why));
        }
        if tls.access.holder(&tls.identity.to_string()).is_none() {
            let why = format!(
                "{} is not in it: it was revoked, or the list is an old one",
                tls.identity
            );
            return Err(unfit(&access, why));
        }
        Ok(tls)
    }

    /// Reads the certificate, its key and that of the authority from any files. It does not check whether the
    /// certificate has expired, or is in the list `access`.
    ///
    /// # Errors
    /// If a file is missing or damaged, or the files do not belong together.
    pub fn new(
        certificate: PathBuf,
        key: PathBuf,
        authority: PathBuf,
        access: Access,
    ) -> Result<Self, CertsError> {
        let (own, root) = (read_pem(&certificate)?, read_pem(&authority)?);
        let (own, root) = (parse(&certificate, &own)?, parse(&authority, &root)?);
        let text = files::read(&key)?;
        let pair = KeyPair::from_pem(&text).map_err(|error| unfit(&key, error))?;
        if pair.subject_public_key_info() != own.public_key().raw {
            return Err(unfit(
                &key,
                format_args!("it is not the key of {}", certificate.display()),
            ));
        }
        if own.issuer().as_raw() != root.subject().as_raw() {
            let why = format!("it was not issued by {}", authority.display());
            return Err(unfit(&certificate, why));
        }
        let fleet = own.subject().iter_organization().next();
        let fleet = fleet.and_then(|name| name.as_str().ok()).unwrap_or_default();
        if fleet != access.fleet().to_string() {
            let why = format!(
                "it is of the fleet `{fleet}`, and the list of `{}`",
                access.fleet()
            );
            return Err(unfit(&certificate, why));
        }
        let name = own.subject().iter_common_name().next();
        let name = name.and_then(|name| name.as_str().ok()).unwrap_or_default();
        let identity = name.parse().map_err(|error| unfit(&certificate, error))?;
        let expires = UtcTime::from_secs(own.validity().not_after.timestamp());
        let hosts = own.subject_alternative_name().ok().flatten();
        let mut hosts = hosts
            .iter()
            .flat_map(|hosts| &hosts.value.general_names)
            .peekable();
        let names_host = hosts.peek().is_some();
        let names_address = hosts.any(|host| matches!(host, GeneralName::IPAddress(_)));
        Ok(Tls {
            certificate,
            key,
            authority,
            access,
            identity,
            begins: UtcTime::from_secs(own.validity().not_before.timestamp()),
            expires,
            names_host,
            names_address,
        })
    }

    /// Reads the certificate and its key again, since they may have been renewed. The access list stays the same.
    ///
    /// # Errors
    /// If a file is missing or damaged, or the files do not belong together.
    pub fn reload(&self) -> Result<Self, CertsError> {
        let old = self.clone();
        Tls::new(old.certificate, old.key, old.authority, old.access)
    }

    /// Returns why the certificate is not valid by a clock that shows `now`, and what to do. `None` if it is valid.
    pub fn why_invalid(&self, now: UtcTime) -> Option<String> {
        let (begins, expires) = (self.begins, self.expires);
        if expires <= now {
            let why = format!("it has expired on {expires}, and this machine's clock shows {now}");
            return Some(why + ": renew it, or set the clock");
        }
        (now < begins).then(|| {
            format!("it is valid from {begins} on, and this machine's clock shows {now}: set the clock")
        })
    }

    /// Returns the identity of this node, as its certificate names it.
    pub const fn identity(&self) -> &Identity {
        &self.identity
    }

    /// Returns the name of the fleet.
    pub const fn fleet(&self) -> &FleetId {
        self.access.fleet()
    }

    /// Returns the time at which the certificate of this node expires.
    pub const fn expires(&self) -> UtcTime {
        self.expires
    }

    /// Returns whether the certificate names an IP address. Gossip and multicast pass on the addresses of a node that
    /// listens on all interfaces, and other nodes refuse a certificate that has only host names.
    pub const fn names_address(&self) -> bool {
        self.names_address
    }

    /// Reads a list that [`Authority::sign_access`](crate::certs::Authority::sign_access) has made.
    ///
    /// # Errors
    /// If the list is damaged, or the authority of this node has not signed it.
    pub fn verify_access(&self, signed: &[u8]) -> Result<SignedAccess, CertsError> {
        let root = read_pem(&self.authority)?;
        let root = parse(&self.authority, &root)?;
        SignedAccess::verify(signed, &root.public_key().subject_public_key.data)
            .ok_or_else(|| unfit(&self.authority, "this authority has not signed the access list"))
    }

    /// Whether the certificate names any host. Only then can other nodes connect to its holder.
    pub(crate) const fn names_host(&self) -> bool {
        self.names_host
    }

    /// What Zenoh is told. `checks_host` says whether the other end's certificate must name the address.
    pub(crate) fn fields(&self, checks_host: bool) -> Vec<(&'static str, String)> {
        let file = |path: &Path| format!("{:?}", path.display().to_string());
        let yes = || "true".to_owned();
        vec![
            // Links that gossip or multicast finds as well.
            ("transport/link/protocols", r#"["tls", "quic"]"#.to_owned()),
            ("transport/link/tls/root_ca_certificate", file(&self.authority)),
            ("transport/link/tls/listen_certificate", file(&self.certificate)),
            ("transport/link/tls/listen_private_key", file(&self.key)),
            ("transport/link/tls/connect_certificate", file(&self.certificate)),
            ("transport/link/tls/connect_private_key", file(&self.key)),
            ("transport/link/tls/enable_mtls", yes()),
            (
                "transport/link/tls/verify_name_on_connect",
                checks_host.to_string(),
            ),
            ("transport/link/tls/close_link_on_expiration", yes()),
            ("access_control", self.access.rules()),
        ]
    }
}

fn read_pem(path: &Path) -> Result<Pem, CertsError> {
    let text = files::read(path)?;
    let pem = x509_parser::pem::parse_x509_pem(text.as_bytes());
    pem.map(|(_, pem)| pem).map_err(|error| unfit(path, error))
}

fn parse<'a>(path: &Path, pem: &'a Pem) -> Result<X509Certificate<'a>, CertsError> {
    pem.parse_x509().map_err(|error| unfit(path, error))
}
