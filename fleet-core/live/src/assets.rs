//! The files of the page. The simulator's report shares some of them.

macro_rules! files {
    ($($file:literal),*) => { concat!($(include_str!(concat!("../web/", $file))),*) };
}

/// The CSS that the live page and the report share.
pub const SHARED_STYLE: &str = files!("shared/page.css", "shared/parts.css");
/// The JavaScript that the live page and the report share. Each page appends its own script, which calls these functions.
pub const SHARED_SCRIPT: &str = files!(
    "shared/dom.js",
    "shared/canvas.js",
    "shared/floor.js",
    "shared/bids.js",
    "shared/resources.js",
    "shared/theme.js"
);

pub(crate) const PAGE: &str = files!("live.html");
pub(crate) const STYLE: &str = files!("live.css");
pub(crate) const SCRIPT: &str = files!(
    "state.js",
    "update.js",
    "connection.js",
    "levels.js",
    "map.js",
    "labels.js",
    "traffic.js",
    "overview.js",
    "alerts.js",
    "banner.js",
    "day.js",
    "tables.js",
    "inspector.js",
    "orders.js",
    "halts.js",
    "story.js",
    "timeline.js",
    "simulation.js",
    "forms.js",
    "task-forms.js",
    "floor-forms.js",
    "main.js"
);
