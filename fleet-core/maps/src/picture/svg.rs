//! A drawing of all levels, one below the other.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::Point;
use fleet_core::movement::{Flaw, Roadmap};

use crate::grid::{Grid, Ground};
use crate::plane::{along, bounds, outline};
use crate::{SiteRoadmap, Survey};

/// The most pixels along a side of a level.
const SIDE: f64 = 1000.0;
/// Pixels around a level, for its axes.
const BORDER: f64 = 70.0;
/// Pixels from one row of the legend to the next.
const LEGEND_ROW: f64 = 22.0;
const REACHED: &str = "#1f6fb2";
const CUT_OFF: &str = "#e8890c";
const LIFT: &str = "#8e44ad";
const WAY: &str = "#0a9150";
const CORE: &str = "#17a2a2";
const DEAD_END: &str = "#8a5a2b";
const IN_THE_WAY: &str = "#d61f1f";

fn colour(ground: Ground) -> &'static str {
    match ground {
        Ground::Unknown => "#b9bec4",
        Ground::Margin => "#d5e5f4",
        Ground::Free => "#fff",
        Ground::KeepOut => "#f0b0b0",
        Ground::Wall => "#222",
    }
}

impl Survey {
    /// Returns the map as an SVG picture. Whatever is not in the part `reached` has a warning colour. The points of `way`,
    /// which may be none, are joined by a line.
    pub fn svg(&self, reached: usize, way: &[Point]) -> String {
        self.svg_with(reached, way, None)
    }

    /// Like [`svg`](Self::svg), but also draws a `roadmap` of the same map: its core, its dead ends, and the vertices
    /// where a robot is in the way.
    pub fn svg_with(&self, reached: usize, way: &[Point], roadmap: Option<&SiteRoadmap>) -> String {
        let layout = &self.map.network().layout;
        let roadmap = roadmap.map(|site| (site.roadmap(), site.roadmap().capacity().flaws));
        let (mut body, mut top) = (self.legend(roadmap.is_some()), BORDER);
        if roadmap.is_some() {
            top += LEGEND_ROW;
        }
        for (level, content) in layout.levels.iter().enumerate() {
            let [low, high] = bounds(outline(layout, level).chain(content.walls.iter().flatten().copied()));
            let scale = SIDE / (high.x() - low.x()).max(high.y() - low.y()).max(1.0);
            let panel = Panel {
                survey: self,
                level,
                reached,
                low,
                high,
                scale,
                top,
            };
            body += &format!(
                r#"<text x="{BORDER}" y="{:.0}" font-size="16">{}</text>"#,
                top - 18.0,
                escape(&content.name)
            );
            body.extend(content.grid.as_ref().map(|grid| panel.cells(grid)));
            body.extend([panel.axes(), panel.lanes()]);
            body.extend(
                roadmap
                    .as_ref()
                    .map(|(roadmap, flaws)| panel.roadmap(roadmap, flaws)),
            );
            body.extend([panel.way(way), panel.places()]);
            top = panel.at(low).1 + BORDER;
        }
        let width = SIDE + 2.0 * BORDER;
        format!(
            r##"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {top:.0}" font-family="sans-serif" font-size="12">
<rect width="100%" height="100%" fill="#fff"/>{body}</svg>
"##
        )
    }

    fn legend(&self, has_roadmap: bool) -> String {
        let levels = &self.map.network().layout.levels;
        let has_cells = levels.iter().any(|level| level.grid.is_some());
        let entries = [
            ("wall", colour(Ground::Wall), true),
            ("robot's radius", colour(Ground::Margin), has_cells),
            ("keep out", colour(Ground::KeepOut), has_cells),
            ("unknown", colour(Ground::Unknown), has_cells),
            ("lane or place", REACHED, true),
            ("not reached", CUT_OFF, true),
            ("lift", LIFT, levels.len() > 1),
        ];
        let of_roadmap = [("core", CORE), ("dead end", DEAD_END), ("in the way", IN_THE_WAY)];
        let row = |entries: &[(&str, &str, bool)], top: f64| -> String {
            let shown = entries.iter().filter(|(.., shown)| *shown).zip(0..).map(|((name, colour, _), k)| {
                let (x, y) = (BORDER + 130.0 * f64::from(k), top + 12.0);
                format!(r#"<rect x="{x}" y="{top}" width="14" height="14" fill="{colour}"/><text x="{x}" dx="20" y="{y}">{name}</text>"#)
            });
            shown.collect()
        };
        row(&entries, 12.0)
            + &row(
                &of_roadmap.map(|(name, colour)| (name, colour, has_roadmap)),
                12.0 + LEGEND_ROW,
            )
    }
}

/// The drawing of one level.
struct Panel<'a> {
    survey: &'a Survey,
    level: usize,
    reached: usize,
    low: Point,
    high: Point,
    /// Pixels a metre.
    scale: f64,
    top: f64,
}

