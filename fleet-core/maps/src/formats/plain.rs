//! The two kinds of maps that `fleet-core` has itself: cells and roads.

use fleet_core::travel::{Cell, GridMap};
use fleet_core::{Point, limits};

use super::Options;
use super::names::{Kind, Names};
use super::tree::Node;
use crate::grid::{Grid, Ground};
use crate::layout::Draft;

pub(super) fn cells(text: &str, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let map = GridMap::parse(text).map_err(|error| error.to_string())?;
    let cells = (0..map.height())
        .rev()
        .flat_map(|row| (0..map.width()).map(move |column| Cell { column, row }));
    let mut grid = Grid {
        width: map.width() as i32,
        height: map.height() as i32,
        size: options.cell_size.unwrap_or(1.0),
        origin: Point::default(),
        radius: 0.0,
        diagonal: false,
        ground: cells
            .map(|cell| {
                if map.is_free(cell) {
                    Ground::Free
                } else {
                    Ground::Wall
                }
            })
            .collect(),
    };
    grid.keep_from_walls(options.radius.unwrap_or(0.0));
    if !grid.ground.contains(&Ground::Free) {
        return Err("has no free cell".to_owned());
    }
    let level = draft.level("")?;
    draft.layout.levels[level].grid = Some(grid);
    Ok(())
}

pub(super) fn roads(root: &Node<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let level = draft.level("")?;
    let vertices = root.get("vertices").items()?;
    let mut names = Names::default();
    for item in &vertices {
        let vertex = draft.vertex(level, item.point()?);
        names.add(Kind::NodeName, item.get("name").label(), vertex, None);
        names.add(Kind::NodeId, vertex.to_string(), vertex, None);
        draft.pass_over(item.other_keys(&["x", "y", "name"]));
    }
    names.give(options.reading, draft);
    draft.pass_over(root.other_keys(&["vertices", "edges", "name"]));
    let edges = root.get("edges");
    if !edges.is_list() {
        return Err(edges.must_be("a list"));
    }
    for edge in edges.items()? {
        edge.only(&["from", "to", "length", "one_way"])?;
        let (from, to) = (
            edge.get("from").vertex(vertices.len())?,
            edge.get("to").vertex(vertices.len())?,
        );
        let metres = edge
            .get("length")
            .optional(|length| length.within(1e-6, limits::ROAD_LENGTH))?;
        draft.lane(from, to, metres)?;
        if !edge.get("one_way").flag()? {
            draft.lane(to, from, metres)?;
        }
    }
    Ok(())
}
