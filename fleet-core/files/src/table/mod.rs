//! Tables as spreadsheets save them: with any separator, with titles above them, with empty rows and columns.

mod bad_row;
mod cells;
mod head;
mod headings;
mod number;
#[cfg(feature = "tables")]
mod sheet;

use crate::text::Text;

pub use bad_row::BadRow;
pub use headings::Headings;
pub use number::Decimal;

/// A row and its cells, without the spaces around them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Row {
    /// The number of the line in which the row begins, from 1.
    pub line: usize,
    /// The cells of the row, one for each column.
    pub cells: Vec<String>,
}

/// A table whose columns have known names.
#[derive(Clone, PartialEq, Debug)]
pub struct Table {
    /// The columns that are known, by their places in the rows.
    pub columns: Vec<(usize, &'static str)>,
    /// The rows below the names of the columns, without empty ones.
    pub rows: Vec<Result<Row, BadRow>>,
    /// How numbers are written.
    pub decimal: Decimal,
    /// What a person should know of how the file was read.
    pub remarks: Vec<String>,
}

/// A table, and what was not read of it.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Reading {
    /// What was read.
    pub table: Table,
    /// The number of the line that names the columns.
    pub line: usize,
    /// The columns that are unknown or hidden, without those that are [ignored](Headings::ignore).
    pub left_out: Vec<LeftOut>,
}

/// A column that was not read.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct LeftOut {
    /// Its heading, as it is written.
    pub heading: String,
    /// The beginnings of its first 200 filled cells.
    pub cells: Vec<String>,
}

/// The columns that a table can have.
#[derive(Clone, Copy, Debug)]
pub struct Columns<'a> {
    /// The names of all known columns, in lower case, with `_` for spaces.
    pub known: &'a [&'static str],
    /// Returns whether the column with this name has numbers.
    pub is_number: fn(&str) -> bool,
}

/// Whether `bytes` are a spreadsheet: a zip archive, or a file of the older Excel.
pub fn is_spreadsheet(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xd0\xcf\x11\xe0")
}

/// Reads the table in a [spreadsheet](is_spreadsheet) as it is shown: `.xlsx`, `.xls` or `.ods`.
///
/// Hidden sheets, rows and columns are left out, with a remark. Rows have only the known columns. Times and durations are
/// written as `00:05:00`, and a number keeps the unit of its format. A row is bad if one of its cells shows an error, or has a
/// formula without a result.
///
/// # Errors
/// If it cannot be read, or no row names columns. If it has more than 128 MiB when unpacked, 1,000,000 filled cells or
/// 64 MiB of text in them, or the table more than 100,000 rows.
#[cfg(feature = "tables")]
pub fn read_spreadsheet(bytes: &[u8], headings: &Headings<'_>) -> Result<Reading, BadRow> {
    sheet::table(bytes, headings)
}

/// Reads the table in a text.
///
/// # Errors
/// If no row names columns.
pub fn read_text(text: &Text, headings: &Headings<'_>) -> Result<Reading, BadRow> {
    let remark = text
        .guessed
        .map(|encoding| format!("the file does not tell its encoding: read as {encoding}"));
    let separator = cells::separator(&text.text, |row| headings.count(row));
    let rows = cells::rows(&text.text, separator)?;
    head::table(rows, headings, separator, remark)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::decode;

    const COLUMNS: Columns<'_> = Columns {
        known: &["id", "x", "to_x", "priority", "note"],
        is_number: |name| ["x", "to_x"].contains(&name),
    };

    fn read(text: &str) -> Result<Table, BadRow> {
        Ok(read_text(&decode(text.as_bytes()).unwrap(), &Headings::new(COLUMNS, ""))?.table)
    }

    fn cells(text: &str) -> Vec<String> {
        let table = read(text).unwrap();
        let names = table
            .columns
            .iter()
            .map(|(_, name)| *name)
            .collect::<Vec<_>>()
            .join(" ");
        let row = |row: &Result<Row, BadRow>| match row {
            Ok(row) => row.cells.join("|"),
            Err(bad) => format!("line {}: {}: {}", bad.line, bad.column, bad.message),
        };
        [names].into_iter().chain(table.rows.iter().map(row)).collect()
    }

    #[test]
    fn the_same_table_is_read_however_it_was_saved() {
        let clean = ["id x note", "a|1|b, c"];
        for text in [
            "id,x,note\na,1,\"b, c\"\n",
            "ID, X ,Note\n a , 1 , \"b, c\" \n",
            "id;x;note\na;1;b, c\n",
            "id\tx\tnote\na\t1\tb, c\n",
            "sep=;\nid;x;note\na;1;b, c\n",
            "Monday shift,,\nprinted 2026-12-18,,\n\nid,x,note\na,1,\"b, c\"\n",
            "id,x,note\n,,\n   \na,1,\"b, c\"\n,,\n",
        ] {
            assert_eq!(cells(text), clean, "{text}");
        }
        assert_eq!(cells("id,x,,\na,1,,\n"), ["id x", "a|1||"]);
        assert_eq!(
            cells("id,note\na,\"ring\nthen wait\"\n"),
            ["id note", "a|ring\nthen wait"]
        );
    }

    #[test]
    fn columns_that_are_not_known_are_left_out_and_named() {
        let table = read("id,x,checked by\na,1,yes\n").unwrap();
        assert_eq!(table.columns, [(0, "id"), (1, "x")]);
        assert_eq!(table.remarks.len(), 1);
        assert!(table.remarks[0].contains("'checked by'"), "{:?}", table.remarks);
    }

    #[test]
    fn a_table_tells_what_its_own_cells_mean() {
        assert_eq!(
            cells("id,X (mm)\na,1500\nb,2 m\n"),
            ["id x", "a|1500 mm", "b|2 m"]
        );
        assert_eq!(
            cells("id;x\na;1.204,5\nb;1.300\n"),
            ["id x", "a|1.204,5", "b|1300"]
        );
        assert_eq!(cells("id,x\na,1\nb,2.5\nTotal,3.5\n"), ["id x", "a|1", "b|2.5"]);
        assert_eq!(cells("id,x\n-,[mm]\na,1500\n"), ["id x", "a|1500 mm"]);
        assert_eq!(cells("```csv\nid,x\na,1\n```\n"), ["id x", "a|1"]);
        assert_eq!(cells("id,x\na,1\ntotal,7\n"), ["id x", "a|1", "total|7"]);
    }

    #[test]
    fn what_is_wrong_is_named_by_its_line() {
        let refused = |text| read(text).unwrap_err();
        for (text, line, cause) in [
            ("id,x,priorty\na,1,low\n", 1, "'priority'"),
            ("id,x,x\na,1,2\n", 1, "twice"),
            ("1,2\n3,4\n", 1, "names the columns"),
            ("", 1, "empty"),
            ("id,note\na,\"b\nc,d\n", 2, "quote"),
        ] {
            let bad = refused(text);
            assert!(bad.line == line && bad.message.contains(cause), "{text}: {bad:?}");
        }
        let rows = cells("id,x\na,1,2\nb\n");
        assert!(rows[1].starts_with("line 2: : has 3 values"), "{rows:?}");
        assert!(rows[2].starts_with("line 3: : has 1 value"), "{rows:?}");
        assert!(cells("id,x,\na,1,7\n")[1].contains("has no name"));
    }
}
