use fleet_core::TaskId;

/// Ids for tasks that have none: a random one for the first row of a file, and those that follow it for the next rows. So one id
/// is enough to make the same ones again, also when a bad row was mended meanwhile.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NewIds {
    first: u128,
    made: u32,
}

impl NewIds {
    /// Creates a random series of ids that no other run has.
    pub fn random() -> Self {
        NewIds::from(TaskId::from_u128(random()))
    }

    /// Returns how many ids were made.
    pub fn made(&self) -> u32 {
        self.made
    }

    /// Returns the id for the first row.
    pub fn first(&self) -> TaskId {
        TaskId::from_u128(self.first)
    }

    /// The one of `row`, where the first is 0.
    pub(super) fn of(&mut self, row: usize) -> TaskId {
        self.made += 1;
        TaskId::from_u128(self.first.wrapping_add(row as u128))
    }
}

impl From<TaskId> for NewIds {
    /// This one, and those that follow it.
    fn from(first: TaskId) -> Self {
        NewIds {
            first: first.uuid().as_u128(),
            made: 0,
        }
    }
}

/// A version 4 UUID from the system's source of chance. Its last 32 bits are zero: there the ids that follow it differ.
fn random() -> u128 {
    use std::hash::{BuildHasher, RandomState};
    let half = || u128::from(RandomState::new().hash_one(std::process::id()));
    let bits = half() << 64 | half();
    (bits & !(0xf << 76) & !(0x3 << 62) | 0x4 << 76 | 0x2 << 62) & !0xffff_ffff
}
