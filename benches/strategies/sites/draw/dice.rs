//! Random numbers that no machine and no update of a library changes: SplitMix64, and whole numbers only.

pub(super) struct Dice(u64);

impl Dice {
    /// Each part of a site draws from a `stream` of its own.
    pub(super) const fn new(seed: u32, stream: u32) -> Self {
        Dice(((stream as u64) << 32) | seed as u64)
    }

    /// Both ends are included.
    pub(super) const fn between(&mut self, least: usize, most: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        least + ((mixed ^ (mixed >> 31)) % (most - least + 1) as u64) as usize
    }

    pub(super) const fn hundredths(&mut self, least: usize, most: usize) -> f64 {
        self.between(least, most) as f64 / 100.0
    }

    pub(super) const fn one_in(&mut self, count: usize) -> bool {
        self.between(1, count) == 1
    }

    pub(super) const fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.between(0, items.len() - 1)]
    }

    pub(super) fn shuffle<T>(&mut self, items: &mut [T]) {
        for k in 1..items.len() {
            items.swap(k, self.between(0, k));
        }
    }
}
