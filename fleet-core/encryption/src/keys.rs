//! Keys, and their form as text.

use std::fmt;
use std::str::FromStr;

use ring::rand::SystemRandom;
use ring::{hmac, rand};

/// The keys of a program. The first key encrypts new files, and all keys decrypt. The default has no key.
///
/// As text, a key is 64 hexadecimal digits. Line breaks, spaces or commas separate keys, and `#` starts a comment.
/// With the word `plain` before the first key, new files are not encrypted.
#[derive(Clone, Debug, Default)]
pub struct Keys {
    keys: Vec<Key>,
    writes_plain: bool,
}

#[derive(Clone)]
pub(crate) struct Key {
    pub(crate) id: KeyId,
    pub(crate) secret: [u8; 32],
}

/// Names a key without revealing it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct KeyId(pub(crate) [u8; 8]);

/// A problem with keys. It never means that a file is damaged, and its text never shows a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum KeyError {
    /// The text has no key.
    #[error("holds no key")]
    Empty,
    /// The key with this number, from 1, is not written correctly.
    #[error("key {0} must be 64 hexadecimal digits")]
    Malformed(usize),
    /// A file needs this key.
    #[error("the file is encrypted with key {0}, which was not given: keep the file, and add that key")]
    Missing(KeyId),
    /// The system has no random numbers.
    #[error("the system gives no random numbers")]
    Random,
}

impl Keys {
    /// Returns a new random key as text.
    ///
    /// # Errors
    /// If the system has no random numbers.
    pub fn generate() -> Result<String, KeyError> {
        Ok(random()?.iter().map(|byte| format!("{byte:02x}")).collect())
    }

    /// Returns the ids of all keys, in order.
    pub fn ids(&self) -> impl Iterator<Item = KeyId> {
        self.keys.iter().map(|key| key.id)
    }

    /// Returns the id of the key that encrypts new files. `None` if new files are plain.
    pub fn current_id(&self) -> Option<KeyId> {
        self.current().map(|key| key.id)
    }

    pub(crate) fn current(&self) -> Option<&Key> {
        self.keys.first().filter(|_| !self.writes_plain)
    }

    pub(crate) fn find(&self, id: KeyId) -> Result<&Key, KeyError> {
        self.keys
            .iter()
            .find(|key| key.id == id)
            .ok_or(KeyError::Missing(id))
    }
}

impl FromStr for Keys {
    type Err = KeyError;

    fn from_str(text: &str) -> Result<Self, KeyError> {
        let lines = text.lines().filter_map(|line| line.split('#').next());
        let words = lines.flat_map(|line| line.split(|c: char| c == ',' || c.is_whitespace()));
        let mut words = words.filter(|word| !word.is_empty()).peekable();
        let writes_plain = words.next_if(|word| word.eq_ignore_ascii_case("plain")).is_some();
        let keys = words
            .zip(1..)
            .map(|(word, number)| Key::parse(word).ok_or(KeyError::Malformed(number)));
        let keys: Vec<Key> = keys.collect::<Result<_, _>>()?;
        // An empty secret is a mistake in the deployment, and must not turn encryption off.
        if keys.is_empty() && !writes_plain {
            return Err(KeyError::Empty);
        }
        Ok(Keys { keys, writes_plain })
    }
}

impl Key {
    fn parse(text: &str) -> Option<Self> {
        let digits: Vec<u32> = text.chars().map(|c| c.to_digit(16)).collect::<Option<_>>()?;
        let digits: [u32; 64] = digits.try_into().ok()?;
        let secret: [u8; 32] = std::array::from_fn(|k| (digits[2 * k] << 4 | digits[2 * k + 1]) as u8);
        let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &secret), b"fleet key id");
        let id = KeyId(*tag.as_ref().first_chunk()?);
        Some(Key { id, secret })
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Key({})", self.id)
    }
}

impl fmt::Display for KeyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", u64::from_be_bytes(self.0))
    }
}

pub(crate) fn random() -> Result<[u8; 32], KeyError> {
    let random = rand::generate(&SystemRandom::new()).map_err(|_| KeyError::Random)?;
    Ok(random.expose())
}
