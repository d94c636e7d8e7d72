//! What is printed in the end.

use crate::column::{EFFORT, RESULTS, TIMES};
use crate::results::Results;

pub(crate) fn text(results: &Results) -> String {
    let mut text = String::new();
    for table in results.tables.iter().filter(|table| !table.rows.is_empty()) {
        let (done, effort) = (
            table.cells(&[RESULTS]).text(),
            table.cells(&[EFFORT, TIMES]).text(),
        );
        text += &format!(
            "{}: {}\n\n{done}\n\n{effort}\n\n",
            table.axis.title(),
            table.common
        );
    }
    let plans = results.plan_cells().text();
    format!("{text}Plans of one who knows all, to compare with\n\n{plans}\n")
}
