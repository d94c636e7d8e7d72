//! The folder that issues certificates.

use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};
use std::time::Duration;

use fleet_core::UtcTime;
use fleet_core::journal::FileLock;
use rcgen::{KeyPair, PKCS_ECDSA_P256_SHA256};

use super::error::CertsError;
use super::files::{self, failed, unfit};
use super::identity::{Identity, Role};
use super::index::{Index, Issued};
use super::sign;
use crate::access::{Access, SignedAccess};
use crate::key::FleetId;

const DAY: Duration = Duration::from_secs(86_400);
/// Of the authority itself.
const AUTHORITY: Duration = Duration::from_secs(10 * 365 * 86_400);
const SHORTEST: Duration = Duration::from_secs(60);

/// Files of an authority, and of those that it has issued to.
pub(crate) const CERTIFICATE: &str = "node.pem";
pub(crate) const KEY: &str = "node.key";
pub(crate) const ROOT: &str = "authority.pem";
pub(crate) const ACCESS: &str = "access.json";
const ROOT_KEY: &str = "authority.key";
const INDEX: &str = "index.json";
const LOCK: &str = "lock";

/// A request for a new certificate.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Request {
    /// The role, which says what the holder may do.
    pub role: Role,
    /// The id of the holder: a UUID for a robot or an orchestrator, and a name for other roles.
    pub id: String,
    /// The host names and IP addresses under which other nodes connect to the holder. Empty if it only connects to
    /// others.
    pub hosts: Vec<String>,
    /// How long the certificate is valid, from 1 minute to 10 years. `None` means 90 days for operators and observers,
    /// and 365 days for other roles.
    pub validity: Option<Duration>,
}

impl Request {
    /// Requests a certificate with the default validity, for a holder to which no other node connects.
    pub fn new(role: Role, id: &str) -> Self {
        Request {
            role,
            id: id.to_owned(),
            hosts: Vec::new(),
            validity: None,
        }
    }
}

/// Issues the certificates of one fleet. The authority is a folder:
///
/// | file | purpose |
/// |---|---|
/// | `authority.pem`, `access.json` | for all nodes of the fleet |
/// | `index.json` | the certificates that were issued |
/// | `authority.key` | the private key, which must not leave the machine |
///
/// An authority can be open only once at a time.
#[derive(Debug)]
pub struct Authority {
    folder: PathBuf,
    fleet: FleetId,
    index: Index,
    issuer: rcgen::Issuer<'static, KeyPair>,
    /// Unlocked when it is dropped.
    _lock: FileLock,
}

impl Authority {
    /// Creates an authority in `folder`, which is created if it is missing. The authority's own certificate is valid
    /// for ten years.
    ///
    /// # Errors
    /// If the folder already has an authority, is in use, or cannot be written.
    pub fn init(folder: &Path, fleet: &FleetId, now: UtcTime) -> Result<Self, CertsError> {
        fs::create_dir_all(folder).map_err(failed("make", folder))?;
        let lock = lock(folder)?;
        let file = folder.join(ROOT_KEY);
        if file.exists() {
            return Err(CertsError::Exists(file));
        }
        let key = new_key()?;
        let index = Index {
            fleet: fleet.to_string(),
            // By its moment each has a name of its own, so that certificates of two are not mixed up.
            authority: format!("authority-{}", now.as_micros()),
            certificates: Vec::new(),
        };
        let root = sign::authority(&index.authority, &index.fleet, &key, now, now + AUTHORITY)?;
        files::replace(&folder.join(ROOT), &root.pem())?;
        let authority = Authority {
            folder: folder.to_owned(),
            fleet: fleet.clone(),
            issuer: sign::issuer(
                &index.authority,
                &index.fleet,
                KeyPair::from_pem(&key.serialize_pem())?,
            ),
            index,
            _lock: lock,
        };
        authority.save(now)?;
        // The last, for it is by the key that one exists.
        files::create_secret(&file, &key.serialize_pem())?;
        Ok(authority)
    }

