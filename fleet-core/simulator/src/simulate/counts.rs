//! Lists of counts on the command line.

use std::collections::BTreeSet;

/// The most counts of a list.
const MOST: usize = 100;

/// One or more different counts, the least first.
#[derive(Clone, Debug)]
pub(super) struct Counts(pub(super) Vec<usize>);

/// Reads `8`, `4,8,12`, `1..4` or `10..50:10`. A range has both its ends.
pub(super) fn counts(text: &str) -> Result<Counts, String> {
    let number = |word: &str| {
        let wrong = |_| format!("'{word}' is no count: write 8, or several as 4,8,12 or 1..4 or 10..50:10");
        word.trim().parse::<usize>().map_err(wrong)
    };
    let mut all = BTreeSet::new();
    for part in text.split(',') {
        let (first, last, step) = match part.split_once("..") {
            Some((first, rest)) => {
                let (last, step) = rest.split_once(':').unwrap_or((rest, "1"));
                (
                    number(first)?,
                    number(last.trim_start_matches('='))?,
                    number(step)?,
                )
            }
            None => (number(part)?, number(part)?, 1),
        };
        if last < first || step == 0 {
            return Err(format!(
                "'{part}' does not count upwards: write it as 1..4 or 10..50:10"
            ));
        }
        all.extend((first..=last).step_by(step).take(MOST + 1));
        if all.len() > MOST {
            return Err(format!(
                "these are more than {MOST} counts: take steps, as in 10..200:10"
            ));
        }
    }
    Ok(Counts(all.into_iter().collect()))
}
