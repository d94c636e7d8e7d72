//! An encrypted file, format 1: a header, then one record for each write. Numbers are little-endian.
//!
//! - header: `magic 8 | key id 8 | salt 32 | CRC-32 of these 4`
//! - record: `length 4 | CRC-32 of offset and length 4 | ciphertext | tag 16`
//!
//! Each file has its own AES key, derived from the salt by HKDF-SHA-256. The nonce is the offset of the record, so a
//! record cannot be moved. No [`Encryptor`] continues an existing file, so no crash or restored backup repeats a nonce.
//! The checksums need no key: they tell damage from a missing key, and find records behind a damaged one.

use ring::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce};
use ring::hkdf::{HKDF_SHA256, Salt};

use crate::keys::{Key, KeyError, KeyId, Keys, random};

/// Bytes of the header of an encrypted file.
pub const HEADER: usize = 52;
/// Bytes that encryption adds to each write.
pub const OVERHEAD: usize = HEAD + 16;
/// Bytes of a record before the ciphertext.
const HEAD: usize = 8;

/// What a file holds. A file cannot be decrypted as another kind.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Kind {
    /// The journal of a node.
    Journal,
    /// An item of a spool.
    Spool,
    /// A part of an event log or of a recording.
    Log,
}

impl Kind {
    const fn magic(self) -> &'static [u8; 8] {
        match self {
            // Earlier releases read this as a journal of a newer version, and leave the file alone.
            Kind::Journal => b"fleetjE1",
            Kind::Spool => b"fleetsE1",
            Kind::Log => b"fleetlE1",
        }
    }
}

/// Encrypts the writes to one new file. Without a current key, the bytes pass unchanged.
#[derive(Debug)]
pub struct Encryptor {
    cipher: Option<LessSafeKey>,
    /// Goes out with the first record.
    header: Vec<u8>,
    written: u64,
}

impl Encryptor {
    /// Starts to encrypt a file of this `kind`, with the current key of `keys`.
    ///
    /// # Errors
    /// If the system has no random numbers.
    pub fn new(keys: &Keys, kind: Kind) -> Result<Self, KeyError> {
        let (mut cipher, mut header) = (None, Vec::new());
        if let Some(key) = keys.current() {
            header = [&kind.magic()[..], &key.id.0, &random()?].concat();
            header.extend(crc32fast::hash(&header).to_le_bytes());
            cipher = Some(derive(key, &header));
        }
        Ok(Encryptor {
            cipher,
            header,
            written: 0,
        })
    }

    /// Returns the bytes to append to the file for `content`. If writing them fails, start a new file.
    ///
    /// # Panics
    /// If `content` has 4 GiB or more.
    pub fn encrypt(&mut self, content: &[u8]) -> Vec<u8> {
        let mut bytes = std::mem::take(&mut self.header);
        bytes.reserve(content.len() + OVERHEAD);
        match &self.cipher {
            Some(cipher) => seal(cipher, self.written + bytes.len() as u64, content, &mut bytes),
            None => bytes.extend(content),
        }
        self.written += bytes.len() as u64;
        bytes
    }

    /// Returns how many bytes [`encrypt`](Self::encrypt) has returned in all.
    pub const fn written(&self) -> u64 {
        self.written
    }
}

/// The readable start of a file.
#[derive(Debug)]
#[non_exhaustive]
pub struct Decrypted {
    /// The content of all records before the first bad one.
    pub content: Vec<u8>,
    /// The offset in the file at which the good records end.
    pub offset: usize,
    /// What follows the last good record.
    pub end: End,
}

/// What follows the good records of a file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum End {
    /// Nothing follows the last good record.
    Whole,
    /// A record that the file ends in.
    Cut,
    /// One last record with wrong bytes. A power failure can leave that.
    Garbled,
    /// A bad header, or a bad record with more behind it.
    Damaged,
}

