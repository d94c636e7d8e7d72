//! The formats of messages and journal entries that released builds read, as they were recorded, and a reader of each.
//!
//! A format says of each type which fields or variants it has, in their order. That is all that `postcard` goes by. What a
//! constructor refuses, such as a task with too many stops, is not in it.

use std::collections::BTreeMap;

use serde_reflection::{ContainerFormat, Format, Named, VariantFormat};

/// What `fleet_core` calls the two types that everything else is in.
pub(crate) const MESSAGE: &str = "Message";
pub(crate) const ENTRY: &str = "Entry";

/// The format of the first builds that fleets were run with.
pub(crate) const FIRST: &str = "first";

/// All recorded formats with their names, the earliest first. A release whose types have more variants adds its own.
/// `0bc8b400` has the format of `facd32eb`.
pub(crate) fn recorded() -> Vec<(&'static str, Types)> {
    let read = |(name, text)| (name, Types(serde_json::from_str(text).unwrap()));
    [
        (FIRST, include_str!("first.json")),
        ("facd32eb", include_str!("facd32eb.json")),
        ("89a0a581", include_str!("89a0a581.json")),
    ]
    .into_iter()
    .map(read)
    .collect()
}

/// The types of a format, by their names.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Types(pub(crate) BTreeMap<String, ContainerFormat>);

impl Types {
    /// Whether a build with this format can read all of `bytes` as a value of the type called `name`.
    pub(crate) fn can_read(&self, name: &str, bytes: &[u8]) -> bool {
        let mut rest = bytes;
        self.named(name, &mut rest).is_some() && rest.is_empty()
    }

    /// Reads over a value of a named type; `None` if there is none.
    fn named(&self, name: &str, rest: &mut &[u8]) -> Option<()> {
        match self.0.get(name)? {
            ContainerFormat::UnitStruct => Some(()),
            ContainerFormat::NewTypeStruct(content) => self.value(content, rest),
            ContainerFormat::TupleStruct(fields) => self.all(fields, rest),
            ContainerFormat::Struct(fields) => self.fields(fields, rest),
            ContainerFormat::Enum(variants) => {
                let number = u32::try_from(varint(rest, 5)?).ok()?;
                match &variants.get(&number)?.value {
                    VariantFormat::Unit => Some(()),
                    VariantFormat::NewType(content) => self.value(content, rest),
                    VariantFormat::Tuple(fields) => self.all(fields, rest),
                    VariantFormat::Struct(fields) => self.fields(fields, rest),
                    VariantFormat::Variable(_) => None,
                }
            }
        }
    }

    fn value(&self, format: &Format, rest: &mut &[u8]) -> Option<()> {
        match format {
            Format::TypeName(name) => self.named(name, rest),
            Format::Unit => Some(()),
            Format::Bool => (take(rest, 1)?[0] < 2).then_some(()),
            Format::I8 | Format::U8 => take(rest, 1).map(drop),
            Format::I16 | Format::U16 => varint(rest, 3).map(drop),
            Format::I32 | Format::U32 | Format::Char => varint(rest, 5).map(drop),
            Format::I64 | Format::U64 => varint(rest, 10).map(drop),
            Format::I128 | Format::U128 => varint(rest, 19).map(drop),
            Format::F32 => take(rest, 4).map(drop),
            Format::F64 => take(rest, 8).map(drop),
            Format::Str => {
                let bytes = counted(rest)?;
                std::str::from_utf8(bytes).ok().map(drop)
            }
            Format::Bytes => counted(rest).map(drop),
            Format::Option(content) => match take(rest, 1)?[0] {
                0 => Some(()),
                1 => self.value(content, rest),
                _ => None,
            },
            Format::Seq(item) => {
                let items = varint(rest, 10)?;
                (0..items).try_for_each(|_| self.value(item, rest))
            }
            Format::Map { key, value } => {
                let pairs = varint(rest, 10)?;
                (0..pairs).try_for_each(|_| self.value(key, rest).and_then(|()| self.value(value, rest)))
            }
            Format::Tuple(fields) => self.all(fields, rest),
            Format::TupleArray { content, size } => (0..*size).try_for_each(|_| self.value(content, rest)),
            Format::Variable(_) => None,
        }
    }

    fn all(&self, formats: &[Format], rest: &mut &[u8]) -> Option<()> {
        formats.iter().try_for_each(|format| self.value(format, rest))
    }

    fn fields(&self, fields: &[Named<Format>], rest: &mut &[u8]) -> Option<()> {
        fields.iter().try_for_each(|field| self.value(&field.value, rest))
    }
}

fn take<'a>(rest: &mut &'a [u8], count: usize) -> Option<&'a [u8]> {
    let (taken, left) = rest.split_at_checked(count)?;
    *rest = left;
    Some(taken)
}

/// Bytes behind their number.
fn counted<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let count = usize::try_from(varint(rest, 10)?).ok()?;
    take(rest, count)
}

/// A number in groups of seven bits, the lowest first, of this many bytes at most.
fn varint(rest: &mut &[u8], most: u32) -> Option<u128> {
    let mut number = 0;
    for group in 0..most {
        let byte = take(rest, 1)?[0];
        number |= u128::from(byte & 0x7f) << (7 * group);
        if byte < 0x80 {
            return Some(number);
        }
    }
    None
}
