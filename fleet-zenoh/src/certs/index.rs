//! What an authority has issued.

use fleet_core::UtcTime;
use serde::{Deserialize, Serialize};

use super::error::CertsError;
use super::identity::{Identity, Role};
use crate::access::Access;
use crate::key::FleetId;

/// One certificate in the index of its authority.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Issued {
    /// The holder of the certificate, and its serial number.
    pub identity: Identity,
    /// The host names and IP addresses under which other nodes may connect to the holder.
    pub hosts: Vec<String>,
    /// The time at which the certificate was issued.
    pub issued: UtcTime,
    /// The time from which the certificate is no longer valid.
    pub expires: UtcTime,
    /// Whether the authority has issued a later certificate to the same holder. This one stays valid until it is
    /// revoked or expires.
    pub is_superseded: bool,
    /// The time at which the certificate was revoked. `None` if it was not.
    pub revoked: Option<UtcTime>,
}

/// The state of a certificate.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum State {
    /// The certificate is valid, and the latest one of its holder.
    Live,
    /// The certificate is valid, but the holder was issued a later one. Revoke this one when the later one is in use.
    Superseded,
    /// The certificate was revoked.
    Revoked,
    /// The certificate has expired.
    Expired,
}

impl Issued {
    /// Returns the state of the certificate at `now`.
    pub fn state(&self, now: UtcTime) -> State {
        match self {
            _ if self.revoked.is_some() => State::Revoked,
            _ if self.expires <= now => State::Expired,
            _ if self.is_superseded => State::Superseded,
            _ => State::Live,
        }
    }

    /// Returns whether the certificate is valid at `now`: neither revoked nor expired.
    pub fn holds(&self, now: UtcTime) -> bool {
        matches!(self.state(now), State::Live | State::Superseded)
    }
}

/// All of them, as the file has them.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Index {
    pub(super) fleet: String,
    /// The name of the authority in its certificates.
    pub(super) authority: String,
    pub(super) certificates: Vec<Issued>,
}

impl Index {
    pub(super) fn next_serial(&self) -> Result<u32, CertsError> {
        let last = self.certificates.iter().map(|issued| issued.identity.serial());
        last.max().unwrap_or(0).checked_add(1).ok_or(CertsError::Full)
    }

    /// Whoever has `id` now, in whatever role.
    pub(super) fn holder(&self, id: &str, now: UtcTime) -> Option<&Issued> {
        self.certificates
            .iter()
            .find(|issued| issued.identity.id() == id && issued.holds(now))
    }

    /// Whether `issued` holds, or has only expired and is the last one with its id. Such a one can be renewed.
    pub(super) fn stands(&self, issued: &Issued, now: UtcTime) -> bool {
        let mut same_id = self
            .certificates
            .iter()
            .filter(|other| other.identity.id() == issued.identity.id());
        issued.holds(now) || (issued.state(now) == State::Expired && same_id.next_back() == Some(issued))
    }

    /// The latest certificate of its holder that [stands](Self::stands).
    pub(super) fn latest(&self, role: Role, id: &str, now: UtcTime) -> Option<&Issued> {
        let of = |issued: &&Issued| issued.identity.role() == role && issued.identity.id() == id;
        self.certificates
            .iter()
            .filter(of)
            .rfind(|issued| self.stands(issued, now))
    }

    /// TLS refuses a certificate that has expired. It stays on the list, so that its renewal needs no restart.
    pub(super) fn access(&self, fleet: &FleetId, now: UtcTime) -> Access {
        let standing = self.certificates.iter().filter(|issued| self.stands(issued, now));
        Access::new(fleet.clone(), standing.map(|issued| issued.identity.clone()))
    }
}
