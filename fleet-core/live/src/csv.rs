//! Events as a table for spreadsheets.

use fleet_core::limits::LOAD_DIMENSIONS;
use fleet_files::recurrence::Timestamp;
use fleet_site::protocol::TaskEvent;

/// With the byte order mark, Excel reads the file as UTF-8.
const HEADER: &str = "\u{feff}time,task,what,robot,by,action,site,level,reason,result,stop,x,y,load,load_2,load_3,load_4,id\r\n";

/// Returns `events` as a CSV file, in which no spreadsheet takes a text for a formula.
pub fn history_csv<'a>(events: impl IntoIterator<Item = &'a TaskEvent>) -> String {
    let mut table = HEADER.to_owned();
    for event in events {
        let time = Timestamp::from_millisecond((event.at * 1e3) as i64);
        let place = &event.location;
        let [site, level] = [&place.site, &place.level].map(|label| label.as_ref().map(ToString::to_string));
        let texts = [
            Some(&event.task),
            Some(&event.what),
            event.robot.as_ref(),
            event.by.as_ref(),
            event.action.as_ref(),
            site.as_ref(),
            level.as_ref(),
            event.reason.as_ref(),
            event.result.as_ref(),
        ];
        let loads = (0..LOAD_DIMENSIONS).map(|k| event.load.get(k).copied());
        let numbers = [event.stop.map(|stop| stop as f64), place.x, place.y]
            .into_iter()
            .chain(loads);
        let mut cells = vec![time.map(|time| time.to_string()).unwrap_or_default()];
        cells.extend(texts.map(|cell| cell.map(|cell| text(cell)).unwrap_or_default()));
        cells.extend(numbers.map(|cell| cell.map(|cell| cell.to_string()).unwrap_or_default()));
        cells.push(text(&event.id));
        table += &cells.join(",");
        table += "\r\n";
    }
    table
}

/// A cell that no spreadsheet takes for a formula. One that expects `;` or tabs ignores the quotes, and begins a cell after each.
fn text(text: &str) -> String {
    let (mut cell, mut is_at_start) = (String::from('"'), true);
    for letter in text.chars() {
        if is_at_start && "=+-@".contains(letter) {
            cell.push('\'');
        }
        is_at_start =
            ";\t\r\n".contains(letter) || (is_at_start && (letter == '"' || letter.is_whitespace()));
        if letter == '"' {
            cell.push('"');
        }
        cell.push(letter);
    }
    cell + "\""
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_stays_text_and_a_number_stays_a_number() {
        let mut event = TaskEvent::default();
        (event.task, event.what, event.at) = ("-1".to_owned(), "load".to_owned(), 1.5);
        event.result = Some(" =A1, \"é\";@b\n+c - d".to_owned());
        event.load = vec![-1.0, 0.5];
        let row = "1970-01-01T00:00:01.5Z,\"'-1\",\"load\",,,,,,,\" '=A1, \"\"é\"\";'@b\n'+c - d\",,,,-1,0.5,,,\"\"\r\n";
        assert_eq!(history_csv([&event]), format!("{HEADER}{row}"));
    }
}
