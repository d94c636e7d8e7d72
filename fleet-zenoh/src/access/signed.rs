//! An access list that the authority has signed, so that it can travel through the fleet.
//!
//! The text has two lines: the bytes of the signature as a JSON list, and the JSON object that it covers.

use std::collections::BTreeSet;

use fleet_core::UtcTime;
use rcgen::{KeyPair, SigningKey};
use ring::signature::{ECDSA_P256_SHA256_ASN1, UnparsedPublicKey};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::Access;
use crate::certs::{CertsError, Identity, Role};

const FORMAT: &str = "fleet-access-1";

/// An access list whose signature [was checked](crate::Tls::verify_access).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SignedAccess {
    /// The valid certificates.
    pub access: Access,
    /// When the authority signed the list.
    pub signed: UtcTime,
    /// The list says nothing about certificates from this serial number on.
    pub(crate) next_serial: u32,
}

#[derive(Serialize, Deserialize)]
struct Body {
    format: String,
    fleet: String,
    micros: i64,
    next_serial: u32,
    live: Vec<Identity>,
    /// An earlier build drops a list with a role in `live` that it does not know, and so would miss its revocations.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    submitters: Vec<Identity>,
}

impl SignedAccess {
    pub(crate) fn sign(&self, key: &KeyPair) -> Result<String, CertsError> {
        let is_submitter = |identity: &Identity| identity.role() == Role::Submitter;
        let (submitters, live) = self.access.live().cloned().partition(is_submitter);
        let body = Body {
            format: FORMAT.into(),
            fleet: self.access.fleet().to_string(),
            micros: self.signed.as_micros(),
            next_serial: self.next_serial,
            live,
            submitters,
        };
        let body = json!(body).to_string();
        Ok(format!("{}\n{body}", json!(key.sign(body.as_bytes())?)))
    }

    pub(crate) fn verify(text: &[u8], public_key: &[u8]) -> Option<Self> {
        let (signature, body) = std::str::from_utf8(text).ok()?.split_once('\n')?;
        let signature: Vec<u8> = serde_json::from_str(signature).ok()?;
        UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, public_key)
            .verify(body.as_bytes(), &signature)
            .ok()?;
        let body = serde_json::from_str::<Body>(body)
            .ok()
            .filter(|body| body.format == FORMAT)?;
        Some(SignedAccess {
            access: Access::new(
                body.fleet.parse().ok()?,
                body.live.into_iter().chain(body.submitters),
            ),
            signed: UtcTime::from_micros(body.micros),
            next_serial: body.next_serial,
        })
    }

    /// Returns the ids of the holders whose certificates in `admitted` have all been revoked.
    pub fn revoked_holders<'a>(&self, admitted: &'a Access) -> impl Iterator<Item = &'a str> {
        let valid: BTreeSet<&str> = self.still_valid(admitted).map(Identity::id).collect();
        admitted
            .live()
            .map(Identity::id)
            .filter(move |id| !valid.contains(id))
    }

    /// Those of the `admitted` certificates that this list has not revoked. It knows nothing of later ones.
    pub(crate) fn still_valid<'a>(&self, admitted: &'a Access) -> impl Iterator<Item = &'a Identity> {
        admitted.live().filter(|identity| {
            identity.serial() >= self.next_serial || self.access.holder(&identity.to_string()).is_some()
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    #[test]
    fn an_earlier_build_finds_no_submitter_in_a_list_and_this_one_does() {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
        let body = |names: &[&str]| {
            let list = SignedAccess {
                access: Access::new(
                    "blue".parse().unwrap(),
                    names.iter().map(|name| name.parse().unwrap()),
                ),
                signed: UtcTime::from_micros(1),
                next_serial: 3,
            };
            let text = list.sign(&key).unwrap();
            assert_eq!(
                SignedAccess::verify(text.as_bytes(), key.public_key_raw()),
                Some(list)
            );
            serde_json::from_str::<Value>(text.split_once('\n').unwrap().1).unwrap()
        };
        let mut with = body(&["operator.anna.1", "submitter.wms.2"]);
        let added = with.as_object_mut().unwrap().remove("submitters");
        assert_eq!(
            (with, added),
            (body(&["operator.anna.1"]), Some(json!(["submitter.wms.2"])))
        );
    }
}
