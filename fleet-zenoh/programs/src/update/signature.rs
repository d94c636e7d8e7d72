//! SHA-256 hashes and Ed25519 signatures of artefacts.

use std::fs::{self, File};
use std::io::Read;
use std::path::Path;

use fleet_core::rollout::Artefact;
use fleet_files::durable;
use ring::digest::{Context, SHA256};
use ring::rand::SystemRandom;
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};
use serde::{Deserialize, Serialize};

use super::at;

const PUBLIC: &str = "ed25519:";
const FORMAT: u32 = 1;
/// Bytes of a key, a manifest or a plan.
const TEXT: u64 = 1 << 16;

/// An artefact as a file for people.
#[derive(Serialize, Deserialize)]
struct Manifest {
    format: u32,
    version: String,
    file: String,
    sha256: String,
    signature: String,
}

/// Reads a short text in any encoding.
pub(crate) fn read_text(path: &Path) -> Result<String, String> {
    let bytes = crate::read_at_most(path, TEXT).map_err(at(path))?;
    let bytes = bytes.ok_or_else(|| at(path)(format!("has more than {TEXT} bytes")))?;
    Ok(fleet_files::text::decode(&bytes).map_err(at(path))?.text)
}

/// Writes a new private key as PKCS #8, and returns the public key.
pub(crate) fn generate(path: &Path) -> Result<String, String> {
    let key = Ed25519KeyPair::generate_pkcs8(&SystemRandom::new())
        .map_err(|_| "the system gives no random numbers")?;
    let text = pem::encode(&pem::Pem::new("PRIVATE KEY", key.as_ref()));
    durable::create_secret(path, &text).map_err(at(path))?;
    public_key(path)
}

fn private_key(path: &Path) -> Result<Ed25519KeyPair, String> {
    let block = pem::parse(read_text(path)?).ok();
    // OpenSSL leaves the public half out of the file, so there may be nothing to compare.
    let key = block.and_then(|block| Ed25519KeyPair::from_pkcs8_maybe_unchecked(block.contents()).ok());
    key.ok_or_else(|| {
        at(path)("is no private Ed25519 key without a password: make one with `fleetctl rollout key`")
    })
}

/// The public half of the private key at `path`, as robots' settings have it.
pub(crate) fn public_key(path: &Path) -> Result<String, String> {
    Ok(format!(
        "{PUBLIC}{}",
        hex::encode(private_key(path)?.public_key())
    ))
}

pub(super) fn parse_public_key(text: &str) -> Option<[u8; 32]> {
    hex::decode(text.trim().strip_prefix(PUBLIC)?)
        .ok()?
        .try_into()
        .ok()
}

fn hash(path: &Path) -> Result<[u8; 32], String> {
    let mut file = File::open(path).map_err(at(path))?;
    let (mut context, mut buffer) = (Context::new(&SHA256), vec![0; 1 << 16]);
    loop {
        match file.read(&mut buffer).map_err(at(path))? {
            0 => return Ok(context.finish().as_ref().try_into().expect("32 bytes")),
            read => context.update(&buffer[..read]),
        }
    }
}

pub(crate) fn sign(file: &Path, version: &str, key: &Path) -> Result<Artefact, String> {
    let (key, name) = (
        private_key(key)?,
        file.file_name().unwrap_or_default().to_string_lossy(),
    );
    let mut artefact = Artefact::new(version, &name, hash(file)?);
    artefact.check().map_err(|invalid| invalid.to_string())?;
    artefact.signature = key.sign(&artefact.signed_bytes()).as_ref().to_vec();
    Ok(artefact)
}

pub(super) fn check_signature(artefact: &Artefact, keys: &[[u8; 32]]) -> Result<(), String> {
    let signed = artefact.signed_bytes();
    let has_signed = |key| {
        UnparsedPublicKey::new(&ED25519, key)
            .verify(&signed, &artefact.signature)
            .is_ok()
    };
    match keys.iter().any(has_signed) {
        true => Ok(()),
        false => Err("no key in update.keys has signed this manifest".into()),
    }
}

pub(super) fn check_hash(artefact: &Artefact, path: &Path) -> Result<(), String> {
    match hash(path)? == artefact.sha256 {
        true => Ok(()),
        false => Err(format!(
            "{} is not the file that was signed: its hash differs",
            artefact.file
        )),
    }
}

pub(crate) fn write_manifest(artefact: Artefact, path: &Path) -> Result<(), String> {
    let manifest = Manifest {
        format: FORMAT,
        version: artefact.version,
        file: artefact.file,
        sha256: hex::encode(artefact.sha256),
        signature: hex::encode(artefact.signature),
    };
    fs::write(path, toml::to_string(&manifest).map_err(at(path))?).map_err(at(path))
}

pub(crate) fn read_manifest(path: &Path) -> Result<Artefact, String> {
    let parse = |text: String| toml::from_str(&text).map_err(|error| at(path)(error.message().to_owned()));
    let manifest = read_text(path).and_then(parse);
    let manifest: Manifest =
        manifest.map_err(|error| format!("{error}: give the manifest that `fleetctl rollout sign` wrote"))?;
    if manifest.format != FORMAT {
        return Err(at(path)("has a later format: use a later fleetctl"));
    }
    let mut artefact = Artefact::new(&manifest.version, &manifest.file, [0; 32]);
    hex::decode_to_slice(manifest.sha256, &mut artefact.sha256).map_err(at(path))?;
    artefact.signature = hex::decode(manifest.signature).map_err(at(path))?;
    artefact.check().map_err(at(path))?;
    Ok(artefact)
}
