//! Excel's `.xlsx`. `calamine` tells neither hidden rows nor whether formulas have their results.

use std::collections::{BTreeMap, BTreeSet};

use super::archive::{Archive, Tag, Xml};
use super::format::Format;
use super::grid::{At, Book, CELLS, Cell, Sheet, cell_name, unreadable};

const YES: &[&str] = &["1", "true"];
/// Hints for pronunciation, and what other programs add.
const SKIPPED: &[&str] = &["rPh", "extLst", "dxfs", "cellStyleXfs"];

/// What all sheets share.
#[derive(Default)]
struct Shared {
    strings: Vec<Box<str>>,
    /// The numbers of the strings of which a part is struck through.
    struck_strings: BTreeSet<usize>,
    /// The number of the format of each style, and whether its font is struck through.
    styles: Vec<(u32, bool)>,
    formats: BTreeMap<u32, Format>,
    is_1904: bool,
    /// Whether the file asks to be recalculated when it is opened.
    is_uncalculated: bool,
    /// Whether formulas are calculated only on request.
    is_manual: bool,
}

/// A link from one part to another.
struct Link {
    kind: String,
    part: String,
}

pub(super) fn read(archive: &mut Archive<'_>) -> Result<Book, String> {
    let (mut book, mut shared, mut sheets) = (Book::default(), Shared::default(), Vec::new());
    let find = |links: &BTreeMap<String, Link>, kind: &str, usual: &str| {
        let link = links.values().find(|link| link.kind.ends_with(kind));
        link.map_or(usual, |link| &link.part).to_owned()
    };
    let workbook = find(
        &links(archive, "", &mut book)?,
        "/officeDocument",
        "xl/workbook.xml",
    );
    archive.walk(&workbook, SKIPPED, |xml| {
        match xml {
            Xml::Open("workbookPr", tag) => shared.is_1904 = tag.is("date1904", YES),
            Xml::Open("calcPr", tag) => {
                shared.is_uncalculated = tag.is("fullCalcOnLoad", YES);
                shared.is_manual = tag.is("calcMode", &["manual"]) && tag.is("calcOnSave", &["0", "false"]);
            }
            Xml::Open("sheet", tag) => {
                book.count(256)?;
                let is_hidden = tag.is("state", &["hidden", "veryHidden"]);
                sheets.push((tag.get("name").unwrap_or_default(), is_hidden, tag.get("id")));
            }
            _ => {}
        }
        Ok(())
    })?;
    let links = links(archive, &workbook, &mut book)?;
    shared.read_strings(archive, &find(&links, "/sharedStrings", "xl/sharedStrings.xml"))?;
    shared.read_styles(archive, &find(&links, "/styles", "xl/styles.xml"), &mut book)?;
    for (name, is_hidden, id) in sheets {
        let mut sheet = Sheet::new(&name, is_hidden);
        // Sheets of macros have no part.
        if let Some(id) = id.filter(|id| !id.is_empty()) {
            let lost = || unreadable(format_args!("it lacks the sheet '{}'", sheet.name));
            let link = links.get(&id).ok_or_else(lost)?;
            cells(archive, &link.part, &shared, &mut sheet, &mut book)?;
        }
        book.add(sheet)?;
    }
    Ok(book)
}

/// The links of `part` by their ids; those of the file itself for `""`.
fn links(archive: &mut Archive<'_>, part: &str, book: &mut Book) -> Result<BTreeMap<String, Link>, String> {
    let (folder, name) = part.split_at(part.rfind('/').map_or(0, |at| at + 1));
    let (list, mut links) = (format!("{folder}_rels/{name}.rels"), BTreeMap::new());
    if archive.has(&list) {
        archive.walk(&list, &[], |xml| {
            if let Xml::Open("Relationship", tag) = xml {
                let [id, kind, target] =
                    ["Id", "Type", "Target"].map(|name| tag.get(name).unwrap_or_default());
                let part = match target.starts_with('/') {
                    true => target,
                    false => format!("{folder}{}", target.trim_start_matches("./")),
                };
                book.count(part.len())?;
                links.insert(id, Link { kind, part });
            }
            Ok(())
        })?;
    }
    Ok(links)
}

