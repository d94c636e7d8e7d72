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
    pub(super) fn of(separator: char, mut cells: &mut dyn Iterator<Item = &str>) -> Self {
        // Where commas stand between the cells, `1,234` in quotes can be a thousand. With another number of digits it cannot.
        let is_decimal = |cell: &str| {
            let digits = cell.split_once(',').map(|(_, behind)| behind.trim_end().len());
            digits.is_some_and(|digits| separator == ';' || digits != 3) && !cell.contains('.')
        };
        match Iterator::any(&mut cells, is_decimal) {
            true => Decimal::Comma,
            false => Decimal::Point,
        }
    }

    /// The number in `cell`.
    ///
    /// # Errors
    /// Says what to write.
    pub fn number(self, cell: &str) -> Result<f64, String> {
        let plain = cell.trim().replace('\u{2212}', "-"); // the minus sign of texts
        let (mark, other) = match self {
            Decimal::Point => ('.', ','),
            Decimal::Comma => (',', '.'),
        };
        let number = plain.replace(mark, ".").parse::<f64>().ok();
        let number = number.filter(|number| number.is_finite() && !plain.contains(other));
        number.ok_or_else(|| {
            let short = cell.chars().take(64).collect::<String>();
            let hint =
                match plain.contains(other) && plain.starts_with(|c: char| c.is_ascii_digit() || c == '-') {
                    true => format!(": write it without '{other}', and '{mark}' before decimals"),
                    false => String::new(),
                };
            format!("must be a number, but is '{short}'{hint}")
        })
    }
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
    fn a_number_that_can_be_two_is_refused() {
        assert_eq!(Decimal::Point.number(" -1.5 "), Ok(-1.5));
        assert_eq!(Decimal::Point.number("\u{2212}1.5"), Ok(-1.5));
        assert_eq!(Decimal::Comma.number("1,5E+3"), Ok(1500.0));
        for (decimal, cell, cause) in [
            (Decimal::Point, "1,234", "without ','"),
            (Decimal::Comma, "1.234", "without '.'"),
            (Decimal::Comma, "1.234,5", "without '.'"),
            (Decimal::Point, "NaN", "must be a number"),
            (Decimal::Point, "#REF!", "must be a number"),
            (Decimal::Point, "about 5", "must be a number"),
        ] {
            let refused = decimal.number(cell).unwrap_err();
            assert!(refused.contains(cause), "{cell}: {refused}");
        }
    }
}
