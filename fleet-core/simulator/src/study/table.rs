//! A table of results, as text.

use comfy_table::{CellAlignment, LineStyle, TableStyle};

/// Heads, and rows of cells.
#[non_exhaustive]
pub struct Table {
    /// One for each column.
    pub heads: Vec<String>,
    /// A row may end early.
    pub rows: Vec<Vec<String>>,
    /// The first this many columns have words. The others have numbers, which stand to the right.
    pub words: usize,
}

impl Table {
    /// Creates a table whose first columns have `words`.
    pub fn new(
        words: usize,
        heads: impl IntoIterator<Item = impl Into<String>>,
        rows: impl IntoIterator<Item = Vec<String>>,
    ) -> Self {
        Table {
            heads: heads.into_iter().map(Into::into).collect(),
            rows: rows.into_iter().collect(),
            words,
        }
    }

    /// Returns the text, with a line below the heads.
    pub fn text(&self) -> String {
        self.ruled().trim_fmt()
    }

    pub(crate) fn ruled(&self) -> comfy_table::Table {
        let line = LineStyle::none().fill('─').junction('─');
        self.in_style(TableStyle::new().header_separator(line))
    }

    pub(crate) fn in_style(&self, style: TableStyle) -> comfy_table::Table {
        let mut table = comfy_table::Table::new();
        table
            .load_style(style)
            .set_header(&self.heads)
            .add_rows(&self.rows);
        for column in table.column_iter_mut().skip(self.words) {
            column.set_cell_alignment(CellAlignment::Right);
        }
        table
    }
}

/// Returns a cell with this many `digits` behind the point, or `missing`.
pub fn decimals(value: Option<f64>, digits: usize, missing: &str) -> String {
    value.map_or(missing.into(), |value| format!("{value:.digits$}"))
}