impl Shared {
    fn read_strings(&mut self, archive: &mut Archive<'_>, part: &str) -> Result<(), String> {
        if !archive.has(part) {
            return Ok(());
        }
        let (mut text, mut is_text) = (String::new(), false);
        archive.walk(part, SKIPPED, |xml| {
            match xml {
                Xml::Open("t", _) => is_text = true,
                Xml::Open("strike", tag) if is_on(&tag) => {
                    self.struck_strings.insert(self.strings.len());
                }
                Xml::Close("t") => is_text = false,
                Xml::Text(more) if is_text => text.push_str(more),
                Xml::Close("si") if self.strings.len() == CELLS => {
                    return Err(format!("has more than {CELLS} texts: split it"));
                }
                Xml::Close("si") => self
                    .strings
                    .push(text_cell(&std::mem::take(&mut text)).text.into()),
                _ => {}
            }
            Ok(())
        })
    }

    fn read_styles(&mut self, archive: &mut Archive<'_>, part: &str, book: &mut Book) -> Result<(), String> {
        if !archive.has(part) {
            return Ok(());
        }
        // Whether each font is struck through.
        let mut fonts = Vec::new();
        archive.walk(part, SKIPPED, |xml| {
            match xml {
                Xml::Open("font", _) => {
                    book.count(0)?;
                    fonts.push(false);
                }
                Xml::Open("strike", tag) => fonts.last_mut().into_iter().for_each(|font| *font = is_on(&tag)),
                Xml::Open(name @ ("numFmt" | "xf"), tag) => {
                    let (id, code) = (tag.number("numFmtId").unwrap_or(0), tag.get("formatCode"));
                    book.count(0)?;
                    let font = fonts.get(tag.number("fontId").unwrap_or(0) as usize);
                    self.styles
                        .extend((name == "xf").then_some((id, font == Some(&true))));
                    let format = || code.map_or_else(|| Format::built_in(id), |code| Format::of(&code));
                    self.formats.entry(id).or_insert_with(format);
                }
                _ => {}
            }
            Ok(())
        })
    }

    fn cell(&self, written: &Written) -> Option<Cell> {
        let value = written.value.as_deref().unwrap_or_default();
        let is_text = ["str", "inlineStr"].contains(&written.kind.as_str());
        // Libraries cannot calculate. They write no result, or 0.
        let lacks_result = match value.trim() {
            "" => !is_text || written.value.is_none() || self.is_uncalculated,
            "0" => self.is_uncalculated,
            _ => false,
        };
        let style = self.styles.get(written.style);
        let format = style.and_then(|(id, _)| self.formats.get(id));
        let mut is_struck = written.is_struck || style.is_some_and(|(_, is_struck)| *is_struck);
        let mut cell = match (written.kind.as_str(), value.trim()) {
            _ if written.has_formula && lacks_result => return Some(Cell::without_result()),
            _ if is_text => text_cell(value),
            (_, "") => Cell::text(""),
            ("s", number) => {
                let number = number.parse::<usize>().ok()?;
                is_struck |= self.struck_strings.contains(&number);
                Cell::text(self.strings.get(number)?)
            }
            ("b", value) => Cell::text(if YES.contains(&value) { "true" } else { "false" }),
            ("e", error) => Cell::error(error),
            ("d", day) if format == Some(&Format::Time) && !day.contains(':') => {
                Cell::text(&format!("{day}T00:00:00"))
            }
            ("d", moment) => Cell::text(moment),
            (_, number) => match number.parse() {
                Ok(number) => format.unwrap_or(&Format::PLAIN).cell(number, self.is_1904),
                Err(_) => text_cell(number),
            },
        };
        cell.is_stale = written.has_formula && (self.is_uncalculated || self.is_manual);
        cell.is_struck = is_struck;
        Some(cell)
    }
}

