//! Numbers with units, in the cells of a table.

use fleet_files::table::Decimal;

/// The names of each unit, and how many thousandths of a metre or a second it has.
type Units = [(&'static str, f64)];

const LENGTHS: &Units = &[
    ("m metre metres meter meters", 1e3),
    ("cm", 10.0),
    ("mm", 1.0),
    ("km", 1e6),
];
const TIMES: &Units = &[
    ("s sec secs second seconds", 1e3),
    ("ms", 1.0),
    ("min mins minute minutes", 6e4),
    ("h hr hrs hour hours", 3.6e6),
];

/// The number of a cell, and the word behind it.
pub(super) fn split(cell: &str) -> (&str, &str) {
    match cell.trim_end_matches(char::is_alphabetic) {
        "" => (cell, ""),
        number => (number.trim_end(), &cell[number.len()..]),
    }
}

fn measure(cell: &str, decimal: Decimal, units: &Units) -> Result<f64, String> {
    let (number, unit) = split(cell);
    let is_meant = |names: &str| names.split(' ').any(|name| name.eq_ignore_ascii_case(unit));
    match units.iter().find(|(names, _)| is_meant(names)) {
        Some((_, 1e3)) => decimal.number(number),
        Some((_, size)) => Ok(decimal.number(number)? * size / 1e3),
        None => decimal.number(cell),
    }
}

pub(super) fn metres(cell: &str, decimal: Decimal) -> Result<f64, String> {
    measure(cell, decimal, LENGTHS)
}

/// Reads `300`, `5 min` or `0:05:00`.
pub(super) fn seconds(cell: &str, decimal: Decimal) -> Result<f64, String> {
    let part = |text: &str| {
        let is_plain = text.chars().all(|c| c.is_ascii_digit() || c == '.' || c == ',');
        text.replace(',', ".").parse::<f64>().ok().filter(|_| is_plain)
    };
    match cell.split(':').map(part).collect::<Option<Vec<_>>>().as_deref() {
        Some(&[hours, minutes @ ..60.0, seconds @ ..60.0]) => Ok(hours * 3600.0 + minutes * 60.0 + seconds),
        Some(&[large, small @ ..60.0]) => {
            let seconds = large * 60.0 + small;
            let minutes = seconds * 60.0;
            Err(format!(
                "'{cell:.64}' can be {seconds} s or {minutes} s: write seconds, or hours, minutes and seconds as 0:05:00"
            ))
        }
        _ => measure(cell, decimal, TIMES),
    }
}
