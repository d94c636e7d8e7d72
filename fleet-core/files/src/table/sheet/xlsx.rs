//! Excel's `.xlsx`. `calamine` reads the cells and their styles.
//!
//! One pass over the XML goes ahead of it, because `calamine` has no limits on memory, and does not report hidden rows and
//! columns, text that is struck through in part, or whether the file asks to be recalculated.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Cursor;

use calamine::{DataRef, Reader, SheetVisible, Style, Xlsx};

use super::archive::{Archive, Tag, Xml};
use super::format::Format;
use super::grid::{Book, CELLS, Cell, Sheet, unreadable};

const YES: &[&str] = &["1", "true"];
const NO: &[&str] = &["0", "false"];

/// What `calamine` does not report of a workbook.
#[derive(Default)]
struct Workbook {
    /// The part of the archive that holds each sheet.
    parts: Vec<String>,
    /// The numbers of the shared strings of which a part is struck through.
    struck_strings: BTreeSet<usize>,
    /// Whether the file asks to be recalculated when it is opened.
    is_uncalculated: bool,
    /// Whether formulas are calculated only on request.
    is_manual: bool,
}

/// What `calamine` does not report along with the value and the style of a cell.
#[derive(Clone, Copy, Default)]
struct Marks {
    has_formula: bool,
    is_struck: bool,
}

pub(super) fn read(bytes: &[u8], archive: &mut Archive<'_>) -> Result<Book, String> {
    let mut book = Book::default();
    let workbook = Workbook::scan(archive, &mut book)?;
    let mut file = Xlsx::new(Cursor::new(bytes)).map_err(unreadable)?;
    let (is_1904, sheets, mut styles) = (file.has_1904_epoch(), file.sheets_metadata().to_vec(), None);
    for (about, part) in sheets.iter().zip(&workbook.parts) {
        let mut sheet = Sheet::new(&about.name, about.visible != SheetVisible::Visible);
        let marks = workbook.scan_sheet(archive, part, &mut sheet, &mut book)?;
        // A chart is a sheet too, but `calamine` refuses to look for cells in it.
        if !marks.is_empty() {
            sheet.merge(&file.merge_cells_by_sheet_name(&about.name).map_err(unreadable)?);
            // Cells come one by one, because a whole range would take memory for the empty ones too.
            let mut cells = file.worksheet_cells_reader(&about.name).map_err(unreadable)?;
            let styles = styles.get_or_insert_with(|| Vec::from_iter(cells.styles().iter().map(style)));
            let mut marks = marks.into_iter();
            while let Some((next, style)) = cells.next_cell_with_style_id().map_err(unreadable)? {
                let (format, is_struck) = styles.get(style).unwrap_or(const { &(Format::PLAIN, false) });
                let (value, marks) = (next.get_value(), marks.next().unwrap_or_default());
                let mut cell = format.show(value, is_1904);
                cell.is_stale = marks.has_formula && (workbook.is_uncalculated || workbook.is_manual);
                cell.is_struck = marks.is_struck || *is_struck;
                if marks.has_formula && workbook.is_no_result(value) {
                    cell = Cell::without_result();
                }
                // Trimming a long run of spaces takes time in every cell that shares it.
                if let DataRef::SharedString(text) = value
                    && text.len() > cell.text.len() + 255
                {
                    book.count(text.len())?;
                }
                book.fill(&mut sheet, next.get_position(), cell)?;
            }
        }
        book.add(sheet)?;
    }
    Ok(book)
}

/// The number format of a style, and whether its font is struck through.
fn style(style: &Style) -> (Format, bool) {
    let format = style.number_format.as_ref().map(|format| {
        // These built-in formats depend on the reader's country (ECMA-376, 18.8.30).
        match (format.format_id, format.format_code.as_str()) {
            (Some(5..=8 | 42 | 44), _) => Format::PLAIN,
            (Some(27..=31 | 34..=36 | 50..=58), "General") => Format::Date,
            (Some(32 | 33), "General") => Format::Time,
            (_, code) => Format::of(code),
        }
    });
    let is_struck = style.font.as_ref().is_some_and(|font| font.strikethrough);
    (format.unwrap_or(Format::PLAIN), is_struck)
}

