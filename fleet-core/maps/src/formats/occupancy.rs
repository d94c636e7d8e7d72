//! Occupancy maps, as Nav2's map server reads them.

use super::image::Image;
use super::tree::Node;
use super::{Options, Source};
use crate::grid::{Grid, Ground};
use crate::layout::{Draft, cell_size};

/// The robot's radius in metres, unless a site file tells. Nav2's sample settings have the same.
const RADIUS: f64 = 0.22;

pub(super) fn read(source: &Source<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let mut grid = grid(source, draft)?;
    let radius = options.radius.unwrap_or(RADIUS);
    grid.keep_from_walls(radius);
    if !grid.ground.contains(&Ground::Free) {
        return Err(format!(
            "has no room for a robot with a radius of {radius} m: check `negate`, `free_thresh` and `resolution`"
        ));
    }
    let level = draft.level("")?;
    draft.layout.levels[level].grid = Some(grid);
    Ok(())
}

/// The cells of a map or of a mask.
pub(super) fn grid(source: &Source<'_>, draft: &mut Draft) -> Result<Grid, String> {
    let root = source.root();
    let size = cell_size("resolution", root.get("resolution").number()?)?;
    let origin = root.get("origin");
    if !(2..=3).contains(&origin.items()?.len()) {
        return Err(origin.must_be("[x, y, yaw], with decimal points"));
    }
    if let Some(yaw) = origin.at(2).number().ok().filter(|yaw| *yaw != 0.0) {
        draft.remark(format!(
            "origin: the yaw of {yaw} is ignored, as in Nav2's costmaps"
        ));
    }
    let (shades, is_raw) = shades(&root)?;
    let image = image(source, draft)?;
    let ground = image.pixels().map(|(grey, opaque)| {
        if opaque || is_raw {
            shades[usize::from(grey)]
        } else {
            Ground::Unknown
        }
    });
    Ok(Grid {
        width: image.width as i32,
        height: image.height as i32,
        size,
        origin: origin.point()?,
        radius: 0.0,
        diagonal: true,
        ground: ground.collect(),
    })
}

/// What each brightness means, and whether the mode is `raw`.
fn shades(root: &Node<'_>) -> Result<([Ground; 256], bool), String> {
    let mode = root.get("mode");
    let between = match mode.label().to_lowercase().as_str() {
        "" | "trinary" => Ground::Unknown,
        "scale" => Ground::Free,
        "raw" => {
            let ground = |percent| match percent {
                0..100 => Ground::Free,
                100 => Ground::Wall,
                _ => Ground::Unknown,
            };
            return Ok((std::array::from_fn(ground), true));
        }
        _ => return Err(mode.must_be("trinary, scale or raw")),
    };
    let negate = root.get("negate").flag()?;
    let occupied = root.get("occupied_thresh").within(0.0, 1.0)?;
    let free = root.get("free_thresh").within(0.0, occupied)?;
    let ground = |grey: usize| match (if negate { grey } else { 255 - grey }) as f64 / 255.0 {
        chance if chance <= free => Ground::Free,
        chance if chance >= occupied => Ground::Wall,
        _ => between,
    };
    Ok((std::array::from_fn(ground), false))
}

fn image(source: &Source<'_>, draft: &mut Draft) -> Result<Image, String> {
    let name = source.root().get("image").text()?;
    let path = source.beside(&name);
    // A saved map often names its picture by a path of the robot that made it.
    let bytes = (source.files)(&path).or_else(|error| {
        let near = source.beside(name.rsplit(['/', '\\']).next().unwrap_or_default());
        let bytes = (source.files)(&near).map_err(|_| error)?;
        draft.remark(format!(
            "image: {name} cannot be read, so {} is used",
            near.display()
        ));
        Ok(bytes)
    });
    bytes
        .and_then(|bytes| Image::decode(&bytes))
        .map_err(|error| format!("image: {}: {error}", path.display()))
}
