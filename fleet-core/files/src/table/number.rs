//! Numbers with a decimal point or a decimal comma.

/// How the numbers of a table are written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Decimal {
    /// Numbers have a decimal point, as in `12.5`.
    Point,
    /// Numbers have a decimal comma, as in `12,5`. Spreadsheets write it in many countries.
    Comma,
}

impl Decimal {
    /// What the `cells` with numbers have, between which `separator` stands.
    pub(super) fn of(separator: char, cells: &mut dyn Iterator<Item = &str>) -> Self {
        let (mut has_point, mut is_open) = (false, false);
        for cell in cells {
            match meanings(cell) {
                (None, Some(_)) => return Decimal::Comma,
                (Some(_), None) => has_point = true,
                (point, comma) => is_open |= point != comma,
            }
        }
        // Semicolons stand between the cells where the comma is taken.
        match separator == ';' && is_open && !has_point {
            true => Decimal::Comma,
            false => Decimal::Point,
        }
    }

    /// The mark before decimals, and the one between thousands.
    const fn marks(self) -> (char, char) {
        match self {
            Decimal::Point => ('.', ','),
            Decimal::Comma => (',', '.'),
        }
    }

    /// The mark between thousands, if one of `cells` shows that it is that, and none that it is not.
    pub(super) fn thousands<'a>(self, mut cells: impl Iterator<Item = &'a str> + Clone) -> Option<char> {
        let (mark, other) = self.marks();
        let is_only = |cell: &str, mark, other| {
            let cell = without_unit(cell);
            cell.contains([',', '.'])
                && read(cell, mark, other).is_some()
                && read(cell, other, mark).is_none()
        };
        let is_shown = cells
            .clone()
            .any(|cell| cell.contains(other) && is_only(cell, mark, other));
        (is_shown && !cells.any(|cell| is_only(cell, other, mark))).then_some(other)
    }

    /// The number in `cell`. This mark decides only if the cell can mean two numbers, as `1,234` can.
    ///
    /// # Errors
    /// Says what to write.
    pub fn number(self, cell: &str) -> Result<f64, String> {
        let (mark, other) = self.marks();
        match (read(cell, mark, other), read(cell, other, mark)) {
            (Some(large), Some(small)) if large.abs() > small.abs() => {
                let small = small.to_string().replace('.', &mark.to_string());
                Err(format!(
                    "'{cell:.64}' can be {large} or {small}: write it without '{other}', and '{mark}' before decimals"
                ))
            }
            (Some(number), _) | (None, Some(number)) => Ok(number),
            (None, None) => Err(format!("must be a number, but is '{cell:.64}'")),
        }
    }
}

/// Takes the `mark` between thousands out of a number that has no decimals.
pub(super) fn ungroup(cell: &mut String, mark: char) {
    if matches!(meanings(cell), (Some(point), Some(comma)) if point != comma) {
        cell.retain(|c| c != mark);
    }
}

fn without_unit(cell: &str) -> &str {
    cell.trim_end_matches(char::is_alphabetic)
}

/// What `cell` means with a decimal point, and with a decimal comma.
fn meanings(cell: &str) -> (Option<f64>, Option<f64>) {
    (
        read(without_unit(cell), '.', ','),
        read(without_unit(cell), ',', '.'),
    )
}

/// The number in `cell`, if `mark` is before its decimals, and `other`, a space or an apostrophe between its thousands.
fn read(cell: &str, mark: char, other: char) -> Option<f64> {
    let cell = crate::text::narrow(cell).replace(['\u{2212}', '\u{2013}'], "-");
    let cell = cell.trim();
    // Accountants write (5) or 5- for -5.
    let negative = cell.strip_prefix('(').and_then(|cell| cell.strip_suffix(')'));
    let negative = negative
        .or(cell.strip_prefix('-'))
        .or(cell.strip_suffix('-').filter(|rest| !rest.ends_with(mark)));
    let digits = negative.or(cell.strip_prefix('+')).unwrap_or(cell);
    let (whole, decimals) = digits.split_once(mark).unwrap_or((digits, ""));
    let groups: Vec<&str> = whole
        .split([other, ' ', '\u{a0}', '\u{202f}', '\u{2009}', '\'', '\u{2019}'])
        .collect();
    if let [first, between @ .., last] = &groups[..] {
        let has = |group: &str, least| {
            (least..=3).contains(&group.len()) && group.bytes().all(|c| c.is_ascii_digit())
        };
        // India has groups of two.
        if first.starts_with('0')
            || !has(first, 1)
            || !has(last, 3)
            || !between.iter().all(|group| has(group, 2))
        {
            return None;
        }
    }
    let (sign, point) = (
        if negative.is_some() { "-" } else { "+" },
        if digits.contains(mark) { "." } else { "" },
    );
    let number = format!("{sign}{}{point}{decimals}", groups.concat()).parse::<f64>();
    number.ok().filter(|number| number.is_finite())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(separator: char, cells: &[&str]) -> Decimal {
        Decimal::of(separator, &mut cells.iter().copied())
    }

    #[test]
    fn a_decimal_comma_is_known_by_the_other_numbers() {
        assert_eq!(of(',', &["1.5", "2"]), Decimal::Point);
        assert_eq!(of(',', &["1,5", "2"]), Decimal::Comma);
        assert_eq!(of(',', &["1,234"]), Decimal::Point);
        assert_eq!(of(';', &["1,234"]), Decimal::Comma);
    }

    #[test]
    fn a_number_that_can_be_only_one_is_read() {
        for (cell, number) in [
            ("1,204.5", 1204.5),
            ("1.204,5", 1204.5),
            ("1 204,5", 1204.5),
            ("1'204.5", 1204.5),
            ("1,204,000", 1_204_000.0),
            ("0,125", 0.125),
            ("1204,125", 1204.125),
            ("(2.5)", -2.5),
            ("2,5-", -2.5),
            ("１２", 12.0),
        ] {
            assert_eq!(Decimal::Point.number(cell), Ok(number), "{cell}");
            assert_eq!(Decimal::Comma.number(cell), Ok(number), "{cell}");
        }
    }

    #[test]
    fn a_number_that_can_be_two_is_refused() {
        assert_eq!(Decimal::Point.number(" -1.5 "), Ok(-1.5));
        assert_eq!(Decimal::Point.number("\u{2212}1.5"), Ok(-1.5));
        assert_eq!(Decimal::Comma.number("1,5E+3"), Ok(1500.0));
        for (decimal, cell, cause) in [
            (Decimal::Point, "1,234", "without ','"),
            (Decimal::Comma, "1.234", "without '.'"),
            (Decimal::Point, "1,234", "can be 1234 or 1.234"),
            (of(';', &["1.234", "2"]), "1.234", "can be 1234 or 1,234"),
            (Decimal::Point, "1,23.5", "must be a number"),
            (Decimal::Point, "1 5", "must be a number"),
            (Decimal::Point, "--5", "must be a number"),
            (Decimal::Point, "NaN", "must be a number"),
            (Decimal::Point, "#REF!", "must be a number"),
            (Decimal::Point, "about 5", "must be a number"),
        ] {
            let refused = decimal.number(cell).unwrap_err();
            assert!(refused.contains(cause), "{cell}: {refused}");
        }
    }
}
