//! Occupancy maps, as Nav2's map server reads them.

use super::image::Image;
use super::tree::Node;
use super::{Options, Reading, Source};
use crate::grid::{Grid, Ground};
use crate::layout::{Draft, cell_size};

/// The robot's radius in metres, unless a site file tells. Nav2's sample settings have the same.
const RADIUS: f64 = 0.22;

/// The grey in which ROS saves cells that no sensor has seen.
const UNEXPLORED: u8 = 205;

pub(super) fn read(source: &Source<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let root = source.root();
    let (mut shades, is_raw) = shades(&root)?;
    // ROS 2 saves maps with a threshold by which its own grey is free.
    let seems_free =
        shades[usize::from(UNEXPLORED)] == Ground::Free && !is_raw && !root.get("negate").flag()?;
    let is_scale = root.get("mode").label().eq_ignore_ascii_case("scale");
    let closes = seems_free && !is_scale && options.reading == Reading::Corrected;
    if closes {
        shades[usize::from(UNEXPLORED)] = Ground::Unknown;
    }
    let (mut grid, grey) = grid(source, &shades, is_raw, draft)?;
    if seems_free && grey > 0 {
        let cells = format!("{grey} cells have the grey of unexplored floor ({UNEXPLORED})");
        draft.remark(match closes {
            true => format!("{cells}, so no way leads over them. Nav2 takes them for free: set `free_thresh: 0.196`, or paint them white if they are floor"),
            false => format!("{cells}, and ways lead over them: to close them, set `free_thresh: 0.196` and `mode: trinary`"),
        });
    }
    draft.pass_over(root.other_keys(&[
        "image",
        "mode",
        "resolution",
        "origin",
        "negate",
        "occupied_thresh",
        "free_thresh",
    ]));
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

/// The cells of a mask.
pub(super) fn mask(source: &Source<'_>, draft: &mut Draft) -> Result<Grid, String> {
    let (shades, is_raw) = shades(&source.root())?;
    Ok(grid(source, &shades, is_raw, draft)?.0)
}

/// The cells of a picture, and how many of them have the grey of unexplored floor.
fn grid(
    source: &Source<'_>,
    shades: &[Ground; 256],
    is_raw: bool,
    draft: &mut Draft,
) -> Result<(Grid, usize), String> {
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
    let (image, mut unexplored) = (image(source, draft)?, 0);
    let ground = image.pixels().map(|(grey, opaque)| {
        if opaque || is_raw {
            unexplored += usize::from(grey == UNEXPLORED);
            shades[usize::from(grey)]
        } else {
            Ground::Unknown
        }
    });
    let grid = Grid {
        width: image.width as i32,
        height: image.height as i32,
        size,
        origin: origin.point()?,
        radius: 0.0,
        diagonal: true,
        ground: ground.collect(),
    };
    Ok((grid, unexplored))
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