    /// Opens an existing authority.
    ///
    /// # Errors
    /// If the authority is already open, or one of its files is missing or damaged.
    pub fn open(folder: &Path) -> Result<Self, CertsError> {
        let (key, index) = (folder.join(ROOT_KEY), folder.join(INDEX));
        let pem = files::read(&key)?;
        let lock = lock(folder)?;
        let pair = KeyPair::from_pem(&pem).map_err(|error| unfit(&key, error))?;
        let text = files::read(&index)?;
        let parsed: Index = serde_json::from_str(&text).map_err(|error| unfit(&index, error))?;
        let fleet = parsed.fleet.parse();
        Ok(Authority {
            folder: folder.to_owned(),
            fleet: fleet.map_err(|error| unfit(&index, format_args!("`fleet`: {error}")))?,
            issuer: sign::issuer(&parsed.authority, &parsed.fleet, pair),
            index: parsed,
            _lock: lock,
        })
    }

    /// Returns the fleet for which the authority issues certificates.
    pub const fn fleet(&self) -> &FleetId {
        &self.fleet
    }

    /// Returns all certificates that the authority has issued, in order, including those that are no longer valid.
    pub fn list(&self) -> &[Issued] {
        &self.index.certificates
    }

    /// Returns the certificates that are valid at `now`, or can be [renewed](Self::renew). `access.json` has the same list.
    pub fn access(&self, now: UtcTime) -> Access {
        self.index.access(&self.fleet, now)
    }

    /// Returns the list of valid certificates with a signature, which [`Tls::verify_access`](crate::Tls::verify_access)
    /// checks.
    ///
    /// # Errors
    /// If the key cannot sign.
    pub fn sign_access(&self, now: UtcTime) -> Result<String, CertsError> {
        let list = SignedAccess {
            access: self.access(now),
            signed: now,
            next_serial: self.index.next_serial()?,
        };
        list.sign(self.issuer.key())
    }

    /// Issues the latest certificate of a holder again, with a new key and a new end, into a new folder. That works also
    /// after it has expired.
    ///
    /// The certificate keeps its common name, so no access list changes. The former key works until its certificate
    /// expires: after a theft, [rotate](Self::rotate) and [revoke](Self::revoke).
    ///
    /// # Errors
    /// If the holder has no certificate or only revoked ones, or a file cannot be written.
    pub fn renew(
        &mut self,
        of: &Identity,
        validity: Option<Duration>,
        now: UtcTime,
        into: &Path,
    ) -> Result<Issued, CertsError> {
        let latest = self.index.latest(of.role(), of.id(), now).cloned();
        let latest = latest.ok_or_else(|| CertsError::Unknown(holder_name(of)))?;
        self.give(latest.identity, latest.hosts, validity, now, into)
    }

    /// Issues a certificate to a new holder, and writes the holder's four files to the folder `into`. A missing folder
    /// is created. Other nodes accept the holder only when they have read the new `access.json`.
    ///
    /// A holder whose certificate has only expired keeps its common name, as after [`renew`](Self::renew).
    ///
    /// # Errors
    /// If a field of the request is not valid, the id is taken, or `into` already has a certificate.
    pub fn issue(&mut self, request: &Request, now: UtcTime, into: &Path) -> Result<Issued, CertsError> {
        let identity = Identity::new(request.role, &request.id, self.index.next_serial()?)?;
        if let Some(holder) = self.index.holder(&request.id, now) {
            return Err(CertsError::Taken(holder.identity.clone()));
        }
        let expired = self.index.latest(request.role, &request.id, now);
        let identity = expired.map_or(identity, |expired| expired.identity.clone());
        self.give(identity, request.hosts.clone(), request.validity, now, into)
    }

    /// Issues the next certificate to the holder of `of`, with a new key, for the same hosts. `None` as `validity`
    /// means the default of the role. Earlier certificates stay valid until they are revoked or expire, so that the
    /// holder stays in contact.
    ///
    /// # Errors
    /// As [`issue`](Self::issue), and if the holder has no certificate or only revoked ones. Then call `issue`.
    pub fn rotate(
        &mut self,
        of: &Identity,
        validity: Option<Duration>,
        now: UtcTime,
        into: &Path,
    ) -> Result<Issued, CertsError> {
        let latest = self.index.latest(of.role(), of.id(), now);
        let hosts = latest
            .ok_or_else(|| CertsError::Unknown(holder_name(of)))?
            .hosts
            .clone();
        let identity = Identity::new(of.role(), of.id(), self.index.next_serial()?)?;
        self.give(identity, hosts, validity, now, into)
    }

