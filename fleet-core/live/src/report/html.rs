//! From the data to the page.

use std::io::{self, BufWriter, Write};
use std::path::Path;

use fleet_files::durable;
use serde::Serialize;

use super::data::{Fact, MessageRow, Report, SummaryGroup};
use super::json::Embedded;
use crate::assets::{SHARED_SCRIPT, SHARED_STYLE};

/// The title of the group about messages and computing time. The page shows it last.
pub(crate) const EFFORT: &str = "Effort";
/// The title of the last group above the map. Without it, only the first group is there.
pub(crate) const TASKS: &str = "Tasks";

const PAGE: &str = include_str!("page.html");
const SCRIPT: &[&str] = &[
    SHARED_SCRIPT,
    include_str!("core.js"),
    include_str!("time.js"),
    include_str!("map.js"),
    include_str!("gantt.js"),
    include_str!("charts.js"),
    include_str!("panel.js"),
    include_str!("table.js"),
    include_str!("resources.js"),
    include_str!("waits.js"),
    include_str!("rooms.js"),
    include_str!("main.js"),
];

/// The data of a page.
#[derive(Serialize)]
struct Content<'a> {
    #[serde(flatten)]
    report: &'a Report,
    #[serde(skip_serializing_if = "Option::is_none")]
    resources: Option<serde_json::Value>,
    /// The clock, the places and the levels of a real site.
    #[serde(skip_serializing_if = "Option::is_none")]
    site: Option<serde_json::Value>,
}

/// Returns `report` as one HTML page.
pub fn render(report: &Report) -> String {
    let mut page = Vec::new();
    emit(
        &mut page,
        &Content {
            report,
            resources: None,
            site: None,
        },
    )
    .expect("a Vec takes everything");
    String::from_utf8(page).expect("the page is made of strings")
}

/// Writes `report` as an HTML page to `path`. A reader sees the earlier file or the whole new one, never a
/// part.
///
/// # Errors
/// When the directory does not exist, cannot be written to or is full. A file that was at `path` is then still there.
pub fn write(path: impl AsRef<Path>, report: &Report) -> io::Result<()> {
    write_of_site(path.as_ref(), report, None, None)
}

pub(crate) fn write_of_site(
    path: &Path,
    report: &Report,
    resources: Option<serde_json::Value>,
    site: Option<serde_json::Value>,
) -> io::Result<()> {
    let content = Content {
        report,
        resources,
        site,
    };
    let mut out = BufWriter::new(durable::draft(path)?);
    emit(&mut out, &content)?;
    out.into_inner()?.commit()
}

/// Fills the template. Every place is filled once, from left to right, so that nothing in the data is taken for a place.
fn emit(out: &mut impl Write, content: &Content<'_>) -> io::Result<()> {
    let mut rest = PAGE;
    while let Some((before, after)) = rest.split_once("{{") {
        let (place, after) = after.split_once("}}").expect("the template closes what it opens");
        out.write_all(before.as_bytes())?;
        fill(out, place, content)?;
        rest = after;
    }
    out.write_all(rest.as_bytes())
}

fn fill(out: &mut impl Write, place: &str, content: &Content<'_>) -> io::Result<()> {
    let report = content.report;
    let work = report.summary.iter().filter(|group| group.title != EFFORT);
    let lead = 1 + work.clone().position(|group| group.title == TASKS).unwrap_or(0);
    match place {
        "title" => text(out, &report.title),
        "subtitle" => text(out, &report.subtitle),
        "style" => out.write_all(SHARED_STYLE.as_bytes()),
        "facts" => rows(out, &report.facts),
        "lead" => work.take(lead).try_for_each(|group| card(out, group)),
        "results" => work.skip(lead).try_for_each(|group| card(out, group)),
        "effort" => (report.summary.iter())
            .filter(|group| group.title == EFFORT)
            .try_for_each(|group| card(out, group)),
        "messages" => report.message_table.iter().try_for_each(|row| message(out, row)),
        "data" => {
            let mut serializer = serde_json::Serializer::with_formatter(out, Embedded);
            content.serialize(&mut serializer).map_err(io::Error::from)
        }
        "script" => SCRIPT.iter().try_for_each(|part| out.write_all(part.as_bytes())),
        unknown => unreachable!("the template has a place {unknown:?}"),
    }
}

fn card(out: &mut impl Write, group: &SummaryGroup) -> io::Result<()> {
    out.write_all(b"<section class=\"card\"><h2>")?;
    text(out, &group.title)?;
    out.write_all(b"</h2><dl>")?;
    rows(out, &group.rows)?;
    out.write_all(b"</dl></section>")
}

fn rows(out: &mut impl Write, facts: &[Fact]) -> io::Result<()> {
    facts.iter().try_for_each(|fact| {
        out.write_all(b"<div><dt>")?;
        text(out, &fact.label)?;
        out.write_all(b"</dt><dd>")?;
        text(out, &fact.value)?;
        out.write_all(b"</dd></div>")
    })
}

fn message(out: &mut impl Write, row: &MessageRow) -> io::Result<()> {
    out.write_all(b"<tr><th scope=\"row\">")?;
    text(out, &row.kind)?;
    out.write_all(b"</th>")?;
    for number in [row.sent, row.delivered, row.lost, row.bytes] {
        write!(out, "<td>{}</td>", grouped(number))?;
    }
    out.write_all(b"</tr>")
}

/// Formats `number` with its digits in groups of three, separated by a narrow no-break space.
pub fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push('\u{202f}');
        }
        text.push(digit);
    }
    text
}

/// Text of the data, with nothing in it that HTML could take for its own.
fn text(out: &mut impl Write, text: &str) -> io::Result<()> {
    let mut buffer = [0; 4];
    text.chars().try_for_each(|c| {
        out.write_all(match c {
            '&' => b"&amp;",
            '<' => b"&lt;",
            '>' => b"&gt;",
            '"' => b"&quot;",
            '\'' => b"&#39;",
            c => c.encode_utf8(&mut buffer).as_bytes(),
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_are_grouped() {
        let texts = [0, 12, 123, 1234, 1_234_567].map(grouped);
        assert_eq!(
            texts,
            ["0", "12", "123", "1\u{202f}234", "1\u{202f}234\u{202f}567"]
        );
    }

    #[test]
    fn the_script_does_not_end_itself() {
        assert!(
            SCRIPT
                .iter()
                .all(|part| !part.contains("</script") && !part.contains("<!--"))
        );
        assert!(!SHARED_STYLE.contains("</style"));
    }
}
