//! OpenDocument's `.ods`. `calamine` tells no hidden rows, and takes memory for empty cells.

use std::collections::BTreeSet;

use super::archive::{Archive, Tag, Xml};
use super::format::Format;
use super::grid::{Book, Cell, Kind, Runs, Sheet};

/// Comments, drawings, and what is kept of deleted or linked cells.
const SKIPPED: &[&str] = &[
    "annotation",
    "frame",
    "custom-shape",
    "shapes",
    "tracked-changes",
    "dde-links",
];
/// Spaces in a row that one element stands for, at most.
const SPACES: u32 = 16;

/// A cell as the file has it.
#[derive(Default)]
struct Written {
    kind: Option<String>,
    value: Option<String>,
    has_formula: bool,
    is_error: bool,
    is_struck: bool,
    /// What the cell showed when it was saved.
    shown: Option<String>,
}

/// The styles that strike text through, and where cells without a style have one of them.
#[derive(Default)]
struct Struck {
    styles: BTreeSet<String>,
    columns: Runs,
    row: Option<bool>,
}

impl Struck {
    /// Whether the style in `attribute` is one of them, if the tag names any.
    fn by(&self, tag: &Tag<'_>, attribute: &str) -> Option<bool> {
        tag.get(attribute).map(|style| self.styles.contains(&style))
    }

    fn has_cell(&self, tag: &Tag<'_>, column: u32) -> bool {
        self.by(tag, "style-name")
            .or(self.row)
            .unwrap_or_else(|| self.columns.has(column))
    }
}

pub(super) fn read(archive: &mut Archive<'_>) -> Result<Book, String> {
    let (mut book, mut sheet, mut written) = (Book::default(), Sheet::default(), Written::default());
    let (mut style, mut hidden_styles, mut is_text) = (None, BTreeSet::new(), false);
    let mut struck = Struck::default();
    // The next row and column, and for how many of them the open elements stand.
    let (mut row, mut column, mut rows, mut columns) = (0_u32, 0_u32, 1, 1);
    let count = |tag: &Tag<'_>, name| tag.number(name).unwrap_or(1).max(1);
    let is_hidden = |tag: &Tag<'_>| tag.is("visibility", &["collapse", "filter"]);
    let last = |first: u32, count: u32| first.saturating_add(count - 1);
    archive.walk("content.xml", SKIPPED, |xml| {
        match xml {
            Xml::Open("style", tag) => style = tag.get("name"),
            Xml::Open("table-properties", tag) if tag.is("display", &["false"]) => {
                book.count(0)?;
                hidden_styles.extend(style.take());
            }
            Xml::Open("text-properties", tag)
                if tag
                    .get("text-line-through-style")
                    .is_some_and(|line| line != "none") =>
            {
                book.count(0)?;
                struck.styles.extend(style.clone());
            }
            Xml::Close("style") => style = None,
            Xml::Open("span", tag) => written.is_struck |= struck.by(&tag, "style-name") == Some(true),
            Xml::Open("table", tag) => {
                struck.columns = Runs::default();
                book.count(256)?;
                let is_hidden = tag
                    .get("style-name")
                    .is_some_and(|style| hidden_styles.contains(&style));
                sheet = Sheet::new(&tag.get("name").unwrap_or_default(), is_hidden);
                (row, column) = (0, 0);
            }
            Xml::Close("table") => book.add(std::mem::take(&mut sheet))?,
            Xml::Open("table-column", tag) => {
                let columns = count(&tag, "number-columns-repeated");
                if is_hidden(&tag) {
                    sheet.hidden_columns.add(column, last(column, columns));
                }
                if struck.by(&tag, "default-cell-style-name") == Some(true) {
                    struck.columns.add(column, last(column, columns));
                }
                column = column.saturating_add(columns);
            }
            Xml::Open("table-row", tag) => {
                (column, rows) = (0, count(&tag, "number-rows-repeated"));
                struck.row = struck.by(&tag, "default-cell-style-name");
                if is_hidden(&tag) {
                    sheet.hidden_rows.add(row, last(row, rows));
                }
            }
            Xml::Close("table-row") => row = row.saturating_add(rows).min(u32::MAX - 1),
            Xml::Open("table-cell" | "covered-table-cell", tag) => {
                (written, columns) = (Written::of(&tag), count(&tag, "number-columns-repeated"));
                written.is_struck = struck.has_cell(&tag, column);
                let [high, wide] =
                    ["number-rows-spanned", "number-columns-spanned"].map(|name| count(&tag, name));
                if (high, wide) != (1, 1) {
                    // Each of several equal cells in a row is merged with those below it.
                    for column in column..=last(column, if wide == 1 { columns } else { 1 }) {
                        book.count(0)?;
                        sheet
                            .merged
                            .push(((row, column), (last(row, high), last(column, wide))));
                    }
                }
            }
            Xml::Close("table-cell" | "covered-table-cell") => {
                let is_struck = written.is_struck;
                let cell = Cell {
                    is_struck,
                    ..std::mem::take(&mut written).cell()
                };
                if !cell.text.is_empty() {
                    for row in row..row.saturating_add(rows) {
                        for column in column..=last(column, columns) {
                            book.fill(&mut sheet, (row, column), cell.clone())?;
                        }
                    }
                }
                column = column.saturating_add(columns);
            }
            Xml::Open("p" | "line-break", _) => {
                written.show("\n");
                is_text = true;
            }
            Xml::Close("p") => is_text = false,
            Xml::Open("s", tag) => written.show(&" ".repeat(count(&tag, "c").min(SPACES) as usize)),
            Xml::Open("tab", _) => written.show("\t"),
            Xml::Text(text) if is_text => written.show(text),
            _ => {}
        }
        Ok(())
    })?;
    Ok(book)
}

