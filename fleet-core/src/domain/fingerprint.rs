//! A hash that is the same on every machine.
//!
//! The simulator compares runs by it. Nodes compare sums of it, also with other builds, so it must never change.

use core::hash::Hasher;

/// A hash of the whole trace of a run. Two runs with the same fingerprint were the same, message by message. To get it,
/// run the simulation with a `Fingerprint` as its `Observer`.
///
/// The hash is FNV-1a with 64 bits, over every happening, its time and all its bytes, with integers in little-endian
/// order.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "sim"), allow(unreachable_pub))]
pub struct Fingerprint(u64);

#[cfg_attr(not(feature = "sim"), allow(unreachable_pub))]
impl Fingerprint {
    /// Creates the fingerprint of an empty trace.
    pub const fn new() -> Self {
        Fingerprint(0xcbf2_9ce4_8422_2325)
    }

    /// Returns the fingerprint as a number.
    pub const fn value(self) -> u64 {
        self.0
    }
}

impl Default for Fingerprint {
    fn default() -> Self {
        Self::new()
    }
}

impl Hasher for Fingerprint {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3);
        }
    }

    fn write_u16(&mut self, value: u16) {
        self.write(&value.to_le_bytes());
    }

    fn write_u32(&mut self, value: u32) {
        self.write(&value.to_le_bytes());
    }

    fn write_u64(&mut self, value: u64) {
        self.write(&value.to_le_bytes());
    }

    fn write_u128(&mut self, value: u128) {
        self.write(&value.to_le_bytes());
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }

    fn write_isize(&mut self, value: isize) {
        self.write_u64(value as u64);
    }

    fn write_i64(&mut self, value: i64) {
        self.write_u64(value as u64);
    }
}
