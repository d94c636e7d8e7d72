//! Zip archives of XML files, which `.xlsx` and `.ods` are.

use std::collections::BTreeMap;
use std::io::{self, Cursor, Read, Write};

use quick_xml::escape::resolve_predefined_entity;
use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};
use zip::ZipArchive;

use super::grid::unreadable;
use crate::text;

/// Unpacked bytes of the parts that are read, at most.
const UNPACKED: u64 = 128 << 20;
/// Elements within each other at most.
const DEPTH: usize = 100;

pub(super) struct Archive<'a> {
    zip: ZipArchive<Cursor<&'a [u8]>>,
    /// The number of each part, by its name in lower case.
    parts: BTreeMap<String, usize>,
    /// Bytes that may still be unpacked.
    left: u64,
}

/// What [`Archive::walk`] meets. Names are without their namespace.
pub(super) enum Xml<'a> {
    Open(&'a str, Tag<'a>),
    Text(&'a str),
    Close(&'a str),
}

pub(super) struct Tag<'a>(&'a BytesStart<'a>);

impl Tag<'_> {
    /// The value of an attribute. `name` may be without its prefix.
    pub(super) fn get(&self, name: &str) -> Option<String> {
        let mut attributes = self.0.attributes();
        let mut attributes = attributes.with_checks(false).map_while(Result::ok);
        let found = attributes.find(|one| one.key.0 == name || one.key.local_name().into_inner() == name)?;
        Some(found.normalized_value(XmlVersion::Implicit1_0).ok()?.into_owned())
    }

    pub(super) fn number(&self, name: &str) -> Option<u32> {
        self.get(name)?.parse().ok()
    }

    pub(super) fn is(&self, name: &str, values: &[&str]) -> bool {
        self.get(name)
            .is_some_and(|value| values.contains(&value.as_str()))
    }
}

fn key(name: &str) -> String {
    name.replace('\\', "/").trim_start_matches('/').to_lowercase()
}

impl<'a> Archive<'a> {
    pub(super) fn open(bytes: &'a [u8]) -> Result<Self, String> {
        let zip = ZipArchive::new(Cursor::new(bytes)).map_err(unreadable)?;
        let names = zip
            .file_names_raw()
            .map(|name| key(&String::from_utf8_lossy(name)));
        let (parts, left) = (names.zip(0..).collect(), UNPACKED);
        Ok(Archive { zip, parts, left })
    }

    pub(super) fn has(&self, part: &str) -> bool {
        self.parts.contains_key(&key(part))
    }

    /// Checks that all parts together keep the limit, for a reader that does not.
    pub(super) fn check_size(&mut self) -> Result<(), String> {
        (0..self.zip.len()).try_for_each(|part| self.unpack(part, &mut io::sink()))
    }

    fn unpack(&mut self, part: usize, to: &mut impl Write) -> Result<(), String> {
        let file = self.zip.by_index(part).map_err(unreadable)?;
        // The size that an archive states refuses quickly, but may be untrue.
        let size = match file.size() {
            stated if stated > self.left => stated,
            _ => io::copy(&mut file.take(self.left + 1), to).map_err(unreadable)?,
        };
        self.left = self.left.checked_sub(size).ok_or_else(|| {
            let most = UNPACKED >> 20;
            format!(
                "has more than {most} MiB when unpacked: save the table in a file of its own, or split it"
            )
        })?;
        Ok(())
    }

    /// Shows `visit` the XML of `part`, but for the elements that are `skipped`.
    pub(super) fn walk(
        &mut self,
        part: &str,
        skipped: &[&str],
        mut visit: impl FnMut(Xml<'_>) -> Result<(), String>,
    ) -> Result<(), String> {
        let number = self.parts.get(&key(part)).copied();
        let mut bytes = Vec::new();
        self.unpack(
            number.ok_or_else(|| unreadable(format_args!("it lacks {part:.64}")))?,
            &mut bytes,
        )?;
        let xml = match String::from_utf8(bytes) {
            Ok(xml) => xml,
            Err(other) => text::decode(other.as_bytes()).map_err(unreadable)?.text,
        };
        let broken = |error: &dyn std::fmt::Display| {
            unreadable(format_args!("{part:.64}: {:.200}", error.to_string()))
        };
        let mut reader = Reader::from_str(&xml);
        reader.config_mut().expand_empty_elements = true;
        // How many elements are open, and how many of them are skipped.
        let (mut depth, mut within) = (0_usize, 0_usize);
        loop {
            match reader.read_event().map_err(|error| broken(&error))? {
                Event::Start(_) if depth == DEPTH => return Err(broken(&"is nested too deeply")),
                Event::Start(tag) => {
                    depth += 1;
                    match tag.local_name().into_inner() {
                        name if within > 0 || skipped.contains(&name) => within += 1,
                        name => visit(Xml::Open(name, Tag(&tag)))?,
                    }
                }
                Event::End(tag) => {
                    depth = depth.saturating_sub(1);
                    match within {
                        0 => visit(Xml::Close(tag.local_name().into_inner()))?,
                        _ => within -= 1,
                    }
                }
                Event::Eof if depth > 0 => return Err(broken(&"is cut off")),
                Event::Eof => return Ok(()),
                _ if within > 0 => {}
                Event::Text(text) => visit(Xml::Text(&text.xml10_content()))?,
                Event::CData(text) => visit(Xml::Text(&text.xml10_content()))?,
                Event::GeneralRef(entity) => {
                    match entity.resolve_char_ref().map_err(|error| broken(&error))? {
                        Some(letter) => visit(Xml::Text(letter.encode_utf8(&mut [0; 4])))?,
                        None => {
                            let text = resolve_predefined_entity(&entity);
                            visit(Xml::Text(text.ok_or_else(|| broken(&"has an unknown entity"))?))?;
                        }
                    }
                }
                _ => {}
            }
        }
    }
}