impl Written {
    fn of(tag: &Tag<'_>) -> Self {
        let values = [
            "value",
            "date-value",
            "time-value",
            "boolean-value",
            "string-value",
        ];
        Written {
            kind: tag.get("office:value-type").or_else(|| tag.get("value-type")),
            value: values.into_iter().find_map(|name| tag.get(name)),
            has_formula: tag.get("formula").is_some(),
            is_error: tag.is("calcext:value-type", &["error"]),
            is_struck: false,
            shown: None,
        }
    }

    fn show(&mut self, text: &str) {
        self.shown.get_or_insert_default().push_str(text);
    }

    fn cell(self) -> Cell {
        let shown = self.shown.as_deref().unwrap_or_default().trim();
        let is_error = shown.starts_with("Err:")
            || shown == "#N/A"
            || (shown.starts_with('#') && shown.ends_with(['!', '?']));
        let number = self.value.as_deref().and_then(|value| value.parse::<f64>().ok());
        match (self.kind.as_deref(), self.value.as_deref(), number) {
            _ if self.is_error || (self.has_formula && is_error) => Cell::error(shown),
            (_, None | Some("0"), _) if self.has_formula && self.shown.is_none() => Cell::without_result(),
            (Some("percentage"), _, Some(number)) => Format::of("0%").cell(number, false),
            (Some("float" | "currency"), _, Some(number)) => {
                // A format may add a unit, or zeros as in 007.
                let has_words =
                    shown.contains(char::is_alphabetic) && shown.replace(',', ".").parse::<f64>().is_err();
                let has_zeros = shown.parse::<u32>().is_ok_and(|whole| f64::from(whole) == number);
                match unit(shown, number).filter(|_| has_words) {
                    Some(unit) => Cell::new(Kind::Number, format!("{number} {unit}")),
                    None if has_words || has_zeros => Cell::text(shown),
                    None => Format::PLAIN.cell(number, false),
                }
            }
            (Some("date"), Some(day), _) if !day.contains(':') && shown.contains(':') => {
                Cell::text(&format!("{day}T00:00:00"))
            }
            (Some("time"), Some(time), _) => {
                days(time).map_or_else(|| Cell::text(time), |days| Format::Duration.cell(days, false))
            }
            (Some("string"), ..) if !shown.is_empty() => Cell::text(shown),
            (_, value, _) => Cell::text(value.unwrap_or(shown)),
        }
    }
}

/// The unit at the end of `shown`, if the rest is `number`, perhaps rounded.
fn unit(shown: &str, number: f64) -> Option<&str> {
    let (digits, unit) = shown.split_at(shown.trim_end_matches(char::is_alphabetic).len());
    let digits = digits.trim().replace(',', ".");
    let decimals = digits.split_once('.').map_or(0, |(_, decimals)| decimals.len());
    let step: f64 = format!("1e-{decimals}").parse().ok()?;
    ((digits.parse::<f64>().ok()? - number).abs() < step).then_some(unit)
}

/// The days of a duration such as `PT00H05M00S`.
fn days(duration: &str) -> Option<f64> {
    let (days, time) = duration.strip_prefix('P')?.split_once('T')?;
    let parts = days
        .split_inclusive('D')
        .chain(time.split_inclusive(['H', 'M', 'S']));
    let units = [('D', 1.0), ('H', 24.0), ('M', 1440.0), ('S', 86_400.0)];
    let days = |part: &str| {
        let read = |(unit, a_day): &(char, f64)| Some(part.strip_suffix(*unit)?.parse::<f64>().ok()? / a_day);
        units.iter().find_map(read)
    };
    parts.map(days).sum()
}
