//! A coarse picture of the fleet's plane, as the background of a replay.

use fleet_core::Point;
use fleet_core::travel::GridMap;

use crate::SiteMap;
use crate::grid::Ground;
use crate::layout::Spot;
use crate::plane::along;
use crate::ways::Network;

/// Pixels along the longer side.
const PIXELS: f64 = 800.0;
/// Metres around the map: tasks may be beside the outermost lane.
const BORDER: f64 = 2.0;
/// Half the width of a lane, in metres.
const LANE: f64 = 0.25;

impl SiteMap {
    /// Returns a picture of all levels in which floors and lanes are free cells, and the point of its lower left corner.
    pub fn sketch(&self) -> (GridMap, Point) {
        self.sketch_where(|ground| matches!(ground, Ground::Free | Ground::Margin))
    }

    /// Returns a picture like [`sketch`](Self::sketch), in which only the keep-out areas are blocked cells.
    pub fn sketch_of_keep_out(&self) -> GridMap {
        self.sketch_where(|ground| ground != Ground::KeepOut).0
    }

    fn sketch_where(&self, is_free: fn(Ground) -> bool) -> (GridMap, Point) {
        let Network { layout, plane, .. } = self.network();
        let low = Point::new((plane.low.x() - BORDER).floor(), (plane.low.y() - BORDER).floor());
        let high = plane.point(Spot {
            level: layout.levels.len() - 1,
            point: plane.high,
        });
        let (wide, tall) = (high.x() + BORDER - low.x(), high.y() + BORDER - low.y());
        // Whole centimetres: a report rounds its numbers, which would stretch the picture.
        let size = (wide.max(tall) / PIXELS * 100.0).ceil() / 100.0;
        let (width, height) = ((wide / size) as usize + 1, (tall / size) as usize + 1);
        let mut pixels = vec![Ground::Unknown; width * height];
        let mut paint = |level, ends: [Point; 2], half: f64, ground: Ground| {
            let [first, last] = ends.map(|point| plane.point(Spot { level, point }));
            let range = |from: f64, to: f64, count: usize| {
                ((from - half) / size) as usize..count.min(((to + half) / size) as usize + 1)
            };
            for row in range(first.y() - low.y(), last.y() - low.y(), height) {
                for column in range(first.x() - low.x(), last.x() - low.x(), width) {
                    let pixel = &mut pixels[(height - 1 - row) * width + column];
                    *pixel = ground.max(*pixel);
                }
            }
        };
        for (level, content) in layout.levels.iter().enumerate() {
            if let Some(grid) = &content.grid {
                for ((x, y), run) in grid.runs() {
                    let ends = [x, x + run.len() as i32 - 1].map(|x| grid.centre((x, y)));
                    paint(level, ends, grid.size / 2.0, run[0]);
                }
            }
        }
        for lane in &layout.lanes {
            let Some(level) = layout.level_of(lane) else {
                continue;
            };
            let (from, to) = (layout.vertices[lane.from].point, layout.vertices[lane.to].point);
            let steps = (from.distance(to) / size) as u32 + 1;
            for step in 0..=steps {
                paint(
                    level,
                    [along(from, to, f64::from(step) / f64::from(steps)); 2],
                    LANE,
                    Ground::Free,
                );
            }
        }
        let picture = GridMap::from_fn(width as u32, height as u32, |cell| {
            is_free(pixels[cell.row as usize * width + cell.column as usize])
        });
        let picture = picture.expect("it has few cells");
        (picture.clone().with_cell_size(size).unwrap_or(picture), low)
    }
}
