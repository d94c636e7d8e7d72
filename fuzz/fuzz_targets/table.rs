//! Any bytes are an error or a table, whose rows have all its columns. Any cell is an error, a number or a moment.
#![no_main]

use std::io::{Cursor, Write};

use fleet_files::moment::{Calendar, TimeZone};
use fleet_files::recurrence::Timestamp;
use fleet_files::table::{self, Columns, Headings};
use fleet_files::text;
use libfuzzer_sys::fuzz_target;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

const COLUMNS: Columns<'_> = Columns {
    known: &["id", "x", "y", "service", "due", "robot"],
    is_number: |name| ["x", "y", "service"].contains(&name),
};

/// Packs names and contents, with a form feed after each. A changed archive would only fail its checksums.
fn packed(bytes: &[u8]) -> Option<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    let mut parts = bytes.split(|byte| *byte == 0x0c).take(32);
    while let (Some(name), Some(content)) = (parts.next(), parts.next()) {
        zip.start_file(String::from_utf8_lossy(name.get(..64).unwrap_or(name)), options)
            .ok()?;
        zip.write_all(content).ok()?;
    }
    Some(zip.finish().ok()?.into_inner())
}

fuzz_target!(|bytes: &[u8]| {
    let headings = Headings::new(COLUMNS, "");
    let reading = if table::is_spreadsheet(bytes) {
        table::read_spreadsheet(bytes, &headings).ok()
    } else if bytes.contains(&0x0c) {
        packed(bytes).and_then(|file| table::read_spreadsheet(&file, &headings).ok())
    } else {
        text::decode(bytes)
            .ok()
            .and_then(|text| table::read_text(&text, &headings).ok())
    };
    let Some(table) = reading.map(|reading| reading.table) else {
        return;
    };
    let calendar = Calendar::at(TimeZone::UTC, Timestamp::UNIX_EPOCH);
    for row in table.rows.iter().flatten().take(1_000) {
        for (k, _) in &table.columns {
            let cell = &row.cells[*k];
            assert!(table.decimal.number(cell).ok().is_none_or(f64::is_finite));
            let _ = calendar.read(cell);
            assert!(!text::printable(cell).contains(|c: char| c.is_control() && c != '\n'));
        }
    }
});
