//! Text in any encoding and with any line ends.

use std::fmt::{self, Write};

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};
use unicode_normalization::{UnicodeNormalization, is_nfc};

/// The text of a file. Lines end with `\n`, and each accented letter is one character.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Text {
    /// The text, without a byte-order mark.
    pub text: String,
    /// The encoding, if the file does not tell and it had to be guessed.
    pub guessed: Option<&'static str>,
}

/// Bytes that are no text, as those of a picture or an archive, or UTF-16 without a byte-order mark.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NotText {
    /// The line with the first byte that no text has.
    pub line: usize,
}

impl fmt::Display for NotText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "is no text: line {} has a zero byte. If the file is UTF-16, save it as UTF-8",
            self.line
        )
    }
}

impl std::error::Error for NotText {}

/// Reads `bytes` as text: by their byte-order mark, else as UTF-8, else in the encoding that they most likely have.
///
/// # Errors
/// If no text has such bytes, or they are UTF-16 without a byte-order mark.
pub fn decode(bytes: &[u8]) -> Result<Text, NotText> {
    let marked = Encoding::for_bom(bytes).map(|(encoding, _)| encoding);
    let sure = marked.or_else(|| std::str::from_utf8(bytes).is_ok().then_some(UTF_8));
    if marked.is_none()
        && let Some(at) = bytes.iter().position(|byte| *byte == 0)
    {
        // Exports pad cells with zero bytes, so UTF-8 may have some. But UTF-16 can pass for UTF-8 too, and has its first one
        // in the first line or right after its line feed.
        let line_at = |at: usize| 1 + bytes[..at].iter().filter(|byte| **byte == b'\n').count();
        if sure.is_none() || line_at(at.saturating_sub(1)) == 1 {
            return Err(NotText { line: line_at(at) });
        }
    }
    let encoding = sure.unwrap_or_else(|| guess(bytes));
    let (text, _, _) = encoding.decode(bytes);
    let text = match text.contains('\r') {
        true => text.replace("\r\n", "\n").replace('\r', "\n"),
        false => text.into_owned(),
    };
    let text = match is_nfc(&text) {
        true => text,
        false => text.nfc().collect(),
    };
    let guessed = sure.is_none().then(|| encoding.name());
    Ok(Text { text, guessed })
}

/// Returns `text` without the characters that a terminal would obey: control characters, and those that change the direction
/// of writing. Line feeds stay, and a tab becomes a space. The others are spelt as in JSON, so that JSON keeps its meaning.
///
/// ```
/// assert_eq!(fleet_files::text::printable("\u{1b}[31mred\u{202e}\n"), "\\u001b[31mred\\u202e\n");
/// ```
pub fn printable(text: &str) -> String {
    let mut printable = String::with_capacity(text.len());
    for letter in text.replace("\r\n", "\n").chars() {
        let turns = matches!(letter, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        match letter {
            '\t' => printable.push(' '),
            _ if turns || (letter.is_control() && letter != '\n') => {
                let _ = write!(printable, "\\u{:04x}", u32::from(letter));
            }
            _ => printable.push(letter),
        }
    }
    printable
}

/// Returns `text` with ASCII in the place of the full-width letters, digits and signs that East Asian keyboards type.
pub fn narrow(text: &str) -> String {
    let narrow = |letter: char| match letter {
        '\u{ff01}'..='\u{ff5e}' => char::from((u32::from(letter) - 0xfee0) as u8),
        _ => letter,
    };
    text.chars().map(narrow).collect()
}

fn guess(bytes: &[u8]) -> &'static Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    detector.guess(None, Utf8Detection::Deny)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_text_is_read_however_it_was_saved() {
        let text = "id,note\na,TÜR 3\n";
        let utf16 = |mark: &[u8], bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
            mark.iter()
                .copied()
                .chain(text.encode_utf16().flat_map(bytes))
                .collect()
        };
        for (bytes, guessed) in [
            (text.as_bytes().to_vec(), None),
            ([b"\xef\xbb\xbf", text.as_bytes()].concat(), None),
            (utf16(b"\xff\xfe", u16::to_le_bytes), None),
            (utf16(b"\xfe\xff", u16::to_be_bytes), None),
            (b"id,note\na,T\xdcR 3\n".to_vec(), Some("windows-1252")),
            (b"id,note\r\na,T\xdcR 3\r\n".to_vec(), Some("windows-1252")),
            (text.replace('\n', "\r").into_bytes(), None),
            (text.nfd().collect::<String>().into_bytes(), None),
        ] {
            let read = decode(&bytes);
            assert_eq!(
                read,
                Ok(Text {
                    text: text.to_owned(),
                    guessed
                }),
                "{bytes:?}"
            );
        }
    }

    #[test]
    fn utf16_without_a_mark_is_refused_but_a_padded_cell_is_not() {
        for text in ["7", "id,x\na,1\n", "id,note\na,TÜR 3\n", "Задачи\nid,x\n"] {
            for order in [u16::to_le_bytes, u16::to_be_bytes] {
                let bytes = Vec::from_iter(text.encode_utf16().flat_map(order));
                assert!(
                    decode(&bytes).unwrap_err().to_string().contains("UTF-16"),
                    "{text}"
                );
            }
        }
        assert_eq!(decode(b"id,x\na\0,1\n").unwrap().text, "id,x\na\0,1\n");
    }

    #[test]
    fn what_is_no_text_is_refused() {
        assert_eq!(decode(b"P5\n\x00\x01\xff\xfe\x00"), Err(NotText { line: 2 }));
        assert_eq!(decode(b"").map(|read| read.text), Ok(String::new()));
    }
}
