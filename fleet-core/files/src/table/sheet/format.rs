//! What the format of a cell makes of its number.

use calamine::{ExcelDateTime, ExcelDateTimeType};

use super::grid::{Cell, Kind};

/// Days until the year 10000.
const DAYS: f64 = 2_957_000.0;
const DAY: u64 = 86_400_000;

#[derive(Clone, PartialEq, Debug)]
pub(super) enum Format {
    /// A number, which keeps all its decimals.
    Number {
        before: String,
        /// Digits before the point at least.
        zeros: usize,
        /// The power of ten by which the shown number is larger.
        scale: i32,
        after: String,
    },
    /// A day.
    Date,
    /// A time, with or without its day.
    Time,
    /// Hours that go on beyond a day.
    Duration,
}

impl Format {
    pub(super) const PLAIN: Self = Format::Number {
        before: String::new(),
        zeros: 0,
        scale: 0,
        after: String::new(),
    };

    /// A format that files name by its number (ECMA-376, 18.8.30).
    pub(super) fn built_in(id: u32) -> Self {
        match id {
            9 | 10 => Format::of("0%"),
            14..=17 | 27..=31 | 34..=36 | 50..=58 => Format::Date,
            18..=22 | 32 | 33 | 45 | 47 => Format::Time,
            46 => Format::Duration,
            _ => Format::PLAIN,
        }
    }

    /// Reads the first section of a format code, such as `0.0 "min"` or `[h]:mm`.
    pub(super) fn of(code: &str) -> Self {
        let code = code.replace("General", "#").replace("GENERAL", "#");
        let (mut before, mut digits, mut after) = (String::new(), String::new(), String::new());
        let (mut letters, mut percent) = (String::new(), 0);
        let mut rest = code.chars().take(255);
        while let Some(next) = rest.next() {
            let text = if digits.is_empty() {
                &mut before
            } else {
                &mut after
            };
            match next {
                ';' => break,
                '"' => text.extend(rest.by_ref().take_while(|c| *c != '"')),
                '\\' => text.extend(rest.next()),
                // Padding.
                '_' | '*' => drop(rest.next()),
                '[' => {
                    let within: String = rest.by_ref().take_while(|c| *c != ']').collect();
                    if !within.is_empty() && within.chars().all(|c| "hmsHMS".contains(c)) {
                        return Format::Duration;
                    }
                }
                '0' | '#' | '?' | '.' | ',' => {
                    // What stands between digits, as in a fraction, is not kept.
                    digits.extend((!after.is_empty()).then_some('/'));
                    digits.push(next);
                }
                '@' => {}
                _ if next.is_ascii_alphabetic() => letters.push(next.to_ascii_lowercase()),
                _ => {
                    percent += i32::from(next == '%');
                    text.push(next);
                }
            }
        }
        if letters.contains(['h', 's']) {
            Format::Time
        } else if letters.contains(['y', 'm', 'd']) {
            Format::Date
        } else if digits.is_empty() || digits.contains('/') {
            Format::PLAIN
        } else {
            let thousands = digits.len() - digits.trim_end_matches(',').len();
            Format::Number {
                before,
                zeros: digits.split('.').next().unwrap_or_default().matches('0').count(),
                scale: 2 * percent - 3 * thousands as i32,
                after,
            }
        }
    }

    /// The cell that has `value` in this format. Days count from 1900, or from 1904.
    pub(super) fn cell(&self, value: f64, is_1904: bool) -> Cell {
        let millis = (value * DAY as f64).round() as u64;
        let text = match self {
            _ if !value.is_finite() => return Cell::error("#NUM!"),
            Format::Number {
                before,
                zeros,
                scale,
                after,
            } => {
                // Moving the point in the text adds no error of rounding.
                let value = format!("{value}e{scale}").parse().unwrap_or(value);
                let (sign, number) = (if value < 0.0 { "-" } else { "" }, value.abs().to_string());
                let zeros = "0".repeat(zeros.saturating_sub(number.find('.').unwrap_or(number.len())));
                let before = if value < 0.0 {
                    before.trim_end_matches('+')
                } else {
                    before
                };
                let text = format!("{sign}{before}{zeros}{number}{after}");
                return Cell::new(Kind::Number, Cell::text(&text).text);
            }
            _ if !(0.0..DAYS).contains(&value) => return Cell::error("####"),
            Format::Duration => clock(millis),
            _ if value < 1.0 => clock(millis),
            _ => {
                let day = ExcelDateTime::new((millis / DAY) as f64, ExcelDateTimeType::DateTime, is_1904);
                let (year, month, day, ..) = day.to_ymd_hms_milli();
                match millis % DAY {
                    0 if *self == Format::Date => format!("{year:04}-{month:02}-{day:02}"),
                    time => format!("{year:04}-{month:02}-{day:02}T{}", clock(time)),
                }
            }
        };
        Cell::new(Kind::Text, text)
    }
}

fn clock(millis: u64) -> String {
    let seconds = millis / 1000;
    let clock = format!(
        "{:02}:{:02}:{:02}",
        seconds / 3600,
        seconds / 60 % 60,
        seconds % 60
    );
    match millis % 1000 {
        0 => clock,
        rest => format!("{clock}.{rest:03}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_has_the_meaning_that_its_format_shows() {
        for (code, value, shown) in [
            ("General", 1.5, "1.5"),
            ("#,##0.00_);[Red](#,##0.00)", -1204.567, "-1204.567"),
            ("0.00E+00", 1500.0, "1500"),
            ("# ?/?", 1.5, "1.5"),
            ("@", 7.0, "7"),
            ("0%", 0.07, "7%"),
            ("\"T-\"000", 7.0, "T-007"),
            ("0\\ \"min\"", 5.0, "5 min"),
            ("0.0,\" km\"", 1500.0, "1.5 km"),
            ("[h]:mm", 1.5, "36:00:00"),
            ("[mm]:ss.0", 0.5 / 86_400.0, "00:00:00.500"),
            ("mm:ss", 300.0 / 86_400.0, "00:05:00"),
            ("[$-409]d\\-mmm\\-yy;@", 47_604.0, "2030-05-01"),
            ("dd.mm.yyyy hh:mm", 47_604.0, "2030-05-01T00:00:00"),
            ("m/d/yy h:mm AM/PM", 47_604.583_333_333_3, "2030-05-01T14:00:00"),
        ] {
            assert_eq!(Format::of(code).cell(value, false).text, shown, "{code}");
        }
        assert_eq!(Format::Date.cell(47_604.0 - 1462.0, true).text, "2030-05-01");
    }
}