impl Workbook {
    /// Goes through every part that `calamine` loads when it opens the file, so that the limits apply to them.
    fn scan(archive: &mut Archive<'_>, book: &mut Book) -> Result<Self, String> {
        let mut main = String::new();
        archive.walk("_rels/.rels", &[], |xml| {
            if let Xml::Open("Relationship", tag) = xml
                && tag.text("Type").ends_with("/relationships/officeDocument")
            {
                main = tag.text("Target");
            }
            Ok(())
        })?;
        let (folder, name) = main.split_at(main.rfind('/').map_or(0, |at| at + 1));
        let (mut workbook, mut links) = (Workbook::default(), BTreeMap::new());
        let has_styles = archive.has(&format!("{folder}styles.xml"));
        archive.walk(&format!("{folder}_rels/{name}.rels"), &[], |xml| {
            if let Xml::Open("Relationship", tag) = xml {
                let target = tag.text("Target");
                let part = format!("{}{target}", if target.starts_with('/') { "" } else { folder });
                // `calamine` knows only the usual name, and without styles it would read a duration as a number of days.
                if tag.text("Type").ends_with("/styles") && !has_styles {
                    return Err(unreadable("it lacks styles.xml: open it and save it again"));
                }
                book.count(part.len())?;
                links.insert(tag.text("Id"), part);
            }
            Ok(())
        })?;
        archive.walk(&main, &[], |xml| {
            match xml {
                Xml::Open("calcPr", tag) => {
                    workbook.is_uncalculated = tag.is("fullCalcOnLoad", YES);
                    workbook.is_manual = tag.is("calcMode", &["manual"]) && tag.is("calcOnSave", NO);
                }
                Xml::Open("sheet", tag) => {
                    let part = links.get(&tag.text("id")).cloned().unwrap_or_default();
                    book.count(256 + part.len())?;
                    workbook.parts.push(part);
                }
                Xml::Open("definedName", _) => book.count(0)?,
                _ => {}
            }
            Ok(())
        })?;
        let (mut strings, mut longest) = (0, 0);
        for name in ["sharedStrings.xml", "styles.xml", "theme/theme1.xml"] {
            let part = format!("{folder}{name}");
            if !archive.has(&part) {
                continue;
            }
            archive.walk(&part, &[], |xml| {
                match xml {
                    Xml::Close("si") if strings == CELLS => {
                        return Err(format!("has more than {CELLS} texts: split it"));
                    }
                    Xml::Close("si") => strings += 1,
                    Xml::Open("strike", tag) if name == "sharedStrings.xml" && !tag.is("val", NO) => {
                        workbook.struck_strings.insert(strings);
                    }
                    // `calamine` counts open brackets in one byte.
                    Xml::Open("numFmt", tag) if tag.text("formatCode").matches('[').count() > 255 => {
                        return Err(unreadable("a number format is too long"));
                    }
                    Xml::Open("numFmt" | "name" | "font" | "fill" | "border", tag) => {
                        longest = longest.max(tag.text("formatCode").len() + tag.text("val").len());
                        book.count(0)?;
                    }
                    // Each style gets a copy of its format and of the name of its font.
                    Xml::Open("xf", _) => book.count(256 + longest)?,
                    _ => {}
                }
                Ok(())
            })?;
        }
        Ok(workbook)
    }

    /// Notes in `sheet` what is hidden. Returns the marks of its cells, in the order of the file.
    fn scan_sheet(
        &self,
        archive: &mut Archive<'_>,
        part: &str,
        sheet: &mut Sheet,
        book: &mut Book,
    ) -> Result<Vec<Marks>, String> {
        let (mut marks, mut cell, mut is_shared, mut row) = (Vec::new(), Marks::default(), false, 0_u32);
        let is_hidden = |tag: &Tag<'_>, size| tag.is("hidden", YES) || tag.is(size, &["0", "0.0"]);
        archive.walk(part, &["extLst"], |xml| {
            match xml {
                Xml::Open("col", tag) if is_hidden(&tag, "width") => {
                    let [first, last] =
                        ["min", "max"].map(|end| tag.number(end).unwrap_or(0).saturating_sub(1));
                    sheet.hidden_columns.add(first, last);
                }
                Xml::Open("row", tag) => {
                    // A row without a number follows the one before.
                    row = tag.number("r").unwrap_or(row.saturating_add(1)).max(1);
                    if is_hidden(&tag, "ht") {
                        sheet.hidden_rows.add(row - 1, row - 1);
                    }
                }
                Xml::Open("c", tag) => (cell, is_shared) = (Marks::default(), tag.is("t", &["s"])),
                Xml::Open("f", _) => cell.has_formula = true,
                Xml::Open("strike", tag) => cell.is_struck |= !tag.is("val", NO),
                Xml::Text(text) if is_shared => {
                    let number = text.trim().parse();
                    cell.is_struck |= number.is_ok_and(|number| self.struck_strings.contains(&number));
                }
                Xml::Close("c") => marks.push(cell),
                Xml::Open("mergeCell", _) => book.count(0)?,
                _ => {}
            }
            Ok(())
        })?;
        Ok(marks)
    }

    /// Libraries cannot calculate. For the result of a formula they write nothing, or 0.
    fn is_no_result(&self, value: &DataRef<'_>) -> bool {
        match value {
            DataRef::Empty => true,
            _ if !self.is_uncalculated => false,
            DataRef::String(text) => ["", "0"].contains(&text.trim()),
            DataRef::Float(number) => *number == 0.0,
            DataRef::DateTime(days) => days.as_f64() == 0.0,
            other => *other == DataRef::Bool(false),
        }
    }
}