/// Returns the key that a file needs, from its first [`HEADER`] bytes. `None` without an intact header.
pub fn key_of(file: &[u8]) -> Option<KeyId> {
    let (header, checksum) = file.get(..HEADER)?.split_last_chunk()?;
    let is_intact = header.starts_with(b"fleet") && crc32fast::hash(header) == u32::from_le_bytes(*checksum);
    is_intact.then_some(KeyId(*header[8..].first_chunk()?))
}

/// Decrypts a file as far as it is intact. A file that is not encrypted is returned whole.
///
/// # Errors
/// If `keys` lacks the key of the file.
pub fn decrypt(keys: &Keys, kind: Kind, file: Vec<u8>) -> Result<Decrypted, KeyError> {
    let decrypted = |offset, end, content| Ok(Decrypted { content, offset, end });
    if !file.starts_with(kind.magic()) {
        return decrypted(file.len(), End::Whole, file);
    }
    let Some(id) = key_of(&file) else {
        return decrypted(0, End::Damaged, Vec::new());
    };
    let cipher = derive(keys.find(id)?, &file[..HEADER]);
    let (mut content, mut at) = (Vec::with_capacity(file.len()), HEADER);
    while let Some(record) = open(&cipher, &file, at) {
        at += record.len() + OVERHEAD;
        content.extend(record);
    }
    decrypted(at, end(&file, at), content)
}

fn end(file: &[u8], at: usize) -> End {
    let rest = file.len() - at;
    match record_bytes(file, at) {
        // The header is always written together with a record.
        None if rest == 0 && at > HEADER => End::Whole,
        None if rest < HEAD => End::Cut,
        None if (at..file.len()).all(|later| record_bytes(file, later).is_none()) => End::Garbled,
        Some(bytes) if rest < bytes => End::Cut,
        Some(bytes) if rest == bytes => End::Garbled,
        _ => End::Damaged,
    }
}

fn seal(cipher: &LessSafeKey, at: u64, content: &[u8], bytes: &mut Vec<u8>) {
    let length = u32::try_from(content.len() + OVERHEAD).expect("one write is below 4 GiB");
    bytes.extend(length.to_le_bytes());
    bytes.extend(checksum(at, length));
    let start = bytes.len();
    bytes.extend(content);
    let tag = cipher.seal_in_place_separate_tag(nonce(at), Aad::empty(), &mut bytes[start..]);
    bytes.extend(tag.expect("AES-GCM takes 4 GiB").as_ref());
}

fn open(cipher: &LessSafeKey, file: &[u8], at: usize) -> Option<Vec<u8>> {
    let mut record = file[at..].get(HEAD..record_bytes(file, at)?)?.to_vec();
    let length = cipher
        .open_in_place(nonce(at as u64), Aad::empty(), &mut record)
        .ok()?
        .len();
    record.truncate(length);
    Some(record)
}

/// The length of the whole record, if one starts at this offset.
fn record_bytes(file: &[u8], at: usize) -> Option<usize> {
    let (length, rest) = file[at..].split_first_chunk()?;
    let length = u32::from_le_bytes(*length);
    (length as usize >= OVERHEAD && rest.starts_with(&checksum(at as u64, length))).then_some(length as usize)
}

fn checksum(at: u64, length: u32) -> [u8; 4] {
    let both = u128::from(at) | u128::from(length) << 64;
    crc32fast::hash(&both.to_le_bytes()).to_le_bytes()
}

fn nonce(at: u64) -> Nonce {
    let mut nonce = [0; 12];
    nonce[..8].copy_from_slice(&at.to_le_bytes());
    Nonce::assume_unique_for_key(nonce)
}

fn derive(key: &Key, header: &[u8]) -> LessSafeKey {
    let secret = Salt::new(HKDF_SHA256, header).extract(&key.secret);
    let derived = secret.expand(&[b"fleet file key"], &AES_256_GCM);
    LessSafeKey::new(derived.expect("HKDF gives 32 bytes").into())
}