impl Panel<'_> {
    fn at(&self, point: Point) -> (f64, f64) {
        (
            BORDER + (point.x() - self.low.x()) * self.scale,
            self.top + (self.high.y() - point.y()) * self.scale,
        )
    }

    fn line(&self, from: Point, to: Point, colour: &str, width: f64) -> String {
        let ((x, y), (u, v)) = (self.at(from), self.at(to));
        format!("<path d=\"M{x:.1} {y:.1}L{u:.1} {v:.1}\" stroke=\"{colour}\" stroke-width=\"{width}\"/>\n")
    }

    fn axes(&self) -> String {
        let Panel { low, high, .. } = *self;
        let mut steps = (0..10).flat_map(|power| [1.0, 2.0, 5.0].map(|digit| digit * 10_f64.powi(power)));
        let Some(step) = steps.find(|step| step * self.scale >= 80.0) else {
            return String::new();
        };
        let ticks = |from: f64, to: f64| {
            ((from / step).ceil() as i64..=(to / step).floor() as i64).map(|k| k as f64 * step)
        };
        let columns = ticks(low.x(), high.x()).map(|x| {
            (
                x,
                Point::new(x, low.y()),
                Point::new(x, high.y()),
                r#"dy="20" text-anchor="middle""#,
            )
        });
        let rows = ticks(low.y(), high.y()).map(|y| {
            (
                y,
                Point::new(low.x(), y),
                Point::new(high.x(), y),
                r#"dx="-10" dy="4" text-anchor="end""#,
            )
        });
        let drawn = columns.chain(rows).map(|(metres, from, to, placing)| {
            let ((x, y), line) = (self.at(from), self.line(from, to, "#888", 0.25));
            format!(r##"{line}<text x="{x:.1}" y="{y:.1}" {placing} fill="#666">{metres} m</text>"##)
        });
        drawn.collect()
    }

    /// Runs of equal cells. On a large grid one square stands for several cells, and walls hide the others.
    fn cells(&self, grid: &Grid) -> String {
        let block = (f64::from(grid.width.max(grid.height)) / SIDE).ceil() as i32;
        let square = |x: i32, y: i32| {
            let rows = y..grid.height.min(y + block);
            let cells = rows.flat_map(|y| (x..grid.width.min(x + block)).map(move |x| (x, y)));
            match cells.filter_map(|cell| Some((grid.get(cell)?, cell))).max() {
                Some((Ground::Free, cell))
                    if self.survey.part_of_cell(self.level, cell) != Some(self.reached) =>
                {
                    CUT_OFF
                }
                other => colour(other.map_or(Ground::Unknown, |(ground, _)| ground)),
            }
        };
        let mut paths = BTreeMap::<&str, String>::new();
        for (row, y) in (0..grid.height).step_by(block as usize).enumerate() {
            let colours: Vec<&str> = (0..grid.width)
                .step_by(block as usize)
                .map(|x| square(x, y))
                .collect();
            let mut column = 0;
            for run in colours.chunk_by(|a, b| a == b) {
                *paths.entry(run[0]).or_default() += &format!("M{column} {row}h{0}v1h-{0}z", run.len());
                column += run.len();
            }
        }
        paths.remove(colour(Ground::Free));
        let paths: String = paths
            .iter()
            .map(|(colour, path)| format!("<path fill=\"{colour}\" d=\"{path}\"/>\n"))
            .collect();
        let ((x, y), side) = (self.at(grid.origin), f64::from(block) * grid.size * self.scale);
        format!(
            r#"<g transform="translate({x} {y}) scale({side} -{side})" shape-rendering="crispEdges">{paths}</g>"#
        )
    }

    fn lanes(&self) -> String {
        let layout = &self.survey.map.network().layout;
        let walls = layout.levels[self.level].walls.iter();
        let mut svg: String = walls
            .map(|[from, to]| self.line(*from, *to, colour(Ground::Wall), 2.0))
            .collect();
        let here = layout
            .lanes
            .iter()
            .filter(|lane| layout.vertices[lane.from].level == self.level);
        let pairs: BTreeSet<_> = here.map(|lane| (lane.from, lane.to)).collect();
        for &(a, b) in &pairs {
            let (from, to) = (layout.vertices[a].point, layout.vertices[b].point);
            let is_reached = [a, b].iter().all(|end| self.survey.part_of[*end] == self.reached);
            let colour = if is_reached { REACHED } else { CUT_OFF };
            if layout.vertices[b].level != self.level {
                let (x, y) = self.at(from);
                svg += &format!(
                    r#"<path d="M{x:.1} {y:.1}m-8 -8h16v16h-16z" fill="none" stroke="{LIFT}" stroke-width="3"/>"#
                );
            } else if !pairs.contains(&(b, a)) {
                svg += &self.line(from, to, colour, 1.5);
                if from.distance(to) * self.scale > 12.0 {
                    svg += &self.arrow(
                        along(from, to, 0.5),
                        (to.y() - from.y()).atan2(to.x() - from.x()),
                        colour,
                    );
                }
            } else if a < b {
                svg += &self.line(from, to, colour, 1.5);
            }
        }
        svg
    }

    /// One path for the lanes of each colour and one for its vertices, and a ring for each robot that is in the way.
    fn roadmap(&self, roadmap: &Roadmap, flaws: &[Flaw]) -> String {
        let plane = &self.survey.map.network().plane;
        let pixels = |point: Point| {
            let spot = plane.spot(point);
            (spot.level == self.level).then(|| self.at(spot.point))
        };
        let colour = |vertex: u32| match roadmap.is_connected(vertex) {
            true if roadmap.is_core(vertex) => CORE,
            true => DEAD_END,
            false => CUT_OFF,
        };
        let mut paths = BTreeMap::<&str, [String; 2]>::new();
        for from in 0..roadmap.vertex_count() as u32 {
            let Some((x, y)) = pixels(roadmap.point(from)) else {
                continue;
            };
            paths.entry(colour(from)).or_default()[1] += &format!("M{x:.1} {y:.1}h0");
            for &k in roadmap.lanes_from(from) {
                let lane = roadmap.lane(k);
                let is_back = |other: &u32| {
                    roadmap.lane(*other).to == from
                        && roadmap.bends(*other).iter().eq(roadmap.bends(k).iter().rev())
                };
                if lane.by_lift || lane.to < from && roadmap.lanes_from(lane.to).iter().any(is_back) {
                    continue;
                }
                let outer = if colour(from) == CORE || colour(lane.to) == CUT_OFF {
                    lane.to
                } else {
                    from
                };
                let path = &mut paths.entry(colour(outer)).or_default()[0];
                *path += &format!("M{x:.1} {y:.1}");
                let rest = roadmap.bends(k).iter().copied().chain([roadmap.point(lane.to)]);
                path.extend(rest.filter_map(pixels).map(|(x, y)| format!("L{x:.1} {y:.1}")));
            }
        }
        let radius = roadmap.radius() * self.scale;
        let dot = radius.clamp(1.0, 7.0);
        let paths = paths.iter().map(|(colour, [lanes, dots])| {
            format!(
                "<g fill=\"none\" stroke=\"{colour}\" stroke-linecap=\"round\"><path stroke-width=\"{:.1}\" d=\"{lanes}\"/><path stroke-width=\"{dot:.1}\" d=\"{dots}\"/></g>\n",
                dot / 3.0
            )
        });
        let rings = flaws.iter().filter_map(|flaw| {
            let Flaw::InTheWay(vertex, _) = *flaw else {
                return None;
            };
            let (x, y) = pixels(roadmap.point(vertex))?;
            Some(format!(
                r#"<circle cx="{x:.1}" cy="{y:.1}" r="{:.1}" fill="none" stroke="{IN_THE_WAY}" stroke-width="1.5"/>"#,
                radius.max(6.0)
            ))
        });
        paths.chain(rings).collect()
    }

    fn arrow(&self, point: Point, heading: f64, colour: &str) -> String {
        let ((x, y), degrees) = (self.at(point), -heading.to_degrees());
        format!(
            r#"<path d="M0 -4L11 0L0 4z" fill="{colour}" transform="translate({x:.1} {y:.1}) rotate({degrees:.0})"/>"#
        )
    }

    fn way(&self, way: &[Point]) -> String {
        let plane = &self.survey.map.network().plane;
        let legs = way
            .windows(2)
            .map(|pair| (plane.spot(pair[0]), plane.spot(pair[1])));
        let here = legs.filter(|(from, to)| from.level == self.level && to.level == self.level);
        here.map(|(from, to)| self.line(from.point, to.point, WAY, 4.0))
            .collect()
    }

    /// Dots with names. A name that would cover another one shows only under the pointer.
    fn places(&self) -> String {
        let network = self.survey.map.network();
        let (mut svg, mut seen, mut labels) = (String::new(), BTreeSet::new(), Vec::<(f64, f64, f64)>::new());
        for place in network
            .layout
            .places
            .iter()
            .filter(|place| place.spot.level == self.level && seen.insert(place.spot))
        {
            let is_reached = self.survey.part(network.plane.point(place.spot)) == Ok(self.reached);
            let colour = if is_reached { REACHED } else { CUT_OFF };
            let ((x, y), name) = (self.at(place.spot.point), escape(&place.name));
            svg.extend(
                place
                    .heading
                    .map(|heading| self.arrow(place.spot.point, heading, colour)),
            );
            svg += &format!(
                r##"<circle cx="{x:.1}" cy="{y:.1}" r="4" fill="{colour}" stroke="#fff"><title>{name}</title></circle>"##
            );
            let half = 3.6 * place.name.chars().count() as f64;
            let is_free = |y: &f64| {
                labels
                    .iter()
                    .all(|(u, v, other)| (x - u).abs() > half + other || (y - v).abs() > 12.0)
            };
            if let Some(y) = [y - 8.0, y + 17.0].into_iter().find(is_free) {
                labels.push((x, y, half));
                svg += &format!(
                    r##"<text x="{x:.1}" y="{y:.1}" text-anchor="middle" stroke="#fff" stroke-width="3" paint-order="stroke">{name}</text>"##
                );
            }
        }
        svg
    }
}

/// `text` as the content of an XML element.
fn escape(text: &str) -> String {
    let text = text.replace(
        |letter: char| letter.is_control() || matches!(letter, '\u{fffe}' | '\u{ffff}'),
        " ",
    );
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}
