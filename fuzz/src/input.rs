//! The bytes of an input, taken as steps: numbers, frames, and values of any type that serde reads.

use serde::de::value::{Error, U32Deserializer};
use serde::de::{
    DeserializeOwned, DeserializeSeed, Deserializer, EnumAccess, Error as _, IntoDeserializer, MapAccess,
    SeqAccess, VariantAccess, Visitor,
};

/// Returns `frame` with its version shifted, so that 1 stands for that of this build. The seeds begin their frames with 1, and
/// would otherwise stop reaching the decoder whenever the wire format gets a new number.
pub fn of_this_version(frame: &[u8]) -> Vec<u8> {
    let mut frame = frame.to_vec();
    if let Some(version) = frame.first_mut() {
        *version = version.wrapping_add(fleet_core::wire::VERSION - 1);
    }
    frame
}

/// What is left of an input.
pub struct Input<'a> {
    bytes: &'a [u8],
    /// The ids that values have, so that one message speaks of the tasks and nodes of another.
    ids: &'a [u128],
}

impl<'a> Input<'a> {
    /// All of `bytes`, for values that name `ids`, which must not be empty.
    pub fn new(bytes: &'a [u8], ids: &'a [u128]) -> Self {
        assert!(!ids.is_empty());
        Input { bytes, ids }
    }

    /// The next byte, unless the input is at its end.
    pub fn byte(&mut self) -> Option<u8> {
        let (first, rest) = self.bytes.split_first()?;
        self.bytes = rest;
        Some(*first)
    }

    /// A length in one byte, in units of `unit` bytes, then this many bytes; fewer at the end.
    pub fn frame(&mut self, unit: usize) -> Option<&'a [u8]> {
        let length = (unit * usize::from(self.byte()?)).min(self.bytes.len());
        let (frame, rest) = self.bytes.split_at(length);
        self.bytes = rest;
        Some(frame)
    }

    /// A value made of the next bytes. Of random bytes hardly any are a message on the wire; here all are, unless a
    /// constructor refuses the value: then this is `None`.
    pub fn value<T: DeserializeOwned>(&mut self) -> Option<T> {
        T::deserialize(self).ok()
    }

    /// Zero at the end: lists are empty there, so that every value comes to an end.
    fn next(&mut self) -> u8 {
        self.byte().unwrap_or(0)
    }

    /// Most often small; the highest bytes stand for the greatest numbers, and for any eight bytes.
    fn number(&mut self) -> u64 {
        match self.next() {
            small @ 0..=0xF7 => small.into(),
            great @ 0xF8..=0xFD => u64::MAX - u64::from(great - 0xF8),
            _ => u64::from_le_bytes(core::array::from_fn(|_| self.next())),
        }
    }

    fn float(&mut self) -> f64 {
        match self.next() {
            small @ 0..=0xEF => f64::from(small) / 4.0,
            0xF0 => -1.0,
            0xF1 => f64::NAN,
            0xF2 => f64::INFINITY,
            0xF3 => f64::MAX,
            0xF4 => f64::MIN_POSITIVE,
            0xF5 => -0.0,
            _ => f64::from_bits(self.number()),
        }
    }

    fn id(&mut self) -> u128 {
        self.ids[usize::from(self.next()) % self.ids.len()]
    }

    /// Of a list or a text.
    fn length(&mut self) -> usize {
        match self.next() {
            few @ 0..=0xEF => usize::from(few % 4),
            many => 4 * usize::from(many - 0xEF),
        }
    }

    fn text(&mut self) -> String {
        let length = self.length();
        (0..length).map(|_| char::from(b'a' + self.next() % 4)).collect()
    }
}

macro_rules! numbers {
    ($($read:ident $visit:ident $type:ty;)*) => {
        $(fn $read<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            visitor.$visit(self.number() as $type)
        })*
    };
}

impl<'de> Deserializer<'de> for &mut Input<'_> {
    type Error = Error;

    numbers! {
        deserialize_u8 visit_u8 u8;
        deserialize_u16 visit_u16 u16;
        deserialize_u32 visit_u32 u32;
        deserialize_u64 visit_u64 u64;
        deserialize_i8 visit_i8 i8;
        deserialize_i16 visit_i16 i16;
        deserialize_i32 visit_i32 i32;
        deserialize_i64 visit_i64 i64;
    }

    fn is_human_readable(&self) -> bool {
        false
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_bool(self.next() % 2 == 1)
    }

    fn deserialize_f32<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_f32(self.float() as f32)
    }

    fn deserialize_f64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_f64(self.float())
    }

    fn deserialize_char<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_char(self.next().into())
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_string(self.text())
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    /// Only ids are written as bytes.
    fn deserialize_bytes<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_bytes(&self.id().to_be_bytes())
    }

    fn deserialize_byte_buf<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_bytes(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.next() % 2 {
            0 => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let left = self.length();
        visitor.visit_seq(Items { input: self, left })
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, left: usize, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(Items { input: self, left })
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        left: usize,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_tuple(left, visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let left = self.length();
        visitor.visit_map(Items { input: self, left })
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_tuple(fields.len(), visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let variant = usize::from(self.next()) % variants.len();
        visitor.visit_enum(Variant {
            input: self,
            variant: variant as u32,
        })
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(Error::custom("the wire format does not say what type follows"))
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_any(visitor)
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_any(visitor)
    }
}

/// The items of a list, the fields of a struct, or the pairs of a map.
struct Items<'i, 'a> {
    input: &'i mut Input<'a>,
    left: usize,
}

impl<'de> SeqAccess<'de> for Items<'_, '_> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        let Some(left) = self.left.checked_sub(1) else {
            return Ok(None);
        };
        self.left = left;
        seed.deserialize(&mut *self.input).map(Some)
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.left)
    }
}

impl<'de> MapAccess<'de> for Items<'_, '_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        self.next_element_seed(seed)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(&mut *self.input)
    }
}

struct Variant<'i, 'a> {
    input: &'i mut Input<'a>,
    variant: u32,
}

impl<'de, 'i, 'a> EnumAccess<'de> for Variant<'i, 'a> {
    type Error = Error;
    type Variant = &'i mut Input<'a>;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self::Variant), Error> {
        let number: U32Deserializer<Error> = self.variant.into_deserializer();
        Ok((seed.deserialize(number)?, self.input))
    }
}

impl<'de> VariantAccess<'de> for &mut Input<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        Ok(())
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, left: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_tuple(left, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_tuple(fields.len(), visitor)
    }
}