    /// Revokes one certificate by its common name (`robot.<id>.<serial>`), or all certificates of a holder
    /// (`robot.<id>`). Returns the identities of the revoked certificates.
    ///
    /// Then copy the new `access.json` to all nodes. A node accepts the revoked certificates until it has read that
    /// file.
    ///
    /// # Errors
    /// If no certificate that is valid, or can be renewed, has this name.
    pub fn revoke(&mut self, name: &str, now: UtcTime) -> Result<Vec<Identity>, CertsError> {
        let is_meant = |issued: &Issued| {
            let identity = &issued.identity;
            name == identity.to_string() || name == holder_name(identity)
        };
        let before = self.index.clone();
        let mut revoked = Vec::new();
        for issued in &mut self.index.certificates {
            if is_meant(issued) && before.stands(issued, now) {
                issued.revoked = Some(now);
                revoked.push(issued.identity.clone());
            }
        }
        if revoked.is_empty() {
            return Err(CertsError::Unknown(name.to_owned()));
        }
        self.save_or(before, now)?;
        Ok(revoked)
    }

    fn give(
        &mut self,
        identity: Identity,
        hosts: Vec<String>,
        validity: Option<Duration>,
        now: UtcTime,
        into: &Path,
    ) -> Result<Issued, CertsError> {
        let validity = validity.unwrap_or(usual(identity.role()));
        if !(SHORTEST..=AUTHORITY).contains(&validity) {
            return Err(CertsError::Validity(validity));
        }
        if let Some(there) = [KEY, CERTIFICATE]
            .map(|file| into.join(file))
            .iter()
            .find(|file| file.exists())
        {
            return Err(CertsError::Exists(there.clone()));
        }
        let issued = Issued {
            identity,
            hosts,
            issued: now,
            expires: now + validity,
            is_superseded: false,
            revoked: None,
        };
        let key = new_key()?;
        let certificate = sign::node(&issued, &self.index.fleet, &key, &self.issuer)?;
        fs::create_dir_all(into).map_err(failed("make", into))?;
        let before = self.index.clone();
        for other in &mut self.index.certificates {
            let (old, new) = (&other.identity, &issued.identity);
            other.is_superseded |= (old.role(), old.id()) == (new.role(), new.id());
        }
        self.index
            .certificates
            .retain(|other| other.identity != issued.identity);
        self.index.certificates.push(issued.clone());
        // First the index, so that no serial number is given twice. What then fails leaves one that nobody has.
        self.save_or(before, now)?;
        files::create_secret(&into.join(KEY), &key.serialize_pem())?;
        for file in [ROOT, ACCESS] {
            files::replace(&into.join(file), &files::read(&self.folder.join(file))?)?;
        }
        files::replace(&into.join(CERTIFICATE), &certificate.pem())?;
        Ok(issued)
    }

    /// Writes the index, or goes back to `before`.
    fn save_or(&mut self, before: Index, now: UtcTime) -> Result<(), CertsError> {
        self.save(now).inspect_err(|_| self.index = before)
    }

    fn save(&self, now: UtcTime) -> Result<(), CertsError> {
        let path = self.folder.join(INDEX);
        let text = serde_json::to_string_pretty(&self.index).map_err(|error| unfit(&path, error))?;
        files::replace(&path, &(text + "\n"))?;
        self.access(now).write(&self.folder.join(ACCESS))
    }
}

/// A common name without its serial number.
fn holder_name(identity: &Identity) -> String {
    format!("{}.{}", identity.role(), identity.id())
}

/// For how long a certificate holds.
const fn usual(role: Role) -> Duration {
    match role {
        Role::Operator | Role::Observer => DAY.saturating_mul(90),
        _ => DAY.saturating_mul(365),
    }
}

fn lock(folder: &Path) -> Result<FileLock, CertsError> {
    let path = folder.join(LOCK);
    let file = File::create(&path).map_err(failed("create", &path))?;
    FileLock::take(file).map_err(|error| match error {
        TryLockError::WouldBlock => CertsError::Busy(folder.to_owned()),
        TryLockError::Error(source) => failed("lock", &path)(source),
    })
}

/// Tokens and access lists are verified as P-256 signatures, so the curve must not follow rcgen's default.
fn new_key() -> Result<KeyPair, rcgen::Error> {
    KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)
}
