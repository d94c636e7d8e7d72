//! Lines of cells as bits, so that a run along a line takes 64 cells at once.

/// How many neighbouring lines [`Stops::sweep`] can pass at once.
const BAND: i32 = 16;

/// One bit for each cell that ends a run: the edge of an obstacle, a corner, or the border between two lines.
pub(super) struct Stops {
    words: Vec<u64>,
    stride: usize,
    /// The first of the lines that follow those of the cells. Each has the stops of a whole band.
    bands: i32,
}

impl Stops {
    pub(super) fn new(lines: i32, cells: i32) -> Self {
        let stride = cells as usize + 1;
        let all = lines + 1 + lines / BAND + 1;
        let words = vec![0; all as usize * stride / 64 + 1];
        let mut stops = Stops {
            words,
            stride,
            bands: lines + 1,
        };
        (0..=all).for_each(|line| stops.mark(line, -1));
        stops
    }

    fn bit(&self, line: i32, cell: i32) -> usize {
        line as usize * self.stride + (cell + 1) as usize
    }

    pub(super) fn set(&mut self, line: i32, cell: i32) {
        self.mark(line, cell);
        self.mark(self.bands + line / BAND, cell);
    }

    fn mark(&mut self, line: i32, cell: i32) {
        let bit = self.bit(line, cell);
        self.words[bit / 64] |= 1 << (bit % 64);
    }

    pub(super) fn has(&self, line: i32, cell: i32) -> bool {
        let bit = self.bit(line, cell);
        self.words[bit / 64] >> (bit % 64) & 1 == 1
    }

    /// Steps from a cell to the next stop in `direction`, which is 1 or -1, but no more than `most`.
    #[inline]
    pub(super) fn steps(&self, line: i32, cell: i32, direction: i32, most: i32) -> i32 {
        let first = self.bit(line, cell + direction);
        let (mut at, offset) = (first / 64, first % 64);
        // The border between two lines is a stop, so neither loop leaves the words.
        let passed = if direction > 0 {
            let (mut word, last) = (self.words[at] & u64::MAX << offset, (first + most as usize) / 64);
            while word == 0 && at < last {
                at += 1;
                word = self.words[at];
            }
            at * 64 + word.trailing_zeros() as usize - first
        } else {
            let (mut word, last) = (
                self.words[at] & u64::MAX >> (63 - offset),
                first.saturating_sub(most as usize) / 64,
            );
            while word == 0 && at > last {
                at -= 1;
                word = self.words[at];
            }
            first + word.leading_zeros() as usize - (at * 64 + 63)
        };
        most.min(passed as i32 + 1)
    }

    /// Goes `count` diagonal steps from a cell, and looks along each line on the way. Tells `found` the line and the cell
    /// of each stop that is nearer than all before.
    pub(super) fn sweep(
        &self,
        (line, cell): (i32, i32),
        (across, along): (i32, i32),
        count: i32,
        mut found: impl FnMut(i32, i32),
    ) {
        let (mut k, mut nearest) = (0, i32::MAX - BAND);
        while k <= count && nearest > 1 {
            let (line, cell) = (line + across * k, cell + along * k);
            let enters_band = line % BAND == if across > 0 { 0 } else { BAND - 1 };
            if enters_band
                && self.steps(self.bands + line / BAND, cell, along, nearest + BAND) == nearest + BAND
            {
                k += BAND;
                continue;
            }
            let steps = self.steps(line, cell, along, nearest);
            if steps < nearest {
                nearest = steps;
                found(line, cell + along * steps);
            }
            k += 1;
        }
    }
}
