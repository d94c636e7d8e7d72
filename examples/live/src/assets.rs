//! The files of the page. The simulator's report shares some of them.

macro_rules! files {
    ($($file:literal),*) => { concat!($(include_str!(concat!("../web/", $file))),*) };
}

/// Colours, layout and parts of both pages.
pub const SHARED_STYLE: &str = files!("shared/page.css", "shared/parts.css");
/// Elements, canvases, the floor, bids and themes. It goes before the script of a page.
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
    "map.js",
    "overview.js",
    "tables.js",
    "inspector.js",
    "orders.js",
    "main.js"
);
