//! Text with separators.

use std::borrow::Cow;

use super::{BadRow, Row};

const SEPARATORS: [char; 4] = [',', ';', '\t', '|'];
/// Rows above the names of the columns at most.
pub(super) const ABOVE: usize = 30;

/// What stands between the cells of `text`: what its first line says, as Excel writes `sep=;`, else what makes most names
/// of columns known in one row.
pub(super) fn separator(text: &str, known: impl Fn(&[String]) -> usize) -> char {
    if let Some(said) = said(text) {
        return said;
    }
    let most = |separator: &char| {
        let rows = reader(text, *separator).into_records().take(ABOVE).flatten();
        rows.map(|record| known(&cells(&record))).max()
    };
    let best = SEPARATORS.iter().rev().max_by_key(|separator| most(separator));
    best.copied().unwrap_or(',')
}

/// The separator that the first line tells.
fn said(text: &str) -> Option<char> {
    let line = text.lines().next()?.trim_matches('"');
    let said = line.strip_prefix("sep=").or_else(|| line.strip_prefix("SEP="))?;
    said.chars().next().filter(char::is_ascii)
}

pub(super) fn rows(text: &str, separator: char) -> Result<Vec<Row>, BadRow> {
    let text = quoted(text, separator)?;
    let mut rows = Vec::new();
    for record in reader(&text, separator).into_records() {
        let record = record.map_err(|error| BadRow::new(1, "", error))?;
        // The reader counts from the end of the row before: empty lines come first.
        let (line, at) = record
            .position()
            .map_or((1, 0), |at| (at.line() as usize, at.byte() as usize));
        let empty = text[at..].bytes().take_while(|byte| *byte == b'\n').count();
        rows.push(Row {
            line: line + empty,
            cells: cells(&record),
        });
    }
    if said(&text).is_some() {
        rows.remove(0);
    }
    Ok(rows)
}

fn reader(text: &str, separator: char) -> csv::Reader<&[u8]> {
    let mut builder = csv::ReaderBuilder::new();
    let builder = builder
        .has_headers(false)
        .flexible(true)
        .delimiter(separator as u8);
    builder.from_reader(text.as_bytes())
}

/// Spaces that were copied from a web page are as good as others.
fn cells(record: &csv::StringRecord) -> Vec<String> {
    record
        .iter()
        .map(|cell| cell.trim().replace('\u{a0}', " "))
        .collect()
}

/// The same text with the quotes of each cell at its beginning: people leave a space before them.
fn quoted(text: &str, separator: char) -> Result<Cow<'_, str>, BadRow> {
    if !text.contains('"') {
        return Ok(Cow::Borrowed(text));
    }
    let mut result = String::with_capacity(text.len());
    // Where the spaces before a cell begin, and the line in which the open quote is.
    let (mut begins, mut open, mut line) = (Some(0), None, 1);
    for c in text.chars() {
        line += usize::from(c == '\n');
        match c {
            // A quote that is written twice closes and opens again.
            '"' if open.is_some() => open = None,
            '"' if begins.is_some() => {
                result.truncate(begins.unwrap_or_default());
                open = Some(line);
            }
            '"' if result.ends_with('"') => open = Some(line),
            _ => {}
        }
        result.push(c);
        begins = match c {
            _ if open.is_some() => None,
            '\n' => Some(result.len()),
            _ if c == separator => Some(result.len()),
            ' ' => begins,
            _ => None,
        };
    }
    match open {
        Some(line) => Err(BadRow::new(line, "", "a quote is not closed")),
        None => Ok(Cow::Owned(result)),
    }
}