/// A property of a font holds unless its value denies it.
fn is_on(tag: &Tag<'_>) -> bool {
    !tag.is("val", &["0", "false"])
}

/// A cell as the file has it.
#[derive(Default)]
struct Written {
    kind: String,
    style: usize,
    has_formula: bool,
    is_struck: bool,
    value: Option<String>,
}

fn cells(
    archive: &mut Archive<'_>,
    part: &str,
    shared: &Shared,
    sheet: &mut Sheet,
    book: &mut Book,
) -> Result<(), String> {
    // Rows and cells need not say where they are: then they follow the one before.
    let (mut next_row, mut at, mut written, mut is_value) = (0, (0, 0), Written::default(), false);
    let is_hidden = |tag: &Tag<'_>, size| tag.is("hidden", YES) || tag.is(size, &["0", "0.0"]);
    let place = |name: &str| place(name).ok_or_else(|| unreadable(format_args!("'{name:.64}' is no cell")));
    archive.walk(part, SKIPPED, |xml| {
        match xml {
            Xml::Open("col", tag) if is_hidden(&tag, "width") => {
                let [first, last] = ["min", "max"].map(|end| tag.number(end).unwrap_or(0).saturating_sub(1));
                sheet.hidden_columns.add(first, last);
            }
            Xml::Open("row", tag) => {
                at = (tag.number("r").map_or(next_row, |row| row.saturating_sub(1)), 0);
                next_row = at.0.saturating_add(1).min(u32::MAX - 1);
                if is_hidden(&tag, "ht") {
                    sheet.hidden_rows.add(at.0, at.0);
                }
            }
            Xml::Open("c", tag) => {
                at = tag.get("r").map_or(Ok(at), |name| place(&name))?;
                written = Written {
                    kind: tag.get("t").unwrap_or_default(),
                    style: tag.number("s").unwrap_or(0) as usize,
                    ..Written::default()
                };
            }
            Xml::Open("f", _) => written.has_formula = true,
            Xml::Open("strike", tag) => written.is_struck |= is_on(&tag),
            Xml::Open("is", _) => written.value = None,
            Xml::Open("v" | "t", _) => {
                written.value.get_or_insert_default();
                is_value = true;
            }
            Xml::Close("v" | "t") => is_value = false,
            Xml::Text(more) if is_value => written.value.get_or_insert_default().push_str(more),
            Xml::Close("c") => {
                let lost = || unreadable(format_args!("it lacks the text of the cell {}", cell_name(at)));
                book.fill(sheet, at, shared.cell(&written).ok_or_else(lost)?)?;
                at.1 = at.1.saturating_add(1);
            }
            Xml::Open("mergeCell", tag) => {
                if let Some((first, last)) = tag.get("ref").unwrap_or_default().split_once(':') {
                    book.count(0)?;
                    sheet.merged.push((place(first)?, place(last)?));
                }
            }
            _ => {}
        }
        Ok(())
    })
}

/// Where the cell with a name such as `D2` is.
fn place(name: &str) -> Option<At> {
    let name = name.replace('$', "").to_ascii_uppercase();
    let (letters, row) = name.split_at(name.find(|c: char| !c.is_ascii_uppercase())?);
    let add = |sum: u32, letter: u8| sum.checked_mul(26)?.checked_add(u32::from(letter - b'A') + 1);
    let column = letters.bytes().try_fold(0, add)?;
    Some((row.parse::<u32>().ok()?.checked_sub(1)?, column.checked_sub(1)?))
}

/// A text in which `_x000D_` stands for the character with that number.
fn text_cell(mut rest: &str) -> Cell {
    let mut text = String::new();
    while let Some((before, after)) = rest.split_once("_x") {
        let digits = after.get(..5).and_then(|code| code.strip_suffix('_'));
        text.push_str(before);
        rest = after;
        match digits.and_then(|digits| char::from_u32(u32::from_str_radix(digits, 16).ok()?)) {
            Some(letter) => {
                text.push(letter);
                rest = &after[5..];
            }
            None => text.push_str("_x"),
        }
    }
    Cell::text(&(text + rest))
}
